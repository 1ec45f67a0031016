package aggregation

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Generator assigns the records of one producer to sessions. The producer's arrival process
// determines when records are created, so the rate counts events. Each record continues the session
// that has waited longest, if that session's next event is due, and otherwise starts a new session.
// About rate × every sessions are therefore active at a time. All instances of the producer share
// the sessions, like servers behind a load balancer.
type Generator struct {
	sessions         *scenario.Sessions
	random           rng.Stream
	nextKey, keyStep int32
	active           []Event // the latest event of each active session, oldest first
}

// NewGenerator returns the generator of spec.Producers[producer], which must have sessions. The
// session IDs of different producers never collide.
func NewGenerator(spec *scenario.Spec, producer int, seed uint64) *Generator {
	p := &spec.Producers[producer]
	return &Generator{
		sessions: p.Sessions,
		random:   rng.New(seed, "producer/"+p.Name, "sessions"),
		nextKey:  int32(producer),
		keyStep:  int32(len(spec.Producers)),
	}
}

// Next returns the event of a record that is created at the given time. Times must not decrease.
func (g *Generator) Next(at sim.Time) Event {
	e := Event{Key: g.nextKey, Time: at}
	if len(g.active) > 0 && g.active[0].Time.Add(g.sessions.Every) <= at {
		e.Key = g.active[0].Key
		e.Number = g.active[0].Number + 1
		g.active = g.active[1:]
		e.IsLast = g.random.Bernoulli(g.sessions.EndProbability())
		e.IsStop = e.IsLast && !g.random.Bernoulli(g.sessions.NoStop)
	} else {
		g.nextKey += g.keyStep
	}
	if !e.IsLast {
		g.active = append(g.active, e)
	}
	return e
}
