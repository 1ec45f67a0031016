package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A leg is for how long a producer's records for one of its topics go to which.
type leg struct {
	span
	topic int
}

// legsOf are the legs of a topic's records while clusters are evacuated.
func legsOf(spec *scenario.Spec, producer, topic int) []leg {
	cuts := []sim.Time{0, sim.Time(spec.Duration)}
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Kind == scenario.Evacuation {
			cuts = append(cuts, min(sim.Time(f.At), cuts[1]), min(sim.Time(f.At).Add(f.Duration), cuts[1]))
		}
	}
	slices.Sort(cuts)
	cuts = slices.Compact(cuts)
	var legs []leg
	for i := 1; i < len(cuts); i++ {
		to := goesTo(spec, &spec.Producers[producer], topic, cuts[i-1])
		if n := len(legs); n > 0 && legs[n-1].topic == to {
			legs[n-1].to = cuts[i]
			continue
		}
		legs = append(legs, leg{span{cuts[i-1], cuts[i]}, to})
	}
	return legs
}

// goesTo is the topic that a producer's records go to at a time. Where a refuge is evacuated
// too, they go on from there.
func goesTo(spec *scenario.Spec, p *scenario.Producer, topic int, at sim.Time) int {
	for range spec.Clusters {
		next := -1
		for i := range spec.Faults {
			f := &spec.Faults[i]
			if f.Kind == scenario.Evacuation && f.Target.Cluster == spec.Topics[topic].Cluster && sim.Time(f.At) <= at && at < sim.Time(f.At).Add(f.Duration) {
				next = spec.Refuge(p, topic, f.To)
			}
		}
		if next < 0 {
			return topic
		}
		topic = next
	}
	return topic
}

// addStreams adds what a producer writes to one of its topics, and to those that take its
// place for a while.
func (p *plan) addStreams(producer, topic int, part float64) {
	config := &p.spec.Producers[producer]
	legs := legsOf(p.spec, producer, topic)
	others := make([]int, 0, len(legs))
	for _, l := range legs {
		others = append(others, l.topic)
	}
	if config.Standby != nil {
		others = append(others, config.Standby.Topic)
	}
	home := len(p.streams)
	for _, t := range append([]int{topic}, others...) {
		if slices.ContainsFunc(p.streams[home:], func(s stream) bool { return s.topic == t }) {
			continue
		}
		s := p.newStream(producer, t, part, p.writers[producer].curve)
		s.home, s.writer = home, p.writerOf(producer, p.spec.Topics[t].Cluster)
		if s.moves = config.Standby != nil || len(legs) > 1 || t != topic; s.moves {
			for _, l := range legs {
				if l.topic == t {
					s.when = append(s.when, l.span)
				}
			}
		}
		p.streams = append(p.streams, s)
	}
}

// writerOf is the client with which a producer writes to a cluster: it has one for each.
func (p *plan) writerOf(producer, cluster int) int {
	own := p.spec.Topics[p.spec.Producers[producer].Topic].Cluster
	if cluster == own {
		return producer
	}
	for i := len(p.spec.Producers); i < len(p.writers); i++ {
		if w := &p.writers[i]; w.producer == producer && w.cluster == cluster {
			return i
		}
	}
	p.writers = append(p.writers, writer{spec: &p.spec.Producers[producer], producer: producer, cluster: cluster, curve: p.writers[producer].curve})
	return len(p.writers) - 1
}

// turn sends what producers write to their standbys while their own clusters acknowledge
// nothing. It reports whether one turns.
func (d *day) turn() bool {
	turned := false
	loadEnds, _ := d.ends()
	for i := range d.spec.Producers {
		standby := d.spec.Producers[i].Standby
		if standby == nil {
			continue
		}
		turns := d.writers[i].turns(standby, loadEnds)
		if len(turns) == 0 {
			continue
		}
		turned = true
		for k := range d.streams {
			if s := &d.streams[k]; s.producer == i && s.router == nobody && s.home != k && s.topic == standby.Topic {
				own := &d.streams[s.home]
				moved := common(own.when, turns)
				s.when, own.when = merged(slices.Concat(s.when, moved)), without(own.when, moved)
			}
		}
	}
	return turned
}

// An unanswered is a share of a stream whose records had no answer for a while.
type unanswered struct {
	span
	until  sim.Time // new records joined those that wait
	stream int
	share  float64
}

// answer says what became of the records that had no answer at first.
func (d *day) answer() {
	d.letWait()
	if d.turn() {
		d.letWait()
	}
	d.standStill()
	loadEnds, last := d.ends()
	for i := range d.writers {
		d.writers[i].settle(loadEnds, last)
		d.writers[i].records.LostBuffer = d.dropped(i)
		d.writers[i].addHoldup()
	}
	for i := range d.streams {
		if s := &d.streams[i]; s.writer == nobody {
			s.follow(&d.streams[s.home])
		} else {
			s.holes = d.writers[s.writer].holes
		}
	}
	own := len(d.spec.Producers)
	for i := range d.writers[own:] {
		d.writers[d.writers[own+i].producer].add(&d.writers[own+i])
	}
	d.writers = d.writers[:own]
}

// letWait shares what has no answer among those who write it.
func (d *day) letWait() {
	for i := range d.writers {
		d.writers[i].waits = nil
	}
	for _, x := range d.waits {
		s := &d.streams[x.stream]
		w := &d.writers[s.writer]
		if !s.moves {
			w.addWait(wait{x.span, x.until, s.part * x.share})
			continue
		}
		for _, y := range common([]span{{x.from, x.until}}, s.when) { // what comes then waits to the end
			w.addWait(wait{span{y.from, x.to}, y.to, s.part * x.share})
		}
	}
}

// dropped is how many records a writer has no room for.
func (d *day) dropped(writer int) int64 {
	w, sum := &d.writers[writer], int64(0)
	for _, h := range w.holes {
		n, moved := 0.0, false
		for i := range d.streams {
			if s := &d.streams[i]; s.writer == writer {
				n, moved = n+s.part*s.offered(h.from, h.to), moved || s.moves
			}
		}
		if !moved {
			n = w.offered(h.from, h.to)
		}
		sum += whole(n)
	}
	return sum
}

// add takes what a producer's clients for another cluster did into those for its own.
func (w *writer) add(other *writer) {
	w.records.LostBuffer += other.records.LostBuffer
	w.records.LostExpired += other.records.LostExpired
	w.records.InFlight += other.records.InFlight
	w.latency.Merge(&other.latency)
	w.late += other.late
	w.waits = append(w.waits, other.waits...)
	w.holes = append(w.holes, other.holes...)
}
