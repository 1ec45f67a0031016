package gate

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// IsScenarioUnchanged reports whether two versions of a scenario give the same results, so that only one
// needs to be simulated. Equal hashes are not enough if the scenario has alert rules: the hash
// omits Strimzi's pod names, which a rule may use to select time series.
func IsScenarioUnchanged(before, now *scenario.Spec) bool {
	samePods := func(a, b scenario.Cluster) bool { return reflect.DeepEqual(a.Strimzi, b.Strimzi) }
	return before.SHA256 == now.SHA256 &&
		(len(now.Alerts) == 0 || slices.EqualFunc(before.Clusters, now.Clusters, samePods))
}

// checkAlerts reports each alert that an injected fault triggered in the baseline but no longer
// triggers. If only the alert rules changed, the alert was silenced, and the check fails. If the
// cluster changed too, the alert may no longer be needed, so the finding is only informational. To
// require the alert in that case, a scenario needs an objective on it.
func (c *ScenarioReport) checkAlerts(in *Input) {
	if in.Baseline == nil || in.ComparisonScope == ScopeNone {
		return
	}
	now := result.MergeAlertsByName(in.Current.Set.Alerts)
	for _, was := range result.MergeAlertsByName(in.Baseline.Set.Alerts) {
		if was.Blind || was.RunsWithFaultDetected() == 0 {
			continue
		}
		f := Finding{Severity: SeverityInfo, Detail: fmt.Sprintf("it fired %s after the fault, in %d of %s",
			format.SignificantQuantity(float64(was.After.P50), "s", 3), was.RunsWithFaultDetected(),
			format.Count(was.Faulted, "run"))}
		switch i := slices.IndexFunc(now, func(a result.Alert) bool { return a.Rule == was.Rule }); {
		case i < 0:
			f.Severity = SeverityFailure
			f.Message = "the alert " + was.Rule + " no longer has a rule"
		case now[i].Blind && in.ComparisonScope == ScopePerTopic:
			// Do not fail the check, because the rule's time series may have moved to another scenario.
			f.Message = "the alert " + was.Rule + " has no series in this scenario"
		case now[i].Blind:
			f.Severity = SeverityFailure
			f.Message = "the alert " + was.Rule + " is silenced: no series matches " +
				now[i].DescribeUnmatchedSelectors()
		case now[i].RunsWithFaultDetected() > 0:
			continue
		case in.Baseline.Spec.EqualIgnoringAlerts(in.Current.Spec):
			f.Severity = SeverityFailure
			f.Message = "the alert " + was.Rule + " is silenced: the same fault no longer triggers it"
		default:
			f.Message = "the alert " + was.Rule + " no longer fires"
		}
		c.Findings = append(c.Findings, f)
	}
}
