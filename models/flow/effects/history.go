package effects

import "github.com/kafkasim/kafkasim/models/result/way"

// A History is like way.Counts, but keeps the counts of different times apart, so that the failover of a group can
// divide them. Only Add and Note change it.
type History []way.Count

// Add adds the counts that have records.
func (h *History) Add(counts ...way.Count) {
	for _, c := range counts {
		if !(c.Records > 0) {
			continue
		}
		if same := h.recentEntryFor(c); same != nil {
			same.Records += c.Records
		} else {
			*h = append(*h, c)
		}
	}
}

// recentEntryFor returns the entry with the way, place and time of c, or nil. It stops at the first earlier entry.
func (h History) recentEntryFor(c way.Count) *way.Count {
	for i := len(h) - 1; i >= 0 && h[i].First >= c.First; i-- {
		if x := &h[i]; x.Way == c.Way && x.Where == c.Where && x.First == c.First {
			return x
		}
	}
	return nil
}

// Note adds the counts of an event. Unless keepsTimes is set, it merges them as way.Counts does, which bounds the
// memory of the runs in which no group fails over.
func (h *History) Note(keepsTimes bool, counts ...way.Count) {
	if keepsTimes {
		h.Add(counts...)
	} else {
		(*way.Counts)(h).Merge(counts)
	}
}

// Counts returns the sum for each way and place.
func (h History) Counts() (sums way.Counts) {
	sums.Merge(way.Counts(h))
	return sums
}

// Total returns the number of records.
func (h History) Total() float64 { return way.Counts(h).Total() }

// ScaledTo divides a number of records among the entries in the proportions of h.
func (h History) ScaledTo(records float64) (scaled History) {
	total := h.Total()
	for _, x := range h {
		x.Records = float64(records * (x.Records / total))
		if x.Records > 0 {
			scaled = append(scaled, x)
		}
	}
	return scaled
}
