package main

import (
	"context"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A calibrateFunc measures the local machine's hardware profile, or reads one from a file.
type calibrateFunc func(context.Context, verifyCalibrationOptions) (*calibratedHardware, error)

// verifyCalibrationOptions configures the calibration step of `kafkasim verify`.
type verifyCalibrationOptions struct {
	// hardware profile to use, as a file or a built-in name; "" to calibrate the local machine
	hardwareProfile     string
	hardwareSampleCount int    // number of hardware configurations to draw from the profile
	seed                uint64 // seed for drawing hardware configurations from the profile
	parallelism         int    // number of concurrent simulations
	kafkaImage          string // Kafka container image; "" for the default
	includeJavaClients  bool   // whether to calibrate Java clients too, because a scenario to verify uses them
	artifactDir         string
	reportProgress      func(stage string)
	quiet               bool
	scenarios           []*scenario.Spec // those to verify, if they are known
}

// calibratedHardware is a hardware profile whose uncertainty is represented by a list of randomly
// drawn hardware configurations.
type calibratedHardware struct {
	// hardwareSamples holds hardware configurations that are equally likely given the calibration
	// measurements. It has one element if the hardware profile is treated as exact.
	hardwareSamples []scenario.Hardware
	fitted          scenario.Hardware // the most likely configuration
	// origin of the hardware profile; its HardwareProfileCount is set by newPredictionVerifier
	provenance verify.Calibration
}
