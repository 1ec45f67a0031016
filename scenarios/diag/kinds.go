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
	ConfigChangeRejected  Kind = "config_change_rejected"
	QuorumLost            Kind = "quorum_lost"
	BrokerNotRegistered   Kind = "broker_not_registered"
	RecordRejected        Kind = "record_rejected" // Subject is the group that could not forward the record
	TransactionTimedOut   Kind = "transaction_timed_out"
	ConsumerLeftGroup     Kind = "consumer_left_group"
	NoValidOffset         Kind = "no_valid_offset"
	RereadShortened       Kind = "reread_shortened" // the parser raises it for a group_switch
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
	StreamsPartitionsAdded   Kind = "streams_partitions_added"
	RequestQuotaIgnored      Kind = "request_quota_ignored"
	QuotaDuringOutage        Kind = "quota_during_outage"
	CombinationIgnored       Kind = "combination_ignored"
	RecoveryNotReported      Kind = "recovery_not_reported"
	WindowsNotReported       Kind = "windows_not_reported"
	FewIncidentSamples       Kind = "few_incident_samples"
	ScheduledFaultsIgnored   Kind = "scheduled_faults_ignored"
	SkippedRecordsNotCounted Kind = "skipped_records_not_counted"
	ExactUnfinished          Kind = "exact_unfinished" // the comparison with the batch model was interrupted or failed
	TotalLossUncertain       Kind = "total_loss_uncertain"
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

// Kinds of warnings about a scenario that code outside the parser inspects. The parser names its other
// kinds where it raises them.
const (
	ThrottleTooLow     Kind = "throttle_too_low"
	DisksTooSmall      Kind = "disks_too_small"
	BurstCreditsRunOut Kind = "burst_credits_run_out"
	LogsStartEmpty     Kind = "logs_start_empty"
	RareRandomFault    Kind = "rare_random_fault"
	ZonesNotListed     Kind = "zones_not_listed"
	RecordTooLarge     Kind = "record_too_large"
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
