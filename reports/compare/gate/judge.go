package gate

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Side is a scenario with its judged result.
type Side struct {
	Spec *scenario.Spec
	Set  *result.Set
}

// An Input is one scenario as it is, and as the baseline has it.
type Input struct {
	Source string
	Now    Side
	// First are the main figures of the scenario's own number of runs: those of a baseline.
	First []Figure
	// Before is the baseline's scenario, run by this program; nil where the baseline does not
	// have it. Unchanged says that it means the same as the one that is there now.
	Before    *Side
	Unchanged bool
	Recorded  map[string]string // the baseline's figures
	// Lost, Won, Notes and Scope are those of the scenario's Change.
	Lost, Won, Notes []string
	Scope            Scope
	Alpha            float64 // level of the tests of this scenario
	Figures          bool    // figures that only the program changed fail too
	Reporting        bool    // objectives alone fail nothing without a baseline
	Broken           string  // a guarantee that the runs refute, in words
}

// worsening is how much worse a figure may be, in percent.
const worsening = 5

// Judge judges one scenario.
func Judge(in *Input) (Case, error) {
	c := Guarantees(in)
	c.Runs, c.New, c.Of = in.Now.Set.Replications, in.Before == nil, len(in.Now.Set.Objectives)
	c.Same = in.Before != nil && in.Unchanged && len(in.Lost) == 0 // compaction changes no result
	if in.Broken != "" {
		c.Findings = append(c.Findings, Finding{Weight: Fails, Words: in.Broken})
	}
	c.objectives(in)
	c.alerts(in)
	switch {
	case in.Before == nil, in.Scope == NoFigures:
	case in.Unchanged:
		c.program(in)
	default:
		if err := c.figures(in); err != nil {
			return c, err
		}
	}
	if in.Now.Set.Partial {
		c.Findings = append(c.Findings, Finding{Weight: Unclear, Words: "time was up before all runs were done; give them longer with --max-time"})
	}
	c.sort()
	return c, nil
}

// Guarantees judges what needs no run.
func Guarantees(in *Input) Case {
	c := Case{Name: in.Now.Spec.Name, Source: in.Source}
	for i := range in.Now.Spec.Warnings {
		if w := &in.Now.Spec.Warnings[i]; w.Doubt && !in.Reporting { // else it was said of the scenario itself
			c.Findings = append(c.Findings, Finding{Weight: Doubtful, Words: "warning: " + w.Message, Line: w.Line})
		}
	}
	for _, words := range in.Lost {
		c.Findings = append(c.Findings, Finding{Weight: Fails, Words: words})
	}
	for _, words := range in.Notes {
		c.Findings = append(c.Findings, Finding{Weight: Noted, Words: words})
	}
	for _, words := range in.Won {
		c.Findings = append(c.Findings, Finding{Weight: Told, Words: "better: " + words})
	}
	return c
}

// Unrun judges a scenario for which there was no time.
func Unrun(in *Input) Case {
	c := Guarantees(in)
	c.Findings = append(c.Findings, Finding{Weight: Unclear, Words: "time was up before its first run was done; give it longer with --max-time"})
	c.sort()
	return c
}

// objectives judges what an operator wants: what the baseline's scenario misses too is known.
func (c *Case) objectives(in *Input) {
	for i := range in.Now.Set.Objectives {
		o := &in.Now.Set.Objectives[i]
		if o.Verdict == result.Pass {
			c.Holding++
			continue
		}
		f := Finding{Weight: Fails, Words: o.Expression + ": " + o.Verdict.String(), Detail: o.Words, Line: lineOf(in.Now.Spec.Text, o.Expression)}
		if o.Verdict == result.Fail {
			f.Words = o.Expression + " does not hold"
			if o.Observed == o.Observed { // not NaN
				f.Words += ": it is " + result.Quantity(o.Observed, o.Unit)
			}
		} else {
			f.Weight = Unclear
		}
		if in.Reporting && in.Before == nil {
			f.Weight = Told
		}
		if in.Before != nil && missed(in.Before.Set.Objectives, o) {
			f.Weight = Known
		}
		c.Findings = append(c.Findings, f)
	}
}

// missed reports whether the objective is no worse than it was in the baseline.
func missed(before []result.ObjectiveResult, now *result.ObjectiveResult) bool {
	i := slices.IndexFunc(before, func(o result.ObjectiveResult) bool { return o.Expression == now.Expression })
	if i < 0 {
		return false
	}
	was := before[i].Verdict
	return was == result.Fail || was != result.Pass && now.Verdict != result.Fail
}

// lineOf is the line of a scenario's text that an objective stands in; 0 where it is not
// written there in one piece.
func lineOf(text, expression string) int {
	before, _, found := strings.Cut(text, expression)
	if !found || expression == "" {
		return 0
	}
	return strings.Count(before, "\n") + 1
}

// program tells what another version of the program finds in the same scenario.
func (c *Case) program(in *Input) {
	if in.Recorded == nil || in.Now.Set.Partial {
		return
	}
	words := changed(in.Recorded, in.First)
	if len(words) == 0 {
		return
	}
	f := Finding{
		Weight: Told, Words: "the scenario is as it was, and this version of kafkasim finds other figures", Detail: strings.Join(words, "; "),
	}
	if in.Figures {
		f.Weight = Fails
	}
	c.Findings = append(c.Findings, f)
}

// figures holds both scenarios against each other run by run.
func (c *Case) figures(in *Input) error {
	metrics := compared()
	if in.Scope == PerTopic {
		metrics = comparedPerTopic()
	} else if in.Before.Set.Years != nil && in.Now.Set.Years != nil {
		c.years(in.Before.Set, in.Now.Set)
		metrics = slices.DeleteFunc(metrics, toldByYears)
	}
	compared, err := compare.Compare(compare.Input{Set: in.Before.Set}, compare.Input{Set: in.Now.Set}, compare.Options{
		Alpha: in.Alpha, Metrics: metrics, Gate: true, Percent: worsening,
	})
	if in.Scope == PerTopic && (errors.Is(err, compare.ErrNoMetric) || err == nil && len(compared.Rows) == 0) {
		c.Findings = append(c.Findings, Finding{Weight: Noted, Words: "figures were not compared, because the baseline's totals cover other topics"})
		return nil
	}
	if err != nil {
		return fmt.Errorf("comparing %s with the baseline: %w", in.Now.Spec.Name, err)
	}
	var better []string
	equal := len(compared.Rows) > 0 && len(in.Now.Set.Alerts)+len(in.Before.Set.Alerts) == 0 && len(in.Lost)+len(in.Won) == 0
	for i := range compared.Rows {
		r := &compared.Rows[i]
		equal = equal && (r.Verdict == compare.Equal || r.Verdict == compare.NoData)
		words := fmt.Sprintf("%s %s → %s", r.Title(), result.Quantity(float64(r.A.Value), r.Unit), result.Quantity(float64(r.B.Value), r.Unit))
		switch {
		case r.Regression && !negligible(r):
			c.Findings = append(c.Findings, Finding{
				Weight: Fails, Words: "worse: " + words,
				Detail: fmt.Sprintf("%d runs of each, with the same random numbers", in.Now.Set.Replications),
			})
		case r.Verdict == compare.Better && r.SameAs == "":
			better = append(better, words)
		}
	}
	if equal {
		c.Findings = append(c.Findings, Finding{
			Weight: Told, Words: "the change has no effect on any figure", Detail: fmt.Sprintf("%d runs of each, with the same random numbers", in.Now.Set.Replications),
		})
	}
	if len(better) > 0 {
		c.Findings = append(c.Findings, Finding{Weight: Told, Words: "better: " + strings.Join(better, "; ")})
	}
	if compared.Gate.Verdict == compare.GateNoData {
		c.Findings = append(c.Findings, Finding{Weight: Unclear, Words: "too few runs to compare the figures with the baseline's"})
	}
	return nil
}

// nines is how many nines fewer are no change to speak of.
const nines = 0.1

// negligible reports whether a share of records that are kept has lost less than that.
func negligible(r *compare.Row) bool {
	if !strings.HasPrefix(r.Metric, "durability.") {
		return false
	}
	return math.Log10(1-float64(r.B.Value))-math.Log10(1-float64(r.A.Value)) < nines // −log10 of the share that is lost
}
