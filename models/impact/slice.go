package impact

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"math"
	"math/bits"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Partitions of a slice. Readers find a new leader each on its own, so there are several of
// them where the leader is hit.
const (
	leaderCopies   = 4
	followerCopies = 2
	// fewCopies of each class stand among healthyCopies, on none of the incident's brokers, where
	// producers steer around partitions that wait: a broker of a cluster has a small share of
	// them. With equal numbers a Java producer loses 20 % too much to a frozen leader.
	fewCopies     = 2
	healthyCopies = 16
	// manyClasses come of several brokers that are hit one after the other. What one class lacks by chance, another has.
	manyClasses = 8
)

const (
	// calm is how long a slice runs before anything breaks: longer than franz-go keeps
	// metadata before it asks again (5 s), so that it is of any age.
	calm = 8 * time.Second
	// recovery is the longest that a slice runs after the last fault, but no longer than the day. It ends
	// when all is well again, or as well as it will ever be.
	recovery = 5 * time.Minute
	// undisturbed is a session timeout that no incident reaches: rebalances are the day's.
	undisturbed = time.Hour
	// usualWait is Kafka's default for how long a broker keeps a fetch that finds nothing.
	usualWait = 500 * time.Millisecond
	// leastBrokers are how many brokers a slice has at least, if the day has them. The others have
	// no partition: clients ask any broker for metadata, and few of them a silent one.
	leastBrokers = 12
	// mostWriters is how many producer instances a slice has at most. They do not know of each
	// other: where the day has more, what is lost with them is scaled.
	mostWriters = 8
	// mostBytes has a record where only times are asked for, so that a broker that returns has
	// hardly anything to copy: that is the day's. It fills a batch as a larger one does.
	mostBytes = 16 * unit.KiB
)

// slice is the scenario that stands for an order: what a partition of each class meets, on as
// few brokers as it takes. Its names are its own, so that alike topics share a price.
func (m *Market) slice(o *order) *scenario.Spec {
	day := &m.spec.Topics[o.topic]
	cluster := m.sliceCluster(day.Cluster, o.brokers+day.ReplicationFactor, o.busy)
	if racks := cluster.Racks(); o.rack && len(racks) > 1 {
		for i := range cluster.Brokers {
			cluster.Brokers[i].Rack = racks[0]
			if i >= o.brokers {
				cluster.Brokers[i].Rack = racks[1+i%(len(racks)-1)]
			}
		}
	}
	topic := *day
	topic.Name, topic.Cluster, topic.Settings = "topic", 0, nil
	topic.Config.RetentionTime, topic.Config.RetentionBytes = scenario.Forever, scenario.Unbounded // the day's
	topic.Assignment = o.assignment(topic.ReplicationFactor)
	topic.Partitions = len(topic.Assignment)
	spec := &scenario.Spec{
		Name: "slice", Source: "slice", Warmup: o.calm, Drain: time.Minute, Replications: 1,
		Seed:     rng.Derive(m.spec.Seed, o.breaks()),
		Clusters: []scenario.Cluster{cluster}, Topics: []scenario.Topic{topic},
		Producers: m.sliceProducers(o, o.rate()*unit.Rate(topic.Partitions)),
		Groups:    m.sliceGroups(o.topic, topic.Partitions),
	}
	for _, f := range o.faults {
		f.At += o.calm
		f.Between = [2][]scenario.Target{o.others(f.Between[0], len(cluster.Brokers)), o.others(f.Between[1], len(cluster.Brokers))}
		spec.Faults = append(spec.Faults, f)
	}
	if instants := batch.FaultInstants(spec.Faults); len(instants) > 0 {
		spec.Duration = instants[len(instants)-1] + min(recovery, m.spec.Duration+m.spec.Drain)
	}
	return spec
}

// others names the brokers for which TargetEach stands.
func (o *order) others(side []scenario.Target, brokers int) []scenario.Target {
	var named []scenario.Target
	for _, t := range side {
		if t.Kind != scenario.TargetEach {
			named = append(named, t)
			continue
		}
		for b := o.brokers + 1; b <= brokers; b++ {
			named = append(named, scenario.Target{Kind: scenario.TargetBroker, Node: b})
		}
	}
	return named
}

// breaks is a number for what breaks, but not for how long, nor under which load: incident i
// of all prices that share it draws the same chances.
func (o *order) breaks() uint64 {
	h := fnv.New64a()
	for i := range o.faults {
		f := &o.faults[i]
		_, _ = fmt.Fprintf(h, "%d %d %v %v\n", f.Kind, f.At, spelled(f.Target)[0], [][]string{spelled(f.Between[0]...), spelled(f.Between[1]...)})
	}
	return h.Sum64()
}

// spelled are targets field by field, so that one more field of a Target does not give all days and years other chances.
func spelled(targets ...scenario.Target) []string {
	words := make([]string, len(targets))
	for i, t := range targets {
		words[i] = fmt.Sprintf("{%s %d %d %d %d %d %d %d %s}", t.Kind, t.Cluster, t.Node, t.Topic, t.Partition, t.Group, t.Producer, t.Service, t.Rack)
	}
	return words
}

// sliceCluster is the day's cluster with so many brokers. Its controllers are dedicated ones:
// whether a fault hits one is for who asks to say.
func (m *Market) sliceCluster(which, brokers, busy int) scenario.Cluster {
	c := m.spec.Clusters[which]
	c.Name, c.Settings, c.Operator = "", nil, nil
	c.Controllers, c.Combined, c.Added = c.Voters(), 0, 0
	racks := c.Racks()
	c.ControllerRacks = make([]string, c.Controllers)
	for i := range c.ControllerRacks {
		c.ControllerRacks[i] = racks[i%len(racks)]
	}
	machine := *under(c.Brokers[0].Hardware, busy)
	machine.Disk = 0 // the day's
	brokers = max(brokers, min(len(c.Brokers), leastBrokers))
	c.Brokers = make([]scenario.Broker, brokers)
	for i := range c.Brokers {
		c.Brokers[i] = scenario.Broker{ID: i + 1, Rack: racks[i%len(racks)], Hardware: &machine}
	}
	c.Config.OffsetsReplicationFactor = min(c.Config.OffsetsReplicationFactor, brokers)
	c.Config.AutoLeaderRebalance = false // the day's, at its own raster
	c.Config = settled(c.Config)
	return c
}

// under is a machine of which other load takes so many hundredths. That is taken off what it
// can do, and not simulated.
func under(h *scenario.Hardware, busy int) *scenario.Hardware {
	if busy == 0 {
		return h
	}
	left := 1 - float64(busy)/100
	machine := *h
	machine.CPUOther += (float64(h.Cores) - h.CPUOther) * (1 - left)
	for _, rate := range []*unit.ByteRate{&machine.NetworkBase, &machine.NetworkBurst, &machine.DiskWrite, &machine.DiskRead, &machine.DiskBurst} {
		*rate = unit.ByteRate(float64(*rate) * left)
	}
	return &machine
}

// assignment places the partitions: those of the first class first.
func (o *order) assignment(copies int) [][]int {
	var placed [][]int
	place := func(c Class) {
		replicas := make([]int, copies)
		for i := range replicas {
			replicas[i] = int(c[i])
			if c[i] == 0 { // one of the others, in turn
				replicas[i] = o.brokers + 1 + (len(placed)+i)%copies
			}
		}
		placed = append(placed, replicas)
	}
	for _, c := range o.classes {
		for range o.samples(c) {
			place(c)
		}
	}
	for range o.healthy {
		place(Class(make([]byte, copies)))
	}
	return placed
}

// samples is how many partitions of a class a slice has.
func (o *order) samples(c Class) int {
	switch {
	case len(o.classes) > manyClasses:
		return 1
	case o.volumes || len(o.classes) > 2:
		return fewCopies
	case c[0] != 0:
		return leaderCopies
	}
	return followerCopies
}

// sliceProducers are those that write to a topic, at this rate in all. They share it as in the
// day, within a factor of √2, where that matters.
func (m *Market) sliceProducers(o *order, rate unit.Rate) []scenario.Producer {
	writers := &m.topics[o.topic]
	producers, share, total := slices.Clone(writers.producers), writers.share(), unit.Rate(0)
	for i := range producers {
		p := &producers[i]
		p.Name = fmt.Sprintf("producer-%d", i+1)
		p.Instances = max(1, int(math.Round(float64(p.Instances)*share)))
		p.Rate.Peak = unit.Rate(math.Exp2(math.Round(math.Log2(float64(p.Rate.Peak / producers[0].Rate.Peak)))))
		if !o.volumes { // then topics differ in less: each partition gets its share of each
			p.Rate.Peak, p.Keys = 1, scenario.Keys{Count: manyKeys}
			p.Instances = 1 << bits.Len(uint(p.Instances-1))
			size := unit.Bytes(1) << bits.Len64(uint64(p.RecordSize.Mean-1))
			if !slices.ContainsFunc(o.faults, silent) { // sockets of a frozen broker hold so many bytes
				size = min(size, mostBytes)
			}
			p.RecordSize = scenario.RecordSize{Mean: size, Fixed: true}
			p.RecordSize.P99 = p.RecordSize.Mean
		}
		total += p.Rate.Peak
	}
	for i := range producers {
		producers[i].Rate.Peak *= rate / total
	}
	return producers
}

// sliceGroups are those that read a topic, with a member for each partition.
func (m *Market) sliceGroups(topic, partitions int) []scenario.Group {
	groups := slices.Clone(m.topics[topic].groups)
	for i := range groups {
		groups[i].Name, groups[i].Members = fmt.Sprintf("group-%d", i+1), partitions
		groups[i].Config = patient(groups[i].Config)
	}
	return groups
}

// settled is a broker whose followers wait at their leader for the next record, as patient's consumers do.
func settled(c scenario.BrokerConfig) scenario.BrokerConfig {
	if c.ReplicaFetchMinBytes <= 1 {
		c.ReplicaFetchMinBytes, c.ReplicaFetchWaitMax = 1, max(c.ReplicaFetchWaitMax, min(usualWait, c.ReplicaLagTimeMax/2))
	}
	return c
}

// patient is a consumer that waits at a broker for the next record. One that asks again and again gets it no
// sooner, and takes a thousand times the events.
func patient(c scenario.ConsumerConfig) scenario.ConsumerConfig {
	if c.FetchMinBytes <= 1 {
		c.FetchMinBytes, c.FetchMaxWait = 1, max(c.FetchMaxWait, usualWait)
	}
	return c
}

// meaning is all that a slice is: two that mean the same are one price. Its brokers are alike, and one tells of their
// machines.
func meaning(spec *scenario.Spec) string {
	cluster := spec.Clusters[0]
	machine := cluster.Brokers[0].Hardware
	cluster.Brokers = slices.Clone(cluster.Brokers)
	for i := range cluster.Brokers {
		cluster.Brokers[i].Hardware = nil
	}
	short := *spec
	short.Clusters = []scenario.Cluster{cluster}
	text, err := json.Marshal([]any{&short, machine})
	if err != nil {
		panic(fmt.Sprintf("price: a slice without a canonical form: %v", err))
	}
	return string(text)
}
