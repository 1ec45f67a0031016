package load

import (
	"context"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

const (
	// minProcessingSleep is the shortest sleep that simulates processing. A record that is due to
	// finish sooner is written to the journal without sleeping. This saves wake-ups and does not
	// change the total processing time.
	minProcessingSleep = 250 * time.Microsecond
	// maxPollTimeWithBacklog is the longest that a poll takes when records are already waiting. A
	// longer poll means that the consumer was idle.
	maxPollTimeWithBacklog = time.Millisecond
	// maxOversleepCompensation limits the correction for imprecise timers. If simulating one poll's
	// processing sleeps too long, the next poll's processing is shortened by up to this much. A
	// longer delay means that the host was busy, which would also delay a real application.
	maxOversleepCompensation = 2 * time.Millisecond
)

type polledRecord struct {
	topicIndex uint16
	record     *kgo.Record
}

// A recordProcessor simulates the time that an application spends processing records.
type recordProcessor struct {
	config scenario.Processing
	random rng.Stream
	// how much longer than planned the last poll's simulated processing took, because of late wake-ups
	oversleepInLastPoll time.Duration
	threadFreeAtNanos   []int64 // when each processing thread becomes free, in Unix nanoseconds
	preciseSleeper
}

func newRecordProcessor(p *ClientProcessConfig, g *scenario.Group) recordProcessor {
	purpose := "processing"
	if p.Life > 0 {
		purpose += ", life " + strconv.Itoa(p.Life)
	}
	return recordProcessor{config: g.Processing, random: rng.New(p.Seed, p.simulatedClientName(0), purpose)}
}

// sampleProcessingTime returns a random processing time for one record, multiplied by slowdown.
func (w *recordProcessor) sampleProcessingTime(slowdown float64) time.Duration {
	d := time.Duration(0)
	switch w.config.Distribution {
	case scenario.FixedDistribution:
		d = w.config.Time
	case scenario.ExponentialDistribution:
		d = w.random.ExpDuration(w.config.Time)
	case scenario.LognormalDistribution:
		d = w.sampleLognormal()
	}
	return time.Duration(float64(d) * slowdown)
}

// sampleLognormal draws from the lognormal distribution with the configured mean and 99th
// percentile. As in the simulator, sigma = z − √(z² − 2 ln(p99/mean)) and mu = ln mean − sigma²/2,
// with z = 2.326.
func (w *recordProcessor) sampleLognormal() time.Duration {
	root := rng.StdNormalP99*rng.StdNormalP99 - 2*math.Log(float64(w.config.P99)/float64(w.config.Time))
	sigma := rng.StdNormalP99 - math.Sqrt(max(0, root))
	return time.Duration(float64(w.config.Time) * math.Exp(sigma*w.random.Norm()-sigma*sigma/2))
}

type processingTask struct {
	polledRecord
	endNanos int64 // when the record's processing finishes, in Unix nanoseconds
}

// processRecords simulates the processing of polled records by sleeping. Each record goes, in
// order, to the first free thread, and is written to the journal when its processing time has
// elapsed. Only ctx interrupts the processing; a consumer that is asked to shut down finishes its
// records first.
func (m *consumer) processRecords(ctx context.Context, polledAt int64, records []polledRecord) {
	w := &m.processor
	if len(records) == 0 {
		w.oversleepInLastPoll = 0
		return
	}
	if len(w.config.Calls) > 0 {
		m.processWithServiceCalls(ctx, records)
		return
	}
	start := polledAt - int64(w.oversleepInLastPoll)
	threads := max(1, w.config.Threads)
	w.threadFreeAtNanos = w.threadFreeAtNanos[:0]
	for range threads {
		w.threadFreeAtNanos = append(w.threadFreeAtNanos, start)
	}
	running := make([]processingTask, 0, threads)
	last := start
	for next := 0; next < len(records) || len(running) > 0; {
		for next < len(records) && len(running) < threads {
			free := slices.Index(w.threadFreeAtNanos, slices.Min(w.threadFreeAtNanos))
			w.threadFreeAtNanos[free] += int64(w.sampleProcessingTime(m.slowdownFactor()))
			running = append(running, processingTask{records[next], w.threadFreeAtNanos[free]})
			next++
		}
		first := 0
		for k := range running {
			if running[k].endNanos < running[first].endNanos {
				first = k
			}
		}
		t := running[first]
		running[first] = running[len(running)-1]
		running = running[:len(running)-1]
		last = t.endNanos
		// Always sleep for the last record, however short the wait, so that the processing rate
		// stays accurate.
		final := next == len(records) && len(running) == 0
		wake := nowNanos()
		if t.endNanos > wake && (final || t.endNanos-wake > int64(minProcessingSleep)) &&
			!w.sleepUntil(t.endNanos, ctx.Done()) {
			return
		}
		m.journalProcessedRecord(t.polledRecord, t.endNanos)
	}
	w.oversleepInLastPoll = min(maxOversleepCompensation, max(0, time.Duration(nowNanos()-last)))
}

// journalProcessedRecord writes a RecordProcessed journal entry. The entry's time is the planned
// end of processing or the current time, whichever is later.
func (m *consumer) journalProcessedRecord(p polledRecord, end int64) {
	e := journal.Entry{
		Kind:        journal.RecordProcessed,
		AtUnixNanos: max(end, nowNanos()),
		TopicIndex:  p.topicIndex,
		Partition:   p.record.Partition,
		Offset:      p.record.Offset,
	}
	var err error
	if e.RecordID, e.ScheduledAtUnixNanos, err = DecodeRecordValue(p.record.Value); err != nil {
		e.ErrorCode = journal.CodeUnrecognizedRecord
	}
	m.journal.Append(e)
}
