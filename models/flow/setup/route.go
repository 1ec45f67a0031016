package setup

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A RoutePeriod is a period in which a producer's records for one topic go to a particular
// destination topic.
type RoutePeriod struct {
	timespan.Span
	DestinationTopicIndex int
}

// routePeriodsOf returns where a producer's records for a topic go over time, taking cluster
// evacuations into account.
func routePeriodsOf(spec *scenario.Spec, producer, topic int) []RoutePeriod {
	boundaries := []sim.Time{0, sim.Time(spec.Duration)}
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Kind == scenario.ClusterEvacuation {
			boundaries = append(boundaries, min(sim.Time(f.At), boundaries[1]),
				min(sim.Time(f.At).Add(f.Duration), boundaries[1]))
		}
	}
	slices.Sort(boundaries)
	boundaries = slices.Compact(boundaries)
	var periods []RoutePeriod
	for i := 1; i < len(boundaries); i++ {
		to := spec.DestinationTopic(&spec.Producers[producer], topic, boundaries[i-1].Sub(0))
		if n := len(periods); n > 0 && periods[n-1].DestinationTopicIndex == to {
			periods[n-1].To = boundaries[i]
			continue
		}
		periods = append(periods, RoutePeriod{timespan.Span{From: boundaries[i-1], To: boundaries[i]}, to})
	}
	if spec.Producers[producer].HasOutbox { // The relay may still be catching up when the load ends.
		periods[len(periods)-1].To = sim.Time(spec.Duration).Add(spec.Drain)
	}
	return periods
}

// addProducerStreams adds a producer's record stream to one of its topics, and streams to any
// evacuation or standby topics that temporarily replace it.
func (p *Scenario) addProducerStreams(producer, topic int, part float64) {
	config := &p.Spec.Producers[producer]
	periods := routePeriodsOf(p.Spec, producer, topic)
	others := make([]int, 0, len(periods))
	for _, l := range periods {
		others = append(others, l.DestinationTopicIndex)
	}
	if config.Standby != nil {
		others = append(others, config.Standby.Topic)
	}
	primary := len(p.Streams)
	for _, t := range append([]int{topic}, others...) {
		if slices.ContainsFunc(p.Streams[primary:], func(s recordstream.Stream) bool { return s.TopicIndex == t }) {
			continue
		}
		s := p.NewStream(producer, t, part, p.Clients[producer].RateCurve)
		s.SourceStreamIndex = primary
		s.ProducerClientIndex = p.clientIndexFor(producer, p.Spec.Topics[t].Cluster)
		s.IsRerouted = config.Standby != nil || len(periods) > 1 || t != topic
		if s.IsRerouted {
			for _, l := range periods {
				if l.DestinationTopicIndex == t {
					s.ActivePeriods = append(s.ActivePeriods, l.Span)
				}
			}
		}
		p.Streams = append(p.Streams, s)
	}
}

// clientIndexFor returns the index in p.Clients of the client with which a producer writes to a
// cluster, and adds the client if necessary. A producer has one client per cluster.
func (p *Scenario) clientIndexFor(producer, cluster int) int {
	primaryCluster := p.Spec.Topics[p.Spec.Producers[producer].Topic].Cluster
	if cluster == primaryCluster {
		return producer
	}
	for i := len(p.Spec.Producers); i < len(p.Clients); i++ {
		if w := &p.Clients[i]; w.ProducerIndex == producer && w.ClusterIndex == cluster {
			return i
		}
	}
	p.Clients = append(p.Clients, Client{
		Spec:          &p.Spec.Producers[producer],
		ProducerIndex: producer,
		ClusterIndex:  cluster,
		RateCurve:     p.Clients[producer].RateCurve,
	})
	return len(p.Clients) - 1
}
