package consumers

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// commitsInBackground reports whether the group's commits fire in the middle of a poll, as
// librdkafka's do (commitStoredOffsets in models/batch).
func (g *group) commitsInBackground() bool {
	return g.rules.AutoCommit == clientrules.CommitStoredOffsets && g.commitTiming == scenario.CommitAfterProcessing &&
		g.state == nil
}

// storedRecordsAt returns how many records of a member's current poll a background commit covers.
// The poll may combine several calls, and the automatic offset store covers each call from its start.
func (g *group) storedRecordsAt(m *member, at sim.Time) float64 {
	if at < m.pollStart || m.pollEnd <= m.pollStart {
		return 0
	}
	stored := m.pollRecordCount * at.Sub(m.pollStart).Seconds() / m.pollEnd.Sub(m.pollStart).Seconds()
	if g.spec.StoresOffsetsBeforeProcessing() {
		stored = math.Ceil(stored/g.maxPollRecords()) * g.maxPollRecords()
	}
	return min(stored, m.pollRecordCount)
}

// committedPollFraction returns the part of its current poll that a member has committed in the
// background when it crashes or exceeds max.poll.interval.ms.
func (g *group) committedPollFraction(m *member, v *rebalance.OwnershipChange) float64 {
	missed := g.missedPollTime(m)
	if !g.commitsInBackground() || m.pollRecordCount == 0 || (g.membership.Members[v.Member].Up && missed == 0) {
		return 0
	}
	return g.storedRecordsAt(m, m.lastCommitTime(g, min(v.At, cmp.Or(missed, sim.Never)))) / m.pollRecordCount
}

// skipCallInProgress draws the records that the automatic offset store loses when a member without
// a backlog crashes. The model has no polls for such a member. The rest of its call is lost if a
// commit has fired since the call returned.
func (g *group) skipCallInProgress(m *member, v *rebalance.OwnershipChange) {
	commitsFirst := g.commitsEachRecord() && g.commitTiming == scenario.CommitBeforeProcessing
	if (!g.spec.StoresOffsetsBeforeProcessing() && !commitsFirst) || g.membership.Members[v.Member].Up ||
		v.CommitAt != sim.Never ||
		m.pollRecordCount > 0 || m.crashedAt == v.At || g.drawn.isActive {
		return
	}
	m.crashedAt = v.At
	if commitsFirst {
		g.skipRecordInProgress(m, v)
		return
	}
	uncommitted := g.drawUncommittedRecords(m, m.lastCommitTime(g, v.At), v.At)
	if m.queuedRecords() <= backlog.Epsilon {
		m.uncommittedRecords = max(0, uncommitted)
	}
	if uncommitted < 0 {
		lost := backlog.Range{Count: math.Ceil(-uncommitted), From: v.At, To: v.At, Partition: v.Partition}
		g.dropRecords(&lost, m, anyTopic, way.StoredBeforeProcessing)
	}
}

// callHistoryBursts is how many bursts are replayed. A queue forgets its start after about
// 4/(1 − ρ)² arrivals, which is 400 at a utilization ρ of 90 %.
const callHistoryBursts = 400

// drawUncommittedRecords returns how far a member that keeps up has processed beyond its last commit.
// The result is negative if the commit is ahead. A call returns everything that arrived during the
// previous one, so the sizes of calls vary far more than the rate does. They are drawn by replaying
// the member's recent arrivals as Poisson bursts.
func (g *group) drawUncommittedRecords(m *member, commit, until sim.Time) (uncommitted float64) {
	rate := g.arrivalsBetween(m, commit.Add(-time.Second), until) /
		until.Sub(max(0, commit.Add(-time.Second))).Seconds()
	if !(rate > backlog.Epsilon) {
		return 0
	}
	// Finer arrivals would not change a call.
	burst := math.Round(max(g.burstRecords(m, until), rate*scenario.BatchCallTimeout.Seconds()/10))
	q := callQueue{
		waitsUntilFull: g.rules.WaitsForFullBatch,
		burst:          burst,
		limit:          g.maxPollRecords(),
		gap:            timespan.Scale(time.Second, min(burst/rate, time.Hour.Seconds())),
	}
	end := max(0, commit.Add(-callHistoryBursts*q.gap))
	perRecord := g.secondsPerRecord(m)
	for q.nextBurstAt = end.Add(g.random.ExpDuration(q.gap)); end <= until; {
		start := q.waitForCall(end, &g.random)
		boundary := commit
		if start > until {
			return uncommitted
		}
		if start >= commit {
			boundary = until
		}
		// They are combined to save time.
		fullCalls := math.Floor(min(q.records, boundary.Sub(start).Seconds()/perRecord) / q.limit)
		records := min(q.records, max(1, fullCalls)*q.limit)
		if start >= commit {
			uncommitted += records
		}
		q.records -= records
		end = start.Add(timespan.Scale(time.Second, records*perRecord))
	}
	return uncommitted - end.Sub(until).Seconds()/perRecord
}

// A callQueue is a prefetch queue that receives bursts of records at random times.
type callQueue struct {
	records, burst, limit float64       // queued records, and those of a burst and of a full call
	gap                   time.Duration // mean time between bursts
	nextBurstAt           sim.Time
	waitsUntilFull        bool // otherwise a call returns as soon as there is a record
}

// waitForCall returns when a call that begins at the given time is full or times out with records.
func (q *callQueue) waitForCall(at sim.Time, random *rng.Stream) sim.Time {
	if !q.waitsUntilFull {
		if q.records == 0 {
			at = max(at, q.nextBurstAt)
		}
		for ; q.nextBurstAt <= at &&
			q.records < q.limit; q.nextBurstAt = q.nextBurstAt.Add(max(1, random.ExpDuration(q.gap))) {
			q.records += q.burst
		}
		return at
	}
	if q.records == 0 { // Skip the calls that return nothing.
		at = at.Add(max(0, q.nextBurstAt.Sub(at)).Truncate(scenario.BatchCallTimeout))
	}
	timeout := at.Add(scenario.BatchCallTimeout)
	for ; q.records < q.limit; q.nextBurstAt = q.nextBurstAt.Add(random.ExpDuration(q.gap)) {
		if q.nextBurstAt > timeout {
			return timeout
		}
		q.records += q.burst
		at = max(at, q.nextBurstAt)
	}
	return at
}

// burstRecords returns how many records reach a member at once, averaged over its records. Without
// keys, a producer instance writes to one partition at a time. Only the part of that run that arrives
// faster than the member processes it forms a burst.
func (g *group) burstRecords(m *member, at sim.Time) float64 {
	sum := 0.0
	total := backlog.Epsilon
	for k := range g.streams {
		s := &g.streams[k]
		p := &g.producerSpecs[s.ProducerIndex]
		rate := max(s.unabortedRateAt(at), backlog.Epsilon)
		instanceRate := rate / float64(max(1, p.Instances))
		burst := 1 + instanceRate*s.Config.Linger.Seconds()/float64(s.PartitionCount())
		if p.Keys.Count == 0 {
			run := producer.StickyRunAtRate(p.Client, &p.Config, s.MeanRecordBytes, instanceRate)
			burst = run * (1 - 1/(instanceRate*g.secondsPerRecord(m)))
		}
		sum += float64(rate * max(1, burst))
		total += rate
	}
	return max(1, sum/total)
}

// starvedSecondsPerRecord returns the least time per record of a librdkafka member with a backlog.
// Its prefetch queue fills up, so it receives one queue and one fetch per fetch.queue.backoff.ms. A
// smaller backlog arrives without any backoff.
func (g *group) starvedSecondsPerRecord(m *member) float64 {
	c := &g.spec.Config
	partitions := math.Ceil(float64(len(g.partitions)) / float64(max(1, g.metrics.runningMemberCount)))
	queue := min(float64(c.Librdkafka.QueueRecords), float64(c.Librdkafka.QueueBytes)/g.meanRecordBytes)
	if m.unprocessedRecords() <= queue {
		return 0
	}
	return c.Librdkafka.QueueBackoff.Seconds() /
		(queue + partitions*max(1, float64(c.PartitionFetchMax)/g.meanRecordBytes))
}

// blockOnSilentCoordinator stops a classic librdkafka group whose coordinator neither responds nor
// closes its connections. The members give up their partitions one session timeout after their last
// heartbeat, and rejoin with new member ids. Their resent commits keep the old ids in the group for
// another session timeout (resumeBackgroundCommits in models/batch). A static member replaces its
// old id at once.
func (st *Stage) blockOnSilentCoordinator(g *group) {
	if !g.commitsInBackground() || !g.rules.ResendsCommits || g.spec.Protocol == scenario.ConsumerProtocol ||
		g.spec.Config.StaticMembership {
		return
	}
	session := g.spec.Config.SessionTimeout
	heartbeat := g.spec.Config.HeartbeatInterval
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		if !b.IsSilent() || b.Downtime < session ||
			!slices.Contains(b.Brokers, st.Incidents.CoordinatorAt(g.spec, b.At-1)) {
			continue
		}
		from := b.At.Add(session - heartbeat/2)
		resumes := []effects.ConsumerResumeTime{{At: from.Add(heartbeat + session)}}
		for p := range g.partitions {
			g.timeline.addReadOutages(effects.ReadOutage{
				From:              from,
				Partition:         int32(p),
				MemberResumeTimes: resumes,
				ResumeCause:       wait.SessionTimeout.On(wait.Consumer),
			})
		}
		g.scheduleAction(from, func() { g.delayUnownedPartitions(resumes[0].At) })
	}
}

// delayUnownedPartitions keeps the partitions of failed members unread until the given time. A ReadOutage
// delays only partitions that have an owner.
func (g *group) delayUnownedPartitions(until sim.Time) {
	for p := range g.partitions {
		if x := &g.partitions[p]; x.ownerIndex == noOwner {
			x.endReplicaWait()
			g.delayPartition(int32(p), until, wait.SessionTimeout.On(wait.Consumer))
		}
	}
}
