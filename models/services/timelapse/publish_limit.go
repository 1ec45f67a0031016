package timelapse

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A PublishLimit describes how Kafka restricts the records of a service. The zero value does not
// restrict them.
type PublishLimit struct {
	RecordsPerSecond float64       // rate that a quota allows; 0 without a quota
	BurstSeconds     float64       // seconds' worth of records above that rate that make no call wait
	Timeout          time.Duration // longest that a call waits for the quota before it fails
	FailedFraction   float64       // fraction of the calls that fail because their record is too large
}

// SetPublishLimit restricts the records of a service. It must be called before the model is used.
func (m *Model) SetPublishLimit(service int, l PublishLimit) { m.publishLimits[service] = l }

// A publishQueue applies a PublishLimit on a testbed, as a token bucket with a queue.
type publishQueue struct {
	PublishLimit
	spentBurstSeconds float64  // part of BurstSeconds that is used up
	busyUntil         sim.Time // testbed time at which the last waiting record is accepted
	recordCount       float64  // records since the last resetCounters, including those of consumers' calls
}

// waitForQuota returns how long a service's record waits for its quota, and whether it is accepted.
// The burst allowance is measured in time of day, so that a speedup does not enlarge it.
func (tb *serviceTestbed) waitForQuota(now sim.Time, service int) (time.Duration, bool) {
	q := &tb.publishQueues[service]
	if q.recordCount++; q.RecordsPerSecond == 0 {
		return 0, true
	}
	if q.busyUntil < now {
		q.spentBurstSeconds, q.busyUntil = max(0, q.spentBurstSeconds-float64(now.Sub(q.busyUntil).Seconds()*tb.speedup)), now
	}
	if q.busyUntil.Sub(now) > q.Timeout {
		return q.Timeout, false
	}
	cost := tb.scaleFactor / q.RecordsPerSecond
	free := min(cost, (q.BurstSeconds-q.spentBurstSeconds)/tb.speedup)
	q.spentBurstSeconds, q.busyUntil = q.spentBurstSeconds+float64(free*tb.speedup), q.busyUntil.Add(time.Duration((cost-free)*float64(time.Second)))
	return q.busyUntil.Sub(now), true
}

// exceedsQuota reports whether a service has published faster than its quota allows in the time d
// since the last resetCounters.
func (tb *serviceTestbed) exceedsQuota(d time.Duration) bool {
	for i := range tb.publishQueues {
		if q := &tb.publishQueues[i]; q.RecordsPerSecond > 0 && q.recordCount*tb.scaleFactor > q.RecordsPerSecond*d.Seconds() {
			return true
		}
	}
	return false
}
