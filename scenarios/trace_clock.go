package scenarios

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

// Begins is what the clock shows when the run begins, as the first trace with times of a
// clock tells; "" if none has them.
func (s *Spec) Begins() string {
	for i := range s.Producers {
		if begins := s.Producers[i].Rate.Begins; begins != "" {
			return begins
		}
	}
	return ""
}

// warnOfClocks warns of traces that begin at different times of day: each begins with the
// run, so that the morning of one would meet the afternoon of another.
func (s *resolver) warnOfClocks() {
	const apart = 15 * time.Minute // less is the first value of another minute
	var first timeseries.Moment
	name := ""
	for i := range s.spec.Producers {
		begins, file := s.spec.Producers[i].Rate.Begins, &s.file.producers.is[i].is.curve.is.file
		if begins == "" {
			continue
		}
		m, err := timeseries.ParseMoment(begins)
		if err != nil { // no clock
			continue
		}
		if name == "" {
			first, name = m, file.is
		}
		if by := m.Later(first); m.Zoned == first.Zoned && by >= apart && by <= day-apart {
			s.doubt(file.node.at, "%s begins at %s and %s at %s, and each begins with the run; let both begin at the same time of day", name, first.Clock(), file.is, m.Clock())
		}
	}
}
