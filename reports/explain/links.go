package explain

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// largeSocketBuffer is the size that fixes suggest. It carries 13 MB/s per connection at a
// round-trip time of 80 ms.
const largeSocketBuffer = int64(unit.MiB)

// blameLinkThroughput attributes lag to a group whose connections across a link carry less than its
// topics receive.
func (p *lagPeak) blameLinkThroughput() *Explanation {
	spec, g := p.runDiagnoser.spec, p.group
	rtt := spec.RoundTripTime(g.Location, g.Cluster)
	if rtt == 0 {
		return nil
	}
	offered := 0.0
	for _, i := range spec.ProducersReaching(g) {
		offered += meanByteRate(spec, &spec.Producers[i])
	}
	limit, connections := spec.FetchThroughputAcrossLink(g)
	if offered <= limit {
		return nil
	}
	return &Explanation{FailureMode: failureModeLink, RootCause: fmt.Sprintf(
		"%s can fetch only %s/s of %s/s across the link, because a connection carries %s per round trip of %s, and the group has only %s to the brokers",
		g.Name, formatBytes(int64(limit)), formatBytes(int64(offered)), formatBytes(int64(limit*rtt.Seconds()/float64(connections)+0.5)), format.Duration(rtt), format.Count(connections, "connection"))}
}

const failureModeLink = "link"

func meanByteRate(spec *scenario.Spec, p *scenario.Producer) float64 {
	return p.Rate.MeanRate(0, spec.Duration) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio
}

// blameRemotePublishing attributes failed writes to a producer that publishes across a link, if the
// link is cut or its connections are too slow. It returns nil otherwise.
func (rd *runDiagnoser) blameRemotePublishing(metric string) *Explanation {
	spec, p := rd.spec, rd.producerWithLargestMetric(metric)
	if p == nil || !spec.PublishesRemotely(p) {
		return nil
	}
	topic := &spec.Topics[p.Topic]
	explanation := &Explanation{Title: rd.titleForMetric(metric), FailureMode: failureModeLink}
	each, leaders, setting := spec.ProducerThroughputPerLeader(p, p.Location, topic)
	if limit, offered := each*float64(leaders*p.Instances), meanByteRate(spec, p); offered > limit {
		explanation.RootCause = fmt.Sprintf("producer %s can send only %s/s of %s/s across the link, because %s limit the data in flight during a round trip of %s",
			p.Name, formatBytes(int64(limit)), formatBytes(int64(offered)), setting, format.Duration(spec.RoundTripTime(p.Location, topic.Cluster)))
		return explanation
	}
	if linkOutageOf(spec, p) == nil {
		return nil
	}
	explanation.RootCause = "producer " + p.Name + " publishes remotely, so its records could wait only in its memory while the link was down. With local publishing, they would wait in the log"
	return explanation
}

// linkOutageOf returns the first fault that cuts a producer's region off from its topic, or nil.
func linkOutageOf(spec *scenario.Spec, p *scenario.Producer) *scenario.Fault {
	has := func(side []scenario.Target, cluster int) bool {
		return slices.ContainsFunc(side, func(t scenario.Target) bool { return t.Kind == scenario.TargetCluster && t.Cluster == cluster })
	}
	from, to := p.Location.Cluster, spec.Topics[p.Topic].Cluster
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Kind == scenario.NetworkPartition && (has(f.Between[0], from) && has(f.Between[1], to) || has(f.Between[0], to) && has(f.Between[1], from)) {
			return f
		}
	}
	return nil
}

// suggestLargerFetchBuffers suggests larger socket buffers for a group that reads across a link.
func suggestLargerFetchBuffers(fc *fixContext) []Fix {
	g := fc.group
	if g == nil || fc.spec.RoundTripTime(g.Location, g.Cluster) == 0 || int64(min(g.Location.Buffers.Receive, fc.cluster.SocketBuffers.Send)) >= largeSocketBuffer {
		return nil
	}
	overrides := fc.clusterOverrides("config.socket.send.buffer.bytes", max(largeSocketBuffer, int64(fc.cluster.SocketBuffers.Send)))
	if int64(g.Location.Buffers.Receive) < largeSocketBuffer {
		overrides = append(overrides, consumerConfigOverride(g, "receive.buffer.bytes", largeSocketBuffer))
	}
	return []Fix{{
		Description: fmt.Sprintf("use socket buffers of 1 MiB for %s and the brokers that it reads from", g.Name), Overrides: overrides,
		TradeOff: "more memory per connection; the kernel must allow it (net.core.rmem_max and wmem_max)",
	}}
}

// suggestRemoteProducerChanges suggests that remote producers keep their records for the length of a
// link outage, or send more per round trip.
func suggestRemoteProducerChanges(fc *fixContext) (fixes []Fix) {
	for i := range fc.spec.Producers {
		p := &fc.spec.Producers[i]
		if !fc.spec.PublishesRemotely(p) || p.Client != scenario.Java {
			continue
		}
		if f := linkOutageOf(fc.spec, p); f != nil && f.Duration < maxKafkaTimeout/2 {
			timeout := roundUpTimeout(f.Duration + 2*(p.Config.RequestTimeout+p.Config.ConnectTimeoutMax)) // Allow for reconnecting.
			const headroom = 1.5                                                                           // Batches are not completely full, and the rate varies.
			memory := max(p.Config.BufferMemory, int64(headroom*meanByteRate(fc.spec, p)*timeout.Seconds()/float64(p.Instances))>>20<<20)
			fixes = append(fixes, Fix{
				Description: fmt.Sprintf("let producer %s buffer its records for the whole outage", p.Name),
				TradeOff:    formatBytes(memory) + " of memory per instance, and a crash or a longer outage still loses the records",
				Overrides:   []scenario.Override{deliveryTimeoutOverride(p, max(timeout, p.Config.DeliveryTimeout)), producerConfigOverride(p, "buffer.memory", memory)},
			})
		}
		fixes = append(fixes, Fix{
			Description: fmt.Sprintf("use socket buffers of 1 MiB and batches of 256 KiB for producer %s", p.Name),
			TradeOff:    "more memory per connection; the kernel must allow it (net.core.rmem_max and wmem_max)",
			Overrides: []scenario.Override{
				producerConfigOverride(p, "send.buffer.bytes", largeSocketBuffer), producerConfigOverride(p, "batch.size", largeSocketBuffer/4),
				clusterOverride(&fc.spec.Clusters[fc.spec.Topics[p.Topic].Cluster], "config.socket.receive.buffer.bytes", largeSocketBuffer),
			},
		})
	}
	return fixes
}
