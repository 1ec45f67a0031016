package tiered

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// PriorData is what a log received at a constant rate before a run (logs: full). It consists of equal
// segments, which have all been uploaded, and the beginning of the run's first segment.
type PriorData struct {
	Segments  int64
	HeadBytes int64    // the part of the run's first segment
	RolledAt  sim.Time // when that segment was started

	segmentBytes, segmentSeconds float64
}

// NewPriorData returns the retained data of a partition that has received rate bytes per second for
// the given time. phase is the filled fraction of its active segment.
func NewPriorData(now sim.Time, t *scenario.Topic, rate float64, age time.Duration, phase float64) PriorData {
	size := min(t.ClosedSegmentBytes(rate), rate*age.Seconds())
	if size < 1 {
		return PriorData{}
	}
	d := PriorData{
		Segments:       int64(rate * age.Seconds() / size),
		HeadBytes:      int64(phase * size),
		segmentBytes:   size,
		segmentSeconds: size / rate,
	}
	d.RolledAt = now.Add(-time.Duration(phase * d.segmentSeconds * float64(time.Second)))
	d.Trim(now, 0, t.Config.RetentionTime, t.Config.RetentionBytes)
	return d
}

// ClosedBytes returns the size of the closed segments.
func (d *PriorData) ClosedBytes() int64 { return int64(float64(d.Segments) * d.segmentBytes) }

// Bytes returns the total size.
func (d *PriorData) Bytes() int64 { return d.ClosedBytes() + d.HeadBytes }

// Trim removes the closed segments that exceed a limit, as defined by Segment.Exceeds. newerBytes is
// the size of the rest of the log.
func (d *PriorData) Trim(now sim.Time, newerBytes int64, maxAge time.Duration, maxBytes int64) {
	if d.Segments == 0 {
		return
	}
	byAge := math.Floor((maxAge.Seconds()-now.Sub(d.RolledAt).Seconds())/d.segmentSeconds) + 1
	bySize := math.Ceil(float64(maxBytes-newerBytes-d.HeadBytes) / d.segmentBytes)
	d.Segments = int64(max(0, min(float64(d.Segments), byAge, bySize)))
}
