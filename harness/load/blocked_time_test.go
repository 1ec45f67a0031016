package load

import (
	"testing"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// TestBlockedTimeMatchesBruteForce adds random blocked intervals and compares the tracker's total
// with a nanosecond-by-nanosecond count.
func TestBlockedTimeMatchesBruteForce(t *testing.T) {
	t.Parallel()
	s := rng.New(1, "load", "blocking")
	for range 200 {
		var b blockedTimeTracker
		var busy [400]bool
		queryAt := int64(0)
		end := int64(0)
		for range 20 {
			from := end + int64(s.IntN(5))
			end = from + int64(s.IntN(10))
			b.add(from, end)
			for at := from; at < end; at++ {
				busy[at] = true
			}
			queryAt = max(queryAt, end-int64(s.IntN(60)))
			want := int64(0)
			for at := queryAt; at < int64(len(busy)); at++ {
				if busy[at] {
					want++
				}
			}
			if got := b.blockedNanosSince(queryAt); got != want {
				t.Fatalf("%d ns blocked since %d, want %d", got, queryAt, want)
			}
		}
	}
}
