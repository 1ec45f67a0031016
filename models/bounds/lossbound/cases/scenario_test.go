package cases

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/placement"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func mustParse(t *testing.T, text string) *scenario.Spec {
	t.Helper()
	spec, problems := parse.Scenario("test.yaml", []byte(text), parse.Options{})
	if spec == nil {
		t.Fatal(problems, "\n", text)
	}
	return spec
}

// load parses a file after replacing pairs of old and new text.
func load(t *testing.T, path string, edits ...string) *scenario.Spec {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return mustParse(t, strings.NewReplacer(edits...).Replace(string(text)))
}

func scenarioBound(spec *scenario.Spec, metric string) guarantee.Bound {
	all := lossbound.ForScenario(spec)
	return all[slices.IndexFunc(all, func(b guarantee.Bound) bool { return b.Metric == metric })]
}

// In each scenario, some runs exceed the figure that a simpler formula gives.
func TestBoundsCoverStickyPartitionsTransactionsAndLastReplica(t *testing.T) {
	for _, c := range []struct {
		file, metric string
		simpler      float64
	}{
		{"loss-above-bound", "records.lost.acked", 100},
		{"stall-above-bound", "produce.stall", 15},
		{"guarantee-is-contradicted", "records.lost.acked", 0},
	} {
		spec := load(t, "testdata/"+c.file+".yaml")
		worst := 0.0
		for run := range spec.Replications {
			values := simulate(t, spec, run)
			worst = max(worst, values[c.metric])
			if violations := violationsOf(spec, values); len(violations) > 0 {
				t.Errorf("%s, run %d: %v", c.file, run, violations)
			}
		}
		if !(worst > c.simpler) {
			t.Errorf("%s: %s is at most %g, want more than %g", c.file, c.metric, worst, c.simpler)
		}
	}
}

func TestGuaranteesStateTheLastReplicaException(t *testing.T) {
	for _, version := range []string{"3.9", "4.3"} {
		for _, g := range nonempty.List(t, guarantee.ForScenario(load(t, "testdata/guarantee-is-contradicted.yaml", "3.9", version))) {
			want := version == "3.9" && (g.Kind == guarantee.AckedReplicas || g.Kind == guarantee.RackLossTolerance)
			summary, _ := g.Summary("rack")
			if strings.Contains(g.Unless, "last in-sync replica") != want ||
				(g.Kind == guarantee.RackLossTolerance && !strings.Contains(summary, g.Unless)) {
				t.Errorf("Kafka %s: %+v is summarized as %q", version, g, summary)
			}
		}
	}
}

const oneMachine = "testdata/no-bound-for-one-machine.yaml"

func TestScenarioBounds(t *testing.T) {
	const twoCrashes = "testdata/no-bound-for-two-failures.yaml"
	const unknown = -1
	for _, c := range []struct {
		file, metric string
		edits        []string
		low, high    float64
	}{
		{oneMachine, "records.lost.acked", nil, 116_250, 130_000}, // 6,000/s × 1/6 × 116.25 s, plus chance
		{oneMachine, "records.lost.acked", []string{"acks: 1", "acks: all"}, 0, 0},
		{oneMachine, "records.lost.acked", []string{"rate:", "arrivals: after_ack, rate:"}, unknown, unknown},
		{oneMachine, "records.lost.buffer", nil, 400_000, 600_000},
		{oneMachine, "records.lost.buffer", []string{"acks: 1", "acks: 1, buffer.memory: 1000000000"}, 6000, 7000},
		{oneMachine, "records.lost.expired", nil, 0, 0},
		{ // The client rejects a record that is larger than its buffer.
			oneMachine,
			"records.lost.expired",
			[]string{"max.block.ms: 0", "buffer.memory: 30000", "1 KiB", "{mean: 10 KiB, p99: 25 KiB}"},
			unknown,
			unknown,
		},
		{oneMachine, "records.lost.expired", []string{"acks: 1", "acks: all"}, 500_000, 700_000}, // KAFKA-14359
		{oneMachine, "records.lost.unconfirmed", []string{"acks: 1", "acks: 0"}, unknown, unknown},
		{"testdata/burst-when-leaders-return.yaml", "records.lost.acked", nil, 750_000, 1_600_000}, // half to all of it
		{"testdata/lasting-config-change.yaml", "records.lost.expired", nil, 20 * 590, 13_000},
		{
			oneMachine,
			"records.lost.expired",
			[]string{"acks: 1", "acks: 1, delivery.timeout.ms: 40000"},
			500_000,
			700_000,
		},
		{
			oneMachine,
			"records.lost.client_crash",
			[]string{"machine_loss", "producer_crash", "broker 1", "p"},
			360_000,
			380_000,
		},
		{twoCrashes, "records.lost.acked", nil, 500_000, 2e6},
	} {
		b := scenarioBound(load(t, c.file, c.edits...), c.metric)
		if b.Known == (c.low == unknown) || (b.Known && !(b.Value >= c.low && b.Value <= c.high)) {
			t.Errorf("%s with %q: got %+v, want %g to %g", c.file, c.edits, b, c.low, c.high)
		}
	}
}

func TestRunHasTheBoundOfItsScenarioIfLeadersAreBalanced(t *testing.T) {
	spec := load(t, oneMachine, "6000/s", "6/s")
	if got, want := simulate(t, spec, 0)["loss.bound.acked"],
		scenarioBound(spec, "records.lost.acked").Value; got != want {
		t.Errorf("the run's bound is %g, and the scenario's is %g", got, want)
	}
}

func TestFaultsNeededToLoseCommittedRecords(t *testing.T) {
	spec := load(t, "testdata/guarantee-is-contradicted.yaml", "3.9", "4.3")
	for faults := 1; faults <= 3; faults++ {
		b := lossbound.ForAnyFaults(spec, lossbound.FaultBudget{Faults: faults, Duration: 10 * time.Minute}).Truncated
		if !b.Known || (b.Value > 0) != (faults == 3) {
			t.Errorf("%d faults: %+v", faults, b)
		}
	}
}

func TestNoSettingProtectsAgainstTheLossOfEveryReplica(t *testing.T) {
	spec := load(t, "../../../../docs/examples/day.yaml",
		"acks: 1", "acks: all", "replicas: 1", "replicas: 3", "enable: true", "enable: false")
	for faults := 2; faults <= 3; faults++ {
		b := lossbound.ForAnyFaults(spec, lossbound.FaultBudget{Faults: faults, Duration: time.Minute}).Truncated
		if !b.Known || (b.Value > 0) != (faults == 3) {
			t.Errorf("%d faults: %+v", faults, b)
		}
	}
}

func TestBoundForTwoFaultsFollowsTheSettings(t *testing.T) {
	bound := func(edits ...string) float64 {
		budget := lossbound.FaultBudget{Faults: 2, Duration: 10 * time.Minute}
		return lossbound.ForAnyFaults(load(t, "../../../../docs/examples/day.yaml", edits...), budget).Truncated.Value
	}
	// Cutting off broker 1 at 60 s and broker 4 at 620 s truncated 97 s of traffic in a copy with a low rate.
	const found = 97 * 400_000
	if got := bound(); !(got >= found && got <= 5*found) {
		t.Errorf("the bound is %g, want 1 to 5 times %d", got, found)
	}
	ascending := []float64{
		bound("acks: 1", "acks: all", "replicas: 1", "replicas: 2", "enable: true", "enable: false"),
		bound("acks: 1", "acks: 1, metadata.max.age.ms: 30000"),
		bound(),
		bound("partitioner: avoid_under_replicated", ""),
	}
	if !slices.IsSorted(ascending) || len(slices.Compact(slices.Clone(ascending))) < len(ascending) {
		t.Errorf("the bounds %v do not rise", ascending)
	}
}

func TestNoPlacementExceedsItsSpread(t *testing.T) {
	for seed := range uint64(300) {
		b := builder.New(seed, "lossbound", "placement")
		b.Linef("scenario: s\nduration: 1 min\nproducers: [{name: p, topic: t, rate: 1/s, record_size: 1 KB}]")
		b.Linef("cluster: {brokers: %d, racks: %d%s}",
			b.PickInt(4, 6, 8, 9, 12), 1+b.IntN(4), b.Pick("", ", leaders: balanced"))
		b.Linef("topics: [{name: t, partitions: %d, replication_factor: %d}]", 1+b.IntN(40), 1+b.IntN(4))
		spec := mustParse(t, b.YAML())
		hosted := make([]int, 1+len(spec.Clusters[0].Brokers))
		for _, id := range slices.Concat(placement.Replicas(spec, seed)[0]...) {
			hosted[id]++
		}
		if limit := guarantee.SpreadOf(&spec.Clusters[0],
			&spec.Topics[0]).ReplicasPerBroker; slices.Max(hosted) > limit {
			t.Errorf("the brokers host %v replicas, want at most %d:\n%s", hosted[1:], limit, b.YAML())
		}
	}
}
