package brokerload

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// GroupFetchCores returns the cores that the fetch requests of a group use in a cluster with idle CPUs, given the
// number of its partitions and their produce requests per second.
func GroupFetchCores(c *scenario.Cluster, g *scenario.Group, partitions int, wakeups float64) float64 {
	sessions := float64(max(1, min(partitions, g.Members*len(c.Brokers))))
	return fetchSessions{sessions, float64(partitions) / sessions, 1, g.Config.FetchMaxWait}.cores(c, wakeups)
}

// FollowerFetchCores is like GroupFetchCores for all followers of a cluster.
func FollowerFetchCores(spec *scenario.Spec, cluster int, wakeups float64) float64 {
	c := &spec.Clusters[cluster]
	sessions, partitions := spec.FollowerSessions(cluster)
	return fetchSessions{sessions, partitions, 2, c.Config.ReplicaFetchWaitMax}.cores(c, wakeups)
}

// fetchSessions describes the fetch sessions of one consumer group, or of all followers of a cluster.
type fetchSessions struct {
	count, partitionsEach float64
	brokersPerFetch       float64 // 2 for followers, whose end of the connection is also a broker
	maxWait               time.Duration
}

// cores returns the cores that the sessions use in the whole cluster if new records reach one of them
// wakeups times per second. A session has one fetch in flight. With Poisson arrivals at rate λ, a fetch
// that takes time t finds no records with probability exp(−λt), and then waits 1/λ.
func (f fetchSessions) cores(c *scenario.Cluster, wakeups float64) float64 {
	h := c.Brokers[0].Hardware
	cpu := float64(f.brokersPerFetch*h.CPUPerRequest.Seconds()) + float64(f.partitionsEach*h.CPUPerPartition.Seconds())
	if f.count == 0 || cpu == 0 {
		return 0
	}
	rtt := h.RTTSameRack
	if c.Brokers[0].Rack != c.Brokers[len(c.Brokers)/2].Rack || c.Brokers[0].Rack != c.Brokers[len(c.Brokers)-1].Rack {
		rtt = h.RTTCrossRack
	}
	busy := cpu + rtt.Median.Seconds()
	rate := wakeups / f.count
	return f.count * cpu / (busy + min(f.maxWait.Seconds(), math.Exp(-rate*busy)/rate))
}

// WithRequestCPU adds the utilization that small requests would cause on idle cores to that by bytes and full
// requests. It cannot overload the CPU, because requests get larger and fewer as it gets busier. The
// hyperbolic tangent interpolates between their full cost and the spare capacity.
func WithRequestCPU(utilization, requests float64) float64 {
	spare := 1 - utilization
	if spare <= 0 || requests <= 0 {
		return utilization
	}
	return utilization + float64(spare*math.Tanh(requests/spare))
}
