// Package bursts estimates the brief lag of a consumer group whose input arrives in bursts. A
// forwarding group that catches up writes a whole poll at once, and an outbox relay can empty its
// store within milliseconds. The rate of a record stream is even over much longer periods, so the
// simulation of a group misses that lag.
//
// The package replays the bursts for a healthy group. It works only on its arguments and draws no random numbers.
package bursts

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// A Poll is a period in which members process records. A forwarding group writes them at its end.
type Poll struct {
	timespan.Span
	Records float64
}

// A Write is a number of records that reach a topic together.
type Write struct {
	At          sim.Time
	CommittedAt sim.Time // when its transaction commits; 0 if it has none
	Records     float64
}

const (
	// A burst's lag peaks during its first polls. If it keeps growing, the simulation of the group finds it.
	maxPollsInRow = 512
	// minPause separates two series of polls.
	minPause = 5 * time.Second
	// maxPolls bounds the memory for a group that falls behind again and again.
	maxPolls = 32 * maxPollsInRow
)

// A Log collects the first polls of each period in which a group catches up. The zero value is empty.
type Log struct {
	Polls   []Poll
	inRow   int
	lastEnd sim.Time
}

// Add divides a period evenly among the given number of consecutive polls.
func (l *Log) Add(period timespan.Span, records float64, polls int) {
	if period.From.Sub(l.lastEnd) > minPause {
		l.inRow = 0
	}
	l.lastEnd = max(l.lastEnd, period.To)
	length := period.Length() / time.Duration(polls)
	for n := range min(polls, maxPollsInRow-l.inRow, maxPolls-len(l.Polls)) {
		from := period.From.Add(time.Duration(n) * length)
		l.Polls = append(l.Polls, Poll{timespan.Span{From: from, To: from.Add(length)}, records / float64(polls)})
		l.inRow++
	}
}

// WritesOf returns the output of some polls. A transaction begins with its first write. It commits
// after commitEvery, or at the end of the poll that is in progress by then. commitEvery is 0
// without transactions.
func WritesOf(polls []Poll, commitEvery time.Duration) (writes []Write) {
	polls = slices.SortedStableFunc(slices.Values(polls), func(a, b Poll) int { return cmp.Compare(a.To, b.To) })
	for len(polls) > 0 {
		due := polls[0].To.Add(commitEvery)
		n := 1
		for commitEvery > 0 && n < len(polls) && polls[n].From < due {
			n++
		}
		due = max(due, polls[n-1].To)
		if commitEvery == 0 {
			due = 0
		}
		for _, p := range polls[:n] {
			writes = append(writes, Write{p.To, due, p.Records})
		}
		polls = polls[n:]
	}
	return writes
}

// maxPartsPerWrite limits the cost of Send if batches are small.
const maxPartsPerWrite = 64

// Send returns when writes in time order reach the log, if their producers send batches at a given rate.
func Send(writes []Write, recordsPerBatch, recordsPerSecond float64) (sent []Write) {
	now := sim.Time(0)
	for _, w := range writes {
		parts := min(math.Ceil(w.Records/recordsPerBatch), maxPartsPerWrite)
		each := timespan.Scale(time.Second, w.Records/recordsPerSecond/max(1, parts))
		first := len(sent)
		for now = max(now, w.At); len(sent) < first+int(parts); {
			now = now.Add(each)
			sent = append(sent, Write{At: now, Records: w.Records / parts})
		}
		for i := first; i < len(sent) && w.CommittedAt > 0; i++ {
			sent[i].CommittedAt = max(w.CommittedAt, now)
		}
	}
	return sent
}

// A Reader describes a healthy group. Its members share each write evenly, and poll together.
type Reader struct {
	RecordsPerPoll, RecordsPerSecond float64 // of all members
	FetchTime                        time.Duration
	ReadsCommitted                   bool
}

// Read returns the polls in which the group processes some writes, in time order.
func (r *Reader) Read(writes []Write) (polls []Poll) {
	fetchedAt := func(w Write) sim.Time {
		if r.ReadsCommitted {
			return max(w.At, w.CommittedAt).Add(r.FetchTime)
		}
		return w.At.Add(r.FetchTime)
	}
	writes = slices.SortedStableFunc(slices.Values(writes), func(a, b Write) int {
		return cmp.Compare(fetchedAt(a), fetchedAt(b))
	})
	now := sim.Time(0)
	queued := 0.0
	for len(writes) > 0 || queued > backlog.Epsilon {
		if queued <= backlog.Epsilon {
			now = max(now, fetchedAt(writes[0]))
		}
		for ; len(writes) > 0 && fetchedAt(writes[0]) <= now; writes = writes[1:] {
			queued += writes[0].Records
		}
		records := min(queued, max(r.RecordsPerPoll, queued/maxPollsInRow)) // The polls of a long queue are combined.
		end := now.Add(timespan.Scale(time.Second, records/r.RecordsPerSecond))
		polls = append(polls, Poll{timespan.Span{From: now, To: end}, records})
		queued -= records
		now = end
	}
	return polls
}

// A Peak is the highest lag that a periodic measurement observes.
type Peak struct {
	At      sim.Time
	Records float64
}

// PeakOf returns the peak of the lag for some writes and the polls that Read returns for them. A record lags from its
// write until the end of its poll. nextMeasurement returns the first measurement from a time on.
func PeakOf(writes []Write, polls []Poll, nextMeasurement func(sim.Time) sim.Time) (peak Peak) {
	lag := 0.0
	for _, w := range slices.SortedStableFunc(slices.Values(writes), func(a, b Write) int {
		return cmp.Compare(a.At, b.At)
	}) {
		at := nextMeasurement(w.At)
		for ; len(polls) > 0 && polls[0].To <= at; polls = polls[1:] {
			lag -= polls[0].Records
		}
		lag += w.Records
		if lag > peak.Records {
			peak = Peak{at, lag}
		}
	}
	return peak
}
