// Package imagetest provides tests with a container engine and an image for running real Kafka.
package imagetest

import (
	"os"
	"testing"

	"github.com/kafkasim/kafkasim/harness/engine"
	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// RequireEngineAndImage returns a container engine and a Kafka image. It skips the test with -short. If the
// engine or the image is unavailable, it skips the test, or fails it if KAFKASIM_REQUIRE_KAFKA=1 is
// set.
func RequireEngineAndImage(t *testing.T) (*engine.Engine, image.Image) {
	t.Helper()
	if testing.Short() {
		t.Skip("real Kafka takes its time")
	}
	skipOrFail := t.Skipf
	if os.Getenv("KAFKASIM_REQUIRE_KAFKA") == "1" {
		skipOrFail = t.Fatalf
	}
	e, err := engine.Connect(t.Context(), os.Stderr)
	if err != nil {
		skipOrFail("no real Kafka in this test: %v", err)
	}
	t.Cleanup(func() { _ = e.Close() })
	resolver := image.Resolver{
		Engine: e, KafkaVersion: "4.3.1", Log: t.Output(), OnStep: func(step string) { t.Log(step) },
	}
	found, err := resolver.Resolve(t.Context(), kafkaconfig.ClientLibraries)
	if err != nil {
		skipOrFail("no real Kafka in this test: %v", err)
	}
	return e, found
}
