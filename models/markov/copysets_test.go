package markov

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// TestPlacementOfKafka: six brokers in three racks of two have 2³ sets that spread over the racks,
// of the 20 there may be.
func TestPlacementOfKafka(t *testing.T) {
	stream := rng.New(1, "placement", "test")
	placement := controller.PlaceReplicas([]string{"a", "a", "b", "b", "c", "c"}, 200, 3, stream.IntN)
	if n := len(Copysets(placement)); n != 8 {
		t.Fatalf("%d different sets, want 8", n)
	}
}
