package overload

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/sim"
)

// A simulator turns the capacity of the brokers' CPUs, networks and disks into write
// limits. It advances together with the producers' backlogs, because a producer with a backlog asks
// for more than its regular rate, and only accepted records use up burst credit.
type simulator struct {
	stage        *Stage
	schedule     schedule
	resources    brokerResources
	backlogs     []*sendqueue.Queue  // by producer client
	limits       [][]sendqueue.Limit // of the current period, by producer client
	writers      []writer            // by record stream
	lanes        []*leaderLane
	longestDelay time.Duration // longest time that a record waited in a producer in the previous period
}

// A writer is the writer of one record stream: a producer client or a forwarding group.
type writer struct {
	queue           *sendqueue.Stream // nil if a group forwards the records
	lanes           []*leaderLane
	ledFraction     float64 // fraction of the records whose partitions have a leader
	instances       float64
	isAdaptive      bool
	hasFullBuffer   bool
	isLimited       bool    // a saturated resource limits one of the lanes in the current period
	heldRecords     float64 // records that wait in the producer, or in the source topic of a forwarding group
	offered, demand float64 // records/s that arrive, and that the writer would write to clear its backlog as well
	surplus         float64 // accepted minus offered records/s in the previous period
	readRate        float64 // records/s that consumers got when their reads were last limited
	// wasUnlimitedAtSaturation is true if the writer has used a saturated resource in a period without a backlog.
	wasUnlimitedAtSaturation bool
	preferences              []recordstream.Preference
}

// newSimulator returns a simulator for the send queues of all producer clients.
func (st *Stage) newSimulator(backlogs []*sendqueue.Queue) *simulator {
	o := &simulator{
		stage: st, resources: st.newBrokerResources(), backlogs: backlogs, writers: make([]writer, len(st.Streams)),
		limits: make([][]sendqueue.Limit, len(backlogs)),
	}
	for client, b := range backlogs {
		for k := range b.Streams() {
			s := &b.Streams()[k]
			o.writers[s.Index()] = writer{
				queue: s, instances: float64(st.Clients[client].Spec.Instances), isAdaptive: s.IsAdaptive(),
			}
		}
	}
	for i := range st.Streams {
		if g := st.Streams[i].ForwardingGroupIndex; o.writers[i].queue == nil && g != setup.NoIndex {
			o.writers[i].instances = float64(max(1, st.Spec.Groups[g].Members))
		}
	}
	return o
}

// run advances the send queues through the given intervals, until the load has ended and no backlog is left.
func (o *simulator) run(intervals []timespan.Span) {
	st := o.stage
	o.schedule = o.newSchedule()
	st.Cluster.RewindLeaders()
	for _, x := range intervals {
		st.Cluster.AdvanceLeadersTo(x.From)
		st.Cluster.SetPlacementToTime(x.From)
		o.buildLeaderLanes(x.From)
		o.resources.reserveForCleaners(st.Load.CleanerTrafficByBroker(st.Faults.BrokerStatesAt(x.From)))
		o.schedule.beginInterval(o.lanes, st.Spec.Duration)
		for at := x.From; at < x.To && (at < sim.Time(st.Spec.Duration) || o.hasBacklog()); {
			next := o.schedule.endOfPeriodFrom(at, x.To)
			o.runPeriod(timespan.Span{From: at, To: next})
			at = next
		}
	}
}

func (o *simulator) hasBacklog() bool {
	for i := range o.writers {
		if o.writers[i].heldRecords > 0 {
			return true
		}
	}
	for i := range o.resources.indexes {
		if o.resources.all[o.resources.indexes[i][host.NetworkOut]].backlog > 0 {
			return true
		}
	}
	return false
}

// runPeriod divides the capacity for one period and advances the backlogs through it.
func (o *simulator) runPeriod(x timespan.Span) {
	const workPerLane = 4 // about 2 µs, most of it in the send queues
	o.stage.ChargeWork(len(o.lanes), workPerLane)
	seconds := x.To.Sub(x.From).Seconds()
	o.resources.reserveForCatchUp(x)
	o.resources.beginPeriod(seconds)
	for i := range o.writers {
		o.setDemand(i, x)
	}
	isContended := o.resources.applyOfferedLoad(x) || o.hasBacklog()
	for client := range o.limits {
		o.limits[client] = o.limits[client][:0]
	}
	if isContended {
		o.allocateCapacity()
		for i := range o.writers {
			o.writers[i].noteSaturation()
			client := o.stage.Streams[i].ProducerClientIndex
			if o.writers[i].queue != nil {
				o.limits[client] = o.appendWriteLimits(o.limits[client], i, x)
			} else {
				o.limitForwarding(i, x)
			}
		}
	}
	if o.schedule.isCoarse {
		o.useCoarseSteps(x.Length())
	}
	for client, b := range o.backlogs {
		b.AdvanceTo(x.To, o.limits[client])
	}
	for i := range o.writers {
		o.writers[i].notePreference(x, o.stage.Streams[i].PartitionCount())
	}
	o.chargeAcceptedRecords(seconds)
	o.limitReads(x)
	o.resources.endPeriod(seconds)
}

// applyOfferedLoad advances the request queues through a period, and marks the resources that are too small even
// without catch-up traffic. It reports whether writes wait for any resource.
func (rs *brokerResources) applyOfferedLoad(x timespan.Span) (isContended bool) {
	for i := range rs.all {
		r := &rs.all[i]
		r.requestQueue.Advance(x.Length().Seconds(), r.used, r.capacity)
		limit := r.capacity * (1 + rounding.SaturationTolerance)
		if r.used > limit+r.catchUp {
			r.overloadedAt = min(r.overloadedAt, x.From)
		}
		isContended = isContended || r.used > limit || !r.requestQueue.IsEmpty()
	}
	return isContended
}

// setDemand computes how many records per second the writer of stream i offers and wants to write
// in a period, and adds the offered load to the resources.
func (o *simulator) setDemand(i int, x timespan.Span) {
	w := &o.writers[i]
	s := &o.stage.Streams[i]
	seconds := x.To.Sub(x.From).Seconds()
	// unassigned counts the held records that are not queued in a lane
	unassigned := w.heldRecords
	allowed := math.Inf(1)
	if w.queue == nil {
		sourceFraction := max(o.stage.Streams[s.SourceStreamIndex].FractionOfProducerRate, backlog.Epsilon)
		w.surplus = o.writers[s.SourceStreamIndex].surplus * s.FractionOfProducerRate / sourceFraction
		w.offered = max(0, s.RecordsBetween(x.From, x.To)/seconds+w.surplus)
	} else {
		b := o.backlogs[s.ProducerClientIndex]
		w.offered = w.queue.OfferedRecords(x) / seconds
		unassigned = b.BlockedRecords(w.queue)
		w.hasFullBuffer = b.IsFull()
		allowed = b.QuotaRate(x) * s.FractionOfProducerRate
	}
	w.demand = w.ledFraction * min(allowed, w.offered+w.heldRecords/seconds)
	w.isLimited = false
	for _, l := range w.lanes {
		l.rate = l.width * min(allowed, w.offered)
		l.demand = math.Inf(1)
		l.addLoad(l.rate)
		l.cpu.requestQueue.Add(s.Requests.LoadOn(l.rate/l.width, l.width, l.cpu.hardware))
		if !w.isAdaptive {
			l.demand = float64(l.width*(w.offered+unassigned/seconds)) + w.queue.QueuedIn(l.start, l.width)/seconds
		}
	}
}

// noteSaturation updates wasUnlimitedAtSaturation from the allocation of the current period.
func (w *writer) noteSaturation() {
	if w.wasUnlimitedAtSaturation || w.isLimited || w.heldRecords > 0 {
		return
	}
	w.wasUnlimitedAtSaturation = slices.ContainsFunc(w.lanes, func(l *leaderLane) bool {
		busiest, _ := l.busiestResource()
		return l.rate > 0 && busiest != nil && busiest.isSaturated()
	})
}

// maxRate returns how many records per second the lane may write. This is its allocation, raised
// until its busiest resource would be saturated. It also returns that resource.
func (l *leaderLane) maxRate() (float64, *brokerResource) {
	if l.rate == 0 {
		return math.Inf(1), nil
	}
	busiest, utilization := l.busiestResource()
	return l.rate / min(1, utilization), busiest
}

// appendWriteLimits appends the limits of stream i for a period. A producer that gets all that it
// wants from a saturated broker has no rate limit, but its requests wait for one round of the
// others.
func (o *simulator) appendWriteLimits(limits []sendqueue.Limit, i int, x timespan.Span) []sendqueue.Limit {
	w := &o.writers[i]
	for _, l := range w.lanes {
		limit := sendqueue.Limit{
			Span: x, StreamIndex: i, FractionOffset: l.start, RecordFraction: l.width,
			MaxRecordsPerSecond: math.Inf(1), SlowsFetches: l.outboundLink.isSaturated(),
		}
		var awaited *brokerResource
		switch {
		case w.isLimited || w.heldRecords > 0:
			limit.MaxRecordsPerSecond, awaited = l.maxRate()
		case !l.cpu.requestQueue.IsEmpty():
			awaited = l.cpu
			s := &o.stage.Streams[i]
			limit.BrokerDelay = min(s.Config.DeliveryTimeout, l.cpu.requestQueue.DelayOf(s.Requests))
			if r := l.slowestResource(); r != nil && min(o.longestDelay, r.roundDuration) > limit.BrokerDelay {
				awaited = r
				limit.BrokerDelay = min(o.longestDelay, r.roundDuration)
			}
		default:
			awaited = l.slowestResource()
			if awaited == nil || o.longestDelay <= 0 {
				continue
			}
			limit.BrokerDelay = min(o.longestDelay, awaited.roundDuration)
		}
		limit.Cause = o.causeOf(awaited, x.From)
		limits = append(limits, limit)
	}
	return limits
}

// slowestResource returns the lane's saturated resource that needs longest to serve a request of every
// connection, or nil if none is saturated.
func (l *leaderLane) slowestResource() (slowest *brokerResource) {
	longest := time.Duration(0)
	for _, u := range l.uses {
		if u.limitsWrite && u.resource.roundDuration > longest {
			slowest = u.resource
			longest = u.resource.roundDuration
		}
	}
	return slowest
}

// limitForwarding limits the group that forwards stream i to the pace of its slowest lane.
func (o *simulator) limitForwarding(i int, x timespan.Span) {
	w := &o.writers[i]
	if !w.isLimited && w.heldRecords == 0 {
		return
	}
	rate := math.Inf(1)
	seconds := x.To.Sub(x.From).Seconds()
	var awaited *brokerResource
	for _, l := range w.lanes {
		if own, busiest := l.maxRate(); own/l.width < rate {
			rate = own / l.width
			awaited = busiest
		}
	}
	o.stage.Effects.AddWriteLimit(sendqueue.Limit{
		Span: x, StreamIndex: i, RecordFraction: 1, MaxRecordsPerSecond: rate, Cause: o.causeOf(awaited, x.From),
	})
	accepted := min(rate, w.offered+w.heldRecords/seconds)
	w.surplus = w.surplus + accepted - w.offered
	w.hasFullBuffer = rate < w.offered+w.heldRecords/seconds
	w.heldRecords = max(0, w.heldRecords+float64((w.offered-rate)*seconds))
	for _, l := range w.lanes {
		l.rate = accepted * l.width
	}
}

// chargeAcceptedRecords sets the load of the resources to what the brokers accepted in a period,
// and updates the writers from their backlogs.
func (o *simulator) chargeAcceptedRecords(seconds float64) {
	for i := range o.resources.all {
		o.resources.all[i].used = 0
	}
	o.longestDelay = 0
	for i := range o.writers {
		w := &o.writers[i]
		scale := 1.0
		if s := w.queue; s != nil {
			accepted := s.TakeAccepted() / seconds
			blocked := o.backlogs[o.stage.Streams[i].ProducerClientIndex].BlockedRecords(s)
			w.heldRecords = s.QueuedRecords() + blocked
			w.surplus = accepted - w.offered
			scale = min(1, accepted*w.ledFraction/max(w.allocatedRate(), backlog.Epsilon))
			o.longestDelay = max(o.longestDelay, s.OldestRecordAge())
		}
		for _, l := range w.lanes {
			l.rate *= scale
			l.addLoad(l.rate)
		}
	}
}

// limitReads limits the consumers of the streams whose leaders accept more than they can send, which
// happens only if some producers do not wait for replication. All readers of a link slow down by the
// same factor, and a group is limited by its slowest leader.
func (o *simulator) limitReads(x timespan.Span) {
	for i := range o.writers {
		w := &o.writers[i]
		factor := math.Inf(1)
		isLimited := false
		for _, l := range w.lanes {
			if r := l.outboundLink; r.backlog > 0 || r.used > r.capacity*(1+rounding.SaturationTolerance) {
				factor = min(factor, r.capacity/r.used)
				isLimited = true
			}
		}
		if rate := w.allocatedRate(); isLimited && rate > 0 {
			w.readRate = factor * rate / w.ledFraction
		}
		if isLimited && w.readRate > 0 {
			o.stage.Effects.AddReadLimit(sendqueue.Limit{
				Span: x, StreamIndex: i, RecordFraction: 1, MaxRecordsPerSecond: w.readRate,
			})
		}
	}
}
