package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// These constants are arguments for Spec.RetainedBytes. They specify how far a log exceeds its
// retention limit, on average and at most.
const (
	meanRetentionExcess = 0.5
	maxRetentionExcess  = 1
)

// bytesByPartition returns the bytes per partition, given a function that returns the number of
// records in each record stream.
func (sm *simulation) bytesByPartition(records func(s *recordstream.Stream) float64) []float64 {
	all := make([]float64, sm.cluster.PartitionCount())
	for i := range sm.streams {
		s := &sm.streams[i]
		bytes := records(s) * float64(s.MeanRecordBytes)
		for n := range s.PartitionCount() {
			all[sm.cluster.FirstPartition(s.TopicIndex)+n] += bytes * s.RecordFractionOfPartition(n)
		}
	}
	return all
}

// partitionWriteRates returns the bytes/s written to each partition at the given time.
func (sm *simulation) partitionWriteRates(at sim.Time) []float64 {
	return sm.bytesByPartition(func(s *recordstream.Stream) float64 { return s.RateAt(at) })
}

// priorLogAge returns for how long a topic received records before the run. Disks in the yearly model
// must hold the logs until the end of the cluster's lifetime.
func (sm *simulation) priorLogAge(topic int) time.Duration {
	return max(sm.clusterLifetime, sm.spec.InitialLogAge(topic))
}

// priorRecordRate returns the records per second that a stream wrote before the run, or 0 if the logs
// start empty. The run's own mean is used only if the brokers set the rate, because it would spread a
// burst or the peak hours of a day over the whole retention time.
func (sm *simulation) priorRecordRate(s *recordstream.Stream) float64 {
	if sm.priorLogAge(s.TopicIndex) == 0 || !s.IsActiveAt(0) {
		return 0
	}
	runMean := func() float64 { return s.RecordsBetween(0, sim.Time(sm.spec.Duration)) / sm.spec.Duration.Seconds() }
	switch producer := &sm.spec.Producers[s.ProducerIndex]; {
	case !producer.Arrivals.IsOpenLoop():
		return runMean()
	case producer.Config.Quota.LimitsProducers():
		return min(s.TypicalRate, runMean())
	}
	return s.TypicalRate
}

// recordsAppendedBetween is like recordsBetween, but the times may lie before the run.
func (sm *simulation) recordsAppendedBetween(s *recordstream.Stream, from, to sim.Time) float64 {
	n := s.RecordsBetween(max(0, from), max(0, to))
	if from < 0 {
		n += float64(sm.priorRecordRate(s) * min(0, to).Sub(from).Seconds())
	}
	return n
}

// logSizes returns the size of each partition's local log in bytes.
func (sm *simulation) logSizes(at sim.Time, excess float64) []float64 {
	all := sm.bytesByPartition(func(s *recordstream.Stream) float64 {
		kept := max(time.Millisecond, min(at.Sub(0)+sm.priorLogAge(s.TopicIndex), sm.spec.Topics[s.TopicIndex].Config.RetentionTime))
		return sm.recordsAppendedBetween(s, at.Add(-kept), at) / kept.Seconds()
	})
	for t := range sm.spec.Topics {
		if sm.isCleaned(t) {
			continue
		}
		for p := sm.cluster.FirstPartition(t); p < sm.cluster.FirstPartition(t)+sm.spec.Topics[t].Partitions; p++ {
			all[p] = sm.limitByEarlierRetention(sm.specAt(at).RetainedBytes(t, all[p], sm.clusterLifetime+at.Sub(0), excess), t, all[p], at, excess)
		}
	}
	return sm.withLocalSizes(sm.withCompactedLogSizes(all, at), at, excess)
}

// replicaDiskSizes returns the maximum bytes that a replica of each partition occupies. Deleted
// segments stay on disk for file.delete.delay.ms, so the disk holds the log as it was that long ago
// plus everything written since.
func (sm *simulation) replicaDiskSizes(at sim.Time) []float64 {
	all := make([]float64, sm.cluster.PartitionCount())
	byDelay := make(map[time.Duration][]float64)
	for t := range sm.spec.Topics {
		delay := min(at.Sub(0)+sm.priorLogAge(t), sm.spec.Topics[t].Config.FileDeleteDelay)
		if byDelay[delay] == nil {
			then := at.Add(-delay)
			bytes := sm.logSizes(then, maxRetentionExcess)
			for p, written := range sm.bytesByPartition(func(s *recordstream.Stream) float64 { return sm.recordsAppendedBetween(s, then, at) }) {
				bytes[p] += written
			}
			byDelay[delay] = bytes
		}
		first := sm.cluster.FirstPartition(t)
		copy(all[first:first+sm.spec.Topics[t].Partitions], byDelay[delay][first:])
	}
	return sm.withCompactedDiskSizes(all, at)
}

// mayFillDisks reports whether a run must track disk usage. The yearly model checks once that the logs
// fit, so its incidents need tracking only if uploads stop.
func (sm *simulation) mayFillDisks() bool {
	return sm.spec.HasDiskCapacityLimit() && (sm.clusterLifetime == 0 || sm.nextObjectStoreChange(-1) != sim.Never)
}

// withRestartsAfterOutage returns the crashes of brokers with full disks. Kafka does not recover from
// them by itself, but every incident of the yearly model must end. That model assumes that the brokers
// get more space and are restarted as soon as the object store is back.
func (sm *simulation) withRestartsAfterOutage(diskFull []brokerFault) (all []brokerFault) {
	if sm.clusterLifetime == 0 {
		return diskFull
	}
	for _, crash := range diskFull {
		crash.downtime = time.Second
		if end := sm.nextObjectStoreChange(crash.at); end != sim.Never {
			crash.downtime = end.Sub(crash.at)
		}
		all = sm.appendFaultWithLogRecovery(all, crash)
	}
	return all
}

// simulateDiskUsage tracks disk usage through the run and returns the broker crashes caused by full
// disks. Brokers whose disks fill up between the same two samples crash together.
func (sm *simulation) simulateDiskUsage() (diskFull []brokerFault) {
	sm.clusterOperations = tally.ClusterOperations{Reassignments: sm.clusterOperations.Reassignments, RollingRestarts: sm.clusterOperations.RollingRestarts}
	loadEnd, _ := sm.loadAndRunEnd()
	step := max(sm.spec.Duration/loadSamplesPerRun, time.Millisecond)
	sm.cluster.SetPlacementToTime(0)
	logs := sm.replicaDiskSizes(0)
	before := sm.diskUsageByBroker(0, logs)
	var moved []float64 // size of the partition at the end of each finished reassignment
	for to := sim.Time(0); to < loadEnd; {
		from := to
		to = min(from.Add(step), loadEnd, sm.uploads.nextSampleTime(from))
		sm.cluster.SetPlacementToTime(to)
		for p, bytes := range sm.replicaDiskSizes(to) {
			if len(diskFull) == 0 || sm.isWritable(int32(p), diskFull, to) {
				logs[p] = bytes
			}
		}
		crash := brokerFault{at: to, kind: scenario.BrokerCrash, downtime: scenario.Forever, isDiskFull: true, scenarioFault: &scenario.Fault{Topic: -1}}
		moved = appendReassignedPartitionSizes(&sm.cluster, moved, logs)
		undeleted := sm.pendingDeletionBytesByBroker(to, moved)
		for i, used := range sm.diskUsageByBroker(to, logs) {
			used += undeleted[i]
			b, size := kafka.BrokerID(i+1), float64(sm.cluster.Brokers()[i].Hardware.Disk)
			if size == 0 || isDown(diskFull, b, to) || isDown(sm.brokerFaults, b, to) {
				continue
			}
			if used >= size {
				crash.at, crash.brokers = min(crash.at, diskFullTime(timespan.Span{From: from, To: to}, before[i], used, size)), append(crash.brokers, b)
				sm.recordFullDisk(b, logs, size/used)
			} else {
				sm.clusterOperations.RecordDiskUsage(to.Sub(0), used/size)
			}
			before[i] = used
		}
		if len(crash.brokers) > 0 {
			sm.clusterOperations.RecordDiskUsage(crash.at.Sub(0), 1)
			diskFull = append(diskFull, crash)
		}
	}
	return diskFull
}

// diskUsageByBroker returns the disk usage of each broker in bytes, including partially copied incoming
// replicas.
func (sm *simulation) diskUsageByBroker(at sim.Time, logs []float64) []float64 {
	c := &sm.cluster
	used := make([]float64, c.BrokerCount())
	for p, replicas := range c.Placement() {
		for _, b := range replicas {
			used[b-1] += logs[p]
		}
	}
	loadEnd, _ := sm.loadAndRunEnd()
	for _, s := range c.Reassignments()[c.AppliedReassignmentCount():] {
		for _, b := range s.AddedBrokers() {
			if s.StartedAt < at {
				used[b-1] += logs[s.Partition] * s.CopiedFraction * float64(at-s.StartedAt) / float64(min(s.CompletedAt, loadEnd)-s.StartedAt)
			}
		}
	}
	return used
}

// appendReassignedPartitionSizes appends the partition's size for each reassignment that has finished since the last call.
func appendReassignedPartitionSizes(c *topology.Topology, sizes, logs []float64) []float64 {
	for _, s := range c.Reassignments()[len(sizes):c.AppliedReassignmentCount()] {
		sizes = append(sizes, logs[s.Partition])
	}
	return sizes
}

// pendingDeletionBytesByBroker returns the bytes that each broker holds in replicas that were reassigned away less than
// log.segment.delete.delay.ms ago. sizes has an entry for each finished reassignment.
func (sm *simulation) pendingDeletionBytesByBroker(at sim.Time, sizes []float64) []float64 {
	c := &sm.cluster
	bytes := make([]float64, c.BrokerCount())
	for i, size := range sizes {
		s := &c.Reassignments()[i]
		for _, b := range s.OldReplicas {
			if at.Sub(s.CompletedAt) < sm.spec.Clusters[c.ClusterOf(b)].Config.ReplicaDeleteDelay && !slices.Contains(s.NewReplicas, b) {
				bytes[b-1] += size
			}
		}
	}
	return bytes
}

// isWritable reports whether a partition has enough replicas for at least one of its producers,
// given the crashes in diskFull.
func (sm *simulation) isWritable(p int32, diskFull []brokerFault, at sim.Time) bool {
	left := len(slices.DeleteFunc(slices.Clone(sm.cluster.Replicas(p)), func(b kafka.BrokerID) bool { return isDown(diskFull, b, at) }))
	return sm.acceptsWrites(p, left)
}

// diskFullTime returns when a disk fills up whose usage grows from before to after bytes in a step.
func diskFullTime(step timespan.Span, before, after, size float64) sim.Time {
	if before >= size { // Logs that start full may not fit in the first place.
		return step.From
	}
	return step.From.Add(timespan.Scale(step.To.Sub(step.From), (size-before)/(after-before)))
}
