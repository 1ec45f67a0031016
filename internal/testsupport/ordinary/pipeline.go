package ordinary

import (
	"fmt"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// pipelineFaultAt is the time of a pipeline's main fault in seconds. It follows the first checkpoints of the mirror.
const pipelineFaultAt = 70

// A pipeline generates a producer in the cluster east, an optional group that processes and forwards its records, a
// mirror to the cluster west, and a final group.
type pipeline struct {
	generator
	hasProcessor bool
	mirrorsInput bool // the processor's input has its own mirror
	isSinkInWest bool // the final group reads the mirrored topic, and so needs no failover
	hasStandby   bool
	hasSideTopic bool // the processor and the mirror of its input read a second topic
}

// GeneratePipeline returns the scenario of two regions with the given seed. Both models can simulate it.
func GeneratePipeline(seed int) string {
	p := &pipeline{generator: generator{random: rng.New(uint64(seed), "ordinary", "pipeline"), brokers: 3}}
	p.hasProcessor = p.chance(0.6)
	p.isSinkInWest = p.chance(0.5)
	p.hasStandby = p.chance(0.6)
	p.mirrorsInput = p.hasProcessor && p.chance(0.4)
	p.hasSideTopic = p.mirrorsInput && p.chance(0.4)
	// The drain is longer than delivery.timeout.ms, so that every record in a producer's buffer has an outcome.
	p.printf("scenario: pipeline-%d\nduration: 220 s\ndrain: 130 s\n", seed)
	p.printf("clusters: {east: {brokers: 3, racks: 3, controllers: 3}, west: {brokers: 3, racks: 3, controllers: 3}}\n")
	p.printf("links: [{between: [east, west], rtt: %d ms}]\n", pick(&p.generator, 20, 65, 150))
	p.addTopicPairs()
	p.addSource()
	p.addSteps()
	p.printf("faults:\n")
	pick(&p.generator, p.stopStep, p.stopStep, p.cutLink, p.loseRegion, p.loseRegion, p.interruptRegion, p.switchSink,
		p.interruptSource)()
	return p.text.String()
}

// output returns the topic that the mirror and the final group read.
func (p *pipeline) output() string {
	if p.hasProcessor {
		return "out"
	}
	return "in"
}

func (p *pipeline) addTopicPairs() {
	p.printf("topics:\n")
	names := []string{"in"}
	partitions := pick(&p.generator, 2, 6)
	if p.hasProcessor {
		names = append(names, "out")
	}
	for _, name := range names {
		for _, cluster := range []string{"east", "west"} {
			p.printf("  - {name: %s, cluster: %s, partitions: %d, replication_factor: 3, "+
				"config: {min.insync.replicas: 2}}\n", name, cluster, partitions)
		}
	}
	if p.hasSideTopic {
		p.printf("  - {name: side, cluster: east, partitions: %d, replication_factor: 3}\n", partitions)
	}
}

func (p *pipeline) addSource() {
	g := &p.generator
	keys := pick(g, "", "", "", "", ", source: outbox", ", source: outbox, checkpoint_interval: 20 s") +
		pick(g, "", ", location: east")
	if p.hasStandby {
		keys += fmt.Sprintf(", standby: {topic: in, after: %d s}", pick(g, 10, 30))
	}
	p.printf("producers:\n  - {name: app, topic: in, cluster: east, instances: %d, rate: %d/s, record_size: %s, "+
		"keys: %s%s}\n",
		pick(g, 1, 2), pick(g, 20, 40, 80), pick(g, "500 B", "2 KiB"), pick(g, "none", "{count: 5000}"), keys)
	if p.hasSideTopic {
		p.printf("  - {name: side, topic: side, cluster: east, rate: 10/s, record_size: 500 B}\n")
	}
}

func (p *pipeline) addSteps() {
	g := &p.generator
	isolation := func() string { return pick(g, "", ", config: {isolation.level: read_committed}") }
	inputs := "in"
	if p.hasSideTopic {
		inputs = "in, side"
	}
	mirror := func(name, topics, target string) {
		p.addStep(name, "east", topics, fmt.Sprintf(", framework: connect, forward: {topic: %s, cluster: west}%s%s",
			target, pick(g, "", ", location: west"), isolation()))
	}
	p.printf("consumers:\n")
	if p.hasProcessor {
		p.addStep("process", "east", inputs, ", forward: {topic: out, cluster: east}"+pick(g,
			"", ", delivery: at_most_once", ", delivery: exactly_once", ", delivery: exactly_once, framework: streams"))
	}
	if p.mirrorsInput {
		mirror("mirror-in", inputs, "in")
	}
	mirror("mirror", p.output(), p.output())
	cluster := "east"
	if p.isSinkInWest {
		cluster = "west"
	}
	p.addStep("sink", cluster, p.output(), pick(g, "", "", "", ", deduplicate: true")+isolation())
}

func (p *pipeline) addStep(name, cluster, topics, keys string) {
	p.printf("  - {group: %s, cluster: %s, topics: [%s], members: %d, processing: %s%s}\n",
		name, cluster, topics, pick(&p.generator, 1, 2), pick(&p.generator, "0.1 ms", "2 ms"), keys)
	p.groups = append(p.groups, group{name: name})
}

// addFault adds a fault that begins some seconds after pipelineFaultAt.
func (p *pipeline) addFault(after int, format string, args ...any) {
	p.printf("  - {at: %d s, kind: %s}\n", pipelineFaultAt+after, fmt.Sprintf(format, args...))
}

func (p *pipeline) outageSeconds() int { return pick(&p.generator, 20, 60) }

func (p *pipeline) stopStep() {
	g := &p.generator
	p.addFault(0, "%s, target: member 1 of %s, duration: %d s",
		pick(g, "consumer_crash", "consumer_crash", "consumer_stop"), pick(g, p.groups[:len(p.groups)-1]...).name,
		p.outageSeconds())
}

func (p *pipeline) cutLink() {
	p.addFault(0, "partition, between: [[cluster east], [cluster west]], duration: %d s", p.outageSeconds())
}

// loseRegion destroys the cluster east, possibly after another fault. Its producer and its groups then fail over.
func (p *pipeline) loseRegion() {
	if p.chance(0.5) {
		earlier := []string{
			"consumer_stop, target: members of mirror",
			"partition, between: [[cluster east], [cluster west]], duration: 60 s",
			"broker_crash, cluster: west, target: broker 1, duration: 20 s",
		}
		if p.mirrorsInput {
			earlier = append(earlier, "consumer_stop, target: members of mirror-in")
		}
		p.addFault(-30, "%s", pick(&p.generator, earlier...))
	}
	p.addFault(0, "machine_loss, target: cluster east")
	isEvacuated := !p.hasStandby && !p.hasSideTopic && p.chance(0.5)
	if isEvacuated {
		p.addFault(10, "evacuation, target: cluster east, to: cluster west")
	}
	if p.hasProcessor && (p.hasStandby || p.mirrorsInput || isEvacuated) {
		p.switchGroup("process")
	}
	if !p.isSinkInWest {
		p.switchGroup("sink")
	}
}

func (p *pipeline) interruptRegion() {
	p.addFault(0, "broker_crash, target: cluster %s, duration: %d s",
		pick(&p.generator, "east", "west"), p.outageSeconds())
}

// switchSink moves the final group to the cluster west while east keeps running. If it is there already, it crashes.
func (p *pipeline) switchSink() {
	if p.isSinkInWest {
		p.addFault(0, "consumer_crash, target: member 1 of sink, duration: %d s", p.outageSeconds())
	} else {
		p.switchGroup("sink")
	}
}

func (p *pipeline) interruptSource() {
	p.addFault(0, "producer_crash, target: producer app, duration: %d s", p.outageSeconds())
}

func (p *pipeline) switchGroup(name string) {
	p.addFault(0, "group_switch, target: members of %s, offsets: %s, duration: %d s",
		name, pick(&p.generator, "translated, every: 20 s", "translated, every: 20 s", "earliest", "latest"),
		p.outageSeconds())
}
