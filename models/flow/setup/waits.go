package setup

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// WriterOf returns the origin of the records of a stream.
func (run *Run) WriterOf(s *recordstream.Stream) wait.Origin {
	o := run.OriginOf(s.ProducerIndex, s.TopicIndex)
	if s.ForwardingGroupIndex != NoIndex {
		o.Producer = ""
		o.Group = run.Spec.Groups[s.ForwardingGroupIndex].Name
	}
	return o
}

// OriginOf returns the origin of the records that a producer sends to a topic.
func (run *Run) OriginOf(producer, topic int) wait.Origin {
	t := &run.Spec.Topics[topic]
	o := wait.Origin{Topic: t.Name, Producer: run.Spec.Producers[producer].Name}
	if len(run.Spec.Clusters) > 1 {
		o.Cluster = run.Spec.Clusters[t.Cluster].Name
	}
	return o
}

// BrokerNumber returns the ID that a broker has within its cluster, as in wait.Path.
func (run *Run) BrokerNumber(b kafka.BrokerID) int {
	return int(b) - run.Cluster.BrokerIDOffset(run.Cluster.ClusterOf(b))
}

// LinkLimitEvent returns what limits a connection across a link to the given bytes per second: its TCP window, or
// else the requests that the client has in flight per round trip.
func (run *Run) LinkLimitEvent(
	from *scenario.Location,
	cluster int,
	bytesPerSecond float64,
	window unit.Bytes,
) wait.Event {
	if math.Round(bytesPerSecond*run.Spec.RoundTripTime(from, cluster).Seconds()) >= float64(window) {
		return wait.SocketBuffer
	}
	return wait.RoundTrip
}

// ProducersOf returns the indexes of the producers whose records a produce latency with the given labels includes.
func (run *Run) ProducersOf(metric string) (producers []int) {
	_, labels := result.SplitMetricName(metric)
	topic := slices.Index(tally.TopicLabels(run.Spec), labels)
	for i := range run.Spec.Producers {
		p := &run.Spec.Producers[i]
		if labels == "" || labels == metricname.OfProducer(p.Name) || slices.Contains(p.TopicIndexes(), topic) {
			producers = append(producers, i)
		}
	}
	return producers
}
