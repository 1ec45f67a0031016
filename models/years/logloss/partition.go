package logloss

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Partition holds what decides the outcome of a sequence of outages. Replica 0 is the first leader.
type Partition struct {
	Controller            controller.Config
	Replicas, MinISR      int
	AllowsUncleanElection bool
	HasAcksAll            bool
	ReplicaLagTimeMax     time.Duration
	UnflushedTime         time.Duration // the age of the oldest record that a machine loses with its power
	Recovery              Recovery

	// Without dedicated controllers, the quorum is lost while more than SpareVoters of Voters are down.
	HasCombinedControllers bool
	Voters                 kafka.ReplicaSet
	SpareVoters            int
}

// Recovery describes how long a broker that returns stays out of sync.
type Recovery struct {
	LogRecovery  time.Duration // after an unclean shutdown
	Rebuild      time.Duration // of an empty disk
	CatchUpRatio float64       // the time to fetch missed records, divided by the time in which they were written
}

// An Outage is the fault of one replica's broker.
type Outage struct {
	Fault    int // index into Spec.Faults
	Replica  kafka.ReplicaIndex
	Kind     scenario.FaultKind
	At       time.Duration
	Downtime time.Duration
	PriorCut time.Duration // see scenario.FaultProcess; it ends at At
}

// An Outcome is the loss of a partition's acknowledged records. With the zero value, it was at most unavailable.
type Outcome struct {
	WipedShare  float64 // of the log; below 1 if a replica was elected while it was being rebuilt
	TailSeconds float64 // of traffic; 0 if the log was wiped
	// UncommittedSeconds is the lost traffic above the high watermark, which no consumer can have read.
	UncommittedSeconds float64
}

// Size returns the wiped share, or else the length of the tail.
func (o *Outcome) Size() float64 { return o.WipedShare + o.TailSeconds }

// Add adds a multiple of another outcome.
func (o *Outcome) Add(factor float64, other Outcome) {
	o.WipedShare += float64(factor * other.WipedShare)
	o.TailSeconds += float64(factor * other.TailSeconds)
	o.UncommittedSeconds += float64(factor * other.UncommittedSeconds)
}

// beyond returns the part of an outcome that another one lacks.
func (o *Outcome) beyond(other Outcome) Outcome {
	return Outcome{
		WipedShare:         max(0, o.WipedShare-other.WipedShare),
		TailSeconds:        max(0, o.TailSeconds-other.TailSeconds),
		UncommittedSeconds: max(0, o.UncommittedSeconds-other.UncommittedSeconds),
	}
}

// startupDelay returns how long a broker needs after its downtime until it registers.
func (p *Partition) startupDelay(kind scenario.FaultKind) time.Duration {
	if kind == scenario.BrokerCrash || kind == scenario.MachineLoss {
		return p.Recovery.LogRecovery
	}
	return 0
}

// timeAtRisk returns for how long after its start an outage can combine with another.
func (p *Partition) timeAtRisk(kind scenario.FaultKind, downtime time.Duration) time.Duration {
	down := downtime + p.startupDelay(kind) + p.Controller.SessionTimeout
	if kind == scenario.DiskLoss {
		return down + p.Recovery.Rebuild
	}
	return down + scale(down, p.Recovery.CatchUpRatio)
}

// scale multiplies a duration, up to a year.
func scale(d time.Duration, factor float64) time.Duration {
	return time.Duration(min(float64(d)*factor, float64(scenario.Year)))
}

// A replica's log is described by times instead of offsets.
type replica struct {
	logEnd       time.Duration // It has the records that were written until then.
	missingShare float64       // of the older records, after the loss of its disk

	backAt       time.Duration
	fenceAt      time.Duration // when its session expires, if it is down
	cutUntil     time.Duration
	shrinkAt     time.Duration // when the leader notices that cut
	restart      controller.RegisterRequest
	mustRegister bool
}

type period struct{ from, to time.Duration }

// A history is the state of a partition during a sequence of outages.
type history struct {
	*Partition
	controller    *controller.Controller
	changes       []kafka.MetadataChange // a buffer for the controller's output, which is not needed
	replicas      []replica
	now           time.Duration
	written       []period // when the records in the log were acknowledged
	highWatermark time.Duration
	lost          Outcome
}

// Follow returns the outcome of outages that start at time 0 or later. One that hits a stopped broker is skipped, as
// in the other models.
func (p *Partition) Follow(outages []Outage) Outcome {
	h := p.newHistory()
	for {
		h.startOutages(outages)
		if h.hasQuorum() {
			h.updateBrokers()
			h.truncateToLeader()
			h.updateISR()
		}

		next := h.nextEvent(outages)
		if next == scenario.Forever {
			break
		}
		h.advanceTo(next)
	}

	if h.lost.WipedShare > 0 {
		h.lost.TailSeconds = 0
	}
	return h.lost
}

func (p *Partition) newHistory() *history {
	info := controller.PartitionInfo{
		Replicas:          make([]kafka.BrokerID, p.Replicas),
		MinInsyncReplicas: p.MinISR,
		UncleanElection:   p.AllowsUncleanElection,
	}
	for i := range info.Replicas {
		info.Replicas[i] = brokerOf(i)
	}

	const usualChanges = 4
	return &history{
		Partition:  p,
		controller: controller.New(p.Controller, p.Replicas, []controller.PartitionInfo{info}),
		changes:    make([]kafka.MetadataChange, 0, usualChanges),
		replicas:   make([]replica, p.Replicas),
		written:    []period{{-p.UnflushedTime, 0}},
	}
}

func brokerOf(replica int) kafka.BrokerID { return kafka.BrokerID(replica + 1) }

func (h *history) startOutages(outages []Outage) {
	for i := range outages {
		o := &outages[i]
		r := &h.replicas[o.Replica]
		switch {
		case r.mustRegister && h.now < r.backAt:
		case o.At == h.now:
			h.takeDown(int(o.Replica), o.Kind, o.Downtime)
		case o.At-o.PriorCut != h.now:
		case h.HasCombinedControllers: // The other brokers include the controllers.
			h.takeDown(int(o.Replica), scenario.NetworkPartition, o.PriorCut+1)
		default:
			r.cutUntil = o.At
			// The leader checks its followers twice per replica.lag.time.max.ms (ReplicaManager.maybeShrinkIsr).
			r.shrinkAt = h.now + h.ReplicaLagTimeMax + h.ReplicaLagTimeMax/4
		}
	}
}

func (h *history) takeDown(i int, kind scenario.FaultKind, downtime time.Duration) {
	r := &h.replicas[i]
	if kind == scenario.BrokerStop && h.hasQuorum() {
		h.heartbeat(i, true)
	}
	if h.now >= r.backAt {
		r.fenceAt = h.now + h.Controller.SessionTimeout
	}
	r.backAt = max(r.backAt, h.now+downtime+h.startupDelay(kind))
	if kind == scenario.BrokerPause || kind == scenario.NetworkPartition {
		return
	}

	r.backAt = max(r.backAt, r.fenceAt) // A new process cannot register during the session of the old one.
	r.restart = controller.RegisterRequest{
		Broker:               brokerOf(i),
		Incarnation:          r.restart.Incarnation + 1,
		CleanShutdown:        kind == scenario.BrokerStop && !r.mustRegister,
		PreviousEpoch:        h.controller.Broker(brokerOf(i)).Epoch,
		HasEmptyLogDirectory: kind == scenario.DiskLoss,
	}
	r.mustRegister = true

	if kind == scenario.MachineLoss {
		r.logEnd = min(r.logEnd, h.now-h.UnflushedTime)
	}
	if kind == scenario.DiskLoss {
		r.logEnd = -h.UnflushedTime
		r.missingShare = 1
	}
}

func (h *history) hasQuorum() bool {
	down := 0
	for i := range h.replicas {
		if h.Voters.Has(kafka.ReplicaIndex(i)) && h.now < h.replicas[i].backAt {
			down++
		}
	}
	return down <= h.SpareVoters
}

// updateBrokers fences the brokers whose sessions have expired, and lets the others register and become active.
func (h *history) updateBrokers() {
	for i := range h.replicas {
		r := &h.replicas[i]
		if r.mustRegister && h.now >= r.backAt {
			// All heartbeats are dated 0, because the sessions are timed here.
			registered, _ := h.controller.Register(sim.Never, r.restart, h.changes)
			h.controller.AssignDirectory(brokerOf(i), registered.Epoch, h.changes)
			r.mustRegister = false
		}
	}

	for i := range h.replicas {
		r := &h.replicas[i]
		isDown := h.now < r.backAt
		if isDown != h.controller.Broker(brokerOf(i)).Fenced && (!isDown || h.now >= r.fenceAt) {
			h.heartbeat(i, isDown)
		}
	}
}

func (h *history) heartbeat(i int, wantsFence bool) {
	h.controller.Heartbeat(0, controller.HeartbeatRequest{
		Broker:         brokerOf(i),
		Epoch:          h.controller.Broker(brokerOf(i)).Epoch,
		MetadataOffset: h.controller.MetadataOffset(),
		WantFence:      wantsFence,
	}, h.changes)
}

func (h *history) isRunning(r *replica) bool { return h.now >= r.backAt && !r.mustRegister }

// leader returns the leader if it is running, and otherwise nil.
func (h *history) leader() *replica {
	i := h.controller.Partition(0).Leader
	if i == kafka.NoReplica || !h.isRunning(&h.replicas[i]) {
		return nil
	}
	return &h.replicas[i]
}

// isFetching reports whether a replica receives the records of a leader, or is that leader.
func (h *history) isFetching(r, leader *replica) bool {
	return r == leader || (leader != nil && h.isRunning(r) && h.now >= max(r.cutUntil, leader.cutUntil))
}

// truncateToLeader counts the records that the leader lacks as lost.
func (h *history) truncateToLeader() {
	leader := h.leader()
	if leader == nil {
		return
	}

	h.lost.TailSeconds += h.writtenAfter(leader.logEnd).Seconds()
	h.lost.UncommittedSeconds += h.writtenAfter(max(leader.logEnd, h.highWatermark)).Seconds()
	for i := range h.written {
		h.written[i].to = min(h.written[i].to, leader.logEnd)
	}

	wiped := leader.missingShare
	h.lost.WipedShare = min(1, h.lost.WipedShare+wiped)
	for i := range h.replicas {
		h.replicas[i].missingShare = max(0, h.replicas[i].missingShare-wiped)
	}
}

func (h *history) writtenAfter(at time.Duration) (sum time.Duration) {
	for _, p := range h.written {
		sum += max(0, p.to-max(p.from, at))
	}
	return sum
}

// catchUpTime returns how long a replica must fetch until it has the leader's log.
func (h *history) catchUpTime(r *replica) time.Duration {
	if r.missingShare > 0 {
		return 1 + scale(h.Recovery.Rebuild, r.missingShare)
	}
	if behind := h.writtenAfter(r.logEnd); behind > 0 {
		return 1 + scale(behind, h.Recovery.CatchUpRatio)
	}
	return 0
}

// updateISR lets the leader add the followers that have caught up, and remove those that are cut off.
func (h *history) updateISR() {
	leader := h.leader()
	if leader == nil {
		return
	}

	state := h.controller.Partition(0)
	isr := state.ISR
	isCutNoticed := func(r *replica) bool { return r.shrinkAt <= h.now && h.now < r.cutUntil }
	for i := range h.replicas {
		switch r := &h.replicas[i]; {
		case h.isFetching(r, leader) && h.catchUpTime(r) == 0:
			isr = isr.With(kafka.ReplicaIndex(i))
		case isCutNoticed(r) || isCutNoticed(leader):
			isr = isr.Without(kafka.ReplicaIndex(i))
		}
	}
	if isr == state.ISR {
		return
	}

	broker := brokerOf(int(state.Leader))
	h.controller.AlterPartition(controller.AlterPartitionRequest{
		Broker:         broker,
		BrokerEpoch:    h.controller.Broker(broker).Epoch,
		LeaderEpoch:    state.LeaderEpoch,
		PartitionEpoch: state.PartitionEpoch,
		NewISR:         isr,
	}, h.changes)
}

// nextEvent returns the time of the next change, or Forever.
func (h *history) nextEvent(outages []Outage) time.Duration {
	next := scenario.Forever
	consider := func(times ...time.Duration) {
		for _, at := range times {
			if at > h.now {
				next = min(next, at)
			}
		}
	}

	for i := range outages {
		consider(outages[i].At, outages[i].At-outages[i].PriorCut)
	}
	leader := h.leader()
	for i := range h.replicas {
		r := &h.replicas[i]
		consider(r.backAt, r.shrinkAt)
		if h.hasQuorum() {
			consider(r.fenceAt)
		}
		if h.isFetching(r, leader) {
			consider(h.now + h.catchUpTime(r))
		}
	}
	return next
}

func (h *history) advanceTo(next time.Duration) {
	if leader := h.leader(); leader != nil {
		h.replicateUntil(leader, next)
	}
	if !h.hasQuorum() { // A new controller gives each broker a full session (Controller.Activate).
		for i := range h.replicas {
			h.replicas[i].fenceAt = next + h.Controller.SessionTimeout
		}
	}
	h.now = next
}

// replicateUntil lets the followers fetch, and the producers write if the leader acknowledges their records.
func (h *history) replicateUntil(leader *replica, next time.Duration) {
	isr := h.controller.Partition(0).ISR
	commits := isr.Len() >= h.controller.EffectiveMinISR(0)
	for i := range h.replicas {
		r := &h.replicas[i]
		if !h.isFetching(r, leader) {
			commits = commits && !isr.Has(kafka.ReplicaIndex(i))
			continue
		}

		remaining := 1 - float64(next-h.now)/float64(max(next-h.now, h.catchUpTime(r)))
		r.missingShare *= remaining
		if r.missingShare == 0 {
			r.logEnd = next - scale(h.now-r.logEnd, remaining)
		}
	}

	if commits {
		h.highWatermark = next
	}
	switch last := &h.written[len(h.written)-1]; {
	case h.HasAcksAll && !commits:
	case last.to == h.now:
		last.to = next
	default:
		h.written = append(h.written, period{h.now, next})
	}
}
