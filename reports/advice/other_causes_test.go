package advice_test

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A lost zone takes the unsent records of a producer instance, the leader of a partition, and a
// consumer with uncommitted offsets. Each problem has its own cause.
func TestSummaryNamesCauseOfEachProblem(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, `scenario: zone
duration: 80 s
runs: 1
cluster: {brokers: 3, racks: [a, b, c], controllers: 3, config: {offsets.topic.num.partitions: 1}}
topics: [{name: clicks, partitions: 3, replication_factor: 3}]
producers: [{name: web, topic: clicks, instances: 3, zones: all, record_size: 1 KB, rate: 60/s, keys: {count: 1000}, config: {linger.ms: 500}}]
consumers: [{group: g, topics: [clicks], members: 3, zones: all, processing: {time: 1 ms}}]
faults: [{at: 12 s, kind: zone_loss, target: zone b}]
`)
	for _, model := range []string{"batch", "flow"} {
		t.Run(model, func(t *testing.T) {
			t.Parallel()
			set := simulateAndExplain(t, spec, models.Options{Plane: model, Workers: 1, Cache: new(models.Cache)})
			if set.Cause.Metric != "records.lost.client_crash" {
				t.Errorf("the root cause explains %s, want the loss", set.Cause.Metric)
			}
			checkSummaryContains(t, renderSummary(t, set),
				"Also writes stall. Cause: the leader's host failed", "some records are processed twice. Cause: ", "last committed offset")
			if !slices.ContainsFunc(set.Cause.Others, func(c result.OtherCause) bool { return c.Metric == metricname.LagTime }) {
				t.Errorf("none of the other causes explains the lag: %+v", set.Cause.Others)
			}
		})
	}
}

// The verdict is about the stall of orders, although the first objective is about a loss on clicks.
func TestCauseAndFirstFixConcernTopicInHeadline(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, `scenario: zone
duration: 80 s
runs: 3
cluster: {brokers: 3, racks: [a, b, c], controllers: 3, config: {replica.fetch.min.bytes: 100000}}
topics:
  - {name: orders, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}
  - {name: clicks, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: shop, topic: orders, record_size: 100 B, rate: 10/s, keys: {count: 1000}}
  - {name: web, topic: clicks, record_size: 100 B, rate: 50/s, keys: {count: 1000}, config: {acks: 1}}
faults: [{at: 5 s, kind: zone_loss, target: zone b, duration: 65 s}]
objectives: [records.lost.acked == 0, max(produce.stall) < 40 s]
`)
	set := simulateAndExplain(t, spec, models.Options{Workers: 1, Cache: new(models.Cache)})
	checkSummaryContains(t, renderSummary(t, set), "writes to topic orders stall", "Why the replication factor of orders",
		"Fix raise replication_factor", "in addition, use acks=all", "lost on topic clicks. Cause: ")
}
