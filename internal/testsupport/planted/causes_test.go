package planted

import (
	"cmp"
	"flag"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/survey"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/reports/explain"
)

var scenarioDir = flag.String("planted.save", "", "folder in which TestPlantedBottlenecks saves its scenarios")

const (
	sumTolerance   = 0.05 // of a wait's figure
	shareTolerance = 0.15 // between the two models' shares of a reason
	// otherSeedOffset separates the seeds with which fixes are checked from those with which they were found.
	otherSeedOffset = 1_000_000
	bothModels      = "both"
)

// These are the properties that each scenario should have.
const (
	sharesAgree       = "the shares agree"
	bottleneckIsCause = "the bottleneck is the cause"
	fixMeetsObjective = "the first fix meets the objective"
)

// These properties are only counted.
const (
	faultsAreTested         = "the faults are tested"
	plantedFaultIsBlamed    = "the planted fault is blamed"
	firstStepMeetsObjective = "the first step meets the objective"
)

// TestPlantedBottlenecks runs scenarios with a known cause in both models, and checks their waits, causes and
// fixes. With -v, it prints the rates and one line for each miss.
func TestPlantedBottlenecks(t *testing.T) {
	t.Parallel()
	// A gap is named after the kind of its bottleneck.
	all := survey.New(t, effort.Counts{Quick: 1, Long: KindCount() - 1})
	for _, seed := range all.Seeds {
		s := Generate(seed)
		t.Run(fmt.Sprint(seed, "-", s.Kind), func(t *testing.T) {
			t.Parallel()
			c := &trial{t: t, survey: all, Scenario: &s, seed: seed, file: saveScenario(t, &s, seed)}
			var waits []wait.Parts
			for _, c.model = range modelsFor(&s) {
				set := c.run(kafkasim.Options{SkipReplay: true})
				c.checkSums(set)
				parts := c.explainedParts(set)
				c.checkCause(set, parts)
				c.checkFix(set)
				waits = append(waits, parts)
			}
			c.model = bothModels // name: a row of the survey
			if len(waits) == 2 {
				c.checkShares(waits[0], waits[1])
			}
		})
	}
}

func saveScenario(t *testing.T, s *Scenario, seed int) (file string) {
	t.Helper()
	dir := *scenarioDir
	if dir == "" {
		dir = t.TempDir()
	}
	file = filepath.Join(dir, fmt.Sprintf("planted-%d.yaml", seed))
	if err := os.WriteFile(file, []byte(s.YAML), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// A trial checks one scenario in one model at a time.
type trial struct {
	*Scenario
	t           *testing.T
	survey      *survey.Survey
	seed        int
	file, model string
}

func (c *trial) run(o kafkasim.Options, overrides ...string) *result.Set {
	spec, err := kafkasim.Load(c.file, overrides...)
	if err != nil {
		c.t.Fatal(err)
	}
	o.Plane = c.model
	set, err := kafkasim.Run(c.t.Context(), spec, o)
	if err != nil {
		c.t.Fatal(err)
	}
	return set
}

// check adds an outcome to the survey, and logs the details of a miss.
func (c *trial) check(property string, holds bool, details string) {
	c.t.Helper()
	gap := ""
	if !holds {
		gap = c.Kind
		c.t.Log(details)
	}
	c.survey.Check(c.t, c.seed, c.model+": "+property, gap)
}

func (c *trial) count(property string, holds bool) { c.survey.Count(c.model+": "+property, holds) }

// checkSums compares the parts of each wait with its own figure, and with the metric of its run.
func (c *trial) checkSums(set *result.Set) {
	var wrong []string
	for i := range set.Waits {
		w := &set.Waits[i]
		metric := rerun.MeasureOf(w.Metric, w.Statistic).InOrZero(rerun.Run{Set: set, Index: w.Run - 1})
		addsUpTo := func(figure float64) bool { return math.Abs(w.Parts.Total()-figure) <= sumTolerance*figure }
		if !addsUpTo(w.Seconds) || !addsUpTo(metric) {
			wrong = append(wrong, fmt.Sprintf("%s is %.4g s, its wait %.4g s and its parts %.4g s",
				w.Metric, metric, w.Seconds, w.Parts.Total()))
		}
	}
	if len(set.Waits) == 0 || wrong != nil {
		c.t.Errorf("%s model: the parts of %d waits do not add up: %v", c.model, len(set.Waits), wrong)
	}
}

// explainedParts returns the parts of the subject's wait, or of the wait that led to its loss. It may return nil.
func (c *trial) explainedParts(set *result.Set) wait.Parts {
	if i := slices.IndexFunc(set.Waits, func(w wait.Wait) bool { return w.Metric == c.Subject }); i >= 0 {
		return set.Waits[i].Parts
	}
	if loss, _ := explain.SubjectOf(mustParse(c.t, c.YAML), set, c.Subject); c.Way != way.None && loss.Wait != nil {
		return loss.Wait.Parts
	}
	return nil
}

func (c *trial) checkCause(set *result.Set, parts wait.Parts) {
	cause := set.Cause
	o := &set.Objectives[0]
	if cause == nil {
		cause = &result.Cause{}
	}
	isPlanted := cause.Kind == cmp.Or(c.Way.String(), string(c.Reason)) && strings.Contains(cause.Why, c.Mentions) &&
		len(parts) > 0 && parts.ByReason()[0].Reason == c.Reason
	c.check(bottleneckIsCause, o.IsMissed() && isPlanted && cause.Subject == c.Subject,
		fmt.Sprintf("%s is %.4g (%s), and the cause is %q for %q: %s",
			o.Expression, o.Observed, o.Verdict, cause.Kind, cause.Subject, cause.Why))
	if slices.Contains(cause.Faults, c.HarmlessFault) {
		c.t.Errorf("%s model: faults %v are blamed, but fault %d is harmless", c.model, cause.Faults, c.HarmlessFault)
	}
	c.count(faultsAreTested, cause.Faults != nil)
	if c.PlantedFault > 0 {
		c.count(plantedFaultIsBlamed, slices.Contains(cause.Faults, c.PlantedFault))
	}
}

func (c *trial) checkFix(set *result.Set) {
	holds := false
	details := "there is no fix"
	steps := stepsOfFirstFix(set.Cause)
	if len(steps) > 0 {
		holds, details = c.meetsObjectiveWith(&steps[len(steps)-1])
	}
	c.check(fixMeetsObjective, holds, details)
	if len(steps) > 1 {
		holds, _ = c.meetsObjectiveWith(&steps[0])
	}
	c.count(firstStepMeetsObjective, holds)
}

// stepsOfFirstFix returns the first fix and the steps that build on it. Each includes the flags of those before it.
func stepsOfFirstFix(cause *result.Cause) []result.Fix {
	if cause == nil || len(cause.Cures) == 0 {
		return nil
	}
	n := 1
	for n < len(cause.Cures) && cause.Cures[n].StepNumber == n+1 {
		n++
	}
	return cause.Cures[:n]
}

// meetsObjectiveWith runs the scenario with a fix's flags and another seed. It compares the observed figure with the
// limit, because the scenarios have too few runs for the verdict "pass".
func (c *trial) meetsObjectiveWith(fix *result.Fix) (holds bool, details string) {
	overrides := append(slices.Clone(fix.Overrides), fmt.Sprint("seed=", c.seed+otherSeedOffset))
	o := &c.run(kafkasim.Options{SkipCause: true}, overrides...).Objectives[0]
	holds = o.Observed < o.Limit && !o.IsMissed()
	return holds, fmt.Sprintf("%s is %.4g with %v", o.Expression, o.Observed, fix.Overrides)
}

func (c *trial) checkShares(batch, flow wait.Parts) {
	shareIn := func(parts wait.Parts, reason wait.Reason) float64 { return parts.Of(reason) / parts.Total() }
	var different []string
	for _, reason := range wait.Reasons {
		if a, b := shareIn(batch, reason), shareIn(flow, reason); !(math.Abs(a-b) <= shareTolerance) {
			different = append(different, fmt.Sprintf("%s %.0f %% and %.0f %%", reason, 100*a, 100*b))
		}
	}
	c.check(sharesAgree, different == nil, fmt.Sprintf("the batch and flow models have %q", different))
}
