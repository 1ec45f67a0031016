package load

import (
	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Usage adds up how much of one resource each source of traffic uses. All amounts must have the same unit.
type Usage struct {
	spec  *scenario.Spec
	users []wait.User // the producers, the groups, and then the brokers' own work; Share holds the amount
}

// NewUsage returns a usage without any traffic.
func (st *Stage) NewUsage() Usage {
	u := Usage{spec: st.Spec}
	for i := range st.Spec.Producers {
		u.users = append(u.users, wait.User{Kind: wait.ProducerTraffic, Name: st.Spec.Producers[i].Name})
	}
	for i := range st.Spec.Groups {
		u.users = append(u.users, wait.User{Kind: wait.GroupTraffic, Name: st.Spec.Groups[i].Name})
	}
	u.users = append(u.users, wait.User{Kind: wait.CatchUpTraffic}, wait.User{Kind: wait.CleanerTraffic},
		wait.User{Kind: wait.UploadTraffic})
	return u
}

// AddWriter adds an amount for the producer or the forwarding group that writes a stream.
func (u *Usage) AddWriter(s *recordstream.Stream, amount float64) {
	if s.ForwardingGroupIndex == setup.NoIndex {
		u.users[s.ProducerIndex].Share += amount
	} else {
		u.AddGroup(s.ForwardingGroupIndex, amount)
	}
}

// AddGroup adds an amount for the group with the given index.
func (u *Usage) AddGroup(group int, amount float64) {
	u.users[len(u.spec.Producers)+group].Share += amount
}

// AddOwnWork adds an amount for a kind of traffic that belongs to no client. It ignores the empty kind.
func (u *Usage) AddOwnWork(kind wait.UserKind, amount float64) {
	for i := len(u.spec.Producers) + len(u.spec.Groups); i < len(u.users); i++ {
		if u.users[i].Kind == kind {
			u.users[i].Share += amount
		}
	}
}

// Users returns the users with their shares, the largest first.
func (u *Usage) Users(resource wait.Reason) []wait.User { return wait.RankUsers(resource, u.users) }

// AddBrokerWork adds the bytes that pass through a resource of a cluster during a period, except for the reads of
// consumers: writes with their replication, catch-up, uploads that have fallen behind, and log cleaners.
func (st *Stage) AddBrokerWork(u *Usage, resource wait.Reason, cluster int, period timespan.Span) {
	brokers := st.Cluster.BrokersOf(cluster)
	h := st.Cluster.Broker(brokers[0]).Hardware
	for i := range st.Streams {
		s := &st.Streams[i]
		if t := &st.Spec.Topics[s.TopicIndex]; t.Cluster == cluster {
			bytes := s.RecordsBetween(period.From, period.To) * float64(s.MeanRecordBytes)
			replicas := float64(t.ReplicationFactor)
			written := brokerload.Traffic{
				NetworkIn: bytes * replicas, NetworkOut: bytes * (replicas - 1), DiskWrite: bytes * replicas,
			}
			u.AddWriter(s, bytesThrough(&written, resource, h))
		}
	}
	for i := range st.extraLoads {
		l := &st.extraLoads[i]
		seconds := min(period.To, l.To).Sub(max(period.From, l.From)).Seconds()
		for k := 0; seconds > 0 && k < len(l.Brokers); k++ {
			if st.Cluster.ClusterOf(l.Brokers[k]) == cluster {
				u.AddOwnWork(l.User, max(0, seconds*bytesThrough(l.TrafficOf(k), resource, h)))
			}
		}
	}
	for k := 0; st.KeysByTopic != nil && k < len(brokers); k++ {
		cleaner := st.CleanerTraffic(st.Cluster.PartitionsOn(brokers[k]))
		u.AddOwnWork(wait.CleanerTraffic, float64(period.Length().Seconds()*bytesThrough(&cleaner, resource, h)))
	}
}

// bytesThrough returns how much of the traffic uses a resource. The CPU time of a cleaner counts as the network traffic
// that would need as much.
func bytesThrough(t *brokerload.Traffic, resource wait.Reason, h *scenario.Hardware) float64 {
	switch {
	case resource == wait.RemoteStorage:
		return 0
	case resource == wait.BrokerDisk:
		return t.DiskWrite + t.DiskRead
	case resource == wait.BrokerCPU && h.CPUPerMB > 0:
		return t.Demand(h)[host.CPU] / h.CPUPerMB.Seconds() * float64(unit.MB)
	}
	return t.NetworkIn + t.NetworkOut
}
