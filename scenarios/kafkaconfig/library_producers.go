package kafkaconfig

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// LibraryProducerConfig holds the producer settings that the Java client lacks, for the libraries with their own names.
type LibraryProducerConfig struct {
	// number of records at which a batch is full; 0 if only bytes count
	BatchRecords int
	// number of records at which a batch stops lingering; 0 if there is none
	FlushRecords int
	// how often a metadata request is repeated while a partition has no leader
	MetadataRetries int64
	MetadataBackoff time.Duration // initial wait between those requests
	// how long the client waits for a response, if RequestTimeout is only the broker's limit
	ResponseTimeout time.Duration
	KeyHash         KeyHash
}

// KeyHash returns the function that maps the keys of a producer's records to partitions.
func (c *ProducerConfig) KeyHash() KeyHash {
	return cmp.Or(c.Librdkafka.KeyHash, c.Library.KeyHash)
}

// setSharedLibraryFields sets what the libraries with their own names have in common: no limit on buffered
// records, no adaptive partitioner, and socket buffers that the kernel sizes.
func (c *ProducerConfig) setSharedLibraryFields() {
	c.BufferMemory = quantity.Unbounded
	c.AdaptivePartitioner = false
	c.SendBuffer = AutotunedBuffer
	c.ConnectTimeoutMax = c.ConnectTimeout
	c.MetadataMinAge = 0
	c.BatchSize = max(1, c.BatchSize)
}

// saramaProducer follows NewConfig and Validate in config.go of Sarama 1.62.0.
var saramaProducer = &libraryTable[ProducerConfig]{
	common: []commonSetting{
		{"Metadata.RefreshFrequency", "metadata.max.age.ms", "10m", goDuration},
		{"Net.DialTimeout", "socket.connection.setup.timeout.ms", "30s", goDuration},
		{"Net.MaxOpenRequests", "max.in.flight.requests.per.connection", "5", sameSyntax()},
		{"Producer.Compression", "compression.type", "CompressionNone", namedValues(
			"CompressionNone", "none", "CompressionGZIP", "gzip", "CompressionSnappy", "snappy", "CompressionLZ4",
			"lz4", "CompressionZSTD", "zstd")},
		{"Producer.Flush.Bytes", "batch.size", "1048576", sameSyntax()},
		{"Producer.Flush.Frequency", "linger.ms", "0s", goDuration},
		{"Producer.Idempotent", "enable.idempotence", "false", sameSyntax()},
		{"Producer.MaxMessageBytes", "max.request.size", "1048576", sameSyntax()},
		{
			"Producer.RequiredAcks",
			"acks",
			"WaitForLocal",
			namedValues("NoResponse", "0", "WaitForLocal", "1", "WaitForAll", "all", "WaitForAll", "-1"),
		},
		{"Producer.Retry.Backoff", "retry.backoff.ms", "100ms", goDuration},
		{"Producer.Retry.Max", "retries", "3", sameSyntax()},
		{"Producer.Timeout", "request.timeout.ms", "10s", goDuration},
		{"Producer.Transaction.ID", "transactional.id", "", sameSyntax()},
		{"Producer.Transaction.Timeout", "transaction.timeout.ms", "1m", goDuration},
	},
	own: func(c *ProducerConfig) []SettingRule {
		return []SettingRule{
			{
				"Metadata.Retry.Backoff",
				"250ms",
				"wait between the metadata requests for a partition without a leader",
				bindGoDuration(&c.Library.MetadataBackoff),
			},
			{
				"Metadata.Retry.Max",
				"3",
				"how many times such a request is repeated before the records fail",
				BindInt(intRangeAtLeast(0), &c.Library.MetadataRetries),
			},
			{
				"Net.ReadTimeout",
				"30s",
				"how long the client waits for a response",
				bindGoDuration(&c.Library.ResponseTimeout),
			},
			{
				"Producer.Flush.Messages",
				"0",
				"number of records at which a batch is sent; 0 means no limit",
				BindInt(intRangeAtLeast(0), &c.Library.FlushRecords),
			},
		}
	},
	derive: func(c *ProducerConfig, _ []Setting) {
		c.setSharedLibraryFields()
		c.DeliveryTimeout = quantity.Forever
		c.MaxBlock = quantity.Forever
		c.RetryBackoffMax = c.RetryBackoff
		c.RequestOverhead = c.Library.ResponseTimeout - c.RequestTimeout
		c.Library.KeyHash = FNV1a
		c.MetadataMaxAge = cmp.Or(c.MetadataMaxAge, quantity.Forever) // Zero disables the refresh.
	},
	check: func(c *ProducerConfig, l *conflictList) {
		l.addIf(c.Idempotence && (c.Acks != AcksAll || c.MaxInFlight > 1 || c.Retries == 0), "enable.idempotence",
			"Producer.RequiredAcks: WaitForAll, Net.MaxOpenRequests: 1 and at least one retry in an idempotent "+
				"producer")
	},
}

// kafkaGoMaxDialTime is the timeout of the net.Dialer in transport.go. It ends a dial before Transport.DialTimeout,
// whose own default is 5 s.
const kafkaGoMaxDialTime = 3 * time.Second

// kafkaGoProducer follows the type Writer in writer.go, and transport.go, of kafka-go 0.4.51.
var kafkaGoProducer = &libraryTable[ProducerConfig]{
	common: []commonSetting{
		{"BatchBytes", "batch.size", "1048576", sameSyntax()},
		{"BatchTimeout", "linger.ms", "1s", goDuration},
		{
			"Compression",
			"compression.type",
			"none",
			namedValues("Gzip", "gzip", "Snappy", "snappy", "Lz4", "lz4", "Zstd", "zstd"),
		},
		{"MaxAttempts", "retries", "10", attemptCount()},
		{
			"RequiredAcks",
			"acks",
			"RequireNone",
			namedValues("RequireNone", "0", "RequireOne", "1", "RequireAll", "all", "RequireAll", "-1"),
		},
		{"Transport.DialTimeout", "socket.connection.setup.timeout.ms", "3s", goDuration},
		{"Transport.MetadataTTL", "metadata.max.age.ms", "6s", goDuration},
		{"WriteBackoffMax", "retry.backoff.max.ms", "1s", goDuration},
		{"WriteBackoffMin", "retry.backoff.ms", "100ms", goDuration},
	},
	own: func(c *ProducerConfig) []SettingRule {
		return []SettingRule{
			{
				"Balancer",
				"RoundRobin",
				"how records are assigned to partitions; RoundRobin ignores their keys",
				bindEnum(
					[]string{
						Murmur2: "Murmur2Balancer", CRC32: "CRC32Balancer", FNV1a: "Hash", NoKeyHash: "RoundRobin",
					},
					func(i int) { c.Library.KeyHash = KeyHash(i) }),
			},
			{
				"BatchSize",
				"100",
				"maximum number of records in a batch",
				BindInt(intRangeAtLeast(1), &c.Library.BatchRecords),
			},
			{
				"WriteTimeout",
				"10s",
				"how long the client waits for a response; the broker gets half of it",
				bindGoDuration(&c.Library.ResponseTimeout),
			},
		}
	},
	derive: func(c *ProducerConfig, _ []Setting) {
		c.ConnectTimeout = min(c.ConnectTimeout, kafkaGoMaxDialTime)
		c.setSharedLibraryFields()
		c.Idempotence = false
		c.DeliveryTimeout = quantity.Forever
		c.MaxBlock = quantity.Forever
		c.MaxRequestSize = c.BatchSize
		// Zero selects the default.
		c.Linger = cmp.Or(c.Linger, time.Second)
		c.MetadataMaxAge = cmp.Or(c.MetadataMaxAge, 6*time.Second)
		c.MaxInFlight = 1                                // Each request has its own connection.
		c.RequestTimeout = c.Library.ResponseTimeout / 2 // Client.timeoutMs in client.go
		c.RequestOverhead = c.Library.ResponseTimeout - c.RequestTimeout
	},
}

// kafkaJSProducer follows src/index.js, src/producer and src/retry/defaults.js of KafkaJS 2.2.4.
var kafkaJSProducer = &libraryTable[ProducerConfig]{
	common: []commonSetting{
		{"acks", "acks", "-1", namedValues("-1", "all")},
		{
			"compression",
			"compression.type",
			"None",
			namedValues("None", "none", "GZIP", "gzip", "Snappy", "snappy", "LZ4", "lz4", "ZSTD", "zstd"),
		},
		{"connectionTimeout", "socket.connection.setup.timeout.ms", "1000", sameSyntax()},
		{"idempotent", "enable.idempotence", "false", sameSyntax()},
		{"maxInFlightRequests", "max.in.flight.requests.per.connection", "1000000", sameSyntax()},
		{"metadataMaxAge", "metadata.max.age.ms", "300000", sameSyntax()},
		{"retry.initialRetryTime", "retry.backoff.ms", "300", sameSyntax()},
		{"retry.maxRetryTime", "retry.backoff.max.ms", "30000", sameSyntax()},
		{"retry.retries", "retries", "5", sameSyntax()},
		{"timeout", "request.timeout.ms", "30000", sameSyntax()},
		{"transactionTimeout", "transaction.timeout.ms", "60000", sameSyntax()},
		{"transactionalId", "transactional.id", "", sameSyntax()},
	},
	own: func(c *ProducerConfig) []SettingRule {
		return []SettingRule{
			{
				"requestTimeout",
				"30000",
				"how long the client waits for a response",
				bindMillis(intRangeAtLeast(1), &c.Library.ResponseTimeout),
			},
		}
	},
	derive: func(c *ProducerConfig, _ []Setting) {
		c.setSharedLibraryFields()
		c.Library.MetadataRetries = c.Retries
		c.Library.MetadataBackoff = c.RetryBackoff
		c.Linger = 0
		c.Library.BatchRecords = 1
		c.MaxRequestSize = 100 * unit.MiB
		c.DeliveryTimeout = quantity.Forever
		c.MaxBlock = quantity.Forever
		c.RequestOverhead = c.Library.ResponseTimeout - c.RequestTimeout
		// Kafka.producer always passes a retry option, so the unlimited default of an
		// idempotent producer never applies.
		c.Idempotence = c.Idempotence || c.Transactional
		if c.Idempotence {
			c.MaxInFlight = 1 // acquireBrokerLock in eosManager
		}
	},
	check: func(c *ProducerConfig, l *conflictList) {
		l.addIf(c.Idempotence && (c.Acks != AcksAll || c.Retries == 0), "enable.idempotence",
			"acks: -1 and at least one retry in an idempotent producer")
	},
	// enforceRequestTimeout was off by default.
	earlier: []earlierDefaults{{before: LibraryVersion{2}, settings: "requestTimeout=2147483647"}},
}

// pythonProducerSettings lists the settings that kafka-python and aiokafka share.
var pythonProducerSettings = []commonSetting{
	{"compression_type", "compression.type", "None", namedValues("None", "none")},
	{"linger_ms", "linger.ms", "0", sameSyntax()},
	{"max_request_size", "max.request.size", "1048576", sameSyntax()},
	{"metadata_max_age_ms", "metadata.max.age.ms", "300000", sameSyntax()},
	{"retry_backoff_ms", "retry.backoff.ms", "100", sameSyntax()},
	{"security_protocol", "security.protocol", "PLAINTEXT", sameSyntax()},
	{"transaction_timeout_ms", "transaction.timeout.ms", "60000", sameSyntax()},
	{"transactional_id", "transactional.id", "", sameSyntax()},
}

// kafkaPythonProducer follows DEFAULT_CONFIG in kafka/producer/kafka.py of kafka-python 3.0.13.
var kafkaPythonProducer = buildKafkaPythonProducer()

func buildKafkaPythonProducer() *libraryTable[ProducerConfig] {
	const maxIdempotentInFlight = 5
	allowsIdempotence := func(c *ProducerConfig) bool {
		return c.Acks == AcksAll && c.Retries > 0 && c.MaxInFlight <= maxIdempotentInFlight
	}
	return &libraryTable[ProducerConfig]{
		common: slices.Concat(pythonProducerSettings, []commonSetting{
			{"acks", "acks", "all", sameSyntax()},
			{"batch_size", "batch.size", "16384", sameSyntax()},
			{"buffer_memory", "buffer.memory", JavaLongMaxText, sameSyntax()},
			{"delivery_timeout_ms", "delivery.timeout.ms", "120000", sameSyntax()},
			{"enable_idempotence", "enable.idempotence", "true", sameSyntax()},
			{"max_block_ms", "max.block.ms", "60000", sameSyntax()},
			{"max_in_flight_requests_per_connection", "max.in.flight.requests.per.connection", "5", sameSyntax()},
			{"reconnect_backoff_max_ms", "reconnect.backoff.max.ms", "30000", sameSyntax()},
			{"reconnect_backoff_ms", "reconnect.backoff.ms", "50", sameSyntax()},
			{"request_timeout_ms", "request.timeout.ms", "30000", sameSyntax()},
			{"retries", "retries", "2147483647", sameSyntax()},
		}),
		derive: func(c *ProducerConfig, settings []Setting) {
			buffer := c.BufferMemory
			c.setSharedLibraryFields()
			c.BufferMemory = buffer
			c.RetryBackoffMax = c.RetryBackoff
			c.MetadataMinAge = c.RetryBackoff
			c.ConnectTimeoutMax = 30 * time.Second
			if timeout, _ := FindSetting(settings, "delivery.timeout.ms"); timeout.DefaultSource != "" {
				c.DeliveryTimeout = c.RequestTimeout // Before 2.2, a queued batch expired after request_timeout_ms.
			}
			c.Idempotence = c.Idempotence && allowsIdempotence(c)
		},
		check: func(c *ProducerConfig, l *conflictList) {
			l.addIf(asksForIdempotence(l.settings) && !allowsIdempotence(c), "enable.idempotence transactional.id",
				"acks: all, at least one retry and at most 5 requests in flight in an idempotent producer")
		},
		earlier: []earlierDefaults{
			{before: LibraryVersion{2, 1}, settings: "buffer.memory=33554432 reconnect.backoff.max.ms=1000"},
			{before: LibraryVersion{2, 2}, settings: "retries=0 delivery.timeout.ms=30000"},
			{before: LibraryVersion{3}, settings: "acks=1 enable.idempotence=false", only: withoutIdempotence},
			{before: LibraryVersion{3}, settings: "max.in.flight.requests.per.connection=1", only: withIdempotence},
		},
	}
}

// aiokafkaProducer follows AIOKafkaProducer in aiokafka/producer/producer.py of aiokafka 0.15.0.
var aiokafkaProducer = &libraryTable[ProducerConfig]{
	common: slices.Concat(pythonProducerSettings, []commonSetting{
		{"acks", "acks", "1", sameSyntax()},
		{"enable_idempotence", "enable.idempotence", "false", sameSyntax()},
		{"max_batch_size", "batch.size", "16384", sameSyntax()},
		{"request_timeout_ms", "request.timeout.ms", "40000", sameSyntax()},
	}),
	derive: func(c *ProducerConfig, settings []Setting) {
		c.ConnectTimeout = c.RequestTimeout
		c.setSharedLibraryFields()
		c.MaxInFlight = 1
		c.RetryBackoffMax = c.RetryBackoff
		c.MaxBlock = c.RequestTimeout
		c.DeliveryTimeout = c.RequestTimeout
		c.Idempotence = c.Idempotence || c.Transactional
		if c.Idempotence {
			setUnlessExplicit(settings, "acks", &c.Acks, AcksAll)
		}
	},
	check: func(c *ProducerConfig, l *conflictList) {
		l.addIf(c.Idempotence && c.Acks != AcksAll, "acks", "acks: all in an idempotent producer")
	},
}
