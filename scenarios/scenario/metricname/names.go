// Package metricname declares the names of the metrics and builds their labels. The catalog in
// package scenario describes each metric.
//
// The names are plain strings, because results store them and the Go API accepts any string. A
// misspelt constant does not compile, and internal/testsupport/tidy rejects a literal that is used as a name.
package metricname

// Record counts.
const (
	RecordsGenerated          = "records.generated"
	RecordsAcked              = "records.acked"
	RecordsDelivered          = "records.delivered"
	RecordsLostAcked          = "records.lost.acked"
	RecordsLostBuffer         = "records.lost.buffer"
	RecordsLostExpired        = "records.lost.expired"
	RecordsLostUnconfirmed    = "records.lost.unconfirmed"
	RecordsLostClientCrash    = "records.lost.client_crash"
	RecordsLostRetention      = "records.lost.retention"
	RecordsLostSkipped        = "records.lost.skipped"
	RecordsInFlightAtEnd      = "records.in_flight_at_end"
	RecordsTruncated          = "records.truncated"
	RecordsPhantom            = "records.phantom"
	RecordsDuplicatedProduced = "records.duplicated.produced"
	RecordsDuplicatedConsumed = "records.duplicated.consumed"
	RecordsOutOfOrder         = "records.out_of_order"
	RecordsRetried            = "records.retried"
	RecordsDeadLettered       = "records.dead_lettered"
)

// Durability.
const (
	DurabilityStored        = "durability.stored"
	DurabilityStoredNines   = "durability.stored.nines"
	DurabilityAcked         = "durability.acked"
	DurabilityAckedNines    = "durability.acked.nines"
	DurabilityEndToEnd      = "durability.end_to_end"
	DurabilityEndToEndNines = "durability.end_to_end.nines"
	LossProbability         = "loss.probability"
	LossBoundAcked          = "loss.bound.acked"
	LossWorstAcked          = "loss.worst.acked"
	LossWorstTruncated      = "loss.worst.truncated"
	LossWorstTotal          = "loss.worst.total"
)

// Latency, partitions, consumer groups and broker load.
const (
	ProduceLatency        = "produce.latency"
	DeliveryLatency       = "delivery.latency"
	ProduceStall          = "produce.stall"
	ProduceAvailability   = "produce.availability"
	ProduceSuccess        = "produce.success"
	ProduceRate           = "produce.rate"
	LeaderlessTime        = "leaderless.time"
	UnderReplicatedTime   = "under_replicated.time"
	UnderMinISRTime       = "under_min_isr.time"
	ElectionsClean        = "elections.clean"
	ElectionsUnclean      = "elections.unclean"
	ISRShrinks            = "isr.shrinks"
	ISRExpands            = "isr.expands"
	Fencings              = "fencings"
	LeaderFailover        = "leader.failover"
	LagRecords            = "lag.records"
	LagTime               = "lag.time"
	LagCommitted          = "lag.committed"
	LagDrain              = "lag.drain"
	Rebalances            = "rebalances"
	RebalancePause        = "rebalance.pause"
	ConsumersMembers      = "consumers.members"
	ConsumersTime         = "consumers.time"
	ThrottledTime         = "throttled.time"
	NodesWait             = "nodes.wait"
	NodesTime             = "nodes.time"
	NetworkIn             = "network.in"
	NetworkOut            = "network.out"
	NetworkCrossZone      = "network.cross_zone"
	DiskWrite             = "disk.write"
	BrokerUtilization     = "broker.utilization"
	BrokerUtilizationPeak = "broker.utilization.peak"
)

// Services and their callers.
const (
	RequestsTotal         = "requests.total"
	RequestsAnswered      = "requests.answered"
	RequestsFailed        = "requests.failed"
	RequestsDropped       = "requests.dropped"
	RequestsInFlightAtEnd = "requests.in_flight_at_end"
	RequestsAvailability  = "requests.availability"
	RequestsLatency       = "requests.latency"
	ViewAge               = "view.age"
	ServiceBusy           = "service.busy"
)

// Reassignments, restarts and disk capacity.
const (
	ReassignTime  = "reassign.time"
	RestartTime   = "restart.time"
	DiskUsed      = "disk.used"
	DiskFullAfter = "disk.full.after"
)

// Time series that have no value for a whole run.
const (
	Leaderless      = "leaderless"
	UnderReplicated = "under_replicated"
	UnderMinISR     = "under_min_isr"
	Leaders         = "leaders"
)

// Log compaction.
const (
	RecordsSuperseded  = "records.superseded"
	TombstonesOverrun  = "tombstones.overrun"
	CompactionSize     = "compaction.size"
	CompactionBacklog  = "compaction.backlog"
	CleanerPasses      = "cleaner.passes"
	CleanerRead        = "cleaner.read"
	CleanerWritten     = "cleaner.written"
	CleanerUtilization = "cleaner.utilization"
)

// Regions and disaster recovery.
const (
	RegionsLost   = "regions.lost"
	RegionsLate   = "regions.late"
	RegionsDelay  = "regions.delay"
	SessionsMoved = "sessions.moved"
	SessionsSplit = "sessions.split"
	RPORecords    = "rpo.records"
	RPOAcked      = "rpo.acked"
	RPONoMirror   = "rpo.no_mirror"
	RPOTime       = "rpo.time"
	RTOProducers  = "rto.producers"
	RTOConsumers  = "rto.consumers"
)

// Rollouts.
const (
	RequestsWrong         = "requests.wrong"
	RolloutDetectionTime  = "rollout.detection_time"
	RolloutAlarms         = "rollout.alarms"
	RolloutShare          = "rollout.share"
	RolloutUsersAffected  = "rollout.users_affected"
	RolloutShadowRequests = "rollout.shadow.requests"
	RolloutShadowOverhead = "rollout.shadow.overhead"
)

// Windows and sessions.
const (
	WindowsTotal              = "windows.total"
	WindowsWrong              = "windows.wrong"
	WindowsWrongLost          = "windows.wrong.lost"
	WindowsWrongLate          = "windows.wrong.late"
	WindowsWrongDuplicated    = "windows.wrong.duplicated"
	WindowsWrongTimeout       = "windows.wrong.timeout"
	WindowsWrongSplit         = "windows.wrong.split"
	WindowsMissing            = "windows.missing"
	WindowsNoStop             = "windows.no_stop"
	RecordsLate               = "records.late"
	WindowsState              = "windows.state"
	WindowsStateDeduplication = "windows.state.deduplication"
	WindowsDelay              = "windows.delay"
)

// Tiered storage.
const (
	TieredLocalSize  = "tiered.local.size"
	TieredRemoteSize = "tiered.remote.size"
	TieredUploaded   = "tiered.uploaded"
	TieredUploadLag  = "tiered.upload.lag"
	TieredRead       = "tiered.read"
)
