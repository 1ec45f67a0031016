package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A producerRouting decides which topic receives the new records of a producer. All instances move
// together. The records that a client already holds stay there until they are acknowledged or
// expire, unless they are also in an outbox.
type producerRouting struct {
	index        int // into Spec.Producers
	spec         *scenario.Producer
	destinations []destination // the primary topic comes first
	active       destination

	isOnStandby   bool     // because of the standby key; an evacuation takes precedence
	hasFailedOver bool     // it has left its primary topic during an outage
	lastAckAt     sim.Time // by the active destination
	silentSince   sim.Time // since when the primary topic has owed an acknowledgement, or Never
	healthySince  sim.Time // since when all its partitions have accepted writes while isOnStandby, or Never

	acked, failedInBatches int64 // records of all instances
	failedBeforeLastAck    int64 // includes those that never entered a batch

	outages []*primaryOutage
}

// A primaryOutage is a period in which a producer's primary topic acknowledges nothing.
type primaryOutage struct {
	tally.Recovery
	topic int // the topic on which the producer resumes
}

// newProducerRouting returns nil for a producer that has only one destination.
func newProducerRouting(p *topology, index int) *producerRouting {
	all := p.destinationsOf(index)
	if len(all) == 1 {
		return nil
	}
	return &producerRouting{
		index:        index,
		spec:         &p.spec.Producers[index],
		destinations: all,
		active:       all[0],
		silentSince:  sim.Never,
		healthySince: sim.Never,
	}
}

// routingOf returns the routing of an instance's producer, or nil.
func (c *cluster) routingOf(i producerID) *producerRouting {
	if index := c.topology.producers[i].specIndex; index < len(c.failovers.routings) {
		return c.failovers.routings[index]
	}
	return nil
}

// activeInstance returns the instance that currently sends the new records of instance i.
func (c *cluster) activeInstance(i producerID) producerID {
	if r := c.routingOf(i); r != nil {
		return r.active.firstInstance + producerID(c.topology.producers[i].instanceIndex)
	}
	return i
}

// openOutage returns the outage after which no record has been acknowledged yet, or nil.
func (r *producerRouting) openOutage() *primaryOutage {
	if n := len(r.outages); n > 0 && r.outages[n-1].ProducersResumeAt == scenario.Forever {
		return r.outages[n-1]
	}
	return nil
}

// failedRecords returns the number of records that a producer has given up.
func (c *cluster) failedRecords(r *producerRouting) int64 {
	counts := &c.metrics.producers[r.index]
	return r.failedInBatches + counts.droppedByBuffer + counts.tooLarge + counts.lostInCrash
}

// noteBatchForRouting passes the outcome of a batch to its producer's routing, if there is one.
func (c *cluster) noteBatchForRouting(now sim.Time, b *batchState, outcome producer.DeliveryOutcome) {
	r := c.routingOf(b.producer)
	switch {
	case r == nil || outcome == producer.OutcomeSplit:
		return
	case outcome != producer.OutcomeAcked:
		r.failedInBatches += int64(b.recordCount)
		return
	}
	r.acked += int64(b.recordCount)
	if c.producers[b.producer].topicIndex != r.active.topic {
		return
	}
	r.lastAckAt = now
	r.silentSince = sim.Never
	r.failedBeforeLastAck = c.failedRecords(r)
	if o := r.openOutage(); o != nil {
		o.ProducersResumeAt = timeSinceScenarioStart(now)
	}
}

// advanceRouting moves a producer to the topic that its standby and the evacuations select.
func (cl *clients) advanceRouting(now sim.Time, r *producerRouting) {
	c := cl.cluster
	primary := r.destinations[0]
	hasWritable, hasUnwritable := c.writabilityOf(primary)
	c.watchSilence(now, r, !hasWritable)
	r.applyStandby(now, !hasUnwritable)
	topic := cl.topology.spec.DestinationTopic(r.spec, primary.topic, timeSinceScenarioStart(now))
	if topic == primary.topic && r.isOnStandby {
		topic = r.spec.Standby.Topic
	}
	isMoving := topic != r.active.topic
	// Any healthy write is silent for a moment. Without a failover, a silence is an outage only if
	// no partition is available.
	isOutage := (!hasWritable && (isMoving || now.Sub(r.silentSince) > metricSampleInterval)) || r.isOnStandby
	if r.silentSince != sim.Never && isOutage && r.openOutage() == nil {
		o := &primaryOutage{tally.Recovery{
			FailedAt:          timeSinceScenarioStart(r.silentSince),
			ProducersResumeAt: scenario.Forever,
			ConsumersResumeAt: scenario.Forever,
		}, primary.topic}
		r.outages = append(r.outages, o)
		c.failovers.recoveries = append(c.failovers.recoveries, &o.Recovery)
	}
	i := slices.IndexFunc(r.destinations, func(d destination) bool { return d.topic == topic })
	if isMoving && i >= 0 {
		cl.moveProducer(now, r, r.destinations[i])
	}
	if r.spec.HasOutbox {
		cl.moveOutboxes(now, r)
	}
	for _, o := range r.outages {
		if o.ConsumersResumeAt == scenario.Forever {
			c.watchConsumers(now, o, primary.topic, hasWritable)
		}
	}
}

// writabilityOf reports whether any partition of a destination accepts the producer's writes, and whether any does not.
func (c *cluster) writabilityOf(d destination) (hasWritable, hasUnwritable bool) {
	for p := range c.partitionsOf(d.topic) {
		isWritable := !c.metrics.partitions[p].Unavailable && c.canUseLeader(c.producerNode(d.firstInstance), p)
		hasWritable = hasWritable || isWritable
		hasUnwritable = hasUnwritable || !isWritable
	}
	return hasWritable, hasUnwritable
}

// watchSilence starts or cancels the wait for an acknowledgement from the primary topic. A producer
// whose own processes have crashed does not wait, and neither does an idle one whose latest records
// have succeeded.
func (c *cluster) watchSilence(now sim.Time, r *producerRouting, isUnavailable bool) {
	isRunning := false
	isWaiting := false
	for k := range producerID(r.spec.Instances) {
		if p := &c.producers[r.destinations[0].firstInstance+k]; !p.down {
			buffered, _ := p.stateMachine.BufferUsage()
			isRunning = true
			isWaiting = isWaiting || buffered > 0 || p.stateMachine.HasWaitingRecords(now)
		}
	}
	switch {
	case r.active != r.destinations[0]:
		r.silentSince = sim.Never
	case isUnavailable || isWaiting:
		r.silentSince = min(r.silentSince, max(r.lastAckAt, now.Add(-metricSampleInterval), sim.Time(prologueDuration)))
	case !isRunning || c.failedRecords(r) == r.failedBeforeLastAck:
		r.silentSince = sim.Never
	}
}

// applyStandby fails over after standby.after without an acknowledgement, and back once the primary
// topic has been healthy for standby.back.
func (r *producerRouting) applyStandby(now sim.Time, isHealthy bool) {
	switch standby := r.spec.Standby; {
	case standby == nil:
	case !r.isOnStandby:
		r.isOnStandby = r.silentSince != sim.Never && now.Sub(r.silentSince) >= standby.After
		r.healthySince = sim.Never
	case !isHealthy:
		r.healthySince = sim.Never
	default:
		r.healthySince = min(r.healthySince, now)
		r.isOnStandby = now.Sub(r.healthySince) < standby.Back
	}
}

// moveProducer sends a producer's new records to another destination. If that ends an outage of the primary topic, it
// measures the recovery point.
func (cl *clients) moveProducer(now sim.Time, r *producerRouting, to destination) {
	from := r.active
	o := r.openOutage()
	r.active = to
	r.silentSince = sim.Never
	for k := range producerID(r.spec.Instances) {
		if cl.cluster.producers[from.firstInstance+k].drawsRanges() {
			cl.applyLoadShare(now, from.firstInstance+k)
			cl.applyLoadShare(now, to.firstInstance+k)
		}
	}
	if o == nil {
		return
	}
	if r.spec.HasOutbox {
		cl.restartRelays(now, r, from, sim.Time(prologueDuration).Add(o.FailedAt))
	}
	o.topic = to.topic
	if from == r.destinations[0] && !o.HasFailedOver && now < cl.loadEndTime {
		r.hasFailedOver = true
		cl.cluster.measureRecoveryPointOfProducer(now, r, o)
	}
}

// restartRelays makes the relays of a destination that has failed give up their clients, so that
// the unacknowledged records return to the outbox. They continue from their last checkpoint, as
// after a crash.
func (cl *clients) restartRelays(now sim.Time, r *producerRouting, failed destination, failedAt sim.Time) {
	for k := range producerID(r.spec.Instances) {
		if i := failed.firstInstance + k; !cl.cluster.producers[i].down {
			cl.crashProducer(now, i)
			cl.restartProducer(now, i)
		}
		// It accounts for the waits of the stored records.
		if next := &cl.cluster.producers[r.active.firstInstance+k]; !next.down {
			next.relay.downtime.enter(max(failedAt, next.relay.downtime.open.from), stageRelayDown, noNode)
			next.relay.downtime.enter(now, stageNone, noNode)
		}
	}
}

// moveOutboxes passes the stored records of a producer's other destinations to the active one.
func (cl *clients) moveOutboxes(now sim.Time, r *producerRouting) {
	c := cl.cluster
	for _, d := range r.destinations {
		for k := producerID(0); d != r.active && int(k) < r.spec.Instances; k++ {
			from := c.producers[d.firstInstance+k].relay
			to := r.active.firstInstance + k
			if !from.hasRecords() {
				continue
			}
			for _, id := range slices.Concat(from.failed, from.queue) {
				c.readdress(id, &c.producers[to])
			}
			c.endStalls(now, from.stalls)
			from.stalls = nil
			cl.handOverOutbox(now, d.firstInstance+k, func() producerID { return to })
			cl.handOverOutboxes(now, to)
		}
	}
}

// readdress prepares a record in an outbox for the topic of another instance.
func (c *cluster) readdress(id recordID, to *producerState) {
	if entry := &c.outboxEntries[id]; entry.partition != producer.AnyPartition {
		entry.partition %= int32(to.knownPartitionCount)
	}
	if c.lineage.hasFamily(id) {
		c.lineage.links[id].topic = int32(to.topicIndex)
	}
}

// recoveringGroupsOf returns the current readers of a topic, and the groups downstream in its cluster except mirrors.
func (c *cluster) recoveringGroupsOf(topic int) []topicSubscriber {
	spec := c.topology.spec
	readers := c.currentReadersOf(topic)
	if len(readers) == 0 {
		return nil
	}
	isMirror := func(s topicSubscriber) bool { return spec.IsMirror(&spec.Groups[s.groupIndex]) }
	for _, t := range spec.LocalTopicsAfter(topic) {
		readers = append(readers, slices.DeleteFunc(c.currentReadersOf(t), isMirror)...)
	}
	return readers
}

// watchConsumers notes when the groups can process new records again after an outage. Those on the standby count, or if
// it has none, those that wait for the primary topic.
func (c *cluster) watchConsumers(now sim.Time, o *primaryOutage, primary int, isPrimaryWritable bool) {
	readers := c.recoveringGroupsOf(o.topic)
	hasNewRecords := o.ProducersResumeAt != scenario.Forever
	if len(readers) == 0 {
		readers = c.recoveringGroupsOf(primary)
		hasNewRecords = hasNewRecords && (isPrimaryWritable || len(readers) == 0)
	}
	before := o.ResumeAtByGroup
	canAllRead := hasNewRecords
	o.HasConsumers = len(readers) > 0
	o.ResumeAtByGroup = map[int]time.Duration{}
	for _, s := range readers {
		group := c.topology.groups[s.groupIndex].scenarioIndex
		at := scenario.Forever
		if hasNewRecords && c.canReadAllPartitions(s.groupIndex) {
			at = timeSinceScenarioStart(now)
		}
		canAllRead = canAllRead && at != scenario.Forever
		if earlier, found := before[group]; found {
			at = min(at, earlier)
		}
		o.ResumeAtByGroup[group] = at
	}
	if canAllRead {
		o.ConsumersResumeAt = timeSinceScenarioStart(now)
	}
}
