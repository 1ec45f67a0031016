package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A meanBrokerLoad describes the load of a cluster, averaged over its brokers.
type meanBrokerLoad struct {
	hardware  *scenario.Hardware
	brokers   []kafka.BrokerID
	streams   []streamLoad
	diskReads []extraLoad // like writes, these reads evict the oldest pages from the cache
}

// A streamLoad is one stream's contribution to the load of a cluster.
type streamLoad struct {
	*stream
	replicas, fanOut float64 // times that each byte is stored and sent
}

// meanLoadOf returns the mean broker load of the cluster that contains the given broker.
func (d *simulation) meanLoadOf(broker kafka.BrokerID) meanBrokerLoad {
	l := meanBrokerLoad{hardware: d.cluster.brokers[broker-1].Hardware}
	clusterIndex := 0
	for c := range d.spec.Clusters {
		if of := d.cluster.brokersOf(c); slices.Contains(of, broker) {
			clusterIndex, l.brokers = c, of
		}
	}
	groupCounts := d.groupCountsByTopic()
	for i := range d.streams {
		s := &d.streams[i]
		if t := &d.spec.Topics[s.topic]; t.Cluster == clusterIndex {
			replicas := float64(t.ReplicationFactor)
			l.streams = append(l.streams, streamLoad{s, replicas, replicas - 1 + float64(groupCounts[s.topic])})
		}
	}
	return l
}

// trafficAt returns the traffic of one broker at the given time, if leadership is spread over the
// given number of brokers.
func (l *meanBrokerLoad) trafficAt(at sim.Time, leaders int) traffic {
	var t traffic
	for i := range l.streams {
		p := &l.streams[i]
		bytes := p.rate(at) * float64(p.recordBytes)
		t.in += bytes * p.replicas / float64(len(l.brokers))
		t.out += bytes * p.fanOut / float64(leaders)
	}
	t.written = t.in
	return t
}

// bytesWritten returns how many bytes each broker writes between two times. Before the start of the
// run, it assumes the mean rate.
func (l *meanBrokerLoad) bytesWritten(from, to sim.Time) float64 {
	sum := 0.0
	for i := range l.streams {
		p := &l.streams[i]
		records := p.records(max(0, from), to)
		if from < 0 {
			records += p.records(0, p.curve.End()) * float64(-from) / float64(p.curve.End())
		}
		sum += records * float64(p.recordBytes) * p.replicas
	}
	return sum / float64(len(l.brokers))
}

// bytesReread returns how many bytes each broker reads from disk between two times.
func (l *meanBrokerLoad) bytesReread(from, to sim.Time) (bytes float64) {
	for i := range l.diskReads {
		s := &l.diskReads[i]
		bytes += s.perBroker.read * max(0, min(to, s.to).Sub(max(from, s.from)).Seconds())
	}
	return bytes
}

// evictionHorizon returns the time before which written data has left the page cache by now. The
// cache keeps the most recent data, regardless of its age. since is a lower bound for the result.
func (l *meanBrokerLoad) evictionHorizon(since, now sim.Time) sim.Time {
	precision := now.Sub(since) / stepsPerLagAge
	for step := now.Sub(since) / 2; step > precision; step /= 2 {
		if l.bytesWritten(since.Add(step), now)+l.bytesReread(since.Add(step), now) > float64(l.hardware.PageCache) {
			since = since.Add(step)
		}
	}
	return since
}
