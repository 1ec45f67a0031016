package explain_test

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios"
)

func TestSlowProcessingCauseComparesArrivalsWithCapacity(t *testing.T) {
	t.Parallel()
	for target, want := range map[string]string{
		"members of g":  " at 00:10. Records arrive at 100/s but 2 consumers handle only 20/s",
		"member 1 of g": " at 00:10",
	} {
		spec, problems := scenarios.Parse("slow", []byte(`scenario: slow
duration: 1 h
runs: 1
cluster: {brokers: 3}
topics: [{name: t, partitions: 4, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 100 B}]
consumers: [{group: g, topics: [t], members: 2, processing: {time: 1 ms}}]
faults: [{at: 10 min, kind: slow_downstream, target: `+target+`, factor: 100, duration: 10 min}]
`), nil)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		set, err := models.Simulate(t.Context(), spec, models.Options{Plane: "flow", Workers: 1})
		if err != nil {
			t.Fatal(err)
		}
		if got := diagnose(t, set, spec, explain.MetricLag).RootCause; !strings.HasSuffix(got, want) {
			t.Errorf("%s: the cause of the lag is %q; want it to end with %q", target, got, want)
		}
	}
}
