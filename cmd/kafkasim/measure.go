package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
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
	progressLog        io.Writer // receives progress messages, one line for each stage of the measurement
	engineLog          io.Writer // receives container engine messages; nil means use progressLog
}

// measureOptions holds the flags of `kafkasim measure`.
type measureOptions struct {
	overrides   []string
	seed        uint64
	repetitions int
	image       string
	jsonPath    string
	report      reportFlag
	artifactDir string
	quiet       bool
}

func (s *session) measureCommand() *cobra.Command {
	var o measureOptions
	cmd := &cobra.Command{
		Use:   "measure FILE|NAME",
		Short: "Run a scenario on real Kafka in containers",
		Long: "Run a scenario on real Kafka: a cluster in containers on this machine, the scenario's clients\n" +
			"on franz-go or Kafka's own library, its faults. Every record is accounted for by its own id; the\n" +
			"result has the same metrics as that of `kafkasim run`.\n\n" +
			"It needs a Docker engine, some 3 GiB of free memory, and Kafka's image or one built by\n" +
			"`make kafka-image`, which Java clients and faults of the network need; a network_delay also needs\n" +
			"Linux and root. Nothing is left behind. A repetition takes the scenario's duration and about a\n" +
			"minute more.",
		Example: "  kafkasim measure leader-kill-acks-all --repetitions 3 --json measured.json",
		Args:    argCountBetween(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("seed") {
				o.overrides = append(o.overrides, "seed="+strconv.FormatUint(o.seed, 10))
			}
			return s.measureScenario(cmd.Context(), args[0], o)
		},
	}
	addOverrideFlag(cmd, &o.overrides)
	flags := cmd.Flags()
	flags.Uint64Var(&o.seed, "seed", 0, "the seed of arrivals and keys, a `NUMBER`, instead of the scenario's")
	flags.IntVar(&o.repetitions, "repetitions", 3, "how often it is run, a `NUMBER`")
	flags.StringVar(&o.image, "image", "", "the `IMAGE` to run Kafka from, instead of kafkasim/kafka or apache/kafka")
	flags.StringVar(&o.jsonPath, "json", "", "write the result as JSON to `FILE`, or to stdout if that is -")
	o.report.addFlags(cmd)
	flags.StringVar(&o.artifactDir, "keep", "", "keep journals, metadata logs and the brokers' and controllers' logs in `DIRECTORY`")
	flags.BoolVar(&o.quiet, "quiet", false, "print the result and errors, and no progress")
	s.addFullOutputFlag(cmd)
	return cmd
}

// measureScenario runs one scenario on real Kafka and reports the result in the same formats as
// `kafkasim run`.
func (s *session) measureScenario(ctx context.Context, name string, o measureOptions) error {
	if o.repetitions < 1 {
		return usageError(fmt.Errorf("--repetitions %d: at least 1 is needed", o.repetitions))
	}
	specs, err := s.readScenariosForRealKafka([]string{name}, o.overrides)
	if err != nil {
		return err
	}
	spec := specs[0]
	file, err := s.files.createOutput(o.jsonPath)
	if err != nil {
		return err
	}
	if err := o.report.createFile(s); err != nil {
		return err
	}
	kafka := realKafkaOptions{image: o.image, repetitions: o.repetitions, seed: spec.Seed, artifactDir: o.artifactDir, progressLog: s.stderr}
	if o.quiet {
		kafka.progressLog = io.Discard
	}
	set, runError := s.measureOnRealKafka(ctx, spec, kafka)
	interrupted := ctx.Err() != nil && errors.Is(runError, ctx.Err())
	if set == nil || set.Replications == 0 {
		if interrupted {
			return &exitError{exitInterrupted, fmt.Errorf("%s: interrupted before the first repetition was done", spec.Name)}
		}
		return runError
	}
	objectives.Evaluate(set, spec)
	s.files.setResultPartial(set.Partial)
	err = errors.Join(s.writeResult(set, o.jsonPath, file), o.report.write(s, o.quiet, resultHTMLWriteFunc(set)))
	switch {
	case err != nil:
		return errors.Join(runError, err)
	case interrupted:
		return &exitError{exitInterrupted, fmt.Errorf("%s: interrupted after %d of %d repetitions; the result covers only the finished ones", spec.Name, set.Replications, o.repetitions)}
	case runError != nil:
		return runError
	}
	return silentExitError(objectives.ExitCode(set.Objectives))
}
