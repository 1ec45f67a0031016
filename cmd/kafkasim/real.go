//go:build !windows

package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/harness/calibrate"
	"github.com/kafkasim/kafkasim/harness/engine"
	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/harness/load"
	"github.com/kafkasim/kafkasim/harness/measure"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// clientSubcommand is the name of the hidden subcommand that runs one client process of a
// measurement.
const clientSubcommand = "client-process"

// measureKafka runs a scenario on real Kafka in containers.
func measureKafka(ctx context.Context, spec *scenario.Spec, o realKafkaOptions) (*result.Set, error) {
	defer o.progress.startSteps(ctx)()
	options, err := o.harnessOptions(ctx, spec)
	if err != nil {
		return nil, err
	}
	return measure.Measure(ctx, spec, options)
}

// idleWaitTimeout is how long a calibration waits for the machine to become idle.
const idleWaitTimeout = time.Minute

// measureHealthy runs a fault-free scenario on real Kafka and returns the measurement for a
// calibration.
func measureHealthy(ctx context.Context, spec *scenario.Spec, o realKafkaOptions) (calibrate.Measurement, error) {
	defer o.progress.startSteps(ctx)()
	options, err := o.harnessOptions(ctx, spec)
	if err != nil {
		return calibrate.Measurement{}, err
	}
	if o.includeJavaClients && options.Image.ClientImage(scenario.Java) != "" {
		options.JavaCalibrationSpec = calibrate.HealthyJavaScenario()
	}
	for _, later := range o.laterScenarios {
		if _, err := o.resolveImage(ctx, options.Engine, later); err != nil {
			return calibrate.Measurement{}, err
		}
	}
	o.progress.setStep("waiting until the machine is idle")
	busy := calibrate.AwaitIdle(ctx, idleWaitTimeout)
	set, readings, err := measure.RunHealthyCluster(ctx, spec, options)
	return calibrate.Measurement{
		Spec: spec, Results: set, HardwareReadings: readings, BackgroundCPUUtilization: busy,
	}, err
}

// harnessOptions connects to the container engine, resolves the Kafka image and returns the options
// for measuring spec. It returns an error if spec cannot be measured on this machine.
func (o *realKafkaOptions) harnessOptions(ctx context.Context, spec *scenario.Spec) (measure.Options, error) {
	if err := measure.Check(spec); err != nil {
		return measure.Options{}, &exitError{exitInvalidInput, err}
	}
	grid, err := models.TimeSeriesGrid(spec)
	if err != nil {
		return measure.Options{}, err
	}
	e, err := engine.Connect(ctx, o.progressLog)
	if err != nil {
		return measure.Options{}, testbedError{err}
	}
	if err := sizeOf(e).CheckLoad(spec); err != nil {
		return measure.Options{}, &exitError{exitInvalidInput, err}
	}
	kafkaImage, err := o.resolveImage(ctx, e, spec)
	if err != nil {
		return measure.Options{}, testbedError{err}
	}
	self, err := os.Executable()
	if err != nil {
		return measure.Options{}, fmt.Errorf("cannot locate the kafkasim executable to start client processes: %w", err)
	}
	return measure.Options{
		Engine:          e,
		Image:           kafkaImage,
		Repetitions:     o.repetitions,
		MaxRetries:      o.maxRetries,
		Seed:            o.seed,
		Version:         kafkasim.Version,
		ClientCommand:   []string{self, clientSubcommand},
		RawDataDir:      o.artifactDir,
		Grid:            grid,
		Log:             o.progressLog,
		FirstRepetition: o.firstRepetition,
		OnRepetition:    o.onRepetition,
		OnDisturbance:   o.onDisturbance,
		LaterScenarios:  o.laterScenarios,
		OnProgress:      func(p measure.Progress) { o.progress.setTimedStep(p.Step, p.StepTime, p.LaterTime) },
	}, nil
}

// resolveImage returns the images that spec needs, and builds those that are missing.
func (o *realKafkaOptions) resolveImage(ctx context.Context, e image.Engine, spec *scenario.Spec) (image.Image, error) {
	resolver := image.Resolver{
		Engine:       e,
		KafkaVersion: image.DefaultKafkaVersion(spec.Clusters[0].Version),
		BrokerImage:  o.image,
		Log:          o.imageWarningLog,
		OnStep:       o.progress.setStep,
	}
	return resolver.Resolve(ctx, measure.ContainerLibraries(spec))
}

// checkMeasurable returns an error if spec cannot be run on real Kafka on any engine.
func checkMeasurable(spec *scenario.Spec) error { return measure.Check(spec) }

func findEngineSize(ctx context.Context, log io.Writer) (engineSize, error) {
	e, err := engine.Connect(ctx, log)
	if err != nil {
		return nil, testbedError{err}
	}
	return sizeOf(e), nil
}

func sizeOf(e *engine.Engine) measure.EngineSize {
	return measure.EngineSize{Cores: e.CPUCount, MemoryBytes: e.MemoryBytes}
}

// runClientProcess runs one Kafka client process during a measurement on real Kafka. The file at
// the path plan describes what the client does.
func runClientProcess(ctx context.Context, plan string, stdin io.Reader, stdout, stderr io.Writer) error {
	return load.Main(ctx, plan, stdin, stdout, stderr)
}
