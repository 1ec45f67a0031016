package flow

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A remoteReadModel limits the members of a group whose records are only in the object store. All
// partitions of a topic are treated as having the mean size.
type remoteReadModel struct {
	simulation   *simulation // nil if the group consumes no tiered topic
	cluster      *scenario.Cluster
	localStarts  []sim.Time // by the group's topic index: creation time of the oldest record on the brokers' disks
	segmentBytes float64    // largest segment size of the topics that are being read remotely
	fetches      []remoteFetches
	rates        []float64 // by member: bytes/s that it can read remotely in this step; empty if no member does

	demands         []readerDemand // by broker ID, since stepStart; empty without remote reads
	stepStart       sim.Time
	sharesReaders   bool // the group is simulated in step with other groups; see mustYield
	usefulFractions map[tiered.ReadLoad]float64

	bytes           float64 // total read so far
	loads           []extraBrokerLoad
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
func (sm *simulation) prepareRemoteReads(g *consumerGroup) {
	if !sm.hasTieredStorage || !slices.ContainsFunc(g.spec.Topics, sm.spec.IsEverTiered) {
		return
	}
	g.remoteReads = remoteReadModel{simulation: sm, cluster: &sm.spec.Clusters[g.spec.Cluster], localStarts: make([]sim.Time, len(g.spec.Topics))}
	g.remoteReads.usefulFractions = map[tiered.ReadLoad]float64{}
	_, last := sm.loadAndRunEnd()
	for at := sm.nextObjectStoreChange(0); at < last; at = sm.nextObjectStoreChange(at) {
		g.scheduleAction(at, func() {}) // End a step there.
	}
	for k, t := range g.spec.Topics {
		if sm.topicAt(t, -1).Config.IsTiered() { // The remote log manager applies the total retention.
			g.retentionByTopic[k].checkInterval = max(time.Second, g.remoteReads.cluster.Config.Tiered.TaskInterval)
		}
	}
}

// meanUploadBacklog returns the upload backlog of a mean partition of the group's k-th topic.
func (r *remoteReadModel) meanUploadBacklog(g *consumerGroup, k int, at sim.Time) float64 {
	t := g.spec.Topics[k]
	return r.simulation.uploads.topicBacklog(t, at) / float64(r.simulation.topicAt(t, at).Partitions)
}

// awaitsUpload reports whether a segment that ended at end has not been uploaded, so that it cannot expire.
func (r *remoteReadModel) awaitsUpload(g *consumerGroup, k int, end, at sim.Time) bool {
	return r.simulation != nil && g.meanPartitionBytes(k, end, at) < r.meanUploadBacklog(g, k, at)
}

// updateLocalStarts reports whether any waiting record of the group has left the brokers' disks.
func (r *remoteReadModel) updateLocalStarts(g *consumerGroup) bool {
	if r.segmentBytes = 0; r.simulation == nil {
		return false
	}
	sm, age := r.simulation, g.oldestRecordAge()
	for k, t := range g.spec.Topics {
		topic := sm.topicAt(t, g.now)
		if r.localStarts[k] = math.MinInt64; !topic.Config.IsTiered() || age <= 0 {
			continue
		}
		waiting := g.meanPartitionBytes(k, g.now.Add(-age), g.now)
		rate := waiting / age.Seconds()
		local, segment := sm.tieredLocalBytes(t, rate, r.meanUploadBacklog(g, k, g.now), g.now, meanRetentionExcess), topic.ClosedSegmentBytes(rate)
		if waiting > local && rate*sm.logAge(t, g.now).Seconds() > segment {
			r.localStarts[k], r.segmentBytes = g.now.Add(-timespan.Scale(age, local/waiting)), max(r.segmentBytes, segment)
		}
	}
	return r.segmentBytes > 0
}

// beginStep finds the members that read from the object store in the next step, and their rates.
func (r *remoteReadModel) beginStep(g *consumerGroup) {
	if r.rates, r.demands = r.rates[:0], r.demands[:0]; !r.updateLocalStarts(g) || g.share != nil {
		return
	}
	r.rates = append(r.rates, make([]float64, len(g.members))...)
	if r.simulation.spec.IsObjectStoreDown(g.spec.Cluster, g.now.Sub(0)) {
		return
	}
	r.collectFetches(g)
	readBytes := tiered.MeanReadBytes(max(float64(g.spec.Config.PartitionFetchMax), g.meanRecordBytes), r.segmentBytes)
	r.collectDemands(g, readBytes)
	granted := make([]float64, len(r.demands))
	for b := range granted {
		granted[b], r.peakUtilization = r.grantedFraction(kafka.BrokerID(b), g.now, readBytes), max(r.peakUtilization, r.demands[b].utilization)
	}
	clear(r.rates)
	for _, f := range r.fetches {
		r.rates[f.member] += float64(f.bytesPerSecond * granted[f.broker])
	}
}

// collectDemands computes the rate that each fetch would get from an idle broker, and the resulting
// load on each broker.
func (r *remoteReadModel) collectDemands(g *consumerGroup, readBytes float64) {
	brokers, maxBytes := r.simulation.cluster.Brokers(), float64(g.spec.Config.FetchMaxBytes)
	r.demands, r.stepStart = append(r.demands, make([]readerDemand, len(brokers)+1)...), g.now
	processingRate := func(f *remoteFetches) float64 { return g.meanRecordBytes * g.maxThroughput(&g.members[f.member]) }
	for i := range r.fetches {
		f := &r.fetches[i]
		bytes, seconds := tiered.EstimateFetch(r.cluster, f.partitions, readBytes, r.segmentBytes, maxBytes)
		pause := r.responseSeconds(g, f.broker, bytes)
		if g.spec.Client == scenario.Java { // It fetches again only after processing the response.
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
			fetches: 1, reads: tiered.ReadsPerFetch(r.cluster, f.partitions, readBytes, maxBytes), pauseSeconds: float64(f.cycleSeconds*slowdown) - f.readSeconds,
			utilization: f.bytesPerSecond / min(capacity, float64(brokers[f.broker-1].Hardware.NetworkBase)),
			threadShare: f.bytesPerSecond / tiered.ThreadReadRate(r.cluster, readBytes, r.segmentBytes),
		})
	}
}

// responseSeconds returns how long a fetch response takes from a broker to a consumer.
func (r *remoteReadModel) responseSeconds(g *consumerGroup, b kafka.BrokerID, bytes float64) float64 {
	broker := r.simulation.cluster.Broker(b)
	client := scenario.Broker{Hardware: broker.Hardware} // If the cluster has racks, most consumers are in another one.
	if r.simulation.spec.FetchesFromFollowers(g.spec) {
		client.Rack = broker.Rack
	}
	return 2*r.simulation.networkDelayByCluster[g.spec.Cluster].Seconds() + bytes/float64(batch.MaxFetcherThroughput(broker, &client, r.cluster.Windows().Fetch(&g.spec.Config)))
}

// collectFetches counts the remote partitions of each member by the broker that serves them. A
// follower serves remote reads too (ReplicaManager.findPreferredReadReplica).
func (r *remoteReadModel) collectFetches(g *consumerGroup) {
	c, all := &r.simulation.cluster, r.fetches[:0]
	for p := range g.partitions {
		if x := &g.partitions[p]; x.ownerIndex != noOwner && x.blockedSince == sim.Never && g.isPolling(x.ownerIndex) && g.members[x.ownerIndex].nextFetchTimestamp(g.now) < r.localStarts[x.topicIndex] {
			replicas, source := c.ReplicasOf(g.spec.Topics[x.topicIndex], x.partitionNumber), 0
			if r.simulation.spec.FetchesFromFollowers(g.spec) {
				source = r.simulation.readReplicaIndex(g, int(x.ownerIndex), replicas)
			}
			all = append(all, remoteFetches{member: x.ownerIndex, broker: replicas[source]})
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

func (g *consumerGroup) isPolling(member int32) bool {
	client := &g.membership.Members[member]
	return client.Up && !client.Paused && !g.isHung(member)
}

// remoteFraction returns the fraction of a member's next records that come from the object store.
func (r *remoteReadModel) remoteFraction(g *consumerGroup, m *consumer) float64 {
	if len(r.rates) == 0 {
		return 0
	}
	remote, total, oldest := 0.0, 0.0, m.nextFetchTimestamp(g.now)
	for k := range g.streams {
		records := float64(m.recordFractionByStream[k] * g.streams[k].recordsBetween(max(0, oldest), g.now))
		if total += records; oldest < r.localStarts[g.streams[k].groupTopicIndex] {
			remote += records
		}
	}
	return remote / max(total, backlog.Epsilon)
}

// limitMembers applies the rates of beginStep as fetch limits, and counts the bytes that are read.
func (r *remoteReadModel) limitMembers(g *consumerGroup, next sim.Time) {
	if len(r.rates) == 0 {
		return
	}
	records, arrivals := 0.0, 0.0
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		fraction := r.remoteFraction(g, m)
		if fraction == 0 {
			continue
		}
		m.throttleSecondsPerRecord = max(m.throttleSecondsPerRecord, 1/max(minGroupRate, r.rates[i]/g.meanRecordBytes/fraction))
		if k, isListed := slices.BinarySearch(g.fetchLimitedMembers, i); !isListed {
			g.fetchLimitedMembers = slices.Insert(g.fetchLimitedMembers, k, i)
		}
		if r.rates[i] > 0 && g.isPolling(i) {
			records += float64(fraction * min(m.brokerBacklog.Count(), g.maxThroughput(m)*next.Sub(g.now).Seconds()))
			arrivals += float64(fraction * g.recordsArrivingFor(m))
		}
	}
	r.recordReads(g, next, records, arrivals)
}

// recordReads adds the records that the group reads remotely until next to the total and to the brokers'
// traffic. The regular outgoing traffic already includes the records that arrive in the meantime.
func (r *remoteReadModel) recordReads(g *consumerGroup, next sim.Time, records, arrivals float64) {
	if records <= 0 {
		return
	}
	if n := len(r.loads); n == 0 || r.loads[n-1].To < g.now.Add(-time.Minute) {
		r.loads = append(r.loads, extraBrokerLoad{
			Span: timespan.Span{From: g.now, To: g.now}, brokers: r.simulation.cluster.BrokersOf(g.spec.Cluster), usesSpareCapacity: true,
		})
	}
	l, bytes := &r.loads[len(r.loads)-1], float64(records*g.meanRecordBytes)
	sum, step := l.uniformTraffic.scaled(l.To.Sub(l.From).Seconds()), traffic{networkIn: bytes, networkOut: (records - arrivals) * g.meanRecordBytes}
	sum.add(step.scaled(1 / float64(len(l.brokers))))
	l.uniformTraffic = *sum.scaled(1 / next.Sub(l.From).Seconds())
	l.To, r.bytes = next, r.bytes+bytes
}

// remoteReadRate returns the bytes per second that a broker reads from the object store.
func (sm *simulation) remoteReadRate(b kafka.BrokerID, at sim.Time) (rate float64) {
	for _, g := range sm.groups {
		for i := range g.remoteReads.loads {
			if l := &g.remoteReads.loads[i]; l.Contains(at) && slices.Contains(l.brokers, b) {
				rate += l.uniformTraffic.networkIn
			}
		}
	}
	return rate
}

// isRemote reports whether the oldest waiting record of a share partition is only in the object store.
func (s *shareGroup) isRemote(p int32) bool {
	x := &s.partitions[p]
	return s.remoteReads.segmentBytes > 0 && min(x.blockedSince, backlog.OldestTimestamp(x.backlog, s.now)) < s.remoteReads.localStarts[x.topicIndex]
}

// remoteFetchRate returns the records per second that a share partition can get from the object store.
// Each read has an equal part of fetch.max.bytes, but delivers only the records that the fetch acquires.
func (s *shareGroup) remoteFetchRate(p int32) float64 {
	if !s.isRemote(p) {
		return math.Inf(1)
	}
	r, partitions := &s.remoteReads, math.Ceil(float64(len(s.sharers[s.partitions[p].ownerIndex].partitions))/float64(s.brokerCount))
	bytes := min(float64(s.spec.Config.FetchMaxBytes)/partitions, r.segmentBytes/2)
	if tiered.MaxTimelyReads(r.cluster, bytes) == 0 || r.simulation.spec.IsObjectStoreDown(s.spec.Cluster, s.now.Sub(0)) {
		return 0
	}
	records := min(s.fetchSize(p)/max(1, partitions), r.segmentBytes/s.meanRecordBytes)
	unusedSeconds := max(0, bytes-float64(records*s.meanRecordBytes)) / float64(r.cluster.ObjectStore.Throughput)
	return records / (tiered.MeanReadSeconds(r.cluster, records*s.meanRecordBytes, r.segmentBytes) + unusedSeconds)
}

// finishRemoteReads adds the traffic of remote reads to the run, and warns if their rate is uncertain.
func (sm *simulation) finishRemoteReads() {
	for _, g := range sm.groups {
		r, shared := &g.remoteReads, 0.0
		sm.extraLoads = append(sm.extraLoads, r.loads...)
		for _, other := range sm.groups {
			if o := &other.remoteReads; o != r && !r.sharesReaders && o.cluster == r.cluster &&
				min(len(r.loads), len(o.loads)) > 0 && o.loads[0].From < r.loads[len(r.loads)-1].To && r.loads[0].From < o.loads[len(o.loads)-1].To {
				shared += o.peakUtilization
			}
		}
		warning := diag.RemoteReadsOverloaded.Warning(
			"reads from the object store overloaded the brokers' reader threads or quota, so the time that " +
				"consumers need to catch up is only a rough estimate; raise remote.log.reader.threads")
		if (r.hasTimeouts || shared > 0 && shared+r.peakUtilization > 1) && !slices.Contains(sm.warnings, warning) {
			sm.warnings = append(sm.warnings, warning)
		}
	}
}
