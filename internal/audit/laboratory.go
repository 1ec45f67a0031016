package audit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A laboratory runs the experiments of one environment.
type laboratory struct {
	environment string
	setup       *Setup
	report      *Report
	sims        *simulations // shared by all environments
}

// A run is a simulation with its outcome.
type run struct {
	what string // for a progress display
	spec *scenario.Spec
	set  *result.Set
	err  error
}

// summarize returns the message of an error without a stack trace.
func summarize(err error) string {
	if defect, isDefect := errors.AsType[*bug.Error](err); isDefect {
		return defect.Summary
	}
	return err.Error()
}

// A testResult holds the sentences that describe an experiment.
type testResult struct {
	evidence, effect string
	hasNoGain        bool // the problem occurs, and the fix does not reduce it
}

const (
	untestedFix = " This fix is untested."
	noGain      = "The usual fix showed no gain in the simulation, so none is suggested."
)

// runsKey is the same for experiments whose trials are equal, on clusters of the same shape.
func (l *laboratory) runsKey(e *experiment) string {
	c := &l.setup.Spec.Clusters[0]
	parts := []any{c.Version, c.Controllers, c.VoterRacks(), c.Config}
	for i := range c.Brokers {
		parts = append(parts, c.Brokers[i].Rack)
	}
	for _, t := range e.trials() {
		for _, o := range t.overrides(c, &e.incident) {
			parts = append(parts, strings.TrimPrefix(o.Path, c.OverridePath()), o.Value)
		}
	}
	return fmt.Sprintln(parts...)
}

// test fills in the evidence of a finding and the effect of its fix.
func (l *laboratory) test(ctx context.Context, f *Finding) { f.addResult(l.runExperiment(ctx, f)) }

// addResult adds the result of its experiment to a finding. A fix without a gain is removed.
func (f *Finding) addResult(r testResult) {
	f.untested = new(f.wording())
	f.Evidence = strings.TrimSpace(r.evidence + " " + f.Evidence)
	f.hasNoGain = r.hasNoGain
	if f.hasNoGain {
		f.Evidence = f.Evidence + " " + noGain
		f.Fix = ""
		f.AlsoChange = nil
		f.Commands = nil
	} else if f.experiment.after.topic != nil {
		f.Fix += r.effect
	}
}

// runExperiment simulates a finding and its fix, unless an equal experiment has run. If the finding's problem does not
// occur or cannot be simulated, the evidence states that, and the fix counts as untested.
func (l *laboratory) runExperiment(ctx context.Context, f *Finding) testResult {
	e := f.experiment
	key := l.runsKey(e)
	runs := l.sims.runs[key]
	if runs == nil {
		for _, t := range e.trials() {
			runs = append(runs, l.prepare(t, &e.incident))
		}
		l.sims.runAll(ctx, runs)
		l.sims.runs[key] = runs
	}
	if runs[0].err != nil {
		return testResult{
			evidence: "This finding could not be simulated (" + summarize(runs[0].err) + ").", effect: untestedFix,
		}
	}
	before := runs[0].set
	outcome := fmt.Sprintf("%s, %s (simulated for %s at %s%s).",
		e.incident.description, e.before.describeOutcome(before),
		e.before.subject, l.describeRate(&e.before), l.describeAddedBrokers(&e.before))
	hasSymptom := slices.ContainsFunc(f.symptoms, func(metric string) bool { return before.MeanOrZero(metric) > 0 })
	if !hasSymptom && (f.symptoms != nil || slices.Max(e.before.harm(before)) == 0) {
		return testResult{evidence: "A short test did not reproduce this: if " + outcome, effect: untestedFix}
	}
	r := testResult{evidence: "If " + outcome, effect: untestedFix}
	if len(runs) > 1 && runs[1].err == nil {
		after := runs[1].set
		r.effect, r.hasNoGain = " With this fix, "+e.after.describeOutcome(after)+".",
			!isGain(e.before.harm(before), e.after.harm(after))
	}
	return r
}

// describeRate returns the simulated rate of a trial, and the rate to which describeOutcome scales its record counts.
func (l *laboratory) describeRate(t *trial) string {
	simulated := format.RoundedCount(t.simulatedRate())
	scaled := format.RoundedCount(t.recordsPerSecond)
	switch {
	case simulated == scaled || t.describe != nil || t.hasGroup:
		return simulated + " records/s"
	case l.setup.IsTrafficAssumed && len(l.setup.Spec.Overrides) == 0:
		return simulated + " records/s and scaled to an assumed " + scaled
	}
	return simulated + " records/s and scaled to " + scaled
}

func (l *laboratory) describeAddedBrokers(t *trial) string {
	if c := &l.setup.Spec.Clusters[0]; t.brokerCount(c) > len(c.Brokers) {
		return fmt.Sprintf(", on %d brokers", t.brokerCount(c))
	}
	return ""
}

// isGain compares two lists of measures. The most serious measure that differs clearly decides.
func isGain(before, after []float64) bool {
	// The time of a failover varies by about a tenth between runs with the same settings.
	const clearRatio = 1.25
	for i := range before {
		if max(before[i], after[i]) > clearRatio*min(before[i], after[i]) {
			return after[i] < before[i]
		}
	}
	return false
}

func (s *Setup) parseTrial(t *trial, in *incident) (*scenario.Spec, error) {
	return s.withOverrides(t.overrides(&s.Spec.Clusters[0], in)...)
}

// prepare returns the run of a trial.
func (l *laboratory) prepare(t *trial, in *incident) run {
	r := run{what: "testing a finding"}
	r.err = bug.Catch(func() (err error) { r.spec, err = l.setup.parseTrial(t, in); return err })
	return r
}
