package topology

import (
	"cmp"
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A TopicHistory holds the changes that config_change and add_partitions faults make to topics. It
// is nil in a run without such faults.
//
// The run gets its own copy of the scenario, in which each topic has its final partition count. As
// in the batch model, added partitions are placed at the start and stay empty until they are
// created. Topology.SetPlacementToTime sets the copy's topic settings, the hosted partitions and the
// partition shares of the record streams to those of a given time.
type TopicHistory struct {
	runSpec      *scenario.Spec // the run's copy of the scenario
	periods      []TopicPeriod  // sorted by time; the first one holds the topics as the scenario defines them
	currentIndex int            // index of the period that runSpec and the cluster reflect
	partitioners []*recordstream.Partitioning
}

// A TopicPeriod is the time from one change of a topic to the next.
type TopicPeriod struct {
	From  sim.Time
	Fault *scenario.Fault // the fault that starts the period; nil for the first period
	Spec  *scenario.Spec  // the scenario with the settings and partition counts of the period
}

// ApplyTopicFaults records the config_change and add_partitions faults of a scenario, and returns the
// scenario that the run must use. Without such faults, that is the original.
func (c *Topology) ApplyTopicFaults(original *scenario.Spec, seed uint64) *scenario.Spec {
	var faults []*scenario.Fault
	for i := range original.Faults {
		if f := &original.Faults[i]; f.Kind == scenario.ConfigChange || f.Kind == scenario.AddPartitions {
			faults = append(faults, f)
		}
	}
	if len(faults) == 0 {
		return original
	}
	slices.SortStableFunc(faults, func(a, b *scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	h := &TopicHistory{runSpec: cloneTopics(original), periods: []TopicPeriod{{From: -1, Spec: original}}}
	for _, f := range faults {
		spec := cloneTopics(h.periods[len(h.periods)-1].Spec)
		topic := &spec.Topics[f.Topic]
		impact.ApplyTopicSettings(&topic.Config, f.Change)
		if f.Partitions > topic.Partitions {
			topic.Partitions = f.Partitions
			h.runSpec.Topics[f.Topic].Partitions = f.Partitions
			h.runSpec.Topics[f.Topic].Assignment = nil
		}
		h.periods = append(h.periods, TopicPeriod{sim.Time(f.At), f, spec})
	}
	c.topics = h
	c.placePartitions(original, h.runSpec, seed)
	return h.runSpec
}

// cloneTopics returns a copy of a scenario whose topics can be modified.
func cloneTopics(spec *scenario.Spec) *scenario.Spec {
	clone := *spec
	clone.Topics = slices.Clone(spec.Topics)
	return &clone
}

// periodIndexAt returns the index of the period that contains the given time.
func (h *TopicHistory) periodIndexAt(at sim.Time) int {
	return max(0, sort.Search(len(h.periods), func(i int) bool { return h.periods[i].From > at })-1)
}

// ChangesOf returns the periods that faults of one kind start for a topic.
func (h *TopicHistory) ChangesOf(kind scenario.FaultKind, topic int) (periods []TopicPeriod) {
	if h == nil {
		return nil
	}
	for _, x := range h.periods[1:] {
		if x.Fault.Kind == kind && x.Fault.Topic == topic {
			periods = append(periods, x)
		}
	}
	return periods
}

// ChangeTimes returns the times at which a topic or the partition shares of a record stream change.
func (h *TopicHistory) ChangeTimes() (times []sim.Time) {
	if h == nil {
		return nil
	}
	for _, x := range h.periods[1:] {
		times = append(times, x.From)
	}
	for _, p := range h.partitioners {
		for _, step := range p.Steps()[1:] {
			times = append(times, step.From)
		}
	}
	return times
}

// SetTopicsToTime applies or reverts topic changes until the topics match the given time.
func (c *Topology) SetTopicsToTime(now sim.Time) {
	h := c.topics
	if h == nil {
		return
	}
	for _, p := range h.partitioners {
		p.SetToTime(now)
	}
	if i := h.periodIndexAt(now); i != h.currentIndex {
		h.currentIndex = i
		for t := range h.runSpec.Topics {
			h.runSpec.Topics[t].Config = h.periods[i].Spec.Topics[t].Config
		}
		c.indexHostedPartitions()
	}
}

// isCreated reports whether a partition exists at the time to which the cluster is set.
func (c *Topology) isCreated(p int32) bool {
	if c.topics == nil {
		return true
	}
	topic, number := c.TopicOf(p)
	return number < c.topics.periods[c.topics.currentIndex].Spec.Topics[topic].Partitions
}

// Topics returns the history of the topics, or nil unless a fault changes a topic.
func (c *Topology) Topics() *TopicHistory { return c.topics }

// Periods returns the periods between the changes, sorted by time.
func (h *TopicHistory) Periods() []TopicPeriod { return h.periods }

// SpecAt returns the scenario with the topics as they are at the given time.
func (h *TopicHistory) SpecAt(at sim.Time) *scenario.Spec { return h.periods[h.periodIndexAt(at)].Spec }

// CurrentSpec returns the scenario with the topics as they are at the time to which the topology is set.
func (h *TopicHistory) CurrentSpec() *scenario.Spec { return h.periods[h.currentIndex].Spec }

// Follow makes SetPlacementToTime also set the partition shares of a record stream.
func (h *TopicHistory) Follow(p *recordstream.Partitioning) {
	h.partitioners = append(h.partitioners, p)
}
