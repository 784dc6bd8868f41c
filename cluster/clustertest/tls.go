package clustertest

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/internal/authority"
)

// NewAuthority makes a certificate authority for a test.
func NewAuthority(t testing.TB) *authority.Authority {
	t.Helper()
	a, _, err := authority.New("test", 24*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// Secure gives every node a certificate from the authority. Call it before the first node starts.
func (c *Cluster) Secure(a *authority.Authority) *Cluster {
	c.t.Helper()
	c.Patient()
	for i := range c.Configs {
		c.Configs[i].TLS = Papers(c.t, a, c.Configs[i].NodeID)
	}
	return c
}

// Patient gives elections more time, because TLS handshakes take time, and a lot of it on a busy
// machine. Call it before the first node starts.
func (c *Cluster) Patient() *Cluster {
	for i := range c.Configs {
		t := &c.Configs[i].Timing
		t.Heartbeat, t.Lease, t.RPC = 1500*time.Millisecond, 1500*time.Millisecond, 5*time.Second
	}
	return c
}

// Papers writes the certificate, the key and the authority for one node to files.
func Papers(t testing.TB, a *authority.Authority, node string) *cluster.TLS {
	t.Helper()
	dir := t.TempDir()
	files := &cluster.TLS{Cert: filepath.Join(dir, "node.crt"), Key: filepath.Join(dir, "node.key"), CA: filepath.Join(dir, "ca.crt")}
	Replace(t, files.CA, a.CertPEM())
	Issue(t, a, node, files)
	return files
}

// Issue replaces a node's certificate and key by new ones.
func Issue(t testing.TB, a *authority.Authority, node string, files *cluster.TLS) {
	t.Helper()
	pair, err := a.Issue(authority.Request{Name: node, URI: authority.MemberURI(node), Server: true, Client: true, Life: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	Replace(t, files.Key, pair.Key)
	Replace(t, files.Cert, pair.Cert)
}

// Replace replaces a file in one step.
func Replace(t testing.TB, path string, content []byte) {
	t.Helper()
	if err := os.WriteFile(path+".new", content, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(path+".new", path); err != nil {
		t.Fatal(err)
	}
}
