package failures

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// parseWithFaults parses a three-day scenario with 20 brokers and the given faults.
func parseWithFaults(t *testing.T, faults string, files ...scenario.File) *scenario.Spec {
	t.Helper()
	text := `scenario: unlucky
duration: 72 h
cluster: {brokers: 20, racks: 4, controllers: 3}
topics:
  - {name: events, partitions: 4, replication_factor: 3}
faults:
` + faults
	spec, problems := parse.Scenario("test.yaml", []byte(text), parse.Options{ReadFile: parse.ReadFiles(files)})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

// uptimeDistributions returns YAML for several distributions, each with a mean of 36 h.
func uptimeDistributions() []string {
	median := 36 * math.Exp(-0.5*math.Pow(math.Log(10)/rng.StdNormalP99, 2))
	return []string{
		"process: exponential, mtbf: 36 h",
		"process: weibull, mtbf: 36 h, shape: 0.7",
		"process: weibull, mtbf: 36 h, shape: 3",
		fmt.Sprintf("process: lognormal, median: %.6f h, p99: %.6f h", median, 10*median),
	}
}

// TestFailureRateMatchesMTBF checks that a broker which recovers immediately fails t/MTBF times in
// a time t, for any uptime distribution and however short t is. This holds because a run starts in
// the equilibrium of the renewal process, where the failure rate is 1/MTBF at all times.
func TestFailureRateMatchesMTBF(t *testing.T) {
	t.Parallel()
	for _, distribution := range uptimeDistributions() {
		spec := parseWithFaults(t, "  - {"+distribution+", each: broker, kind: broker_crash, duration: 1 ns}\n")
		for _, until := range []time.Duration{24 * time.Hour, 72 * time.Hour} {
			runs := 500.0
			sum := 0.0
			squares := 0.0
			for seed := range uint64(runs) {
				n := 0.0
				for _, f := range SampleRandomFaults(spec, seed).Faults {
					if f.At < until {
						n++
					}
				}
				sum += n
				squares += n * n
			}
			mean := sum / runs
			// Allow four standard errors, so that only one test in 2,000 fails by chance.
			tolerance := 4 * math.Sqrt((squares/runs-mean*mean)/runs)
			if want := 20 * until.Hours() / 36; !(math.Abs(mean-want) <= tolerance) {
				t.Errorf("%s: %.2f failures in %v, want %.2f ± %.2f", distribution, mean, until, want, tolerance)
			}
		}
	}
}

// TestDowntimesFollowDistribution checks the mean downtime, and that a broker does not fail again
// while it is down.
func TestDowntimesFollowDistribution(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		duration     string
		mean, stdDev float64 // expected mean and standard deviation of the downtime, in minutes
	}{
		{"20 min", 20, 0},
		{"{exponential: 20 min}", 20, 20},
		// With σ = ln(4)/z99 = 0.596, the mean is exp(σ²/2) times the median, and the standard
		// deviation is √(exp(σ²) − 1) times the mean.
		{"{lognormal: {median: 20 min, p99: 80 min}}", 23.89, 15.62},
	} {
		spec := parseWithFaults(t,
			"  - {process: exponential, mtbf: 2 h, each: broker, kind: broker_crash, duration: "+c.duration+"}\n")
		sum := 0.0
		n := 0.0
		for seed := range uint64(20) {
			recoveredAt := make(map[int]time.Duration)
			for _, f := range SampleRandomFaults(spec, seed).Faults {
				if f.At < recoveredAt[f.Target.Node] {
					t.Fatalf("%s: broker %d fails at %v, and is back at %v",
						c.duration, f.Target.Node, f.At, recoveredAt[f.Target.Node])
				}
				recoveredAt[f.Target.Node] = f.At + f.Duration
				sum += f.Duration.Minutes()
				n++
			}
		}
		if tolerance := 4*c.stdDev/math.Sqrt(n) + 1e-9; !(math.Abs(sum/n-c.mean) <= tolerance) {
			t.Errorf("%s: %.2f min on average of %.0f, want %.2f ± %.2f", c.duration, sum/n, n, c.mean, tolerance)
		}
	}
}

const (
	randomCrashesYAML = "  - {process: exponential, mtbf: 10 h, each: broker, kind: broker_crash, " +
		"duration: {exponential: 10 min}}\n"
	randomRackLossesYAML = "  - {process: weibull, mtbf: 20 h, shape: 0.7, each: rack, kind: rack_loss, " +
		"duration: 1 h}\n"
	plannedStopYAML = "  - {at: 1 h, kind: broker_stop, target: broker 1, duration: 5 min}\n"
)

// TestFaultsUseIndependentRandomStreams checks that a seed determines the faults, and that adding a
// fault does not change the others.
func TestFaultsUseIndependentRandomStreams(t *testing.T) {
	t.Parallel()
	faultsOfKind := func(spec *scenario.Spec, kind scenario.FaultKind) []scenario.Fault {
		faults := slices.DeleteFunc(SampleRandomFaults(spec, 7).Faults, func(f scenario.Fault) bool {
			return f.Kind != kind
		})
		for i := range faults {
			faults[i].Line = 0
		}
		return faults
	}
	alone := faultsOfKind(parseWithFaults(t, randomCrashesYAML), scenario.BrokerCrash)
	both := parseWithFaults(t, randomRackLossesYAML+plannedStopYAML+randomCrashesYAML)
	if len(alone) < 50 || !reflect.DeepEqual(alone, faultsOfKind(both, scenario.BrokerCrash)) {
		t.Errorf("%d crashes are not the same beside lost racks", len(alone))
	}
	run := SampleRandomFaults(both, 7)
	if !reflect.DeepEqual(run, SampleRandomFaults(both, 7)) {
		t.Error("one seed gives two lists")
	}
	if reflect.DeepEqual(run.Faults, SampleRandomFaults(both, 8).Faults) {
		t.Error("two seeds give one list")
	}
	if run.Faults[0].Kind != scenario.BrokerStop || run.Faults[0].IsSampled {
		t.Errorf("the first is %+v, want the planned one", run.Faults[0])
	}
	if !slices.IsSortedFunc(run.Faults[1:], func(a, b scenario.Fault) int { return int(a.At - b.At) }) {
		t.Error("they are not in order of time")
	}
	if plannedOnly := parseWithFaults(t, plannedStopYAML); SampleRandomFaults(plannedOnly, 7) != plannedOnly {
		t.Error("a scenario without random faults is not itself")
	}
}

// TestFaultsAreReadFromTraceFile checks the times and targets of faults from a trace file, and that
// failures after the end of the scenario are dropped.
func TestFaultsAreReadFromTraceFile(t *testing.T) {
	t.Parallel()
	spec := parseWithFaults(t, "  - {process: trace, file: bad.csv, kind: broker_crash, duration: 10 min}\n",
		scenario.File{Name: "bad.csv", Text: "80 h,broker 1\n3 h,broker 2\n1 h,random\n"})
	faults := SampleRandomFaults(spec, 1).Faults
	if len(faults) != 2 || faults[0].At != time.Hour || faults[0].Target.Kind != scenario.TargetRandomBroker ||
		faults[1].Target.Node != 2 || faults[1].Duration != 10*time.Minute {
		t.Errorf("%+v", faults)
	}
}

// TestPermanentFailureOccursOnce checks that a fault without a duration takes each broker down once
// and permanently.
func TestPermanentFailureOccursOnce(t *testing.T) {
	t.Parallel()
	spec := parseWithFaults(t, "  - {process: exponential, mtbf: 1 h, each: broker, kind: disk_loss}\n")
	if faults := SampleRandomFaults(spec, 1).Faults; len(faults) != 20 || faults[0].Duration != scenario.Forever {
		t.Errorf("%d faults, want one of each of 20 brokers", len(faults))
	}
}
