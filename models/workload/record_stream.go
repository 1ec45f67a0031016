package workload

import (
	"math"
	"sort"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A RecordStream is a sequence of records, numbered from 1, whose arrival times and sizes are drawn only where they
// are needed. Each method costs about the same for any number of records.
//
// The arrivals have the same distribution as those of an ArrivalGenerator. A random share of Poisson arrivals, such
// as the records whose keys belong to one partition, is a Poisson process that is independent of the other shares
// (Kingman, Poisson Processes, 1993, ch. 5.1), so each share can be a stream of its own. Sums of lognormal sizes
// have no closed form. They are drawn from the gamma distribution with the same mean and variance.
type RecordStream struct {
	curve *Curve
	start sim.Time // the time at which the curve begins
	// arrivals holds, for each record, the number of records that the stream is expected to have had at its arrival.
	arrivals runningSum
	sizes    runningSum
	shares   []streamShare // in time order
}

// A streamShare is the fraction of its curve's rate that a stream has from some time on.
type streamShare struct {
	fraction                    float64
	curveRecords, streamRecords float64 // expected before that time
}

// StreamOptions describes a RecordStream.
type StreamOptions struct {
	Curve    *Curve
	Start    sim.Time                // the time at which the curve begins
	Arrivals scenario.ArrivalProcess // Poisson or evenly spaced
	Phase    float64                 // the first evenly spaced arrival, as a fraction of the gap between two
	Sizes    SizeSampler
	Random   *rng.Stream // several streams may share it
}

// NewRecordStream returns a stream that has no records until SetShare is called.
func NewRecordStream(o StreamOptions) RecordStream {
	s := RecordStream{
		curve: o.Curve, start: o.Start, shares: []streamShare{{}},
		arrivals: newRunningSum(0, 1, 1, o.Random), sizes: newRunningSum(0, o.Sizes.Mean(), 0, o.Random),
	}
	if o.Arrivals == scenario.EvenlySpacedArrivals {
		s.arrivals = newRunningSum(o.Phase-1, 1, 0, nil)
	}
	if v := o.Sizes.RelativeVariance(); v > 0 {
		s.sizes.shape = 1 / v
	}
	return s
}

// SetShare gives the stream a fraction of the curve's rate from now on, which changes the times of later arrivals.
func (s *RecordStream) SetShare(now sim.Time, fraction float64) {
	if fraction != s.shares[len(s.shares)-1].fraction {
		s.shares = append(s.shares, streamShare{fraction, s.curve.Integral(now - s.start), s.ExpectedCountBy(now)})
	}
}

// ExpectedCountBy returns the mean of CountBy. It draws nothing.
func (s *RecordStream) ExpectedCountBy(t sim.Time) float64 {
	records := s.curve.Integral(t - s.start)
	i := len(s.shares) - 1
	for i > 0 && s.shares[i].curveRecords > records {
		i--
	}
	return s.shares[i].streamRecords + float64(s.shares[i].fraction*(records-s.shares[i].curveRecords))
}

// CountBy returns how many records arrive until t. A record that arrives within a nanosecond of t may be missing.
func (s *RecordStream) CountBy(t sim.Time) int64 { return s.arrivals.countWithin(s.ExpectedCountBy(t)) }

// ArrivalTime returns when the record with the given number arrives, or sim.Never if the curve ends before that.
func (s *RecordStream) ArrivalTime(number int64) sim.Time {
	return s.TimeOfExpectedCount(s.arrivals.sumOf(number))
}

// TimeOfExpectedCount returns when ExpectedCountBy reaches a positive number of records, or sim.Never.
func (s *RecordStream) TimeOfExpectedCount(records float64) sim.Time {
	i := len(s.shares) - 1
	for i > 0 && s.shares[i].streamRecords >= records {
		i--
	}
	share := &s.shares[i]
	segments := s.curve.segments
	if share.fraction == 0 {
		return sim.Never
	}
	records = share.curveRecords + (records-share.streamRecords)/share.fraction
	segment := sort.Search(len(segments)-1, func(i int) bool { return segments[i+1].recordsBefore >= records })
	t, _ := s.curve.invertIntegralFrom(curvePosition{
		segmentIndex: segment, cumulativeRecords: segments[segment].recordsBefore,
	}, records)
	return t.Add(s.start.Sub(0))
}

// TotalSize returns the size of the first count records.
func (s *RecordStream) TotalSize(count int64) unit.Bytes {
	return unit.Bytes(math.Ceil(s.sizes.sumOf(count)))
}

// CountWithin returns the largest count whose TotalSize is at most size.
func (s *RecordStream) CountWithin(size unit.Bytes) int64 { return s.sizes.countWithin(float64(size)) }

// ForgetBefore frees what was drawn for the records before the given one. No later call may refer to them.
func (s *RecordStream) ForgetBefore(number int64) {
	s.arrivals.forgetBefore(number)
	s.sizes.forgetBefore(number)
}
