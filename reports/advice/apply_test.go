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

// The fixes for a scenario also help with another seed, and not only in the runs that were used to
// select them. The fixes that are suggested after applying the first ones help as well.
func TestFixesForShippedScenariosHelpWithOtherSeeds(t *testing.T) {
	effort.SkipUnlessLong(t, "TestFixesForRandomScenariosHelpWithOtherSeeds")
	t.Parallel()
	for _, embedded := range scenarios.Embedded() {
		spec, problems := scenarios.Parse(embedded.Name, embedded.Source, nil)
		if len(problems) > 0 || len(spec.BlockingProblems()) > 0 {
			continue // Skip scenarios that cannot run on their own, such as those that need other files.
		}
		model, err := models.ChooseModel(spec, "auto")
		if err != nil || model == "years" {
			continue
		}
		t.Run(spec.Name, func(t *testing.T) {
			t.Parallel()
			checkFixesHelp(t, string(embedded.Source), nil, 2)
		})
	}
}

// The fixes for randomly generated small clusters with one fault each also help with another seed.
// Each scenario gets about one fix.
func TestFixesForRandomScenariosHelpWithOtherSeeds(t *testing.T) {
	t.Parallel()
	for seed := range uint64(effort.ByTestMode(1, 3, 250)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			text := randomFaultScenario(seed)
			t.Log(text)
			checkFixesHelp(t, text, nil, 1)
		})
	}
}

// randomFaultScenario generates a 50-second scenario with a random cluster, clients and fault.
func randomFaultScenario(seed uint64) string {
	random := rng.New(seed, "advice", "scenario")
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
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

// checkFixesHelp applies each fix that is suggested for a scenario and checks that the metric does
// not get worse. It repeats this on the changed scenario, up to depth levels.
func checkFixesHelp(t *testing.T, text string, applied []string, depth int) {
	t.Helper()
	(&fixChecker{scenarioText: text, simulationOptions: models.Options{Workers: 2, Cache: new(models.Cache)}, resultCache: map[string]*result.Set{}}).applyAndCheckFixes(t, applied, depth)
}

// A fixChecker simulates a scenario with a different seed from the one that was used to select its
// fixes.
type fixChecker struct {
	scenarioText      string
	simulationOptions models.Options
	resultCache       map[string]*result.Set // simulation results by scenario hash; different orders of the same fixes share an entry
}

func (c *fixChecker) applyAndCheckFixes(t *testing.T, applied []string, depth int) {
	t.Helper()
	cause := explainScenario(t, mustParse(t, c.scenarioText, applied...))
	if cause == nil || len(cause.Cures) == 0 {
		return
	}
	before := c.metricMean(t, applied, cause.Metric)
	for _, fix := range cause.Cures {
		next := append(slices.Clone(applied), fix.Overrides...)
		after := c.metricMean(t, next, cause.Metric)
		message := fmt.Sprintf("%s is %.4g, and was %.4g, with %s (%s)", cause.Metric, after, before, strings.Join(next, " "), fix.Improvement)
		if t.Log(message); after > before {
			t.Error(message)
		}
		if depth > 1 {
			c.applyAndCheckFixes(t, append(next, "runs=12"), depth-1)
		}
	}
}

// metricMean returns the mean of a metric over all runs. For a distribution, it is the mean of the
// per-run maximums.
func (c *fixChecker) metricMean(t *testing.T, changes []string, metric string) float64 {
	t.Helper()
	spec := mustParse(t, c.scenarioText, append(slices.Clone(changes), "runs=12", "seed=99")...)
	set, ok := c.resultCache[spec.SHA256]
	if !ok {
		var err error
		if set, err = models.Simulate(t.Context(), spec, c.simulationOptions); err != nil {
			t.Fatal(err)
		}
		c.resultCache[spec.SHA256] = set
	}
	m, found := set.Metric(metric)
	if !found {
		t.Fatalf("there is no metric %s", metric)
	}
	column := m.PerRunValues("value")
	if column == nil {
		column = m.PerRunValues("max")
	}
	sum := 0.0
	for _, v := range result.DropNaN(column) {
		sum += v / float64(len(column))
	}
	return sum
}
