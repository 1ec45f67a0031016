package years

import (
	"fmt"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// parseTwoRegions returns a year of a pipeline whose groups are listed against the flow of its records.
func parseTwoRegions(t *testing.T, faults string, overrides ...scenario.Override) *scenario.Spec {
	t.Helper()
	spec, problems := parse.Scenario("test.yaml", fmt.Appendf(nil, `scenario: regions
duration: 8760 h
clusters: {east: {brokers: 3, racks: 3, hardware: m7g.2xlarge}, west: {brokers: 3, hardware: m7g.2xlarge}}
topics:
  - {name: in, cluster: east, partitions: 1, replication_factor: 3}
  - {name: out, cluster: east, partitions: 1, replication_factor: 3}
  - {name: out, cluster: west, partitions: 1, replication_factor: 3}
producers: [{name: app, topic: in, cluster: east, rate: 100/s, record_size: 100 B}]
consumers:
  - {group: mirror, cluster: east, topics: [out], members: 1, processing: 1 ms, forward: {topic: out, cluster: west}}
  - {group: settle, cluster: east, topics: [in], members: 1, processing: 1 ms, forward: {topic: out, cluster: east}}
faults: [%s]
`, faults), parse.Options{Overrides: overrides})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec.ExtendedToYears(1)
}

func TestCoverageFollowsRandomFaults(t *testing.T) {
	t.Parallel()
	const random = "{process: exponential, mtbf: 90000 h, duration: 1 h, "
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		name, faults     string
		coversRegionLoss bool
	}{
		{"default fleet", "", false},
		{"own machines", "{fleet: own_hdd}", false},
		{"fleet in one cluster", "{fleet: aws_nvme, cluster: west}", false},
		{
			"crashes",
			random + "each: broker, kind: broker_crash}, " + random + "each: client, kind: consumer_crash}",
			false,
		},
		{"outage of a region", random + "each: cluster, kind: machine_loss}", false},
		{"half of the disks", random + "each: cluster, together: 50 %, kind: disk_loss}", false},
		{"loss of one region", "{fleet: aws_ebs}, " + random + "each: cluster, cluster: east, kind: disk_loss}", true},
		{"emptied machines", random + "each: cluster, kind: machine_loss, emptied: 100 %}", true},
	} {
		var y result.YearlyResult
		y.Covered, y.LeftOut = coverageOf(parseTwoRegions(t, c.faults))
		if slices.ContainsFunc(y.Covered,
			func(s result.FailureScope) bool { return s.Failure == result.RegionLoss }) != c.coversRegionLoss {
			t.Errorf("%s: covers %v", c.name, y.Covered)
		}
		messages.Check(t, c.name, y.DescribeCoverage())
	}
}

func TestPeakRatesFollowForwardingChain(t *testing.T) {
	t.Parallel()
	l := newClusterLayout(parseTwoRegions(t, ""))
	l.computeTraffic()
	var rates []float64
	for _, traffic := range l.trafficByTopic {
		rates = append(rates, traffic.peakRate)
	}
	want := []float64{100, 100, 100}
	if !slices.Equal(rates, want) || l.peakRateWithoutOutbox != 300 {
		t.Errorf("peak rates %v, of which %v can be rejected; want %v and all",
			rates, l.peakRateWithoutOutbox, want)
	}
	l = newClusterLayout(parseTwoRegions(t, "", scenario.Override{Path: "producers.app.source", Value: "outbox"}))
	l.computeTraffic()
	if l.peakRateWithoutOutbox != 200 {
		t.Errorf("with an outbox, %v records/s can be rejected; want only the 200 that groups forward",
			l.peakRateWithoutOutbox)
	}
}

func TestForwarderWithAcksOneCanLoseAckedRecords(t *testing.T) {
	t.Parallel()
	l := newClusterLayout(parseTwoRegions(t, ""))
	isSafe := func() bool {
		l.computeTraffic()
		l.computeScopes()
		return l.scopeByLabels["{producer=app}"].usesAcksAll
	}
	before := isSafe()
	l.spec.Groups[0].Writer.Config.Acks = scenario.AcksLeader
	if after := isSafe(); !before || after {
		t.Errorf("crashes keep acknowledged records: %v with acks=all, %v if the mirror uses acks=1", before, after)
	}
}
