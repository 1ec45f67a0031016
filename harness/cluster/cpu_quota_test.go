package cluster

import "testing"

func TestCPULimitStaysWithinTheKernelsRange(t *testing.T) {
	t.Parallel()
	for cores, want := range map[float64][2]int64{
		4: {40_000, 10_000}, 0.25: {2500, 10_000}, 0.0625: {1000, 16_000}, 1e-15: {1000, 1_000_000},
	} {
		limit := cpuLimit(cores)
		if got := [2]int64{limit.CPUQuota, limit.CPUPeriod}; got != want {
			t.Errorf("%g cores have the quota and period %v, want %v", cores, got, want)
		}
	}
}
