package recordstream

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Delay describes how long the accepted records of a record stream waited in the producer,
// after the warm-up.
type Delay struct {
	Latency                         stats.Sketch // waiting times of the delayed records
	DelayedRecords, AcceptedRecords float64
	Samples                         []DelaySample // sorted by time
}

// A DelaySample holds the longest wait of a record that was accepted during a period.
type DelaySample struct {
	timespan.Span
	Longest        time.Duration
	HasSlowFetches bool // fetches are slow too, so some delayed record is always on its way to a consumer
}

// AddRecords adds records whose waiting times are spread evenly between two values.
func (d *Delay) AddRecords(first, last time.Duration, records float64) {
	// Round the running total, so that steps with less than one record still add up.
	backlog.AddUniformDistribution(&d.Latency, first, last,
		float64(int64(d.DelayedRecords+records+0.5)-int64(d.DelayedRecords+0.5)))
	d.DelayedRecords += records
}

// AddStep records how many records were accepted in a step, and the longest wait among them.
func (d *Delay) AddStep(step DelaySample, accepted float64) {
	if d.AcceptedRecords += accepted; step.Longest > 0 {
		d.Samples = append(d.Samples, step)
	}
}
