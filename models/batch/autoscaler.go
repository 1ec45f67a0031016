package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A scaling is how many members a group is to have, and the autoscaler that says so. Each
// member that there may be has its place in the plan; those with the lowest numbers are
// wanted. So the newest go first, as Kubernetes removes pods that are not ready yet, and
// then those that have been for the shortest time (pkg/controller/controller_utils.go,
// ActivePodsWithRanks).
type scaling struct {
	group   int
	scaler  autoscale.Scaler // nil: nothing changes the group
	members int              // consumers that are wanted: whole pods
	joins   []sim.Time       // by number: when its process has started
	record  autoscale.Record

	view   autoscale.View
	looked sim.Time
	done   workDone // by then
}

// A workDone is what group members have done since the run began.
type workDone struct {
	records int64
	worked  time.Duration
}

// newScaling is a group as it begins.
func newScaling(spec *scenario.Group, group int, seed uint64) scaling {
	s := scaling{group: group, members: spec.Members, joins: make([]sim.Time, spec.MostMembers()), looked: sim.Time(prologue)}
	if a := spec.Autoscaler; a != nil {
		s.scaler = autoscale.Begin(spec.Name, a, seed)
	}
	return s
}

// plan schedules the next look.
func (s *scaling) plan(w *world) {
	if s.scaler != nil {
		w.engine.Schedule(sim.Time(prologue).Add(s.scaler.Next()), evScaler, sim.Entity(s.group), 0)
	}
}

// look lets the autoscaler see the group, and does what it says.
func (s *scaling) look(w *world, now sim.Time) {
	s.see(w, now)
	d := s.scaler.Look(&s.view)
	s.record.Add(now.Sub(sim.Time(prologue)), s.view.Members, d)
	s.ask(w, now, d.Members)
	s.plan(w)
}

// ask sets the number of pods. A paused member reacts when it resumes.
func (s *scaling) ask(w *world, now sim.Time, pods int) {
	g := &w.plan.spec.Groups[s.group]
	pods = min(pods, g.MostPods())
	before := g.PodsFor(s.members)
	s.members = pods * g.PerPod()
	first := w.plan.memberAt + w.plan.groups[s.group].first
	for n := before; n < pods; n++ {
		m := nodes.Member{Group: s.group, Number: n}
		w.injector.startAt(w.cluster.consumers.nodes.Ask(now, m), m)
	}
	for n := before - 1; n >= pods; n-- {
		for i := range g.ConsumersOf(n) {
			w.engine.Schedule(now, evScaled, sim.Entity(first+i), 0)
		}
		if next, moved := w.cluster.consumers.nodes.Release(now, nodes.Member{Group: s.group, Number: n}); moved {
			w.injector.startAt(next.At, next.Member)
		}
	}
}

// wants says whether a member is to run now.
func (s *scaling) wants(now sim.Time, number int) bool {
	return number < s.members && s.joins[number] <= now
}

// follow brings a member to what is wanted of it: one that still closes starts again when it
// is gone, and one that has not started yet never does.
func (s *scaling) follow(w *world, now sim.Time, i memberID) {
	m := &w.cluster.consumers.members[i]
	switch {
	case s.wants(now, m.number):
		w.clients.bringMemberBack(now, i)
	case m.number >= s.members:
		m.returns = false
		w.clients.stopMember(now, i)
	}
}

// see looks at the group as an admin client does, and at what its members say of themselves.
func (s *scaling) see(w *world, now sim.Time) {
	v, g := &s.view, &w.plan.spec.Groups[s.group]
	v.Members, v.Ready, v.Processed, v.Busy = g.PodsFor(s.members), 0, 0, 0
	_, v.LagTime = w.cluster.lagNow(now, s.group)
	s.offsets(w)
	var done workDone
	there := time.Duration(0) // of the members that run, since the last look
	gp := &w.plan.groups[s.group]
	for n := range gp.count {
		m := &w.cluster.consumers.members[gp.first+n]
		done.add(m.doneBy(now))
		if !m.down && m.stop == notStopping {
			v.Ready++
			there += now.Sub(max(s.looked, s.joins[n]))
		}
	}
	v.Ready = g.PodsFor(v.Ready)
	if since := now.Sub(s.looked); since > 0 {
		v.Processed = float64(done.records-s.done.records) / since.Seconds()
	}
	if there > 0 {
		v.Busy = min(1, float64(done.worked-s.done.worked)/float64(there))
	}
	s.looked, s.done = now, done
}

// offsets are those that brokers tell: nothing of a partition without a leader, and nothing at
// all while the group has no coordinator.
func (s *scaling) offsets(w *world) {
	v := &s.view
	v.Partitions = v.Partitions[:0]
	g := &w.cluster.consumers.groups[s.group]
	if g.coordinator < 0 {
		return
	}
	for flat, at := range w.plan.groups[s.group].partitions {
		if rep, led := w.cluster.highWatermark(at.partition); led && !w.hidden(at.partition) {
			v.Partitions = append(v.Partitions, autoscale.Offsets{
				Start: int64(rep.log.start), End: int64(rep.hw), Committed: int64(g.committed[flat]),
			})
		}
	}
}

// decisions are those of all autoscalers.
func decisions(spec *scenario.Spec, groups []scaling) []result.Decision {
	records := make([]autoscale.Record, 0, len(groups))
	for g := range groups {
		records = append(records, groups[g].record)
	}
	return result.Decisions(spec, records)
}

func (e *workDone) add(o workDone) {
	e.records += o.records
	e.worked += o.worked
}

// doneBy is what a member has done until now, the poll in hand included.
func (m *memberState) doneBy(now sim.Time) workDone {
	e := m.before
	if m.processing && now > m.workFrom {
		e.worked += now.Sub(m.workFrom)
		for k := range m.polled {
			if m.workFrom.Add(m.polled[k].done) <= now && m.polled[k].trial != postponed {
				e.records++
			}
		}
	}
	return e
}
