package load

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
)

// A BrokerStreamShare describes how much of one record stream (one producer's records for one
// topic) a broker receives as leader, receives as follower, and sends. Each value is a multiple of
// the stream's rate.
type BrokerStreamShare struct {
	StreamIndex                 int
	ReceivedAsLeader            float64
	receivedAsFollower          float64
	sentToFollowersAndConsumers float64
	sentToConsumers             float64 // part of sentToFollowersAndConsumers
	readFromDisk                float64 // for uploads to the object store
	requestCPUPerByte           float64 // seconds that full requests take for each byte of the whole stream
}

// A SteadyInterval is a period in which the broker states, the partition leaders and the extra
// loads do not change.
type SteadyInterval struct {
	From, To sim.Time
	// the part of each producer's traffic that each broker carries, indexed by broker ID - 1
	StreamSharesByBroker [][]BrokerStreamShare
	// corrections that must be added to StreamSharesByBroker; nil unless the scenario is large
	shareChangesByBroker [][]ShareChange
	LeaderCountsByBroker []int                // number of partitions that each broker leads
	ExtraTrafficByBroker []brokerload.Traffic // catch-up and disk read traffic of each broker; nil if there is none
	CleanerTraffic       []brokerload.Traffic // mean load of each broker's log cleaner; nil if no topic is cleaned
	UsesSpareCapacity    bool                 // some of the extra traffic slows down to fit the broker's spare capacity

	CrossZoneCopiesByStream []tally.CrossZoneTraffic // how often each byte of a record stream passes between racks
}

// SteadyIntervals splits the load period wherever a broker fails or returns, leadership or traffic moves, or
// an extra load or a degraded period starts or ends. It moves the topology's cursor. The broker faults,
// leaders and reassignments must be final, because later calls reuse their effect on the traffic.
func (st *Stage) SteadyIntervals(degraded []timespan.Span) []SteadyInterval {
	loadEnd, _ := st.LoadAndRunEnd()
	boundaries := []sim.Time{0, loadEnd}
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		boundaries = append(boundaries, min(b.At, loadEnd), min(b.LogRecoveryEnd(), loadEnd))
	}
	for i := range st.extraLoads {
		boundaries = append(boundaries, min(st.extraLoads[i].From, loadEnd), min(st.extraLoads[i].To, loadEnd))
	}
	for _, x := range degraded {
		boundaries = append(boundaries, min(x.From, loadEnd), min(x.To, loadEnd))
	}
	leaderChanges := slices.Concat(st.Cluster.RewindLeaders(), st.Cluster.Topics().ChangeTimes(),
		st.Faults.PartitionBoundaries(), st.steeringTimes())
	for _, s := range st.Cluster.Reassignments() {
		leaderChanges = append(leaderChanges, s.CompletedAt)
	}
	for _, at := range leaderChanges {
		boundaries = append(boundaries, min(at, loadEnd))
	}
	slices.Sort(boundaries)
	boundaries = slices.Compact(boundaries)
	var list []SteadyInterval
	var before []faults.BrokerState
	buffers := make([][]BrokerStreamShare, st.Cluster.BrokerCount())
	for i := 1; i < len(boundaries); i++ {
		states := st.Faults.BrokerStatesAt(boundaries[i-1])
		w := SteadyInterval{From: boundaries[i-1], To: boundaries[i]}
		w.ExtraTrafficByBroker, w.UsesSpareCapacity = st.extraTrafficAt(w.From)
		if i > 1 && slices.Equal(states, before) && !slices.Contains(leaderChanges, w.From) {
			w.copyDivisionFrom(&list[i-2])
			w.CleanerTraffic = list[i-2].CleanerTraffic
		} else {
			st.Cluster.AdvanceLeadersTo(w.From)
			st.Cluster.SetPlacementToTime(w.From)
			k := slices.IndexFunc(st.latestIntervals, func(x SteadyInterval) bool { return x.From == w.From })
			if k >= 0 {
				w.copyDivisionFrom(&st.latestIntervals[k])
			} else {
				w.StreamSharesByBroker = buffers
				st.divideTrafficAmongBrokers(&w, states)
				st.setRequestCosts(&w)
				st.takeShares(&w, list)
			}
			w.CleanerTraffic = st.CleanerTrafficByBroker(states)
		}
		list = append(list, w)
		before = states
	}
	st.latestIntervals = list
	return list
}

// steeringTimes returns when partitioners move traffic between brokers. The times are rounded up, so that many
// streams share few intervals.
func (st *Stage) steeringTimes() (times []sim.Time) {
	const step = sim.Time(15 * time.Second)
	loadEnd, _ := st.LoadAndRunEnd()
	roundUp := func(at sim.Time) sim.Time { return (min(at, loadEnd) + step - 1) / step * step }
	for i := range st.Streams {
		for _, x := range st.Streams[i].Steerings() {
			for k := 0; x.IsLasting() && k < len(x.Gains); k++ {
				times = append(times, roundUp(x.Gains[k].From), roundUp(x.Gains[k].To))
			}
		}
	}
	slices.Sort(times)
	return slices.Compact(times)
}

// DiscardIntervals makes SteadyIntervals divide the traffic again, after partitioners have moved more of it.
func (st *Stage) DiscardIntervals() { st.latestIntervals = nil }

// copyDivisionFrom gives the interval the same division of the regular traffic as another one.
func (iv *SteadyInterval) copyDivisionFrom(other *SteadyInterval) {
	iv.StreamSharesByBroker = other.StreamSharesByBroker
	iv.LeaderCountsByBroker = other.LeaderCountsByBroker
	iv.CrossZoneCopiesByStream = other.CrossZoneCopiesByStream
	iv.shareChangesByBroker = other.shareChangesByBroker
}

// divideTrafficAmongBrokers divides the traffic of each producer and topic among the brokers for one
// interval. If a leader is down, the first available replica leads. The other replicas follow.
func (st *Stage) divideTrafficAmongBrokers(w *SteadyInterval, states []faults.BrokerState) {
	const workPerPartition = 1 // about 0.5 µs, with the search for overload in the interval
	st.ChargeWork(st.Cluster.PartitionCount(), workPerPartition)
	w.LeaderCountsByBroker = make([]int, st.Cluster.BrokerCount())
	readers := st.ReadersAt(w.From)
	w.CrossZoneCopiesByStream = make([]tally.CrossZoneTraffic, len(st.Streams))
	// Count each leader once, although several streams may write to its topic.
	isCounted := make([]bool, len(st.Spec.Topics))
	for i := range st.Streams {
		s := &st.Streams[i]
		writers := st.writersAt(s, w.From)
		copies := &w.CrossZoneCopiesByStream[i]
		for n := range st.TopicAt(s.TopicIndex, w.From).Partitions {
			p := int32(st.Cluster.FirstPartition(s.TopicIndex) + n)
			replicas := st.Faults.ReachableReplicas(st.Cluster.ReplicasLeaderFirst(p, w.From), states, w.From)
			share := s.SteeredFractionAt(n, w.From)
			leader := w.AddPartitionTraffic(replicas, states, i, share, &readers[s.TopicIndex])
			st.AddUploadTraffic(w, leader, i, n, w.From)
			if leader == kafka.NoBroker {
				continue
			}
			readers[s.TopicIndex].addCrossZoneReads(copies, leader, replicas, states, share)
			if writers != nil {
				copies.Producers += float64(share * max(0, 1-writers[st.Racks.RackByBroker[leader]]))
			}
			if !isCounted[s.TopicIndex] {
				w.LeaderCountsByBroker[leader-1]++
			}
		}
		isCounted[s.TopicIndex] = true
	}
}

// setRequestCosts completes the shares of the leaders, whose requests depend on how many partitions they lead.
func (st *Stage) setRequestCosts(w *SteadyInterval) {
	for b, shares := range w.StreamSharesByBroker {
		for i := range shares {
			x := &shares[i]
			s := &st.Streams[x.StreamIndex]
			x.requestCPUPerByte = x.requestCPU(s, st.Cluster.Brokers()[b].Hardware) / float64(s.MeanRecordBytes)
		}
	}
}

// AddPartitionTraffic adds one partition's traffic to the live brokers that host the partition. share is
// the fraction of the record stream that goes to the partition. It returns the leader, or NoBroker.
func (iv *SteadyInterval) AddPartitionTraffic(
	replicas []kafka.BrokerID, states []faults.BrokerState, stream int, share float64, readers *TopicReaders,
) kafka.BrokerID {
	liveReplicas := 0
	leader := kafka.NoBroker
	for _, b := range replicas {
		if states[b] == faults.BrokerDown {
			continue
		}
		liveReplicas++
		if leader == kafka.NoBroker || states[b] < states[leader] {
			leader = b
		}
	}
	if leader == kafka.NoBroker {
		return leader
	}
	for _, b := range replicas {
		if states[b] == faults.BrokerDown {
			continue
		}
		x := iv.streamShareOf(int(b)-1, stream)
		if b != leader {
			x.receivedAsFollower += share
			continue
		}
		x.ReceivedAsLeader += share
		x.sentToFollowersAndConsumers += share * (float64(liveReplicas-1) + readers.fromLeaders)
		x.sentToConsumers += float64(share * readers.fromLeaders)
	}
	for _, reads := range readers.fromFollowers {
		source := readers.sourceFor(reads, leader, replicas, states)
		x := iv.streamShareOf(int(source)-1, stream)
		x.sentToFollowersAndConsumers += float64(share * reads.groups)
		x.sentToConsumers += float64(share * reads.groups)
	}
	return leader
}

// streamShareOf returns the entry that holds a broker's share of a record stream, and creates the
// entry if necessary. Calls must come in ascending order of the stream index.
func (iv *SteadyInterval) streamShareOf(broker, stream int) *BrokerStreamShare {
	list := iv.StreamSharesByBroker[broker]
	if n := len(list); n == 0 || list[n-1].StreamIndex != stream {
		iv.StreamSharesByBroker[broker] = append(list, BrokerStreamShare{StreamIndex: stream})
	}
	return &iv.StreamSharesByBroker[broker][len(iv.StreamSharesByBroker[broker])-1]
}
