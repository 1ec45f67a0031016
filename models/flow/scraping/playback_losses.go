package scraping

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/sim"
)

// lossTimes holds, for each kind of loss, when it happens and in what proportions. The model counts
// losses per run, so the recorder distributes those totals over these times.
type lossTimes [eventlog.LostSkipped + 1]playback.Increments

func (s *SceneRecorder) recordProducersAndLosses(observations []result.Observation) {
	var times lossTimes
	for i := range s.scene.Producers {
		s.recordProducer(&s.scene.Producers[i], &s.Producers.All()[i], &times)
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
func (s *SceneRecorder) addIncidentLosses(times *lossTimes) {
	for _, impacts := range s.Effects.ImpactsByPartition() {
		for i := range impacts {
			o := &impacts[i]
			at := playback.MillisOf(o.ElectionTime())
			if at >= s.scene.End {
				at = playback.MillisOf(o.At)
			}
			times[eventlog.LostAcked].Add(at, o.LostAckedRecords)
			times[eventlog.LostUnconfirmed].Add(at, o.LostAcksZeroRecords)
		}
	}
	if len(times[eventlog.LostAcked]) == 0 { // The loss is too rare to occur in the samples.
		for _, x := range s.Effects.Truncations() {
			times[eventlog.LostAcked].Add(playback.MillisOf(x.At), x.Truncated)
		}
	}
}

// defaultLossTimes returns the times of a loss that no incident, stall or backlog accounts for.
// Acknowledged records are lost when brokers fail. Other losses, such as oversized or failing records,
// are spread over the load.
func (s *SceneRecorder) defaultLossTimes(outcome eventlog.RecordOutcome) (list playback.Increments) {
	if outcome == eventlog.LostAcked && len(s.Faults.BrokerFaults()) > 0 {
		for i := range s.Faults.BrokerFaults() {
			list.Add(playback.MillisOf(s.Faults.BrokerFaults()[i].At), float64(max(1, len(s.Faults.BrokerFaults()[i].Brokers))))
		}
		return list
	}
	for _, at := range s.regularTimes()[1:] {
		list.Add(playback.MillisOf(at), 1)
	}
	return list
}

func (s *SceneRecorder) regularTimes() (times []sim.Time) {
	for k := 1; k < s.scraper.ScrapedMetrics.ScrapeCount; k++ {
		times = append(times, s.scraper.scrapeTime(k))
	}
	return times
}

// producerSampleTimes returns the regular sample times and the turning points of a producer's buffer.
func (s *SceneRecorder) producerSampleTimes(ps *producers.Producer) []sim.Time {
	times := s.regularTimes()
	for _, x := range ps.WriteStalls {
		expiry := x.From.Add(ps.Spec.Config.DeliveryTimeout)
		times = append(times, x.From.Add(playback.MinStall), min(x.To, expiry.Add(playback.MinStall)),
			x.To.Add(-playback.Millis(1).Duration()), x.To)
	}
	for _, x := range ps.DropPeriods {
		times = append(times, x.From.Add(playback.MinStall), x.To)
	}
	if ps.CrashEffects != nil {
		for _, x := range ps.CrashEffects.Crashes {
			times = append(times, x.From, x.To)
		}
	}
	return s.sortedTimes(times)
}

// recordProducer estimates a producer's buffer from its stalls and its backlog, and adds the times of
// its losses.
func (s *SceneRecorder) recordProducer(out *playback.Producer, ps *producers.Producer, losses *lossTimes) {
	capacity, backlog, before := ps.Buffer().Capacity(0), 0.0, sim.Time(0)
	for _, now := range s.producerSampleTimes(ps) {
		at := playback.MillisOf(now)
		oldest := max(0, now-sim.Time(ps.Spec.Config.DeliveryTimeout)) // Older records have expired.
		growth := ps.UnacceptedRecords(now) - ps.UnacceptedRecords(before)
		overflow := max(0, backlog+growth-min(capacity, ps.GeneratedRecords(oldest, now)))
		if backlog = max(0, backlog+growth-overflow); growth > -1 && growth < 1 { // The brokers accept exactly what is offered.
			backlog, overflow = 0, 0
		}
		stalled, expired := ps.StalledRecords(before, now)
		dropped := 0.0
		for _, x := range timespan.Intersect([]timespan.Span{
			{From: before, To: now},
		}, timespan.Union(slices.Clone(ps.DropPeriods))) {
			dropped += ps.OfferedRecords(x.From, x.To)
		}
		losses[eventlog.LostToFullBuffer].Add(at, dropped+overflow)
		losses[eventlog.LostExpired].Add(at, expired+overflow+ps.RejectedRecords(now)-ps.RejectedRecords(before))
		buffered := min(capacity, stalled+backlog)
		out.Buffered.Set(at, rounding.ToInt(buffered))
		out.BufferPercent.Set(at, rounding.ToInt(100*buffered/max(1, capacity)))
		before = now
	}
	if ps.CrashEffects != nil {
		s.recordProducerCrashes(out, ps, &losses[eventlog.LostToClientCrash])
	}
}

func (s *SceneRecorder) recordProducerCrashes(out *playback.Producer, ps *producers.Producer, losses *playback.Increments) {
	e, counted := ps.CrashEffects, 0.0
	for _, now := range s.producerSampleTimes(ps) {
		down := 0
		for _, x := range e.Crashes {
			if x.From <= now && now < x.To {
				down += len(x.Instances)
			}
		}
		out.Down.Set(playback.MillisOf(now), int64(min(down, out.Instances)))
		if lost := e.GeneratedRate.Integral(now) - e.SurvivingRate.Integral(now) + e.StalledRecordsLostBy(now); lost > counted {
			losses.Add(playback.MillisOf(now), lost-counted)
			counted = lost
		}
	}
}
