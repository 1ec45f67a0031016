package sendqueue

import (
	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// A recordCohort is a number of records that an application sent at an even rate.
type recordCohort struct {
	timespan.Span
	records float64
}

// sendTimes holds when the records of a queue were sent, oldest first. One even rate is not enough,
// because a full buffer admits records much more slowly than it did while it filled. The size is
// fixed, so that copies are cheap and independent.
type sendTimes struct {
	cohorts [8]recordCohort
	count   int
}

// maxCohortRateRatio is the factor by which the rates of the records in one cohort may differ.
const maxCohortRateRatio = 1.25

// oldest returns when the oldest queued record was sent.
func (s *sendTimes) oldest() sim.Time { return s.cohorts[0].From }

// fractionSince returns the fraction of the records that were sent at or after the given time.
func (s *sendTimes) fractionSince(at sim.Time) float64 {
	if s.count == 0 || at <= s.oldest() {
		return 1
	}
	since := 0.0
	total := 0.0
	for _, c := range s.cohorts[:s.count] {
		since += float64(c.records * c.FractionSince(at))
		total += c.records
	}
	return since / max(total, backlog.Epsilon)
}

// advance rescales the cohorts to the given number of queued records, appends new ones, and removes
// the given number of the oldest.
func (s *sendTimes) advance(queued float64, added recordCohort, removed float64) {
	total := 0.0
	for _, c := range s.cohorts[:s.count] {
		total += c.records
	}
	for i := 0; i < s.count && total > 0; i++ {
		s.cohorts[i].records *= queued / total
	}
	if added.records > 0 {
		s.add(added)
	}
	for s.count > 1 && removed >= s.cohorts[0].records {
		removed -= s.cohorts[0].records
		s.count = copy(s.cohorts[:], s.cohorts[1:s.count])
	}
	if c := &s.cohorts[0]; c.records > 0 {
		c.From = c.From.Add(timespan.Scale(c.To.Sub(c.From), min(1, removed/c.records)))
		c.records = max(0, c.records-removed)
	}
}

// add extends the newest cohort if the rates are similar or there is no room for another.
func (s *sendTimes) add(added recordCohort) {
	if s.count > 0 {
		last := &s.cohorts[s.count-1]
		// Compare the rates by cross-multiplying, because a span may be empty.
		old := last.records * float64(added.To-added.From)
		current := added.records * float64(last.To-last.From)
		if s.count == len(s.cohorts) || max(old, current) <= maxCohortRateRatio*min(old, current) {
			last.To = added.To
			last.records += added.records
			return
		}
	}
	s.cohorts[s.count] = added
	s.count++
}
