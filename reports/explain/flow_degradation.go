package explain

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// isDegradation reports whether a fault slows down a network, a disk or a CPU without stopping it.
func isDegradation(f *scenario.Fault) bool {
	return f.Kind == scenario.NetworkDelay || f.Kind == scenario.NetworkLoss && f.Loss < 1 || f.Kind == scenario.SlowDisk || f.Kind == scenario.SlowCPU
}

// describeDegradation describes the latest degradation that was active between two times, or else
// a random one. It returns "" if there is none.
func (rd *runDiagnoser) describeDegradation(from, to time.Duration) string {
	var latest *scenario.Fault
	random := ""
	for i := range rd.spec.Faults {
		switch f := &rd.spec.Faults[i]; {
		case !isDegradation(f):
		case f.Process != nil:
			random = "random " + f.Kind.String() + " faults slowed down the cluster"
		case f.At <= to && (f.Duration == scenario.Forever || f.At+f.Duration >= from) && (latest == nil || f.At > latest.At):
			latest = f
		}
	}
	if latest == nil {
		return random
	}
	return describeFaultWithTime(rd.spec, latest)
}

// hasOutageFault reports whether a fault other than a degradation affects the servers.
func (rd *runDiagnoser) hasOutageFault() bool {
	return slices.ContainsFunc(rd.spec.Faults, func(f scenario.Fault) bool {
		return f.Kind.AffectsServers() && !isDegradation(&f) && f.Target.Kind != scenario.TargetGroupMember
	})
}

// blameDegradation attributes a stall or failed writes in the flow model to a degradation. If other
// faults or an overload could be the cause, the degradation must coincide with the largest shortfall
// of acknowledgements, and no single stall may account for the latency.
func (rd *runDiagnoser) blameDegradation(metric string) *Explanation {
	from, to := time.Duration(0), rd.spec.Duration
	if rd.hasOutageFault() && (metric == MetricStall || !rd.hasBacklogBeyondStalls()) {
		return nil
	}
	if shortfall := rd.unackedRateSeries(); len(shortfall) > 0 && slices.Max(shortfall) > minShortfallFraction {
		to = rd.results.Grid.At(slices.Index(shortfall, slices.Max(shortfall)))
		from = to - rd.results.Grid.Step
	}
	why := rd.describeDegradation(from, to)
	if why == "" || rd.describeBrokerOverload() != "" {
		return nil
	}
	return &Explanation{
		Title: rd.titleForMetric(metric), FailureMode: "fault",
		RootCause: why + ", so writes waited up to " + format.RoundedDuration(rd.metricDuration(metricname.ProduceLatency)),
	}
}

// blameDelayByDegradation attributes a group's lag to a degradation that was active while the lag
// grew. If the group rebalanced, the producers must have been delayed about as much.
func (p *lagPeak) blameDelayByDegradation() *Explanation {
	why := p.describeDegradation(min(p.startTime, p.peakTime-p.peakLag)-2*p.results.Grid.Step, p.peakTime)
	switch {
	case why == "":
		return nil
	case 2*p.metricDuration(metricname.ProduceLatency) >= p.peakLag:
		return p.newLagExplanation("fault", why+", so records waited in the producers before "+p.group.Name+" could read them")
	case p.metricValue(metricname.Rebalances+metricname.OfGroup(p.group.Name)) == 0:
		return p.newLagExplanation("fault", why+", which delayed the records on their way to "+p.group.Name)
	}
	return nil
}
