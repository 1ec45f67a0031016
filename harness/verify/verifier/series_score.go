package verifier

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/harness/suite"
	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/format"
)

// Score adds each scenario to v and summarizes the misses. load reads the scenario at a path and makes
// its saved measurement available to v. A scenario without a measurement, or whose simulation fails,
// is listed as not compared.
func (x *Series) Score(
	ctx context.Context,
	v *Verifier,
	load func(path string) (*scenario.Spec, error),
) (*verify.Series, error) {
	summary := &verify.Series{
		Seed:          x.Seed,
		ScenarioCount: len(x.scenarios),
		Misses:        []verify.Miss{},
		Discarded:     []verify.DiscardedRun{},
		NotCompared:   []verify.ScenarioProblem{},
	}
	lossRuns := make([][]verify.LossRun, len(x.scenarios))
	for i, c := range x.scenarios {
		summary.Discarded = append(summary.Discarded, c.discarded...)
		x.LogProgress("%s: predicting scenario %d of %d", c.name, i+1, len(x.scenarios))
		err := bug.Catch(func() error {
			spec, err := load(c.scenarioPath())
			if err != nil {
				return err
			}
			if err := v.Add(ctx, spec); err != nil {
				return err
			}

			in := &v.inputs[len(v.inputs)-1]
			switch x.Suite {
			case suite.Losses:
				previous := lossRuns[max(0, i-1)] // A control follows its sequence.
				lossRuns[i] = verify.NewLossRuns(spec, in, c.isControl, previous)
			case suite.Loaded:
				answer, err := v.defaultAnswer(ctx, spec, suite.HasCoarseWindows(i+1))
				if err != nil {
					return err
				}
				summary.Loaded = append(summary.Loaded, verify.NewLoadedRuns(spec, in, answer)...)
			case suite.Generated:
			}
			return nil
		})
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case errors.Is(err, fs.ErrNotExist):
			summary.NotCompared = append(summary.NotCompared, verify.ScenarioProblem{
				Scenario: c.name, Reason: "no repetition was measured",
			})
		case err != nil:
			summary.NotCompared = append(summary.NotCompared, verify.ScenarioProblem{
				Scenario: c.name, Reason: cmp.Or(err.Error(), "the scenario is invalid"),
			})
		}
	}
	if len(v.inputs) == 0 {
		first := summary.NotCompared[0]
		return nil, fmt.Errorf("none of the scenarios in %s could be compared; %s: %s",
			x.Dir, first.Scenario, first.Reason)
	}
	summary.Losses = slices.Concat(lossRuns...)
	if x.Suite == suite.Loaded { // Its few simulated runs give no intervals.
		summary.ListFlawedRuns(v.inputs)
	} else {
		summary.Score(v.inputs)
	}
	return summary, nil
}

// WriteMisses writes each scenario with a miss to dir, and removes those of an earlier score.
// command returns the command line that verifies the scenario at path, with further flags.
func (x *Series) WriteMisses(
	summary *verify.Series,
	dir string,
	command func(path string, flags ...string) string,
) error {
	count := 0
	for _, c := range x.scenarios {
		path := filepath.Join(dir, c.name+".yaml")
		misses := slices.DeleteFunc(slices.Clone(summary.Misses), func(m verify.Miss) bool {
			return m.Scenario != c.name
		})
		if len(misses) == 0 {
			if err := x.RemoveFile(path); err != nil {
				return err
			}
			continue
		}
		var w writer.Writer
		w.WithPrefix("# ", func() {
			w.Lines("Measure again:", "  "+command(path), "Compare the saved measurement:",
				"  "+command(path, "--measured", x.Dir),
				"Missed by kafkasim "+kafkasim.Version+":")
			for i := range misses {
				w.Lines("  " + misses[i].Describe())
			}
		})
		if err := x.writeText(path, w.String()+string(c.text)); err != nil {
			return err
		}
		count++
	}
	if count > 0 {
		x.LogProgress("wrote %s with misses to %s", format.Count(count, "scenario"), dir)
	}
	return nil
}
