package scenarios

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

// A Plane is a model that runs scenarios, or several of them: their sum.
type Plane uint8

// The planes.
const (
	BatchPlane Plane = 1 << iota // every batch and every request is an event
	FlowPlane                    // a day: rates, backlogs, members

	everyPlane = BatchPlane | FlowPlane
)

// UnsupportedBy lists what the file needs and a plane cannot do, in the order of the file.
func (s *Spec) UnsupportedBy(plane Plane) []Problem {
	var lacking []Problem
	for _, p := range s.Unsupported {
		if p.Planes&plane != 0 {
			lacking = append(lacking, p)
		}
	}
	return lacking
}

// Unrunnable lists what keeps every plane from running the file: what all of them lack, else
// what each lacks. It is empty if one runs it.
func (s *Spec) Unrunnable() []Problem {
	var common []Problem
	for _, p := range s.Unsupported {
		if p.Planes == everyPlane {
			common = append(common, p)
		}
	}
	if len(common) == 0 && len(s.UnsupportedBy(BatchPlane)) > 0 && len(s.UnsupportedBy(FlowPlane)) > 0 {
		return s.Unsupported
	}
	return common
}

// unsupported notes that the file needs what nobody built yet.
func (s *resolver) unsupported(at *node, what string) {
	s.unsupportedBy(everyPlane, at, "not yet supported: "+what)
}

// onlyFlow notes that the file needs what a day alone can do.
func (s *resolver) onlyFlow(at *node, what string) {
	s.unsupportedBy(BatchPlane, at, "not yet supported by the batch plane: "+what)
}

// onlyBatch notes that the file needs what no day can do.
func (s *resolver) onlyBatch(at *node, what string) {
	s.unsupportedBy(FlowPlane, at, "not yet supported: a day with "+what+"; simulate a few minutes with --plane batch")
}

func (s *resolver) unsupportedBy(planes Plane, at *node, what string) {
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
	if s.spec.callsAtPeak() > mostCallsOfADay {
		s.onlyBatch(f.services.node, "services that get more than "+spellWhole(mostCallsOfADay)+" calls a second (divide instances and rates alike)")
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
func (s *Spec) callsAtPeak() (all float64) {
	add := func(c *Curve, called ...int) {
		for _, n := range s.CallsBehind(called...) {
			all += n * c.highest()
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

// highest is a rate that a curve does not exceed, unless its bursts overlap.
func (c *Curve) highest() float64 {
	peak, burst := c.Peak, 1.0
	for _, p := range c.Points {
		peak = max(peak, p.Rate)
	}
	for _, b := range c.Bursts {
		burst = max(burst, b.Factor)
	}
	return float64(peak) * burst
}

func (s *resolver) producerUnsupported(p *Producer, f *fileProducer) {
	if len(p.Topics) > 1 {
		s.onlyFlow(f.topics.node, "a producer that writes to several topics; write one for each")
	}
	if f.standby.given() {
		s.onlyFlow(f.standby.node, "a standby")
	}
	if p.Arrivals == AfterAck {
		s.onlyBatch(f.arrivals.node, "producers that wait for each acknowledgement (after_ack)")
	}
}

func (s *resolver) groupUnsupported(g *Group, f *fileConsumer) {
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
	if g.Processing.Failing.aside() && g.Forward != nil {
		s.unsupported(f.forward.is.topic.node, "a group that forwards what it reads and puts records aside whose processing fails; use on_failure: block or skip")
	}
	if f.delivery.is == ExactlyOnce {
		s.onlyBatch(f.delivery.node, "a group that processes exactly once")
	}
}

func (s *resolver) faultUnsupported(f *Fault, from *fileFault) {
	if f.Kind == ServiceCrash && f.Target.Kind == TargetService && s.spec.Services[f.Target.Service].Publishes != nil {
		s.onlyBatch(from.kind.node, "the crash of a service that publishes")
	}
	switch {
	case f.Process != nil:
		if n := s.spec.expectedFaults(f); n > maxRandomFaults {
			s.unsupported(from.process.node, fmt.Sprintf("a random fault that comes about %s times in a run; at most %s are drawn, so make the times between failures longer",
				spellWhole(int64(min(n, math.MaxInt32))), spellWhole(maxRandomFaults)))
		}
	case f.Protocol != 0:
		s.onlyBatch(from.protocol.node, "a group that migrates to another protocol")
	case f.Kind == Evacuation:
		s.onlyFlow(from.kind.node, "an evacuation")
	case slices.ContainsFunc(slices.Concat(f.Between[0], f.Between[1]), Target.allMembers):
		s.unsupported(from.between.node, "all members of a group as a target; write a fault for each, as in member 1 of GROUP")
	}
}
