package producers

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/outbox"
	"github.com/kafkasim/kafkasim/models/flow/quota"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A relay is a producer with an outbox. Its records wait out stalls and write limits like those of
// any client without timeouts (setup.New). They also stay in the store while instances are down,
// and follow the producer to another cluster.
type relay struct {
	*Stage
	index   int // into Spec.Producers
	spec    *scenario.Producer
	streams []int // those that it writes itself
	holds   []outbox.Hold
	causes  []breakdown.Stall // of the holds
	outages []clusterOutage
}

// A clusterOutage is a period in which a stream's topic acknowledges nothing. It ends when the
// relay moves to another cluster.
type clusterOutage struct {
	timespan.Span
	stream int
}

// relayOutboxes delays the records that stay in outboxes, and counts those that crashes and
// failovers repeat. It must follow the write limits, because it limits a catch-up itself.
func (st *Stage) relayOutboxes() {
	for i := range st.Spec.Producers {
		r := relay{Stage: st, index: i, spec: &st.Spec.Producers[i]}
		if !r.spec.HasOutbox || (len(st.Faults.CrashesOf(i)) == 0 && !st.Spec.CanChangeCluster(r.spec)) {
			continue
		}
		r.streams = recordstream.Indexes(st.Streams, func(s *recordstream.Stream) bool { return s.IsWrittenBy(i) })
		r.holdDuringCrashes()
		r.holdUntilSwitches()
		if len(r.holds) > 0 {
			r.sendStoredRecords()
		}
		r.countRepeatedRecords()
	}
}

// holdDuringCrashes holds the records of each instance that is down, including those that it had not sent or
// committed. The running instances take over from one that is down with its zone.
func (r *relay) holdDuringCrashes() {
	crashes := r.Faults.CrashesOf(r.index)
	instances := float64(r.spec.Instances)
	random := rng.New(r.Seed, "producer/"+r.spec.Name, "crashes")
	cause := breakdown.CauseOf(wait.RelayDown)
	for i := range crashes {
		c := &crashes[i]
		age := r.meanUnsentTime(r.index, c.From)
		if r.spec.Config.Transactional && c.RunningFraction > 0 {
			age = max(age, r.abortOpenTransactions(r.index, c, &random))
		}
		held := timespan.Span{From: max(0, c.From.Add(-age)), To: c.To}
		if until := firstRestart(crashes, c.From, r.spec.Instances); until > c.From {
			all := timespan.Span{From: held.From, To: until}
			r.holds = append(r.holds, outbox.Hold{Span: all, End: 1})
			r.causes = append(r.causes, breakdown.Stall{Span: all, Cause: cause})
		}
		if c.IsWithZone {
			continue
		}
		for _, n := range c.Instances {
			r.holds = append(r.holds, outbox.Hold{
				Span: held, Start: float64(n) / instances, End: float64(n+1) / instances,
			})
		}
		r.causes = append(r.causes, breakdown.Stall{Span: held, Cause: cause})
	}
}

// firstRestart returns the first time from at on at which any instance runs.
func firstRestart(crashes []faults.ProducerCrash, at sim.Time, instances int) sim.Time {
	down := 0
	first := sim.Never
	for _, c := range crashes {
		if c.Contains(at) {
			down += len(c.Instances)
			first = min(first, c.To)
		}
	}
	if down < instances {
		return at
	}
	return first
}

// holdUntilSwitches holds the records that are stalled when the producer leaves a cluster, so that
// they go to the next one.
func (r *relay) holdUntilSwitches() {
	_, last := r.LoadAndRunEnd()
	for _, i := range r.streams {
		for _, active := range r.Streams[i].ActivePeriods {
			if active.To < last {
				r.holdStalledRecords(i, active)
			}
		}
	}
}

// holdStalledRecords splits the stalls of a stream at the end of one of its active periods, and
// holds their earlier records.
func (r *relay) holdStalledRecords(stream int, active timespan.Span) {
	s := &r.Streams[stream]
	held := timespan.Span{From: active.To, To: active.To}
	records := 0.0
	outage := clusterOutage{active, stream}
	stalledFraction := 0.0
	for k, x := range r.Effects.WriteStalls() {
		if x.StreamIndex != stream || x.From >= active.To || x.To <= active.To {
			continue
		}
		before, after := x, x
		before.To = active.To
		before.StallsNewRecordsUntil = min(x.StallsNewRecordsUntil, active.To)
		after.From = active.To
		r.Effects.ReplaceWriteStall(k, before)
		r.Effects.AddWriteStall(after)
		from := max(x.From, active.From)
		outage.From = max(outage.From, from)
		stalledFraction += x.RecordFraction
		records += float64(x.RecordFraction * s.SentRecords(from, max(from, before.StallsNewRecordsUntil)))
		held.From = min(held.From, from)
		r.causes = append(r.causes, breakdown.Stall{Span: before.Span, Cause: x.Cause})
	}
	if stalledFraction >= rounding.AllRecordsFractionThreshold {
		r.outages = append(r.outages, outage)
	}
	if records <= 0 {
		return
	}
	fraction := records / s.SentRecords(held.From, held.To)
	if fraction >= rounding.AllRecordsFractionThreshold {
		fraction = 1
	}
	start := float64(r.ProducerTopicOf(s)) * s.FractionOfProducerRate
	r.holds = append(r.holds, outbox.Hold{
		Span: held, Start: start, End: min(1, start+float64(fraction*s.FractionOfProducerRate)),
	})
}

// sentRecords returns how many records the relay sends to all of its topics between two times.
func (r *relay) sentRecords(from, to sim.Time) (records float64) {
	for _, i := range r.streams {
		records += r.Streams[i].SentRecords(from, to)
	}
	return records
}

// maxRates returns how many records per second the instances can send in a step, and how many the brokers accept
// beside the records of other producers. The slowest topic and partition set the pace, because all share the buffer.
func (r *relay) maxRates(step timespan.Span) (sent, accepted float64) {
	size := float64(recordstream.CompressedSize(r.spec, &r.spec.Config))
	sent = maxProducerThroughput(r.Spec, r.spec) / size
	accepted = math.Inf(1)
	for _, i := range r.streams {
		s := &r.Streams[i]
		if !s.IsActiveAt(step.From) {
			continue
		}
		budget := quota.NewBudget(r.producers[s.ProducerClientIndex].Quota, r.Scenario.Streams)
		accepted = min(accepted, budget.MaxRate(step),
			r.spareWriteCapacity(&r.Spec.Topics[s.TopicIndex], step.From)/size)
	}
	for _, l := range r.Effects.WriteLimits() {
		s := &r.Streams[l.StreamIndex]
		if s.IsWrittenBy(r.index) && l.Contains(step.From) && s.IsActiveAt(step.From) && l.RecordFraction > 0 {
			accepted = min(accepted, l.MaxRecordsPerSecond/(l.RecordFraction*s.FractionOfProducerRate))
		}
	}
	return sent, accepted
}

// spareWriteCapacity returns the bytes per second of a topic that its cluster can write in addition to all records
// except the relay's own.
func (r *relay) spareWriteCapacity(topic *scenario.Topic, at sim.Time) float64 {
	spare := maxTopicThroughput(r.Spec, topic)
	for i := range r.Streams {
		s := &r.Streams[i]
		t := &r.Spec.Topics[r.Streams[i].TopicIndex]
		if t.Cluster == topic.Cluster && !s.IsWrittenBy(r.index) {
			spare -= s.RateAt(at) * float64(s.MeanRecordBytes) * float64(t.ReplicationFactor) /
				float64(topic.ReplicationFactor)
		}
	}
	return spare
}

// sendStoredRecords simulates the store, and applies the resulting rate and delays to the clients and record streams.
func (r *relay) sendStoredRecords() {
	_, last := r.LoadAndRunEnd()
	config := outbox.Config{
		Records: r.sentRecords, MaxRates: r.maxRates, Holds: r.holds, RunEnd: last,
		Changes:     append(r.producers[r.index].GeneratedRate().Breakpoints(), sim.Time(r.Spec.Warmup)),
		LongestStep: max(time.Second, r.Spec.Duration/sendqueue.MinSteps),
	}
	for _, i := range r.streams {
		config.LastRecord = max(config.LastRecord, r.Streams[i].RateCurve().End())
		for _, active := range r.Streams[i].ActivePeriods {
			config.Changes = append(config.Changes, active.From, active.To)
		}
	}
	steps, left := outbox.Relay(&config)
	var rate recordstream.CurveBuilder
	for i := range steps {
		rate.Add(steps[i].Span, steps[i].Records)
	}
	curve := rate.Curve()
	outcome := r.setRateOfClients(curve)
	outcome.QueuedRecords += math.Round(left)
	for _, i := range r.streams {
		s := &r.Streams[i]
		delay := r.delayOf(s, steps)
		outcome.Latency.Merge(&delay.Latency)
		outcome.Delays = append(outcome.Delays, delay)
		outcome.DelayedRecords += delay.DelayedRecords
		s.SetAcceptedRate(curve, combineDelays(delay, s.Delay()))
	}
	r.updateForwardedRates()
}

// setRateOfClients gives the producer's clients the rate at which the relay sends. It returns the backlog of the
// first client, to which the caller adds the effects of the store.
func (r *relay) setRateOfClients(sent *workload.Curve) *sendqueue.Outcome {
	for client := range r.producers {
		w := &r.producers[client]
		if w.ProducerIndex != r.index {
			continue
		}
		own := &sendqueue.Outcome{OfferedRate: sent}
		if shared := w.Backlog; shared != nil { // All runs share the backlog of a quota.
			*own = *shared
			own.OfferedRate = sent
			own.Delays = slices.Clip(shared.Delays)
			own.Latency = stats.Sketch{}
			own.Latency.Merge(&shared.Latency)
		}
		if client == r.index {
			own.OfferedRate = w.GeneratedRate()
		}
		w.RateCurve = sent
		w.Backlog = own
	}
	return r.producers[r.index].Backlog
}

// delayOf returns how long the records of a stream wait in the store. During a catch-up, they wait
// for earlier requests.
func (r *relay) delayOf(s *recordstream.Stream, steps []outbox.Step) *recordstream.Delay {
	causes := r.causes
	if queued := s.Delay(); queued != nil {
		for _, x := range queued.Samples {
			if n := len(causes) - 1; n >= len(r.causes) && causes[n].To == x.From {
				causes[n].To = x.To
			} else {
				causes = append(slices.Clip(causes), breakdown.Stall{Span: x.Span, Cause: queued.Cause})
			}
		}
	}
	delay := &recordstream.Delay{Cause: breakdown.Overlay(causes, wait.EarlierRequests)}
	for _, step := range steps {
		if step.From < sim.Time(r.Spec.Warmup) || !s.IsActiveAt(step.From) {
			continue
		}
		sample := recordstream.DelaySample{Span: step.Span}
		for _, late := range step.Late {
			delay.AddRecords(late.Shortest, late.Longest, late.Records*s.FractionOfProducerRate)
			sample.Longest = max(sample.Longest, late.Longest)
		}
		delay.AddStep(sample, step.Records*s.FractionOfProducerRate)
	}
	return delay
}

// combineDelays returns the delays of a stream's records in the store and in the send queue, which may be nil.
// It assumes that few records wait long in both.
func combineDelays(stored, queued *recordstream.Delay) *recordstream.Delay {
	if stored.DelayedRecords == 0 {
		return queued
	}
	if queued == nil {
		return stored
	}
	both := &recordstream.Delay{
		DelayedRecords:  min(stored.AcceptedRecords, stored.DelayedRecords+queued.DelayedRecords),
		AcceptedRecords: stored.AcceptedRecords,
		Samples:         slices.Concat(stored.Samples, queued.Samples),
		Cause:           stored.Cause,
	}
	slices.SortStableFunc(both.Samples, func(a, b recordstream.DelaySample) int { return cmp.Compare(a.To, b.To) })
	both.Latency.Merge(&stored.Latency)
	both.Latency.Merge(&queued.Latency)
	return both
}
