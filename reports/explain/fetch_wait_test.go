package explain_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/explain"
)

// Both the batch model and the flow model report a long fetch.max.wait.ms as the cause of lag,
// unless the consumers are too slow to keep up anyway.
func TestLongFetchWaitIsReportedAsCauseOfLag(t *testing.T) {
	effort.SkipIfShort(t)
	const scenario = `scenario: long-fetch-wait
duration: 3 min
replications: 1
cluster: {brokers: 3}
topics: [{name: events, partitions: 12, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 100/s, record_size: 1 KB}]
consumers: [{group: readers, topics: [events], members: 2, processing: {time: %s}, config: {fetch.min.bytes: 20000000, fetch.max.wait.ms: 15000}}]
`
	for processing, wantFetchWait := range map[string]bool{"0.5 ms": true, "40 ms": false} {
		spec := mustParse(t, fmt.Sprintf(scenario, processing))
		set, err := models.Simulate(t.Context(), spec, models.Options{Workers: 1, Plane: "flow"})
		if err != nil {
			t.Fatal(err)
		}
		events, _, err := models.RecordEventLog(t.Context(), spec, models.Options{}, 0)
		if err != nil {
			t.Fatal(err)
		}
		for model, why := range map[string]string{"flow": diagnoseWithoutReplay(t, set, spec, explain.MetricLag).RootCause, "batch": explain.Cause(events, explain.MetricLag).Why} {
			if strings.Contains(why, "fetch.max.wait.ms") != wantFetchWait {
				t.Errorf("%s model, %s per record: %s", model, processing, why)
			}
		}
		// The lag should equal fetch.max.wait.ms (15 s). The tolerance is 20 %, because lag is
		// measured only at intervals and a fetch response takes time to process.
		if lag, _ := set.Metric(explain.MetricLag); wantFetchWait && (!(lag.PerRunValues("max")[0] >= 12 && lag.PerRunValues("max")[0] <= 18)) {
			t.Errorf("the flow model's lag is %v s, want about 15", lag.PerRunValues("max"))
		}
	}
}
