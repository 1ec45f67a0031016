package objectives_test

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// resultWithStrandedGroup returns a result, read back from its JSON, in which group east is
// stranded and group west works.
func resultWithStrandedGroup(t *testing.T, isReplaced bool) *result.Set {
	t.Helper()
	runs := make([]*resulttest.RunBuilder, 40)
	for i := range runs {
		runs[i] = resulttest.NewRunBuilder().WithRecordCount("records.generated", 1000).WithValue("lag.drain", 1).
			WithValue("rto.consumers", 20).WithValue("rto.consumers{group=east}",
			20).WithValue("rto.consumers{group=west}", 20).
			WithDistribution("lag.records", make([]int64, 200)...).
			WithDistribution("lag.records{group=east}",
				make([]int64, 200)...).WithDistribution("lag.records{group=west}", make([]int64, 200)...)
	}
	set := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), runs...)
	set.About = result.About{
		Duration: 100e9, UnrecoverableGroups: []string{"east"},
		StrandedGroups: []scenario.StrandedGroup{{Name: "east", Cluster: "a", At: 10e9, IsReplaced: isReplaced}},
	}
	if isReplaced {
		set.About.ReplacedGroups = []string{"east"}
	}
	var stored bytes.Buffer
	if err := set.WriteJSON(&stored); err != nil {
		t.Fatal(err)
	}
	read, err := result.Read(&stored)
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(read.About.StrandedGroups, set.About.StrandedGroups) {
		t.Errorf("read %+v, want %+v", read.About.StrandedGroups, set.About.StrandedGroups)
	}
	set.About = read.About
	for i := range set.Metrics {
		if m := &set.Metrics[i]; m.Name == "rto.consumers{group=east}" || (m.Name == "rto.consumers" && !isReplaced) {
			m.Unfinished = result.UnfinishedRuns{Runs: len(runs), MinElapsedSeconds: 90}
		}
	}
	return set
}

func TestObjectivesCoverAStrandedGroupUnlessItIsReplaced(t *testing.T) {
	t.Parallel()
	const pass, fail = result.Pass, result.Fail
	peak := func(metric string, op scenario.ComparisonOp, limit float64) scenario.Objective {
		return aggregateObjective(scenario.AggregateMax, metric, op, limit)
	}
	sets := []*result.Set{resultWithStrandedGroup(t, false), resultWithStrandedGroup(t, true)}
	for _, c := range []struct {
		objective        scenario.Objective
		needed, replaced result.Verdict
	}{
		{peak("lag.records", opLess, 10), fail, pass},
		{peak("lag.records", opEqual, 0), fail, pass},
		{quantileObjective(0.9, "lag.records", opLess, 10), fail, pass},
		{probabilityObjective("lag.drain", opLess, 5, opGreater, 0.5), fail, pass},
		{probabilityObjective("lag.drain", opGreater, 5, opLess, 0.5), fail, pass},
		{peak("lag.records{group=east}", opLess, 10), fail, fail},
		{peak("lag.records{group=west}", opLess, 10), pass, pass},
		{peak("lag.drain", opLess, 0.5), fail, fail},
		{peak("lag.drain", opGreater, 0.5), pass, pass},
		{peak("rto.consumers", opLess, 1000), fail, pass},
		{probabilityObjective("rto.consumers", opLess, 1000, opGreater, 0.5), fail, pass},
		{peak("rto.consumers{group=east}", opLess, 1000), fail, fail},
		{peak("rto.consumers{group=west}", opLess, 1000), pass, pass},
	} {
		for i, want := range []result.Verdict{c.needed, c.replaced} {
			got := objectives.Evaluate(sets[i], &scenario.Spec{Objectives: []scenario.Objective{c.objective}})[0]
			blamesGroup := want == fail && (i == 0 || strings.Contains(got.Metric, "east"))
			if got.Verdict != want || (blamesGroup && !strings.Contains(got.Words, "group east")) {
				t.Errorf("%+v, replaced: %t: %s (%s), want %s", c.objective, i == 1, got.Verdict, got.Words, want)
			}
		}
	}
}
