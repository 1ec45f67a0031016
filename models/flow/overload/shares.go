package overload

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A leaderLane is the part of a record stream that goes to one leader. A broker answers the requests
// of a connection in order, so the slowest replica of any of its partitions sets the pace of the
// whole lane.
type leaderLane struct {
	writer            *writer
	start, width      float64 // position and size of the lane, as fractions of the record stream
	partitions        []int   // their numbers
	uses              []resourceUse
	cpu, outboundLink *brokerResource
	recordsPerRound   float64 // records in one full request from each producer instance
	demand, rate      float64 // records/s that the lane wants to write, and that it may write
	isSettled         bool    // allocateCapacity has found the lane's rate
}

// A resourceUse is the amount of a resource that one record of a lane needs.
type resourceUse struct {
	resource    *brokerResource
	perRecord   float64
	limitsWrite bool // the producer has to wait if the resource is saturated
}

// buildLeaderLanes divides every record stream by leader, for the broker states and leaders at the
// given time. Partitions without a leader belong to no lane.
func (o *simulator) buildLeaderLanes(at sim.Time) {
	c := &o.stage.Cluster
	states := o.stage.Faults.BrokerStatesAt(at)
	readers := o.stage.Load.ReadersAt(at)
	for i := range o.resources.all {
		r := &o.resources.all[i]
		r.limitedLeaders = r.limitedLeaders[:0]
		r.usage = resourceUsage{lanes: r.usage.lanes[:0]}
	}
	o.lanes = nil
	trafficByLeader := make([]load.SteadyInterval, c.BrokerCount()) // of one stream at a time
	for i := range o.writers {
		w := &o.writers[i]
		s := &o.stage.Streams[i]
		partitionsByLeader := map[int][]int{}
		for n := range o.stage.TopicAt(s.TopicIndex, at).Partitions {
			replicas := c.ReplicasLeaderFirst(int32(c.FirstPartition(s.TopicIndex)+n), at)
			leader := replicas[0]
			for _, b := range replicas {
				if states[b] < states[leader] {
					leader = b
				}
			}
			partitionsByLeader[int(leader)-1] = append(partitionsByLeader[int(leader)-1], n)
			t := &trafficByLeader[leader-1]
			if t.StreamSharesByBroker == nil {
				t.StreamSharesByBroker = make([][]load.BrokerStreamShare, c.BrokerCount())
			}
			leader = t.AddPartitionTraffic(replicas, states, i, s.SteeredFractionAt(n, at), &readers[s.TopicIndex])
			o.stage.Load.AddUploadTraffic(t, leader, i, n, at)
		}
		o.replaceLanesOf(w, s, trafficByLeader, partitionsByLeader)
	}
}

// replaceLanesOf gives a writer one lane for each leader that has traffic, and empties trafficByLeader.
func (o *simulator) replaceLanesOf(
	w *writer, s *recordstream.Stream, trafficByLeader []load.SteadyInterval, partitionsByLeader map[int][]int,
) {
	w.lanes = w.lanes[:0]
	w.ledFraction = 0
	for leader := range trafficByLeader {
		shares := trafficByLeader[leader].StreamSharesByBroker
		if shares != nil && len(shares[leader]) > 0 && shares[leader][0].ReceivedAsLeader > sendqueue.MinLaneWidth {
			o.addLeaderLane(w, s, leader, shares, partitionsByLeader[leader])
		}
		for b := range shares {
			shares[b] = shares[b][:0]
		}
	}
}

// addLeaderLane adds the lane of one leader (a broker ID - 1), given the traffic that the leader's
// partitions cause on each broker.
func (o *simulator) addLeaderLane(
	w *writer, s *recordstream.Stream, leader int, shares [][]load.BrokerStreamShare, partitions []int,
) {
	rs := &o.resources
	width := shares[leader][0].ReceivedAsLeader
	l := &leaderLane{
		writer: w, start: w.ledFraction, width: width, outboundLink: &rs.all[rs.indexes[leader][host.NetworkOut]],
		cpu:             &rs.all[rs.indexes[leader][host.CPU]],
		partitions:      partitions,
		recordsPerRound: w.instances * s.Requests.Full(width).Records,
		uses: make([]resourceUse, 0,
			o.stage.Spec.Topics[s.TopicIndex].ReplicationFactor*brokerload.Resources),
	}
	for b := range shares {
		if len(shares[b]) == 0 {
			continue
		}
		for r, amount := range load.ResourceDemand(s, &shares[b][0], o.stage.Cluster.Brokers()[b].Hardware) {
			if amount == 0 {
				continue
			}
			// Only with acks=all does a producer wait until the leader has sent its records.
			use := resourceUse{
				&rs.all[rs.indexes[b][r]],
				amount / width,
				host.Resource(r) != host.NetworkOut || s.Config.Acks == scenario.AcksAll,
			}
			l.uses = append(l.uses, use)
			if use.limitsWrite {
				use.resource.limitedLeaders = append(use.resource.limitedLeaders, l)
			}
			if o.stage.MeasuresWaits {
				reads := load.ReadDemand(s, &shares[b][0], o.stage.Cluster.Brokers()[b].Hardware)[r] / width
				use.resource.usage.lanes = append(use.resource.usage.lanes, laneUse{
					lane: l, stream: s, perWrite: use.perRecord - reads, perRead: reads,
				})
			}
		}
	}
	w.lanes = append(w.lanes, l)
	w.ledFraction += width
	o.lanes = append(o.lanes, l)
}

// allocateCapacity divides the brokers' capacity among the lanes by weighted max-min fairness. A
// broker handles one request per connection at a time, so a saturated broker serves its connections
// in rounds. The function raises the number of rounds per second, and settles each lane when its
// demand is met or one of its resources is saturated.
func (o *simulator) allocateCapacity() {
	o.resetAllocation()
	for total := 0.0; ; {
		rounds := o.roundsUntilNextSettlement(total * o.minGrowth())
		total += rounds
		if math.IsInf(rounds, 1) {
			return
		}
		for _, l := range o.lanes {
			if !l.isSettled {
				l.rate += float64(rounds * l.recordsPerRound)
			}
		}
		for i := range o.resources.all {
			r := &o.resources.all[i]
			r.used += float64(rounds * r.growth)
		}
		for i := range o.writers {
			o.writers[i].settleSatisfiedLanes()
		}
		for i := range o.resources.all {
			if r := &o.resources.all[i]; r.growth > 0 && r.isSaturated() {
				r.settleLimitedLanes()
			}
		}
	}
}

// resetAllocation unsettles all lanes, and sets the use of each resource to 0.
func (o *simulator) resetAllocation() {
	for i := range o.resources.all {
		o.resources.all[i].used = 0
		o.resources.all[i].growth = 0
		o.resources.all[i].roundDuration = 0
	}
	for _, l := range o.lanes {
		l.rate = 0
		l.isSettled = false
		for _, u := range l.uses {
			u.resource.growth += float64(l.recordsPerRound * u.perRecord)
		}
	}
}

// minGrowth returns the fraction by which the rounds per second rise at least, unless a resource is saturated first.
// Settling each of thousands of lanes on its own would take quadratic time. A lane that overshoots returns the
// excess, so the value mainly sets the number of iterations: about six for each factor of ten between the demands.
func (o *simulator) minGrowth() float64 {
	const inCoarseSchedule = 0.5
	if o.schedule.isCoarse {
		return inCoarseSchedule
	}
	return 0
}

// roundsUntilNextSettlement returns by how much the rounds per second can rise before another lane
// is settled, or +Inf if all lanes are settled. Lanes may exceed their demands if that is less than least.
func (o *simulator) roundsUntilNextSettlement(least float64) float64 {
	rounds := math.Inf(1)
	for i := range o.writers {
		w := &o.writers[i]
		missing := w.demand
		growth := 0.0
		for _, l := range w.lanes {
			missing -= l.rate
			if !l.isSettled {
				growth += l.recordsPerRound
				rounds = min(rounds, (l.demand-l.rate)/l.recordsPerRound)
			}
		}
		if growth > 0 {
			rounds = min(rounds, missing/growth)
		}
	}
	if math.IsInf(rounds, 1) {
		return rounds
	}
	rounds = max(rounds, least)
	for i := range o.resources.all {
		if r := &o.resources.all[i]; r.growth > 0 && !r.isSaturated() {
			rounds = min(rounds, (r.capacity-r.used)/r.growth)
		}
	}
	return max(0, rounds)
}

// settle fixes the lane's rate.
func (l *leaderLane) settle() {
	if l.isSettled {
		return
	}
	l.isSettled = true
	for _, u := range l.uses {
		u.resource.growth -= float64(l.recordsPerRound * u.perRecord)
	}
}

// settleSatisfiedLanes settles the lanes whose demand, or whose writer's demand, is met.
func (w *writer) settleSatisfiedLanes() {
	growth := 0.0
	for _, l := range w.lanes {
		if !l.isSettled {
			l.lowerRateBy(l.rate - l.demand)
			growth += l.recordsPerRound
		}
	}
	if growth == 0 {
		return
	}
	allocated := w.allocatedRate()
	isSatisfied := allocated >= w.demand*(1-rounding.SaturationTolerance)
	for _, l := range w.lanes {
		if !l.isSettled && (isSatisfied || l.rate >= l.demand*(1-rounding.SaturationTolerance)) {
			l.lowerRateBy((allocated - w.demand) * l.recordsPerRound / growth)
			l.settle()
		}
	}
}

// lowerRateBy returns an excess of the lane's rate to its resources, unless it is only a rounding error.
func (l *leaderLane) lowerRateBy(excess float64) {
	excess = min(excess, l.rate)
	if excess > l.rate*rounding.SaturationTolerance {
		l.rate -= excess
		l.addLoad(-excess)
	}
}

// settleLimitedLanes settles the lanes that wait for a saturated resource. A full buffer also holds
// the other lanes of a producer to the same pace, unless its partitioner can shift records to them.
func (r *brokerResource) settleLimitedLanes() {
	for _, l := range r.limitedLeaders {
		if l.isSettled {
			continue
		}
		l.settle()
		r.roundDuration = time.Duration(min(l.recordsPerRound/l.rate, time.Hour.Seconds()) * float64(time.Second))
		w := l.writer
		w.isLimited = true
		if !w.hasFullBuffer || w.isAdaptive {
			continue
		}
		for _, other := range w.lanes {
			other.demand = min(other.demand, max(other.rate, l.rate/l.width*other.width))
		}
	}
}

func (w *writer) allocatedRate() (rate float64) {
	for _, l := range w.lanes {
		rate += l.rate
	}
	return rate
}

// busiestResource returns the resource with the highest utilization among those that limit the lane's writes.
func (l *leaderLane) busiestResource() (busiest *brokerResource, utilization float64) {
	for _, u := range l.uses {
		if own := u.resource.used / u.resource.capacity; u.limitsWrite && own > utilization {
			busiest = u.resource
			utilization = own
		}
	}
	return busiest, utilization
}

// addLoad adds the lane's traffic at the given records per second to its resources.
func (l *leaderLane) addLoad(rate float64) {
	for _, u := range l.uses {
		u.resource.used += float64(rate * u.perRecord)
	}
}
