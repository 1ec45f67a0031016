package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// UnansweredMetrics returns the names of the metrics that count service requests without a
// response. These can be explained too.
func UnansweredMetrics() []string { return []string{"requests.dropped", "requests.failed"} }

// MetricOpenRequests names the metric of service requests that are still in flight when a run ends.
const MetricOpenRequests = "requests.in_flight_at_end"

// explainUnansweredRequests explains why requests got no response: which service had no free
// thread, and what its threads were waiting for.
func (t *explainer) explainUnansweredRequests() {
	t.addRule("A thread is busy until the service that it calls has answered, or until it gives up. Calls that find no free thread wait, and who gives up a call does not stop the work on it.",
		"docs/services.md")
	saturation := t.longestSaturation()
	if saturation == nil {
		t.explanation.Class, t.explanation.Title = "no answer", "Requests had no answer in time, and no service was without a free thread."
		if t.explanation.RootCause = t.addServiceFaultSteps(0, t.End); t.explanation.RootCause == "" {
			t.explanation.RootCause = "some answers took longer than callers wait"
		}
		t.addCommonFixes(nil, suggestRequestRetries, suggestLongerCallerTimeout)
		return
	}
	t.explanation.Class = "blocked service"
	t.explanation.Title = fmt.Sprintf("No thread of %s was free from %s to %s.", t.serviceName(saturation.Service), formatSeconds(saturation.From), formatSeconds(saturation.To))
	t.explanation.RootCause = fmt.Sprintf("%s had no free thread from %s on", t.serviceName(saturation.Service), formatDuration(saturation.From.Round(time.Second/10)))
	link := ": its threads waited for "
	seen, last := map[int32]bool{}, saturation.Service
	for current := saturation; current != nil && !seen[current.Service]; link = ", whose threads waited for " {
		seen[current.Service], last = true, current.Service
		if current.BlockedOnKafka {
			t.addStep(current.From, "%s has no free thread: most wait for Kafka", t.serviceName(current.Service))
			t.explanation.RootCause += link + "Kafka to take their records"
			break
		}
		if current.BlockedOn < 0 {
			t.addStep(current.From, "%s has no free thread: all work", t.serviceName(current.Service))
			t.explanation.RootCause += ", as more calls came than it can take"
			break
		}
		callee := t.serviceName(current.BlockedOn)
		if current.Instance >= 0 {
			callee = fmt.Sprintf("instance %d of %s", current.Instance+1, callee)
		}
		t.addStep(current.From, "%s has no free thread: most wait for %s", t.serviceName(current.Service), callee)
		t.explanation.RootCause += link + callee
		if current.Instance >= 0 {
			break
		}
		current = t.firstSaturationOf(current.BlockedOn, current.To)
	}
	if faults := t.addServiceFaultSteps(saturation.From, saturation.To); faults != "" {
		t.explanation.RootCause += "; " + faults
	}
	s := newFixContext(t.Spec, nil)
	for _, c := range slices.Concat(suggestShorterCallTimeout(s), suggestMoreThreads(s), suggestMoreInstances(s)) {
		if strings.HasPrefix(c.Overrides[0].Path, "services."+t.serviceName(last)+".") {
			t.explanation.Fixes = append(t.explanation.Fixes, c)
		}
	}
}

// blameServices attributes a record's wait to the services that its group calls. It returns the
// class, or "" if they were not the cause.
func (t *explainer) blameServices(w *recordWait, g *scenario.Group) string {
	calls := t.Spec.CallFanOut(g.Processing.Calls...)
	for i := range t.Spec.Faults {
		if f := &t.Spec.Faults[i]; affectsCalledService(calls, f, w.from, w.to) {
			t.addStep(f.At, "%s %s", t.Spec.DescribeTarget(&f.Target), describeServiceFault(f))
			t.explanation.RootCause = fmt.Sprintf("%s waited for the services that it calls: %s at %s", g.Name, (&result.Fault{Words: t.Spec.DescribeFault(f)}).Describe(), formatDuration(f.At))
			return "blocked service"
		}
	}
	for i := range t.ServiceSaturations {
		if j := &t.ServiceSaturations[i]; calls[j.Service] > 0 && 2*(min(j.To, w.to)-max(j.From, w.from)) > w.to-w.from {
			t.addStep(j.From, "%s has no free thread", t.serviceName(j.Service))
			t.explanation.RootCause = fmt.Sprintf("%s waited for %s, which had no free thread from %s on", g.Name, t.serviceName(j.Service), formatDuration(j.From.Round(time.Second/10)))
			return "blocked service"
		}
	}
	return ""
}

// affectsCalledService reports whether a fault was active between from and to on a service that
// receives calls. calls is indexed by service.
func affectsCalledService(calls []float64, f *scenario.Fault, from, to time.Duration) bool {
	return f.Kind.Traits().Scope == scenario.AffectsServices && f.Process == nil && calls[f.Target.Service] > 0 &&
		f.At <= to && (f.Duration == scenario.Forever || f.At+f.Duration > from)
}

func (t *explainer) serviceName(i int32) string { return t.Spec.Services[i].Name }

// longestSaturation returns the longest period in which a service had no free thread, preferring
// services that receive external requests. It returns nil if there was none.
func (t *explainer) longestSaturation() *eventlog.ServiceSaturation {
	var longest *eventlog.ServiceSaturation
	for _, external := range []bool{true, false} {
		for i := range t.ServiceSaturations {
			j := &t.ServiceSaturations[i]
			if called := t.receivesExternalRequests(int(j.Service)); called == external && (longest == nil || j.To-j.From > longest.To-longest.From) {
				longest = j
			}
		}
		if longest != nil {
			break
		}
	}
	return longest
}

func (t *explainer) receivesExternalRequests(service int) bool {
	for i := range t.Spec.Requests {
		if t.Spec.Requests[i].To == service {
			return true
		}
	}
	return false
}

// firstSaturationOf returns the first period in which a service had no free thread, if it began by
// the given time, or else nil.
func (t *explainer) firstSaturationOf(service int32, before time.Duration) *eventlog.ServiceSaturation {
	for i := range t.ServiceSaturations {
		if j := &t.ServiceSaturations[i]; j.Service == service && j.From <= before {
			return j
		}
	}
	return nil
}

// addServiceFaultSteps adds a step for each service fault that was active between from and until,
// and returns a description of these faults.
func (t *explainer) addServiceFaultSteps(from, until time.Duration) string {
	var descriptions []string
	for i := range t.Spec.Faults {
		f := &t.Spec.Faults[i]
		if f.Kind.Traits().Scope != scenario.AffectsServices || f.At > until || f.Duration < scenario.Forever && f.At+f.Duration < from {
			continue
		}
		t.addStep(f.At, "%s %s", t.Spec.DescribeTarget(&f.Target), describeServiceFault(f))
		descriptions = append(descriptions, (&result.Fault{Words: t.Spec.DescribeFault(f)}).Describe()+" from "+formatDuration(f.At)+" on")
	}
	return strings.Join(descriptions, ", ")
}

// describeServiceFault describes the effect of a fault on a service.
func describeServiceFault(f *scenario.Fault) string {
	switch f.Kind { //nolint:exhaustive // the others hit no service
	case scenario.ServiceSlow:
		return "takes " + formatCount(int64(f.Factor)) + " times as long"
	case scenario.ServiceErrors:
		return "answers " + result.FormatPercent(f.Share) + " of its calls with an error"
	}
	return "dies, with all that it works on"
}
