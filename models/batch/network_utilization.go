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
	ticks                         int64
	atStart, atLastSecond, latest []host.Usage  // cumulative usage of each broker
	peak                          []utilization // per broker: highest utilization over one second
}

// A utilization holds the fraction of time that each resource was busy, in the order of
// resourceNames.
type utilization [3]float64

// sample is called at every tick. It reads the machines' usage once per second and at the last
// tick.
func (m *utilizationMeter) sample(now sim.Time, machines *host.Machines, brokers int, isLast bool) {
	isWholeSecond := m.ticks%int64(time.Second/sampleInterval) == 0
	m.ticks++
	if !isWholeSecond && !isLast {
		return
	}
	for b := range brokers {
		usage := machines.Usage(now, b)
		if len(m.atStart) < brokers {
			m.atStart, m.atLastSecond, m.latest = append(m.atStart, usage), append(m.atLastSecond, usage), append(m.latest, usage)
			m.peak = append(m.peak, utilization{})
			continue
		}
		m.latest[b] = usage
		if isWholeSecond {
			m.peak[b] = m.peak[b].maxWith(utilizationBetween(usage, m.atLastSecond[b]))
			m.atLastSecond[b] = usage
		}
	}
}

// utilizationBetween returns the utilization between two readings of a machine's cumulative usage.
func utilizationBetween(usage, earlier host.Usage) (s utilization) {
	for r, index := range resourceIndexes() {
		s[index] = max(s[index], usage.Utilization(host.Resource(r), earlier))
	}
	return s
}

// maxWith returns the element-wise maximum of s and other.
func (s utilization) maxWith(other utilization) utilization {
	for i := range s {
		s[i] = max(s[i], other[i])
	}
	return s
}

// busiest returns the utilization of the busiest resource.
func (s utilization) busiest() tally.Utilization {
	return tally.Utilization{Value: max(s[0], s[1], s[2]), Known: true}
}

// report stores the mean and peak utilization of each broker in s, along with the maximum over all
// brokers.
func (m *utilizationMeter) report(s *tally.Counts) {
	var mean, peak utilization
	for b := range m.atStart {
		brokerMean := utilizationBetween(m.latest[b], m.atStart[b])
		brokerPeak := brokerMean.maxWith(m.peak[b]) // the load may have lasted less than a second
		s.Brokers[b].MeanUtilization, s.Brokers[b].PeakUtilization = brokerMean.busiest(), brokerPeak.busiest()
		mean, peak = mean.maxWith(brokerMean), peak.maxWith(brokerPeak)
	}
	s.MeanUtilization, s.PeakUtilization = mean.busiest(), peak.busiest()
	for i, name := range resourceNames() {
		s.Resources = append(s.Resources, tally.Resource{
			Name: name, MeanUtilization: tally.Utilization{Value: mean[i], Known: true}, PeakUtilization: tally.Utilization{Value: peak[i], Known: true},
		})
	}
}
