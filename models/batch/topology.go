package batch

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A plan is what all replications of a scenario share: the cast and its
// numbering. It is read only.
//
// Nodes are numbered brokers first (0..), then dedicated controllers, then
// producer instances, then group members. In combined mode the controllers are
// the brokers themselves.
type plan struct {
	given       *scenario.Spec // as its author has it
	spec        *scenario.Spec // withWriters
	own         int            // producers of the scenario; those of groups follow
	cluster     *scenario.Cluster
	brokers     int
	servers     int   // brokers and dedicated controllers
	voters      []int // node of each controller
	combined    bool
	topics      []topicPlan // the scenario's, then __consumer_offsets if there is one
	partitions  []partitionPlan
	producers   []producerPlan // one an instance
	members     []memberPlan   // one a group member
	groups      []groupPlan
	offsets     int // index of __consumer_offsets in topics, or -1 if no group needs it or it cannot be made
	replicas    int
	producerAt  int // node of the first producer instance
	memberAt    int // node of the first member
	nodes       int
	readings    int // pairs of a group and a topic that it reads
	brokerRacks []string
	splits      bool                                    // maySplit, or records are copied: their sizes are kept
	looks       int64                                   // ticks from one look at all invariants to the next
	disks       bool                                    // some have a size
	moves       []scenario.Reassignment[kafka.BrokerID] // of one run
}

// A topicPlan is a topic and where its partitions stand.
type topicPlan struct {
	name      string
	internal  bool
	first     kafka.PartitionID
	count     int // with those that a fault adds
	created   int // there from the start
	rf        int
	config    scenario.TopicConfig
	groupBits uint32 // groups that read it: bit of groupPlan.bit
	readers   []topicReader
	writers   int // producer instances
	// minISRChanges is whether a fault of the scenario changes min.insync.replicas.
	minISRChanges bool
	assigned      [][]int
	// lives maps the partitions of an internal topic to those that some client
	// uses; only they are simulated.
	lives []int
	whole int // how many it has
}

// A topicReader is a group that reads a topic.
type topicReader struct {
	group int
	flat  int32 // where the topic's first partition stands in the group's flat list
}

// A partitionPlan is one partition of one topic.
type partitionPlan struct {
	topic   int
	number  int // in its topic
	replica int // id of its first replica
}

// A producerPlan is one producer instance.
type producerPlan struct {
	producer int // index in the spec
	instance int
	writer   int // 0.. among those of its topic
	rack     string
	member   memberID          // whose copies it writes; -1: it has records of its own
	log      kafka.PartitionID // of __transaction_state, which has its transactions; -1: it has none
}

// A memberPlan is one group member.
type memberPlan struct {
	group  int
	member int // 0.. in its group
	rack   string
	writer producerID // of its copies; -1: it copies nothing
}

// A groupPlan is one consumer group.
type groupPlan struct {
	first      int           // member
	count      int           // that there may be
	grows      bool          // a topic of it gets partitions during the run
	migrates   time.Duration // Spec.MigratesAt
	bit        uint          // of its mark in a record, unique among the groups of each topic
	partitions []partitionOf // the group's flat list
	given      int           // of them, those of the scenario's topics; behind them are those of its retry topic
	offsets    int           // index of its partition in topicPlan.lives
	reading    int           // number of its reading of its first topic; the others follow
	pairs      int           // of a partition and a producer instance that writes to its topic
}

// A partitionOf is an entry of a group's flat list of partitions.
type partitionOf struct {
	partition kafka.PartitionID
	reading   int // of its topic by the group
	pair      int // of it and its topic's first writer; the others follow
}

// maxGroupsPerTopic is how many marks fit into a record.
const maxGroupsPerTopic = 32

// newPlan numbers the cast of spec.
func newPlan(spec *scenario.Spec) (*plan, error) {
	c := &spec.Clusters[0]
	p := &plan{given: spec, spec: withWriters(spec), own: len(spec.Producers), cluster: c, brokers: len(c.Brokers), offsets: -1}
	p.combined = c.Controllers == 0
	p.servers = p.brokers + c.Controllers
	if p.combined {
		p.voters = c.VotingBrokers()
	}
	for i := range c.Controllers {
		p.voters = append(p.voters, p.brokers+i)
	}
	for i := range c.Brokers {
		p.brokerRacks = append(p.brokerRacks, c.Brokers[i].Rack)
	}
	for i := range p.spec.Topics {
		t := &p.spec.Topics[i]
		p.addTopic(topicPlan{name: t.Name, count: grown(p.spec, i), created: t.Partitions, rf: t.ReplicationFactor, config: t.Config, assigned: t.Assignment})
	}
	for i := range spec.Faults {
		for _, c := range spec.Faults[i].Change {
			if c.Name == "min.insync.replicas" {
				p.topics[spec.Faults[i].Topic].minISRChanges = true
			}
		}
	}
	p.disks = spec.DisksHaveSize()
	p.splits = p.maySplit() || len(p.spec.Producers) > p.own
	if err := p.addClients(); err != nil {
		return nil, err
	}
	ticks := int64((spec.Duration + spec.Drain) / tickStep)
	p.looks = min(1+ticks*int64(len(p.partitions))/mostLooks, int64(time.Second/tickStep))
	return p, nil
}

// mostLooks is how often a run looks at the invariants of partitions: in long runs of many partitions, where
// little happens, it would do nothing else. It looks each second at least.
const mostLooks = 2_000_000

// of is the plan of the run with this seed, whose random faults are drawn.
func (p *plan) of(seed uint64) *plan {
	run := *p
	run.spec = failures.Of(p.spec, seed)
	return &run
}

// addTopic numbers a topic's partitions and replicas.
func (p *plan) addTopic(t topicPlan) {
	t.first = kafka.PartitionID(len(p.partitions))
	for i := range t.count {
		p.partitions = append(p.partitions, partitionPlan{topic: len(p.topics), number: i, replica: p.replicas})
		p.replicas += t.rf
	}
	p.topics = append(p.topics, t)
}

// addClients numbers producer instances, groups and members, and adds the
// partitions of __consumer_offsets that the groups use. Clients are spread over
// the racks in turn.
func (p *plan) addClients() error {
	for i := range p.spec.Producers {
		topic := &p.topics[p.spec.Producers[i].Topic]
		for n := range p.spec.Producers[i].Instances {
			p.producers = append(p.producers, producerPlan{producer: i, instance: n, writer: topic.writers, rack: p.brokerRacks[n%p.brokers], member: -1})
			topic.writers++
		}
	}
	config := &p.cluster.Config
	var lives []int
	for i := range p.spec.Groups {
		g := &p.spec.Groups[i]
		gp := groupPlan{first: len(p.members), count: g.MostMembers(), migrates: p.spec.MigratesAt(i)}
		for n := range gp.count {
			p.members = append(p.members, memberPlan{group: i, member: n, rack: p.brokerRacks[n%p.brokers], writer: -1})
		}
		if err := p.subscribe(g, &gp); err != nil {
			return err
		}
		gp.offsets = livesAt(&lives, partitionOfName(g.Name, config.OffsetsPartitions))
		p.groups = append(p.groups, gp)
	}
	if len(lives) > 0 && p.cluster.GroupsStart() {
		p.offsets = len(p.topics)
		p.addTopic(topicPlan{
			name: "__consumer_offsets", internal: true, count: len(lives), created: len(lives), rf: config.OffsetsReplicationFactor, lives: lives, whole: config.OffsetsPartitions,
			config: scenario.TopicConfig{
				MinInsyncReplicas: config.OffsetsMinInsyncReplicas, UncleanElection: config.OffsetsUncleanElection,
				RetentionTime: scenario.Forever, RetentionBytes: scenario.Unbounded, SegmentBytes: 100 << 20,
				SegmentTime: scenario.Forever, FlushMessages: config.OffsetsFlushMessages, FlushTime: config.OffsetsFlushTime,
			},
		})
	}
	p.transactionLog()
	p.pairWriters()
	p.producerAt = p.servers
	p.memberAt = p.producerAt + len(p.producers)
	p.nodes = p.memberAt + len(p.members)
	return nil
}

// subscribe gives a group its flat list of partitions and its mark.
func (p *plan) subscribe(g *scenario.Group, gp *groupPlan) error {
	var taken uint32
	for _, t := range g.Topics {
		taken |= p.topics[t].groupBits
	}
	for gp.bit < maxGroupsPerTopic && taken&(1<<gp.bit) != 0 {
		gp.bit++
	}
	if gp.bit == maxGroupsPerTopic {
		return fmt.Errorf("not yet supported: more than %d groups that share a topic (group %s)", maxGroupsPerTopic, g.Name)
	}
	gp.reading = p.readings
	for _, t := range g.Topics {
		topic := &p.topics[t]
		topic.groupBits |= 1 << gp.bit
		gp.grows = gp.grows || topic.grows()
		topic.readers = append(topic.readers, topicReader{len(p.groups), int32(len(gp.partitions))})
		for i := range topic.count {
			gp.partitions = append(gp.partitions, partitionOf{topic.first + kafka.PartitionID(i), p.readings, gp.pairs})
			gp.pairs += topic.writers
		}
		if t < len(p.given.Topics) {
			gp.given = len(gp.partitions)
		}
		p.readings++
	}
	return nil
}

// partitionOfName is the partition of __consumer_offsets of a group, and that of __transaction_state of a
// transactional.id: abs(hashCode of the name) mod partitions (GroupCoordinatorService.partitionFor,
// TransactionStateManager.partitionFor).
func partitionOfName(name string, partitions int) int {
	return int(javaHash(name)&0x7fffffff) % partitions
}

// assignments draws the replica placement of one replication: Kafka's own where
// the scenario gives none. The draws of a topic depend on its name only. Broker
// indices count from 0.
func (p *plan) assignments(seed uint64) [][]kafka.BrokerID {
	out := make([][]kafka.BrokerID, 0, len(p.partitions))
	for i := range p.topics {
		t := &p.topics[i]
		stream := rng.New(seed, "topic/"+t.name, "placement")
		place := func(partitions int) [][]kafka.BrokerID {
			return controller.PlaceReplicas(p.brokerRacks[:len(p.cluster.Founders())], partitions, t.rf, stream.IntN)
		}
		if t.lives != nil {
			placed := place(t.whole)
			for _, n := range t.lives {
				out = append(out, placed[n])
			}
			continue
		}
		if t.assigned != nil {
			out = append(out, t.given()...)
		} else {
			out = append(out, place(t.created)...)
		}
		if added := t.count - t.created; added > 0 {
			out = append(out, place(added)...)
		}
	}
	return out
}

// given is the placement that the scenario gives a topic.
func (t *topicPlan) given() [][]kafka.BrokerID {
	out := make([][]kafka.BrokerID, len(t.assigned))
	for i, replicas := range t.assigned {
		for _, b := range replicas {
			out[i] = append(out[i], kafka.BrokerID(b))
		}
	}
	return out
}
