package guarantee

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	// firstRetransmissionTimeout is how long TCP waits after the first loss. It doubles the wait after
	// each further one (RFC 6298; Linux, TCP_RTO_MIN).
	firstRetransmissionTimeout = 200 * time.Millisecond
	// negligibleChance is the chance per packet below which a series of losses is ignored. At a loss of
	// 5 %, five losses in a row just exceed it. They take 6 s, which can expire a broker's default session.
	negligibleChance = 3e-7
	// requestDelayCount is the number of one-way delays that a request takes on a new connection: a round
	// trip each for TCP, TLS and ApiVersions, and one for the request.
	requestDelayCount = 8
)

// LongestRequestDelay returns how long a network fault can hold up a request or a heartbeat.
func LongestRequestDelay(f *scenario.Fault) (delay time.Duration) {
	duration := min(f.Duration, scenario.Year)
	if f.Process != nil {
		duration = scenario.Year
	}
	switch {
	case f.Kind == scenario.NetworkDelay:
		return min(requestDelayCount*(f.Delay+f.Jitter), duration+f.Delay+f.Jitter)
	case f.Kind == scenario.NetworkPartition || f.Loss >= 1:
		return duration
	}
	for chance := f.Loss; chance >= negligibleChance && delay < duration; chance *= f.Loss {
		delay = 2*delay + firstRetransmissionTimeout
	}
	return delay
}

// MayExpireSession reports whether a network fault can hold up a broker's heartbeats until its
// session expires.
func MayExpireSession(c *scenario.BrokerConfig, f *scenario.Fault) bool {
	return !KeepsSession(c, LongestRequestDelay(f))
}
