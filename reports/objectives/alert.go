package objectives

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// alert judges alert(NAME) < TIME and alert(NAME) == none. Both speak of every run, as max() does.
func (j *judgement) alert() answer {
	o := j.objective.Alert
	named := slices.DeleteFunc(slices.Clone(j.set.Alerts), func(a result.Alert) bool { return a.Rule != o.Rule })
	switch {
	case j.set.Origin == result.Measured || j.set.Years != nil:
		return answer{words: "alert rules are evaluated in simulated seconds and days alone"}
	case len(j.set.Alerts) == 0:
		return answer{words: "there are no alert rules; name their file with --alerts, or under alerts:"}
	case len(named) == 0 && o.Never:
		return answer{words: "no rule is called " + o.Rule}
	case len(named) == 0:
		return answer{verdict: result.Fail, words: "no rule is called " + o.Rule}
	}
	rule := result.ByName(named)[0]
	if rule.Blind {
		return answer{words: "no series matches " + rule.DescribeUnknown()}
	}
	a := result.Alert{Runs: rule.Runs, Faulted: rule.Faulted}
	if meant := slices.DeleteFunc(named, func(a result.Alert) bool {
		return a.Blind || slices.ContainsFunc(o.Labels, func(l scenario.Label) bool { return a.Labels[l.Name] != l.Value })
	}); len(meant) > 0 {
		a = result.Together(meant)
	}
	a.Error = rule.Error
	switch {
	case !o.Never:
		return j.inTime(&a)
	case a.Fired > 0:
		return answer{verdict: result.Fail, words: fmt.Sprintf("it fired in %d of %s", a.Fired, result.Counted(a.Runs, "run"))}
	case rule.Error != "":
		return answer{words: "the rule cannot be evaluated: " + rule.Error}
	}
	return j.held(result.Estimate{Value: math.NaN(), CI95: result.NoInterval(), Replications: a.Runs}, result.EnoughToRank)
}

// inTime judges whether an alert fires soon enough after the first fault of every run that has one.
func (j *judgement) inTime(a *result.Alert) answer {
	if a.Faulted == 0 {
		return answer{words: "no fault is injected, so there is no time to count from"}
	}
	soon := func(after float64) bool { return holds(after, j.objective.Op, j.objective.Value) }
	late, cut := a.Faulted, 0
	for run, after := range a.Times {
		switch {
		case !math.IsNaN(after):
			if soon(after) {
				late--
			}
		case !math.IsNaN(a.Due[run]) && soon(a.Due[run]):
			late, cut = late-1, cut+1
		}
	}
	e := result.Estimate{Value: float64(a.After.Max), CI95: result.NoInterval(), Replications: a.Faulted}
	runs := result.Counted(a.Faulted, "run")
	switch silent := a.Faulted - a.Caught() - cut; {
	case silent > 0 && (a.False > 0 || a.DescribeTrouble() != ""):
		return answer{verdict: result.Fail, estimate: e, words: fmt.Sprintf("the fault did not set it off in %d of %s; %s", silent, runs, describeUncredited(a))}
	case silent > 0 && a.Error != "":
		return answer{verdict: result.Fail, estimate: e, words: fmt.Sprintf("it did not fire in %d of %s; the rule cannot be evaluated: %s", silent, runs, a.Error)}
	case silent > 0:
		return answer{verdict: result.Fail, estimate: e, words: fmt.Sprintf("it did not fire in %d of %s", silent, runs)}
	case late > 0:
		return answer{verdict: result.Fail, estimate: e, words: fmt.Sprintf("too late in %d of %s", late, runs)}
	case cut > 0:
		return answer{verdict: result.Inconclusive, words: fmt.Sprintf("it was still pending when the load ended in %d of %s; a longer duration would settle it", cut, runs)}
	}
	return j.held(e, result.EnoughToRank)
}

// describeUncredited names an instance that fired without being credited, and the reason.
func describeUncredited(a *result.Alert) string {
	if names := a.InstanceNames(result.ScenarioTrouble); len(names) > 0 {
		return a.InstanceTitle(names[0]) + " " + a.DescribeTrouble()
	}
	for _, cause := range result.FalseAlarmCauses() {
		if names := a.InstanceNames(cause); len(names) > 0 {
			return a.InstanceTitle(names[0]) + " is a false alarm: " + cause.Reason()
		}
	}
	return result.NothingBroken.Reason() // a result that was stored without instances
}
