package tally_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result/tally"
)

func TestPartitionHealth(t *testing.T) {
	t.Parallel()
	healthy := tally.PartitionState{
		ReplicaCount: 3, ISRSize: 3, MinISR: 2, HasLeader: true, IsLeaderResponsive: true, UsesAcksAll: true,
	}
	for _, c := range []struct {
		name   string
		change func(r *tally.PartitionState)
		want   tally.PartitionHealth
	}{
		{"all is well", func(*tally.PartitionState) {}, tally.PartitionHealth{}},
		{
			"a follower is out",
			func(r *tally.PartitionState) { r.ISRSize = 2 },
			tally.PartitionHealth{UnderReplicated: true},
		},
		{
			"two are out",
			func(r *tally.PartitionState) { r.ISRSize = 1 },
			tally.PartitionHealth{UnderReplicated: true, UnderMinISR: true, Unavailable: true},
		},
		{"two are out, and the leader is enough", func(r *tally.PartitionState) {
			r.ISRSize = 1
			r.UsesAcksAll = false
		}, tally.PartitionHealth{UnderReplicated: true, UnderMinISR: true}},
		{
			"min ISR is above the number of copies",
			func(r *tally.PartitionState) { r.MinISR = 5 },
			tally.PartitionHealth{},
		},
		{
			"a member is silent",
			func(r *tally.PartitionState) { r.HasUnresponsiveFollower = true },
			tally.PartitionHealth{Unavailable: true},
		},
		{"a member is silent, and the leader is enough", func(r *tally.PartitionState) {
			r.HasUnresponsiveFollower = true
			r.UsesAcksAll = false
		}, tally.PartitionHealth{}},
		{"the leader is frozen", func(r *tally.PartitionState) {
			r.IsLeaderResponsive = false
			r.UsesAcksAll = false
		}, tally.PartitionHealth{Unavailable: true}},
		{"nobody leads", func(r *tally.PartitionState) {
			r.HasLeader = false
			r.IsLeaderResponsive = false
		}, tally.PartitionHealth{Leaderless: true, Unavailable: true}},
	} {
		r := healthy
		c.change(&r)
		if got := r.Health(); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
}
