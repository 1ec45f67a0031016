package parse

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// divertsFailedRecords says whether such a group puts records somewhere else than where it would forward them to.
func divertsFailedRecords(f *scenario.Failing) bool {
	return f != nil && (f.Then == scenario.DeadLetter || f.Then == scenario.RetryTopic || f.Last == scenario.DeadLetter)
}

// unsupported notes that the file needs what nobody built yet.
func (s *resolver) unsupported(at *node, what string) {
	s.unsupportedBy(diag.AllPlanes, at, "not yet supported: "+what)
}

// onlyFlow notes that the file needs what a day alone can do.
func (s *resolver) onlyFlow(at *node, what string) {
	s.unsupportedBy(scenario.BatchPlane, at, "not yet supported by the batch plane: "+what)
}

// onlyBatch notes that the file needs what no day can do.
func (s *resolver) onlyBatch(at *node, what string) {
	s.unsupportedBy(scenario.FlowPlane, at, "not yet supported: a day with "+what+"; simulate a few minutes with --plane batch")
}

func (s *resolver) unsupportedBy(planes scenario.Plane, at *node, what string) {
	if s.again(at.at, "%s", []any{what}) {
		return
	}
	r := reader{file: s.reader.file, named: s.named}
	r.problem(at.at, "%s", what)
	for _, p := range r.problems {
		p.Planes = planes
		s.spec.Unsupported = append(s.spec.Unsupported, p)
	}
}

// listUnsupported finds what the language has and the models do not run yet. What one of
// them learns is not unsupported any more, but onlyFlow; what both know is deleted here.
func (s *resolver) listUnsupported() {
	f := s.file
	if len(s.spec.Clusters) > 1 {
		s.onlyFlow(f.clusters.node, "more than one cluster in a run")
	}
	for i := range f.producers.is {
		s.producerUnsupported(&s.spec.Producers[i], &f.producers.is[i].is)
		s.quotaUnsupported(&s.spec.Producers[i], f.producers.is[i].node)
	}
	for i := range s.spec.Faults {
		s.faultUnsupported(&s.spec.Faults[i], &f.faults.is[i].is)
	}
	for i := range f.consumers.is {
		s.groupUnsupported(&s.spec.Groups[i], &f.consumers.is[i].is)
		s.nodesUnsupported(i, &f.consumers.is[i].is)
	}
	if callsAtPeak(s.spec) > mostCallsOfADay {
		s.onlyBatch(f.services.node, "services that get more than "+quantity.FormatInt(mostCallsOfADay)+" calls a second (divide instances and rates alike)")
	}
	for i := range s.spec.Clusters {
		if s.spec.Clusters[i].Operator != nil {
			s.onlyBatch(s.fileOfCluster(i).is.operator.node, "an operator")
		}
	}
	slices.SortStableFunc(s.spec.Unsupported, inFile)
}

// mostCallsOfADay is how many a second services may get in a day, which simulates some minutes of them one by one.
const mostCallsOfADay = 250_000

// callsAtPeak is how many calls a second all services get, if all loads have their peak together.
func callsAtPeak(s *scenario.Spec) (all float64) {
	add := func(c *scenario.Curve, called ...int) {
		for _, n := range s.CallsBehind(called...) {
			all += n * maxCurveRate(c)
		}
	}
	for i := range s.Requests {
		add(&s.Requests[i].Rate, s.Requests[i].To)
	}
	for g := range s.Groups {
		for p := 0; p < len(s.Producers) && len(s.Groups[g].Processing.Calls) > 0; p++ {
			if slices.Contains(s.Groups[g].Topics, s.Producers[p].Topic) {
				add(&s.Producers[p].Rate, s.Groups[g].Processing.Calls...)
			}
		}
	}
	return all
}

// maxCurveRate is a rate that a curve does not exceed, unless its bursts overlap.
func maxCurveRate(c *scenario.Curve) float64 {
	peak, burst := c.Peak, 1.0
	for _, p := range c.Points {
		peak = max(peak, p.Rate)
	}
	for _, b := range c.Bursts {
		burst = max(burst, b.Factor)
	}
	return float64(peak) * burst
}

func (s *resolver) producerUnsupported(p *scenario.Producer, f *fileProducer) {
	if len(p.Topics) > 1 {
		s.onlyFlow(f.topics.node, "a producer that writes to several topics; write one for each")
	}
	if f.standby.given() {
		s.onlyFlow(f.standby.node, "a standby")
	}
	if p.Arrivals == scenario.AfterAck {
		s.onlyBatch(f.arrivals.node, "producers that wait for each acknowledgement (after_ack)")
	}
}

func (s *resolver) groupUnsupported(g *scenario.Group, f *fileConsumer) {
	if a := &f.autoscaler.is; a.kind.known && !a.of.Runs() {
		s.unsupported(a.kind.node, "an autoscaler of kind "+a.kind.is+"; use threshold, target_tracking or keda")
	}
	if f.state.given() {
		s.onlyFlow(f.state.node, "a group with state")
	}
	if p := &f.processing.is; p.failures.given() || !g.Processing.Failing.Insists() {
		s.onlyBatch(cmp.Or(p.failures.node, p.onFailure.node, p.retries.node), "records whose processing fails")
	}
	if slices.ContainsFunc(g.Processing.Calls, func(to int) bool { return len(s.spec.PublishersBehind(to)) > 0 }) {
		s.onlyBatch(f.processing.is.calls.node, "a group that calls a service that publishes")
	}
	if divertsFailedRecords(g.Processing.Failing) && g.Forward != nil {
		s.unsupported(f.forward.is.topic.node, "a group that forwards what it reads and puts records aside whose processing fails; use on_failure: block or skip")
	}
	if f.delivery.is == scenario.ExactlyOnce {
		s.onlyBatch(f.delivery.node, "a group that processes exactly once")
	}
}

func (s *resolver) faultUnsupported(f *scenario.Fault, from *fileFault) {
	if f.Kind == scenario.ServiceCrash && f.Target.Kind == scenario.TargetService && s.spec.Services[f.Target.Service].Publishes != nil {
		s.onlyBatch(from.kind.node, "the crash of a service that publishes")
	}
	switch {
	case f.Process != nil:
		if n := expectedFaultCount(s.spec, f); n > maxRandomFaults {
			s.unsupported(from.process.node, fmt.Sprintf("a random fault that comes about %s times in a run; at most %s are drawn, so make the times between failures longer",
				quantity.FormatInt(int64(min(n, math.MaxInt32))), quantity.FormatInt(maxRandomFaults)))
		}
	case f.Protocol != 0:
		s.onlyBatch(from.protocol.node, "a group that migrates to another protocol")
	case f.Kind == scenario.Evacuation:
		s.onlyFlow(from.kind.node, "an evacuation")
	case slices.ContainsFunc(slices.Concat(f.Between[0], f.Between[1]), targetsAllMembers):
		s.unsupported(from.between.node, "all members of a group as a target; write a fault for each, as in member 1 of GROUP")
	}
}
