package objectives_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const safeCluster = `
scenario: safe
duration: 3 min
cluster: {brokers: 3, zones: [a, b, c], hardware: m7g.large, config: {min.insync.replicas: 2}}
topics: [{name: orders, partitions: 6, replication_factor: 3}, {name: views, partitions: 6, replication_factor: 3}]
producers:
  - {name: shop, topic: orders, rate: 100/s, record_size: 1 KiB, config: {acks: all}}
  - {name: web, topic: views, rate: 100/s, record_size: 1 KiB, config: {acks: all}}
consumers:
  - {group: billing, topics: [orders], members: 2, processing: 1 ms}
  - {group: stats, topics: [views], members: 2, processing: 1 ms}
faults: [{at: 20 s, kind: broker_crash, target: broker 1, duration: 30 s}]
`

// parseSafeCluster returns safeCluster with one objective. overrides alternates between paths and values.
func parseSafeCluster(t *testing.T, objective string, overrides ...string) *scenario.Spec {
	t.Helper()
	all := []scenario.Override{{Path: "objectives", Value: "['" + objective + "']"}}
	for i := 0; i < len(overrides); i += 2 {
		all = append(all, scenario.Override{Path: overrides[i], Value: overrides[i+1]})
	}
	spec, problems := parse.Scenario("safe", []byte(safeCluster), parse.Options{Overrides: all})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

// runsWithLag returns a run for each lag in seconds.
func runsWithLag(seconds ...int64) (runs []*resulttest.RunBuilder) {
	for _, s := range seconds {
		runs = append(runs, resulttest.NewRunBuilder().WithDistribution("lag.time", s*1e9))
	}
	return runs
}

func TestFewRunsPassOnlyWhatChanceCannotOverturn(t *testing.T) {
	t.Parallel()
	const (
		buffer      = "records.lost.buffer"
		unconfirmed = "records.lost.unconfirmed"
	)
	random := []string{
		"faults",
		"[{process: exponential, mtbf: 1 h, each: broker, kind: broker_crash, duration: 30 s}]",
	}
	noLoss := runsWithLoss(4, 0)
	for _, c := range []struct {
		name, objective string
		overrides       []string
		runs            []*resulttest.RunBuilder
		want            result.Verdict
	}{
		// The logarithms have a mean of 2.324 and a deviation of 0.0957, and t is 3.182. The bound is therefore
		// 5 × exp(2.324 + 3.182 × 0.0957 × √1.25) = 71.8 s.
		{"beyond the bound", "max(lag.time) < 73 s", nil, runsWithLag(9, 10, 11, 11), result.Pass},
		{"within the bound", "max(lag.time) < 71 s", nil, runsWithLag(9, 10, 11, 11), result.Inconclusive},
		{"a quantile", "p99(lag.time) < 5 min", nil, runsWithLag(9, 10, 11, 11), result.Pass},
		{"runs that differ", "max(lag.time) < 5 min", nil, runsWithLag(10, 10, 10, 45), result.Inconclusive},
		{"two runs", "max(lag.time) < 5 min", nil, runsWithLag(10, 10), result.Inconclusive},
		{"a random fault", "max(lag.time) < 5 min", random, runsWithLag(10, 10, 10, 10), result.Inconclusive},
		{"a fault without effect", "max(lag.time) < 30 s", nil, runsWithLag(0, 0, 0), result.Inconclusive},
		// The crash lasts 30 s, and three runs can miss the partition's only replica.
		{
			"no failover", "max(lag.time) < 2 min",
			[]string{"topics.views.replication_factor", "1"},
			runsWithLag(0, 0, 0), result.Inconclusive,
		},
		{"a failover", "max(lag.time) < 2 min", nil, runsWithLag(0, 0, 0), result.Pass},
		{"no fault", "max(lag.time) < 30 s", []string{"faults", "[]"}, runsWithLag(0, 0, 0), result.Pass},
		{
			"a possible loss", "max(records.lost.acked) < 1000000",
			[]string{"producers.web.config.acks", "1"},
			runsWithLoss(4, 1000), result.Inconclusive,
		},
		// 32 MiB hold 5 min of 100 KiB/s, which outlasts a failover. 64 KiB hold less than a second.
		{"the buffer outlasts the fault", buffer + " == 0", nil, noLoss, result.Pass},
		{
			"the buffer can fill", buffer + " == 0",
			[]string{"producers.web.config", "{acks: all, buffer.memory: 65536, max.block.ms: 0}"},
			noLoss, result.Inconclusive,
		},
		{"every producer waits for acks", unconfirmed + " == 0", nil, noLoss, result.Pass},
		{"acks=0", unconfirmed + " == 0", []string{"producers.web.config.acks", "0"}, noLoss, result.Inconclusive},
	} {
		set := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), c.runs...)
		if got := objectives.Evaluate(set, parseSafeCluster(t, c.objective, c.overrides...))[0]; got.Verdict != c.want {
			t.Errorf("%s: %v (%s), want %v", c.name, got.Verdict, got.Words, c.want)
		}
	}
}
