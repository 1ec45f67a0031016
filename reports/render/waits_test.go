package render_test

import (
	"bytes"
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/render"
)

// resultWithWaits returns detailedCrashResult with the waits of testdata/waits.json, as it is read from
// a result file.
func resultWithWaits(t *testing.T) *result.Set {
	t.Helper()
	set := detailedCrashResult(t)
	text, err := os.ReadFile("testdata/waits.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &set.Waits); err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	if err := set.WriteJSON(&file); err != nil {
		t.Fatal(err)
	}
	if set, err = result.Read(&file); err != nil {
		t.Fatal(err)
	}
	return set
}

func renderMarkdown(t *testing.T, set *result.Set) string {
	t.Helper()
	var b bytes.Buffer
	if err := render.WriteMarkdown(&b, set); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// addedLines returns the lines of text that base does not have.
func addedLines(base, text string) string {
	var added strings.Builder
	for line := range strings.Lines(text) {
		if !strings.Contains("\n"+base, "\n"+line) {
			added.WriteString(line)
		}
	}
	return added.String()
}

func TestWaitsMatchGoldenFiles(t *testing.T) {
	t.Parallel()
	set := resultWithWaits(t)
	checkGoldenFile(t, "waits-80.txt", renderTerminal(t, set, render.TerminalOptions{}))
	full := render.TerminalOptions{ShowAllTables: true}
	with := renderTerminal(t, set, full)
	markdown := renderMarkdown(t, set)
	page := renderHTML(t, set)
	set.Waits = nil
	checkGoldenFile(t, "waits-full-80.txt", addedLines(renderTerminal(t, set, full), with))
	checkGoldenFile(t, "waits.md", addedLines(renderMarkdown(t, set), markdown))
	belowVerdict := regexp.MustCompile(`(?s)<p class="basis">.*<div class="lead`).FindString(page)
	checkGoldenFile(t, "waits.html", belowVerdict+"\n")
}

func TestWaitsFitNarrowTerminal(t *testing.T) {
	t.Parallel()
	set := resultWithWaits(t)
	set.Cause = nil // Waits need no cause, and the flags of its fix are never wrapped.
	text := renderTerminal(t, set, render.TerminalOptions{Width: 40, ShowAllTables: true})
	for line := range strings.SplitSeq(text, "\n") {
		if utf8.RuneCountInString(line) > 40 {
			t.Errorf("too wide: %s", line)
		}
	}
	if n := strings.Count(text, "bulk-load"); n != 1 {
		t.Errorf("the largest user is named %d times, want once below the table", n)
	}
}

func TestWaitsWithoutPartsChangeNothing(t *testing.T) {
	t.Parallel()
	set := detailedCrashResult(t)
	renderAll := func() string {
		return renderTerminal(t, set, render.TerminalOptions{ShowAllTables: true}) + renderMarkdown(t, set) +
			renderHTML(t, set)
	}
	want := renderAll()
	set.Waits = []wait.Wait{{Metric: "lag.time", Seconds: 1}}
	if renderAll() != want {
		t.Error("a wait without parts changes the reports")
	}
}

func TestBarAndChartShareColours(t *testing.T) {
	t.Parallel()
	set := resultWithWaits(t)
	set.Waits = append(set.Waits[:1], set.Waits[0])
	set.Waits[1].Statistic = wait.Mean
	page := renderHTML(t, set)
	charts := regexp.MustCompile(`(?s)<figure id="figure-time-waits-.*?</figure>`).FindAllString(page, -1)
	segments := regexp.MustCompile(`flex-grow:[^;]*;background:(#\w+)`).FindAllStringSubmatch(page, -1)
	if len(charts) != 1 || len(segments) != 8 {
		t.Fatalf("%d charts and %d segments, want one chart for two bars of four segments", len(charts), len(segments))
	}
	for _, segment := range segments {
		if !strings.Contains(charts[0], "fill:"+segment[1]) {
			t.Errorf("the chart lacks the colour %s", segment[1])
		}
	}
	if !strings.Contains(page, ".breakdown-bar{") || !strings.Contains(render.Stylesheet(), ".breakdown-bar{") {
		t.Error("the bar has no style")
	}
	if name := render.ReportFigures(set)[0].Name; name != "time-waits-1" {
		t.Errorf("the first exported figure is %s", name)
	}
}

func TestNamesInWaitsStayText(t *testing.T) {
	t.Parallel()
	const markup = "<s id=\"x\">|\x1b"
	set := resultWithWaits(t)
	w := &set.Waits[0]
	w.Metric = "lag.time"
	w.Group = markup
	w.Users[0].Name = markup
	w.Parts[0].Event = markup
	w.Timeline.Series[1].Reason = markup
	for name, text := range map[string]string{"HTML": renderHTML(t, set), "Markdown": renderMarkdown(t, set)} {
		if strings.Contains(text, "<s ") || !strings.Contains(text, "producer &lt;s id=") {
			t.Errorf("%s does not show the names as text", name)
		}
	}
	if strings.Contains(renderTerminal(t, set, render.TerminalOptions{ShowAllTables: true}), "\x1b") {
		t.Error("a name controls the terminal")
	}
}
