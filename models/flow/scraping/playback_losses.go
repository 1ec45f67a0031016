package scraping

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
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
		s.recordProducer(&s.scene.Producers[i], s.Producers.Outcome(i), &times)
	}
	for i := range s.samplers {
		times[eventlog.LostSkipped].AddTrack(s.samplers[i].skipped)
		times[eventlog.LostToRetention].AddTrack(s.samplers[i].deleted)
	}
	s.addIncidentLosses(&times)
	for _, outcome := range eventlog.LossOutcomes {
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
			list.Add(playback.MillisOf(s.Faults.BrokerFaults()[i].At),
				float64(max(1, len(s.Faults.BrokerFaults()[i].Brokers))))
		}
		return list
	}
	for _, at := range s.regularTimes()[1:] {
		list.Add(playback.MillisOf(at), 1)
	}
	return list
}

func (s *SceneRecorder) regularTimes() (times []sim.Time) {
	for k := 1; k < s.scraper.metrics.ScrapeCount; k++ {
		times = append(times, s.scraper.scrapeTime(k))
	}
	return times
}

// recordProducer records a producer's buffers and crashes, and adds the times of its losses.
func (s *SceneRecorder) recordProducer(out *playback.Producer, p producers.Outcome, losses *lossTimes) {
	times := s.sortedTimes(append(s.regularTimes(), p.BufferTurningPoints(playback.MinStall)...))
	for _, x := range p.SampleBuffers(times) {
		at := playback.MillisOf(x.At)
		losses[eventlog.LostToFullBuffer].Add(at, x.Dropped)
		losses[eventlog.LostExpired].Add(at, x.Expired)
		out.Buffered.Set(at, rounding.ToInt(x.Buffered))
		out.BufferPercent.Set(at, rounding.ToInt(100*x.Buffered/max(1, x.Capacity)))
	}
	if !p.HasCrashes() {
		return
	}
	counted := 0.0
	for _, now := range times {
		down, lost := p.CrashesAt(now)
		out.Down.Set(playback.MillisOf(now), int64(min(down, out.Instances)))
		if lost > counted {
			losses[eventlog.LostToClientCrash].Add(playback.MillisOf(now), lost-counted)
			counted = lost
		}
	}
}
