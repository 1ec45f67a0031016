package host

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// fullBacklogReadShare is the fraction of a disk's read throughput at which backlog reads cause the
// profile's full BacklogStall. In StreamNative's catch-up benchmark, each broker read 300 of 1,334 MB/s,
// and the p99 publish latency fell to about half when the read rate did.
const fullBacklogReadShare = 0.22

// BacklogStall returns for how long a broker's appends stall in each scenario.WriteStallPeriod while
// consumers read the given bytes/s from its disk. The rule is empirical. Known causes are network
// threads that block in sendfile (KAFKA-7504) and writeback that queues behind the reads.
func BacklogStall(h *scenario.Hardware, bytesPerSecond float64) time.Duration {
	return time.Duration(float64(h.BacklogStall) * min(1, bytesPerSecond/float64(h.DiskRead)/fullBacklogReadShare))
}

// WriteStalls is the schedule of the periods in which one broker cannot append to its logs.
type WriteStalls struct {
	nextStart, end sim.Time
	quantile       float64 // of the latest stall, within the profile's WriteStall distribution
	backlogBytes   int64   // read from disk by consumers in the current period
	quantileStep   float64 // added to quantile for each stall
	stratumWidth   float64 // range of quantiles that each stall represents; 0 unless stratified
}

// NewWriteStalls returns a schedule, given two uniform random numbers between 0 and 1.
func NewWriteStalls(phase, quantile float64) WriteStalls {
	// Steps of the golden ratio cover the distribution evenly, even in a run with few stalls.
	return WriteStalls{
		nextStart: sim.Time(phase * float64(scenario.WriteStallPeriod)), quantile: quantile, quantileStep: math.Phi,
	}
}

// Stratify makes s number index (0-based) of count schedules that together cover the distribution of
// stalls exactly once in the given time, which is a multiple of scenario.WriteStallPeriod.
func (s *WriteStalls) Stratify(index, count int, duration time.Duration) {
	s.quantileStep = float64(scenario.WriteStallPeriod) / float64(duration)
	s.stratumWidth = s.quantileStep / float64(count)
	s.quantile = (float64(index) + 0.5) * s.stratumWidth
	// Spread the phases, because a chance overlap of two long stalls would dominate a small sample.
	_, phase := math.Modf(float64(index) * math.Phi)
	s.nextStart = sim.Time(phase * float64(scenario.WriteStallPeriod))
}

// currentLength returns the length of the latest stall. A stratified stall has the mean length of its
// stratum, because the middle of the highest stratum would understate the tail.
func (s *WriteStalls) currentLength(h *scenario.Hardware) time.Duration {
	points := 1
	sum := time.Duration(0)
	if s.stratumWidth > 0 {
		points = 32
	}
	for i := range points {
		q := s.quantile + float64(s.stratumWidth*((float64(i)+0.5)/float64(points)-0.5))
		sum += min(SampleDelay(h.WriteStall, math.Sqrt2*math.Erfinv(2*q-1)), scenario.MaxWriteStall)
	}
	return sum / time.Duration(points)
}

// RecordBacklogRead counts bytes that a consumer reads from disk. They lengthen the next stall.
func (s *WriteStalls) RecordBacklogRead(h *scenario.Hardware, now sim.Time, bytes int64) {
	s.advanceTo(h, now)
	s.backlogBytes += bytes
}

// WritableAt returns the end of the stall that is in progress at now, or now if there is none.
func (s *WriteStalls) WritableAt(h *scenario.Hardware, now sim.Time) sim.Time {
	s.advanceTo(h, now)
	return max(now, s.end)
}

func (s *WriteStalls) advanceTo(h *scenario.Hardware, now sim.Time) {
	for ; s.nextStart <= now; s.nextStart = s.nextStart.Add(scenario.WriteStallPeriod) {
		_, s.quantile = math.Modf(s.quantile + s.quantileStep)
		stall := s.currentLength(h) + BacklogStall(h, float64(s.backlogBytes)/scenario.WriteStallPeriod.Seconds())
		s.backlogBytes = 0
		if stall > 0 {
			s.end = s.nextStart.Add(min(stall, scenario.MaxWriteStall))
		}
	}
}
