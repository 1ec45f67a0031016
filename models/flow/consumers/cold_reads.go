package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// A ColdReadModel simulates the fetches of a consumer group that lags so far that its records have
// left the page cache and must be read from disk.
//
// Groups with a similar lag cause only one disk read, because the first group loads the data into
// the cache. Each such group is therefore modeled as the only reader of the disks. These reads
// evict the cached pages of a group with a smaller lag, which must then share the disks (see
// ApplyCacheEviction).
type ColdReadModel struct {
	stage              *Stage // the simulation run that contains the group; nil disables the model of disk reads
	broker             kafka.BrokerID
	minLagForDiskReads time.Duration       // smallest lag at which the group may have to read from disk
	load               load.MeanBrokerLoad // mean broker load, computed on first use
	burstCredit        load.BurstCredit    // burst credit of one broker
	pageCacheHorizon   sim.Time            // write time of the oldest record that is still in the page cache
	isReadingFromDisk  bool                // the group is reading from disk, which extends the last entry of DiskReadLoads
	DiskReadLoads      []load.Extra
	otherGroupsReads   []load.Extra // disk reads of other consumer groups that lag further behind
}

// NewColdReadModel returns the disk read model for the brokers of a cluster.
func (st *Stage) NewColdReadModel(cluster int) ColdReadModel {
	first := st.Cluster.BrokerIDOffset(cluster)
	machine := st.Cluster.Brokers()[first].Hardware
	// A group cannot read from disk until its lag exceeds the time that the disk needs, at burst
	// speed, to write as many bytes as the page cache holds.
	return ColdReadModel{
		stage: st, broker: kafka.BrokerID(first + 1), minLagForDiskReads: machine.DiskBurst.TransferTime(machine.PageCache),
	}
}

// ApplyCacheEviction simulates again each consumer group whose backlog was in the page cache while
// other groups read from disk, because their reads evict that backlog. It skips groups that forward
// records or run on node pools, because other groups depend on their results.
func (st *Stage) ApplyCacheEviction() error {
	var reads [][]load.Extra // disk reads of each consumer group
	for _, g := range st.groups {
		reads = append(reads, g.ColdReads.DiskReadLoads)
	}
	if !slices.ContainsFunc(reads, func(own []load.Extra) bool { return len(own) > 0 }) {
		return nil
	}
	for i, g := range st.groups {
		others := g.competingDiskReads(reads, i)
		// A rerun would have the reader threads to itself.
		if len(others) == 0 || g.Spec.Forward != nil || g.Spec.Nodes != nil || g.RemoteReads.hasCompeted {
			continue
		}
		if err := st.prepareGroup(i); err != nil {
			return err
		}
		rerun, h := st.groups[i], st.Cluster.Broker(g.ColdReads.broker).Hardware
		rerun.ColdReads.otherGroupsReads = others
		rerun.ColdReads.minLagForDiskReads = time.Duration(float64(rerun.ColdReads.minLagForDiskReads) * min(1,
			float64(h.DiskWrite/h.DiskRead)))
		RunGroups(rerun)
		for _, s := range rerun.ColdReads.DiskReadLoads {
			if !slices.ContainsFunc(reads[i], func(own load.Extra) bool { return own.From < s.To && s.From < own.To }) {
				st.Load.AddExtra(s)
			}
		}
	}
	return nil
}

// competingDiskReads returns the disk reads of other groups on this group's brokers while this
// group was lagging but not reading from disk. Of several overlapping reads, only one is returned.
func (g *Group) competingDiskReads(reads [][]load.Extra, group int) (others []load.Extra) {
	for k := range reads {
		for _, s := range reads[k] {
			overlaps := func(o load.Extra) bool { return o.From < s.To && s.From < o.To }
			if slices.Contains(s.Brokers, g.ColdReads.broker) && !slices.ContainsFunc(reads[group], overlaps) &&
				!slices.ContainsFunc(others, overlaps) && g.Metrics.hadLagDuring(s.Span) {
				others = append(others, s)
			}
		}
	}
	return others
}

// hadLagDuring reports whether the group had any lag during the given period or just after it.
func (gm *GroupMetrics) hadLagDuring(x timespan.Span) bool {
	from, to := int(x.From.Sub(0)/gm.TimeSeriesInterval), int(x.To.Sub(0)/gm.TimeSeriesInterval)+2
	return slices.ContainsFunc(gm.LagSeries[min(from, len(gm.LagSeries)):min(to, len(gm.LagSeries))], func(p LagPoint) bool {
		return p.OldestRecordAge > 0
	})
}

// beginStep computes the fetch time per record for members that read from disk in the next step. If
// the disks cannot deliver as fast as the members could process, the members wait for each record.
func (cr *ColdReadModel) beginStep(g *Group, next sim.Time) {
	if cr.stage == nil || !cr.isReadingFromDisk && g.Metrics.maxLagSinceLastPoint.OldestRecordAge < cr.minLagForDiskReads {
		return
	}
	if cr.load.Hardware == nil {
		cr.load = cr.stage.Load.MeanLoadOf(cr.broker)
		cr.burstCredit, cr.load.DiskReads = load.NewBurstCredit(cr.load.Hardware), cr.otherGroupsReads
	}
	seconds := next.Sub(g.Now).Seconds()
	regular := cr.load.TrafficAt(g.Now, len(cr.load.Brokers))
	cr.pageCacheHorizon = cr.load.PageCacheEvictionHorizon(cr.pageCacheHorizon, g.Now)
	wanted, diskReaders := 0.0, 0.0
	for _, i := range g.LaggingMembers {
		m := &g.Members[i]
		if m.diskSecondsPerRecord = 0; cr.readsFromDisk(g, m) {
			diskReaders, wanted = diskReaders+1, wanted+g.meanRecordBytes*g.maxThroughput(m)
		}
	}
	if cr.isReadingFromDisk = cr.isReadingFromDisk && diskReaders > 0; diskReaders == 0 {
		return
	}
	brokers := float64(len(cr.load.Brokers))
	capacity := brokers * cr.burstCredit.ReadCapacity(&regular, cr.load.Hardware, seconds)
	capacity = max(capacity/2, capacity-brokers*cr.load.BytesReadFromDisk(g.Now, next)/seconds)
	if wanted > capacity {
		for _, i := range g.LaggingMembers {
			if m := &g.Members[i]; cr.readsFromDisk(g, m) {
				m.diskSecondsPerRecord = diskReaders * g.meanRecordBytes / capacity
			}
		}
	}
	fits := cr.burstCredit.SpareCapacity(&regular, cr.load.Hardware, seconds).DiskRead
	regular.DiskRead = min(wanted, capacity) / brokers
	cr.burstCredit.ChargeTraffic(&regular, cr.load.Hardware, seconds)
	cr.recordDiskReads(timespan.Span{From: g.Now, To: next}, regular.DiskRead, regular.DiskRead <= fits)
}

// readsFromDisk reports whether most of a member's next records are on disk, and neither in the page cache
// nor only in the object store.
func (cr *ColdReadModel) readsFromDisk(g *Group, m *Member) bool {
	return m.nextFetchTimestamp(g.Now) < cr.pageCacheHorizon && g.RemoteReads.remoteFraction(g, m) < 0.5
}

// recordDiskReads adds the read rate per disk to the current extra load, or starts a new one. fits
// reports whether the reads fit into the disk capacity that writes leave free.
func (cr *ColdReadModel) recordDiskReads(x timespan.Span, read float64, fits bool) {
	if !cr.isReadingFromDisk {
		cr.DiskReadLoads, cr.isReadingFromDisk = append(cr.DiskReadLoads, load.Extra{
			Span: timespan.Span{From: x.From, To: x.From}, Brokers: cr.load.Brokers, UsesSpareCapacity: true,
		}), true
	}
	s := &cr.DiskReadLoads[len(cr.DiskReadLoads)-1]
	s.UsesSpareCapacity = s.UsesSpareCapacity && fits
	before, more := s.To.Sub(s.From).Seconds(), x.To.Sub(x.From).Seconds()
	s.UniformTraffic.DiskRead = (s.UniformTraffic.DiskRead*before + read*more) / (before + more)
	s.To = x.To
}

// nextFetchTimestamp returns the creation time of the next record that the member has to fetch.
func (m *Member) nextFetchTimestamp(now sim.Time) sim.Time {
	if ranges := m.brokerBacklog.Ranges(); len(ranges) > 0 {
		return ranges[0].From
	}
	return now
}

// meanRecordSize returns the mean size in bytes of the records that the group receives during the
// run. The result is exact if all records have the same size.
func (g *Group) meanRecordSize() float64 {
	size, records, more := 1.0, 0.0, 0.0
	for k := range g.Streams {
		s := &g.Streams[k]
		if k == 0 {
			size = max(size, float64(s.MeanRecordBytes))
		}
		n := s.UnabortedRecordsBetween(0, s.RateCurve().End())
		records += n
		more += n * (float64(s.MeanRecordBytes) - size)
	}
	return max(1, size+more/max(records, 1))
}
