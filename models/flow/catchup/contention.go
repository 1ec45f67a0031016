package catchup

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// These constants list the two ways in which a topic's new records can compete with the traffic of
// replicas that catch up.
const (
	SharedFetcherContention = iota // the records share a replica fetcher thread with catch-up traffic
	sharedBrokerContention         // the records share only a broker with catch-up traffic
	ContentionKindCount
)

// A Contention accumulates the periods in which a topic's records competed with catch-up traffic,
// for one kind of contention.
type Contention struct {
	Start           sim.Time
	DurationNanos   float64   // time during which any partition competed with catch-up traffic, in nanoseconds
	AffectedRecords float64   // number of records after the warm-up that competed with catch-up traffic
	RecordsByStream []float64 // records that competed with catch-up traffic, for each producer of the topic
	// The following fields describe the catch-up traffic of the busiest broker. Each is a sum over
	// steps, weighted by the number of affected records.
	WeightedByteRate, WeightedPeerCount, WeightedFetcherCount, WeightedReplicaCount, ThrottledRecords float64
}

// recordContention records the share of each topic's records that competed with catch-up traffic in
// a step.
func (cs *clusterSimulator) recordContention(step timespan.Span) {
	var busiest fetchStats
	sum := 0.0
	for _, b := range cs.brokers {
		n := cs.bandwidthByBroker[b].inboundCatchUp
		if out := cs.bandwidthByBroker[b].outboundCatchUp; out.bytesPerSecond > n.bytesPerSecond {
			n = out
		}
		sum += n.bytesPerSecond
		if n.bytesPerSecond > busiest.bytesPerSecond {
			busiest = n
		}
	}
	step.From = max(step.From, sim.Time(cs.Spec.Warmup))
	if busiest.bytesPerSecond == 0 || step.To <= step.From {
		return
	}
	if cs.contentionByTopic == nil {
		cs.contentionByTopic = make([][ContentionKindCount]Contention, len(cs.Spec.Topics))
	}
	// estimated fraction of the brokers that carry as much catch-up traffic as the busiest
	busy := sum / busiest.bytesPerSecond / float64(len(cs.brokers))
	for topic, bytes := range cs.writeRatesSharingCatchUpFetchers() {
		total := 0.0
		for _, i := range cs.StreamIndexesByTopic[topic] {
			total += cs.regularLoad.ratesByStream[i] * float64(cs.Streams[i].MeanRecordBytes)
		}
		if cs.Spec.Topics[topic].Cluster == cs.clusterIndex && total > 0 {
			behind := min(1, bytes/total)
			cs.addContention(topic, &cs.contentionByTopic[topic][SharedFetcherContention], step, behind, busiest)
			cs.addContention(topic, &cs.contentionByTopic[topic][sharedBrokerContention], step, busy-behind, busiest)
		}
	}
}

// writeRatesSharingCatchUpFetchers returns, by topic, the bytes/s of partitions that have an in-sync follower on
// a fetcher that carries catch-up traffic in this step.
func (cs *clusterSimulator) writeRatesSharingCatchUpFetchers() []float64 {
	var affected []int32
	for _, b := range cs.brokers {
		follower := &cs.bandwidthByBroker[b]
		for i := 0; follower.inboundCatchUp.bytesPerSecond > 0 && i < len(follower.hostedPartitions); i++ {
			p := follower.hostedPartitions[i]
			if !cs.isInSync(p, b) || !slices.Contains(cs.replicasByPartition[p], b) {
				continue
			}
			leader, _ := cs.leaderOf(p)
			if l := cs.fetcherPools[[2]kafka.BrokerID{leader, b}]; l != nil &&
				cs.fetcherOf(p, l).lastBusyStepNumber == cs.stepNumber {
				affected = append(affected, p)
			}
		}
	}
	slices.Sort(affected)
	bytes := make([]float64, len(cs.Spec.Topics))
	for _, p := range slices.Compact(affected) {
		topic, _ := cs.Cluster.TopicOf(p)
		bytes[topic] += cs.regularLoad.bytesPerSecondByPartition[p]
	}
	return bytes
}

// addContention records that the given fraction of a topic's records competed with catch-up traffic
// during one step.
func (cs *clusterSimulator) addContention(
	topic int,
	c *Contention,
	step timespan.Span,
	share float64,
	traffic fetchStats,
) {
	if share <= 0 {
		return
	}
	if c.RecordsByStream == nil {
		c.Start = step.From
		c.RecordsByStream = make([]float64, len(cs.StreamIndexesByTopic[topic]))
	}
	records := 0.0
	for k, i := range cs.StreamIndexesByTopic[topic] {
		n := share * cs.regularLoad.ratesByStream[i] * step.To.Sub(step.From).Seconds()
		c.RecordsByStream[k] += n
		records += n
	}
	c.DurationNanos += float64(step.To - step.From)
	c.AffectedRecords += records
	c.WeightedByteRate += records * traffic.bytesPerSecond
	c.WeightedPeerCount += records * float64(traffic.peerBrokerCount)
	c.WeightedFetcherCount += records * float64(traffic.fetcherCount)
	c.WeightedReplicaCount += records * float64(traffic.replicaCount)
	if traffic.throttled {
		c.ThrottledRecords += records
	}
}

// recordCopyWaits records how long new records wait behind the full fetch responses of replicas that catch up: in the
// fetchers of a follower, and on the link of a leader if the copies saturate it.
func (cs *clusterSimulator) recordCopyWaits(step timespan.Span) {
	const fetchesPerWrite = 1.5 // the rest of the fetch in flight, and the one that carries the record
	cluster := &cs.Spec.Clusters[cs.clusterIndex]
	waitBehind := func(n *fetchStats) float64 {
		if n.bytesPerSecond == 0 || n.throttled || cluster.ReReplicationRate() > 0 { // Most fetches carry no copies.
			return 0
		}
		inFlight := min(float64(n.replicaCount)*float64(cluster.Config.ReplicaFetchMaxBytes),
			float64(n.fetcherCount)*float64(cluster.Config.ReplicaFetchResponseMax))
		return fetchesPerWrite * inFlight / n.bytesPerSecond
	}
	fetchers := float64(max(1, len(cs.brokers)-1) * cluster.Config.ReplicaFetchers)
	for _, b := range cs.brokers {
		c := &cs.bandwidthByBroker[b]
		x := load.CopyWait{Span: step}
		x.FollowerSeconds = waitBehind(&c.inboundCatchUp) * float64(c.inboundCatchUp.fetcherCount) / fetchers
		if c.networkOutBudget.remainingBytesPerSecond < 1 {
			x.LeaderSeconds = waitBehind(&c.outboundCatchUp)
		}
		if x.FollowerSeconds+x.LeaderSeconds > 0 {
			cs.Load.AddCopyWait(b, x)
		}
	}
}
