// Package overlap counts a record once if several logs lose a copy of it, as in a pipeline whose topics are wiped
// together. The batch model follows single records. This package serves the models that only have amounts.
//
// The partition of a record with a key is its hash modulo the topic's size. Without keys, the partitions of a record's
// copies are independent. A copy is taken to have the time of its original.
package overlap

import "slices"

// A Log holds what one writer has stored in one topic, of the records of one origin.
type Log struct {
	ID         any // comparable
	Partitions int
	Rate       float64 // in records per second; a log with a lower rate has a subset of the records
	HasKeys    bool
	IsRead     bool // If a group reads the log, the records that it has not read have no further copies.
}

// A Removal takes the newest records from one partition of a log.
type Removal struct {
	Log       Log
	Partition int
	Share     float64 // of the log's records, in that partition
	End       float64 // the time of the newest record, in seconds
	Loss
	// Frequency is how often the removal occurs, or 0 in a single run. The caller adds only those under one origin
	// that have a common cause, so that a rarer removal coincides with a more frequent one.
	Frequency float64
}

// A Loss is an amount of a partition's records, in seconds of its traffic.
type Loss struct {
	Truncated float64
	Unread    float64 // the newest part of Truncated
}

// A Counter holds the removals of each origin. The zero value is empty.
type Counter[Origin comparable] struct{ truncated, unread map[Origin]union }

// Add returns the part of a removal that no earlier one of its origin includes. Add those of a log in time order.
func (c *Counter[Origin]) Add(origin Origin, r Removal) Loss {
	if c.truncated == nil {
		c.truncated = map[Origin]union{}
		c.unread = map[Origin]union{}
	}
	add := func(unions map[Origin]union, from, to float64) float64 {
		u := unions[origin]
		fraction := u.add(&r, r.End-from, r.End-to)
		unions[origin] = u
		return fraction
	}

	if !r.Log.IsRead {
		return Loss{
			Truncated: r.Truncated * add(c.truncated, r.Truncated, 0),
			Unread:    r.Unread * add(c.unread, r.Unread, 0),
		}
	}

	read := max(0, r.Truncated-r.Unread)
	repeated := float64(read * (1 - add(c.truncated, r.Truncated, r.Unread)))
	return Loss{Truncated: r.Truncated - repeated, Unread: r.Unread}
}

// A union holds disjoint sets of the records of one origin, by the log that has lost them first.
type union []removedFromLog

type removedFromLog struct {
	Log
	parts []part
}

// A part is a fraction of the records that a partition has received in a period.
type part struct {
	partition   int
	share, rate float64
	frequency   float64
	from, to    float64
	removedAt   float64
	fraction    float64
}

// add adds the records of a removal's partition in a period, and returns the fraction of them that is new.
func (u *union) add(r *Removal, from, to float64) float64 {
	if to <= from {
		return 1
	}

	added := part{
		partition: r.Partition, share: r.Share, rate: r.Log.Rate, frequency: r.Frequency,
		from: from, to: to, removedAt: r.End, fraction: 1,
	}
	for i := range *u {
		if other := &(*u)[i]; other.ID != r.Log.ID {
			added.fraction -= other.fractionOf(&added, r.Log)
		}
	}
	added.fraction = max(0, added.fraction)

	own := slices.IndexFunc(*u, func(l removedFromLog) bool { return l.ID == r.Log.ID })
	if own < 0 {
		own = len(*u)
		*u = append(*u, removedFromLog{Log: r.Log})
	}
	(*u)[own].parts = append((*u)[own].parts, added)
	return added.fraction
}

// fractionOf returns how much of a part of another log is in the parts of l.
func (l *removedFromLog) fractionOf(x *part, of Log) (sum float64) {
	modulus := gcd(l.Partitions, of.Partitions) // A key's partitions in the two logs are congruent modulo this.
	for _, p := range slices.Backward(l.parts) {
		if p.removedAt <= x.from {
			break
		}

		common := p.fraction * max(0, min(p.to, x.to)-max(p.from, x.from)) / (x.to - x.from)
		switch {
		case !l.HasKeys:
			common *= p.share
		case p.partition%modulus == x.partition%modulus:
			common *= float64(modulus) / float64(l.Partitions)
		default:
			continue
		}
		if p.rate < x.rate {
			common *= p.rate / x.rate
		}
		if p.frequency < x.frequency {
			common *= p.frequency / x.frequency
		}
		sum += float64(common)
	}
	return sum
}

func gcd(a, b int) int {
	for b > 0 {
		a, b = b, a%b
	}
	return a
}
