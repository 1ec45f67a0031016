package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/browser"
)

// TestMeasuredDayComparisonRendersInBrowser renders the report of `compare --with` at desktop and phone
// widths.
func TestMeasuredDayComparisonRendersInBrowser(t *testing.T) {
	chromium := browser.Require(t)
	dir := t.TempDir()
	scenario := filepath.Join(dir, "run.yaml")
	measured := filepath.Join(dir, "measured.csv")
	page := filepath.Join(dir, "real-day.html")
	text := `scenario: an-hour
description: A day in short.
duration: 1 min
replications: 2
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: {shape: trace, file: measured.csv}, record_size: 100 B, client: java}]
consumers: [{group: readers, topics: [t], members: 2, client: java, processing: {time: 1 ms}}]
faults: [{at: 20 s, kind: consumer_pause, target: member 1 of readers, duration: 5 s}]
`
	for path, content := range map[string]string{
		scenario: text,
		measured: "time,records/s,lag,members\n14:30:00,200,0,2\n14:30:30,300,500,2\n14:31:00,200,0,2\n",
	} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var stdout, stderr strings.Builder
	args := []string{"compare", scenario, "--with", measured, "--starts", "14:30", "--report", page, "--quiet"}
	if code := run(t.Context(), args, strings.NewReader(""), &stdout, &stderr); code != exitOK {
		t.Fatalf("exit code %d: %s", code, stderr.String())
	}
	savePageForReview(t, page)
	for width, s := range inspectPage(t, chromium, page) {
		if s.Figures != 3 || s.Spots < 10 || len(s.Found) > 0 {
			t.Errorf("a window of %d shows %d figures with %d values to point at; %v",
				width, s.Figures, s.Spots, s.Found)
		}
	}
}
