package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// A coldReadModel simulates the fetches of a consumer group that lags so far that its records have
// left the page cache and must be read from disk.
//
// Groups with a similar lag cause only one disk read, because the first group loads the data into
// the cache. Each such group is therefore modeled as the only reader of the disks. These reads
// evict the cached pages of a group with a smaller lag, which must then share the disks (see
// applyCacheEviction).
type coldReadModel struct {
	simulation         *simulation // the simulation run that contains the group; nil disables the model of disk reads
	broker             kafka.BrokerID
	minLagForDiskReads time.Duration  // smallest lag at which the group may have to read from disk
	load               meanBrokerLoad // mean broker load, computed on first use
	burstCredit        burstCredit    // burst credit of one broker
	pageCacheHorizon   sim.Time       // write time of the oldest record that is still in the page cache
	isReadingFromDisk  bool           // the group is reading from disk, which extends the last entry of diskReadLoads
	diskReadLoads      []extraBrokerLoad
	otherGroupsReads   []extraBrokerLoad // disk reads of other consumer groups that lag further behind
}

// newColdReadModel returns the disk read model for the brokers of a cluster.
func (sm *simulation) newColdReadModel(cluster int) coldReadModel {
	first := sm.cluster.BrokerIDOffset(cluster)
	machine := sm.cluster.Brokers()[first].Hardware
	// A group cannot read from disk until its lag exceeds the time that the disk needs, at burst
	// speed, to write as many bytes as the page cache holds.
	return coldReadModel{simulation: sm, broker: kafka.BrokerID(first + 1), minLagForDiskReads: machine.DiskBurst.TransferTime(machine.PageCache)}
}

// applyCacheEviction simulates again each consumer group whose backlog was in the page cache while
// other groups read from disk, because their reads evict that backlog. It skips groups that forward
// records or run on node pools, because other groups depend on their results.
func (sm *simulation) applyCacheEviction() error {
	var reads [][]extraBrokerLoad // disk reads of each consumer group
	for _, g := range sm.groups {
		reads = append(reads, g.coldReads.diskReadLoads)
	}
	if !slices.ContainsFunc(reads, func(own []extraBrokerLoad) bool { return len(own) > 0 }) {
		return nil
	}
	for i, g := range sm.groups {
		others := g.competingDiskReads(reads, i)
		if len(others) == 0 || g.spec.Forward != nil || g.spec.Nodes != nil || g.remoteReads.hasCompeted { // A rerun would have the reader threads to itself.
			continue
		}
		if err := sm.prepareGroup(i); err != nil {
			return err
		}
		rerun, h := sm.groups[i], sm.cluster.Broker(g.coldReads.broker).Hardware
		rerun.coldReads.otherGroupsReads = others
		rerun.coldReads.minLagForDiskReads = time.Duration(float64(rerun.coldReads.minLagForDiskReads) * min(1, float64(h.DiskWrite/h.DiskRead)))
		runGroups(rerun)
		for _, s := range rerun.coldReads.diskReadLoads {
			if !slices.ContainsFunc(reads[i], func(own extraBrokerLoad) bool { return own.From < s.To && s.From < own.To }) {
				sm.extraLoads = append(sm.extraLoads, s)
			}
		}
	}
	return nil
}

// competingDiskReads returns the disk reads of other groups on this group's brokers while this
// group was lagging but not reading from disk. Of several overlapping reads, only one is returned.
func (g *consumerGroup) competingDiskReads(reads [][]extraBrokerLoad, group int) (others []extraBrokerLoad) {
	for k := range reads {
		for _, s := range reads[k] {
			overlaps := func(o extraBrokerLoad) bool { return o.From < s.To && s.From < o.To }
			if slices.Contains(s.brokers, g.coldReads.broker) && !slices.ContainsFunc(reads[group], overlaps) &&
				!slices.ContainsFunc(others, overlaps) && g.metrics.hadLagDuring(s.Span) {
				others = append(others, s)
			}
		}
	}
	return others
}

// hadLagDuring reports whether the group had any lag during the given period or just after it.
func (gm *groupMetrics) hadLagDuring(x timespan.Span) bool {
	from, to := int(x.From.Sub(0)/gm.timeSeriesInterval), int(x.To.Sub(0)/gm.timeSeriesInterval)+2
	return slices.ContainsFunc(gm.lagSeries[min(from, len(gm.lagSeries)):min(to, len(gm.lagSeries))], func(p lagPoint) bool { return p.oldestRecordAge > 0 })
}

// beginStep computes the fetch time per record for members that read from disk in the next step. If
// the disks cannot deliver as fast as the members could process, the members wait for each record.
func (cr *coldReadModel) beginStep(g *consumerGroup, next sim.Time) {
	if cr.simulation == nil || !cr.isReadingFromDisk && g.metrics.maxLagSinceLastPoint.oldestRecordAge < cr.minLagForDiskReads {
		return
	}
	if cr.load.hardware == nil {
		cr.load = cr.simulation.meanLoadOf(cr.broker)
		cr.burstCredit, cr.load.diskReads = newBurstCredit(cr.load.hardware), cr.otherGroupsReads
	}
	seconds := next.Sub(g.now).Seconds()
	regular := cr.load.trafficAt(g.now, len(cr.load.brokers))
	cr.pageCacheHorizon = cr.load.pageCacheEvictionHorizon(cr.pageCacheHorizon, g.now)
	wanted, diskReaders := 0.0, 0.0
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		if m.diskSecondsPerRecord = 0; cr.readsFromDisk(g, m) {
			diskReaders, wanted = diskReaders+1, wanted+g.meanRecordBytes*g.maxThroughput(m)
		}
	}
	if cr.isReadingFromDisk = cr.isReadingFromDisk && diskReaders > 0; diskReaders == 0 {
		return
	}
	brokers := float64(len(cr.load.brokers))
	capacity := brokers * cr.burstCredit.readCapacity(&regular, cr.load.hardware, seconds)
	capacity = max(capacity/2, capacity-brokers*cr.load.bytesReadFromDisk(g.now, next)/seconds)
	if wanted > capacity {
		for _, i := range g.laggingMembers {
			if m := &g.members[i]; cr.readsFromDisk(g, m) {
				m.diskSecondsPerRecord = diskReaders * g.meanRecordBytes / capacity
			}
		}
	}
	fits := cr.burstCredit.spareCapacity(&regular, cr.load.hardware, seconds).diskRead
	regular.diskRead = min(wanted, capacity) / brokers
	cr.burstCredit.chargeTraffic(&regular, cr.load.hardware, seconds)
	cr.recordDiskReads(timespan.Span{From: g.now, To: next}, regular.diskRead, regular.diskRead <= fits)
}

// readsFromDisk reports whether most of a member's next records are on disk, and neither in the page cache
// nor only in the object store.
func (cr *coldReadModel) readsFromDisk(g *consumerGroup, m *consumer) bool {
	return m.nextFetchTimestamp(g.now) < cr.pageCacheHorizon && g.remoteReads.remoteFraction(g, m) < 0.5
}

// recordDiskReads adds the read rate per disk to the current extra load, or starts a new one. fits
// reports whether the reads fit into the disk capacity that writes leave free.
func (cr *coldReadModel) recordDiskReads(x timespan.Span, read float64, fits bool) {
	if !cr.isReadingFromDisk {
		cr.diskReadLoads, cr.isReadingFromDisk = append(cr.diskReadLoads, extraBrokerLoad{
			Span: timespan.Span{From: x.From, To: x.From}, brokers: cr.load.brokers, usesSpareCapacity: true,
		}), true
	}
	s := &cr.diskReadLoads[len(cr.diskReadLoads)-1]
	s.usesSpareCapacity = s.usesSpareCapacity && fits
	before, more := s.To.Sub(s.From).Seconds(), x.To.Sub(x.From).Seconds()
	s.uniformTraffic.diskRead = (s.uniformTraffic.diskRead*before + read*more) / (before + more)
	s.To = x.To
}

// nextFetchTimestamp returns the creation time of the next record that the member has to fetch.
func (m *consumer) nextFetchTimestamp(now sim.Time) sim.Time {
	if ranges := m.brokerBacklog.Ranges(); len(ranges) > 0 {
		return ranges[0].From
	}
	return now
}

// meanRecordSize returns the mean size in bytes of the records that the group receives during the
// run. The result is exact if all records have the same size.
func (g *consumerGroup) meanRecordSize() float64 {
	size, records, more := 1.0, 0.0, 0.0
	for k := range g.streams {
		s := &g.streams[k]
		if k == 0 {
			size = max(size, float64(s.MeanRecordBytes))
		}
		n := s.recordsBetween(0, s.RateCurve().End())
		records += n
		more += n * (float64(s.MeanRecordBytes) - size)
	}
	return max(1, size+more/max(records, 1))
}
