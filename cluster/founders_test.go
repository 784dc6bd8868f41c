package cluster_test

import (
	"errors"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/cluster/clustertest"
	"github.com/openwaitingroom/owr/queue"
)

// agreed makes a cluster whose nodes have found their peers by themselves.
func agreed(t *testing.T, size int) *clustertest.Cluster {
	c := clustertest.New(t, size, limits(1))
	for i := range c.Configs {
		c.Configs[i].Agreed = true
	}
	return c
}

func wipe(t *testing.T, c *clustertest.Cluster, i int) {
	t.Helper()
	c.Stop(i)
	if err := os.RemoveAll(c.Configs[i].DataDir); err != nil {
		t.Fatal(err)
	}
}

// Two nodes of three are a majority, and do not begin a cluster: the third may have other peers.
// Nor do they when they have lost a cluster's data, and the third one, which has it, is away.
func TestAnAgreedClusterBeginsWithAllNodes(t *testing.T) {
	t.Parallel()
	c := agreed(t, 3)
	c.Start(0)
	c.Start(1)
	nobodyLeads(t, c, time.Second)
	if known, err := cluster.KnownPeers(c.Configs[0].DataDir); known != nil || err != nil {
		t.Errorf("a node without a cluster knows %v, %v", known, err)
	}
	c.Start(2)
	c.WaitReady()
	clustertest.Submit(t, c.Nodes[0], queue.KindArrive, token(1))
	sameTables(t, c)
	for i := range c.Configs {
		if known, err := cluster.KnownPeers(c.Configs[i].DataDir); !slices.Equal(known, c.Configs[i].Peers) || err != nil {
			t.Errorf("node %d knows %v, %v", i+1, known, err)
		}
	}

	c.Stop(2)
	wipe(t, c, 0)
	wipe(t, c, 1)
	c.Start(0)
	c.Start(1)
	nobodyLeads(t, c, time.Second)
}

// One node that has lost its data comes back by itself. The answer of the DNS by then is not what
// the cluster has agreed on, and does not become it.
func TestAWipedNodeOfAnAgreedCluster(t *testing.T) {
	t.Parallel()
	c := agreed(t, 3).StartAll()
	clustertest.Submit(t, c.Nodes[0], queue.KindArrive, token(1))
	told := clustertest.Submit(t, c.Nodes[0], queue.KindArrive, token(2))
	wipe(t, c, 0)
	all := c.Configs[0].Peers
	c.Configs[0].Peers = append(slices.Clone(all), cluster.Peer{ID: "n9", Address: clustertest.FreeAddress(t)})
	c.Start(0)
	c.WaitReady()
	sameTables(t, c)
	if v := c.Nodes[0].Room(queue.DefaultRoom).Lookup(token(2)); v.Ticket != told.Ticket {
		t.Errorf("a visitor is %+v, was told ticket %d (I3)", v, told.Ticket)
	}
	if voters, _ := members(t, c.Nodes[0]); len(voters) != 3 {
		t.Errorf("the voters are %v", voters)
	}
}

// The DNS has told two nodes of one third node, and the two others of another one. Each list has a
// majority that agrees on it, and neither may begin a cluster. The nodes end, to ask again.
func TestTwoViewsAreNoCluster(t *testing.T) {
	t.Parallel()
	c := agreed(t, 4)
	all := c.Configs[0].Peers
	first, second := []cluster.Peer{all[0], all[1], all[2]}, []cluster.Peer{all[0], all[1], all[3]}
	for i, peers := range [][]cluster.Peer{first, second, first, second} {
		c.Configs[i].Peers = peers
	}
	ended := failure(c, 0, 1, 2, 3)
	for i := range c.Configs {
		c.Start(i)
	}
	nobodyLeads(t, c, time.Second)
	select {
	case err := <-ended:
		if !errors.Is(err, cluster.ErrOtherPeers) {
			t.Errorf("a node ended with %v", err)
		}
	case <-time.After(30 * time.Second):
		t.Error("all go on with peers that others do not have")
	}
	for i := range c.Configs {
		c.Stop(i)
		c.Configs[i].Peers = all
	}
	c.StartAll()
}

// A cluster has grown from three voters to five. Two of the first three lose their directories, and
// the third one is away. To each other the two look like the majority of a new cluster, but the
// voters that joined know better.
func TestFoundersThatForgotAGrownCluster(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, 3, limits(1))
	timing(c, func(t *cluster.Timing) { t.Stable = 200 * time.Millisecond })
	c.StartAll()
	for range 2 {
		c.Start(c.Joiner(0, false))
	}
	eventually(t, c.Nodes[0], "n1 n2 n3 n4 n5", "")
	c.WaitReady()
	told := clustertest.Submit(t, c.Nodes[0], queue.KindArrive, token(1))
	sameTables(t, c)
	c.Stop(2)
	wipe(t, c, 0)
	wipe(t, c, 1)
	clustertest.Eventually(t, "a leader from before steps down", func() error {
		if c.Nodes[3].IsLeader() || c.Nodes[4].IsLeader() {
			return errors.New("its lease still runs")
		}
		return nil
	})
	c.Start(0)
	c.Start(1)
	nobodyLeads(t, c, 2*time.Second)
	for _, i := range []int{3, 4} {
		if v := c.Nodes[i].Room(queue.DefaultRoom).Lookup(token(1)); v.State != told.State {
			t.Errorf("node %d says %+v of a visitor that was told %+v", i+1, v, told)
		}
	}
}
