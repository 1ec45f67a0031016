package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const fleetOf = `scenario: years
duration: 1 h
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: HARDWARE}
topics:
  - {name: events, partitions: 4, replication_factor: 3}
faults:
`

// TestFleetsOfHardware: a scenario in which nothing fails at random gets what its machines are
// known for, the same as if its file said so.
func TestFleetsOfHardware(t *testing.T) {
	t.Parallel()
	for hardware, fleet := range map[string]string{
		"i3en.2xlarge": "aws_nvme", "d2.xlarge-2016": "aws_nvme", "{profile: i3en.2xlarge, cores: 4}": "aws_nvme",
		"m5.large": "aws_ebs", "m5.large-gp2": "aws_ebs", "m7g.xlarge": "aws_ebs",
		"container": "own_hdd", "ci-runner": "own_hdd",
	} {
		text := strings.Replace(fleetOf, "HARDWARE", hardware, 1) + "  - {at: 1 min, kind: broker_crash, target: broker 1}\n"
		planned, written := mustParse(t, text), mustParse(t, text+"  - {fleet: "+fleet+"}\n")
		if planned.HasFleet() || !written.HasFleet() {
			t.Errorf("%s: a fleet is there %v without one, %v with one", hardware, planned.HasFleet(), written.HasFleet())
		}
		if got := planned.WithFleet(); got.SHA256 != written.SHA256 || len(got.Faults) < 10 {
			t.Errorf("%s: %d faults, want the %d of %s", hardware, len(got.Faults), len(written.Faults), fleet)
		}
		if written.WithFleet() != written {
			t.Errorf("%s: a fleet is replaced", hardware)
		}
	}
}

// TestAtRates: other rates are those that a file can name.
func TestAtRates(t *testing.T) {
	t.Parallel()
	text := strings.Replace(fleetOf, "HARDWARE", "m7g.xlarge", 1)
	likely, high := mustParse(t, text+"  - {fleet: aws_ebs}\n"), mustParse(t, text+"  - {fleet: aws_ebs, rates: high}\n")
	if got := likely.AtRates(scenario.HighRates); got.SHA256 != high.SHA256 || got.SHA256 == likely.SHA256 {
		t.Errorf("at high rates it is not the scenario with rates: high")
	}
	if likely.AtRates(scenario.LikelyRates) != likely {
		t.Error("at its own rates it is not itself")
	}
	if calm := mustParse(t, text+"  - {process: exponential, mtbf: 1 h, each: broker, kind: broker_crash}\n"); calm.AtRates(scenario.HighRates) != calm {
		t.Error("a scenario without a fleet is not itself at other rates")
	}
	if fast, slow := likely.AtRates(scenario.LowRates).Clusters[0].CopyRate(), high.Clusters[0].CopyRate(); fast != 200e6 || slow != 50e6 {
		t.Errorf("copies %v at low rates and %v at high ones, want 200 and 50 MB/s", fast, slow)
	}
}
