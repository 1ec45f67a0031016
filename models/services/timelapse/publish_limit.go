package timelapse

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A PublishLimit describes how Kafka restricts the records of a service. The zero value does not
// restrict them.
type PublishLimit struct {
	RecordsPerSecond float64       // rate that a quota or the brokers allow; 0 without a limit
	BurstSeconds     float64       // seconds' worth of records above that rate that make no call wait
	Timeout          time.Duration // longest that a call waits for the quota before it fails
	FailedFraction   float64       // fraction of the calls that fail because their record is too large
}

// SetPublishLimit restricts the records of a service. It must be called before the model is used.
func (m *Model) SetPublishLimit(service int, l PublishLimit) { m.publishLimits[service] = l }

// A publishQueue applies a PublishLimit on a testbed, as a token bucket with a queue.
type publishQueue struct {
	PublishLimit
	addedLatencies    []time.Duration // of the active slowdown
	spentBurstSeconds float64         // part of BurstSeconds that is used up
	busyUntil         sim.Time        // testbed time at which the last waiting record is accepted
	recordCount       float64         // records since the last resetCounters, including those of consumers' calls
}

// waitForQuota returns how long a service's record waits for its quota, and whether it is accepted.
// The burst allowance is measured in time of day, so that a speedup does not enlarge it.
func (tb *serviceTestbed) waitForQuota(now sim.Time, service int) (time.Duration, bool) {
	q := &tb.publishQueues[service]
	q.recordCount++
	if q.RecordsPerSecond == 0 {
		return 0, true
	}
	if q.busyUntil < now {
		q.spentBurstSeconds = max(0, q.spentBurstSeconds-float64(now.Sub(q.busyUntil).Seconds()*tb.speedup))
		q.busyUntil = now
	}
	if q.busyUntil.Sub(now) > q.Timeout {
		return q.Timeout, false
	}
	cost := tb.scaleFactor / q.RecordsPerSecond
	free := min(cost, (q.BurstSeconds-q.spentBurstSeconds)/tb.speedup)
	q.spentBurstSeconds += float64(free * tb.speedup)
	q.busyUntil = q.busyUntil.Add(time.Duration((cost - free) * float64(time.Second)))
	return q.busyUntil.Sub(now), true
}

// exceedsQuota reports whether a service has published faster than its quota allows in the time d
// since the last resetCounters.
func (tb *serviceTestbed) exceedsQuota(d time.Duration) bool {
	for i := range tb.publishQueues {
		q := &tb.publishQueues[i]
		if q.RecordsPerSecond > 0 && q.recordCount*tb.scaleFactor > q.RecordsPerSecond*d.Seconds() {
			return true
		}
	}
	return false
}

// A PublishSlowdown is a period in which slow or overloaded brokers hold up a service's records.
type PublishSlowdown struct {
	ServiceIndex   int
	From, To       sim.Time
	AddedLatencies []time.Duration // equally likely additions to the acknowledgement latency; may be empty
	Limit          PublishLimit    // replaces the service's own limit if it allows a lower rate
}

// activeSlowdowns returns the publish slowdowns that are active at the given time.
func (d *DayInput) activeSlowdowns(at sim.Time) (all []*PublishSlowdown) {
	for i := range d.PublishSlowdowns {
		if x := &d.PublishSlowdowns[i]; x.From <= at && at < x.To {
			all = append(all, x)
		}
	}
	return all
}

// setSlowdowns replaces the testbed's publish slowdowns.
func (tb *serviceTestbed) setSlowdowns(active []*PublishSlowdown) {
	for i := range tb.publishQueues {
		q := &tb.publishQueues[i]
		q.PublishLimit = tb.publishLimits[i]
		q.addedLatencies = nil
		for _, x := range active {
			if x.ServiceIndex != i {
				continue
			}
			if len(x.AddedLatencies) > 0 {
				q.addedLatencies = x.AddedLatencies
			}
			if rate := x.Limit.RecordsPerSecond; rate > 0 && (q.RecordsPerSecond == 0 || rate < q.RecordsPerSecond) {
				q.PublishLimit = x.Limit
			}
		}
		q.spentBurstSeconds = min(q.spentBurstSeconds, q.BurstSeconds)
	}
}
