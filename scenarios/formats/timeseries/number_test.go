package timeseries

import (
	"testing"
	"time"
)

// Grafana puts a magnitude before each of its throughput units, as in "3.85K c/s".
func TestMagnitudeAppliesToEveryThroughputUnit(t *testing.T) {
	t.Parallel()
	for unit, period := range map[string]time.Duration{
		"c/s":    time.Second,
		"ops/s":  time.Second,
		"req/s":  time.Second,
		"rd/s":   time.Second,
		"wr/s":   time.Second,
		"io/s":   time.Second,
		"evt/s":  time.Second,
		"msg/s":  time.Second,
		"rec/s":  time.Second,
		"rows/s": time.Second,
		"rps":    time.Second,
		"mps":    time.Second,
		"c/m":    time.Minute,
		"ops/m":  time.Minute,
		"wr/m":   time.Minute,
		"rpm":    time.Minute,
	} {
		for prefix, want := range map[string]float64{"": 2, "K": 2e3, "M": 2e6, "B": 2e9} {
			cell := "2" + prefix + " " + unit
			value, info, err := parseQuantity(cell, '.', HeadingInfo{UnitMultiplier: 1})
			if got := value * info.UnitMultiplier; err != nil || got != want || info.Unit != Records ||
				info.RatePeriod != period {
				t.Errorf("%q is %v with %+v (%v), want %v records per %v", cell, got, info, err, want, period)
			}
		}
	}
}
