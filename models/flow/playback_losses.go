package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/sim"
)

// lossTimes holds, for each kind of loss, when it happens and in what proportions. The model counts
// losses per run, so the recorder distributes those totals over these times.
type lossTimes [eventlog.LostSkipped + 1]playback.Increments

func (s *sceneRecorder) recordProducersAndLosses(observations []result.Observation) {
	var times lossTimes
	for i := range s.scene.Producers {
		s.recordProducer(&s.scene.Producers[i], &s.producers[i], &times)
	}
	for i := range s.samplers {
		times[eventlog.LostSkipped].AddTrack(s.samplers[i].skipped)
		times[eventlog.LostToRetention].AddTrack(s.samplers[i].deleted)
	}
	s.addIncidentLosses(&times)
	for _, outcome := range eventlog.LossOutcomes() {
		i := slices.IndexFunc(observations, func(o result.Observation) bool { return o.Name == outcome.MetricName() })
		if i < 0 || observations[i].Value <= 0 {
			continue
		}
		list := times[outcome]
		if list.Total() <= 0 {
			list = s.defaultLossTimes(outcome)
		}
		scale := observations[i].Value / list.Total()
		for k := range list {
			list[k] = playback.Increment{At: min(list[k].At, s.scene.End), Amount: list[k].Amount * scale}
		}
		s.scene.Losses = append(s.scene.Losses, playback.Loss{Metric: outcome.MetricName(), Records: list.Accumulate()})
	}
}

// addIncidentLosses adds the losses of broker incidents at the time of the next election, or of the
// fault if no leader is elected again.
func (s *sceneRecorder) addIncidentLosses(times *lossTimes) {
	for _, impacts := range s.scraper.impactsByPartition {
		for i := range impacts {
			o := &impacts[i]
			at := playback.MillisOf(o.electionTime())
			if at >= s.scene.End {
				at = playback.MillisOf(o.at)
			}
			times[eventlog.LostAcked].Add(at, o.LostAckedRecords)
			times[eventlog.LostUnconfirmed].Add(at, o.LostAcksZeroRecords)
		}
	}
	if len(times[eventlog.LostAcked]) == 0 { // The loss is too rare to occur in the samples.
		for _, x := range s.truncations {
			times[eventlog.LostAcked].Add(playback.MillisOf(x.at), x.truncated)
		}
	}
}

// defaultLossTimes returns the times of a loss that no incident, stall or backlog accounts for.
// Acknowledged records are lost when brokers fail. Other losses, such as oversized or failing records,
// are spread over the load.
func (s *sceneRecorder) defaultLossTimes(outcome eventlog.RecordOutcome) (list playback.Increments) {
	if outcome == eventlog.LostAcked && len(s.brokerFaults) > 0 {
		for i := range s.brokerFaults {
			list.Add(playback.MillisOf(s.brokerFaults[i].at), float64(max(1, len(s.brokerFaults[i].brokers))))
		}
		return list
	}
	for _, at := range s.regularTimes()[1:] {
		list.Add(playback.MillisOf(at), 1)
	}
	return list
}

func (s *sceneRecorder) regularTimes() (times []sim.Time) {
	for k := 1; k < s.scraper.scrapedMetrics.ScrapeCount; k++ {
		times = append(times, s.scraper.scrapeTime(k))
	}
	return times
}

// producerSampleTimes returns the regular sample times and the turning points of a producer's buffer.
func (s *sceneRecorder) producerSampleTimes(ps *producerState) []sim.Time {
	times := s.regularTimes()
	for _, x := range ps.writeStalls {
		expiry := x.From.Add(ps.spec.Config.DeliveryTimeout)
		times = append(times, x.From.Add(playback.MinStall), min(x.To, expiry.Add(playback.MinStall)), x.To.Add(-playback.Millis(1).Duration()), x.To)
	}
	for _, x := range ps.dropPeriods {
		times = append(times, x.From.Add(playback.MinStall), x.To)
	}
	if ps.crashEffects != nil {
		for _, x := range ps.crashEffects.crashes {
			times = append(times, x.From, x.To)
		}
	}
	return s.sortedTimes(times)
}

// recordProducer estimates a producer's buffer from its stalls and its backlog, and adds the times of
// its losses.
func (s *sceneRecorder) recordProducer(out *playback.Producer, ps *producerState, losses *lossTimes) {
	capacity, backlog, before := ps.bufferCount(0)*ps.bufferCapacityRecords(), 0.0, sim.Time(0)
	for _, now := range s.producerSampleTimes(ps) {
		at := playback.MillisOf(now)
		oldest := max(0, now-sim.Time(ps.spec.Config.DeliveryTimeout)) // Older records have expired.
		growth := ps.unacceptedRecords(now) - ps.unacceptedRecords(before)
		overflow := max(0, backlog+growth-min(capacity, ps.generatedRecords(oldest, now)))
		if backlog = max(0, backlog+growth-overflow); growth > -1 && growth < 1 { // The brokers accept exactly what is offered.
			backlog, overflow = 0, 0
		}
		stalled, expired := ps.stalledRecords(before, now)
		dropped := 0.0
		for _, x := range timespan.Intersect([]timespan.Span{{From: before, To: now}}, timespan.Union(slices.Clone(ps.dropPeriods))) {
			dropped += ps.offeredRecords(x.From, x.To)
		}
		losses[eventlog.LostToFullBuffer].Add(at, dropped+overflow)
		losses[eventlog.LostExpired].Add(at, expired+overflow+ps.rejectedRecords(now)-ps.rejectedRecords(before))
		buffered := min(capacity, stalled+backlog)
		out.Buffered.Set(at, roundToInt(buffered))
		out.BufferPercent.Set(at, roundToInt(100*buffered/max(1, capacity)))
		before = now
	}
	if ps.crashEffects != nil {
		s.recordProducerCrashes(out, ps, &losses[eventlog.LostToClientCrash])
	}
}

func (s *sceneRecorder) recordProducerCrashes(out *playback.Producer, ps *producerState, losses *playback.Increments) {
	e, counted := ps.crashEffects, 0.0
	for _, now := range s.producerSampleTimes(ps) {
		down := 0
		for _, x := range e.crashes {
			if x.From <= now && now < x.To {
				down += len(x.instances)
			}
		}
		out.Down.Set(playback.MillisOf(now), int64(min(down, out.Instances)))
		if lost := e.generatedRate.Integral(now) - e.survivingRate.Integral(now) + e.stalledRecordsLostBy(now); lost > counted {
			losses.Add(playback.MillisOf(now), lost-counted)
			counted = lost
		}
	}
}

// unacceptedRecords returns how many of the records offered so far quotas and write limits have held back.
func (ps *producerState) unacceptedRecords(now sim.Time) (records float64) {
	for _, c := range append([]*producerState{ps}, ps.limitedClients...) {
		if c.backlog != nil {
			records += c.backlog.OfferedRate.Integral(now) - c.rateCurve.Integral(now)
		}
	}
	return records
}

// stalledRecords returns how many records wait for stalled partitions now, and how many have failed since
// before, if the buffer had no limit.
func (ps *producerState) stalledRecords(before, now sim.Time) (waiting, failed float64) {
	for _, x := range ps.writeStalls {
		if now < x.From || before >= x.To {
			continue
		}
		timeout := [...]sim.Time{waitsInBuffer: sim.Time(ps.spec.Config.DeliveryTimeout), waitsForCommit: sim.Never, failsInTransaction: 0}[x.kind]
		joinedBy := func(at sim.Time) float64 {
			return float64(x.recordFraction * ps.offeredRecords(x.From, max(x.From, min(at, x.stallsNewRecordsUntil))))
		}
		if failed += joinedBy(min(now, x.To)-timeout) - joinedBy(before-timeout); now < x.To {
			waiting += joinedBy(now) - joinedBy(now-timeout)
		}
	}
	return waiting, failed
}
