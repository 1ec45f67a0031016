package fixes

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// This file handles duplicates that are created in one step of a pipeline and counted in another.

// findCreatorsOfDuplicates replaces the groups and producers of a site with those that created its duplicates.
func (s *site) findCreatorsOfDuplicates() {
	if len(s.ways) == 0 || !result.HasPrefix(s.metric, explain.DuplicateMetrics...) {
		return
	}

	name, hasGroup := result.LabelValue(s.metric, "group")
	s.readers = pointersIf(s.spec.Groups, func(g *scenario.Group) bool {
		return result.HasPrefix(s.metric, metricname.RecordsDuplicatedConsumed) && (!hasGroup || g.Name == name) &&
			slices.ContainsFunc(g.Topics, func(t int) bool { return slices.Contains(s.topics, t) })
	})

	isNamed := func(g *scenario.Group) bool {
		return slices.ContainsFunc(s.ways, func(c way.Count) bool { return c.Where == g.Name })
	}
	if creators := pointersIf(s.spec.Groups, isNamed); len(creators) > 0 {
		s.groups = creators
	}

	for _, g := range s.readers {
		for _, p := range s.spec.ProducersReaching(g) {
			s.producers = lists.AppendNew(s.producers, &s.spec.Producers[p])
		}
	}
	s.producers = slices.DeleteFunc(s.producers, func(p *scenario.Producer) bool {
		return slices.ContainsFunc(s.spec.Groups, func(g scenario.Group) bool { return g.Writer == p && !isNamed(&g) })
	})

	for _, g := range s.groups {
		if g.Writer != nil && explain.IsForwardedDuplicate(s.spec, s.metric, way.Count{Where: g.Name}) {
			s.producers = lists.AppendNew(s.producers, g.Writer)
		}
	}
}

// topicsOverTime returns the topics that a group reads and those to which it forwards, before and after its failover.
func topicsOverTime(spec *scenario.Spec, g *scenario.Group) (inputs, outputs []int) {
	x, _ := spec.FailoverOf(spec.GroupIndex(g.Name))
	for _, topic := range []*int{g.Forward, x.Forward} {
		if topic != nil {
			outputs = append(outputs, *topic)
		}
	}
	return slices.Concat(g.Topics, x.Topics), outputs
}

func readsOutputOf(spec *scenario.Spec, reader, forwarder *scenario.Group) bool {
	if forwarder.Forward == nil {
		return false
	}
	inputs, _ := topicsOverTime(spec, reader)
	_, outputs := topicsOverTime(spec, forwarder)
	return slices.ContainsFunc(outputs, func(topic int) bool { return slices.Contains(inputs, topic) })
}

// receivesCopies reports whether a group reads records that another group has forwarded, or that a
// relay may send again.
func receivesCopies(t *target) bool {
	return slices.ContainsFunc(t.spec.Groups, func(g scenario.Group) bool {
		return readsOutputOf(t.spec, t.group, &g)
	}) ||
		slices.ContainsFunc(t.spec.ProducersReaching(t.group), func(p int) bool {
			return t.spec.Producers[p].HasOutbox
		})
}

// readCommittedOutput returns the overrides that hide the aborted transactions of a forwarding group from its readers.
func readCommittedOutput(t *target, _ value) (all overrides) {
	for i := range t.spec.Groups {
		g := &t.spec.Groups[i]
		reader := groupTarget(t.spec, g)
		if readsOutputOf(t.spec, g, t.group) && !g.Config.ReadCommitted && !reader.lacks(isolationKey) {
			all = append(all, reader.set(isolationKey, "read_committed"))
		}
	}
	return all
}

const isolationKey = "config.isolation.level"

func pipelineSettings() []setting {
	resumed := ways{
		way.ConsumerCrash,
		way.GracePeriodExceeded,
		way.PollIntervalExceeded,
		way.SessionExpired,
		way.RebalanceTimeout,
		way.CoordinatorLost,
		way.Rebalance,
	}
	isExactlyOnce := func(t *target) bool { return t.group.Delivery == scenario.ExactlyOnce }

	return []setting{
		{
			ways:      append(ways{way.TransactionTimeout}, resumed...),
			scope:     ofGroup,
			ladder:    to("read_committed"),
			with:      readCommittedOutput,
			when:      func(t *target) bool { return isExactlyOnce(t) && len(readCommittedOutput(t, value{})) > 0 },
			action:    "set isolation.level=read_committed for the groups that read the output of {target}",
			namedKeys: []string{"isolation.level"},
			benefit:   "they then skip the records of aborted transactions",
			tradeOff:  "they see each record only after its transaction has committed",
		},
		{
			ways:      resumed,
			scope:     ofGroup,
			key:       "delivery",
			ladder:    to("exactly_once"),
			with:      readCommittedOutput,
			when:      func(t *target) bool { return t.group.Forward != nil && !isExactlyOnce(t) && !isShareGroup(t) },
			action:    "use exactly-once delivery in {target}",
			benefit:   "its output and its offsets are then committed together",
			tradeOff:  "its readers need isolation.level=read_committed, and wait for each commit",
			namedKeys: []string{"isolation.level"},
		},
		{
			metrics:        metrics{metricname.RecordsDuplicatedConsumed},
			scope:          ofReader,
			key:            "deduplicate",
			ladder:         to("true"),
			when:           func(t *target) bool { return !t.group.IgnoresUpstreamDuplicates() && receivesCopies(t) },
			action:         "deduplicate records in {target}",
			benefit:        "a record that arrives again is ignored",
			tradeOff:       "each record needs a unique ID, which the application stores together with its result",
			isHardToDeploy: true,
		},
	}
}
