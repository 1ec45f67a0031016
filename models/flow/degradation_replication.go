package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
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
}

// applyReplicationLag adds the under-replication and the delivery delays that slow followers cause
// in the degraded periods of one cluster.
func (sm *simulation) applyReplicationLag(periods []degradedPeriod) {
	var lags []replicationLag // by partition
	for i := range periods {
		x := &periods[i]
		if lags == nil {
			lags = make([]replicationLag, sm.cluster.PartitionCount())
		}
		sm.growReplicationLag(x, lags)
		if i+1 == len(periods) || periods[i+1].From > x.To || !periods[i+1].atPeakLoad.HasLaggingFollower() {
			sm.catchUpAfter(x, lags)
			lags = nil
		}
	}
}

func (sm *simulation) growReplicationLag(x *degradedPeriod, lags []replicationLag) {
	written := sm.bytesByPartition(func(s *recordstream.Stream) float64 { return s.RecordsBetween(x.From, x.To) })
	load := sm.loadSpanOf(x.Span)
	for k, topic := range x.request.Topics {
		for n, r := range x.atPeakLoad.Topics[k].Partitions {
			p := int32(sm.cluster.FirstPartition(topic.TopicIndex) + n)
			l := &lags[p]
			if r.CommitDeficit == 0 {
				sm.releaseUncommittedRecords(p, l, x.From)
			}
			l.commitDelay += timespan.Scale(x.To.Sub(x.From), r.CommitDeficit)
			if r.FollowerDeficit > 0 {
				l.follower, l.missingBytes = sm.slowestFollower(x, topic.Replicas[n]), l.missingBytes+float64(r.FollowerDeficit*written[p])
				sm.growFollowerDelay(x, p, l, r.FollowerDeficit)
			}
			if x.request.AfterISRShrink || r.FollowerDeficit == 0 { // Before the ISR shrinks, only random timeouts count.
				l.underReplicated.Extend(load.To, timespan.Scale(max(0, load.To.Sub(x.From)), r.UnderReplicatedFraction))
				l.underMinISR.Extend(load.To, timespan.Scale(max(0, load.To.Sub(x.From)), r.UnderMinISRFraction))
			}
		}
	}
}

// growFollowerDelay lets a follower fall behind by the fraction deficit of a period.
func (sm *simulation) growFollowerDelay(x *degradedPeriod, p int32, l *replicationLag, deficit float64) {
	if x.request.AfterISRShrink && !l.hasLeftISR {
		l.hasLeftISR = true
		sm.addLaggingFollowerStalls(x.Span, p, l, deficit)
	}
	l.followerDelay += timespan.Scale(x.To.Sub(x.From), deficit)
}

// slowestFollower returns the first follower that a fault names, or else the first follower.
func (sm *simulation) slowestFollower(x *degradedPeriod, replicas []int) kafka.BrokerID {
	at := slices.IndexFunc(replicas[1:], func(id int) bool {
		return slices.ContainsFunc(x.request.Faults, func(f scenario.Fault) bool {
			return slices.Contains(f.Between[0], scenario.Target{Kind: scenario.TargetBroker, Node: id})
		})
	})
	return kafka.BrokerID(sm.cluster.BrokerIDOffset(x.request.ClusterIndex) + replicas[1+max(0, at)])
}

// releaseUncommittedRecords makes the records above a partition's high watermark readable at the
// given time.
func (sm *simulation) releaseUncommittedRecords(p int32, l *replicationLag, at sim.Time) {
	if l.commitDelay > 0 {
		topic, _ := sm.cluster.TopicOf(p)
		sm.addReadOutages(p, at.Add(-l.commitDelay), &impact.Outcome{ConsumerGroupOutcomes: sm.readStallsForAllGroups(topic, impact.TimeInterval{To: l.commitDelay})}, 0, 0)
		l.commitDelay = 0
	}
}

// catchUpAfter lets the followers catch up after the last of consecutive degraded periods, and
// records for how long they were out of the ISR.
func (sm *simulation) catchUpAfter(x *degradedPeriod, lags []replicationLag) {
	loadEnd, last := sm.loadAndRunEnd()
	catchUpTimes := sm.followerCatchUpTimes(x, lags)
	for p := range lags {
		l := &lags[p]
		inSyncAt := x.To.Add(catchUpTimes[l.follower])
		topic, _ := sm.cluster.TopicOf(int32(p))
		committedAt := x.To
		if l.commitDelay > 0 && l.underMinISR.From < l.underMinISR.To { // The high watermark waits until the follower has caught up.
			committedAt = min(inSyncAt, last) + 1
			l.commitDelay += committedAt.Sub(x.To)
		}
		sm.releaseUncommittedRecords(int32(p), l, committedAt)
		if l.underReplicated.To <= l.underReplicated.From {
			continue
		}
		catchUp := max(0, min(inSyncAt, loadEnd).Sub(x.To))
		o := impact.Outcome{UnderReplicatedTime: l.underReplicated.To.Sub(l.underReplicated.From) + catchUp, ISRShrinks: 1}
		if l.underMinISR.From < l.underMinISR.To {
			o.UnderMinISRTime = l.underMinISR.To.Sub(l.underMinISR.From) + catchUp
		}
		if inSyncAt < loadEnd {
			o.ISRExpands = 1
		}
		sm.recordUnderReplication(int32(p), l.underReplicated.From, &o)
		t := &sm.topicResults[topic]
		t.HasRecoveringReplica = t.HasRecoveringReplica || x.To < loadEnd && inSyncAt > loadEnd
	}
}

// recordUnderReplication adds a period in which a follower is out of the ISR to the results, the
// time series and the scrapes.
func (sm *simulation) recordUnderReplication(p int32, from sim.Time, o *impact.Outcome) {
	topic, _ := sm.cluster.TopicOf(p)
	t := &sm.topicResults[topic]
	t.UnderReplicatedTime, t.UnderMinISRTime = t.UnderReplicatedTime+o.UnderReplicatedTime, t.UnderMinISRTime+o.UnderMinISRTime
	t.ISRShrinks, t.ISRExpands = t.ISRShrinks+roundToInt(o.ISRShrinks), t.ISRExpands+roundToInt(o.ISRExpands)
	if slices.ContainsFunc(sm.streamIndexesByTopic[topic], func(i int) bool { return sm.streams[i].Config.Acks == scenario.AcksAll }) {
		t.UnavailableTime += o.UnderMinISRTime
	}
	sm.recordUnhealthyPartitions(tally.UnderReplicatedSeriesIndex, from, o.UnderReplicatedTime, 1)
	sm.recordUnhealthyPartitions(sm.seriesLayout.UnderMinISRSeriesIndex(), from, o.UnderMinISRTime, 1)
	sm.scraper.recordImpact(p, from, o)
}

// followerCatchUpTimes returns how long each broker needs to fetch what it has missed, indexed by
// broker ID. As in catchUpSimulator, it uses the spare capacity of its machine and its fetchers, and
// its page cache absorbs the first bytes.
func (sm *simulation) followerCatchUpTimes(x *degradedPeriod, lags []replicationLag) []time.Duration {
	times, missing := make([]time.Duration, sm.cluster.BrokerCount()+1), make([]float64, sm.cluster.BrokerCount()+1)
	for p := range lags {
		missing[lags[p].follower] += lags[p].missingBytes
	}
	c := &sm.spec.Clusters[x.request.ClusterIndex]
	for k, b := range sm.cluster.BrokersOf(x.request.ClusterIndex) {
		if missing[b] == 0 {
			continue
		}
		load, broker := 0.0, sm.cluster.Broker(b)
		for i, bytes := range sm.hostedBytesPerRecord([]kafka.BrokerID{b}) {
			load += bytes * sm.streams[i].RateAt(x.To)
		}
		credit, headroom := newBurstCredit(broker.Hardware), host.DirtyHeadroomBytes(broker.Hardware, load)
		spare := credit.spareCapacity(&traffic{networkIn: load, networkOut: load, diskWrite: load}, broker.Hardware, missing[b]/float64(broker.Hardware.DiskWrite))
		fetchers := c.Config.ReplicaFetchers * min(len(c.Brokers)-1, len(sm.cluster.PartitionsOn(b)))
		rate := min(spare.networkIn, float64(fetchers)*float64(batch.MaxFetcherThroughput(&c.Brokers[(k+1)%len(c.Brokers)], broker, c.Windows().Replication()))-load)
		if configured := float64(c.ReReplicationRate()); configured > 0 {
			rate = min(rate, configured)
		}
		if slices.Contains(x.request.ThrottledBrokerIDs, k+1) {
			headroom = 0
		}
		seconds := max(missing[b]/max(1, rate), (missing[b]-headroom)/max(1, spare.diskWrite))
		times[b] = time.Duration(min(seconds, (sm.spec.Duration+sm.spec.Drain).Seconds()) * float64(time.Second))
	}
	return times
}
