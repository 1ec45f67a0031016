package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A latencyRun merges consecutive equal latency ranges, which most partitions of a step have, so
// that they are added to their sketch only once.
type latencyRun struct {
	sketch      *stats.Sketch
	first, last time.Duration
	records     float64
}

func (r *latencyRun) add(sketch *stats.Sketch, first, last time.Duration, records float64) {
	if sketch != r.sketch || (first-r.first).Abs()+(last-r.last).Abs() > first/100 { // 1 % is the precision of a sketch.
		r.flush()
		*r = latencyRun{sketch, first, last, 0}
	}
	r.records += records
}

func (r *latencyRun) flush() {
	if r.records > 0 {
		backlog.AddUniformDistribution(r.sketch, r.first, r.last, r.records)
	}
	r.records = 0
}

// countBaselineRecords adds the records that were processed out of order or twice while the group
// kept up on average.
func (s *shareGroup) countBaselineRecords(baselines []weightedBaseline) {
	duplicates, held, duration := 0.0, 0.0, backlog.Epsilon
	for _, b := range baselines {
		s.outOfOrder += float64(b.recordCount * b.baseline.OutOfOrderFraction)
		duplicates += float64(b.recordCount * b.baseline.DuplicateFraction)
		lag := b.baseline.LagRecords // Without a backlog, the lag consists mostly of the polls in progress.
		held, duration = held+b.durationNanos*lag.Sum()/max(1, float64(lag.Count()))/b.baseline.MemberCount, duration+b.durationNanos
	}
	for topic, polls := range s.interruptedPolls {
		s.metrics.duplicatesByTopic[topic] += duplicates/float64(len(s.interruptedPolls)) + float64(polls*min(held/duration, max(s.batchRecords, s.maxPollRecords())))
	}
}

// addResults adds the reordered records to the group's results. A share group has no rebalance pauses.
func (s *shareGroup) addResults(out *tally.Group) {
	out.LongestRebalancePause, out.HasRebalancePause = 0, false
	all := max(s.recordsBetween(0, s.now), backlog.Epsilon)
	for k := range s.streams {
		out.ConsumptionByTopic[s.streams[k].groupTopicIndex].OutOfOrderRecords += roundToInt(s.outOfOrder * s.streams[k].recordsBetween(0, s.now) / all)
	}
}

// shareGroupApproximations lists the limitations of the simulation of share groups.
func (p *precomputedScenario) shareGroupApproximations(c *conditions) []approximation {
	has := func(matches func(g *scenario.Group) bool) bool {
		return p.hasGroup(func(g *scenario.Group) bool { return g.IsShareGroup() && matches(g) })
	}
	hasShareGroup := p.spec.HasShareGroup()
	lag := []string{"lag.time", "lag.records", "lag.committed", "lag.drain", "delivery.latency"}
	return []approximation{
		{
			applies: hasShareGroup, metrics: append([]string{"records.duplicated.consumed", "records.out_of_order"}, lag...),
			reason: "A share group drains a backlog at an average rate, without single fetches or disk reads.",
		},
		{
			applies: has(func(g *scenario.Group) bool { return g.Processing.Time >= longJob && g.Autoscaler != nil }),
			metrics: []string{"lag.time"}, statistics: []string{"max"}, factor: 3,
			reason: "The peak lag of an autoscaled share group with long jobs comes from a short sample.",
		},
		{
			applies: hasShareGroup && slices.ContainsFunc(p.spec.Faults, func(f scenario.Fault) bool { return classify.IsPartitionFault(&f) }),
			metrics: []string{"records.duplicated.consumed"}, bias: result.TooHigh, factor: 30,
			reason: "The records whose locks expire during a network partition are only estimated.",
		},
		{
			applies: hasShareGroup && c.hasBrokerFault, metrics: append([]string{"records.duplicated.consumed"}, lag...),
			reason: "A share group's waits for __share_group_state are estimated from its replicas and retry backoffs.",
		},
		{
			applies: has(func(g *scenario.Group) bool { return g.FullPollTime() >= g.Config.Share.LockDuration }),
			bias:    result.TooLow, metrics: append([]string{"records.duplicated.consumed", "records.in_flight_at_end"}, lag...),
			reason: "A random backlog can make a share group's locks expire, after which its lag keeps growing. The model misses this if it takes more than three full polls or 10 min.",
		},
		{
			applies: has(func(g *scenario.Group) bool {
				return g.Processing.Failing != nil && g.Processing.Failing.Lasts != scenario.Forever
			}),
			bias: result.TooHigh, metrics: []string{"records.lost.skipped"},
			reason: "Released records are redelivered with the next batch. In a busy share group they wait longer, so a short failure may end before the last delivery.",
		},
		{
			applies: has(func(g *scenario.Group) bool { return g.Config.Quota.Of != "" }),
			bias:    result.TooLow, metrics: append([]string{"records.lost.skipped", "records.in_flight_at_end", "throttled.time"}, lag...),
			reason: "A quota only limits a share group's rate. In Kafka, the records of a throttled fetch also stay locked and use up a delivery.",
		},
	}
}

// countExpiredLocks counts the duplicates of a step. No lock expires until polls have been too long for a
// whole lock duration, but the batch of a write stall is repeated in full.
func (s *shareGroup) countExpiredLocks(p int32, length time.Duration) {
	step, duration := &s.shared[p], &s.expiryDurations[p]
	if *duration += length; step.deliveriesPerRecord <= 1 {
		*duration = 0
	}
	fraction := min(1, max(0, float64(*duration-s.spec.Config.Share.LockDuration)/float64(length)))
	if step.hasStalledBatch {
		fraction = 1
	}
	s.metrics.duplicatesByTopic[s.partitions[p].topicIndex] += float64(fraction * step.delivered * (step.deliveriesPerRecord - 1))
}

// countRestOfExpiredPolls counts the records with expired locks that a member still holds when it regains
// its speed. If it needs c seconds for its fetches, it is at a random point of them, and holds
// (c − lock duration)² / 2c seconds of such records on average.
func (s *shareGroup) countRestOfExpiredPolls(member int32) {
	m, lock, held := &s.sharers[member], s.spec.Config.Share.LockDuration, 0.0
	for _, p := range s.fetchedPartitions(member) {
		if s.expiryDurations[p] >= lock {
			held += s.shared[p].pollRecords
		}
	}
	if late := held - float64(m.rate*lock.Seconds()); late > 0 {
		s.metrics.duplicatesByTopic[s.partitions[m.partitions[0]].topicIndex] += late * late / (2 * held)
	}
}
