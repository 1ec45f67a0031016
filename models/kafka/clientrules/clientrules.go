// Package clientrules is the table of how the client libraries differ in connecting, producing, consuming and
// group membership. The models read these rules instead of checking which library a client uses.
// docs/kafka.md B cites the sources. A library's settings are in scenarios/kafkaconfig.
package clientrules

// Connection holds the rules of connections. Consumers follow only Metadata, DialsPerRequest and ScansForTimeouts, so
// their rows leave the other fields unset.
type Connection struct {
	Metadata  MetadataPolicy
	Reconnect ReconnectPolicy
	// A request dials its own connection. Otherwise the client tracks one connection per broker.
	DialsPerRequest bool
	// The maximum of an exponential backoff also applies before the jitter, for all clients of the library.
	CapsBackoffFirst      bool
	GrowsConnectTimeout   bool // The connection setup timeout grows with each failed attempt.
	PausesWhenThrottled   bool // It sends nothing to a broker that throttles it, and extends the timeouts in flight.
	ScansForTimeouts      bool // Requests and records time out at a periodic scan, not at their exact deadlines.
	TimesOutPerResponse   bool // A request's timeout starts when the previous response arrives.
	StartsWithOneInFlight bool // An idempotent producer sends one request at a time until a broker has responded.
}

// A MetadataPolicy determines when a client requests metadata, and from which broker.
type MetadataPolicy uint8

// The values of MetadataPolicy.
const (
	MetadataFromLeastLoaded MetadataPolicy = iota // from the least loaded broker, after retry.backoff.ms
	// MetadataAfterMinAge requests metadata from the brokers in turn, and only urgent requests before a minimum age.
	MetadataAfterMinAge
	MetadataFromAnyResponsive // from several brokers at once, after an error or at a scan
)

// A ReconnectPolicy determines the backoff between connection attempts.
type ReconnectPolicy uint8

// The values of ReconnectPolicy.
const (
	BackOffPerFailure ReconnectPolicy = iota // each failure doubles the backoff
	BackOffPerRequest                        // the request that needed the connection backs off
	BackOffPerAttempt                        // both the start and the failure of an attempt double the backoff
)
