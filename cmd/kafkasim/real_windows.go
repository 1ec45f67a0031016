package main

import (
	"context"
	"errors"
	"io"

	"github.com/kafkasim/kafkasim/harness/calibrate"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// errNoKafka: clusters are frozen and killed by signals that Windows does not have.
var errNoKafka = errors.New("real Kafka is measured on Linux and macOS; simulations run here too")

func measureKafka(context.Context, *scenario.Spec, kafkaOptions) (*result.Set, error) {
	return nil, errNoKafka
}

func measureHealthy(context.Context, *scenario.Spec, kafkaOptions) (calibrate.Measurement, error) {
	return calibrate.Measurement{}, errNoKafka
}

func measurable(*scenario.Spec) error { return errNoKafka }

func beClient(context.Context, string, io.Reader, io.Writer, io.Writer) error { return errNoKafka }
