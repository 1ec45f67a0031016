package degradation

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// recoveryLimitDuration is how long after a degraded period the speed of a healthy connection limits
// the producers' backlog. It is enough to write any backlog that has not expired.
const recoveryLimitDuration = 10 * time.Minute

// applyDegradedWrites adds the write limits and the longest write stalls of a period.
func (st *Stage) applyDegradedWrites(x *Period) {
	offsetByStream := map[int]float64{}
	slowsFetches := slices.ContainsFunc(x.Request.Faults, affectsFetches)
	isOnlyDelayed := !slices.ContainsFunc(x.Request.Faults, func(f scenario.Fault) bool {
		return f.Kind != scenario.NetworkDelay
	})

	for w, i := range x.StreamIndexesByWriter {
		offset := offsetByStream[i]
		for _, l := range x.AtPeakLoad.Writers[w].Limits {
			fraction := l.RecordFraction * x.StreamSharesByWriter[w]
			limit := sendqueue.Limit{
				Span: x.Span, StreamIndex: i, RecordFraction: fraction, MaxRecordsPerSecond: l.RecordsPerSecond,
				FractionOffset: offset, SlowsFetches: slowsFetches, Cause: st.limitCause(x, w, &l),
				HasSteadyPace: isOnlyDelayed,
			}
			limit.HasSampledAckGap = l.RecordsPerSecond > 0 // Without any acknowledgement, the gap outlasts the sample.
			if x.saturation != nil && x.saturation.IsComplete {
				limit.HasSampledAckGap = true
				limit.HasSampledStalls = true
			}
			st.Effects.AddWriteLimit(limit)
			limit.Span = timespan.Span{From: x.To, To: x.To.Add(recoveryLimitDuration)}
			limit.MaxRecordsPerSecond = l.RecoveryRecordsPerSecond
			limit.SlowsFetches = false
			limit.HasSteadyPace = false
			limit.Cause = breakdown.CauseOf(wait.EarlierRequests)
			// A lower rate is noise, or an overload that package overload covers.
			if limit.MaxRecordsPerSecond > fraction*st.Streams[i].PeakRate(limit.From, limit.To) {
				st.Effects.AddWriteLimit(limit)
			}
			offset += fraction
		}
		offsetByStream[i] += x.StreamSharesByWriter[w]
	}
	measured := st.MeasuredPartOf(x.Span)
	if measured.From < measured.To && (x.saturation == nil || !x.saturation.IsComplete) {
		for k, topic := range x.Request.Topics {
			sample := &x.AtPeakLoad.Topics[k]
			st.Effects.RaiseRecurringStall(topic.TopicIndex, sample.LongestWriteStall, sample.StallWait, measured)
		}
	}
}

// steerAroundSlowPartitions gives each stream the division among partitions that its writers had in a period's sample.
func (st *Stage) steerAroundSlowPartitions(x *Period) {
	weightsByStream := map[int][]float64{}
	for w, i := range x.StreamIndexesByWriter {
		for p, weight := range x.AtPeakLoad.Writers[w].PartitionWeights {
			if weightsByStream[i] == nil {
				weightsByStream[i] = slices.Repeat([]float64{1}, st.Streams[i].PartitionCount())
			}
			weightsByStream[i][p] += float64(x.StreamSharesByWriter[w] * (weight - 1))
		}
	}
	for i, weights := range weightsByStream { // order: each stream is independent
		st.Streams[i].Prefer(recordstream.Preference{Span: x.Span, Weights: weights})
	}
}

// limitCause returns what the queued records of a writer waited for in the sample. If it acknowledged none of them,
// they are charged like the topic's stall.
func (st *Stage) limitCause(x *Period, writer int, l *impact.ThroughputLimit) *breakdown.Cause {
	if !st.MeasuresWaits {
		return nil
	}
	return cmp.Or(
		breakdown.CauseLike(breakdown.MeanOf(l.QueueWaits.Observations())),
		breakdown.CauseLike(x.AtPeakLoad.Topics[x.Request.Writers[writer].Topic].StallWait),
		breakdown.CauseOf(wait.RequestTimeout),
	)
}

// affectsFetches reports whether a fault of an impact.Degradation slows down the fetches of consumers.
// A slow disk does not, because they read from the page cache.
func affectsFetches(f scenario.Fault) bool {
	return f.Kind != scenario.SlowDisk && slices.ContainsFunc(f.Between[0], func(t scenario.Target) bool {
		return t.Kind != scenario.TargetProducer
	})
}

// minSaturatedStall is the gap between acknowledgements from which a period gets a long sample. With
// shorter gaps, the short sample has seen many of them, and requests do not time out.
const minSaturatedStall = time.Second

// sampleSaturation samples the stalls and duplicates of a period in which writes queue up. Both
// come from timeouts and ISR changes, which take longer than the sample of the throughput.
func (st *Stage) sampleSaturation(x *Period, draw int) (err error) {
	peak, _, isMeanMuchLower := st.requestsAtPeakAndMean(x)
	measured := st.MeasuredPartOf(x.Span)
	if isMeanMuchLower || measured.To <= measured.From ||
		!slices.ContainsFunc(x.AtPeakLoad.Writers, func(w impact.DegradedWrites) bool { return len(w.Limits) > 0 }) ||
		!slices.ContainsFunc(x.AtPeakLoad.Topics, func(t impact.DegradedReplication) bool {
			return t.LongestWriteStall >= minSaturatedStall
		}) {
		return nil
	}
	x.saturation, err = st.Sampler.SaturationEffects(st.Ctx, &peak, draw)
	return err
}

// applySaturation counts the stalls and duplicates of a period's long sample, if it has one.
func (st *Stage) applySaturation(x *Period) {
	if x.saturation == nil {
		return
	}
	for k, topic := range x.Request.Topics {
		st.Effects.RaiseRecurringStall(topic.TopicIndex, x.saturation.LongestWriteStallByTopic[k],
			x.saturation.StallWaitByTopic[k], x.Span)
	}
	for w, i := range x.StreamIndexesByWriter {
		how := way.SentAgain // The sample has no leader changes.
		if st.Streams[i].Config.Idempotence {
			how = way.SentAgainDespiteIdempotence
		}
		duplicates := effects.RecordLosses{Duplicated: x.saturation.DuplicatesByWriter[w]}
		st.Effects.AddLosses(&st.Streams[i], duplicates, way.Writes{Duplicated: way.Of(how, 1, x.From.Sub(0))})
	}
}
