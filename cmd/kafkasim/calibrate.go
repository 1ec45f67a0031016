package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/harness/calibrate"
	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/harness/perftest"
	"github.com/kafkasim/kafkasim/harness/verify/verifier"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A measureHealthyClusterFunc measures a real, fault-free Kafka cluster for a calibration.
type measureHealthyClusterFunc func(ctx context.Context, spec *scenario.Spec, o realKafkaOptions) (calibrate.Measurement, error)

type calibrateFlags struct {
	// output files for the hardware profile, its plot and the measurement; "" if not requested
	profilePath, plotPath, jsonPath string
	measurementPaths                []string // files with earlier measurements to fit the hardware profile to (--from)
	// output of kafka-producer-perf-test, and the scenario of the tested cluster
	perfTestPath, scenarioPath string
	initialHardwareProfile     string
	repetitions                int
	seed                       uint64
	kafkaImage, artifactDir    string
	quiet                      bool
	parallelism                int
}

// calibrationRepetitions is the default number of times that a calibration measures the cluster.
// One measurement is accurate to a few percent, because it holds each producer rate for ten
// seconds.
const calibrationRepetitions = 1

func (s *session) calibrateCommand() *cobra.Command {
	var o calibrateFlags
	cmd := &cobra.Command{
		Use:   "calibrate",
		Short: "Measure this machine's hardware profile with real Kafka",
		Long: "Measure a healthy Kafka cluster in containers on this machine at several load levels, and fit a " +
			"hardware profile that reproduces its latencies in the simulator. Only runs without faults are used. " +
			"The profile records the uncertainty of each parameter and how closely the simulation matches each " +
			"measurement.\n\n" +
			"Use the profile with `kafkasim verify --hardware FILE`, or in any scenario with --set " +
			"cluster.hardware=FILE.\n\n" +
			"Like `kafkasim measure`, this command needs Docker. It waits until the machine is " +
			"idle and takes about two minutes. Do not run other work in the meantime.\n\n" +
			"With --perf-test, it instead fits the latencies of your own cluster to the output of " +
			"kafka-producer-perf-test, and needs no Docker. Run that test for some minutes at a fixed --throughput, " +
			"with the settings of the scenario's first producer. Limits on tail latency can then pass.",
		Example: "  kafkasim calibrate --out profile.yaml --plot fitted.svg\n" +
			"  kafkasim calibrate --perf-test perf.txt --cluster prod.yaml --out profile.yaml",
		Args: argCountBetween(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if o.perfTestPath != "" || o.scenarioPath != "" {
				return s.calibrateFromPerfTest(cmd.Context(), &o, cmd.Flags().Changed)
			}
			return s.runCalibrate(cmd.Context(), &o)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&o.profilePath, "out", "", "write the profile to `FILE` (- for stdout, in place of the table)")
	flags.StringVar(&o.plotPath, "plot", "", "plot fitted against measured latencies in `FILE` (.svg or .png)")
	flags.StringVar(&o.jsonPath, "json", "", "write the measurements as JSON to `FILE`")
	flags.StringArrayVar(&o.measurementPaths, "from", nil,
		"skip measuring, and fit to `FILE`: earlier --json output (repeatable) or a single profile.yaml")
	flags.StringVar(&o.initialHardwareProfile, "base", "container",
		"start from `PROFILE`, a name or a file; parameters that are not fitted keep its values")
	flags.StringVar(&o.perfTestPath, "perf-test", "",
		"skip measuring, and fit to the output of kafka-producer-perf-test in `FILE`")
	flags.StringVar(&o.scenarioPath, "cluster", "",
		"with --perf-test, read the tested cluster from the scenario in `FILE`")
	flags.IntVar(&o.repetitions, "repetitions", calibrationRepetitions, "measure `N` times, each on a new cluster")
	flags.Uint64Var(&o.seed, "seed", 1, "use `N` as the random seed for the load and the simulations")
	flags.StringVar(&o.kafkaImage, "image", "", "run Kafka from `IMAGE` instead of kafkasim/kafka or apache/kafka")
	flags.StringVar(&o.artifactDir, "keep", "", "save the raw measurement data in `DIR`")
	flags.BoolVar(&o.quiet, "quiet", false, "hide progress messages")
	flags.IntVar(&o.parallelism, "parallel", runtime.GOMAXPROCS(0),
		"run `N` simulations at a time; does not affect the profile")
	return cmd
}

// validate returns a usage error if the flags are invalid. It is called before anything is
// measured.
func (o *calibrateFlags) validate() error {
	switch {
	case o.repetitions < 1:
		return usageErrorf("--repetitions %d is out of range; use 1 or more", o.repetitions)
	case o.parallelism < 1:
		return usageErrorf("--parallel %d is out of range; use 1 or more", o.parallelism)
	case o.plotPath != "" && !strings.HasSuffix(o.plotPath, ".svg") && !strings.HasSuffix(o.plotPath, ".png"):
		return usageErrorf("--plot %s: the file name must end in .svg or .png", o.plotPath)
	case o.jsonPath == "-":
		return usageErrorf("--json cannot write measurements to stdout; use --json FILE")
	case len(o.measurementPaths) > 0 && o.jsonPath != "":
		return usageErrorf("--json cannot be combined with --from, which takes no new measurements; remove one of them")
	}
	return nil
}

// runCalibrate measures a healthy cluster or reads earlier measurements, fits a hardware profile to
// them and writes the requested outputs.
func (s *session) runCalibrate(ctx context.Context, o *calibrateFlags) error {
	if err := o.validate(); err != nil {
		return err
	}
	base, err := s.loadProfile(o.initialHardwareProfile)
	if err != nil {
		return err
	}
	previous, err := s.profileToRefit(o.measurementPaths)
	if err != nil {
		return err
	}
	if err := s.files.reserveOutputs(o.profilePath, o.plotPath, o.jsonPath); err != nil {
		return err
	}
	options := profileFitOptions(base.Hardware, s.simulate, o.seed, o.parallelism, o.kafkaImage)
	var measured []calibrate.Measurement
	if previous == nil {
		if measured, err = s.readOrTakeMeasurements(ctx, o); err != nil {
			return err
		}
		// Save the measurement before fitting, so that a failed fit can be repeated without
		// measuring again.
		if err := s.writeFile(o.jsonPath, measured[0].WriteJSON); err != nil {
			return err
		}
	}
	if !o.quiet {
		options.ReportProgress = func(n int) {
			if n%10 < 2 {
				s.logf("calibration: %d simulations so far", n)
			}
		}
	}
	var p *calibrate.Profile
	if previous == nil {
		p, err = calibrate.Fit(ctx, measured, options)
	} else {
		p, err = calibrate.Refit(ctx, previous, options)
	}
	if err != nil {
		return fmt.Errorf("calibration: %w", err)
	}
	return s.writeProfile(p, o)
}

// profileToRefit returns the hardware profile to fit again if paths names exactly one YAML file.
// Otherwise the paths are measurements, and it returns nil.
func (s *session) profileToRefit(paths []string) (*calibrate.Profile, error) {
	if len(paths) != 1 || !(strings.HasSuffix(paths[0], ".yaml") || strings.HasSuffix(paths[0], ".yml")) {
		return nil, nil //nolint:nilnil // nil means that the arguments name no profile
	}
	return s.loadProfile(paths[0])
}

// readOrTakeMeasurements reads one measurement from each --from file. Without --from, it measures a
// healthy cluster.
func (s *session) readOrTakeMeasurements(ctx context.Context, o *calibrateFlags) ([]calibrate.Measurement, error) {
	if len(o.measurementPaths) == 0 {
		defer s.useInterruptPolicy(awaitCleanup)()
		m, err := s.measureHealthyCluster(ctx, calibrate.HealthyScenario(), realKafkaOptions{
			image:              o.kafkaImage,
			repetitions:        o.repetitions,
			seed:               o.seed,
			includeJavaClients: true,
			artifactDir:        o.artifactDir,
			progressLog:        s.progressLog(o.quiet),
			imageWarningLog:    s.stderr,
			progress:           s.newProgressDisplay(&scenario.Spec{Name: "calibration"}, o.quiet),
		})
		return []calibrate.Measurement{m}, err
	}
	measured := make([]calibrate.Measurement, len(o.measurementPaths))
	for i, path := range o.measurementPaths {
		text, err := s.files.read(path, maxInputBytes)
		if err != nil {
			return nil, fmt.Errorf("cannot read the measurements: %w", err)
		}
		if measured[i], err = calibrate.ReadMeasurement(text); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	return measured, nil
}

// profileFitOptions returns the options for fitting a hardware profile to the local machine. The fit
// starts from base, with the core count replaced by that of the local machine.
func profileFitOptions(
	base scenario.Hardware,
	simulate models.Simulator,
	seed uint64,
	parallel int,
	imageName string,
) calibrate.Options {
	machine := calibrate.LocalMachine()
	base.Cores = machine.Cores
	return calibrate.Options{
		InitialHardware: base, Simulate: calibrate.SimulateFunc(simulate), Seed: seed, Workers: parallel,
		Provenance: calibrate.Provenance{
			ProgramVersion: kafkasim.Version,
			Machine:        machine,
			Image:          imageName,
			KafkaVersion:   image.DefaultKafkaVersion(calibrate.HealthyScenario().Clusters[0].Version),
		},
	}
}

// writeProfile writes the hardware profile in every requested format. If one output fails, the
// remaining outputs are still written.
func (s *session) writeProfile(p *calibrate.Profile, o *calibrateFlags) error {
	err := s.writeAtOnce(o.profilePath, p.Write)
	if o.plotPath != "" {
		err = errors.Join(err, s.writeFigure(o.plotPath, p.Plot()))
	}
	if o.profilePath != "-" {
		return errors.Join(err, s.writeAtOnce("-", p.WriteText))
	}

	var summary strings.Builder
	err = errors.Join(err, p.WriteText(&summary))
	if !o.quiet {
		s.logf("%s", strings.TrimRight(summary.String(), "\n"))
	}
	return err
}

// loadProfile reads the hardware profile from the named file, or falls back to the built-in profile
// of that name.
func (s *session) loadProfile(name string) (*calibrate.Profile, error) {
	source, err := s.files.read(name, maxInputBytes)
	if errors.Is(err, fs.ErrNotExist) {
		builtin, found := scenario.HardwareSource(name)
		if !found {
			return nil, usageErrorf("no file or built-in hardware profile is named %s", name)
		}
		source = builtin
		err = nil
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the profile: %w", err)
	}
	p, err := calibrate.Read(name, source)
	if err != nil {
		return nil, &exitError{exitInvalidInput, err}
	}
	return p, nil
}

// hardwareForVerify returns the hardware that `kafkasim verify` simulates: the profile named by
// --hardware, or else the result of calibrating the local machine now.
func (s *session) hardwareForVerify(ctx context.Context, o verifyCalibrationOptions) (*verifier.Hardware, error) {
	if s.calibrateHardware != nil {
		return s.calibrateHardware(ctx, o)
	}
	if o.hardwareProfile != "" {
		p, err := s.loadProfile(o.hardwareProfile)
		if err != nil {
			return nil, err
		}
		return verifier.SampleHardware(p, o.hardwareSampleCount, o.seed, o.hardwareProfile), nil
	}
	base, err := s.loadProfile("container")
	if err != nil {
		return nil, err
	}
	options := profileFitOptions(base.Hardware, s.simulate, o.seed, o.parallelism, o.kafkaImage)
	o.reportProgress("measuring a healthy cluster")
	restore := s.useInterruptPolicy(awaitCleanup)
	m, err := s.measureHealthyCluster(ctx, calibrate.HealthyScenario(), realKafkaOptions{
		image:              o.kafkaImage,
		repetitions:        calibrationRepetitions,
		seed:               o.seed,
		includeJavaClients: o.includeJavaClients,
		artifactDir:        o.artifactDir,
		progressLog:        logFuncWriter(o.reportProgress),
		imageWarningLog:    s.stderr,
		progress:           s.newProgressDisplay(&scenario.Spec{Name: "calibration"}, o.quiet),
		laterScenarios:     o.scenarios,
	})
	restore()
	if err != nil {
		return nil, err
	}
	o.reportProgress("fitting a hardware profile")
	p, err := calibrate.Fit(ctx, []calibrate.Measurement{m}, options)
	if err != nil {
		return nil, err
	}
	for _, warning := range p.Warnings {
		o.reportProgress("warning: " + warning)
	}
	return verifier.SampleHardware(p, o.hardwareSampleCount, o.seed, "measured here"), s.saveProfile(p, o.artifactDir)
}

// A logFuncWriter adapts a logging function to io.Writer. Each write becomes one message.
type logFuncWriter func(string)

func (log logFuncWriter) Write(text []byte) (int, error) {
	log(strings.TrimSpace(string(text)))
	return len(text), nil
}

// saveProfile writes p to profile.yaml in dir. It does nothing if dir is empty.
func (s *session) saveProfile(p *calibrate.Profile, dir string) error {
	if dir == "" {
		return nil
	}
	if err := s.files.createDir(dir); err != nil {
		return err
	}
	return s.writeFile(filepath.Join(dir, "profile.yaml"), p.Write)
}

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
