package kafkaconfig

// This file lists the settings without a rule in the models, for the libraries with their own names. The names
// come from Config of Sarama 1.62.0, from Writer, WriterConfig, ReaderConfig, Transport and Dialer of
// kafka-go 0.4.51, from types/index.d.ts of KafkaJS 2.2.4, from DEFAULT_CONFIG of kafka-python 2.0 to 3.0,
// and from the constructors of aiokafka 0.15.0.

// Explanations that the libraries share.
const (
	plumbingExplanation   = "It configures names, addresses, credentials, serializers, callbacks, logging or metrics"
	otherValueExplanation = "The simulation uses the library's default. " +
		"Another value changes the client's throughput, or how soon it " +
		"notices a fault and recovers"
	partitionerExplanation = "The simulation uses the library's default partitioner. " +
		"Another one changes which partitions get the records"
	arrivalsExplanation = "The scenario's arrivals key determines whether the application waits for each send"
)

func unusedSaramaSettings() (harmless, unmodelled []UnusedSettingGroup) {
	harmless = []UnusedSettingGroup{
		{
			Explanation: plumbingExplanation,
			clientSettings: `Admin.* ApiVersionsRequest ClientID Metadata.AllowAutoTopicCreation Metadata.Full MetricRegistry Net.KeepAlive
				Net.LocalAddr Net.Proxy.* Net.ResolveCanonicalBootstrapServers Net.SASL.* Net.TLS.Config Version`,
			producerSettings: "Producer.Interceptors Producer.Return.Errors Producer.Return.Successes",
			consumerSettings: "Consumer.Group.Member.UserData Consumer.Interceptors Consumer.Offsets.CommitInterval " +
				"Consumer.Return.Errors",
		},
		{
			Explanation: "Sarama's producers and consumers share one Config, " +
				"and this client does not depend on the setting",
			producerSettings: "Consumer.* RackID",
			consumerSettings: "Net.MaxOpenRequests Producer.*",
		},
	}
	return harmless, []UnusedSettingGroup{
		{
			Explanation:      partitionerExplanation,
			producerSettings: "Producer.Partitioner=NewHashPartitioner|NewReferenceHashPartitioner",
		},
		{
			Explanation: otherValueExplanation,
			clientSettings: `ChannelBufferSize=256 Metadata.Retry.Backoff=250ms Metadata.Retry.BackoffFunc Metadata.Retry.Max=3
				Metadata.SingleFlight=true Metadata.Timeout=0s Net.WriteTimeout=30s`,
			producerSettings: `Producer.CompressionLevel=CompressionLevelDefault Producer.Flush.MaxMessages=0 Producer.Retry.BackoffFunc
				Producer.Retry.MaxBufferBytes=0 Producer.Retry.MaxBufferLength=0 Producer.Transaction.Retry.Backoff=100ms
				Producer.Transaction.Retry.BackoffFunc Producer.Transaction.Retry.Max=50`,
			consumerSettings: `Consumer.Fetch.Max=0 Consumer.Group.Rebalance.Retry.Backoff=2s Consumer.Group.Rebalance.Retry.Max=4
				Consumer.Group.ResetInvalidOffsets=true Consumer.MaxProcessingTime=100ms Consumer.Offsets.Retention=0s
				Consumer.Offsets.Retry.Max=3 Consumer.Retry.BackoffFunc Consumer.Retry.Max=0`,
		},
	}
}

func unusedKafkaGoSettings() (harmless, unmodelled []UnusedSettingGroup) {
	harmless = []UnusedSettingGroup{
		{
			Explanation: plumbingExplanation,
			clientSettings: `Brokers Dialer.ClientID Dialer.Deadline Dialer.DialFunc Dialer.DualStack Dialer.FallbackDelay Dialer.KeepAlive
				Dialer.LocalAddr Dialer.Resolver Dialer.SASLMechanism ErrorLogger Logger Topic`,
			producerSettings: `Addr AllowAutoTopicCreation Completion Transport.ClientID Transport.Context Transport.Dial
				Transport.MetadataTopics Transport.Resolver Transport.SASL`,
			consumerSettings: "GroupID GroupTopics ReadLagInterval",
		},
		{Explanation: arrivalsExplanation, producerSettings: "Async"},
		{
			Explanation:      "kafka-go does not use it to produce or consume records",
			clientSettings:   "Dialer.TransactionalID",
			producerSettings: "QueueCapacity ReadTimeout",
		},
	}
	return harmless, []UnusedSettingGroup{
		{
			Explanation:      "Simulated readers belong to a consumer group, which assigns their partitions",
			consumerSettings: "Partition=0",
		},
		{
			Explanation: "A custom transport or dialer is not simulated. Write its fields instead, " +
				"as in Transport.MetadataTTL or Dialer.TLS",
			clientSettings:   "Dialer=DefaultDialer",
			producerSettings: "Transport=DefaultTransport",
		},
		{
			Explanation:      otherValueExplanation,
			producerSettings: "IdleConnTimeout=9m RebalanceInterval=15s Transport.IdleTimeout=30s",
			consumerSettings: `Dialer.Timeout=10s JoinGroupBackoff=5s MaxAttempts=3 OffsetOutOfRangeError=false PartitionWatchInterval=5s
				QueueCapacity=100 ReadBatchTimeout=10s RetentionTime=-1 WatchPartitionChanges=false`,
		},
	}
}

func unusedKafkaJSSettings() (harmless, unmodelled []UnusedSettingGroup) {
	harmless = []UnusedSettingGroup{
		{
			Explanation: plumbingExplanation,
			clientSettings: `allowAutoTopicCreation authenticationTimeout brokers clientId logCreator logLevel reauthenticationThreshold sasl sasl.*
			socketFactory topic`,
			producerSettings: "retry.restartOnFailure",
			consumerSettings: "eachMessage groupId maxInFlightRequests topics",
		},
	}
	return harmless, []UnusedSettingGroup{
		{
			Explanation:      partitionerExplanation,
			producerSettings: "createPartitioner=DefaultPartitioner|JavaCompatiblePartitioner",
		},
		{
			Explanation: "The scenario's processing and commit keys determine how records are processed and " +
				"when offsets are committed",
			consumerSettings: "autoCommitInterval autoCommitThreshold eachBatch eachBatchAutoResolve=true " +
				"partitionsConsumedConcurrently=1",
		},
		{
			Explanation:      otherValueExplanation,
			clientSettings:   "enforceRequestTimeout=true retry.factor=0.2 retry.multiplier=2",
			consumerSettings: "partitionAssigners=roundRobin retry.restartOnFailure retry.retries=5",
		},
	}
}

// unusedPythonSettings returns the unused settings that kafka-python and aiokafka share.
func unusedPythonSettings() (harmless, unmodelled []UnusedSettingGroup) {
	harmless = []UnusedSettingGroup{{
		Explanation:      plumbingExplanation,
		clientSettings:   "api_version bootstrap_servers client_id sasl_* ssl_*",
		producerSettings: "key_serializer value_serializer",
		consumerSettings: "check_crcs consumer_timeout_ms exclude_internal_topics group_id key_deserializer " +
			"value_deserializer",
	}}
	return harmless, []UnusedSettingGroup{
		{Explanation: partitionerExplanation, producerSettings: "partitioner=DefaultPartitioner"},
		{Explanation: otherValueExplanation, clientSettings: "connections_max_idle_ms=540000+"},
	}
}

func unusedKafkaPythonSettings() (harmless, unmodelled []UnusedSettingGroup) {
	harmless, unmodelled = unusedPythonSettings()
	harmless[0].clientSettings += ` allow_auto_create_topics api_version_auto_timeout_ms bootstrap_timeout_ms client_dns_lookup kafka_client
		metric_reporters metrics_* proxy_url selector sock_chunk_* socks5_proxy`
	harmless[0].producerSettings += " bootstrap_topics_filter"
	harmless[0].consumerSettings += " default_offset_commit_callback legacy_iterator " +
		"max_in_flight_requests_per_connection metric_group_prefix"
	unmodelled[1].clientSettings += " receive_buffer_bytes receive_message_max_bytes=1000000+ send_buffer_bytes " +
		"socket_options"
	unmodelled[1].consumerSettings += " enable_incremental_fetch_sessions=true"
	return harmless, unmodelled
}

func unusedAIOKafkaSettings() (harmless, unmodelled []UnusedSettingGroup) {
	harmless, unmodelled = unusedPythonSettings()
	harmless[0].clientSettings += " loop"
	harmless[0].producerSettings += " metrics_collector"
	return harmless, unmodelled
}
