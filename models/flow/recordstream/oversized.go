package recordstream

import (
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// An oversizedPeriod is a period in which a fraction of a record stream is rejected as too large.
type oversizedPeriod struct {
	timespan.Span
	fraction         float64
	reportedFraction float64 // fraction of the stream whose rejection the application sees
}

// OversizedRecords returns how many of the record stream's records are too large between two times,
// and how many of those the application sees fail.
func (s *Stream) OversizedRecords(from, to sim.Time) (total, reported float64) {
	for _, x := range s.oversizedPeriods {
		if a, b := max(from, x.From), min(to, x.To); a < b {
			n := s.SentRecords(a, b)
			total += float64(x.fraction * n)
			reported += float64(x.reportedFraction * n)
		}
	}
	return total, reported
}

// OversizedFractionAt returns the fraction of the record stream that is too large at the given time.
func (s *Stream) OversizedFractionAt(at sim.Time) float64 {
	for _, x := range s.oversizedPeriods {
		if x.Contains(at) {
			return x.fraction
		}
	}
	return 0
}

// RejectOversized removes a fraction of the stream's records during a period, because they are too large.
// reportedFraction is the fraction of the stream whose rejection the application sees.
func (s *Stream) RejectOversized(period timespan.Span, fraction, reportedFraction float64) {
	s.oversizedPeriods = append(s.oversizedPeriods, oversizedPeriod{period, fraction, reportedFraction})
}

// CopyRejections makes the stream lack the records that its source rejects as too large.
func (s *Stream) CopyRejections(source *Stream) { s.oversizedPeriods = source.oversizedPeriods }
