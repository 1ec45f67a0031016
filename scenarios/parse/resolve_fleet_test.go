package parse

import (
	"math"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const fleetScenarioTemplate = `scenario: years
duration: 1 h
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: HARDWARE}
topics:
  - {name: events, partitions: 4, replication_factor: 3}
faults:
`

// WithDefaultFailurePreset adds the typical random failures of the cluster's hardware to a scenario
// without random faults. The result equals a file with a "fleet:" entry for that machine type.
func TestDefaultFailurePresetAddsTypicalHardwareFailures(t *testing.T) {
	t.Parallel()
	for hardware, fleet := range map[string]string{
		"i3en.2xlarge": "aws_nvme", "d2.xlarge-2016": "aws_nvme", "{profile: i3en.2xlarge, cores: 4}": "aws_nvme",
		"m5.large": "aws_ebs", "m5.large-gp2": "aws_ebs", "m7g.xlarge": "aws_ebs",
		"container": "own_hdd", "ci-runner": "own_hdd",
	} {
		text := strings.Replace(fleetScenarioTemplate, "HARDWARE", hardware, 1) +
			"  - {at: 1 min, kind: broker_crash, target: broker 1}\n"
		implicit := mustParse(t, text)
		explicit := mustParse(t, text+"  - {fleet: "+fleet+", include: [network, producers]}\n")
		if implicit.HasFailurePreset() || !explicit.HasFailurePreset() {
			t.Errorf("%s: a fleet is there %v without one, %v with one",
				hardware, implicit.HasFailurePreset(), explicit.HasFailurePreset())
		}
		if got := implicit.WithDefaultFailurePreset(); got.SHA256 != explicit.SHA256 || len(got.Faults) < 10 {
			t.Errorf("%s: %d faults, want the %d of %s", hardware, len(got.Faults), len(explicit.Faults), fleet)
		}
		if explicit.WithDefaultFailurePreset() != explicit {
			t.Errorf("%s: a fleet is replaced", hardware)
		}
	}
}

// Spec.WithFailureRates gives the same scenario as setting the rates: key of the "fleet:" entry in
// the file.
func TestWithFailureRatesMatchesRatesKeyInFile(t *testing.T) {
	t.Parallel()
	text := strings.Replace(fleetScenarioTemplate, "HARDWARE", "m7g.xlarge", 1)
	likely := mustParse(t, text+"  - {fleet: aws_ebs}\n")
	high := mustParse(t, text+"  - {fleet: aws_ebs, rates: high}\n")
	got := likely.WithFailureRates(scenario.HighFailureRates)
	if got.SHA256 != high.SHA256 || got.SHA256 == likely.SHA256 {
		t.Errorf("at high rates it is not the scenario with rates: high")
	}
	if likely.WithFailureRates(scenario.LikelyFailureRates) != likely {
		t.Error("at its own rates it is not itself")
	}
	noFleet := mustParse(t, text+"  - {process: exponential, mtbf: 1 h, each: broker, kind: broker_crash}\n")
	if noFleet.WithFailureRates(scenario.HighFailureRates) != noFleet {
		t.Error("a scenario without a fleet is not itself at other rates")
	}
	fast := likely.WithFailureRates(scenario.LowFailureRates).Clusters[0].ReReplicationRate()
	slow := high.Clusters[0].ReReplicationRate()
	if fast != 200e6 || slow != 50e6 {
		t.Errorf("copies %v at low rates and %v at high ones, want 200 and 50 MB/s", fast, slow)
	}
}

func TestFleetIncludesOptionalFailuresAndVariesPairs(t *testing.T) {
	t.Parallel()
	const text = `scenario: fleet
duration: 365 d
cluster: {brokers: 6, racks: 3}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 10, rate: 10/s, record_size: 1 KB}]
faults: [{fleet: aws_ebs`
	for _, c := range []struct {
		keys, cause string
		want        float64
	}{
		{"", "a broker cut off", 0},
		{", include: [network]", "a broker cut off", 6 * 0.01},
		{", include: [network]", "a producer crash", 0},
		{", include: [network, producers]", "a producer crash", 10 * 0.6},
		{"", "a machine reboots in a pair", 6 * 0.25 * 0.02 / 2},
	} {
		spec := mustParse(t, text+c.keys+"}]").WithFailureRates(scenario.LowFailureRates)
		got := 0.0
		for i := range spec.Faults {
			if f := &spec.Faults[i]; f.Process.ReportedCause() == c.cause {
				got += spec.FailuresPerYear(f)
			}
		}
		if !(math.Abs(got-c.want) <= 0.01*c.want) {
			t.Errorf("%+v: got %v per year at the low rates", c, got)
		}
	}
}
