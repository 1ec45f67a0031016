package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A duty is the part of one stream that a broker handles: what it leads, what it copies
// from others, and what it sends to others, in copies of the stream.
type duty struct {
	stream             int
	leads, copies, out float64
}

// A watch is a time in which the same brokers are there, and carry the same beside the load.
type watch struct {
	from, to sim.Time
	duties   [][]duty  // by broker
	leaders  []int     // partitions that each leads
	extra    []traffic // by broker; nil: none
	fills    bool      // some of it takes what is free
}

// watches parts the load into times between which a broker comes or goes, or something
// begins or ends that it carries beside the load.
func (d *day) watches() []watch {
	ends, _ := d.ends()
	cuts := []sim.Time{0, ends}
	for i := range d.broken {
		cuts = append(cuts, min(d.broken[i].at, ends), min(d.broken[i].recovered(), ends))
	}
	for i := range d.surges {
		cuts = append(cuts, min(d.surges[i].from, ends), min(d.surges[i].to, ends))
	}
	led := &d.cluster.reigns
	returns := led.begin()
	for _, s := range d.cluster.shifts {
		returns = append(returns, s.at)
	}
	for _, at := range returns {
		cuts = append(cuts, min(at, ends))
	}
	slices.Sort(cuts)
	cuts = slices.Compact(cuts)
	var list []watch
	var before []presence
	for i := 1; i < len(cuts); i++ {
		here := d.present(cuts[i-1])
		w := watch{from: cuts[i-1], to: cuts[i]}
		w.extra, w.fills = d.extra(w.from)
		if i > 1 && slices.Equal(here, before) && !slices.Contains(returns, w.from) {
			w.duties, w.leaders = list[i-2].duties, list[i-2].leaders
		} else {
			led.until(w.from)
			d.cluster.at(w.from)
			d.assign(&w, here)
		}
		list, before = append(list, w), here
	}
	return list
}

// A presence says what a broker can do for its partitions.
type presence uint8

const (
	there   presence = iota
	copying          // what it has missed: it cannot lead yet
	away
)

// present says it of each broker, from 1.
func (d *day) present(at sim.Time) []presence {
	all := make([]presence, len(d.cluster.hosts)+1)
	for i := range d.broken {
		b := &d.broken[i]
		if at < b.at || at >= b.inSync() {
			continue
		}
		is := copying
		if at < b.recovered() {
			is = away
		}
		for _, x := range b.brokers {
			all[x] = max(all[x], is)
		}
	}
	return all
}

// assign finds who leads and who copies: if the leader is away the first replica that is there leads, the
// others copy, and each group reads from the leader.
func (d *day) assign(w *watch, here []presence) {
	w.duties, w.leaders = make([][]duty, len(d.cluster.hosts)), make([]int, len(d.cluster.hosts))
	readers := d.readersOf()
	for i := range d.streams {
		s := &d.streams[i]
		for n := range s.partitions {
			placed := d.cluster.leaderFirst(int32(d.cluster.first[s.topic]+n), w.from)
			w.share(placed, here, i, s.share(n), readers[s.topic])
		}
	}
}

// share gives the brokers of a partition that are there their part in it.
func (w *watch) share(placed []kafka.BrokerID, here []presence, stream int, share float64, readers int) {
	copies, leader := 0, kafka.NoBroker
	for _, b := range placed {
		if here[b] == away {
			continue
		}
		if copies++; leader == kafka.NoBroker || here[b] < here[leader] {
			leader = b
		}
	}
	if leader == kafka.NoBroker {
		return
	}
	w.leaders[leader-1]++
	for _, b := range placed {
		if here[b] == away {
			continue
		}
		x := w.dutyOf(int(b)-1, stream)
		if b != leader {
			x.copies += share
			continue
		}
		x.leads += share
		x.out += share * float64(copies-1+readers)
	}
}

// dutyOf is a broker's part of a stream; streams come in ascending order.
func (w *watch) dutyOf(broker, stream int) *duty {
	list := w.duties[broker]
	if n := len(list); n == 0 || list[n-1].stream != stream {
		w.duties[broker] = append(list, duty{stream: stream})
	}
	return &w.duties[broker][len(w.duties[broker])-1]
}

// readersOf is how many groups read each topic.
func (d *day) readersOf() []int {
	n := make([]int, len(d.spec.Topics))
	for g := range d.spec.Groups {
		if !d.spec.Clusters[d.spec.Groups[g].Cluster].GroupsStart() {
			continue
		}
		for _, t := range d.spec.Groups[g].Topics {
			n[t]++
		}
	}
	return n
}

// A traffic is what a broker moves in a second, in bytes.
type traffic struct {
	in, out, written float64
	read             float64 // from the disk: what is no longer in memory
}

func (t *traffic) add(other *traffic) {
	t.in += other.in
	t.out += other.out
	t.written += other.written
	t.read += other.read
}

func (t *traffic) times(n float64) *traffic {
	return &traffic{t.in * n, t.out * n, t.written * n, t.read * n}
}

// onDisk is what a disk has to do for a traffic, in bytes written.
func (t *traffic) onDisk(h *scenario.Hardware) float64 {
	return t.written + t.read*float64(h.DiskWrite)/float64(h.DiskRead)
}

// traffic is that of a broker at the rates that the streams have, in bytes/s.
func (w *watch) traffic(broker int, bytes []float64) traffic {
	var t traffic
	for _, x := range w.duties[broker] {
		t.in += bytes[x.stream] * (x.leads + x.copies)
		t.out += bytes[x.stream] * x.out
	}
	t.written = t.in
	return t
}

// A surge is what each of some brokers carries for a while beside the load.
type surge struct {
	span
	brokers []kafka.BrokerID
	each    traffic
	by      []traffic // in the order of brokers, in place of each; negative where replicas fall behind
	fills   bool      // it takes what is free, on average
}

// overWholeSeconds spreads a surge that is shorter than a second over the whole seconds that it touches. Broker
// traffic is reported per second, so a copy of a few milliseconds must not count as a second at its rate.
func (s *surge) overWholeSeconds() {
	lasts := s.to.Sub(s.from)
	if lasts <= 0 || lasts >= time.Second {
		return
	}
	s.span = span{sim.Time(s.from.Sub(0).Truncate(time.Second)), sim.Time((s.to.Sub(0) + time.Second - 1).Truncate(time.Second))}
	share := lasts.Seconds() / s.to.Sub(s.from).Seconds()
	for i := range s.by {
		s.by[i] = *s.by[i].times(share)
	}
}

// on returns the traffic of the surge's i-th broker.
func (s *surge) on(i int) *traffic {
	if s.by != nil {
		return &s.by[i]
	}
	return &s.each
}

// extra is what surges bring each broker at a time; nil: nothing.
func (d *day) extra(at sim.Time) (all []traffic, fills bool) {
	for i := range d.surges {
		s := &d.surges[i]
		if at < s.from || at >= s.to {
			continue
		}
		if all == nil {
			all = make([]traffic, len(d.cluster.hosts))
		}
		fills = fills || s.fills
		for k, b := range s.brokers {
			all[b-1].add(s.on(k))
		}
	}
	return all, fills
}

// samples is about how often a day's machines are looked at; looks is how often at most, over
// all of them.
const (
	samples = 288
	looks   = 400_000
)

// brokers fills in what the machines did.
func (d *day) brokers(s *tally.Sheet, watches []watch) {
	brokers := d.cluster.nodes
	s.Brokers = make([]tally.Broker, len(brokers))
	machines := make([]machine, len(brokers))
	for b := range brokers {
		s.Brokers[b] = tally.Broker{In: new(stats.Sketch), Out: new(stats.Sketch)}
		s.Brokers[b].Written = s.Brokers[b].In // all that comes is written
		machines[b] = machine{is: brokers[b].Hardware, credit: newCredit(brokers[b].Hardware)}
	}
	step := max(d.spec.Duration/time.Duration(min(samples, max(24, looks/len(brokers)))), time.Second)
	var over overloads
	for i := range watches {
		w := &watches[i]
		seen := d.look(max(w.from, sim.Time(d.spec.Warmup)), w.to, step)
		for b := range machines { // one after the other: what one has shown stays at hand
			for k := range seen {
				x := &seen[k]
				t := w.traffic(b, x.bytes)
				if w.extra != nil {
					t.add(&w.extra[b])
					t.in, t.out, t.written = max(0, t.in), max(0, t.out), max(0, t.written)
				}
				s.Brokers[b].In.Add(int64(t.in), uint64(x.lasts+1))
				s.Brokers[b].Out.Add(int64(t.out), uint64(x.lasts+1))
				if use := machines[b].carry(&t, x.lasts); !w.fills {
					over.look(x.at, &machines[b], &use)
				}
			}
		}
	}
	d.warnings = append(d.warnings, over.words()...)
	utilization(s, machines)
}

// A look is what each stream brings at a time, in bytes/s, and for how many seconds that stands.
type look struct {
	at    sim.Time
	lasts float64
	bytes []float64
}

// look has those from one time to another, one for each step.
func (d *day) look(from, to sim.Time, step time.Duration) []look {
	var all []look
	for at := from; at < to; at = at.Add(step) {
		x := look{at: at, lasts: min(step, to.Sub(at)).Seconds(), bytes: make([]float64, len(d.streams))}
		for i := range d.streams {
			x.bytes[i] = d.streams[i].rate(at) * float64(d.streams[i].size)
		}
		all = append(all, x)
	}
	return all
}
