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
	options, err := o.harnessOptions(ctx, spec)
	if err != nil {
		return calibrate.Measurement{}, err
	}
	if o.includeJavaClients && options.Image.JavaClientImage != "" {
		options.JavaCalibrationSpec = calibrate.HealthyJavaScenario()
	}
	busy := calibrate.AwaitIdle(ctx, idleWaitTimeout)
	set, readings, err := measure.RunHealthyCluster(ctx, spec, options)
	direct := calibrate.HardwareReadings{
		BrokerStartToFirstFetchTimes: readings.BrokerStartTimes,
		ClientCPUPerRequest:          readings.ClientCPUPerRequest,
		JavaClientCPUPerRequest:      readings.JavaClientCPUPerRequest,
		IdleBrokerCoresUsed:          readings.IdleBrokerCoresUsed,
		BackgroundCoresUsed:          readings.OverheadCoresUsed,
		GCIntervals:                  readings.GCIntervals,
		GCPauses:                     readings.GCPauses,
	}
	return calibrate.Measurement{
		Spec: spec, Results: set, HardwareReadings: direct, BackgroundCPUUtilization: busy,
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
	engineLog := o.engineLog
	if engineLog == nil {
		engineLog = o.progressLog
	}
	e, err := engine.Connect(ctx, engineLog)
	if err != nil {
		return measure.Options{}, testbedError{err}
	}
	kafkaImage, err := image.Resolve(ctx, e.Client(), o.image, image.DefaultKafkaVersion(spec.Clusters[0].Version))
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
	}, nil
}

// checkMeasurable returns an error if spec cannot be run on real Kafka on this machine.
func checkMeasurable(spec *scenario.Spec) error { return measure.Check(spec) }

// runClientProcess runs one Kafka client process during a measurement on real Kafka. The file at
// the path plan describes what the client does.
func runClientProcess(ctx context.Context, plan string, stdin io.Reader, stdout, stderr io.Writer) error {
	return load.Main(ctx, plan, stdin, stdout, stderr)
}
