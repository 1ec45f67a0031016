package disks

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// MayFillDisks reports whether a run must track disk usage. The yearly model checks once that the logs
// fit, so its incidents need tracking only if uploads stop.
func (st *Stage) MayFillDisks() bool {
	return st.Spec.HasDiskCapacityLimit() && (st.ClusterLifetime == 0 || st.NextObjectStoreChange(-1) != sim.Never)
}

// SimulateDiskUsage tracks disk usage through the run and returns the broker crashes caused by full
// disks. Brokers whose disks fill up between the same two samples crash together.
func (st *Stage) SimulateDiskUsage() (diskFull []faults.BrokerFault) {
	st.diskUsage = tally.ClusterOperations{}
	loadEnd, _ := st.LoadAndRunEnd()
	step := max(st.Spec.Duration/setup.LoadSamplesPerRun, time.Millisecond)
	st.Cluster.SetPlacementToTime(0)
	logs := st.replicaDiskSizes(0)
	before := st.diskUsageByBroker(0, logs)
	var moved []float64 // size of the partition at the end of each finished reassignment
	for to := sim.Time(0); to < loadEnd; {
		from := to
		to = min(from.Add(step), loadEnd, st.Uploads.History().NextSampleTime(from))
		st.Cluster.SetPlacementToTime(to)
		for p, bytes := range st.replicaDiskSizes(to) {
			if len(diskFull) == 0 || st.Faults.IsWritable(int32(p), diskFull, to) {
				logs[p] = bytes
			}
		}
		crash := faults.BrokerFault{
			At: to, Kind: scenario.BrokerCrash, Downtime: scenario.Forever, IsDiskFull: true,
			ScenarioFault: &scenario.Fault{Topic: -1},
		}
		moved = appendReassignedPartitionSizes(&st.Cluster, moved, logs)
		undeleted := st.pendingDeletionBytesByBroker(to, moved)
		for i, used := range st.diskUsageByBroker(to, logs) {
			used += undeleted[i]
			b := kafka.BrokerID(i + 1)
			size := float64(st.Cluster.Brokers()[i].Hardware.Disk)
			if size == 0 || faults.IsDown(diskFull, b, to) || faults.IsDown(st.Faults.BrokerFaults(), b, to) {
				continue
			}
			if used >= size {
				crash.At = min(crash.At, diskFullTime(timespan.Span{From: from, To: to}, before[i], used, size))
				crash.Brokers = append(crash.Brokers, b)
				st.recordFullDisk(b, logs, size/used)
			} else {
				st.diskUsage.RecordDiskUsage(to.Sub(0), used/size)
			}
			before[i] = used
		}
		if len(crash.Brokers) > 0 {
			st.diskUsage.RecordDiskUsage(crash.At.Sub(0), 1)
			diskFull = append(diskFull, crash)
		}
	}
	return diskFull
}

// diskUsageByBroker returns the disk usage of each broker in bytes, including partially copied incoming
// replicas.
func (st *Stage) diskUsageByBroker(at sim.Time, logs []float64) []float64 {
	c := &st.Cluster
	used := make([]float64, c.BrokerCount())
	for p, replicas := range c.Placement() {
		for _, b := range replicas {
			used[b-1] += logs[p]
		}
	}
	loadEnd, _ := st.LoadAndRunEnd()
	for _, s := range c.Reassignments()[c.AppliedReassignmentCount():] {
		for _, b := range s.AddedBrokers() {
			if s.StartedAt < at {
				used[b-1] += logs[s.Partition] * s.CopiedFraction * float64(at-s.StartedAt) /
					float64(min(s.CompletedAt, loadEnd)-s.StartedAt)
			}
		}
	}
	return used
}

// appendReassignedPartitionSizes appends the partition's size for each reassignment that has
// finished since the last call.
func appendReassignedPartitionSizes(c *topology.Topology, sizes, logs []float64) []float64 {
	for _, s := range c.Reassignments()[len(sizes):c.AppliedReassignmentCount()] {
		sizes = append(sizes, logs[s.Partition])
	}
	return sizes
}

// pendingDeletionBytesByBroker returns the bytes that each broker holds in replicas that were reassigned away less than
// log.segment.delete.delay.ms ago. sizes has an entry for each finished reassignment.
func (st *Stage) pendingDeletionBytesByBroker(at sim.Time, sizes []float64) []float64 {
	c := &st.Cluster
	bytes := make([]float64, c.BrokerCount())
	for i, size := range sizes {
		s := &c.Reassignments()[i]
		for _, b := range s.OldReplicas {
			if at.Sub(s.CompletedAt) < st.Spec.Clusters[c.ClusterOf(b)].Config.ReplicaDeleteDelay &&
				!slices.Contains(s.NewReplicas, b) {
				bytes[b-1] += size
			}
		}
	}
	return bytes
}

// diskFullTime returns when a disk fills up whose usage grows from before to after bytes in a step.
func diskFullTime(step timespan.Span, before, after, size float64) sim.Time {
	if before >= size { // Logs that start full may not fit in the first place.
		return step.From
	}
	return step.From.Add(timespan.Scale(step.To.Sub(step.From), (size-before)/(after-before)))
}

// PeakDiskUsage returns the peak used fraction of the fullest disk. If it is 1, fullAt is when the first
// disk was full.
func (st *Stage) PeakDiskUsage() (used float64, fullAt time.Duration) {
	return st.diskUsage.MaxDiskUsedFraction, st.diskUsage.DiskFullAt
}

// recordFullDisk stores the sizes of the logs on a full disk, which holds the given fraction of each.
func (st *Stage) recordFullDisk(b kafka.BrokerID, logs []float64, fraction float64) {
	if !st.HasTieredStorage {
		return
	}
	if st.fullDiskLogs == nil {
		st.fullDiskLogs = map[kafka.BrokerID][]float64{}
	}
	st.fullDiskLogs[b] = make([]float64, len(logs))
	for p, bytes := range logs {
		st.fullDiskLogs[b][p] = bytes * fraction
	}
}
