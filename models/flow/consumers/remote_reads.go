package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/remotereads"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim"
)

// newRemoteReaders returns the pool through which the groups read from the object store.
func (st *Stage) newRemoteReaders() *remotereads.Pool {
	return remotereads.NewPool(remotereads.Input{
		Run:           st.Run,
		UploadBacklog: func(topic int, at sim.Time) float64 { return st.Uploads.History().TopicBacklog(topic, at) },
		LocalBytes: func(topic int, rate, uploadBacklog float64, at sim.Time) float64 {
			return st.Disks.Tiered().LocalBytes(topic, rate, uploadBacklog, at, setup.MeanRetentionExcess)
		},
	})
}

// prepareRemoteReads enables remote reads for a group that consumes a tiered topic.
func (st *Stage) prepareRemoteReads(g *group) {
	if !st.HasTieredStorage || !slices.ContainsFunc(g.spec.Topics, st.Spec.IsEverTiered) {
		return
	}
	g.remoteReads = st.remoteReaders.NewReader(g.index, g.meanRecordBytes, &g.now)
	_, last := st.LoadAndRunEnd()
	for at := st.NextObjectStoreChange(0); at < last; at = st.NextObjectStoreChange(at) {
		g.scheduleAction(at, func() {}) // End a step there.
	}
	for k, t := range g.spec.Topics {
		if st.TopicAt(t, -1).Config.IsTiered() { // The remote log manager applies the total retention.
			g.retentionByTopic[k].CheckEvery(max(time.Second,
				st.Spec.Clusters[g.spec.Cluster].Config.Tiered.TaskInterval))
		}
	}
}

// beginRemoteReads finds the members that read from the object store in the next step, and their rates. A
// follower serves remote reads too (ReplicaManager.findPreferredReadReplica).
func (g *group) beginRemoteReads() {
	r := g.remoteReads
	if !r.IsEnabled() || !r.BeginStep(g.oldestRecordAge(), g.meanPartitionBytes) || g.spec.IsShareGroup() {
		return
	}
	for p := range g.partitions {
		if x := &g.partitions[p]; x.ownerIndex != noOwner && x.blockedSince == sim.Never &&
			g.isConsuming(x.ownerIndex) &&
			r.IsRemote(x.topicIndex, g.members[x.ownerIndex].nextFetchTimestamp(g.now)) {
			r.AddPartition(x.ownerIndex, g.replicas.sourceOf(g, x))
		}
	}
	r.Allocate(len(g.members), func(i int32) float64 { return g.meanRecordBytes * g.maxThroughput(&g.members[i]) })
}

// remoteFraction returns the fraction of a member's next records that come from the object store.
func (g *group) remoteFraction(m *member) float64 {
	if len(g.remoteReads.Rates()) == 0 {
		return 0
	}
	remote := 0.0
	total := 0.0
	oldest := m.nextFetchTimestamp(g.now)
	for k := range g.streams {
		records := float64(m.recordFractionByStream[k] * g.streams[k].unabortedRecordsBetween(max(0, oldest), g.now))
		total += records
		if g.remoteReads.IsRemote(g.streams[k].groupTopicIndex, oldest) {
			remote += records
		}
	}
	return remote / max(total, backlog.Epsilon)
}

// limitRemoteReaders applies the rates of beginRemoteReads as fetch limits, and counts the bytes that are read.
func (g *group) limitRemoteReaders(next sim.Time) {
	rates := g.remoteReads.Rates()
	if len(rates) == 0 {
		return
	}
	records := 0.0
	arrivals := 0.0
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		fraction := g.remoteFraction(m)
		if fraction == 0 {
			continue
		}
		g.fetchLimits.limitMember(g, i, rates[i]/g.meanRecordBytes/fraction, wait.RemoteRead.On(wait.Consumer))
		if rates[i] > 0 && g.isConsuming(i) {
			records += float64(fraction * min(m.brokerBacklog.Count(), g.maxThroughput(m)*next.Sub(g.now).Seconds()))
			arrivals += float64(fraction * g.recordsArrivingFor(m))
		}
	}
	g.remoteReads.Record(next, records, arrivals)
}

// RemoteReadRate returns the bytes per second that a broker reads from the object store.
func (st *Stage) RemoteReadRate(b kafka.BrokerID, at sim.Time) float64 {
	return st.remoteReaders.ReadRate(b, at)
}

// FinishRemoteReads adds the traffic of remote reads to the run, and warns if their rate is uncertain.
func (st *Stage) FinishRemoteReads() {
	st.Load.AddExtra(st.remoteReaders.Loads()...)
	if st.remoteReaders.WasOverloaded() {
		st.Warn(diag.RemoteReadsOverloaded.Warning(
			"reads from the object store overloaded the brokers' reader threads or quota, so the time that " +
				"consumers need to catch up is only a rough estimate; raise remote.log.reader.threads"))
	}
}
