package failures

import (
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// century is a cluster of six brokers in three racks, which runs for a hundred years.
func century(t *testing.T, faults string) *scenario.Spec {
	t.Helper()
	spec, problems := scenarios.Parse("test.yaml", []byte(`scenario: years
duration: 36500 d
cluster: {brokers: 6, racks: 3, controllers: 3}
topics:
  - {name: events, partitions: 4, replication_factor: 3}
  - {name: plays, partitions: 1, replication_factor: 2}
faults:
`+faults), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

// only leaves the random faults of one cause.
func only(spec *scenario.Spec, cause string) *scenario.Spec {
	one := *spec
	one.Faults = slices.DeleteFunc(slices.Clone(spec.Faults), func(f scenario.Fault) bool { return f.Process.Cause != cause })
	return &one
}

// TestFleetsFailAsOftenAsPublished: brokers hit a year, by hand from the mean times between
// failures and the shares that the fleet rests on.
func TestFleetsFailAsOftenAsPublished(t *testing.T) {
	t.Parallel()
	for fleet, causes := range map[string]map[string]struct{ perYear, atOnce float64 }{
		"aws_nvme": {
			"a process crashes": {6 * 8766. / 4400, 1}, "a broker freezes": {6 * 8766. / 17500, 1}, "a machine reboots": {6 * 8766. / 17500, 2},
			"a machine is gone": {6 * 8766. / 88000, 2}, "a disk dies": {6 * 0.01, 1}, "a zone is out": {3 * 0.03 * 2 * 0.5, 2},
			"a planned restart": {6 * 2 * 12, 1}, "a bad roll-out": {0.5 * 2, 2}, "a mistake destroys copies": {0.003 * (4*3 + 2) / 5, 3},
		},
		"own_hdd, rates: high": {
			"a process crashes": {6 * 8766. / 1000, 1}, "a machine is gone": {6 * 8766. / 22000, 2}, "a disk dies": {6 * 0.063, 1},
			"a rack is out": {3 * 0.7, 1}, "the room is out": {6, 6},
		},
	} {
		spec := century(t, "  - {fleet: "+fleet+"}\n")
		for cause, want := range causes {
			hit, one, runs := 0.0, only(spec, cause), uint64(20)
			if want.perYear > 1 {
				runs = 1
			}
			years := float64(runs) * 36500 / 365.25
			for seed := range runs {
				hit += float64(len(Of(one, seed).Faults))
			}
			// Four standard errors of a Poisson number of failures, each of which hits so many.
			if within := 4 * math.Sqrt(want.perYear*years*want.atOnce); math.Abs(hit-want.perYear*years) > within {
				t.Errorf("%s, %s: %.0f brokers in %.0f years, want %.0f ± %.0f", fleet, cause, hit, years, want.perYear*years, within)
			}
		}
	}
}

// TestMachinesFailInPairs: 37 % of failures come within two minutes of another one, in the same rack
// (Ford et al., OSDI 2010, 4.1).
func TestMachinesFailInPairs(t *testing.T) {
	t.Parallel()
	spec := only(century(t, "  - {fleet: aws_ebs, rates: high}\n"), "a machine reboots")
	pairs, all := 0.0, 0.0
	for seed := range uint64(5) {
		faults := Of(spec, seed).Faults
		for i := range faults {
			all++
			if near := func(j int) bool {
				return j >= 0 && j < len(faults) && (faults[i].At-faults[j].At).Abs() <= 2*time.Minute &&
					faults[i].Target.Node%3 == faults[j].Target.Node%3 // three racks, filled in turn
			}; near(i-1) || near(i+1) {
				pairs++
			}
		}
	}
	// Four standard errors, where two at a time are one choice.
	if within := 4 * math.Sqrt(2*0.37*0.63/all); math.Abs(pairs/all-0.37) > within {
		t.Errorf("%.3f of %.0f failures come with another one, want 0.37 ± %.3f", pairs/all, all, within)
	}
}

// TestAFleetChangesNoOtherDraws: the same crashes come beside a fleet, which has crashes too.
func TestAFleetChangesNoOtherDraws(t *testing.T) {
	t.Parallel()
	const own = "  - {process: exponential, mtbf: 900 h, each: broker, kind: broker_crash, duration: 7 min}\n"
	alone := Of(century(t, own), 7).Faults
	beside := slices.DeleteFunc(Of(century(t, own+"  - {fleet: own_hdd}\n"), 7).Faults, func(f scenario.Fault) bool { return f.Duration != 7*time.Minute })
	if len(alone) < 1000 || !reflect.DeepEqual(alone, beside) {
		t.Errorf("%d crashes alone, %d beside a fleet", len(alone), len(beside))
	}
}

// TestWhoIsHitTogether: how many, where, and how far apart.
func TestWhoIsHitTogether(t *testing.T) {
	t.Parallel()
	for words, check := range map[string]func(failure []scenario.Fault) bool{
		"each: broker, together: 2, within: 1 min, kind: broker_crash": func(f []scenario.Fault) bool {
			return len(f) == 2 && f[0].Target.Node%3 == f[1].Target.Node%3 && f[0].Target.Node != f[1].Target.Node && f[1].At > f[0].At
		},
		"each: broker, together: 9, kind: broker_crash": func(f []scenario.Fault) bool { return len(f) == 2 }, // a rack has no more
		"each: cluster, together: 4, kind: broker_stop": func(f []scenario.Fault) bool { return len(f) == 4 && f[3].At == f[0].At },
		"each: rack, kind: machine_loss":                func(f []scenario.Fault) bool { return len(f) == 1 && f[0].Target.Kind == scenario.TargetRack },
		"each: rack, emptied: 100 %, kind: machine_loss": func(f []scenario.Fault) bool {
			return len(f) == 2 && f[0].Kind == scenario.DiskLoss && f[1].Kind == scenario.DiskLoss
		},
		"each: cluster, together: copies, kind: disk_loss": func(f []scenario.Fault) bool {
			last := f[len(f)-1].Target
			return last.Kind == scenario.TargetLeaderOf && f[0].Target.Kind == scenario.TargetFollowerOf && len(f) == 3-last.Topic
		},
	} {
		faults := Of(century(t, "  - {process: exponential, mtbf: 10000 h, duration: 1 h, "+words+"}\n"), 1).Faults
		failures := 0
		for begin := 0; begin < len(faults); failures++ {
			end := begin + 1
			for end < len(faults) && faults[end].At <= faults[begin].At+time.Minute {
				end++
			}
			if !check(faults[begin:end]) {
				t.Errorf("%s: %+v", strings.TrimSpace(words), faults[begin:end])
				break
			}
			begin = end
		}
		if failures < 50 {
			t.Errorf("%s: %d failures", words, failures)
		}
	}
}
