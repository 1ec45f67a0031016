package explain_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/reports/explain"
)

// The flow model replays an incident with stand-in faults. The explanation must not number them like
// the user's faults, or give the sample's figures as those of the run.
func TestSampledIncidentIsNotPresentedAsTheRun(t *testing.T) {
	effort.SkipIfShort(t)
	misleading := regexp.MustCompile(`fault \d|this run|the run ends|warm-up`)
	withFaults := func(faults string, flags ...string) []string {
		return append([]string{"cluster={brokers: 3, racks: [a, b, c], controllers: 3}", "duration=10 min", "topics.bench.partitions=3", "producers.load.record_size=1 KB", "faults=[" + faults + "]"}, flags...)
	}
	for _, c := range []struct {
		name, metric string
		overrides    []string
		want         []string
	}{
		{
			"full disk", "records.lost.acked",
			[]string{ // Only broker 1 fills up, and its followers fetch rarely.
				"duration=15 s", "topics=[{name: bench, partitions: 2, replication_factor: 2, assignment: [[1, 2], [1, 3]]}]",
				"producers.load.config={acks: 1}", "cluster.controllers=1", "cluster.config={replica.fetch.min.bytes: 10000000}",
			},
			[]string{"Root cause: a disk was full at ", "(a disk was full)", "stops, because its disk is full"},
		},
		{
			"permanent stall", explain.MetricStall,
			withFaults("{at: 1 min, kind: broker_crash, target: leader of bench-0}", "topics.bench.replication_factor=1", "producers.load.keys={count: 100}"),
			[]string{"stalled for up to 9.1 min. Root cause", "the sample ends", "is killed (a stand-in fault)"},
		},
		{
			"zone loss", explain.MetricStall, withFaults("{at: 1 min, kind: zone_loss, target: zone b}"),
			[]string{"incident at 60 s (rack b was lost)", "goes down with its host (a stand-in fault)"},
		},
		{
			"network partition", explain.MetricStall, withFaults("{at: 1 min, kind: partition, between: [[rack a], [rack b, rack c]], duration: 20 s}"),
			[]string{"(rack a was cut off from rack b and rack c)", "a stand-in fault: network partition"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			spec, set := simulateTestdataScenario(t, "full-disk-small", "flow", c.overrides...)
			var written strings.Builder
			if err := explain.Write(&written, diagnose(t, set, spec, c.metric), 100); err != nil {
				t.Fatal(err)
			}
			t.Log(written.String())
			text := strings.Join(strings.Fields(written.String()), " ")
			if found := misleading.FindString(text); found != "" {
				t.Errorf("the explanation contains %q", found)
			}
			for _, want := range c.want {
				if !strings.Contains(text, want) {
					t.Errorf("the explanation lacks %q", want)
				}
			}
		})
	}
}
