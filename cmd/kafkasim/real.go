//go:build !windows

package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/kafkasim/kafkasim/harness/calibrate"
	"github.com/kafkasim/kafkasim/harness/engine"
	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/harness/load"
	"github.com/kafkasim/kafkasim/harness/measure"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// clientCommand is the hidden subcommand that is one client of a measured run.
const clientCommand = "client-process"

// measureKafka runs a scenario on real Kafka in containers.
func measureKafka(ctx context.Context, spec *scenario.Spec, o kafkaOptions) (*result.Set, error) {
	options, err := o.toMeasure(ctx, spec)
	if err != nil {
		return nil, err
	}
	return measure.Measure(ctx, spec, options)
}

// restPatience is how long a calibration waits for the machine to be at rest.
const restPatience = time.Minute

// measureHealthy runs a healthy scenario for a calibration.
func measureHealthy(ctx context.Context, spec *scenario.Spec, o kafkaOptions) (calibrate.Measurement, error) {
	options, err := o.toMeasure(ctx, spec)
	if err != nil {
		return calibrate.Measurement{}, err
	}
	if o.java && options.Image.Java != "" {
		options.Java = calibrate.HealthyJava()
	}
	busy := calibrate.AwaitRest(ctx, restPatience)
	set, read, err := measure.Healthy(ctx, spec, options)
	direct := calibrate.Direct{Follows: read.Starts, ClientCPU: read.ClientCPU, JavaCPU: read.JavaCPU, Idle: read.Idle, Other: read.Other, GCEvery: read.Collections, GCPause: read.Pauses}
	return calibrate.Measurement{Spec: spec, Set: set, Direct: direct, Busy: busy}, err
}

// toMeasure finds the engine and the image for a scenario, or says why it cannot be
// measured here.
func (o *kafkaOptions) toMeasure(ctx context.Context, spec *scenario.Spec) (measure.Options, error) {
	if err := measure.Check(spec); err != nil {
		return measure.Options{}, &codedError{exitInvalid, err}
	}
	grid, err := models.Grid(spec)
	if err != nil {
		return measure.Options{}, err
	}
	words := o.engine
	if words == nil {
		words = o.log
	}
	e, err := engine.Connect(ctx, words)
	if err != nil {
		return measure.Options{}, err
	}
	from, err := image.Resolve(ctx, e.Client(), o.image, image.DefaultKafka(spec.Clusters[0].Version))
	if err != nil {
		return measure.Options{}, err
	}
	self, err := os.Executable()
	if err != nil {
		return measure.Options{}, fmt.Errorf("find this program, which its client processes run: %w", err)
	}
	return measure.Options{
		Engine: e, Image: from, Repetitions: o.repetitions, Again: o.again, Seed: o.seed, Version: version,
		Command: []string{self, clientCommand}, Keep: o.keep, Grid: grid, Log: o.log,
	}, nil
}

// measurable is nil, or why real Kafka cannot run a scenario here.
func measurable(spec *scenario.Spec) error { return measure.Check(spec) }

// beClient is one client of a measured run.
func beClient(ctx context.Context, plan string, stdin io.Reader, stdout, stderr io.Writer) error {
	return load.Main(ctx, plan, stdin, stdout, stderr)
}
