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
	tickCount int64
	// cumulative CPU, network and disk usage of each broker's machine at three points in time
	usageAtStart, usageAtLastSecond, latestUsage []host.Usage
	// per broker: highest utilization over one second
	peakByBroker []utilizationByResource
}

// A utilizationByResource holds the fraction of time that each resource was busy, in the order of
// resourceNames.
type utilizationByResource [3]float64

// sampleUsage is called at every tick. It reads the machines' usage once per second and at the last
// ticks. Without a drain period, there is no tick at the end of the load itself.
func (m *utilizationMeter) sampleUsage(now sim.Time, machines *host.Machines, brokers int, isLast bool) {
	isWholeSecond := m.tickCount%int64(time.Second/metricSampleInterval) == 0
	m.tickCount++
	if !isWholeSecond && !isLast {
		return
	}
	for b := range brokers {
		usage := machines.Usage(now, b)
		if len(m.usageAtStart) < brokers {
			m.usageAtStart = append(m.usageAtStart, usage)
			m.usageAtLastSecond = append(m.usageAtLastSecond, usage)
			m.latestUsage = append(m.latestUsage, usage)
			m.peakByBroker = append(m.peakByBroker, utilizationByResource{})
			continue
		}
		m.latestUsage[b] = usage
		if isWholeSecond {
			m.peakByBroker[b] = m.peakByBroker[b].elementwiseMax(utilizationBetween(usage, m.usageAtLastSecond[b]))
			m.usageAtLastSecond[b] = usage
		}
	}
}

// utilizationBetween returns the utilization between two readings of a machine's cumulative usage.
func utilizationBetween(usage, earlier host.Usage) (u utilizationByResource) {
	for r, index := range resourceIndexes {
		u[index] = max(u[index], usage.Utilization(host.Resource(r), earlier))
	}
	return u
}

// elementwiseMax returns the element-wise maximum of two sets of resource utilizations.
func (u utilizationByResource) elementwiseMax(other utilizationByResource) utilizationByResource {
	for i := range u {
		u[i] = max(u[i], other[i])
	}
	return u
}

// busiestResourceUtilization returns the utilization of the busiest resource.
func (u utilizationByResource) busiestResourceUtilization() tally.Utilization {
	return tally.Utilization{BusyFraction: max(u[0], u[1], u[2]), Known: true}
}

// writeToCounts stores the mean and peak utilization of each broker in s, along with the maximum over all
// brokers.
func (m *utilizationMeter) writeToCounts(s *tally.Counts) {
	var mean, peak utilizationByResource
	for b := range m.usageAtStart {
		brokerMean := utilizationBetween(m.latestUsage[b], m.usageAtStart[b])
		// Use the mean as a lower limit of the peak, because the load may last less than a second.
		brokerPeak := brokerMean.elementwiseMax(m.peakByBroker[b])
		s.Brokers[b].MeanUtilization = brokerMean.busiestResourceUtilization()
		s.Brokers[b].PeakUtilization = brokerPeak.busiestResourceUtilization()
		mean, peak = mean.elementwiseMax(brokerMean), peak.elementwiseMax(brokerPeak)
	}
	s.MeanUtilization = mean.busiestResourceUtilization()
	s.PeakUtilization = peak.busiestResourceUtilization()
	for i, name := range resourceNames {
		s.UtilizationByResource = append(s.UtilizationByResource, tally.ResourceUtilization{
			Name:            name,
			MeanUtilization: tally.Utilization{BusyFraction: mean[i], Known: true},
			PeakUtilization: tally.Utilization{BusyFraction: peak[i], Known: true},
		})
	}
}
