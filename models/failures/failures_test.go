package failures

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// mustParse is a scenario of three days with 20 brokers and these faults.
func mustParse(t *testing.T, faults string, files ...scenario.File) *scenario.Spec {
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

// laws have a mean of 36 h each.
func laws() []string {
	median := 36 * math.Exp(-0.5*math.Pow(math.Log(10)/rng.Z99, 2))
	return []string{
		"process: exponential, mtbf: 36 h",
		"process: weibull, mtbf: 36 h, shape: 0.7",
		"process: weibull, mtbf: 36 h, shape: 3",
		fmt.Sprintf("process: lognormal, median: %.6f h, p99: %.6f h", median, 10*median),
	}
}

// TestAsOftenAsTheirMeanSays: units that are back at once fail t/mean times in a time t, by any
// law and however short t is, as a run begins on any day of theirs: the rate of a renewal process
// in equilibrium is 1/mean at all times.
func TestAsOftenAsTheirMeanSays(t *testing.T) {
	t.Parallel()
	for _, law := range laws() {
		spec := mustParse(t, "  - {"+law+", each: broker, kind: broker_crash, duration: 1 ns}\n")
		for _, until := range []time.Duration{24 * time.Hour, 72 * time.Hour} {
			runs := effort.Choose(100.0, 500, 500)
			sum, squares := 0.0, 0.0
			for seed := range uint64(runs) {
				n := 0.0
				for _, f := range Of(spec, seed).Faults {
					if f.At < until {
						n++
					}
				}
				sum, squares = sum+n, squares+n*n
			}
			mean := sum / runs
			within := 4 * math.Sqrt((squares/runs-mean*mean)/runs) // standard errors: one test in 2,000 fails
			if want := 20 * until.Hours() / 36; math.Abs(mean-want) > within {
				t.Errorf("%s: %.2f failures in %v, want %.2f ± %.2f", law, mean, until, want, within)
			}
		}
	}
}

// TestTimesAway: they follow their law, and a unit does not fail while it is away.
func TestTimesAway(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		duration  string
		mean, dev float64 // in minutes
	}{
		{"20 min", 20, 0},
		{"{exponential: 20 min}", 20, 20},
		// With σ = ln(4)/z99 = 0.596 the mean is exp(σ²/2) medians, and the deviation √(exp(σ²) − 1) means.
		{"{lognormal: {median: 20 min, p99: 80 min}}", 23.89, 15.62},
	} {
		spec := mustParse(t, "  - {process: exponential, mtbf: 2 h, each: broker, kind: broker_crash, duration: "+c.duration+"}\n")
		sum, n := 0.0, 0.0
		for seed := range uint64(20) {
			back := make(map[int]time.Duration)
			for _, f := range Of(spec, seed).Faults {
				if f.At < back[f.Target.Node] {
					t.Fatalf("%s: broker %d fails at %v, and is back at %v", c.duration, f.Target.Node, f.At, back[f.Target.Node])
				}
				back[f.Target.Node] = f.At + f.Duration
				sum, n = sum+f.Duration.Minutes(), n+1
			}
		}
		if within := 4*c.dev/math.Sqrt(n) + 1e-9; math.Abs(sum/n-c.mean) > within {
			t.Errorf("%s: %.2f min on average of %.0f, want %.2f ± %.2f", c.duration, sum/n, n, c.mean, within)
		}
	}
}

const (
	crashes = "  - {process: exponential, mtbf: 10 h, each: broker, kind: broker_crash, duration: {exponential: 10 min}}\n"
	outages = "  - {process: weibull, mtbf: 20 h, shape: 0.7, each: rack, kind: rack_loss, duration: 1 h}\n"
	planned = "  - {at: 1 h, kind: broker_stop, target: broker 1, duration: 5 min}\n"
)

// TestEachHasItsOwnDraws: a seed gives one list, and a fault that is added changes no other.
func TestEachHasItsOwnDraws(t *testing.T) {
	t.Parallel()
	only := func(spec *scenario.Spec, kind scenario.FaultKind) []scenario.Fault {
		faults := slices.DeleteFunc(Of(spec, 7).Faults, func(f scenario.Fault) bool { return f.Kind != kind })
		for i := range faults {
			faults[i].Line = 0
		}
		return faults
	}
	alone := only(mustParse(t, crashes), scenario.BrokerCrash)
	both := mustParse(t, outages+planned+crashes)
	if len(alone) < 50 || !reflect.DeepEqual(alone, only(both, scenario.BrokerCrash)) {
		t.Errorf("%d crashes are not the same beside lost racks", len(alone))
	}
	run := Of(both, 7)
	if !reflect.DeepEqual(run, Of(both, 7)) {
		t.Error("one seed gives two lists")
	}
	if reflect.DeepEqual(run.Faults, Of(both, 8).Faults) {
		t.Error("two seeds give one list")
	}
	if run.Faults[0].Kind != scenario.BrokerStop || run.Faults[0].Drawn {
		t.Errorf("the first is %+v, want the planned one", run.Faults[0])
	}
	if !slices.IsSortedFunc(run.Faults[1:], func(a, b scenario.Fault) int { return int(a.At - b.At) }) {
		t.Error("they are not in order of time")
	}
	if calm := mustParse(t, planned); Of(calm, 7) != calm {
		t.Error("a scenario without random faults is not itself")
	}
}

// TestATraceComesAsWritten: what comes after the load is left out.
func TestATraceComesAsWritten(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, "  - {process: trace, file: bad.csv, kind: broker_crash, duration: 10 min}\n",
		scenario.File{Name: "bad.csv", Text: "80 h,broker 1\n3 h,broker 2\n1 h,random\n"})
	faults := Of(spec, 1).Faults
	if len(faults) != 2 || faults[0].At != time.Hour || faults[0].Target.Kind != scenario.TargetRandomBroker ||
		faults[1].Target.Node != 2 || faults[1].Duration != 10*time.Minute {
		t.Errorf("%+v", faults)
	}
}

// TestWhoNeverReturnsFailsOnce: a broker without a duration is away for good.
func TestWhoNeverReturnsFailsOnce(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, "  - {process: exponential, mtbf: 1 h, each: broker, kind: disk_loss}\n")
	if faults := Of(spec, 1).Faults; len(faults) != 20 || faults[0].Duration != scenario.Forever {
		t.Errorf("%d faults, want one of each of 20 brokers", len(faults))
	}
}
