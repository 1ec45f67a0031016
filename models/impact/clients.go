package impact

import (
	"math"
	"math/bits"
	"reflect"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// clients are the kinds of clients of one topic: those that are alike count as one.
type clients struct {
	producers []scenario.Producer // with the instances and the highest rate of all of the kind
	writers   []int               // the kind of each producer that writes to the topic, in their order
	instances int                 // of all producers
	groups    []scenario.Group
	readers   []int         // the kind of each group that reads it, in their order
	patience  time.Duration // how long one of them waits for a silent broker
	// metadataAge is after how long the last producer asks who leads, if nothing fails.
	metadataAge time.Duration
}

// clientsOf are those of each topic of a day.
func clientsOf(spec *scenario.Spec) []clients {
	topics, copiers := make([]clients, len(spec.Topics)), make([]*scenario.Producer, len(spec.Topics))
	for i := range spec.Groups {
		if w := spec.Groups[i].Writer; w != nil {
			copiers[w.Topic] = w
		}
	}
	for t, writers := range writersOf(spec) {
		for _, i := range writers {
			p := spec.Producers[i]
			if w := copiers[t]; w != nil && !slices.Contains(p.Writes(), t) {
				p.Client, p.Config, p.Instances, p.CommitEvery = w.Client, w.Config, w.Instances, w.CommitEvery
			}
			p.Rate = scenario.Curve{Shape: scenario.ConstantRate, Peak: highest(&p.Rate) / unit.Rate(len(p.Writes())), Weekend: 1}
			topics[t].write(p)
		}
	}
	for i := range spec.Groups {
		for _, t := range spec.Groups[i].Topics {
			topics[t].read(spec.Groups[i])
		}
	}
	return topics
}

// write adds a producer. Its buffer never fills, its records do not expire and it has no quota: the day counts
// those.
func (c *clients) write(p scenario.Producer) {
	p.Name, p.Topic, p.Topics, p.Standby, p.Settings, p.Options = "", 0, nil, nil, nil, nil
	p.Config.BufferMemory, p.Config.BufferRecords = scenario.Unbounded, scenario.Unbounded
	p.Config.MaxBlock, p.Config.DeliveryTimeout, p.Config.Quota = scenario.Forever, scenario.Forever, scenario.Quota{}
	if p.Arrivals == scenario.Published { // a slice has no requests
		p.Arrivals = scenario.Poisson
	}
	if p.Keys.Count > 0 {
		p.Keys = scenario.Keys{Count: manyKeys}
	}
	kind := slices.IndexFunc(c.producers, func(o scenario.Producer) bool {
		o.Instances, o.Rate = p.Instances, p.Rate
		return reflect.DeepEqual(o, p)
	})
	if kind < 0 {
		kind = len(c.producers)
		c.producers = append(c.producers, p)
	} else {
		c.producers[kind].Instances += p.Instances
		c.producers[kind].Rate.Peak += p.Rate.Peak
	}
	c.writers = append(c.writers, kind)
	c.instances += p.Instances
	c.patience = max(c.patience, p.Config.RequestTimeout+p.Config.RequestOverhead)
	c.metadataAge = max(c.metadataAge, p.Config.MetadataMaxAge)
}

// manyKeys are enough that each partition gets its share within a few hundredths.
const manyKeys = 10_000

// read adds a group. Its members process at once and are not disturbed.
func (c *clients) read(g scenario.Group) {
	g.Name, g.Cluster, g.Topics, g.Members, g.Settings, g.Autoscaler = "", 0, []int{0}, 0, nil, nil
	g.Startup, g.Forward, g.Writer, g.State, g.Nodes = 0, nil, nil, nil, nil
	g.Concurrency, g.MembersAreConsumers = 0, false
	g.Processing = scenario.Processing{Distribution: scenario.FixedTime, Threads: 1}
	g.Config.SessionTimeout, g.Config.Quota = undisturbed, scenario.Quota{}
	kind := slices.IndexFunc(c.groups, func(o scenario.Group) bool { return reflect.DeepEqual(o, g) })
	if kind < 0 {
		kind = len(c.groups)
		c.groups = append(c.groups, g)
	}
	c.readers = append(c.readers, kind)
	c.patience = max(c.patience, g.Config.RequestTimeout)
}

// highest is the peak of a curve, and never 0: shares of it are taken.
func highest(c *scenario.Curve) unit.Rate {
	peak := max(c.Peak, 1e-9)
	for _, p := range c.Points {
		peak = max(peak, p.Rate)
	}
	return peak
}

// share is which one of the producer instances a slice has.
func (c *clients) share() float64 { return min(1, mostWriters/float64(max(1, c.instances))) }

// load is the step, between whole ones, at which so many records a second and partition are simulated
// where volumes matter.
func (c *clients) load(rate unit.Rate) float64 {
	return max(float64(lowestLoad-c.large()), math.Log2(float64(rate)))
}

// large is by how many steps the lowest load has to be lower, so that it brings no more than 1 MiB a
// second to a partition: disks of a day that is quiet are not to be busy.
func (c *clients) large() int {
	most := unit.Bytes(0)
	for i := range c.producers {
		most = max(most, c.producers[i].RecordSize.Mean)
	}
	return bits.Len64(uint64(max(most-1, 0) / (unit.MiB >> lowestLoad)))
}

// unconfirmed says whether a writer waits for its leader only.
func (c *clients) unconfirmed() bool {
	return slices.ContainsFunc(c.producers, func(p scenario.Producer) bool { return p.Config.Acks == scenario.AcksLeader })
}

// confirmed says whether a writer waits for all copies in sync.
func (c *clients) confirmed() bool {
	return slices.ContainsFunc(c.producers, func(p scenario.Producer) bool { return p.Config.Acks == scenario.AcksAll })
}

// steer says whether one chooses partitions itself, and waits for none but the leader's log.
func (c *clients) steer() bool {
	return slices.ContainsFunc(c.producers, func(p scenario.Producer) bool {
		return p.Keys.Count == 0 && p.Config.Acks != scenario.AcksAll
	})
}
