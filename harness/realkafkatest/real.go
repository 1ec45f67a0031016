// Package realkafkatest provides tests with a container engine and an image for running real Kafka.
package realkafkatest

import (
	"os"
	"testing"

	"github.com/kafkasim/kafkasim/harness/engine"
	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// RequireEngineAndImage assigns a test to make real, and returns a container engine and a Kafka image.
func RequireEngineAndImage(t *testing.T) (*engine.Engine, image.Image) {
	t.Helper()
	effort.Real(t)
	e, err := engine.Connect(t.Context(), os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = e.Close() })
	resolver := image.Resolver{
		Engine: e, KafkaVersion: "4.3.1", Log: t.Output(), OnStep: func(step string) { t.Log(step) },
	}
	found, err := resolver.Resolve(t.Context(), kafkaconfig.ClientLibraries)
	if err != nil {
		t.Fatal(err)
	}
	return e, found
}
