package objectives

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// Families of metrics, as prefixes of their names.
var (
	allMetrics = []string{""}
	// consumerDelays grow while a group falls behind.
	consumerDelays = []string{
		"lag.",
		metricname.DeliveryLatency,
		metricname.WindowsDelay,
		metricname.ViewAge,
		metricname.RecordsLostRetention,
	}
	// clientHarm grows while producers cannot write.
	clientHarm = slices.Concat(consumerDelays, []string{
		"produce.", metricname.RecordsLostBuffer, metricname.RecordsLostExpired, metricname.RecordsLostUnconfirmed,
		metricname.DurabilityEndToEnd,
	})
	failedSends = []string{
		metricname.RecordsLostExpired, metricname.DurabilityEndToEnd, metricname.ProduceSuccess,
		metricname.ProduceAvailability,
	}
	ackedLosses = []string{metricname.RecordsLostAcked, metricname.RecordsTruncated, "durability.", "loss."}
	outageTimes = []string{metricname.LeaderlessTime, metricname.LeaderFailover, "under_"}
	diskUsage   = []string{metricname.DiskUsed, metricname.DiskFullAfter}
	copyTimes   = []string{metricname.ReassignTime, metricname.RestartTime, metricname.UnderReplicatedTime}

	logSizeMetrics  = slices.Concat(diskUsage, copyTimes)
	fullDiskMetrics = slices.Concat(diskUsage, clientHarm, outageTimes)
)

// The reasons why a kind of warning withholds no pass.
var (
	simulated     = effect{reason: "the figures include the effect"}
	harmless      = effect{reason: "the real cluster behaves like the simulated one"}
	overstated    = effect{reason: "the real figures are better than the simulated ones"}
	notReported   = effect{reason: "the affected metrics have no data (coverage.go, omissions.go)"}
	unfinished    = effect{reason: "the affected figures are lower bounds (unfinished.go)"}
	withinMargin  = effect{reason: "the margins or the confidence interval cover the difference"}
	interpreted   = effect{reason: "it states how input was read or completed; guesses.go covers the decisive values"}
	unknownEffect = effect{reason: "neither the direction nor the size of the effect is known"}
	measured      = effect{reason: "it concerns a measurement, which reports what real Kafka did"}
	ofPods        = effect{reason: "where pods run and how they scale changes no verdict beyond what is simulated"}
)

// effectOfWarning has an entry for every kind of warning and caveat.
var effectOfWarning = map[diag.Kind]effect{
	// The scenario does not describe the real system.
	diag.HardwareGuess: {
		reason:          "the default hardware is the bottleneck",
		metrics:         allMetrics,
		overturnsProofs: true,
		mayOverstate:    true,
	},
	diag.ProviderQuotaExceeded: {
		reason: "the traffic exceeds a quota of the provider", metrics: allMetrics, overturnsProofs: true,
	},
	diag.HostsAsZones: {
		reason:  "the manifest's racks are hosts, not zones. If that is intended, add `racks` next to `from`",
		metrics: allMetrics, overturnsProofs: true,
	},
	diag.ClientVersionDiffers: {
		metrics: allMetrics, overturnsProofs: true, canReachLimit: (*objectiveEvaluator).dependsOnRecords,
	},
	diag.ClientIncompatible: {
		metrics: allMetrics, overturnsProofs: true, canReachLimit: (*objectiveEvaluator).dependsOnRecords,
	},
	diag.TransactionTopicUnavailable: {metrics: clientHarm},

	// The harm begins after the end of the runs.
	diag.DisksTooSmall: { // All replicas can stop at once, which no proof allows for.
		reason: "the disks are too small for the retained data", metrics: allMetrics, overturnsProofs: true,
	},
	diag.UploadsOverloaded: {
		reason:  "the uploads to the object store cannot sustain the load, so the disks fill up",
		metrics: slices.Concat(fullDiskMetrics, []string{metricname.TieredLocalSize, metricname.TieredUploadLag}),
		// The runs include a backlog that drains.
		canReachLimit: func(ev *objectiveEvaluator, _ float64) bool {
			return len(tiered.OverloadWarnings(ev.trafficCoverage.spec)) > 0
		},
	},
	diag.BurstCreditsRunOut: {metrics: slices.Concat(clientHarm, outageTimes, []string{metricname.BrokerUtilization})},
	diag.ShareLocksExpire: {
		reason: "the group may never recover from a backlog, because a full poll outlasts its locks",
		metrics: slices.Concat(consumerDelays,
			[]string{metricname.RecordsDuplicatedConsumed, metricname.RecordsLostSkipped}),
	},

	// The logs are smaller than the real ones.
	diag.LogSizeAssumed: {
		reason:  "a topic has unlimited retention. Set retention.ms to the age of its oldest record",
		metrics: logSizeMetrics,
	},
	diag.CleanerOverloaded: {
		reason:  "the log cleaner cannot sustain the load, so compacted logs can grow larger",
		metrics: slices.Concat(logSizeMetrics, []string{"compaction."}),
	},
	diag.CleanerOff: {reason: "without the log cleaner, __consumer_offsets grows without limit", metrics: diskUsage},
	diag.ChangelogEmpty: {
		metrics:       slices.Concat(consumerDelays, []string{metricname.RebalancePause, metricname.RTOConsumers}),
		canReachLimit: (*objectiveEvaluator).canRestoreState,
	},
	diag.WipeUnderstated: {
		metrics:       []string{metricname.RecordsLostAcked, metricname.RecordsTruncated, "durability."},
		canReachLimit: (*objectiveEvaluator).countsOlderRecords,
	},
	diag.RereadShortened: {
		metrics: slices.Concat(consumerDelays,
			[]string{metricname.RecordsDuplicatedConsumed, metricname.RTOConsumers}),
		canReachLimit: (*objectiveEvaluator).isOfBatchModel,
	},

	// The figures lack a fault, or some of its effects.
	diag.FaultSkipped: {metrics: allMetrics},
	diag.RareRandomFault: {
		reason:        "the random faults are too rare for these runs. Give one a start time, or use period=year",
		metrics:       slices.Concat(clientHarm, outageTimes, ackedLosses),
		canReachLimit: (*objectiveEvaluator).canRareFaultReachLimit,
	},
	diag.FaultInWarmup: {
		reason: "a fault starts during the warm-up, which the figure excludes. Start it later, or shorten warmup",
		metrics: []string{
			"lag.", metricname.DeliveryLatency, metricname.ProduceLatency, metricname.ProduceStall,
			metricname.ProduceAvailability,
		},
	},
	diag.FaultSparesServices: {
		reason:  "a network fault does not affect service calls. Use service_slow or service_errors",
		metrics: slices.Concat(consumerDelays, []string{"requests."}),
	},
	diag.SkippedRecordsNotCounted: {
		reason:        "a consumer crash can skip records, and none is simulated. Add a random consumer_crash fault",
		metrics:       []string{metricname.RecordsLostSkipped, metricname.DurabilityEndToEnd},
		canReachLimit: (*objectiveEvaluator).hasSkippingGroup,
	},

	// No model simulates the effect, or the metric does not count it.
	diag.FlushWithoutTimer:      {metrics: []string{"produce.", metricname.DeliveryLatency, "lag."}},
	diag.StreamsPartitionsAdded: {metrics: consumerDelays},
	diag.TimeoutsConflict:       {metrics: slices.Concat(outageTimes, []string{metricname.ProduceStall, "isr."})},
	diag.SessionGapTooShort:     {metrics: []string{metricname.WindowsWrong}},
	diag.ValidatorMissedErrors:  {metrics: []string{metricname.RolloutDetectionTime}},
	diag.PollPauseIgnored:       {metrics: consumerDelays},
	diag.AutoscalerPaused:       {metrics: consumerDelays},
	diag.RecordTooLarge: { // A rejected record has no lag or latency, and ends a stall.
		metrics: slices.Concat(consumerDelays, []string{metricname.ProduceStall, metricname.ProduceLatency}),
	},
	diag.RareCommitsIgnored: {
		metrics: []string{metricname.RecordsDuplicatedConsumed}, canReachLimit: (*objectiveEvaluator).hasFault,
	},
	diag.StandbyNotConsumed: {metrics: consumerDelays, canReachLimit: (*objectiveEvaluator).hasFailedOver},
	diag.EphemeralStorage: {
		reason:          "a broker with ephemeral storage loses its logs with its pod. Use persistent volumes",
		metrics:         slices.Concat(ackedLosses, copyTimes),
		overturnsProofs: true,
		canReachLimit:   (*objectiveEvaluator).dependsOnEphemeralLogs,
	},

	// Only the batch model simulates the effect.
	diag.RestartDoesNotWait: { // A few windows miss it too, because it takes a race.
		reason:  "the restart can stop the last in-sync replica of a partition; add a pause",
		metrics: clientHarm, canReachLimit: (*objectiveEvaluator).canRestartStopLastReplica,
	},
	diag.SocketBuffersIgnored: {
		reason: "socket buffers may limit the throughput", metrics: clientHarm, isOfFlowModel: true,
	},
	diag.RequestQuotaIgnored: {
		reason: "request_percentage throttles a client at the peak", metrics: clientHarm, isOfFlowModel: true,
	},
	diag.QuotaDuringOutage: {
		reason: "a client reaches its quota while a broker is down", metrics: clientHarm, isOfFlowModel: true,
	},
	diag.FetchWaitTooLong: {
		reason: "a group cannot keep up with its fetch.min.bytes", metrics: consumerDelays, isOfFlowModel: true,
	},
	diag.FetchTimesOut: {reason: "the fetches of a group time out", metrics: consumerDelays, isOfFlowModel: true},
	diag.BackoffExceedsPollInterval: {
		reason: "a consumer leaves its group when it retries a record", isOfFlowModel: true,
		metrics: slices.Concat(consumerDelays, []string{"rebalance", metricname.RecordsDuplicatedConsumed}),
	},
	diag.FaultDuringDegradation: {
		reason: "a broker is down while its cluster is degraded", isOfFlowModel: true,
		metrics: slices.Concat(ackedLosses, []string{"under_", metricname.ProduceStall}),
	},
	diag.RemoteReadsOverloaded: {
		reason: "reads from the object store overload the brokers", isOfFlowModel: true,
		metrics: []string{metricname.LagDrain},
	},
	diag.CombinationIgnored: {
		reason: "the interaction of two features is not simulated, as a warning explains", isOfFlowModel: true,
		metrics: slices.Concat(consumerDelays, copyTimes, []string{metricname.RecordsLostSkipped, "requests."}),
	},

	// The flow model's margins assume that windows have found what it misses altogether, such as a queue at the peak.
	diag.ExactUnfinished: {
		reason:  "the detailed runs did not finish. Run it again with more time or free memory",
		metrics: allMetrics, canReachLimit: (*objectiveEvaluator).needsWindows,
	},

	// The confidence interval can be too narrow.
	diag.FewIncidentSamples: {
		reason:  "few simulated incidents determine the estimate. To simulate more, add a `precision` key",
		metrics: ackedLosses, canReachLimit: (*objectiveEvaluator).failsWithTwiceTheLoss,
	},
	diag.TotalLossUncertain: {
		reason:  "the frequency of losing all replicas is uncertain",
		metrics: ackedLosses, canReachLimit: (*objectiveEvaluator).failsWithTwiceTheLoss,
	},

	diag.BrokersOverloaded:        simulated,
	diag.UploadQuotaExceeded:      simulated,
	diag.ServiceBacklog:           simulated,
	diag.ProducerConnectionLimit:  simulated,
	diag.DiskFull:                 simulated,
	diag.TombstonesMissed:         simulated,
	diag.ConfigChangeRejected:     simulated,
	diag.QuorumLost:               simulated,
	diag.BrokerNotRegistered:      simulated,
	diag.RecordRejected:           simulated,
	diag.TransactionTimedOut:      simulated,
	diag.ConsumerLeftGroup:        simulated,
	diag.NoValidOffset:            simulated,
	diag.FlushIneffective:         simulated,
	diag.ThrottleTooLow:           simulated,
	diag.QuorumInOneRack:          simulated,
	diag.MinISRCapped:             simulated,
	diag.SocketBuffersTooSmall:    simulated,
	diag.OffsetsTopicUnavailable:  simulated,
	diag.TransactionTooLong:       simulated,
	diag.StandbyTooLate:           simulated,
	diag.GroupCannotStart:         simulated,
	diag.ClientRackUnknown:        simulated,
	diag.ClientRackUnused:         simulated,
	diag.ClientRackShared:         simulated,
	diag.ForwardedRecordTooLarge:  simulated,
	diag.SharedDisk:               simulated,
	diag.EvacuationIncomplete:     simulated,
	diag.SwitchStaysInCluster:     simulated,
	diag.SwitchWithoutStandby:     simulated,
	diag.SwitchWithoutCheckpoints: simulated,
	diag.SwitchWithoutOutput:      simulated,
	diag.SwitchWithoutState:       simulated,

	diag.TrafficNotApplied:      harmless,
	diag.TieringSavesNothing:    harmless,
	diag.ObjectStoreUnused:      harmless,
	diag.QuotaUnused:            harmless,
	diag.CustomPartitioner:      harmless,
	diag.CompressionRatioUnused: harmless,
	diag.FaultNeverOccurs:       harmless,
	diag.FaultWithoutEffect:     harmless,
	diag.FaultMissesWindow:      harmless,
	diag.ServiceNeverCalled:     harmless,
	diag.RetryBufferUnused:      harmless,
	diag.ValidatorInactive:      harmless,
	diag.RolloutShareLowered:    harmless,
	diag.SettingHarmless:        harmless,

	diag.CompactionIgnored:     overstated,
	diag.RackAssignmentIgnored: overstated,

	diag.UnsimulatedOverload:   notReported,
	diag.RecoveryNotReported:   notReported,
	diag.WindowsNotReported:    notReported,
	diag.ProducerIdle:          notReported,
	diag.TopicNotWritten:       notReported,
	diag.ObjectiveMissesLosses: notReported,

	diag.ReassignmentUnfinished: unfinished,
	diag.RestartUnfinished:      unfinished,
	diag.RestartIncomplete:      unfinished,
	diag.RestartTooSlow:         unfinished,
	diag.ReplicasOutOfSync:      unfinished,
	diag.LagNotDrained:          unfinished,
	diag.RequestsPending:        unfinished,

	diag.FewerRuns:               withinMargin,
	diag.RequestsMayQueue:        withinMargin,
	diag.JavaTransactionsAssumed: withinMargin,
	diag.KafkaVersionTooOld:      withinMargin,
	diag.KafkaVersionTooNew:      withinMargin,

	diag.ScheduledFaultsIgnored:     interpreted,
	diag.ZonesNotListed:             interpreted,
	diag.SettingNeedsNewerKafka:     interpreted,
	diag.SettingRejected:            interpreted,
	diag.ClientVersionAssumed:       interpreted,
	diag.ClientVersionUnknown:       interpreted,
	diag.TransactionIntervalAssumed: interpreted,
	diag.RateUnitSuspect:            interpreted,
	diag.ScheduleOffset:             interpreted,
	diag.TraceNote:                  interpreted,
	diag.TraceCaveat:                interpreted,
	diag.TraceStartsDiffer:          interpreted,
	diag.TraceStartAssumed:          interpreted,
	diag.BackoffPauseAssumed:        interpreted,
	diag.OffsetStoreAssumed:         interpreted,
	diag.StreamsSettingUnused:       interpreted,
	diag.FaultDurationIgnored:       interpreted,
	diag.SwitchWithSeveralMirrors:   interpreted,
	diag.PercentageAsNines:          interpreted,
	diag.ImportCaveat:               interpreted,
	diag.ImportNote:                 interpreted,

	diag.SettingIgnored:      {reason: "it depends on the setting and its value (unmodelled.go)"},
	diag.ManifestKeyIgnored:  unknownEffect,
	diag.ManifestKeysIgnored: unknownEffect,
	diag.RandomFaultSkipped:  {reason: "a real fault cannot strike a broker that is down either"},
	diag.StorageAssumed:      unknownEffect,
	diag.MoreWarnings:        unknownEffect,
	diag.Unclassified:        unknownEffect,

	diag.AutoscalerStuck:         ofPods,
	diag.AutoscalerTopicsDiffer:  ofPods,
	diag.AutoscalerNeverStarts:   ofPods,
	diag.AutoscalerOscillates:    ofPods,
	diag.AutoscalerMaxTooHigh:    ofPods,
	diag.AutoscalerMayStick:      ofPods,
	diag.AutoscalerTargetTooLow:  ofPods,
	diag.AutoscalerTargetTooHigh: ofPods,
	diag.ShareLagUnseen:          simulated,
	diag.ShareLagAssumed:         ofPods,
	diag.GroupSizeRounded:        ofPods,
	diag.ConcurrencyIgnored:      ofPods,
	diag.SingleInstanceInZones:   ofPods,
	diag.FaultSparesClients:      ofPods,

	diag.MeasurementDisturbed:    measured,
	diag.UserlandProxy:           measured,
	diag.MeasuredWithoutTLS:      measured,
	diag.PageCacheKept:           measured,
	diag.SlowedByCPUQuota:        measured,
	diag.CrossZoneNotMeasured:    measured,
	diag.StreamsRebalanceDiffers: measured,
	diag.ClusterNotRecovered:     measured,
	diag.RebalancesNotCounted:    measured,
	diag.ShareLagOverstated:      measured,
}
