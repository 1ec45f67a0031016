package results

import (
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/overload"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// FillBrokerLoad fills in the traffic and utilization of all brokers, and adds overload warnings.
func (st *Stage) FillBrokerLoad(counts *tally.Counts, intervals []load.SteadyInterval) {
	brokers := st.Cluster.Brokers()
	counts.Brokers = make([]tally.Broker, len(brokers))
	machines := make([]machineUsage, len(brokers))
	for b := range brokers {
		counts.Brokers[b] = st.newBrokerCounts()
		machines[b] = machineUsage{
			hardware: brokers[b].Hardware, burstCredit: brokerload.NewBurstCredit(brokers[b].Hardware),
		}
		machines[b].firstBrokerOnHost, machines[b].brokersOnHost = st.HostOf(b)
		if st.Overload.OverloadedResourcesByBroker() != nil {
			machines[b].wasOverloadedByResource = st.Overload.OverloadedResourcesByBroker()[b]
		}
	}
	sampleCount := min(setup.LoadSamplesPerRun, max(24, maxBrokerLoadSamples/len(brokers)))
	step := max(st.Spec.Duration/time.Duration(sampleCount), time.Second)
	var overloads overload.Stats
	for i := range intervals {
		w := &intervals[i]
		samples := st.Load.SampleLoad(max(w.From, sim.Time(st.Spec.Warmup)), w.To, step)
		for b := range machines {
			machines[b].slowdown = st.Degradation.SlowdownOf(kafka.BrokerID(b+1), w.From)
		}
		hostLoads := sumHostLoads(w, machines, samples)
		for b := range machines { // Process one broker at a time, for CPU cache locality.
			clusterIndex := st.Cluster.ClusterOf(kafka.BrokerID(b + 1))
			for k := range samples {
				x := &samples[k]
				var t brokerload.Traffic
				w.ReadTotalTraffic(&t, b, x.BytesPerSecond)
				addToCounts(&t, &counts.Brokers[b], uint64(x.Seconds+1))
				var total *hostLoad
				if loads := hostLoads[machines[b].firstBrokerOnHost]; loads != nil {
					total = &loads[k]
				}
				use := machines[b].addTraffic(&t, total, x.RequestCores[clusterIndex], x.Seconds)
				// Package overload covers the regular traffic.
				if w.ExtraTrafficByBroker != nil && !w.UsesSpareCapacity {
					recordOverloads(&overloads, x.At, &machines[b], &use)
				}
			}
		}
	}
	st.Warn(overloads.Warnings(result.UnsimulatedOverloadWarning)...)
	st.hasUnsimulatedOverload = overloads != overload.Stats{}
	fillUtilization(counts, machines)
}

// newBrokerCounts returns a broker's empty traffic distributions. Incoming traffic and disk writes share
// one, unless a log cleaner or remote reads make them differ.
func (st *Stage) newBrokerCounts() tally.Broker {
	b := tally.Broker{NetworkInBytesPerSecond: new(stats.Sketch), NetworkOutBytesPerSecond: new(stats.Sketch)}
	b.DiskWriteBytesPerSecond = b.NetworkInBytesPerSecond
	if st.KeysByTopic != nil || st.HasTieredStorage {
		b.DiskWriteBytesPerSecond = new(stats.Sketch)
	}
	return b
}

func addToCounts(t *brokerload.Traffic, b *tally.Broker, weight uint64) {
	b.NetworkInBytesPerSecond.Add(int64(t.NetworkIn), weight)
	b.NetworkOutBytesPerSecond.Add(int64(t.NetworkOut), weight)
	if b.DiskWriteBytesPerSecond != b.NetworkInBytesPerSecond {
		b.DiskWriteBytesPerSecond.Add(int64(t.DiskWrite), weight)
	}
}

// crossZoneTraffic adds up the bytes between racks. Replicas that catch up are assumed to fetch from
// another rack.
func (st *Stage) crossZoneTraffic() tally.CrossZoneTraffic {
	sum := tally.CrossZoneTraffic{Seconds: (st.Spec.Duration - st.Spec.Warmup).Seconds()}
	for i := range st.intervals {
		w := &st.intervals[i]
		span := st.MeasuredPartOf(timespan.Span{From: w.From, To: w.To})
		if span.To <= span.From {
			continue
		}
		for k, copies := range w.CrossZoneCopiesByStream {
			bytes := st.Streams[k].RecordsBetween(span.From, span.To) * float64(st.Streams[k].MeanRecordBytes)
			sum.Producers += float64(bytes * copies.Producers)
			sum.Replication += float64(bytes * copies.Replication)
			sum.Consumers += float64(bytes * copies.Consumers)
		}
		for b, extra := range w.ExtraTrafficByBroker {
			if extra.NetworkIn != 0 && len(st.Racks.Names[st.Cluster.ClusterOf(kafka.BrokerID(b+1))]) > 1 {
				fromBrokers := extra.NetworkIn - st.Consumers.RemoteReadRate(kafka.BrokerID(b+1), w.From)
				sum.Replication += float64(fromBrokers * span.To.Sub(span.From).Seconds())
			}
		}
	}
	sum.Replication = max(0, sum.Replication)
	return sum
}

// maxBrokerLoadSamples limits the number of load samples, summed over all brokers.
const maxBrokerLoadSamples = 400_000
