package way

import (
	"math"
	"slices"
	"time"
)

// A Count is a number of records or requests that were lost, duplicated or failed in one way.
type Count struct {
	Way     Way
	Where   string // name of the consumer group or service at which it happened; empty for producers and brokers
	Records float64
	// First is when it first happened, since the start of the load. For records that are processed twice, that
	// is when their partition lost its owner or its position moved back.
	First time.Duration
}

// Counts divides a number of records among ways. It has one entry for each way and place that has records.
// Only Add and Merge change it. The other methods return a copy, which is nil if it is empty.
type Counts []Count

// Of returns the counts of records that all have the same way.
func Of(w Way, records float64, at time.Duration) (c Counts) {
	c.Add(Count{Way: w, Records: records, First: at})
	return c
}

// Add adds a count, unless it has no records.
func (c *Counts) Add(more Count) {
	if !(more.Records > 0) {
		return
	}
	for i := range *c {
		if x := &(*c)[i]; x.Way == more.Way && x.Where == more.Where {
			x.Records += more.Records
			x.First = min(x.First, more.First)
			return
		}
	}
	*c = append(*c, more)
}

// Merge adds other counts.
func (c *Counts) Merge(other Counts) {
	for _, x := range other {
		c.Add(x)
	}
}

// Has reports whether any records have the given way.
func (c Counts) Has(w Way) bool {
	return slices.ContainsFunc(c, func(count Count) bool { return count.Way == w })
}

// Total returns the number of records.
func (c Counts) Total() (records float64) {
	for i := range c {
		records += c[i].Records
	}
	return records
}

// ScaledTo divides a number of records among the ways in the proportions of c.
func (c Counts) ScaledTo(records float64) (scaled Counts) {
	total := c.Total()
	for _, x := range c {
		x.Records = float64(records * (x.Records / total))
		scaled.Add(x)
	}
	return scaled
}

// RoundedTo is like ScaledTo, but its counts are whole numbers that add up exactly.
func (c Counts) RoundedTo(records int64) (rounded Counts) {
	total := c.Total()
	sum := 0.0
	assigned := 0.0
	for _, x := range c {
		sum += x.Records
		x.Records = math.Round(float64(records)*(sum/total)) - assigned
		assigned += x.Records
		rounded.Add(x)
	}
	return rounded
}

// Retimed returns the counts with their times converted to another clock.
func (c Counts) Retimed(convert func(time.Duration) time.Duration) Counts {
	c = slices.Clone(c)
	for i := range c {
		c[i].First = convert(c[i].First)
	}
	return c
}

// A Breakdown holds the ways of one labelled metric in one run. They add up to the metric's value.
type Breakdown struct {
	Metric string
	Counts Counts
}

// Writes holds the ways in which brokers lost a producer's records or stored them twice.
type Writes struct{ LostAcked, LostUnconfirmed, Truncated, Duplicated Counts }

// Retimed returns the ways with their times converted to another clock.
func (w *Writes) Retimed(convert func(time.Duration) time.Duration) Writes {
	return Writes{
		w.LostAcked.Retimed(convert), w.LostUnconfirmed.Retimed(convert),
		w.Truncated.Retimed(convert), w.Duplicated.Retimed(convert),
	}
}

// AddScaled adds a multiple of other ways.
func (w *Writes) AddScaled(other *Writes, factor float64) {
	add := func(to *Counts, from Counts) { to.Merge(from.ScaledTo(factor * from.Total())) }
	add(&w.LostAcked, other.LostAcked)
	add(&w.LostUnconfirmed, other.LostUnconfirmed)
	add(&w.Truncated, other.Truncated)
	add(&w.Duplicated, other.Duplicated)
}
