package controller

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// firstHeartbeatBackoff is the initial value of BrokerLifecycleManager.resendExponentialBackoff in Kafka 3.x.
const firstHeartbeatBackoff = 100 * time.Millisecond

// HeartbeatExpiry returns how long a broker keeps trying to deliver one heartbeat or registration. It is
// the retry timeout that BrokerServer gives the heartbeat channel.
func HeartbeatExpiry(c *scenario.Cluster) time.Duration {
	if c.Version.IsKafka3() {
		return c.Config.SessionTimeout / 2
	}
	return c.Config.HeartbeatInterval
}

// HeartbeatRetryDelay returns how long a broker waits after a heartbeat or registration has expired or
// been rejected (BrokerLifecycleManager.scheduleNextCommunicationAfterFailure). earlierFailures counts
// the failures since the last success. The jitter of 2 % in Kafka 3.x is not modelled.
func HeartbeatRetryDelay(c *scenario.Cluster, earlierFailures int) time.Duration {
	if !c.Version.IsKafka3() {
		return c.Config.HeartbeatInterval
	}
	delay := firstHeartbeatBackoff
	for ; earlierFailures > 0 && delay < c.Config.SessionTimeout; earlierFailures-- {
		delay *= 2
	}
	return min(delay, c.Config.SessionTimeout)
}
