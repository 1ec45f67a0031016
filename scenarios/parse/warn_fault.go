package parse

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

func isClient(t scenario.Target) bool {
	return t.IsSpecificClient() || t.Kind == scenario.TargetClients
}

// warnAboutServiceNetworkFault warns about a network fault between a service and clients. Only
// connections to brokers and controllers are simulated, so service calls are unaffected.
func (s *resolver) warnAboutServiceNetworkFault(f *scenario.Fault, pos position) {
	for side := range f.Between {
		i := slices.IndexFunc(f.Between[side], func(t scenario.Target) bool { return t.Kind == scenario.TargetService })
		if i >= 0 && slices.ContainsFunc(f.Between[1-side], isClient) {
			s.warnCaveat(diag.FaultSparesServices, pos,
				"this %s does not affect calls to or from %s, because network faults apply only to connections to "+
					"Kafka; use service_slow or service_errors for calls",
				f.Kind, s.spec.DescribeTarget(&f.Between[side][i]))
			return
		}
	}
}

// warnAboutClientsInCutZone warns that a partition of a zone does not cut off the clients that run in
// the zone, unless the fault names clients itself.
func (s *resolver) warnAboutClientsInCutZone(f *scenario.Fault, pos position) {
	targets := slices.Concat(f.Between[0], f.Between[1])
	hasClients := func(t scenario.Target) bool {
		return t.Kind == scenario.TargetRack &&
			(slices.ContainsFunc(s.spec.Producers, func(p scenario.Producer) bool {
				return slices.Contains(p.Zones, t.Rack)
			}) ||
				slices.ContainsFunc(s.spec.Groups, func(g scenario.Group) bool {
					return slices.Contains(g.Zones, t.Rack)
				}))
	}
	if f.Kind == scenario.NetworkPartition && slices.ContainsFunc(targets, hasClients) &&
		!slices.ContainsFunc(targets, isClient) {
		s.warn(diag.FaultSparesClients, pos,
			"this partition cuts off only brokers and controllers, "+
				"and the clients in its zones still reach both sides; "+
				"add clients to a side, as in `member 1 of GROUP`, or use zone_loss")
	}
}

func (s *resolver) warnAboutConfigChangeDuration(f *scenario.Fault, pos position) {
	if f.Kind == scenario.ConfigChange && f.Duration != scenario.Forever {
		s.warnCaveat(diag.FaultDurationIgnored, pos,
			"the duration of this config_change is ignored, and the settings stay until the end; "+
				"add a second config_change that restores them")
	}
}

// expectedFaultCount returns the approximate number of individual failures that a random fault
// entry generates in one run.
func expectedFaultCount(s *scenario.Spec, f *scenario.Fault) float64 {
	if f.Process.Law == scenario.TraceFileFaults {
		return float64(countTracedFailures(f.Process, s.Duration))
	}
	failures := s.FailuresPerYear(f) * float64(s.Duration) / float64(scenario.Year)
	if f.Process.Duration.Mean == scenario.Forever {
		failures = min(failures, float64(len(s.IndependentFailureTargets(f))))
	}
	return failures * brokersPerFailure(s, f)
}

// brokersPerFailure returns the approximate number of brokers that one random failure affects.
func brokersPerFailure(s *scenario.Spec, f *scenario.Fault) float64 {
	t := &f.Process.Together
	switch {
	case t.Copies:
		return maxReplicas
	case t.Share > 0:
		brokers := 0
		for i := range s.Clusters {
			brokers = max(brokers, len(s.Clusters[i].Brokers))
		}
		return max(1, t.Share*float64(brokers))
	}
	return float64(max(1, t.Brokers))
}

// countTracedFailures returns the number of failures of a trace that occur before end.
func countTracedFailures(p *scenario.FaultProcess, end time.Duration) int {
	return stats.CountFunc(p.Failures, func(x scenario.TracedFailure) bool { return x.At < end })
}

// rareFaultThreshold is the fraction of runs below which a random fault counts as rare and causes a
// warning. The many runs without the fault would hide its effect in the results.
const rareFaultThreshold = 0.1

// warnAboutRareFaults warns about random faults that occur in few or none of the runs.
func (s *resolver) warnAboutRareFaults() {
	expected := 0.0
	first := -1
	for i := range s.spec.Faults {
		f := &s.spec.Faults[i]
		if f.Process == nil {
			continue
		}
		if first < 0 {
			first = i
		}
		pos := s.file.faults.val[i].node.Position
		switch {
		case len(f.Process.Failures) > 0 && countTracedFailures(f.Process, s.spec.Duration) == 0:
			s.warn(diag.FaultNeverOccurs, pos,
				"no failure in the trace occurs within the scenario's duration of %s",
				format.ExactDuration(s.spec.Duration))
		case f.Process.Law != scenario.TraceFileFaults && len(s.spec.IndependentFailureTargets(f)) == 0:
			s.warn(diag.FaultNeverOccurs, pos,
				"this fault never occurs, because the scenario has no %s that a %s can affect", f.Process.Each, f.Kind)
		}
		if f.Process.Law == scenario.TraceFileFaults {
			expected += expectedFaultCount(s.spec, f)
		} else { // Ignore downtime, because every component is up at the start of a run.
			expected += float64(len(s.spec.IndependentFailureTargets(f))) * float64(s.spec.Duration) /
				f.Process.MeanUptimeNanos()
		}
	}
	share := -math.Expm1(-expected) // Compute the probability that a run has at least one failure.
	areFaultsOfYear := s.spec.YearFaults == nil && slices.Contains(s.spec.FurtherAnalyses(), scenario.OneYear)
	if expected == 0 || share >= rareFaultThreshold || areFaultsOfYear {
		return
	}
	s.warn(diag.RareRandomFault, s.file.faults.val[first].node.Position,
		"%s of the runs will see a random fault, because one occurs every %s on average; to see its effect, "+
			"give it a start time with at; "+
			"use --years to estimate its long-term impact",
		format.CoarsePercent(share), format.RoundedSeconds(s.spec.Duration.Seconds()/expected))
}

// warnAboutSharedDisk warns if a slow_disk fault on one broker affects others because they share a
// disk, as containers on one host do.
func (s *resolver) warnAboutSharedDisk(f *scenario.Fault, pos position) {
	if f.Kind != scenario.SlowDisk || f.Target.Kind == scenario.TargetEachBroker {
		return
	}
	brokers := s.spec.Clusters[f.Target.Cluster].Brokers
	sharers := stats.CountFunc(brokers, func(b scenario.Broker) bool { return b.Hardware.DiskShared })
	if sharers > 1 {
		s.warnCaveat(diag.SharedDisk, pos,
			"the slow disk affects %d brokers, because they share one disk on this hardware (%s); "+
				"if each has its own disk, set "+
				"disk_shared: false, as in hardware: {profile: container, disk_shared: false}",
			sharers, brokers[0].Hardware.Name)
	}
}
