package logloss

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

func safePartition() Partition {
	return Partition{
		Controller: controller.Config{SessionTimeout: 9 * time.Second, ELREnabled: true, Version: scenario.V43},
		Replicas:   3, MinISR: 2, HasAcksAll: true,
		ReplicaLagTimeMax: 32 * time.Second, UnflushedTime: 30 * time.Second,
	}
}

func TestOutcomesFollowKafkasRules(t *testing.T) {
	t.Parallel()
	const stop, crash, power, disk = scenario.BrokerStop, scenario.BrokerCrash, scenario.MachineLoss, scenario.DiskLoss
	inTurn := func(kinds ...scenario.FaultKind) (all []Outage) { // 100 s apart, ending with the leader
		for i, kind := range kinds {
			all = append(
				all,
				Outage{
					Replica:  kafka.ReplicaIndex(2 - i),
					Kind:     kind,
					At:       time.Duration(i) * 100 * time.Second,
					Downtime: time.Hour,
				},
			)
		}
		return all
	}
	isolated := func(kind scenario.FaultKind) []Outage {
		return []Outage{{Kind: kind, At: 2 * time.Minute, PriorCut: 2 * time.Minute, Downtime: time.Hour}}
	}
	unchanged := func(*Partition) {}
	minISR1 := func(p *Partition) { p.MinISR = 1 }
	wiped := Outcome{WipedShare: 1}

	for name, c := range map[string]struct {
		change  func(*Partition)
		outages []Outage
		want    Outcome
	}{
		"crashes":               {minISR1, inTurn(crash, crash, crash), Outcome{}},
		"all disks":             {unchanged, inTurn(disk, disk, disk), wiped},
		"an eligible leader":    {unchanged, inTurn(disk, stop, disk), Outcome{}},
		"it has crashed":        {unchanged, inTurn(stop, crash, disk), wiped},
		"no ELR":                {func(p *Partition) { p.Controller.ELREnabled = false }, inTurn(stop, stop, disk), wiped},
		"flushed while blocked": {unchanged, inTurn(power, power, power), Outcome{}},
		"unflushed":             {minISR1, inTurn(stop, stop, power), Outcome{TailSeconds: 30}},
		"unclean":               {func(p *Partition) { p.AllowsUncleanElection = true }, inTurn(stop, stop, stop), Outcome{TailSeconds: 100}},
		"isolated":              {unchanged, isolated(disk), Outcome{}},
		"isolated, min ISR 1":   {minISR1, isolated(disk), wiped},
		"isolated, acks=1":      {func(p *Partition) { p.HasAcksAll = false }, isolated(power), Outcome{TailSeconds: 120, UncommittedSeconds: 120}},
	} {
		p := safePartition()
		c.change(&p)
		if got := p.Follow(c.outages); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

// failuresOf returns the failures of a partition with two of its three replicas in one rack.
func failuresOf(t *testing.T, fault string) (*scenario.Spec, []Failure) {
	t.Helper()
	spec, problems := parse.Scenario("test.yaml", []byte(`scenario: test
duration: 365 d
cluster: {brokers: 6, racks: 2}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KB}]
faults: [{process: exponential, mtbf: 8766 h, duration: 6 h, `+fault+"}]"), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	p := Placement{Spec: spec, Partitions: [][]int{{1, 2, 3}}}
	return spec, p.FailuresOf(p.Partitions)
}

// Each of three disks fails once a year, while both others are down with the chance (6 h / 1 year)².
func TestWipesMatchClosedForm(t *testing.T) {
	t.Parallel()
	p := safePartition()
	_, all := failuresOf(t, "each: broker, kind: disk_loss")
	got := 0.0
	for _, l := range p.Estimate(t.Context(), all, 1, 1<<17) {
		got += l.PerYear * l.Mean.WipedShare
	}
	if want := 3 * (6.0 / 8766) * (6.0 / 8766); !(math.Abs(got/want-1) < 4*targetRelativeError) {
		t.Errorf("%g wipes per year, want %g", got, want)
	}

	_, all = failuresOf(t, "each: broker, kind: broker_crash")
	if losses := p.Estimate(t.Context(), all, 1, 1<<17); len(all) == 0 || losses != nil {
		t.Errorf("%d kinds of crash lose %v", len(all), losses)
	}
}

func TestRatesMatchDrawnFailures(t *testing.T) {
	t.Parallel()
	const draws = 4000
	for _, fault := range []string{
		"each: broker, together: 2", "each: cluster, together: 3", "each: rack, together: 50 %, emptied: 20 %",
	} {
		spec, all := failuresOf(t, "kind: machine_loss, "+fault)
		excess := map[extent]float64{}
		for _, f := range all {
			excess[f.extent] += f.perYear
		}

		random := rng.New(1, "failures", "test")
		units := spec.IndependentFailureTargets(&spec.Faults[0])
		for _, unit := range slices.Repeat(units, draws) {
			var x extent
			for _, f := range failures.ExpandFailure(spec, &spec.Faults[0], unit, time.Hour, &random) {
				if f.Target.Node <= 3 {
					x.hit++
				}
				if f.Target.Node <= 3 && f.Kind == scenario.DiskLoss {
					x.emptied++
				}
			}
			excess[x] -= 1.0 / draws
		}

		tolerance := 4 * math.Sqrt(0.25*float64(len(units))/draws) // four standard errors at most
		for x, difference := range excess {
			if x.hit > 0 && !(math.Abs(difference) < tolerance) {
				t.Errorf("%s: the rate of %+v is off by %g", fault, x, difference)
			}
		}
	}
}

// Each outage of the only replica contains 72 harmless pauses. About 1,000 drawn wipes have a standard error of 3 %.
func TestFrequentFaultsDoNotHideAWipe(t *testing.T) {
	t.Parallel()
	spec, _ := failuresOf(t, "each: broker, kind: disk_loss}, "+
		"{process: exponential, each: broker, mtbf: 5 min, kind: broker_pause, duration: 1 s")
	p := safePartition()
	p.Replicas = 1
	got := 0.0
	for _, l := range p.Estimate(t.Context(), (&Placement{Spec: spec}).FailuresOf([][]int{{1}}), 1, 1<<16) {
		got += l.PerYear * l.Mean.WipedShare
	}
	if !(math.Abs(got-1) < 0.12) {
		t.Errorf("%g wipes per year, want 1", got)
	}
}

func TestOverlappingLinesOfATraceFailTogether(t *testing.T) {
	t.Parallel()
	spec, _ := failuresOf(t, "each: broker, kind: disk_loss")
	f := &spec.Faults[0]
	for i, at := range []time.Duration{0, 5 * time.Hour, 7 * time.Hour, 8 * time.Hour, scenario.Day} {
		f.Process.Failures = append(f.Process.Failures,
			scenario.TracedFailure{At: at, Target: scenario.Target{Kind: scenario.TargetBroker, Node: i + 1}})
	}
	if got := (&Placement{Spec: spec}).brokerSetsOfTrace(f); fmt.Sprint(got) != "[[1 2] [2 3 4] [5]]" {
		t.Errorf("the incidents hit the brokers %v", got)
	}
}
