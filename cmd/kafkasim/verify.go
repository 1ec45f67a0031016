package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/harness/saved"
	"github.com/kafkasim/kafkasim/harness/smallcopy"
	"github.com/kafkasim/kafkasim/harness/suite"
	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/harness/verify/verifier"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

type verifyOptions struct {
	overrides []string
	// scenario suite to verify, from scenarios.Suites; "" to verify the scenarios in the arguments
	suiteName           string
	seed                uint64
	seriesCount         int // number of cases in a series
	measuredRepetitions int
	maxRetries          int
	isMaxRetriesSet     bool
	simulatedRunCount   int
	model               string // the model that predicts: batch or flow
	kafkaImage          string
	hardwareProfile     string
	savedMeasurementDir string // directory of measurements saved by --keep; "" to measure on real Kafka
	// --pooled: percentage of measured values that must lie in their prediction intervals; "" if not set
	requiredCoveragePercent string
	formats                 formatPaths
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
		Short: "Check the simulator's predictions against real Kafka",
		Long: "Calibrate this machine, simulate the scenarios, run them on real Kafka in containers, and compare " +
			"the measurements with the predictions, per metric and overall.\n\n" +
			"The requirements are those of `kafkasim measure`, and the machine must be idle. One scenario takes " +
			"about five minutes, including two for the calibration.\n\n" +
			"A scenario that is too large or too long for one machine is replaced by a small copy, and the report " +
			"lists what was scaled. A copy's disturbed repetitions are retried only with --repeat-disturbed.\n\n" +
			"A metric fails only if a measured value is outside its prediction interval by more than 1 % of the " +
			"nearest limit. For a ratio such as availability, the margin is 1 % of the limit or of its distance " +
			"from 100 %, whichever is less.\n\n" +
			"With --measured DIR, Kafka is not started. The command reuses the measurements saved by `verify " +
			"--keep DIR` or `measure --json DIR/NAME/measured.json`, along with their --set overrides. A new " +
			"--set changes only the predictions, so you can test whether a different setting explains the " +
			"measurements.\n\n" +
			"--suite generated draws short scenarios with random clients, settings and faults. " +
			"It saves every repetition " +
			"in the --keep directory (default generated-SEED), so the same command resumes a series that was " +
			"stopped. --suite losses is resumed in the same way. It runs each sequence once, and once more with the " +
			"suggested fix. Only the lost records decide its verdict. --suite loaded is also resumed. It has " +
			"faults of minutes at 10,000 to 30,000 records/s, and its verdict is on the figures that `kafkasim run` " +
			"shows for a day.\n\n" +
			"Exit codes: 0 the predictions hold; 98 too few measurements to decide; 99 a prediction missed; 104 " +
			"a scenario is invalid or cannot be measured. A correct model exits with 99 at most 1 time in 20.",
		Example: "  kafkasim verify leader-crash-acks-1\n" +
			"  kafkasim verify mine.yaml other.yaml --hardware profile.yaml --plots plots\n" +
			"  kafkasim verify --suite generated --seed 7 --count 10\n" +
			"  kafkasim verify leader-kill-acks-all --measured kept \\\n" +
			"      --set cluster.config.broker.session.timeout.ms=6000",
		Args: argCountBetween(0, math.MaxInt),
		RunE: func(cmd *cobra.Command, args []string) error { return s.runVerify(cmd, args, &o) },
	}
	addOverrideFlag(cmd, &o.overrides)
	flags := cmd.Flags()
	flags.StringVar(&o.suiteName, "suite",
		"", "verify a built-in `SUITE`: short (a representative sample), clients (Sarama, kafka-go, KafkaJS, "+
			"kafka-python and aiokafka), cloud (zones, links and storage), "+
			"day (a daily curve, autoscalers and a zone outage), generated (random scenarios, "+
			"drawn from --seed), java (scenarios with Java clients), kafka3 (Kafka 3.9), librdkafka, "+
			"loaded (busy clusters, drawn from --seed), losses (sequences of faults from the worst-case search), "+
			"regions (two clusters and MirrorMaker 2), share (share groups), streams (Kafka Streams) or all")
	flags.IntVar(&o.seriesCount, "count", defaultSeriesCount,
		fmt.Sprintf("draw `N` cases for --suite generated; the default is %d for --suite loaded, and %d for losses",
			suite.LoadedCaseCount, defaultLossCount))
	flags.IntVar(&o.measuredRepetitions, "repetitions", defaultMeasuredRepetitions,
		"run each scenario `N` times on real Kafka")
	flags.IntVar(&o.maxRetries, "repeat-disturbed", 2,
		"per scenario, retry up to `N` repetitions that other activity on the machine disturbed; "+
			"--suite loaded and losses retry none by default")
	flags.IntVar(&o.simulatedRunCount, "runs",
		0, fmt.Sprintf("simulate `N` runs per scenario (default %d, or %d for a single scenario)",
			defaultVerifyRunCount, singleScenarioVerifyRunCount))
	flags.StringVar(&o.model, "plane", modelname.Batch, "the simulation `MODEL` to verify: batch or flow")
	flags.Uint64Var(&o.seed, "seed", 0, "use `N` as the random seed instead of the scenario's seed")
	flags.StringVar(&o.kafkaImage, "image", "", "run Kafka from `IMAGE` instead of kafkasim/kafka or apache/kafka")
	flags.StringVar(&o.hardwareProfile, "hardware", "",
		"use this machine's hardware profile in `FILE` instead of calibrating")
	flags.StringVar(&o.savedMeasurementDir, "measured", "", "reuse the measurements that --keep saved in `DIR`")
	flags.StringVar(&o.requiredCoveragePercent, "pooled",
		"", "check only overall coverage: at least `PERCENT` of all measured values must be within their intervals "+
			"(default 95)")
	flags.Lookup("pooled").NoOptDefVal = "95"
	o.formats.addFlags(cmd, "the verification")
	o.report.addFlags(cmd)
	flags.StringVar(&o.plotDir, "plots", "", "write SVG and PNG charts of predictions and measurements to `DIR`")
	flags.StringVar(&o.artifactDir, "keep", "", "save the predictions, measurements and raw data in `DIR`")
	flags.BoolVar(&o.quiet, "quiet", false, "hide progress messages")
	flags.IntVar(&o.parallelism, "parallel", runtime.GOMAXPROCS(0), parallelHelp)
	return cmd
}

// runVerify sets the defaults that depend on other flags, and verifies the named or generated scenarios.
func (s *session) runVerify(cmd *cobra.Command, args []string, o *verifyOptions) error {
	isSet := cmd.Flags().Changed
	o.isMaxRetriesSet = isSet("repeat-disturbed")
	names, err := o.scenarioNames(args)
	if err != nil {
		return err
	}
	if !isSet("runs") {
		o.simulatedRunCount = defaultVerifyRunCount
		if len(names) == 1 {
			o.simulatedRunCount = singleScenarioVerifyRunCount
		}
	}
	for _, name := range []string{"repetitions", "image"} {
		if o.savedMeasurementDir != "" && isSet(name) {
			return usageErrorf("--%s cannot be combined with --measured %s, which reuses earlier measurements",
				name, o.savedMeasurementDir)
		}
	}
	switch {
	case o.isSeries():
		o.setSeriesDefaults(isSet)
		return s.verifySeries(cmd.Context(), o)
	case isSet("count"):
		return usageErrorf("--count applies only to generated scenarios; add --suite generated, loaded or losses")
	}
	o.overrides = appendSeedOverride(cmd, o.overrides)
	return s.verifyScenarios(cmd.Context(), names, o)
}

// scenarioNames returns the scenarios to verify: those of --suite, or else the arguments. A series has none.
func (o *verifyOptions) scenarioNames(args []string) ([]string, error) {
	switch {
	case o.suiteName != "" && len(args) > 0:
		return nil, usageErrorf("--suite %s cannot be combined with scenario names; use one or the other",
			o.suiteName)
	case o.suiteName != "":
		if names := scenarios.Suites()[o.suiteName]; names != nil || o.isSeries() {
			return names, nil
		}
		return nil, usageErrorf("--suite %s is not valid; use short, clients, cloud, day, generated, java, kafka3, "+
			"librdkafka, loaded, "+
			"losses, regions, share, streams or all", o.suiteName)
	case len(args) == 0:
		return nil, usageErrorf("missing argument; usage: kafkasim verify FILE|NAME...|--suite SUITE [flags]")
	}
	return args, nil
}

// validate returns a usage error if the flags are invalid. It is called before any scenario is
// read.
func (o *verifyOptions) validate() error {
	switch method := verify.DefaultTestParameters(); {
	case o.measuredRepetitions < 1:
		return usageErrorf("--repetitions %d is out of range; use 1 or more, and at least %d for a verdict",
			o.measuredRepetitions, method.MinRepetitions)
	case o.model != modelname.Batch && o.model != modelname.Flow:
		return usageErrorf("--plane %s cannot be verified; use batch or flow", o.model)
	case o.requiredCoveragePercent != "" && o.suiteName == string(suite.Losses):
		return usageErrorf("--pooled does not apply to --suite losses, which judges only lost records")
	case o.isLoadedSuite() && (o.requiredCoveragePercent != "" || o.model != modelname.Batch):
		return usageErrorf("--suite loaded scores the default answer and the batch model; " +
			"remove --pooled and --plane")
	case o.seriesCount < 1:
		return usageErrorf("--count %d is out of range; use 1 or more", o.seriesCount)
	case o.maxRetries < 0:
		return usageErrorf("--repeat-disturbed %d is out of range; use 0 or more", o.maxRetries)
	case o.simulatedRunCount < 1:
		return usageErrorf("--runs %d is out of range; use 1 or more", o.simulatedRunCount)
	case o.simulatedRunCount < method.MinReplications && !o.isLoadedSuite():
		return usageErrorf("--runs %d is too low; a 95 %% prediction interval needs at least %d runs",
			o.simulatedRunCount, method.MinReplications)
	case o.parallelism < 1:
		return usageErrorf("--parallel %d is out of range; use 1 or more", o.parallelism)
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
		return 0, usageErrorf("--pooled=%s is not valid; use a percentage above 0 and at most %g",
			o.requiredCoveragePercent, maxPercent)
	}
	return percent / 100, nil
}

// verifyScenarios reads the scenarios, calibrates the machine, and then predicts and measures each
// scenario in turn. Nothing runs if any scenario is invalid or cannot be measured.
func (s *session) verifyScenarios(ctx context.Context, names []string, o *verifyOptions) error {
	if err := o.validate(); err != nil {
		return err
	}
	in, err := s.readVerifyInputs(ctx, names, o)
	if err != nil {
		return err
	}
	specs := in.specs
	if err := s.createVerifyOutputs(o); err != nil {
		return err
	}
	o.logLimits(s, in)
	hardware, err := s.hardwareForVerify(ctx, verifyCalibrationOptions{
		hardwareProfile:     o.hardwareProfile,
		hardwareSampleCount: hardwareSampleCount,
		seed:                specs[0].Seed,
		parallelism:         o.parallelism,
		kafkaImage:          o.kafkaImage,
		includeJavaClients: slices.ContainsFunc(specs, func(s *scenario.Spec) bool {
			return s.UsesClient(scenario.Java)
		}),
		artifactDir:    joinOptionalDir(o.artifactDir, "calibration"),
		reportProgress: func(stage string) { o.logProgress(s, "calibration: %s", stage) },
		quiet:          o.quiet,
		scenarios:      specs,
	})
	if err != nil {
		return fmt.Errorf("calibration: %w", err)
	}
	v := s.newPredictionVerifier(o, hardware)
	v.verifyInputs = *in
	for _, spec := range specs {
		if err = v.Add(ctx, spec); err != nil {
			break
		}
	}
	if len(v.Inputs()) == 0 {
		return err
	}
	defer s.useInterruptPolicy(awaitOutput)() // The measurements may have taken hours.
	code, reportError := v.writeReport(len(specs))
	if err != nil || reportError != nil {
		return errors.Join(err, reportError)
	}
	return silentExitError(code)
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

// logLimits states what a measurement will not show, before it takes minutes.
func (o *verifyOptions) logLimits(s *session, in *verifyInputs) {
	if in.savedMeasurements != nil {
		return
	}
	if least := verify.DefaultTestParameters().MinRepetitions; o.measuredRepetitions < least {
		o.logProgress(s, "a verdict needs --repetitions %d, so the values will only be compared", least)
	}
	if len(in.smallCopies) > 0 && o.model == modelname.Batch {
		o.logProgress(s, "This checks the batch model, but large scenarios usually run in the flow model.\n"+
			"To check both, use --keep DIR, and then repeat with --measured DIR --plane flow.")
	}
}

// checkUniqueNames returns a usage error if two scenarios have the same name.
func checkUniqueNames(specs []*scenario.Spec) error {
	for i, spec := range specs {
		if slices.ContainsFunc(specs[:i], func(other *scenario.Spec) bool { return other.Name == spec.Name }) {
			return usageErrorf("scenario %s is listed twice", spec.Name)
		}
	}
	return nil
}

// verifyInputs holds the scenarios to verify. Its maps are keyed by their names.
type verifyInputs struct {
	specs             []*scenario.Spec
	smallCopies       map[string]*saved.SmallCopy
	savedMeasurements map[string]*result.Set // nil without --measured
	discarded         []verify.DiscardedRun
}

// readVerifyInputs reads the scenarios to verify, and replaces those that are too large with small copies. It returns
// an error if a scenario is listed twice or cannot be verified.
func (s *session) readVerifyInputs(ctx context.Context, names []string, o *verifyOptions) (*verifyInputs, error) {
	if o.savedMeasurementDir != "" {
		if err := s.findSavedProfile(o); err != nil {
			return nil, err
		}
		in, err := s.readSavedMeasurements(names, o)
		if err == nil && o.suiteName == daySuite {
			in.discarded, err = verifier.ReadDiscardedRuns(s.files.readUnprotected, o.savedMeasurementDir)
		}
		return in, err
	}
	specs, err := s.readScenariosForRealKafka(names, o.overrides)
	if err != nil {
		return nil, err
	}
	in := &verifyInputs{specs: specs, smallCopies: map[string]*saved.SmallCopy{}}
	check := s.newVerifiableCheck(ctx, o)
	var problems []error
	for i, spec := range specs {
		small, err := smallcopy.NewIfNeeded(spec, check)
		if err != nil {
			problems = append(problems, fmt.Errorf("%s: %w", spec.Name, err))
		} else if small != nil {
			o.logProgress(s, "%s is too large or too long for one machine, so a small copy is checked:\n  %s",
				spec.Name, strings.Join(small.Changes, "\n  "))
			specs[i] = small.Spec
			in.smallCopies[small.Spec.Name] = saved.NewSmallCopy(spec, small.Changes)
		}
	}
	if err := checkUniqueNames(specs); err != nil {
		return nil, err
	}
	if len(problems) > 0 {
		return nil, &exitError{exitInvalidInput, errors.Join(problems...)}
	}
	return in, nil
}

// newVerifiableCheck returns a check of whether the batch model can simulate a scenario, and real Kafka can run it on
// this machine. Only the first scenario that passes the other checks connects to the engine.
func (s *session) newVerifiableCheck(ctx context.Context, o *verifyOptions) func(*scenario.Spec) error {
	findSize := sync.OnceValues(func() (engineSize, error) { return s.findEngineSize(ctx, s.progressLog(o.quiet)) })
	return func(spec *scenario.Spec) error {
		if err := models.CheckBatchModelSupport(spec); err != nil {
			return err
		}
		if err := s.checkMeasurable(spec); err != nil {
			return err
		}

		size, err := findSize()
		if err != nil {
			return nil //nolint:nilerr // the measurement reports why the engine is unavailable
		}
		return size.CheckLoad(spec)
	}
}

// A predictionVerifier connects a verifier.Verifier to the session's simulator, testbed and files.
type predictionVerifier struct {
	*session
	verifier.Verifier
	verifyInputs
	options *verifyOptions
	series  *verify.Series // nil unless the scenarios were generated
}

func (s *session) newPredictionVerifier(o *verifyOptions, hardware *verifier.Hardware) *predictionVerifier {
	coverage, _ := o.requiredIntervalCoverage() // validate has reported any error.
	v := &predictionVerifier{session: s, options: o}
	v.Verifier = verifier.Verifier{
		Predict:     v.predict,
		Measure:     v.measureOrReuse,
		MinCoverage: coverage,
		Image:       o.kafkaImage,
		Hardware:    hardware,
		Workers:     o.parallelism,
	}
	v.UsesSavedMeasurements = o.savedMeasurementDir != ""
	return v
}

// measureOrReuse runs a scenario on real Kafka, or returns its saved measurement if --measured is
// set.
func (v *predictionVerifier) measureOrReuse(ctx context.Context, spec *scenario.Spec) (*result.Set, error) {
	if v.savedMeasurements != nil {
		return v.savedMeasurements[spec.Name], nil
	}
	defer v.useInterruptPolicy(awaitCleanup)()
	kafka := v.options.realKafkaOptions(v.session, spec)
	kafka.onDisturbance = func(w diag.Warning) error {
		v.discarded = append(v.discarded, verify.DiscardedRun{
			Scenario: spec.Name, Repetition: w.Number, Kind: verify.RunDisturbed, Reason: w.Detail,
		})
		return nil
	}
	if v.smallCopies[spec.Name] != nil && !v.options.isMaxRetriesSet {
		kafka.maxRetries = 0 // A third run would take the command beyond 15 minutes.
	}
	return v.measureOnRealKafka(ctx, spec, kafka)
}

func (o *verifyOptions) realKafkaOptions(s *session, spec *scenario.Spec) realKafkaOptions {
	return realKafkaOptions{
		image:           o.kafkaImage,
		repetitions:     o.measuredRepetitions,
		maxRetries:      o.maxRetries,
		artifactDir:     joinOptionalDir(o.artifactDir, sanitizeFileName(spec.Name)),
		progressLog:     s.progressLog(o.quiet),
		imageWarningLog: s.stderr,
		progress:        s.newProgressDisplay(spec, o.quiet),
		seed:            verifier.MeasurementSeed(spec),
	}
}

// predict simulates a scenario on each hardware configuration that was drawn from the calibrated
// hardware profile.
func (v *predictionVerifier) predict(ctx context.Context, spec *scenario.Spec) ([]*result.Set, error) {
	p := v.newProgressDisplay(spec, v.options.quiet)
	ctx, stop := p.start(ctx)
	defer stop()
	defer p.endRuns()
	return models.SimulateOnHardwareProfiles(ctx, v.simulate.WithAlerts(loadAlerts), v.Hardware.Samples, spec,
		v.options.simulatedRunCount, models.Options{
			Plane:    v.options.model,
			Workers:  v.options.parallelism,
			Version:  kafkasim.Version,
			Progress: p.setRunProgress,
		})
}
