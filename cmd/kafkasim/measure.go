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

// A measurer runs a scenario on real Kafka, as measureKafka does.
type measurer func(ctx context.Context, spec *scenario.Spec, o kafkaOptions) (*result.Set, error)

// kafkaOptions are what every command takes that runs real Kafka.
type kafkaOptions struct {
	image       string // "" for the usual one
	repetitions int
	again       int // in place of disturbed ones
	seed        uint64
	java        bool      // a calibration looks at Java clients too, where the image has them
	keep        string    // directory for raw observations, or ""
	log         io.Writer // a line for each step
	engine      io.Writer // what is said of the container engine; nil: log
}

// measureOptions are the flags of `kafkasim measure`.
type measureOptions struct {
	set         []string
	seed        uint64
	repetitions int
	image       string
	json        string
	page        pageFlag
	keep        string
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
		Args:    arguments(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("seed") {
				o.set = append(o.set, "seed="+strconv.FormatUint(o.seed, 10))
			}
			return s.measureScenario(cmd.Context(), args[0], o)
		},
	}
	setFlag(cmd, &o.set)
	flags := cmd.Flags()
	flags.Uint64Var(&o.seed, "seed", 0, "the seed of arrivals and keys, a `NUMBER`, instead of the scenario's")
	flags.IntVar(&o.repetitions, "repetitions", 3, "how often it is run, a `NUMBER`")
	flags.StringVar(&o.image, "image", "", "the `IMAGE` to run Kafka from, instead of kafkasim/kafka or apache/kafka")
	flags.StringVar(&o.json, "json", "", "write the result as JSON to `FILE`, or to stdout if that is -")
	o.page.add(cmd)
	flags.StringVar(&o.keep, "keep", "", "keep journals, metadata logs and the brokers' and controllers' logs in `DIRECTORY`")
	flags.BoolVar(&o.quiet, "quiet", false, "print the result and errors, and no progress")
	s.fullFlag(cmd)
	return cmd
}

// measureScenario measures one and reports it as `run` does.
func (s *session) measureScenario(ctx context.Context, name string, o measureOptions) error {
	if o.repetitions < 1 {
		return usage(fmt.Errorf("--repetitions %d: at least 1 is needed", o.repetitions))
	}
	specs, err := s.readScenarios([]string{name}, o.set)
	if err != nil {
		return err
	}
	spec := specs[0]
	file, err := s.files.create(o.json)
	if err != nil {
		return err
	}
	if err := o.page.claim(s); err != nil {
		return err
	}
	kafka := kafkaOptions{image: o.image, repetitions: o.repetitions, seed: spec.Seed, keep: o.keep, log: s.stderr}
	if o.quiet {
		kafka.log = io.Discard
	}
	set, runError := s.measure(ctx, spec, kafka)
	interrupted := ctx.Err() != nil && errors.Is(runError, ctx.Err())
	if set == nil || set.Replications == 0 {
		if interrupted {
			return &codedError{exitInterrupted, fmt.Errorf("%s: interrupted before the first repetition was done", spec.Name)}
		}
		return runError
	}
	objectives.Judge(set, spec)
	s.files.partial(set.Partial)
	err = errors.Join(s.report(set, o.json, file), o.page.write(s, o.quiet, htmlOf(set)))
	switch {
	case err != nil:
		return errors.Join(runError, err)
	case interrupted:
		return &codedError{exitInterrupted, fmt.Errorf("%s: interrupted; the result is of %d of %d repetitions", spec.Name, set.Replications, o.repetitions)}
	case runError != nil:
		return runError
	}
	return ended(objectives.ExitCode(set.Objectives))
}
