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

// A machine is a broker's, and what it has done.
type machine struct {
	is      *scenario.Hardware
	credit  credit
	seconds float64
	worked  [4]float64 // of them, by resource
	peak    [4]float64 // the highest share of a time
	over    [4]bool    // it got more than it can do
}

// carry lets it carry a traffic for some seconds, and returns the shares of them in which its
// resources work.
func (m *machine) carry(t *traffic, seconds float64) [4]float64 {
	use := m.credit.spend(t, m.is, seconds)
	m.seconds += seconds
	for r, share := range use {
		m.worked[r] += share * seconds
		m.peak[r] = max(m.peak[r], share)
	}
	return use
}

// utilization finds the busiest resource of each broker, and the busiest broker of each
// resource.
func utilization(s *tally.Sheet, machines []machine) {
	if machines[0].seconds == 0 { // all of the load was for warming up
		return
	}
	s.Resources = make([]tally.Resource, len(machines[0].worked))
	raise := func(x *tally.Share, v float64) { *x = tally.Share{Value: max(x.Value, min(v, 1)), Known: true} }
	for b := range machines {
		m := &machines[b]
		for r := range m.worked {
			resource := &s.Resources[r]
			resource.Name = host.Resource(r).String()
			for _, x := range []*tally.Share{&resource.Use, &s.Brokers[b].Busiest, &s.Busiest} {
				raise(x, m.worked[r]/m.seconds)
			}
			for _, x := range []*tally.Share{&resource.Peak, &s.Brokers[b].Peak, &s.Peak} {
				raise(x, m.peak[r])
			}
		}
	}
	// The label resource=network is that of the busier direction, as in the batch model.
	in, out := &s.Resources[host.NetworkIn], &s.Resources[host.NetworkOut]
	network := tally.Resource{Name: "network", Use: in.Use, Peak: in.Peak}
	raise(&network.Use, out.Use.Value)
	raise(&network.Peak, out.Peak.Value)
	s.Resources = append(s.Resources, network)
}

// overloads are, by resource, the machines that get more than they can do, once their burst
// credit is used up.
type overloads [4]struct {
	brokers int
	first   sim.Time
	bursts  bool
}

// look takes in what a machine does at a time.
func (o *overloads) look(at sim.Time, m *machine, use *[4]float64) {
	for r, share := range use {
		if share <= 1 || m.over[r] {
			continue
		}
		m.over[r] = true
		if x := &o[r]; x.brokers == 0 || at < x.first {
			x.first = at
		}
		o[r].brokers++
		o[r].bursts = o[r].bursts || m.credit.bursts(host.Resource(r))
	}
}

// words say it to the half hour: replications differ by less.
func (o *overloads) words() []string {
	var said []string
	for r := range o {
		x := &o[r]
		if x.brokers == 0 {
			continue
		}
		text := result.OverloadWarning(x.brokers, host.Resource(r).String()) + fmt.Sprintf(", first about %g h into the run", math.Round(2*time.Duration(x.first).Hours())/2)
		if x.bursts {
			text += ", when their burst credit has ended"
		}
		said = append(said, text+": what has to wait for that a day does not count")
	}
	return said
}
