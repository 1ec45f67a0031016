// Package clusters generates files that ask for the whole job: a day with a fault at its peak, the nines of a year, and
// the worst case. They have the form that `kafkasim init` writes.
//
// The cluster of an odd seed is degenerate in at least one way, and the ways take turns.
package clusters

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
)

// A Trait is a way in which a cluster is degenerate.
type Trait string

// The values of Trait.
const (
	OneBroker    Trait = "one broker"
	OneReplica   Trait = "one replica"
	OnePartition Trait = "one partition"
	TwoZones     Trait = "two zones"
	NoConsumer   Trait = "no consumer"
	RareRecords  Trait = "a record an hour"
	IdleMembers  Trait = "more members than partitions"
)

// A Cluster is a generated scenario.
type Cluster struct {
	YAML   string
	Traits []Trait
	// AtPeak has the overrides that leave one run at the peak rates, without objectives.
	AtPeak []string

	Nodes        Nodes
	WorstFaults  int           // the most faults of its objective on the worst case
	LongestFault time.Duration // its worst_case.duration
}

// Has reports whether the cluster is degenerate in the given way.
func (c *Cluster) Has(t Trait) bool { return slices.Contains(c.Traits, t) }

type generator struct {
	*builder.Builder
	Cluster
	topics []topic
}

type topic struct {
	name       string
	partitions int
	peak       float64 // records per second
}

// Generate returns the cluster with the given seed.
func Generate(seed int) *Cluster {
	g := &generator{Builder: builder.New(uint64(seed), "clusters", "scenario")}
	g.AtPeak = []string{"runs=1", "objectives=[]"}
	if seed%2 == 1 {
		g.chooseTraits(seed / 2)
	}

	g.Linef("scenario: cluster-%d\nseed: %d\nduration: 24 h\nruns: 8", seed, seed)
	g.addBrokers()
	g.addTopics()
	g.addProducers()
	g.addGroups()
	g.addQuestions()

	g.Cluster.YAML = g.Builder.YAML()
	return &g.Cluster
}

func (g *generator) chooseTraits(turn int) {
	all := []Trait{OneBroker, OneReplica, OnePartition, TwoZones, NoConsumer, RareRecords, IdleMembers}
	for i, t := range all {
		if g.Bernoulli(0.15) || i == turn%len(all) {
			g.Traits = append(g.Traits, t)
		}
	}
}

func (g *generator) addBrokers() {
	brokers := g.PickInt(3, 3, 3, 4, 6, 9)
	zones := g.Pick("", ", racks: 3", ", racks: 3")
	switch {
	case g.Has(OneBroker):
		brokers = 1
		zones = ""
	case g.Has(TwoZones):
		brokers = g.PickInt(2, 2, 4)
		zones = ", racks: 2"
	}

	controllers := g.PickInt(0, 0, 1, 3, 3)
	g.Linef("cluster: {kafka: %q, brokers: %d, controllers: %d%s, config: {offsets.topic.replication.factor: %d}}",
		g.Pick("3.7", "3.9", "4.1", "4.3", "4.3", "4.3"), brokers, controllers, zones, min(brokers, 3))
	g.Nodes = NodesOf(brokers, controllers)
}

func (g *generator) addTopics() {
	g.Linef("topics:")
	for i := range g.PickInt(1, 1, 2) {
		t := topic{name: fmt.Sprint("t", i), partitions: g.PickInt(3, 6, 12, 30)}
		t.peak = builder.Pick(g, 0.5, 5, 20, 100, 100, 3000)
		replicas := min(len(g.Nodes.Brokers), g.PickInt(2, 3, 3, 3))
		if g.Has(OnePartition) {
			t.partitions = 1
		}
		if g.Has(RareRecords) {
			t.peak = 1 / time.Hour.Seconds()
		}
		if g.Has(OneReplica) {
			replicas = 1
		}

		g.Itemf("{name: %s, partitions: %d, replication_factor: %d, config: {min.insync.replicas: %d%s}}",
			t.name, t.partitions, replicas, min(replicas, g.PickInt(1, 2, 2)),
			g.Pick("", "", "", "", ", unclean.leader.election.enable: true"))
		g.topics = append(g.topics, t)
	}
}

func (g *generator) pickClient() string {
	return g.Pick("java", "java", "java", "librdkafka", "franz-go", "sarama", "kafka-go", "kafkajs", "aiokafka")
}

func (g *generator) addProducers() {
	g.Linef("producers:")
	for _, t := range g.topics {
		name := "to-" + t.name
		peak := fmt.Sprintf("%.0f/h", t.peak*time.Hour.Seconds())
		g.Itemf("{name: %s, topic: %s, client: %s, instances: %d, record_size: 1 KiB, "+
			"rate: {shape: diurnal, peak: %s, peak_to_trough: 5}%s, config: {acks: %s}}",
			name, t.name, g.pickClient(), g.PickInt(1, 2, 4), peak,
			g.Pick("", ", keys: {count: 1000}"), g.Pick("all", "all", "all", "1"))

		g.AtPeak = append(g.AtPeak, "producers."+name+".rate="+peak)
		g.Nodes.Clients = append(g.Nodes.Clients, "producer "+name)
	}
	g.Nodes.Producer = "to-t0"
}

func (g *generator) addGroups() {
	if g.Has(NoConsumer) {
		return
	}

	g.Linef("consumers:")
	for _, t := range g.topics {
		name := "of-" + t.name
		members := min(t.partitions, g.PickInt(1, 2, 3))
		if g.Has(IdleMembers) {
			members = t.partitions + g.PickInt(1, 4)
		}

		// The members are at most a third busy.
		milliseconds := min(builder.Pick(g, 1.0, 1, 20), 300*float64(min(members, t.partitions))/t.peak)
		autoscaler := g.Pick("", "", fmt.Sprintf(
			", autoscaler: {kind: keda, lag_threshold: 1000, min: %d, max: %d}", members, 2*members))
		g.Itemf("{group: %s, topics: [%s], client: %s, members: %d, processing: %.2f ms%s}",
			name, t.name, g.pickClient(), members, milliseconds, autoscaler)
		g.Nodes.Clients = append(g.Nodes.Clients, "members of "+name)
	}
}

func (g *generator) addQuestions() {
	g.WorstFaults = g.PickInt(1, 2, 2, 2)
	g.LongestFault = builder.Pick(g, time.Minute, 3*time.Minute, 10*time.Minute)

	g.Linef("faults: [{at: 12 h, kind: %s, target: leader of t0-0, duration: %s}]",
		g.Pick("broker_crash", "broker_crash", "broker_stop", "machine_loss", "disk_loss"), g.Pick("20 s", "5 min"))
	g.Linef("year: {faults: [{fleet: %s, include: [network, producers], exclude: [human_error]}]}",
		g.Pick("aws_ebs", "aws_nvme", "own_hdd"))
	g.Linef("worst_case: {duration: %.0f s}", g.LongestFault.Seconds())
	g.List("objectives",
		fmt.Sprintf("durability.%s.nines{period=year} >= %d", g.Pick("stored", "acked"), g.PickInt(4, 6)),
		fmt.Sprintf("loss.worst.%s{faults=%d} == 0", g.Pick("acked", "acked", "truncated"), g.WorstFaults),
		"max(lag.time) < 2 min",
		"records.lost.acked == 0",
		"max(produce.stall) < 30 s")
}

// String returns the cluster's traits and its file.
func (c *Cluster) String() string {
	var text strings.Builder
	for _, t := range c.Traits {
		fmt.Fprintf(&text, "# %s\n", t)
	}
	return text.String() + c.YAML
}
