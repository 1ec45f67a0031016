package render

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/flow/limitations"
	"github.com/kafkasim/kafkasim/models/flow/margins"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

const modelJargon = `(?i)\b(flow|batch|yearly|both|the) models?\b|--plane|\bcoarse\b|request by request`

const dayWithOpenObjectives = `scenario: day
duration: 1 d
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 1 KiB}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}}]
faults: [{at: 1 h, duration: 1 min, kind: broker_crash, target: broker 1}]
objectives: [max(lag.time) < 10.1 s, max(produce.stall) < 500 s, isr.shrinks < 5]
`

// resultWithOpenObjectives returns a day whose objectives are open because of a margin, a projection and an omission.
func resultWithOpenObjectives(t *testing.T) *result.Set {
	t.Helper()
	spec, problems := parse.Scenario("day.yaml", []byte(dayWithOpenObjectives), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}

	header := resulttest.NewExampleHeader()
	header.Plane = modelname.Flow
	header.Approximations = margins.For(spec)
	runs := make([]*resulttest.RunBuilder, result.MinRunsForQuantileInterval)
	for i := range runs {
		runs[i] = resulttest.NewRunBuilder().WithDistribution("lag.time", 10e9).WithValue("produce.stall", 10).
			WithValue("isr.shrinks", 1)
	}

	set := resulttest.NewResultSet(t, header, runs...)
	set.SetOmissions(limitations.Omissions(spec, true))
	set.Exact = []result.ExactWindow{{Fault: 1, Skipped: &result.ExactSkip{Kind: result.SkipFullDisk, Words: "Full."}}}
	set.BatchCheck = &result.BatchCheck{Figures: []result.BatchFigure{{
		Metric: "produce.stall", Statistic: "max", Projection: &result.Projection{Value: 900, Reason: "a queue grows"},
	}}}
	set.Objectives = objectives.Verdicts(set, spec)
	return set
}

func TestSummaryNamesNoModel(t *testing.T) {
	t.Parallel()
	jargon := regexp.MustCompile(modelJargon + `|\bwindows?\b`)
	set := resultWithOpenObjectives(t)
	for _, isExact := range []bool{false, true} {
		set.BatchCheck.IsRequested = isExact
		var markdown strings.Builder
		if err := WriteMarkdown(&markdown, set); err != nil {
			t.Fatal(err)
		}

		for _, text := range []string{terminalText(t, set), markdown.String()} {
			text = strings.Join(strings.Fields(text), " ")
			for _, want := range []string{"may miss the limit", "a queue grows", "this simulation omits"} {
				if !strings.Contains(text, want) {
					t.Errorf("the summary lacks %q:\n%s", want, text)
				}
			}
			if word := jargon.FindString(text); word != "" {
				t.Errorf("the summary has %q:\n%s", word, text)
			}
		}
	}
}

// A summary can quote any reason of an omission, a margin, a projection or a skip, and any warning. Most of them occur
// only after a long simulation, so this test reads them from the source.
func TestReasonsNameNoModel(t *testing.T) {
	t.Parallel()
	jargon := regexp.MustCompile(modelJargon)
	root := os.DirFS("../..")
	check := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(root, path)
		if phrases := jargon.FindAllString(phrasesIn(source), -1); len(phrases) > 0 {
			t.Errorf("the messages of %s have %q", path, phrases)
		}
		return err
	}

	dirs := []string{"models/flow", "models/years", "internal/study", "reports/objectives", "reports/explain"}
	for _, dir := range dirs {
		if err := fs.WalkDir(root, dir, check); err != nil {
			t.Fatal(err)
		}
	}
}

// phrasesIn joins the string literals of a Go file that have several words.
func phrasesIn(source []byte) string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)

	var phrases strings.Builder
	for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
		if kind == token.STRING && strings.Contains(text, " ") {
			phrases.WriteString(strings.Trim(text, `" `) + " ")
		}
	}
	return phrases.String()
}
