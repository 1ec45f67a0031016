package result_test

import (
	"os"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/part"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// headerWithPath returns a header that sets every field of a path.
func headerWithPath() result.Header {
	h := resulttest.NewExampleHeader()
	h.Paths = []result.Path{{From: "p", To: "g", CanLose: true, CanDuplicate: true, Steps: []result.PathStep{
		{Name: "p", Kind: scenario.ProducerStep, Cluster: "east", CanLose: true, LossReason: "a", DuplicateReason: "b"},
		{
			Name:            "east:t",
			Kind:            scenario.TopicStep,
			Cluster:         "east",
			After:           []int{0},
			LossReason:      "c",
			DuplicateReason: "d",
		},
		{
			Name:         "failover of g",
			Kind:         scenario.FailoverStep,
			Cluster:      "east",
			Standby:      "west",
			After:        []int{1},
			CanDuplicate: true,
		},
		{Name: "g", Kind: scenario.GroupStep, Cluster: "east", After: []int{2}},
	}}}
	return h
}

// runsWithPath returns two runs, of which only the second loses and duplicates records.
func runsWithPath() []result.Replication {
	runs := []result.Replication{resulttest.NewRunBuilder().Build(0), resulttest.NewRunBuilder().Build(1)}
	runs[0].Paths = []result.PathCounts{{Steps: make([]result.StepCounts, 4)}}
	runs[1].Paths = []result.PathCounts{
		{Duplicated: 4, Steps: []result.StepCounts{{Lost: 3}, {}, {Duplicated: 10}, {Deduplicated: 6}}},
	}
	return runs
}

func buildWithPath(t *testing.T, runs []result.Replication) *result.Set {
	t.Helper()
	b := result.NewBuilder(headerWithPath())
	for _, r := range runs {
		if err := b.Add(r); err != nil {
			t.Fatal(err)
		}
	}
	return b.Build()
}

func TestPathsHaveMeansPerRun(t *testing.T) {
	t.Parallel()
	p := buildWithPath(t, runsWithPath()).Paths[0]
	if p.Lost != 1.5 || p.Duplicated != 2 || p.Steps[0].Lost != 1.5 || p.Steps[1].Lost != 0 ||
		p.Steps[2].Duplicated != 5 || p.Steps[3].Deduplicated != 3 {
		t.Errorf("got %+v", p)
	}
}

func TestPathsThatNoRunCountedAreUnknown(t *testing.T) {
	t.Parallel()
	p := buildWithPath(t, []result.Replication{resulttest.NewRunBuilder().Build(0)}).Paths[0]
	if p.IsCounted() || p.Lost.Known() || p.Duplicated.Known() || p.Steps[3].Deduplicated.Known() {
		t.Errorf("got %+v", p)
	}
}

func TestOmissionsWithholdOnlyTheZerosOfTheirSteps(t *testing.T) {
	t.Parallel()
	runs := runsWithPath()
	runs[0].Omissions = []result.Omission{
		{Metrics: []string{"records.lost.acked", "records.duplicated.consumed"}},
		{Metrics: []string{"records.lost.skipped"}, OnlyFor: []string{"{producer=other}"}},
	}
	p := buildWithPath(t, runs).Paths[0]
	if p.Steps[1].Lost.Known() || p.Steps[3].Duplicated.Known() {
		t.Errorf("an omitted count is 0: %+v", p)
	}
	if p.Lost != 1.5 || p.Steps[2].Duplicated != 5 || p.Steps[0].Duplicated != 0 || p.Steps[3].Lost != 0 {
		t.Errorf("another count is withheld: %+v", p)
	}
	p = buildWithPath(t, runs[:1]).Paths[0]
	if p.Lost.Known() || p.Duplicated.Known() {
		t.Errorf("an omitted total is 0: %+v", p)
	}
}

func TestACountedLossOverridesTheSettings(t *testing.T) {
	t.Parallel()
	runs := runsWithPath()
	runs[0].Paths[0].Steps[1].Lost = 1
	runs[0].Paths[0].Steps[3].Duplicated = 1
	if p := buildWithPath(t, runs).Paths[0]; !p.Steps[1].CanLose || !p.Steps[3].CanDuplicate || p.Steps[3].CanLose {
		t.Errorf("got %+v", p)
	}
}

func TestBuilderRejectsCountsOfOtherPaths(t *testing.T) {
	t.Parallel()
	run := runsWithPath()[0]
	run.Paths[0].Steps = run.Paths[0].Steps[1:]
	if result.NewBuilder(headerWithPath()).Add(run) == nil {
		t.Error("a run that lacks a step is accepted")
	}
}

// paths-part.json holds runsWithPath as an earlier build stored them. It must never be regenerated.
func TestStoredPathsAreMergedReadAndWrittenAgain(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/paths-part.json")
	if err != nil {
		t.Fatal(err)
	}
	stored, err := part.Read("paths-part.json", text)
	if err != nil {
		t.Fatal(err)
	}
	merged, err := part.Merge([]*part.PartialResult{stored}, result.ForEachSequential)
	if err != nil {
		t.Fatal(err)
	}
	onlyPaths := func(s *result.Set) string {
		h := resulttest.NewExampleHeader()
		h.Paths = s.Paths
		return mustWriteJSON(t, &result.Set{Header: h})
	}
	written := onlyPaths(merged)
	golden.File(t, "testdata/paths-result.json", written)
	read, err := result.Read(strings.NewReader(written))
	if err != nil || onlyPaths(read) != written || onlyPaths(buildWithPath(t, runsWithPath())) != written {
		t.Errorf("the paths differ after reading or without parts: %v", err)
	}
	if _, err := result.Read(strings.NewReader(strings.Replace(written, `"after": [2]`, `"after": [4]`, 1))); err ==
		nil {
		t.Error("a step that follows a missing step is accepted")
	}
}

func TestAddedYearlyResultIsReadBack(t *testing.T) {
	t.Parallel()
	set := newExampleResult(t)
	set.Yearly = newExampleResult(t)
	set.Yearly.Years = nil
	if _, err := result.Read(strings.NewReader(mustWriteJSON(t, set))); err == nil {
		t.Error("a yearly result of another model is accepted")
	}
	set.Yearly.Years = &result.YearlyResult{Span: 1}
	written := mustWriteJSON(t, set)
	read, err := result.Read(strings.NewReader(written))
	if err != nil || read.Yearly == nil || mustWriteJSON(t, read) != written {
		t.Errorf("the yearly result is not read back: %v", err)
	}
}
