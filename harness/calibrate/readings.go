package calibrate

import (
	"math"
	"strings"
	"time"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// DirectReadings holds the values that can be measured on a healthy cluster without a model. If a
// list is empty, its parameter keeps the value from the initial profile.
type DirectReadings struct {
	// TimeToFollow holds the time from the start of a broker process until it follows the leaders
	// of its partitions, for each start with clean logs on an otherwise idle machine. This time is
	// the fraction batch.FetchStartFraction of clean_load.
	TimeToFollow []time.Duration `json:"follows_ns,omitempty"`
	// ClientCPU holds the CPU time per request of each client process that ran on the brokers'
	// machine, including all other work of the process.
	ClientCPU []time.Duration `json:"client_cpu_ns,omitempty"`
	// JavaClientCPU holds the CPU time per request of each Java client process, excluding its
	// startup.
	JavaClientCPU []time.Duration `json:"java_client_cpu_ns,omitempty"`
	// GCInterval holds the CPU time that a broker used between consecutive garbage collections, and
	// GCPause the length of each collection's pause.
	GCInterval []time.Duration `json:"gc_every_ns,omitempty"`
	GCPause    []time.Duration `json:"gc_pause_ns,omitempty"`
	// MetadataApply holds the time from the commit of a metadata change until a broker acted on it,
	// for each change and broker.
	MetadataApply []time.Duration `json:"metadata_apply_ns,omitempty"`
	// Fsync holds the durations of fdatasync calls for a few KiB on the brokers' disk.
	Fsync []time.Duration `json:"fsync_ns,omitempty"`
	// IdleCores holds the number of CPU cores that a broker uses while it receives no requests,
	// with one reading per broker or time period.
	IdleCores []float64 `json:"cpu_idle,omitempty"`
	// OtherCores holds the number of CPU cores used by everything except brokers and clients, with
	// one reading per cluster run.
	OtherCores []float64 `json:"cpu_other,omitempty"`
	// RTT holds round-trip times between two cluster nodes that involve no application thread at
	// the remote end, such as TCP handshakes.
	RTT []time.Duration `json:"rtt_ns,omitempty"`
}

// merge appends the readings from another measurement of the same machine.
func (d *DirectReadings) merge(o DirectReadings) {
	d.TimeToFollow = append(d.TimeToFollow, o.TimeToFollow...)
	d.ClientCPU = append(d.ClientCPU, o.ClientCPU...)
	d.JavaClientCPU = append(d.JavaClientCPU, o.JavaClientCPU...)
	d.GCInterval = append(d.GCInterval, o.GCInterval...)
	d.GCPause = append(d.GCPause, o.GCPause...)
	d.MetadataApply = append(d.MetadataApply, o.MetadataApply...)
	d.Fsync = append(d.Fsync, o.Fsync...)
	d.RTT = append(d.RTT, o.RTT...)
	d.IdleCores = append(d.IdleCores, o.IdleCores...)
	d.OtherCores = append(d.OtherCores, o.OtherCores...)
}

// otherCoresSD is the uncertainty of one reading in DirectReadings.OtherCores, as the standard
// deviation of its logarithm. It is an estimate that reflects that a reading is a small difference
// between large numbers.
const otherCoresSD = 0.3

// minReadings is the smallest number of readings from which a spread is estimated.
const minReadings = 3

// apply sets the directly measured parameters in h and returns the parameters that it changed.
//
// The uncertainty of a distribution is that of the moments of a normal sample: sd/√n for the mean
// and 1/√(2(n−1)) for the logarithm of the standard deviation.
func (d *DirectReadings) apply(h *scenario.Hardware) []Parameter {
	var params []Parameter
	hadGC, hadJavaCPU := h.GCEvery.Median > 0, h.JavaClientCPU > 0
	addParameter := func(name string, before, sd float64, readings int) {
		c, _ := coordinateByName(name)
		if !hadGC && strings.HasPrefix(name, "gc_") || !hadJavaCPU && name == "java_client_cpu" {
			before = math.Inf(-1) // the initial profile did not have this parameter
		}
		params = append(params, Parameter{
			Name: name, InitialValue: math.Exp(before), Value: math.Exp(c.get(h)), StdError: sd, Source: SourceDirect, ReadingCount: readings, Identified: true,
		})
	}
	for _, param := range []struct {
		name     string
		readings []float64
	}{{"cpu_idle", d.IdleCores}, {"client_cpu", toNanoseconds(d.ClientCPU)}, {"java_client_cpu", toNanoseconds(d.JavaClientCPU)}} {
		mean, sd, known := logMoments(param.readings)
		if !known {
			continue
		}
		c, _ := coordinateByName(param.name)
		before := c.get(h)
		c.set(h, mean)
		addParameter(c.name, before, sd/math.Sqrt(float64(len(param.readings))), len(param.readings))
	}
	if n := len(d.OtherCores); n > 0 {
		c, _ := coordinateByName("cpu_other")
		before := math.Inf(-1) // stays -Inf if the initial profile did not have this parameter
		if h.CPUOther > 0 {
			before = c.get(h)
		}
		c.set(h, math.Log(max(stat.Mean(d.OtherCores, nil), minIdleCores)))
		addParameter(c.name, before, otherCoresSD/math.Sqrt(float64(n)), n)
	}
	for _, dist := range []struct {
		name     string
		readings []time.Duration
	}{
		{"clean_load", d.cleanLoadTimes()},
		{"metadata_apply", d.MetadataApply},
		{"fsync", d.Fsync},
		{"rtt", d.RTT},
		{"gc_every", d.GCInterval},
		{"gc_pause", d.GCPause},
	} {
		mean, sd, known := logMoments(toNanoseconds(dist.readings))
		if !known {
			continue
		}
		if dist.name == "gc_every" { // match the arithmetic mean, which determines the GC frequency
			sd = min(sd, maxSpread)
			mean = math.Log(stat.Mean(toNanoseconds(dist.readings), nil)) - sd*sd/2
		}
		n := float64(len(dist.readings))
		median, _ := coordinateByName(dist.name)
		spread, _ := coordinateByName(dist.name + "_spread")
		before, beforeSpread := median.get(h), spread.get(h)
		median.set(h, mean)
		spread.set(h, math.Log(max(sd, minSpread)))
		addParameter(median.name, before, sd/math.Sqrt(n), len(dist.readings))
		addParameter(spread.name, beforeSpread, 1/math.Sqrt(2*(n-1)), len(dist.readings))
	}
	return params
}

// cleanLoadTimes extrapolates the full broker startup times from the TimeToFollow readings.
func (d *DirectReadings) cleanLoadTimes() []time.Duration {
	var times []time.Duration
	for _, t := range d.TimeToFollow {
		times = append(times, time.Duration(float64(t)/batch.FetchStartFraction))
	}
	return times
}

// logMoments returns the mean and the standard deviation of the logarithms of readings. known is
// false if there are fewer than minReadings or if any reading is not positive.
func logMoments(readings []float64) (mean, sd float64, known bool) {
	x := make([]float64, len(readings))
	for i, v := range readings {
		if !(v > 0) {
			return 0, 0, false
		}
		x[i] = math.Log(v)
	}
	if len(x) < minReadings {
		return 0, 0, false
	}
	mean, sd = meanAndStdDev(x)
	return mean, sd, true
}

func toNanoseconds(times []time.Duration) []float64 {
	x := make([]float64, len(times))
	for i, t := range times {
		x[i] = float64(max(t, minDuration))
	}
	return x
}
