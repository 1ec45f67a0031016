package result

import (
	"cmp"
	"slices"
	"strings"
)

// An AlertCause is the reason why an alert instance fired.
type AlertCause string

// The causes of a firing. All but the first three are false alarms.
const (
	CausedByFault      AlertCause = "fault"
	PendingAfterFault  AlertCause = "still_pending"    // the fault made it pending, and the load ended first
	ScenarioTrouble    AlertCause = "scenario_trouble" // real trouble that no injected fault caused
	FiresWithoutFault  AlertCause = "fires_without_fault"
	PendingBeforeFault AlertCause = "pending_before_fault"
	NothingBroken      AlertCause = "nothing_broken"
)

// An AlertInstance is one label set of an alerting rule. Each run contributes, for each stream and
// cause, the instance that fired first.
type AlertInstance struct {
	Labels map[string]string `json:"labels"`
	// Name is the label set in short form, without the labels that repeat the pod or that all targets
	// share: consumergroup=billing,severity=page.
	Name  string     `json:"name"`
	Cause AlertCause `json:"cause"`
	Runs  int        `json:"runs"`
	// Trouble describes the problem of the run, as a clause, if Cause is ScenarioTrouble.
	Trouble string `json:"trouble,omitempty"`
}

// FalseAlarmCauses returns the causes of false alarms, the most informative first.
func FalseAlarmCauses() []AlertCause {
	return []AlertCause{FiresWithoutFault, PendingBeforeFault, NothingBroken}
}

// IsFalseAlarm reports whether neither a fault nor other trouble is the cause.
func (c AlertCause) IsFalseAlarm() bool { return slices.Contains(FalseAlarmCauses(), c) }

// Reason explains a false alarm, as a clause.
func (c AlertCause) Reason() string {
	switch c {
	case FiresWithoutFault:
		return "it also fires without the fault"
	case PendingBeforeFault:
		return "it was already pending before the fault"
	case NothingBroken:
		return "it fired while nothing was broken"
	case CausedByFault, PendingAfterFault, ScenarioTrouble:
	}
	return ""
}

// DescribeTrouble returns a predicate that names the trouble which the alert reported without an
// injected fault, or "" if it reported none.
func (a *Alert) DescribeTrouble() string {
	const most = 3
	var troubles []string
	for _, x := range a.Instances {
		if x.Cause == ScenarioTrouble && len(troubles) < most && !slices.Contains(troubles, x.Trouble) {
			troubles = append(troubles, x.Trouble)
		}
	}
	if len(troubles) == 0 {
		return ""
	}
	return "fires without any injected fault, in a run where " + strings.Join(troubles, " and ")
}

// InstanceNames returns the distinct names of the instances with a cause, the most frequent first.
func (a *Alert) InstanceNames(cause AlertCause) (names []string) {
	instances := slices.DeleteFunc(slices.Clone(a.Instances), func(x AlertInstance) bool { return x.Cause != cause })
	slices.SortStableFunc(instances, func(x, y AlertInstance) int { return cmp.Compare(y.Runs, x.Runs) })
	seen := map[string]bool{}
	for _, x := range instances {
		if !seen[x.Name] {
			seen[x.Name], names = true, append(names, x.Name)
		}
	}
	return names
}

// InstanceTitle is the rule's name followed by the name of an instance.
func (a *Alert) InstanceTitle(name string) string {
	if name == "" {
		return a.Rule
	}
	return a.Rule + "{" + name + "}"
}

// addInstances returns the instances of earlier runs together with those of one more.
func addInstances(sum, run []AlertInstance) []AlertInstance {
	sum = slices.Clone(sum) // a Set that was already returned may share it
	for _, x := range run {
		if i := slices.IndexFunc(sum, func(y AlertInstance) bool { return y.Name == x.Name && y.Cause == x.Cause }); i >= 0 {
			sum[i].Runs += x.Runs
		} else {
			sum = append(sum, x)
		}
	}
	return sum
}

// DescribeUnknown lists the selectors that match no series, each with the most similar series.
func (a *Alert) DescribeUnknown() string {
	parts := make([]string, len(a.Unknown))
	for i, selector := range a.Unknown {
		if parts[i] = selector; len(a.Nearest[selector]) > 0 {
			parts[i] += " (nearest: " + strings.Join(a.Nearest[selector], ", ") + ")"
		}
	}
	return strings.Join(parts, ", ")
}
