package producers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/quota"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// applyWriteLimits applies all write limits. Overloaded brokers would give a synchronous producer a
// backlog, so it is simulated again and slowed down to the rate that they accept.
func (st *Stage) applyWriteLimits() error {
	synchronous, err := st.simulateSynchronousProducers()
	if err != nil {
		return err
	}
	st.runSendQueues()
	for _, sp := range synchronous {
		for client := range st.producers {
			w := &st.producers[client]
			if w.ProducerIndex == sp.index && w.Backlog != nil && w.Backlog != &sp.outcome {
				sp.acceptedRates = append(sp.acceptedRates, acceptedRate{w.RateCurve, w.Backlog.Cause})
			}
		}
		if len(sp.acceptedRates) > 0 {
			st.runSynchronousProducer(&sp.synchronousInput)
		}
	}
	return nil
}

// runSendQueues simulates the backlog of every producer client whose writes are limited, by
// the effects or by the capacity of the brokers. It replaces the rates of the client's record
// streams with the rates that the brokers accept.
func (st *Stage) runSendQueues() {
	throttled := st.reroutedClientsWithQuotas()
	backlogs := st.Overload.Simulate(st.newSendQueues)
	mayBeOverloaded := backlogs != nil
	if !mayBeOverloaded {
		if len(st.Effects.WriteLimits())+len(throttled) == 0 {
			return
		}
		backlogs = st.newSendQueues()
	}
	_, last := st.LoadAndRunEnd()
	for client, b := range backlogs {
		if mayBeOverloaded || b.HasFutureLimits() || slices.Contains(throttled, client) {
			b.AdvanceTo(last, nil)
			st.applySendQueue(client, b)
		}
	}
	st.updateForwardedRates()
}

// newSendQueues returns the send queue of each client.
func (st *Stage) newSendQueues() []*sendqueue.Queue {
	queues := make([]*sendqueue.Queue, len(st.producers))
	for client := range queues {
		queues[client] = st.newSendQueue(client)
	}
	return queues
}

// newEmptySendQueue returns the send queue of a producer client, without any record streams.
func newEmptySendQueue(p *setup.Scenario, w *setup.Client, crashes []faults.ProducerCrash) *sendqueue.Queue {
	config := sendqueue.Config{
		Producer: w.Spec, OfferedRate: w.GeneratedRate(), Quota: quota.NewBudget(w.Quota, p.Streams),
		RecordsPerBuffer: w.BufferCapacityRecords(), RecordsPerBatch: setup.RecordsPerFullBatch(w.Spec),
		RunningInstances: func(at sim.Time) float64 { return faults.RunningInstances(w.Spec, crashes, at) },
		Warmup:           p.Spec.Warmup, Duration: p.Spec.Duration,
	}
	for _, c := range crashes {
		config.Crashes = append(config.Crashes, sendqueue.Crash{Span: c.Span, Fraction: c.RunningFraction})
	}
	return sendqueue.New(&config)
}

// newSendQueue returns the send queue of a producer client, with the write limits of its
// record streams. It starts from the application's rate, because a quota and the write limits fill
// the same buffer.
func (st *Stage) newSendQueue(client int) *sendqueue.Queue {
	w := &st.producers[client]
	var crashes []faults.ProducerCrash
	if w.crashEffects != nil {
		crashes = w.crashEffects.crashes
	}
	b := newEmptySendQueue(st.Scenario, &w.Client, crashes)
	for i := range st.Streams {
		if st.Streams[i].ProducerClientIndex == client {
			b.AddStream(i, &st.Streams[i])
		}
	}
	var limits []sendqueue.Limit
	for _, l := range st.Effects.WriteLimits() {
		if st.Streams[l.StreamIndex].ProducerClientIndex == client && l.From < l.To && l.RecordFraction > 0 {
			limits = append(limits, l)
		}
	}
	b.AddLimits(limits)
	return b
}

// applySendQueue stores the results of a client's backlog in the client and its record streams.
func (st *Stage) applySendQueue(client int, b *sendqueue.Queue) {
	if !b.HasQueued() && !b.HasDelayedRecords() {
		return
	}
	w := &st.producers[client]
	w.Backlog, w.RateCurve = b.Finish(st.ProducerTopicOf)
	for k := range b.Streams() {
		x := &b.Streams()[k]
		s := &st.Streams[x.Index()]
		s.SetAcceptedRate(x.AcceptedRate(), x.Delay())
		// applyWriteLimits discards the backlog of a synchronous producer.
		if w.Spec.Arrivals != scenario.SendAfterAck {
			st.Effects.RaiseLongestStall(s, x.LongestAckGap(), w.Backlog.Cause)
		}
	}
}

// updateForwardedRates gives each forwarded record stream the rate of its source. The time in the source's producer
// does not carry over, because the age of a copy counts from when it is forwarded.
func (st *Stage) updateForwardedRates() {
	for i := range st.Streams {
		if s := &st.Streams[i]; s.ForwardingGroupIndex != setup.NoIndex {
			s.SetAcceptedRate(st.Streams[s.SourceStreamIndex].RateCurve(), nil)
		}
	}
}
