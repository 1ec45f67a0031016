package explain

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// describeBrokerOverload names the broker resources that the flow model found overloaded, and when
// the first overload began. It returns "" if there was none.
func (rd *runDiagnoser) describeBrokerOverload() string {
	var resources []string
	start := ""
	for _, w := range rd.results.Warnings {
		resource := strings.Replace(w.Subject, "cpu", "CPU", 1)
		if w.Kind != diag.BrokersOverloaded || slices.Contains(resources, resource) {
			continue
		}
		if resources = append(resources, resource); len(resources) == 1 {
			start = w.Detail
		}
	}
	switch len(resources) {
	case 0:
		return ""
	case 1:
		return "the load exceeded the brokers' " + resources[0] + " capacity" + start
	}
	return "the load exceeded the brokers' " + strings.Join(resources, " and ") + " capacity"
}

// hasBacklogBeyondStalls reports whether records waited in producers, or went unacknowledged, for
// much longer than the broker faults stalled any partition.
func (rd *runDiagnoser) hasBacklogBeyondStalls() bool {
	stall := rd.metricDuration(MetricStall)
	if len(rd.brokerFaults()) == 0 || rd.metricDuration(metricname.ProduceLatency) > 2*stall {
		return true
	}
	shortfall, step := rd.unackedRateSeries(), rd.results.Grid.Step
	total := time.Duration(0)
	for k, missing := range shortfall {
		if missing > minShortfallFraction*produceRateAt(rd.results, rd.results.Grid.At(k)) {
			total += step
		}
	}
	return total > 2*(stall+step)*time.Duration(len(rd.brokerFaults()))
}

// minShortfallFraction is the fraction of the generated records that must be unacknowledged for a
// point of the time series to count as part of a backlog.
const minShortfallFraction = 0.01

// blameBrokerOverload attributes a stall or failed writes to overloaded brokers. It returns nil if no
// broker was overloaded, or if a broker fault is the more likely cause.
func (rd *runDiagnoser) blameBrokerOverload(metric string) *Explanation {
	why := rd.describeBrokerOverload()
	if why == "" || !rd.hasBacklogBeyondStalls() || metric == MetricStall && len(rd.brokerFaults()) > 0 {
		return nil
	}
	why += ", so records queued in the producers"
	const busyCleaner = 0.25
	if rd.metricValue(metricname.CleanerUtilization) > busyCleaner &&
		(strings.Contains(why, "disk") || strings.Contains(why, "CPU")) {
		why += ". The log cleaner used up to a third of that capacity"
	}
	return &Explanation{Title: rd.titleForMetric(metric), FailureMode: failureModeLoad, RootCause: why}
}

// blameDelayByBrokerOverload attributes a group's lag to overloaded brokers if the group itself had
// enough capacity and the brokers could not accept or send its records in time.
func (p *lagPeak) blameDelayByBrokerOverload() *Explanation {
	why := p.describeBrokerOverload()
	switch {
	case why == "":
		return nil
	case 2*p.metricDuration(metricname.ProduceLatency) >= p.peakLag && p.hasBacklogBeyondStalls():
		why += ", so records queued in the producers before the group could read them"
	case (p.group.Forward != nil || strings.Contains(why, "network out")) && p.peakLag > 2*p.metricDuration(MetricStall) && p.findCausingFault() == nil:
		why += ", which slowed down the group"
	default:
		return nil
	}
	return &Explanation{FailureMode: failureModeLoad, RootCause: why}
}
