package quorum

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// A Period is a period in which a cluster's active controller does not change.
type Period struct {
	timespan.Span
	Voter       int  // the active controller, or the last active one if IsActive is false
	IsActive    bool // false during an election and while the quorum is lost
	HasMajority bool
}

// A History holds the consecutive quorum periods of one cluster, from before the start of a
// run until Never.
type History []Period

// PeriodAt returns the period that contains the given time.
func (h History) PeriodAt(at sim.Time) *Period {
	return &h[slices.IndexFunc(h, func(p Period) bool { return at < p.To || p.To == sim.Never })]
}

// NextActiveTime returns the first time, from the given one on, at which a controller is active. It
// returns Never if there is none. An empty history always has an active controller.
func (h History) NextActiveTime(at sim.Time) sim.Time {
	for _, p := range h {
		if !p.IsActive && p.From <= at && at < p.To {
			at = p.To
		}
	}
	return at
}

// ActivePeriodsOf returns the periods in which a voter is the active controller.
func (h History) ActivePeriodsOf(voter int) (periods []timespan.Span) {
	for _, p := range h {
		if p.IsActive && p.Voter == voter {
			periods = append(periods, p.Span)
		}
	}
	return periods
}

// start ends the last period at the given time and begins a new one.
func (h *History) start(at sim.Time, p Period) {
	(*h)[len(*h)-1].To, p.Span = at, timespan.Span{From: at, To: sim.Never}
	*h = append(*h, p)
}
