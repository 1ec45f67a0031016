package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A meanLoad is what the brokers of a cluster carry, on average over them.
type meanLoad struct {
	machine *scenario.Hardware
	brokers []kafka.BrokerID
	parts   []loadPart
	rereads []surge // from their disks, which take the place of the oldest pages in memory as writes do
}

// A loadPart is a stream that a cluster takes.
type loadPart struct {
	*stream
	copies, sent float64 // of each byte
}

// loadOf is that of the cluster of a broker.
func (d *day) loadOf(broker kafka.BrokerID) meanLoad {
	l := meanLoad{machine: d.cluster.nodes[broker-1].Hardware}
	which := 0
	for c := range d.spec.Clusters {
		if of := d.cluster.brokersOf(c); slices.Contains(of, broker) {
			which, l.brokers = c, of
		}
	}
	readers := d.readersOf()
	for i := range d.streams {
		s := &d.streams[i]
		if t := &d.spec.Topics[s.topic]; t.Cluster == which {
			copies := float64(t.ReplicationFactor)
			l.parts = append(l.parts, loadPart{s, copies, copies - 1 + float64(readers[s.topic])})
		}
	}
	return l
}

// at is the traffic of each of the brokers that lead, so many, at a time.
func (l *meanLoad) at(at sim.Time, leaders int) traffic {
	var t traffic
	for i := range l.parts {
		p := &l.parts[i]
		bytes := p.rate(at) * float64(p.size)
		t.in += bytes * p.copies / float64(len(l.brokers))
		t.out += bytes * p.sent / float64(leaders)
	}
	t.written = t.in
	return t
}

// written is how many bytes each broker writes from one time to another. Before the start it wrote
// as much as it does on average.
func (l *meanLoad) written(from, to sim.Time) float64 {
	sum := 0.0
	for i := range l.parts {
		p := &l.parts[i]
		records := p.records(max(0, from), to)
		if from < 0 {
			records += p.records(0, p.curve.End()) * float64(-from) / float64(p.curve.End())
		}
		sum += records * float64(p.size) * p.copies
	}
	return sum / float64(len(l.brokers))
}

// reread is how many bytes each broker reads back from one time to another.
func (l *meanLoad) reread(from, to sim.Time) (bytes float64) {
	for i := range l.rereads {
		s := &l.rereads[i]
		bytes += s.each.read * max(0, min(to, s.to).Sub(max(from, s.from)).Seconds())
	}
	return bytes
}

// forgotten is up to when brokers had written what they no longer have in memory now: the page cache keeps
// what came last, however long ago that was. It was no earlier than since.
func (l *meanLoad) forgotten(since, now sim.Time) sim.Time {
	exactly := now.Sub(since) / parts
	for step := now.Sub(since) / 2; step > exactly; step /= 2 {
		if l.written(since.Add(step), now)+l.reread(since.Add(step), now) > float64(l.machine.PageCache) {
			since = since.Add(step)
		}
	}
	return since
}
