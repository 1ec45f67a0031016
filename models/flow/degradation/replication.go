package degradation

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A replicationLag tracks how far the slowest follower of a partition has fallen behind in
// consecutive degraded periods.
type replicationLag struct {
	follower      kafka.BrokerID
	missingBytes  float64
	followerDelay time.Duration // age of the oldest record that the follower lacks
	hasLeftISR    bool
	// commitDelay is the age of the oldest record above the high watermark. Consumers cannot read
	// those records until the follower catches up or leaves the ISR.
	commitDelay                  time.Duration
	underReplicated, underMinISR timespan.Span
	cause                        *wait.Observation // of the latest sample in which the follower was out of sync
}

// applyReplicationLag adds the under-replication and the delivery delays that slow followers cause
// in the degraded periods of one cluster.
func (st *Stage) applyReplicationLag(periods []Period) {
	var lags []replicationLag // by partition
	for i := range periods {
		x := &periods[i]
		if lags == nil {
			lags = make([]replicationLag, st.Cluster.PartitionCount())
		}
		st.growReplicationLag(x, lags)
		if i+1 == len(periods) || periods[i+1].From > x.To || !periods[i+1].AtPeakLoad.HasLaggingFollower() {
			st.catchUpAfter(x, lags)
			lags = nil
		}
	}
}

// growReplicationLag adds one degraded period to the lag of each partition.
func (st *Stage) growReplicationLag(x *Period, lags []replicationLag) {
	written := st.BytesByPartition(func(s *recordstream.Stream) float64 { return s.RecordsBetween(x.From, x.To) })
	load := st.loadSpanOf(x.Span)
	for k, topic := range x.Request.Topics {
		for n, r := range x.AtPeakLoad.Topics[k].Partitions {
			p := int32(st.Cluster.FirstPartition(topic.TopicIndex) + n)
			l := &lags[p]
			if r.CommitDeficit == 0 {
				st.releaseUncommittedRecords(p, l, x.From)
			}
			l.commitDelay += timespan.Scale(x.To.Sub(x.From), r.CommitDeficit)
			if r.FollowerDeficit > 0 {
				l.follower = st.slowestFollower(x, topic.Replicas[n])
				l.missingBytes = l.missingBytes + float64(r.FollowerDeficit*written[p])
				st.growFollowerDelay(x, p, l, r.FollowerDeficit)
			}
			if r.UnderReplicatedFraction > 0 {
				l.cause = &x.AtPeakLoad.Topics[k].FollowerWait
			}
			// Before the ISR shrinks, only random timeouts count.
			if x.Request.AfterISRShrink || r.FollowerDeficit == 0 {
				l.underReplicated.Extend(load.To,
					timespan.Scale(max(0, load.To.Sub(x.From)), r.UnderReplicatedFraction))
				l.underMinISR.Extend(load.To, timespan.Scale(max(0, load.To.Sub(x.From)), r.UnderMinISRFraction))
			}
		}
	}
}

// growFollowerDelay lets a follower fall behind by the fraction deficit of a period.
func (st *Stage) growFollowerDelay(x *Period, p int32, l *replicationLag, deficit float64) {
	if x.Request.AfterISRShrink && !l.hasLeftISR {
		l.hasLeftISR = true
		st.addLaggingFollowerStalls(x.Span, p, l, deficit)
	}
	l.followerDelay += timespan.Scale(x.To.Sub(x.From), deficit)
}

// slowestFollower returns the first follower that a fault names, or else the first follower.
func (st *Stage) slowestFollower(x *Period, replicas []int) kafka.BrokerID {
	at := slices.IndexFunc(replicas[1:], func(id int) bool {
		return slices.ContainsFunc(x.Request.Faults, func(f scenario.Fault) bool {
			return slices.Contains(f.Between[0], scenario.Target{Kind: scenario.TargetBroker, Node: id})
		})
	})
	return kafka.BrokerID(st.Cluster.BrokerIDOffset(x.Request.ClusterIndex) + replicas[1+max(0, at)])
}

// releaseUncommittedRecords makes the records above a partition's high watermark readable at the
// given time.
func (st *Stage) releaseUncommittedRecords(p int32, l *replicationLag, at sim.Time) {
	if l.commitDelay > 0 {
		st.Incidents.DelayReads(p, timespan.Span{From: at.Add(-l.commitDelay), To: at})
		l.commitDelay = 0
	}
}

// catchUpAfter lets the followers catch up after the last of consecutive degraded periods, and
// records for how long they were out of the ISR.
func (st *Stage) catchUpAfter(x *Period, lags []replicationLag) {
	loadEnd, last := st.LoadAndRunEnd()
	catchUpTimes := st.followerCatchUpTimes(x, lags)
	for p := range lags {
		l := &lags[p]
		inSyncAt := x.To.Add(catchUpTimes[l.follower])
		topic, _ := st.Cluster.TopicOf(int32(p))
		committedAt := x.To
		// The high watermark waits until the follower has caught up.
		if l.commitDelay > 0 && l.underMinISR.From < l.underMinISR.To {
			committedAt = min(inSyncAt, last) + 1
			l.commitDelay += committedAt.Sub(x.To)
		}
		st.releaseUncommittedRecords(int32(p), l, committedAt)
		if l.underReplicated.To <= l.underReplicated.From {
			continue
		}
		catchUp := max(0, min(inSyncAt, loadEnd).Sub(x.To))
		o := impact.Outcome{
			UnderReplicatedTime: l.underReplicated.To.Sub(l.underReplicated.From) + catchUp, ISRShrinks: 1,
		}
		if l.underMinISR.From < l.underMinISR.To {
			o.UnderMinISRTime = l.underMinISR.To.Sub(l.underMinISR.From) + catchUp
		}
		if inSyncAt < loadEnd {
			o.ISRExpands = 1
		}
		st.recordUnderReplication(int32(p), l.underReplicated.From, &o)
		st.explainFollower(topic, l, o.UnderReplicatedTime)
		if x.To < loadEnd && inSyncAt > loadEnd {
			st.Effects.MarkRecovering(topic)
		}
	}
}

// explainFollower charges the time for which a slow follower is out of the ISR, including its catch-up, to what made
// it fall behind.
func (st *Stage) explainFollower(topic int, l *replicationLag, outOfSync time.Duration) {
	if !st.MeasuresWaits || l.cause == nil {
		return
	}
	waits := st.Effects.WaitMixes().OfTopic(topic)
	cause := breakdown.CauseLike(*l.cause)
	maxLag := st.Spec.Clusters[st.Spec.Topics[topic].Cluster].Config.ReplicaLagTimeMax
	cause.AddTo(&waits.OutOfSync, l.underReplicated, outOfSync.Seconds())
	cause.AddTo(&waits.BeforeShrink, timespan.Ending(l.underReplicated.From, maxLag), 1)
}

// recordUnderReplication adds a period in which a follower is out of the ISR to the results, the
// time series and the scrapes.
func (st *Stage) recordUnderReplication(p int32, from sim.Time, o *impact.Outcome) {
	topic, _ := st.Cluster.TopicOf(p)
	needsMinISR := func(i int) bool { return st.Streams[i].Config.Acks == scenario.AcksAll }
	if slices.ContainsFunc(st.StreamIndexesByTopic[topic], needsMinISR) {
		st.Effects.RecordUnhealthy(effects.Unavailable, from, o.UnderMinISRTime, p)
	}
	st.Effects.CountReplicaChanges(topic, effects.ReplicaChanges{
		ISRShrinks: rounding.ToInt(o.ISRShrinks), ISRExpands: rounding.ToInt(o.ISRExpands),
	})
	st.Effects.RecordUnhealthy(effects.UnderReplicated, from, o.UnderReplicatedTime, p)
	st.Effects.RecordUnhealthy(effects.UnderMinISR, from, o.UnderMinISRTime, p)
	st.Effects.RecordImpact(p, from, o)
}

// followerCatchUpTimes returns how long each broker needs to fetch what it has missed, indexed by
// broker ID. As in package catchup, it uses the spare capacity of its machine and its fetchers, and
// its page cache absorbs the first bytes.
func (st *Stage) followerCatchUpTimes(x *Period, lags []replicationLag) []time.Duration {
	times := make([]time.Duration, st.Cluster.BrokerCount()+1)
	missing := make([]float64, st.Cluster.BrokerCount()+1)
	for p := range lags {
		missing[lags[p].follower] += lags[p].missingBytes
	}
	c := &st.Spec.Clusters[x.Request.ClusterIndex]
	for k, b := range st.Cluster.BrokersOf(x.Request.ClusterIndex) {
		if missing[b] == 0 {
			continue
		}
		written := 0.0
		broker := st.Cluster.Broker(b)
		for i, bytes := range st.hostedBytesPerRecord([]kafka.BrokerID{b}) {
			written += bytes * st.Streams[i].RateAt(x.To)
		}
		credit := brokerload.NewBurstCredit(broker.Hardware)
		headroom := host.DirtyHeadroomBytes(broker.Hardware, written)
		traffic := brokerload.Traffic{NetworkIn: written, NetworkOut: written, DiskWrite: written}
		spare := credit.SpareCapacity(&traffic, broker.Hardware, missing[b]/float64(broker.Hardware.DiskWrite))
		fetchers := c.Config.ReplicaFetchers * min(len(c.Brokers)-1, len(st.Cluster.PartitionsOn(b)))
		perFetcher := batch.MaxFetcherThroughput(&c.Brokers[(k+1)%len(c.Brokers)], broker, c.Windows().Replication())
		rate := min(spare.NetworkIn, float64(fetchers)*float64(perFetcher)-written)
		if configured := float64(c.ReReplicationRate()); configured > 0 {
			rate = min(rate, configured)
		}
		if slices.Contains(x.Request.ThrottledBrokerIDs, k+1) {
			headroom = 0
		}
		seconds := max(missing[b]/max(1, rate), (missing[b]-headroom)/max(1, spare.DiskWrite))
		times[b] = time.Duration(min(seconds, (st.Spec.Duration+st.Spec.Drain).Seconds()) * float64(time.Second))
	}
	return times
}

// addLaggingFollowerStalls records the lag of the consumers that stay with a slow follower after it has
// left the ISR at the start of a period. The follower falls further behind by the fraction deficit of the
// time. The lag that builds up until a lease expires is simulated as a stall of the same length.
func (st *Stage) addLaggingFollowerStalls(period timespan.Span, p int32, l *replicationLag, deficit float64) {
	for g, index := range st.GroupsConsuming(st.Cluster.TopicOf(p)) {
		spec := &st.Spec.Groups[g]
		if !st.Spec.FetchesFromFollowers(spec) {
			continue
		}
		stall := effects.ReplicaStall{
			Partition: index, Replicas: slices.Clone(st.Cluster.Replicas(p)), Source: l.follower,
			LeavesISRAt: sim.Never, MemberClassCount: incidents.LeasePhaseCount,
		}
		for stall.MemberClass = range min(incidents.LeasePhaseCount, spec.MaxMembers()) {
			end := min(period.To, st.Incidents.NextLeaseExpiry(spec, stall.MemberClass, period.From))
			stall.Span = timespan.Span{
				From: end.Add(-l.followerDelay - timespan.Scale(end.Sub(period.From), deficit)), To: end,
			}
			st.Effects.AddReplicaStall(g, stall)
		}
	}
}
