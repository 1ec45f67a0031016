package flow

import (
	"cmp"
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A topicHistory holds the changes that config_change and add_partitions faults make to topics. It
// is nil in a run without such faults.
//
// The run gets its own copy of the scenario, in which each topic has its final partition count. As
// in the batch model, added partitions are placed at the start and stay empty until they are
// created. cluster.setPlacementToTime sets the copy's topic settings, the hosted partitions and the
// partition shares of the record streams to those of a given time.
type topicHistory struct {
	runSpec      *scenario.Spec // the run's copy of the scenario
	periods      []topicPeriod  // sorted by time; the first one holds the topics as the scenario defines them
	currentIndex int            // index of the period that runSpec and the cluster reflect
	partitioners []*recordstream.Partitioning
}

// A topicPeriod is the time from one change of a topic to the next.
type topicPeriod struct {
	from  sim.Time
	fault *scenario.Fault // the fault that starts the period; nil for the first period
	spec  *scenario.Spec  // the scenario with the settings and partition counts of the period
}

// applyTopicFaults prepares the run for its config_change and add_partitions faults.
func (sm *simulation) applyTopicFaults() {
	var faults []*scenario.Fault
	for i := range sm.spec.Faults {
		if f := &sm.spec.Faults[i]; f.Kind == scenario.ConfigChange || f.Kind == scenario.AddPartitions {
			faults = append(faults, f)
		}
	}
	if len(faults) == 0 {
		return
	}
	slices.SortStableFunc(faults, func(a, b *scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	h := &topicHistory{runSpec: cloneTopics(sm.spec), periods: []topicPeriod{{from: -1, spec: sm.spec}}}
	for _, f := range faults {
		spec := cloneTopics(h.periods[len(h.periods)-1].spec)
		topic := &spec.Topics[f.Topic]
		impact.ApplyTopicSettings(&topic.Config, f.Change)
		if f.Partitions > topic.Partitions {
			topic.Partitions = f.Partitions
			h.runSpec.Topics[f.Topic].Partitions, h.runSpec.Topics[f.Topic].Assignment = f.Partitions, nil
		}
		h.periods = append(h.periods, topicPeriod{sim.Time(f.At), f, spec})
	}
	sm.cluster.topics = h
	sm.cluster.placePartitions(sm.spec, h.runSpec, sm.seed)
	sm.spec = h.runSpec
	sm.addPartitioningHistories()
}

// cloneTopics returns a copy of a scenario whose topics can be modified.
func cloneTopics(spec *scenario.Spec) *scenario.Spec {
	clone := *spec
	clone.Topics = slices.Clone(spec.Topics)
	return &clone
}

// periodIndexAt returns the index of the period that contains the given time.
func (h *topicHistory) periodIndexAt(at sim.Time) int {
	return max(0, sort.Search(len(h.periods), func(i int) bool { return h.periods[i].from > at })-1)
}

// topicAt returns a topic with the settings and the partition count that it has at the given time.
func (sm *simulation) topicAt(topic int, at sim.Time) *scenario.Topic {
	return &sm.specAt(at).Topics[topic]
}

// specAt returns the scenario with the topics as they are at the given time. Any negative time
// gives the topics as the scenario defines them.
func (sm *simulation) specAt(at sim.Time) *scenario.Spec {
	if h := sm.cluster.topics; h != nil {
		return h.periods[h.periodIndexAt(at)].spec
	}
	return sm.spec
}

// changesOf returns the periods that faults of one kind start for a topic.
func (h *topicHistory) changesOf(kind scenario.FaultKind, topic int) (periods []topicPeriod) {
	if h == nil {
		return nil
	}
	for _, x := range h.periods[1:] {
		if x.fault.Kind == kind && x.fault.Topic == topic {
			periods = append(periods, x)
		}
	}
	return periods
}

// changeTimes returns the times at which a topic or the partition shares of a record stream change.
func (h *topicHistory) changeTimes() (times []sim.Time) {
	if h == nil {
		return nil
	}
	for _, x := range h.periods[1:] {
		times = append(times, x.from)
	}
	for _, p := range h.partitioners {
		for _, step := range p.Steps()[1:] {
			times = append(times, step.From)
		}
	}
	return times
}

// setTopicsToTime applies or reverts topic changes until the topics match the given time.
func (c *cluster) setTopicsToTime(now sim.Time) {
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
			h.runSpec.Topics[t].Config = h.periods[i].spec.Topics[t].Config
		}
		c.indexHostedPartitions()
	}
}

// createdPartitionCount returns how many partitions a topic has at the time to which the cluster is
// set.
func (sm *simulation) createdPartitionCount(topic int) int {
	if h := sm.cluster.topics; h != nil {
		return h.periods[h.currentIndex].spec.Topics[topic].Partitions
	}
	return sm.spec.Topics[topic].Partitions
}

// isCreated reports whether a partition exists at the time to which the cluster is set.
func (c *cluster) isCreated(p int32) bool {
	if c.topics == nil {
		return true
	}
	topic, number := c.topicOf(p)
	return number < c.topics.periods[c.topics.currentIndex].spec.Topics[topic].Partitions
}
