package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// coldReads models the fetches of a group that lags so far that its records have left the page
// cache and must be read from disk. Groups with a similar lag read the data only once, because the
// first one loads it into the cache, so each is modeled as having the disks to itself. A group with
// a smaller lag loses the pages that they evict and shares the disks with them (see
// applyCacheEviction).
type coldReads struct {
	simulation       *simulation // nil if hardware is not modeled
	broker           kafka.BrokerID
	minLagAge        time.Duration  // a group with less lag never reads from disk
	load             meanBrokerLoad // mean broker load, computed on first use
	credit           burstCredit    // burst credit of one broker
	evictedBefore    sim.Time       // records written earlier have left the page cache
	isReading        bool           // the last entry of extraLoads is still growing
	extraLoads       []extraLoad
	otherGroupsReads []extraLoad // disk reads of groups that lag further
}

// newColdReads returns the disk read model for the brokers of a cluster.
func (d *simulation) newColdReads(cluster int) coldReads {
	first := d.cluster.brokerOffset[cluster]
	machine := d.cluster.brokers[first].Hardware
	// A page stays cached for at least as long as the disk needs to write the whole cache at burst
	// speed.
	return coldReads{simulation: d, broker: kafka.BrokerID(first + 1), minLagAge: machine.DiskBurst.TimeFor(machine.PageCache)}
}

// applyCacheEviction reruns each group that was lagging within the page cache while other groups
// read from disk. It skips groups that forward records or run on nodes, because other groups depend
// on their results.
func (d *simulation) applyCacheEviction() error {
	var reads [][]extraLoad // indexed by group
	for _, g := range d.groups {
		reads = append(reads, g.coldReads.extraLoads)
	}
	if !slices.ContainsFunc(reads, func(own []extraLoad) bool { return len(own) > 0 }) {
		return nil
	}
	for i, g := range d.groups {
		others := g.competingDiskReads(reads, i)
		if len(others) == 0 || g.spec.Forward != nil || g.spec.Nodes != nil {
			continue
		}
		if err := d.prepareGroup(i); err != nil {
			return err
		}
		rerun, h := d.groups[i], d.cluster.brokers[g.coldReads.broker-1].Hardware
		rerun.coldReads.otherGroupsReads = others
		rerun.coldReads.minLagAge = time.Duration(float64(rerun.coldReads.minLagAge) * min(1, float64(h.DiskWrite/h.DiskRead)))
		runGroups(rerun)
		for _, s := range rerun.coldReads.extraLoads {
			if !slices.ContainsFunc(reads[i], func(own extraLoad) bool { return own.from < s.to && s.from < own.to }) {
				d.extraLoads = append(d.extraLoads, s)
			}
		}
	}
	return nil
}

// competingDiskReads returns the disk reads of other groups on this group's brokers while this
// group was lagging but not reading from disk. Of several overlapping reads, only one is returned.
func (g *consumerGroup) competingDiskReads(reads [][]extraLoad, group int) (others []extraLoad) {
	for k := range reads {
		for _, s := range reads[k] {
			overlaps := func(o extraLoad) bool { return o.from < s.to && s.from < o.to }
			if slices.Contains(s.brokers, g.coldReads.broker) && !slices.ContainsFunc(reads[group], overlaps) && !slices.ContainsFunc(others, overlaps) && g.metrics.hadLagDuring(s.span) {
				others = append(others, s)
			}
		}
	}
	return others
}

// hadLagDuring reports whether the group had any lag during the span or just after it.
func (v *groupMetrics) hadLagDuring(x span) bool {
	from, to := int(x.from.Sub(0)/v.step), int(x.to.Sub(0)/v.step)+2
	return slices.ContainsFunc(v.points[min(from, len(v.points)):min(to, len(v.points))], func(p lagPoint) bool { return p.age > 0 })
}

// beginStep computes the fetch time per record for members that read from disk in the next step. If
// the disks cannot deliver as fast as the members could process, the members wait for each record.
func (a *coldReads) beginStep(g *consumerGroup, next sim.Time) {
	if a.simulation == nil || !a.isReading && g.metrics.worst.age < a.minLagAge {
		return
	}
	if a.load.hardware == nil {
		a.load = a.simulation.meanLoadOf(a.broker)
		a.credit, a.load.diskReads = newBurstCredit(a.load.hardware), a.otherGroupsReads
	}
	seconds := next.Sub(g.now).Seconds()
	regular := a.load.trafficAt(g.now, len(a.load.brokers))
	a.evictedBefore = a.load.evictionHorizon(a.evictedBefore, g.now)
	wanted, diskReaders := 0.0, 0.0
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		if m.diskFetchSeconds = 0; m.nextFetchTimestamp(g.now) < a.evictedBefore {
			diskReaders, wanted = diskReaders+1, wanted+g.recordBytes*g.maxThroughput(m)
		}
	}
	if a.isReading = a.isReading && diskReaders > 0; diskReaders == 0 {
		return
	}
	brokers := float64(len(a.load.brokers))
	capacity := brokers * a.credit.readCapacity(&regular, a.load.hardware, seconds)
	capacity = max(capacity/2, capacity-brokers*a.load.bytesReread(g.now, next)/seconds)
	if wanted > capacity {
		for _, i := range g.laggingMembers {
			if m := &g.members[i]; m.nextFetchTimestamp(g.now) < a.evictedBefore {
				m.diskFetchSeconds = diskReaders * g.recordBytes / capacity
			}
		}
	}
	fits := a.credit.spareCapacity(&regular, a.load.hardware, seconds).read
	regular.read = min(wanted, capacity) / brokers
	a.credit.spend(&regular, a.load.hardware, seconds)
	a.recordDiskReads(span{g.now, next}, regular.read, regular.read <= fits)
}

// recordDiskReads adds the read rate per disk to the current extra load, or starts a new one. fits
// reports whether the reads fit into the disk capacity that writes leave free.
func (a *coldReads) recordDiskReads(x span, read float64, fits bool) {
	if !a.isReading {
		a.extraLoads, a.isReading = append(a.extraLoads, extraLoad{span: span{x.from, x.from}, brokers: a.load.brokers, usesSpareCapacity: true}), true
	}
	s := &a.extraLoads[len(a.extraLoads)-1]
	s.usesSpareCapacity = s.usesSpareCapacity && fits
	before, more := s.to.Sub(s.from).Seconds(), x.to.Sub(x.from).Seconds()
	s.perBroker.read = (s.perBroker.read*before + read*more) / (before + more)
	s.to = x.to
}

// nextFetchTimestamp returns the creation time of the next record that the member has to fetch.
func (m *consumer) nextFetchTimestamp(now sim.Time) sim.Time {
	if m.queue.head < len(m.queue.ranges) {
		return m.queue.ranges[m.queue.head].from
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
			size = max(size, float64(s.recordBytes))
		}
		n := s.records(0, s.curve.End())
		records += n
		more += n * (float64(s.recordBytes) - size)
	}
	return max(1, size+more/max(records, 1))
}
