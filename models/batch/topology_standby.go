package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A node reads or writes only one cluster, so a client that can move has further nodes in its other
// clusters. A group has a standby group (scenario.StandbyGroup). A producer has a standby writer
// for each other topic: an added producer without load, whose instances count their records under
// the original one.

// A destination is a topic to which a producer can write, and the first of the instances that do so.
type destination struct {
	topic         int
	firstInstance producerID
}

// unnumberedTopology returns a topology that has its scenarios, but no nodes or partitions yet.
func unnumberedTopology(spec *scenario.Spec) *topology {
	p := &topology{originalSpec: spec, scenarioProducerCount: len(spec.Producers)}
	p.specWithStandbyGroups, p.standbyGroups = spec.WithStandbyGroups()
	extended := *p.specWithStandbyGroups
	extended.Producers = slices.Clip(extended.Producers)
	for i := range spec.Producers {
		for _, topic := range spec.AlternativeTopics(&spec.Producers[i], spec.Producers[i].Topic) {
			extended.Producers = append(extended.Producers, standbyWriter(spec, &spec.Producers[i], topic))
			p.producerOfStandbyWriter = append(p.producerOfStandbyWriter, i)
		}
	}
	p.spec = withConsumerGroupProducers(&extended)
	return p
}

// standbyWriter returns the settings with which a producer writes to another topic. A producer with a
// location writes from there, unless it runs next to its primary cluster and can be lost with it.
// Instances in the other region then take over.
func standbyWriter(spec *scenario.Spec, p *scenario.Producer, topic int) scenario.Producer {
	w := *p
	cluster := spec.Topics[topic].Cluster
	w.Topic = topic
	w.Topics = nil
	w.Standby = nil
	if p.Location != nil {
		if !zones.MovesWithFailover(spec, p) {
			return w
		}
		w.Location = &scenario.Location{Cluster: cluster, Buffers: p.Location.Buffers}
	}
	racks := spec.Clusters[cluster].Racks()
	w.Zones = racks[:min(len(racks), len(w.Zones))]
	return w
}

// isGroupWriter reports whether an index into spec.Producers is that of a group's producer.
func (p *topology) isGroupWriter(writer int) bool {
	return writer >= p.scenarioProducerCount+len(p.producerOfStandbyWriter)
}

// producerOfWriter returns the index into spec.Producers under which a writer's records count.
func (p *topology) producerOfWriter(writer int) int {
	if writer < p.scenarioProducerCount || p.isGroupWriter(writer) {
		return writer
	}
	return p.producerOfStandbyWriter[writer-p.scenarioProducerCount]
}

// destinationsOf returns a producer's own topic, followed by those of its standby writers.
func (p *topology) destinationsOf(producer int) (all []destination) {
	for i, x := range p.producers {
		if x.specIndex == producer && x.instanceIndex == 0 {
			all = append(all, destination{p.spec.Producers[x.writerIndex].Topic, producerID(i)})
		}
	}
	return all
}

// firstPartitionInGroup returns the index of a topic's first partition among those of a group that reads it.
func (p *topology) firstPartitionInGroup(group, topic int) int {
	subscribers := p.topics[topic].subscribers
	i := slices.IndexFunc(subscribers, func(s topicSubscriber) bool { return s.groupIndex == group })
	return int(subscribers[i].firstPartitionIndexInGroup)
}

// declaredTopic returns the topic under which the results of a group in one of its topics are reported.
func (p *topology) declaredTopic(group, topic int) int {
	if x := p.standbyGroups.WithIndex(group); x != nil {
		return p.originalSpec.Groups[x.Group].Topics[slices.Index(x.Topics, topic)]
	}
	return topic
}
