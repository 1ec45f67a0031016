package parse

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// markUnsupported records that the scenario uses a feature that no model implements.
func (s *resolver) markUnsupported(n *node, feature string) {
	s.markUnsupportedByModels(diag.AllModels, n, "not yet supported: "+feature)
}

// requireFlowModel records that the scenario uses a feature that the batch model does not
// implement.
func (s *resolver) requireFlowModel(n *node, feature string) {
	s.markUnsupportedByModels(scenario.BatchModel, n, "the batch model cannot simulate "+feature)
}

// excludeYearlyModel records that the scenario uses a feature whose effects the yearly model cannot
// add up from single incidents.
func (s *resolver) excludeYearlyModel(n *node, feature string) {
	s.markUnsupportedByModels(scenario.YearlyModel, n, YearlyModelRejection(feature))
}

// YearlyModelRejection returns the message for a feature or fault that the yearly model rejects.
func YearlyModelRejection(feature string) string {
	return "the yearly model adds up independent incidents, so it cannot simulate " + feature +
		"; change the scenario, or simulate less than 30 days"
}

func (s *resolver) markUnsupportedByModels(models scenario.ModelSet, n *node, feature string) {
	for _, p := range s.describeOnce(n.Position, "%s", feature) {
		p.Planes = models
		s.spec.Unsupported = append(s.spec.Unsupported, p)
	}
}

// collectUnsupported records the valid features of the scenario that a model cannot simulate yet.
// When a model gains a feature, narrow its check here; when all models have it, delete the check.
func (s *resolver) collectUnsupported() {
	f := s.file
	for _, x := range s.spec.Failovers() {
		if s.spec.Groups[x.Group].Windows != nil {
			s.requireFlowModel(f.faults.val[x.Fault].val.kind.node,
				"a group with windows that fails over to another cluster")
		}
	}
	for i := range f.producers.val {
		s.checkProducerSupport(&s.spec.Producers[i], &f.producers.val[i].val)
	}
	for i := range s.spec.Faults {
		s.checkFaultSupport(&s.spec.Faults[i], &f.faults.val[i].val)
	}
	for i := range f.consumers.val {
		s.checkGroupSupport(&s.spec.Groups[i], &f.consumers.val[i].val)
		if s.spec.Groups[i].Forward != nil && s.spec.SharesNodePool(i) {
			s.excludeYearlyModel(f.consumers.val[i].val.nodePool.node,
				"a forwarding group that shares its nodes (pool: NAME gives it a separate pool)")
		}
	}
	for i := range s.spec.Clusters {
		s.checkFullLogsSupport(i)
	}
	slices.SortStableFunc(s.spec.Unsupported, compareByPosition)
}

func (s *resolver) checkProducerSupport(p *scenario.Producer, f *rawProducer) {
	if len(p.Topics) > 1 {
		s.requireFlowModel(f.topics.node, "a producer that writes to several topics")
	}
	canMove := s.spec.CanChangeCluster(p)
	if p.Sessions != nil && (p.Sessions.RegionChange != nil || canMove) {
		s.requireFlowModel(cmp.Or(f.sessions.val.regionChange.node, f.sessions.node), "sessions that change region")
	}
	if p.Arrivals == scenario.SendAfterAck {
		if canMove {
			s.requireFlowModel(f.arrivalProcess.node,
				"a producer that waits for each acknowledgement (after_ack) and moves to another cluster")
		}
		s.excludeYearlyModel(f.arrivalProcess.node, "producers that wait for each acknowledgement (after_ack)")
	}
}

func (s *resolver) checkGroupSupport(g *scenario.Group, f *rawConsumerGroup) {
	if f.stateStore.isSet() {
		s.requireFlowModel(f.stateStore.node, "a group with state")
	}
	if p := &f.processing.val; p.failures.isSet() || !g.Processing.Failing.RetriesCallsForever() {
		s.excludeYearlyModel(cmp.Or(p.failures.node, p.onFailure.node, p.retries.node),
			"processing failures (the keys failures, on_failure and retries of group "+g.Name+")")
	}
	// The batch model's producers write to one topic each.
	if x := g.Processing.Failing; x != nil && x.Then == scenario.RetryTopic && g.Forward != nil {
		s.requireFlowModel(f.forwardTarget.val.topic.node, "a group that both forwards records and uses a retry topic")
	}
}

func (s *resolver) checkFaultSupport(f *scenario.Fault, raw *rawFault) {
	if f.Process != nil {
		if n := expectedFaultCount(s.spec, f); n > maxRandomFaults {
			s.markUnsupported(raw.failureDistribution.node,
				fmt.Sprintf("a random fault that occurs about %s times in a run; the limit is %s, "+
					"so increase the time between failures",
					format.Int(int64(min(n, math.MaxInt32))), format.Int(maxRandomFaults)))
		}
	}
}
