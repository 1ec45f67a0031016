package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestParsesObjectives(t *testing.T) {
	t.Parallel()
	cases := map[string]scenario.Objective{
		"durability.acked.nines >= 5":   {Metric: "durability.acked.nines", Op: scenario.OpGreaterEqual, Value: 5},
		"records.lost.acked == 0":       {Metric: "records.lost.acked", Op: scenario.OpEqual},
		"records.lost.acked<10 records": {Metric: "records.lost.acked", Op: scenario.OpLess, Value: 10},
		"elections.unclean != 1":        {Metric: "elections.unclean", Op: scenario.OpNotEqual, Value: 1},
		"produce.availability > 99.9 %": {
			Metric: "produce.availability", Op: scenario.OpGreater, Value: 0.9990000000000001,
		},
		"produce.stall <= 20 s": {Metric: "produce.stall", Op: scenario.OpLessEqual, Value: 20},
		"p99(produce.latency) < 50 ms": {
			Metric:    "produce.latency",
			Aggregate: scenario.AggregateQuantile,
			Quantile:  0.99,
			Op:        scenario.OpLess,
			Value:     0.05,
		},
		"p99.9(produce.latency) < 1 s": {
			Metric:    "produce.latency",
			Aggregate: scenario.AggregateQuantile,
			Quantile:  0.9990000000000001,
			Op:        scenario.OpLess,
			Value:     1,
		},
		"median( lag.records ) < 1000": {
			Metric: "lag.records", Aggregate: scenario.AggregateMedian, Op: scenario.OpLess, Value: 1000,
		},
		"max(lag.time{group=g}) < 5 min": {
			Metric: "lag.time{group=g}", Aggregate: scenario.AggregateMax, Op: scenario.OpLess, Value: 300,
		},
		"mean(network.in { broker = 2 , cluster=main }) < 40 MB/s": {
			Metric:    "network.in{cluster=main,broker=2}",
			Aggregate: scenario.AggregateMean,
			Op:        scenario.OpLess,
			Value:     40e6,
		},
		"consumers.time <= 2 h": {Metric: "consumers.time", Op: scenario.OpLessEqual, Value: 7200},
		"min(leader.failover) > 0": {
			Metric: "leader.failover", Aggregate: scenario.AggregateMin, Op: scenario.OpGreater,
		},
		"P(records.lost.acked > 0) <= 1e-6": {
			Metric:    "records.lost.acked",
			Aggregate: scenario.AggregateProbability,
			InnerOp:   scenario.OpGreater,
			Op:        scenario.OpLessEqual,
			Value:     1e-6,
		},
		"P(produce.stall>=20 s)<5 %": {
			Metric:     "produce.stall",
			Aggregate:  scenario.AggregateProbability,
			InnerOp:    scenario.OpGreaterEqual,
			InnerValue: 20,
			Op:         scenario.OpLess,
			Value:      0.05,
		},
		"records.generated{topic=t} > 1e6": {
			Metric: "records.generated{topic=t}", Op: scenario.OpGreater, Value: 1e6,
		},
		"records.acked{producer=p} >= 10000": {
			Metric: "records.acked{producer=p}", Op: scenario.OpGreaterEqual, Value: 1e4,
		},
	}
	s := newObjectiveResolver(t)
	for text, want := range cases {
		want.Expression = text
		if got, err := s.parseObjective(text); err != nil || got != want {
			t.Errorf("%s\n got %+v, %v\nwant %+v", text, got, err, want)
		}
	}
}

// newObjectiveResolver returns a resolver for a scenario with one cluster, topic, producer and
// group.
func newObjectiveResolver(t *testing.T) *resolver {
	t.Helper()
	spec := &scenario.Spec{
		Clusters:  []scenario.Cluster{{Name: "main", Brokers: make([]scenario.Broker, 3)}},
		Topics:    []scenario.Topic{{Name: "t"}},
		Producers: []scenario.Producer{{Name: "p"}},
		Groups:    []scenario.Group{{Name: "g"}},
	}
	return &resolver{
		parser:              newParser("", Options{}, ""),
		spec:                spec,
		file:                &rawScenario{},
		topicIndexesByName:  map[string][]int{"t": {0}},
		producerIndexByName: map[string]int{"p": 0},
		groupIndexByName:    map[string]int{"g": 0},
	}
}

func TestRejectsInvalidObjectives(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	s := newObjectiveResolver(t)
	for _, text := range []string{
		"",
		"lag.tme < 5 s",
		"lag.time < 5 s",
		"P(lag.time > 5 s) < 0.1",
		"max(lag.time) < 5",
		"max(lag.records) < 5 s",
		"durability.acked.nines >= 5 %",
		"produce.stall < -5 s",
		"sum(records.acked) > 5",
		"p0(lag.time) < 5 s",
		"pp(lag.time) < 5 s",
		"max(lag.time) or 5 < 5 s",
		"max lag.time) < 5 s",
		"max(lag.time < 5 s",
		"max(lag.time{group=}) < 5 s",
		"max(lag.time{group=g,group=g}) < 5 s",
		"max(lag.time{group=h}) < 5 s",
		"max(network.in{broker=4}) < 5 MB/s",
		"max(lag.time{group=g) < 5 s",
		"P(records.acked > 0) > 2",
		"P(records.acked > 0)",
		"< 5",
		"records.acked > 1m",
		"records.acked > million",
		"durability.acked.nines{period=year} ≥ 5",
		"durability.acked.nines{period=year} => 5",
		"durability.acked.nines{period=year} 5",
		"durability.acked.nines{period=year >= 5",
		"durability.acked.nines{perod=year} >= 5",
		"durability.acked.nines{year} >= 5",
		"durability.acked.nines per year >= 5",
		"max(produce.stall){period=year} < 1 min",
		"P(records.lost.acked{topic=t} > 0){period=year} < 1 %",
		"records.lost.acked{faults=2} == 0",
		"max(produce.stall{faults=2}) < 1 min",
		"records.lost.acked{topic!=t} == 0",
		"lag.time{group=g} < 5 s",
		"lag.time{group=g} p99 < 5 s",
	} {
		_, err := s.parseObjective(text)
		checkError(t, messages, text, err)
	}
}

func TestMetricCatalogIsCompleteAndStable(t *testing.T) {
	t.Parallel()
	seen := make(map[string]bool)
	for _, m := range scenario.Metrics {
		if seen[m.Name] {
			t.Errorf("%s appears twice", m.Name)
		}
		seen[m.Name] = true
		if m.Kind.String() == "unknown" || m.VerificationRole == 0 || m.Description == "" || len(m.AllowedLabels) == 0 {
			t.Errorf("%s is incomplete: %+v", m.Name, m)
		}
		if _, err := parseMetricValue(m, "0"); err != nil {
			t.Errorf("%s cannot be compared with 0: %v", m.Name, err)
		}
	}
	// Users' scripts depend on these metric names, so they must not be removed.
	for name := range strings.FieldsSeq(
		`records.generated records.acked records.delivered records.lost.acked records.lost.buffer
		records.lost.expired records.lost.unconfirmed records.lost.client_crash records.lost.retention records.lost.skipped
		records.in_flight_at_end records.truncated records.phantom records.duplicated.produced records.duplicated.consumed
		records.out_of_order durability.acked durability.acked.nines durability.end_to_end durability.end_to_end.nines
		loss.probability loss.bound.acked produce.latency delivery.latency produce.stall produce.availability leaderless.time
		under_replicated.time under_min_isr.time elections.clean elections.unclean isr.shrinks isr.expands fencings
		leader.failover lag.records lag.time lag.committed lag.drain rebalances rebalance.pause consumers.members
		consumers.time network.in network.out disk.write broker.utilization broker.utilization.peak`,
	) {
		if !seen[name] {
			t.Errorf("%s is not in the catalogue", name)
		}
	}
}

// The autoscaler tables hold their defaults as scenario text, so each default must parse.
func TestAutoscalerDefaultsParse(t *testing.T) {
	t.Parallel()
	for _, kind := range autoscale.Kinds {
		for _, k := range kind.ConfigKeys {
			if k.Default == "" {
				continue
			}
			if _, err := parseAutoscalerParam(&k, k.Default, "lag"); err != nil {
				t.Errorf("%s: %s: %q %v", kind.Name, k.Name, k.Default, err)
			}
		}
	}
}

func TestSuffixesAndQuotesKeepAnObjectivesMeaning(t *testing.T) {
	t.Parallel()
	s := newObjectiveResolver(t)
	for text, plain := range map[string]string{
		"max(lag.records) < 250k records":                     "max(lag.records) < 250000",
		"P(records.acked > 4.1M) < 0.1":                       "P(records.acked > 4100000) < 0.1",
		`loss.worst.total{faults="2"} < 41 million`:           "loss.worst.total{faults=2} < 41000000",
		`records.acked{topic='t', period="year"} > 2 Billion`: "records.acked{topic=t,period=year} > 2e9",
	} {
		got, err := s.parseObjective(text)
		want, _ := s.parseObjective(plain)
		want.Expression = text
		if err != nil || got != want {
			t.Errorf("%s\n got %+v, %v\nwant %+v", text, got, err, want)
		}
	}
}

func TestLabelsInBracketsNeedQuotes(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	start, _, _ := strings.Cut(objectivesScenario, "objectives:")
	for name, list := range map[string]string{
		"second":       "[records.lost.acked == 0, durability.acked.nines{period=year} >= 5]",
		"two":          "[max(lag.time{group=billing}) < 2 min, loss.worst.acked{faults=2} < 1M]",
		"quoted label": `[records.acked{topic="orders",period=year} != 0]`,
		"own line":     "[\n  records.lost.acked{topic=orders} == 0,\n  ]",
	} {
		checkProblems(t, messages, name, mustReject(t, start+"objectives: "+list+"\n"))
	}
}
