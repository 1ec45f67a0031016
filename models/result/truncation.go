package result

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// TruncatedAfterReading returns the mean number of acknowledged records that were removed from the log after every
// group had read them.
func (s *Set) TruncatedAfterReading() float64 {
	truncated := s.MeanOrZero(metricname.RecordsTruncated)
	alreadyRead := truncated - s.MeanOrZero(metricname.RecordsLostAcked)
	// Ignore a tiny difference, because the means of two equal counts may differ by rounding.
	if alreadyRead <= 1e-9*truncated {
		return 0
	}
	return alreadyRead
}

// DescribeTruncatedRecords returns text to append to a sentence about lost records. It mentions the
// records that were truncated from the log after every group had
// read them. It returns "" if there are none.
func (s *Set) DescribeTruncatedRecords() string {
	alreadyRead := s.TruncatedAfterReading()
	if alreadyRead == 0 {
		return ""
	}
	count := format.Number(alreadyRead)
	if alreadyRead < 1000 {
		count = format.Significant(alreadyRead, 3)
	}
	text := count + " acknowledged records"
	event := "truncated from the log"
	if s.HasDestroyedPrimary() {
		event = "destroyed with the primary cluster"
	}
	rest := " were " + event +
		", but only after consumers had read them. A replay would miss them, so they lower durability.stored"
	if count == "1" {
		text = "1 acknowledged record"
		rest = " was " + event +
			", but only after consumers had read it. A replay would miss it, so it lowers durability.stored"
	}
	if s.Replications > 1 {
		text += " per run"
	}
	lead := ". In addition, "
	if s.MeanOrZero(metricname.RecordsLostAcked) > 0 {
		lead = ". Another "
	}
	return lead + text + rest
}
