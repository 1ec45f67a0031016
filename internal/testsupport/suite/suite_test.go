package main

import (
	"io"
	"slices"
	"testing"
	"testing/fstest"
	"time"
)

func TestTargetsAreFoundThroughHelpers(t *testing.T) {
	got, err := findTests(fstest.MapFS{
		"a/a_test.go": {Data: []byte(`package a
func TestQuick(t *testing.T) {} // effort.Long
func TestSlow(t *testing.T) { t.Run("", fixture{}.check) }
func TestSurvey(t *testing.T) { survey.New(t, effort.Counts{}) }`)},
		"a/b_test.go":          {Data: []byte("package a\nfunc (f fixture) check() { effort.Long(t); f.check() }")},
		"a/testdata/c_test.go": {Data: []byte("not Go")},
	})

	want := []test{
		{dir: "a", name: "TestQuick"},
		{dir: "a", name: "TestSlow", hasLongCases: true},
		{dir: "a", name: "TestSurvey", hasSeeds: true},
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
}

func TestQuickTestMustNotMatchThePatternOfSlowOnes(t *testing.T) {
	all := []test{{dir: "a", name: "TestA"}, {dir: "b", name: "TestB"}, {dir: "b", name: "TestA"}}
	if err := checkNames(all[:1], all); err != nil {
		t.Error(err)
	}
	if checkNames(all[:2], all) == nil {
		t.Error("TestA of b would run too")
	}
}

func TestOnlySubtestsThatPassAreCounted(t *testing.T) {
	events := `{"Action":"pass","Test":"TestA"}
{"Action":"skip","Test":"TestA/quick"}
{"Action":"pass","Test":"TestA/slow"}`
	if _, got := readEvents([]byte(events)); got != 1 {
		t.Errorf("got %d subtests, want 1", got)
	}
}

func TestJobWithTheLeastTimeRunsNext(t *testing.T) {
	jobs := []*job{
		{test: test{name: "once", isMeasuredOnce: true}},
		{test: test{name: "slow"}},
		{test: test{name: "fast"}},
		{test: test{name: "failed"}, failure: "make measure"},
	}
	cost := map[string]time.Duration{"slow": time.Minute, "fast": time.Second}

	var order []string
	m := measurement{seedCount: 2}
	for j := m.nextJob(jobs); j != nil; j = m.nextJob(jobs) {
		order = append(order, j.name)
		j.seedsDone++
		j.spent += cost[j.name]
	}
	if want := []string{"once", "slow", "fast", "fast", "slow"}; !slices.Equal(order, want) {
		t.Errorf("the order is %v, want %v", order, want)
	}
}

func TestMeasurementPassesOnlyWithResultsAndWithoutFailures(t *testing.T) {
	passed := &job{seedsDone: 1}
	unfinished := &job{}
	failed := &job{seedsDone: 1, failure: "make measure"}
	if err := report([]*job{passed, unfinished}, io.Discard); err != nil {
		t.Error(err)
	}
	if report([]*job{passed, failed}, io.Discard) == nil || report([]*job{unfinished}, io.Discard) == nil {
		t.Error("a failed or empty measurement passes")
	}
}
