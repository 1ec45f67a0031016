package objectives_test

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestFormatNines(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ got, want string }{
		{objectives.FormatNines(6.351, false), "6.35"},
		{objectives.FormatNines(8.6, true), "≥ 8.6"},
		{objectives.FormatNines(15, true), "over 12"},
		{objectives.FormatRoundedNines(10.44, false), "10.4"},
		{objectives.FormatRoundedNines(12.01, false), "over 12"},
		{objectives.FormatNinesInterval(result.Interval{Low: 11.9, High: 12.3}), "11.9 … over 12"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}

func TestStoredNinesCountRecordsThatWereRead(t *testing.T) {
	t.Parallel()
	crash := scenario.Fault{Kind: scenario.BrokerCrash, At: time.Second}
	for _, c := range []struct {
		name             string
		acks             scenario.Acks
		bound, truncated float64
		want             result.Verdict
		isProven         bool
	}{
		{"safe", scenario.AcksAll, 0, 0, result.Pass, true},
		{"runs contradict the proof", scenario.AcksAll, 0, 200, result.Fail, false},
		{"lucky", scenario.AcksLeader, 200, 0, result.Pass, false},
		{"read in time", scenario.AcksLeader, 200, 200, result.Fail, false},
	} {
		// Truncating 200 of 2 million records gives 4 nines. Without a loss, 30 runs show 5.
		runs := losslessRuns(30, 1e6, 1e6, c.bound)
		for _, run := range runs {
			run.WithRecordCount("truncated", c.truncated)
		}
		verdicts := evaluateOnRuns(t, result.Simulated, newThreeTopicSpec(c.acks, crash), runs,
			objectiveWithoutAggregate("durability.stored.nines", scenario.OpGreaterEqual, 4.2),
			objectiveWithoutAggregate("durability.acked.nines", scenario.OpGreaterEqual, 4.2))
		if stored := verdicts[0]; stored.Verdict != c.want || (stored.Basis == result.ByProof) != c.isProven {
			t.Errorf("%s: stored: %+v", c.name, stored)
		}
		if acked := verdicts[1]; acked.Verdict != result.Pass || (acked.Caveat != "") != (c.want == result.Fail) {
			t.Errorf("%s: acked: %+v", c.name, acked)
		}
	}
}
