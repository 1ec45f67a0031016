package builder

import (
	"testing"

	"github.com/kafkasim/kafkasim/sim/rng"
)

func TestEachChoiceTakesOneDrawOfItsStream(t *testing.T) {
	b := New(7, "generator", "purpose")
	stream := rng.New(7, "generator", "purpose")
	for i := range 100 {
		if got, want := b.PickInt(0, 1, 2), stream.IntN(3); got != want {
			t.Fatalf("choice %d is %d, want %d", i, got, want)
		}
	}
}

func TestDocument(t *testing.T) {
	b := New(1, "generator", "purpose")
	b.MaybeLinef(1, "runs: %d", 2)
	b.MaybeLinef(0, "seed: %d", 3)
	b.List("topics")
	b.List("faults", Map("kind: network_loss", "loss: 5 %"))
	const want = "runs: 2\nfaults:\n  - {kind: network_loss, loss: 5 %}\n"
	if got := b.YAML(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
