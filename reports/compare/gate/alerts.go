package gate

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// IsUnchanged reports whether two scenarios give the same results, so that one set of runs serves
// both. The hash leaves out Strimzi's pod names, but alert rules may select series by them.
func IsUnchanged(before, now *scenario.Spec) bool {
	samePods := func(a, b scenario.Cluster) bool { return reflect.DeepEqual(a.Strimzi, b.Strimzi) }
	return before.SHA256 == now.SHA256 && (len(now.Alerts) == 0 || slices.EqualFunc(before.Clusters, now.Clusters, samePods))
}

// alerts finds those that a fault set off in the baseline and that it sets off no more. Where the rules alone have changed,
// they were silenced. Where the cluster has, there may be nothing left to tell, unless an objective says so.
func (c *Case) alerts(in *Input) {
	if in.Before == nil || in.Scope == NoFigures {
		return
	}
	now := result.ByName(in.Now.Set.Alerts)
	byRule := make(map[string]int, len(now))
	for i := range now {
		byRule[now[i].Rule] = i
	}
	for _, was := range result.ByName(in.Before.Set.Alerts) {
		if was.Blind || was.Caught() == 0 {
			continue
		}
		f := Finding{Weight: Told, Detail: fmt.Sprintf("it fired %s after the fault, in %d of %s",
			result.Quantity(result.Round(float64(was.After.P50), 3), "s"), was.Caught(), result.Counted(was.Faulted, "run"))}
		switch i, found := byRule[was.Rule]; {
		case !found:
			f.Weight, f.Words = Fails, "the alert "+was.Rule+" has no rule any more"
		case now[i].Blind && in.Scope == PerTopic: // its series may be in another scenario now
			f.Words = "the alert " + was.Rule + " has no series in this scenario"
		case now[i].Blind:
			f.Weight, f.Words = Fails, "the alert "+was.Rule+" is silenced: no series matches "+now[i].DescribeUnknown()
		case now[i].Caught() > 0:
			continue
		case in.Before.Spec.SameButAlerts(in.Now.Spec):
			f.Weight, f.Words = Fails, "the alert "+was.Rule+" is silenced: the same fault does not set it off any more"
		default:
			f.Words = "the alert " + was.Rule + " does not fire any more"
		}
		c.Findings = append(c.Findings, f)
	}
}
