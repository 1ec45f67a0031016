package years

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestPartsHoldWhatRunsDoNotRuleOut: crashes that lost nothing in 12 incidents may still lose something,
// which widens the interval of all; and machines that reboot alone are counted with those that do it in
// pairs, though only these have lost any.
func TestPartsHoldWhatRunsDoNotRuleOut(t *testing.T) {
	t.Parallel()
	s := &Study{setup: setup{spec: &scenario.Spec{Duration: scenario.Year}}}
	s.table.columns = []column{{generated, adds}}
	for _, name := range result.LostNames() {
		s.table.columns = append(s.table.columns, column{name, adds})
	}
	s.table.quiet = make(counts, len(s.table.columns))
	s.table.quiet[0] = 1e9
	incidents := func(lost float64) []incident {
		all := make([]incident, 12)
		for i := range all {
			all[i].fine, all[i].cost = true, make(counts, len(s.table.columns))
			all[i].cost[s.table.at(lostAcked)] = lost
		}
		return all
	}
	s.kinds = []kind{
		{what: "a process crashes", often: 24, examples: incidents(0)},
		{what: "a machine reboots", often: 4, examples: incidents(0)},
		{what: "a machine reboots", often: 1, examples: incidents(100)},
	}
	parts := s.Report().Parts
	if len(parts) != 2 {
		t.Fatalf("%+v, want two causes", parts)
	}
	if p := parts[0]; p.Cause != "a machine reboots" || p.Often != 5 || p.Records != 100 {
		t.Errorf("%+v, want 5 reboots and 100 records", p)
	}
	if p := parts[1]; p.Cause != "a process crashes" || p.Often != 24 || p.Records != 0 || p.CI95.High < 1 {
		t.Errorf("%+v, want 24 crashes that may have lost records", p)
	}
}

// TestWhatTakesManyBrokersIsNamedSo: a power cut of a cluster is no machine's.
func TestWhatTakesManyBrokersIsNamedSo(t *testing.T) {
	t.Parallel()
	s := &setup{}
	for each, want := range map[string]string{"machine": "a broker's machine is lost", "cluster": "machine loss in a cluster"} {
		f := scenario.Fault{Kind: scenario.MachineLoss, Process: &scenario.FaultProcess{Each: each}}
		if got := s.words(&f); got != want {
			t.Errorf("each %s: %q, want %q", each, got, want)
		}
	}
}
