package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/testsupport/browser"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// layoutInspectionScript is appended to a copy of a report page, and writes its browser.Layout as JSON into the parent
// page. The page is shown in an iframe, because Chromium's window cannot be narrower than 500 pixels.
const layoutInspectionScript = `<script type="module">
parent.document.getElementById("found").textContent += JSON.stringify(` + browser.InspectLayout + `);
</script>
`

// inspectPage renders a page in Chromium at phone and desktop widths and returns the findings by
// width.
func inspectPage(t *testing.T, chromium, page string) map[int]browser.Layout {
	t.Helper()
	widths := []int{400, 1280}
	text := mustReadFile(t, page)
	if strings.Contains(text, "<script") != strings.Contains(text, `id="replay"`) {
		t.Errorf("%s must have a script if and only if it has a replay", page)
	}
	path := filepath.Join(t.TempDir(), "page.html")
	wrapper := `<!DOCTYPE html><meta charset="utf-8"><pre id="found"></pre>`
	for _, width := range widths {
		wrapper += fmt.Sprintf("<iframe style=\"width:%dpx;height:1000px;border:0\" srcdoc=\"%s\"></iframe>",
			width, html.EscapeString(strings.Replace(text, "</body>", layoutInspectionScript+"</body>", 1)))
	}
	if err := os.WriteFile(path, []byte(wrapper), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, chromium,
		"--headless", "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run",
		"--disable-background-networking",
		"--disable-component-update", "--disable-sync", "--hide-scrollbars", "--enable-logging=stderr",
		"--user-data-dir="+t.TempDir(), "--window-size=1400,1100", "--dump-dom", "file://"+path)
	var stdout, stderr bytes.Buffer
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	if err := cmd.Run(); err != nil {
		t.Fatalf("chromium: %v\n%s", err, stderr.String())
	}
	for line := range strings.Lines(stderr.String()) {
		if strings.Contains(line, "CONSOLE") {
			t.Errorf("%s: the console says: %s", page, line)
		}
	}
	_, after, ok := strings.Cut(stdout.String(), `<pre id="found">`)
	findings, _, _ := strings.Cut(after, "</pre>")
	inspections := map[int]browser.Layout{}
	for decoder := json.NewDecoder(strings.NewReader(html.UnescapeString(findings))); decoder.More(); {
		var s browser.Layout
		if err := decoder.Decode(&s); err != nil {
			t.Fatalf("the page tells nothing: %v\n%s", err, findings)
		}
		inspections[s.Width] = s
	}
	if !ok || len(inspections) != len(widths) {
		t.Fatalf("windows of %v tell %s", widths, findings)
	}
	return inspections
}

// programWithSimulatedKafka returns a program that fakes measurements on real Kafka by running the
// simulator with another seed.
func programWithSimulatedKafka() program {
	p := fakeProgram()
	p.simulate = models.Simulate
	p.measureOnRealKafka = func(ctx context.Context, spec *scenario.Spec, o realKafkaOptions) (*result.Set, error) {
		measured := *spec
		measured.Replications = o.repetitions
		measured.Seed = o.seed
		set, err := models.Simulate(ctx, &measured, models.Options{
			Plane: "auto", Workers: 1, Version: kafkasim.Version,
		})
		set.Origin = result.Measured
		set.Plane = "kafka"
		set.Fingerprints = nil
		return set, err
	}
	p.getenv = func(string) string { return "" }
	return p
}

// layoutStressScenario stresses the report layout. It has long names, several consumer groups, many
// injected faults (some aimed at a broker that is already down) and objectives with every possible
// verdict.
const layoutStressScenario = `scenario: a-scenario-with-a-name-that-is-much-longer-than-anybody-would-like-to-read-on-a-telephone
description: Everything breaks, one after the other, and several times.
duration: 30 s
drain: 20 s
warmup: 2 s
replications: 3
cluster: {brokers: 5, racks: 3, controllers: 1, hardware: container}
topics:
  - {name: events-of-the-european-playback-service-in-its-second-version, partitions: 10, replication_factor: 3}
  - {name: audit, partitions: 2, replication_factor: 1}
producers:
  - {name: playback, topic: events-of-the-european-playback-service-in-its-second-version, rate: 300/s, record_size: 1 KiB, client: franz-go, config: {acks: 1}}
  - {name: audit, topic: audit, rate: 20/s, record_size: 1 KiB, client: franz-go, config: {acks: 0}}
consumers:
  - {group: viewing-history-of-everybody-who-ever-watched-anything, topics: [events-of-the-european-playback-service-in-its-second-version], members: 2, client: franz-go, processing: {time: 0.5 ms, distribution: fixed}}
  - {group: search, topics: [events-of-the-european-playback-service-in-its-second-version, audit], members: 2, client: franz-go, processing: {time: 0.5 ms, distribution: fixed}}
faults:
  - {at: 5 s, kind: broker_crash, target: leader of audit-0, duration: 5 s}
  - {at: 6 s, kind: broker_crash, target: leader of audit-0, duration: 5 s}
  - {at: 7 s, kind: machine_loss, target: broker 2, duration: 4 s}
  - {at: 8 s, kind: consumer_crash, target: member 1 of search}
  - {at: 14 s, kind: broker_pause, target: random, duration: 12 s}
  - {at: 29 s, kind: controller_crash, target: active controller, duration: 1 s}
objectives:
  - records.lost.acked == 0
  - durability.acked.nines >= 12
  - p99(produce.latency) < 1 ms
  - max(produce.latency) < 5 min
  - max(lag.drain{group=viewing-history-of-everybody-who-ever-watched-anything}) < 1 ms
`

// autoscalingScenario has an autoscaler that scales up and down frequently.
const autoscalingScenario = `scenario: scaled
duration: 1 min
replications: 2
cluster: {brokers: 3}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 250/s, record_size: 100 B, client: java}]
consumers:
  - {group: viewing-history-of-everybody, topics: [t], client: java, processing: {time: 10 ms}, autoscaler: {kind: threshold, metric: cpu,
     scale_up_above: 60 %, scale_down_below: 59 %, min: 1, max: 9, interval: 1 s, cooldown: 2 s}}
`

// TestReportsRenderInBrowser renders every kind of report at desktop and phone widths. It checks
// that nothing is logged to the console, no element overflows the window or its container, no
// label overlaps another or extends beyond its figure, and no heading breaks inside a word.
func TestReportsRenderInBrowser(t *testing.T) {
	chromium := browser.Require(t)
	dir := t.TempDir()
	path := filepath.Join(dir, "crowded.yaml")
	autoscalingPath := filepath.Join(dir, "scaled.yaml")
	if err := errors.Join(os.WriteFile(path, []byte(layoutStressScenario), 0o600),
		os.WriteFile(autoscalingPath, []byte(autoscalingScenario), 0o600)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name       string
		minFigures int // minimum number of figures that the HTML report must contain
		args       []string
	}{
		{"loss", 15, []string{"run", "leader-pause-15s", "--runs", "3"}},
		{"one", 10, []string{"run", "healthy-baseline", "--runs", "1"}},
		{"crowded", 15, []string{"run", path}},
		{"scaled", 10, []string{"run", autoscalingPath}},
		{
			"compared",
			2,
			[]string{"compare", "frozen-leader", "--set-b", "producers.playback.config.acks=all", "--runs", "3"},
		},
		{"varied", 2, []string{"compare", path, "--vary", "consumers.search.members=1,2"}},
		{"measured", 10, []string{"measure", "consumer-crash-eager", "--repetitions", "2"}},
		{
			"verified",
			20,
			[]string{
				"verify", "leader-kill-acks-1-500", "leader-kill-acks-1-2000", "--runs", "40", "--repetitions",
				"2", "--set", "producers.playback.rate=100/s",
			},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			page := filepath.Join(dir, c.name+".html")
			var stdout, stderr strings.Builder
			p := programWithSimulatedKafka()
			p.skipSearch = c.name != "crowded" // One page shows the layout of fixes.
			code := p.run(t.Context(), append(c.args, "--report", page, "--quiet"), strings.NewReader(""), &stdout,
				&stderr)
			if code == exitRuntimeError || code == exitUsage || code == exitInvalidInput {
				t.Fatalf("exit code %d: %s", code, stderr.String())
			}
			savePageForReview(t, page)
			for width, s := range inspectPage(t, chromium, page) {
				if s.Figures < c.minFigures || s.Texts < 10*s.Figures || s.Spots < 10 {
					t.Errorf("a window of %d shows %d figures with %d texts and %d values to point at",
						width, s.Figures, s.Texts, s.Spots)
				}
				for _, problem := range s.Found {
					t.Errorf("%d wide: %s", width, problem)
				}
			}
		})
	}
}

// savePageForReview copies a page to the directory $PAGES, if set, for manual inspection.
func savePageForReview(t *testing.T, page string) {
	t.Helper()
	if dir := os.Getenv("PAGES"); dir != "" {
		if err := os.WriteFile(filepath.Join(dir, filepath.Base(page)), []byte(mustReadFile(t, page)),
			0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// TestPageInspectionDetectsOverflow checks that inspectPage reports a line that is too wide, a
// label outside its figure, overlapping labels and a broken word.
func TestPageInspectionDetectsOverflow(t *testing.T) {
	chromium := browser.Require(t)
	page := filepath.Join(t.TempDir(), "bad.html")
	bad := `<!DOCTYPE html><meta name="viewport" content="width=device-width"><body><p style="white-space:nowrap">` +
		strings.Repeat("wide ", 200) +
		`</p><svg viewBox="0 0 100 20" width="100"><text x="90" y="10">outside</text><text x="70" y="10">covered</text></svg>` +
		`<h2 style="width:40px;overflow-wrap:anywhere">objectives</h2></body>`
	if err := os.WriteFile(page, []byte(bad), 0o600); err != nil {
		t.Fatal(err)
	}
	text := strings.Join(inspectPage(t, chromium, page)[400].Found, "\n")
	for _, want := range []string{
		`the page is \d+ wide, its window 400`,
		`P "wide .* needs`,
		`"outside" leaves the paper`,
		`"covered" overlaps text "outside"`,
		`breaks inside objectives`,
	} {
		if !regexp.MustCompile(want).MatchString(text) {
			t.Errorf("nobody saw %s in:\n%s", want, text)
		}
	}
}
