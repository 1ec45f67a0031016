package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// pace is what the work of a group's members takes, worked out once: it is asked for at every
// step of every member.
type pace struct {
	work    float64 // seconds of a thread on a record
	threads float64
	client  float64 // seconds of the client on a record
	poll    float64 // records that a poll brings at most
	commit  time.Duration
	commits float64 // seconds of a commit on a record

	calls   float64          // seconds for which a member waits for services with a record, now
	called  []timelapse.Pace // from now on; nil: it calls none
	callers float64          // members that can at a time
}

func paceOf(group *scenario.Group, link time.Duration) pace {
	p := pace{
		work: group.Processing.Time.Seconds(), threads: float64(max(1, group.Processing.Threads)),
		client: host.CostOf(group.Client).Consume.Seconds(), poll: float64(max(1, group.Config.MaxPollRecords)),
	}
	if group.Commit == scenario.CommitAfterEachPoll {
		p.commit = 4 * link // there and back, while the coordinator's followers fetch it
	}
	p.commits = p.commit.Seconds() / p.poll
	return p
}

// effort is how many seconds a member works on a record.
func (g *readers) effort(m *reader) float64 { return g.effortWith(m, g.pace.calls) }

func (g *readers) effortWith(m *reader, calls float64) float64 {
	return max(g.pace.work*m.slow/g.pace.threads+g.pace.client+calls, m.fetches, m.throttle)
}

// capacity is how many records a member can process a second.
func (g *readers) capacity(m *reader) float64 { return 1 / (g.effort(m) + g.pace.commits) }

// pollLimit is how many records a poll brings at most.
func (g *readers) pollLimit() float64 { return g.pace.poll }

// commit is how long a member waits for the commit of a poll.
func (g *readers) commit() time.Duration { return g.pace.commit }

// waitsFor is for how many seconds a member waits for services with a record, beyond its own work. Those who run share
// what services can do.
func (g *readers) waitsFor(x *timelapse.Pace) float64 {
	return max(0, max(x.One, x.All*min(1, float64(g.seen.up)/g.pace.callers))-g.pace.work/g.pace.threads)
}

// repace follows a change of the services that members call, or of how many do.
func (g *readers) repace() {
	if len(g.pace.called) == 0 {
		return
	}
	for len(g.pace.called) > 1 && g.pace.called[1].From <= g.now {
		g.pace.called = g.pace.called[1:]
	}
	if waits := g.waitsFor(&g.pace.called[0]); waits != g.pace.calls {
		g.pace.calls, g.calm = waits, 0
	}
}

// takes is how long a member works on records from a time on. A slow_downstream fault that begins or
// ends during that work changes the speed of the rest of it.
func (g *readers) takes(m *reader, at sim.Time, records float64) time.Duration {
	took, worker := g.takesAtSpeed(m, at, records), reader{slow: m.slow, fetches: m.fetches, throttle: m.throttle}
	for i := 0; i < len(g.coming) && g.coming[i].at < at.Add(took); i++ {
		f := &g.coming[i]
		if f.what != memberSlows && f.what != memberRecovers || &g.members[f.member] != m {
			continue
		}
		before, done := g.effort(&worker), max(0, f.at.Sub(at))
		if f.what == memberSlows {
			worker.slow *= f.factor
		} else {
			worker.slow /= f.factor
		}
		took = done + times(took-done, g.effort(&worker)/before)
	}
	return took
}

// takesAtSpeed is takes at the member's present speed, while services get slower or faster.
func (g *readers) takesAtSpeed(m *reader, at sim.Time, records float64) time.Duration {
	effort, from := g.effort(m), at
	for i := 1; i < len(g.pace.called); i++ {
		next := &g.pace.called[i]
		done := max(0, next.From.Sub(from).Seconds()) / effort
		if done >= records {
			break
		}
		records, from = records-done, max(from, next.From)
		effort = g.effortWith(m, g.waitsFor(next))
	}
	return from.Sub(at) + time.Duration(records*effort*float64(time.Second))
}
