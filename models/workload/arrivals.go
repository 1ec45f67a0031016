package workload

import (
	"fmt"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An ArrivalGenerator generates the record arrival times of one of n identical producer instances,
// each of which gets 1/n of the curve's rate. It is a value type, so copying it makes an
// independent snapshot.
//
// Poisson arrivals are exact for any curve, because the curve's integrals at successive arrivals
// differ by exponential draws (Çinlar, Introduction to Stochastic Processes, 1975, ch. 4: time
// change of a Poisson process). Evenly spaced arrivals occur where the integral passes equally
// spaced values, interleaved with those of the other instances. For an instance that waits for
// acknowledgements, an arrival is the time at which its next record is ready to send, which is also
// a Poisson process.
type ArrivalGenerator struct {
	curve              *Curve
	kind               scenario.ArrivalProcess
	instanceCount      float64
	firstArrivalOffset float64       // for evenly spaced arrivals, the offset of the first one as a fraction of the gap
	recordCount        float64       // for evenly spaced arrivals, the number of records generated so far
	lastPosition       curvePosition // position of the last arrival on the curve
	lastArrivalTime    sim.Time
	randomStream       rng.Stream
}

// NewArrivalGenerator returns the generator for one instance of a producer, with 0 ≤ instance <
// instances. Only Poisson arrivals use the random stream.
func NewArrivalGenerator(
	c *Curve,
	kind scenario.ArrivalProcess,
	instance, instances int,
	stream rng.Stream,
) ArrivalGenerator {
	if instance < 0 || instance >= instances {
		panic(fmt.Sprintf("workload: instance %d of %d", instance, instances))
	}
	if kind < scenario.PoissonArrivals || kind > scenario.SendPerServiceCall {
		panic(fmt.Sprintf("workload: unknown arrivals %d", kind))
	}
	return ArrivalGenerator{
		curve: c, kind: kind, instanceCount: float64(instances),
		firstArrivalOffset: EvenArrivalPhase(instance, instances), randomStream: stream,
	}
}

// EvenArrivalPhase returns when the first of an instance's evenly spaced records arrives, as a fraction of the gap
// between two. The records of all instances together are then evenly spaced too.
func EvenArrivalPhase(instance, instances int) float64 {
	return (float64(instance) + 0.5) / float64(instances)
}

// Next returns the arrival time of the next record, or sim.Never once the curve has ended.
// Successive times never decrease.
func (a *ArrivalGenerator) Next() sim.Time {
	// Generate no arrivals, because the publishing service creates these records itself.
	if a.kind == scenario.SendPerServiceCall {
		return sim.Never
	}
	var n float64
	if a.kind == scenario.EvenlySpacedArrivals {
		n = (a.recordCount + a.firstArrivalOffset) * a.instanceCount
		a.recordCount++
	} else {
		n = a.lastPosition.cumulativeRecords + float64(a.randomStream.Exp()*a.instanceCount)
	}
	t, at := a.curve.invertIntegralFrom(a.lastPosition, n)
	a.lastPosition = at
	a.lastArrivalTime = max(a.lastArrivalTime, t)
	return a.lastArrivalTime
}
