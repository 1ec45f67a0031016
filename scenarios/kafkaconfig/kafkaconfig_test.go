package kafkaconfig

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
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
		settings[i] = Setting{
			Name: name, Value: value, Line: i + 1, Column: 3, ValueLine: i + 1, ValueColumn: 5 + len(name),
		}
	}
	return settings
}

// Values of the parameter isRejected of checkProblems.
const accepted, rejected = false, true

// checkProblems checks that rejected settings have exactly one problem, which it compares with the golden
// message of a case, and that other settings have none.
func checkProblems(t *testing.T, messages *golden.Messages, name string, problems []diag.Problem, isRejected bool) {
	t.Helper()
	switch {
	case !isRejected:
		checkNoProblems(t, problems)
	case len(problems) != 1:
		t.Errorf("%s: got %q, want one problem", name, problems)
	default:
		messages.Check(t, name, problems[0].Message)
	}
}

func checkNoProblems(t *testing.T, problems []diag.Problem) {
	t.Helper()
	if len(problems) > 0 {
		t.Errorf("unexpected problems: %q", problems)
	}
}

// describeSettings returns settings as the name of a case.
func describeSettings(lists ...[]Setting) string {
	var lines []string
	for _, s := range slices.Concat(lists...) {
		lines = append(lines, s.Name+": "+s.Value)
	}
	return strings.Join(lines, ", ")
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
			written = append(written,
				makeSettings("log.retention.hours: 168", "log.retention.bytes: -1", "log.segment.bytes: 1073741824",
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
		checkNoProblems(t, problems)
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s defaults written out: %+v\nwant %+v", scope, got, want)
		}
	}
}

// If a config field is zero in the default config, it probably lacks a setting rule and is never
// decoded. The test exempts the fields whose default in Kafka really is zero.
func TestEveryConfigFieldHasADefault(t *testing.T) {
	zero := map[string]bool{
		"BrokerConfig.OffsetsUncleanElection": true,
		"TopicConfig.UncleanElection":         true,
		"ProducerConfig.RequestOverhead":      true,
		"ConsumerConfig.ResetEarliest":        true,
		"ConsumerConfig.ResetNone":            true,
		"ConsumerConfig.StaticMembership":     true,
		"ConsumerConfig.ResetDuration":        true,
		"ConsumerConfig.ResetRewind":          true,
		"ConsumerConfig.ReadCommitted":        true,
		"ConsumerConfig.StaysOnClose":         true,
		"ConsumerConfig.TaskDelay":            true,
		"ProducerConfig.Transactional":        true,
		"BrokerConfig.RackAwareSelector":      true,
		"ConsumerConfig.Rack":                 true,
		"ProducerConfig.Quota":                true,
		"ConsumerConfig.Quota":                true,
		"ConsumerConfig.Streams":              true,
		"ConsumerConfig.Share":                true,
		"ProducerConfig.Librdkafka":           true,
		"ConsumerConfig.Librdkafka":           true,
		"ProducerConfig.Library":              true,
		"ConsumerConfig.Library":              true,
		"BrokerConfig.ReplicationTLS":         true,
		"ProducerConfig.TLS":                  true,
		"ConsumerConfig.TLS":                  true,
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
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		scope   SettingScope
		setting string
	}{
		{BrokerScope, "background.threads: 2"},
		{BrokerScope, "num.replica.fetcher: 2"},
		{BrokerScope, "linger.ms: 2"},
		{BrokerScope, "retention.ms: 2"},
		{BrokerScope, "leader.imbalance.per.broker.percentage: 10"},
		{BrokerScope, "log.flush.offset.checkpoint.interval.ms: 1000"},
		{BrokerScope, "producer.id.expiration.ms: 1000"},
		{BrokerScope, "group.streams.assignment.interval.ms: 5"},
		{TopicScope, "preallocate: true"},
		{TopicScope, "linger.ms: 5"},
		{TopicScope, "session.timeout.ms: 5"},
		{TopicScope, "num.io.threads: 5"},
		{TopicScope, "log.retention.hours: 5"},
		{TopicScope, "min.insync.replica: 2"},
		{ProducerScope, "key.serializer: X"},
		{ProducerScope, "ack: all"},
		{ProducerScope, "min.insync.replicas: 2"},
		{ProducerScope, "partitioner.class: X"},
		{BrokerScope, "producer_byte_rate: 1048576"},
		{ProducerScope, "transaction.two.phase.commit.enable: true"},
		{ConsumerScope, "check.crcs: false"},
		{ConsumerScope, "acks: all"},
	} {
		problems := applySettings(c.scope, makeSettings(c.setting), c.scope.NamesAndRules().Rules())
		checkProblems(t, messages, c.scope.String()+" "+c.setting, problems, rejected)
		if len(problems) == 1 && (problems[0].Line != 1 || problems[0].Column != 3) {
			t.Errorf("%s: at %d:%d, want its name at 1:3", c.setting, problems[0].Line, problems[0].Column)
		}
	}
	twice := makeSettings("linger.ms: 5", "acks: 1", "linger.ms: 6")
	problems := applySettings(ProducerScope, twice, ProducerScope.NamesAndRules().Rules())
	checkProblems(t, messages, describeSettings(twice), problems, rejected)
}

func TestSettingValuesAreValidatedAsInKafka(t *testing.T) {
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		scope      SettingScope
		setting    string
		isRejected bool
	}{
		{ProducerScope, "linger.ms: 5 ms", rejected},
		{ProducerScope, "linger.ms: 0.5", rejected},
		{ProducerScope, "linger.ms: 1_000", rejected},
		{ProducerScope, "linger.ms: ", rejected},
		{ProducerScope, "linger.ms: -1", rejected},
		{ProducerScope, "linger.ms: 9223372036854775807", accepted},
		{ProducerScope, "linger.ms: 9223372036854775808", rejected},
		{ProducerScope, "batch.size: 2147483648", rejected},
		{ProducerScope, "batch.size: 0", accepted},
		{ProducerScope, "max.in.flight.requests.per.connection: 0", rejected},
		{ProducerScope, "acks: 2", rejected},
		{ProducerScope, "enable.idempotence: yes", rejected},
		{ProducerScope, "enable.idempotence: TRUE", accepted},
		{ProducerScope, "compression.type: brotli", rejected},
		{BrokerScope, "num.replica.fetchers: 0", rejected},
		{BrokerScope, "offsets.topic.replication.factor: 32768", rejected},
		{BrokerScope, "log.segment.bytes: 1048575", rejected},
		{BrokerScope, "log.retention.ms: 0", rejected},
		{BrokerScope, "log.retention.hours: -1", accepted},
		{TopicScope, "retention.ms: -2", rejected},
		{TopicScope, "retention.ms: 0", accepted},
		{TopicScope, "min.insync.replicas: 0", rejected},
		{TopicScope, "unclean.leader.election.enable: 1", rejected},
		{ConsumerScope, "max.poll.records: 0", rejected},
		{ConsumerScope, "auto.offset.reset: by_duration:P7D", accepted},
		{ConsumerScope, "auto.offset.reset: by_duration:PT1H30M0.5S", accepted},
		{ConsumerScope, "auto.offset.reset: by_duration:1h", rejected},
		{ConsumerScope, "auto.offset.reset: by_duration:PT", rejected},
		{ConsumerScope, "auto.offset.reset: by_duration:PT0S", rejected},
		{ConsumerScope, "auto.offset.reset: Earliest", rejected},
		{ConsumerScope, "auto.offset.reset: first", rejected},
		{ConsumerScope, "group.instance.id: ", rejected},
	} {
		problems := applySettings(c.scope, makeSettings(c.setting), c.scope.NamesAndRules().Rules())
		checkProblems(t, messages, c.setting, problems, c.isRejected)
		if name, _, _ := strings.Cut(c.setting, ":"); len(problems) == 1 && problems[0].Column != 5+len(name) {
			t.Errorf("%s: at column %d, want its value", c.setting, problems[0].Column)
		}
	}
}

func TestSettingValuesAreDecodedIntoConfigFields(t *testing.T) {
	broker, problems := DecodeBrokerConfig(makeSettings("min.insync.replicas: 2",
		"unclean.leader.election.enable: true", "log.flush.interval.messages: 7"))
	checkNoProblems(t, problems)
	if broker.OffsetsMinInsyncReplicas != 2 || !broker.OffsetsUncleanElection || broker.OffsetsFlushMessages != 7 {
		t.Error(
			"__consumer_offsets does not take the cluster's min.insync.replicas, unclean election and flush interval",
		)
	}
	broker, problems = DecodeBrokerConfig(makeSettings("log.flush.scheduler.interval.ms: 1000"))
	checkNoProblems(t, problems)
	if c := ClusterTopicDefaults(makeSettings("log.flush.scheduler.interval.ms: 1000")); c.FlushTime != time.Second ||
		broker.OffsetsFlushTime != time.Second || broker.FlushCheckInterval != time.Second {
		t.Errorf("logs are not synced as often as the scheduler looks, where nothing else is said: %v, %v",
			c.FlushTime, broker.OffsetsFlushTime)
	}
	consumer, problems := DecodeConsumerConfig(Java, Eager, makeSettings("auto.offset.reset: by_duration:P1DT1M0.25S"),
		nil)
	checkNoProblems(t, problems)
	if want := 24*time.Hour + time.Minute + 250*time.Millisecond; consumer.ResetDuration != want ||
		consumer.ResetEarliest {
		t.Errorf("by_duration:P1DT1M0.25S: %v, want %v", consumer.ResetDuration, want)
	}
	topic, problems := DecodeTopicConfig(DefaultTopicConfig(),
		makeSettings("retention.ms: -1", "retention.bytes: -1", "flush.messages: 1"))
	checkNoProblems(t, problems)
	if topic.RetentionTime != quantity.Forever || topic.RetentionBytes != quantity.Unbounded ||
		topic.FlushMessages != 1 {
		t.Errorf("topic: %+v", topic)
	}
	producer, problems := DecodeProducerConfig(Java,
		makeSettings("batch.size: 0", "partitioner.availability.timeout.ms: 100",
			"linger.ms: 9223372036854775807", "delivery.timeout.ms: 2147483647", "request.timeout.ms: 0"), nil)
	checkNoProblems(t, problems)
	if producer.BatchSize != 1 || producer.AvailabilityTimeout != 100*time.Millisecond ||
		producer.Linger != quantity.Forever {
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
		{
			makeSettings("log.retention.minutes: 3", "log.retention.hours: 24"),
			func(c *TopicConfig) { c.RetentionTime = 3 * time.Minute },
		},
		{
			makeSettings("log.retention.hours: 24", "log.retention.ms: 5"),
			func(c *TopicConfig) { c.RetentionTime = 5 * time.Millisecond },
		},
		{
			makeSettings("log.retention.ms: -1", "log.retention.minutes: 3"),
			func(c *TopicConfig) { c.RetentionTime = quantity.Forever },
		},
		{
			makeSettings("log.roll.ms: 7", "log.roll.hours: 1"),
			func(c *TopicConfig) { c.SegmentTime = 7 * time.Millisecond },
		},
		{makeSettings("log.flush.interval.messages: 1", "min.insync.replicas: 2"), func(c *TopicConfig) {
			c.FlushMessages = 1
			c.MinInsyncReplicas = 2
		}},
		{makeSettings("log.segment.bytes: 2097152", "log.retention.bytes: 10"), func(c *TopicConfig) {
			c.SegmentBytes = 2 * unit.MiB
			c.RetentionBytes = 10
		}},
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
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		settings   []Setting
		isRejected bool
	}{
		{makeSettings("replica.socket.timeout.ms: 400"), rejected},
		{makeSettings("replica.lag.time.max.ms: 400"), rejected},
		{makeSettings("replica.lag.time.max.ms: 400", "replica.fetch.wait.max.ms: 300"), accepted},
		{makeSettings("group.consumer.session.timeout.ms: 10000"), rejected},
		{
			makeSettings("group.consumer.min.session.timeout.ms: 4000", "group.consumer.session.timeout.ms: 5000"),
			rejected,
		},
		{makeSettings("group.min.session.timeout.ms: 2000000"), rejected},
		{makeSettings("broker.session.timeout.ms: 1500"), rejected},
		{makeSettings("broker.heartbeat.interval.ms: 10000"), rejected},
		{makeSettings("broker.session.timeout.ms: 2000"), accepted},
	} {
		_, problems := DecodeBrokerConfig(c.settings)
		checkProblems(t, messages, describeSettings(c.settings), problems, c.isRejected)
	}
}

func TestConflictingJavaProducerSettingsAreRejected(t *testing.T) {
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		settings   []Setting
		isRejected bool
	}{
		{makeSettings("acks: 1"), accepted},
		{makeSettings("acks: 1", "enable.idempotence: true"), rejected},
		{makeSettings("transactional.id: a"), accepted},
		{makeSettings("transactional.id: a", "acks: 1"), rejected},
		{makeSettings("retries: 0"), accepted},
		{makeSettings("retries: 0", "enable.idempotence: true"), rejected},
		{makeSettings("max.in.flight.requests.per.connection: 6"), rejected},
		// Six in-flight requests are an error even with acks=1, because ProducerConfig.java checks
		// their number before it disables idempotence.
		{makeSettings("max.in.flight.requests.per.connection: 6", "acks: 1"), rejected},
		{makeSettings("max.in.flight.requests.per.connection: 6", "enable.idempotence: false"), accepted},
		{makeSettings("delivery.timeout.ms: 30004"), rejected},
		{makeSettings("delivery.timeout.ms: 30005"), accepted},
		{makeSettings("request.timeout.ms: 200000"), accepted},
		{makeSettings("buffer.memory: 16000"), rejected},
	} {
		_, problems := DecodeProducerConfig(Java, c.settings, nil)
		checkProblems(t, messages, describeSettings(c.settings), problems, c.isRejected)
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
	checkProblems(t, messages, "client_options", problems, rejected)
}

func TestDecodeFranzGoProducerConfig(t *testing.T) {
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		settings, options []Setting
		isRejected        bool
	}{
		{
			makeSettings("acks: 1", "linger.ms: 1", "batch.size: 65536", "compression.type: none",
				"metadata.max.age.ms: 1000"),
			makeSettings("metadata_min_age: 100 ms"),
			accepted,
		},
		{makeSettings("acks: 1", "enable.idempotence: true"), nil, rejected},
		{makeSettings("buffer.memory: 1"), nil, rejected},
		{makeSettings("max.block.ms: 1"), nil, rejected},
		{makeSettings("delivery.timeout.ms: 1"), nil, rejected},
		{makeSettings("request.timeout.ms: 1"), nil, rejected},
		{makeSettings("retry.backoff.ms: 1"), nil, rejected},
		{makeSettings("batch.size: 511"), nil, rejected},
		{makeSettings("linger.ms: 60001"), nil, rejected},
		{makeSettings("max.in.flight.requests.per.connection: 2"), nil, rejected},
		{makeSettings("max.in.flight.requests.per.connection: 2", "acks: 1"), nil, accepted},
		{nil, makeSettings("metadata_min_age: 9 ms"), rejected},
		{nil, makeSettings("metadata_min_age: 10 min"), rejected},
		{nil, makeSettings("max_buffered_records: 0"), rejected},
		{nil, makeSettings("max_buffered_byte: 1 MiB"), rejected},
		{nil, makeSettings("linger.ms: 1"), rejected},
		{nil, makeSettings("retry_backoff: 1 s", "retry_backoff: 2 s"), rejected},
	} {
		_, problems := DecodeProducerConfig(FranzGo, c.settings, c.options)
		checkProblems(t, messages, describeSettings(c.settings, c.options), problems, c.isRejected)
	}
	c, problems := DecodeProducerConfig(FranzGo, makeSettings("acks: 0"), makeSettings("produce_request_timeout: 30 s",
		"record_delivery_timeout: 2 min", "retry_backoff: 10 s", "max_buffered_records: 7",
		"max_buffered_bytes: 1 MiB"))
	checkNoProblems(t, problems)
	want := DefaultProducerConfig(FranzGo)
	want.Acks = AcksNone
	want.Idempotence = false
	want.MaxInFlight = 1
	want.RequestTimeout = 30 * time.Second
	want.DeliveryTimeout = 2 * time.Minute
	want.BufferRecords = 7
	want.BufferMemory = int64(unit.MiB)
	want.RetryBackoff = 10 * time.Second
	want.RetryBackoffMax = 10 * time.Second
	want.ReconnectBackoff = 10 * time.Second
	want.ReconnectBackoffMax = 10 * time.Second
	if c != want {
		t.Errorf("options: %+v\nwant %+v", c, want)
	}
}

func TestDecodeConsumerConfig(t *testing.T) {
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		client            ClientLibrary
		protocol          RebalanceProtocol
		settings, options []Setting
		isRejected        bool
	}{
		{Java, Eager, makeSettings("session.timeout.ms: 10000"), nil, accepted},
		{Java, Eager, makeSettings("session.timeout.ms: 3000"), nil, rejected},
		{FranzGo, Cooperative, makeSettings("session.timeout.ms: 3000"), nil, accepted},
		{FranzGo, Cooperative, makeSettings("heartbeat.interval.ms: 50000"), nil, rejected},
		{Java, ConsumerProtocol, makeSettings("session.timeout.ms: 10000"), nil, rejected},
		{Java, ConsumerProtocol, makeSettings("partition.assignment.strategy: x"), nil, rejected},
		{Java, ConsumerProtocol, makeSettings("group.remote.assignor: sticky"), nil, rejected},
		{Java, Cooperative, makeSettings("group.remote.assignor: range"), nil, rejected},
		{FranzGo, Eager, makeSettings("max.poll.interval.ms: 1"), nil, rejected},
		{FranzGo, Eager, makeSettings("fetch.max.wait.ms: 9"), nil, rejected},
		{FranzGo, Eager, nil, makeSettings("max_buffered_records: 5"), rejected},
		{FranzGo, Eager, nil, makeSettings("metadata_min_age: 10 min"), rejected},
		{Java, Eager, makeSettings("partition.assignment.strategy: cooperative-sticky"), nil, rejected},
		{Java, Cooperative, makeSettings("partition.assignment.strategy: range, cooperative-sticky"), nil, rejected},
		{Java, Eager, makeSettings("partition.assignment.strategy: roundrobin"), nil, accepted},
		{Java, Eager, makeSettings("partition.assignment.strategy: com.acme.Mine"), nil, rejected},
	} {
		_, problems := DecodeConsumerConfig(c.client, c.protocol, c.settings, c.options)
		checkProblems(t, messages, describeSettings(c.settings, c.options), problems, c.isRejected)
	}
	c, problems := DecodeConsumerConfig(Java, Eager,
		makeSettings("max.poll.interval.ms: 60000", "auto.offset.reset: none",
			"group.instance.id: a", "partition.assignment.strategy: org.apache.kafka.clients.consumer.StickyAssignor"),
		nil)
	checkNoProblems(t, problems)
	if c.RebalanceTimeout != time.Minute || !c.ResetNone || c.ResetEarliest || !c.StaticMembership ||
		c.Assignor != StickyAssignor {
		t.Errorf("java: %+v", c)
	}
	c, problems = DecodeConsumerConfig(FranzGo, Cooperative,
		makeSettings("auto.offset.reset: latest", "max.poll.records: 9", "fetch.max.bytes: 1000"),
		makeSettings("metadata_min_age: 100 ms", "retry_backoff: 100 ms"))
	checkNoProblems(t, problems)
	if c.ResetEarliest || c.MaxPollRecords != 9 || c.PartitionFetchMax != 1000 ||
		c.MetadataMinAge != 100*time.Millisecond ||
		c.RetryBackoff != 100*time.Millisecond || c.RetryBackoffMax != 5*time.Second ||
		c.RebalanceTimeout != time.Minute {
		t.Errorf("franz-go: %+v", c)
	}
	got := DefaultConsumerConfig(Java, ConsumerProtocol)
	if got.HeartbeatInterval != 5*time.Second || got.SessionTimeout != 45*time.Second {
		t.Errorf("consumer protocol: %+v", got)
	}
}

func TestSessionTimeoutMustBeWithinBrokerLimits(t *testing.T) {
	messages := golden.NewMessages(t)
	broker := DefaultBrokerConfig()
	for _, c := range []struct {
		protocol       RebalanceProtocol
		sessionTimeout time.Duration
		settings       []Setting
		isRejected     bool
	}{
		{Eager, 6 * time.Second, makeSettings("session.timeout.ms: 6000"), accepted},
		{Eager, 5 * time.Second, makeSettings("session.timeout.ms: 5000"), rejected},
		{Cooperative, 31 * time.Minute, nil, rejected},
		{ConsumerProtocol, 5 * time.Second, nil, accepted},
	} {
		problems := CheckSessionTimeout(broker, c.protocol, ConsumerConfig{SessionTimeout: c.sessionTimeout},
			c.settings)
		checkProblems(t, messages, c.sessionTimeout.String(), problems, c.isRejected)
	}
}

func TestApplyTopicSetting(t *testing.T) {
	messages := golden.NewMessages(t)
	c := DefaultTopicConfig()
	if err := ApplyTopicSetting(&c, "min.insync.replicas", "2"); err != nil || c.MinInsyncReplicas != 2 {
		t.Errorf("min.insync.replicas: %v, %d", err, c.MinInsyncReplicas)
	}
	before := c
	for _, bad := range [][2]string{
		{"min.insync.replicas", "0"},
		{"preallocate", "true"},
		{"acks", "1"},
	} {
		if err := ApplyTopicSetting(&c, bad[0], bad[1]); err == nil || c != before {
			t.Errorf("%s: %s is applied, with the error %v", bad[0], bad[1], err)
		} else {
			messages.Check(t, bad[0], err.Error())
		}
	}
}

// TestDecodingNeverPanics decodes random combinations of settings.
func TestDecodingNeverPanics(t *testing.T) {
	random := rng.New(1, "kafkaconfig", "combinations")
	values := []string{
		"0", "1", "2", "100", "10000", "2147483647", "9223372036854775807", "-1", "true", "false", "all", "range",
		"none", "",
	}
	options := []string{
		"metadata_min_age", "produce_request_timeout", "record_delivery_timeout", "retry_backoff",
		"max_buffered_records", "max_buffered_bytes", "x",
	}
	optionValues := []string{"0", "1 s", "1 h", "20 ms", "1 MiB", "7", ""}
	pick := func(from []string) string { return from[random.IntN(len(from))] }
	for range effort.Size(1000, 10_000) {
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
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		scope SettingScope
		name  string
	}{
		{ProducerScope, "request.required.acks"},
		{ProducerScope, "queue.buffering.max.kbytes"},
		{ProducerScope, "queue.buffering.max.messages"},
		{ProducerScope, "max_block_ms"},
		{ConsumerScope, "Consumer.Fetch.Min"},
	} {
		problems := applySettings(c.scope, makeSettings(c.name+": 1"), c.scope.NamesAndRules().Rules())
		checkProblems(t, messages, c.name, problems, rejected)
		for _, a := range settingAliases(c.scope) {
			if a.kafkaName != "" && !c.scope.DefinesSetting(a.kafkaName) {
				t.Errorf("%s of %s is said to be %s, which Kafka does not have", a.name, a.clientLibrary, a.kafkaName)
			}
		}
	}
}
