package cluster

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

// The nodes of a new cluster need not have been told their peers by one person: each may have asked
// the DNS, which can give two nodes different answers (Config.Agreed). Two lists that differ can
// both have a majority of their own, and would be two clusters. So such a cluster begins only when
// every node of the list is up, has no history, and has this very list. A node has one list at a
// time. Of two lists that share a node, at most one can therefore begin a cluster.
//
// Once a node belongs to a cluster, its list is in its directory, and the DNS is not asked again.

// peersFile is the list in the data directory, one ID=HOST:PORT a line.
const peersFile = "peers"

// ErrOtherPeers ends a node that cannot begin a cluster with the others. At its next start it finds
// its peers anew.
var ErrOtherPeers = errors.New("the nodes of the new cluster were given different peers")

// KnownPeers returns the peers of the node whose directory this is, or none when the directory
// knows no cluster yet.
func KnownPeers(dir string) ([]Peer, error) {
	text, err := os.ReadFile(filepath.Join(dir, peersFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var all []Peer
	for line := range strings.Lines(string(text)) {
		id, address, found := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		if !found {
			return nil, fmt.Errorf("%s has the line %q, which is not ID=HOST:PORT: give the list in WR_PEERS", filepath.Join(dir, peersFile), line)
		}
		all = append(all, Peer{id, address})
	}
	return all, nil
}

// notePeers writes the list of a founder. It is called once the node belongs to a cluster.
func (n *Node) notePeers() {
	text := peersText(n.cfg.Peers)
	path := filepath.Join(n.cfg.DataDir, peersFile)
	if old, err := os.ReadFile(path); text == "" || err == nil && string(old) == text {
		return
	}
	next := path + ".new"
	if err := errors.Join(os.WriteFile(next, []byte(text), 0o600), os.Rename(next, path)); err != nil {
		n.log.Warn("the peers are not in the data directory: if they came from the DNS, it is asked again at the next start", "err", err)
	}
}

func peersText(peers []Peer) string {
	var lines []string
	for _, p := range peers {
		lines = append(lines, p.ID+"="+p.Address+"\n")
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

// peersDigest stands for a list of peers in an about; 0: there is none.
func peersDigest(peers []Peer) uint64 {
	if len(peers) == 0 {
		return 0
	}
	sum := sha256.Sum256([]byte(peersText(peers)))
	return max(1, binary.BigEndian.Uint64(sum[:]))
}

// called is how long a node listens for members of a cluster that it may have forgotten. They try
// to connect every 500 ms.
const called = 2 * pingEvery

// found decides whether this node begins a new cluster, although judge sees no other. It returns
// what the node waits for; "": nothing. If the peers had to be agreed on, it writes the first
// entry.
func (g *amnesiaGuard) found(begun time.Time, answers map[string]about) (waits string, err error) {
	n := g.node
	if by := g.sought.Load(); by != nil {
		return fmt.Sprintf("a peer connects from %s, so there is a cluster that has this node as a member. "+
			"To begin another one, stop all nodes of the old one, and start this node again", *by), nil
	}
	if (n.cfg.Agreed || len(answers) < len(n.cfg.Peers)-1) && time.Since(begun) < called {
		return "checking whether peers already have a cluster", nil
	}
	if !n.cfg.Agreed {
		return "", nil // the first entry was written before Raft started
	}
	var missing, differ []string
	for _, p := range n.cfg.Peers {
		switch a, ok := answers[p.ID]; {
		case p.ID == n.self.ID:
		case !ok:
			missing = append(missing, p.ID)
		case a.peers != peersDigest(n.cfg.Peers):
			differ = append(differ, p.ID)
		}
	}
	if len(differ) > 0 {
		waits = fmt.Sprintf("waiting for the same peers on %s, where they differ from those of this node: %s", strings.Join(differ, ", "), strings.ReplaceAll(peersText(n.cfg.Peers), "\n", " "))
		if g.differs.IsZero() {
			g.differs = time.Now()
		}
		// One of them may be about to end for this reason, and to come back with the right ones.
		if time.Since(g.differs) > 2*n.cfg.Timing.RPC {
			return waits, fmt.Errorf("%w: this node is %s", ErrOtherPeers, waits)
		}
		return waits, nil
	}
	g.differs = time.Time{}
	if len(missing) > 0 {
		return "waiting for peers: " + strings.Join(missing, ", "), nil
	}
	// A node that was killed between this entry and the end of its guard has the entry already.
	if err := n.raft.BootstrapCluster(n.configuration()).Error(); err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		return "", fmt.Errorf("write the first entry to %s: %w", n.store.Path(), err)
	}
	return "", nil
}
