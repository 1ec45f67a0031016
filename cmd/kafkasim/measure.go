package main

import (
	"context"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A measureKafkaFunc runs a scenario on real Kafka. The production implementation is measureKafka.
type measureKafkaFunc func(ctx context.Context, spec *scenario.Spec, o realKafkaOptions) (*result.Set, error)

// realKafkaOptions holds the options shared by all commands that run real Kafka.
type realKafkaOptions struct {
	image              string // container image to run Kafka from; "" for the default
	repetitions        int
	maxRetries         int // how many repetitions may be rerun because of outside interference on the host
	seed               uint64
	includeJavaClients bool      // whether a calibration also measures Java clients, if the container image has them
	artifactDir        string    // directory for raw observations; "" to discard them
	progressLog        io.Writer // receives notes, unless --quiet is set
	imageWarningLog    io.Writer // receives image fallback warnings, even with --quiet

	progress       *progressDisplay // not yet started
	laterScenarios []*scenario.Spec // those that follow a calibration; their requirements are checked before it

	// These fields resume and save a series; see measure.Options.
	firstRepetition int
	onRepetition    func(result.Header, result.Replication) error
	onDisturbance   func(diag.Warning) error
}

// A testbedError prevents every measurement, as a stopped container engine does.
type testbedError struct{ error }

func (e testbedError) Unwrap() error { return e.error }

type measureOptions struct {
	overrides   []string
	repetitions int
	image       string
	formats     formatPaths
	report      reportFlag
	artifactDir string
	quiet       bool
}

func (s *session) measureCommand() *cobra.Command {
	var o measureOptions
	cmd := &cobra.Command{
		Use:   "measure FILE|NAME",
		Short: "Run a scenario on real Kafka in containers",
		Long: "Run a scenario on a real Kafka cluster in containers on this machine, with the scenario's faults " +
			"and with its real client libraries. Every record is tracked by its own ID. The result has the same " +
			"metrics as that of `kafkasim run`.\n\n" +
			"You need Docker and about 3 GiB of free memory. The images of Kafka and the clients are built on " +
			"first use, which takes a few minutes. A network_delay fault also needs Linux and root.\n\n" +
			"Each repetition takes the scenario's duration plus about a minute. All containers are removed " +
			"afterwards.",
		Example: "  kafkasim measure leader-kill-acks-all --repetitions 3 --json measured.json",
		Args:    argCountBetween(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.overrides = appendSeedOverride(cmd, o.overrides)
			return s.measureScenario(cmd.Context(), args[0], o)
		},
	}
	addOverrideFlag(cmd, &o.overrides)
	flags := cmd.Flags()
	flags.Uint64("seed", 0,
		"use `N` as the random seed for arrivals and keys instead of the scenario's seed")
	flags.IntVar(&o.repetitions, "repetitions", 3, "run the scenario `N` times")
	flags.StringVar(&o.image, "image", "", "run Kafka from `IMAGE` instead of kafkasim/kafka or apache/kafka")
	o.formats.addFlags(cmd, "the result")
	o.report.addFlags(cmd)
	flags.StringVar(&o.artifactDir, "keep", "",
		"save the logs of Kafka and, for up to a million records, the client journals in `DIR`")
	flags.BoolVar(&o.quiet, "quiet", false, "hide progress messages")
	s.addFullOutputFlag(cmd)
	return cmd
}

// measureScenario runs one scenario on real Kafka and reports the result in the same formats as
// `kafkasim run`.
func (s *session) measureScenario(ctx context.Context, name string, o measureOptions) error {
	if o.repetitions < 1 {
		return usageErrorf("--repetitions %d is out of range; use 1 or more", o.repetitions)
	}
	specs, err := s.readScenariosForRealKafka([]string{name}, o.overrides)
	if err != nil {
		return err
	}
	spec := specs[0]
	if err := s.reserveOutputs(o.formats, o.report); err != nil {
		return err
	}
	kafka := realKafkaOptions{
		image: o.image, repetitions: o.repetitions, seed: spec.Seed, artifactDir: o.artifactDir,
		progressLog: s.progressLog(o.quiet), imageWarningLog: s.stderr, progress: s.newProgressDisplay(spec, o.quiet),
	}
	s.interruptPolicy.Store(awaitCleanup)
	set, runError := s.measureOnRealKafka(ctx, spec, kafka)
	interrupted := ctx.Err() != nil && errors.Is(runError, ctx.Err())
	if set == nil || set.Replications == 0 {
		if interrupted {
			return interruptedErrorf("%s: interrupted before the first repetition finished", spec.Name)
		}
		return runError
	}
	objectives.Evaluate(set, spec)
	s.files.setResultPartial(set.Partial)
	err = errors.Join(s.writeResult(set, o.formats), o.report.write(s, o.quiet, resultHTMLWriteFunc(set)))
	switch {
	case err != nil:
		return errors.Join(runError, err)
	case interrupted:
		return interruptedErrorf("%s: interrupted after %d of %d repetitions; the result covers only the finished ones",
			spec.Name, set.Replications, o.repetitions)
	case runError != nil:
		return runError
	}
	return silentExitError(objectives.ExitCode(set.Objectives))
}
