package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/quota"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// applyWriteLimits simulates the backlog of every producer client whose writes are limited, by
// sm.writeLimits or by the capacity of the brokers. It replaces the rates of the client's record
// streams with the rates that the brokers accept.
func (sm *simulation) applyWriteLimits() {
	throttled := sm.reroutedClientsWithQuotas()
	intervals := sm.findOverloadIntervals()
	if len(sm.writeLimits)+len(throttled) == 0 && intervals == nil {
		return
	}
	backlogs := make([]*sendqueue.Queue, len(sm.producers))
	for client := range backlogs {
		backlogs[client] = sm.newClientBacklog(client)
	}
	if intervals != nil {
		sm.simulateOverload(intervals, backlogs)
	}
	_, last := sm.loadAndRunEnd()
	for client, b := range backlogs {
		if intervals != nil || b.HasFutureLimits() || slices.Contains(throttled, client) {
			b.AdvanceTo(last, nil)
			sm.applyBacklog(client, b)
		}
	}
	sm.updateForwardedRates()
}

// newProducerBacklog returns the empty send queue of a producer client, without any record streams.
func (p *precomputedScenario) newProducerBacklog(w *producerState) *sendqueue.Queue {
	var crashes []producerCrash
	if w.crashEffects != nil {
		crashes = w.crashEffects.crashes
	}
	config := sendqueue.Config{
		Producer: w.spec, OfferedRate: w.generatedRate(), Quota: quota.NewBudget(w.quota, p.streams),
		RecordsPerBuffer: w.bufferCapacityRecords(), RecordsPerBatch: recordsPerFullBatch(w.spec),
		RunningInstances: func(at sim.Time) float64 { return runningInstances(w.spec, crashes, at) },
		Warmup:           p.spec.Warmup, Duration: p.spec.Duration,
	}
	for _, c := range crashes {
		config.Crashes = append(config.Crashes, sendqueue.Crash{Span: c.Span, Fraction: c.runningFraction})
	}
	return sendqueue.New(&config)
}

// newClientBacklog returns the empty backlog of a producer client, with the write limits of its
// record streams. It starts from the application's rate, because a quota and the write limits fill
// the same buffer.
func (sm *simulation) newClientBacklog(client int) *sendqueue.Queue {
	w := &sm.producers[client]
	b := sm.newProducerBacklog(w)
	for i := range sm.streams {
		if sm.streams[i].ProducerClientIndex == client {
			b.AddStream(i, &sm.streams[i])
		}
	}
	var limits []sendqueue.Limit
	for _, l := range sm.writeLimits {
		if sm.streams[l.StreamIndex].ProducerClientIndex == client && l.From < l.To && l.RecordFraction > 0 {
			limits = append(limits, l)
		}
	}
	b.AddLimits(limits)
	return b
}

// applyBacklog stores the results of a client's backlog in the client and its record streams.
func (sm *simulation) applyBacklog(client int, b *sendqueue.Queue) {
	if !b.HasQueued() && !b.HasDelayedRecords() {
		return
	}
	w := &sm.producers[client]
	w.backlog, w.rateCurve = b.Finish(sm.producerTopicOf)
	for k := range b.Streams() {
		x := &b.Streams()[k]
		s := &sm.streams[x.Index()]
		s.SetAcceptedRate(x.AcceptedRate(), x.Delay())
		// limitProducers discards the backlog of a synchronous producer.
		if t := &sm.topicResults[s.TopicIndex]; w.spec.Arrivals != scenario.SendAfterAck {
			t.LongestProduceStall = max(t.LongestProduceStall, x.LongestAckGap())
		}
	}
}

// updateForwardedRates gives each forwarded record stream the rate and the delay of its source.
func (sm *simulation) updateForwardedRates() {
	for i := range sm.streams {
		if s := &sm.streams[i]; s.ForwardingGroupIndex != noIndex {
			source := &sm.streams[s.SourceStreamIndex]
			s.SetAcceptedRate(source.RateCurve(), source.Delay())
		}
	}
}

// generatedRate returns the rate at which the application generates records.
func (ps *producerState) generatedRate() *workload.Curve {
	if ps.backlog == nil {
		return ps.rateCurve
	}
	return ps.backlog.OfferedRate
}
