package batch

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/models/kafka"
)

// TestTranslateOffset compares the records that are read again with the figures of a reimplementation
// of Kafka 4.3's OffsetSyncStore.updateSyncArray that received one offset sync every 101 records.
func TestTranslateOffset(t *testing.T) {
	t.Parallel()
	for _, want := range []struct{ lag, mean, most kafka.Offset }{
		{50, 49, 99}, {1000, 499, 1614}, {10_000, 5000, 12_923}, {100_000, 50_018, 103_418},
	} {
		const from, ends = 1_000_000, 2048 * offsetSyncEvery // a whole period of the kept syncs
		var sum, most kafka.Offset
		for end := kafka.Offset(from); end < from+ends; end++ {
			again := end - want.lag - translateOffset(end-want.lag, end)
			if again < 0 {
				t.Fatalf("lag %d at %d: %d records are skipped", want.lag, end, -again)
			}
			sum, most = sum+again, max(most, again)
		}
		// The reference sampled the log ends, and so may miss the extremes by a few records.
		mean := float64(sum) / ends
		if math.Abs(mean-float64(want.mean)) > max(1, 0.002*float64(want.mean)) || most < want.most || most > want.most+5 {
			t.Errorf("lag %d: %.1f records are read again on average and %d at most, want %d and %d", want.lag, mean, most, want.mean, want.most)
		}
	}
	for _, c := range []struct{ committed, end, want kafka.Offset }{{-1, 10, -1}, {0, 0, 0}, {10, 10, 1}, {202, 250, 202}, {31_200, 40_000, 25_857}} {
		if got := translateOffset(c.committed, c.end); got != c.want {
			t.Errorf("offset %d of %d is translated to %d, want %d", c.committed, c.end, got, c.want)
		}
	}
}
