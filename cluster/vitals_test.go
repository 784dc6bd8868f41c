package cluster_test

import (
	"errors"
	"testing"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/cluster/clustertest"
)

func TestMembersSayHowTheyAre(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, 3, limits(1))
	for i := range c.Configs {
		c.Configs[i].Vitals = func() []byte { return []byte("vitals of " + c.Configs[i].NodeID) }
	}
	c.StartAll()
	first, last := c.Nodes[0], c.Configs[2].NodeID
	answers := first.AskVitals(t.Context())
	if len(answers) != 2 || string(answers[last].Vitals) != "vitals of "+last || answers[last].Err != nil {
		t.Errorf("the others say %v", answers)
	}
	c.Stop(2)
	if a := first.AskVitals(t.Context())[last]; a.Err == nil || errors.Is(a.Err, cluster.ErrOlder) {
		t.Errorf("a member that is away: %v", a)
	}
}
