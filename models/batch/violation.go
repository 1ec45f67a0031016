package batch

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// An InvariantError reports that a run violated an invariant of Kafka's replication protocol or of
// the accounting of records, which indicates a bug in the model. It contains the details needed to
// reproduce the run.
type InvariantError struct {
	Scenario     string
	SHA256       string
	Seed         uint64
	Replication  int
	At           sim.Time // simulation time of the violation, including the setup phase before the scenario's time 0
	Message      string
	RecentEvents []sim.Event // the events leading up to the violation, oldest first
}

// Error describes the violation and lists the events that led to it.
func (v *InvariantError) Error() string {
	var b strings.Builder
	at := v.At.Sub(sim.Time(prologueDuration))
	fmt.Fprintf(&b, "invariant violated in scenario %s at %s of replication %d: %s\n",
		v.Scenario, at, v.Replication, v.Message)
	fmt.Fprintf(&b, "seed %d, spec %s\n", v.Seed, v.SHA256)
	b.WriteString("last events (time, kind, entity, argument):")
	for _, e := range v.RecentEvents {
		fmt.Fprintf(&b, "\n  %s %d %d %d", e.At.Sub(sim.Time(prologueDuration)), e.Kind, e.Entity, e.Arg)
	}
	return b.String()
}

// Unwrap returns a *bug.Error, so that callers treat the violation as an internal bug.
func (v *InvariantError) Unwrap() error {
	summary, details, _ := strings.Cut(v.Error(), "\n")
	return &bug.Error{Summary: summary, Details: details}
}

// recentEventCount is the number of events that an InvariantError lists. It is a power of two, so that
// indexing the buffer needs no division.
const recentEventCount = 32

// failInvariant stops the run with an InvariantError. Only the first violation is kept.
func (e *env) failInvariant(format string, args ...any) {
	if e.invariantViolation == nil {
		e.invariantViolation = &InvariantError{
			Scenario:     e.topology.spec.Name,
			SHA256:       e.topology.spec.SHA256,
			Seed:         e.topology.spec.Seed,
			Replication:  e.runIndex,
			At:           e.engine.Now(),
			Message:      fmt.Sprintf(format, args...),
			RecentEvents: e.recentEvents.list(),
		}
	}
	e.runFinished = true
}

// An recentEventBuffer is a ring buffer of the most recent events.
type recentEventBuffer struct {
	events     [recentEventCount]sim.Event
	totalAdded uint
}

func (r *recentEventBuffer) add(e sim.Event) {
	r.events[r.totalAdded%recentEventCount] = e
	r.totalAdded++
}

func (r *recentEventBuffer) list() []sim.Event {
	var out []sim.Event
	for i := r.totalAdded - min(r.totalAdded, recentEventCount); i < r.totalAdded; i++ {
		out = append(out, r.events[i%recentEventCount])
	}
	return out
}
