package main

import (
	"context"
	"errors"
	"io"

	"github.com/kafkasim/kafkasim/harness/calibrate"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// errNoKafka is returned on Windows, which lacks the signals used to pause and kill cluster
// processes.
var errNoKafka = errors.New("measuring real Kafka requires Linux or macOS; only simulations run on Windows")

func measureKafka(context.Context, *scenario.Spec, realKafkaOptions) (*result.Set, error) {
	return nil, errNoKafka
}

func measureHealthy(context.Context, *scenario.Spec, realKafkaOptions) (calibrate.Measurement, error) {
	return calibrate.Measurement{}, errNoKafka
}

func checkMeasurable(*scenario.Spec) error { return errNoKafka }

func findEngineSize(context.Context, io.Writer) (engineSize, error) { return nil, errNoKafka }

func runClientProcess(context.Context, string, io.Reader, io.Writer, io.Writer) error {
	return errNoKafka
}
