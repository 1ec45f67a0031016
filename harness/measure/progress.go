package measure

import (
	"context"
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/sim/format"
)

// Progress describes the step of a measurement that has just begun. Both times are estimates, and
// are 0 if there is none.
type Progress struct {
	Step      string
	StepTime  time.Duration
	LaterTime time.Duration // of all the following steps and repetitions
}

// A stage is a part of a repetition.
type stage int

// The stages, in the order in which they run.
const (
	preparingCluster stage = iota
	warmingUp
	startingClients
	runningLoad
	draining
	readingLogs
	stageCount
)

func (s stage) String() string {
	return [stageCount]string{"starting Kafka", "warming up", "starting clients", "load", "draining", "reading logs"}[s]
}

// Rough durations, for the time left.
const (
	typicalClusterStart = 20 * time.Second
	typicalWarmup       = 10 * time.Second
	typicalDrain        = 3 * time.Second
	typicalReadBack     = 5 * time.Second
	typicalRestart      = 7 * time.Second // of one broker
)

// repetitionAllowance is how much longer than its load and its drain a repetition may take. It exceeds
// the sum of the timeouts for starting, recovering and reading a cluster, whose errors are more specific.
const repetitionAllowance = 10 * time.Minute

// timeFrom estimates the time from the start of a stage to the end of the repetition.
func (r *repetition) timeFrom(first stage) (total time.Duration) {
	times := [stageCount]time.Duration{
		startingClients: r.timeBeforeLoadStart(),
		runningLoad:     r.spec.Duration,
		draining:        min(r.spec.Drain, typicalDrain),
		readingLogs:     typicalReadBack,
	}
	if r.index == r.options.FirstRepetition {
		times[preparingCluster] = typicalClusterStart
	}
	if !r.options.specIncludesWarmup && !r.areBrokersWarm {
		times[warmingUp] = typicalWarmup
	}
	for _, t := range times[first:] {
		total += t
	}
	return total
}

func (r *repetition) beginStage(s stage) {
	r.stage = s
	p := Progress{
		Step:      r.title + ", " + s.String(),
		StepTime:  r.timeFrom(s) - r.timeFrom(s+1),
		LaterTime: r.timeFrom(s+1) + r.laterTime,
	}
	if s == runningLoad { // This stage includes the rest of the clients' head start.
		p.StepTime = time.Until(r.observations.LoadEnd)
	}
	r.options.OnProgress(p)
}

// runWithDeadline calls work with a context that ends at the repetition's deadline. The error after a
// timeout does not wrap the context's, so that callers do not take it for an interrupt.
func (r *repetition) runWithDeadline(ctx context.Context, work func(context.Context) error) error {
	limit := r.timeBeforeLoadStart() + r.spec.Duration + r.spec.Drain + repetitionAllowance
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	err := work(limited)
	if limited.Err() != nil && ctx.Err() == nil {
		return fmt.Errorf("timed out after %s, at the step %q; check that the machine is idle and has free memory, "+
			"or reduce the load", format.RoundedDuration(limit), r.stage)
	}
	return err
}
