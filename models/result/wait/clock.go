package wait

import (
	"slices"
	"sort"
	"time"
)

const (
	// marksPerAge sets the precision of a clock's history. Marks are dropped as they age, but
	// neighbours stay at most 1/marksPerAge of their age apart. Memory therefore grows with the
	// logarithm of the run's length, and at most 2 % of a period that ends now is interpolated
	// (an exponential histogram; Datar, Gionis, Indyk and Motwani, SIAM J. Comput. 31(6), 2002).
	marksPerAge = 50
	// minMarksToThin is the number of marks below which none are dropped.
	minMarksToThin = 256
)

// A Clock keeps the cumulative seconds that one queue has spent in each state. Times must not
// decrease from one call to the next. The zero value has charged nothing yet.
type Clock struct {
	states    []State
	totals    []float64 // seconds in each of the states, up to chargedTo
	chargedTo time.Duration

	markTimes  []time.Duration
	markTotals []float64 // a copy of totals for each of markTimes
	thinAt     int       // the number of marks at which they are thinned next
}

// Charge divides the period from start to end among states, in proportion to shares. The time since the
// previous period is not charged.
func (c *Clock) Charge(start, end time.Duration, shares Parts) {
	if start > c.chargedTo {
		c.mark()
		c.chargedTo = start
	}
	total := shares.Total()
	if end <= c.chargedTo || total == 0 {
		return
	}
	c.mark()
	for i := range shares {
		index := c.indexOf(shares[i].State)
		c.totals[index] += float64((end-c.chargedTo).Seconds()*shares[i].Seconds) / total
	}
	c.chargedTo = end
}

// AddBetween adds to parts the time that was charged between from and to.
func (c *Clock) AddBetween(parts *Parts, from, to time.Duration) {
	if to <= from {
		return
	}
	first, last := c.positionOf(from), c.positionOf(to)
	for i, s := range c.states {
		// Differences below a nanosecond are rounding errors of the cumulative sums.
		if seconds := last.total(i) - first.total(i); seconds >= time.Nanosecond.Seconds() {
			parts.Add(s, seconds)
		}
	}
}

// mark adds the totals to the history before they advance.
func (c *Clock) mark() {
	if n := len(c.markTimes); n > 0 && c.markTimes[n-1] == c.chargedTo {
		return
	}
	if len(c.markTimes) >= max(c.thinAt, minMarksToThin) {
		c.thin()
	}
	c.markTimes = append(c.markTimes, c.chargedTo)
	c.markTotals = append(c.markTotals, c.totals...)
}

// thin drops each mark whose neighbours are close enough for their age.
func (c *Clock) thin() {
	kept := 1
	last := len(c.markTimes) - 1
	for m := 1; m <= last; m++ {
		if m < last && (c.markTimes[m+1]-c.markTimes[kept-1]) <= (c.chargedTo-c.markTimes[m+1])/marksPerAge {
			continue
		}
		c.markTimes[kept] = c.markTimes[m]
		copy(c.totalsOfMark(kept), c.totalsOfMark(m))
		kept++
	}
	c.markTimes = c.markTimes[:kept]
	c.markTotals = c.markTotals[:kept*len(c.states)]
	c.thinAt = 2 * kept
}

func (c *Clock) totalsOfMark(m int) []float64 {
	return c.markTotals[m*len(c.states) : (m+1)*len(c.states)]
}

// A position is a time in a clock's history: a fraction of the way between two sets of totals.
type position struct {
	before, after []float64
	fraction      float64
}

func (c *Clock) positionOf(t time.Duration) position {
	if t >= c.chargedTo || len(c.markTimes) == 0 {
		return position{before: c.totals, after: c.totals}
	}
	next := max(1, sort.Search(len(c.markTimes), func(m int) bool { return c.markTimes[m] > t }))
	p := position{before: c.totalsOfMark(next - 1), after: c.totals}
	start := c.markTimes[next-1]
	end := c.chargedTo
	if next < len(c.markTimes) {
		p.after = c.totalsOfMark(next)
		end = c.markTimes[next]
	}
	p.fraction = float64(max(0, t-start)) / float64(end-start)
	return p
}

// total returns the cumulative seconds of the state with index i.
func (p *position) total(i int) float64 {
	return p.before[i] + float64(p.fraction*(p.after[i]-p.before[i]))
}

// indexOf returns the index of a state, and adds the state if it is new.
func (c *Clock) indexOf(s State) int {
	if i := slices.Index(c.states, s); i >= 0 {
		return i
	}
	width := len(c.states)
	wider := make([]float64, (width+1)*len(c.markTimes))
	for m := range c.markTimes {
		copy(wider[m*(width+1):], c.markTotals[m*width:(m+1)*width])
	}
	c.states = append(c.states, s)
	c.totals = append(c.totals, 0)
	c.markTotals = wider
	return width
}
