// Package clientrules is the table of how the client libraries differ in connecting, producing, consuming and
// group membership. The models read these rules instead of checking which library a client uses.
// docs/kafka.md B cites the sources. A library's settings are in scenarios/kafkaconfig.
package clientrules

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// Rules holds the behaviour of one client library.
type Rules struct {
	Connection
}

// Of returns the rules of a client library.
func Of(client scenario.Client) Rules {
	switch client {
	case scenario.FranzGo:
		return Rules{
			Connection{Metadata: MetadataAfterMinAge, Reconnect: BackOffPerRequest, DialsPerRequest: true, TimesOutPerResponse: true, StartsWithOneInFlight: true},
		}
	case scenario.Librdkafka:
		return Rules{
			Connection{Metadata: MetadataFromAnyResponsive, Reconnect: BackOffPerAttempt, ScansForTimeouts: true},
		}
	case scenario.Java:
	}
	return Rules{
		Connection{Metadata: MetadataFromLeastLoaded, Reconnect: BackOffPerFailure, GrowsConnectTimeout: true, PausesWhenThrottled: true},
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
