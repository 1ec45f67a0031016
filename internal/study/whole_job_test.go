package study_test

import (
	"errors"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/clusters"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/survey"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/work"
)

// TestWholeJob takes generated clusters through the day, the year, the worst case, the fixes and the report.
func TestWholeJob(t *testing.T) {
	t.Parallel()
	s := survey.New(t, effort.Counts{Long: 2}) // A seed takes a minute or two. Odd ones are degenerate.
	for _, seed := range s.Seeds {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			t.Parallel()
			j := &job{T: t, survey: s, seed: seed, cluster: clusters.Generate(seed)}
			t.Log("\n", j.cluster)

			j.spec = j.parse()
			r, err := study.Run(t.Context(), j.spec, study.Options{})
			if err != nil {
				t.Fatal(err)
			}
			j.set = r.Set

			j.checkReports()
			j.checkVerdicts()
			j.checkWorstCase()
			j.checkRandomSequences()
			j.checkWorseClusterStillFails()
		})
	}
}

// A job is the answer for one generated cluster.
type job struct {
	*testing.T
	survey  *survey.Survey
	seed    int
	cluster *clusters.Cluster
	spec    *scenario.Spec
	set     *result.Set
}

func (j *job) parse(overrides ...string) *scenario.Spec {
	j.Helper()
	var options parse.Options
	for _, flag := range overrides {
		override, err := parse.OverrideFlag(flag)
		if err != nil {
			j.Fatal(err)
		}
		options.Overrides = append(options.Overrides, override)
	}

	spec, problems := parse.Scenario("generated.yaml", []byte(j.cluster.YAML), options)
	if len(problems) > 0 {
		j.Fatal(problems, overrides)
	}
	return spec
}

func (j *job) checkReports() {
	summary := checkAgreesWithItself(j.T, j.set)
	j.Log("\n", summary)

	var full strings.Builder
	if err := errors.Join(
		render.WriteTerminal(&full, j.set, render.TerminalOptions{ShowAllTables: true}),
		render.WriteMarkdown(&full, j.set),
		render.WriteHTML(io.Discard, j.set),
		j.set.WriteJSON(io.Discard),
	); err != nil {
		j.Error(err)
	}

	for _, broken := range []string{"NaN", "+Inf", "%!"} {
		if strings.Contains(summary+full.String(), broken) {
			j.Errorf("a report contains %s:\n%s", broken, &full)
		}
	}
	if j.set.Partial || j.set.HasWarning(diag.ExactUnfinished) {
		j.Errorf("a step has not finished: %v", j.set.Warnings)
	}
}

// checkVerdicts checks that an objective lacks a figure only if the cluster has nothing to measure.
func (j *job) checkVerdicts() {
	for i := range j.set.Objectives {
		o := &j.set.Objectives[i]
		isDecided := o.Verdict == pass || o.Verdict == fail
		j.survey.Count("an objective gets a pass or a fail", isDecided)
		if !isDecided {
			j.Logf("undecided: %s: %s: %s", o.Verdict, o.Expression, o.Words)
		}

		name, _ := result.SplitMetricName(o.Metric)
		hasNoSubject := name == metricname.LagTime && j.cluster.Has(clusters.NoConsumer)
		if (o.Verdict == result.NoData) != hasNoSubject || (!isDecided && o.Words == "") {
			j.Errorf("%s: %s (%s)", o.Expression, o.Verdict, o.Words)
		}
	}
}

// checkWorstCase checks that only a proof passes the objective that allows no loss.
func (j *job) checkWorstCase() {
	loss := j.set.MainWorstLoss()
	if loss == nil {
		j.Fatal("the worst case has no figure")
	}

	want := result.Inconclusive
	switch {
	case loss.Found > 0:
		want = fail
	case loss.Bound == 0:
		want = pass
	}
	if loss.Verdict != want || (loss.Found > 0 && loss.Cause == "") {
		j.Errorf("%s with %g found and a bound of %g, because %q", loss.Verdict, loss.Found, loss.Bound, loss.Cause)
	}

	if row, _ := loss.Case.LossOfTopic("{topic=t0}", loss.Measure); len(j.spec.Topics) == 1 && row != loss.Found {
		j.Errorf("the only topic loses %g, but the cluster %g", row, loss.Found)
	}

	// Losing every replica's disk loses the newest record, at least.
	if loss.Case.FewestReplicas <= loss.Case.Faults && loss.Verdict != fail {
		j.Errorf("%d faults lose nothing of %d replicas", loss.Case.Faults, loss.Case.FewestReplicas)
	}

	gap := ""
	if loss.Verdict == result.Inconclusive {
		gap = fmt.Sprintf("the bound is %g", loss.Bound)
	}
	j.survey.Check(j, j.seed, "the worst case is decided", gap)
}

// checkWorseClusterStillFails checks that a change for the worse turns no failure into a pass.
func (j *job) checkWorseClusterStillFails() {
	worse := *j
	var change string
	worse.cluster, change = j.cluster.Worsened(j.seed)
	if worse.cluster.YAML == j.cluster.YAML {
		j.Fatal(change, "does not change the file")
	}

	var failed []string
	for i := range j.set.Objectives {
		if o := &j.set.Objectives[i]; o.Verdict == fail {
			failed = append(failed, strconv.Quote(o.Expression))
		}
	}
	if len(failed) == 0 {
		return
	}

	r, err := study.Judge(j.Context(), worse.parse("objectives=["+strings.Join(failed, ", ")+"]"), study.Options{})
	if err != nil {
		j.Fatal(change, err)
	}
	gap := ""
	for i := range r.Set.Objectives {
		if o := &r.Set.Objectives[i]; o.Verdict == pass {
			gap += o.Expression + " passes with " + change + "; "
		}
	}
	j.survey.Check(j, j.seed, "a change for the worse turns no failure into a pass", gap)
}

// checkRandomSequences compares the worst case with random faults within its limits.
func (j *job) checkRandomSequences() {
	worst := &j.set.WorstCases[j.cluster.WorstFaults-1]
	random, faults := j.worstOfRandomSequences()

	for m := range result.LossMeasureCount {
		loss := worst.Loss(m)
		if loss.Bound.Known() && !(max(loss.Found, random[m]) <= float64(loss.Bound)) {
			j.Errorf("%s exceeds its bound of %g: %g by %q, or %g by %s",
				m, loss.Bound, loss.Found, loss.Story, random[m], faults[m])
		}

		gap := ""
		if noise := 3 * math.Sqrt(random[m]); random[m]-noise > 1.25*loss.Found { // that of a Poisson count
			gap = fmt.Sprintf("%.0f by %q, but %.0f by %s", loss.Found, loss.Story, random[m], faults[m])
		}
		j.survey.Check(j, j.seed, "no random sequence is worse by a quarter in "+m.Metric(), gap)
	}
}

// worstOfRandomSequences returns the largest losses of as many sequences as fit into a budget, and their faults.
func (j *job) worstOfRandomSequences() (losses [result.LossMeasureCount]float64, faults [result.LossMeasureCount]string) {
	const maxSequences, budget = 100, 3 * work.PerCPUSecond
	b := builder.New(uint64(j.seed), "clusters", "faults")
	options := models.Options{Workers: 1, Cache: new(models.Cache)}

	var meter work.Meter
	var spent work.Units
	for tried := 0; tried < maxSequences && spent < budget; tried++ {
		overrides := j.cluster.Nodes.DrawSequence(b, j.cluster.WorstFaults, j.cluster.LongestFault)
		set, err := models.Rerun(j.Context(), j.parse(append(overrides, j.cluster.AtPeak...)...), options, 0)
		if err != nil {
			j.Fatal(err, overrides)
		}
		spent += meter.Add(set.Work)

		for m := range result.LossMeasureCount {
			if loss := clusters.LossOf(j.spec, set, m); loss > losses[m] {
				losses[m] = loss
				faults[m] = overrides[0]
			}
		}
	}
	return losses, faults
}
