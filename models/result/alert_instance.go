package result

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/lists"
)

// An AlertCause is the reason why an alert instance fired.
type AlertCause string

// The reasons why an alert can fire. FiresWithoutFault, PendingBeforeFault and FiredWhileHealthy
// are false alarms.
const (
	CausedByFault AlertCause = "fault"
	// PendingAfterFault means that an injected fault made the alert pending, but the producers stopped before it fired.
	PendingAfterFault AlertCause = "still_pending"
	// CausedByOtherProblem means that the alert detected a real problem that was not caused by an injected fault.
	CausedByOtherProblem AlertCause = "scenario_trouble"
	FiresWithoutFault    AlertCause = "fires_without_fault"
	PendingBeforeFault   AlertCause = "pending_before_fault"
	FiredWhileHealthy    AlertCause = "nothing_broken"
)

// An AlertInstance is one label set for which an alerting rule fired. Within a run, instances are
// grouped by their cause and by the affected cluster, topic or consumer group. Only the instance
// that fired first in each group is kept.
type AlertInstance struct {
	Labels map[string]string `json:"labels"`
	// Name is a short form of the labels, such as consumergroup=billing,severity=page. It omits
	// labels that only repeat the pod name and labels that all scrape targets share.
	Name  string     `json:"name"`
	Cause AlertCause `json:"cause"`
	Runs  int        `json:"runs"`
	// Trouble describes the real problem that made the alert fire although no injected fault caused
	// it. It is set only if Cause is CausedByOtherProblem.
	Trouble string `json:"trouble,omitempty"`
}

// FalseAlarmCauses lists the causes of false alarms, the most informative first.
var FalseAlarmCauses = []AlertCause{FiresWithoutFault, PendingBeforeFault, FiredWhileHealthy}

// IsFalseAlarm reports whether the alert fired without a fault or another real problem.
func (c AlertCause) IsFalseAlarm() bool { return slices.Contains(FalseAlarmCauses, c) }

// FalseAlarmReason returns a clause that explains why a firing is a false alarm, or "" if it is not one.
func (c AlertCause) FalseAlarmReason() string {
	switch c {
	case FiresWithoutFault:
		return "it also fires without the fault"
	case PendingBeforeFault:
		return "it was already pending before the fault"
	case FiredWhileHealthy:
		return "it fired while the cluster was healthy"
	case CausedByFault, PendingAfterFault, CausedByOtherProblem:
	}
	return ""
}

// DescribeProblemsWithoutFault returns a phrase that names the real problems which the alert detected without
// any injected fault, or "" if it detected none.
func (a *Alert) DescribeProblemsWithoutFault() string {
	const maxShown = 3
	var troubles []string
	for _, x := range a.Instances {
		if x.Cause == CausedByOtherProblem && len(troubles) < maxShown && !slices.Contains(troubles, x.Trouble) {
			troubles = append(troubles, x.Trouble)
		}
	}
	if len(troubles) == 0 {
		return ""
	}
	return "fires without any injected fault, in a run where " + strings.Join(troubles, " and ")
}

// InstanceNames returns the distinct names of the alert instances that have the given cause, the
// most frequent first.
func (a *Alert) InstanceNames(cause AlertCause) []string {
	instances := slices.DeleteFunc(slices.Clone(a.Instances), func(x AlertInstance) bool { return x.Cause != cause })
	slices.SortStableFunc(instances, func(x, y AlertInstance) int { return cmp.Compare(y.Runs, x.Runs) })
	return lists.Distinct(lists.Map(instances, func(x AlertInstance) string { return x.Name }))
}

// InstanceTitle returns the rule name followed by the given instance name in braces.
func (a *Alert) InstanceTitle(name string) string {
	if name == "" {
		return a.Rule
	}
	return a.Rule + "{" + name + "}"
}

// mergeAlertInstances merges the alert instances of one more run into a copy of sum and returns the copy.
func mergeAlertInstances(sum, run []AlertInstance) []AlertInstance {
	sum = slices.Clone(sum) // Copy the slice first, because a result that was built earlier may still use it.
	for _, x := range run {
		i := slices.IndexFunc(sum, func(y AlertInstance) bool { return y.Name == x.Name && y.Cause == x.Cause })
		if i >= 0 {
			sum[i].Runs += x.Runs
		} else {
			sum = append(sum, x)
		}
	}
	return sum
}

// DescribeUnmatchedSelectors lists the rule's selectors that match no series, each with the most similar
// existing series.
func (a *Alert) DescribeUnmatchedSelectors() string {
	parts := make([]string, len(a.Unknown))
	for i, selector := range a.Unknown {
		parts[i] = selector
		if len(a.Nearest[selector]) > 0 {
			parts[i] += " (nearest: " + strings.Join(a.Nearest[selector], ", ") + ")"
		}
	}
	return strings.Join(parts, ", ")
}
