package breakdown

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

func TestOverlappingStallsFollowThePrecedence(t *testing.T) {
	t.Parallel()
	seconds := func(from, to sim.Time) timespan.Span {
		return timespan.Span{From: from * sim.Time(time.Second), To: to * sim.Time(time.Second)}
	}
	failover := CauseOf(wait.LeaderFailover)
	failover.Continue(seconds(0, 20).To, CauseOf(wait.RequestTimeout))
	cause := Overlay([]Stall{{seconds(15, 25), CauseOf(wait.TooFewReplicas)}, {seconds(10, 40), failover}},
		wait.TransactionCommit)
	parts := cause.PartsDuring(seconds(8, 41))
	for reason, want := range map[wait.Reason]float64{
		wait.NoLeader: 10, wait.MinISR: 5, wait.DeadConnection: 15, wait.Transaction: 3,
	} {
		if got := parts.Of(reason); got != want {
			t.Errorf("%s has %g s, want %g s", reason, got, want)
		}
	}
}
