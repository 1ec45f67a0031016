package consumers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/coldreads"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// newColdReader returns the model of a group's reads from the disks of a cluster.
func (st *Stage) newColdReader(cluster int) coldreads.Reader {
	first := kafka.BrokerID(st.Cluster.BrokerIDOffset(cluster) + 1)
	return coldreads.New(first, st.Cluster.Broker(first).Hardware, st.Load.MeanLoadForGroups)
}

// ApplyCacheEviction simulates again each consumer group whose backlog was in the page cache while
// other groups read from disk, because their reads evict that backlog. It skips groups that forward
// records or run on node pools, because other groups depend on their results.
func (st *Stage) ApplyCacheEviction() error {
	var reads []load.Extra
	for _, g := range st.groups {
		reads = append(reads, g.coldReads.DiskReadLoads...)
	}
	for i, g := range st.groups {
		others := g.coldReads.CompetingReads(reads, g.metrics.hadLagDuring)
		// A rerun would have the reader threads to itself.
		if len(others) == 0 || g.spec.Forward != nil || g.spec.Nodes != nil || g.remoteReads.HasCompeted() {
			continue
		}
		if err := st.prepareGroup(i); err != nil {
			return err
		}
		rerun := st.groups[i]
		rerun.coldReads.ShareDisks(others)
		runGroups(rerun)
		if rerun.isCanceled {
			return st.Ctx.Err()
		}
		for _, s := range rerun.coldReads.DiskReadLoads {
			if !g.coldReads.WasReadingDuring(s.Span) {
				st.Load.AddExtra(s)
			}
		}
	}
	return nil
}

// hadLagDuring reports whether the group had any lag during the given period or just after it.
func (gm *groupMetrics) hadLagDuring(x timespan.Span) bool {
	from := int(x.From.Sub(0) / gm.timeSeriesInterval)
	to := int(x.To.Sub(0)/gm.timeSeriesInterval) + 2
	return slices.ContainsFunc(gm.lagSeries[min(from, len(gm.lagSeries)):min(to, len(gm.lagSeries))],
		func(p LagPoint) bool {
			return p.OldestRecordAge > 0
		})
}

// applyDiskReads sets the fetch time per record of the members that read from disk in the next step. If
// the disks cannot deliver as fast as the members could process, the members wait for each record.
func (g *group) applyDiskReads(next sim.Time) {
	if !g.coldReads.MayRead(g.metrics.maxLagSinceLastPoint.OldestRecordAge) {
		return
	}
	horizon := g.coldReads.BeginStep(g.now)
	wanted := 0.0
	readers := 0.0
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		m.diskSecondsPerRecord = 0
		if g.readsFromDisk(m, horizon) {
			readers++
			wanted += g.meanRecordBytes * g.maxThroughput(m)
		}
	}
	allowed, _ := g.quota.maxRate(g.now, next)
	wanted = min(wanted, g.meanRecordBytes*allowed)
	if readers == 0 {
		g.coldReads.Pause()
	} else if capacity := g.coldReads.Read(timespan.Span{From: g.now, To: next}, wanted); wanted > capacity {
		for _, i := range g.laggingMembers {
			if m := &g.members[i]; g.readsFromDisk(m, horizon) {
				m.diskSecondsPerRecord = readers * g.meanRecordBytes / capacity
			}
		}
	}
}

// readsFromDisk reports whether most of a member's next records are on disk, and neither in the page cache
// nor only in the object store.
func (g *group) readsFromDisk(m *member, pageCacheHorizon sim.Time) bool {
	return m.nextFetchTimestamp(g.now) < pageCacheHorizon && g.remoteFraction(m) < 0.5
}

// nextFetchTimestamp returns the creation time of the next record that the member has to fetch.
func (m *member) nextFetchTimestamp(now sim.Time) sim.Time {
	if ranges := m.brokerBacklog.Ranges(); len(ranges) > 0 {
		return ranges[0].From
	}
	return now
}
