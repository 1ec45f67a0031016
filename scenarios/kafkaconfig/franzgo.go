package kafkaconfig

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// The defaults, limits and rules of franz-go in this file come from defaultCfg and validate in
// pkg/kgo/config.go of v1.22.2.

// FranzGoDefault returns franz-go's default for a string setting if it differs from the Java
// client's, and "" otherwise.
func FranzGoDefault(name string) string {
	return map[string]string{"compression.type": "snappy", "auto.offset.reset": "earliest"}[name]
}

// franzGoBackoffMax is the cap of franz-go's default backoff, which applies to producing, metadata
// refreshes and reconnects.
const franzGoBackoffMax = 5 * time.Second

// franzGoRequestTimeoutOverhead is franz-go's RequestTimeoutOverhead: how long the client waits for a
// response beyond the timeout in the request itself.
const franzGoRequestTimeoutOverhead = 10 * time.Second

// franzGoDialTimeout is franz-go's DialTimeout, which is the same for every attempt.
const franzGoDialTimeout = 10 * time.Second

// applyFranzGoDefaults sets the producer defaults in which franz-go differs from the Java client.
func (c *ProducerConfig) applyFranzGoDefaults() {
	c.Linger = 10 * time.Millisecond
	c.BatchSize = 1000012
	c.MaxRequestSize = 100 * unit.MiB
	c.BufferMemory = quantity.Unbounded
	c.BufferRecords = 50000
	c.MaxBlock = quantity.Forever
	c.DeliveryTimeout = quantity.Forever
	c.Retries = quantity.Unbounded
	c.RequestTimeout = 10 * time.Second
	c.RequestOverhead = franzGoRequestTimeoutOverhead
	c.RetryBackoff = 250 * time.Millisecond
	c.RetryBackoffMax = franzGoBackoffMax
	c.ReconnectBackoff = c.RetryBackoff
	c.ReconnectBackoffMax = c.RetryBackoffMax
	c.MetadataMinAge = 5 * time.Second
	c.CompressionRatio = assumedCompressionRatio(FranzGoDefault("compression.type"))
	c.ConnectTimeout = franzGoDialTimeout
	c.ConnectTimeoutMax = franzGoDialTimeout
	c.SendBuffer = AutotunedBuffer // Only a custom Dialer sets a size.
	c.TransactionTimeout = 40 * time.Second
}

// applyFranzGoDefaults sets the consumer defaults in which franz-go differs from the Java client.
func (c *ConsumerConfig) applyFranzGoDefaults() {
	c.MaxPollInterval = quantity.Forever
	c.RebalanceTimeout = time.Minute
	c.MaxPollRecords = quantity.Unbounded
	c.FetchMaxWait = 5 * time.Second
	c.RequestTimeout = franzGoRequestTimeoutOverhead
	c.ReceiveBuffer = AutotunedBuffer
	c.ResetEarliest = true
	c.ResetRewind = time.Minute
	c.RetryBackoff = 250 * time.Millisecond
	c.RetryBackoffMax = franzGoBackoffMax
	c.MetadataMinAge = 5 * time.Second
	c.ConnectTimeout = franzGoDialTimeout
	c.ConnectTimeoutMax = franzGoDialTimeout
}

func franzGoProducerRules(c *ProducerConfig) []SettingRule {
	return ProducerScope.adaptRulesToFranzGo(ProducerSettingRules(c))
}

func franzGoConsumerRules(protocol RebalanceProtocol, c *ConsumerConfig) []SettingRule {
	return ConsumerScope.adaptRulesToFranzGo(ConsumerSettingRules(protocol, c))
}

// adaptRulesToFranzGo adapts a scope's rules to franz-go. It rejects the settings that franz-go lacks and
// applies franz-go's narrower ranges.
func (s SettingScope) adaptRulesToFranzGo(rules []SettingRule) []SettingRule {
	for i, rule := range rules {
		r, narrower := franzGoSettingRanges[rule.Name]
		if alternative := s.FranzGoReplacementHint(rule.Name); alternative != "" {
			rules[i].Set = func(string) error { return errors.New(alternative) }
		} else if narrower {
			rules[i].Binding = narrowRange(rule.Binding, r, "franz-go")
		}
	}
	return rules
}

// franzGoSettingRanges holds the valid ranges of the settings for which franz-go is stricter than the
// Java client.
var franzGoSettingRanges = map[string]IntRange{
	"auto.commit.interval.ms": intRangeAtLeast(100),
	"batch.size":              {512, 1 << 30},
	"fetch.max.wait.ms":       intRangeAtLeast(10),
	"linger.ms":               {0, time.Minute.Milliseconds()},
	"metadata.max.age.ms":     {10, time.Hour.Milliseconds()},
	"session.timeout.ms":      intRangeAtLeast(100),
}

// FranzGoReplacementHint returns advice on what to use instead of a setting that franz-go lacks, or ""
// if franz-go supports the setting.
func (s SettingScope) FranzGoReplacementHint(name string) string {
	switch name {
	case "buffer.memory":
		return "franz-go limits its buffer mainly by record count; use client_options: {max_buffered_records: ..., " +
			"max_buffered_bytes: ...}"
	case "max.block.ms":
		return "franz-go blocks indefinitely when its buffer is full; remove it, " +
			"or use client_options: {record_delivery_timeout: ...}"
	case "delivery.timeout.ms":
		return "franz-go uses a different option; write client_options: {record_delivery_timeout: ...}"
	case "request.timeout.ms":
		if s == ConsumerScope {
			return "franz-go always waits 10 s longer than the timeout in the request; remove it"
		}
		return "franz-go uses a different option; write client_options: {produce_request_timeout: ...}"
	case "retry.backoff.ms", "retry.backoff.max.ms", "reconnect.backoff.ms", "reconnect.backoff.max.ms":
		return "franz-go uses one backoff for retries and reconnects; use client_options: {retry_backoff: ...}"
	case "max.request.size":
		return "franz-go limits batches with batch.size, and requests to 100 MiB; remove it"
	case "socket.connection.setup.timeout.max.ms":
		return "franz-go uses the same timeout for every connection attempt; " +
			"set only socket.connection.setup.timeout.ms"
	case "partitioner.availability.timeout.ms":
		return "franz-go's partitioner has no such option; remove it"
	case "group.remote.assignor":
		return "franz-go always requests the uniform assignor; remove it"
	case "max.poll.interval.ms":
		return "franz-go has no poll interval, and keeps sending heartbeats however long processing takes; remove it"
	}
	return ""
}

// applyClientOptions applies each entry of client_options through its rule and returns the problems
// found.
func applyClientOptions(client ClientLibrary, options []Setting, rules []SettingRule) []diag.Problem {
	if client != FranzGo && len(options) > 0 {
		return []diag.Problem{ProblemAtName(options[0],
			"client_options applies only to franz-go, but the client is %s; put Kafka settings in config instead",
			client.Name())}
	}
	return ApplyRules(options, rules, func(s Setting) diag.Problem {
		return ProblemAtName(s, "%s", unknownOptionMessage(s.Name, rules))
	})
}

func unknownOptionMessage(name string, rules []SettingRule) string {
	if _, ok := FindRule(FranzGoProducerOptionRules(&ProducerConfig{}), name); ok {
		return name + " is a producer option and does not apply to consumers; remove it"
	}
	if ProducerScope.DefinesSetting(name) || ConsumerScope.DefinesSetting(name) {
		return name + " is a Kafka setting; move it to config"
	}
	return UnknownKeyMessage(fmt.Sprintf("option %q", name), name, RuleNames(rules))
}

// FranzGoProducerOptionRules returns the rules for the client_options of a franz-go producer.
// retry_backoff is the initial backoff, which doubles with each consecutive failure up to 5 s, with
// 20 % jitter.
func FranzGoProducerOptionRules(c *ProducerConfig) []SettingRule {
	return []SettingRule{
		durationOptionRule("metadata_min_age", 10*time.Millisecond, &c.MetadataMinAge),
		durationOptionRule("produce_request_timeout", 100*time.Millisecond, &c.RequestTimeout),
		durationOptionRule("record_delivery_timeout", time.Second, &c.DeliveryTimeout),
		durationOptionRule("retry_backoff", time.Millisecond, &c.RetryBackoff),
		{Name: "max_buffered_records", Binding: BindInt(longRangeAtLeast(1), &c.BufferRecords)},
		{
			Name: "max_buffered_bytes",
			Get:  func() string { return strconv.FormatInt(c.BufferMemory, 10) }, Set: func(text string) error {
				v, err := quantity.ParseSize(text)
				if err == nil && v < 1 {
					err = errors.New("it must be at least 1 B; omit it for no limit")
				}
				if err == nil {
					c.BufferMemory = int64(v)
				}
				return err
			},
		},
	}
}

// FranzGoConsumerOptionRules returns the rules for the client_options of a franz-go consumer.
func FranzGoConsumerOptionRules(c *ConsumerConfig) []SettingRule {
	return []SettingRule{
		durationOptionRule("metadata_min_age", 10*time.Millisecond, &c.MetadataMinAge),
		durationOptionRule("retry_backoff", time.Millisecond, &c.RetryBackoff),
	}
}

// maxClientOptionDuration is the longest timeout that a Kafka request can carry: an int32 of
// milliseconds, about 25 days.
const maxClientOptionDuration = time.Duration(math.MaxInt32) * time.Millisecond

func formatOptionDuration(d time.Duration) string {
	if d == quantity.Forever {
		return JavaLongMaxText
	}
	return format.ExactDuration(d)
}

func durationOptionRule(name string, least time.Duration, field *time.Duration) SettingRule {
	return SettingRule{
		Name: name,
		Get:  func() string { return formatOptionDuration(*field) }, Set: func(text string) error {
			v, err := quantity.ParseDuration(text)
			if err != nil {
				return err
			}
			if v < least || v > maxClientOptionDuration {
				return fmt.Errorf("%v is out of range; it must be from %v to %v", v, least, maxClientOptionDuration)
			}
			*field = v
			return nil
		},
	}
}

// finalizeFranzGoProducerConfig derives the values that franz-go computes from a producer's settings, and
// returns the conflicts that franz-go would reject.
func finalizeFranzGoProducerConfig(c *ProducerConfig, settings, options []Setting) []diag.Problem {
	var problems []diag.Problem
	isExplicit := HasSetting(settings, "enable.idempotence")
	if c.Acks != AcksAll && isExplicit && c.Idempotence {
		problems = append(problems, ConflictProblem(settings, []string{"acks"},
			"acks must be all when enable.idempotence is true"))
	}
	// Disable idempotence unless acks is all. A real franz-go program with another acks value must
	// do the same, with the DisableIdempotentWrite option.
	c.Idempotence = c.Idempotence && c.Acks == AcksAll
	const inFlight = "max.in.flight.requests.per.connection"
	switch {
	case c.Idempotence && c.MaxInFlight != 5:
		problems = append(problems, ConflictProblem(settings, []string{inFlight},
			"%s is always 5 in an idempotent franz-go producer; remove it, or set enable.idempotence to false",
			inFlight))
	case !c.Idempotence && !HasSetting(settings, inFlight):
		c.MaxInFlight = 1
	}
	c.ConnectTimeoutMax = c.ConnectTimeout
	c.RetryBackoffMax = max(franzGoBackoffMax, c.RetryBackoff)
	c.ReconnectBackoff = c.RetryBackoff
	c.ReconnectBackoffMax = c.RetryBackoffMax
	return append(problems, checkMetadataAgeConflict(c.MetadataMinAge, c.MetadataMaxAge, settings, options)...)
}

// finalizeFranzGoConsumerConfig derives the values that franz-go computes from a consumer's settings, and
// returns the conflicts that franz-go would reject.
func finalizeFranzGoConsumerConfig(c *ConsumerConfig, _ RebalanceProtocol, settings, options []Setting) []diag.Problem {
	var problems []diag.Problem
	if c.HeartbeatInterval > c.SessionTimeout {
		problems = append(problems, ConflictProblem(settings, []string{"heartbeat.interval.ms", "session.timeout.ms"},
			"heartbeat.interval.ms (%v) must be at most session.timeout.ms (%v)",
			c.HeartbeatInterval, c.SessionTimeout))
	}
	c.PartitionFetchMax = min(c.PartitionFetchMax, c.FetchMaxBytes)
	c.ConnectTimeout = max(c.ConnectTimeout, time.Millisecond)
	c.ConnectTimeoutMax = c.ConnectTimeout
	c.RetryBackoffMax = max(franzGoBackoffMax, c.RetryBackoff)
	return append(problems, checkMetadataAgeConflict(c.MetadataMinAge, c.MetadataMaxAge, settings, options)...)
}

func checkMetadataAgeConflict(minAge, maxAge time.Duration, settings, options []Setting) []diag.Problem {
	if minAge <= maxAge {
		return nil
	}
	const format = "metadata.max.age.ms (%v) must be at least metadata_min_age (%v)"
	if HasSetting(settings, "metadata.max.age.ms") {
		return []diag.Problem{ConflictProblem(settings, []string{"metadata.max.age.ms"}, format, maxAge, minAge)}
	}
	return []diag.Problem{ConflictProblem(options, []string{"metadata_min_age"}, format, maxAge, minAge)}
}

// FilterFranzGoRules removes the rules for settings that franz-go lacks.
func (s SettingScope) FilterFranzGoRules(rules []SettingRule) []SettingRule {
	return slices.DeleteFunc(rules, func(r SettingRule) bool {
		return s.FranzGoReplacementHint(r.Name) != "" || strings.HasPrefix(r.Name, "internal.")
	})
}
