package parse

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// parseWithRate parses a scenario in which a schedule has 2 members at night and 8 from 06:00. It can read morning.csv.
func parseWithRate(t *testing.T, keys, rate string) *scenario.Spec {
	t.Helper()
	text := "scenario: peak\n" + keys + `
cluster: {brokers: 3}
topics: [{name: t, partitions: 8, replication_factor: 3}]
consumers:
  - {group: g, topics: [t], processing: 1 ms,
     autoscaler: {kind: schedule, steps: [{at: "06:00", members: 8}, {at: "22:00", members: 2}]}}
producers: [{name: p, topic: t, record_size: 1 KB, rate: ` + rate + "}]\n"
	files := []scenario.File{
		{Name: "morning.csv", Text: "time,rate\n05:00,10\n06:00,10\n07:00,90\n08:00,10\n09:00,10\n"},
	}
	spec, problems := Scenario("peak.yaml", []byte(text), Options{ReadFile: ReadFiles(files)})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

func TestRunCoversThePeak(t *testing.T) {
	t.Parallel()
	const (
		daily   = "{shape: diurnal, peak: 90/s, peak_to_trough: 9}"
		morning = "{shape: trace, file: morning.csv}"
		crash   = "\nfaults: [{at: \"05:10\", kind: broker_crash, target: broker 1, duration: 1 s}]"
	)
	for _, c := range []struct {
		name, keys, rate string
		at, skipped      time.Duration
		wantRate         float64
		members          int
		begins           string
	}{
		{"short day", "duration: 20 min", daily, 10 * time.Minute, 710 * time.Minute, 90, 8, ""},
		{"warmup", "duration: 20 min\nwarmup: 10 min", daily, 15 * time.Minute, 705 * time.Minute, 90, 8, ""},
		{"half a day", "duration: 12 h", daily, 6 * time.Hour, 6 * time.Hour, 90, 8, ""},
		{"fault at the peak", "duration: 13 h" + strings.Replace(crash, `"05:10"`, "12 h", 1), daily, 12 * time.Hour, 0, 90, 2, ""},
		{"most of a day", "duration: 18 h", daily, 12 * time.Hour, 0, 90, 2, ""},
		{"own phase", "duration: 20 min", "{shape: diurnal, peak: 90/s, peak_to_trough: 9, phase: 0 h}", 0, 0, 10, 2, ""},
		{"short trace", "duration: 20 min", morning, 10 * time.Minute, 110 * time.Minute, 90, 8, "06:50:00"},
		{"trace with its peak", "duration: 3 h", morning, 2 * time.Hour, 0, 90, 2, "05:00:00"},
		{"event at a time of day", "duration: 20 min" + crash, morning, 10 * time.Minute, 0, 10, 2, "05:00:00"},
	} {
		spec := parseWithRate(t, c.keys, c.rate)
		// The tolerance allows for the rounding of the cosine.
		if got := baseRateAt(&spec.Producers[0].Rate, c.at); !(math.Abs(got-c.wantRate) < 1e-6) {
			t.Errorf("%s: %v records/s at %v, want %v", c.name, got, c.at, c.wantRate)
		}
		if spec.SkippedTraffic() != c.skipped || spec.StartClockTime() != c.begins ||
			spec.Groups[0].Members != c.members {
			t.Errorf("%s: skips %v, and begins at %q with %d members",
				c.name, spec.SkippedTraffic(), spec.StartClockTime(), spec.Groups[0].Members)
		}
	}
}

func TestBusiestPartOfATraceKeepsItsMeanRate(t *testing.T) {
	t.Parallel()
	spec := parseWithRate(t, "duration: 20 min", "{shape: trace, file: morning.csv}")
	if got := spec.Producers[0].Rate.MeanRate(0, spec.Duration); got != (10+10+90+10)/4 {
		t.Errorf("logs fill at %v records/s, want the mean of the four hours", got)
	}
}
