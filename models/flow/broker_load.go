package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A brokerShare is the part of one stream that a broker receives as leader, receives as follower,
// and sends. Each value is a multiple of the stream's rate.
type brokerShare struct {
	stream                    int
	asLeader, asFollower, out float64
}

// A steadyInterval is a period in which the broker states, the partition leaders and the extra
// loads do not change.
type steadyInterval struct {
	from, to          sim.Time
	shares            [][]brokerShare // indexed by broker ID - 1
	leaderCounts      []int           // number of partitions that each broker leads
	extra             []traffic       // extra load by broker, or nil
	usesSpareCapacity bool            // some of the extra load adapts to the spare capacity
}

// steadyIntervals splits the load period wherever a broker fails or returns, leadership moves, or
// an extra load starts or ends.
func (d *simulation) steadyIntervals() []steadyInterval {
	loadEnd, _ := d.endTimes()
	boundaries := []sim.Time{0, loadEnd}
	for i := range d.brokerFaults {
		boundaries = append(boundaries, min(d.brokerFaults[i].at, loadEnd), min(d.brokerFaults[i].recoveredAt(), loadEnd))
	}
	for i := range d.extraLoads {
		boundaries = append(boundaries, min(d.extraLoads[i].from, loadEnd), min(d.extraLoads[i].to, loadEnd))
	}
	led := &d.cluster.interimLeaders
	returns := led.rewind()
	for _, s := range d.cluster.reassignments {
		returns = append(returns, s.completedAt)
	}
	for _, at := range returns {
		boundaries = append(boundaries, min(at, loadEnd))
	}
	slices.Sort(boundaries)
	boundaries = slices.Compact(boundaries)
	var list []steadyInterval
	var before []brokerState
	for i := 1; i < len(boundaries); i++ {
		states := d.brokerStatesAt(boundaries[i-1])
		w := steadyInterval{from: boundaries[i-1], to: boundaries[i]}
		w.extra, w.usesSpareCapacity = d.extraTrafficAt(w.from)
		if i > 1 && slices.Equal(states, before) && !slices.Contains(returns, w.from) {
			w.shares, w.leaderCounts = list[i-2].shares, list[i-2].leaderCounts
		} else {
			led.advanceTo(w.from)
			d.cluster.seekPlacement(w.from)
			d.computeBrokerShares(&w, states)
		}
		list, before = append(list, w), states
	}
	return list
}

// A brokerState describes a broker's availability for its partitions.
type brokerState uint8

const (
	brokerInSync     brokerState = iota
	brokerCatchingUp             // fetching missed data; cannot lead yet
	brokerDown
)

// brokerStatesAt returns the state of each broker at the given time, indexed by broker ID.
func (d *simulation) brokerStatesAt(at sim.Time) []brokerState {
	all := make([]brokerState, len(d.cluster.hostedPartitions)+1)
	for i := range d.brokerFaults {
		b := &d.brokerFaults[i]
		if at < b.at || at >= b.inSyncAt() {
			continue
		}
		state := brokerCatchingUp
		if at < b.recoveredAt() {
			state = brokerDown
		}
		for _, x := range b.brokers {
			all[x] = max(all[x], state)
		}
	}
	return all
}

// computeBrokerShares divides each stream among the brokers for one interval. If a leader is down,
// the first available replica leads. The other replicas follow, and every group fetches from the
// leader.
func (d *simulation) computeBrokerShares(w *steadyInterval, states []brokerState) {
	w.shares, w.leaderCounts = make([][]brokerShare, len(d.cluster.hostedPartitions)), make([]int, len(d.cluster.hostedPartitions))
	groupCounts := d.groupCountsByTopic()
	for i := range d.streams {
		s := &d.streams[i]
		for n := range s.partitions {
			replicas := d.cluster.replicasLeaderFirst(int32(d.cluster.firstPartition[s.topic]+n), w.from)
			w.addPartition(replicas, states, i, s.partitionShare(n), groupCounts[s.topic])
		}
	}
}

// addPartition adds one partition's share of a stream to the live brokers that host the partition.
func (w *steadyInterval) addPartition(replicas []kafka.BrokerID, states []brokerState, stream int, share float64, groupCount int) {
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
		return
	}
	w.leaderCounts[leader-1]++
	for _, b := range replicas {
		if states[b] == brokerDown {
			continue
		}
		x := w.shareOf(int(b)-1, stream)
		if b != leader {
			x.asFollower += share
			continue
		}
		x.asLeader += share
		x.out += share * float64(liveReplicas-1+groupCount)
	}
}

// shareOf returns a broker's share of a stream, and creates it if necessary. Calls must come in
// ascending stream order.
func (w *steadyInterval) shareOf(broker, stream int) *brokerShare {
	list := w.shares[broker]
	if n := len(list); n == 0 || list[n-1].stream != stream {
		w.shares[broker] = append(list, brokerShare{stream: stream})
	}
	return &w.shares[broker][len(w.shares[broker])-1]
}

// groupCountsByTopic returns the number of groups that consume each topic.
func (d *simulation) groupCountsByTopic() []int {
	n := make([]int, len(d.spec.Topics))
	for g := range d.spec.Groups {
		if !d.spec.Clusters[d.spec.Groups[g].Cluster].CanCreateOffsetsTopic() {
			continue
		}
		for _, t := range d.spec.Groups[g].Topics {
			n[t]++
		}
	}
	return n
}

// traffic holds the network and disk throughput of a broker, in bytes/s.
type traffic struct {
	in, out, written float64
	read             float64 // disk reads of data that has left the page cache
}

func (t *traffic) add(other *traffic) {
	t.in += other.in
	t.out += other.out
	t.written += other.written
	t.read += other.read
}

func (t *traffic) scaled(n float64) *traffic {
	return &traffic{t.in * n, t.out * n, t.written * n, t.read * n}
}

// diskWriteEquivalent returns the disk load of the traffic, with reads converted to the equivalent
// bytes written.
func (t *traffic) diskWriteEquivalent(h *scenario.Hardware) float64 {
	return t.written + t.read*float64(h.DiskWrite)/float64(h.DiskRead)
}

// brokerTraffic returns the regular traffic of a broker, given the bytes/s of each stream.
func (w *steadyInterval) brokerTraffic(broker int, bytes []float64) traffic {
	var t traffic
	for _, x := range w.shares[broker] {
		t.in += bytes[x.stream] * (x.asLeader + x.asFollower)
		t.out += bytes[x.stream] * x.out
	}
	t.written = t.in
	return t
}

// An extraLoad is temporary traffic that some brokers carry on top of the regular load.
type extraLoad struct {
	span
	brokers           []kafka.BrokerID
	perBroker         traffic
	byBroker          []traffic // overrides perBroker, in the order of brokers; negative if replicas fall behind
	usesSpareCapacity bool      // on average, the load uses only spare capacity
}

// spreadOverWholeSeconds spreads a load that is shorter than a second over the whole seconds that
// it touches. Broker traffic is reported per second, so a transfer of a few milliseconds must not
// count as a full second at its rate.
func (s *extraLoad) spreadOverWholeSeconds() {
	lasts := s.to.Sub(s.from)
	if lasts <= 0 || lasts >= time.Second {
		return
	}
	s.span = span{sim.Time(s.from.Sub(0).Truncate(time.Second)), sim.Time((s.to.Sub(0) + time.Second - 1).Truncate(time.Second))}
	share := lasts.Seconds() / s.to.Sub(s.from).Seconds()
	for i := range s.byBroker {
		s.byBroker[i] = *s.byBroker[i].scaled(share)
	}
}

// trafficOf returns the extra traffic of s.brokers[i].
func (s *extraLoad) trafficOf(i int) *traffic {
	if s.byBroker != nil {
		return &s.byBroker[i]
	}
	return &s.perBroker
}

// extraTrafficAt returns the total extra load of each broker at the given time, or nil if there is
// none.
func (d *simulation) extraTrafficAt(at sim.Time) (all []traffic, fills bool) {
	for i := range d.extraLoads {
		s := &d.extraLoads[i]
		if at < s.from || at >= s.to {
			continue
		}
		if all == nil {
			all = make([]traffic, len(d.cluster.hostedPartitions))
		}
		fills = fills || s.usesSpareCapacity
		for k, b := range s.brokers {
			all[b-1].add(s.trafficOf(k))
		}
	}
	return all, fills
}

// samplesPerRun is the approximate number of times that broker load is sampled in a run.
// maxBrokerSamples limits the number of samples summed over all brokers.
const (
	samplesPerRun    = 288
	maxBrokerSamples = 400_000
)

// fillBrokerLoad fills in the traffic and utilization of all brokers, and adds overload warnings.
func (d *simulation) fillBrokerLoad(s *tally.Counts, intervals []steadyInterval) {
	brokers := d.cluster.brokers
	s.Brokers = make([]tally.Broker, len(brokers))
	machines := make([]machineUsage, len(brokers))
	for b := range brokers {
		s.Brokers[b] = tally.Broker{NetworkIn: new(stats.Sketch), NetworkOut: new(stats.Sketch)}
		s.Brokers[b].DiskWrite = s.Brokers[b].NetworkIn // all incoming bytes are written to disk
		machines[b] = machineUsage{hardware: brokers[b].Hardware, credit: newBurstCredit(brokers[b].Hardware)}
	}
	step := max(d.spec.Duration/time.Duration(min(samplesPerRun, max(24, maxBrokerSamples/len(brokers)))), time.Second)
	var over overloadStats
	for i := range intervals {
		w := &intervals[i]
		samples := d.sampleLoad(max(w.from, sim.Time(d.spec.Warmup)), w.to, step)
		for b := range machines { // one broker at a time, for cache locality
			for k := range samples {
				x := &samples[k]
				t := w.brokerTraffic(b, x.bytesPerSecond)
				if w.extra != nil {
					t.add(&w.extra[b])
					t.in, t.out, t.written = max(0, t.in), max(0, t.out), max(0, t.written)
				}
				s.Brokers[b].NetworkIn.Add(int64(t.in), uint64(x.seconds+1))
				s.Brokers[b].NetworkOut.Add(int64(t.out), uint64(x.seconds+1))
				if use := machines[b].addTraffic(&t, x.seconds); !w.usesSpareCapacity {
					over.record(x.at, &machines[b], &use)
				}
			}
		}
	}
	d.warnings = append(d.warnings, over.warnings()...)
	fillUtilization(s, machines)
}

// A loadSample holds the bytes/s of each stream at one time, and the number of seconds that the
// sample represents.
type loadSample struct {
	at             sim.Time
	seconds        float64
	bytesPerSecond []float64
}

// sampleLoad returns one load sample per step between two times.
func (d *simulation) sampleLoad(from, to sim.Time, step time.Duration) []loadSample {
	var all []loadSample
	for at := from; at < to; at = at.Add(step) {
		x := loadSample{at: at, seconds: min(step, to.Sub(at)).Seconds(), bytesPerSecond: make([]float64, len(d.streams))}
		for i := range d.streams {
			x.bytesPerSecond[i] = d.streams[i].rate(at) * float64(d.streams[i].recordBytes)
		}
		all = append(all, x)
	}
	return all
}
