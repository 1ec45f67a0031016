package explain

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// MetricProduceLatency is explained only if an objective on it fails in a scenario without faults.
const MetricProduceLatency = metricname.ProduceLatency

// failedLatencyObjective returns the first objective whose limit the produce latency exceeds, or nil.
func failedLatencyObjective(set *result.Set) *result.ObjectiveResult {
	for i := range set.Objectives {
		o := &set.Objectives[i]
		if name, _ := result.SplitMetricName(o.Metric); name == MetricProduceLatency && o.IsMissed() && o.Observed >= o.Limit {
			return o
		}
	}
	return nil
}

// A latencyPart is an estimate of the time that one cause adds to the produce latency.
type latencyPart struct {
	seconds float64
	why     string
}

// explainProduceLatency names the cause of at least half of the latency that fails an objective, or
// returns nil. Like the objective, it does not depend on the selected run.
func (rd *runDiagnoser) explainProduceLatency() *Explanation {
	o := failedLatencyObjective(rd.results)
	if o == nil || len(rd.spec.Faults) > 0 {
		return nil
	}
	first := &runDiagnoser{results: rd.results, spec: rd.spec}
	why := cmp.Or(first.describeBrokerOverload(), first.describeSlowProducer(o), first.describeSaturatedBrokerResource())
	if why == "" {
		return nil
	}
	return &Explanation{Title: "The produce latency exceeds its objective.", FailureMode: "produce latency", RootCause: why}
}

// describeSlowProducer returns the main cause of latency for the largest producer that misses an objective, or "".
func (rd *runDiagnoser) describeSlowProducer(o *result.ObjectiveResult) string {
	q := rd.quantileOf(o)
	name, isForProducer := result.LabelValue(o.Metric, "producer")
	topic, isForTopic := result.LabelValue(o.Metric, "topic")
	p := largestBy(rd.spec.Producers, func(p *scenario.Producer) float64 {
		if isForProducer && p.Name != name || isForTopic && rd.spec.Topics[p.Topic].Name != topic || rd.latencyQuantile(p, q) < o.Limit {
			return 0
		}
		return rd.metricValue(metricname.RecordsGenerated + metricname.OfProducer(p.Name))
	})
	if p == nil {
		return ""
	}
	if rd.metricValue(metricname.ThrottledTime+metricname.OfProducer(p.Name)) > (1-q)*rd.spec.Duration.Seconds() {
		return describeThrottling("producer "+p.Name, &p.Config.Quota)
	}
	latency, parts := rd.latencyQuantile(p, q), []latencyPart{estimateLingerTime(rd.spec, p)}
	if p.Config.Acks != scenario.AcksNone {
		parts = append(parts, estimateRoundTripTime(rd.spec, p))
		parts = append(parts, estimateWriteStallTime(rd.spec, p, latency-max(rd.latencyQuantile(p, 0.5), parts[0].seconds+parts[1].seconds)))
	}
	if largest := largestBy(parts, func(x *latencyPart) float64 { return x.seconds }); largest != nil && 2*largest.seconds >= latency {
		return largest.why
	}
	return ""
}

// quantileOf returns the quantile that an objective limits. The median stands in for the mean.
func (rd *runDiagnoser) quantileOf(o *result.ObjectiveResult) float64 {
	switch i := slices.IndexFunc(rd.spec.Objectives, func(x scenario.Objective) bool { return x.Expression == o.Expression }); {
	case i >= 0 && rd.spec.Objectives[i].Aggregate == scenario.AggregateQuantile:
		return rd.spec.Objectives[i].Quantile
	case i >= 0 && rd.spec.Objectives[i].Aggregate == scenario.AggregateMax:
		return 1
	}
	return 0.5
}

// latencyQuantile returns a quantile of a producer's latency over all runs, in seconds.
func (rd *runDiagnoser) latencyQuantile(p *scenario.Producer, q float64) float64 {
	m, found := rd.results.Metric(MetricProduceLatency + metricname.OfProducer(p.Name))
	if !found {
		return 0
	}
	return rd.results.EstimateQuantile(m, q).Value
}

// estimateLingerTime returns the time until a batch is full or linger.ms expires, at the mean load.
func estimateLingerTime(spec *scenario.Spec, p *scenario.Producer) latencyPart {
	openBatches := p.Instances
	if p.Keys.Count > 0 {
		openBatches *= spec.Topics[p.Topic].Partitions
	}
	bytesPerSecond := max(1, p.Rate.MeanRate(0, spec.Duration)*float64(p.RecordSize.Mean)*p.Config.CompressionRatio)
	return latencyPart{
		min(p.Config.Linger.Seconds(), float64(openBatches)*float64(p.Config.BatchSize)/bytesPerSecond),
		fmt.Sprintf("producer %s waits up to %s to fill each batch (%s)", p.Name, format.RoundedDuration(p.Config.Linger), producerSettingName(p, "linger.ms")),
	}
}

// estimateRoundTripTime returns the time that a request spends on the network. With acks=all, the leader
// holds it for up to two follower fetches: the one in progress, and the one that returns its records.
// Meanwhile, the leader reads no other request from that connection (SocketServer.scala mutes the channel).
func estimateRoundTripTime(spec *scenario.Spec, p *scenario.Producer) latencyPart {
	topic := &spec.Topics[p.Topic]
	cluster := &spec.Clusters[topic.Cluster]
	rtt := cluster.MedianRTT()
	if p.Config.Acks != scenario.AcksAll || topic.ReplicationFactor == 1 {
		return latencyPart{rtt.Seconds(), fmt.Sprintf("a round trip from producer %s to a broker takes %s", p.Name, format.RoundedDuration(rtt))}
	}
	why := fmt.Sprintf("with acks=all, a request of producer %s takes up to 3 round trips of %s", p.Name, format.RoundedDuration(rtt))
	held, connections := 2*rtt, p.Instances
	if p.Keys.Count > 0 {
		connections *= min(topic.Partitions, len(cluster.Brokers))
	}
	requestInterval := max(estimateLingerTime(spec, p).seconds, float64(connections)/p.Rate.PeakWithoutBursts())
	if n := p.Config.MaxInFlight; n > 1 && p.Arrivals != scenario.SendAfterAck && requestInterval < held.Seconds() {
		const maxIdempotentRequests = 5 // librdkafka's default limit of a million requests would explain any latency
		held *= time.Duration(min(n, maxIdempotentRequests))
		why += fmt.Sprintf(". Requests also queue, because a broker handles one per connection at a time and the producer sends up to %s (%s)",
			format.Int(int64(n)), producerSettingName(p, "max.in.flight.requests.per.connection"))
	}
	return latencyPart{(rtt + held).Seconds(), why}
}

// estimateWriteStallTime attributes the unexplained seconds of a tail latency to write stalls, as far as they are long enough.
func estimateWriteStallTime(spec *scenario.Spec, p *scenario.Producer, unexplained float64) latencyPart {
	stall := spec.Clusters[spec.Topics[p.Topic].Cluster].Brokers[0].Hardware.WriteStall
	return latencyPart{
		min(unexplained, max(stall.Median, stall.P99).Seconds()),
		fmt.Sprintf("each broker's appends stall every %s, for a median of %s (write_stall in the hardware profile)", format.RoundedDuration(scenario.WriteStallPeriod), format.RoundedDuration(stall.Median)),
	}
}
