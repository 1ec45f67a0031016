package kafkaconfig

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// The defaults and ranges in this file come from CONFIGURATION.md of librdkafka 2.15.0, and the
// checks from rd_kafka_conf_finalize and rd_kafka_topic_conf_finalize in src/rdkafka_conf.c.

// LibrdkafkaProducerConfig holds the producer settings that only librdkafka has. It is zero for
// other clients.
type LibrdkafkaProducerConfig struct {
	BatchRecords  int           // batch.num.messages
	SocketTimeout time.Duration // socket.timeout.ms
	StickyLinger  time.Duration // sticky.partitioning.linger.ms
	KeyHash       KeyHash       // partitioner
}

// KeyHash is the hash function that maps a record's key to its partition.
type KeyHash uint8

// Hash functions for keys.
const (
	Murmur2 KeyHash = iota // the Java client and franz-go
	CRC32
	FNV1a
	NoKeyHash // keys are ignored, and their records are spread like those without one
)

// LibrdkafkaConsumerConfig holds the consumer settings that only librdkafka has. It is zero for
// other clients.
type LibrdkafkaConsumerConfig struct {
	AutoOffsetStore   bool          // enable.auto.offset.store
	QueueRecords      int64         // queued.min.messages
	QueueBytes        int64         // queued.max.messages.kbytes, in bytes
	QueueBackoff      time.Duration // fetch.queue.backoff.ms
	FetchErrorBackoff time.Duration // fetch.error.backoff.ms
}

// Upper limits that several of librdkafka's settings share, in milliseconds.
const (
	fiveMinutesMillis    = 300_000
	fifteenMinutesMillis = 900_000
	hourMillis           = 3_600_000
	dayMillis            = 86_400_000
)

// earlierLibrdkafkaDefaults lists the defaults of earlier producers and consumers, from the release notes.
var earlierLibrdkafkaDefaults = [2][]earlierDefaults{
	{
		{before: LibraryVersion{1}, settings: "acks=1", only: withoutIdempotence},
		{before: LibraryVersion{1, 5, 2}, settings: "retries=2", only: withoutIdempotence},
	},
	{
		{before: LibraryVersion{1}, settings: "session.timeout.ms=30000"},
		{since: LibraryVersion{1}, before: LibraryVersion{1, 7}, settings: "session.timeout.ms=10000"},
	},
}

func librdkafkaProducerRules(c *ProducerConfig) []SettingRule {
	java := ruleTemplates(ProducerSettingRules(c))
	own := &c.Librdkafka
	return sortRules(slices.Concat(java.adaptConnectionRules(&c.MetadataMaxAge), QuotaSettingRules(&c.Quota),
		[]SettingRule{
			java.withDefault("acks", "all"),
			java.withDefault("compression.type", "none"),
			java.withDefault("enable.idempotence", "false"),
			java.withDefault("retries", "2147483647"),
			java.withDefault("transactional.id", ""),
			java.withRange("batch.size", "1000000", intRangeAtLeast(1)),
			java.withRange("max.in.flight.requests.per.connection", "1000000", IntRange{1, 1_000_000}),
			java.withRange("transaction.timeout.ms", "60000", intRangeAtLeast(1000)),
			librdkafkaBufferRule("send", &c.SendBuffer),
			{
				"batch.num.messages",
				"10000",
				"maximum number of records in a batch",
				BindInt(IntRange{1, 1_000_000}, &own.BatchRecords),
			},
			{
				"linger.ms",
				"5",
				"how long the producer waits to fill a batch",
				bindFractionalMillis(fifteenMinutesMillis, &c.Linger),
			},
			{
				"message.max.bytes",
				"1000000",
				"maximum size of a record and of a batch",
				BindInt(IntRange{1000, 1e9}, &c.MaxRequestSize),
			},
			{
				"message.timeout.ms",
				"300000",
				"how long the producer tries to deliver a record; 0 means no limit",
				bindZeroAsUnlimited(&c.DeliveryTimeout, bindMillis(intRangeAtLeast(0), &c.DeliveryTimeout)),
			},
			{
				"partitioner",
				"consistent_random",
				"the hash function for keys: CRC32, or murmur2_random for the same partitions as the Java client",
				bindEnum([]string{Murmur2: "murmur2_random", CRC32: "consistent_random", FNV1a: "fnv1a_random"},
					func(i int) { own.KeyHash = KeyHash(i) }),
			},
			{
				"queue.buffering.max.kbytes",
				"1048576",
				"maximum KiB in the producer's queue; further records are rejected immediately",
				bindScaled(intRangeAtLeast(1), 1024, &c.BufferMemory),
			},
			{
				"queue.buffering.max.messages",
				"100000",
				"maximum number of records in the producer's queue; 0 means no limit",
				bindZeroAsUnlimited(&c.BufferRecords, BindInt(intRangeAtLeast(0), &c.BufferRecords)),
			},
			{
				"request.timeout.ms",
				"30000",
				"how long the broker waits for the ISR; the client's own timeout is socket.timeout.ms",
				bindMillis(IntRange{1, fifteenMinutesMillis}, &c.RequestTimeout),
			},
			{
				"socket.timeout.ms",
				"60000",
				"how long the client waits for a response",
				bindMillis(IntRange{10, fiveMinutesMillis}, &own.SocketTimeout),
			},
			{
				"sticky.partitioning.linger.ms",
				"10",
				"how long records without a key go to one partition; twice linger.ms unless it is set",
				bindMillis(IntRange{0, fifteenMinutesMillis}, &own.StickyLinger),
			},
		}))
}

func librdkafkaConsumerRules(protocol RebalanceProtocol, c *ConsumerConfig) []SettingRule {
	java := ruleTemplates(ConsumerSettingRules(protocol, c))
	own := &c.Librdkafka
	reset := java.withDefault("auto.offset.reset", "latest")
	reset.Binding = bindEnum([]string{"earliest", "smallest", "beginning", "error", "latest", "largest", "end"},
		func(i int) {
			c.ResetEarliest = i < 3
			c.ResetNone = i == 3
		})
	return sortRules(slices.Concat(java.adaptConnectionRules(&c.MetadataMaxAge), QuotaSettingRules(&c.Quota),
		[]SettingRule{
			reset,
			librdkafkaBufferRule("receive", &c.ReceiveBuffer),
			java.withDefault("client.rack", ""),
			java.withDefault("fetch.max.bytes", "52428800"),
			java.withDefault("group.instance.id", ""),
			java.withDefault("group.remote.assignor", ""),
			java.withDefault("isolation.level", "read_committed"),
			java.withDefault("partition.assignment.strategy", ""),
			java.withRange("auto.commit.interval.ms", "5000", IntRange{0, dayMillis}),
			java.withRange("fetch.min.bytes", "1", IntRange{1, 1e8}),
			java.withRange("heartbeat.interval.ms", "3000", IntRange{1, hourMillis}),
			java.withRange("max.partition.fetch.bytes", "1048576", IntRange{1, 1e9}),
			java.withRange("max.poll.interval.ms", "300000", IntRange{1, dayMillis}),
			java.withRange("session.timeout.ms", "45000", IntRange{1, hourMillis}),
			{
				"enable.auto.offset.store",
				"true",
				"marks a record for the next commit when the application receives it; with false, " +
					"the application does so after processing",
				BindBool(&own.AutoOffsetStore),
			},
			{
				"fetch.error.backoff.ms",
				"500",
				"how long fetching pauses after an error",
				bindMillis(IntRange{0, fiveMinutesMillis}, &own.FetchErrorBackoff),
			},
			{
				"fetch.queue.backoff.ms",
				"1000",
				"how long fetching pauses when the prefetch queue is full",
				bindMillis(IntRange{0, fiveMinutesMillis}, &own.QueueBackoff),
			},
			{
				"fetch.wait.max.ms",
				"500",
				"maximum time that a broker waits for fetch.min.bytes",
				bindMillis(IntRange{0, fiveMinutesMillis}, &c.FetchMaxWait),
			},
			{
				"queued.max.messages.kbytes",
				"65536",
				"kilobytes at which the prefetch queue is full",
				bindScaled(IntRange{1, 2_097_151}, 1000, &own.QueueBytes),
			},
			{
				"queued.min.messages",
				"100000",
				"number of records at which the prefetch queue is full",
				BindInt(IntRange{1, 1e7}, &own.QueueRecords),
			},
			{
				"socket.timeout.ms",
				"60000",
				"how long the client waits for a response",
				bindMillis(IntRange{10, fiveMinutesMillis}, &c.RequestTimeout),
			},
		}))
}

// ruleTemplates are the Java client's rules, from which another client derives the rules of the
// settings that have the same name and meaning.
type ruleTemplates []SettingRule

func (t ruleTemplates) withDefault(name, defaultValue string) SettingRule {
	rule, _ := FindRule(t, name)
	rule.Default = defaultValue
	return rule
}

func (t ruleTemplates) withRange(name, defaultValue string, r IntRange) SettingRule {
	rule := t.withDefault(name, defaultValue)
	rule.Binding = narrowRange(rule.Binding, r, "librdkafka")
	return rule
}

// adaptConnectionRules returns the rules that librdkafka's producer and consumer share.
func (t ruleTemplates) adaptConnectionRules(refreshInterval *time.Duration) []SettingRule {
	setup := t.withRange("socket.connection.setup.timeout.ms", "30000", intRangeAtLeast(1000))
	setup.Description = "timeout for establishing a connection"
	return []SettingRule{
		setup,
		t.withDefault("security.protocol", "PLAINTEXT"),
		t.withRange("reconnect.backoff.max.ms", "10000", IntRange{0, hourMillis}),
		t.withRange("reconnect.backoff.ms", "100", IntRange{0, hourMillis}),
		t.withRange("retry.backoff.max.ms", "1000", IntRange{1, fiveMinutesMillis}),
		t.withRange("retry.backoff.ms", "100", IntRange{1, fiveMinutesMillis}),
		{
			"topic.metadata.refresh.interval.ms",
			"300000",
			"how often the client refreshes its metadata when there are no errors; -1 disables this",
			bindZeroAsUnlimited(refreshInterval, bindMillis(IntRange{-1, hourMillis}, refreshInterval)),
		},
	}
}

func sortRules(rules []SettingRule) []SettingRule {
	slices.SortFunc(rules, func(a, b SettingRule) int { return strings.Compare(a.Name, b.Name) })
	return rules
}

// bindZeroAsUnlimited wraps the Binding of a limit so that 0 or less means unlimited.
func bindZeroAsUnlimited[T ~int64](field *T, limit Binding) Binding {
	return Binding{Get: limit.Get, Set: func(text string) error {
		err := limit.Set(text)
		if *field <= 0 {
			*field = T(quantity.Unbounded)
		}
		return err
	}}
}

// bindScaled binds a setting that counts units of scale bytes to a field in bytes.
func bindScaled(r IntRange, scale int64, field *int64) Binding {
	b := bindIntFunc(r, func(v int64) { *field = v * scale })
	b.Get = func() string { return strconv.FormatInt(*field/scale, 10) }
	return b
}

// bindFractionalMillis binds a setting in milliseconds that may have decimals.
func bindFractionalMillis(most float64, field *time.Duration) Binding {
	return Binding{
		Get: func() string { return format.Decimal(float64(*field) / float64(time.Millisecond)) },
		Set: func(text string) error {
			if v, err := strconv.ParseFloat(text, 64); err == nil && v >= 0 && v <= most {
				*field = time.Duration(v*1000) * time.Microsecond
				return nil
			}
			if err := quantity.CheckSeparators(text); err != nil {
				return fmt.Errorf("%q %w", text, err)
			}
			return fmt.Errorf("%q is not valid; write a number from 0 to %.0f, without a unit", text, most)
		},
	}
}

func (c *ProducerConfig) applyLibrdkafkaDefaults() {
	applyDefaults(librdkafkaProducerRules(c))
	c.MaxBlock = 0
	c.AdaptivePartitioner = false
	finalizeLibrdkafkaProducerConfig(c, nil, nil)
}

func (c *ConsumerConfig) applyLibrdkafkaDefaults() {
	applyDefaults(librdkafkaConsumerRules(Eager, c))
	c.MaxPollRecords = 1
}

// A conflictList collects the conflicts between a client's settings.
type conflictList struct {
	library  string
	settings []Setting
	problems []diag.Problem
}

// addIf records a conflict at the first of the space-separated names that is set.
func (l *conflictList) addIf(isConflict bool, names, message string) {
	if isConflict {
		l.problems = append(l.problems,
			ConflictProblem(l.settings, strings.Fields(names), "%s requires %s", l.library, message))
	}
}

func (l *conflictList) checkReconnectBackoff(initial, maximum time.Duration) {
	l.addIf(maximum < initial, "reconnect.backoff.max.ms reconnect.backoff.ms",
		"reconnect.backoff.max.ms to be at least reconnect.backoff.ms")
}

// setUnlessExplicit replaces a default that depends on other settings.
func setUnlessExplicit[T any](settings []Setting, name string, field *T, value T) {
	if !HasSetting(settings, name) {
		*field = value
	}
}

func finalizeLibrdkafkaProducerConfig(c *ProducerConfig, settings, _ []Setting) []diag.Problem {
	const inFlight, margin = "max.in.flight.requests.per.connection", 100 * time.Millisecond
	l := conflictList{library: Librdkafka.Name(), settings: settings}
	own := &c.Librdkafka
	if c.Transactional {
		setUnlessExplicit(settings, "enable.idempotence", &c.Idempotence, true)
		setUnlessExplicit(settings, "socket.timeout.ms", &own.SocketTimeout, c.TransactionTimeout-margin)
		setUnlessExplicit(settings, "message.timeout.ms", &c.DeliveryTimeout, c.TransactionTimeout)
		l.addIf(!c.Idempotence, "enable.idempotence", "enable.idempotence: true for transactions")
		l.addIf(own.SocketTimeout > c.TransactionTimeout+margin, "socket.timeout.ms",
			"socket.timeout.ms to be at most transaction.timeout.ms + 100")
		l.addIf(c.DeliveryTimeout != quantity.Forever && c.DeliveryTimeout > c.TransactionTimeout, "message.timeout.ms",
			"message.timeout.ms to be at most transaction.timeout.ms")
	}
	if c.Idempotence {
		setUnlessExplicit(settings, inFlight, &c.MaxInFlight, 5)
		l.addIf(c.MaxInFlight > 5, inFlight, inFlight+" to be at most 5 in an idempotent producer")
		l.addIf(c.Retries == 0, "retries", "retries to be at least 1 in an idempotent producer")
		l.addIf(c.Acks != AcksAll, "acks", "acks: all in an idempotent producer")
	}
	setUnlessExplicit(settings, "sticky.partitioning.linger.ms", &own.StickyLinger,
		min(2*c.Linger, 15*time.Minute).Truncate(time.Millisecond))
	setUnlessExplicit(settings, "linger.ms", &c.Linger, min(c.Linger, c.DeliveryTimeout-100*time.Microsecond))
	l.addIf(c.DeliveryTimeout <= c.Linger, "message.timeout.ms linger.ms",
		"message.timeout.ms to be greater than linger.ms")
	l.checkReconnectBackoff(c.ReconnectBackoff, c.ReconnectBackoffMax)
	c.BatchSize = min(c.BatchSize, c.MaxRequestSize)
	c.RequestOverhead = min(own.SocketTimeout, c.DeliveryTimeout) - c.RequestTimeout
	c.RetryBackoff = min(c.RetryBackoff, c.RetryBackoffMax)
	c.MetadataMinAge = c.RetryBackoff
	c.ConnectTimeoutMax = c.ConnectTimeout
	return l.problems
}

func finalizeLibrdkafkaConsumerConfig(
	c *ConsumerConfig,
	protocol RebalanceProtocol,
	settings, _ []Setting,
) []diag.Problem {
	const strategy = "partition.assignment.strategy"
	l := conflictList{library: Librdkafka.Name(), settings: settings}
	l.addIf(protocol != ConsumerProtocol && c.MaxPollInterval < c.SessionTimeout,
		"max.poll.interval.ms session.timeout.ms",
		fmt.Sprintf("max.poll.interval.ms (%v) to be at least session.timeout.ms (%v)",
			c.MaxPollInterval, c.SessionTimeout))
	l.addIf(protocol != ConsumerProtocol && c.HeartbeatInterval >= c.SessionTimeout,
		"heartbeat.interval.ms session.timeout.ms",
		"heartbeat.interval.ms to be less than session.timeout.ms, or the session expires between two heartbeats")
	if s, isSet := FindSetting(settings, strategy); isSet {
		l.addIf(s.Value != "cooperative-sticky" && UnmetValueRequirement("listof(range,roundrobin)", s.Value) != "",
			strategy,
			strategy+" to be cooperative-sticky, or a list of range and roundrobin")
	}
	l.checkReconnectBackoff(c.ReconnectBackoff, c.ReconnectBackoffMax)
	if c.AutoCommitInterval == 0 {
		l.problems = append(l.problems, ConflictProblem(settings, []string{"auto.commit.interval.ms"},
			"auto.commit.interval.ms: 0 turns off librdkafka's periodic commits; if the application commits, "+
				"replace it with commit: after_each_poll"))
	}
	setUnlessExplicit(settings, "fetch.max.bytes", &c.FetchMaxBytes,
		max(min(c.FetchMaxBytes, unit.Bytes(c.Librdkafka.QueueBytes/1000)*unit.KiB), defaultLibrdkafkaMessageMaxBytes))
	c.RetryBackoff = min(c.RetryBackoff, c.RetryBackoffMax)
	c.RebalanceTimeout = c.MaxPollInterval
	c.MetadataMinAge = c.RetryBackoff
	c.ConnectTimeoutMax = c.ConnectTimeout
	return l.problems
}

// AdvisedSocketTimeout is the socket.timeout.ms that fixes suggest for librdkafka. It is just above
// the default broker.session.timeout.ms, so a new leader exists when a request times out.
const AdvisedSocketTimeout = 10 * time.Second
