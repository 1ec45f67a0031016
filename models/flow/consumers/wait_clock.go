package consumers

import (
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// A queueClock keeps what the head of one queue has been waiting for or doing. It runs only in the steps in which
// it is charged. Consecutive steps with the same shares reach its history as one period.
type queueClock struct {
	current timespan.Span // the steps that are not in the history yet
	pace    pace          // from which shares was derived; zero while the queue is paused
	shares  wait.Parts    // divides current, apart from retry
	retry   timespan.Span // when the latest failed record blocks the queue; it can begin and end within a step
	history wait.Clock
}

// extend runs the clock for a step, with the shares that it has.
func (c *queueClock) extend(step timespan.Span) {
	if c.current.To < step.From {
		c.record(c.current.To)
		c.current.From = max(c.current.From, step.From)
	}
	c.current.To = step.To
}

// pause charges a step in which the queue does not advance.
func (c *queueClock) pause(step timespan.Span, cause wait.Parts) {
	c.extend(step)
	if c.retry.To > step.From || !slices.Equal(c.shares, cause) {
		c.record(step.From)
		c.shares = append(c.shares[:0], cause...)
		c.retry = timespan.Span{}
		c.pace = pace{}
	}
}

// stall is pause for a cause that can change within the step.
func (c *queueClock) stall(step timespan.Span, cause *breakdown.Cause) {
	for phase, shares := range cause.Phases(step) {
		c.pause(phase, shares)
	}
}

// setRetry notes the period in which a failed record blocks the queue. It replaces the rest of an earlier period.
func (c *queueClock) setRetry(period timespan.Span) {
	if period.To != c.retry.To && max(period.To, c.retry.To) > period.From {
		c.record(period.From)
		c.retry = period
	}
}

// record moves the time before until to the history.
func (c *queueClock) record(until sim.Time) {
	if until <= c.current.From {
		return
	}
	from := c.current.From
	if retry := c.retryWithin(from, until); retry.From < retry.To {
		c.history.Charge(from.Sub(0), retry.From.Sub(0), c.shares)
		c.history.Charge(retry.From.Sub(0), retry.To.Sub(0), only(wait.FailedRecord.On(wait.Consumer)))
		from = retry.To
	}
	c.history.Charge(from.Sub(0), until.Sub(0), c.shares)
	c.current.From = until
}

func (c *queueClock) retryWithin(from, to sim.Time) timespan.Span {
	return timespan.Span{From: max(from, c.retry.From), To: min(to, c.retry.To)}
}

// addBetween adds the time that was charged during a period. A clock that is still running at now is taken to keep
// its shares, because the end of a poll is known before the steps reach it.
func (c *queueClock) addBetween(parts *wait.Parts, period timespan.Span, now sim.Time) {
	c.history.AddBetween(parts, period.From.Sub(0), period.To.Sub(0))
	from, to := max(period.From, c.current.From), period.To
	if c.current.To < now {
		to = min(to, c.current.To)
	}
	retry := c.retryWithin(from, to)
	retrying := max(0, retry.To.Sub(retry.From))
	parts.Add(wait.FailedRecord.On(wait.Consumer), retrying.Seconds())
	parts.AddInProportion(c.shares, (to.Sub(from) - retrying).Seconds())
}

// only returns the shares of a queue that spends all its time in one state.
func only(s wait.State) wait.Parts { return wait.Parts{{State: s, Seconds: 1}} }

// A queueHistory lists the queues in which a partition's records have waited, in time order. Each entry lasts until
// the next one.
type queueHistory []queueEntry

type queueEntry struct {
	from  sim.Time
	clock *queueClock
}

// enter notes that the records wait in the queue of a clock from the given time on. It may forget the time before
// oldest.
func (h *queueHistory) enter(clock *queueClock, from, oldest sim.Time) {
	entries := *h
	if len(entries) == cap(entries) {
		entries = slices.Delete(entries, 0, entries.indexAt(oldest))
	}
	*h = append(entries, queueEntry{from, clock})
}

func (h queueHistory) indexAt(at sim.Time) int {
	return sort.Search(len(h)-1, func(i int) bool { return h[i+1].from > at })
}

// addBetween is queueClock.addBetween for each of the queues.
func (h queueHistory) addBetween(parts *wait.Parts, period timespan.Span, now sim.Time) {
	for i := h.indexAt(period.From); i < len(h) && h[i].from < period.To; i++ {
		within := timespan.Span{From: max(period.From, h[i].from), To: period.To}
		if i+1 < len(h) {
			within.To = min(within.To, h[i+1].from)
		}
		h[i].clock.addBetween(parts, within, now)
	}
}
