package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

func TestFailedStepKeepsTheOtherVerdicts(t *testing.T) {
	t.Parallel()
	const objectives = `objectives: [records.lost.acked > 5, "durability.stored.nines{period=year} >= 2"]`
	file := filepath.Join(writeScenario(t, nil, tinyCheckedScenario+objectives), generatedScenarioFile)
	baseline := file + ".baseline"
	failedVerdict := regexp.MustCompile(`(?is)fail.*records.lost.acked > 5|records.lost.acked > 5.*fail`)

	for name, fail := range map[string]func() error{
		"error": func() error { return errors.New("the year broke") },
		"panic": func() error { panic("the year broke") },
	} {
		simulate := func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
			if o.Plane == modelname.Yearly {
				return nil, fail()
			}
			return models.Simulate(ctx, spec, o)
		}

		for _, args := range [][]string{
			{"run", file},
			{"compare", file, "--set-b", "topics.t.partitions=2", "--runs", "2"},
			{"check", file, "--baseline", baseline, "--update-baseline"},
		} {
			got := executeProgram(program{simulate: simulate}, args...)
			hasError := got.exitCode == exitRuntimeError && strings.Contains(got.stderr, "the year broke")
			if !hasError || !failedVerdict.MatchString(got.stdout) {
				t.Errorf("%s, %s: %+v", args[0], name, got)
			}
		}
	}

	if _, err := os.Stat(baseline); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("an incomplete check has written the baseline: %v", err)
	}
}

func TestInterruptDuringYearKeepsCompleteResult(t *testing.T) {
	simulate := func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		if o.Plane != modelname.Yearly {
			return models.Simulate(ctx, spec, o)
		}
		sendInterrupt(t)
		<-ctx.Done()
		return nil, ctx.Err()
	}
	chdirToTempDirWith(t, map[string]string{
		"s.yaml":      tinyCheckedScenario + `objectives: ["durability.stored.nines{period=year} >= 2"]`,
		"result.json": "whole",
	})

	got := executeCommand(simulate, "run", "s.yaml", "--json", "result.json")
	if got.exitCode != exitInterrupted || mustReadFile(t, "result.json") != "whole" {
		t.Errorf("the complete result was replaced, or the exit code is wrong: %+v", got)
	}
	if _, err := result.Read(strings.NewReader(mustReadFile(t, "result.partial.json"))); err != nil {
		t.Error(err)
	}
}
