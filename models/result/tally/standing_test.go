package tally_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result/tally"
)

func TestStanding(t *testing.T) {
	t.Parallel()
	well := tally.Registered{Replicas: 3, InSync: 3, MinISR: 2, Led: true, Answers: true, All: true}
	for _, c := range []struct {
		name   string
		change func(r *tally.Registered)
		want   tally.Standing
	}{
		{"all is well", func(*tally.Registered) {}, tally.Standing{}},
		{"a follower is out", func(r *tally.Registered) { r.InSync = 2 }, tally.Standing{UnderReplicated: true}},
		{"two are out", func(r *tally.Registered) { r.InSync = 1 }, tally.Standing{UnderReplicated: true, UnderMinISR: true, Unavailable: true}},
		{"two are out, and the leader is enough", func(r *tally.Registered) { r.InSync, r.All = 1, false }, tally.Standing{UnderReplicated: true, UnderMinISR: true}},
		{"min ISR is above the number of copies", func(r *tally.Registered) { r.MinISR = 5 }, tally.Standing{}},
		{"a member is silent", func(r *tally.Registered) { r.Silent = true }, tally.Standing{Unavailable: true}},
		{"a member is silent, and the leader is enough", func(r *tally.Registered) { r.Silent, r.All = true, false }, tally.Standing{}},
		{"the leader is frozen", func(r *tally.Registered) { r.Answers, r.All = false, false }, tally.Standing{Unavailable: true}},
		{"nobody leads", func(r *tally.Registered) { r.Led, r.Answers = false, false }, tally.Standing{Leaderless: true, Unavailable: true}},
	} {
		r := well
		c.change(&r)
		if got := r.Standing(); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
}
