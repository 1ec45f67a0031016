package load

import (
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// An Extra is temporary traffic that some brokers carry on top of the regular load. It
// comes from replicas that catch up, from uploads that fall behind, and from consumers that read old data.
type Extra struct {
	timespan.Span
	Brokers        []kafka.BrokerID
	UniformTraffic brokerload.Traffic
	// if set, replaces UniformTraffic with one entry per broker; negative if replicas fall behind
	TrafficByBroker []brokerload.Traffic
	// on average, this traffic fits into the capacity that regular traffic leaves unused
	UsesSpareCapacity bool
	User              wait.UserKind // empty for the reads of a group
}

// SpreadOverWholeSeconds spreads a load that is shorter than a second over the whole seconds that
// it touches. Broker traffic is reported per second, so a transfer of a few milliseconds must not
// count as a full second at its rate.
func (l *Extra) SpreadOverWholeSeconds() {
	duration := l.To.Sub(l.From)
	if duration <= 0 || duration >= time.Second {
		return
	}
	l.From = sim.Time(l.From.Sub(0).Truncate(time.Second))
	l.To = sim.Time((l.To.Sub(0) + time.Second - 1).Truncate(time.Second))
	share := duration.Seconds() / l.To.Sub(l.From).Seconds()
	for i := range l.TrafficByBroker {
		l.TrafficByBroker[i] = *l.TrafficByBroker[i].Scaled(share)
	}
}

// TrafficOf returns the extra traffic of the i-th broker that carries the load.
func (l *Extra) TrafficOf(i int) *brokerload.Traffic {
	if l.TrafficByBroker != nil {
		return &l.TrafficByBroker[i]
	}
	return &l.UniformTraffic
}

// extraTrafficAt returns the total extra load of each broker at the given time, or nil if there is
// none.
func (st *Stage) extraTrafficAt(at sim.Time) (all []brokerload.Traffic, usesSpareCapacity bool) {
	for i := range st.extraLoads {
		s := &st.extraLoads[i]
		if at < s.From || at >= s.To {
			continue
		}
		if all == nil {
			all = make([]brokerload.Traffic, st.Cluster.BrokerCount())
		}
		usesSpareCapacity = usesSpareCapacity || s.UsesSpareCapacity
		for k, b := range s.Brokers {
			all[b-1].Add(s.TrafficOf(k))
		}
	}
	return all, usesSpareCapacity
}
