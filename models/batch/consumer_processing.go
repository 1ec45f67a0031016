package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A polledRecord is a range of records that poll has returned to the application. One thread processes them in
// order, and they finish at even intervals, unless the range isParallel. The delays are measured from the time at which
// processing of the poll began.
type polledRecord struct {
	record              recordID
	count               int32
	groupPartitionIndex groupPartitionID
	batch               batchID
	offset              kafka.Offset // of the first record
	createdAt           sim.Time     // of the first record
	result              attemptResult
	isDropped           bool          // a forwarding group has recognized it as a duplicate
	isParallel          bool          // each record has a thread of its own, and all start and finish together
	assignmentID        int64         // ID of the partition assignment under which the records were polled
	baseProcessingTime  time.Duration // time that a thread spends on the records without any slowdown
	startDelay          time.Duration // of the first record
	finishDelay         time.Duration // of the last record
	finishInterval      time.Duration // time from the finish of one record to that of the next
}

// threadCount returns the number of threads that process the records.
func (r *polledRecord) threadCount() int {
	if r.isParallel {
		return int(r.count)
	}
	return 1
}

// finishDelayOf returns the finish delay of the record with index k.
func (r *polledRecord) finishDelayOf(k int32) time.Duration {
	return r.finishDelay - r.finishInterval*time.Duration(r.count-1-k)
}

// finishTimes returns when the records finish if the last one does so at the given time.
func (r *polledRecord) finishTimes(end sim.Time) evenTimes {
	return evenTimes{end.Add(r.finishDelayOf(0) - r.finishDelay), end, r.count}
}

// finishedCount returns the number of records whose finish delay is at most elapsed.
func (r *polledRecord) finishedCount(elapsed time.Duration) int32 {
	switch {
	case r.finishDelay <= elapsed:
		return r.count
	case r.finishDelayOf(0) > elapsed:
		return 0
	}
	return 1 + int32((elapsed-r.finishDelayOf(0))/r.finishInterval)
}

// computeTimeUntil returns the CPU time that the records have used after the given delay. A thread computes first.
// Whatever a slowdown, a hang or a service adds is a wait.
func (r *polledRecord) computeTimeUntil(elapsed time.Duration) time.Duration {
	if r.count == 1 || r.isParallel {
		return time.Duration(r.count) * min(r.baseProcessingTime, max(0, elapsed-r.startDelay))
	}
	done := min(r.finishedCount(elapsed), r.count-1)
	perRecord := r.baseProcessingTime / time.Duration(r.count)
	if done == 0 {
		return min(perRecord, max(0, elapsed-r.startDelay))
	}
	return perRecord*time.Duration(done) + min(perRecord, elapsed-r.finishDelayOf(done-1))
}

// takeHead removes the first n records from r, which must have more, and returns them.
func (c *cluster) takeHead(r *polledRecord, n int32) polledRecord {
	head := *r
	head.finishDelay = r.finishDelayOf(n - 1)
	head.count = n
	if !r.isParallel {
		head.baseProcessingTime = r.baseProcessingTime / time.Duration(r.count) * time.Duration(n)
		r.startDelay = head.finishDelay
		r.baseProcessingTime -= head.baseProcessingTime
	}
	next, k := c.findRecord(r.record, n)
	if k > 0 {
		next = c.splitRange(next, k)
	}
	r.record = next
	r.count -= n
	r.offset += kafka.Offset(n)
	r.createdAt = c.records[next].first
	return head
}

// splitPollAt gives the record that a consumer is processing after the given delay an entry of its own in the poll.
// The records of every entry are then all finished, all in progress or all not yet begun.
func (c *cluster) splitPollAt(m *memberState, elapsed time.Duration) {
	for k := 0; k < len(m.polledRecords); k++ {
		r := &m.polledRecords[k]
		if r.count > 1 && !r.isParallel && r.startDelay <= elapsed && elapsed < r.finishDelay {
			head := c.takeHead(r, max(1, r.finishedCount(elapsed)))
			m.polledRecords = slices.Insert(m.polledRecords, k, head)
		}
	}
}

// A downstreamDependency is the external system that a consumer's application waits for while it
// processes a record. Each active slowdown fault multiplies the processing time by a factor.
type downstreamDependency struct {
	slowdownFactors []float64
	hangsUntil      sim.Time      // work on a new record cannot begin before this time (consumer_hang)
	commitWait      time.Duration // time that each record of the current poll waits for an implied commit
}

func (d *downstreamDependency) addSlowdown(factor float64) {
	d.slowdownFactors = append(d.slowdownFactors, factor)
}

func (d *downstreamDependency) removeSlowdown(factor float64) {
	if i := slices.Index(d.slowdownFactors, factor); i >= 0 {
		d.slowdownFactors = slices.Delete(d.slowdownFactors, i, i+1)
	}
}

// maxProcessingTime caps a record's processing time. It is longer than any simulation run, yet can
// be doubled without overflowing a time.Duration.
const maxProcessingTime = 100 * 365 * 24 * time.Hour

// slowedDuration returns how long the given work takes under the currently active slowdowns.
func (d *downstreamDependency) slowedDuration(work time.Duration) time.Duration {
	if len(d.slowdownFactors) == 0 {
		return work
	}
	return time.Duration(min(float64(work)*d.slowdownFactor(), float64(maxProcessingTime)))
}

// slowdownFactor returns the combined factor of the active slowdowns.
func (d *downstreamDependency) slowdownFactor() float64 {
	slow := 1.0
	for _, f := range d.slowdownFactors {
		slow *= f
	}
	return slow
}

// finishTime returns when work that a thread takes up at start is done.
func (d *downstreamDependency) finishTime(start sim.Time, work time.Duration) sim.Time {
	return max(start, d.hangsUntil).Add(d.slowedDuration(work))
}

// threadFreeTimes holds, for each thread of an application, the time at which it becomes free,
// measured from the start of a poll's processing.
type threadFreeTimes []time.Duration

// reset returns the free times of n idle threads (at least one), all zero. It reuses the receiver's
// memory.
func (c threadFreeTimes) reset(n int) threadFreeTimes {
	c = c[:0]
	for range max(1, n) {
		c = append(c, 0)
	}
	return c
}

// firstFreeThread returns the index of the thread that becomes free first. The lowest index wins a tie.
func (c threadFreeTimes) firstFreeThread() int {
	first := 0
	for t := range c {
		if c[t] < c[first] {
			first = t
		}
	}
	return first
}

// occupy makes the threads of a range busy until it is finished, given the first of them. Threads that take
// parallel ranges become free together, and take the ranges in the order of their indexes.
func (c threadFreeTimes) occupy(first int, r *polledRecord) {
	for t := range r.threadCount() {
		c[first+t] = r.finishDelay
	}
}

// assignRecordsToThreads assigns each range of records, in order, to the thread that becomes free first.
func (c threadFreeTimes) assignRecordsToThreads(
	records []polledRecord,
	d *downstreamDependency,
	processingStart sim.Time,
) {
	hang := d.hangsUntil.Sub(processingStart)
	for k := range records {
		r := &records[k]
		t := c.firstFreeThread()
		r.startDelay = c[t]
		start := min(max(r.startDelay, hang), maxProcessingTime)
		work := d.slowedDuration(r.baseProcessingTime) + time.Duration(r.count)*d.commitWait
		r.finishDelay = min(start+work, maxProcessingTime)
		if r.count > 1 && !r.isParallel {
			r.finishInterval = (r.finishDelay - start) / time.Duration(r.count)
		}
		c.occupy(t, r)
	}
}

// clientTimeForPoll returns the time that the client library itself spends on the current poll.
func (m *memberState) clientTimeForPoll() time.Duration {
	cost := host.ClientCPUCostOf(m.config.Client)
	count := 0
	for k := range m.polledRecords {
		count += int(m.polledRecords[k].count)
	}
	return cost.PerFetch + time.Duration(count)*cost.PerConsumedRecord
}

// drawProcessingTimes sets the baseProcessingTime of each range of a poll. It first divides a range around a slow
// record, or into the parts that several threads with a fixed time per record process at once.
func (cl *clients) drawProcessingTimes(m *memberState) {
	p := &m.config.Processing
	sampler := workload.ProcessingSampler{Processing: p, Random: &m.processingRandom, Limit: maxProcessingTime}
	if p.Threads <= 1 && p.Distribution != scenario.LognormalDistribution {
		for k := range m.polledRecords {
			_, m.polledRecords[k].baseProcessingTime = sampler.Next(m.polledRecords[k].count)
		}
		return
	}
	cl.undividedPoll = append(cl.undividedPoll[:0], m.polledRecords...)
	m.polledRecords = m.polledRecords[:0]
	threads := int32(p.Threads)
	assigned := int32(0)
	for k := 0; k < len(cl.undividedPoll); {
		r := &cl.undividedPoll[k]
		n := min(r.count, threads-assigned)
		base := p.Time
		r.isParallel = threads > 1 && r.count > 1
		if !r.isParallel {
			n, base = sampler.Next(r.count)
		}
		part := *r
		if n < r.count {
			part = cl.cluster.takeHead(r, n)
		} else {
			k++
		}
		part.baseProcessingTime = base
		assigned = (assigned + n) % max(1, threads)
		m.polledRecords = append(m.polledRecords, part)
	}
}

// startProcessing starts the application's work on the records that a consumer has just polled.
func (cl *clients) startProcessing(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	p := &m.config.Processing
	cl.cluster.setActivity(now, m, processing)
	cl.drawProcessingTimes(m)
	if p.Failing != nil {
		cl.decideAttemptResults(now, i)
	}
	m.processingStart = now.Add(m.clientTimeForPoll())
	if len(p.Calls) > 0 && len(m.polledRecords) > 0 {
		cl.startServiceCalls(i)
		return
	}
	cl.processingThreadFreeTimes = cl.processingThreadFreeTimes.reset(p.Threads)
	cl.processingThreadFreeTimes.assignRecordsToThreads(m.polledRecords, &m.downstreamDependency, m.processingStart)
	cl.schedulePollDone(now, m)
}

// schedulePollDone schedules the event for the time at which the last record of a poll is finished.
func (cl *clients) schedulePollDone(now sim.Time, m *memberState) {
	end := time.Duration(0)
	for k := range m.polledRecords {
		end = max(end, m.polledRecords[k].finishDelay)
	}
	m.pollGeneration++
	cl.engine.Schedule(max(now, m.processingStart.Add(end+m.calls.finalCommitWait)), evPollProcessingDone, m.node,
		m.pollGeneration)
}

// rescheduleProcessing recomputes the finish times of a poll's remaining records. It is called
// after the downstream dependency changes speed, or after the process was paused from pausedAt
// until now. A record that had already started keeps its duration, because the dependency continued
// to work in the meantime.
func (cl *clients) rescheduleProcessing(pausedAt, now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if !m.isProcessing || m.processingStart == sim.Never || len(m.config.Processing.Calls) > 0 {
		return
	}
	from := pausedAt.Sub(m.processingStart)
	resumeDelay := now.Sub(m.processingStart)
	threads := cl.processingThreadFreeTimes.reset(m.config.Processing.Threads)
	cl.cluster.splitPollAt(m, from)
	begun := 0
	for ; begun < len(m.polledRecords) && m.polledRecords[begun].startDelay < from; begun++ {
		r := &m.polledRecords[begun]
		if r.finishDelay > from {
			r.finishDelay = max(r.finishDelay, resumeDelay)
		}
		threads.occupy(threads.firstFreeThread(), r)
	}
	for t := range threads {
		threads[t] = max(threads[t], resumeDelay)
	}
	threads.assignRecordsToThreads(m.polledRecords[begun:], &m.downstreamDependency, m.processingStart)
	cl.processingThreadFreeTimes = threads
	cl.schedulePollDone(now, m)
}

// updateDownstreamSlowdown starts a hang, or starts or ends a slowdown, of a consumer's downstream dependency.
func (cl *clients) updateDownstreamSlowdown(now sim.Time, i memberID, change func(d *downstreamDependency)) {
	m := &cl.cluster.consumers.members[i]
	cl.cluster.consumers.groups[m.groupIndex].waits.hasMixedWork = true
	change(&m.downstreamDependency)
	history := &cl.cluster.consumers.groups[m.groupIndex].waits.history
	history.NoteSlowdown(timeSinceScenarioStart(now), m.indexInGroup, m.downstreamDependency.slowdownFactor())
	if !cl.net.processes[m.node].paused { // Skip a paused consumer, because resumeMember reschedules its processing.
		cl.rescheduleProcessing(now, now, i)
	}
}
