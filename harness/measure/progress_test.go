package measure

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

func TestTimeLeftCoversAllRepetitionsAndFallsToZero(t *testing.T) {
	t.Parallel()
	var later []time.Duration
	o := &Options{Repetitions: 3, OnProgress: func(p Progress) { later = append(later, p.LaterTime) }}
	m := &measurement{spec: mustParseScenario(t, twoRackScenario), options: o}
	for i := range o.Repetitions {
		m.newRepetition(i).beginStage(preparingCluster)
		m.newRepetition(i).beginStage(readingLogs)
	}
	for i, loads := range []int{3, 2, 2, 1, 1, 0} {
		loadTime := time.Duration(loads) * m.spec.Duration
		if later[i] < loadTime || later[i] > 2*loadTime {
			t.Errorf("step %d is followed by %v, with %v of load", i, later[i], loadTime)
		}
	}
}

func TestStalledRepetitionEndsAtItsDeadline(t *testing.T) {
	t.Parallel()
	r := &repetition{spec: mustParseScenario(t, twoRackScenario), options: &Options{}, stage: draining}
	stall := func(ctx context.Context) error {
		<-ctx.Done()
		return ctx.Err()
	}
	var err error
	synctest.Test(t, func(t *testing.T) { err = r.runWithDeadline(t.Context(), stall) })
	golden.NewMessages(t).Check(t, "timeout", err.Error())

	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	if err := r.runWithDeadline(interrupted, stall); !errors.Is(err, context.Canceled) {
		t.Errorf("an interrupt returns %v", err)
	}
}
