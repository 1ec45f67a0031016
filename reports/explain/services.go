package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// UnansweredRequestMetrics returns the names of the metrics that count service requests without a
// response. Explain supports these metrics in addition to those in ExplainableMetrics.
func UnansweredRequestMetrics() []string {
	return []string{metricname.RequestsDropped, metricname.RequestsFailed}
}

// MetricOpenRequests names the metric of service requests that are still in flight when a run ends.
const MetricOpenRequests = metricname.RequestsInFlightAtEnd

// explainUnansweredRequests explains why requests got no response: which service had no free
// thread, and what its threads were waiting for.
func (ex *explainer) explainUnansweredRequests() {
	ex.addKafkaRule("A thread is blocked until the downstream service responds or the call times out. Calls queue when no thread is free, and a timeout does not cancel the downstream work.",
		"docs/services.md")
	saturation := ex.longestServiceSaturation()
	if saturation == nil {
		ex.explanation.FailureMode, ex.explanation.Title = "no answer", "Requests got no response in time, although no service ran out of threads."
		if ex.explanation.RootCause = ex.addServiceFaultSteps(0, ex.EndTime); ex.explanation.RootCause == "" {
			ex.explanation.RootCause = "some responses took longer than the callers' timeout"
		}
		ex.addCommonFixes(nil, suggestRequestRetries, suggestLongerCallerTimeout)
		return
	}
	ex.explanation.FailureMode = "blocked service"
	ex.explanation.Title = fmt.Sprintf("%s had no free thread from %s to %s.", ex.serviceName(saturation.Service), format.DurationInSeconds(saturation.From, 3), format.DurationInSeconds(saturation.To, 3))
	ex.explanation.RootCause = fmt.Sprintf("%s ran out of threads at %s", ex.serviceName(saturation.Service), format.Duration(saturation.From.Round(time.Second/10)))
	link := ". Its threads waited for "
	seen, last := map[int32]bool{}, saturation.Service
	for current := saturation; current != nil && !seen[current.Service]; link = ", whose threads waited for " {
		seen[current.Service], last = true, current.Service
		if current.BlockedOnKafka {
			ex.addTimelineStep(current.From, "%s runs out of threads: most are waiting for Kafka", ex.serviceName(current.Service))
			ex.explanation.RootCause += link + "Kafka to accept their records"
			break
		}
		if current.BlockedOnService < 0 {
			ex.addTimelineStep(current.From, "%s runs out of threads: all are busy", ex.serviceName(current.Service))
			ex.explanation.RootCause += ", because it received more calls than it can handle"
			break
		}
		callee := ex.serviceName(current.BlockedOnService)
		if current.BlockedOnInstance >= 0 {
			callee = fmt.Sprintf("instance %d of %s", current.BlockedOnInstance+1, callee)
		}
		ex.addTimelineStep(current.From, "%s runs out of threads: most are waiting for %s", ex.serviceName(current.Service), callee)
		ex.explanation.RootCause += link + callee
		if current.BlockedOnInstance >= 0 {
			break
		}
		current = ex.firstSaturationOfService(current.BlockedOnService, current.To)
	}
	if faults := ex.addServiceFaultSteps(saturation.From, saturation.To); faults != "" {
		ex.explanation.RootCause += ". Fault: " + faults
	}
	fc := newFixContext(ex.Spec, nil)
	for _, c := range slices.Concat(suggestShorterCallTimeout(fc), suggestMoreServiceThreads(fc), suggestMoreLeafServiceInstances(fc)) {
		if strings.HasPrefix(c.Overrides[0].Path, "services."+ex.serviceName(last)+".") {
			ex.explanation.Fixes = append(ex.explanation.Fixes, c)
		}
	}
}

// blameCalledServices attributes a record's wait to the services that its consumer group calls
// while processing. It returns the failure mode, or "" if the services were not the cause.
func (ex *explainer) blameCalledServices(w *recordWait, g *scenario.Group) string {
	calls := ex.Spec.CallFanOut(g.Processing.Calls...)
	for i := range ex.Spec.Faults {
		if f := &ex.Spec.Faults[i]; affectsCalledService(calls, f, w.from, w.to) {
			ex.addTimelineStep(f.At, "%s %s", ex.Spec.DescribeTarget(&f.Target), describeServiceFault(f))
			ex.explanation.RootCause = fmt.Sprintf("%s waited for the services that it calls: %s at %s", g.Name, result.NewFault(ex.Spec, f).Describe(), format.Duration(f.At))
			return "blocked service"
		}
	}
	for i := range ex.ServiceSaturations {
		if j := &ex.ServiceSaturations[i]; calls[j.Service] > 0 && 2*(min(j.To, w.to)-max(j.From, w.from)) > w.to-w.from {
			ex.addTimelineStep(j.From, "%s runs out of threads", ex.serviceName(j.Service))
			ex.explanation.RootCause = fmt.Sprintf("%s waited for %s, which ran out of threads at %s", g.Name, ex.serviceName(j.Service), format.Duration(j.From.Round(time.Second/10)))
			return "blocked service"
		}
	}
	return ""
}

// affectsCalledService reports whether an injected fault was active between from and to on a
// service that a consumer group calls. calls holds the number of calls per record to each service,
// by service index.
func affectsCalledService(calls []float64, f *scenario.Fault, from, to time.Duration) bool {
	return f.Kind.Traits().Scope == scenario.AffectsServices && f.Kind != scenario.ServiceWrong && f.Process == nil && calls[f.Target.Service] > 0 &&
		f.At <= to && (f.Duration == scenario.Forever || f.At+f.Duration > from)
}

func (ex *explainer) serviceName(i int32) string { return ex.Spec.Services[i].Name }

// longestServiceSaturation returns the longest period in which a service had no free thread, preferring
// services that receive external requests. It returns nil if there was none.
func (ex *explainer) longestServiceSaturation() *eventlog.ServiceSaturation {
	var longest *eventlog.ServiceSaturation
	for _, external := range []bool{true, false} {
		for i := range ex.ServiceSaturations {
			j := &ex.ServiceSaturations[i]
			if called := ex.receivesExternalRequests(int(j.Service)); called == external && (longest == nil || j.To-j.From > longest.To-longest.From) {
				longest = j
			}
		}
		if longest != nil {
			break
		}
	}
	return longest
}

func (ex *explainer) receivesExternalRequests(service int) bool {
	for i := range ex.Spec.Requests {
		if slices.Contains(ex.Spec.Requests[i].EntryServices(), service) {
			return true
		}
	}
	return false
}

// firstSaturationOfService returns the first period in which a service had no free thread, if it began by
// the given time, or else nil.
func (ex *explainer) firstSaturationOfService(service int32, before time.Duration) *eventlog.ServiceSaturation {
	for i := range ex.ServiceSaturations {
		if j := &ex.ServiceSaturations[i]; j.Service == service && j.From <= before {
			return j
		}
	}
	return nil
}

// addServiceFaultSteps adds a timeline event for each injected service fault that was active
// between from and until, and returns a description of these faults.
func (ex *explainer) addServiceFaultSteps(from, until time.Duration) string {
	var descriptions []string
	for i := range ex.Spec.Faults {
		f := &ex.Spec.Faults[i]
		if f.Kind.Traits().Scope != scenario.AffectsServices || f.At > until || f.Duration < scenario.Forever && f.At+f.Duration < from {
			continue
		}
		ex.addTimelineStep(f.At, "%s %s", ex.Spec.DescribeTarget(&f.Target), describeServiceFault(f))
		descriptions = append(descriptions, result.NewFault(ex.Spec, f).Describe()+" from "+format.Duration(f.At)+" on")
	}
	return strings.Join(descriptions, ", ")
}

// describeServiceFault describes the effect of a fault on a service.
func describeServiceFault(f *scenario.Fault) string {
	switch f.Kind { //nolint:exhaustive // the only other service fault is a crash
	case scenario.ServiceSlow:
		return "takes " + format.Int(int64(f.Factor)) + " times as long"
	case scenario.ServiceWrong:
		return "returns wrong results for " + format.Percent(f.Share) + " of its calls"
	case scenario.ServiceErrors:
		return "fails " + format.Percent(f.Share) + " of its calls"
	}
	return "crashes, losing the calls in progress"
}
