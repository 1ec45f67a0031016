package host

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

func TestWarmupNeedsRequestsAndCompileTime(t *testing.T) {
	for _, c := range []struct {
		name  string
		cores int
		gap   time.Duration // between requests
		want  time.Duration
	}{
		{"20,000 requests at 100/s", 8, 10 * time.Millisecond, 200 * time.Second},
		{"20 s on half of 8 cores", 8, 100 * time.Microsecond, 5 * time.Second},
		{"20 s on half of 2 cores", 2, 100 * time.Microsecond, 20 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := &scenario.Hardware{Cores: c.cores, Speed: 1, CPUPerRequest: time.Millisecond}
			m := Machines{
				brokers: []brokerResources{{hardware: h, faultSlowdownFactor: 1, backgroundCPUSlowdownFactor: 1}},
			}
			m.StartProcess(0, 0)
			if got := m.RequestCPUTime(0, 0); got != 3*h.CPUPerRequest {
				t.Errorf("the first request costs %v, want three times %v", got, h.CPUPerRequest)
			}
			now := sim.Time(0)
			for ; m.RequestCPUTime(0, 0) != h.CPUPerRequest && now < sim.Time(time.Hour); now = now.Add(c.gap) {
				m.CountRequest(now, 0)
			}
			// The speed changes in steps, and rounding can add one.
			if got := now.Sub(0); (got - c.want).Abs() > 2*jitUpdateInterval {
				t.Errorf("the warm-up takes %v, want %v", got, c.want)
			}
		})
	}
}
