package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// How far logs are beyond their retention, as Spec.Keeps takes it.
const (
	meanLog    = 0.5
	largestLog = 1
)

// byPartition shares an amount of records of each stream among its partitions, in bytes.
func (d *day) byPartition(records func(s *stream) float64) []float64 {
	all := make([]float64, len(d.cluster.placed))
	for i := range d.streams {
		s := &d.streams[i]
		bytes := records(s) * float64(s.size)
		for n := range s.partitions {
			all[d.cluster.first[s.topic]+n] += bytes * s.share(n)
		}
	}
	return all
}

// inflow is the bytes a second that each partition gets.
func (d *day) inflow(at sim.Time) []float64 {
	return d.byPartition(func(s *stream) float64 { return s.rate(at) })
}

// logs is how many bytes each partition holds.
func (d *day) logs(at sim.Time, beyond float64) []float64 {
	all := d.byPartition(func(s *stream) float64 {
		kept := max(time.Millisecond, min(at.Sub(0), d.spec.Topics[s.topic].Config.RetentionTime))
		return s.records(max(0, at.Add(-kept)), at) / kept.Seconds()
	})
	for t := range d.spec.Topics {
		for p := d.cluster.first[t]; p < d.cluster.first[t]+d.spec.Topics[t].Partitions; p++ {
			all[p] = d.spec.Keeps(t, all[p], at.Sub(0), beyond)
		}
	}
	return all
}

// onDisk is the most bytes that a replica of each partition occupies. Deleted segments stay on the disk for
// file.delete.delay.ms, so the disk holds the log as it was that long ago and everything written since.
func (d *day) onDisk(at sim.Time) []float64 {
	all := make([]float64, len(d.cluster.placed))
	byDelay := make(map[time.Duration][]float64)
	for t := range d.spec.Topics {
		delay := min(at.Sub(0), d.spec.Topics[t].Config.FileDeleteDelay)
		if byDelay[delay] == nil {
			then := at.Add(-delay)
			bytes := d.logs(then, largestLog)
			for p, written := range d.byPartition(func(s *stream) float64 { return s.records(then, at) }) {
				bytes[p] += written
			}
			byDelay[delay] = bytes
		}
		first := d.cluster.first[t]
		copy(all[first:first+d.spec.Topics[t].Partitions], byDelay[delay][first:])
	}
	return all
}

// fillDisks follows the disks through the day, and returns how brokers die of full ones: those together that do so between
// two looks.
func (d *day) fillDisks() (full []breakage) {
	d.work = tally.Operations{Moves: d.work.Moves}
	ends, _ := d.ends()
	step := max(d.spec.Duration/samples, time.Millisecond)
	before, logs := make([]float64, len(d.cluster.nodes)), make([]float64, len(d.cluster.placed))
	var moved []float64 // for each finished reassignment, the size of the partition at that time
	for from := sim.Time(0); from < ends; from = from.Add(step) {
		to := min(from.Add(step), ends)
		d.cluster.at(to)
		for p, bytes := range d.onDisk(to) {
			if len(full) == 0 || d.takesWrites(int32(p), full, to) {
				logs[p] = bytes
			}
		}
		dies := breakage{at: to, kind: scenario.BrokerCrash, away: scenario.Forever, fault: &scenario.Fault{Topic: -1}}
		moved = d.cluster.appendMovedSizes(moved, logs)
		undeleted := d.undeletedReplicas(to, moved)
		for i, used := range d.used(to, logs) {
			used += undeleted[i]
			b, size := kafka.BrokerID(i+1), float64(d.cluster.nodes[i].Hardware.Disk)
			if size == 0 || isDown(full, b, to) || isDown(d.broken, b, to) {
				continue
			}
			if used >= size {
				dies.at, dies.brokers = min(dies.at, from.Add(times(to.Sub(from), (size-before[i])/(used-before[i])))), append(dies.brokers, b)
			} else {
				d.work.Use(to.Sub(0), used/size)
			}
			before[i] = used
		}
		if len(dies.brokers) > 0 {
			d.work.Use(dies.at.Sub(0), 1)
			full = append(full, dies)
		}
	}
	return full
}

// used is the disk usage of each broker in bytes: its replicas, and what it has copied of incoming replicas.
func (d *day) used(at sim.Time, logs []float64) []float64 {
	c := &d.cluster
	used := make([]float64, len(c.nodes))
	for p, replicas := range c.placed {
		for _, b := range replicas {
			used[b-1] += logs[p]
		}
	}
	ends, _ := d.ends()
	for _, s := range c.shifts[c.shifted:] {
		for _, b := range s.gains() {
			if s.begun < at {
				used[b-1] += logs[s.partition] * s.has * float64(at-s.begun) / float64(min(s.at, ends)-s.begun)
			}
		}
	}
	return used
}

// appendMovedSizes appends the partition's size for each reassignment that has finished since the last call.
func (c *cluster) appendMovedSizes(sizes, logs []float64) []float64 {
	for _, s := range c.shifts[len(sizes):c.shifted] {
		sizes = append(sizes, logs[s.partition])
	}
	return sizes
}

// undeletedReplicas returns the bytes that each broker holds in replicas that were reassigned away less than
// log.segment.delete.delay.ms ago. sizes has an entry for each finished reassignment.
func (d *day) undeletedReplicas(at sim.Time, sizes []float64) []float64 {
	c := &d.cluster
	bytes := make([]float64, len(c.nodes))
	for i, size := range sizes {
		s := &c.shifts[i]
		for _, b := range s.from {
			if at.Sub(s.at) < d.spec.Clusters[c.clusterOf(b)].Config.ReplicaDeleteDelay && !slices.Contains(s.to, b) {
				bytes[b-1] += size
			}
		}
	}
	return bytes
}

// takesWrites reports whether a partition has replicas enough for one of its writers.
func (d *day) takesWrites(p int32, full []breakage, at sim.Time) bool {
	topic, _ := d.cluster.topicOf(p)
	left := len(slices.DeleteFunc(slices.Clone(d.cluster.placed[p]), func(b kafka.BrokerID) bool { return isDown(full, b, at) }))
	return left >= d.spec.Topics[topic].EffectiveMinISR() ||
		left > 0 && slices.ContainsFunc(d.byTopic[topic], func(i int) bool { return d.streams[i].config.Acks != scenario.AcksAll })
}
