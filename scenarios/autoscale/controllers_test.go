package autoscale

import (
	"math"
	"testing"
	"time"
)

func defaultFlinkConfig() *Config {
	return &Config{Kind: "flink", Min: 1, Max: 200, Interval: 15 * time.Second, Parameters: map[string]float64{
		"catch_up":               1800,
		"restart_time":           300,
		"utilization_target":     0.7,
		"utilization_min":        0.4,
		"utilization_max":        1,
		"max_scale_down_factor":  0.6,
		"max_scale_up_factor":    100_000,
		"scale_down_interval":    3600,
		"metrics_window":         900,
		"stabilization_interval": 300,
		"lag_threshold":          30,
		"backlog_threshold":      300,
	}}
}

func TestFlinkDesiredMembersWithBacklog(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		n, partitions            int
		capacity, input, backlog float64
		want                     int
	}{
		"13 are enough, and 16 divide 64 partitions (O16)": {8, 64, 105_000, 100_000, 18e6, 16},
		"a capacity between the bounds stays (O16)":        {10, 72, 140_000, 120_000, 9e6, 10},
		"too many for the load, by 60 % at most":           {40, 64, 400_000, 50_000, 0, 16},
		"never fewer while a backlog waits":                {40, 64, 400_000, 50_000, 20e6, 40},
		"no more than partitions":                          {8, 12, 100_000, 900_000, 0, 12},
	} {
		got, _ := newFlinkScaler(defaultFlinkConfig(), ticker{}).(*flinkScaler).desiredMembers(c.n, c.capacity, c.input,
			c.backlog, c.partitions)
		if got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}

// evaluateUntilResize evaluates the same group state repeatedly until the autoscaler changes the
// group size. It returns the number of evaluations and the last decision.
func evaluateUntilResize(s Scaler, v GroupState, maxEvaluations int) (int, Decision) {
	for i := range maxEvaluations {
		if d := s.Evaluate(&v); d.Members != v.RequestedMembers {
			return i + 1, d
		}
	}
	return maxEvaluations, Decision{Members: v.RequestedMembers}
}

// The Flink autoscaler scales up as soon as its metrics window is full, but delays scaling down by
// an hour. It reports its metric in records per second per member.
func TestFlinkWaitsForMetricsWindowAndDelaysScaleDown(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		input, processed, utilization float64
		want                          int
		wantResizeAt                  time.Duration
	}{
		{110_000, 95_000, 1, 16, 5*time.Minute + 15*time.Minute},
		{20_000, 20_000, 0.2, 4, 5*time.Minute + 15*time.Minute + time.Hour},
	} {
		s := New(defaultFlinkConfig(), 0)
		v := GroupState{
			RequestedMembers: 8, ReadyMembers: 8, ProcessedRecordsPerSecond: c.processed, Utilization: c.utilization,
		}
		v.Partitions = make([]PartitionOffsets, 64)
		var at time.Duration
		var last Decision
		for v.RequestedMembers == 8 && at < 2*time.Hour {
			at = s.NextEvaluationAt()
			v.Partitions[0].LogEnd = int64(c.input*at.Seconds()) + 1
			v.Partitions[0].Committed = v.Partitions[0].LogEnd
			last = s.Evaluate(&v)
			v.RequestedMembers = last.Members
		}
		if v.RequestedMembers != c.want || at != c.wantResizeAt {
			t.Errorf("%v records/s: %d members after %v, want %d after %v",
				c.input, v.RequestedMembers, at, c.want, c.wantResizeAt)
		}
		if perMember := c.processed / 8; !(math.Abs(last.MetricValue-perMember) <= 1) {
			t.Errorf("it saw %v records/s a member, and there were %v", last.MetricValue, perMember)
		}
	}
}

// The expected group sizes follow from the default constants of Mantis's Clutch autoscaler, for 10
// members, a CPU target of 60 % and a dead band of 25 percentage points above the target.
func TestClutchIntegratesErrorOutsideDeadBand(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		utilization       float64
		evaluations, want int
	}{
		// the control error is 5, so the first evaluation adds 0.01·5 + 0.01·5 members, which rounds up to 1
		{0.9, 1, 11},
		{0.47, 7, 9},   // the desired size falls by 0.26 members at the first evaluation and by 0.13 at each later one
		{0.8, 200, 10}, // 80 % CPU usage is inside the dead band, so the group size never changes
	} {
		s := New(&Config{
			Kind: "clutch", Min: 1, Max: 40, Interval: 30 * time.Second, Metric: "cpu", Parameters: map[string]float64{
				"set_point": 0.6, "rope_high": 0.25, "kp": 0.01, "kd": 0.01, "max_adjustment": 10, "cooldown": 300,
			},
		}, 0)
		after, d := evaluateUntilResize(s, GroupState{
			RequestedMembers: 10, ReadyMembers: 10, CPUUtilization: c.utilization, ProcessedRecordsPerSecond: 1000,
		}, 200)
		if after != c.evaluations || d.Members != c.want {
			t.Errorf("%v busy: %d members after %d looks, want %d after %d",
				c.utilization, d.Members, after, c.want, c.evaluations)
		}
	}
}

func TestClutchDampsOscillation(t *testing.T) {
	t.Parallel()
	var c clutchScaler
	// These are the expected gains after no scaling, after a scale-up, and after a scale-up and a scale-down.
	for _, want := range []float64{1, 1, 0.125} {
		if got := c.dampedGain(0); !(math.Abs(got-want) <= 1e-12) {
			t.Errorf("%d actions: %v, want %v", len(c.recentScaleDirections), got, want)
		}
		c.recentScaleDirections = append(c.recentScaleDirections, timestamped[int]{
			0, 1 - 2*len(c.recentScaleDirections),
		})
	}
}

// The autoscaler first learns the normal rate. When the load then rises to 1.2 times that rate, the
// group grows by 21% after one cooldown period, from 20 to 24 members.
func TestClutchRPSLearnsSetPoint(t *testing.T) {
	t.Parallel()
	s := New(&Config{Kind: "clutch_rps", Min: 1, Max: 100, Interval: 30 * time.Second, Parameters: map[string]float64{
		"rope_low":              0.3,
		"integral_decay":        0.1,
		"scale_up_above_pct":    0.205,
		"scale_up_multiplier":   1,
		"scale_down_multiplier": 1,
		"learn":                 600,
		"cooldown":              300,
	}}, 0)
	if after, d := evaluateUntilResize(s,
		GroupState{RequestedMembers: 20, ReadyMembers: 20, ProcessedRecordsPerSecond: 20_000}, 100); d.Members != 20 {
		t.Errorf("%d members after %d looks at what is usual", d.Members, after)
	}
	after, d := evaluateUntilResize(s,
		GroupState{RequestedMembers: 20, ReadyMembers: 20, ProcessedRecordsPerSecond: 24_000}, 100)
	if d.Members != 24 {
		t.Errorf("%d members after %d looks at 1.2 times as much, want 24", d.Members, after)
	}
}
