package incidents

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// countExpiredAppends counts the records that reach the log of stalled partitions, but expire before they are
// acknowledged. Sampled producers have no delivery timeout, so a sample shows these records as appended when the
// stall begins, or as duplicated by a late request.
//
// Records from the start of the stall are counted once per leader, because each connection has one request in the
// purgatory. A leader that is cut off from its followers also appends the next request after that one has timed out. It
// has a batch for each partition, so these records are counted per partition.
func (st *Stage) countExpiredAppends(at sim.Time, class *partitionClass, o *impact.Outcome) {
	stall := timespan.Span{From: at.Add(o.ProduceStall.From), To: at.Add(o.ProduceStall.To)}
	_, last := st.LoadAndRunEnd()
	isNeverRead := stall.To > last && len(o.ConsumerGroupOutcomes) > 0 // The high watermark stays below the records.
	var leaders []kafka.BrokerID
	for _, p := range class.partitions {
		topic, number := st.Cluster.TopicOf(p)
		if st.recordExpiryCutoff(topic, number, stall) <= stall.From && !st.relaysAgainDuring(topic, stall) {
			continue
		}
		records := o.DuplicatedRecords
		leader := st.Cluster.LeaderAt(p, at)
		switch {
		case o.HasIsolatedLeader(class.placement):
			records = max(records, st.earlyRecordsOf(p, at, o))
		case !slices.Contains(leaders, leader):
			leaders = append(leaders, leader)
			records = max(records, o.Backlog.EarlyRecords)
		}
		appends := expiredAppends(records, isNeverRead)
		times := effects.LossTimes{Start: at, LastWrite: stall.To}
		st.Effects.DistributeLosses(p, class.ackedRecordsSafeByStream, times, appends, way.Writes{})
	}
	for _, p := range class.partitions {
		// Otherwise no leader appends records during the stall.
		if o.Backlog.EarlyRecords > 0 || o.DuplicatedRecords > 0 {
			st.countAppendsWithoutQuorum(p, stall, isNeverRead)
		}
	}
}

// earlyRecordsOf returns how many records a partition's leader appends when an outcome's longest stall begins. A sample
// may have a higher rate, so they are limited to those that the partition receives until its ISR shrinks.
func (st *Stage) earlyRecordsOf(p int32, at sim.Time, o *impact.Outcome) float64 {
	until := o.ProduceStall.To
	if o.ISRShrinkDelay > o.ProduceStall.From {
		until = min(until, o.ISRShrinkDelay)
	}

	topic, number := st.Cluster.TopicOf(p)
	received := 0.0
	for _, i := range st.StreamIndexesByTopic[topic] {
		s := &st.Streams[i]
		records := s.RecordsBetween(at.Add(o.ProduceStall.From), at.Add(until))
		received += float64(s.RecordFractionOfPartition(number) * records)
	}
	return min(o.Backlog.EarlyRecords, received)
}

// relaysAgainDuring reports whether the batches of an outbox expire during a stall of a topic.
func (st *Stage) relaysAgainDuring(topic int, stall timespan.Span) bool {
	return slices.ContainsFunc(st.StreamIndexesByTopic[topic], func(i int) bool {
		s := &st.Streams[i]
		return st.IsRelayed(s) && stall.Length() > st.RelayTimeoutOf(s.ProducerIndex)
	})
}

func expiredAppends(records float64, isNeverRead bool) effects.RecordLosses {
	if isNeverRead {
		return effects.RecordLosses{ExpiredButWritten: records, NeverRead: records}
	}
	return effects.RecordLosses{ExpiredButWritten: records}
}

// countAppendsWithoutQuorum counts the batches that a leader appends while no controller can remove its failed
// followers from the ISR. Every request then times out. A Java producer retries its oldest batch, so once batches
// begin to expire, each instance writes a new one per request.timeout.ms.
func (st *Stage) countAppendsWithoutQuorum(p int32, stall timespan.Span, isNeverRead bool) {
	topic, number := st.Cluster.TopicOf(p)
	cluster := st.Spec.Topics[topic].Cluster
	_, last := st.LoadAndRunEnd()
	session := st.Spec.Clusters[cluster].Config.SessionTimeout
	fencingDue := stall.From.Add(session)
	elected := st.Faults.NextActiveControllerTime(cluster, fencingDue)
	if elected == fencingDue {
		return
	}
	end := min(stall.To, last, elected.Add(session)) // A new controller gives every broker a full session.
	for i := range st.Faults.BrokerFaults() {        // A later fault may hit the leader.
		if b := &st.Faults.BrokerFaults()[i]; b.At > fencingDue && b.AffectsAnyBroker(st.Cluster.Replicas(p)) {
			end = min(end, b.At)
		}
	}
	for _, i := range st.StreamIndexesByTopic[topic] {
		s := &st.Streams[i]
		if s.ForwardingGroupIndex != setup.NoIndex || s.Config.Acks != scenario.AcksAll {
			continue
		}
		st.longestStallsWithoutQuorum[s.ProducerIndex] = max(st.longestStallsWithoutQuorum[s.ProducerIndex],
			end.Sub(stall.From))
		spec := &st.Spec.Producers[s.ProducerIndex]
		cutoff := min(end.Add(-s.Config.DeliveryTimeout), s.RateCurve().End())
		if clientrules.ProducerOf(spec.Client).Expiry != clientrules.ExpireOnTimer || s.Config.Transactional ||
			cutoff <= stall.From {
			continue
		}
		requests := float64(spec.Instances) * cutoff.Sub(stall.From).Seconds() / s.Config.RequestTimeout.Seconds()
		expired := s.RecordFractionOfPartition(number) * s.RecordsBetween(stall.From, cutoff)
		st.Effects.AddLosses(s, expiredAppends(min(expired, requests*setup.RecordsPerFullBatch(spec)), isNeverRead),
			way.Writes{})
	}
}
