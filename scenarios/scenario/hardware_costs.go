package scenario

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// WriteStallPeriod is the time between two write stalls of a broker. Linux starts writeback every 5 s
// (vm.dirty_writeback_centisecs), and ext4 commits its journal as often (mount option commit).
const WriteStallPeriod = 5 * time.Second

// MaxWriteStall is the longest write stall. It leaves a part of each period for writing.
const MaxWriteStall = 4 * time.Second

// InlineCPUPerMB returns the part of CPUPerMB that a request has to wait for: two copies and a
// checksum. It is CPUPerMBInline, but at least a quarter of CPUPerMB. The rest runs in the background,
// such as the kernel's protocol processing and writeback.
func (h *Hardware) InlineCPUPerMB() time.Duration {
	return time.Duration(float64(h.CPUPerMB) * h.InlineCPUShare())
}

// InlineCPUShare returns InlineCPUPerMB as a fraction of CPUPerMB.
func (h *Hardware) InlineCPUShare() float64 {
	return min(1, max(0.25, float64(h.CPUPerMBInline)/float64(max(1, h.CPUPerMB))))
}

// scaleCPUTimes divides the CPU times that settings do not list by the given gain in core speed.
func (h *Hardware) scaleCPUTimes(speedup float64, settings []Setting) {
	for _, x := range []struct {
		key   string
		value *time.Duration
	}{
		{"cpu_per_mb", &h.CPUPerMB},
		{"cpu_per_mb_inline", &h.CPUPerMBInline},
		{"cpu_per_request", &h.CPUPerRequest},
		{"cpu_per_partition", &h.CPUPerPartition},
	} {
		if !kafkaconfig.HasSetting(settings, x.key) {
			*x.value = scaleDurationCapped(*x.value, 1/speedup, maxHardwareLatency)
		}
	}
}

// TLSCPUPerMB returns the CPU time that TLS adds to each 10^6 bytes that a broker receives or sends, on
// cores of the given speed. Without sendfile, the broker copies the data into its heap, encrypts it
// and copies it out again (SslTransportLayer.transferFrom). Those three steps took 0.5 ms per MB with
// AES-256-GCM, 16 KiB records and OpenJDK 17 on an AMD EPYC core, whose speed is estimated at 2.
func TLSCPUPerMB(speed float64) time.Duration {
	return time.Duration(float64(time.Millisecond) / speed)
}

// UsesTLS reports whether any client or cluster of the scenario encrypts its traffic.
func (s *Spec) UsesTLS() bool {
	return slices.ContainsFunc(s.Clusters, func(c Cluster) bool { return c.Config.ReplicationTLS }) ||
		slices.ContainsFunc(s.Producers, func(p Producer) bool { return p.Config.TLS }) ||
		slices.ContainsFunc(s.Groups, func(g Group) bool { return g.Config.TLS })
}

// TLSShare returns the encrypted fraction of the bytes that a cluster's brokers receive and send, at
// the producers' mean rates. Replicated bytes count twice, because two brokers handle them.
func (s *Spec) TLSShare(cluster int) float64 {
	if !s.UsesTLS() {
		return 0
	}
	var all, encrypted float64
	add := func(topic int, bytes float64, isEncrypted bool) {
		if s.Topics[topic].Cluster != cluster {
			return
		}
		all += bytes
		if isEncrypted {
			encrypted += bytes
		}
	}
	bytesByTopic := make([]float64, len(s.Topics))
	for i := range s.Producers {
		p := &s.Producers[i]
		topics := p.TopicIndexes()
		bytes := max(1, p.Rate.MeanRate(0, s.Duration)) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio /
			float64(len(topics))
		for _, t := range topics {
			bytesByTopic[t] += bytes
			add(t, bytes, p.Config.TLS)
		}
	}
	for t := range s.Topics {
		bytesByTopic[t] = max(1, bytesByTopic[t]) // Topics that only groups write to decide if there are no others.
		add(t, float64(bytesByTopic[t]*float64(2*(s.Topics[t].ReplicationFactor-1))),
			s.Clusters[cluster].Config.ReplicationTLS)
	}
	for i := range s.Groups {
		for _, t := range s.Groups[i].Topics {
			add(t, bytesByTopic[t], s.Groups[i].Config.TLS)
		}
	}
	return encrypted / max(all, 1)
}

// FollowerSessions returns the number of fetch sessions between a cluster's brokers, and the mean
// number of partitions in each. It assumes evenly spread replicas.
func (s *Spec) FollowerSessions(cluster int) (sessions, partitionsPerSession float64) {
	c := &s.Clusters[cluster]
	followers := 0
	for t := range s.Topics {
		if topic := &s.Topics[t]; topic.Cluster == cluster {
			followers += topic.Partitions * (topic.ReplicationFactor - 1)
		}
	}
	sessions = float64(min(followers, len(c.Brokers)*(len(c.Brokers)-1)*c.Config.ReplicaFetchers))
	return sessions, float64(followers) / max(1, sessions)
}
