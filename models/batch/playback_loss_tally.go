package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/playback"
)

const (
	// maxLossCounts limits a lossTally to about 15 MB. A replay shows far fewer points.
	maxLossCounts = 1 << 18
	// noPartition is the partition of the records that were lost before they reached a batch.
	noPartition kafka.PartitionID = -1
)

// A lossTally counts lost records by partition, outcome and time. The times are exact to the millisecond until there
// are too many counts. They are then rounded up to ever longer steps, so that no loss precedes its cause.
type lossTally struct {
	counts    map[lossKey]int64
	maxCounts int
	step      playback.Millis
}

type lossKey struct {
	at        playback.Millis
	partition kafka.PartitionID
	outcome   eventlog.RecordOutcome
}

// newLossTally returns a tally with extra room for the counts that no step can combine.
func newLossTally(partitions int) lossTally {
	return lossTally{
		counts: map[lossKey]int64{}, maxCounts: maxLossCounts + 2*partitions*len(eventlog.LossOutcomes), step: 1,
	}
}

func (t *lossTally) add(p kafka.PartitionID, outcome eventlog.RecordOutcome, at time.Duration, records int32) {
	t.addRounded(lossKey{playback.MillisOf(at), p, outcome}, int64(records))
	for len(t.counts) > t.maxCounts {
		finer := t.counts
		t.counts = map[lossKey]int64{}
		t.step = 2 * t.step
		for key, n := range finer { // order: integers are added
			t.addRounded(key, n)
		}
	}
}

func (t *lossTally) addRounded(key lossKey, records int64) {
	key.at = (key.at + t.step - 1) / t.step * t.step
	t.counts[key] += records
}

// addTo adds the losses to a scene, none of them later than end.
func (t *lossTally) addTo(scene *playback.Scene, end playback.Millis) {
	var byOutcome [eventlog.LostSkipped + 1]playback.Increments
	byPartition := make([]playback.Increments, len(scene.Partitions))
	for key, n := range t.counts { // order: Accumulate sorts by time, and the sums of whole numbers are exact
		byOutcome[key.outcome].Add(min(key.at, end), float64(n))
		if key.partition != noPartition && int(key.partition) < len(byPartition) {
			byPartition[key.partition].Add(min(key.at, end), float64(n))
		}
	}
	for _, outcome := range eventlog.LossOutcomes {
		if lost := byOutcome[outcome]; len(lost) > 0 {
			scene.Losses = append(scene.Losses, playback.Loss{Metric: outcome.MetricName(), Records: lost.Accumulate()})
		}
	}
	for p := range scene.Partitions {
		scene.Partitions[p].Lost = byPartition[p].Accumulate()
	}
}
