package worstcase

import (
	"context"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/work"
)

// ReplayOptions restrict the search to sequences that a short run on real Kafka can repeat.
type ReplayOptions struct {
	Faults    int           // the most faults in a sequence
	FirstAt   time.Duration // the start of the first fault
	CanInject func([]scenario.Fault) bool
}

// A Replay is a sequence that loses acknowledged records, and the settings that prevent the loss.
type Replay struct {
	Faults     []scenario.Fault
	Story      []string // a clause for each fault
	Prevention []string
	Fix        []scenario.Override // applies Prevention
}

// FindReplay runs the search with a budget of about a CPU second for each number of faults, and returns the sequence
// that loses the most acknowledged records. It has no faults if nothing is lost, or if Kafka settings do not prevent
// the loss. Faults name their targets by ID, so the scenario should assign its replicas and have a single controller.
func FindReplay(ctx context.Context, spec *scenario.Spec, o ReplayOptions) (Replay, error) {
	// A run on real Kafka starts with empty logs, and counts the losses of all topics.
	unjudged := *spec
	unjudged.Objectives = nil
	options := Options{Faults: o.Faults, Cache: new(models.Cache)}
	s, err := newSearch(&unjudged, make(lossbound.Stored, len(spec.Topics)), backlogs{}, options)
	if err != nil {
		return Replay{}, err
	}
	for _, c := range s.copies {
		c.canInject = o.CanInject
		c.timing.firstAt = o.FirstAt
		c.small.timing.firstAt = o.FirstAt
	}
	ctx = progress.Silence(ctx)
	const perStage = work.PerCPUSecond / 4
	for n := 1; n <= o.Faults; n++ {
		b := stageBudget{perStage, perStage, perStage}
		s.searchCopies(ctx, n, b)
		s.measure(ctx, n, b)
	}
	worst := rank(s.full.trials, result.AckedLoss, o.Faults)
	if len(worst) == 0 {
		return Replay{}, s.err
	}
	q := worst[0].sequence
	remedies := s.findPrevention(ctx, q, result.AckedLoss)
	replay := Replay{Faults: worst[0].spec.Faults, Story: q.story(), Prevention: namesOf(remedies)}
	for _, r := range remedies {
		if r.override != nil {
			replay.Fix = append(replay.Fix, *r.override)
		}
	}
	if len(replay.Fix) < max(1, len(remedies)) {
		return Replay{}, s.err
	}
	return replay, s.err
}
