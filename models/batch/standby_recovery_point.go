package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
)

// This file measures the RPO. When a standby takes over, it compares the records of the primary
// topic with those that the standby has. A record counts only for the first failover that misses
// it.

// A takeover is the moment at which a standby replaces a topic, for one producer or for all.
type takeover struct {
	topic, standbyTopic int
	producer            int      // index into Spec.Producers, or anyProducer
	until               sim.Time // the records that are created later do not count
}

const anyProducer = -1

// transitAllowance is the age below which the records of a running cluster count as being on their
// way to the standby, and not as missing. It is a choice: several round trips of the longest link,
// and a transaction of Kafka Streams (100 ms).
const transitAllowance = time.Second

// measureRecoveryPointOfProducer finds what the standby lacks when a producer moves there. That
// includes the records since the failure, unless an outbox still has them.
func (c *cluster) measureRecoveryPointOfProducer(now sim.Time, r *producerRouting, o *primaryOutage) {
	failedAt := sim.Time(prologueDuration).Add(o.FailedAt)
	oldest, _ := c.countMissingRecords(&o.Recovery, takeover{r.spec.Topic, o.topic, r.index, now}, failedAt)
	o.HasFailedOver = true
	o.MissingPeriod = failedAt.Sub(oldest)
	if r.spec.HasOutbox {
		return
	}
	generated := c.metrics.producers[r.index].generated
	for k := range producerID(r.spec.Instances) {
		if p := &c.producers[r.destinations[0].firstInstance+k]; p.drawsRanges() {
			generated += p.stateMachine.UnreportedRecordCount(now)
		}
	}
	o.MissingRecords += float64(generated - r.acked - r.failedBeforeLastAck)
	o.MissingPeriod = now.Sub(oldest)
}

// measureRecoveryPointOfGroup finds what the standby lacks of each topic when a group resumes there.
func (c *cluster) measureRecoveryPointOfGroup(now sim.Time, x *groupFailover) {
	x.recovery.HasFailedOver = true
	for k, topic := range c.topology.originalSpec.Groups[x.Group].Topics {
		t := takeover{topic, x.Topics[k], anyProducer, now}
		failedAt := min(now, x.downSince)
		if x.downSince == sim.Never && len(c.mirrorsOf(t)) > 0 {
			t.until = now.Add(-transitAllowance)
		}
		r := &tally.Recovery{IsOfGroup: true}
		oldest, newest := c.countMissingRecords(r, t, failedAt)
		r.MissingPeriod = failedAt.Sub(oldest)
		if x.downSince == sim.Never { // The producers may have left before the group resumes.
			r.MissingPeriod = max(0, newest.Sub(oldest))
		}
		c.failovers.recoveries = append(c.failovers.recoveries, r)
	}
}

// mirrorsOf returns the topics of the standby's cluster to which groups forward a topic, directly
// or through other topics.
func (c *cluster) mirrorsOf(t takeover) []int {
	spec := c.topology.originalSpec
	return slices.DeleteFunc(spec.TopicsReachedFrom(t.topic), func(to int) bool {
		return spec.Topics[to].Cluster != spec.Topics[t.standbyTopic].Cluster
	})
}

// countMissingRecords adds to r the acknowledged records of a topic that have no copy on the
// standby. It returns the creation time of the oldest one, or failedAt if that is earlier, and that
// of the newest one, or 0. These times include the records that another takeover has counted during
// the same outage.
func (c *cluster) countMissingRecords(r *tally.Recovery, t takeover, failedAt sim.Time) (oldest, newest sim.Time) {
	mirrors := c.mirrorsOf(t)
	isCopied := c.originalsIn(append(slices.Clip(mirrors), t.standbyTopic))
	oldest = failedAt
	for id := range c.batches {
		b := &c.batches[id]
		if !c.isStoredIn(b, t.topic) || b.outcome != batchAcked || b.deletedByRetention {
			continue
		}
		if t.producer == anyProducer || t.producer == c.topology.producers[b.producer].specIndex {
			missing, first, last := c.missingRecordsOf(b, t, failedAt, isCopied)
			r.MissingAckedRecords += float64(missing)
			oldest = min(oldest, first)
			newest = max(newest, last)
		}
	}
	r.MissingRecords = r.MissingAckedRecords
	r.HasMirror = len(mirrors) > 0
	c.failovers.takeovers = append(c.failovers.takeovers, t)
	return oldest, newest
}

// missingRecordsOf is countMissingRecords for one batch. oldest is Never if no record is missing.
func (c *cluster) missingRecordsOf(
	b *batchState,
	t takeover,
	failedAt sim.Time,
	isCopied []bool,
) (missing int32, oldest, newest sim.Time) {
	l := &c.lineage
	producer := c.topology.producers[b.producer].specIndex
	oldest = sim.Never
	countedUntil := c.latestTakeover(t.topic, producer, sim.Never)
	earlierUntil := c.latestTakeover(t.topic, producer, failedAt)
	for x := b.firstRecord; x >= 0; x = c.records[x].nextInBatch {
		original := l.originalOf(x)
		hasFamily := l.hasFamily(x)
		if (hasFamily && isCopied[original]) || l.isSentAgain(x) {
			continue
		}
		created := c.records[original].evenTimes
		end := created.countBefore(t.until)
		if first := created.countBefore(earlierUntil); first < end {
			oldest = min(oldest, created.at(first))
			newest = max(newest, created.at(end-1))
		}
		n := end - created.countBefore(countedUntil)
		if n > 0 && (!hasFamily || c.failovers.addMissingOriginal(original)) {
			missing += n
		}
	}
	return missing, oldest, newest
}

// addMissingOriginal reports whether a record is missing for the first time.
func (s *failoverState) addMissingOriginal(id recordID) bool {
	isNew := !s.missingOriginals[id]
	s.missingOriginals[id] = true
	return isNew
}

// isStoredIn reports whether a batch of records has been appended to a topic, and not aborted.
func (c *cluster) isStoredIn(b *batchState, topic int) bool {
	return b.producer >= 0 && b.outcome != batchFreed && b.appendCount > 0 && !b.aborted &&
		c.producers[b.producer].topicIndex == topic
}

// originalsIn reports for each original with copies whether one of its family is in any of the given topics.
func (c *cluster) originalsIn(topics []int) []bool {
	isIn := make([]bool, len(c.lineage.links))
	for id := range c.batches {
		b := &c.batches[id]
		if !slices.ContainsFunc(topics, func(topic int) bool { return c.isStoredIn(b, topic) }) {
			continue
		}
		for x := b.firstRecord; x >= 0; x = c.records[x].nextInBatch {
			if c.lineage.hasFamily(x) {
				isIn[c.lineage.originalOf(x)] = true
			}
		}
	}
	return isIn
}

// latestTakeover returns until when the takeovers before a given time have counted a producer's
// records in a topic, or 0.
func (c *cluster) latestTakeover(topic, producer int, before sim.Time) (until sim.Time) {
	for _, t := range c.failovers.takeovers {
		if t.topic == topic && (t.producer == anyProducer || t.producer == producer) && t.until < before {
			until = max(until, t.until)
		}
	}
	return until
}
