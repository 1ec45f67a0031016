package consumers

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A RemoteReadModel limits the members of a group whose records are only in the object store. All
// partitions of a topic are treated as having the mean size.
type RemoteReadModel struct {
	stage        *Stage // nil if the group consumes no tiered topic
	cluster      *scenario.Cluster
	localStarts  []sim.Time // by the group's topic index: creation time of the oldest record on the brokers' disks
	segmentBytes float64    // largest segment size of the topics that are being read remotely
	fetches      []remoteFetches
	rates        []float64 // by member: bytes/s that it can read remotely in this step; empty if no member does

	demands         []readerDemand // by broker ID, since stepStart; empty without remote reads
	stepStart       sim.Time
	sharesReaders   bool // the group is simulated in step with other groups; see mustYield
	usefulFractions map[tiered.ReadLoad]float64

	Bytes           float64 // total read so far
	loads           []load.Extra
	peakUtilization float64 // of the reader threads or quota of any broker
	hasCompeted     bool    // the reads of other groups have slowed this one down
	hasTimeouts     bool    // more reads were queued on a broker than it can serve in time
}

// remoteFetches are the fetches of one member from one broker.
type remoteFetches struct {
	member                     int32
	broker                     kafka.BrokerID
	partitions, bytesPerSecond float64
	readSeconds, cycleSeconds  float64 // time of one fetch on the broker, and until the next fetch
}

// prepareRemoteReads enables remote reads for a group that consumes a tiered topic.
func (st *Stage) prepareRemoteReads(g *Group) {
	if !st.HasTieredStorage || !slices.ContainsFunc(g.Spec.Topics, st.Spec.IsEverTiered) {
		return
	}
	g.RemoteReads = RemoteReadModel{
		stage: st, cluster: &st.Spec.Clusters[g.Spec.Cluster], localStarts: make([]sim.Time, len(g.Spec.Topics)),
	}
	g.RemoteReads.usefulFractions = map[tiered.ReadLoad]float64{}
	_, last := st.LoadAndRunEnd()
	for at := st.NextObjectStoreChange(0); at < last; at = st.NextObjectStoreChange(at) {
		g.scheduleAction(at, func() {}) // End a step there.
	}
	for k, t := range g.Spec.Topics {
		if st.TopicAt(t, -1).Config.IsTiered() { // The remote log manager applies the total retention.
			g.retentionByTopic[k].checkInterval = max(time.Second, g.RemoteReads.cluster.Config.Tiered.TaskInterval)
		}
	}
}

// meanUploadBacklog returns the upload backlog of a mean partition of the group's k-th topic.
func (r *RemoteReadModel) meanUploadBacklog(g *Group, k int, at sim.Time) float64 {
	t := g.Spec.Topics[k]
	return r.stage.Uploads.History().TopicBacklog(t, at) / float64(r.stage.TopicAt(t, at).Partitions)
}

// awaitsUpload reports whether a segment that ended at end has not been uploaded, so that it cannot expire.
func (r *RemoteReadModel) awaitsUpload(g *Group, k int, end, at sim.Time) bool {
	return r.stage != nil && g.meanPartitionBytes(k, end, at) < r.meanUploadBacklog(g, k, at)
}

// updateLocalStarts reports whether any waiting record of the group has left the brokers' disks.
func (r *RemoteReadModel) updateLocalStarts(g *Group) bool {
	if r.segmentBytes = 0; r.stage == nil {
		return false
	}
	sm, age := r.stage, g.oldestRecordAge()
	for k, t := range g.Spec.Topics {
		topic := sm.TopicAt(t, g.Now)
		if r.localStarts[k] = math.MinInt64; !topic.Config.IsTiered() || age <= 0 {
			continue
		}
		waiting := g.meanPartitionBytes(k, g.Now.Add(-age), g.Now)
		rate := waiting / age.Seconds()
		local := sm.Disks.TieredLocalBytes(t, rate, r.meanUploadBacklog(g, k, g.Now), g.Now, setup.MeanRetentionExcess)
		segment := topic.ClosedSegmentBytes(rate)
		if waiting > local && rate*sm.LogAge(t, g.Now).Seconds() > segment {
			r.localStarts[k], r.segmentBytes = g.Now.Add(-timespan.Scale(age, local/waiting)), max(r.segmentBytes, segment)
		}
	}
	return r.segmentBytes > 0
}

// beginStep finds the members that read from the object store in the next step, and their rates.
func (r *RemoteReadModel) beginStep(g *Group) {
	if r.rates, r.demands = r.rates[:0], r.demands[:0]; !r.updateLocalStarts(g) || g.Share != nil {
		return
	}
	r.rates = append(r.rates, make([]float64, len(g.Members))...)
	if r.stage.Spec.IsObjectStoreDown(g.Spec.Cluster, g.Now.Sub(0)) {
		return
	}
	r.collectFetches(g)
	readBytes := tiered.MeanReadBytes(max(float64(g.Spec.Config.PartitionFetchMax), g.meanRecordBytes), r.segmentBytes)
	r.collectDemands(g, readBytes)
	granted := make([]float64, len(r.demands))
	for b := range granted {
		granted[b] = r.grantedFraction(kafka.BrokerID(b), g.Now, readBytes)
		r.peakUtilization = max(r.peakUtilization, r.demands[b].utilization)
	}
	clear(r.rates)
	for _, f := range r.fetches {
		r.rates[f.member] += float64(f.bytesPerSecond * granted[f.broker])
	}
}

// collectDemands computes the rate that each fetch would get from an idle broker, and the resulting
// load on each broker.
func (r *RemoteReadModel) collectDemands(g *Group, readBytes float64) {
	brokers, maxBytes := r.stage.Cluster.Brokers(), float64(g.Spec.Config.FetchMaxBytes)
	r.demands, r.stepStart = append(r.demands, make([]readerDemand, len(brokers)+1)...), g.Now
	processingRate := func(f *remoteFetches) float64 { return g.meanRecordBytes * g.maxThroughput(&g.Members[f.member]) }
	for i := range r.fetches {
		f := &r.fetches[i]
		bytes, seconds := tiered.EstimateFetch(r.cluster, f.partitions, readBytes, r.segmentBytes, maxBytes)
		pause := r.responseSeconds(g, f.broker, bytes)
		if g.Spec.Client == scenario.Java { // It fetches again only after processing the response.
			pause += bytes / processingRate(f)
		}
		f.bytesPerSecond, f.readSeconds, f.cycleSeconds = bytes/(seconds+pause), seconds, seconds+pause
		r.rates[f.member] += f.bytesPerSecond
	}
	capacity := tiered.BrokerReadRate(r.cluster, readBytes, r.segmentBytes)
	for i := range r.fetches {
		f := &r.fetches[i]
		slowdown := max(1, r.rates[f.member]/processingRate(f))
		f.bytesPerSecond /= slowdown
		r.demands[f.broker].add(readerDemand{
			fetches: 1, reads: tiered.ReadsPerFetch(r.cluster, f.partitions, readBytes,
				maxBytes), pauseSeconds: float64(f.cycleSeconds*slowdown) - f.readSeconds,
			utilization: f.bytesPerSecond / min(capacity, float64(brokers[f.broker-1].Hardware.NetworkBase)),
			threadShare: f.bytesPerSecond / tiered.ThreadReadRate(r.cluster, readBytes, r.segmentBytes),
		})
	}
}

// responseSeconds returns how long a fetch response takes from a broker to a consumer.
func (r *RemoteReadModel) responseSeconds(g *Group, b kafka.BrokerID, bytes float64) float64 {
	broker := r.stage.Cluster.Broker(b)
	client := scenario.Broker{Hardware: broker.Hardware} // If the cluster has racks, most consumers are in another one.
	if r.stage.Spec.FetchesFromFollowers(g.Spec) {
		client.Rack = broker.Rack
	}
	return 2*r.stage.NetworkDelayByCluster[g.Spec.Cluster].Seconds() +
		bytes/float64(batch.MaxFetcherThroughput(broker, &client, r.cluster.Windows().Fetch(&g.Spec.Config)))
}

// collectFetches counts the remote partitions of each member by the broker that serves them. A
// follower serves remote reads too (ReplicaManager.findPreferredReadReplica).
func (r *RemoteReadModel) collectFetches(g *Group) {
	c, all := &r.stage.Cluster, r.fetches[:0]
	for p := range g.Partitions {
		if x := &g.Partitions[p]; x.OwnerIndex != noOwner && x.BlockedSince == sim.Never && g.isPolling(x.OwnerIndex) &&
			g.Members[x.OwnerIndex].nextFetchTimestamp(g.Now) < r.localStarts[x.TopicIndex] {
			replicas, source := c.ReplicasOf(g.Spec.Topics[x.TopicIndex], x.PartitionNumber), 0
			if r.stage.Spec.FetchesFromFollowers(g.Spec) {
				source = r.stage.readReplicaIndex(g, int(x.OwnerIndex), replicas)
			}
			all = append(all, remoteFetches{member: x.OwnerIndex, broker: replicas[source]})
		}
	}
	compare := func(a, b remoteFetches) int {
		return cmp.Or(cmp.Compare(a.member, b.member), cmp.Compare(a.broker, b.broker))
	}
	slices.SortFunc(all, compare)
	r.fetches = all[:0]
	for _, f := range all {
		if n := len(r.fetches); n == 0 || compare(r.fetches[n-1], f) != 0 {
			r.fetches = append(r.fetches, f)
		}
		r.fetches[len(r.fetches)-1].partitions++
	}
}

func (g *Group) isPolling(member int32) bool {
	client := &g.Membership.Members[member]
	return client.Up && !client.Paused && !g.isHung(member)
}

// remoteFraction returns the fraction of a member's next records that come from the object store.
func (r *RemoteReadModel) remoteFraction(g *Group, m *Member) float64 {
	if len(r.rates) == 0 {
		return 0
	}
	remote, total, oldest := 0.0, 0.0, m.nextFetchTimestamp(g.Now)
	for k := range g.Streams {
		records := float64(m.recordFractionByStream[k] * g.Streams[k].UnabortedRecordsBetween(max(0, oldest), g.Now))
		if total += records; oldest < r.localStarts[g.Streams[k].GroupTopicIndex] {
			remote += records
		}
	}
	return remote / max(total, backlog.Epsilon)
}

// limitMembers applies the rates of beginStep as fetch limits, and counts the bytes that are read.
func (r *RemoteReadModel) limitMembers(g *Group, next sim.Time) {
	if len(r.rates) == 0 {
		return
	}
	records, arrivals := 0.0, 0.0
	for _, i := range g.LaggingMembers {
		m := &g.Members[i]
		fraction := r.remoteFraction(g, m)
		if fraction == 0 {
			continue
		}
		m.throttleSecondsPerRecord = max(m.throttleSecondsPerRecord,
			1/max(effects.MinGroupRate, r.rates[i]/g.meanRecordBytes/fraction))
		if k, isListed := slices.BinarySearch(g.fetchLimitedMembers, i); !isListed {
			g.fetchLimitedMembers = slices.Insert(g.fetchLimitedMembers, k, i)
		}
		if r.rates[i] > 0 && g.isPolling(i) {
			records += float64(fraction * min(m.brokerBacklog.Count(), g.maxThroughput(m)*next.Sub(g.Now).Seconds()))
			arrivals += float64(fraction * g.recordsArrivingFor(m))
		}
	}
	r.recordReads(g, next, records, arrivals)
}

// recordReads adds the records that the group reads remotely until next to the total and to the brokers'
// traffic. The regular outgoing traffic already includes the records that arrive in the meantime.
func (r *RemoteReadModel) recordReads(g *Group, next sim.Time, records, arrivals float64) {
	if records <= 0 {
		return
	}
	if n := len(r.loads); n == 0 || r.loads[n-1].To < g.Now.Add(-time.Minute) {
		r.loads = append(r.loads, load.Extra{
			Span: timespan.Span{
				From: g.Now, To: g.Now,
			}, Brokers: r.stage.Cluster.BrokersOf(g.Spec.Cluster), UsesSpareCapacity: true,
		})
	}
	l, bytes := &r.loads[len(r.loads)-1], float64(records*g.meanRecordBytes)
	sum := l.UniformTraffic.Scaled(l.To.Sub(l.From).Seconds())
	step := load.Traffic{NetworkIn: bytes, NetworkOut: (records - arrivals) * g.meanRecordBytes}
	sum.Add(step.Scaled(1 / float64(len(l.Brokers))))
	l.UniformTraffic = *sum.Scaled(1 / next.Sub(l.From).Seconds())
	l.To, r.Bytes = next, r.Bytes+bytes
}

// RemoteReadRate returns the bytes per second that a broker reads from the object store.
func (st *Stage) RemoteReadRate(b kafka.BrokerID, at sim.Time) (rate float64) {
	for _, g := range st.groups {
		for i := range g.RemoteReads.loads {
			if l := &g.RemoteReads.loads[i]; l.Contains(at) && slices.Contains(l.Brokers, b) {
				rate += l.UniformTraffic.NetworkIn
			}
		}
	}
	return rate
}

// isRemote reports whether the oldest waiting record of a share partition is only in the object store.
func (s *ShareGroup) isRemote(p int32) bool {
	x := &s.Partitions[p]
	return s.RemoteReads.segmentBytes > 0 &&
		min(x.BlockedSince, backlog.OldestTimestamp(x.backlog, s.Now)) < s.RemoteReads.localStarts[x.TopicIndex]
}

// remoteFetchRate returns the records per second that a share partition can get from the object store.
// Each read has an equal part of fetch.max.bytes, but delivers only the records that the fetch acquires.
func (s *ShareGroup) remoteFetchRate(p int32) float64 {
	if !s.isRemote(p) {
		return math.Inf(1)
	}
	r := &s.RemoteReads
	partitions := math.Ceil(float64(len(s.sharers[s.Partitions[p].OwnerIndex].partitions)) / float64(s.brokerCount))
	bytes := min(float64(s.Spec.Config.FetchMaxBytes)/partitions, r.segmentBytes/2)
	if tiered.MaxTimelyReads(r.cluster, bytes) == 0 || r.stage.Spec.IsObjectStoreDown(s.Spec.Cluster, s.Now.Sub(0)) {
		return 0
	}
	records := min(s.fetchSize(p)/max(1, partitions), r.segmentBytes/s.meanRecordBytes)
	unusedSeconds := max(0, bytes-float64(records*s.meanRecordBytes)) / float64(r.cluster.ObjectStore.Throughput)
	return records / (tiered.MeanReadSeconds(r.cluster, records*s.meanRecordBytes, r.segmentBytes) + unusedSeconds)
}

// FinishRemoteReads adds the traffic of remote reads to the run, and warns if their rate is uncertain.
func (st *Stage) FinishRemoteReads() {
	for _, g := range st.groups {
		r, shared := &g.RemoteReads, 0.0
		st.Load.AddExtra(r.loads...)
		for _, other := range st.groups {
			if o := &other.RemoteReads; o != r && !r.sharesReaders && o.cluster == r.cluster &&
				min(len(r.loads), len(o.loads)) > 0 && o.loads[0].From < r.loads[len(r.loads)-1].To &&
				r.loads[0].From < o.loads[len(o.loads)-1].To {
				shared += o.peakUtilization
			}
		}
		warning := diag.RemoteReadsOverloaded.Warning(
			"reads from the object store overloaded the brokers' reader threads or quota, so the time that " +
				"consumers need to catch up is only a rough estimate; raise remote.log.reader.threads")
		if (r.hasTimeouts || shared > 0 && shared+r.peakUtilization > 1) && !slices.Contains(st.Warnings(), warning) {
			st.Warn(warning)
		}
	}
}
