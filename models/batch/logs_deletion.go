package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// deletedFiles are the bytes that have left a replica's log but still occupy its disk. Kafka renames a deleted
// segment and removes the file after file.delete.delay.ms (LocalLog.deleteSegmentFiles).
type deletedFiles struct {
	obsolete int64 // below the log start offset; the next retention check deletes them
	pending  []pendingDeletion
}

// A pendingDeletion is a set of renamed files that wait for their removal.
type pendingDeletion struct {
	bytes int64
	since sim.Time
	delay time.Duration
	inc   int64 // the broker's incarnation: a restart removes leftover files (LogLoader)
}

// deleteObsolete schedules the removal of the segments below a replica's log start offset.
func (w *logs) deleteObsolete(now sim.Time, rep *replica) {
	topic := w.plan.partitions[rep.partition].topic
	w.deleteLater(now, rep, rep.log.files.obsolete, w.topicConfig[topic].FileDeleteDelay)
	rep.log.files.obsolete = 0
}

// deleteLater keeps bytes on a replica's disk until the delay has passed. Only disks with a size need the record.
func (w *logs) deleteLater(now sim.Time, rep *replica, bytes int64, delay time.Duration) {
	if w.plan.disks && bytes > 0 {
		files := &rep.log.files
		files.pending = append(files.pending, pendingDeletion{bytes, now, delay, int64(w.processes[rep.broker].inc)})
	}
}

// diskUsage returns the bytes that a replica occupies, including deleted files that have not been removed yet.
func (w *logs) diskUsage(now sim.Time, rep *replica) int64 {
	files := &rep.log.files
	files.pending = slices.DeleteFunc(files.pending, func(d pendingDeletion) bool {
		return now.Sub(d.since) >= d.delay || d.inc != int64(w.processes[rep.broker].inc)
	})
	used := rep.log.bytes + files.obsolete
	for _, d := range files.pending {
		used += d.bytes
	}
	return used
}
