package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// These constants specify how far a log exceeds its retention limit, as an argument for
// Spec.RetainedBytes.
const (
	meanRetentionExcess = 0.5
	maxRetentionExcess  = 1
)

// bytesByPartition converts a number of records per stream to bytes per partition.
func (d *simulation) bytesByPartition(records func(s *stream) float64) []float64 {
	all := make([]float64, len(d.cluster.replicas))
	for i := range d.streams {
		s := &d.streams[i]
		bytes := records(s) * float64(s.recordBytes)
		for n := range s.partitions {
			all[d.cluster.firstPartition[s.topic]+n] += bytes * s.partitionShare(n)
		}
	}
	return all
}

// inflow returns the bytes/s written to each partition at the given time.
func (d *simulation) inflow(at sim.Time) []float64 {
	return d.bytesByPartition(func(s *stream) float64 { return s.rate(at) })
}

// logSizes returns the size of each partition's log in bytes.
func (d *simulation) logSizes(at sim.Time, excess float64) []float64 {
	all := d.bytesByPartition(func(s *stream) float64 {
		kept := max(time.Millisecond, min(at.Sub(0), d.spec.Topics[s.topic].Config.RetentionTime))
		return s.records(max(0, at.Add(-kept)), at) / kept.Seconds()
	})
	for t := range d.spec.Topics {
		for p := d.cluster.firstPartition[t]; p < d.cluster.firstPartition[t]+d.spec.Topics[t].Partitions; p++ {
			all[p] = d.spec.RetainedBytes(t, all[p], at.Sub(0), excess)
		}
	}
	return all
}

// replicaDiskSizes returns the maximum bytes that a replica of each partition occupies. Deleted
// segments stay on disk for file.delete.delay.ms, so the disk holds the log as it was that long ago
// plus everything written since.
func (d *simulation) replicaDiskSizes(at sim.Time) []float64 {
	all := make([]float64, len(d.cluster.replicas))
	byDelay := make(map[time.Duration][]float64)
	for t := range d.spec.Topics {
		delay := min(at.Sub(0), d.spec.Topics[t].Config.FileDeleteDelay)
		if byDelay[delay] == nil {
			then := at.Add(-delay)
			bytes := d.logSizes(then, maxRetentionExcess)
			for p, written := range d.bytesByPartition(func(s *stream) float64 { return s.records(then, at) }) {
				bytes[p] += written
			}
			byDelay[delay] = bytes
		}
		first := d.cluster.firstPartition[t]
		copy(all[first:first+d.spec.Topics[t].Partitions], byDelay[delay][first:])
	}
	return all
}

// simulateDiskUsage tracks disk usage through the run and returns the broker crashes caused by full
// disks. Brokers whose disks fill up between the same two samples crash together.
func (d *simulation) simulateDiskUsage() (diskFull []brokerFault) {
	d.operations = tally.Operations{Reassignments: d.operations.Reassignments}
	loadEnd, _ := d.endTimes()
	step := max(d.spec.Duration/samplesPerRun, time.Millisecond)
	before, logs := make([]float64, len(d.cluster.brokers)), make([]float64, len(d.cluster.replicas))
	var moved []float64 // for each finished reassignment, the size of the partition at that time
	for from := sim.Time(0); from < loadEnd; from = from.Add(step) {
		to := min(from.Add(step), loadEnd)
		d.cluster.seekPlacement(to)
		for p, bytes := range d.replicaDiskSizes(to) {
			if len(diskFull) == 0 || d.isWritable(int32(p), diskFull, to) {
				logs[p] = bytes
			}
		}
		crash := brokerFault{at: to, kind: scenario.BrokerCrash, downtime: scenario.Forever, fault: &scenario.Fault{Topic: -1}}
		moved = d.cluster.appendMovedSizes(moved, logs)
		undeleted := d.undeletedReplicas(to, moved)
		for i, used := range d.diskUsage(to, logs) {
			used += undeleted[i]
			b, size := kafka.BrokerID(i+1), float64(d.cluster.brokers[i].Hardware.Disk)
			if size == 0 || isDown(diskFull, b, to) || isDown(d.brokerFaults, b, to) {
				continue
			}
			if used >= size {
				crash.at, crash.brokers = min(crash.at, from.Add(scaleDuration(to.Sub(from), (size-before[i])/(used-before[i])))), append(crash.brokers, b)
			} else {
				d.operations.RecordDiskUsage(to.Sub(0), used/size)
			}
			before[i] = used
		}
		if len(crash.brokers) > 0 {
			d.operations.RecordDiskUsage(crash.at.Sub(0), 1)
			diskFull = append(diskFull, crash)
		}
	}
	return diskFull
}

// diskUsage returns the disk usage of each broker in bytes, including partially copied incoming
// replicas.
func (d *simulation) diskUsage(at sim.Time, logs []float64) []float64 {
	c := &d.cluster
	used := make([]float64, len(c.brokers))
	for p, replicas := range c.replicas {
		for _, b := range replicas {
			used[b-1] += logs[p]
		}
	}
	loadEnd, _ := d.endTimes()
	for _, s := range c.reassignments[c.appliedReassignments:] {
		for _, b := range s.addedBrokers() {
			if s.startedAt < at {
				used[b-1] += logs[s.partition] * s.copiedFraction * float64(at-s.startedAt) / float64(min(s.completedAt, loadEnd)-s.startedAt)
			}
		}
	}
	return used
}

// appendMovedSizes appends the partition's size for each reassignment that has finished since the last call.
func (c *cluster) appendMovedSizes(sizes, logs []float64) []float64 {
	for _, s := range c.reassignments[len(sizes):c.appliedReassignments] {
		sizes = append(sizes, logs[s.partition])
	}
	return sizes
}

// undeletedReplicas returns the bytes that each broker holds in replicas that were reassigned away less than
// log.segment.delete.delay.ms ago. sizes has an entry for each finished reassignment.
func (d *simulation) undeletedReplicas(at sim.Time, sizes []float64) []float64 {
	c := &d.cluster
	bytes := make([]float64, len(c.brokers))
	for i, size := range sizes {
		s := &c.reassignments[i]
		for _, b := range s.from {
			if at.Sub(s.completedAt) < d.spec.Clusters[c.clusterOf(b)].Config.ReplicaDeleteDelay && !slices.Contains(s.to, b) {
				bytes[b-1] += size
			}
		}
	}
	return bytes
}

// isWritable reports whether a partition has enough replicas for at least one of its producers,
// given the crashes in diskFull.
func (d *simulation) isWritable(p int32, diskFull []brokerFault, at sim.Time) bool {
	left := len(slices.DeleteFunc(slices.Clone(d.cluster.replicas[p]), func(b kafka.BrokerID) bool { return isDown(diskFull, b, at) }))
	return d.acceptsWrites(p, left)
}
