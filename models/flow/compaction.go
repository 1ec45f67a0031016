package flow

import (
	"math"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// compactedLogs holds the history of a run's compacted partitions.
//
// The log cleaners of the busiest brokers are simulated, with the replicas that they have at the
// start. Reassignments scale their load. A partition on none of these brokers takes
// the history of a similar partition of its topic.
type compactedLogs struct {
	byPartition     []*compaction.Log // nil for a partition that is not cleaned
	utilization     float64           // of the busiest broker's cleaner threads
	recordsByStream []compaction.Inflow
}

// keysOfCleanedTopics returns the keys of each topic that is cleaned, or nil if no topic is.
func keysOfCleanedTopics(spec *scenario.Spec) (keys []*compaction.Keys) {
	for t := range spec.Topics {
		if spec.IsCleaned(t) {
			if keys == nil {
				keys = make([]*compaction.Keys, len(spec.Topics))
			}
			keys[t] = compaction.NewKeys(spec, t)
		}
	}
	return keys
}

// cleanedLogs returns the log of each partition that is cleaned, or nil if no topic is. It simulates the
// cleaners on first use.
func (sm *simulation) cleanedLogs() []*compaction.Log {
	if sm.keysByTopic == nil {
		return nil
	}
	if sm.compacted == nil {
		sm.compacted = sm.newCleanerSetup().simulate()
	}
	return sm.compacted.byPartition
}

// cleanedLog returns the log of one partition, or nil if its topic is not cleaned.
func (sm *simulation) cleanedLog(topic, number int) *compaction.Log {
	if !sm.isCleaned(topic) {
		return nil
	}
	return sm.cleanedLogs()[sm.cluster.FirstPartition(topic)+number]
}

func (p *precomputedScenario) isCleaned(topic int) bool {
	return p.keysByTopic != nil && p.keysByTopic[topic] != nil
}

// discardOutdatedCompaction drops the cleaners' history if the load of a compacted topic has changed
// since it was simulated, as after a failover or behind a forwarding group that lags.
func (sm *simulation) discardOutdatedCompaction() {
	const tolerance = 0.02
	for i := 0; sm.compacted != nil && i < len(sm.streams); i++ {
		s, assumed := &sm.streams[i], sm.compacted.recordsByStream[i].Total()
		if sm.isCleaned(s.TopicIndex) && math.Abs(s.RecordsBetween(0, sim.Time(sm.spec.Duration))-assumed) > tolerance*assumed {
			sm.compacted = nil
		}
	}
}

// applyReassignmentsToCleaners simulates the cleaners again once the times of the reassignments are known.
func (sm *simulation) applyReassignmentsToCleaners() {
	if sm.keysByTopic != nil && len(sm.cluster.Reassignments()) > 0 {
		sm.compacted = sm.newCleanerSetup().simulate()
	}
}

// reserveForCleaners withholds the mean disk and CPU load of each broker's log cleaner from clients, up to
// compaction.ContendedShare.
func (rs *brokerResources) reserveForCleaners(trafficByBroker []traffic) {
	for i := range rs.all {
		rs.all[i].reserved = 0
	}
	for b := range trafficByBroker {
		t, cpu, disk := &trafficByBroker[b], &rs.all[rs.indexes[b][host.CPU]], &rs.all[rs.indexes[b][host.DiskBusyTime]]
		cpu.reserved = min(cpu.reserved+t.cleanerCores, compaction.ContendedShare*cpu.bucket.BaseRate)
		disk.reserved = min(disk.reserved+t.diskWriteEquivalent(disk.hardware), compaction.ContendedShare*disk.bucket.BaseRate)
	}
}

// clientShare returns the fraction of a broker's capacity that its log cleaner always leaves to clients.
func (p *precomputedScenario) clientShare() float64 {
	if p.keysByTopic == nil {
		return 1
	}
	return 1 - compaction.ContendedShare
}

// withCompactedSizes replaces the sizes of the cleaned partitions, and returns the slice.
func (sm *simulation) withCompactedSizes(sizes []float64, sizeOf func(l *compaction.Log) float64) []float64 {
	if sm.keysByTopic == nil {
		return sizes
	}
	known := map[*compaction.Log]float64{}
	for p, l := range sm.cleanedLogs() {
		if l == nil {
			continue
		}
		if sizes[p] = known[l]; sizes[p] == 0 {
			sizes[p] = sizeOf(l)
			known[l] = sizes[p]
		}
	}
	return sizes
}

// withCompactedLogSizes replaces the sizes of the cleaned partitions by those at the given time.
func (sm *simulation) withCompactedLogSizes(sizes []float64, at sim.Time) []float64 {
	return sm.withCompactedSizes(sizes, func(l *compaction.Log) float64 { return l.Size(at.Seconds()) })
}

// withCompactedDiskSizes replaces the sizes of the cleaned partitions by their peak disk usage since
// the previous disk sample.
func (sm *simulation) withCompactedDiskSizes(sizes []float64, at sim.Time) []float64 {
	from := at.Add(-sm.spec.Duration / loadSamplesPerRun)
	return sm.withCompactedSizes(sizes, func(l *compaction.Log) float64 { return l.DiskUsage(from.Seconds(), at.Seconds()) })
}

// cleanerTrafficByBroker returns the mean load of each broker's cleaner under the current replica
// placement, or nil if no topic is cleaned.
func (sm *simulation) cleanerTrafficByBroker(states []brokerState) (all []traffic) {
	for b := 0; sm.keysByTopic != nil && b < sm.cluster.BrokerCount(); b++ {
		if all = append(all, traffic{}); states[b+1] != brokerDown {
			all[b] = sm.cleanerTraffic(sm.cluster.PartitionsOn(kafka.BrokerID(b + 1)))
		}
	}
	return all
}

// cleanerTraffic returns the mean load of cleaning one replica of each of the given partitions.
func (sm *simulation) cleanerTraffic(partitions []int32) traffic {
	var sum compaction.Work
	for _, p := range partitions {
		if l := sm.cleanedLogs()[p]; l != nil {
			sum.Add(&l.Work, 1/sm.spec.Duration.Seconds())
		}
	}
	return traffic{diskWrite: sum.WrittenBytes, diskRead: sum.DiskReadBytes, cleanerCores: sum.CPUSeconds}
}

// addCleanerTraffic makes the log cleaners compete for the disks with replicas that catch up. A cleaner
// gets at most half of the bandwidth that appends leave unused.
func (cs *catchUpSimulator) addCleanerTraffic() {
	for b := 1; cs.keysByTopic != nil && b <= cs.cluster.BrokerCount(); b++ {
		x, h := &cs.bandwidthByBroker[b], cs.cluster.Broker(kafka.BrokerID(b)).Hardware
		t := cs.cleanerTraffic(x.hostedPartitions)
		x.regularTraffic.diskWrite += min(t.diskWriteEquivalent(h), max(0, float64(h.DiskWrite)-x.regularTraffic.diskWrite)/2)
	}
}

// fillCompaction adds the sizes of the compacted topics and the cleaners' work to the counts.
func (sm *simulation) fillCompaction(counts *tally.Counts) {
	if !sm.spec.HasCompactedTopic() {
		return
	}
	counts.Cleaner.Known = true
	sizes := sm.logSizesIncludingPriorData(sim.Time(sm.spec.Duration))
	for t := range sm.spec.Topics {
		var sum tally.Compaction
		for n := 0; sm.spec.Topics[t].Config.IsCompacted() && n < sm.spec.Topics[t].Partitions; n++ {
			p := sm.cluster.FirstPartition(t) + n
			one := tally.Compaction{LogBytes: sizes[p]}
			if l := sm.cleanedLog(t, n); l != nil {
				one.BacklogBytes, one.Passes, one.ReadBytes, one.WrittenBytes = l.BacklogBytes, l.Work.Passes, l.Work.ReadBytes, l.Work.WrittenBytes
				counts.Cleaner.BusyFraction = sm.compacted.utilization
			}
			for range sm.cluster.Replicas(int32(p)) {
				sum.Add(&one)
			}
		}
		counts.Topics[t].Compaction = sum
	}
}
