// Package sendqueue simulates the records that queue in a producer client while brokers accept fewer than
// the application sends.
//
// Its input is a Config, the client's record streams, and the Limits that brokers put on them. Its output
// is an Outcome, and the accepted rate and the delay of each stream. A Queue works on copies of the streams,
// changes only itself and draws no random numbers. The caller applies the results.
package sendqueue

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/quota"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Queue simulates the records that queue in a producer client while brokers accept
// fewer than the application sends. It follows models/kafka/producer: a record waits outside the
// buffer for at most max.block.ms, and inside it until it is accepted or delivery.timeout.ms
// expires. All partitions share the buffer, so slow partitions also hold up the others.
type Queue struct {
	spec                      *scenario.Producer
	streams                   []Stream
	recordsPerBuffer          float64 // records that fit into the buffer of one instance
	recordsPerBatch           float64
	bufferCapacity            float64 // records that fit into the buffers of the running instances
	quota                     quota.Budget
	throttled                 *breakdown.Cause // the cause of waits for the quota
	futureLimits              []Limit          // sorted by start time
	runningInstances          func(sim.Time) float64
	futureCrashes             []Crash // sorted by time
	activeLimits              []Limit
	hasExtraLimits            bool       // the lanes include limits that were passed to AdvanceTo
	rateChanges               []sim.Time // future times at which the offered rate or its destination changes abruptly
	now, warmupEnd, loadEnd   sim.Time
	shortestStep, longestStep time.Duration
	stepLength                time.Duration // length of the next step
	bisectionSteps            int           // halvings with which the admitted records are found
	isFull                    bool          // the buffer was full in the last step
	blockedRecords            float64       // records that wait for space in the buffer
	blockedSince              sim.Time      // when the oldest blocked record was sent; now if there is none
	acceptedRate              recordstream.CurveBuilder
	outcome                   Outcome
}

const (
	// MinSteps limits the step length of a Queue to one minute in a 24-hour run.
	MinSteps = 24 * 60
	// MaxSteps keeps the steps of a 24-hour run at least one second long.
	MaxSteps = 24 * 60 * 60
	// maxBacklogChangePerStep is the fraction by which a backlog may change in one step.
	maxBacklogChangePerStep = 0.05
)

// minStepLength is the shortest step in any run.
const minStepLength = 100 * time.Millisecond

// A Config describes a producer client and its run.
type Config struct {
	Producer         *scenario.Producer
	OfferedRate      *workload.Curve // the application's rate
	RecordsPerBuffer float64         // records that fit into the buffer of one instance
	RecordsPerBatch  float64         // records that fit into one batch
	Quota            quota.Budget
	Crashes          []Crash                // sorted by time
	RunningInstances func(sim.Time) float64 // number of instances whose buffers are available
	Warmup, Duration time.Duration          // of the scenario
}

// A Crash is a period in which some instances of the producer are down.
type Crash struct {
	timespan.Span
	Fraction float64 // their fraction of the instances that were running, and thus of the queued records
}

// New returns an empty queue without any record streams.
func New(c *Config) *Queue {
	q := &Queue{
		spec: c.Producer, recordsPerBuffer: c.RecordsPerBuffer, recordsPerBatch: c.RecordsPerBatch, quota: c.Quota,
		runningInstances: c.RunningInstances, futureCrashes: c.Crashes, warmupEnd: sim.Time(c.Warmup),
		shortestStep: max(minStepLength, c.Duration/MaxSteps), longestStep: max(time.Second, c.Duration/MinSteps),
		bisectionSteps: exactBisectionSteps,
	}
	q.outcome.OfferedRate = c.OfferedRate
	q.outcome.Cause = new(breakdown.Cause)
	q.throttled = breakdown.CauseOf(wait.Throttled)
	q.stepLength = q.shortestStep
	q.loadEnd = c.OfferedRate.End()
	q.rateChanges = append(c.OfferedRate.Breakpoints(), q.warmupEnd, q.loadEnd)
	for _, crash := range c.Crashes {
		q.rateChanges = append(q.rateChanges, crash.From, min(crash.To, q.loadEnd))
	}
	slices.Sort(q.rateChanges)
	return q
}

// Streams returns the queue's parts, in the order in which they were added.
func (q *Queue) Streams() []Stream { return q.streams }

// RateChanges returns the future times at which the offered rate or its destination changes abruptly.
func (q *Queue) RateChanges() []sim.Time { return q.rateChanges }

// IsFull reports whether the buffer was full in the last step.
func (q *Queue) IsFull() bool { return q.isFull }

// BlockedRecords returns how many records of a stream wait for space in the buffer.
func (q *Queue) BlockedRecords(s *Stream) float64 { return float64(q.blockedRecords * s.share) }

// QuotaRate returns the records per second that the quota allows throughout a period, or +Inf.
func (q *Queue) QuotaRate(period timespan.Span) float64 { return q.quota.MaxRate(period) }

// AddStream adds a copy of one of the client's record streams. Limits refer to the stream by index, which
// is recordstream.NoIndex if the stream stands for all of the producer's streams.
func (q *Queue) AddStream(index int, s *recordstream.Stream) {
	rules := clientrules.ProducerOf(q.spec.Client)
	x := Stream{
		index: index, producer: q.spec, rules: rules, offered: *s, lanes: []writeLane{{width: 1, maxRate: math.Inf(1)}},
		isAdaptive:      clientrules.AvoidsSlowPartitions(q.spec),
		recordsPerRound: q.recordsPerBatch * float64(s.PartitionCount()*q.spec.Instances),
	}
	x.delay.Cause = q.outcome.Cause
	x.offered.SetAcceptedRate(q.outcome.OfferedRate, nil)
	q.streams = append(q.streams, x)
	for _, active := range s.ActivePeriods {
		q.rateChanges = append(q.rateChanges, active.From, active.To)
	}
	slices.Sort(q.rateChanges)
}

// UseCoarseSteps sets the range of the following steps, which still end where a rate or a limit changes, and lowers
// their precision. It saves time in a run with very many queues.
func (q *Queue) UseCoarseSteps(shortest, longest time.Duration) {
	q.shortestStep = shortest
	q.longestStep = longest
	q.stepLength = shortest
	q.bisectionSteps = coarseBisectionSteps
}

// AdvanceTo simulates the backlog until end, or until the load has ended and the backlog is empty.
// extra holds write limits that apply for this whole time, in addition to the backlog's own.
func (q *Queue) AdvanceTo(end sim.Time, extra []Limit) {
	rebuild := q.hasExtraLimits || len(extra) > 0
	q.hasExtraLimits = len(extra) > 0
	for ; q.now < end && (q.now < q.loadEnd || q.heldRecords() > 0); rebuild = false {
		until := min(end, q.updateLimits(extra, rebuild), q.now.Add(q.longestStep))
		for len(q.rateChanges) > 0 && q.rateChanges[0] <= q.now {
			q.rateChanges = q.rateChanges[1:]
			q.stepLength = q.shortestStep
		}
		if len(q.rateChanges) > 0 {
			until = min(until, q.rateChanges[0])
		}
		q.dropCrashedRecords()
		q.bufferCapacity = q.recordsPerBuffer * q.runningInstances(q.now)
		before := q.heldRecords()
		if before > 0 || q.exceedsLimit(timespan.Span{From: q.now, To: until}) {
			until = min(until, q.now.Add(q.stepLength))
		}
		step := timespan.Span{From: q.now, To: until}
		q.runStep(step)
		longest := min(q.longestStep, 4*q.stepLength)
		if change := math.Abs(q.heldRecords() - before); change > 0 {
			longest = time.Duration(min(float64(longest),
				float64(step.To.Sub(step.From))*maxBacklogChangePerStep*before/change))
		}
		q.stepLength = max(q.shortestStep, longest)
	}
}

// heldRecords returns the number of records that wait in the client.
func (q *Queue) heldRecords() float64 {
	n := q.blockedRecords
	for k := range q.streams {
		n += q.streams[k].QueuedRecords()
	}
	return n
}

// exceedsLimit reports whether the offered rate exceeds a write limit or the quota during a period.
func (q *Queue) exceedsLimit(x timespan.Span) bool {
	total := 0.0
	for k := range q.streams {
		s := &q.streams[k]
		peak := s.offered.PeakRate(x.From, x.To)
		total += peak
		if slices.ContainsFunc(s.lanes, func(l writeLane) bool { return peak*l.width > l.maxRate }) {
			return true
		}
	}
	return total > q.quota.MaxRate(x)
}

// offeredRecords returns how many records the application passes to the client between two times.
func (q *Queue) offeredRecords(from, to sim.Time) (n float64) {
	for k := range q.streams {
		n += q.streams[k].offered.RecordsBetween(from, to)
	}
	return n
}

// dropCrashedRecords removes the records that instances hold in the backlog when they crash.
func (q *Queue) dropCrashedRecords() {
	for ; len(q.futureCrashes) > 0 && q.futureCrashes[0].From <= q.now; q.futureCrashes = q.futureCrashes[1:] {
		part := q.futureCrashes[0].Fraction
		q.outcome.CrashedRecords += float64(part * q.heldRecords())
		q.blockedRecords *= 1 - part
		for k := range q.streams {
			q.streams[k].outcomes.Crashed += float64(part * q.streams[k].QueuedRecords())
			for i := range q.streams[k].lanes {
				q.streams[k].lanes[i].queued *= 1 - part
			}
		}
	}
}
