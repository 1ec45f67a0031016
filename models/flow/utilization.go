package flow

import (
	"fmt"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A machineUsage accumulates the resource usage of one broker's machine.
type machineUsage struct {
	hardware                *scenario.Hardware
	burstCredit             burstCredit
	elapsedSeconds          float64
	busySecondsByResource   [4]float64 // time for which each resource (CPU, network in, network out, disk) was busy
	peakUtilization         [4]float64 // highest utilization, by resource
	wasOverloadedByResource [4]bool    // whether the demand for each resource has ever exceeded its capacity
}

// addTraffic adds the given seconds of traffic and returns the utilization of each resource during
// that time.
func (m *machineUsage) addTraffic(t *traffic, seconds float64) [4]float64 {
	use := m.burstCredit.chargeTraffic(t, m.hardware, seconds)
	m.elapsedSeconds += seconds
	for r, share := range use {
		m.busySecondsByResource[r] += share * seconds
		m.peakUtilization[r] = max(m.peakUtilization[r], share)
	}
	return use
}

// fillUtilization records the busiest resource of each broker and the busiest broker for each
// resource.
func fillUtilization(s *tally.Counts, machines []machineUsage) {
	if machines[0].elapsedSeconds == 0 { // Report no utilization if the whole load fell within the warm-up.
		return
	}
	s.UtilizationByResource = make([]tally.ResourceUtilization, len(machines[0].busySecondsByResource))
	raise := func(x *tally.Utilization, v float64) {
		*x = tally.Utilization{BusyFraction: max(x.BusyFraction, min(v, 1)), Known: true}
	}
	for b := range machines {
		m := &machines[b]
		for r := range m.busySecondsByResource {
			resource := &s.UtilizationByResource[r]
			resource.Name = host.Resource(r).String()
			for _, x := range []*tally.Utilization{&resource.MeanUtilization, &s.Brokers[b].MeanUtilization, &s.MeanUtilization} {
				raise(x, m.busySecondsByResource[r]/m.elapsedSeconds)
			}
			for _, x := range []*tally.Utilization{&resource.PeakUtilization, &s.Brokers[b].PeakUtilization, &s.PeakUtilization} {
				raise(x, m.peakUtilization[r])
			}
		}
	}
	// Report one "network" resource with the utilization of the busier direction, as the batch
	// model does.
	in, out := &s.UtilizationByResource[host.NetworkIn], &s.UtilizationByResource[host.NetworkOut]
	network := tally.ResourceUtilization{Name: "network", MeanUtilization: in.MeanUtilization, PeakUtilization: in.PeakUtilization}
	raise(&network.MeanUtilization, out.MeanUtilization.BusyFraction)
	raise(&network.PeakUtilization, out.PeakUtilization.BusyFraction)
	s.UtilizationByResource = append(s.UtilizationByResource, network)
}

// overloadStats counts, for each resource, the brokers whose demand exceeds their capacity once any
// burst credit is used up.
type overloadStats [4]struct {
	brokers        int
	firstAt        sim.Time
	hadBurstCredit bool
}

// recordOverloads counts the resources of a machine that are overloaded for the first time.
func (o *overloadStats) recordOverloads(at sim.Time, m *machineUsage, use *[4]float64) {
	for r, share := range use {
		if share <= 1 || m.wasOverloadedByResource[r] {
			continue
		}
		m.wasOverloadedByResource[r] = true
		if x := &o[r]; x.brokers == 0 || at < x.firstAt {
			x.firstAt = at
		}
		o[r].brokers++
		o[r].hadBurstCredit = o[r].hadBurstCredit || m.burstCredit.canBurst(host.Resource(r))
	}
}

// warnings returns one warning per overloaded resource. Times are rounded to half an hour so that
// all replications produce the same text.
func (o *overloadStats) warnings() []string {
	var messages []string
	for r := range o {
		x := &o[r]
		if x.brokers == 0 {
			continue
		}
		text := result.OverloadWarningPrefix(x.brokers, host.Resource(r).String()) + fmt.Sprintf(", first about %g h into the run", math.Round(2*time.Duration(x.firstAt).Hours())/2)
		if x.hadBurstCredit {
			text += ", when their burst credit has ended"
		}
		messages = append(messages, text+": what has to wait for that a day does not count")
	}
	return messages
}
