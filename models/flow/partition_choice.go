package flow

import (
	"fmt"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Incidents are sampled with records that reach every partition several times per second. A slow
// producer, or one that stays with a partition for seconds, meets a stall later.

// secondsPerChoice returns how long one instance of a stream's producer writes to a partition before it
// chooses the next, and the time between two of its records.
func (sm *simulation) secondsPerChoice(s *recordStream, at sim.Time) (perChoice, perRecord float64) {
	p := &sm.spec.Producers[s.producerIndex]
	rate := s.rateAt(at) / float64(p.Instances)
	if rate <= 0 || s.forwardingGroupIndex != noIndex || p.Arrivals == scenario.SendAfterAck {
		return 0, 0
	}
	if p.Keys.Count > 0 {
		return 1 / rate, 1 / rate
	}
	return producer.StickyRunAtRate(p.Client, s.config, s.meanRecordBytes, rate) / rate, 1 / rate
}

// drawTimeToFirstRecord returns how long a partition receives no record of a stream after the given time.
// It returns 0 if that is typically less than a second. Choices are taken to be a Poisson process.
func (sm *simulation) drawTimeToFirstRecord(s *recordStream, partition int, at sim.Time) time.Duration {
	perChoice, perRecord := sm.secondsPerChoice(s, at)
	instances, share := float64(sm.spec.Producers[s.producerIndex].Instances), s.recordFractionOfPartition(partition)
	mean := perChoice / (instances * share)
	if !(mean > 1) || share == 0 {
		return 0
	}
	random := rng.New(sm.seed, fmt.Sprint("stream/", s.producerIndex, "/", s.topicIndex, "-", partition, "/", int64(at)), "first record")
	if perChoice > perRecord && !random.Bernoulli(math.Pow(1-share, instances)) { // An instance has already chosen the partition.
		mean = min(mean, perRecord)
	}
	return scaleDuration(time.Second, min(mean*random.Exp(), maxTimeToFirstRecord.Seconds()))
}

// timeoutSlack returns how much later a stall can begin without becoming shorter. A producer that waits for
// a replaced leader starts its timeout with its first request, as long as that broker does not respond.
func (sm *simulation) timeoutSlack(at sim.Time, class *affectedPartitionSet, o *impact.Outcome, stall impact.TimeInterval) (slack time.Duration) {
	if class.placement[0] == 0 || o.CleanElections == 0 || stall.To-stall.From-2*metadataRefreshDelay <= o.UnavailableTime {
		return 0
	}
	for i := range sm.brokerFaults {
		b := &sm.brokerFaults[i]
		if b.at <= at.Add(stall.From+metadataRefreshDelay) && b.affectsAnyBroker(sm.cluster.replicasByPartition[class.partitions[0]]) {
			slack = max(slack, b.restartAt().Sub(at.Add(stall.To)))
		}
	}
	return slack
}

// maxRecordsOfQuietTopic is the most records that a topic receives during an outage for it to count as
// quiet. Above it, skipping the time before the first record would noticeably reduce the lag in records.
const maxRecordsOfQuietTopic = 100

// startAtFirstRecord lets a read outage of a quiet topic begin when the partition receives its first
// record. It reports whether that happens before the outage ends. The end moves along by up to slack (timeoutSlack).
func (sm *simulation) startAtFirstRecord(x *readOutage, topic, partition int, slack time.Duration) bool {
	end, first, records := x.recordsVisibleAt, sim.Never, 0.0
	for _, resume := range x.memberResumeTimes {
		end = max(end, resume.at)
	}
	if _, last := sm.loadAndRunEnd(); end > last || x.recordsUnreadAtStart > 0 {
		return true
	}
	for _, i := range sm.streamIndexesByTopic[topic] {
		records += sm.streams[i].recordsBetween(x.from, end)
	}
	if records == 0 || records > maxRecordsOfQuietTopic || end.Sub(x.from) < time.Second {
		return true
	}
	for _, i := range sm.streamIndexesByTopic[topic] {
		first = min(first, x.from.Add(sm.drawTimeToFirstRecord(&sm.streams[i], partition, x.from)))
		slack = min(slack, sm.streams[i].config.MetadataMaxAge)
	}
	delay := min(first.Sub(x.from), slack)
	for i := range x.memberResumeTimes {
		resume := &x.memberResumeTimes[i]
		if resume.at = resume.at.Add(delay); resume.lagVisibleAt > 0 {
			resume.lagVisibleAt = resume.lagVisibleAt.Add(delay)
		}
	}
	if first > x.from { // The even flow of records begins after the first one.
		x.appendedRecords = 1
	}
	x.from, x.recordsVisibleAt = first, x.recordsVisibleAt.Add(delay)
	return first < end.Add(delay)
}

// maxTimeToFirstRecord keeps the time from overflowing.
const maxTimeToFirstRecord = 365 * 24 * time.Hour

// meanUnblockedTime returns for how much of a period an instance's connection to a leader is not yet
// blocked. It blocks once the instance has chosen one of the stalled partitions of that leader, which
// receive the given share of the records. After k choices, the probability that it has not is (1 − share)^k.
func (sm *simulation) meanUnblockedTime(s *recordStream, share float64, period timeSpan) time.Duration {
	perChoice, _ := sm.secondsPerChoice(s, period.from)
	if share <= 0 || share >= 1 || perChoice == 0 {
		return 0
	}
	mean := perChoice / -math.Log1p(-share)
	return scaleDuration(time.Second, -mean*math.Expm1(-period.to.Sub(period.from).Seconds()/mean)).Truncate(shortestGroupStep)
}
