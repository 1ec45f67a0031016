package mirror

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/models/kafka"
)

// TestMirrorMakerOffsetTranslationMatchesKafka checks how many records a consumer reads again after
// its offset has been translated. The expected figures come from a reimplementation of Kafka 4.3's
// OffsetSyncStore.updateSyncArray, with one offset sync every 101 records.
func TestMirrorMakerOffsetTranslationMatchesKafka(t *testing.T) {
	t.Parallel()
	for _, want := range []struct{ lag, mean, maximum kafka.Offset }{
		{50, 49, 99}, {1000, 499, 1614}, {10_000, 5000, 12_923}, {100_000, 50_018, 103_418},
	} {
		// Test one full period, after which the pattern of retained offset syncs repeats.
		const from, period = 1_000_000, 2048 * recordsPerOffsetSync
		var sum, maximum kafka.Offset
		for end := kafka.Offset(from); end < from+period; end++ {
			reread := end - want.lag - TranslateOffset(end-want.lag, end)
			if reread < 0 {
				t.Fatalf("lag %d at %d: %d records are skipped", want.lag, end, -reread)
			}
			sum += reread
			maximum = max(maximum, reread)
		}
		// The reference figures come from a sample of log end offsets, so they may miss the maximum
		// by a few records.
		mean := float64(sum) / period
		if !(math.Abs(mean-float64(want.mean)) <= max(1, 0.002*float64(want.mean))) || maximum < want.maximum ||
			maximum > want.maximum+5 {
			t.Errorf("lag %d: %.1f records are read again on average and %d at most, want %d and %d",
				want.lag, mean, maximum, want.mean, want.maximum)
		}
	}
	for _, c := range []struct{ committed, end, want kafka.Offset }{
		{-1, 10, -1}, {0, 0, 0}, {10, 10, 1}, {202, 250, 202}, {31_200, 40_000, 25_857},
	} {
		if got := TranslateOffset(c.committed, c.end); got != c.want {
			t.Errorf("offset %d of %d is translated to %d, want %d", c.committed, c.end, got, c.want)
		}
	}
}
