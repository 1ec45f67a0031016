package parse

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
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
	return Scenario("s.yaml", []byte(source), Options{Overrides: mustParseOverrides(t, set...), ReadFile: func(name string) ([]byte, error) {
		if text, ok := files[name]; ok {
			return []byte(text), nil
		}
		return nil, errors.New("no such file")
	}})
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

func hasWarning(spec *scenario.Spec, text string) bool {
	return slices.ContainsFunc(spec.Warnings, func(p scenario.Problem) bool { return strings.Contains(p.Message, text) })
}

func TestOneMistakeGetsOneErrorWithItsCorrection(t *testing.T) {
	t.Parallel()
	const rd = "client: librdkafka, config: "
	for _, c := range []struct {
		edits []string
		want  string
	}{
		{inProducer("keys: 100000"), "`keys: none` or `keys: {count: 100000}`"},
		{inProducer("transactions: 50 ms"), "`transactions: {every: 50 ms}`"},
		{inProducer("zones: a"), "`zones: all` or `zones: [a]`"},
		{[]string{"brokers: 3", "brokers: [1, 2, 3, 4]"}, "`brokers: 4` or `brokers: [{rack: a}"},
		{[]string{"brokers: 3", "brokers: {count: 5}"}, "`brokers: 5`"},

		{inProducer("config: {compression: lz4}"), "did you mean compression.type?"},
		{inProducer("compression: lz4"), "config: {compression.type: …}"},
		{inProducer(rd + "{compression: lz4}"), "did you mean compression.type?"},
		{inProducer("config: {idempotent: true}"), "did you mean enable.idempotence?"},
		{inProducer("config: {lingerMs: 5}"), "did you mean linger.ms?"},
		{inProducer("config: {linger.seconds: 5}"), "did you mean linger.ms?"},
		{inProducer("config: {max.in.flight.requests: 5}"), "did you mean max.in.flight.requests.per.connection?"},
		{inProducer("config: {max.inflight: 5}"), "did you mean max.in.flight.requests.per.connection?"},
		{inProducer("config: {retry: 5}"), "did you mean retries?"},
		{inGroup("config: {auto.commit: true}"), "did you mean enable.auto.commit?"},
		{[]string{"brokers: 3", "brokers: 3, config: {replication.factor: 3}"}, "did you mean default.replication.factor?"},
		{[]string{"brokers: 3", "brokers: 3, config: {unclean.election: true}"}, "did you mean unclean.leader.election.enable?"},
		{inGroup("config: {offset.reset: earliest}"), "did you mean auto.offset.reset?"},
		{inGroup("config: {sesion.timeout: 10000}"), "did you mean session.timeout.ms?"},
		{[]string{"factor: 3", "factor: 3, config: {retention: 5}"}, "did you mean retention.bytes or retention.ms?"},
		{[]string{"factor: 3", "factor: 3, config: {min.isr: 2}"}, "did you mean min.insync.replicas?"},

		{[]string{"100/s", "1,000/s"}, "write 1000/s"},
		{[]string{"100/s", "1,000,000/s"}, "write 1000000/s"},
		{[]string{"partitions: 3", "partitions: 1,200"}, "write 1200"},
		{[]string{"1 ms", "1,500 ms"}, "write 1500 ms"},
		{[]string{"1 ms", "0,5 ms"}, "write 0.5 ms"},
		{inProducer("config: {batch.size: 16,384}"), "write 16384"},
		{inProducer("keys: {count: 100,000, skew: 1}"), "write 100000"},
		{[]string{"1 ms", "{time: 1 ms, failures: {share: 1 %, lasts: 1 s}, retries: {after: [1,000 ms], then: skip}}"}, "write 1000 ms"},
		{[]string{"objectives: []", "objectives: [records.lost.acked < 1,000]"}, "write 1000"},

		{[]string{"1 ms", "500/s"}, "time per record or event, which is 2 ms"},
		{[]string{"1 ms", "{time: 3000 msg/s}"}, "which is 0.333 ms"},
		{[]string{"1 ms", "5 MB/s"}, "write a duration such as"},
		{inProducer("config: {producer_byte_rate: 1,000,000}"), "write 1000000"},
		{[]string{"brokers: 3", "brokers: 3, hardware: 8"}, "hardware: {cores: 8}"},
		{[]string{"100/s", "20 ms"}, "write 50/s"},

		{withFault("at: 1 s, kind: zone_loss, target: a"), "write target: zone a"},
		{withFault("at: 1 s, kind: zone_loss, target: x"), "rack NAME, zone NAME"},
		{withFault("at: 1 s, kind: broker_crash, target: 2"), "write target: broker 2"},
		{withFault("at: 1 s, kind: broker_crash, target: broker-2"), "write target: broker 2"},
		{withFault("at: 1 s, kind: consumer_crash, target: g"), "write target: members of g"},
		{withFault("at: 1 s, kind: partition, between: [[a], [broker 2]]"), "write rack a"},

		{inGroup("config: {commit.interval.ms: 100}"), "add framework: streams"},
		{inGroup("framework: streams, config: {producer.acks: 1}"), "producers: [{name: g, config: {acks: …}}]"},
		{inGroup("framework: connect, config: {max.pol.records: 1}"), "did you mean max.poll.records?"},
		{inProducer("config: {file: appsettings.json}"), "invalid JSON on line 5: a comma or } is missing"},
		{[]string{editableScenario, `{"scenario": "s", "topics": [{"name": "t"}}`}, "invalid JSON: a comma or ] is missing"},
		{inGroup("protocol: consumer, config: {session.timeout.ms: 10000}"), "cannot be set with the consumer protocol"},

		{inGroup(rd + "{fetch.max.bytes: 500000}"), "at least the consumer's message.max.bytes (1000000)"},
		{inGroup(rd + "{fetch.max.bytes: 2000000, message.max.bytes: 3000000}"), "message.max.bytes (3000000)"},
		{inGroup(rd + "{receive.message.max.bytes: 52428800}"), "which is 52429312"},
		{inGroup("protocol: consumer, " + rd + "{group.protocol.type: consumer}"), "group.protocol.type to be unset"},
		{inProducer(rd + "{enable.gapless.guarantee: true}"), "requires enable.idempotence: true"},
		{inProducer(rd + "{enable.idempotence: true, queuing.strategy: lifo}"), "queuing.strategy: fifo"},
		{inProducer(rd + "{transactional.id: x, queue.buffering.backpressure.threshold: 2}"), "threshold to be 1"},

		{withFault(`at: "14:05", kind: broker_crash, target: broker 1`), "such as 14 h 5 min if the run starts at midnight"},
		{withTrace(withFault(`at: "12:00", kind: broker_crash, target: broker 1`)...), "outside the run, which starts at 13:00 and lasts 5 h"},
		{withTrace(withFault(`at: 2026-12-27 14:00, kind: broker_crash, target: broker 1`)...), "outside the run, which starts at 2026-12-28"},
		{[]string{"100/s", `{shape: diurnal, peak: 1/s, peak_to_trough: 2, phase: "20:00"}`}, "write 8 h"},
	} {
		if _, problems := parseEdited(t, c.edits); len(problems) != 1 || !strings.Contains(problems[0].Message, c.want) {
			t.Errorf("%q: got %q, want one error with %q", c.edits[1], problems, c.want)
		}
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
		"message.max.bytes: 100000000", "fetch.max.bytes: 500000, message.max.bytes: 500000", "fetch.max.bytes: 200000000",
		"queued.max.messages.kbytes: 100", "fetch.max.bytes: 1000000, receive.message.max.bytes: 1000512",
	} {
		mustParseEdited(t, inGroup("client: librdkafka, config: {"+config+"}"))
	}
}

// librdkafka 2.15.0 reads max.poll.records only in ShareFetch requests (rdkafka_fetcher.c).
func TestLibrdkafkaConsumerGroupIgnoresMaxPollRecords(t *testing.T) {
	t.Parallel()
	with, without := mustParseEdited(t, inGroup("client: librdkafka, config: {max.poll.records: 50}")), mustParseEdited(t, inGroup("client: librdkafka"))
	if with.Groups[0].Config != without.Groups[0].Config || !hasWarning(with, "only to share consumers") {
		t.Errorf("got %+v with the warnings %q, want %+v", with.Groups[0].Config, with.Warnings, without.Groups[0].Config)
	}
}

func TestFrameworkNamesAreAcceptedInline(t *testing.T) {
	t.Parallel()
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
	if spec := mustParseEdited(t, threads); spec.Groups[0].Members != 2 || !hasWarning(spec, "add concurrency: 3") {
		t.Errorf("next to members: 2, there are %d consumers and the warnings %q", spec.Groups[0].Members, spec.Warnings)
	}
}

func TestOverriddenProtocolIgnoresTheSettingsThatItRejects(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		keys, set, warning string
		want               scenario.Protocol
	}{
		{"config: {session.timeout.ms: 10000}", "protocol=consumer", "session.timeout.ms is ignored", scenario.ConsumerProtocol},
		{"config: {file: session.properties}", "protocol=consumer", "session.timeout.ms is ignored", scenario.ConsumerProtocol},
		{"config: {group.protocol: classic, heartbeat.interval.ms: 1000}", "protocol=consumer", "heartbeat.interval.ms is ignored", scenario.ConsumerProtocol},
		{"protocol: eager, config: {session.timeout.ms: 10000}", "config.group.protocol=consumer", "session.timeout.ms is ignored", scenario.ConsumerProtocol},
		{"config: {partition.assignment.strategy: range}", "protocol=cooperative", "does not select cooperative", scenario.Cooperative},
		{"config: {group.protocol: consumer, group.remote.assignor: range}", "protocol=eager", "group.remote.assignor is ignored", scenario.Eager},
	} {
		if spec := mustParseEdited(t, inGroup(c.keys), "consumers.g."+c.set); spec.Groups[0].Protocol != c.want || !hasWarning(spec, c.warning) {
			t.Errorf("%s with %s: got protocol %v and the warnings %q", c.keys, c.set, spec.Groups[0].Protocol, spec.Warnings)
		}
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
		return mustParseEdited(t, withTrace(append(withFault("at: "+later+", kind: broker_stop, target: broker 1"), "producers: [", "producers: ["+producer)...))
	}
	want := parse("0 s", "65 min")
	for _, later := range []string{`"14:05"`, "14:05", "14:05:00", "2:05 pm", "2026-12-28 14:05"} {
		if got := parse("13:00", later); got.Faults[0].At != 65*time.Minute || got.SHA256 != want.SHA256 {
			t.Errorf("%s: the fault is at %v and the rate is %+v, want 1h5m and %+v", later, got.Faults[0].At, got.Producers[0].Rate, want.Producers[0].Rate)
		}
	}
}

func TestScheduleStepsAreTimesOfDay(t *testing.T) {
	t.Parallel()
	schedule := func(morning, evening string) []string {
		return inGroup("autoscaler: {kind: schedule, steps: [{at: " + morning + ", members: 3}, {at: " + evening + ", members: 1}]}")
	}
	for _, c := range []struct {
		edits []string
		want  []autoscale.ScheduleStep
	}{
		{schedule("06:00", "22:00"), []autoscale.ScheduleStep{{At: 6 * time.Hour, Members: 3}, {At: 22 * time.Hour, Members: 1}}},
		{withTrace(schedule("06:00", "22:00")...), []autoscale.ScheduleStep{{At: 9 * time.Hour, Members: 1}, {At: 17 * time.Hour, Members: 3}}},
	} {
		if got := mustParseEdited(t, c.edits).Groups[0].Autoscaler.Steps; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%q: got %v, want %v", c.edits, got, c.want)
		}
	}
	if spec := mustParseEdited(t, withTrace(schedule("6 h", "22 h")...)); !hasWarning(spec, `write at: "06:00"`) {
		t.Errorf("6 h after a start at 13:00 has the warnings %q", spec.Warnings)
	}
}
