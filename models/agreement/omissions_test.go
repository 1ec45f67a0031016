package agreement

import (
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/generate"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/survey"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const omissionScenario = `scenario: omissions
duration: 70 s
replications: 3
cluster: {brokers: 3, controllers: 3, hardware: m7g.xlarge}
topics: [{name: events, partitions: 6, replication_factor: 3}, {name: copies, partitions: 3, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 200/s, record_size: 1 KB, keys: {count: 1000}}]
consumers: [{group: g, topics: [events], members: 2, processing: {time: 1 ms}}]
`

func simulateOmissionScenario(t *testing.T, model string, overrides ...string) (*scenario.Spec, *result.Set) {
	t.Helper()
	spec := mustParse(t, "omissions.yaml", []byte(omissionScenario), overrides...)
	return spec, simulateInModel(t, spec, model)
}

func simulateInModel(t *testing.T, spec *scenario.Spec, model string) *result.Set {
	t.Helper()
	set, err := models.Simulate(t.Context(), spec, models.Options{Plane: model, Workers: 1, SamplesPerIncident: 3})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// evaluateAtMost evaluates max(metric) <= limit, without a minimum number of runs.
func evaluateAtMost(spec *scenario.Spec, set *result.Set, metric string, limit float64) result.ObjectiveResult {
	own := *spec
	own.Expectations = []scenario.Objective{
		{Aggregate: scenario.AggregateMax, Metric: metric, Op: scenario.OpLessEqual, Value: limit},
	}
	return objectives.EvaluateExpectations(set, &own)[0]
}

// checkNoFalsePass fails the test if findFalsePasses finds any, and returns the harmed metrics.
func checkNoFalsePass(t *testing.T, spec *scenario.Spec, batch, flow *result.Set) []string {
	t.Helper()
	harmed, passed := findFalsePasses(t, spec, batch, flow)
	if len(passed) > 0 {
		t.Errorf("%v pass as 0", passed)
	}
	return harmed
}

// findFalsePasses returns the metrics that are above 0 in every run of the batch model, and the names, without labels,
// of those that the flow model confirms to be 0.
func findFalsePasses(t *testing.T, spec *scenario.Spec, batch, flow *result.Set) (harmed, passed []string) {
	t.Helper()
	for i := range batch.Metrics {
		m := &batch.Metrics[i]
		values := batch.Values(m)
		if m.Kind == result.Distribution {
			values = m.PerRunValues("max")
		}
		if !(slices.Min(values) > 0) {
			continue
		}
		harmed = append(harmed, m.Name)
		if evaluateAtMost(spec, flow, m.Name, 0).Verdict == result.Pass {
			t.Logf("%s passes as 0, but is %v in the batch model", m.Name, values)
			name, _ := result.SplitMetricName(m.Name)
			passed = append(passed, name)
		}
	}
	slices.Sort(passed)
	return harmed, slices.Compact(passed)
}

// The scenarios combine random features and faults. The test covers counts and gauges, with all labels.
func TestFlowModelPassesNoFalseZeroInGeneratedScenarios(t *testing.T) {
	t.Parallel()
	catalog, err := generate.NewFeatureCatalog()
	if err != nil {
		t.Fatal(err)
	}
	target := generate.TestTarget{Model: "batch", CheckSupported: func(spec *scenario.Spec) error {
		_, err := models.ChooseModel(spec, "batch")
		return err
	}}
	const noFalseZero = "no metric wrongly passes as 0"
	s := survey.New(t, effort.Counts{Quick: 1, Long: 7})
	for _, seed := range s.Seeds {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			t.Parallel()
			x := catalog.RandomScenario(target, uint64(seed))
			if x.RejectionError != nil {
				t.Fatal(x.RejectionError)
			}
			t.Log(x.YAMLText)
			spec, problems := parse.Scenario("generated.yaml", []byte(x.YAMLText), parse.Options{
				ReadFile: parse.ReadFiles(catalog.Files),
			})
			if spec == nil {
				t.Fatal(problems)
			}
			spec.Replications = 3
			batch := simulateInModel(t, spec, "batch")
			batch.Metrics = slices.DeleteFunc(batch.Metrics, func(m result.Metric) bool {
				name, _ := result.SplitMetricName(m.Name)
				metric, found := scenario.MetricByName(name)
				return !found || metric.Direction == scenario.MoreIsBetter || m.Kind == result.Distribution
			})
			_, passed := findFalsePasses(t, spec, batch, simulateInModel(t, spec, "flow"))
			s.Check(t, seed, noFalseZero, strings.Join(passed, ", "))
		})
	}
}

// The test covers every metric and label, in scenarios with effects that the flow model leaves out.
func TestFlowModelNeverPassesWhatItDidNotCompute(t *testing.T) {
	t.Parallel()
	const acksOne = "producers.app.config={acks: 1, enable.idempotence: false, request.timeout.ms: 2000}"
	const shortSession = "consumers.g.config={session.timeout.ms: 6000, heartbeat.interval.ms: 2000}"
	for _, c := range []struct {
		name, harmed string // harmed is a metric that the scenario must raise above 0
		overrides    []string
	}{
		{
			"paused leader",
			"records.out_of_order",
			[]string{acksOne, "faults=[{at: 15 s, kind: broker_pause, target: leader of events-0, duration: 15 s}]"},
		},
		{"slow network", "isr.shrinks", []string{
			acksOne,
			shortSession,
			"faults=[{at: 15 s, kind: network_delay, target: broker 1, delay: 5 s, duration: 30 s}]",
		}},
		{"silent coordinator", "rebalances", []string{
			"consumers.g.client=librdkafka", shortSession, "cluster.brokers=1", "topics.events.replication_factor=1",
			"topics.copies.replication_factor=1", "cluster.config={offsets.topic.replication.factor: 1}",
			"faults=[{at: 15 s, kind: broker_pause, target: broker 1, duration: 20 s}]",
		}},
		{"rebalance behind a failing record", "records.lost.skipped", []string{
			"consumers.g.commit=before_processing",
			"faults=[{at: 15 s, kind: consumer_stop, target: member 1 of g, duration: 5 s}]",
			"consumers.g.processing={time: 1 ms, failures: {share: 1 %, lasts: forever}, retries: {after: [200 ms], " +
				"then: block}}",
			"consumers.g.framework=streams",
			"duration=30 s",
			"producers.app.rate=50/s",
		}},
		{"evicted after an early commit", "records.duplicated.consumed", []string{
			"consumers.g.commit=before_processing", "consumers.g.processing.time=9 ms", shortSession,
			"faults=[{at: 15 s, kind: consumer_pause, target: member 1 of g, duration: 20 s}]",
		}},
		{"outage at the end of the load", "under_replicated.time", []string{
			"duration=20 s", "faults=[{at: 15 s, kind: machine_loss, target: broker 1, duration: 30 s}]",
		}},
		{"records expire while a producer is cut off", "records.phantom", []string{
			"duration=40 s", "producers.app.config={acks: 1, delivery.timeout.ms: 10000, request.timeout.ms: 5000}",
			"faults=[{at: 10 s, kind: partition, between: [[producer app], [broker 1, broker 2, broker 3]], " +
				"duration: 15 s}]",
		}},
		{"restart during a group switch", "records.lost.skipped", []string{
			"duration=45 s", "producers.app.rate=50/s",
			"faults=[{at: 5 s, kind: group_switch, offsets: latest, target: members of g, duration: 35 s}, " +
				"{at: 10 s, kind: rolling_restart, protocol: consumer, target: members of g, duration: 3 s}]",
		}},
		{"crash of a broker in a rolling restart", "fencings", []string{
			"duration=30 s", "producers.app.rate=50/s",
			"faults=[{at: 10 s, kind: rolling_restart, duration: 3 s}, " +
				"{at: 10 s, kind: broker_crash, target: broker 1, duration: 15 s}]",
		}},
		{"broker without partitions", "network.in{broker=4}", []string{
			"duration=10 s", "cluster.brokers=4", "topics.events.partitions=1", "topics.copies.partitions=1",
			"topics.events.assignment=[[1, 2, 3]]",
		}},
		{
			"no drain",
			"records.in_flight_at_end",
			[]string{"duration=10 s", "drain=0 s", "consumers.g.processing.time=8 ms"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			_, batch := simulateOmissionScenario(t, "batch", c.overrides...)
			spec, flow := simulateOmissionScenario(t, "flow", c.overrides...)
			if !slices.Contains(checkNoFalsePass(t, spec, batch, flow), c.harmed) {
				t.Errorf("%s is not above 0 in the batch model, so the scenario tests nothing", c.harmed)
			}
		})
	}
}

// Heartbeats and empty fetches are left out. They matter only for an objective that expects no traffic at all.
func TestIdleTrafficIsWithheldOnlyForALimitOfZero(t *testing.T) {
	t.Parallel()
	spec, set := simulateOmissionScenario(t, "flow", "replications=1", "cluster.racks=3", "consumers=[]")
	for limit, want := range map[float64]result.Verdict{0: result.NoData, 1e6: result.Pass} {
		if got := evaluateAtMost(spec, set, "network.cross_zone{traffic=consumers}", limit); got.Verdict != want {
			t.Errorf("limit %v: %v (%s), want %v", limit, got.Verdict, got.Words, want)
		}
	}
}

// Without a quorum, a producer without idempotence writes its batch again after every request timeout.
func TestDuplicatesWithoutAQuorumHaveNoData(t *testing.T) {
	t.Parallel()
	const path = "../testdata/regressions/rack-loss-after-its-brokers-crashed.yaml"
	source, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	spec := mustParse(t, path, source, "replications=1", "producers.app.config={enable.idempotence: false}")
	set := simulateWithModel(t, spec, "flow", nil)
	if got := evaluateAtMost(spec, set, "records.duplicated.produced", 1e6); got.Verdict != result.NoData {
		t.Errorf("%v (%s), want no data", got.Verdict, got.Words)
	}
}

func TestOmittedMetricHasNoValueAndNoData(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	spec, set := simulateOmissionScenario(t, "flow", "replications=1",
		"producers.app.config={enable.idempotence: false}",
		"faults=[{at: 15 s, kind: broker_stop, target: broker 1, duration: 5 s}]")
	for _, name := range []string{"records.out_of_order", "records.out_of_order{group=g}"} {
		m, _ := set.Metric(name)
		got := evaluateAtMost(spec, set, name, 0)
		if !math.IsNaN(m.Mean) || got.Verdict != result.NoData {
			t.Errorf("%s is %v, with the verdict %v (%s)", name, m.Mean, got.Verdict, got.Words)
		}
		messages.Check(t, name, got.Words)
	}
	if m, _ := set.WithOmittedCountsAsZero().Metric("records.out_of_order"); m.Mean != 0 {
		t.Errorf("a comparison would use %v, want 0", m.Mean)
	}
}

// Every metric of the catalogue that the flow model reports for one broker crash must either be reported
// by the yearly model too, or have no data with a reason. A count that the scenario lacks must not pass.
func TestYearlyModelNeverPassesWhatItDidNotCompute(t *testing.T) {
	t.Parallel()
	const acksOne = "producers.app.config={acks: 1}"
	_, flow := simulateOmissionScenario(t, "flow", acksOne,
		"faults=[{at: 15 s, kind: broker_crash, target: broker 1, duration: 20 s}]")
	spec, yearly := simulateOmissionScenario(t, "years", acksOne, "duration=365 d",
		"faults=[{kind: broker_crash, each: broker, process: exponential, mtbf: 1000 h, duration: 20 s}]")
	for _, metric := range scenario.Metrics {
		m, found := flow.Metric(metric.Name)
		got := evaluateAtMost(spec, yearly, metric.Name, 0)
		isQuoted := func(o result.Omission) bool { return strings.Contains(got.Words, o.Reason) }
		switch hasValue := found && !math.IsNaN(m.Mean); {
		case got.Verdict == result.Pass && (!found || m.Mean > 0 || (!hasValue && m.Kind == result.Count)):
			t.Errorf("%s passes as 0, but the flow model has %+v", metric.Name, m)
		case got.Verdict == result.NoData && hasValue && !slices.ContainsFunc(yearly.Omissions, isQuoted):
			t.Errorf("%s has no data, with the reason %q", metric.Name, got.Words)
		}
	}
	if got := evaluateAtMost(spec, yearly, "records.in_flight_at_end", 0); got.Verdict != result.NoData {
		t.Errorf("records.in_flight_at_end: %v, although the yearly model has no backlog", got.Verdict)
	}
}

// Both models count forwarded records under their first topic, so the second topic has no counts.
func TestProducerMetricsOfAForwardedTopicHaveNoData(t *testing.T) {
	t.Parallel()
	for _, model := range []string{"batch", "flow"} {
		spec, set := simulateOmissionScenario(t, model, "replications=1", "duration=15 s",
			"consumers.g.forward={topic: copies}")
		for _, metric := range scenario.Metrics {
			if !slices.Contains(metric.AllowedLabels, "producer") || metric.Name == "records.generated" {
				continue
			}
			if got := evaluateAtMost(spec, set, metric.Name+"{topic=copies}", 1e9); got.Verdict != result.NoData {
				t.Errorf("%s model, %s: %v (%s)", model, metric.Name, got.Verdict, got.Words)
			}
		}
		if got := evaluateAtMost(spec, set, "records.lost.acked{topic=events}", 0); got.Verdict != result.Pass {
			t.Errorf("%s model, first topic: %v (%s)", model, got.Verdict, got.Words)
		}
	}
}

// An autoscaled group is outside the conditions under which the flow model confirms that an outage causes no
// duplicates. That withholds only a 0, and leaves the verdicts of a group with a fixed size alone.
func TestOnlyUnconfirmedZerosAreWithheld(t *testing.T) {
	t.Parallel()
	const outage, crash = "{at: 15 s, kind: broker_stop, target: broker 1, duration: 5 s}", "{at: 17 s, " +
		"kind: consumer_crash, target: member 1 of g}"
	const autoscaler = "consumers.g.autoscaler={kind: keda, min: 2, max: 3, lag_threshold: 100000}"
	for _, c := range []struct {
		overrides []string
		want      result.Verdict
	}{
		{[]string{"faults=[" + outage + "]"}, result.Pass},
		{[]string{"faults=[" + outage + "]", autoscaler}, result.NoData},
		{[]string{"faults=[" + outage + ", " + crash + "]", autoscaler}, result.Pass},
	} {
		spec, set := simulateOmissionScenario(t, "flow", append(c.overrides, "replications=1")...)
		if got := evaluateAtMost(spec, set, "records.duplicated.consumed", 1e6); got.Verdict != c.want {
			t.Errorf("%v: %v (%s), want %v", c.overrides, got.Verdict, got.Words, c.want)
		}
	}
}

// The clients of the topic events have default settings. The clients of the topic copies cause an omission.
func TestOmissionsApplyOnlyToTheClientsThatTheyConcern(t *testing.T) {
	t.Parallel()
	const stop, pause = "{at: 15 s, kind: broker_stop, target: broker 1, duration: 5 s}", "{at: 15 s, " +
		"kind: broker_pause, target: broker 1, duration: 5 s}"
	const crash = ", {at: 17 s, kind: consumer_crash, target: member 1 of g}"
	for _, c := range []struct{ producer, group, faults, omitted, computed string }{
		{
			"", ", autoscaler: {kind: keda, min: 2, max: 3, lag_threshold: 100000}", stop + crash,
			"records.duplicated.consumed{group=h}", "records.duplicated.consumed",
		},
		{"", ", client: librdkafka", pause, "rebalances{group=h}", "rebalances{group=g}"},
		{
			", config: {acks: 0}",
			"",
			stop,
			"records.lost.unconfirmed{producer=other}",
			"records.lost.unconfirmed{producer=app}",
		},
		{
			", config: {enable.idempotence: false}",
			"",
			stop,
			"records.out_of_order{group=h}",
			"records.out_of_order{group=g}",
		},
	} {
		spec, set := simulateOmissionScenario(t, "flow", "replications=1", "faults=["+c.faults+"]",
			"producers=[{name: app, topic: events, rate: 200/s, record_size: 1 KB}, "+
				"{name: other, topic: copies, rate: 50/s, record_size: 1 KB"+c.producer+"}]",
			"consumers=[{group: g, topics: [events], members: 2, processing: {time: 1 ms}}, "+
				"{group: h, topics: [copies], members: 2, processing: {time: 1 ms}"+c.group+"}]")
		for metric, want := range map[string]result.Verdict{c.omitted: result.NoData, c.computed: result.Pass} {
			if got := evaluateAtMost(spec, set, metric, 1e6); got.Verdict != want {
				t.Errorf("%s: %v (%s), want %v", metric, got.Verdict, got.Words, want)
			}
		}
	}
}

// A forwarding group that crashes writes its uncommitted records to the second topic again.
func TestForwardedDuplicatesAreCounted(t *testing.T) {
	t.Parallel()
	for _, model := range []string{"batch", "flow"} {
		for faults, want := range map[string]result.Verdict{
			"[]": result.Pass, "[{at: 7 s, kind: consumer_crash, target: members of g, duration: 1 s}]": result.Fail,
		} {
			spec, set := simulateOmissionScenario(t, model, "replications=1", "duration=15 s",
				"consumers.g.forward={topic: copies}",
				"consumers.g.config={session.timeout.ms: 6000, heartbeat.interval.ms: 2000}", "faults="+faults)
			if got := evaluateAtMost(spec, set, "records.duplicated.produced", 0); got.Verdict != want {
				t.Errorf("%s model with the faults %s: %v (%s), want %v", model, faults, got.Verdict, got.Words, want)
			}
		}
	}
}
