package load

import (
	"context"
	"math"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

const (
	// minProcessingSleep is the shortest time that the simulated application sleeps. Records that
	// finish within it are journaled together. It limits how late a completion is recorded, and
	// does not change the processing time.
	minProcessingSleep = 250 * time.Microsecond
	// maxBackloggedPollTime is the longest that a poll takes when records are already waiting.
	maxBackloggedPollTime = time.Millisecond
	// maxOversleepCredit is the most oversleep from one poll that the next poll compensates for. A
	// longer delay means that the host was busy, which would also delay a real application.
	maxOversleepCredit = 2 * time.Millisecond
)

// A polledRecord is a record that a poll has returned to the application.
type polledRecord struct {
	topicIndex uint16
	record     *kgo.Record
}

// A recordProcessor simulates the time that an application spends processing records.
type recordProcessor struct {
	config       scenario.Processing
	stream       rng.Stream
	overslept    time.Duration // how much longer than planned the last poll's processing took
	threadFreeAt []int64       // Unix ns at which each thread becomes free
	preciseSleeper
}

func newRecordProcessor(p *Plan, g *scenario.Group) recordProcessor {
	purpose := "processing"
	if p.Life > 0 {
		purpose += ", life " + strconv.Itoa(p.Life)
	}
	return recordProcessor{config: g.Processing, stream: rng.New(p.Seed, p.entityName(0), purpose)}
}

// sampleDuration returns a random processing time for one record, multiplied by slowdown.
func (w *recordProcessor) sampleDuration(slowdown float64) time.Duration {
	d := time.Duration(0)
	switch w.config.Distribution {
	case scenario.FixedTime:
		d = w.config.Time
	case scenario.ExponentialTime:
		d = w.stream.ExpDuration(w.config.Time)
	case scenario.LognormalTime:
		d = w.sampleLognormal()
	}
	return time.Duration(float64(d) * slowdown)
}

// sampleLognormal draws from the lognormal distribution with the configured mean and 99th
// percentile. As in the simulator, sigma = z − √(z² − 2 ln(p99/mean)) and mu = ln mean − sigma²/2,
// with z = 2.326.
func (w *recordProcessor) sampleLognormal() time.Duration {
	root := rng.Z99*rng.Z99 - 2*math.Log(float64(w.config.P99)/float64(w.config.Time))
	sigma := rng.Z99 - math.Sqrt(max(0, root))
	return time.Duration(float64(w.config.Time) * math.Exp(sigma*w.stream.Norm()-sigma*sigma/2))
}

// A processingTask is a record that is being processed.
type processingTask struct {
	polledRecord
	end int64 // completion time in Unix ns
}

// process simulates the processing of polled records. Each record goes, in order, to the first free
// thread and is journaled when its processing time has elapsed. Only ctx interrupts it; a consumer
// that is asked to leave finishes its records first.
func (m *consumer) process(ctx context.Context, polledAt int64, records []polledRecord) {
	w := &m.processor
	if len(records) == 0 {
		w.overslept = 0
		return
	}
	if len(w.config.Calls) > 0 {
		m.processWithServiceCalls(ctx, records)
		return
	}
	start := polledAt - int64(w.overslept)
	threads := max(1, w.config.Threads)
	w.threadFreeAt = w.threadFreeAt[:0]
	for range threads {
		w.threadFreeAt = append(w.threadFreeAt, start)
	}
	running := make([]processingTask, 0, threads)
	last := start
	for next := 0; next < len(records) || len(running) > 0; {
		for next < len(records) && len(running) < threads {
			free := earliestFreeThread(w.threadFreeAt)
			w.threadFreeAt[free] += int64(w.sampleDuration(m.slowdown()))
			running = append(running, processingTask{records[next], w.threadFreeAt[free]})
			next++
		}
		first := 0
		for k := range running {
			if running[k].end < running[first].end {
				first = k
			}
		}
		t := running[first]
		running[first] = running[len(running)-1]
		running = running[:len(running)-1]
		last = t.end
		// Always sleep for the last record, however short the wait, so that the processing rate
		// stays accurate.
		final := next == len(records) && len(running) == 0
		if wake := nowNanos(); t.end > wake && (final || t.end-wake > int64(minProcessingSleep)) && !w.sleepUntil(t.end, ctx.Done()) {
			return
		}
		m.recordProcessed(t.polledRecord, t.end)
	}
	w.overslept = min(maxOversleepCredit, max(0, time.Duration(nowNanos()-last)))
}

// earliestFreeThread returns the index of the thread that becomes free first. Ties go to the lowest
// index.
func earliestFreeThread(ends []int64) int {
	first := 0
	for k := range ends {
		if ends[k] < ends[first] {
			first = k
		}
	}
	return first
}

// recordProcessed writes a Processed journal entry, stamped with end or the current time, whichever
// is later.
func (m *consumer) recordProcessed(p polledRecord, end int64) {
	e := journal.Entry{
		Kind: journal.Processed, At: max(end, nowNanos()), Topic: p.topicIndex, Partition: p.record.Partition, Offset: p.record.Offset,
	}
	var err error
	if e.ID, e.ScheduledAt, err = DecodeValue(p.record.Value); err != nil {
		e.Code = journal.CodeForeignRecord
	}
	m.journal.Append(e)
}
