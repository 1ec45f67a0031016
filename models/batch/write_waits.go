package batch

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// writeWaits accounts for the time of writes. Nothing that is simulated depends on it.
//
// A batch passes a few milestones, and between two of them it is in one stage of a healthy write. Connections,
// fetchers and partitions keep a history of their delays. To explain a wait, the histories are laid over the
// milestones: first the outages of the partition, then the delays of the connection.
type writeWaits struct {
	producers    []producerTrace
	partitions   []partitionTrace
	freeTraces   *requestTrace
	spans        spanList // scratch space for the wait that is being explained
	commitDelays spanList // scratch space of recordSpans

	stallsByTopic      []stallRecorder
	latencyBySpec      []waitMeters // the meters to which each producer contributes, indexed like Spec.Producers
	requestedLatencies waitMeters   // those that the objectives refer to
	peakLatencies      waitMeters   // indexed like Spec.Producers; nil until a producer has a slow write
	keptLatencies      waitMeters   // one for each producer if Runner.KeepWaits has selected them

	mixes           tally.WaitMixes
	unsampledLosses map[*wait.Mix]float64 // the records that were lost since the latest sample
}

// A producerTrace holds what delayed one producer instance.
type producerTrace struct {
	connections []connectionTrace // by broker
	routes      [][]writeRoute    // by partition number, in time order; nil until a route changes
	blockages   []producerBlockage
	answered    *requestTrace // the request whose response is being handled
	finished    *requestTrace // the latest request that has left its connection's queue; it is reused after the next

	rejectedRouteCount int // number of current routes whose stage is not stageEarlierRequests
}

// A writeRoute is the broker for which a producer instance queues the batches of one partition.
type writeRoute struct {
	since  sim.Time
	broker nodeID    // noNode if the producer knows no leader
	stage  waitStage // what they wait for unless the connection is delayed; it follows from the latest response
}

// A producerBlockage is a period in which a producer instance accepted no records, because its buffer was full
// or it was flushing a transaction.
type producerBlockage struct {
	from, to  sim.Time
	partition kafka.PartitionID // of the producer's oldest batch
	stage     waitStage         // what is charged while the connection of that partition is healthy
}

// batchTimes holds the milestones of a batch. Many batches are kept, so times are stored compactly, as
// nanoseconds since createdAt. Those of the request belong to the latest append.
type batchTimes struct {
	createdAt                        sim.Time
	lingerEnd, sent, arrived, active float32
	committed                        float32 // 0 until the batch is committed
	broker                           nodeID
}

func (t *batchTimes) at(offset float32) sim.Time   { return t.createdAt + sim.Time(offset) }
func (t *batchTimes) offsetOf(at sim.Time) float32 { return float32(at - t.createdAt) }

// setProducerTimes stores the milestones that a batch has passed in its producer.
func (t *batchTimes) setProducerTimes(now sim.Time, b *producer.Batch) {
	t.createdAt = b.CreatedAt
	t.lingerEnd = t.offsetOf(min(now, b.LingerEndedAt))
}

// setRequestTimes stores the milestones of the request whose batch a leader appends.
func (t *batchTimes) setRequestTimes(r *requestTrace) {
	t.sent = t.offsetOf(r.sentAt)
	t.arrived = t.offsetOf(r.arrivedAt)
	t.active = t.offsetOf(r.activeAt)
	t.broker = r.broker
}

// A writePath holds the milestones of one batch in the form in which its wait is explained.
type writePath struct {
	requestTimes
	createdAt, lingerEnd sim.Time
	producer             producerID
	partition            kafka.PartitionID
	broker               nodeID   // of the request
	responseDelays       spanList // of the request, if it was answered
}

// queuedPath returns the path of a batch as far as its producer's queue.
func queuedPath(b *batchState) writePath {
	return writePath{
		requestTimes: unsentRequestTimes(), createdAt: b.times.createdAt, lingerEnd: b.times.at(b.times.lingerEnd),
		producer: b.producer, partition: b.partition,
	}
}

// pendingPath returns the path of a batch that is still in the queue of producer instance i.
func (c *cluster) pendingPath(i producerID, b *producer.Batch) writePath {
	return writePath{
		requestTimes: unsentRequestTimes(), createdAt: b.CreatedAt, lingerEnd: b.LingerEndedAt,
		producer: i, partition: c.producers[i].firstPartition + kafka.PartitionID(b.Partition),
	}
}

// appendedPath returns the path of a batch as far as the request of its latest append.
func appendedPath(b *batchState) writePath {
	w := queuedPath(b)
	t := &b.times
	w.sentAt = t.at(t.sent)
	w.arrivedAt = t.at(t.arrived)
	w.activeAt = t.at(t.active)
	w.broker = t.broker
	return w
}

// completedPath returns the path of a batch that has just been acknowledged or failed.
func (c *cluster) completedPath(b *batchState) writePath {
	w := queuedPath(b)
	r := c.writes.producers[b.producer].answered
	if b.outcome == batchAcked && c.producers[b.producer].config.Acks != scenario.AcksNone {
		w.requestTimes = r.requestTimes
		w.broker = r.broker
		w.responseDelays = r.delays
	}
	return w
}

// routesOf returns the changes of the route of producer instance i to a partition, and the route before them.
func (c *cluster) routesOf(i producerID, p kafka.PartitionID) (initial writeRoute, changes []writeRoute) {
	if routes := c.writes.producers[i].routes; routes != nil {
		changes = routes[p-c.producers[i].firstPartition]
	}
	return writeRoute{broker: nodeID(c.replicaAssignments[p][0]) - 1, stage: stageEarlierRequests}, changes
}

func (c *cluster) currentRoute(i producerID, p kafka.PartitionID) writeRoute {
	initial, changes := c.routesOf(i, p)
	if len(changes) == 0 {
		return initial
	}
	return changes[len(changes)-1]
}

func (c *cluster) changeRoute(i producerID, p kafka.PartitionID, r writeRoute) {
	t := &c.writes.producers[i]
	number := p - c.producers[i].firstPartition
	if t.routes == nil {
		t.routes = make([][]writeRoute, c.topology.topics[c.producers[i].topicIndex].partitionCount)
	}
	t.routes[number] = appendThinned(t.routes[number], r, func(r *writeRoute) *sim.Time { return &r.since })
}

// maxEntriesToThin is the length at which appendThinned thins a history.
const maxEntriesToThin = 1024

// appendThinned appends an entry to a history in time order, and bounds its length. When the history is long, an
// entry replaces the one before it if both began within 1/windowsPerAge of their age.
func appendThinned[T any](history []T, entry T, startOf func(*T) *sim.Time) []T {
	history = append(history, entry)
	if len(history) < maxEntriesToThin {
		return history
	}
	now := *startOf(&history[len(history)-1])
	kept := 0
	for i := 1; i < len(history); i++ {
		start, next := *startOf(&history[kept]), *startOf(&history[i])
		if next-start > (now-next)/windowsPerAge {
			kept++
			start = next
		}
		history[kept] = history[i]
		*startOf(&history[kept]) = start
	}
	return history[:kept+1]
}

// updateRoute follows a change of the leader that producer instance i knows for a partition. The route changes
// only when no request with one of the partition's batches waits for the previous leader.
func (c *cluster) updateRoute(now sim.Time, i producerID, number int32) {
	s := &c.producers[i]
	p := s.firstPartition + kafka.PartitionID(number)
	leader := max(noNode, nodeID(s.stateMachine.LeaderOf(number))-1)
	r := c.currentRoute(i, p)
	if r.broker != leader &&
		(r.broker == noNode || !s.stateMachine.HasBatchInFlight(kafka.BrokerID(r.broker+1), number)) {
		c.changeRoute(i, p, writeRoute{now, leader, r.stage})
	}
}

// sampleWrites is called at every sampling tick.
func (c *cluster) sampleWrites(now sim.Time) {
	for i := range c.producers {
		c.traceBlockage(now, producerID(i))
	}
	if c.metrics.samplingTickCount%ticksPerUsageSnapshot == 0 {
		c.net.usage.takeSnapshot(now)
	}
}

// traceBlockage notes whether producer instance i accepts no records at present, and which partition holds it up.
func (c *cluster) traceBlockage(now sim.Time, i producerID) {
	s := &c.producers[i]
	stage := stageEarlierRequests
	if s.txnProgress.stage == txnFlushing {
		stage = stageTransaction
	} else if !s.stateMachine.HasWaitingRecords(now) {
		return
	}
	oldest := s.stateMachine.OldestBatch(producer.AnyPartition)
	if oldest == nil {
		return
	}
	b := producerBlockage{
		now.Add(-metricSampleInterval), now, s.firstPartition + kafka.PartitionID(oldest.Partition), stage,
	}
	t := &c.writes.producers[i]
	if n := len(t.blockages); n > 0 {
		if last := &t.blockages[n-1]; last.to >= b.from && last.partition == b.partition && last.stage == stage {
			last.to = now
			return
		}
	}
	t.blockages = appendThinned(t.blockages, b, func(b *producerBlockage) *sim.Time { return &b.from })
}

// blockingOutages returns the outages of a partition that stop the writes of producer instance i.
func (c *cluster) blockingOutages(i producerID) stageSet {
	if c.producers[i].config.Acks == scenario.AcksAll {
		return noLeaderStages | minISRStages
	}
	return noLeaderStages
}

// appendQueueSpans explains a period in which producer instance i queued batches for a partition. It charges
// the given delays of the connection, and the stage healthy for the time in which nothing was wrong.
func (c *cluster) appendQueueSpans(out *spanList, w *writePath, from, to sim.Time, delays stageSet, healthy waitStage) {
	route, changes := c.routesOf(w.producer, w.partition)
	next, _ := slices.BinarySearchFunc(changes, from+1, func(r writeRoute, t sim.Time) int {
		return cmp.Compare(r.since, t)
	})
	for ; from < to; next++ {
		end := to
		if next > 0 {
			route = changes[next-1]
		}
		if next < len(changes) {
			end = min(to, changes[next].since)
		}
		stage := route.stage
		broker := route.broker
		if stage == stageEarlierRequests || healthy == stageLinger {
			stage = healthy
		}
		if broker == noNode {
			out.add(from, end, stageStaleMetadata, noNode)
		} else {
			c.connectionDelays(w.producer, broker, end).copyBetween(out, from, end, delays, func(from, to sim.Time) {
				out.add(from, to, stage, broker)
			})
		}
		from = end
	}
}

// maxBlockageSteps limits the work of explaining a long wait for a producer whose oldest batch changes often.
const maxBlockageSteps = 16

// appendBlockedSpans explains a period in which a record waited to enter a batch. The time is charged to
// whatever held up the producer's oldest batch, or to the transaction coordinator.
func (c *cluster) appendBlockedSpans(out *spanList, w *writePath, from, to sim.Time) {
	blockages := c.writes.producers[w.producer].blockages
	step := max((to-from)/maxBlockageSteps, sim.Time(metricSampleInterval))
	for ; from < to; from += step {
		end := min(to, from+step)
		blocker := writePath{producer: w.producer, partition: w.partition}
		healthy := stageEarlierRequests
		middle := from + (end-from)/2
		k, _ := slices.BinarySearchFunc(blockages, middle, func(b producerBlockage, t sim.Time) int {
			return cmp.Compare(b.to.Add(metricSampleInterval), t)
		})
		if k < len(blockages) && blockages[k].from <= middle {
			blocker.partition = blockages[k].partition
			healthy = blockages[k].stage
		} else if p := c.topology.producers[w.producer].txnStatePartition; p >= 0 {
			c.writes.partitions[p].outages.copyBetween(out, from, end, allStages, func(from, to sim.Time) {
				out.add(from, to, stageTransaction, noNode)
			})
			continue
		}
		c.writes.partitions[blocker.partition].outages.copyBetween(out, from, end, c.blockingOutages(w.producer),
			func(from, to sim.Time) {
				c.appendQueueSpans(out, &blocker, from, to, allStages, healthy)
			})
	}
}

// appendStageSpans explains a period in the life of a batch during which its partition was available.
func (c *cluster) appendStageSpans(out *spanList, w *writePath, from, to sim.Time) {
	advance := func(milestone sim.Time) (start, end sim.Time) {
		start = from
		from = min(to, max(from, milestone))
		return start, from
	}
	if start, end := advance(min(w.lingerEnd, w.sentAt)); start < end {
		c.appendQueueSpans(out, w, start, end, 1<<stageThrottled, stageLinger)
	}
	if start, end := advance(w.sentAt); start < end {
		c.appendQueueSpans(out, w, start, end, allStages, stageEarlierRequests)
	}
	if from == to {
		return
	}
	history := c.connectionDelays(w.producer, w.broker, min(to, w.servedAt))
	for _, step := range [...]struct {
		until  sim.Time
		stage  waitStage
		delays stageSet
	}{
		{w.arrivedAt, stageRoundTrip, transitStages},
		{w.activeAt, stageEarlierRequests, allStages},
		{w.appendedAt, stageCPUWork, allStages},
		{w.committedAt, stageFollowerFetch, allStages},
		{w.servedAt, stageCPUWork, allStages},
	} {
		start, end := advance(step.until)
		history.copyBetween(out, start, end, step.delays, func(from, to sim.Time) {
			out.add(from, to, step.stage, w.broker)
		})
	}
	w.responseDelays.copyBetween(out, from, to, allStages, func(from, to sim.Time) {
		out.add(from, to, stageRoundTrip, w.broker)
	})
}

// appendWriteSpans explains a period in which a record of a batch waited. The spans cover all of it.
func (c *cluster) appendWriteSpans(out *spanList, w *writePath, from, to sim.Time) {
	if r := c.producers[w.producer].relay; r != nil {
		r.downtime.copyBetween(out, from, min(to, w.createdAt), allStages, func(from, to sim.Time) {
			c.appendBlockedSpans(out, w, from, to)
		})
	} else {
		c.appendBlockedSpans(out, w, from, min(to, w.createdAt))
	}
	c.writes.partitions[w.partition].outages.copyBetween(out, max(from, w.createdAt), to, c.blockingOutages(w.producer),
		func(from, to sim.Time) {
			c.appendStageSpans(out, w, from, to)
		})
}

// emptySpans returns the scratch space for explaining a wait.
func (c *cluster) emptySpans() *spanList {
	c.writes.spans = c.writes.spans[:0]
	return &c.writes.spans
}

// recordSpans explains the time from the creation of a record in the given batch until a time at which it had
// not passed the high watermark yet. The result is valid until another wait is explained.
func (c *cluster) recordSpans(id batchID, from, until sim.Time) spanList {
	b := &c.batches[id]
	out := c.emptySpans()
	w := appendedPath(b)
	delays := &c.writes.commitDelays
	c.appendWriteSpans(out, &w, from, min(until, b.lastAppendAt))
	from = max(from, b.lastAppendAt)
	*delays = (*delays)[:0]
	c.copyReplicationDelays(delays, b.partition, from, until)
	addFetch := func(from, to sim.Time) { out.add(from, to, stageFollowerFetch, w.broker) }
	for _, s := range *delays {
		addFetch(from, s.from)
		c.net.appendDelay(out, s, addFetch)
		from = s.to
	}
	addFetch(from, until)
	return *out
}

// addWriteWaits adds to parts the time from the creation of a record in the given batch until a time at which it
// had not passed the high watermark yet. It works at any time after the batch was appended.
func (c *cluster) addWriteWaits(parts *wait.Parts, id batchID, from, until sim.Time, side wait.Side) {
	c.recordSpans(id, from, until).addTo(parts, side)
}

// addBlockedWaits adds what kept a group's producer instance i from accepting records, or from completing its
// transaction, during a period.
func (c *cluster) addBlockedWaits(parts *wait.Parts, i producerID, during period) {
	c.blockedSpans(i, during).addTo(parts, wait.Forwarder)
}

// blockedSpans returns the spans of addBlockedWaits. They are valid until another wait is explained.
func (c *cluster) blockedSpans(i producerID, during period) spanList {
	out := c.emptySpans()
	c.appendBlockedSpans(out, &writePath{producer: i, partition: c.producers[i].firstPartition}, during.from, during.to)
	return *out
}

// noteCommit stores when the batches of a leader below a new high watermark were first committed.
func (c *cluster) noteCommit(now sim.Time, leader *replica, highWatermark kafka.Offset) {
	log := &leader.log
	for at := log.positionOf(highWatermark-1, log.endPosition()-1); at >= 0 && at < log.endPosition(); at-- {
		e := log.entryAt(at)
		if t := &c.batches[e.batch].times; t.committed == 0 {
			t.committed = t.offsetOf(now)
		}
		if e.baseOffset <= leader.leaderState.HW {
			return
		}
	}
}

// committedAt returns when a batch that has been appended first passed the high watermark.
func (b *batchState) committedAt() sim.Time {
	return max(b.firstAppendAt, b.times.at(b.times.committed))
}

// stallSpans explains the period from the given time until now, in which a partition acknowledged no records. done
// is the batch whose completion ends the stall, or noBatch. It also returns the producer instance that waited last.
func (c *cluster) stallSpans(p kafka.PartitionID, from sim.Time, done batchID) (spanList, producerID) {
	now := c.engine.Now()
	out := c.emptySpans()
	w := writePath{
		requestTimes: unsentRequestTimes(), createdAt: now, producer: c.writes.partitions[p].latestWriter, partition: p,
	}
	if done != noBatch {
		w = c.completedPath(&c.batches[done])
	}
	if w.createdAt > from {
		older := c.oldestPendingPath(w)
		if !c.producers[older.producer].config.Transactional && older.createdAt > from {
			// The batches that waited at first have failed since, in the same queue.
			queue := writePath{requestTimes: unsentRequestTimes(), producer: older.producer, partition: p}
			c.appendWriteSpans(out, &queue, from, older.createdAt)
			from = older.createdAt
		}
		c.appendWriteSpans(out, &older, from, w.createdAt)
		from = w.createdAt
		if done == noBatch {
			return *out, older.producer
		}
	}
	c.appendWriteSpans(out, &w, from, now)
	return *out, w.producer
}

// oldestPendingPath returns the path of the oldest incomplete batch of w's partition, or w if that is older.
func (c *cluster) oldestPendingPath(w writePath) writePath {
	at := &c.topology.partitions[w.partition]
	for i := range c.producers {
		if c.producers[i].topicIndex != at.topicIndex {
			continue
		}
		b := c.producers[i].stateMachine.OldestBatch(int32(at.numberInTopic))
		if b != nil && b.CreatedAt < w.createdAt {
			w = c.pendingPath(producerID(i), b)
		}
	}
	return w
}
