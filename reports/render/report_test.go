package render_test

import (
	"bytes"
	"errors"
	"io"
	"math"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/pagetest"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// detailedCrashResult returns leaderCrashResult with a scenario description, a root cause and time
// series added.
func detailedCrashResult(t *testing.T) *result.Set {
	t.Helper()
	set := leaderCrashResult(t)
	set.About = result.About{
		Description: "A leader dies at peak & comes back.",
		Text:        "# A leader dies.\nscenario: leader-crash-acks-1\nduration: 40 s # <not long>\n",
		Overrides:   []string{"seed=7"}, Duration: 40 * time.Second, Warmup: 5 * time.Second,
		Faults: []result.Fault{
			{
				At:         15 * time.Second,
				Until:      30 * time.Second,
				Words:      "broker crash: leader of events-0",
				Kind:       scenario.BrokerCrash,
				Target:     "leader of events-0",
				TargetForm: result.RoleHolder,
			},
		},
	}
	set.Cause = &result.Cause{
		Metric: "records.lost.acked",
		Run:    2,
		Title:  "Record 7 of producer playback was acknowledged, and then gone from the log.",
		Why:    "the leader acknowledged records, and died before a follower had fetched them",
		Machines: []result.Machine{
			{Name: "broker 1", Rack: "a", Outcome: "killed at 15 s"},
			{Name: "broker 2", Rack: "b"},
			{Name: "controller 101", Rack: "a"},
		},
		Steps: []result.TimelineEvent{
			{At: 15 * time.Second, Words: "broker 1 is killed"}, {At: 24 * time.Second, Words: "broker 2 is elected"},
		},
		Rules: []result.KafkaBehavior{
			{
				Description: "With acks=1 the leader answers as soon as the batch is in its own log.",
				Source:      "Partition.scala",
			},
		},
		Cures: []result.Fix{{
			Setting:   "acks=all: then a record is on every replica in sync",
			TradeOff:  "each acknowledgement waits for the slowest of them",
			Overrides: []string{"producers.playback.config.acks=all"},
		}},
	}
	set.Grid = result.Grid{Step: 10 * time.Second, Count: 5}
	for _, name := range []string{
		"lag.records{group=viewing-history}",
		"leaderless",
		"leaders{broker=1}",
		"network.in{broker=1}",
		"records.acked",
	} {
		set.Series = append(set.Series, result.SeriesSummary{
			Name: name,
			Mean: []float64{1, 2, 3, 4, math.NaN()},
			Min:  []float64{0, 1, 2, 3, math.NaN()},
			Max:  []float64{2, 3, 4, 5, math.NaN()},
		})
	}
	return set
}

func renderHTML(t *testing.T, set *result.Set) string {
	t.Helper()
	var b bytes.Buffer
	if err := render.WriteHTML(&b, set); err != nil {
		t.Fatal(err)
	}
	pagetest.CheckLabels(t, b.String())
	return b.String()
}

func TestMarkdownMatchesGoldenFile(t *testing.T) {
	t.Parallel()
	var b bytes.Buffer
	if err := render.WriteMarkdown(&b, detailedCrashResult(t)); err != nil {
		t.Fatal(err)
	}
	checkGoldenFile(t, "crash.md", b.String())
}

// TestHTMLMatchesGoldenFile checks the content and order of the HTML report, ignoring its style
// sheet and the contents of its SVG figures.
func TestHTMLMatchesGoldenFile(t *testing.T) {
	t.Parallel()
	text := renderHTML(t, detailedCrashResult(t))
	text = regexp.MustCompile(`(?s)<style>.*</style>`).ReplaceAllString(text, "<style/>")
	text = regexp.MustCompile(`(?s)<svg viewBox="[^"]*"([^>]*)>.*?</svg>`).ReplaceAllString(text, "<svg$1/>")
	checkGoldenFile(t, "crash.html", text)
}

// TestHTMLReportIsSelfContained checks that the page needs no network and no script, and that it
// has dark mode, print and phone styles, tooltips and chart annotations.
func TestHTMLReportIsSelfContained(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	text := renderHTML(t, detailedCrashResult(t))
	for _, forbidden := range []string{"<script", "<link", "src=", "@import", "url(", "NaN", "%!"} {
		if strings.Contains(text, forbidden) {
			t.Errorf("the page has %q", forbidden)
		}
	}
	for _, m := range regexp.MustCompile(`https?://[^"\s<]+`).FindAllString(text, -1) {
		// These two URLs are allowed, because they are XML namespaces that a browser never fetches.
		if m != "http://www.w3.org/2000/svg" && m != "http://www.w3.org/1999/xlink" {
			t.Errorf("the page names %s", m)
		}
	}
	for _, want := range []string{
		"prefers-color-scheme:dark", "@media print", "max-width:640px",
		"&lt;not long&gt;", "peak &amp; comes", "var(--ink)",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the page has no %q", want)
		}
	}
	messages.Check(t, "tooltips", pagetest.DistinctMatches(text, `<title>([^<]*\b[23]0 s\n[^<]*\d/s[^<]*)</title>`))
	messages.Check(t, "bound and objective",
		pagetest.DistinctMatches(text, `<text[^>]*>([^<]+ (?:5,000|50 ms))</text>`))
}

// TestHTMLReportIsIdenticalAfterJSONRoundTrip checks that the JSON of a result contains
// everything that its HTML report shows.
func TestHTMLReportIsIdenticalAfterJSONRoundTrip(t *testing.T) {
	t.Parallel()
	set := detailedCrashResult(t)
	var file bytes.Buffer
	if err := set.WriteJSON(&file); err != nil {
		t.Fatal(err)
	}
	decoded, err := result.Read(&file)
	if err != nil {
		t.Fatal(err)
	}
	if renderHTML(t, decoded) != renderHTML(t, set) {
		t.Error("the page of the file is another")
	}
}

// TestReportEscapesScenarioText checks that text from a scenario file is displayed literally and
// never interpreted as HTML or Markdown.
func TestReportEscapesScenarioText(t *testing.T) {
	t.Parallel()
	set := detailedCrashResult(t)
	evil := `<img src=x onerror=alert(1)>"'|` + "`" + `</pre>**` // name: markup in every field
	set.Scenario = evil
	set.About.Description = evil
	set.About.Text = evil + "\n```\n</pre><script>"
	set.About.Overrides = []string{evil}
	set.Warnings = []diag.Warning{{Text: evil}}
	set.Plane = evil
	set.Version = evil
	set.Objectives[0].Expression = evil
	set.Objectives[0].Words = evil
	set.About.Faults[0].Words = evil
	set.Series = append(set.Series, result.SeriesSummary{
		Name: "lag.time{group=" + evil + "}",
		Mean: make([]float64, 5),
		Min:  make([]float64, 5),
		Max:  make([]float64, 5),
	})
	text := renderHTML(t, set)
	if strings.Contains(text, "<img") || strings.Contains(text, "<script") || strings.Count(text, "</pre>") != 1 {
		t.Error("a file's text is part of the page's code")
	}
	set.Objectives = nil // Remove the objectives, because Markdown shows their expressions unescaped in code spans.
	var md bytes.Buffer
	if err := render.WriteMarkdown(&md, set); err != nil {
		t.Fatal(err)
	}
	before, after, found := strings.Cut(md.String(), "\n````yaml\n")
	if !found || strings.Contains(before, "<img") || !strings.Contains(after, "<img") ||
		strings.Count(after, "\n````\n") != 1 ||
		strings.Contains(after[strings.LastIndex(after, "\n````\n"):], "<img") {
		t.Errorf("a file's text is part of the Markdown:\n%s", md.String())
	}
}

func TestReportsReturnWriteErrors(t *testing.T) {
	t.Parallel()
	set := healthyResult(t)
	for name, write := range map[string]func(io.Writer) error{
		"HTML":     func(w io.Writer) error { return render.WriteHTML(w, set) },
		"Markdown": func(w io.Writer) error { return render.WriteMarkdown(w, set) },
	} {
		if err := write(pagetest.FailingWriter{}); !errors.Is(err, pagetest.ErrDiskFull) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestEmptyAndPartialResultsRenderAsHTML checks that two incomplete results can be rendered. One
// has no metrics, as after an interrupted run. The other lacks the fields that later kafkasim
// versions added.
func TestEmptyAndPartialResultsRenderAsHTML(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for name, set := range map[string]*result.Set{
		"empty": {Header: resulttest.NewExampleHeader(), Partial: true}, "healthy": healthyResult(t),
	} {
		messages.Check(t, name,
			pagetest.DistinctMatches(renderHTML(t, set), `(<(?:h1|h2|p class="[^"]*notice)[^>]*>.*?</(?:h1|h2|p)>)`))
	}
}

// TestDescriptionKeepsUnicodeAndJoinsLines checks that a two-line description becomes one line, and
// that the zero-width joiners in emoji and Persian words are preserved.
func TestDescriptionKeepsUnicodeAndJoinsLines(t *testing.T) {
	set := detailedCrashResult(t)
	set.About.Description = "Ein Knoten fällt aus.\nNiemand merkt es. \U0001f468\u200d\U0001f527 نمی\u200cشود\n"
	const want = "Ein Knoten fällt aus. Niemand merkt es. \U0001f468\u200d\U0001f527 نمی\u200cشود"
	var markdown bytes.Buffer
	if err := render.WriteMarkdown(&markdown, set); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"the page": renderHTML(t, set), "Markdown": markdown.String()} {
		if !strings.Contains(text, want) {
			t.Errorf("%s does not have %q", name, want)
		}
	}
}

// TestMarkdownEscapesDescription checks that a description never becomes a heading, list, entity,
// mention or issue link.
func TestMarkdownEscapesDescription(t *testing.T) {
	for description, want := range map[string]string{
		"# A heading":            `\# A heading`,
		"- a list":               `\- a list`,
		"1. a list":              `1\. a list`,
		"--- a line":             `\--- a line`,
		"3.5 s behind":           `3.5 s behind`,
		"&copy; R&D":             `&amp;copy; R&D`,
		"as @team said in #12":   `as @&#8203;team said in #&#8203;12`,
		"write to ops@acme.test": `write to ops@acme.test`,
	} {
		set := detailedCrashResult(t)
		set.About.Description = description
		var markdown bytes.Buffer
		if err := render.WriteMarkdown(&markdown, set); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(markdown.String(), "\n\n"+want+"\n\n") {
			t.Errorf("%q does not come through as %q", description, want)
		}
	}
}
