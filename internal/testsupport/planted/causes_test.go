package planted

import (
	"flag"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/rerun"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

var (
	firstSeed   = flag.Int("planted.from", 0, "first seed of TestPlantedBottlenecks")
	seedCount   = flag.Int("planted.count", 0, "number of scenarios in TestPlantedBottlenecks; 0 follows the test mode")
	scenarioDir = flag.String("planted.save", "", "folder in which TestPlantedBottlenecks saves its scenarios")
)

const (
	sumTolerance   = 0.05 // of a wait's figure
	shareTolerance = 0.15 // between the two models' shares of a reason
	// otherSeedOffset separates the seeds with which fixes are checked from those with which they were found.
	otherSeedOffset = 1_000_000
	bothModels      = "both"
)

// A check is a property that a percentage of the scenarios must have in each model. With 0, it is only counted.
type check struct {
	name            string
	requiredPercent int
}

type checkID int

const (
	partsAddUp checkID = iota
	sharesAgree
	bottleneckIsCause
	harmlessFaultIsNotBlamed
	faultsAreTested
	plantedFaultIsBlamed
	fixMeetsObjective
	firstStepMeetsObjective
)

func checks() []check {
	return []check{
		partsAddUp:               {"the parts add up", 100},
		sharesAgree:              {"the shares agree", 100},
		bottleneckIsCause:        {"the bottleneck is the cause", 95},
		harmlessFaultIsNotBlamed: {"the harmless fault is not blamed", 100},
		faultsAreTested:          {"the faults are tested", 0},
		plantedFaultIsBlamed:     {"the planted fault is blamed", 0},
		fixMeetsObjective:        {"the first fix meets the objective", 90},
		firstStepMeetsObjective:  {"its first step meets the objective", 0},
	}
}

// TestPlantedBottlenecks runs scenarios with a known cause in both models, and checks their waits, causes and
// fixes. With -v, it prints the tallies and one line for each miss.
func TestPlantedBottlenecks(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	all := &tally{outcomes: map[tallyKey][]bool{}}
	t.Cleanup(func() { all.report(t) }) // This runs after the parallel subtests.
	for _, seed := range selectedSeeds() {
		s := Generate(seed)
		t.Run(fmt.Sprint(seed, "-", s.Kind), func(t *testing.T) {
			t.Parallel()
			c := &trial{t: t, tally: all, Scenario: &s, seed: seed, file: saveScenario(t, &s, seed)}
			var sets []*result.Set
			for _, c.model = range modelsFor(&s) {
				set := c.run(kafkasim.Options{SkipReplay: true})
				c.checkSums(set)
				c.checkCause(set)
				c.checkFix(set)
				sets = append(sets, set)
			}
			c.model = bothModels // name: a row of the tally
			if len(sets) == 2 {
				c.checkShares(sets[0], sets[1])
			}
		})
	}
}

// selectedSeeds returns the seeds that the flags select, 300 in make long, and otherwise a sample of cheap kinds.
func selectedSeeds() (seeds []int) {
	count := *seedCount
	if count == 0 {
		count = effort.ByTestMode(0, 0, 300)
	}
	for i := range count {
		seeds = append(seeds, *firstSeed+i)
	}
	sample := []string{"producer-quota", "single-replica", "crashed-member", "poll-exceeds-limit"}
	for seed := *firstSeed; count == 0 && seed < *firstSeed+KindCount(); seed++ {
		if slices.Contains(sample, Generate(seed).Kind) {
			seeds = append(seeds, seed)
		}
	}
	return seeds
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
	tally       *tally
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

// count adds an outcome to the tally, and logs the details of a miss.
func (c *trial) count(id checkID, holds bool, details string) {
	c.t.Helper()
	c.tally.add(tallyKey{id, c.model}, holds)
	if !holds {
		c.t.Logf("miss: seed %d, %s, %s: expected that %s; %s", c.seed, c.Kind, c.model, checks()[id].name, details)
	}
}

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
	c.count(partsAddUp, len(set.Waits) > 0 && wrong == nil, fmt.Sprint(len(set.Waits), " waits ", wrong))
}

func (c *trial) checkCause(set *result.Set) {
	cause := set.Cause
	o := &set.Objectives[0]
	if cause == nil {
		cause = &result.Cause{}
	}
	c.count(bottleneckIsCause, o.IsMissed() && cause.Kind == string(c.Reason) && cause.Subject == c.Subject,
		fmt.Sprintf("%s is %.4g (%s), and the cause is %q for %q",
			o.Expression, o.Observed, o.Verdict, cause.Kind, cause.Subject))
	faults := fmt.Sprintf("the faults are %v, and fault %d is harmless", cause.Faults, c.HarmlessFault)
	c.count(harmlessFaultIsNotBlamed, !slices.Contains(cause.Faults, c.HarmlessFault), faults)
	c.count(faultsAreTested, cause.Faults != nil, faults)
	if c.PlantedFault > 0 {
		c.count(plantedFaultIsBlamed, slices.Contains(cause.Faults, c.PlantedFault), faults)
	}
}

func (c *trial) checkFix(set *result.Set) {
	holds := false
	details := "there is no fix"
	steps := stepsOfFirstFix(set.Cause)
	if len(steps) > 0 {
		holds, details = c.meetsObjectiveWith(&steps[len(steps)-1])
	}
	c.count(fixMeetsObjective, holds, details)
	if len(steps) > 1 {
		holds, details = c.meetsObjectiveWith(&steps[0])
	}
	c.count(firstStepMeetsObjective, holds, details)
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
	return o.Observed < o.Limit &&
		!o.IsMissed(), fmt.Sprintf("%s is %.4g with %v", o.Expression, o.Observed, fix.Overrides)
}

func (c *trial) checkShares(batch, flow *result.Set) {
	shareIn := func(set *result.Set, reason wait.Reason) float64 {
		i := slices.IndexFunc(set.Waits, func(w wait.Wait) bool { return w.Metric == c.Subject })
		if i < 0 {
			return math.NaN()
		}
		return set.Waits[i].Parts.Of(reason) / set.Waits[i].Parts.Total()
	}
	var different []string
	for _, reason := range wait.Reasons {
		if a, b := shareIn(batch, reason), shareIn(flow, reason); !(math.Abs(a-b) <= shareTolerance) {
			different = append(different, fmt.Sprintf("%s %.0f %% and %.0f %%", reason, 100*a, 100*b))
		}
	}
	c.count(sharesAgree, different == nil, fmt.Sprintf("the batch and flow models have %q", different))
}

type tallyKey struct {
	check checkID
	model string
}

// A tally collects the outcomes of all trials. It is safe for concurrent use.
type tally struct {
	mutex    sync.Mutex
	outcomes map[tallyKey][]bool
}

func (y *tally) add(key tallyKey, holds bool) {
	y.mutex.Lock()
	defer y.mutex.Unlock()
	y.outcomes[key] = append(y.outcomes[key], holds)
}

func (y *tally) report(t *testing.T) {
	t.Helper()
	for id, c := range checks() {
		for _, model := range []string{modelname.Batch, modelname.Flow, bothModels} {
			outcomes := y.outcomes[tallyKey{checkID(id), model}]
			total, held := len(outcomes), len(slices.DeleteFunc(outcomes, func(holds bool) bool { return !holds }))
			switch line := fmt.Sprintf("%s: %s in %d of %d scenarios", model, c.name, held, total); {
			case 100*held < c.requiredPercent*total:
				t.Errorf("%s, want %d %%", line, c.requiredPercent)
			case total > 0:
				t.Log(line)
			}
		}
	}
}
