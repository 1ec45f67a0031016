package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// onSamplingTick takes the periodic samples and checks invariants. It then either ends the run or schedules
// the next tick.
func (w *world) onSamplingTick(now sim.Time) {
	o := &w.cluster.metrics
	o.samplingTickCount++
	w.clients.advanceFailovers(now)
	if now >= o.warmupEnd { // The loss bound of a run depends on its lags.
		for g := range w.topology.originalSpec.Groups {
			w.sampleLag(now, w.cluster.presentGroup(g))
		}
	}

	interval := metricSampleInterval
	if w.countsOnlyLosses() {
		interval = lossCheckInterval
		w.net.lean.skippedEvents += uint64(lossCheckInterval/metricSampleInterval) - 1
	} else {
		w.takeSamples(now)
	}
	if w.countsOnlyLosses() || o.samplingTickCount%w.topology.ticksPerInvariantCheck == 0 {
		w.checkInvariantsAtTick(now)
	}
	if (w.producerLoadEnded && w.isDrained() && !w.cluster.hasUnfinishedShareRecords()) ||
		w.partitionMeter.sampleAndCheckRecovery(w, now) {
		w.runFinished = true
		return
	}
	w.mergeIfDue(now)
	w.engine.Schedule(now.Add(interval), evSampleMetrics, 0, 0)
}

// takeSamples samples the other metrics, the time series and the waits, and stops the brokers whose disks are full.
func (w *world) takeSamples(now sim.Time) {
	o := &w.cluster.metrics
	isUnderLoad := now < w.loadEndTime
	if now >= o.warmupEnd && now <= w.loadEndTime {
		o.utilization.sampleUsage(now, &w.net.machines.host, len(w.net.brokers),
			now.Add(metricSampleInterval) >= w.loadEndTime)
	}
	if now >= o.warmupEnd && o.samplingTickCount%int64(time.Second/metricSampleInterval) == 0 && isUnderLoad {
		w.sampleBrokerThroughput()
	}
	if o.samplingTickCount%int64(time.Second/metricSampleInterval) == 0 {
		w.cluster.checkShareOrder(false)
		w.cluster.sampleFollowers(now)
		w.cluster.sampleCommitOutages(now)
		for b := range w.net.brokers {
			br := &w.net.brokers[b]
			br.bytesInAtLastSecond = br.bytesIn
			br.bytesOutAtLastSecond = br.bytesOut
			br.bytesWrittenAtLastSecond = br.appendedBytes
		}
	}
	w.cluster.sampleWrites(now)
	w.cluster.samplePublishers(now)
	w.injector.stopBrokersWithFullDisks(now)
	w.sampleTimeSeries(now)
	w.scraper.onSamplingTick(w, now)
	w.throughputMeter.onSamplingTick(now)
	w.logServiceSaturation(now)
	consumers := 0
	for declared := range w.topology.originalSpec.Groups {
		g := w.cluster.presentGroup(declared)
		w.clients.scanPartitions(now, g)
		up := w.cluster.runningMemberCount(g)
		consumers += up
		w.cluster.noteAssignment(now, g, up)
		if now >= sim.Time(prologueDuration) {
			o.memberUptimeByGroup[g] += time.Duration(up) * metricSampleInterval
		}
		if now >= o.warmupEnd {
			o.groupSize[g].Add(int64(up), uint64(metricSampleInterval))
		}
	}
	w.sampleActivity(now, consumers)
}

// sampleLag records one sample of a group's lag.
func (w *world) sampleLag(now sim.Time, group int) {
	o := &w.cluster.metrics
	committedLag := int64(0)
	for groupPartition := range w.topology.groups[group].nonRetryPartitionCount {
		committedLag += w.cluster.committedLag(group, groupPartition)
	}
	lag, oldest, oldestIn := w.cluster.measureLag(now, group)
	w.cluster.observeLag(now, group, oldestIn, oldest)
	o.lagRecords[group].Add(lag, uint64(metricSampleInterval))
	o.lagTime[group].Add(int64(oldest), uint64(metricSampleInterval))
	o.committedLag[group].Add(committedLag, uint64(metricSampleInterval))
	// A lost backlog has not drained.
	if peak := &o.lagPeakByGroup[group]; lag > 0 || !peak.IsUndrained() || w.hasRunningBroker(group) {
		peak.Observe(now.Sub(0), lag, now < o.warmupEnd.Add(metricSampleInterval))
	}
}

// hasRunningBroker reports whether any broker of a group's cluster is up.
func (w *world) hasRunningBroker(group int) bool {
	for b := range w.topology.clusters[w.topology.spec.Groups[group].Cluster].brokerNodes() {
		if w.net.processes[b].up {
			return true
		}
	}
	return false
}

// sampleBrokerThroughput records the bytes that each broker received, sent and wrote in the last second.
func (w *world) sampleBrokerThroughput() {
	o := &w.cluster.metrics
	for b := range w.net.brokers {
		br := &w.net.brokers[b]
		o.bytesIn[b].Add(br.bytesIn-br.bytesInAtLastSecond, 1)
		o.bytesOut[b].Add(br.bytesOut-br.bytesOutAtLastSecond, 1)
		o.bytesWritten[b].Add(max(0, br.appendedBytes-br.bytesWrittenAtLastSecond), 1)
	}
}

// isDrained reports whether every record has reached its final outcome, so that the run may stop:
// services are idle, producers hold no records or open transactions, and every partition has a
// leader whose log all groups have read to the end.
func (w *world) isDrained() bool {
	if w.clients.services != nil && !w.clients.services.IsIdle() {
		return false
	}
	for i := range w.cluster.producers {
		p := &w.cluster.producers[i]
		if p.relay.hasRecords() {
			return false
		}
		if p.down {
			continue
		}
		if n, _ := p.stateMachine.BufferUsage(); n > 0 || p.stateMachine.HasWaitingRecords(w.engine.Now()) ||
			len(p.txnProgress.heldRecords) > 0 || p.txnProgress.isOpen || w.cluster.transactions.isOpen(producerID(i)) {
			return false
		}
	}
	for t := range w.topology.topics {
		topic := &w.topology.topics[t]
		if topic.internal {
			continue
		}
		for p := topic.firstPartition; p < topic.firstPartition+
			kafka.PartitionID(w.createdPartitionCountByTopic[t]); p++ {
			if !w.isFullyConsumed(p) {
				return false
			}
		}
	}
	return len(w.net.unreadAcksZeroBatches()) == 0
}

// isFullyConsumed reports whether a partition has a leader and every group has processed its log to
// the end.
func (w *world) isFullyConsumed(p kafka.PartitionID) bool {
	rep, hasLeader := w.cluster.leaderOf(p)
	if !hasLeader {
		return false
	}
	at := &w.topology.partitions[p]
	for _, r := range w.topology.topics[at.topicIndex].subscribers {
		g := &w.cluster.consumers.groups[r.groupIndex]
		if !g.isAbsent && g.processedOffsets[r.firstPartitionIndexInGroup+int32(at.numberInTopic)] < rep.log.endOffset {
			return false
		}
	}
	return true
}
