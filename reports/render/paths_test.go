package render

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// resultWithPath returns a result with a mirror and a failover. The name of its group is markup.
func resultWithPath(t *testing.T) *result.Set {
	t.Helper()
	step := func(name string, kind scenario.StepKind, cluster string, after ...int) result.PathStep {
		return result.PathStep{
			Name:            name,
			Kind:            kind,
			Cluster:         cluster,
			After:           after,
			LossReason:      "reason for losses",
			DuplicateReason: "reason for duplicates",
		}
	}
	steps := []result.PathStep{
		step("relay", scenario.ProducerStep, "east"),
		step("east:payments", scenario.TopicStep, "east", 0),
		step("mm2", scenario.GroupStep, "east", 1),
		step("west:payments", scenario.TopicStep, "west", 0, 2),
		step("failover of <b>ledger", scenario.FailoverStep, "east", 1, 3),
		step("<b>ledger", scenario.GroupStep, "east", 4),
	}
	steps[1].Lost = 1234
	steps[1].CanLose = true
	steps[2].Duplicated = result.UnknownFigure()
	steps[2].CanDuplicate = true
	steps[4].Duplicated = 2.5e6
	steps[4].CanDuplicate = true
	steps[4].Standby = "west"
	steps[5].Deduplicated = 2.5e6
	set := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), resulttest.NewRunBuilder(),
		resulttest.NewRunBuilder())
	set.Paths = []result.Path{{From: "relay", To: "<b>ledger", Lost: 1234, CanLose: true, Steps: steps}}
	return set
}

func pathSection(set *result.Set) Section {
	worst, more := listPaths(set)
	return NewSection("", worst, more)
}

func sectionText(t *testing.T, s Section, options TerminalOptions) string {
	t.Helper()
	var text strings.Builder
	if err := (&Document{Sections: []Section{s}}).WriteTerminal(&text, options); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestPathInEachFormat(t *testing.T) {
	t.Parallel()
	set := resultWithPath(t)
	var markdown, page strings.Builder
	for _, err := range []error{
		(&Document{Sections: []Section{pathSection(set)}}).WriteMarkdown(&markdown), WriteHTML(&page, set),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	golden.File(t, "testdata/path-80.txt", sectionText(t, pathSection(set), TerminalOptions{}))
	golden.File(t, "testdata/path-full-40.txt", sectionText(t, pathSection(set), TerminalOptions{
		Width: 40, ShowAllTables: true,
	}))
	golden.File(t, "testdata/path.md", markdown.String())
	html := page.String()
	boxes := strings.Count(html, `<g class="step `)
	arrows := strings.Count(html, `class="arrow"`)
	if boxes != 6 || arrows != 7 {
		t.Errorf("the diagram has %d boxes and %d arrows, want 6 and 7", boxes, arrows)
	}
	if strings.Contains(html, "<b>ledger") || !strings.Contains(html, pathStylesheet) {
		t.Error("the page has a name as markup, or lacks the diagram's styles")
	}
}

func TestSummaryShowsTheWorstPaths(t *testing.T) {
	t.Parallel()
	set := resultWithPath(t)
	set.Paths = slices.Repeat(set.Paths, 5)
	for i, counts := range [][2]result.Figure{{0, 0}, {result.UnknownFigure(), 9}, {1, 0}, {0, 1}, {2, 0}} {
		set.Paths[i].From = fmt.Sprint("p", i)
		set.Paths[i].Lost = counts[0]
		set.Paths[i].Duplicated = counts[1]
	}
	for isFull, want := range map[bool][]string{false: {"p4"}, true: {"p4", "p2", "p1", "p3", "p0"}} {
		text := sectionText(t, pathSection(set), TerminalOptions{ShowAllTables: isFull})
		got := []string{}
		for line := range strings.Lines(text) {
			if producer, _, isTitle := strings.Cut(line, " → "); isTitle {
				got = append(got, producer)
			}
		}
		if !slices.Equal(got, want) || !strings.Contains(text, "4 more under") {
			t.Errorf("got %v, want %v:\n%s", got, want, text)
		}
	}
}

func TestManySimilarTopicsShareOneStep(t *testing.T) {
	t.Parallel()
	topics := slices.Repeat([]result.PathStep{{Kind: scenario.TopicStep, After: []int{0}, Lost: 2}}, 5)
	steps := mergeSimilarTopics(result.Path{Steps: slices.Concat(
		[]result.PathStep{{Kind: scenario.ProducerStep}}, topics, []result.PathStep{
			{Kind: scenario.GroupStep, After: []int{1, 2, 3, 4, 5}},
		},
	)}).Steps
	if len(steps) != 3 || steps[1].Lost != 10 || !slices.Equal(steps[2].After, []int{1}) {
		t.Errorf("got %+v", steps)
	}
}

func TestPathThatCanLoseRecordsPrecedesSafeOnes(t *testing.T) {
	t.Parallel()
	set := &result.Set{Replications: 1}
	set.Paths = []result.Path{
		{From: "safe"},
		{From: "repeats", CanDuplicate: true},
		{From: "loses", CanLose: true},
		{From: "unknown", CanLose: true, Lost: result.UnknownFigure()},
	}
	var got []string
	for _, p := range shownPaths(set) {
		got = append(got, p.From)
	}
	if want := []string{"unknown", "loses", "repeats", "safe"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestYearlyResultShowsPathWithoutCounts(t *testing.T) {
	t.Parallel()
	set := resultWithPath(t)
	unknown := result.UnknownFigure()
	p := &set.Paths[0]
	set.Years = &result.YearlyResult{Span: 1}
	p.Lost = unknown
	p.Duplicated = unknown
	for i := range p.Steps {
		p.Steps[i].Lost = unknown
		p.Steps[i].Duplicated = unknown
		p.Steps[i].Deduplicated = unknown
	}
	golden.File(t, "testdata/path-years.txt", sectionText(t, pathSection(set), TerminalOptions{}))
}
