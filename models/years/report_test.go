package years

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func newLossTable() (t metricTable) {
	for _, name := range append([]string{metricname.RecordsGenerated, metricname.RecordsTruncated}, result.LostRecordMetricNames...) {
		t.addColumn(metricColumn{name, aggregateSum, 0})
	}
	t.faultFreeValues = t.newValues()
	return t
}

// A loss in one stratum must not switch off the allowance of another, whichever metric counts it.
func TestEachStratumAllowsForUnseenLosses(t *testing.T) {
	t.Parallel()
	s := &Study{metrics: newLossTable()}
	for column := 1; column < len(s.metrics.columns); column++ {
		k := incidentClass{strata: []stratum{{to: 0.5}, {from: 0.5, to: 1}}, simulatedIncidents: make([]incident, 4)}
		for i := range k.simulatedIncidents {
			x := &k.simulatedIncidents[i]
			x.samplePoint = samplePoint{stratum: i % 2, draw: i / 2}
			x.metricImpacts = s.metrics.newValues()
			x.metricImpacts[column] = float64(100 * (1 - x.stratum))
		}

		want := 50 + 50*(1-math.Sqrt(0.05)) // Two incidents show no loss with 5 % at this chance.
		e := s.impactPerIncident(&k, s.metrics.measureOfColumn(column))
		if e.mean != 50 || !(math.Abs(e.high-want) < 1e-9) {
			t.Errorf("%s: got %+v, want 50 and up to %v", s.metrics.columns[column].name, e, want)
		}
	}
}

// TestReportIncludesPossibleButUnobservedLosses checks that crashes which lost nothing in 12
// samples still get a positive upper bound. It also checks that two classes of machine reboots
// are merged into one cause, although only one lost records.
func TestReportIncludesPossibleButUnobservedLosses(t *testing.T) {
	t.Parallel()
	s := &Study{layout: clusterLayout{spec: &scenario.Spec{Duration: scenario.Year}}}
	s.metrics = newLossTable()
	s.metrics.faultFreeValues[0] = 1e9
	incidents := func(lost float64) []incident {
		all := make([]incident, 12)
		for i := range all {
			all[i].draw = i
			all[i].exposure.leaderRates = []float64{100}
			all[i].metricImpacts = make(metricValues, len(s.metrics.columns))
			all[i].metricImpacts[s.metrics.indexOf(metricname.RecordsLostAcked)] = lost
		}
		return all
	}
	s.incidentClasses = []incidentClass{
		{name: "a process crashes", expectedCountPerRun: 24, simulatedIncidents: incidents(0)},
		{name: "a machine reboots", expectedCountPerRun: 4, simulatedIncidents: incidents(0)},
		{name: "a machine reboots", expectedCountPerRun: 1, simulatedIncidents: incidents(100)},
	}
	for i := range s.incidentClasses {
		s.incidentClasses[i].strata = []stratum{{to: 1}}
	}
	parts := s.Report().Parts
	if len(parts) != 2 {
		t.Fatalf("%+v, want two causes", parts)
	}
	if p := parts[0]; p.Cause != "a machine reboots" || p.Often != 5 || p.Records != 100 {
		t.Errorf("%+v, want 5 reboots and 100 records", p)
	}
	if p := parts[1]; p.Cause != "a process crashes" || p.Often != 24 || p.Records != 0 || !(p.CI95.High >= 1) {
		t.Errorf("%+v, want 24 crashes that may have lost records", p)
	}
}

// TestClusterWideFaultDescription checks that a power outage of a whole cluster is not described as
// the loss of one machine.
func TestClusterWideFaultDescription(t *testing.T) {
	t.Parallel()
	for each, want := range map[string]string{
		"machine": "a broker's machine is lost", "cluster": "machine loss in a cluster",
	} {
		f := scenario.Fault{Kind: scenario.MachineLoss, Process: &scenario.FaultProcess{Each: each}}
		if got := faultIdentifier(&f); got != want {
			t.Errorf("each %s: %q, want %q", each, got, want)
		}
	}
}
