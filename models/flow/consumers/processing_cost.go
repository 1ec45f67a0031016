package consumers

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// processingCost holds the time that a group's members spend per record. It is precomputed because
// every step of every member needs it.
type processingCost struct {
	workSecondsPerRecord           float64 // application's processing time per record on one thread, in seconds
	threadCount                    float64
	attemptsPerRecord              float64 // mean number of attempts, including the retries of processing.failures
	clientOverheadSecondsPerRecord float64 // client library overhead per record
	maxPollRecords                 float64 // value of the consumer setting max.poll.records
	commitLatency                  time.Duration
	commitWait                     time.Duration // the part of commitLatency that busy brokers cause
	commitSecondsPerRecord         float64       // commit latency, amortized per record
	flushFraction                  float64       // time in the short commits of Kafka Streams, per unit of working time
	fetchSecondsPerByte            float64       // time that a broker takes to send records over one connection

	serviceWaitSecondsPerRecord float64 // current wait for downstream services per record
	failedCallSecondsPerRecord  float64 // the part of that wait which retries failed calls
}

func newProcessingCost(group *scenario.Group, cluster *scenario.Cluster, oneWayDelay time.Duration) processingCost {
	h := cluster.Brokers[0].Hardware
	connection := scenario.ConnectionLoad{Window: cluster.Windows().Fetch(&group.Config), RTT: cluster.MedianRTT()}
	p := processingCost{
		workSecondsPerRecord: group.Processing.Time.Seconds(), threadCount: float64(max(1, group.Processing.Threads)),
		attemptsPerRecord:              1,
		clientOverheadSecondsPerRecord: host.ClientCPUCostOf(group.Client).PerConsumedRecord.Seconds(),
		maxPollRecords:                 float64(max(1, group.Config.MaxPollRecords)),
		fetchSecondsPerByte: 1/min(connection.Limit(), float64(h.NetworkBurst)) +
			h.InlineCPUPerMB().Seconds()/float64(unit.MB),
	}
	p.threadCount = min(p.threadCount, p.maxPollRecords) // A poll cannot keep more threads busy than it has records.
	if group.Delivery == scenario.ExactlyOnce {
		p.commitLatency = transactionCommitLatency(group,
			p.maxPollRecords*(p.workSecondsPerRecord/p.threadCount+p.clientOverheadSecondsPerRecord), oneWayDelay)
	} else if clientrules.AwaitsCommits(group) && !clientrules.CommitsPerBatch(group) { // A backlog has large batches.
		// A commit takes one round trip to the coordinator and another to replicate the offsets.
		p.commitLatency = 4 * oneWayDelay
		if clientrules.OfConsumer(group.Client).ReturnsSingleRecords {
			// Commits follow each other so closely that the followers are usually still completing
			// their previous fetch. That adds one round trip between the brokers.
			p.commitLatency += 2 * oneWayDelay
		}
	}
	p.commitSecondsPerRecord = p.commitLatency.Seconds() / p.maxPollRecords
	return p
}

// MaxMemberThroughput returns the records per second that a member of a group processes if nothing fails and
// its services have no queues.
func MaxMemberThroughput(p *setup.Scenario, group *scenario.Group) float64 {
	c := newProcessingCost(group, &p.Spec.Clusters[group.Cluster], p.NetworkDelayByCluster[group.Cluster])
	return 1 / (c.ownSecondsPerRecord(1, group.Processing.ServiceWait.Seconds()/c.threadCount) +
		c.commitSecondsPerRecord)
}

// secondsPerRecord returns the time that a member currently needs for one record.
func (g *group) secondsPerRecord(m *member) float64 {
	return g.secondsPerRecordWithServiceWait(m, g.processingCost.serviceWaitSecondsPerRecord)
}

func (g *group) secondsPerRecordWithServiceWait(m *member, serviceWaitSeconds float64) float64 {
	seconds := g.processingCost.ownSecondsPerRecord(m.slowdownFactor, serviceWaitSeconds)
	if m.isLagging && g.rules.Prefetches {
		seconds = max(seconds, g.starvedSecondsPerRecord(m))
	}
	if m.diskSecondsPerRecord > seconds || m.throttleSecondsPerRecord > seconds { // This is rare, and faster than max.
		return max(m.diskSecondsPerRecord, m.throttleSecondsPerRecord)
	}
	return seconds
}

// ownSecondsPerRecord returns the time that a member needs for one record if it never waits for a fetch.
func (c *processingCost) ownSecondsPerRecord(slowdownFactor, serviceWaitSeconds float64) float64 {
	return float64(c.attemptsPerRecord * (1 + c.flushFraction) *
		(c.workSecondsPerRecord*slowdownFactor/c.threadCount + c.clientOverheadSecondsPerRecord + serviceWaitSeconds))
}

// appendTimePerRecord appends the division of 1/maxThroughput in a step. A member waits for a limit on its fetches only
// while it has no records to process, but a quota takes precedence over its work.
func (g *group) appendTimePerRecord(parts wait.Parts, m *member, step timespan.Span) wait.Parts {
	c := &g.processingCost
	work := c.workSecondsPerRecord / c.threadCount
	attempt := float64(work*m.slowdownFactor) + c.clientOverheadSecondsPerRecord + c.serviceWaitSecondsPerRecord
	processing := float64(work*min(1, m.slowdownFactor)) + c.clientOverheadSecondsPerRecord
	seconds := g.secondsPerRecord(m)
	var limit wait.State
	switch seconds {
	case m.throttleSecondsPerRecord:
		limit = m.fetchLimitCause
		if limit.Event == "" {
			limit = g.quota.causeDuring(step)
		}
	case m.diskSecondsPerRecord:
		limit = wait.DiskBusy.On(wait.Consumer)
	default: // Only starvedSecondsPerRecord can exceed the member's own time.
		limit = wait.PrefetchBackoff.On(wait.Consumer)
	}
	if limit.Event == wait.Throttled {
		return append(parts, wait.Part{State: limit, Seconds: seconds + c.commitSecondsPerRecord})
	}
	add := func(s wait.State, part float64) {
		if part > seconds*backlog.Epsilon { // Less is a rounding error.
			parts.Add(s, part)
		}
	}
	commit := wait.SyncCommit.On(wait.Consumer)
	if g.spec.Delivery == scenario.ExactlyOnce {
		commit = wait.TransactionCommit.On(wait.Forwarder)
	}
	// As in the batch model, a record that returns from a retry topic or is released counts like any other.
	attempts := c.attemptsPerRecord
	failedCalls := 0.0
	if f := g.spec.Processing.Failing; f != nil && f.Then == scenario.BlockAndRetry && !g.spec.IsShareGroup() {
		attempts = 1
		failedCalls = c.failedCallSecondsPerRecord
	}
	add(wait.ProcessingRecords.On(wait.Consumer), attempts*processing)
	add(wait.DownstreamCall.On(wait.Consumer), attempts*(attempt-processing-failedCalls))
	add(wait.FailedRecord.On(wait.Consumer), float64((c.attemptsPerRecord-attempts)*attempt)+failedCalls)
	flushes := float64(c.attemptsPerRecord * attempt * c.flushFraction)
	add(limit, seconds-float64(c.attemptsPerRecord*attempt)-flushes)
	add(commit, c.commitSecondsPerRecord+flushes)
	return parts
}

// maxThroughput returns how many records per second a member can process.
func (g *group) maxThroughput(m *member) float64 {
	return 1 / (g.secondsPerRecord(m) + g.processingCost.commitSecondsPerRecord)
}

// usualThroughput returns the maxThroughput of a member that no fault or limit slows down.
func (g *group) usualThroughput() float64 {
	c := &g.processingCost
	return 1 / (c.ownSecondsPerRecord(1, c.serviceWaitSecondsPerRecord) + c.commitSecondsPerRecord)
}

// maxPollRecords returns the maximum number of records in one poll.
func (g *group) maxPollRecords() float64 { return g.processingCost.maxPollRecords }

// commitLatency returns how long a member waits to commit a poll.
func (g *group) commitLatency() time.Duration { return g.processingCost.commitLatency }

// processingTime returns how long a member needs for the given number of records, starting at the
// given time. A slow_downstream fault that starts or ends in the meantime changes the speed of the
// remaining work.
func (g *group) processingTime(m *member, at sim.Time, records float64) time.Duration {
	took := g.processingTimeAtCurrentSpeed(m, at, records)
	if len(g.pendingEvents) == 0 || g.pendingEvents[0].at >= at.Add(took) {
		return took
	}
	worker := member{
		slowdownFactor: m.slowdownFactor, diskSecondsPerRecord: m.diskSecondsPerRecord,
		throttleSecondsPerRecord: m.throttleSecondsPerRecord,
	}
	for i := 0; i < len(g.pendingEvents) && g.pendingEvents[i].at < at.Add(took); i++ {
		f := &g.pendingEvents[i]
		before := g.secondsPerRecord(&worker)
		done := max(0, f.at.Sub(at))
		if g.applySpeedChange(f, m, &worker) {
			took = done + timespan.Scale(took-done, g.secondsPerRecord(&worker)/before)
		}
	}
	return took
}

// applySpeedChange applies an event to worker if it starts or ends a slowdown of member m, and reports
// whether it does.
func (g *group) applySpeedChange(f *memberEvent, m, worker *member) bool {
	switch {
	case (f.kind != memberSlowdownStarts && f.kind != memberSlowdownEnds) || &g.members[f.member] != m:
		return false
	case f.kind == memberSlowdownStarts:
		worker.slowdownFactor *= f.slowdownFactor
	default:
		worker.slowdownFactor /= f.slowdownFactor
	}
	return true
}

// processingTimeAtCurrentSpeed is like processingTime but ignores future slow_downstream faults. It
// does account for changes in service latency.
func (g *group) processingTimeAtCurrentSpeed(m *member, at sim.Time, records float64) time.Duration {
	perRecord := g.secondsPerRecord(m)
	from := at
	for i := 1; i < len(g.services.latencies); i++ {
		next := &g.services.latencies[i]
		done := max(0, next.From.Sub(from).Seconds()) / perRecord
		if done >= records {
			break
		}
		records -= done
		from = max(from, next.From)
		perRecord = g.secondsPerRecordWithServiceWait(m, g.services.waitSeconds(g, next))
	}
	return from.Sub(at) + time.Duration(records*perRecord*float64(time.Second))
}

// pollTime returns how long a member needs for the records of a poll that it begins at the given time.
func (g *group) pollTime(m *member, at sim.Time, records float64) time.Duration {
	isLimitedByFetches := m.diskSecondsPerRecord > 0 || m.throttleSecondsPerRecord > 0
	if g.drawn.isEnabled() && records > backlog.Epsilon && records <= maxDrawnPollRecords && !isLimitedByFetches {
		return g.drawn.drawPollTime(g, m, at, records, &g.drawn.random)
	}
	return g.processingTime(m, at, records)
}
