package cluster_test

import (
	"runtime"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/cluster/clustertest"
	"github.com/openwaitingroom/owr/queue"
)

func TestANodeAloneIsReadyWithAllFeatures(t *testing.T) {
	n := clustertest.New(t, 1, queue.DefaultLimits()).Start(0)
	// A pause between two looks would be longer than the commit that raises the level.
	for begun := time.Now(); n.Ready() != nil; runtime.Gosched() {
		if time.Since(begun) > time.Minute {
			t.Fatal(n.Ready())
		}
	}
	if got := n.Status().FeatureLevel; got != cluster.FeatureLevel {
		t.Errorf("ready at feature level %d, want %d", got, cluster.FeatureLevel)
	}
}
