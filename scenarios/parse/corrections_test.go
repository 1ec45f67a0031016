package parse

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const editableScenario = `scenario: s
duration: 5 h
cluster: {brokers: 3, racks: [a, b, c]}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 1 KiB}]
consumers: [{group: g, topics: [t], members: 2, processing: 1 ms}]
faults: []
objectives: []
`

// parseEdited parses editableScenario after replacing each edits[2i] with edits[2i+1]. The file
// traffic.csv starts at 13:00.
func parseEdited(t *testing.T, edits []string, set ...string) (*scenario.Spec, []scenario.Problem) {
	t.Helper()
	files := map[string]string{
		"traffic.csv":        "Time,records/s\n2026-12-28 13:00:00,3000\n2026-12-28 18:00:00,3000\n",
		"appsettings.json":   "{\n  // Kafka\n  \"Kafka\": {\n    \"Acks\": \"All\"\n    \"LingerMs\": 5,\n  }\n}\n",
		"session.properties": "session.timeout.ms=10000\n",
	}
	source := strings.NewReplacer(edits...).Replace(editableScenario)
	return Scenario("s.yaml", []byte(source), Options{
		Overrides: mustParseOverrides(t, set...), ReadFile: func(name string) ([]byte, error) {
			if text, ok := files[name]; ok {
				return []byte(text), nil
			}
			return nil, errors.New("no such file")
		},
	})
}

func mustParseEdited(t *testing.T, edits []string, set ...string) *scenario.Spec {
	t.Helper()
	spec, problems := parseEdited(t, edits, set...)
	if len(problems) > 0 {
		t.Fatalf("%q %q: %v", edits, set, problems)
	}
	return spec
}

func inProducer(keys string) []string { return []string{"1 KiB}", "1 KiB, " + keys + "}"} }
func inGroup(keys string) []string    { return []string{"1 ms}", "1 ms, " + keys + "}"} }
func withFault(keys string) []string  { return []string{"faults: []", "faults: [{" + keys + "}]"} }

func withTrace(edits ...string) []string {
	return append(edits, "100/s", "{shape: trace, file: traffic.csv}")
}

func TestOneMistakeGetsOneErrorWithItsCorrection(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const rd = "client: librdkafka, config: "
	for _, edits := range [][]string{
		inProducer("keys: 100000"),
		inProducer("transactions: 50 ms"),
		inProducer("zones: a"),
		{"brokers: 3", "brokers: [1, 2, 3, 4]"},
		{"brokers: 3", "brokers: {count: 5}"},

		inProducer("config: {compression: lz4}"),
		inProducer("compression: lz4"),
		inProducer(rd + "{compression: lz4}"),
		inProducer("config: {idempotent: true}"),
		inProducer("config: {lingerMs: 5}"),
		inProducer("config: {linger.seconds: 5}"),
		inProducer("config: {max.in.flight.requests: 5}"),
		inProducer("config: {max.inflight: 5}"),
		inProducer("config: {retry: 5}"),
		inGroup("config: {auto.commit: true}"),
		{"brokers: 3", "brokers: 3, config: {replication.factor: 3}"},
		{"brokers: 3", "brokers: 3, config: {unclean.election: true}"},
		inGroup("config: {offset.reset: earliest}"),
		inGroup("config: {sesion.timeout: 10000}"),
		{"factor: 3", "factor: 3, config: {retention: 5}"},
		{"factor: 3", "factor: 3, config: {min.isr: 2}"},

		{"100/s", "1,000/s"},
		{"100/s", "1,000,000/s"},
		{"partitions: 3", "partitions: 1,200"},
		{"1 ms", "1,500 ms"},
		{"1 ms", "0,5 ms"},
		inProducer("config: {batch.size: 16,384}"),
		inProducer("keys: {count: 100,000, skew: 1}"),
		{"1 ms", "{time: 1 ms, failures: {share: 1 %, lasts: 1 s}, retries: {after: [1,000 ms], then: skip}}"},
		{"objectives: []", "objectives: [records.lost.acked < 1,000]"},

		{"1 ms", "500/s"},
		{"1 ms", "{time: 3000 msg/s}"},
		{"1 ms", "5 MB/s"},
		inProducer("config: {producer_byte_rate: 1,000,000}"),
		{"brokers: 3", "brokers: 3, hardware: 8"},
		{"100/s", "20 ms"},

		withFault("at: 1 s, kind: zone_loss, target: a"),
		withFault("at: 1 s, kind: zone_loss, target: x"),
		withFault("at: 1 s, kind: broker_crash, target: 2"),
		withFault("at: 1 s, kind: broker_crash, target: broker-2"),
		withFault("at: 1 s, kind: consumer_crash, target: g"),
		withFault("at: 1 s, kind: partition, between: [[a], [broker 2]]"),

		inGroup("config: {commit.interval.ms: 100}"),
		inGroup("framework: streams, config: {producer.acks: 1}"),
		inGroup("framework: connect, config: {max.pol.records: 1}"),
		inProducer("config: {file: appsettings.json}"),
		{editableScenario, `{"scenario": "s", "topics": [{"name": "t"}}`},
		inGroup("protocol: consumer, config: {session.timeout.ms: 10000}"),

		inGroup(rd + "{fetch.max.bytes: 500000}"),
		inGroup(rd + "{fetch.max.bytes: 2000000, message.max.bytes: 3000000}"),
		inGroup(rd + "{receive.message.max.bytes: 52428800}"),
		inGroup("protocol: consumer, " + rd + "{group.protocol.type: consumer}"),
		inProducer(rd + "{enable.gapless.guarantee: true}"),
		inProducer(rd + "{enable.idempotence: true, queuing.strategy: lifo}"),
		inProducer(rd + "{transactional.id: x, queue.buffering.backpressure.threshold: 2}"),

		withFault(`at: "14:05", kind: broker_crash, target: broker 1`),
		withTrace(withFault(`at: "12:00", kind: broker_crash, target: broker 1`)...),
		withTrace(withFault(`at: 2026-12-27 14:00, kind: broker_crash, target: broker 1`)...),
		{"100/s", `{shape: diurnal, peak: 1/s, peak_to_trough: 2, phase: "20:00"}`},
	} {
		_, problems := parseEdited(t, edits)
		checkSingleProblem(t, messages, edits[1], problems)
	}
}

func TestCommasBetweenPlainNumbersSeparateListItems(t *testing.T) {
	t.Parallel()
	spec := mustParseEdited(t, []string{"[a, b, c]", "[1,100,200a]"})
	if got, want := spec.Clusters[0].AllRacks(), []string{"1", "100", "200a"}; !slices.Equal(got, want) {
		t.Errorf("racks %q, want %q", got, want)
	}
}

func TestLibrdkafkaAdjustsDefaultsInsteadOfRejectingThem(t *testing.T) {
	t.Parallel()
	for _, config := range []string{
		"message.max.bytes: 100000000",
		"fetch.max.bytes: 500000, message.max.bytes: 500000",
		"fetch.max.bytes: 200000000",
		"queued.max.messages.kbytes: 100",
		"fetch.max.bytes: 1000000, receive.message.max.bytes: 1000512",
	} {
		mustParseEdited(t, inGroup("client: librdkafka, config: {"+config+"}"))
	}
}

// librdkafka 2.15.0 reads max.poll.records only in ShareFetch requests (rdkafka_fetcher.c).
func TestLibrdkafkaConsumerGroupIgnoresMaxPollRecords(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	with := mustParseEdited(t, inGroup("client: librdkafka, config: {max.poll.records: 50}"))
	without := mustParseEdited(t, inGroup("client: librdkafka"))
	if with.Groups[0].Config != without.Groups[0].Config {
		t.Errorf("got %+v, want %+v", with.Groups[0].Config, without.Groups[0].Config)
	}
	checkWarning(t, messages, "max.poll.records: 50", with.Warnings, diag.ImportNote)
}

func TestFrameworkNamesAreAcceptedInline(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct{ framework, own, kafka string }{
		{"streams", "commit.interval.ms: 100, application.id: g", "auto.commit.interval.ms: 100"},
		{"streams", "main.consumer.max.poll.records: 7", "max.poll.records: 7"},
		{"connect", "offset.flush.interval.ms: 100, connector.class: X", "auto.commit.interval.ms: 100"},
		{"connect", "consumer.override.max.poll.records: 7", "max.poll.records: 7"},
		{"spring", "spring.kafka.consumer.fetch-max-wait: 2s", "fetch.max.wait.ms: 2000"},
		{"spring", "max-poll-records: 7", "max.poll.records: 7"},
	} {
		parse := func(config string) scenario.ConsumerConfig {
			return mustParseEdited(t, inGroup("framework: "+c.framework+", config: {"+config+"}")).Groups[0].Config
		}
		if got, want := parse(c.own), parse(c.kafka); got != want || got == parse("") {
			t.Errorf("%s: got %+v, want %+v", c.own, got, want)
		}
	}
	threads := inGroup("framework: streams, config: {num.stream.threads: 3}")
	if got := mustParseEdited(t, append(threads, "members: 2, ", "")).Groups[0].Members; got != 3 {
		t.Errorf("three stream threads are %d consumers", got)
	}
	spec := mustParseEdited(t, threads)
	if spec.Groups[0].Members != 2 {
		t.Errorf("next to members: 2, there are %d consumers", spec.Groups[0].Members)
	}
	checkWarning(t, messages, "num.stream.threads next to members", spec.Warnings, diag.ImportCaveat)
}

func TestOverriddenProtocolIgnoresTheSettingsThatItRejects(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		keys, set string
		warning   diag.Kind
		want      scenario.Protocol
	}{
		{"config: {session.timeout.ms: 10000}", "protocol=consumer", diag.ImportCaveat, scenario.ConsumerProtocol},
		{"config: {file: session.properties}", "protocol=consumer", diag.ImportCaveat, scenario.ConsumerProtocol},
		{
			"config: {group.protocol: classic, heartbeat.interval.ms: 1000}",
			"protocol=consumer",
			diag.ImportCaveat,
			scenario.ConsumerProtocol,
		},
		{
			"protocol: eager, config: {session.timeout.ms: 10000}",
			"config.group.protocol=consumer",
			diag.ImportCaveat,
			scenario.ConsumerProtocol,
		},
		{"config: {partition.assignment.strategy: range}", "protocol=cooperative", diag.ImportCaveat, scenario.Cooperative},
		{
			"config: {group.protocol: consumer, group.remote.assignor: range}",
			"protocol=eager",
			diag.ImportCaveat,
			scenario.Eager,
		},
	} {
		spec := mustParseEdited(t, inGroup(c.keys), "consumers.g."+c.set)
		if spec.Groups[0].Protocol != c.want {
			t.Errorf("%s with %s: got protocol %v", c.keys, c.set, spec.Groups[0].Protocol)
		}
		checkWarning(t, messages, c.keys+" with "+c.set, spec.Warnings, c.warning)
	}
	spec := mustParseEdited(t, inGroup("config: {session.timeout.ms: 10000}"), "consumers.g.protocol=cooperative")
	if got := spec.Groups[0].Config.SessionTimeout; got != 10*time.Second {
		t.Errorf("the cooperative protocol has a session timeout of %v, want 10s", got)
	}
}

func TestTimeOfDayCountsFromTheStartOfTheTrace(t *testing.T) {
	t.Parallel()
	const text = `{name: q, topic: t, record_size: 1 KiB, rate: {shape: steps, steps: [{at: %0, rate: 1/s}, {at: %1, rate: 2/s}], bursts: [{at: %1, factor: 2, hold: 1 s}]}}, `
	parse := func(start, later string) *scenario.Spec {
		producer := strings.NewReplacer("%0", start, "%1", later).Replace(text)
		return mustParseEdited(
			t, withTrace(append(withFault("at: "+later+", kind: broker_stop, target: broker 1"), "producers: [",
				"producers: ["+producer)...),
		)
	}
	want := parse("0 s", "65 min")
	for _, later := range []string{`"14:05"`, "14:05", "14:05:00", "2:05 pm", "2026-12-28 14:05"} {
		if got := parse("13:00", later); got.Faults[0].At != 65*time.Minute || got.SHA256 != want.SHA256 {
			t.Errorf("%s: the fault is at %v and the rate is %+v, want 1h5m and %+v",
				later, got.Faults[0].At, got.Producers[0].Rate, want.Producers[0].Rate)
		}
	}
}

func TestScheduleStepsAreTimesOfDay(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	schedule := func(morning, evening string) []string {
		return inGroup("autoscaler: {kind: schedule, steps: [{at: " + morning + ", members: 3}, {at: " + evening +
			", members: 1}]}")
	}
	for _, c := range []struct {
		edits []string
		want  []autoscale.ScheduleStep
	}{
		{
			schedule("06:00", "22:00"),
			[]autoscale.ScheduleStep{{At: 6 * time.Hour, Members: 3}, {At: 22 * time.Hour, Members: 1}},
		},
		{
			withTrace(schedule("06:00", "22:00")...),
			[]autoscale.ScheduleStep{{At: 9 * time.Hour, Members: 1}, {At: 17 * time.Hour, Members: 3}},
		},
	} {
		if got := mustParseEdited(t, c.edits).Groups[0].Autoscaler.Steps; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%q: got %v, want %v", c.edits, got, c.want)
		}
	}
	spec := mustParseEdited(t, withTrace(schedule("6 h", "22 h")...))
	checkWarning(t, messages, "6 h after a start at 13:00", spec.Warnings, "schedule_offset")
}
