package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A brokerStreamShare describes how much of one record stream (one producer's records for one
// topic) a broker receives as leader, receives as follower, and sends. Each value is a multiple of
// the stream's rate.
type brokerStreamShare struct {
	streamIndex                                                       int
	receivedAsLeader, receivedAsFollower, sentToFollowersAndConsumers float64
	readFromDisk                                                      float64 // for uploads to the object store
}

// A steadyInterval is a period in which the broker states, the partition leaders and the extra
// loads do not change.
type steadyInterval struct {
	from, to             sim.Time
	streamSharesByBroker [][]brokerStreamShare // the part of each producer's traffic that each broker carries, indexed by broker ID - 1
	leaderCountsByBroker []int                 // number of partitions that each broker leads
	extraTrafficByBroker []traffic             // catch-up and disk read traffic of each broker; nil if there is none
	cleanerTraffic       []traffic             // mean load of each broker's log cleaner; nil if no topic is cleaned
	usesSpareCapacity    bool                  // some of the extra traffic slows down to fit the broker's spare capacity

	crossZoneCopiesByStream []tally.CrossZoneTraffic // how often each byte of a record stream passes between racks
}

// steadyIntervals splits the load period wherever a broker fails or returns, leadership moves, or
// an extra load starts or ends.
func (sm *simulation) steadyIntervals() []steadyInterval {
	loadEnd, _ := sm.loadAndRunEnd()
	boundaries := []sim.Time{0, loadEnd}
	for i := range sm.brokerFaults {
		boundaries = append(boundaries, min(sm.brokerFaults[i].at, loadEnd), min(sm.brokerFaults[i].logRecoveryEnd(), loadEnd))
	}
	for i := range sm.extraLoads {
		boundaries = append(boundaries, min(sm.extraLoads[i].From, loadEnd), min(sm.extraLoads[i].To, loadEnd))
	}
	for i := range sm.degradedPeriods {
		boundaries = append(boundaries, min(sm.degradedPeriods[i].From, loadEnd), min(sm.degradedPeriods[i].To, loadEnd))
	}
	leaderChanges := slices.Concat(sm.cluster.RewindLeaders(), sm.cluster.Topics().ChangeTimes(), sm.partitionBoundaries())
	for _, s := range sm.cluster.Reassignments() {
		leaderChanges = append(leaderChanges, s.CompletedAt)
	}
	for _, at := range leaderChanges {
		boundaries = append(boundaries, min(at, loadEnd))
	}
	slices.Sort(boundaries)
	boundaries = slices.Compact(boundaries)
	var list []steadyInterval
	var before []brokerState
	for i := 1; i < len(boundaries); i++ {
		states := sm.brokerStatesAt(boundaries[i-1])
		w := steadyInterval{from: boundaries[i-1], to: boundaries[i]}
		w.extraTrafficByBroker, w.usesSpareCapacity = sm.extraTrafficAt(w.from)
		if i > 1 && slices.Equal(states, before) && !slices.Contains(leaderChanges, w.from) {
			w.streamSharesByBroker, w.leaderCountsByBroker = list[i-2].streamSharesByBroker, list[i-2].leaderCountsByBroker
			w.cleanerTraffic = list[i-2].cleanerTraffic
			w.crossZoneCopiesByStream = list[i-2].crossZoneCopiesByStream
		} else {
			sm.cluster.AdvanceLeadersTo(w.from)
			sm.cluster.SetPlacementToTime(w.from)
			sm.divideTrafficAmongBrokers(&w, states)
			w.cleanerTraffic = sm.cleanerTrafficByBroker(states)
		}
		list, before = append(list, w), states
	}
	return list
}

// A brokerState describes a broker's availability for its partitions.
type brokerState uint8

const (
	brokerInSync     brokerState = iota
	brokerCatchingUp             // the broker is fetching the data that it missed and cannot lead yet
	brokerDown
)

// brokerStatesAt returns the state of each broker at the given time, indexed by broker ID.
func (sm *simulation) brokerStatesAt(at sim.Time) []brokerState {
	all := make([]brokerState, sm.cluster.BrokerCount()+1)
	for i := range sm.brokerFaults {
		b := &sm.brokerFaults[i]
		if at < b.at || at >= b.inSyncAt() {
			continue
		}
		state := brokerCatchingUp
		if at < b.logRecoveryEnd() {
			state = brokerDown
		}
		for _, x := range b.brokers {
			all[x] = max(all[x], state)
		}
	}
	return all
}

// divideTrafficAmongBrokers divides the traffic of each producer and topic among the brokers for one
// interval. If a leader is down, the first available replica leads. The other replicas follow.
func (sm *simulation) divideTrafficAmongBrokers(w *steadyInterval, states []brokerState) {
	w.streamSharesByBroker, w.leaderCountsByBroker = make([][]brokerStreamShare, sm.cluster.BrokerCount()), make([]int, sm.cluster.BrokerCount())
	readers := sm.readersAt(w.from)
	w.crossZoneCopiesByStream = make([]tally.CrossZoneTraffic, len(sm.streams))
	isCounted := make([]bool, len(sm.spec.Topics)) // Count each leader once, although several streams may write to its topic.
	for i := range sm.streams {
		s := &sm.streams[i]
		writers, copies := sm.writersAt(s, w.from), &w.crossZoneCopiesByStream[i]
		for n := range sm.topicAt(s.TopicIndex, w.from).Partitions {
			replicas := sm.reachableReplicas(sm.cluster.ReplicasLeaderFirst(int32(sm.cluster.FirstPartition(s.TopicIndex)+n), w.from), states, w.from)
			share := s.RecordFractionOfPartition(n)
			leader := w.addPartitionTraffic(replicas, states, i, share, &readers[s.TopicIndex])
			sm.addUploadTraffic(w, leader, i, n, w.from)
			if leader == kafka.NoBroker {
				continue
			}
			if readers[s.TopicIndex].addCrossZoneReads(copies, leader, replicas, states, share); writers != nil {
				copies.Producers += float64(share * max(0, 1-writers[sm.racks.rackByBroker[leader]]))
			}
			if !isCounted[s.TopicIndex] {
				w.leaderCountsByBroker[leader-1]++
			}
		}
		isCounted[s.TopicIndex] = true
	}
}

// addPartitionTraffic adds one partition's traffic to the live brokers that host the partition. share is
// the fraction of the record stream that goes to the partition. It returns the leader, or NoBroker.
func (iv *steadyInterval) addPartitionTraffic(replicas []kafka.BrokerID, states []brokerState, stream int, share float64, readers *topicReaders) kafka.BrokerID {
	liveReplicas, leader := 0, kafka.NoBroker
	for _, b := range replicas {
		if states[b] == brokerDown {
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
		if states[b] == brokerDown {
			continue
		}
		x := iv.streamShareOf(int(b)-1, stream)
		if b != leader {
			x.receivedAsFollower += share
			continue
		}
		x.receivedAsLeader += share
		x.sentToFollowersAndConsumers += share * (float64(liveReplicas-1) + readers.fromLeaders)
	}
	for _, reads := range readers.fromFollowers {
		iv.streamShareOf(int(readers.sourceFor(reads, leader, replicas, states))-1, stream).sentToFollowersAndConsumers += float64(share * reads.groups)
	}
	return leader
}

// streamShareOf returns the entry that holds a broker's share of a record stream, and creates the
// entry if necessary. Calls must come in ascending order of the stream index.
func (iv *steadyInterval) streamShareOf(broker, stream int) *brokerStreamShare {
	list := iv.streamSharesByBroker[broker]
	if n := len(list); n == 0 || list[n-1].streamIndex != stream {
		iv.streamSharesByBroker[broker] = append(list, brokerStreamShare{streamIndex: stream})
	}
	return &iv.streamSharesByBroker[broker][len(iv.streamSharesByBroker[broker])-1]
}

// groupCountsByTopic returns the number of groups that consume each topic.
func (sm *simulation) groupCountsByTopic() []int {
	n := make([]int, len(sm.spec.Topics))
	for g := range sm.spec.Groups {
		if !sm.spec.Clusters[sm.spec.Groups[g].Cluster].CanCreateOffsetsTopic() {
			continue
		}
		for _, t := range sm.spec.Groups[g].Topics {
			n[t]++
		}
	}
	return n
}

// traffic holds the network and disk throughput of a broker, in bytes/s.
type traffic struct {
	networkIn, networkOut, diskWrite float64
	diskRead                         float64 // disk reads of data that has left the page cache
	cleanerCores                     float64 // CPU seconds per second of the log cleaner
}

func (t *traffic) add(other *traffic) {
	t.networkIn += other.networkIn
	t.networkOut += other.networkOut
	t.diskWrite += other.diskWrite
	t.diskRead += other.diskRead
	t.cleanerCores += other.cleanerCores
}

func (t *traffic) scaled(n float64) *traffic {
	return &traffic{t.networkIn * n, t.networkOut * n, t.diskWrite * n, t.diskRead * n, t.cleanerCores * n}
}

// diskWriteEquivalent returns the disk load of the traffic, with reads converted to the equivalent
// bytes written.
func (t *traffic) diskWriteEquivalent(h *scenario.Hardware) float64 {
	return t.diskWrite + t.diskRead*float64(h.DiskWrite)/float64(h.DiskRead)
}

// cpuUtilization returns the fraction of a machine's cores that one broker with this traffic uses.
func (t *traffic) cpuUtilization(h *scenario.Hardware) float64 {
	return (h.CPUIdle + t.cleanerCores + (t.networkIn+t.networkOut)/1e6*h.CPUPerMB.Seconds()) / float64(max(1, h.Cores))
}

// setRegular sets t to the regular traffic of a broker, given the bytes/s of each record stream. It sums
// in local variables and writes in place, because copying the struct would take 5 % of a run.
func (t *traffic) setRegular(iv *steadyInterval, broker int, bytes []float64) {
	var in, out, read float64
	shares := iv.streamSharesByBroker[broker]
	for i := range shares {
		x := &shares[i]
		rate := bytes[x.streamIndex]
		in += rate * (x.receivedAsLeader + x.receivedAsFollower)
		out += rate * x.sentToFollowersAndConsumers
		read += float64(rate * x.readFromDisk)
	}
	t.networkIn, t.networkOut, t.diskWrite, t.diskRead, t.cleanerCores = in, out, in, read, 0
	if iv.cleanerTraffic != nil {
		t.add(&iv.cleanerTraffic[broker])
	}
}

// setTotal sets t to the sum of a broker's regular and extra traffic.
func (t *traffic) setTotal(iv *steadyInterval, broker int, bytes []float64) {
	t.setRegular(iv, broker, bytes)
	if iv.extraTrafficByBroker != nil {
		t.add(&iv.extraTrafficByBroker[broker])
		t.networkIn, t.networkOut, t.diskWrite = max(0, t.networkIn), max(0, t.networkOut), max(0, t.diskWrite)
	}
}

// An extraBrokerLoad is temporary traffic that some brokers carry on top of the regular load. It
// comes from replicas that catch up, or from consumers that read from disk.
type extraBrokerLoad struct {
	timespan.Span
	brokers           []kafka.BrokerID
	uniformTraffic    traffic
	trafficByBroker   []traffic // if set, replaces uniformTraffic with one entry per broker; negative if replicas fall behind
	usesSpareCapacity bool      // on average, this traffic fits into the capacity that regular traffic leaves unused
}

// spreadOverWholeSeconds spreads a load that is shorter than a second over the whole seconds that
// it touches. Broker traffic is reported per second, so a transfer of a few milliseconds must not
// count as a full second at its rate.
func (l *extraBrokerLoad) spreadOverWholeSeconds() {
	duration := l.To.Sub(l.From)
	if duration <= 0 || duration >= time.Second {
		return
	}
	l.Span = timespan.Span{From: sim.Time(l.From.Sub(0).Truncate(time.Second)), To: sim.Time((l.To.Sub(0) + time.Second - 1).Truncate(time.Second))}
	share := duration.Seconds() / l.To.Sub(l.From).Seconds()
	for i := range l.trafficByBroker {
		l.trafficByBroker[i] = *l.trafficByBroker[i].scaled(share)
	}
}

// trafficOf returns the extra traffic of the i-th broker that carries the load.
func (l *extraBrokerLoad) trafficOf(i int) *traffic {
	if l.trafficByBroker != nil {
		return &l.trafficByBroker[i]
	}
	return &l.uniformTraffic
}

// extraTrafficAt returns the total extra load of each broker at the given time, or nil if there is
// none.
func (sm *simulation) extraTrafficAt(at sim.Time) (all []traffic, usesSpareCapacity bool) {
	for i := range sm.extraLoads {
		s := &sm.extraLoads[i]
		if at < s.From || at >= s.To {
			continue
		}
		if all == nil {
			all = make([]traffic, sm.cluster.BrokerCount())
		}
		usesSpareCapacity = usesSpareCapacity || s.usesSpareCapacity
		for k, b := range s.brokers {
			all[b-1].add(s.trafficOf(k))
		}
	}
	return all, usesSpareCapacity
}

// loadSamplesPerRun is the approximate number of times that broker load is sampled in a run.
// maxBrokerLoadSamples limits the number of samples summed over all brokers.
const (
	loadSamplesPerRun    = 288
	maxBrokerLoadSamples = 400_000
)

// fillBrokerLoad fills in the traffic and utilization of all brokers, and adds overload warnings.
func (sm *simulation) fillBrokerLoad(s *tally.Counts, intervals []steadyInterval) {
	brokers := sm.cluster.Brokers()
	s.Brokers = make([]tally.Broker, len(brokers))
	machines := make([]machineUsage, len(brokers))
	for b := range brokers {
		s.Brokers[b] = sm.newBrokerCounts()
		machines[b] = machineUsage{hardware: brokers[b].Hardware, burstCredit: newBurstCredit(brokers[b].Hardware)}
		machines[b].firstBrokerOnHost, machines[b].brokersOnHost = sm.hostOf(b)
		if sm.overloadedResourcesByBroker != nil {
			machines[b].wasOverloadedByResource = sm.overloadedResourcesByBroker[b]
		}
	}
	step := max(sm.spec.Duration/time.Duration(min(loadSamplesPerRun, max(24, maxBrokerLoadSamples/len(brokers)))), time.Second)
	var over overloadStats
	for i := range intervals {
		w := &intervals[i]
		samples := sm.sampleLoad(max(w.from, sim.Time(sm.spec.Warmup)), w.to, step)
		for b := range machines {
			machines[b].slowdown = sm.slowdownOf(kafka.BrokerID(b+1), w.from)
		}
		hostLoads := w.sumHostLoads(machines, samples)
		for b := range machines { // Process one broker at a time, for CPU cache locality.
			clusterIndex := sm.cluster.ClusterOf(kafka.BrokerID(b + 1))
			for k := range samples {
				x := &samples[k]
				var t traffic
				t.setTotal(w, b, x.bytesPerSecond)
				t.addToCounts(&s.Brokers[b], uint64(x.seconds+1))
				var total *hostLoad
				if loads := hostLoads[machines[b].firstBrokerOnHost]; loads != nil {
					total = &loads[k]
				}
				// simulateOverload covers the regular traffic.
				if use := machines[b].addTraffic(&t, total, x.requestCores[clusterIndex], x.seconds); w.extraTrafficByBroker != nil && !w.usesSpareCapacity {
					over.recordOverloads(x.at, &machines[b], &use)
				}
			}
		}
	}
	sm.warnings = append(sm.warnings, over.warnings(result.UnsimulatedOverloadWarning)...)
	sm.hasUnsimulatedOverload = over != overloadStats{}
	fillUtilization(s, machines)
}

// newBrokerCounts returns a broker's empty traffic distributions. Incoming traffic and disk writes share
// one, unless a log cleaner or remote reads make them differ.
func (sm *simulation) newBrokerCounts() tally.Broker {
	b := tally.Broker{NetworkInBytesPerSecond: new(stats.Sketch), NetworkOutBytesPerSecond: new(stats.Sketch)}
	if b.DiskWriteBytesPerSecond = b.NetworkInBytesPerSecond; sm.keysByTopic != nil || sm.hasTieredStorage {
		b.DiskWriteBytesPerSecond = new(stats.Sketch)
	}
	return b
}

func (t *traffic) addToCounts(b *tally.Broker, weight uint64) {
	b.NetworkInBytesPerSecond.Add(int64(t.networkIn), weight)
	b.NetworkOutBytesPerSecond.Add(int64(t.networkOut), weight)
	if b.DiskWriteBytesPerSecond != b.NetworkInBytesPerSecond {
		b.DiskWriteBytesPerSecond.Add(int64(t.diskWrite), weight)
	}
}

// A loadSample holds the bytes/s of each record stream at one time, and the number of seconds that
// the sample represents.
type loadSample struct {
	at             sim.Time
	seconds        float64
	bytesPerSecond []float64
	requestCores   []float64 // by cluster; see simulation.requestCores
}

// sampleLoad returns one load sample per step between two times.
func (sm *simulation) sampleLoad(from, to sim.Time, step time.Duration) []loadSample {
	var all []loadSample
	for at := from; at < to; at = at.Add(step) {
		x := loadSample{at: at, seconds: min(step, to.Sub(at)).Seconds(), bytesPerSecond: make([]float64, len(sm.streams))}
		for i := range sm.streams {
			x.bytesPerSecond[i] = sm.streams[i].RateAt(at) * float64(sm.streams[i].MeanRecordBytes)
		}
		if n := len(all); n > 0 && slices.Equal(all[n-1].bytesPerSecond, x.bytesPerSecond) {
			x.requestCores = all[n-1].requestCores
		} else {
			x.requestCores = sm.requestCores(x.bytesPerSecond)
		}
		all = append(all, x)
	}
	return all
}
