package flow

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// calm is how long a load lasted, and how many records it brought, that met nothing but the
// usual: by load, in steps of a factor of √2. The truth model knows what that is like.
type calm struct{ loads []calmLoad }

type calmLoad struct {
	time    time.Duration
	records float64
}

const (
	calmStep = 2  // loads within a factor of 2
	calmFrom = 10 // the least load that is told apart, 2^-calmFrom records a second
)

func (c *calm) add(rate float64, d time.Duration, records float64) {
	at := 0
	if rate > 0 {
		at = max(0, int(math.Round(calmStep*(math.Log2(rate)+calmFrom))))
	}
	for len(c.loads) <= at {
		c.loads = append(c.loads, calmLoad{})
	}
	c.loads[at].time += d
	c.loads[at].records += records
}

// rateOf is the middle of a load's step.
func (c *calm) rateOf(i int) float64 { return math.Exp2(float64(i)/calmStep - calmFrom) }

// usual adds to what the day has seen what it did not look at: how writers and readers fare
// while nothing is amiss.
func (d *day) usual() error {
	for i := range d.writers {
		if err := d.usualWrites(i); err != nil {
			return err
		}
	}
	for i, g := range d.groups {
		if err := d.usualReads(i, g); err != nil {
			return err
		}
	}
	for _, g := range d.groups {
		g.ageBy(d.writers)
	}
	return nil
}

// usualWrites adds the latencies of the records that had not to wait.
func (d *day) usualWrites(producer int) error {
	w, topic := &d.writers[producer], d.spec.Producers[producer].Topic
	var c calm
	total := 0.0
	ends := w.curve.End()
	for at := sim.Time(d.spec.Warmup); at < ends; at = at.Add(usualStep) {
		next := min(at.Add(usualStep), ends)
		records := w.offered(at, next)
		c.add(float64(d.rateOf(topic, at))*float64(d.spec.Topics[topic].Partitions), next.Sub(at), records)
		total += records
	}
	strained, err := d.contendedWrites(producer)
	if err != nil {
		return err
	}
	for i := range c.loads {
		if c.loads[i].records == 0 {
			continue
		}
		q, err := d.market.Healthy(d.ctx, topic, unit.Rate(c.rateOf(i)/float64(d.spec.Topics[topic].Partitions)), 0)
		if err != nil {
			return err
		}
		latency := q.Produce[d.place(producer)]
		w.latency.Blend(latency, 1, c.loads[i].records*max(0, 1-(w.late+strained)/total))
		d.topics[topic].Stall = max(d.topics[topic].Stall, time.Duration(latency.Max()))
	}
	return nil
}

// usualStep is how often a load is looked at.
const usualStep = 5 * time.Minute

// place is a producer's place among those that write to its topic.
func (d *day) place(producer int) int {
	n := 0
	for i := range producer {
		if slices.Contains(d.spec.Producers[i].Writes(), d.spec.Producers[producer].Topic) {
			n++
		}
	}
	return n
}

// usualReads adds a group's lag and latencies while it kept up.
func (d *day) usualReads(group int, g *readers) error {
	blends, err := d.blends(group, g)
	if err != nil {
		return err
	}
	contended, contendedTime, err := d.contendedReads(group, g, blends)
	if err != nil {
		return err
	}
	v := &g.seen
	alone := v.lagTime.Count() == 0 // it always kept up
	if at := slices.IndexFunc(d.alike, func(o *readers) bool {
		return slices.Equal(o.seen.blends, blends) && len(o.spec.Topics) == len(g.spec.Topics)
	}); alone && at >= 0 {
		v.shown = d.alike[at].seen.shown // which nobody changes any more
		return nil
	}
	if !alone {
		v.besides(blends)
	}
	for _, b := range blends {
		v.lagRecords.Blend(b.of.Records, b.times, b.time)
		v.lagTime.Blend(b.of.Time, 1, b.time*(1-contendedTime))
		v.committed.Blend(b.of.Committed, b.times, b.time)
		for k := range v.delivery {
			v.delivery[k].Blend(b.of.Delivery, 1, b.records*(1-contended[k])/float64(len(v.delivery)))
		}
	}
	if alone {
		v.blends, d.alike = blends, append(d.alike, g)
	}
	return nil
}

// besides adds to a backlog what members have under way who keep up: the day steps over the
// records that are read as they come.
func (v *readersSeen) besides(blends []blend) {
	time, lag, committed := smallest, 0.0, 0.0
	mean := func(s *stats.Sketch) float64 { return s.Sum() / max(1, float64(s.Count())) }
	for _, b := range blends {
		time += b.time
		lag += b.time * b.times * mean(b.of.Records)
		committed += b.time * b.times * mean(b.of.Committed)
	}
	for i := range v.behind {
		share := float64(i) / float64(len(v.behind)-1)
		addMore(&v.lagRecords, &v.behind[i], share*lag/time)
		addMore(&v.committed, &v.behind[i], share*committed/time)
	}
}

// addMore adds the values of a distribution, each greater by so much.
func addMore(to, s *stats.Sketch, by float64) {
	for b := range s.Buckets() {
		at := b.Low + (b.High-b.Low)/2
		if b.High == s.Max() {
			at = b.High
		}
		to.Add(at+int64(by+0.5), b.Weight)
	}
}

// A blend is a load at which a group kept up: for how many ns, and how many records came.
type blend struct {
	of            *impact.Rest
	times         float64 // as many members
	time, records float64
}

func (d *day) blends(group int, g *readers) ([]blend, error) {
	topic := g.spec.Topics[0]
	partitions, highest := float64(d.spec.Topics[topic].Partitions), d.highest(topic)
	var blends []blend
	for i, l := range g.seen.calm.loads {
		if l.time == 0 && l.records == 0 {
			continue
		}
		r, err := d.market.Rest(d.ctx, topic, group, unit.Rate(g.seen.calm.rateOf(i)/partitions), highest, 0)
		if err != nil {
			return nil, err
		}
		times := float64(min(g.spec.Members, len(g.parts))) / r.Members
		blends = append(blends, blend{r, times, float64(l.time), l.records})
	}
	return blends, nil
}

// highest is the most records a second that a partition of a topic gets, on average.
func (d *day) highest(topic int) unit.Rate {
	sum := 0.0
	for _, i := range d.byTopic[topic] {
		sum += d.streams[i].highest(0, d.streams[i].curve.End())
	}
	return unit.Rate(sum / float64(d.spec.Topics[topic].Partitions))
}
