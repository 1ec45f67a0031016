package kafkaconfig

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// ProducerConfig is what the model uses of a producer's settings; ProducerRules
// says which field is which, and franz-go's own settings are kgo's here.
type ProducerConfig struct {
	Acks                Acks
	Idempotence         bool // kgo: not DisableIdempotentWrite
	Linger              time.Duration
	BatchSize           unit.Bytes    // kgo: ProducerBatchMaxBytes
	BufferMemory        int64         // in bytes; kgo max_buffered_bytes; may be Unbounded
	BufferRecords       int64         // kgo max_buffered_records; Unbounded for Java
	MaxBlock            time.Duration // Forever for kgo
	DeliveryTimeout     time.Duration // kgo record_delivery_timeout; may be Forever
	RequestTimeout      time.Duration // kgo produce_request_timeout (sent in the request)
	RequestOverhead     time.Duration // what the client waits beyond RequestTimeout for a silent peer: 0 for Java, 10 s for kgo
	Retries             int64         // may be Unbounded
	RetryBackoff        time.Duration // kgo retry_backoff
	RetryBackoffMax     time.Duration // kgo 5 s
	ReconnectBackoff    time.Duration
	ReconnectBackoffMax time.Duration
	MaxInFlight         int
	MaxRequestSize      unit.Bytes
	MetadataMaxAge      time.Duration
	MetadataMinAge      time.Duration // kgo metadata_min_age; for Java the retry back-off rules
	AdaptivePartitioner bool
	AvailabilityTimeout time.Duration // Forever when off (Kafka's 0)
	CompressionRatio    float64       // compressed over raw size; 1 when compression.type is none
	ConnectTimeout      time.Duration `json:",omitempty"` // kgo DialTimeout
	ConnectTimeoutMax   time.Duration `json:",omitempty"` // kgo DialTimeout
	Transactional       bool          `json:",omitempty"` // it has an id, one an instance
	TransactionTimeout  time.Duration `json:",omitempty"`
	Quota               Quota         `json:",omitzero"`
}

// ProducerRules are the settings of a producer that the model uses (ProducerConfig.java of 4.3; the defaults are
// alike from 4.0 on).
func ProducerRules(c *ProducerConfig) []Rule {
	return append([]Rule{
		{"acks", "all", "who has a record before it is acknowledged: 0 nobody, 1 the leader, all the ISR", oneOf([]string{"0", "1", "all", "-1"}, func(i int) {
			c.Acks = []Acks{AcksNone, AcksLeader, AcksAll, AcksAll}[i]
		})},
		{"batch.size", "16384", "how much a batch of a partition holds", BindInt(fromInt(0), &c.BatchSize)},
		{"buffer.memory", "33554432", "how much may wait in the client", BindInt(fromLong(0), &c.BufferMemory)},
		{"compression.type", "none", "how batches are compressed", oneOf(compressionTypes(), func(i int) {
			c.CompressionRatio = compressionRatio(compressionTypes()[i])
		})},
		{"delivery.timeout.ms", "120000", "for how long a record is tried before it is given up", millis(fromInt(0), &c.DeliveryTimeout)},
		{"enable.idempotence", "true", "a batch that is sent again is not written twice", BindBool(&c.Idempotence)},
		{"linger.ms", "5", "how long a record waits for others in its batch", millis(fromLong(0), &c.Linger)},
		{"max.block.ms", "60000", "how long the application waits for room in the buffer before a record is dropped", millis(fromLong(0), &c.MaxBlock)},
		{"max.in.flight.requests.per.connection", "5", "requests under way to a broker", BindInt(fromInt(1), &c.MaxInFlight)},
		{"max.request.size", "1048576", "the largest request, and record", BindInt(fromInt(0), &c.MaxRequestSize)},
		{"metadata.max.age.ms", "300000", "how often the client asks for leaders though nothing fails", millis(fromLong(0), &c.MetadataMaxAge)},
		{"partitioner.adaptive.partitioning.enable", "true", "records without a key go more often to brokers that answer quickly", BindBool(&c.AdaptivePartitioner)},
		{"partitioner.availability.timeout.ms", "0", "after how long without an answer they avoid a partition; 0 for never", wholly(fromLong(0), func(v int64) {
			c.AvailabilityTimeout = quantity.Forever // 0 is off (BuiltInPartitioner)
			if v > 0 {
				c.AvailabilityTimeout = ScaleDuration(v, time.Millisecond)
			}
		})},
		{"reconnect.backoff.max.ms", "1000", "the longest wait before a broker is dialled again", millis(fromLong(0), &c.ReconnectBackoffMax)},
		{"reconnect.backoff.ms", "50", "the first", millis(fromLong(0), &c.ReconnectBackoff)},
		{"request.timeout.ms", "30000", "how long an answer is waited for", millis(fromInt(0), &c.RequestTimeout)},
		{"retries", "2147483647", "how often a batch is sent again", BindInt(fromInt(0), &c.Retries)},
		{"retry.backoff.max.ms", "1000", "the longest wait before that", millis(fromLong(0), &c.RetryBackoffMax)},
		{"retry.backoff.ms", "100", "the first", millis(fromLong(0), &c.RetryBackoff)},
		{"socket.connection.setup.timeout.max.ms", "30000", "the longest time that a connection may take", millis(fromLong(0), &c.ConnectTimeoutMax)},
		{"socket.connection.setup.timeout.ms", "10000", "the first", millis(fromLong(0), &c.ConnectTimeout)},
		{"transaction.timeout.ms", "60000", "for how long a transaction may be open", millis(fromInt(0), &c.TransactionTimeout)},
		{"transactional.id", "", "makes the producer write in transactions", anyName(&c.Transactional, "a producer without transactions")},
	}, QuotaRules(&c.Quota)...)
}

func unmodelledOfProducers() []RejectedSetting {
	return []RejectedSetting{
		{"partitioner.class", "", "it chooses partitions by rules of its own (partitioner: has those that are)"},
		{"partitioner.ignore.keys", "false", "records with a key are spread like those without one (keys: none does the same)"},
		{"transaction.two.phase.commit.enable", "false", "a transaction that its producer leaves open is never aborted"},
	}
}

// UsualProducer has the settings of a Java client that is given none.
func UsualProducer() ProducerConfig { return DefaultProducerConfig(Java) }

// DefaultProducerConfig is what a client has that is given nothing.
func DefaultProducerConfig(client Client) ProducerConfig {
	config := byDefault(ProducerRules)
	config.BufferRecords = quantity.Unbounded
	config.MetadataMinAge = config.RetryBackoff // a refresh waits for it (Metadata.java)
	if client == FranzGo {
		config.byFranzGo()
	}
	return config
}

// DecodeProducerConfig reads a producer's config and, for franz-go, its
// client_options.
func DecodeProducerConfig(client Client, settings, options []Setting) (ProducerConfig, []diag.Problem) {
	config := DefaultProducerConfig(client)
	rules := ProducerRules(&config)
	if client == FranzGo {
		rules = ProducerScope.franzGoRules(rules)
	}
	problems := applySettings(ProducerScope, settings, rules)
	problems = append(problems, applyOptions(client, options, FranzGoProducerOptions(&config))...)
	if len(problems) > 0 {
		return config, problems
	}
	if client == FranzGo {
		return config, settleFranzGoProducer(&config, settings, options)
	}
	return config, settleJavaProducer(&config, settings)
}

func compressionTypes() []string { return []string{"none", "gzip", "snappy", "lz4", "zstd"} }

// compressionRatio is compressed over raw size for batches of JSON: the middle
// of what is seen in practice, lz4 and snappy 0.5–0.7, zstd 0.3–0.5; gzip is
// taken to do as well as zstd. Records that compress otherwise need another
// record_size.
func compressionRatio(compressionType string) float64 {
	switch compressionType {
	case "snappy", "lz4":
		return 0.6
	case "gzip", "zstd":
		return 0.4
	default:
		return 1
	}
}

// settleJavaProducer finds the conflicts that the Java producer finds when it is
// built, and makes the adjustments that it makes then.
func settleJavaProducer(c *ProducerConfig, settings []Setting) []diag.Problem {
	problems := settleIdempotence(c, settings)
	problems = append(problems, settleTransactions(c, settings)...)
	c.BatchSize = max(1, c.BatchSize)                             // 0 switches batching off: KafkaProducer uses a batch of one byte, which every record exceeds
	c.ConnectTimeout = min(c.ConnectTimeout, c.ConnectTimeoutMax) // as ExponentialBackoff

	// KafkaProducer.configureDeliveryTimeout: a default that is too short grows.
	linger := min(c.Linger, ScaleDuration(math.MaxInt32, time.Millisecond))
	if least := linger + c.RequestTimeout; c.DeliveryTimeout < least {
		if Has(settings, "delivery.timeout.ms") {
			problems = append(problems, conflict(settings, []string{"delivery.timeout.ms"},
				"delivery.timeout.ms (%v) must be at least linger.ms (%v) + request.timeout.ms (%v)",
				c.DeliveryTimeout, c.Linger, c.RequestTimeout))
		}
		c.DeliveryTimeout = least
	}

	// BufferPool gives a batch at least batch.size bytes and refuses more than it has.
	if c.BufferMemory < int64(c.BatchSize) {
		problems = append(problems, conflict(settings, []string{"buffer.memory", "batch.size"},
			"buffer.memory (%d) must be at least batch.size (%d), or the producer could send nothing",
			c.BufferMemory, c.BatchSize))
	}

	settleReconnects(settings, &c.ReconnectBackoff, &c.ReconnectBackoffMax)
	c.RetryBackoff = min(c.RetryBackoff, c.RetryBackoffMax)
	c.MetadataMinAge = c.RetryBackoff
	return problems
}

// settleReconnects is what all clients of Java make of these settings: the first wait said alone is the longest too
// (CommonClientConfigs.postProcessReconnectBackoffConfigs), and a longer one than the longest stays at that
// (ExponentialBackoff).
func settleReconnects(settings []Setting, first, longest *time.Duration) {
	if Has(settings, "reconnect.backoff.ms") && !Has(settings, "reconnect.backoff.max.ms") {
		*longest = *first
	}
	*first = min(*first, *longest)
}

// settleTransactions: a transactional producer is an idempotent one
// (ProducerConfig.postProcessAndValidateIdempotenceConfigs).
func settleTransactions(c *ProducerConfig, settings []Setting) []diag.Problem {
	if !c.Transactional || c.Idempotence {
		return nil
	}
	return []diag.Problem{conflict(settings, []string{"enable.idempotence", "acks", "retries", "transactional.id"},
		"a producer with a transactional.id must be idempotent; leave acks at all and enable.idempotence at true")}
}

// CheckTransactionTimeout finds a transaction.timeout.ms that the producer's cluster
// answers with INVALID_TRANSACTION_TIMEOUT (TransactionCoordinator.handleInitProducerId).
func CheckTransactionTimeout(broker *BrokerConfig, config *ProducerConfig, settings []Setting) []diag.Problem {
	if !config.Transactional || config.TransactionTimeout <= broker.TransactionTimeoutMax {
		return nil
	}
	return []diag.Problem{conflict(settings, []string{"transaction.timeout.ms", "transactional.id"},
		"transaction.timeout.ms (%v) must be at most the cluster's transaction.max.timeout.ms (%v)",
		config.TransactionTimeout, broker.TransactionTimeoutMax)}
}

// settleIdempotence is ProducerConfig.postProcessAndValidateIdempotenceConfigs:
// what is wrong if idempotence was asked for switches it off silently if it was
// only the default; more than five requests in flight are refused either way.
func settleIdempotence(c *ProducerConfig, settings []Setting) []diag.Problem {
	if !c.Idempotence {
		return nil
	}
	asked := Has(settings, "enable.idempotence")
	var problems []diag.Problem
	if asked && c.Retries == 0 {
		problems = append(problems, conflict(settings, []string{"retries"},
			"retries must not be 0 when enable.idempotence is true"))
	}
	if asked && c.Acks != AcksAll {
		problems = append(problems, conflict(settings, []string{"acks"},
			"acks must be all when enable.idempotence is true"))
	}
	if c.MaxInFlight > 5 {
		problems = append(problems, conflict(settings, []string{"max.in.flight.requests.per.connection"},
			"max.in.flight.requests.per.connection must be at most 5 with an idempotent producer; "+
				"lower it, or set enable.idempotence to false"))
	}
	c.Idempotence = c.Retries > 0 && c.Acks == AcksAll
	return problems
}
