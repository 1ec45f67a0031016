package alerts

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
)

// A firingClassifier decides which alert firings were caused by a run's injected faults, and which
// are false alarms.
type firingClassifier struct {
	faultPeriods []scrape.TimeRange
	// firedWithoutFaults holds the identities of the alerts that also fire when the run is repeated
	// without injected faults.
	firedWithoutFaults map[string]bool
	// for each alert still pending when the fault-free run ended, the time at which it would fire
	fireTimeWithoutFaults map[string]time.Duration

	problemMatcher *problemMatcher
	// for each alert of the fault-free run, the real problem that it reports, such as a full disk
	problemWithoutFaults map[string]string
}

// newFiringClassifier evaluates the rules on a repeat of the run without injected faults. It
// simulates the repeat only if the original run has both a fault and an active or fired alert.
func (e *ruleSetEvaluation) newFiringClassifier(ctx context.Context) (*firingClassifier, error) {
	c := &firingClassifier{
		faultPeriods:          e.exposition.DegradedPeriods(),
		firedWithoutFaults:    map[string]bool{},
		fireTimeWithoutFaults: map[string]time.Duration{},
		problemMatcher:        &problemMatcher{evaluation: e, componentsByRule: map[*rule]*monitoredComponents{}},
		problemWithoutFaults:  map[string]string{},
	}
	active := map[string]bool{} // set of the names of rules that have a pending alert or have fired
	for _, ev := range e.evaluators {
		if len(ev.activeAlerts) > 0 ||
			slices.ContainsFunc(ev.alertGroups, func(s *alertGroup) bool { return len(s.firingPeriods) > 0 }) {
			active[ev.Alert] = true
		}
	}
	if len(active) == 0 {
		return c, nil
	}
	if _, faulted := e.exposition.FirstFaultTime(); !faulted {
		c.problemMatcher.problems = findProblems(e.exposition.Run)
		return c, nil
	}
	// Look for disk problems in the run with faults too, because a disk stays full after a fault.
	c.problemMatcher.problems = findDiskProblems(e.exposition.Run)
	if e.exposition.SimulateWithoutFaults == nil {
		return c, nil
	}
	run, err := e.exposition.SimulateWithoutFaults(ctx)
	if err != nil {
		return nil, err
	}
	c.problemMatcher.problems = append(findProblems(run), c.problemMatcher.problems...)
	control := e.newEvaluation(newSeriesStore(run, scrape.RunStartUnixTime, scrape.HistoryBeforeRun))
	control.evaluators = slices.DeleteFunc(control.evaluators, func(ev *ruleEvaluator) bool {
		return !ev.isReadByRules && !active[ev.Alert]
	})
	if err := control.run(ctx); err != nil {
		return nil, err
	}
	for _, ev := range control.evaluators {
		c.addFaultFreeAlerts(ev)
	}
	return c, nil
}

// addFaultFreeAlerts stores which alerts of a rule fired or were still pending in the run without
// injected faults.
func (c *firingClassifier) addFaultFreeAlerts(ev *ruleEvaluator) {
	for _, s := range ev.alertGroups {
		for _, x := range s.firingPeriods {
			c.firedWithoutFaults[x.alert.crossRunID] = true
			c.storeReportedProblem(ev, x.alert, x.pendingSinceEval, x.lastEval)
		}
	}
	for _, a := range ev.activeAlerts {
		due := ev.elapsedTimeAtEval(a.activeSinceEval + ev.evalsUntilFiring())
		c.storeReportedProblem(ev, a, a.activeSinceEval, a.activeSinceEval+ev.evalsUntilFiring())
		if earlier, ok := c.fireTimeWithoutFaults[a.crossRunID]; !ok || due < earlier {
			c.fireTimeWithoutFaults[a.crossRunID] = due
		}
	}
}

func (c *firingClassifier) storeReportedProblem(ev *ruleEvaluator, a *alert, from, to int) {
	if c.problemWithoutFaults[a.crossRunID] == "" {
		c.problemWithoutFaults[a.crossRunID] = c.problemMatcher.findReportedProblem(ev, a, from, to)
	}
}

// classify returns why an alert fired. A firing that no injected fault caused is a false alarm,
// unless it reports a real problem such as a full disk. In that case, classify also returns a
// description of the problem.
func (c *firingClassifier) classify(ev *ruleEvaluator, x firingPeriod) (cause result.AlertCause, problem string) {
	cause = c.alertCause(ev, x.alert, x.pendingSinceEval, x.firstEval)
	if !cause.IsFalseAlarm() {
		return cause, ""
	}
	problem = cmp.Or(c.problemMatcher.findReportedProblem(ev, x.alert, x.pendingSinceEval, x.lastEval),
		c.problemWithoutFaults[x.alert.crossRunID])
	if problem != "" {
		return result.CausedByOtherProblem, problem
	}
	return cause, ""
}

// alertCause classifies an alert, given the indexes of the evaluations at which it became pending
// and at which it fires. An injected fault caused the alert if two conditions hold: the alert
// became pending between the fault's start and the recovery, and it does not fire in the run
// without faults. How late it fires does not matter.
func (c *firingClassifier) alertCause(ev *ruleEvaluator, a *alert, pending, fires int) result.AlertCause {
	interval := time.Duration(ev.timeBetweenEvals(0, 1))
	// In the run without faults, random variation can delay a firing by one evaluation, past the
	// end of the run. An alert that was about to fire there therefore counts as fired.
	due, ok := c.fireTimeWithoutFaults[a.crossRunID]
	if c.firedWithoutFaults[a.crossRunID] || (ok && due <= ev.elapsedTimeAtEval(fires)+interval) {
		return result.FiresWithoutFault
	}
	cause := result.FiredWhileHealthy
	observed := ev.elapsedTimeAtEval(pending) - ev.queryOffset
	for _, b := range c.faultPeriods {
		switch {
		case observed >= b.From && observed <= b.To+interval:
			return result.CausedByFault
		case observed < b.From && ev.elapsedTimeAtEval(fires) >= b.From:
			cause = result.PendingBeforeFault
		}
	}
	return cause
}

func (ev *ruleEvaluator) toAlertInstance(a *alert, cause result.AlertCause) result.AlertInstance {
	withoutName := labels.NewBuilder(a.labels).Del(model.AlertNameLabel).Labels()
	return result.AlertInstance{
		Labels: withoutName.Map(), Name: ev.formatIdentifyingLabels(withoutName), Cause: cause, Runs: 1,
	}
}

// formatIdentifyingLabels formats the labels that identify an alert as name=value pairs. Several
// labels describe the scrape target (pod, instance, job and so on), and only one of them is kept.
// If the target is an exporter and the series has its own labels, such as a topic, no target label
// is kept.
func (ev *ruleEvaluator) formatIdentifyingLabels(all labels.Labels) string {
	targets := []string{"pod", "kubernetes_pod_name", "instance"}
	target := slices.IndexFunc(targets, all.Has)
	isTargetLabel := func(name string) bool {
		common := slices.Contains(targets, name) || name == "job" || name == "namespace" || name == "cluster" ||
			strings.HasPrefix(name, "strimzi_io_")
		for _, l := range ev.exposition.Spec.Scrape.Labels {
			common = common || l.Name == name
		}
		return common && ev.Labels[name] == "" && !slices.Contains(ev.groupingLabels, name)
	}
	hasSeriesLabels := false
	all.Range(func(l labels.Label) {
		hasSeriesLabels = hasSeriesLabels || (!isTargetLabel(l.Name) && ev.Labels[l.Name] == "" && l.Name != "cluster")
	})
	var parts []string
	all.Range(func(l labels.Label) {
		isExporter := l.Value == all.Get("strimzi_io_name")
		if target < 0 || !isTargetLabel(l.Name) || (l.Name == targets[target] && (!isExporter || !hasSeriesLabels)) {
			parts = append(parts, l.Name+"="+l.Value)
		}
	})
	return strings.Join(parts, ",")
}
