package calls

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// publishLimitAt returns how a service's producer holds up or fails the service's calls if brokers
// accept the given records/s, or any rate if that is 0. A service that does not wait for
// acknowledgements waits only for space in the buffer, which also becomes free when records expire.
func publishLimitAt(p *setup.Scenario, service int, rate float64) (l timelapse.PublishLimit) {
	s := &p.Spec.Services[service]
	w := &p.Clients[*s.Publishes]
	c := &w.Spec.Config
	byClient, total := producers.OversizedFractions(w.Spec, w.Spec.RecordSize, &p.Spec.Topics[w.Spec.Topic])
	l.FailedFraction = byClient
	if s.Acknowledged && c.Acks != scenario.AcksNone {
		l.FailedFraction = total
	}
	l.RecordsPerSecond = rate
	l.Timeout = c.DeliveryTimeout
	if rate > 0 && !s.Acknowledged {
		buffer := float64(w.Spec.Instances) * w.BufferCapacityRecords()
		l.RecordsPerSecond = max(rate, buffer/c.DeliveryTimeout.Seconds())
		l.Timeout = c.MaxBlock
		l.BurstSeconds = buffer / l.RecordsPerSecond
	}
	return l
}

// quotaPublishLimit returns the limit that applies to a service's records for the whole run.
func quotaPublishLimit(p *setup.Scenario, service int) timelapse.PublishLimit {
	quota := p.Clients[*p.Spec.Services[service].Publishes].Quota
	if quota == nil {
		return publishLimitAt(p, service, 0)
	}
	loadEnd, _ := p.LoadAndRunEnd()
	l := publishLimitAt(p, service, quota.MinAllowedRate(p.Streams, 0, loadEnd))
	l.BurstSeconds += quota.BurstWindow().Seconds()
	return l
}

// addPublishSlowdowns passes to the service model when degraded or overloaded brokers hold up the
// records of a service. The service's usual acknowledgement latencies must already be set.
func (st *Stage) addPublishSlowdowns(services *timelapse.DayInput, service int) {
	producer := st.Spec.Services[service].Publishes
	if producer == nil {
		return
	}
	causes := &st.serviceRun.causesByService[service]
	add := func(x timespan.Span, latencies []time.Duration, rate float64, cause *breakdown.Cause) {
		if len(latencies) > 0 || rate > 0 {
			causes.slowdowns = append(causes.slowdowns, breakdown.Stall{Span: x, Cause: cause})
			services.PublishSlowdowns = append(services.PublishSlowdowns, timelapse.PublishSlowdown{
				ServiceIndex: service, From: x.From, To: x.To, AddedLatencies: latencies,
				Limit: publishLimitAt(st.Scenario, service, rate),
			})
		}
	}
	for k := range st.Degradation.Periods() {
		x := &st.Degradation.Periods()[k]
		latency, rate := st.degradedWritesOf(x, *producer)
		add(x.Span, addedLatencies(latency, services.AckLatenciesByService[service]), rate,
			st.degradedCauseOf(x, *producer))
	}
	if b := st.Producers.All()[*producer].Backlog; b == nil || b.ThrottledTime == b.BacklogTime {
		return
	}
	for i := range st.Streams {
		if s := &st.Streams[i]; s.IsWrittenBy(*producer) {
			for _, x := range backloggedRates(s) {
				add(x.Span, nil, x.MaxRecordsPerSecond, s.Delay().Cause)
			}
		}
	}
}

// degradedWritesOf returns a producer's latency in a degraded period. If it has keys, it cannot avoid
// slow partitions, and maxRate is the rate at which the slowest still keep up. Otherwise it is 0.
func (st *Stage) degradedWritesOf(x *degradation.Period, producer int) (latency *stats.Sketch, maxRate float64) {
	const totalWeight = 1e6
	latency = new(stats.Sketch)
	for w, i := range x.StreamIndexesByWriter {
		if !st.Streams[i].IsWrittenBy(producer) {
			continue
		}
		latency.MergeScaled(&x.AtMeanLoad.Writers[w].Latency, 1, totalWeight*x.StreamSharesByWriter[w])
		for _, l := range x.AtPeakLoad.Writers[w].Limits {
			rate := max(effects.MinGroupRate, l.RecordsPerSecond/(l.RecordFraction*x.StreamSharesByWriter[w]))
			if st.Spec.Producers[producer].Keys.Count > 0 && (maxRate == 0 || rate < maxRate) {
				maxRate = rate
			}
		}
	}
	return latency, maxRate
}

// addedLatencies returns by how much each quantile of a latency exceeds the usual one.
func addedLatencies(latency *stats.Sketch, usual []time.Duration) (added []time.Duration) {
	if len(usual) == 0 || latency.Count() == 0 {
		return nil
	}
	for i, d := range ackLatencyQuantiles(latency) {
		added = append(added, max(0, d-usual[i]))
	}
	return added
}

// acceptedRateTolerance is the relative change of an accepted rate that starts a new period.
const acceptedRateTolerance = 0.05

// backloggedRates returns the periods in which the stream's records queue in the producer, with the
// rate that the brokers accept.
func backloggedRates(s *recordstream.Stream) (list effects.GroupRateLimits) {
	if s.Delay() == nil {
		return nil
	}
	for _, x := range s.Delay().Samples {
		rate := max(effects.MinGroupRate, s.SentRecords(x.From, x.To)/x.To.Sub(x.From).Seconds())
		if n := len(list) - 1; n >= 0 && list[n].To == x.From &&
			math.Abs(rate-list[n].MaxRecordsPerSecond) <= acceptedRateTolerance*rate {
			list[n].To = x.To
		} else {
			list = append(list, effects.GroupRateLimit{Span: x.Span, MaxRecordsPerSecond: rate})
		}
	}
	return list
}
