package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// MetricWrongResults names the metric of wrong results that reached users.
const MetricWrongResults = metricname.RequestsWrong

// explainWrongResults names the fault behind wrong results, and explains why they continued.
func (rd *runDiagnoser) explainWrongResults() *Explanation {
	q := rd.callerWithLargestMetric(MetricWrongResults)
	if q == nil {
		return nil
	}
	calls := rd.spec.CallFanOut(q.EntryServices()...)
	i := slices.IndexFunc(rd.spec.Faults, func(f scenario.Fault) bool { return f.Kind == scenario.ServiceWrong && calls[f.Target.Service] > 0 })
	if i < 0 {
		return rd.unknownExplanation(MetricWrongResults, "no service_wrong fault affects these requests")
	}
	f := &rd.spec.Faults[i]
	explanation := &Explanation{
		Title: "Users got wrong results.", FailureMode: "wrong results",
		RootCause: rd.spec.DescribeTarget(&f.Target) + " " + describeServiceFault(f),
	}
	switch {
	case q.Rollout == nil:
	case rd.spec.CallFanOut(q.To)[f.Target.Service] > 0:
		explanation.RootCause += ". The old path calls it, so a rollback does not help"
	default:
		explanation.RootCause += ". " + rd.describeValidator(q, f.At)
		explanation.Fixes = rd.suggestSaferRollout(q)
	}
	return explanation
}

// addRolloutFixes explains why a slow or failing new path stayed in use, and adds fixes that limit how
// many users it leaves unanswered.
func (rd *runDiagnoser) addRolloutFixes(explanation *Explanation) {
	if q := rd.callerWithLargestMetric(metricname.RolloutUsersAffected); q != nil {
		if f := rd.spec.FaultBehindAlarm(q, rd.spec.Duration); f != nil && explanation.RootCause != "" {
			explanation.RootCause += ". " + rd.describeValidator(q, f.At)
		}
		explanation.Fixes = append(explanation.Fixes, rd.suggestSaferRollout(q)...)
	}
}

// callerWithLargestMetric returns the request source with the largest positive value, or nil.
func (rd *runDiagnoser) callerWithLargestMetric(metric string) (worst *scenario.RequestSource) {
	largest := 0.0
	for i := range rd.spec.Requests {
		if v := rd.metricValue(metric + metricname.OfCaller(rd.spec.Requests[i].Name)); v > largest {
			worst, largest = &rd.spec.Requests[i], v
		}
	}
	return worst
}

// describeValidator explains what delayed or prevented the rollback after a fault.
func (rd *runDiagnoser) describeValidator(q *scenario.RequestSource, faultStart time.Duration) string {
	r := q.Rollout
	if r.Validator == nil {
		return "The rollout has no validator, so it is never rolled back"
	}
	compared := (1 - r.ShareAt(faultStart)) * r.Shadow * r.Validator.Sample
	if r.ShareAt(faultStart) == 1 {
		return "All users are already on the new path, so the validator has no results to compare"
	}
	why := fmt.Sprintf("The validator compares %s of the requests and waits for mismatch number %d", format.Percent(compared), r.Validator.Mismatches)
	switch {
	case rd.metricValue(metricname.RolloutAlarms+metricname.OfCaller(q.Name)) == 0:
		return why + ", which it never sees"
	case r.RollbackAfter > 0:
		return why + ", and the rollback takes another " + format.Duration(r.RollbackAfter)
	}
	return why
}

// suggestSaferRollout suggests ways to raise the alarm, and to act on it, sooner.
func (rd *runDiagnoser) suggestSaferRollout(q *scenario.RequestSource) (fixes []Fix) {
	const automaticRollback = 10 * time.Second
	r, newPath := q.Rollout, rd.spec.Services[q.Rollout.To].Name
	set := func(key, value string) scenario.Override {
		return scenario.Override{Path: "requests." + q.Name + ".rollout." + key, Value: value}
	}
	if r.Validator == nil {
		return []Fix{{
			Description: "send shadow requests to " + newPath + ", and roll back after 5 mismatches", TradeOff: "the new path must handle the full load from the start",
			Overrides: []scenario.Override{set("shadow", "100%"), set("validator", "{mismatches: 5}")},
		}}
	}
	if r.Validator.Sample < 1 {
		fixes = append(fixes, Fix{
			Description: "validate all shadow requests to " + newPath + " instead of " + format.Percent(r.Validator.Sample),
			TradeOff:    "more work for the validator", Overrides: []scenario.Override{set("validator.sample", "100%")},
		})
	}
	if r.Shadow < 1 {
		fixes = append(fixes, Fix{
			Description: "copy all requests to " + newPath + " as shadow traffic instead of " + format.Percent(r.Shadow),
			TradeOff:    "the new path must handle the full load from the start", Overrides: []scenario.Override{set("shadow", "100%")},
		})
	}
	if r.RollbackAfter > 2*automaticRollback {
		fixes = append(fixes, Fix{
			Description: fmt.Sprintf("roll back automatically, %s after the alarm instead of %s", format.Duration(automaticRollback), format.Duration(r.RollbackAfter)),
			TradeOff:    "a false alarm also ends the rollout", Overrides: []scenario.Override{set("rollback_after", automaticRollback.String())},
		})
	}
	return fixes
}
