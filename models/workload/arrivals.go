package workload

import (
	"fmt"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Arrivals generates the record arrival times of one of n identical producer instances, each of
// which gets 1/n of the curve's rate. It is a value type, so copying it makes an independent
// snapshot.
//
// Poisson arrivals are exact for any curve, because the curve's integrals at successive arrivals
// differ by exponential draws (Çinlar, Introduction to Stochastic Processes, 1975, ch. 4: time
// change of a Poisson process). Even arrivals occur where the integral passes equally spaced
// values, interleaved with those of the other instances. For an instance that waits for
// acknowledgements, an arrival is the time at which its next record is ready to send, which is also
// a Poisson process.
type Arrivals struct {
	curve        *Curve
	kind         scenario.Arrivals
	instances    float64
	phase        float64       // for even arrivals, the offset of the first record, in records
	recordCount  float64       // for even arrivals, the number of records generated so far
	lastPosition curvePosition // position of the last arrival on the curve
	lastTime     sim.Time
	stream       rng.Stream
}

// NewArrivals returns the arrivals of one instance of a producer, with 0 ≤ instance < instances.
// Only Poisson arrivals use the random stream.
func NewArrivals(c *Curve, kind scenario.Arrivals, instance, instances int, stream rng.Stream) Arrivals {
	if instance < 0 || instance >= instances {
		panic(fmt.Sprintf("workload: instance %d of %d", instance, instances))
	}
	if kind < scenario.Poisson || kind > scenario.PerServiceCall {
		panic(fmt.Sprintf("workload: unknown arrivals %d", kind))
	}
	return Arrivals{
		curve: c, kind: kind, instances: float64(instances),
		phase: (float64(instance) + 0.5) / float64(instances), stream: stream,
	}
}

// Next returns the arrival time of the next record, or sim.Never once the curve has ended.
// Successive times never decrease.
func (a *Arrivals) Next() sim.Time {
	if a.kind == scenario.PerServiceCall { // a publishing service generates these records itself
		return sim.Never
	}
	var n float64
	if a.kind == scenario.EvenlySpaced {
		n = (a.recordCount + a.phase) * a.instances
		a.recordCount++
	} else {
		n = a.lastPosition.integral + float64(a.stream.Exp()*a.instances)
	}
	t, at := a.curve.inverseFrom(a.lastPosition, n)
	a.lastPosition = at
	a.lastTime = max(a.lastTime, t)
	return a.lastTime
}
