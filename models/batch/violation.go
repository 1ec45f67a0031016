package batch

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// A Violation is a broken invariant of Kafka's replication or of the ledger: a
// bug of the model. It says what is needed to replay the run.
type Violation struct {
	Scenario    string
	SHA256      string
	Seed        uint64
	Replication int
	At          sim.Time // of the world; the scenario's time 0 is prologue later
	What        string
	Last        []sim.Event // that led to it, oldest first
}

// Error describes the violation and lists the events that led to it.
func (v *Violation) Error() string {
	var b strings.Builder
	at := v.At.Sub(sim.Time(prologue))
	fmt.Fprintf(&b, "invariant violated in scenario %s at %s of replication %d: %s\n", v.Scenario, at, v.Replication, v.What)
	fmt.Fprintf(&b, "seed %d, spec %s\n", v.Seed, v.SHA256)
	b.WriteString("last events (time, kind, entity, argument):")
	for _, e := range v.Last {
		fmt.Fprintf(&b, "\n  %s %d %d %d", e.At.Sub(sim.Time(prologue)), e.Kind, e.Entity, e.Arg)
	}
	return b.String()
}

// Unwrap marks the violation as a bug.
func (v *Violation) Unwrap() error {
	summary, details, _ := strings.Cut(v.Error(), "\n")
	return &bug.Error{Summary: summary, Details: details}
}

// lastEvents is how many events a violation shows.
const lastEvents = 24

// violate stops the run.
func (e *env) violate(format string, args ...any) {
	if e.failure == nil {
		e.failure = &Violation{
			Scenario: e.plan.spec.Name, SHA256: e.plan.spec.SHA256, Seed: e.plan.spec.Seed, Replication: e.number,
			At: e.engine.Now(), What: fmt.Sprintf(format, args...), Last: e.recent.list(),
		}
	}
	e.done = true
}

// A recentEvents is a ring of the last events.
type recentEvents struct {
	events [lastEvents]sim.Event
	count  int
}

func (r *recentEvents) add(e sim.Event) {
	r.events[r.count%lastEvents] = e
	r.count++
}

func (r *recentEvents) list() []sim.Event {
	var out []sim.Event
	for i := max(0, r.count-lastEvents); i < r.count; i++ {
		out = append(out, r.events[i%lastEvents])
	}
	return out
}
