package calibrate

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A coordinate is one dimension of the hardware parameter space, on an unbounded scale. Its value
// is the logarithm of a duration or of a latency distribution's spread. The spread is the standard
// deviation of the logarithms of the distribution's values.
type coordinate struct {
	name string
	// priorSD is the standard deviation of the prior around the initial profile, on the
	// coordinate's scale. It determines the result where the measurements carry no information.
	priorSD float64
	get     func(h *scenario.Hardware) float64
	set     func(h *scenario.Hardware, x float64)
}

// Prior uncertainty of the initial profile's parameters, as the factor that corresponds to one
// standard deviation. The shipped values are estimates with ranges of a factor of 2 to 3 either
// way, which are assumed to cover at most 90% of the possible values. The round-trip time between
// containers is known best.
const (
	widePriorFactor   = 3
	narrowPriorFactor = 1.6
)

// fittedCoordinates returns the parameters that affect the latencies of a healthy cluster. A fit
// may change all of them.
func fittedCoordinates() []coordinate {
	wakeup := func(h *scenario.Hardware) *scenario.Latency { return &h.Wakeup }
	client := func(h *scenario.Hardware) *scenario.Latency { return &h.ClientDelay }
	replica := func(h *scenario.Hardware) *scenario.Latency { return &h.ReplicaDelay }
	wide, narrow := math.Log(widePriorFactor), math.Log(narrowPriorFactor)
	return []coordinate{
		durationCoordinate("cpu_per_request", wide, func(h *scenario.Hardware) *time.Duration { return &h.CPUPerRequest }),
		durationCoordinate("cpu_per_mb", wide, func(h *scenario.Hardware) *time.Duration { return &h.CPUPerMB }),
		medianCoordinate("wakeup", wide, wakeup),
		spreadCoordinate("wakeup_spread", narrow, wakeup),
		medianCoordinate("client_delay", wide, client),
		spreadCoordinate("client_delay_spread", narrow, client),
		durationCoordinate("client_cpu", wide, func(h *scenario.Hardware) *time.Duration { return &h.ClientCPU }),
		medianCoordinate("replica_delay", wide, replica),
		spreadCoordinate("replica_delay_spread", narrow, replica),
		medianCoordinate("rtt", narrow, sameRackRTT, crossRackRTT),
		spreadCoordinate("rtt_spread", narrow, sameRackRTT, crossRackRTT),
	}
}

// directCoordinates returns the parameters that can be measured directly on a healthy cluster.
func directCoordinates() []coordinate {
	load := func(h *scenario.Hardware) *scenario.Latency { return &h.CleanLoad }
	apply := func(h *scenario.Hardware) *scenario.Latency { return &h.MetadataApply }
	fsync := func(h *scenario.Hardware) *scenario.Latency { return &h.Fsync }
	every := func(h *scenario.Hardware) *scenario.Latency { return &h.GCEvery }
	pause := func(h *scenario.Hardware) *scenario.Latency { return &h.GCPause }
	wide, narrow := math.Log(widePriorFactor), math.Log(narrowPriorFactor)
	return []coordinate{
		medianCoordinate("clean_load", wide, load),
		spreadCoordinate("clean_load_spread", narrow, load),
		{
			name: "cpu_idle", priorSD: wide,
			get: func(h *scenario.Hardware) float64 { return math.Log(max(h.CPUIdle, minIdleCores)) },
			set: func(h *scenario.Hardware, x float64) {
				h.CPUIdle = min(math.Exp(x), maxIdleCPUFraction*float64(h.Cores))
			},
		},
		{
			name: "cpu_other", priorSD: wide,
			get: func(h *scenario.Hardware) float64 { return math.Log(max(h.CPUOther, minIdleCores)) },
			set: func(h *scenario.Hardware, x float64) {
				h.CPUOther = min(math.Exp(x), maxOtherCPUFraction*float64(h.Cores))
			},
		},
		durationCoordinate("java_client_cpu", wide, func(h *scenario.Hardware) *time.Duration { return &h.JavaClientCPU }),
		medianCoordinate("metadata_apply", wide, apply),
		spreadCoordinate("metadata_apply_spread", narrow, apply),
		medianCoordinate("fsync", wide, fsync),
		spreadCoordinate("fsync_spread", narrow, fsync),
		medianCoordinate("gc_every", wide, every),
		spreadCoordinate("gc_every_spread", narrow, every),
		medianCoordinate("gc_pause", wide, pause),
		spreadCoordinate("gc_pause_spread", narrow, pause),
	}
}

// coordinateByName returns the fitted or directly measured coordinate with the given name.
func coordinateByName(name string) (coordinate, bool) {
	for _, c := range append(fittedCoordinates(), directCoordinates()...) {
		if c.name == name {
			return c, true
		}
	}
	return coordinate{}, false
}

// sameRackRTT selects the round-trip time between two brokers. During a calibration all racks are
// on one machine.
func sameRackRTT(h *scenario.Hardware) *scenario.Latency  { return &h.RTTSameRack }
func crossRackRTT(h *scenario.Hardware) *scenario.Latency { return &h.RTTCrossRack }

func durationCoordinate(name string, priorSD float64, field func(*scenario.Hardware) *time.Duration) coordinate {
	return coordinate{
		name: name, priorSD: priorSD,
		get: func(h *scenario.Hardware) float64 { return logDuration(*field(h)) },
		set: func(h *scenario.Hardware, x float64) { *field(h) = durationFromLog(x) },
	}
}

// medianCoordinate returns a coordinate that changes the median of a latency distribution and keeps
// its spread. It reads the first of fields and sets all of them.
func medianCoordinate(name string, priorSD float64, fields ...func(*scenario.Hardware) *scenario.Latency) coordinate {
	return coordinate{
		name: name, priorSD: priorSD,
		get: func(h *scenario.Hardware) float64 { return logDuration(fields[0](h).Median) },
		set: func(h *scenario.Hardware, x float64) {
			latency := lognormalLatency(x, lognormalSigma(*fields[0](h)))
			for _, f := range fields {
				*f(h) = latency
			}
		},
	}
}

// spreadCoordinate returns a coordinate that changes the spread of a latency distribution and keeps
// its median.
func spreadCoordinate(name string, priorSD float64, fields ...func(*scenario.Hardware) *scenario.Latency) coordinate {
	return coordinate{
		name: name, priorSD: priorSD,
		get: func(h *scenario.Hardware) float64 { return math.Log(lognormalSigma(*fields[0](h))) },
		set: func(h *scenario.Hardware, x float64) {
			latency := lognormalLatency(logDuration(fields[0](h).Median), math.Exp(x))
			for _, f := range fields {
				*f(h) = latency
			}
		},
	}
}

// Bounds on the values of a profile's parameters.
const (
	minDuration         = time.Microsecond
	maxDuration         = time.Minute // the scenario format's limit for hardware durations
	minIdleCores        = 1e-4        // in CPU cores
	maxIdleCPUFraction  = 0.25        // fraction of the cores; leaves enough for three brokers to work
	maxOtherCPUFraction = 0.2         // fraction of the cores; leaves enough for the brokers
	minSpread           = 0.01
	maxSpread           = 3.0
)

// lognormalSigma returns the standard deviation of the logarithms of a lognormal latency
// distribution.
func lognormalSigma(l scenario.Latency) float64 {
	if l.P99 <= l.Median {
		return minSpread
	}
	return max(minSpread, math.Log(float64(l.P99)/float64(l.Median))/rng.Z99)
}

// lognormalLatency returns the latency distribution with the given log median (of nanoseconds) and
// spread.
func lognormalLatency(logMedian, spread float64) scenario.Latency {
	spread = min(max(spread, minSpread), maxSpread)
	median := durationFromLog(logMedian)
	return scenario.Latency{Median: median, P99: durationFromLog(math.Log(float64(median)) + float64(rng.Z99*spread))}
}

func logDuration(d time.Duration) float64 { return math.Log(float64(max(d, minDuration))) }

// durationFromLog returns exp(x) nanoseconds, rounded and clamped to [minDuration, maxDuration].
func durationFromLog(x float64) time.Duration {
	return time.Duration(math.Round(math.Exp(min(max(x, logDuration(minDuration)), logDuration(maxDuration)))))
}

// encodeHardware returns the value of each coordinate for the hardware profile h.
func encodeHardware(h *scenario.Hardware, coordinates []coordinate) []float64 {
	x := make([]float64, len(coordinates))
	for i, c := range coordinates {
		x[i] = c.get(h)
	}
	return x
}

// decodeHardware returns a copy of h with the coordinates set to the values in x. The coordinate of
// a median must precede that of its spread, as in fittedCoordinates and directCoordinates.
func decodeHardware(h scenario.Hardware, coordinates []coordinate, x []float64) scenario.Hardware {
	for i, c := range coordinates {
		c.set(&h, x[i])
	}
	return h
}
