package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
)

// A utilizationMeter measures how busy the brokers' machines are from the end of the warm-up to the
// end of the load.
type utilizationMeter struct {
	tickCount                                    int64
	usageAtStart, usageAtLastSecond, latestUsage []host.Usage  // cumulative usage of each broker
	peakByBroker                                 []utilization // per broker: highest utilization over one second
}

// A utilization holds the fraction of time that each resource was busy, in the order of
// resourceNames.
type utilization [3]float64

// sampleUsage is called at every tick. It reads the machines' usage once per second and at the last
// tick.
func (m *utilizationMeter) sampleUsage(now sim.Time, machines *host.Machines, brokers int, isLast bool) {
	isWholeSecond := m.tickCount%int64(time.Second/sampleInterval) == 0
	m.tickCount++
	if !isWholeSecond && !isLast {
		return
	}
	for b := range brokers {
		usage := machines.Usage(now, b)
		if len(m.usageAtStart) < brokers {
			m.usageAtStart, m.usageAtLastSecond, m.latestUsage = append(m.usageAtStart, usage), append(m.usageAtLastSecond, usage), append(m.latestUsage, usage)
			m.peakByBroker = append(m.peakByBroker, utilization{})
			continue
		}
		m.latestUsage[b] = usage
		if isWholeSecond {
			m.peakByBroker[b] = m.peakByBroker[b].maxWith(utilizationBetween(usage, m.usageAtLastSecond[b]))
			m.usageAtLastSecond[b] = usage
		}
	}
}

// utilizationBetween returns the utilization between two readings of a machine's cumulative usage.
func utilizationBetween(usage, earlier host.Usage) (u utilization) {
	for r, index := range resourceIndexes() {
		u[index] = max(u[index], usage.Utilization(host.Resource(r), earlier))
	}
	return u
}

// maxWith returns the element-wise maximum of two sets of resource utilizations.
func (u utilization) maxWith(other utilization) utilization {
	for i := range u {
		u[i] = max(u[i], other[i])
	}
	return u
}

// busiestResource returns the utilization of the busiest resource.
func (u utilization) busiestResource() tally.Utilization {
	return tally.Utilization{BusyFraction: max(u[0], u[1], u[2]), Known: true}
}

// writeToCounts stores the mean and peak utilization of each broker in s, along with the maximum over all
// brokers.
func (m *utilizationMeter) writeToCounts(s *tally.Counts) {
	var mean, peak utilization
	for b := range m.usageAtStart {
		brokerMean := utilizationBetween(m.latestUsage[b], m.usageAtStart[b])
		brokerPeak := brokerMean.maxWith(m.peakByBroker[b]) // the load may have lasted less than a second
		s.Brokers[b].MeanUtilization, s.Brokers[b].PeakUtilization = brokerMean.busiestResource(), brokerPeak.busiestResource()
		mean, peak = mean.maxWith(brokerMean), peak.maxWith(brokerPeak)
	}
	s.MeanUtilization, s.PeakUtilization = mean.busiestResource(), peak.busiestResource()
	for i, name := range resourceNames() {
		s.Resources = append(s.Resources, tally.ResourceUtilization{
			Name: name, MeanUtilization: tally.Utilization{BusyFraction: mean[i], Known: true}, PeakUtilization: tally.Utilization{BusyFraction: peak[i], Known: true},
		})
	}
}
