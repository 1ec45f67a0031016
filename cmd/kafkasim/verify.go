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

// verifyOptions holds the flags of `kafkasim verify`.
type verifyOptions struct {
	overrides               []string
	suiteName               string // scenario suite to verify: "short", "java" or "all"; "" to verify the scenarios in the arguments
	seed                    uint64
	measuredRepetitions     int
	maxRetries              int
	simulatedRunCount       int
	kafkaImage              string
	hardwareProfile         string
	savedMeasurementDir     string // directory of measurements saved by --keep; "" to measure on real Kafka
	requiredCoveragePercent string // --pooled: percentage of measured values that must lie in their prediction intervals; "" if not set
	jsonPath                string // output file for --json; "-" for stdout, "" if not requested
	report                  reportFlag
	plotDir                 string // output directory for --plots; "" if not requested
	artifactDir             string // directory in which --keep saves the raw results; "" to discard them
	quiet                   bool
	parallelism             int
}

// Defaults for `kafkasim verify`.
//
// Two measurements on real Kafka are the minimum for a verdict, and finish within five minutes. If
// both measured values lie beyond all 250 simulated runs, the p-value is 6e-5. That is still
// significant after correcting for the 150 metric comparisons of five scenarios. With 160 simulated
// runs the p-value is 1.5e-4, which is significant for the 60 comparisons of one scenario. Forty
// hardware configurations drawn from the hardware profile are enough for a 95% interval, even if
// the profile's uncertainty is the only source of variation.
const (
	defaultMeasuredRepetitions   = 2
	defaultVerifyRunCount        = 250
	singleScenarioVerifyRunCount = 160 // default number of simulated runs if only one scenario is verified
	hardwareSampleCount          = 40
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
		Args: argCountBetween(0, math.MaxInt),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("seed") {
				o.overrides = append(o.overrides, "seed="+strconv.FormatUint(o.seed, 10))
			}
			names, err := o.scenarioNames(args)
			if err != nil {
				return err
			}
			if !cmd.Flags().Changed("replications") {
				o.simulatedRunCount = defaultVerifyRunCount
				if len(names) == 1 {
					o.simulatedRunCount = singleScenarioVerifyRunCount
				}
			}
			for _, name := range []string{"repetitions", "image"} {
				if o.savedMeasurementDir != "" && cmd.Flags().Changed(name) {
					return usageError(fmt.Errorf("--%s is for measuring, and --measured %s says that it was done before", name, o.savedMeasurementDir))
				}
			}
			return s.verifyScenarios(cmd.Context(), names, &o)
		},
	}
	addOverrideFlag(cmd, &o.overrides)
	flags := cmd.Flags()
	flags.StringVar(&o.suiteName, "suite", "", "verify a suite instead of named scenarios: `short|java|all`, a few that stand for all of them, those with Java clients, or all")
	flags.IntVar(&o.measuredRepetitions, "repetitions", defaultMeasuredRepetitions, "how often real Kafka runs each scenario, a `NUMBER`")
	flags.IntVar(&o.maxRetries, "repeat-disturbed", 2, "repeat at most a `NUMBER` of a scenario's repetitions that something else on the machine disturbed")
	flags.IntVar(&o.simulatedRunCount, "replications", 0, fmt.Sprintf("how many runs predict each scenario, a `NUMBER`; by default %d, or %d for one scenario alone", defaultVerifyRunCount, singleScenarioVerifyRunCount))
	flags.Uint64Var(&o.seed, "seed", 0, "the seed, a `NUMBER`, instead of the scenario's")
	flags.StringVar(&o.kafkaImage, "image", "", "the `IMAGE` to run Kafka from, instead of kafkasim/kafka or apache/kafka")
	flags.StringVar(&o.hardwareProfile, "hardware", "", "the calibrated profile of this machine, a `FILE`, instead of calibrating it now")
	flags.StringVar(&o.savedMeasurementDir, "measured", "", "what was measured before, a `DIR` that --keep wrote, instead of measuring now")
	flags.StringVar(&o.requiredCoveragePercent, "pooled", "", "judge only overall coverage: at least `PERCENT` of all measured values must lie in their intervals; by default 95")
	flags.Lookup("pooled").NoOptDefVal = "95"
	flags.StringVar(&o.jsonPath, "json", "", "write the verification as JSON to `FILE`, or to stdout if that is -")
	o.report.addFlags(cmd)
	flags.StringVar(&o.plotDir, "plots", "", "draw predicted and measured over each other into `DIR`, as SVG and PNG")
	flags.StringVar(&o.artifactDir, "keep", "", "keep the predicted and the measured results and the raw artefacts in `DIR`")
	flags.BoolVar(&o.quiet, "quiet", false, "print the result and errors, and no progress")
	flags.IntVar(&o.parallelism, "parallel", runtime.GOMAXPROCS(0), "at most a `NUMBER` of runs at a time, fewer where memory is short; the result does not depend on it")
	return cmd
}

// scenarioNames returns the scenarios to verify: those of --suite, or else the arguments.
func (o *verifyOptions) scenarioNames(args []string) ([]string, error) {
	switch {
	case o.suiteName != "" && len(args) > 0:
		return nil, usageError(fmt.Errorf("--suite %s says which scenarios; give it or names", o.suiteName))
	case o.suiteName != "":
		if names := scenarios.Suites()[o.suiteName]; names != nil {
			return names, nil
		}
		return nil, usageError(fmt.Errorf("--suite %s: there are short, java and all", o.suiteName))
	case len(args) == 0:
		return nil, usageError(errors.New("missing argument; usage: kafkasim verify FILE|NAME...|--suite SUITE [flags]"))
	}
	return args, nil
}

// validate returns a usage error if the flags are invalid. It is called before any scenario is
// read.
func (o *verifyOptions) validate() error {
	switch method := verify.DefaultTestParameters(); {
	case o.measuredRepetitions < 1:
		return usageError(fmt.Errorf("--repetitions %d: at least 1 is needed, and %d for a verdict", o.measuredRepetitions, method.MinRepetitions))
	case o.maxRetries < 0:
		return usageError(fmt.Errorf("--repeat-disturbed %d: 0 repeats none", o.maxRetries))
	case o.simulatedRunCount < method.MinReplications:
		return usageError(fmt.Errorf("--runs %d: a prediction interval of 95 %% needs at least %d", o.simulatedRunCount, method.MinReplications))
	case o.parallelism < 1:
		return usageError(fmt.Errorf("--parallel %d: at least 1 is needed", o.parallelism))
	}
	_, err := o.requiredIntervalCoverage()
	return err
}

// requiredIntervalCoverage returns the --pooled value as a fraction: the proportion of all measured
// values that must lie in their prediction intervals. Without --pooled it returns 0, and each
// metric also gets its own verdict.
func (o *verifyOptions) requiredIntervalCoverage() (coverage float64, err error) {
	if o.requiredCoveragePercent == "" {
		return 0, nil
	}
	maxPercent := 100 * verify.DefaultTestParameters().Confidence
	percent, err := strconv.ParseFloat(o.requiredCoveragePercent, 64)
	if err != nil || !(percent > 0 && percent <= maxPercent) {
		return 0, usageError(fmt.Errorf("--pooled=%s: write a number of percent, above 0 and at most %g", o.requiredCoveragePercent, maxPercent))
	}
	return percent / 100, nil
}

// verifyScenarios reads the scenarios, calibrates the machine, and then predicts and measures each
// scenario in turn. Nothing runs if any scenario is invalid or cannot be measured.
func (s *session) verifyScenarios(ctx context.Context, names []string, o *verifyOptions) error {
	if err := o.validate(); err != nil {
		return err
	}
	specs, saved, err := s.readVerifyInputs(names, o)
	if err != nil {
		return err
	}
	out, err := s.createVerifyOutputs(o)
	if err != nil {
		return err
	}
	hardware, err := s.resolveHardware(ctx, verifyCalibrationOptions{
		hardwareProfile: o.hardwareProfile, hardwareSampleCount: hardwareSampleCount, seed: specs[0].Seed, parallelism: o.parallelism, kafkaImage: o.kafkaImage,
		includeJavaClients: slices.ContainsFunc(specs, func(s *scenario.Spec) bool { return s.UsesClient(scenario.Java) }),
		artifactDir:        joinOptionalDir(o.artifactDir, "calibration"), reportProgress: func(stage string) { o.logProgress(s, "calibration: %s", stage) },
	})
	if err != nil {
		return wrapIfInterrupted(ctx, fmt.Errorf("calibration: %w", err))
	}
	v := &predictionVerifier{session: s, options: o, hardware: hardware, savedMeasurements: saved}
	for _, spec := range specs {
		if err = v.predictAndMeasure(ctx, spec); err != nil {
			break
		}
	}
	if len(v.predictionsAndMeasurements) == 0 {
		return wrapIfInterrupted(ctx, err)
	}
	code, reportError := v.writeReport(out, len(specs))
	if err != nil || reportError != nil {
		return wrapIfInterrupted(ctx, errors.Join(err, reportError))
	}
	return silentExitError(code)
}

// wrapIfInterrupted wraps err with exitInterrupted if it was caused by the cancellation of ctx, and
// returns it unchanged otherwise.
func wrapIfInterrupted(ctx context.Context, err error) error {
	if ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		return &exitError{exitInterrupted, fmt.Errorf("interrupted; %w", err)}
	}
	return err
}

// joinOptionalDir joins dir and name, or returns "" if dir is empty.
func joinOptionalDir(dir, name string) string {
	if dir == "" {
		return ""
	}
	return filepath.Join(dir, name)
}

func (o *verifyOptions) logProgress(s *session, format string, args ...any) {
	if !o.quiet {
		s.logf(format, args...)
	}
}

// checkUniqueNames returns a usage error if two scenarios have the same name.
func checkUniqueNames(specs []*scenario.Spec) error {
	for i, spec := range specs {
		if slices.ContainsFunc(specs[:i], func(other *scenario.Spec) bool { return other.Name == spec.Name }) {
			return usageError(fmt.Errorf("the scenario %s is named twice", spec.Name))
		}
	}
	return nil
}

// readVerifyInputs reads the scenarios to verify. With --measured, it also returns their saved
// measurements by scenario name.
func (s *session) readVerifyInputs(names []string, o *verifyOptions) ([]*scenario.Spec, map[string]*result.Set, error) {
	if o.savedMeasurementDir != "" {
		return s.readSavedMeasurements(names, o)
	}
	specs, err := s.readScenariosForRealKafka(names, o.overrides)
	if err != nil {
		return nil, nil, err
	}
	return specs, nil, s.checkVerifiable(specs)
}

// checkVerifiable returns an error if a scenario is listed twice, or cannot be simulated by the
// batch model or run on real Kafka.
func (s *session) checkVerifiable(specs []*scenario.Spec) error {
	if err := checkUniqueNames(specs); err != nil {
		return err
	}
	var problems []error
	for _, spec := range specs {
		err := models.CheckBatchModelSupport(spec)
		if err == nil {
			err = s.checkMeasurable(spec)
		}
		if err != nil {
			problems = append(problems, fmt.Errorf("%s: %w", spec.Name, err))
		}
	}
	if len(problems) > 0 {
		return &exitError{exitInvalidInput, errors.Join(problems...)}
	}
	return nil
}

// A predictionVerifier simulates the scenarios of one `kafkasim verify` invocation, measures them
// on real Kafka and collects the results.
type predictionVerifier struct {
	*session
	options                    *verifyOptions
	hardware                   *calibratedHardware
	savedMeasurements          map[string]*result.Set // measurements read from the --measured directory, keyed by scenario name; nil without that flag
	specs                      []*scenario.Spec       // specs[i] is the scenario of predictionsAndMeasurements[i]
	predictionsAndMeasurements []verify.ScenarioInput
}

// predictAndMeasure simulates one scenario, measures it on real Kafka and appends both results to
// v.predictionsAndMeasurements. A measurement cut short by an interrupt is appended too.
func (v *predictionVerifier) predictAndMeasure(ctx context.Context, spec *scenario.Spec) error {
	predicted, err := v.predict(ctx, spec)
	if err != nil {
		return err
	}
	measured, err := v.measureOrReuse(ctx, spec)
	if measured == nil || measured.Replications == 0 {
		if err == nil {
			err = errors.New("nothing was measured")
		}
		return fmt.Errorf("%s: %w", spec.Name, err)
	}
	v.specs, v.predictionsAndMeasurements = append(v.specs, spec), append(v.predictionsAndMeasurements, verify.NewInput(predicted, measured))
	if err != nil {
		return fmt.Errorf("%s: %w", spec.Name, err)
	}
	return nil
}

// measureOrReuse runs a scenario on real Kafka, or returns its saved measurement if --measured is
// set.
func (v *predictionVerifier) measureOrReuse(ctx context.Context, spec *scenario.Spec) (*result.Set, error) {
	if v.savedMeasurements != nil {
		return v.savedMeasurements[spec.Name], nil
	}
	kafka := realKafkaOptions{
		image: v.options.kafkaImage, repetitions: v.options.measuredRepetitions, maxRetries: v.options.maxRetries, artifactDir: joinOptionalDir(v.options.artifactDir, sanitizeFileName(spec.Name)), progressLog: v.stderr,
		seed: rng.DeriveSeed(spec.Seed, math.MaxUint64), // Give the measurement a seed that differs from that of every simulated run.
	}
	if v.options.quiet {
		kafka.progressLog = io.Discard
	}
	return v.measureOnRealKafka(ctx, spec, kafka)
}

// predict simulates a scenario on each hardware configuration that was drawn from the calibrated
// hardware profile.
func (v *predictionVerifier) predict(ctx context.Context, spec *scenario.Spec) ([]*result.Set, error) {
	p := silentProgress()
	if !v.options.quiet {
		p = v.newPlainTextProgress(spec.Name, v.options.simulatedRunCount)
	}
	defer p.finish()
	return models.SimulateOnHardwareProfiles(ctx, v.simulate.WithAlerts(loadAlerts), v.hardware.hardwareSamples, spec, v.options.simulatedRunCount, models.Options{
		Plane: "batch", Workers: v.options.parallelism, Version: version, Progress: p.setRunProgress,
	})
}

// makeOutputDir creates an output directory and any missing parents. It rejects "-", because
// several files cannot go to stdout.
func makeOutputDir(path string) error {
	if path == "-" {
		return usageError(errors.New("-: several files go to a folder; name it"))
	}
	if err := os.MkdirAll(path, 0o777); err != nil {
		return fmt.Errorf("cannot write: %w", err)
	}
	return nil
}
