package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"strconv"

	"github.com/kafkasim/kafkasim/harness/suite"
	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/harness/verify/verifier"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

const (
	defaultSeriesCount = 40
	// defaultLossCount leaves verify.MinLossSequences if a third lose nothing in some simulated run.
	defaultLossCount = 30
	// defaultLossRunCount is lower than for other suites, because only the median and the range are needed.
	defaultLossRunCount = 2 * hardwareSampleCount
	// defaultLoadedRunCount gives only a median, because each run has millions of records.
	defaultLoadedRunCount = 5
)

// isSeries reports whether the scenarios of --suite are drawn from a seed.
func (o *verifyOptions) isSeries() bool { return suite.Suite(o.suiteName).IsKnown() }

func (o *verifyOptions) isLoadedSuite() bool { return o.suiteName == string(suite.Loaded) }

// setSeriesDefaults sets the flags whose defaults differ in a series.
func (o *verifyOptions) setSeriesDefaults(isSet func(flag string) bool) {
	setDefault := func(flag string, field *int, value int) {
		if !isSet(flag) {
			*field = value
		}
	}
	if !isSet("seed") {
		o.seed = 1
	}
	if o.suiteName == string(suite.Losses) {
		setDefault("count", &o.seriesCount, defaultLossCount)
		setDefault("repetitions", &o.measuredRepetitions, 1)
		setDefault("repeat-disturbed", &o.maxRetries, 0) // Timeouts of seconds decide these losses.
		setDefault("runs", &o.simulatedRunCount, defaultLossRunCount)
	}
	if o.isLoadedSuite() {
		setDefault("count", &o.seriesCount, suite.LoadedCaseCount)
		setDefault("repetitions", &o.measuredRepetitions, 1)
		setDefault("repeat-disturbed", &o.maxRetries, 0) // The load itself delays the clients.
		setDefault("runs", &o.simulatedRunCount, defaultLoadedRunCount)
	}
	if o.savedMeasurementDir != "" {
		setDefault("count", &o.seriesCount, math.MaxInt)
	}
}

// A series is one invocation of `kafkasim verify` with a suite that is drawn from a seed.
type series struct {
	*session
	verifier.Series
	options *verifyOptions
}

// verifySeries measures what is missing from a series of generated scenarios, unless --measured is set, and then
// compares all its measurements with the predictions.
func (s *session) verifySeries(ctx context.Context, o *verifyOptions) error {
	if err := o.validate(); err != nil {
		return err
	}
	x := &series{session: s, options: o}
	x.Series = verifier.Series{
		Host:        x.host(),
		Suite:       suite.Suite(o.suiteName),
		Dir:         o.savedMeasurementDir,
		Seed:        o.seed,
		Repetitions: o.measuredRepetitions,
		MaxRetries:  o.maxRetries,
	}
	if x.Dir == "" {
		if len(o.overrides) > 0 {
			return usageErrorf("--set cannot change the scenarios of a generated series; " +
				"add --measured DIR to change only its predictions")
		}
		o.artifactDir = cmp.Or(o.artifactDir, fmt.Sprintf("%s-%d", x.Suite, o.seed))
		x.Dir = o.artifactDir
	}
	if err := s.createVerifyOutputs(o); err != nil {
		return err
	}
	if err := x.Load(ctx, o.seriesCount, o.savedMeasurementDir == ""); err != nil {
		return err
	}
	if x.ScenarioCount() == 0 {
		return usageErrorf("--measured %s has no folder %s; pass the directory and the --seed of a kept series",
			x.Dir, x.Suite.Names(o.seed, 1)[0])
	}
	hardware, err := x.hardware(ctx)
	if err != nil {
		return fmt.Errorf("calibration: %w", err)
	}
	if o.savedMeasurementDir == "" {
		if err := x.measureUntilInterrupted(ctx); err != nil {
			return err
		}
	}
	o.savedMeasurementDir = x.Dir
	v := s.newPredictionVerifier(o, hardware)
	v.series, err = x.Score(ctx, &v.Verifier, v.loadSavedScenario)
	if err != nil {
		return err
	}
	defer s.useInterruptPolicy(awaitOutput)()
	missErr := x.keepMisses(v.series)
	code, err := v.writeReport(x.ScenarioCount())
	return cmp.Or(errors.Join(missErr, err), silentExitError(code))
}

func (x *series) host() verifier.Host {
	return verifier.Host{
		ReadFile:   x.files.readUnprotected,
		RemoveFile: x.files.removeIfExists,
		WriteFile: func(path string, write func(io.Writer) error) error {
			if err := x.files.createDir(filepath.Dir(path)); err != nil {
				return err
			}
			return x.writeFile(path, write)
		},
		Parse: func(path string, text []byte) (*scenario.Spec, []scenario.Problem) {
			return scenarioText{name: path, source: text}.parse()
		},
		CheckMeasurable: x.checkMeasurable,
		FindCapacity:    x.findCapacity,
		RunOnKafka:      x.runAttempt,
		IsFatal:         func(err error) bool { return errors.As(err, new(testbedError)) },
		LogProgress:     func(format string, args ...any) { x.options.logProgress(x.session, format, args...) },
		LogError:        x.logf,
	}
}

func (x *series) findCapacity(ctx context.Context) (func(*scenario.Spec) error, error) {
	size, err := x.findEngineSize(ctx, io.Discard)
	if err != nil {
		return nil, err
	}
	return size.CheckCapacity, nil
}

func (x *series) runAttempt(ctx context.Context, spec *scenario.Spec, attempt verifier.Attempt) error {
	kafka := x.options.realKafkaOptions(x.session, spec)
	kafka.firstRepetition = attempt.FirstRepetition
	kafka.maxRetries = attempt.MaxRetries
	kafka.onDisturbance = attempt.OnDisturbance
	kafka.onRepetition = attempt.OnRepetition
	_, err := x.measureOnRealKafka(ctx, spec, kafka)
	return err
}

// measureUntilInterrupted runs the missing repetitions. After an interrupt, its error shows how to continue.
func (x *series) measureUntilInterrupted(ctx context.Context) error {
	defer x.useInterruptPolicy(awaitCleanup)()
	if err := x.Measure(ctx); err != nil || ctx.Err() == nil {
		return err
	}
	command := x.commandFor("--suite", string(x.Suite), "--seed", strconv.FormatUint(x.Seed, 10), "--measured", x.Dir)
	return interruptedErrorf("interrupted after %d of %d repetitions; repeat the command to resume, "+
		"or score them with: %s",
		x.FinishedRepetitions(), x.PlannedRepetitions(), command)
}

// loadSavedScenario reads the scenario at path, and selects its saved measurement for reuse.
func (v *predictionVerifier) loadSavedScenario(path string) (*scenario.Spec, error) {
	in, err := v.readSavedMeasurements([]string{path}, v.options)
	if err != nil {
		return nil, err
	}
	v.verifyInputs = *in
	return in.specs[0], nil
}

// keepMisses writes the scenarios with a miss to the folder "misses" of --keep.
func (x *series) keepMisses(summary *verify.Series) error {
	o := x.options
	if o.artifactDir == "" {
		return nil
	}
	runs := strconv.Itoa(o.simulatedRunCount) // A single scenario has another default, and so other intervals.
	return x.WriteMisses(summary, filepath.Join(o.artifactDir, "misses"), func(path string, flags ...string) string {
		return x.commandFor(append([]string{path, "--runs", runs}, flags...)...)
	})
}

// hardware returns the profile of --hardware, or else the series' calibration, which is made only once.
func (x *series) hardware(ctx context.Context) (*verifier.Hardware, error) {
	o := x.options
	dir := filepath.Join(x.Dir, "calibration")
	saved := verifyOptions{savedMeasurementDir: x.Dir, hardwareProfile: o.hardwareProfile}
	if err := x.findSavedProfile(&saved); err != nil && o.savedMeasurementDir != "" {
		return nil, err
	} else if err != nil {
		saved.hardwareProfile = ""
	}
	return x.hardwareForVerify(ctx, verifyCalibrationOptions{
		hardwareProfile:     saved.hardwareProfile,
		hardwareSampleCount: min(hardwareSampleCount, o.simulatedRunCount),
		seed:                o.seed,
		parallelism:         o.parallelism,
		kafkaImage:          o.kafkaImage,
		includeJavaClients:  true,
		artifactDir:         dir,
		reportProgress:      func(stage string) { o.logProgress(x.session, "calibration: %s", stage) },
		quiet:               o.quiet,
	})
}

// commandFor returns the command line of `kafkasim verify` with the given arguments, and with the series' hardware
// and model.
func (x *series) commandFor(args ...string) string {
	if x.options.hardwareProfile != "" {
		args = append(args, "--hardware", x.options.hardwareProfile)
	}
	if x.options.model != modelname.Batch {
		args = append(args, "--plane", x.options.model)
	}
	return "kafkasim verify " + shellCommand(args)
}
