package markov

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// TestCopysetsOfRackAwarePlacement checks that six brokers in three racks form 2³ rack-aware
// replica sets, out of 20 possible ones.
func TestCopysetsOfRackAwarePlacement(t *testing.T) {
	stream := rng.New(1, "placement", "test")
	placement := controller.PlaceReplicas([]string{"a", "a", "b", "b", "c", "c"}, 200, 3, stream.IntN)
	if n := len(Copysets(placement)); n != 8 {
		t.Fatalf("%d different sets, want 8", n)
	}
}
