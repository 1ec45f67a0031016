package tally_test

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/stats"
)

func TestLagPeakDrainTime(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		lags      []int64 // lag samples one second apart, starting at the end of the warm-up
		drain     time.Duration
		drained   bool
		undrained bool
	}{
		"never any lag":              {lags: []int64{0, 0, 0}},
		"up and down":                {lags: []int64{0, 50, 100, 40, 11, 10, 0}, drain: 3 * time.Second, drained: true},
		"still up":                   {lags: []int64{0, 100, 20}, undrained: true},
		"a tenth above its level":    {lags: []int64{40, 140, 51, 50}, drain: 2 * time.Second, drained: true},
		"a higher peak after":        {lags: []int64{0, 10, 0, 30, 30, 3}, drain: 2 * time.Second, drained: true},
		"a higher peak and still up": {lags: []int64{0, 10, 0, 30}, undrained: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var p tally.LagPeakTracker
			for i, lag := range c.lags {
				p.Observe(time.Duration(i+1)*time.Second, lag, i == 0)
			}
			if d, ok := p.DrainTime(); d != c.drain || ok != c.drained || p.IsUndrained() != c.undrained {
				t.Errorf("drained in %v: %v, held %v; want %v, %v, %v",
					d, ok, p.IsUndrained(), c.drain, c.drained, c.undrained)
			}
		})
	}
}

func newSketch(values ...int64) *stats.Sketch {
	s := new(stats.Sketch)
	for _, v := range values {
		s.Add(v, 1)
	}
	return s
}

// TestOverallMetricsAggregatePerLabelMetrics checks how per-topic, per-producer and per-group
// values are combined into a metric without labels. Counts are summed, durations take the worst
// value, and distributions are merged.
func TestOverallMetricsAggregatePerLabelMetrics(t *testing.T) {
	t.Parallel()
	s := tally.Counts{
		Spec: &scenario.Spec{
			Clusters:  make([]scenario.Cluster, 1),
			Topics:    []scenario.Topic{{Name: "a", Partitions: 2}, {Name: "b", Partitions: 1}},
			Producers: []scenario.Producer{{Name: "p"}, {Name: "q", Topic: 1}},
			Groups:    []scenario.Group{{Name: "g", Topics: []int{0, 1}}, {Name: "h", Topics: []int{1}}},
			Faults:    []scenario.Fault{{At: 4 * time.Second, Kind: scenario.AddPartitions, Topic: 1, Partitions: 3}},
		},
		LoadPhaseDuration: 10 * time.Second,
		Producers: []tally.Producer{
			{Generated: 3, Latency: newSketch(1)},
			{
				Generated: 4, LostToFullBuffer: 1, LostExpired: 1, WrittenButReportedFailed: 1,
				Latency: newSketch(5, 9),
			},
		},
		Topics: []tally.Topic{
			{
				LongestProduceStall: time.Second,
				UnavailableTime:     6 * time.Second,
				CleanElections:      1,
				FailoverTimes:       newSketch(7),
			},
			{LongestProduceStall: 3 * time.Second, CleanElections: 2},
		},
		Groups: []tally.Group{
			{
				Rebalances:            1,
				LongestRebalancePause: time.Second,
				HasRebalancePause:     true,
				LagRecords:            newSketch(8),
				ConsumptionByTopic:    []tally.TopicConsumption{{DuplicatedRecords: 2}, {}},
			},
			{
				Rebalances:         1,
				LagRecords:         newSketch(4, 4, 4),
				ConsumptionByTopic: []tally.TopicConsumption{{DuplicatedRecords: 5}},
			},
		},
	}
	seen := map[string]result.Observation{}
	for _, o := range s.MetricObservations() {
		if _, isDuplicate := seen[o.Name]; isDuplicate {
			t.Errorf("%s is there twice", o.Name)
		}
		seen[o.Name] = o
	}
	for name, want := range map[string]float64{
		"records.generated":                    7,
		"records.generated{topic=b}":           4,
		"produce.stall":                        3,
		"elections.clean":                      3,
		"rebalances":                           2,
		"rebalance.pause":                      1,
		"records.duplicated.consumed":          7,
		"records.duplicated.consumed{topic=b}": 5,
		"records.duplicated.consumed{group=g}": 2,
	} {
		if o := seen[name]; !o.Observed || o.Value != want {
			t.Errorf("%s = %v (observed %v), want %v", name, o.Value, o.Observed, want)
		}
	}
	if d := seen["produce.latency"].Distribution; d.Count() != 3 || d.Max() != 9 {
		t.Errorf("produce.latency pools %d values", d.Count())
	}
	if d := seen["lag.records"].Distribution; d.Count() != 1 || d.Max() != 8 {
		t.Error("lag.records is not that of the worst group")
	}
	// The total is 42 partition-seconds: 3 partitions for 10 s, plus 2 added partitions for 6 s.
	if o := seen["produce.availability"]; o.Numerator != 36e9 || o.Denominator != 42e9 {
		t.Errorf("produce.availability %v of %v", o.Numerator, o.Denominator)
	}
	if o := seen["produce.success"]; o.Numerator != 4 || o.Denominator != 7 {
		t.Errorf("produce.success %v of %v", o.Numerator, o.Denominator)
	}
	for _, name := range []string{
		"loss.bound.acked", "rebalance.pause{group=h}", "lag.drain", "broker.utilization", "leader.failover{topic=b}",
	} {
		if o, found := seen[name]; !found || o.Observed {
			t.Errorf("%s: %+v", name, o)
		}
	}
}

func TestRebalancePauseIsZeroOnlyIfGroupsHaveReadWithoutOne(t *testing.T) {
	t.Parallel()
	reader := tally.Group{ConsumptionByTopic: []tally.TopicConsumption{{DeliveryLatency: newSketch(1)}}}
	idle := tally.Group{ConsumptionByTopic: []tally.TopicConsumption{{}}}
	stuck := tally.Group{ConsumptionByTopic: idle.ConsumptionByTopic, LagRecords: newSketch(5)}
	for name, c := range map[string]struct {
		groups   []tally.Group
		protocol scenario.Protocol
		isZero   bool
	}{
		"a group reads":          {groups: []tally.Group{reader}, isZero: true},
		"another has no records": {groups: []tally.Group{reader, idle}, isZero: true},
		"another never starts":   {groups: []tally.Group{reader, stuck}},
		"a share group reads":    {groups: []tally.Group{reader}, protocol: scenario.ShareProtocol},
		"there is no group":      {},
	} {
		spec := &scenario.Spec{Clusters: make([]scenario.Cluster, 1), Topics: []scenario.Topic{{Name: "t"}}}
		for range c.groups {
			spec.Groups = append(spec.Groups, scenario.Group{Name: "g", Topics: []int{0}, Protocol: c.protocol})
		}

		counts := tally.Counts{Spec: spec, Topics: make([]tally.Topic, 1), Groups: c.groups}
		o, found := lists.Find(counts.MetricObservations(), func(o result.Observation) bool {
			return o.Name == "rebalance.pause"
		})
		if !found || o.Observed != c.isZero || o.Value != 0 {
			t.Errorf("%s: %+v", name, o)
		}
	}
}
