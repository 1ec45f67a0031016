package flow

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// expiredRecords returns how many records expire during a stall. Records offered in the given drop
// periods, which are sorted, never enter the buffer.
func (ps *producerState) expiredRecords(x *writeStall, drops []timespan.Span) float64 {
	if x.kind == failsInTransaction {
		return float64(x.recordFraction*ps.offeredRecords(x.From, x.stallsNewRecordsUntil)) - ps.droppedDuring(x)
	}
	limit := ps.spec.Config.DeliveryTimeout
	if x.kind == waitsForCommit || limit == scenario.Forever || x.To.Sub(x.From) <= limit {
		return 0
	}
	records, cutoff := 0.0, expiryCutoff(ps.spec, x.Span, x.batches.recordGap)
	for _, admitted := range timespan.Subtract([]timespan.Span{{From: x.From, To: min(x.stallsNewRecordsUntil, cutoff)}}, drops) {
		if len(drops) > 0 && admitted.From > drops[0].From { // These records wait for space before their timeout starts.
			admitted.To = min(admitted.To, cutoff.Add(-ps.spec.Config.MaxBlock))
		}
		if admitted.To > admitted.From {
			records += ps.offeredRecords(admitted.From, admitted.To)
		}
	}
	return x.recordFraction * records
}

// recordGapInBatch returns the mean seconds between two records of a stream in one batch, if a partition
// stalls at the given time. It returns 0 if records expire one by one. Without keys, an instance fills one
// batch at a time.
func (sm *simulation) recordGapInBatch(s *recordstream.Stream, partition int, at sim.Time) float64 {
	p := &sm.spec.Producers[s.ProducerIndex]
	if p.Client != scenario.Java || partition == noIndex {
		return 0
	}
	_, gap := sm.secondsPerChoice(s, at)
	if share := s.RecordFractionOfPartition(partition); p.Keys.Count > 0 && share > 0 {
		return gap / share
	}
	return gap
}

// expiryCutoff returns the mean time before which the records of a stall expire. gap is the result of
// recordGapInBatch.
//
// A Java batch expires with its oldest record (ProducerBatch.hasReachedDeliveryTimeout). The batch that
// is open one delivery timeout before the stall ends therefore takes newer records with it. The first
// record of a stall is sent alone. Each later batch stays open until it is full or expires, so the
// time for which the current batch stays open is a sawtooth. Random arrivals blur its phase by a variance
// of gap² per record, which damps it towards its mean like a wrapped normal distribution.
func expiryCutoff(p *scenario.Producer, stall timespan.Span, gap float64) sim.Time {
	cutoff := stall.To.Add(-p.Config.DeliveryTimeout)
	if cutoff <= stall.From || gap == 0 {
		return cutoff
	}
	elapsed := cutoff.Sub(stall.From).Seconds()
	open := min(gap*(recordsPerFullBatch(p)-1), p.Config.DeliveryTimeout.Seconds())
	period := open + gap
	sawtooth, mean := max(0, open-math.Mod(max(0, elapsed-2*gap), period)), open*open/(2*period)
	damping := math.Exp(-2 * math.Pi * math.Pi * elapsed * gap / (period * period))
	hasTwoRecords := 1 - float64(math.Exp(-elapsed/gap)*(1+elapsed/gap))
	return cutoff.Add(timespan.Scale(time.Second, hasTwoRecords*(mean+float64(damping*(sawtooth-mean)))))
}

// countExpiredAppends counts the records that reach the log of stalled partitions, but expire before they are
// acknowledged. Sampled producers have no delivery timeout, so a sample shows these records as appended when the
// stall begins, or as duplicated by a late request. The former are counted once per leader, because each
// connection has one request in the purgatory and each sampled partition has a leader of its own.
func (sm *simulation) countExpiredAppends(at sim.Time, class *affectedPartitionSet, o *impact.Outcome) {
	stall := timespan.Span{From: at.Add(o.ProduceStall.From), To: at.Add(o.ProduceStall.To)}
	_, last := sm.loadAndRunEnd()
	isNeverRead := stall.To > last && len(o.ConsumerGroupOutcomes) > 0 // The high watermark stays below the records.
	var leaders []kafka.BrokerID
	for _, p := range class.partitions {
		if topic, number := sm.cluster.TopicOf(p); sm.recordExpiryCutoff(topic, number, stall) <= stall.From {
			continue
		}
		records := o.DuplicatedRecords
		if leader := sm.cluster.LeaderAt(p, at); !slices.Contains(leaders, leader) {
			leaders, records = append(leaders, leader), max(records, o.Backlog.EarlyRecords)
		}
		sm.distributeLosses(p, class.ackedRecordsSafeByStream, at, stall.To, expiredAppends(records, isNeverRead))
	}
	for _, p := range class.partitions {
		if o.Backlog.EarlyRecords > 0 || o.DuplicatedRecords > 0 { // Otherwise no leader appends records during the stall.
			sm.countAppendsWithoutQuorum(p, stall, isNeverRead)
		}
	}
}

func expiredAppends(records float64, isNeverRead bool) recordLosses {
	if isNeverRead {
		return recordLosses{expiredButWritten: records, neverRead: records}
	}
	return recordLosses{expiredButWritten: records}
}

// countAppendsWithoutQuorum counts the batches that a leader appends while no controller can remove its failed
// followers from the ISR. Every request then times out. A Java producer retries its oldest batch, so once batches
// begin to expire, each instance writes a new one per request.timeout.ms.
func (sm *simulation) countAppendsWithoutQuorum(p int32, stall timespan.Span, isNeverRead bool) {
	topic, number := sm.cluster.TopicOf(p)
	cluster := sm.spec.Topics[topic].Cluster
	_, last := sm.loadAndRunEnd()
	session := sm.spec.Clusters[cluster].Config.SessionTimeout
	fencingDue := stall.From.Add(session)
	elected := sm.nextActiveControllerTime(cluster, fencingDue)
	if elected == fencingDue {
		return
	}
	end := min(stall.To, last, elected.Add(session)) // A new controller gives every broker a full session.
	for i := range sm.brokerFaults {                 // A later fault may hit the leader.
		if b := &sm.brokerFaults[i]; b.at > fencingDue && b.affectsAnyBroker(sm.cluster.Replicas(p)) {
			end = min(end, b.at)
		}
	}
	for _, i := range sm.streamIndexesByTopic[topic] {
		s := &sm.streams[i]
		if s.ForwardingGroupIndex != noIndex || s.Config.Acks != scenario.AcksAll {
			continue
		}
		sm.longestStallsWithoutQuorum[s.ProducerIndex] = max(sm.longestStallsWithoutQuorum[s.ProducerIndex], end.Sub(stall.From))
		spec := &sm.spec.Producers[s.ProducerIndex]
		cutoff := min(end.Add(-s.Config.DeliveryTimeout), s.RateCurve().End())
		if spec.Client != scenario.Java || s.Config.Transactional || cutoff <= stall.From {
			continue
		}
		requests := float64(spec.Instances) * cutoff.Sub(stall.From).Seconds() / s.Config.RequestTimeout.Seconds()
		expired := s.RecordFractionOfPartition(number) * s.RecordsBetween(stall.From, cutoff)
		l, more := sm.lossesOf(s), expiredAppends(min(expired, requests*recordsPerFullBatch(spec)), isNeverRead)
		l.expiredButWritten, l.neverRead = l.expiredButWritten+more.expiredButWritten, l.neverRead+more.neverRead
	}
}
