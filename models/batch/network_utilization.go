package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
)

// A loadMeter follows how busy the brokers' machines are while there is load, from the end
// of the warm-up on.
type loadMeter struct {
	ticks               int64
	began, second, last []host.Usage // by broker: at its beginning, at the last whole second, now
	peak                []shares     // by broker: the highest over a second
}

// shares are those of the time that resources were in use, as resourceNames lists them.
type shares [3]float64

// sample takes a tick; ends says that it is the last one.
func (m *loadMeter) sample(now sim.Time, machines *host.Machines, brokers int, ends bool) {
	whole := m.ticks%int64(time.Second/tickStep) == 0
	m.ticks++
	if !whole && !ends {
		return
	}
	for b := range brokers {
		usage := machines.Usage(now, b)
		if len(m.began) < brokers {
			m.began, m.second, m.last = append(m.began, usage), append(m.second, usage), append(m.last, usage)
			m.peak = append(m.peak, shares{})
			continue
		}
		m.last[b] = usage
		if whole {
			m.peak[b] = m.peak[b].highest(sharesOf(usage, m.second[b]))
			m.second[b] = usage
		}
	}
}

// sharesOf are the shares of the time between two instants.
func sharesOf(usage, earlier host.Usage) (s shares) {
	for r, at := range resourceOf() {
		s[at] = max(s[at], usage.Utilization(host.Resource(r), earlier))
	}
	return s
}

// highest are the higher ones of two.
func (s shares) highest(other shares) shares {
	for i := range s {
		s[i] = max(s[i], other[i])
	}
	return s
}

// busiest is that of the resource that was in use most.
func (s shares) busiest() tally.Share { return tally.Share{Value: max(s[0], s[1], s[2]), Known: true} }

// report fills in the mean and the peak of each broker, and the highest of all brokers.
func (m *loadMeter) report(s *tally.Sheet) {
	var mean, peak shares
	for b := range m.began {
		each := sharesOf(m.last[b], m.began[b])
		most := each.highest(m.peak[b]) // of a load that is shorter than a second
		s.Brokers[b].Busiest, s.Brokers[b].Peak = each.busiest(), most.busiest()
		mean, peak = mean.highest(each), peak.highest(most)
	}
	s.Busiest, s.Peak = mean.busiest(), peak.busiest()
	for i, name := range resourceNames() {
		s.Resources = append(s.Resources, tally.Resource{
			Name: name, Use: tally.Share{Value: mean[i], Known: true}, Peak: tally.Share{Value: peak[i], Known: true},
		})
	}
}
