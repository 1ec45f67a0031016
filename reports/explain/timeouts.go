package explain

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// This file has the clauses about waits that a timeout can end. They cite it only if the wait was long enough.

// canHaveExpired reports whether the wait was long enough for a timeout, which may have started a heartbeat earlier.
// The records of a percentile wait for only a part of an outage, so the longest stall or lag decides for them.
func (s situation) canHaveExpired(timeout, heartbeat time.Duration) bool {
	const tolerance = 0.8 // The first record can arrive some time after the outage has begun.
	longest := s.wait.Seconds
	if s.wait.Statistic != wait.Max {
		longest = max(longest, s.set.MaxOrZero(metricname.ProduceStall), s.set.MaxOrZero(metricname.LagTime))
	}
	return longest >= tolerance*(timeout-heartbeat).Seconds()
}

func (s situation) canBrokerSessionHaveExpired() bool {
	c := &s.cluster().Config
	return s.canHaveExpired(c.SessionTimeout, c.HeartbeatInterval)
}

func (s situation) describeSilentBroker() string {
	if f := s.cutLink(); f != nil {
		return "the link to cluster " + s.cluster().Name + " is down" +
			textIf(f.Duration != scenario.Forever, " for "+duration(f.Duration))
	}
	if timeout, text := s.requestTimeout(); s.canHaveExpired(timeout, 0) {
		if !s.isConsumerSide() && s.producerRules().KeepsSilentConnection {
			return s.client() + " gets no error, and gives up on each request only after " + text
		}
		return s.client() + " gets no error, and gives up on the connection only after " + text
	}
	return s.client() + " gets no error, and keeps waiting for a response"
}

func (s situation) describeLeaderFailover() string {
	if !s.canBrokerSessionHaveExpired() && !s.hasExhaustedRetries() {
		return s.fullDiskFirst() + "a partition is unavailable until its leader returns or is replaced"
	}
	return s.fullDiskFirst() + "the controller replaces a failed leader only after " + s.brokerSessionTimeout()
}

func (s situation) describeSilentFollower() string {
	maxLag := s.cluster().Config.ReplicaLagTimeMax
	if !s.canBrokerSessionHaveExpired() && !s.canHaveExpired(maxLag, 0) {
		return s.fullDiskFirst() + "a follower briefly stops fetching while it is in the ISR"
	}
	return s.fullDiskFirst() + "a follower that stops fetching stays in the ISR until " + s.brokerSessionTimeout() +
		" or " +
		setting("replica.lag.time.max.ms", duration(maxLag)) + " expires"
}

func (s situation) describeSilentMember() string {
	if !s.canHaveExpired(s.group.SessionTimeout(), s.group.Config.HeartbeatInterval) {
		return "it keeps its partitions until it returns or is replaced"
	}
	return "its partitions are reassigned only after " + s.sessionTimeout()
}

func (s situation) describeStuckMember() string {
	if s.group.Config.ResetNone && s.set.HasWarning(diag.NoValidOffset) {
		return "a consumer without a valid offset stops reading with " + s.consumerSetting("auto.offset.reset", "none")
	}
	if s.consumerRules().HeartbeatsBetweenRecords {
		return "a consumer that is stuck on a record keeps its partitions until it has missed its heartbeats for " +
			s.sessionTimeout()
	}
	limit := s.group.Config.MaxPollInterval
	return "a consumer that has stopped polling still sends heartbeats, and keeps its partitions" +
		textIf(limit != scenario.Forever && s.canHaveExpired(limit, 0),
			" for up to "+s.consumerSetting("max.poll.interval.ms", duration(limit)))
}
