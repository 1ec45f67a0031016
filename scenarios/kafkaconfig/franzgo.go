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
	"github.com/kafkasim/kafkasim/sim/unit"
)

// The defaults, limits and rules of franz-go are those of pkg/kgo/config.go
// (defaultCfg, validate) of v1.22.2.

// FranzGoDefault is the default of a setting that kgo has otherwise, where it is a word.
func FranzGoDefault(name string) string {
	return map[string]string{"compression.type": "snappy", "auto.offset.reset": "earliest"}[name]
}

// franzGoBackoffMax is the cap of kgo's default back-off, which its sinks, its
// metadata loop and its connections share.
const franzGoBackoffMax = 5 * time.Second

// franzGoOverhead is kgo's RequestTimeoutOverhead: how long it waits for an
// answer beyond the time that the request itself grants the broker.
const franzGoOverhead = 10 * time.Second

// franzGoDial is kgo's DialTimeout, each time the same.
const franzGoDial = 10 * time.Second

// byFranzGo gives a producer what kgo has otherwise than Kafka's own client.
func (c *ProducerConfig) byFranzGo() {
	c.Linger, c.BatchSize, c.MaxRequestSize = 10*time.Millisecond, 1000012, 100*unit.MiB
	c.BufferMemory, c.BufferRecords, c.MaxBlock = quantity.Unbounded, 50000, quantity.Forever
	c.DeliveryTimeout, c.Retries = quantity.Forever, quantity.Unbounded
	c.RequestTimeout, c.RequestOverhead = 10*time.Second, franzGoOverhead
	c.RetryBackoff, c.RetryBackoffMax = 250*time.Millisecond, franzGoBackoffMax
	c.ReconnectBackoff, c.ReconnectBackoffMax = c.RetryBackoff, c.RetryBackoffMax
	c.MetadataMinAge = 5 * time.Second
	c.CompressionRatio = compressionRatio(FranzGoDefault("compression.type"))
	c.ConnectTimeout, c.ConnectTimeoutMax = franzGoDial, franzGoDial
	c.TransactionTimeout = 40 * time.Second
}

// byFranzGo does the same for a consumer.
func (c *ConsumerConfig) byFranzGo() {
	c.MaxPollInterval, c.RebalanceTimeout, c.MaxPollRecords = quantity.Forever, time.Minute, quantity.Unbounded
	c.FetchMaxWait, c.RequestTimeout = 5*time.Second, franzGoOverhead
	c.ResetEarliest, c.ResetRewind = true, time.Minute
	c.RetryBackoff, c.RetryBackoffMax = 250*time.Millisecond, franzGoBackoffMax
	c.MetadataMinAge = 5 * time.Second
	c.ConnectTimeout, c.ConnectTimeoutMax = franzGoDial, franzGoDial
}

// franzGoRules are the rules of a place for a franz-go client: refused where it has nothing equal, with kgo's narrower
// range where it has one.
func (p Scope) franzGoRules(rules []Rule) []Rule {
	for i, rule := range rules {
		r, narrower := franzGoRanges()[rule.Name]
		if words := p.FranzGoAlternative(rule.Name); words != "" {
			rules[i].Set = func(string) error { return errors.New(words) }
		} else if narrower {
			rules[i].Set = func(text string) error {
				if _, err := parseWhole(text, r); err != nil {
					return fmt.Errorf("%w in franz-go", err)
				}
				return rule.Set(text)
			}
		}
	}
	return rules
}

// franzGoRanges are what kgo takes of Kafka's settings for which Kafka takes more.
func franzGoRanges() map[string]IntRange {
	return map[string]IntRange{
		"auto.commit.interval.ms": fromInt(100),
		"batch.size":              {512, 1 << 30},
		"fetch.max.wait.ms":       fromInt(10),
		"linger.ms":               {0, time.Minute.Milliseconds()},
		"metadata.max.age.ms":     {10, time.Hour.Milliseconds()},
		"session.timeout.ms":      fromInt(100),
	}
}

// FranzGoAlternative says what to write instead of a setting that kgo has nothing equal for; "" for one that it has too.
func (p Scope) FranzGoAlternative(name string) string {
	switch name {
	case "buffer.memory":
		return "franz-go bounds its buffer by records first; use client_options: {max_buffered_records: ..., max_buffered_bytes: ...}"
	case "max.block.ms":
		return "franz-go blocks without limit when its buffer is full; remove it, or use client_options: {record_delivery_timeout: ...}"
	case "delivery.timeout.ms":
		return "franz-go has another setting for it; write client_options: {record_delivery_timeout: ...}"
	case "request.timeout.ms":
		if p == ConsumerScope {
			return "franz-go waits 10 s beyond what a request grants the broker; remove it"
		}
		return "franz-go has another setting for it; write client_options: {produce_request_timeout: ...}"
	case "retry.backoff.ms", "retry.backoff.max.ms", "reconnect.backoff.ms", "reconnect.backoff.max.ms":
		return "franz-go has one back-off for all; use client_options: {retry_backoff: ...}"
	case "max.request.size":
		return "franz-go bounds batches (batch.size) and writes of 100 MiB; remove it"
	case "socket.connection.setup.timeout.max.ms":
		return "franz-go gives each try to connect the same time; write socket.connection.setup.timeout.ms alone"
	case "partitioner.availability.timeout.ms":
		return "franz-go's partitioner has no such rule; remove it"
	case "group.remote.assignor":
		return "franz-go asks for the uniform one; remove it"
	case "max.poll.interval.ms":
		return "franz-go has no poll interval: its heartbeats go on however long processing takes; remove it"
	}
	return ""
}

// applyOptions stores client_options through their rules.
func applyOptions(client Client, options []Setting, rules []Rule) []diag.Problem {
	var problems []diag.Problem
	for i, s := range options {
		if client != FranzGo {
			problems = append(problems, NameProblem(s,
				"client_options are settings of franz-go, and the client is java; use config: with Kafka's names"))
			return problems
		}
		if first, again := Find(options[:i], s.Name); again {
			problems = append(problems, DuplicateProblem(first, s))
			continue
		}
		rule, ok := FindRule(rules, s.Name)
		if !ok {
			problems = append(problems, NameProblem(s, "%s", unknownOption(s.Name, rules)))
			continue
		}
		if err := rule.Set(s.Value); err != nil {
			problems = append(problems, ValueProblem(s, "%s: %v", s.Name, err))
		}
	}
	return problems
}

func unknownOption(name string, rules []Rule) string {
	var ignored ProducerConfig
	if _, ok := FindRule(FranzGoProducerOptions(&ignored), name); ok {
		return name + " is an option of producers, not of consumers; remove it"
	}
	if ProducerScope.Defines(name) || ConsumerScope.Defines(name) {
		return name + " is a Kafka setting; it belongs in config:"
	}
	names := make([]string, len(rules))
	for i, rule := range rules {
		names[i] = rule.Name
	}
	return UnknownKeyMessage(fmt.Sprintf("option %q", name), name, names)
}

// FranzGoProducerOptions are kgo's own settings of a producer. retry_backoff is
// the first back-off of kgo's default law: it doubles with each failure in a
// row up to 5 s, give or take 20 %.
func FranzGoProducerOptions(c *ProducerConfig) []Rule {
	return []Rule{
		durationOption("metadata_min_age", 10*time.Millisecond, &c.MetadataMinAge),
		durationOption("produce_request_timeout", 100*time.Millisecond, &c.RequestTimeout),
		durationOption("record_delivery_timeout", time.Second, &c.DeliveryTimeout),
		durationOption("retry_backoff", time.Millisecond, &c.RetryBackoff),
		{Name: "max_buffered_records", Binding: BindInt(fromLong(1), &c.BufferRecords)},
		{Name: "max_buffered_bytes", Binding: Binding{Get: func() string { return strconv.FormatInt(c.BufferMemory, 10) }, Set: func(text string) error {
			v, err := quantity.ParseSize(text)
			if err == nil && v < 1 {
				err = errors.New("it must be at least 1 B; leave it out for no limit")
			}
			if err == nil {
				c.BufferMemory = int64(v)
			}
			return err
		}}},
	}
}

// FranzGoConsumerOptions returns the rules for the client_options of a franz-go consumer.
func FranzGoConsumerOptions(c *ConsumerConfig) []Rule {
	return []Rule{
		durationOption("metadata_min_age", 10*time.Millisecond, &c.MetadataMinAge),
		durationOption("retry_backoff", time.Millisecond, &c.RetryBackoff),
	}
}

// longestOption is as long as a timeout in a request can be: an int32 of
// milliseconds, about 25 days.
const longestOption = time.Duration(math.MaxInt32) * time.Millisecond

func orEndless(d time.Duration) string {
	if d == quantity.Forever {
		return MaxLong
	}
	return quantity.FormatDuration(d)
}

func durationOption(name string, least time.Duration, field *time.Duration) Rule {
	return Rule{Name: name, Binding: Binding{Get: func() string { return orEndless(*field) }, Set: func(text string) error {
		v, err := quantity.ParseDuration(text)
		if err != nil {
			return err
		}
		if v < least || v > longestOption {
			return fmt.Errorf("%v is out of range; it must be from %v to %v", v, least, longestOption)
		}
		*field = v
		return nil
	}}}
}

// settleFranzGoProducer makes what follows in kgo from the settings, and finds
// the conflicts that kgo refuses.
func settleFranzGoProducer(c *ProducerConfig, settings, options []Setting) []diag.Problem {
	var problems []diag.Problem
	asked := Has(settings, "enable.idempotence")
	if c.Acks != AcksAll && asked && c.Idempotence {
		problems = append(problems, conflict(settings, []string{"acks"},
			"acks must be all when enable.idempotence is true"))
	}
	// Other acks go with DisableIdempotentWrite, which a kgo program must ask for.
	c.Idempotence = c.Idempotence && c.Acks == AcksAll
	const inFlight = "max.in.flight.requests.per.connection"
	switch {
	case c.Idempotence && c.MaxInFlight != 5:
		problems = append(problems, conflict(settings, []string{inFlight},
			"%s is always 5 in an idempotent franz-go producer; remove it, or set enable.idempotence to false", inFlight))
	case !c.Idempotence && !Has(settings, inFlight):
		c.MaxInFlight = 1
	}
	c.ConnectTimeoutMax = c.ConnectTimeout
	c.RetryBackoffMax = max(franzGoBackoffMax, c.RetryBackoff)
	c.ReconnectBackoff, c.ReconnectBackoffMax = c.RetryBackoff, c.RetryBackoffMax
	return append(problems, metadataConflict(c.MetadataMinAge, c.MetadataMaxAge, settings, options)...)
}

// settleFranzGoConsumer does the same for a consumer.
func settleFranzGoConsumer(c *ConsumerConfig, settings, options []Setting) []diag.Problem {
	var problems []diag.Problem
	if c.HeartbeatInterval > c.SessionTimeout {
		problems = append(problems, conflict(settings, []string{"heartbeat.interval.ms", "session.timeout.ms"},
			"heartbeat.interval.ms (%v) must be at most session.timeout.ms (%v)", c.HeartbeatInterval, c.SessionTimeout))
	}
	c.PartitionFetchMax = min(c.PartitionFetchMax, c.FetchMaxBytes)
	c.ConnectTimeout = max(c.ConnectTimeout, time.Millisecond)
	c.ConnectTimeoutMax = c.ConnectTimeout
	c.RetryBackoffMax = max(franzGoBackoffMax, c.RetryBackoff)
	return append(problems, metadataConflict(c.MetadataMinAge, c.MetadataMaxAge, settings, options)...)
}

func metadataConflict(least, most time.Duration, settings, options []Setting) []diag.Problem {
	if least <= most {
		return nil
	}
	const words = "metadata.max.age.ms (%v) must be at least metadata_min_age (%v)"
	if Has(settings, "metadata.max.age.ms") {
		return []diag.Problem{conflict(settings, []string{"metadata.max.age.ms"}, words, most, least)}
	}
	return []diag.Problem{conflict(options, []string{"metadata_min_age"}, words, most, least)}
}

// FranzGoSupports leaves out what the client has nothing equal for.
func (p Scope) FranzGoSupports(rules []Rule) []Rule {
	return slices.DeleteFunc(rules, func(r Rule) bool {
		return p.FranzGoAlternative(r.Name) != "" || strings.HasPrefix(r.Name, "internal.")
	})
}
