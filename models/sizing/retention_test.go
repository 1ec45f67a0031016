package sizing

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestRetainedRecordsOfDiurnalLoadMatchClosedForm uses a smooth daily curve with a peak-to-trough
// ratio of 5. Its mean over the h hours around the peak is 0.6 + 0.4·sin(x)/x of the peak, with x =
// π·h/24.
func TestRetainedRecordsOfDiurnalLoadMatchClosedForm(t *testing.T) {
	rate := &scenario.RateCurve{Shape: scenario.DiurnalRate, Peak: 1e6, Trough: 2e5, Period: 24 * time.Hour, Weekend: 1}
	for _, c := range []struct {
		retention time.Duration
		share     float64 // expected records as a fraction of peak rate × retention
	}{
		{4 * time.Hour, 0.982},
		{6 * time.Hour, 0.960},
		{8 * time.Hour, 0.931},
		{24 * time.Hour, 0.6},
		{7 * 24 * time.Hour, 0.6},
	} {
		got := maxRetainedRecords(rate, day, c.retention) / (1e6 * c.retention.Seconds())
		if !(math.Abs(got-c.share) <= 0.0005) {
			t.Errorf("retention %v: %.4f of peak × time, want %.3f", c.retention, got, c.share)
		}
	}
}
