package consumers

import (
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// scheduleZoneOutages schedules the outages of the zones in which the group's pods run.
func (g *Group) scheduleZoneOutages(spec *scenario.Spec, group int) {
	g.deployment = zones.ForGroup(spec, group)
	for _, o := range g.deployment.Outages() {
		g.scheduleEvent(memberEvent{at: sim.Time(o.From), kind: zoneFails, faultIndex: o.FaultIndex})
	}
}

// applyZoneEvent applies the zone-related part of an event and reports whether the event is fully
// handled.
func (g *Group) applyZoneEvent(f *memberEvent) bool {
	switch f.kind { //nolint:exhaustive // other events do not depend on the member's zone
	case zoneFails:
		g.failZone(f.faultIndex)
		return true
	case memberStarts: // Postpone the start until the member's zone returns.
		o := g.deployment.OutageOf(g.Spec.PodOfConsumer(int(f.member)), g.Now.Sub(0))
		if o != nil && o.To != scenario.Forever {
			g.scheduleEvent(memberEvent{at: sim.Time(o.To).Add(g.Spec.Startup), member: f.member, kind: memberStarts})
		}
		return o != nil
	}
	return false
}

// failZone crashes the members that run in a lost rack, for as long as the rack is down. A Kafka
// Connect task restarts on a surviving worker instead.
func (g *Group) failZone(fault int) {
	crash := scenario.Fault{Kind: scenario.ConsumerCrash, Duration: g.faults[fault].Duration}
	for _, pod := range g.deployment.PodsLostTo(fault) {
		if g.Spec.CanReassignConnectTasks() {
			g.deployment.PlacePod(pod, g.Now.Sub(0))
		}
		for i := range g.Spec.ConsumersOfPod(pod) {
			if g.Membership.Members[i].Up {
				g.scheduleFault(&crash, int32(i), g.Now)
			}
		}
	}
}
