package diag

// Kinds of warnings about a load that exceeds a capacity.
const (
	BrokersOverloaded Kind = "brokers_overloaded" // Subject is the resource, and Detail describes the onset
	// UnsimulatedOverload is like BrokersOverloaded, but the results ignore its effects.
	UnsimulatedOverload     Kind = "unsimulated_overload"
	ProviderQuotaExceeded   Kind = "provider_quota_exceeded" // the results ignore the provider's throttling
	CleanerOverloaded       Kind = "cleaner_overloaded"
	UploadsOverloaded       Kind = "uploads_overloaded"
	UploadQuotaExceeded     Kind = "upload_quota_exceeded"
	RemoteReadsOverloaded   Kind = "remote_reads_overloaded"
	ServiceBacklog          Kind = "service_backlog"
	ProducerConnectionLimit Kind = "producer_connection_limit"
	DiskFull                Kind = "disk_full"
	AutoscalerStuck         Kind = "autoscaler_stuck"
	TombstonesMissed        Kind = "tombstones_missed"
	HardwareGuess           Kind = "hardware_guess"
)

// Kinds of warnings about events in a run.
const (
	FaultSkipped          Kind = "fault_skipped"
	RandomFaultSkipped    Kind = "random_fault_skipped"
	ConfigChangeRejected  Kind = "config_change_rejected"
	QuorumLost            Kind = "quorum_lost"
	BrokerNotRegistered   Kind = "broker_not_registered"
	RecordRejected        Kind = "record_rejected" // Subject is the group that could not forward the record
	TransactionTimedOut   Kind = "transaction_timed_out"
	ConsumerLeftGroup     Kind = "consumer_left_group"
	NoValidOffset         Kind = "no_valid_offset"
	FlushIneffective      Kind = "flush_ineffective"
	ValidatorMissedErrors Kind = "validator_missed_errors"
	RestartDoesNotWait    Kind = "restart_does_not_wait" // the parser raises it if there is no pause
)

// Kinds of warnings about activities that had not finished when a run ended.
const (
	ReassignmentUnfinished Kind = "reassignment_unfinished"
	RestartUnfinished      Kind = "restart_unfinished"
	RestartIncomplete      Kind = "restart_incomplete" // counts the nodes that a rolling restart had reached
	ReplicasOutOfSync      Kind = "replicas_out_of_sync"
	LagNotDrained          Kind = "lag_not_drained"
	RequestsPending        Kind = "requests_pending"
)

// Kinds of warnings about the limits of a model.
const (
	SocketBuffersIgnored     Kind = "socket_buffers_ignored"
	FewerRuns                Kind = "fewer_runs" // the default number of runs was reduced
	TrafficNotApplied        Kind = "traffic_not_applied"
	FaultDuringDegradation   Kind = "fault_during_degradation"
	StreamsPartitionsAdded   Kind = "streams_partitions_added" // it has a Client
	RequestQuotaIgnored      Kind = "request_quota_ignored"    // it has a Client
	QuotaDuringOutage        Kind = "quota_during_outage"      // it has a Client
	CombinationIgnored       Kind = "combination_ignored"
	RecoveryNotReported      Kind = "recovery_not_reported"
	WindowsNotReported       Kind = "windows_not_reported"
	FewIncidentSamples       Kind = "few_incident_samples"
	ScheduledFaultsIgnored   Kind = "scheduled_faults_ignored"
	SkippedRecordsNotCounted Kind = "skipped_records_not_counted"
	ExactUnfinished          Kind = "exact_unfinished" // the comparison with the batch model was interrupted or failed
	TotalLossUncertain       Kind = "total_loss_uncertain"
	StorageAssumed           Kind = "storage_assumed" // a platform's storage is not public
)

// Kinds of warnings about a measurement on real Kafka.
const (
	MeasurementDisturbed    Kind = "measurement_disturbed" // Number is the repetition, from 1, and Detail is the reason
	UserlandProxy           Kind = "userland_proxy"
	MeasuredWithoutTLS      Kind = "measured_without_tls"
	PageCacheKept           Kind = "page_cache_kept"
	SlowedByCPUQuota        Kind = "slowed_by_cpu_quota"
	CrossZoneNotMeasured    Kind = "cross_zone_not_measured"
	StreamsRebalanceDiffers Kind = "streams_rebalance_differs"
	ClusterNotRecovered     Kind = "cluster_not_recovered"
	RebalancesNotCounted    Kind = "rebalances_not_counted"
	ShareLagOverstated      Kind = "share_lag_overstated"
)

// Kinds of warnings about a scenario's cluster and topics.
const (
	ThrottleTooLow              Kind = "throttle_too_low"
	DisksTooSmall               Kind = "disks_too_small"
	BurstCreditsRunOut          Kind = "burst_credits_run_out"
	LogSizeAssumed              Kind = "log_size_assumed"
	ZonesNotListed              Kind = "zones_not_listed"
	HostsAsZones                Kind = "hosts_as_zones"
	QuorumInOneRack             Kind = "quorum_in_one_rack"
	MinISRCapped                Kind = "min_isr_capped"
	TimeoutsConflict            Kind = "timeouts_conflict"
	SocketBuffersTooSmall       Kind = "socket_buffers_too_small"
	KafkaVersionTooOld          Kind = "kafka_version_too_old"
	KafkaVersionTooNew          Kind = "kafka_version_too_new"
	SettingNeedsNewerKafka      Kind = "setting_needs_newer_kafka"
	CompactionIgnored           Kind = "compaction_ignored"
	CleanerOff                  Kind = "cleaner_off"
	TieringSavesNothing         Kind = "tiering_saves_nothing"
	ObjectStoreUnused           Kind = "object_store_unused"
	QuotaUnused                 Kind = "quota_unused"
	OffsetsTopicUnavailable     Kind = "offsets_topic_unavailable"
	TransactionTopicUnavailable Kind = "transaction_topic_unavailable"
)

// Kinds of warnings about a scenario's producers and their traffic.
const (
	RecordTooLarge             Kind = "record_too_large"
	ProducerIdle               Kind = "producer_idle"
	CustomPartitioner          Kind = "custom_partitioner"
	CompressionRatioUnused     Kind = "compression_ratio_unused"
	RequestsMayQueue           Kind = "requests_may_queue"
	JavaTransactionsAssumed    Kind = "java_transactions_assumed"
	TransactionIntervalAssumed Kind = "transaction_interval_assumed"
	TransactionTooLong         Kind = "transaction_too_long"
	SingleInstanceInZones      Kind = "single_instance_in_zones"
	StandbyTooLate             Kind = "standby_too_late"
	StandbyNotConsumed         Kind = "standby_not_consumed"
	RateUnitSuspect            Kind = "rate_unit_suspect"
	ScheduleOffset             Kind = "schedule_offset"
	TraceNote                  Kind = "trace_note"
	TraceCaveat                Kind = "trace_caveat"
	TraceStartsDiffer          Kind = "trace_starts_differ"
)

// Kinds of warnings about a scenario's consumer groups.
const (
	TopicNotWritten            Kind = "topic_not_written"
	GroupCannotStart           Kind = "group_cannot_start"
	GroupSizeRounded           Kind = "group_size_rounded"
	ConcurrencyIgnored         Kind = "concurrency_ignored"
	FetchTimesOut              Kind = "fetch_times_out"
	FetchWaitTooLong           Kind = "fetch_wait_too_long"
	BackoffExceedsPollInterval Kind = "backoff_exceeds_poll_interval"
	BackoffPauseAssumed        Kind = "backoff_pause_assumed"
	OffsetStoreAssumed         Kind = "offset_store_assumed"
	ClientRackUnknown          Kind = "client_rack_unknown"
	ClientRackUnused           Kind = "client_rack_unused"
	ClientRackShared           Kind = "client_rack_shared"
	RackAssignmentIgnored      Kind = "rack_assignment_ignored"
	ForwardedRecordTooLarge    Kind = "forwarded_record_too_large"
	ChangelogEmpty             Kind = "changelog_empty"
	StreamsSettingUnused       Kind = "streams_setting_unused"
	SessionGapTooShort         Kind = "session_gap_too_short"
	ShareLocksExpire           Kind = "share_locks_expire"
)

// Kinds of warnings about a scenario's autoscalers.
const (
	AutoscalerTopicsDiffer  Kind = "autoscaler_topics_differ"
	AutoscalerNeverStarts   Kind = "autoscaler_never_starts"
	AutoscalerPaused        Kind = "autoscaler_paused"
	AutoscalerOscillates    Kind = "autoscaler_oscillates"
	AutoscalerMaxTooHigh    Kind = "autoscaler_max_too_high"
	AutoscalerMayStick      Kind = "autoscaler_may_stick"
	AutoscalerTargetTooLow  Kind = "autoscaler_target_too_low"
	AutoscalerTargetTooHigh Kind = "autoscaler_target_too_high"
	ShareLagUnseen          Kind = "share_lag_unseen"
	ShareLagAssumed         Kind = "share_lag_assumed"
)

// Kinds of warnings about a scenario's faults and failovers.
const (
	RareRandomFault          Kind = "rare_random_fault"
	FaultNeverOccurs         Kind = "fault_never_occurs"
	FaultWithoutEffect       Kind = "fault_without_effect"
	FaultInWarmup            Kind = "fault_in_warmup"
	FaultMissesWindow        Kind = "fault_misses_window"
	FaultDurationIgnored     Kind = "fault_duration_ignored"
	FaultSparesClients       Kind = "fault_spares_clients"
	FaultSparesServices      Kind = "fault_spares_services"
	TraceStartAssumed        Kind = "trace_start_assumed"
	SharedDisk               Kind = "shared_disk"
	RestartTooSlow           Kind = "restart_too_slow"
	EvacuationIncomplete     Kind = "evacuation_incomplete"
	WipeUnderstated          Kind = "wipe_understated"
	RereadShortened          Kind = "reread_shortened"
	SwitchStaysInCluster     Kind = "switch_stays_in_cluster"
	SwitchWithoutStandby     Kind = "switch_without_standby"
	SwitchWithoutCheckpoints Kind = "switch_without_checkpoints"
	SwitchWithoutOutput      Kind = "switch_without_output"
	SwitchWithoutState       Kind = "switch_without_state"
	SwitchWithSeveralMirrors Kind = "switch_with_several_mirrors"
)

// Kinds of warnings about a scenario's services and objectives.
const (
	ServiceNeverCalled    Kind = "service_never_called"
	RetryBufferUnused     Kind = "retry_buffer_unused"
	ValidatorInactive     Kind = "validator_inactive"
	RolloutShareLowered   Kind = "rollout_share_lowered"
	ObjectiveMissesLosses Kind = "objective_misses_losses"
	PercentageAsNines     Kind = "percentage_as_nines"
)

// Kinds of warnings about settings and imported files.
const (
	SettingIgnored      Kind = "setting_ignored"
	SettingRejected     Kind = "setting_rejected" // it is simulated, but the platform, client or autoscaler lacks it
	SettingHarmless     Kind = "setting_harmless"
	ImportCaveat        Kind = "import_caveat" // the simulation may differ from the file
	ImportNote          Kind = "import_note"   // a less important remark on how the file was read
	ManifestKeyIgnored  Kind = "manifest_key_ignored"
	ManifestKeysIgnored Kind = "manifest_keys_ignored"
	EphemeralStorage    Kind = "ephemeral_storage"
	PollPauseIgnored    Kind = "poll_pause_ignored"   // a framework sleeps between polls
	RareCommitsIgnored  Kind = "rare_commits_ignored" // a framework commits less often than simulated
)

// Kinds of warnings about a client library.
const (
	ClientVersionAssumed Kind = "client_version_assumed"
	ClientVersionUnknown Kind = "client_version_unknown"
	// An earlier release has a defect that at least one model omits.
	ClientVersionDiffers Kind = "client_version_differs"
	ClientIncompatible   Kind = "client_incompatible" // Kafka 4 rejects the requests of the client
	FlushWithoutTimer    Kind = "flush_without_timer"
)

// Kinds that stand in for others.
const (
	MoreWarnings Kind = "more_warnings" // counts the warnings that a result does not list
	Unclassified Kind = "unclassified"  // of a warning whose kind is unknown
)
