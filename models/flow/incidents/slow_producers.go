package incidents

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/batching"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Incidents are sampled with records that reach every partition several times per second. A slow
// producer, or one that stays with a partition for seconds, meets a stall later.

// drawTimeToFirstRecord returns how long a partition receives no record of a stream after the given time.
// It returns 0 if that is typically less than a second. Choices are taken to be a Poisson process.
func (st *Stage) drawTimeToFirstRecord(s *recordstream.Stream, partition int, at sim.Time) time.Duration {
	perChoice, perRecord := batching.SecondsPerChoice(st.Spec, s, at)
	instances := float64(st.Spec.Producers[s.ProducerIndex].Instances)
	share := s.RecordFractionOfPartition(partition)
	mean := perChoice / (instances * share)
	if !(mean > 1) || share == 0 {
		return 0
	}
	random := st.newStallRandom(s, partition, at, "first record")
	// An instance has already chosen the partition.
	if perChoice > perRecord && !random.Bernoulli(math.Pow(1-share, instances)) {
		mean = min(mean, perRecord)
	}
	return timespan.Scale(time.Second, min(mean*random.Exp(), maxTimeToFirstRecord.Seconds()))
}

// newStallRandom returns the random numbers for the records that a stream sends to a partition from the given time on.
func (st *Stage) newStallRandom(s *recordstream.Stream, partition int, at sim.Time, purpose string) rng.Stream {
	return rng.New(st.Seed, fmt.Sprint("stream/", s.ProducerIndex, "/", s.TopicIndex, "-", partition, "/", int64(at)),
		purpose)
}

// A stallRecovery describes when the instances of a producer get past a sampled stall.
type stallRecovery struct {
	keepsLeader   bool                  // whether the leader only waits for a follower
	slack         time.Duration         // the result of timeoutSlack
	lostUntil     sim.Time              // the result of leaderMachineLostUntil
	flushStarts   []impact.TimeInterval // see impact.Backlog; empty if all instances resume together
	requests      effects.PendingRequests
	cause         *breakdown.Cause
	outcome       *impact.Outcome // of the incident that has the stall
	incidentStart sim.Time
}

const (
	// A delivery timeout that spans choicesWithoutGaps choices passes without one with a probability of 2e-9.
	choicesWithoutGaps = 20
	// maxInstancesWithGaps is the most instances whose open batches are simulated. The batches of more
	// instances hardly ever expire together.
	maxInstancesWithGaps = 8
)

// drawLongestWait returns the longest period in which records of a stream wait for a stalled partition and
// none is acknowledged (closeAckGap in models/batch). If instances rarely choose the partition, the wait
// differs from the sampled stall in three ways. It begins with the first record. It is interrupted whenever
// all waiting records have expired. It ends only when an instance that has recovered writes to the partition.
func (st *Stage) drawLongestWait(
	s *recordstream.Stream, partition int, stall timespan.Span, r stallRecovery,
) (longest timespan.Span) {
	first := st.drawTimeToFirstRecord(s, partition, stall.From)
	if first == 0 {
		return stall
	}
	start := stall.From.Add(first)
	resume := stall.To.Add(min(first, r.slack, s.Config.MetadataMaxAge))
	// A machine that returns does not answer the requests that it has missed, so they still have to time out.
	if limit := s.Config.RequestTimeout + s.Config.RequestOverhead; start < r.lostUntil &&
		first < s.Config.MetadataMaxAge &&
		stall.To.Sub(stall.From) > limit-setup.MetadataRefreshDelay {
		resume = max(resume, start.Add(limit))
	}
	if start >= resume {
		return timespan.Span{}
	}
	p := &st.Spec.Producers[s.ProducerIndex]
	timeout := s.Config.DeliveryTimeout
	perChoice, perRecord := batching.SecondsPerChoice(st.Spec, s, stall.From)
	// A batch that cannot be sent and never fills takes all records of its instance until it expires.
	var batchExpiries []sim.Time
	if !r.keepsLeader && p.Instances <= maxInstancesWithGaps &&
		batching.RecordGap(st.Spec, s, partition, stall.From)*(setup.RecordsPerFullBatch(p)-1) > timeout.Seconds() {
		batchExpiries = make([]sim.Time, p.Instances)
	}
	if perRecord > timeout.Seconds() { // The records of one choice do not keep the wait going.
		perChoice = perRecord
	}
	gap := perChoice / (float64(p.Instances) * s.RecordFractionOfPartition(partition))
	mean := timespan.Scale(time.Second, min(gap, maxTimeToFirstRecord.Seconds()))
	random := st.newStallRandom(s, partition, stall.From, "later records")
	end := sim.Never
	expiry := sim.Never
	for at := start; at < end; at = at.Add(random.ExpDuration(mean)) {
		if at > expiry {
			longest = timespan.Longer(longest, timespan.Span{From: start, To: expiry})
			start = at
			end = sim.Never
		}
		instance := random.IntN(p.Instances)
		recovered := resume
		if len(r.flushStarts) > 0 {
			recovered = resume.Add(max(0, r.flushStarts[instance%len(r.flushStarts)].From))
		}
		end = min(end, max(at, recovered))
		switch {
		case batchExpiries != nil:
			if at >= batchExpiries[instance] {
				batchExpiries[instance] = at.Add(timeout)
				expiry = at.Add(timeout)
			}
		case timeout/choicesWithoutGaps > mean:
			at = max(at, resume.Add(-choicesWithoutGaps*mean))
		default:
			expiry = at.Add(timespan.Scale(time.Second, perChoice-perRecord)).Add(timeout)
		}
	}
	_, last := st.LoadAndRunEnd()
	return timespan.Longer(longest, timespan.Span{From: start, To: min(end, expiry, max(last, stall.To))})
}

// timeoutSlack returns how much later a stall can begin without becoming shorter. A producer that waits for
// a replaced leader starts its timeout with its first request, as long as that broker does not respond.
func (st *Stage) timeoutSlack(
	at sim.Time, class *partitionClass, o *impact.Outcome, stall impact.TimeInterval,
) (slack time.Duration) {
	if class.placement[0] == 0 || o.CleanElections == 0 ||
		stall.To-stall.From-2*setup.MetadataRefreshDelay <= o.UnavailableTime {
		return 0
	}
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		if b.At <= at.Add(stall.From+setup.MetadataRefreshDelay) &&
			b.AffectsAnyBroker(st.Cluster.Replicas(class.partitions[0])) {
			slack = max(slack, b.RestartAt().Sub(at.Add(stall.To)))
		}
	}
	return slack
}

// leaderMachineLostUntil returns when the machine of a partition's leader returns, if a stall begins with its
// loss. Otherwise it returns 0.
func (st *Stage) leaderMachineLostUntil(p int32, stalledAt sim.Time) sim.Time {
	b := st.leaderFaultAt(p, stalledAt)
	if b != nil && (b.Kind == scenario.MachineLoss || b.Kind == scenario.RackLoss) {
		return b.RestartAt()
	}
	return 0
}

// leaderFaultAt returns the fault of a partition's leader with which a stall begins, or nil.
func (st *Stage) leaderFaultAt(p int32, stalledAt sim.Time) *faults.BrokerFault {
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		if b.At.Sub(stalledAt).Abs() <= setup.MetadataRefreshDelay &&
			slices.Contains(b.Brokers, st.Cluster.LeaderAt(p, b.At)) {
			return b
		}
	}
	return nil
}

// maxRecordsOfQuietTopic is the most records that a topic receives during an outage for it to count as
// quiet. Above it, skipping the time before the first record would noticeably reduce the lag in records.
const maxRecordsOfQuietTopic = 100

// StartAtFirstRecord lets a read outage of a quiet topic begin when the partition receives its first
// record. It reports whether that happens before the outage ends. The end moves along by up to slack (timeoutSlack).
func (st *Stage) StartAtFirstRecord(x *effects.ReadOutage, topic, partition int, slack time.Duration) bool {
	end := x.RecordsVisibleAt
	first := sim.Never
	records := 0.0
	for _, resume := range x.MemberResumeTimes {
		end = max(end, resume.At)
	}
	if _, last := st.LoadAndRunEnd(); end > last || x.RecordsUnreadAtStart > 0 {
		return true
	}
	for _, i := range st.StreamIndexesByTopic[topic] {
		records += st.Streams[i].RecordsBetween(x.From, end)
	}
	if records == 0 || records > maxRecordsOfQuietTopic || end.Sub(x.From) < time.Second {
		return true
	}
	for _, i := range st.StreamIndexesByTopic[topic] {
		first = min(first, x.From.Add(st.drawTimeToFirstRecord(&st.Streams[i], partition, x.From)))
		slack = min(slack, st.Streams[i].Config.MetadataMaxAge)
	}
	delay := min(first.Sub(x.From), slack)
	for i := range x.MemberResumeTimes {
		resume := &x.MemberResumeTimes[i]
		resume.At = resume.At.Add(delay)
		if resume.LagVisibleAt > 0 {
			resume.LagVisibleAt = resume.LagVisibleAt.Add(delay)
		}
	}
	if first > x.From { // The even flow of records begins after the first one.
		x.AppendedRecords = 1
	}
	x.From = first
	x.RecordsVisibleAt = x.RecordsVisibleAt.Add(delay)
	return first < end.Add(delay)
}

// maxTimeToFirstRecord keeps the time from overflowing.
const maxTimeToFirstRecord = 365 * 24 * time.Hour

// meanUnblockedTime returns for how much of a period an instance's connection to a leader is not yet
// blocked. It blocks once the instance has chosen one of the stalled partitions of that leader, which
// receive the given share of the records. After k choices, the probability that it has not is (1 − share)^k.
func (st *Stage) meanUnblockedTime(s *recordstream.Stream, share float64, period timespan.Span) time.Duration {
	perChoice, _ := batching.SecondsPerChoice(st.Spec, s, period.From)
	if share <= 0 || share >= 1 || perChoice == 0 {
		return 0
	}
	mean := perChoice / -math.Log1p(-share)
	seconds := -mean * math.Expm1(-period.To.Sub(period.From).Seconds()/mean)
	return timespan.Scale(time.Second, seconds).Truncate(setup.ShortestGroupStep)
}
