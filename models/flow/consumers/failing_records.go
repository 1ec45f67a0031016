package consumers

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// failingRecords tracks the records that a group fails to process, because of processing.failures
// or a failed service call. Its zero value describes a group without failures.
type failingRecords struct {
	policy      *scenario.ProcessingFailures
	schedule    retry.Schedule
	attemptTime time.Duration
	random      rng.Stream

	counts           failureCounts
	retryTopicDelays []retryTopicDelay

	callsCountedUntil   sim.Time // end of the periods whose failed service calls have been counted
	callsFailFrom       sim.Time // start of the first period with failed calls
	backlogAtCallsCount float64  // the group's backlog at callsCountedUntil
}

// failureCounts holds the numbers of failed records by outcome. The outcomes overlap: a retried
// record may also be skipped or dead-lettered.
type failureCounts struct{ retried, skipped, deadLettered, outOfOrder, awaitingRetry float64 }

// addOutcome counts records that the consumer gave up on. It ignores any other outcome.
func (c *failureCounts) addOutcome(outcome scenario.FailureAction, records float64) {
	switch outcome {
	case scenario.SkipRecord:
		c.skipped += records
	case scenario.DeadLetter:
		c.deadLettered += records
	case scenario.BlockAndRetry, scenario.RetryTopic:
	}
}

// A retryTopicDelay is a number of records that spend the same time in the retry topic.
type retryTopicDelay struct {
	records float64
	delay   time.Duration
}

// prepare sets up the group's processing failures, if it has any.
func (f *failingRecords) prepare(g *group, seed uint64) {
	policy := g.spec.Processing.Failing
	if policy == nil {
		return
	}
	f.policy = policy
	f.random = rng.New(seed, "group/"+g.spec.Name, "failures")
	// The consumer fetches the record again for each attempt.
	f.attemptTime = g.spec.Processing.Time + 2*g.oneWayNetworkDelay + 1
	f.attemptTime += g.share.RedeliveryWait()
	f.schedule = retry.ScheduleOf(g.spec, f.attemptTime)
	// A consumer that sleeps makes its attempts during the blocked time. Retries without a backoff
	// add only one record to each poll.
	if (len(policy.Pauses) > 0 && !policy.BackoffBlocksConsumer()) || g.spec.IsShareGroup() {
		g.processingCost.attemptsPerRecord += float64(policy.Share * f.schedule.Retries)
	}
	if classify.BlocksOnFailingRecords(g.spec) {
		g.retries.prepare(g)
	}
}

// secondsForFailedCalls returns the time per record that a member spends on retries of failed
// service calls. The calling thread sleeps during a blocking backoff, and under Spring the whole
// consumer does (onServiceCallFailed in models/batch).
func (f *failingRecords) secondsForFailedCalls(g *group, x *timelapse.ProcessingTime) float64 {
	if x.FailedFraction == 0 {
		return 0
	}
	policy := g.spec.Processing.Failing
	r := retry.ExpectedForCalls(policy, func(time.Duration) float64 { return x.FailedFraction })
	attempts := r.Retries * x.SecondsPerRecordAlone
	switch {
	// Records from the retry topic wait for no thread, and fail at most once per backoff.
	case policy.Then != scenario.BlockAndRetry:
		return min(r.Retries, float64(len(policy.Pauses))) * x.SecondsPerRecordAlone
	case policy.Backoff != scenario.SleepBetweenPolls:
		r.BackoffSeconds /= g.processingCost.threadCount
	}
	return min(attempts+r.BackoffSeconds, time.Hour.Seconds()) // The limit keeps the length of a poll from overflowing.
}

// callFailureSamples is the number of first attempts, spread evenly over a period, from which the
// outcomes of the period's failed calls are averaged. Late attempts are retried after the period.
const callFailureSamples = 64

// countFailedCalls counts the records whose service calls have failed since the last count. It must
// be called before the services' current behavior is replaced by the next one.
func (f *failingRecords) countFailedCalls(g *group) {
	periods := g.services.latencies
	if f.policy == nil || len(periods) == 0 {
		return
	}
	from := f.callsCountedUntil
	length := g.now.Sub(f.callsCountedUntil)
	available := f.backlogAtCallsCount + g.recordsBetween(from, g.now)
	f.callsCountedUntil = g.now
	f.backlogAtCallsCount, _ = g.totalLag(g.now)
	if periods[0].FailedFraction == 0 || length <= 0 {
		return
	}
	if f.counts == (failureCounts{}) {
		f.callsFailFrom = from
	}
	capacity := float64(g.spec.ActiveMembers(g.metrics.runningMemberCount, len(g.partitions))) * length.Seconds() *
		g.usualThroughput()
	records := min(available, capacity) / callFailureSamples
	for i := range callFailureSamples {
		at := from.Add(timespan.Scale(length, (float64(i)+0.5)/callFailureSamples))
		r := retry.ExpectedForCalls(f.policy, func(elapsed time.Duration) float64 {
			next := sort.Search(len(periods), func(k int) bool { return periods[k].From > at.Add(elapsed) })
			return periods[max(0, next-1)].FailedFraction
		})
		f.counts.retried += float64(records * r.Retried)
		f.counts.addOutcome(f.policy.Then, records*r.Abandoned)
		f.counts.addOutcome(f.policy.Last, records*r.Abandoned)
		if f.policy.Then == scenario.RetryTopic && r.Retried > 0 {
			f.countCallsInRetryTopic(g, records, r, length)
		}
	}
}

// countCallsInRetryTopic counts the delays and the reordering among records whose failed service
// calls are retried through the retry topic. length is how long the services behave as they do now.
func (f *failingRecords) countCallsInRetryTopic(g *group, records float64, r retry.Calls, length time.Duration) {
	longest := max(length, timespan.Scale(slices.Max(f.policy.Pauses), float64(len(f.policy.Pauses))))
	delay := time.Duration(min(r.BackoffSeconds/r.Retried, longest.Seconds()) * float64(time.Second))
	delivered := records * (r.Retried - r.Abandoned)
	// Abandoned records stay in order, because the records behind them also fail every attempt.
	f.countReorderedRecords(g, delivered, delay)
	if f.policy.Last != scenario.SkipRecord {
		delivered = records * r.Retried
	}
	f.retryTopicDelays = append(f.retryTopicDelays, retryTopicDelay{delivered, delay})
}

// countReorderedRecords counts how many of the records that wait for delay in the retry topic are
// processed out of order. That happens if the record's producer instance writes another record to
// its partition in the meantime.
func (f *failingRecords) countReorderedRecords(g *group, records float64, delay time.Duration) {
	instances := 0
	for k := range g.streams {
		instances += g.producerSpecs[g.streams[k].ProducerIndex].Instances
	}
	end := g.timeline.loadEnd
	rate := g.recordsBetween(0, end) / end.Sub(0).Seconds() / float64(max(1, instances)*len(g.partitions))
	f.counts.outOfOrder -= float64(records * math.Expm1(-rate*delay.Seconds())) // Poisson arrivals
}

// finish completes the failure counts at the end of the run, and moves the records that
// were skipped or still wait in the retry topic to the group's unprocessed records.
func (f *failingRecords) finish(g *group) {
	if f.policy == nil {
		return
	}
	f.countFailedCalls(g)
	processed, total := g.processedByStream()
	if total <= 0 {
		return
	}
	if f.policy.Then != scenario.BlockAndRetry || g.spec.IsShareGroup() {
		f.countNonBlockingFailures(g, total)
	}
	for k, n := range processed {
		g.countDropped(&g.unprocessedCountsByStream[k],
			g.countOf(f.skipWay(g), min(n, f.counts.skipped*n/total), f.firstFailureTime()))
		g.unprocessedCountsByStream[k].Pending += min(n, f.counts.awaitingRetry*n/total)
	}
}

// skipWay returns how the group gives up on a record.
func (f *failingRecords) skipWay(g *group) way.Way {
	if g.spec.IsShareGroup() && f.policy.Then != scenario.SkipRecord {
		return way.DeliveryLimit
	}
	return way.ProcessingFailed
}

// firstFailureTime returns from when records fail: throughout the run, or since calls first failed.
func (f *failingRecords) firstFailureTime() sim.Time {
	if f.policy.Share > 0 {
		return 0
	}
	return f.callsFailFrom
}

// countNonBlockingFailures draws how many of the processed records failed, and counts their
// outcomes.
func (f *failingRecords) countNonBlockingFailures(g *group, processed float64) {
	failed := drawBinomial(&f.random, processed, f.policy.Share)
	if !retry.GivesUp(f.policy.Then) { // The record goes to a retry topic, or a share consumer releases it.
		f.counts.retried += failed
		finishedBefore := g.timeline.runEnd.Add(-min(f.schedule.Duration, g.timeline.runEnd.Sub(0)))
		f.counts.awaitingRetry = failed * min(1, g.recordsBetween(min(finishedBefore, g.now), g.now)/processed)
		failed -= f.counts.awaitingRetry
		if failed > 0 && f.schedule.Outcome != scenario.SkipRecord {
			f.countReorderedRecords(g, failed, f.schedule.Duration)
			f.retryTopicDelays = append(f.retryTopicDelays, retryTopicDelay{failed, f.schedule.Duration})
		}
	}
	f.counts.addOutcome(f.schedule.Outcome, failed)
}

// drawBinomial returns the number of successes in n trials with probability p each. It uses the
// normal approximation if at least minMeanForNormalApproximation successes are expected.
func drawBinomial(random *rng.Stream, n, p float64) (successes float64) {
	const minMeanForNormalApproximation = 100
	if mean := n * p; mean >= minMeanForNormalApproximation {
		return min(n, max(0, math.Round(mean+float64(random.Norm()*math.Sqrt(mean*(1-p))))))
	}
	for p > 0 {
		n -= drawGeometric(random, p)
		if n < 0 {
			break
		}
		successes++
	}
	return successes
}

// drawGeometric returns the number of trials up to and including the first success.
func drawGeometric(random *rng.Stream, p float64) float64 {
	return 1 + math.Floor(random.Exp()/-math.Log1p(-p))
}

// addResults adds the counts of failed records to the group's results, divided among its
// topics by their processed records, and adds the delays of the retry topic to the latencies.
func (f *failingRecords) addResults(g *group, topics []tally.TopicConsumption) {
	if f.policy == nil {
		return
	}
	all := max(g.recordsBetween(0, g.now), backlog.Epsilon)
	for t := range topics {
		share := 0.0
		out := &topics[t]
		for k := range g.streams {
			if g.streams[k].groupTopicIndex == t {
				share += g.streams[k].unabortedRecordsBetween(0, g.now) / all
			}
		}
		out.CanProcessingFail = true
		out.RetriedRecords = rounding.ToInt(share * f.counts.retried)
		out.DeadLetteredRecords = rounding.ToInt(share * f.counts.deadLettered)
		out.OutOfOrderRecords += rounding.ToInt(share * f.counts.outOfOrder)
		out.DeliveryLatency = f.withRetryTopicDelays(out.DeliveryLatency, all)
	}
}

// withRetryTopicDelays returns a copy of a latency distribution in which the retried fraction of
// all records is delayed.
func (f *failingRecords) withRetryTopicDelays(latency *stats.Sketch, allRecords float64) *stats.Sketch {
	if len(f.retryTopicDelays) == 0 {
		return latency
	}
	out := new(stats.Sketch)
	weight := float64(latency.Count())
	undelayed := weight
	for _, d := range f.retryTopicDelays {
		var delayed stats.Sketch
		baseline.MergeWithOffset(&delayed, latency, float64(d.delay))
		out.MergeScaled(&delayed, 1, weight*d.records/allRecords)
		undelayed -= weight * d.records / allRecords
	}
	out.MergeScaled(latency, 1, max(0, undelayed))
	return out
}
