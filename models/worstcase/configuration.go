package worstcase

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/shrink/reduction"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A stream is the traffic of one producer, or of a group that forwards records, to one topic.
type stream struct {
	writer     scenario.Producer // with a rate and a record size
	producer   int               // index into Spec.Producers, or -1 if the writer cannot crash on its own
	topicIndex int
	rate       float64 // records per second to this topic
}

func (s *stream) ratePerInstance() float64 {
	return s.rate * float64(len(s.writer.TopicIndexes())) / float64(max(1, s.writer.Instances))
}

// A configuration is the streams whose topics and producers have the same settings. They lose records in the same
// ways, so they are searched together.
type configuration struct {
	site    // the user's cluster
	index   int
	streams []stream
	busiest *stream // the one with the highest rate per instance
	topic   *scenario.Topic
	reader  *scenario.Group // nil if the topics have no consumers
	layout  *layout
	zones   []string // those that may fail
	events  []event

	canInject func([]scenario.Fault) bool // nil if any faults can be; see ReplayOptions
}

// configurationKey holds the settings that distinguish configurations.
type configurationKey struct {
	cluster, replicationFactor int
	topic                      scenario.TopicConfig
	producer                   scenario.ProducerConfig
	client                     scenario.Client
	version                    kafkaconfig.LibraryVersion
	partitioner                scenario.Partitioner
	hasKeys, hasOutbox, isRead bool
	hasBacklog                 bool
	namedTopic                 string
}

// findConfigurations returns the configurations of a scenario with constant rates. The named topics and those with a
// backlog get their own, so that the faults are aimed at them.
func findConfigurations(
	peak *scenario.Spec, limits scenario.WorstCaseLimits, named []string, lagging backlogs,
	keyShares *workload.PartitionFractionCache,
) (all []*configuration) {
	readers := make([]*scenario.Group, len(peak.Topics))
	for i := range slices.Backward(peak.Groups) {
		for _, t := range peak.Groups[i].Topics {
			readers[t] = &peak.Groups[i]
		}
	}
	byKey := map[configurationKey]*configuration{}
	for _, s := range findStreams(peak) {
		t, p := &peak.Topics[s.topicIndex], &s.writer
		settings := impact.WithoutUnusedSettings(withoutSlowCleanup(t.Config, limits.Duration), *p)
		key := configurationKey{
			t.Cluster, t.ReplicationFactor, settings, impact.WithoutBatching(p.Config), p.Client,
			p.ClientVersion, p.Partitioner, p.Keys.Count > 0, p.HasOutbox, readers[s.topicIndex] != nil,
			len(lagging.byTopic[s.topicIndex]) > 0, "",
		}
		if slices.Contains(named, t.Name) {
			key.namedTopic = t.Name
		}

		if byKey[key] == nil {
			byKey[key] = &configuration{index: len(all), topic: t, reader: readers[s.topicIndex], busiest: &s}
			all = append(all, byKey[key])
		}
		c := byKey[key]
		c.streams = append(c.streams, s)
		if s.ratePerInstance() > c.busiest.ratePerInstance() {
			c.busiest = &s
		}
	}
	placements := drawPlacements(peak, keyShares)
	for _, c := range all {
		c.chooseTargets(peak, limits, placements.mostUnevenFor(c.streams, &peak.Clusters[c.topic.Cluster]))
	}
	return all
}

// withoutSlowCleanup removes the cleanup of logs unless their retention time can expire during a sequence.
func withoutSlowCleanup(c scenario.TopicConfig, longestFault time.Duration) scenario.TopicConfig {
	if c.RetentionTime <= scenario.MaxSearchedFaults*longestFault {
		return c
	}
	defaults := kafkaconfig.DefaultTopicConfig()
	c.SegmentBytes = defaults.SegmentBytes
	c.SegmentTime = defaults.SegmentTime
	return impact.WithoutLogCleanup(c)
}

func findStreams(spec *scenario.Spec) (all []stream) {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		s := stream{writer: *p, producer: i}
		s.rate = float64(impact.EstimatePeakRate(spec, p)) / float64(len(p.TopicIndexes()))
		if spec.ServiceOwningProducer(i) >= 0 {
			s.producer = -1
		}
		for _, s.topicIndex = range p.TopicIndexes() {
			all = append(all, s)
		}
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		if g.Forward == nil {
			continue
		}
		s := stream{writer: *g.Writer, producer: -1, topicIndex: *g.Forward}
		for _, t := range g.Topics {
			for _, in := range spec.TopicInflows(t) {
				s.rate += float64(in.RecordFraction * float64(impact.EstimatePeakRate(spec, in.Producer)))
				s.writer.RecordSize = in.Producer.RecordSize
				s.writer.Keys = in.Producer.Keys
			}
		}
		all = append(all, s)
	}
	const idleRate = 1e-6
	return slices.DeleteFunc(all, func(s stream) bool { return s.rate < idleRate })
}

// chooseTargets selects the components that the search fails, and the ways in which they can fail.
func (c *configuration) chooseTargets(peak *scenario.Spec, limits scenario.WorstCaseLimits, l *layout) {
	cluster := &peak.Clusters[c.topic.Cluster]
	c.layout = l
	c.site = site{
		spec:        peak,
		cluster:     c.topic.Cluster,
		producer:    c.busiest.producer,
		brokers:     l.targetBrokers(cluster),
		stripes:     reduction.Stripes(cluster, c.topic.ReplicationFactor),
		activeVoter: l.activeVoter,
		timing:      newTiming(&cluster.Config, limits.Duration),
	}
	for _, id := range c.brokers {
		if rack := cluster.Brokers[id-1].Rack; limits.Zones && rack != "" && !slices.Contains(c.zones, rack) {
			c.zones = append(c.zones, rack)
		}
	}
	c.events = slices.DeleteFunc(allEvents(), func(e event) bool {
		// A broker may be cut off from any nodes, even if it is the active controller. For a dedicated controller, such a
		// cut counts as a fault of each broker that it fences.
		if e.role == controller && (e.cutFrom == otherBrokers) != (cluster.Controllers == 0) {
			return true
		}
		return c.targetCount(e.role) == 0 || e.spared > len(c.brokers) || (e.cutFrom&consumers != 0 && c.reader == nil)
	})
}

func (c *configuration) hasTopic(index int) bool {
	return slices.ContainsFunc(c.streams, func(s stream) bool { return s.topicIndex == index })
}

func (c *configuration) targetCount(r role) int {
	switch {
	case r == broker:
		return len(c.brokers)
	case r == controller:
		return min(scenario.MaxSearchedFaults, c.spec.Clusters[c.cluster].VoterCount())
	case r == zone:
		return len(c.zones)
	case c.producer < 0:
		return 0
	}
	return c.copiedInstances()
}
