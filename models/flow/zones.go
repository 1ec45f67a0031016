package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// scheduleZoneOutages schedules the outages of the zones in which the group's pods run.
func (g *consumerGroup) scheduleZoneOutages(spec *scenario.Spec, group int) {
	g.deployment = zones.ForGroup(spec, group)
	for _, o := range g.deployment.Outages() {
		g.scheduleEvent(memberEvent{at: sim.Time(o.From), kind: zoneFails, faultIndex: o.FaultIndex})
	}
}

// applyZoneEvent applies the zone-related part of an event and reports whether the event is fully
// handled.
func (g *consumerGroup) applyZoneEvent(f *memberEvent) bool {
	switch f.kind { //nolint:exhaustive // other events do not depend on the member's zone
	case zoneFails:
		g.failZone(f.faultIndex)
		return true
	case memberStarts: // Postpone the start until the member's zone returns.
		o := g.deployment.OutageOf(g.spec.PodOfConsumer(int(f.member)), g.now.Sub(0))
		if o != nil && o.To != scenario.Forever {
			g.scheduleEvent(memberEvent{at: sim.Time(o.To).Add(g.spec.Startup), member: f.member, kind: memberStarts})
		}
		return o != nil
	}
	return false
}

// failZone crashes the members that run in a lost rack, for as long as the rack is down. A Kafka
// Connect task restarts on a surviving worker instead.
func (g *consumerGroup) failZone(fault int) {
	crash := scenario.Fault{Kind: scenario.ConsumerCrash, Duration: g.faults[fault].Duration}
	for _, pod := range g.deployment.PodsLostTo(fault) {
		if g.spec.CanReassignConnectTasks() {
			g.deployment.PlacePod(pod, g.now.Sub(0))
		}
		for i := range g.spec.ConsumersOfPod(pod) {
			if g.membership.Members[i].Up {
				g.scheduleFault(&crash, int32(i), g.now)
			}
		}
	}
}

// crashProducersInZone adds the crashes of the producer instances that run in the rack or region
// that a fault takes down. restartTimes holds the end of each instance's latest crash, by producer.
func (sm *simulation) crashProducersInZone(fault int, restartTimes [][]sim.Time) {
	f := &sm.spec.Faults[fault]
	for producer := range sm.spec.Producers {
		lost := zones.ForProducer(sm.spec, producer).PodsLostTo(fault)
		if len(lost) == 0 {
			continue
		}
		outage := timespan.Span{
			From: sim.Time(f.At), To: min(sim.Time(f.At).Add(f.Duration), sim.Time(zones.TakeoverTime(sm.spec, f, &sm.spec.Producers[producer]))),
		}
		if outage.To == outage.From { // The region was evacuated before it was lost.
			continue
		}
		restartAt, crashes := restartTimes[producer], sm.crashesByProducer[producer]
		c, running := producerCrash{Span: outage, isWithZone: true}, 0
		for _, at := range restartAt {
			if at <= outage.From {
				running++
			}
		}
		for _, n := range lost {
			if restartAt[n] <= outage.From {
				c.instances = append(c.instances, n)
			} else if restartAt[n] < outage.To { // The instance is down already, and now cannot restart before its zone returns.
				crashes = append(crashes, producerCrash{Span: timespan.Span{From: restartAt[n], To: outage.To}, instances: []int{n}, isWithZone: true})
			}
			restartAt[n] = max(restartAt[n], outage.To)
		}
		if len(c.instances) > 0 {
			c.runningFraction = float64(len(c.instances)) / float64(running)
			crashes = append(crashes, c)
		}
		sm.crashesByProducer[producer] = crashes
	}
}

// bufferCount returns the number of instances that buffer a producer's records at the given time.
// Instances that are down with their zone do not, because the others take over their traffic.
func (ps *producerState) bufferCount(at sim.Time) float64 {
	var crashes []producerCrash
	if ps.crashEffects != nil {
		crashes = slices.DeleteFunc(slices.Clone(ps.crashEffects.crashes), func(c producerCrash) bool { return !c.isWithZone })
	}
	return runningInstances(ps.spec, crashes, at)
}
