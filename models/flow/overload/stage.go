package overload

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/host"
)

// Input holds the run and the earlier stages that a Stage uses.
type Input struct {
	*setup.Run
	Faults      *faults.Stage
	Load        *load.Stage
	Effects     *effects.Log
	Degradation *degradation.Stage
}

// A Stage finds the overloaded brokers of one run.
type Stage struct {
	Input
	overloadedResourcesByBroker [][brokerload.Resources]bool
	hasMissedPeak               bool
	unlimitedProducers          []int
}

// Simulate advances the send queues of all producer clients under the brokers' capacity, and returns them.
// If no broker can be overloaded, it returns nil without calling newQueues.
func (st *Stage) Simulate(newQueues func() []*sendqueue.Queue) []*sendqueue.Queue {
	intervals := st.findIntervals()
	if intervals == nil {
		return nil
	}
	o := st.newSimulator(newQueues())
	o.run(intervals)
	st.reportOverloads(&o.resources)
	st.hasMissedPeak = o.schedule.hasMissedPeak
	for i := range o.writers {
		if preferences := o.writers[i].preferences; len(preferences) > 0 {
			st.Streams[i].Prefer(preferences...)
			st.Load.DiscardIntervals()
		}
		if o.writers[i].wasUnlimitedAtSaturation {
			st.unlimitedProducers = append(st.unlimitedProducers, st.Streams[i].ProducerIndex)
		}
	}
	slices.Sort(st.unlimitedProducers)
	st.unlimitedProducers = slices.Compact(st.unlimitedProducers)
	return o.backlogs
}

// findIntervals returns the intervals in which the leaders do not change, or nil if no
// broker can be overloaded in this run.
func (st *Stage) findIntervals() (intervals []timespan.Span) {
	busy := 0.0
	for c := range st.Spec.Clusters {
		busy = max(busy, load.PeakLoadInBrokers(st.Scenario, st.Streams, c)+st.smallRequestLoad(c))
	}
	mayBeExceeded := len(st.Load.Reservations()) > 0
	if busy <= 1 && !mayBeExceeded {
		return nil
	}
	steady := st.Load.SteadyIntervals(st.Degradation.Spans())
	resources := st.newBrokerResources()
	for i := 0; i < len(steady); {
		w := steady[i]
		// Join intervals that differ only in their extra loads.
		for i++; i < len(steady) && &steady[i].LeaderCountsByBroker[0] == &w.LeaderCountsByBroker[0]; i++ {
			w.To = steady[i].To
		}
		intervals = append(intervals, timespan.Span{From: w.From, To: w.To})
		mayBeExceeded = mayBeExceeded || resources.mayBeExceeded(st.Streams, &w)
	}
	if !mayBeExceeded {
		return nil
	}
	_, intervals[len(intervals)-1].To = st.LoadAndRunEnd()
	return intervals
}

// UnlimitedProducers returns the producers whose records passed through a saturated resource at their full rate.
// The stage delays them by at most one round of requests. It leaves out their waits behind the other producers'
// bytes in replica fetches, and for a disk that throttles its writers.
func (st *Stage) UnlimitedProducers() []int { return st.unlimitedProducers }

// HasMissedPeak reports whether the load exceeded a capacity in more peaks than the run could simulate.
func (st *Stage) HasMissedPeak() bool { return st.hasMissedPeak }

// OverloadedResourcesByBroker returns, by broker ID - 1, the resources that the regular traffic overloaded.
// It is nil if the traffic was too low to be simulated.
func (st *Stage) OverloadedResourcesByBroker() [][brokerload.Resources]bool {
	return st.overloadedResourcesByBroker
}

// smallRequestLoad returns how many of a cluster's brokers its small requests keep busy at the peak, in addition to
// load.PeakLoadInBrokers.
func (st *Stage) smallRequestLoad(cluster int) (busy float64) {
	brokers := st.Spec.Clusters[cluster].Brokers
	h := brokers[0].Hardware
	for i := range st.Streams {
		if s := &st.Streams[i]; st.Spec.Topics[s.TopicIndex].Cluster == cluster {
			busy += s.Requests.LoadOn(s.PeakRate(0, s.RateCurve().End()), 1, h).ExtraCores
		}
	}
	return busy / brokerload.Sustained(h, len(brokers))[host.CPU]
}
