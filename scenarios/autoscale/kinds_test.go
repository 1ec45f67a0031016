package autoscale

import (
	"maps"
	"slices"
	"testing"
	"time"
)

// newThroughputScaler returns an autoscaler of the given kind that tracks records per second per
// member.
func newThroughputScaler(kind string, parameters map[string]float64) Scaler {
	return New(&Config{
		Kind:       kind,
		Min:        2,
		Max:        100,
		Interval:   15 * time.Second,
		Metric:     "records_per_second",
		Target:     1000,
		Parameters: parameters,
	}, 0)
}

// simulateLoad runs an autoscaler on a consumer group that receives rate records per second. Each
// member can process 1190 records per second. It returns each new group size and the time of the
// change.
func simulateLoad(
	s Scaler,
	n int,
	until time.Duration,
	rate func(time.Duration) float64,
) (groupSizes []int, at []time.Duration) {
	const memberCapacity = 1190
	backlog := 0.0
	previous := time.Duration(0)
	for s.NextEvaluationAt() <= until {
		now := s.NextEvaluationAt()
		step := (now - previous).Seconds()
		backlog += rate(now) * step
		processed := min(backlog, memberCapacity*float64(n)*step)
		backlog -= processed
		previous = now
		v := GroupState{RequestedMembers: n, ReadyMembers: n, ProcessedRecordsPerSecond: processed / max(step, 1)}
		if d := s.Evaluate(&v); d.Members != n {
			n = d.Members
			groupSizes = append(groupSizes, n)
			at = append(at, now)
		}
	}
	return groupSizes, at
}

func defaultTargetTrackingParameters() map[string]float64 {
	return map[string]float64{
		"scale_out_cooldown": 300, "scale_in_cooldown": 300, "high_points": 3, "low_points": 15, "low_at": 0.9,
	}
}

// Saturated members process only 1.19 times the target rate, however high the load is, so the group
// grows slowly. During a cooldown, the autoscaler subtracts the previous scale-out from the next
// one. For example, a group of 12 members needs 3 more, but 2 were just added, so it gets only 1.
func TestTargetTrackingScaleOutIsLimitedBySaturatedMetric(t *testing.T) {
	t.Parallel()
	got, at := simulateLoad(newThroughputScaler("target_tracking", defaultTargetTrackingParameters()), 10,
		20*time.Minute, func(time.Duration) float64 { return 49_800 })
	if want := []int{12, 13, 16, 17, 21, 25}; !slices.Equal(got, want) {
		t.Fatalf("%v at %v, want %v", got, at, want)
	}
	for i, minute := range []int{3, 4, 9, 10, 15, 20} {
		if want := time.Duration(minute) * time.Minute; at[i] != want {
			t.Errorf("%d members at %v, want %v", got[i], at[i], want)
		}
	}
}

// A target tracking alarm scales the group at most once per one-minute data point, even with a
// shorter evaluation interval and no cooldown.
func TestTargetTrackingScalesAtMostOncePerDataPoint(t *testing.T) {
	t.Parallel()
	p := defaultTargetTrackingParameters()
	p["scale_out_cooldown"] = 0
	got, at := simulateLoad(newThroughputScaler("target_tracking", p), 10, 5*time.Minute, func(time.Duration) float64 {
		return 49_800
	})
	if want := []int{12, 15, 18}; !slices.Equal(got, want) {
		t.Fatalf("%v at %v, want %v", got, at, want)
	}
	for i := range at {
		if want := time.Duration(3+i) * time.Minute; at[i] != want {
			t.Errorf("%d members at %v, want %v", got[i], at[i], want)
		}
	}
}

func TestTargetTrackingScalesInSlowlyAndRoundsUp(t *testing.T) {
	t.Parallel()
	// 8,500 records/s need 8.5 members at 1000 records/s each, which rounds up to 9. The first data
	// point is at time 0, so the 15th is at 14 minutes.
	got, at := simulateLoad(newThroughputScaler("target_tracking", defaultTargetTrackingParameters()), 10, time.Hour,
		func(time.Duration) float64 { return 8500 })
	if !slices.Equal(got, []int{9}) || at[0] != 14*time.Minute {
		t.Errorf("%v at %v, want 9 at 14 min", got, at)
	}
}

func TestTargetTrackingWaitsForStartingMembers(t *testing.T) {
	t.Parallel()
	s := newThroughputScaler("target_tracking", defaultTargetTrackingParameters())
	for range 13 {
		s.Evaluate(&GroupState{RequestedMembers: 12, ReadyMembers: 10, ProcessedRecordsPerSecond: 11_500})
	}
	d := s.Evaluate(&GroupState{RequestedMembers: 12, ReadyMembers: 10, ProcessedRecordsPerSecond: 11_500})
	if d.Members != 12 || d.LimitedBy != WaitingForDataOrMembers {
		t.Errorf("%+v, want to wait for the two that have been asked for", d)
	}
}

// The total lag stays above its target at any group size, so the autoscaler keeps multiplying the
// number of members.
func TestTargetTrackingOnTotalLagNeverConverges(t *testing.T) {
	t.Parallel()
	s := New(&Config{
		Kind:       "target_tracking",
		Min:        2,
		Max:        100,
		Interval:   time.Minute,
		Metric:     "total_lag",
		Target:     100_000,
		Parameters: defaultTargetTrackingParameters(),
	}, 0)
	n := 4
	var groupSizes []int
	for s.NextEvaluationAt() < 20*time.Minute {
		d := s.Evaluate(&GroupState{RequestedMembers: n, ReadyMembers: n, Partitions: partitionsWithLag(48, 150_000)})
		if d.Members != n {
			n = d.Members
			groupSizes = append(groupSizes, n)
		}
	}
	if want := []int{6, 7, 8, 12, 14, 15, 16, 24, 28, 30}; !slices.Equal(groupSizes, want) {
		t.Errorf("%v, want %v", groupSizes, want)
	}
}

func TestThresholdUsesSeparateStepsAndCooldownsPerDirection(t *testing.T) {
	t.Parallel()
	p := map[string]float64{
		"scale_up_above": 1000, "scale_down_below": 500, "increment": 5, "decrement": 1, "points": 2, "of_points": 3,
		"cooldown": 300, "cooldown_up": 60,
	}
	// The group scales up when two metric samples exceed the threshold, and then once a minute
	// until the backlog is gone. After an hour the load drops, and the group scales down once every
	// five minutes.
	got, at := simulateLoad(newThroughputScaler("threshold", p), 10, 70*time.Minute, func(now time.Duration) float64 {
		if now < time.Hour {
			return 19_800
		}
		return 9000
	})
	if want := []int{15, 20, 25, 24, 23}; !slices.Equal(got, want) {
		t.Fatalf("%v, want %v", got, want)
	}
	const interval = 15 * time.Second
	want := []time.Duration{
		2 * interval, 6 * interval, 10 * interval, time.Hour + interval, time.Hour + interval + 5*time.Minute,
	}
	if !slices.Equal(at, want) {
		t.Errorf("at %v, want %v", at, want)
	}
}

func TestScheduleRepeatsDaily(t *testing.T) {
	t.Parallel()
	s := New(&Config{
		Kind: "schedule", Steps: []ScheduleStep{{At: 6 * time.Hour, Members: 200}, {At: 22 * time.Hour, Members: 50}},
	}, -10*time.Second)
	for _, want := range []struct {
		at      time.Duration
		members int
	}{{-10 * time.Second, 50}, {6 * time.Hour, 200}, {22 * time.Hour, 50}, {30 * time.Hour, 200}} {
		if at, d := s.NextEvaluationAt(), s.Evaluate(&GroupState{}); at != want.at || d.Members != want.members {
			t.Errorf("%d members at %v, want %d at %v", d.Members, at, want.members, want.at)
		}
	}
}

// With a metric delay, the autoscaler sees the value that was measured that long ago, and no value
// at first.
func TestMetricDelayYieldsOlderValues(t *testing.T) {
	t.Parallel()
	s := New(&Config{
		Kind: "threshold", Min: 1, Max: 9, Interval: 15 * time.Second, Metric: "cpu", MetricDelay: 40 * time.Second,
		Parameters: map[string]float64{"scale_up_above": 2, "points": 1, "of_points": 1},
	}, 0)
	var observed []float64
	for i := range 6 {
		d := s.Evaluate(&GroupState{RequestedMembers: 1, ReadyMembers: 1, CPUUtilization: float64(i+1) / 10})
		if (d.LimitedBy == MetricUnavailable) != (i < 3) {
			t.Errorf("look %d: %+v", i, d)
		}
		observed = append(observed, d.MetricValue)
	}
	if want := []float64{0, 0, 0, 0.1, 0.2, 0.3}; !slices.Equal(observed, want) {
		t.Errorf("it saw %v, want %v", observed, want)
	}
}

// Evaluate must not allocate memory, because it runs thousands of times per simulated day.
func TestEvaluateDoesNotAllocate(t *testing.T) {
	v := GroupState{
		RequestedMembers:          40,
		ReadyMembers:              40,
		Partitions:                partitionsWithLag(1000, 45_000),
		ProcessedRecordsPerSecond: 38_000,
		Utilization:               0.5,
	}
	for name, s := range map[string]Scaler{
		"flink":           New(defaultFlinkConfig(), 0),
		"clutch":          New(&Config{Kind: "clutch", Min: 1, Max: 99, Interval: time.Second}, 0),
		"clutch_rps":      New(&Config{Kind: "clutch_rps", Min: 1, Max: 99, Interval: time.Second}, 0),
		"keda":            newTestKeda(1000),
		"keda with block": newTestKeda(1000, withDefaultHPABehavior, withFlagEnabled("exclude_persistent_lag")),
		"target_tracking": newThroughputScaler("target_tracking", defaultTargetTrackingParameters()),
		"threshold":       newThroughputScaler("threshold", map[string]float64{"of_points": 5}),
	} {
		for range 1000 {
			s.Evaluate(&v)
		}
		if n := testing.AllocsPerRun(1000, func() { s.Evaluate(&v) }); n != 0 {
			t.Errorf("%s: %v allocations a look", name, n)
		}
	}
}

func BenchmarkEvaluate(b *testing.B) {
	v := GroupState{
		RequestedMembers:          40,
		ReadyMembers:              40,
		Partitions:                partitionsWithLag(1000, 45_000),
		ProcessedRecordsPerSecond: 38_000,
	}
	s := newTestKeda(1000)
	for b.Loop() {
		s.Evaluate(&v)
	}
}

func TestHPAScalesOnEachMetric(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		metric    string
		target    float64
		state     GroupState
		want      int
		limitedBy LimitReason
	}{
		"cpu within the tolerance: 71 % of 65 % (O7)": {
			"cpu", 0.65, GroupState{RequestedMembers: 10, ReadyMembers: 10, CPUUtilization: 0.71}, 10, WithinTolerance,
		},
		"cpu above it (O7)": {
			"cpu", 0.65, GroupState{RequestedMembers: 10, ReadyMembers: 10, CPUUtilization: 0.72}, 12, NotLimited,
		},
		"pods that start are taken to be idle": {
			"cpu", 0.5, GroupState{RequestedMembers: 20, ReadyMembers: 10, CPUUtilization: 0.99}, 20, WithinTolerance,
		},
		"a lag divided among them": {
			"lag",
			1000,
			GroupState{RequestedMembers: 4, ReadyMembers: 4, Partitions: partitionsWithLag(3, 6000)},
			6,
			NotLimited,
		},
		"the age of a lag against its target": {
			"lag_time",
			60,
			GroupState{RequestedMembers: 4, ReadyMembers: 4, OldestRecordAge: 90 * time.Second},
			6,
			NotLimited,
		},
		"records a second, beyond the limit": {
			"records_per_second",
			100,
			GroupState{RequestedMembers: 5, ReadyMembers: 5, ProcessedRecordsPerSecond: 2000},
			10,
			LimitedByPolicy,
		},
		"the worst partition against its target": {
			"max_lag",
			1000,
			GroupState{
				RequestedMembers: 4, ReadyMembers: 4, Partitions: []PartitionOffsets{{LogEnd: 1500}, {LogEnd: 100}},
			},
			6,
			NotLimited,
		},
		"a partition on average": {
			"average_lag",
			1000,
			GroupState{
				RequestedMembers: 4,
				ReadyMembers:     4,
				Partitions: []PartitionOffsets{
					{LogEnd: 1500, MergedPartitionCount: 1}, {LogEnd: 4500, MergedPartitionCount: 1},
				},
			},
			6,
			NotLimited,
		},
		"nobody to ask": {
			"cpu", 0.65, GroupState{RequestedMembers: 3}, 3, MetricUnavailable,
		},
	} {
		s := New(&Config{
			Kind: "hpa", Min: 1, Max: 40, Interval: 15 * time.Second, Metric: c.metric, Target: c.target,
			Parameters: map[string]float64{"tolerance": 0.1},
		}, 0)
		if d := s.Evaluate(&c.state); d.Members != c.want || d.LimitedBy != c.limitedBy {
			t.Errorf("%s: %+v, want %d members, held by %q", name, d, c.want, c.limitedBy)
		}
	}
}

// An HPA divides an external metric among the members (type average_value) or compares it directly
// with its target (type value). With several metrics, the HPA uses the largest desired group size.
// It does not scale down while a metric is unavailable.
func TestHPAHonorsMetricTypesAndPicksLargestDesiredSize(t *testing.T) {
	t.Parallel()
	v := GroupState{
		RequestedMembers:          4,
		ReadyMembers:              4,
		Partitions:                partitionsWithLag(3, 6000),
		OldestRecordAge:           90 * time.Second,
		ProcessedRecordsPerSecond: 4000,
		CPUUtilization:            0.9,
	}
	idle := GroupState{RequestedMembers: 4, ReadyMembers: 4, Partitions: partitionsWithLag(3, 600)}
	for name, c := range map[string]struct {
		metrics     []MetricTarget
		state       GroupState
		want        int
		metricIndex int
	}{
		"a lag divided among them":  {[]MetricTarget{{Metric: "lag", Target: 1000}}, v, 6, 0},
		"a lag against its target":  {[]MetricTarget{{Metric: "lag", Target: 4000, Type: "value"}}, v, 6, 0},
		"a time against its target": {[]MetricTarget{{Metric: "lag_time", Target: 60}}, v, 6, 0},
		"a time divided among them": {
			[]MetricTarget{{Metric: "lag_time", Target: 15, Type: "average_value"}}, v, 6, 0,
		},
		"what all process against a target": {
			[]MetricTarget{{Metric: "records_per_second", Target: 3000, Type: "value"}}, v, 6, 0,
		},
		"cpu asks for more than the lag": {
			[]MetricTarget{{Metric: "lag", Target: 2000}, {Metric: "cpu", Target: 0.6}}, v, 6, 1,
		},
		"the lag asks for more than cpu": {
			[]MetricTarget{{Metric: "lag", Target: 1000}, {Metric: "cpu", Target: 0.9}}, v, 6, 0,
		},
		"both for fewer": {
			[]MetricTarget{{Metric: "lag", Target: 1000}, {Metric: "cpu", Target: 0.9}}, idle, 1, 0,
		},
		"cpu cannot be seen": {
			[]MetricTarget{{Metric: "lag", Target: 1000}, {Metric: "cpu", Target: 0.9}},
			GroupState{RequestedMembers: 4, Partitions: partitionsWithLag(3, 600)},
			4,
			0,
		},
	} {
		config := &Config{
			Kind:       "hpa",
			Min:        1,
			Max:        40,
			Interval:   15 * time.Second,
			Metric:     c.metrics[0].Metric,
			Target:     c.metrics[0].Target,
			Also:       c.metrics[1:],
			Words:      map[string]string{"metric_type": c.metrics[0].Type},
			Parameters: map[string]float64{"tolerance": 0.1},
			Behavior:   &Behavior{},
		}
		withDefaultHPABehavior(config)
		config.Behavior.Down.Window = 0
		if d := New(config, 0).Evaluate(&c.state); d.Members != c.want || d.MetricIndex != c.metricIndex {
			t.Errorf("%s: %+v, want %d members for metric %d", name, d, c.want, c.metricIndex)
		}
	}
}

// High CPU usage doubles the group size after 15 minutes, and very low usage halves it after six
// hours, but never below the minimum.
func TestManagedFlinkDoublesAndHalvesGroupSize(t *testing.T) {
	t.Parallel()
	s := New(&Config{Kind: "managed_flink", Min: 3, Max: 10, Interval: 15 * time.Second, Metric: "cpu"}, 0)
	n := 4
	groupSizes := map[time.Duration]int{}
	for s.NextEvaluationAt() < 20*time.Hour {
		now := s.NextEvaluationAt()
		busy := 0.8
		if now >= time.Hour {
			busy = 0.05
		}
		if d := s.Evaluate(&GroupState{RequestedMembers: n, ReadyMembers: n, CPUUtilization: busy}); d.Members != n {
			n = d.Members
			groupSizes[now] = d.Members
		}
	}
	want := map[time.Duration]int{
		14 * time.Minute: 8, 29 * time.Minute: 10, 6*time.Hour + 59*time.Minute: 5, 12*time.Hour + 59*time.Minute: 3,
	}
	if !maps.Equal(groupSizes, want) {
		t.Errorf("%v, want %v", groupSizes, want)
	}
}

// An unknown kind must not silently run as an autoscaler that never scales.
func TestUnknownAutoscalerKindPanics(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"", "vpa", "pid"} {
		func() {
			defer func() {
				if recover() == nil {
					t.Errorf("an autoscaler of kind %q runs", kind)
				}
			}()
			New(&Config{Kind: kind, Min: 1, Max: 9, Interval: time.Second}, 0)
		}()
	}
}
