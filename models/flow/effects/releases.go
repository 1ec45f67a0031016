package effects

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// The records that wait in a write stall do not reach the log at once. Each producer instance
// reconnects at its own time and then sends one batch after another, while consumers already process
// the first records. Both times are sampled (impact.Backlog).

// A FlushSchedule describes how producers send the records that waited for one partition.
type FlushSchedule struct {
	StallEnd         sim.Time
	Delays           []time.Duration // from StallEnd until each equal part of the instances begins, in ascending order
	LongestWait      time.Duration   // upper limit of the age of a part's records when it begins; 0 if unknown
	SecondsPerRecord float64         // duration of a part's flush, per record of the whole backlog
}

// A PartitionRelease is the end of a write stall that blocks a partition for all consumers.
type PartitionRelease struct {
	FlushSchedule
	Partition int32 // index into the group's partitions
}

// A RecordRelease is the end of a stall in which a partition kept receiving the records of other
// producers.
type RecordRelease struct {
	StreamStall
	Schedule FlushSchedule
}

// AddPartitionRelease adds the flush of the records that waited for one of a group's partitions.
func (log *Log) AddPartitionRelease(group int, r PartitionRelease) {
	log.partitionReleasesByGroup[group] = append(log.partitionReleasesByGroup[group], r)
}

// AddRecordRelease adds the flush of the records that waited in a producer that was cut off.
func (log *Log) AddRecordRelease(r RecordRelease) { log.recordReleases = append(log.recordReleases, r) }

// RemoveRecordReleases removes the record releases that a stage has replaced with other effects.
func (log *Log) RemoveRecordReleases(matches func(RecordRelease) bool) {
	log.recordReleases = slices.DeleteFunc(log.recordReleases, matches)
}

// PartitionReleasesOf returns the releases of a group's partitions.
func (log *Log) PartitionReleasesOf(group int) []PartitionRelease {
	return log.partitionReleasesByGroup[group]
}

// RecordReleases returns the flushes of the producers that were cut off.
func (log *Log) RecordReleases() []RecordRelease { return log.recordReleases }
