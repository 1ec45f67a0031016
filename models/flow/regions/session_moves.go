package regions

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// countMovedSessions counts the expected number of sessions whose events are published to more than
// one topic, because the user changes region or the producer fails over.
func (st *Stage) countMovedSessions(r *tally.Regions) {
	add := func(sessions float64, from, to int) {
		r.MovedSessions += sessions
		if !st.Spec.TopicsMeet(from, to) {
			r.SplitSessions += sessions
		}
	}
	for i := range st.Streams {
		s := &st.Streams[i]
		p := st.Producers.Outcome(s.ProducerIndex)
		sessions := p.Spec.Sessions
		if sessions == nil || s.SourceStreamIndex != i {
			continue
		}
		eventsPerSession := sessions.MeanEventCount()
		if c := sessions.RegionChange; c != nil {
			started := s.FractionOfProducerRate * p.GeneratedRecords(0, sim.Time(st.Spec.Duration)) / eventsPerSession
			add(float64(c.Share*started), s.TopicIndex, st.Spec.Producers[c.To].Topic)
		}
		previous := sim.Never
		for _, x := range st.topicSwitches(i) {
			// By Little's law, the open sessions are those that start within one mean length.
			open := s.FractionOfProducerRate * float64(p.GeneratedRateAt(x.at)) / eventsPerSession *
				sessions.Length.Seconds()
			if previous != sim.Never { // Sessions that were open at the previous switch have been counted.
				open *= 1 - survivalProbability(sessions, x.at-previous)
			}
			add(open, x.from, x.to)
			previous = x.at
		}
	}
}

// survivalProbability returns the probability that an open session is still open after the given time.
func survivalProbability(s *scenario.Sessions, after sim.Time) float64 {
	return math.Pow(1-s.EndProbability(), float64(after)/float64(s.Every))
}

// A topicSwitch is a time at which a producer moves its records from one topic to another.
type topicSwitch struct {
	at       sim.Time
	from, to int
}

// topicSwitches returns the failovers, failbacks and evacuations of a record stream, in order.
func (st *Stage) topicSwitches(primary int) (switches []topicSwitch) {
	var periods []setup.RoutePeriod
	for i := range st.Streams {
		if s := &st.Streams[i]; s.SourceStreamIndex == primary && s.ForwardingGroupIndex == setup.NoIndex {
			for _, x := range s.ActivePeriods {
				periods = append(periods, setup.RoutePeriod{Span: x, DestinationTopicIndex: s.TopicIndex})
			}
		}
	}
	slices.SortStableFunc(periods, func(a, b setup.RoutePeriod) int { return int(a.From - b.From) })
	for i := 1; i < len(periods); i++ {
		if from, to := periods[i-1].DestinationTopicIndex, periods[i].DestinationTopicIndex; from != to {
			switches = append(switches, topicSwitch{periods[i].From, from, to})
		}
	}
	return switches
}
