package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A shift is a partition that is reassigned.
type shift struct {
	partition int32
	from, to  []kafka.BrokerID
	begun, at sim.Time // at: it is through; Never: not when the load ends
	has       float64  // the share of its log that new replicas have by then
}

// at puts partitions where they stand at a time.
func (c *cluster) at(now sim.Time) {
	before := c.shifted
	for ; c.shifted < len(c.shifts) && c.shifts[c.shifted].at <= now; c.shifted++ {
		c.placed[c.shifts[c.shifted].partition] = c.shifts[c.shifted].to
	}
	for ; c.shifted > 0 && c.shifts[c.shifted-1].at > now; c.shifted-- {
		c.placed[c.shifts[c.shifted-1].partition] = c.shifts[c.shifted-1].from
	}
	if c.shifted != before {
		c.host()
	}
}

// host finds the partitions of each broker.
func (c *cluster) host() {
	c.hosts = make([][]int32, len(c.nodes))
	for p, replicas := range c.placed {
		for _, b := range replicas {
			c.hosts[b-1] = append(c.hosts[b-1], int32(p))
		}
	}
}

// replacement adds the breakage of a broker that gets an empty machine, or ends that of one which is gone. One that runs
// is stopped in order. That its disk is lost matters where no other replica may have everything.
func replacement(spec *scenario.Spec, all []breakage, f *scenario.Fault, broker kafka.BrokerID) []breakage {
	at := sim.Time(f.At)
	b := breakage{at: at, kind: scenario.BrokerStop, away: max(f.Move.Away, time.Second), brokers: []kafka.BrokerID{broker}, fault: f, replaced: f}
	if i := downBy(all, broker, at); i >= 0 {
		old := all[i]
		b.at, b.kind, b.away, b.voters = old.at, old.kind, b.away+at.Sub(old.at), old.voters
		if all[i].brokers = slices.DeleteFunc(slices.Clone(old.brokers), func(x kafka.BrokerID) bool { return x == broker }); len(all[i].brokers) == 0 {
			all = slices.Delete(all, i, i+1)
		}
	}
	alone := slices.ContainsFunc(spec.Topics, func(t scenario.Topic) bool { return t.ReplicationFactor == 1 })
	if alone || slices.ContainsFunc(all, func(x breakage) bool { return x.at <= at && at < x.ends() }) {
		b.kind = scenario.DiskLoss
	}
	return append(all, b)
}

// handOver counts the ends of reassignments. A leader that goes with one hands over as one does that stops in order, whose
// price it has where the partition would stay writable without it.
func (d *day) handOver() error {
	for shifts := d.cluster.shifts; len(shifts) > 0 && shifts[0].at != sim.Never; {
		first := shifts[0]
		topic, _ := d.cluster.topicOf(first.partition)
		class := hitClass{topic: topic, class: impact.Class(append([]byte{1}, make([]byte, len(first.to)-1)...))}
		for ; len(shifts) > 0 && shifts[0].at == first.at; shifts = shifts[1:] {
			s := &shifts[0]
			if of, _ := d.cluster.topicOf(s.partition); of != topic {
				break
			}
			d.topics[topic].Shrinks++
			d.topics[topic].Expands += int64(len(s.gains()))
			if s.from[0] != s.to[0] {
				class.partitions = append(class.partitions, s.partition)
			}
		}
		if len(class.partitions) == 0 {
			continue
		}
		if err := d.changeLeaders(first.at, &class); err != nil {
			return err
		}
	}
	return nil
}

// gains are the brokers that get a replica.
func (s *shift) gains() []kafka.BrokerID {
	return slices.DeleteFunc(slices.Clone(s.to), func(b kafka.BrokerID) bool { return slices.Contains(s.from, b) })
}

func (d *day) changeLeaders(at sim.Time, class *hitClass) error {
	d.cluster.at(at - 1)
	t := &d.spec.Topics[class.topic]
	x := incident{[]breakage{{at: at, kind: scenario.BrokerStop, away: settles, brokers: d.cluster.placed[class.partitions[0]][:1], fault: &scenario.Fault{Topic: -1}}}}
	d.risk(&x, class)
	o, draw := impact.Outcome{Clean: 1}, d.draw()
	if t.ReplicationFactor > t.EffectiveMinISR() {
		ask := impact.Incident{Topic: class.topic, Rate: d.rateOf(class.topic, at), Classes: []impact.Class{class.class}}
		ask.Faults, ask.Brokers = x.faults([]int{1}, 0, 0)
		outcomes, err := d.market.Outcomes(d.ctx, ask, draw)
		if err != nil {
			return err
		}
		stop := &outcomes[0]
		o.Writes, o.Reads, o.LostAcked, o.Truncated, o.Phantom, o.Duplicated = stop.Writes, stop.Reads, stop.LostAcked, stop.Truncated, stop.Phantom, stop.Duplicated
		o.LostUnconfirmed = stop.LostUnconfirmed
	}
	d.suffer(at, class, &o, 0, draw)
	return nil
}
