// Package clientrules is the table of how the client libraries differ in connecting, consuming and
// group membership. The models read these rules instead of checking which library a client uses.
// docs/kafka.md B cites the sources. A library's settings are in scenarios/kafkaconfig, and its steps
// of producing in models/kafka/producer.
package clientrules

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// Rules holds the behaviour of one client library.
type Rules struct {
	Connection
	Consumer
	Group
}

// Of returns the rules of a client library.
func Of(client scenario.Client) Rules {
	switch client {
	case scenario.FranzGo:
		return Rules{
			Connection{Metadata: MetadataAfterMinAge, Reconnect: BackOffPerRequest, DialsPerRequest: true, TimesOutPerResponse: true, StartsWithOneInFlight: true},
			Consumer{AutoCommit: CommitPreviousPoll, AddsWaitToFetchTimeout: true, BacksOffFailedFetch: true, ValidatesPositions: true, KeepsFailedFollower: true},
			Group{RunsInBackground: true, SyncsInBackground: true, WaitsRebalanceTimeout: true, HeartbeatsAfterResponse: true, CommitsAfterSync: true},
		}
	case scenario.Librdkafka:
		return Rules{
			Connection{Metadata: MetadataFromAnyResponsive, Reconnect: BackOffPerAttempt, ScansForTimeouts: true},
			Consumer{AutoCommit: CommitStoredOffsets, Prefetches: true, WaitsForFullBatch: true, AddsWaitToFetchTimeout: true, SpacesReplicaChanges: true},
			Group{SyncsInBackground: true, HeartbeatsWhileSyncing: true, HasSessionTimer: true, CommitsOnlyOnRevoke: true, CommitsAfterSync: true},
		}
	case scenario.Java:
	}
	return Rules{
		Connection{Metadata: MetadataFromLeastLoaded, Reconnect: BackOffPerFailure, GrowsConnectTimeout: true, PausesWhenThrottled: true},
		Consumer{AutoCommit: CommitInPoll, FetchesOnlyInPoll: true, FailsCommitInRebalance: true},
		Group{HeartbeatsWhileSyncing: true},
	}
}

// Connection holds the rules of connections, for producers and consumers.
type Connection struct {
	Metadata              MetadataPolicy
	Reconnect             ReconnectPolicy
	DialsPerRequest       bool // A request dials its own connection. Otherwise the client tracks one connection per broker.
	GrowsConnectTimeout   bool // The connection setup timeout grows with each failed attempt.
	PausesWhenThrottled   bool // It sends nothing to a broker that throttles it, and extends the timeouts in flight.
	ScansForTimeouts      bool // Requests and records time out at a periodic scan, not at their exact deadlines.
	TimesOutPerResponse   bool // A request's timeout starts when the previous response arrives.
	StartsWithOneInFlight bool // An idempotent producer sends one request at a time until a broker has responded.
}

// Consumer holds the rules of fetching and committing.
type Consumer struct {
	AutoCommit             CommitPolicy
	Prefetches             bool // Background threads fill a queue, and back off after errors and while it is full.
	FetchesOnlyInPoll      bool // No fetch is sent while the application processes records.
	WaitsForFullBatch      bool // A call returns only when its batch is full or its timeout expires.
	AddsWaitToFetchTimeout bool // The maximum wait of a fetch does not count towards its timeout.
	BacksOffFailedFetch    bool // A response in which every partition failed starts a backoff.
	ValidatesPositions     bool // It checks committed offsets for truncation, and has its own rules for offset resets.
	KeepsFailedFollower    bool // It keeps retrying a read replica until its lease expires.
	SpacesReplicaChanges   bool // It backs off if it is redirected to a read replica again too soon.
	FailsCommitInRebalance bool // A commit during a rebalance fails instead of waiting.
}

// Group holds the rules of group membership, for models/kafka/groups.
type Group struct {
	RunsInBackground        bool // A loop of its own joins, heartbeats and retries, so poll plays no part. An error ends its session.
	SyncsInBackground       bool // It reads the JoinGroup response and sends SyncGroup while the application is busy.
	WaitsRebalanceTimeout   bool // The timeouts of JoinGroup and SyncGroup derive from the rebalance timeout.
	HeartbeatsAfterResponse bool // The heartbeat interval starts at the response instead of the request.
	HeartbeatsWhileSyncing  bool // Heartbeats start after JoinGroup instead of SyncGroup.
	HasSessionTimer         bool // The member gives up its partitions after a session timeout without a heartbeat response.
	CommitsOnlyOnRevoke     bool // A cooperative member does not commit before it rejoins.
	CommitsAfterSync        bool // A cooperative member commits before it revokes what SyncGroup took away.
}

// A MetadataPolicy determines when a client requests metadata, and from which broker.
type MetadataPolicy uint8

// The values of MetadataPolicy.
const (
	MetadataFromLeastLoaded   MetadataPolicy = iota // from the least loaded broker, after retry.backoff.ms
	MetadataAfterMinAge                             // from the brokers in turn, and only urgent requests before a minimum age
	MetadataFromAnyResponsive                       // from several brokers at once, after an error or at a scan
)

// A ReconnectPolicy determines the backoff between connection attempts.
type ReconnectPolicy uint8

// The values of ReconnectPolicy.
const (
	BackOffPerFailure ReconnectPolicy = iota // each failure doubles the backoff
	BackOffPerRequest                        // the request that needed the connection backs off
	BackOffPerAttempt                        // both the start and the failure of an attempt double the backoff
)

// A CommitPolicy determines when automatic commits happen, and what they cover.
type CommitPolicy uint8

// The values of CommitPolicy.
const (
	CommitInPoll        CommitPolicy = iota // in poll, for the records of earlier polls
	CommitPreviousPoll                      // on a timer with retries, for the records of earlier polls
	CommitStoredOffsets                     // on a timer, for the stored offsets
)
