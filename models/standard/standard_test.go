package standard

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func parseScenario(t *testing.T, source string, set ...string) *scenario.Spec {
	t.Helper()
	var overrides []scenario.Override
	for _, text := range set {
		o, err := parse.OverrideFlag(text)
		if err != nil {
			t.Fatal(err)
		}
		overrides = append(overrides, o)
	}
	spec, problems := parse.Scenario("test.yaml", []byte(source), parse.Options{Overrides: overrides})
	if len(problems) > 0 {
		t.Fatal(parse.RenderProblems([]byte(source), problems))
	}
	return spec
}

const ordersScenario = `scenario: orders
duration: 2 h
replications: 1
cluster: {brokers: 4, racks: [a, b, c], controllers: 3}
topics: [{name: orders, partitions: 8, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers:
  - {name: shop, topic: orders, record_size: 1 KiB, client: java, rate: {shape: steps, steps: [{at: 0 s, rate: 50/s}, {at: 1 h, rate: 100/s}]}}
consumers:
  - {group: billing, topics: [orders], members: 2, processing: {time: 1 ms}, client: java, config: {auto.offset.reset: earliest}}
faults: [{at: 1 h, kind: disk_loss, target: each}]
objectives:
  - records.lost.acked == 0
  - max(records.lost.acked{producer=shop}) < 10
  - max(records.lost.acked) > 10
  - durability.acked.nines >= 4
  - P(records.duplicated.produced > 0) <= 0.01
  - P(records.duplicated.produced > 0) >= 0.01
  - records.out_of_order == 0
  - max(lag.time) < 1 min
  - p99(produce.latency) < 50 ms
  - elections.unclean == 0
`

// TestClusterRecoversFromEachStandardFault checks that each standard fault runs without warnings or
// data loss, and that the consumers have caught up before the load ends.
func TestClusterRecoversFromEachStandardFault(t *testing.T) {
	t.Parallel()
	spec := parseScenario(t, ordersScenario)
	cases, skipped := FaultCasesFor(spec, nil)
	var names []string
	for _, c := range cases {
		names = append(names, c.Name)
	}
	if want := []string{
		"broker-crash", "two-brokers-crash", "rack-loss", "frozen-leader", "leader-cut-off", "rolling-restart",
		"consumer-crash",
	}; !slices.Equal(names, want) || len(skipped) > 0 {
		t.Fatalf("cases %v, skipped %v, want %v", names, skipped, want)
	}
	hashes := map[string]bool{spec.SHA256: true}
	for _, c := range cases {
		if hashes[c.Spec.SHA256] {
			t.Errorf("%s has the hash of another one", c.Name)
		}
		hashes[c.Spec.SHA256] = true
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			if d := c.Spec.Duration; d < time.Minute || d > 5*time.Minute {
				t.Errorf("it lasts %s", d)
			}
			set, err := models.Simulate(context.Background(), c.Spec, models.Options{Workers: 1, Version: "test"})
			if err != nil {
				t.Fatal(err)
			}
			for _, w := range diag.Texts(set.Warnings) {
				t.Errorf("warning: %s", w)
			}
			offered, _ := set.Metric("records.generated")
			delivered, _ := set.Metric("records.delivered")
			if got, want := offered.Mean/c.Spec.Duration.Seconds(), 100.0; !(got >= 0.8*want) {
				t.Errorf("%.0f records/s, want the peak of %.0f/s", got, want)
			}
			if lost, _ := set.Metric("records.lost.acked"); !(lost.Mean <= 0) || !(delivered.Mean >= offered.Mean) {
				t.Errorf("of %.0f records %.0f were delivered, and %.0f lost that were acknowledged",
					offered.Mean, delivered.Mean, lost.Mean)
			}
			// When the load ends the group has caught up: its lag is at most half a second of
			// traffic.
			lag, found := set.SeriesByName("lag.records{group=billing}")
			end := int((c.Spec.Duration - time.Second - set.Grid.Start) / set.Grid.Step)
			if !found || !(lag.Mean[end] <= 50) {
				t.Errorf("a lag at the end: %+v", lag)
			}
		})
	}
}

func TestStandardFaultsKeepOnlyLossDuplicateAndOrderObjectives(t *testing.T) {
	t.Parallel()
	cases, _ := FaultCasesFor(parseScenario(t, ordersScenario), nil)
	var left []string
	for _, o := range cases[0].Spec.Objectives {
		left = append(left, o.Expression)
	}
	want := []string{
		"records.lost.acked == 0", "max(records.lost.acked{producer=shop}) < 10", "durability.acked.nines >= 4",
		"P(records.duplicated.produced > 0) <= 0.01", "records.out_of_order == 0",
	}
	if !slices.Equal(left, want) {
		t.Errorf("objectives %q, want %q", left, want)
	}
}

func TestInapplicableFaultsAreSkipped(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		name   string
		source string
		set    []string
		want   int // number of skipped faults
	}{
		{
			"one broker",
			"scenario: one\nduration: 1 min\ncluster: {brokers: 1}\ntopics: [{name: t, partitions: 1, " +
				"replication_factor: 1}]\n" +
				"producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB, client: java}]\n",
			nil,
			4,
		},
		{"too many brokers to restart", ordersScenario, []string{"cluster.brokers=60", "cluster.racks=[a]"}, 2},
		{
			"no producer",
			"scenario: idle\nduration: 1 min\ncluster: {brokers: 3}\ntopics: [{name: t, partitions: 1, " +
				"replication_factor: 1}]\n",
			nil,
			1,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			_, skipped := FaultCasesFor(parseScenario(t, c.source, c.set...), nil)
			if len(skipped) != c.want {
				t.Fatalf("skipped %q, want %d faults", skipped, c.want)
			}
			var lines []string
			for _, s := range skipped {
				lines = append(lines, s.String())
			}
			messages.Check(t, c.name, strings.Join(lines, "\n"))
		})
	}
}

// TestStandardFaultsApplyToEveryShippedScenario checks that the standard overrides are valid for every shipped
// scenario, and that each skipped fault names what the setup lacks.
func TestStandardFaultsApplyToEveryShippedScenario(t *testing.T) {
	t.Parallel()
	for _, e := range effort.Sample(4, scenarios.Embedded()) {
		spec, problems := parse.Scenario(e.Name, e.Source, parse.Options{})
		if len(problems) > 0 {
			t.Fatal(e.Name, problems)
		}
		if len(spec.Producers) == 0 {
			continue // Skip scenarios that have only services and write nothing to Kafka.
		}
		cases, skipped := FaultCasesFor(spec, nil)
		least := 5
		if len(spec.Clusters[0].Brokers) == 1 {
			least = 4 // Three of the seven standard faults are skipped, because they need more brokers or racks.
		}
		if len(cases) < least || len(cases)+len(skipped) != 7 {
			t.Errorf("%s has %d cases, and skips %q", e.Name, len(cases), skipped)
		}
		for _, s := range skipped {
			if !slices.ContainsFunc(standardFaults(spec), func(f standardFault) bool {
				return f.skipReason == s.Reason
			}) {
				t.Errorf("%s skips %s, which is not a limit of its setup", e.Name, s)
			}
		}
	}
}
