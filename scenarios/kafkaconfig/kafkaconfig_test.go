package kafkaconfig

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// makeSettings builds settings from "name: value" strings, with line numbers starting at 1.
func makeSettings(lines ...string) []Setting {
	settings := make([]Setting, len(lines))
	for i, line := range lines {
		name, value, _ := strings.Cut(line, ": ")
		settings[i] = Setting{Name: name, Value: value, Line: i + 1, Column: 3, ValueLine: i + 1, ValueColumn: 5 + len(name)}
	}
	return settings
}

// checkOnlyProblem checks that there is exactly one problem with the message want, or none if want
// is empty.
func checkOnlyProblem(t *testing.T, problems []diag.Problem, want string) {
	t.Helper()
	switch {
	case want == "" && len(problems) > 0:
		t.Errorf("unexpected problem: %s", problems[0].Message)
	case want != "" && len(problems) != 1:
		t.Errorf("%d problems %v, want one: %s", len(problems), problems, want)
	case want != "" && problems[0].Message != want:
		t.Errorf("problem: %s\nwant:    %s", problems[0].Message, want)
	}
}

// Every modelled setting must exist in Kafka, and setting it to its documented default must change
// nothing.
func TestExplicitDefaultsEqualImplicitDefaults(t *testing.T) {
	for _, scope := range []SettingScope{BrokerScope, TopicScope, ProducerScope, ConsumerScope} {
		var written []Setting
		for _, rule := range scope.NamesAndRules().Rules() {
			if !scope.DefinesSetting(rule.Name) && !isQuotaSetting(rule.Name) {
				t.Errorf("%s is not among Kafka's %s settings", rule.Name, scope)
			}
			if rule.Default != "" {
				written = append(written, Setting{Name: rule.Name, Value: rule.Default})
			}
		}
		var got, want any
		var problems []diag.Problem
		switch scope {
		case BrokerScope:
			written = append(written, makeSettings("log.retention.hours: 168", "log.retention.bytes: -1", "log.segment.bytes: 1073741824",
				"log.roll.hours: 168", "message.max.bytes: 1048588")...)
			got, problems = DecodeBrokerConfig(written)
			want = DefaultBrokerConfig()
			if topics := ClusterTopicDefaults(written); topics != DefaultTopicConfig() {
				t.Errorf("topic defaults written out: %+v, want %+v", topics, DefaultTopicConfig())
			}
		case TopicScope:
			got, problems = DecodeTopicConfig(TopicConfig{}, written)
			want = DefaultTopicConfig()
		case ProducerScope:
			got, problems = DecodeProducerConfig(Java, written, nil)
			want = DefaultProducerConfig(Java)
		case ConsumerScope:
			got, problems = DecodeConsumerConfig(Java, Eager, written, nil)
			want = DefaultConsumerConfig(Java, Eager)
		}
		checkOnlyProblem(t, problems, "")
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s defaults written out: %+v\nwant %+v", scope, got, want)
		}
	}
}

// If a config field is zero in the default config, it probably lacks a setting rule and is never
// decoded. The test exempts the fields whose default in Kafka really is zero.
func TestEveryConfigFieldHasADefault(t *testing.T) {
	zero := map[string]bool{
		"BrokerConfig.OffsetsUncleanElection": true, "TopicConfig.UncleanElection": true, "ProducerConfig.RequestOverhead": true,
		"ConsumerConfig.ResetEarliest": true, "ConsumerConfig.ResetNone": true, "ConsumerConfig.StaticMembership": true,
		"ConsumerConfig.ResetDuration": true, "ConsumerConfig.ResetRewind": true, "ConsumerConfig.ReadCommitted": true, "ConsumerConfig.StaysOnClose": true, "ConsumerConfig.TaskDelay": true, "ProducerConfig.Transactional": true,
		"BrokerConfig.RackAwareSelector": true, "ConsumerConfig.Rack": true,
		"ProducerConfig.Quota": true, "ConsumerConfig.Quota": true, "ConsumerConfig.Streams": true, "ConsumerConfig.Share": true,
		"ProducerConfig.Librdkafka": true, "ConsumerConfig.Librdkafka": true,
		"BrokerConfig.ReplicationTLS": true, "ProducerConfig.TLS": true, "ConsumerConfig.TLS": true,
	}
	for _, config := range []any{
		DefaultBrokerConfig(), DefaultTopicConfig(), DefaultProducerConfig(Java), DefaultProducerConfig(FranzGo),
		DefaultConsumerConfig(Java, Eager), DefaultConsumerConfig(FranzGo, Cooperative),
	} {
		v := reflect.ValueOf(config)
		for i := range v.NumField() {
			if name := v.Type().Name() + "." + v.Type().Field(i).Name; v.Field(i).IsZero() && !zero[name] {
				t.Errorf("%s has no default", name)
			}
		}
	}
}

func TestUnmodelledAndUnknownSettingsHaveHelpfulErrors(t *testing.T) {
	for _, c := range []struct {
		scope   SettingScope
		setting string
		want    string
	}{
		{BrokerScope, "background.threads: 2", "background.threads is a Kafka setting that is not modelled; remove it"},
		{BrokerScope, "num.replica.fetcher: 2", `unknown setting "num.replica.fetcher"; did you mean num.replica.fetchers?`},
		{BrokerScope, "linger.ms: 2", "linger.ms is a producer setting; move it to a producer's config"},
		{BrokerScope, "retention.ms: 2", "retention.ms is not valid here; it is a topic setting; the cluster-wide default is called log.retention.ms"},
		{BrokerScope, "leader.imbalance.per.broker.percentage: 10", `unknown setting "leader.imbalance.per.broker.percentage"; Kafka 4.3 has no broker setting with this name, so remove it`},
		{BrokerScope, "log.flush.offset.checkpoint.interval.ms: 1000", "log.flush.offset.checkpoint.interval.ms is a Kafka setting that is not modelled; remove it"},
		{BrokerScope, "producer.id.expiration.ms: 1000", "producer.id.expiration.ms is a Kafka setting that is not modelled; remove it"},
		{BrokerScope, "group.streams.assignment.interval.ms: 5", "group.streams.assignment.interval.ms is a Kafka setting that is not modelled; remove it"},
		{TopicScope, "preallocate: true", "preallocate is a Kafka setting that is not modelled; remove it"},
		{TopicScope, "linger.ms: 5", "linger.ms is a producer setting; move it to a producer's config"},
		{TopicScope, "session.timeout.ms: 5", "session.timeout.ms is a consumer setting; move it to a consumer's config"},
		{TopicScope, "num.io.threads: 5", "num.io.threads is a broker setting; move it to the cluster's config"},
		{TopicScope, "log.retention.hours: 5", "log.retention.hours is not valid here; it is a broker setting; the topic setting is called retention.ms"},
		{TopicScope, "min.insync.replica: 2", `unknown setting "min.insync.replica"; did you mean min.insync.replicas?`},
		{ProducerScope, "key.serializer: X", "key.serializer is a Kafka setting that is not modelled; remove it"},
		{ProducerScope, "ack: all", `unknown setting "ack"; did you mean acks?`},
		{ProducerScope, "min.insync.replicas: 2", "min.insync.replicas is a broker setting; move it to the cluster's config"},
		{ProducerScope, "partitioner.class: X", `partitioner.class is not modelled: a custom class chooses the partitions (the partitioner key lists the supported ones); write partitioner.class: "" to simulate without it`},
		{BrokerScope, "producer_byte_rate: 1048576", "producer_byte_rate is not modelled here; the supported quotas are producer_byte_rate, consumer_byte_rate and request_percentage, in the config of a producer, a consumer group or a user"},
		{ProducerScope, "transaction.two.phase.commit.enable: true", "transaction.two.phase.commit.enable is not modelled: a transaction that its producer leaves open is never aborted; write transaction.two.phase.commit.enable: false to simulate without it"},
		{ConsumerScope, "check.crcs: false", "check.crcs is a Kafka setting that is not modelled; remove it"},
		{ConsumerScope, "acks: all", "acks is a producer setting; move it to a producer's config"},
	} {
		problems := applySettings(c.scope, makeSettings(c.setting), c.scope.NamesAndRules().Rules())
		checkOnlyProblem(t, problems, c.want)
		if len(problems) == 1 && (problems[0].Line != 1 || problems[0].Column != 3) {
			t.Errorf("%s: at %d:%d, want its name at 1:3", c.setting, problems[0].Line, problems[0].Column)
		}
	}
	checkOnlyProblem(t, applySettings(ProducerScope, makeSettings("linger.ms: 5", "acks: 1", "linger.ms: 6"), ProducerScope.NamesAndRules().Rules()),
		"linger.ms appears twice, first on line 1; keep one")
}

func TestSettingValuesAreValidatedAsInKafka(t *testing.T) {
	for _, c := range []struct {
		scope   SettingScope
		setting string
		want    string // expected error message; "" if the setting's value is valid
	}{
		{ProducerScope, "linger.ms: 5 ms", `linger.ms: "5 ms" is not a whole number; Kafka requires a plain number without a unit`},
		{ProducerScope, "linger.ms: 0.5", `linger.ms: "0.5" is not a whole number; Kafka requires a plain number without a unit`},
		{ProducerScope, "linger.ms: 1_000", `linger.ms: "1_000" has thousands separators; write 1000`},
		{ProducerScope, "linger.ms: ", `linger.ms: "" is not a whole number; Kafka requires a plain number without a unit`},
		{ProducerScope, "linger.ms: -1", "linger.ms: -1 is out of range; it must be at least 0"},
		{ProducerScope, "linger.ms: 9223372036854775807", ""},
		{ProducerScope, "linger.ms: 9223372036854775808", "linger.ms: 9223372036854775808 is out of range; it must be at least 0"},
		{ProducerScope, "batch.size: 2147483648", "batch.size: 2147483648 is out of range; it must be from 0 to 2147483647"},
		{ProducerScope, "batch.size: 0", ""},
		{ProducerScope, "max.in.flight.requests.per.connection: 0", "max.in.flight.requests.per.connection: 0 is out of range; it must be from 1 to 2147483647"},
		{ProducerScope, "acks: 2", `acks: "2" is not a valid value; use one of 0, 1, all, -1`},
		{ProducerScope, "enable.idempotence: yes", `enable.idempotence: "yes" is not a boolean; write true or false`},
		{ProducerScope, "enable.idempotence: TRUE", ""},
		{ProducerScope, "compression.type: brotli", `compression.type: "brotli" is not a valid value; use one of none, gzip, snappy, lz4, zstd`},
		{BrokerScope, "num.replica.fetchers: 0", "num.replica.fetchers: 0 is out of range; it must be from 1 to 1000"},
		{BrokerScope, "offsets.topic.replication.factor: 32768", "offsets.topic.replication.factor: 32768 is out of range; it must be from 1 to 32767"},
		{BrokerScope, "log.segment.bytes: 1048575", "log.segment.bytes: 1048575 is out of range; it must be from 1048576 to 2147483647"},
		{BrokerScope, "log.retention.ms: 0", "log.retention.ms: 0 is out of range; it must be at least 1, or -1 for no limit"},
		{BrokerScope, "log.retention.hours: -1", ""},
		{TopicScope, "retention.ms: -2", "retention.ms: -2 is out of range; it must be at least -1"},
		{TopicScope, "retention.ms: 0", ""},
		{TopicScope, "min.insync.replicas: 0", "min.insync.replicas: 0 is out of range; it must be from 1 to 2147483647"},
		{TopicScope, "unclean.leader.election.enable: 1", `unclean.leader.election.enable: "1" is not a boolean; write true or false`},
		{ConsumerScope, "max.poll.records: 0", "max.poll.records: 0 is out of range; it must be from 1 to 2147483647"},
		{ConsumerScope, "auto.offset.reset: by_duration:P7D", ""},
		{ConsumerScope, "auto.offset.reset: by_duration:PT1H30M0.5S", ""},
		{ConsumerScope, "auto.offset.reset: by_duration:1h", `auto.offset.reset: "1h" is not an ISO 8601 duration; write a value such as by_duration:PT1H or by_duration:P7D`},
		{ConsumerScope, "auto.offset.reset: by_duration:PT", `auto.offset.reset: "PT" is not an ISO 8601 duration; write a value such as by_duration:PT1H or by_duration:P7D`},
		{ConsumerScope, "auto.offset.reset: by_duration:PT0S", "auto.offset.reset: by_duration needs a duration above 0"},
		{ConsumerScope, "auto.offset.reset: Earliest", `auto.offset.reset: "Earliest" is not a valid value, because Kafka requires lower case; write earliest`},
		{ConsumerScope, "auto.offset.reset: first", `auto.offset.reset: "first" is not a valid value; use earliest, latest, none, or a duration such as by_duration:PT1H`},
		{ConsumerScope, "group.instance.id: ", "group.instance.id: it must not be empty; omit it for dynamic membership"},
	} {
		problems := applySettings(c.scope, makeSettings(c.setting), c.scope.NamesAndRules().Rules())
		checkOnlyProblem(t, problems, c.want)
		if name, _, _ := strings.Cut(c.setting, ":"); len(problems) == 1 && problems[0].Column != 5+len(name) {
			t.Errorf("%s: at column %d, want its value", c.setting, problems[0].Column)
		}
	}
}

func TestSettingValuesAreDecodedIntoConfigFields(t *testing.T) {
	broker, problems := DecodeBrokerConfig(makeSettings("min.insync.replicas: 2", "unclean.leader.election.enable: true", "log.flush.interval.messages: 7"))
	checkOnlyProblem(t, problems, "")
	if broker.OffsetsMinInsyncReplicas != 2 || !broker.OffsetsUncleanElection || broker.OffsetsFlushMessages != 7 {
		t.Error("__consumer_offsets does not take the cluster's min.insync.replicas, unclean election and flush interval")
	}
	broker, problems = DecodeBrokerConfig(makeSettings("log.flush.scheduler.interval.ms: 1000"))
	checkOnlyProblem(t, problems, "")
	if c := ClusterTopicDefaults(makeSettings("log.flush.scheduler.interval.ms: 1000")); c.FlushTime != time.Second || broker.OffsetsFlushTime != time.Second || broker.FlushCheckInterval != time.Second {
		t.Errorf("logs are not synced as often as the scheduler looks, where nothing else is said: %v, %v", c.FlushTime, broker.OffsetsFlushTime)
	}
	consumer, problems := DecodeConsumerConfig(Java, Eager, makeSettings("auto.offset.reset: by_duration:P1DT1M0.25S"), nil)
	checkOnlyProblem(t, problems, "")
	if want := 24*time.Hour + time.Minute + 250*time.Millisecond; consumer.ResetDuration != want || consumer.ResetEarliest {
		t.Errorf("by_duration:P1DT1M0.25S: %v, want %v", consumer.ResetDuration, want)
	}
	topic, problems := DecodeTopicConfig(DefaultTopicConfig(), makeSettings("retention.ms: -1", "retention.bytes: -1", "flush.messages: 1"))
	checkOnlyProblem(t, problems, "")
	if topic.RetentionTime != quantity.Forever || topic.RetentionBytes != quantity.Unbounded || topic.FlushMessages != 1 {
		t.Errorf("topic: %+v", topic)
	}
	producer, problems := DecodeProducerConfig(Java, makeSettings("batch.size: 0", "partitioner.availability.timeout.ms: 100",
		"linger.ms: 9223372036854775807", "delivery.timeout.ms: 2147483647", "request.timeout.ms: 0"), nil)
	checkOnlyProblem(t, problems, "")
	if producer.BatchSize != 1 || producer.AvailabilityTimeout != 100*time.Millisecond || producer.Linger != quantity.Forever {
		t.Errorf("producer: %+v", producer)
	}
	for _, c := range []struct {
		value string
		want  Acks
	}{{"0", AcksNone}, {"1", AcksLeader}, {"all", AcksAll}, {"-1", AcksAll}} {
		got, _ := DecodeProducerConfig(Java, makeSettings("acks: "+c.value), nil)
		if got.Acks != c.want || got.Idempotence != (c.want == AcksAll) {
			t.Errorf("acks %s: %v with idempotence %v", c.value, got.Acks, got.Idempotence)
		}
	}
}

// If a duration is set in several units, such as log.retention.ms and log.retention.hours, the
// smallest unit takes precedence regardless of order (KafkaConfig.scala).
func TestTopicDefaultsFollowSynonymPrecedence(t *testing.T) {
	const day = 24 * time.Hour
	for _, c := range []struct {
		settings []Setting
		want     func(*TopicConfig)
	}{
		{nil, func(*TopicConfig) {}},
		{makeSettings("log.retention.hours: 24"), func(c *TopicConfig) { c.RetentionTime = day }},
		{makeSettings("log.retention.minutes: 3", "log.retention.hours: 24"), func(c *TopicConfig) { c.RetentionTime = 3 * time.Minute }},
		{makeSettings("log.retention.hours: 24", "log.retention.ms: 5"), func(c *TopicConfig) { c.RetentionTime = 5 * time.Millisecond }},
		{makeSettings("log.retention.ms: -1", "log.retention.minutes: 3"), func(c *TopicConfig) { c.RetentionTime = quantity.Forever }},
		{makeSettings("log.roll.ms: 7", "log.roll.hours: 1"), func(c *TopicConfig) { c.SegmentTime = 7 * time.Millisecond }},
		{makeSettings("log.flush.interval.messages: 1", "min.insync.replicas: 2"), func(c *TopicConfig) { c.FlushMessages, c.MinInsyncReplicas = 1, 2 }},
		{makeSettings("log.segment.bytes: 2097152", "log.retention.bytes: 10"), func(c *TopicConfig) { c.SegmentBytes, c.RetentionBytes = 2*unit.MiB, 10 }},
		{makeSettings("min.insync.replicas: x", "log.segment.bytes: 1"), func(*TopicConfig) {}},
	} {
		want := DefaultTopicConfig()
		c.want(&want)
		if got := ClusterTopicDefaults(c.settings); got != want {
			t.Errorf("%v: %+v\nwant %+v", c.settings, got, want)
		}
	}
}

func TestConflictingBrokerSettingsAreRejected(t *testing.T) {
	for _, c := range []struct {
		settings []Setting
		want     string
	}{
		{makeSettings("replica.socket.timeout.ms: 400"), "replica.socket.timeout.ms (400ms) must be at least replica.fetch.wait.max.ms (500ms)"},
		{makeSettings("replica.lag.time.max.ms: 400"), "replica.lag.time.max.ms (400ms) must be at least replica.fetch.wait.max.ms (500ms)"},
		{makeSettings("replica.lag.time.max.ms: 400", "replica.fetch.wait.max.ms: 300"), ""},
		{makeSettings("group.consumer.session.timeout.ms: 10000"), "group.consumer.session.timeout.ms (10s) must be between group.consumer.min.session.timeout.ms (45s) and group.consumer.max.session.timeout.ms (1m0s), or the broker fails to start"},
		{makeSettings("group.consumer.min.session.timeout.ms: 4000", "group.consumer.session.timeout.ms: 5000"), "group.consumer.heartbeat.interval.ms (5s) must be less than group.consumer.session.timeout.ms (5s)"},
		{makeSettings("group.min.session.timeout.ms: 2000000"), "group.max.session.timeout.ms (30m0s) must be at least group.min.session.timeout.ms (33m20s)"},
		{makeSettings("broker.session.timeout.ms: 1500"), "broker.session.timeout.ms (1.5 s) is shorter than the heartbeat interval (2 s), so brokers would be fenced constantly; set it to several heartbeat intervals"},
		{makeSettings("broker.heartbeat.interval.ms: 10000"), "broker.session.timeout.ms (9 s) is shorter than the heartbeat interval (10 s), so brokers would be fenced constantly; set it to several heartbeat intervals"},
		{makeSettings("broker.session.timeout.ms: 2000"), ""},
	} {
		_, problems := DecodeBrokerConfig(c.settings)
		checkOnlyProblem(t, problems, c.want)
	}
}

func TestConflictingJavaProducerSettingsAreRejected(t *testing.T) {
	for _, c := range []struct {
		settings []Setting
		want     string
	}{
		{makeSettings("acks: 1"), ""},
		{makeSettings("acks: 1", "enable.idempotence: true"), "acks must be all when enable.idempotence is true"},
		{makeSettings("transactional.id: a"), ""},
		{makeSettings("transactional.id: a", "acks: 1"), "a producer with a transactional.id must be idempotent; set acks to all and enable.idempotence to true"},
		{makeSettings("retries: 0"), ""},
		{makeSettings("retries: 0", "enable.idempotence: true"), "retries must not be 0 when enable.idempotence is true"},
		{makeSettings("max.in.flight.requests.per.connection: 6"), "max.in.flight.requests.per.connection must be at most 5 with an idempotent producer; lower it, or set enable.idempotence to false"},
		// Six in-flight requests are an error even with acks=1, because ProducerConfig.java checks
		// their number before it disables idempotence.
		{makeSettings("max.in.flight.requests.per.connection: 6", "acks: 1"), "max.in.flight.requests.per.connection must be at most 5 with an idempotent producer; lower it, or set enable.idempotence to false"},
		{makeSettings("max.in.flight.requests.per.connection: 6", "enable.idempotence: false"), ""},
		{makeSettings("delivery.timeout.ms: 30004"), "delivery.timeout.ms (30.004s) must be at least linger.ms (5ms) + request.timeout.ms (30s)"},
		{makeSettings("delivery.timeout.ms: 30005"), ""},
		{makeSettings("request.timeout.ms: 200000"), ""},
		{makeSettings("buffer.memory: 16000"), "buffer.memory (16000) must be at least batch.size (16384), or the producer cannot send anything"},
	} {
		_, problems := DecodeProducerConfig(Java, c.settings, nil)
		checkOnlyProblem(t, problems, c.want)
	}
	c, _ := DecodeProducerConfig(Java, makeSettings("request.timeout.ms: 200000"), nil)
	if want := 200*time.Second + 5*time.Millisecond; c.DeliveryTimeout != want {
		t.Errorf("a default delivery timeout below linger + request timeout: %v, want %v", c.DeliveryTimeout, want)
	}
	c, _ = DecodeProducerConfig(Java, makeSettings("reconnect.backoff.ms: 2000", "retry.backoff.ms: 5000"), nil)
	if c.ReconnectBackoffMax != 2*time.Second || c.RetryBackoff != time.Second || c.MetadataMinAge != time.Second {
		t.Errorf("back-offs: %+v", c)
	}
	_, problems := DecodeProducerConfig(Java, nil, makeSettings("retry_backoff: 1 s", "metadata_min_age: 1 s"))
	checkOnlyProblem(t, problems, "client_options applies only to franz-go, but the client is java; put Kafka settings in config instead")
}

func TestDecodeFranzGoProducerConfig(t *testing.T) {
	for _, c := range []struct {
		settings, options []Setting
		want              string
	}{
		{makeSettings("acks: 1", "linger.ms: 1", "batch.size: 65536", "compression.type: none", "metadata.max.age.ms: 1000"), makeSettings("metadata_min_age: 100 ms"), ""},
		{makeSettings("acks: 1", "enable.idempotence: true"), nil, "acks must be all when enable.idempotence is true"},
		{makeSettings("buffer.memory: 1"), nil, "buffer.memory: franz-go limits its buffer mainly by record count; use client_options: {max_buffered_records: ..., max_buffered_bytes: ...}"},
		{makeSettings("max.block.ms: 1"), nil, "max.block.ms: franz-go blocks indefinitely when its buffer is full; remove it, or use client_options: {record_delivery_timeout: ...}"},
		{makeSettings("delivery.timeout.ms: 1"), nil, "delivery.timeout.ms: franz-go uses a different option; write client_options: {record_delivery_timeout: ...}"},
		{makeSettings("request.timeout.ms: 1"), nil, "request.timeout.ms: franz-go uses a different option; write client_options: {produce_request_timeout: ...}"},
		{makeSettings("retry.backoff.ms: 1"), nil, "retry.backoff.ms: franz-go uses one backoff for retries and reconnects; use client_options: {retry_backoff: ...}"},
		{makeSettings("batch.size: 511"), nil, "batch.size: 511 is out of range; it must be from 512 to 1073741824 in franz-go"},
		{makeSettings("linger.ms: 60001"), nil, "linger.ms: 60001 is out of range; it must be from 0 to 60000 in franz-go"},
		{makeSettings("max.in.flight.requests.per.connection: 2"), nil, "max.in.flight.requests.per.connection is always 5 in an idempotent franz-go producer; remove it, or set enable.idempotence to false"},
		{makeSettings("max.in.flight.requests.per.connection: 2", "acks: 1"), nil, ""},
		{nil, makeSettings("metadata_min_age: 9 ms"), "metadata_min_age: 9ms is out of range; it must be from 10ms to 596h31m23.647s"},
		{nil, makeSettings("metadata_min_age: 10 min"), "metadata.max.age.ms (5m0s) must be at least metadata_min_age (10m0s)"},
		{nil, makeSettings("max_buffered_records: 0"), "max_buffered_records: 0 is out of range; it must be at least 1"},
		{nil, makeSettings("max_buffered_byte: 1 MiB"), `unknown option "max_buffered_byte"; did you mean max_buffered_bytes?`},
		{nil, makeSettings("linger.ms: 1"), "linger.ms is a Kafka setting; move it to config"},
		{nil, makeSettings("retry_backoff: 1 s", "retry_backoff: 2 s"), "retry_backoff appears twice, first on line 1; keep one"},
	} {
		_, problems := DecodeProducerConfig(FranzGo, c.settings, c.options)
		checkOnlyProblem(t, problems, c.want)
	}
	c, problems := DecodeProducerConfig(FranzGo, makeSettings("acks: 0"), makeSettings("produce_request_timeout: 30 s",
		"record_delivery_timeout: 2 min", "retry_backoff: 10 s", "max_buffered_records: 7", "max_buffered_bytes: 1 MiB"))
	checkOnlyProblem(t, problems, "")
	want := DefaultProducerConfig(FranzGo)
	want.Acks, want.Idempotence, want.MaxInFlight = AcksNone, false, 1
	want.RequestTimeout, want.DeliveryTimeout, want.BufferRecords, want.BufferMemory = 30*time.Second, 2*time.Minute, 7, int64(unit.MiB)
	want.RetryBackoff, want.RetryBackoffMax, want.ReconnectBackoff, want.ReconnectBackoffMax = 10*time.Second, 10*time.Second, 10*time.Second, 10*time.Second
	if c != want {
		t.Errorf("options: %+v\nwant %+v", c, want)
	}
}

func TestDecodeConsumerConfig(t *testing.T) {
	for _, c := range []struct {
		client            ClientLibrary
		protocol          RebalanceProtocol
		settings, options []Setting
		want              string
	}{
		{Java, Eager, makeSettings("session.timeout.ms: 10000"), nil, ""},
		{Java, Eager, makeSettings("session.timeout.ms: 3000"), nil, "heartbeat.interval.ms (3s) must be less than session.timeout.ms (3s)"},
		{FranzGo, Cooperative, makeSettings("session.timeout.ms: 3000"), nil, ""},
		{FranzGo, Cooperative, makeSettings("heartbeat.interval.ms: 50000"), nil, "heartbeat.interval.ms (50s) must be at most session.timeout.ms (45s)"},
		{Java, ConsumerProtocol, makeSettings("session.timeout.ms: 10000"), nil, "session.timeout.ms cannot be set with the consumer protocol, because the broker controls it; remove it"},
		{Java, ConsumerProtocol, makeSettings("partition.assignment.strategy: x"), nil, "partition.assignment.strategy cannot be set with the consumer protocol, because the broker controls it; remove it"},
		{Java, ConsumerProtocol, makeSettings("group.remote.assignor: sticky"), nil, `group.remote.assignor: "sticky" is not a server-side assignor; use uniform or range`},
		{Java, Cooperative, makeSettings("group.remote.assignor: range"), nil, "group.remote.assignor: it applies only to the consumer protocol; set protocol: consumer, or use partition.assignment.strategy"},
		{FranzGo, Eager, makeSettings("max.poll.interval.ms: 1"), nil, "max.poll.interval.ms: franz-go has no poll interval, and keeps sending heartbeats however long processing takes; remove it"},
		{FranzGo, Eager, makeSettings("fetch.max.wait.ms: 9"), nil, "fetch.max.wait.ms: 9 is out of range; it must be from 10 to 2147483647 in franz-go"},
		{FranzGo, Eager, nil, makeSettings("max_buffered_records: 5"), "max_buffered_records is a producer option and does not apply to consumers; remove it"},
		{FranzGo, Eager, nil, makeSettings("metadata_min_age: 10 min"), "metadata.max.age.ms (5m0s) must be at least metadata_min_age (10m0s)"},
		{Java, Eager, makeSettings("partition.assignment.strategy: cooperative-sticky"), nil, "partition.assignment.strategy: cooperative-sticky selects cooperative rebalancing, but the group has protocol: eager; use range, roundrobin or sticky, or set protocol: cooperative"},
		{Java, Cooperative, makeSettings("partition.assignment.strategy: range, cooperative-sticky"), nil, "partition.assignment.strategy: range, cooperative-sticky selects eager rebalancing, but the group has protocol: cooperative; use only cooperative-sticky, or set protocol: eager"},
		{Java, Eager, makeSettings("partition.assignment.strategy: roundrobin"), nil, ""},
		{Java, Eager, makeSettings("partition.assignment.strategy: com.acme.Mine"), nil, `partition.assignment.strategy: "com.acme.Mine" is not an assignor; use range, roundrobin, sticky or cooperative-sticky`},
	} {
		_, problems := DecodeConsumerConfig(c.client, c.protocol, c.settings, c.options)
		checkOnlyProblem(t, problems, c.want)
	}
	c, problems := DecodeConsumerConfig(Java, Eager, makeSettings("max.poll.interval.ms: 60000", "auto.offset.reset: none",
		"group.instance.id: a", "partition.assignment.strategy: org.apache.kafka.clients.consumer.StickyAssignor"), nil)
	checkOnlyProblem(t, problems, "")
	if c.RebalanceTimeout != time.Minute || !c.ResetNone || c.ResetEarliest || !c.StaticMembership || c.Assignor != StickyAssignor {
		t.Errorf("java: %+v", c)
	}
	c, problems = DecodeConsumerConfig(FranzGo, Cooperative, makeSettings("auto.offset.reset: latest", "max.poll.records: 9", "fetch.max.bytes: 1000"),
		makeSettings("metadata_min_age: 100 ms", "retry_backoff: 100 ms"))
	checkOnlyProblem(t, problems, "")
	if c.ResetEarliest || c.MaxPollRecords != 9 || c.PartitionFetchMax != 1000 || c.MetadataMinAge != 100*time.Millisecond ||
		c.RetryBackoff != 100*time.Millisecond || c.RetryBackoffMax != 5*time.Second || c.RebalanceTimeout != time.Minute {
		t.Errorf("franz-go: %+v", c)
	}
	if got := DefaultConsumerConfig(Java, ConsumerProtocol); got.HeartbeatInterval != 5*time.Second || got.SessionTimeout != 45*time.Second {
		t.Errorf("consumer protocol: %+v", got)
	}
}

func TestSessionTimeoutMustBeWithinBrokerLimits(t *testing.T) {
	broker := DefaultBrokerConfig()
	for _, c := range []struct {
		protocol       RebalanceProtocol
		sessionTimeout time.Duration
		settings       []Setting
		want           string
	}{
		{Eager, 6 * time.Second, makeSettings("session.timeout.ms: 6000"), ""},
		{Eager, 5 * time.Second, makeSettings("session.timeout.ms: 5000"), "session.timeout.ms (5s) must be between the cluster's group.min.session.timeout.ms (6s) and group.max.session.timeout.ms (30m0s)"},
		{Cooperative, 31 * time.Minute, nil, "session.timeout.ms (31m0s) must be between the cluster's group.min.session.timeout.ms (6s) and group.max.session.timeout.ms (30m0s)"},
		{ConsumerProtocol, 5 * time.Second, nil, ""},
	} {
		checkOnlyProblem(t, CheckSessionTimeout(broker, c.protocol, ConsumerConfig{SessionTimeout: c.sessionTimeout}, c.settings), c.want)
	}
}

func TestApplyTopicSetting(t *testing.T) {
	c := DefaultTopicConfig()
	if err := ApplyTopicSetting(&c, "min.insync.replicas", "2"); err != nil || c.MinInsyncReplicas != 2 {
		t.Errorf("min.insync.replicas: %v, %d", err, c.MinInsyncReplicas)
	}
	before := c
	for _, bad := range [][3]string{
		{"min.insync.replicas", "0", "scenarios: min.insync.replicas: 0 is out of range; it must be from 1 to 2147483647"},
		{"preallocate", "true", "scenarios: preallocate is a Kafka setting that is not modelled; remove it"},
		{"acks", "1", "scenarios: acks is a producer setting; move it to a producer's config"},
	} {
		if err := ApplyTopicSetting(&c, bad[0], bad[1]); err == nil || err.Error() != bad[2] || c != before {
			t.Errorf("%s: %s: %v, want %s", bad[0], bad[1], err, bad[2])
		}
	}
}

// TestDecodingNeverPanics decodes random combinations of settings.
func TestDecodingNeverPanics(t *testing.T) {
	random := rng.New(1, "kafkaconfig", "combinations")
	values := []string{"0", "1", "2", "100", "10000", "2147483647", "9223372036854775807", "-1", "true", "false", "all", "range", "none", ""}
	options := []string{"metadata_min_age", "produce_request_timeout", "record_delivery_timeout", "retry_backoff", "max_buffered_records", "max_buffered_bytes", "x"}
	optionValues := []string{"0", "1 s", "1 h", "20 ms", "1 MiB", "7", ""}
	pick := func(from []string) string { return from[random.IntN(len(from))] }
	for range effort.ByTestMode(400, 1000, 100_000) {
		scope := SettingScope(1 + random.IntN(4))
		rules := scope.NamesAndRules().Rules()
		var settings, extra []Setting
		for range random.IntN(6) {
			settings = append(settings, Setting{Name: rules[random.IntN(len(rules))].Name, Value: pick(values)})
			extra = append(extra, Setting{Name: pick(options), Value: pick(optionValues)})
		}
		client, protocol := ClientLibrary(1+random.IntN(2)), RebalanceProtocol(1+random.IntN(3))
		DecodeBrokerConfig(settings)
		ClusterTopicDefaults(settings)
		DecodeTopicConfig(DefaultTopicConfig(), settings)
		DecodeProducerConfig(client, settings, extra)
		DecodeConsumerConfig(client, protocol, settings, extra)
	}
}

func TestNonJavaClientSettingErrorsNameTheKafkaEquivalent(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		scope      SettingScope
		name, want string
	}{
		{ProducerScope, "request.required.acks", "librdkafka's request.required.acks is called acks in the Java client; to simulate librdkafka, set client: librdkafka"},
		{ProducerScope, "queue.buffering.max.kbytes", "librdkafka's queue.buffering.max.kbytes is called buffer.memory in the Java client, in bytes; to simulate librdkafka, set client: librdkafka"},
		{ProducerScope, "queue.buffering.max.messages", "librdkafka's queue.buffering.max.messages has no equivalent in the Java client, which limits its buffer in bytes with buffer.memory; to simulate librdkafka, set client: librdkafka"},
		{ProducerScope, "max_block_ms", "kafka-python's max_block_ms is called max.block.ms in the Java client"},
		{ConsumerScope, "Consumer.Fetch.Min", "Sarama's Consumer.Fetch.Min is called fetch.min.bytes in the Java client"},
	} {
		checkOnlyProblem(t, applySettings(c.scope, makeSettings(c.name+": 1"), c.scope.NamesAndRules().Rules()), c.want)
		for _, a := range settingAliases(c.scope) {
			if a.kafkaName != "" && !c.scope.DefinesSetting(a.kafkaName) {
				t.Errorf("%s of %s is said to be %s, which Kafka does not have", a.name, a.clientLibrary, a.kafkaName)
			}
		}
	}
}
