package main

import (
	"context"

	"github.com/kafkasim/kafkasim/reports/verify"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A calibrateFunc measures the local machine's hardware profile, or reads one from a file.
type calibrateFunc func(context.Context, calibrateOptions) (*calibratedHardware, error)

// calibrateOptions configures the calibration step of `kafkasim verify`.
type calibrateOptions struct {
	hardwareProfile    string // profile to read instead of measuring; "" to measure
	sampleCount        int    // number of hardware samples to draw from the profile
	seed               uint64 // seed for drawing the hardware samples
	parallel           int    // number of concurrent simulations
	image              string // Kafka container image; "" for the default
	includeJavaClients bool   // the scenarios to verify use Java clients
	artifactDir        string
	progress           func(stage string)
}

// calibratedHardware is a hardware profile and its uncertainty, represented by samples.
type calibratedHardware struct {
	// samples holds hardware configurations that are equally likely given the measurements. It has
	// one element if the profile is treated as exact.
	samples    []scenario.Hardware
	provenance verify.Calibration // the caller fills in the Draws field
}

// resolveHardware returns the hardware that a verification simulates. It uses the injected
// calibrateFunc if there is one.
func (s *session) resolveHardware(ctx context.Context, o calibrateOptions) (*calibratedHardware, error) {
	if s.calibrate != nil {
		return s.calibrate(ctx, o)
	}
	return s.hardwareForVerify(ctx, o)
}
