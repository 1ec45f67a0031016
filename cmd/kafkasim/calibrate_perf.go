package main

import (
	"context"
	"fmt"
	"io"

	"github.com/kafkasim/kafkasim/harness/perftest"
)

// calibrateFromPerfTest fits the hardware of a scenario to the output of kafka-producer-perf-test.
func (s *session) calibrateFromPerfTest(ctx context.Context, o *calibrateFlags, isFlagSet func(string) bool) error {
	if o.perfTestPath == "" || o.scenarioPath == "" {
		return usageErrorf("--perf-test and --cluster need each other, as in --perf-test perf.txt --cluster prod.yaml")
	}
	for _, flag := range []string{"plot", "json", "from", "base", "repetitions", "image", "keep", "seed"} {
		if isFlagSet(flag) {
			return usageErrorf("--%s cannot be combined with --perf-test; remove it", flag)
		}
	}
	specs, err := s.readScenarios([]string{o.scenarioPath}, nil)
	if err != nil {
		return err
	}
	text, err := s.readInput(o.perfTestPath, maxInputBytes)
	if err != nil {
		return fmt.Errorf("cannot read the test's output: %w", err)
	}
	summary, err := perftest.ParseSummary(text)
	if err != nil {
		return &exitError{exitInvalidInput, fmt.Errorf("%s: %w", o.perfTestPath, err)}
	}
	if err := s.files.reserveOutputs(o.profilePath); err != nil {
		return err
	}
	fit, err := perftest.Fit(ctx, specs[0], summary)
	if err != nil {
		return &exitError{exitInvalidInput, err}
	}
	if err := s.writeFile(o.profilePath, fit.WriteProfile); err != nil || o.profilePath == "-" {
		return err
	}
	next := "To use the profile, add --set cluster.hardware=" + o.profilePath
	if o.profilePath == "" {
		next = "Add --out FILE to save the profile."
	}
	_, err = io.WriteString(s.stdout, fit.Describe()+"\n"+next+"\n")
	return err
}
