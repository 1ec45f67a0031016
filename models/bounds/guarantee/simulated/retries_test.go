package simulated

import (
	"context"
	"fmt"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
)

// TestRetryGuaranteesHoldInBatchModel crashes and pauses leaders and cuts them off from the
// network. Setups with a retry guarantee must never duplicate or reorder records. Among the setups
// without one, at least one must duplicate records and at least one must reorder them.
func TestRetryGuaranteesHoldInBatchModel(t *testing.T) {
	t.Parallel()
	seeds := effort.Seeds(t, effort.Counts{Quick: 24})
	draw := builder.New(uint64(1+seeds[0]), "guarantee", "retries")
	duplicated := 0.0
	reordered := 0.0
	for _, i := range seeds {
		client := draw.Pick("java", "franz-go")
		config := draw.Pick(
			"acks: all",
			"acks: all, enable.idempotence: false",
			"acks: 1",
			"acks: 0",
			"acks: all, enable.idempotence: false, max.in.flight.requests.per.connection: 1",
		)
		fault := draw.Pick(
			"broker_crash, target: leader of t-0",
			"broker_pause, target: leader of t-0",
			"broker_stop, target: leader of t-0",
			"broker_pause, target: follower of t-0",
			"partition, between: [[leader of t-0], [rack 1, rack 2, rack 3]]",
			"network_loss, target: leader of t-0, loss: 60 %",
		)
		source := fmt.Sprintf(`scenario: retries
duration: 40 s
drain: 2 min
replications: 1
cluster: {brokers: 3, racks: 3, controllers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, rate: 200/s, record_size: 1 KiB, keys: {count: 1000, skew: 0}, client: %s, config: {linger.ms: 0, %s}}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 0.1 ms}, client: java, config: {auto.offset.reset: earliest}}]
faults: [{at: 6 s, kind: %s, duration: %d s}]
`, client, config, fault, 5+draw.IntN(20))
		spec := mustParse(t, source, fmt.Sprintf("seed=%d", i))
		model, err := batch.New(spec)
		if err != nil {
			t.Fatal(err)
		}
		r, err := model.NewRunner().Run(context.Background(), 0)
		if err != nil {
			t.Fatal(err)
		}
		all := guarantee.ForScenario(spec)
		for _, o := range r.Observations {
			switch {
			case o.Name == "records.duplicated.produced" && weakestGuaranteeLevel(all, guarantee.NoDuplicates) == 0:
				duplicated += o.Value
			case o.Name == "records.out_of_order" && weakestGuaranteeLevel(all, guarantee.OrderedRetries) == 0:
				reordered += o.Value
			case (o.Name == "records.duplicated.produced" || o.Name == "records.out_of_order") && o.Value > 0:
				t.Errorf("seed %d, %s, %s, %s: %s is %.0f", i, client, config, fault, o.Name, o.Value)
			}
		}
	}
	if !effort.IsMeasuring() && (duplicated == 0 || reordered == 0) {
		t.Errorf("where retries promise nothing %.0f records are there twice, and %.0f out of order",
			duplicated, reordered)
	}
}
