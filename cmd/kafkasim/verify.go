package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/verify"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// verifyOptions are the flags of `kafkasim verify`.
type verifyOptions struct {
	set          []string
	suite        string // "short", "all", or "" for those that are named
	seed         uint64
	repetitions  int
	again        int
	replications int
	image        string
	hardware     string
	measured     string // directory that --keep wrote, or ""
	pooled       string // the coverage that everything together is judged by, in percent; "" judges single rows too
	json         string // file, "-" for stdout, or ""
	page         pageFlag
	plots        string // directory, or ""
	keep         string // directory, or ""
	quiet        bool
	parallel     int
}

// What a verification does unless told otherwise. Two repetitions are the least that
// there is a verdict for, and are over within five minutes. With 250 replications two
// repetitions beyond all of them have a P of 6e-5, small enough to fail among the 150
// rows that five scenarios have; with 160 it is 1.5e-4, enough among the 60 of one. 40
// draws of a profile are enough for an interval of 95 % even where its error is all that
// there is.
const (
	verifyRepetitions  = 2
	verifyReplications = 250
	aloneReplications  = 160 // of a scenario that is verified alone
	profileDraws       = 40
)

func (s *session) verifyCommand() *cobra.Command {
	var o verifyOptions
	cmd := &cobra.Command{
		Use:   "verify FILE|NAME...|--suite SUITE",
		Short: "Say how well real Kafka is predicted",
		Long: "Calibrate this machine, predict scenarios, run them on real Kafka in containers, and compare\n" +
			"what was measured with the prediction, metric by metric and all together.\n\n" +
			"It needs what `kafkasim measure --help` says, and a machine at rest. A scenario takes about five\n" +
			"minutes, two of them for the calibration.\n\n" +
			"Exit codes: 0 the predictions hold; 98 too little was measured to say; 99 a prediction missed;\n" +
			"104 a scenario is invalid or cannot be measured. A correct model exits with 99 in at most\n" +
			"1 of 20 runs.\n" +
			"A metric fails only for a value that lies outside of its interval by more than 1 % of the nearest\n" +
			"end; of a share, like availability, 1 % of the end or of what it lacks to 100 %, whichever is less.\n\n" +
			"With --measured DIR nothing runs: what `verify --keep DIR` measured before, or\n" +
			"`measure --json DIR/NAME/measured.json`, is predicted again, with the --set of then. A --set of now\n" +
			"changes the predictions only, which answers whether another setting would explain what was measured.",
		Example: "  kafkasim verify leader-crash-acks-1\n" +
			"  kafkasim verify mine.yaml other.yaml --hardware profile.yaml --plots plots\n" +
			"  kafkasim verify leader-kill-acks-all --measured kept \\\n" +
			"      --set cluster.config.broker.session.timeout.ms=6000",
		Args: arguments(0, math.MaxInt),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("seed") {
				o.set = append(o.set, "seed="+strconv.FormatUint(o.seed, 10))
			}
			names, err := o.names(args)
			if err != nil {
				return err
			}
			if !cmd.Flags().Changed("replications") {
				o.replications = verifyReplications
				if len(names) == 1 {
					o.replications = aloneReplications
				}
			}
			for _, name := range []string{"repetitions", "image"} {
				if o.measured != "" && cmd.Flags().Changed(name) {
					return usage(fmt.Errorf("--%s is for measuring, and --measured %s says that it was done before", name, o.measured))
				}
			}
			return s.verifyScenarios(cmd.Context(), names, &o)
		},
	}
	setFlag(cmd, &o.set)
	flags := cmd.Flags()
	flags.StringVar(&o.suite, "suite", "", "verify a suite instead of named scenarios: `short|java|all`, a few that stand for all of them, those with Java clients, or all")
	flags.IntVar(&o.repetitions, "repetitions", verifyRepetitions, "how often real Kafka runs each scenario, a `NUMBER`")
	flags.IntVar(&o.again, "repeat-disturbed", 2, "repeat at most a `NUMBER` of a scenario's repetitions that something else on the machine disturbed")
	flags.IntVar(&o.replications, "replications", 0, fmt.Sprintf("how many runs predict each scenario, a `NUMBER`; by default %d, or %d for one scenario alone", verifyReplications, aloneReplications))
	flags.Uint64Var(&o.seed, "seed", 0, "the seed, a `NUMBER`, instead of the scenario's")
	flags.StringVar(&o.image, "image", "", "the `IMAGE` to run Kafka from, instead of kafkasim/kafka or apache/kafka")
	flags.StringVar(&o.hardware, "hardware", "", "the calibrated profile of this machine, a `FILE`, instead of calibrating it now")
	flags.StringVar(&o.measured, "measured", "", "what was measured before, a `DIR` that --keep wrote, instead of measuring now")
	flags.StringVar(&o.pooled, "pooled", "", "judge only overall coverage: at least `PERCENT` of all measured values must lie in their intervals; by default 95")
	flags.Lookup("pooled").NoOptDefVal = "95"
	flags.StringVar(&o.json, "json", "", "write the verification as JSON to `FILE`, or to stdout if that is -")
	o.page.add(cmd)
	flags.StringVar(&o.plots, "plots", "", "draw predicted and measured over each other into `DIR`, as SVG and PNG")
	flags.StringVar(&o.keep, "keep", "", "keep the predicted and the measured results and the raw artefacts in `DIR`")
	flags.BoolVar(&o.quiet, "quiet", false, "print the result and errors, and no progress")
	flags.IntVar(&o.parallel, "parallel", runtime.GOMAXPROCS(0), "at most a `NUMBER` of runs at a time, fewer where memory is short; the result does not depend on it")
	return cmd
}

// names are the scenarios that are to be verified.
func (o *verifyOptions) names(args []string) ([]string, error) {
	switch {
	case o.suite != "" && len(args) > 0:
		return nil, usage(fmt.Errorf("--suite %s says which scenarios; give it or names", o.suite))
	case o.suite != "":
		if names := scenarios.Suites()[o.suite]; names != nil {
			return names, nil
		}
		return nil, usage(fmt.Errorf("--suite %s: there are short, java and all", o.suite))
	case len(args) == 0:
		return nil, usage(errors.New("missing argument; usage: kafkasim verify FILE|NAME...|--suite SUITE [flags]"))
	}
	return args, nil
}

// check refuses flags that make no sense, before anything is read.
func (o *verifyOptions) check() error {
	switch method := verify.Levels(); {
	case o.repetitions < 1:
		return usage(fmt.Errorf("--repetitions %d: at least 1 is needed, and %d for a verdict", o.repetitions, method.LeastRepetitions))
	case o.again < 0:
		return usage(fmt.Errorf("--repeat-disturbed %d: 0 repeats none", o.again))
	case o.replications < method.LeastSamples:
		return usage(fmt.Errorf("--runs %d: a prediction interval of 95 %% needs at least %d", o.replications, method.LeastSamples))
	case o.parallel < 1:
		return usage(fmt.Errorf("--parallel %d: at least 1 is needed", o.parallel))
	}
	_, err := o.gate()
	return err
}

// gate is the coverage that everything together is judged by, 0 where single rows are
// judged too.
func (o *verifyOptions) gate() (covered float64, err error) {
	if o.pooled == "" {
		return 0, nil
	}
	most := 100 * verify.Levels().Confidence
	percent, err := strconv.ParseFloat(o.pooled, 64)
	if err != nil || !(percent > 0 && percent <= most) {
		return 0, usage(fmt.Errorf("--pooled=%s: write a number of percent, above 0 and at most %g", o.pooled, most))
	}
	return percent / 100, nil
}

// verifyScenarios reads all of them, then calibrates, predicts and measures one
// after the other. Nothing runs while one of them is invalid or cannot be
// measured.
func (s *session) verifyScenarios(ctx context.Context, names []string, o *verifyOptions) error {
	if err := o.check(); err != nil {
		return err
	}
	specs, before, err := s.toVerify(names, o)
	if err != nil {
		return err
	}
	out, err := s.verifyOutput(o)
	if err != nil {
		return err
	}
	machine, err := s.calibrated(ctx, calibrateOptions{
		hardware: o.hardware, draws: profileDraws, seed: specs[0].Seed, parallel: o.parallel, image: o.image,
		java: slices.ContainsFunc(specs, func(s *scenario.Spec) bool { return s.Uses(scenario.Java) }),
		keep: below(o.keep, "calibration"), progress: func(stage string) { o.say(s, "calibration: %s", stage) },
	})
	if err != nil {
		return broken(ctx, fmt.Errorf("calibration: %w", err))
	}
	v := &verification{session: s, options: o, machine: machine, before: before}
	for _, spec := range specs {
		if err = v.add(ctx, spec); err != nil {
			break
		}
	}
	if len(v.inputs) == 0 {
		return broken(ctx, err)
	}
	code, reportError := v.report(out, len(specs))
	if err != nil || reportError != nil {
		return broken(ctx, errors.Join(err, reportError))
	}
	return ended(code)
}

// broken is err, or an interrupt if that is what it comes from.
func broken(ctx context.Context, err error) error {
	if ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		return &codedError{exitInterrupted, fmt.Errorf("interrupted; %w", err)}
	}
	return err
}

// below is a path in a directory, "" if there is no directory.
func below(dir, name string) string {
	if dir == "" {
		return ""
	}
	return filepath.Join(dir, name)
}

func (o *verifyOptions) say(s *session, format string, args ...any) {
	if !o.quiet {
		s.say(format, args...)
	}
}

// once returns an error if a scenario comes twice.
func once(specs []*scenario.Spec) error {
	for i, spec := range specs {
		if slices.ContainsFunc(specs[:i], func(other *scenario.Spec) bool { return other.Name == spec.Name }) {
			return usage(fmt.Errorf("the scenario %s is named twice", spec.Name))
		}
	}
	return nil
}

// toVerify reads the scenarios, and what was measured of them if that is to be taken.
func (s *session) toVerify(names []string, o *verifyOptions) ([]*scenario.Spec, map[string]*result.Set, error) {
	if o.measured != "" {
		return s.measuredBefore(names, o)
	}
	specs, err := s.readScenarios(names, o.set)
	if err != nil {
		return nil, nil, err
	}
	return specs, nil, s.verifiable(specs)
}

// verifiable returns an error if a scenario cannot be predicted or measured, or
// comes twice.
func (s *session) verifiable(specs []*scenario.Spec) error {
	if err := once(specs); err != nil {
		return err
	}
	var problems []error
	for _, spec := range specs {
		_, err := models.ChoosePlane(spec, "batch")
		if err == nil {
			err = s.measurable(spec)
		}
		if err != nil {
			problems = append(problems, fmt.Errorf("%s: %w", spec.Name, err))
		}
	}
	if len(problems) > 0 {
		return &codedError{exitInvalid, errors.Join(problems...)}
	}
	return nil
}

// A verification is what has been predicted and measured so far.
type verification struct {
	*session
	options *verifyOptions
	machine *calibrated
	before  map[string]*result.Set // what was measured before, by scenario; nil to measure now
	specs   []*scenario.Spec       // of inputs
	inputs  []verify.Input
}

// add predicts and measures one scenario. What an interrupt left of it is added
// as well.
func (v *verification) add(ctx context.Context, spec *scenario.Spec) error {
	predicted, err := v.predict(ctx, spec)
	if err != nil {
		return err
	}
	measured, err := v.measurement(ctx, spec)
	if measured == nil || measured.Replications == 0 {
		if err == nil {
			err = errors.New("nothing was measured")
		}
		return fmt.Errorf("%s: %w", spec.Name, err)
	}
	v.specs, v.inputs = append(v.specs, spec), append(v.inputs, verify.NewInput(predicted, measured))
	if err != nil {
		return fmt.Errorf("%s: %w", spec.Name, err)
	}
	return nil
}

// measurement runs a scenario on real Kafka, or is what did so before.
func (v *verification) measurement(ctx context.Context, spec *scenario.Spec) (*result.Set, error) {
	if v.before != nil {
		return v.before[spec.Name], nil
	}
	kafka := kafkaOptions{
		image: v.options.image, repetitions: v.options.repetitions, again: v.options.again, keep: below(v.options.keep, fileName(spec.Name)), log: v.stderr,
		seed: rng.Derive(spec.Seed, math.MaxUint64), // independent of every replication
	}
	if v.options.quiet {
		kafka.log = io.Discard
	}
	return v.measure(ctx, spec, kafka)
}

// predict simulates a scenario on every draw of the profile.
func (v *verification) predict(ctx context.Context, spec *scenario.Spec) ([]*result.Set, error) {
	p := silence()
	if !v.options.quiet {
		p = v.lines(spec.Name, v.options.replications)
	}
	defer p.end()
	return models.SimulateOn(ctx, v.simulate.WithAlerts(loadAlerts), v.machine.draws, spec, v.options.replications, models.Options{
		Plane: "batch", Workers: v.options.parallel, Version: version, Progress: p.update,
	})
}

// directory creates a directory and those above it.
func directory(path string) error {
	if path == "-" {
		return usage(errors.New("-: several files go to a folder; name it"))
	}
	if err := os.MkdirAll(path, 0o777); err != nil {
		return fmt.Errorf("cannot write: %w", err)
	}
	return nil
}
