package scenario

import (
	"cmp"
	"math"
	"math/bits"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// autotunedWindow is the data in flight with autotuned buffers. Linux grows a send buffer to 4 MiB
// (net.ipv4.tcp_wmem) and a receive buffer to 6 MiB (net.ipv4.tcp_rmem), of which about half holds
// data (tcp(7)).
const autotunedWindow = 3 * unit.MiB

// maxRegionalRTT is the longest round trip within a region. The most distant zones of an AWS region were
// 3.4 ms apart (xkyle.com, "Measuring AWS Region and AZ Latency").
const maxRegionalRTT = 4 * time.Millisecond

// TCPWindows converts the socket buffers of a cluster and its clients to the most bytes that a connection
// has in flight. Linux doubles a configured size and reserves part of the result for its own overhead
// (socket(7)). Clients are assumed to run the same kernel as the first broker.
type TCPWindows struct {
	broker *kafkaconfig.BrokerConfig
	ratio  float64
}

// Windows returns the windows of the cluster's connections without faults.
func (c *Cluster) Windows() TCPWindows { return c.DelayedWindows(0) }

// DelayedWindows returns the windows of connections that a fault delays in each direction.
func (c *Cluster) DelayedWindows(delay time.Duration) TCPWindows {
	h := c.Brokers[0].Hardware
	if max(h.RTTSameRack.Median, h.RTTCrossRack.Median)+2*delay > maxRegionalRTT {
		return c.DistantWindows()
	}
	return TCPWindows{&c.Config, cmp.Or(h.TCPWindowRatio, h.TCPWindowRatioInRegion, 1)}
}

// DistantWindows returns the windows of connections that leave a region.
func (c *Cluster) DistantWindows() TCPWindows {
	return TCPWindows{&c.Config, cmp.Or(c.Brokers[0].Hardware.TCPWindowRatio, 1)}
}

// Send returns the window of a send buffer.
func (w TCPWindows) Send(b kafkaconfig.SocketBuffer) unit.Bytes {
	if b <= 0 {
		return autotunedWindow
	}
	return unit.Bytes(w.ratio * float64(b))
}

// Receive returns the window of a receive buffer. A receiver advertises its window in 16 bits, with a
// scale that is fixed when the connection opens (RFC 7323, section 2). Linux picks the smallest scale
// that covers the configured size, so the window cannot grow beyond the next power of two.
func (w TCPWindows) Receive(b kafkaconfig.SocketBuffer) unit.Bytes {
	if b <= 0 {
		return autotunedWindow
	}
	return min(w.Send(b), unit.Bytes(math.MaxUint16)<<bits.Len64(uint64(b)>>16))
}

// Replication returns the window from a leader to a follower.
func (w TCPWindows) Replication() unit.Bytes {
	return min(w.Send(w.broker.SendBuffer), w.Receive(w.broker.ReplicaReceiveBuffer))
}

// Fetch returns the window from a broker to a consumer.
func (w TCPWindows) Fetch(consumer *ConsumerConfig) unit.Bytes {
	return min(w.Send(w.broker.SendBuffer), w.Receive(consumer.ReceiveBuffer))
}

// Produce returns the window from a producer to a broker.
func (w TCPWindows) Produce(producer *ProducerConfig) unit.Bytes {
	return min(w.Send(producer.SendBuffer), w.Receive(w.broker.ReceiveBuffer))
}

// ReplicationBuffers names the socket buffers that limit the window from a leader to a follower.
func (w TCPWindows) ReplicationBuffers() []string {
	return w.limitingBuffers(
		namedBuffer{"replica.socket.receive.buffer.bytes", w.broker.ReplicaReceiveBuffer},
		namedBuffer{"socket.send.buffer.bytes", w.broker.SendBuffer})
}

// FetchBuffers names the socket buffers that limit the window from a broker to a consumer.
func (w TCPWindows) FetchBuffers(g *Group) []string {
	return w.limitingBuffers(
		namedBuffer{g.Vocabulary().Name("receive.buffer.bytes"), g.Config.ReceiveBuffer},
		namedBuffer{"socket.send.buffer.bytes", w.broker.SendBuffer})
}

// ProduceBuffers names the socket buffers that limit the window from a producer to a broker.
func (w TCPWindows) ProduceBuffers(p *Producer) []string {
	return w.limitingBuffers(
		namedBuffer{p.Vocabulary().Name("send.buffer.bytes"), p.Config.SendBuffer},
		namedBuffer{"socket.receive.buffer.bytes", w.broker.ReceiveBuffer})
}

// A namedBuffer is the setting for the socket buffer at one end of a connection.
type namedBuffer struct {
	name string
	size kafkaconfig.SocketBuffer
}

// limitingBuffers names the smaller buffer of a connection. It adds the other one if that is of a similar size, because
// raising only one of them then gains little.
func (w TCPWindows) limitingBuffers(a, b namedBuffer) []string {
	const maxSimilarRatio = 4
	switch {
	case w.Send(a.size) > maxSimilarRatio*w.Send(b.size):
		return []string{b.name}
	case w.Send(b.size) > maxSimilarRatio*w.Send(a.size):
		return []string{a.name}
	}
	return []string{a.name, b.name}
}

// A ConnectionLoad estimates the traffic on one connection of a producer, of a consumer group, or of a
// cluster's busiest replica fetcher if both are nil.
type ConnectionLoad struct {
	Cluster        int
	Producer       *Producer
	Group          *Group
	BytesPerSecond float64 // at the peak of the load, without bursts
	Window         unit.Bytes
	RTT            time.Duration // median without faults; between racks if there are several
}

// SaturatedConnectionUtilization is the utilization from which a connection is likely to be the
// bottleneck. It is below 1, because a connection is idle while a request is handled.
const SaturatedConnectionUtilization = 0.7

// IsReplication reports whether the connection is that of a replica fetcher.
func (l *ConnectionLoad) IsReplication() bool { return l.Producer == nil && l.Group == nil }

// Limit returns the most bytes per second that the connection carries: one window per round trip
// (RFC 7323, section 1.1).
func (l *ConnectionLoad) Limit() float64 {
	return float64(l.Window) / max(l.RTT, time.Microsecond).Seconds()
}

// Utilization returns the load as a fraction of Limit.
func (l *ConnectionLoad) Utilization() float64 { return l.BytesPerSecond / l.Limit() }

// IsSlow reports whether a long round trip or a small buffer makes the connection slower than default
// buffers are between the zones of a region, which are up to maxRegionalRTT apart.
func (l *ConnectionLoad) IsSlow() bool {
	const slowestBetweenZones = 30e6 // bytes/s
	return l.Limit() < slowestBetweenZones
}

// ConnectionLoads returns the load of each kind of connection, except for those across links. It
// assumes that records are spread evenly.
func (s *Spec) ConnectionLoads() (loads []ConnectionLoad) {
	peaks := make([]float64, len(s.Topics)) // bytes/s
	for i := range s.Producers {
		p := &s.Producers[i]
		partitions := 0
		bytes := s.peakSendRate(p) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio
		for _, t := range p.TopicIndexes() {
			partitions += s.Topics[t].Partitions
			for _, reached := range s.TopicsReachedFrom(t) {
				peaks[reached] += bytes / float64(len(p.TopicIndexes()))
			}
		}
		cluster := s.Topics[p.Topic].Cluster
		if !s.PublishesRemotely(p) {
			c := &s.Clusters[cluster]
			connections := max(1, p.Instances*min(partitions, len(c.InitialBrokers())))
			loads = append(loads, ConnectionLoad{
				cluster, p, nil, bytes / float64(connections), c.Windows().Produce(&p.Config), c.MedianRTT(),
			})
		}
	}
	for i := range s.Clusters {
		loads = append(loads, s.busiestFetcher(i, peaks))
	}
	for i := range s.Groups {
		if g := &s.Groups[i]; s.RoundTripTime(g.Location, g.Cluster) == 0 {
			loads = append(loads, s.fetchLoad(g, peaks))
		}
	}
	return loads
}

// peakSendRate returns a producer's highest records/s without bursts. An instance that waits for each
// acknowledgement sends at most one record per linger.ms and round trip.
func (s *Spec) peakSendRate(p *Producer) float64 {
	if p.Arrivals != SendAfterAck {
		return p.Rate.PeakWithoutBursts()
	}
	cluster := s.Topics[p.Topic].Cluster
	rtt := max(time.Microsecond, s.Clusters[cluster].MedianRTT(), s.RoundTripTime(p.Location, cluster))
	linger := p.Config.Linger
	if p.RecordSize.Mean >= p.Config.BatchSize { // A full batch is sent at once.
		linger = 0
	}
	return min(p.Rate.PeakWithoutBursts(), float64(p.Instances)/(rtt+linger).Seconds())
}

// ReplicationLoad returns the entry of ConnectionLoads for the replica fetchers of a cluster.
func (s *Spec) ReplicationLoad(cluster int) ConnectionLoad {
	loads := s.ConnectionLoads()
	return loads[slices.IndexFunc(loads, func(l ConnectionLoad) bool {
		return l.IsReplication() && l.Cluster == cluster
	})]
}

// IsStretched reports whether the cluster's racks are further apart than the zones of a region.
func (c *Cluster) IsStretched() bool { return c.MedianRTT() > maxRegionalRTT }

// MedianRTT returns the round trip between the racks of a cluster, or within its only rack.
func (c *Cluster) MedianRTT() time.Duration {
	if slices.ContainsFunc(c.Brokers, func(b Broker) bool { return b.Rack != c.Brokers[0].Rack }) {
		return c.Brokers[0].Hardware.RTTCrossRack.Median
	}
	return c.Brokers[0].Hardware.RTTSameRack.Median
}

// ReplicaFetcherCount returns the most connections on which the cluster replicates. Each broker has
// num.replica.fetchers of them to each broker that can lead its partitions.
func (c *Cluster) ReplicaFetcherCount() int {
	brokers := len(c.InitialBrokers())
	sources := brokers - 1
	if racks := len(c.Racks()); racks > 2 { // The replicas of a partition are usually all in different racks.
		sources = brokers - brokers/racks
	}
	return max(1, brokers*sources*c.Config.ReplicaFetchers)
}

// busiestFetcher estimates the load of the busiest replica fetcher. With acks=all, that fetcher delays
// all writes to its leader, because a broker answers the requests of a connection in order.
//
// Kafka reshuffles the brokers as it places replicas, and hashes partitions to fetchers. The number of a
// leader's partitions on one fetcher is therefore about binomial.
func (s *Spec) busiestFetcher(cluster int, peaks []float64) ConnectionLoad {
	c := &s.Clusters[cluster]
	brokers := float64(len(c.InitialBrokers()))
	fetchers := float64(c.ReplicaFetcherCount())
	var mean, variance, perLeader, busiestPartition float64
	for i := range s.Topics {
		if t := &s.Topics[i]; t.Cluster == cluster && t.ReplicationFactor > 1 {
			led := peaks[i] / brokers
			partition := peaks[i] / float64(t.Partitions)
			chance := min(1, float64(t.ReplicationFactor-1)*brokers/fetchers)
			mean += float64(led * chance)
			variance += float64(led * partition * chance * (1 - chance))
			perLeader += led
			busiestPartition = max(busiestPartition, partition)
		}
	}
	// This is Blom's (1958) approximation of the expected maximum of standard normal variables.
	deviations := math.Sqrt2 * math.Erfinv((fetchers-1)/(fetchers+0.25))
	busiest := max(busiestPartition, min(perLeader, mean+float64(deviations*math.Sqrt(variance))))
	return ConnectionLoad{
		Cluster: cluster, BytesPerSecond: busiest, Window: c.Windows().Replication(), RTT: c.MedianRTT(),
	}
}

// fetchLoad returns the load of a connection between a broker and a member of a group at its largest size.
func (s *Spec) fetchLoad(g *Group, peaks []float64) ConnectionLoad {
	c := &s.Clusters[g.Cluster]
	total := 0.0
	l := ConnectionLoad{Cluster: g.Cluster, Group: g, Window: c.Windows().Fetch(&g.Config), RTT: c.MedianRTT()}
	brokers := len(c.InitialBrokers())
	isLocal := s.FetchesFromFollowers(g)
	for _, t := range g.Topics {
		connections := max(s.Topics[t].Partitions, g.ActiveMembers(g.MaxMembers(), s.Topics[t].Partitions))
		total += peaks[t]
		l.BytesPerSecond = max(l.BytesPerSecond, peaks[t]/float64(connections))
		isLocal = isLocal && s.Topics[t].ReplicationFactor >= len(c.Racks())
	}
	if isLocal {
		l.RTT = c.Brokers[0].Hardware.RTTSameRack.Median
		brokers = brokers / len(c.Racks())
	}
	l.BytesPerSecond = max(l.BytesPerSecond, total/float64(max(1, g.MaxMembers()*brokers)))
	return l
}

// Owner names the clients that use the connection, such as "producer orders".
func (l *ConnectionLoad) Owner() string {
	switch {
	case l.Producer != nil:
		return "producer " + l.Producer.Name
	case l.Group != nil:
		return "group " + l.Group.Name
	}
	return "the replica fetchers"
}

// AutotuningOverrides returns the overrides that leave the buffers at both ends of a connection to the
// operating system, where that makes them larger.
func (s *Spec) AutotuningOverrides(l *ConnectionLoad) (overrides []Override) {
	c := &s.Clusters[l.Cluster]
	add := func(owner string, client Client, name string, size kafkaconfig.SocketBuffer) {
		o := Override{Path: owner + ".config." + client.SettingName(kafkaconfig.ConsumerScope, name), Value: "-1"}
		if client == Librdkafka {
			o.Value = "0"
		}
		if c.Windows().Send(size) < autotunedWindow {
			overrides = append(overrides, o)
		}
	}
	switch {
	case l.Producer != nil:
		add(c.OverridePath(), Java, "socket.receive.buffer.bytes", c.Config.ReceiveBuffer)
		add("producers."+l.Producer.Name, l.Producer.Client, "send.buffer.bytes", l.Producer.Config.SendBuffer)
	case l.Group != nil:
		add(c.OverridePath(), Java, "socket.send.buffer.bytes", c.Config.SendBuffer)
		add("consumers."+l.Group.Name, l.Group.Client, "receive.buffer.bytes", l.Group.Config.ReceiveBuffer)
	default:
		add(c.OverridePath(), Java, "socket.send.buffer.bytes", c.Config.SendBuffer)
		add(c.OverridePath(), Java, "replica.socket.receive.buffer.bytes", c.Config.ReplicaReceiveBuffer)
	}
	return overrides
}

// DescribeAutotuning lists the settings of AutotuningOverrides as NAME=VALUE.
func (s *Spec) DescribeAutotuning(l *ConnectionLoad) string {
	return DescribeSettings(s.AutotuningOverrides(l))
}

// DescribeSettings lists overrides of Kafka settings as NAME=VALUE.
func DescribeSettings(overrides []Override) string {
	settings := lists.Map(overrides, func(o Override) string { return Guess{Path: o.Path}.Key() + "=" + o.Value })
	return format.List(slices.Compact(settings))
}

// clientsInPhaseFor is how long clients count as started together. Runs on real Kafka inject their faults earlier.
const clientsInPhaseFor = 10 * time.Minute

// HasRandomMetadataAges reports whether each client refreshes its metadata at its own random phase, as in production,
// instead of at multiples of metadata.max.age.ms. The phase decides how long a client stays with a cut-off leader, so it
// is drawn only if a network partition can begin late in the run.
func (s *Spec) HasRandomMetadataAges() bool {
	isLatePartition := func(f Fault) bool {
		return f.CutsConnections() && (f.Process != nil || f.At >= clientsInPhaseFor)
	}
	return slices.ContainsFunc(s.Faults, isLatePartition) ||
		slices.ContainsFunc(s.Clusters, func(c Cluster) bool { return c.RandomMetadataAges })
}

// CutsConnections reports whether a fault lets no packets through between two sets of nodes.
func (f *Fault) CutsConnections() bool {
	return f.Kind == NetworkPartition || (f.Kind == NetworkLoss && f.Loss >= 1)
}
