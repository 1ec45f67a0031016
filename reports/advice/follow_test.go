package advice_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// What is advised for a scenario helps with other random numbers too, and not only in the runs that it was
// chosen by. So does what is advised next to whoever has followed it.
func TestAdviceOfShippedScenariosHolds(t *testing.T) {
	effort.Long(t, "TestAdviceOfRandomScenariosHolds")
	t.Parallel()
	for _, embedded := range scenarios.Embedded() {
		spec, problems := scenarios.Parse(embedded.Name, embedded.Source, nil)
		if len(problems) > 0 || len(spec.Unrunnable()) > 0 {
			continue // it reads other files
		}
		plane, err := models.ChoosePlane(spec, "auto")
		if err != nil || plane == "years" {
			continue
		}
		t.Run(spec.Name, func(t *testing.T) {
			t.Parallel()
			follow(t, string(embedded.Source), nil, 2)
		})
	}
}

// What is advised for small clusters of all kinds, with one trouble each, holds as well. There is about one piece of
// advice for each.
func TestAdviceOfRandomScenariosHolds(t *testing.T) {
	t.Parallel()
	for seed := range uint64(effort.Choose(1, 6, 250)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			text := troubled(seed)
			t.Log(text)
			follow(t, text, nil, 1)
		})
	}
}

// troubled is a scenario of some seconds in which something goes wrong.
func troubled(seed uint64) string {
	draw := rng.New(seed, "advice", "scenario")
	pick := func(row ...string) string { return row[draw.IntN(len(row))] }
	return fmt.Sprintf("scenario: troubled-%d\nduration: 50 s\nruns: 12\n", seed) +
		"cluster: " + pick(
		"{brokers: 3, controllers: 3, racks: 3}",
		"{brokers: 3, controllers: 0, racks: 3}",
		"{brokers: 3, controllers: 1}",
		"{brokers: 3, controllers: 3, hardware: m7g.xlarge, config: {broker.session.timeout.ms: 18000}}",
		"{brokers: 3, controllers: 3, config: {offsets.topic.replication.factor: 1}}",
		"{brokers: 5, controllers: 3, racks: 3, features: {eligible_leader_replicas: false}}",
	) + "\ntopics: [{name: orders, partitions: 6, replication_factor: " + pick(
		"3, config: {min.insync.replicas: 2}", "3, config: {min.insync.replicas: 2}", "3", "2", "1",
	) + "}]\nproducers: [{name: shop, topic: orders, record_size: 1 KiB, rate: " + pick(
		"100/s", "300/s", "{shape: steps, steps: [{at: 0 s, rate: 100/s}, {at: 10 s, rate: 500/s}, {at: 25 s, rate: 100/s}]}",
	) + ", " + pick(
		"config: {acks: all}", "config: {acks: 1}", "config: {acks: 0}", "config: {buffer.memory: 1000000, max.block.ms: 1000}",
		"config: {delivery.timeout.ms: 6000, request.timeout.ms: 3000}", "client: franz-go", "client: franz-go, config: {acks: 1}", "keys: {count: 100, skew: 1}",
	) + "}]\nconsumers: [{group: billing, topics: [orders], processing: {time: " + pick("0.5 ms", "0.5 ms", "15 ms") + "}, " + pick(
		"members: 2", "members: 5", "members: 6, protocol: eager", "members: 3, client: franz-go", "members: 3, commit: before_processing",
		"autoscaler: {kind: keda, lag_threshold: 100, max: 4, interval: 5 s}, startup: 3 s",
	) + "}]\nfaults: [{at: 10 s, " + pick(
		"kind: broker_crash, target: leader of orders-0", "kind: broker_pause, target: leader of orders-0", "kind: machine_loss, target: leader of orders-0",
		"kind: broker_stop, target: leader of orders-0", "kind: broker_crash, target: broker 1", "kind: broker_crash, target: follower of orders-0",
		"kind: rolling_restart, target: each, pause: 0 s", "kind: controller_crash, target: active controller",
		"kind: partition, between: [[broker 1], [clients]]", "kind: partition, between: [[broker 1], [broker 2, broker 3]]",
		"kind: slow_disk, target: broker 1, factor: 500", "kind: consumer_crash, target: member 1 of billing", "kind: consumer_pause, target: member 1 of billing",
		"kind: slow_downstream, target: member 1 of billing, factor: 20", "kind: producer_crash, target: producer shop",
	) + ", duration: " + pick("5 s", "15 s", "25 s") + "}]\n"
}

// follow takes every advice that a scenario is given, and then all that whoever has followed it is given, so
// many times.
func follow(t *testing.T, text string, followed []string, times int) {
	t.Helper()
	(&judge{text: text, options: models.Options{Workers: 2, Stock: new(models.Stock)}, known: map[string]*result.Set{}}).follow(t, followed, times)
}

// A judge simulates a scenario with other random numbers than those that its advice was chosen by.
type judge struct {
	text    string
	options models.Options
	known   map[string]*result.Set // by hash: whoever follows two pieces of advice ends at the same in either order
}

func (j *judge) follow(t *testing.T, followed []string, times int) {
	t.Helper()
	cause := explained(t, mustParse(t, j.text, followed...))
	if cause == nil || len(cause.Cures) == 0 {
		return
	}
	before := j.mean(t, followed, cause.Metric)
	for _, cure := range cause.Cures {
		next := append(slices.Clone(followed), cure.Set...)
		after := j.mean(t, next, cause.Metric)
		words := fmt.Sprintf("%s is %.4g, and was %.4g, with %s (%s)", cause.Metric, after, before, strings.Join(next, " "), cure.Gain)
		if t.Log(words); after > before {
			t.Error(words)
		}
		if times > 1 {
			j.follow(t, append(next, "runs=12"), times-1)
		}
	}
}

// mean is a metric's mean over all runs; of a distribution that of the greatest values.
func (j *judge) mean(t *testing.T, changes []string, metric string) float64 {
	t.Helper()
	spec := mustParse(t, j.text, append(slices.Clone(changes), "runs=12", "seed=99")...)
	set, known := j.known[spec.SHA256]
	if !known {
		var err error
		if set, err = models.Simulate(t.Context(), spec, j.options); err != nil {
			t.Fatal(err)
		}
		j.known[spec.SHA256] = set
	}
	m, found := set.Metric(metric)
	if !found {
		return 0
	}
	column := m.Column("value")
	if column == nil {
		column = m.Column("max")
	}
	sum := 0.0
	for _, v := range result.Observed(column) {
		sum += v / float64(len(column))
	}
	return sum
}
