package load

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A BrokerStreamShare describes how much of one record stream (one producer's records for one
// topic) a broker receives as leader, receives as follower, and sends. Each value is a multiple of
// the stream's rate.
type BrokerStreamShare struct {
	StreamIndex                                                       int
	ReceivedAsLeader, ReceivedAsFollower, sentToFollowersAndConsumers float64
	readFromDisk                                                      float64 // for uploads to the object store
}

// A SteadyInterval is a period in which the broker states, the partition leaders and the extra
// loads do not change.
type SteadyInterval struct {
	From, To sim.Time
	// the part of each producer's traffic that each broker carries, indexed by broker ID - 1
	StreamSharesByBroker [][]BrokerStreamShare
	LeaderCountsByBroker []int     // number of partitions that each broker leads
	ExtraTrafficByBroker []Traffic // catch-up and disk read traffic of each broker; nil if there is none
	CleanerTraffic       []Traffic // mean load of each broker's log cleaner; nil if no topic is cleaned
	UsesSpareCapacity    bool      // some of the extra traffic slows down to fit the broker's spare capacity

	CrossZoneCopiesByStream []tally.CrossZoneTraffic // how often each byte of a record stream passes between racks
}

// SteadyIntervals splits the load period wherever a broker fails or returns, leadership moves, or
// an extra load or a degraded period starts or ends.
func (st *Stage) SteadyIntervals(degraded []timespan.Span) []SteadyInterval {
	loadEnd, _ := st.LoadAndRunEnd()
	boundaries := []sim.Time{0, loadEnd}
	for i := range st.Faults.BrokerFaults() {
		boundaries = append(boundaries, min(st.Faults.BrokerFaults()[i].At, loadEnd),
			min(st.Faults.BrokerFaults()[i].LogRecoveryEnd(), loadEnd))
	}
	for i := range st.extraLoads {
		boundaries = append(boundaries, min(st.extraLoads[i].From, loadEnd), min(st.extraLoads[i].To, loadEnd))
	}
	for _, x := range degraded {
		boundaries = append(boundaries, min(x.From, loadEnd), min(x.To, loadEnd))
	}
	leaderChanges := slices.Concat(st.Cluster.RewindLeaders(), st.Cluster.Topics().ChangeTimes(), st.Faults.PartitionBoundaries())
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
	for i := 1; i < len(boundaries); i++ {
		states := st.Faults.BrokerStatesAt(boundaries[i-1])
		w := SteadyInterval{From: boundaries[i-1], To: boundaries[i]}
		w.ExtraTrafficByBroker, w.UsesSpareCapacity = st.extraTrafficAt(w.From)
		if i > 1 && slices.Equal(states, before) && !slices.Contains(leaderChanges, w.From) {
			w.StreamSharesByBroker, w.LeaderCountsByBroker = list[i-2].StreamSharesByBroker, list[i-2].LeaderCountsByBroker
			w.CleanerTraffic = list[i-2].CleanerTraffic
			w.CrossZoneCopiesByStream = list[i-2].CrossZoneCopiesByStream
		} else {
			st.Cluster.AdvanceLeadersTo(w.From)
			st.Cluster.SetPlacementToTime(w.From)
			st.divideTrafficAmongBrokers(&w, states)
			w.CleanerTraffic = st.CleanerTrafficByBroker(states)
		}
		list, before = append(list, w), states
	}
	return list
}

// divideTrafficAmongBrokers divides the traffic of each producer and topic among the brokers for one
// interval. If a leader is down, the first available replica leads. The other replicas follow.
func (st *Stage) divideTrafficAmongBrokers(w *SteadyInterval, states []faults.BrokerState) {
	w.StreamSharesByBroker, w.LeaderCountsByBroker = make([][]BrokerStreamShare, st.Cluster.BrokerCount()),
		make([]int, st.Cluster.BrokerCount())
	readers := st.ReadersAt(w.From)
	w.CrossZoneCopiesByStream = make([]tally.CrossZoneTraffic, len(st.Streams))
	isCounted := make([]bool, len(st.Spec.Topics)) // Count each leader once, although several streams may write to its topic.
	for i := range st.Streams {
		s := &st.Streams[i]
		writers, copies := st.writersAt(s, w.From), &w.CrossZoneCopiesByStream[i]
		for n := range st.TopicAt(s.TopicIndex, w.From).Partitions {
			replicas := st.Faults.ReachableReplicas(
				st.Cluster.ReplicasLeaderFirst(int32(st.Cluster.FirstPartition(s.TopicIndex)+n), w.From), states, w.From)
			share := s.RecordFractionOfPartition(n)
			leader := w.AddPartitionTraffic(replicas, states, i, share, &readers[s.TopicIndex])
			st.AddUploadTraffic(w, leader, i, n, w.From)
			if leader == kafka.NoBroker {
				continue
			}
			if readers[s.TopicIndex].addCrossZoneReads(copies, leader, replicas, states, share); writers != nil {
				copies.Producers += float64(share * max(0, 1-writers[st.Racks.RackByBroker[leader]]))
			}
			if !isCounted[s.TopicIndex] {
				w.LeaderCountsByBroker[leader-1]++
			}
		}
		isCounted[s.TopicIndex] = true
	}
}

// AddPartitionTraffic adds one partition's traffic to the live brokers that host the partition. share is
// the fraction of the record stream that goes to the partition. It returns the leader, or NoBroker.
func (iv *SteadyInterval) AddPartitionTraffic(
	replicas []kafka.BrokerID, states []faults.BrokerState, stream int, share float64, readers *TopicReaders,
) kafka.BrokerID {
	liveReplicas, leader := 0, kafka.NoBroker
	for _, b := range replicas {
		if states[b] == faults.BrokerDown {
			continue
		}
		if liveReplicas++; leader == kafka.NoBroker || states[b] < states[leader] {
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
			x.ReceivedAsFollower += share
			continue
		}
		x.ReceivedAsLeader += share
		x.sentToFollowersAndConsumers += share * (float64(liveReplicas-1) + readers.fromLeaders)
	}
	for _, reads := range readers.fromFollowers {
		iv.streamShareOf(int(readers.sourceFor(reads, leader, replicas, states))-1,
			stream).sentToFollowersAndConsumers += float64(share * reads.groups)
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

// Traffic holds the network and disk throughput of a broker, in bytes/s.
type Traffic struct {
	NetworkIn, NetworkOut, DiskWrite float64
	DiskRead                         float64 // disk reads of data that has left the page cache
	CleanerCores                     float64 // CPU seconds per second of the log cleaner
}

func (t *Traffic) Add(other *Traffic) {
	t.NetworkIn += other.NetworkIn
	t.NetworkOut += other.NetworkOut
	t.DiskWrite += other.DiskWrite
	t.DiskRead += other.DiskRead
	t.CleanerCores += other.CleanerCores
}

func (t *Traffic) Scaled(n float64) *Traffic {
	return &Traffic{t.NetworkIn * n, t.NetworkOut * n, t.DiskWrite * n, t.DiskRead * n, t.CleanerCores * n}
}

// DiskWriteEquivalent returns the disk load of the traffic, with reads converted to the equivalent
// bytes written.
func (t *Traffic) DiskWriteEquivalent(h *scenario.Hardware) float64 {
	return t.DiskWrite + t.DiskRead*float64(h.DiskWrite)/float64(h.DiskRead)
}

// CPUUtilization returns the fraction of a machine's cores that one broker with this traffic uses.
func (t *Traffic) CPUUtilization(h *scenario.Hardware) float64 {
	return (h.CPUIdle + t.CleanerCores + (t.NetworkIn+t.NetworkOut)/1e6*h.CPUPerMB.Seconds()) / float64(max(1, h.Cores))
}

// SetRegular sets t to the regular traffic of a broker, given the bytes/s of each record stream. It sums
// in local variables and writes in place, because copying the struct would take 5 % of a run.
func (t *Traffic) SetRegular(iv *SteadyInterval, broker int, bytes []float64) {
	var in, out, read float64
	shares := iv.StreamSharesByBroker[broker]
	for i := range shares {
		x := &shares[i]
		rate := bytes[x.StreamIndex]
		in += rate * (x.ReceivedAsLeader + x.ReceivedAsFollower)
		out += rate * x.sentToFollowersAndConsumers
		read += float64(rate * x.readFromDisk)
	}
	t.NetworkIn, t.NetworkOut, t.DiskWrite, t.DiskRead, t.CleanerCores = in, out, in, read, 0
	if iv.CleanerTraffic != nil {
		t.Add(&iv.CleanerTraffic[broker])
	}
}

// SetTotal sets t to the sum of a broker's regular and extra traffic.
func (t *Traffic) SetTotal(iv *SteadyInterval, broker int, bytes []float64) {
	t.SetRegular(iv, broker, bytes)
	if iv.ExtraTrafficByBroker != nil {
		t.Add(&iv.ExtraTrafficByBroker[broker])
		t.NetworkIn, t.NetworkOut, t.DiskWrite = max(0, t.NetworkIn), max(0, t.NetworkOut), max(0, t.DiskWrite)
	}
}

// An Extra is temporary traffic that some brokers carry on top of the regular load. It
// comes from replicas that catch up, or from consumers that read from disk.
type Extra struct {
	timespan.Span
	Brokers           []kafka.BrokerID
	UniformTraffic    Traffic
	TrafficByBroker   []Traffic // if set, replaces UniformTraffic with one entry per broker; negative if replicas fall behind
	UsesSpareCapacity bool      // on average, this traffic fits into the capacity that regular traffic leaves unused
}

// SpreadOverWholeSeconds spreads a load that is shorter than a second over the whole seconds that
// it touches. Broker traffic is reported per second, so a transfer of a few milliseconds must not
// count as a full second at its rate.
func (l *Extra) SpreadOverWholeSeconds() {
	duration := l.To.Sub(l.From)
	if duration <= 0 || duration >= time.Second {
		return
	}
	l.Span = timespan.Span{
		From: sim.Time(l.From.Sub(0).Truncate(time.Second)), To: sim.Time((l.To.Sub(0) + time.Second - 1).Truncate(time.Second)),
	}
	share := duration.Seconds() / l.To.Sub(l.From).Seconds()
	for i := range l.TrafficByBroker {
		l.TrafficByBroker[i] = *l.TrafficByBroker[i].Scaled(share)
	}
}

// TrafficOf returns the extra traffic of the i-th broker that carries the load.
func (l *Extra) TrafficOf(i int) *Traffic {
	if l.TrafficByBroker != nil {
		return &l.TrafficByBroker[i]
	}
	return &l.UniformTraffic
}

// extraTrafficAt returns the total extra load of each broker at the given time, or nil if there is
// none.
func (st *Stage) extraTrafficAt(at sim.Time) (all []Traffic, usesSpareCapacity bool) {
	for i := range st.extraLoads {
		s := &st.extraLoads[i]
		if at < s.From || at >= s.To {
			continue
		}
		if all == nil {
			all = make([]Traffic, st.Cluster.BrokerCount())
		}
		usesSpareCapacity = usesSpareCapacity || s.UsesSpareCapacity
		for k, b := range s.Brokers {
			all[b-1].Add(s.TrafficOf(k))
		}
	}
	return all, usesSpareCapacity
}

// A Sample holds the bytes/s of each record stream at one time, and the number of seconds that
// the sample represents.
type Sample struct {
	At             sim.Time
	Seconds        float64
	BytesPerSecond []float64
	RequestCores   []float64 // by cluster; see simulation.RequestCores
}

// SampleLoad returns one load sample per step between two times.
func (st *Stage) SampleLoad(from, to sim.Time, step time.Duration) []Sample {
	var all []Sample
	for at := from; at < to; at = at.Add(step) {
		x := Sample{At: at, Seconds: min(step, to.Sub(at)).Seconds(), BytesPerSecond: make([]float64, len(st.Streams))}
		for i := range st.Streams {
			x.BytesPerSecond[i] = st.Streams[i].RateAt(at) * float64(st.Streams[i].MeanRecordBytes)
		}
		if n := len(all); n > 0 && slices.Equal(all[n-1].BytesPerSecond, x.BytesPerSecond) {
			x.RequestCores = all[n-1].RequestCores
		} else {
			x.RequestCores = st.requestCores(x.BytesPerSecond)
		}
		all = append(all, x)
	}
	return all
}

// AddExtra adds temporary traffic to the brokers' load.
func (st *Stage) AddExtra(loads ...Extra) {
	st.extraLoads = append(st.extraLoads, loads...)
}

// ClearExtra removes all temporary traffic, before the stages that add it are repeated.
func (st *Stage) ClearExtra() { st.extraLoads = nil }

// Detach makes a copy of the stage independent of its original.
func (st *Stage) Detach() { st.extraLoads = slices.Clone(st.extraLoads) }
