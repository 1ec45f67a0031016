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

// deleteObsolete schedules the removal of the obsolete bytes. inc is the broker's current incarnation.
func (f *deletedFiles) deleteObsolete(now sim.Time, delay time.Duration, inc int64) {
	if f.obsolete > 0 {
		f.removeDue(now, inc)
		f.pending = append(f.pending, pendingDeletion{f.obsolete, now, delay, inc})
		f.obsolete = 0
	}
}

// removeDue forgets the files whose delay has passed, and those of an earlier incarnation.
func (f *deletedFiles) removeDue(now sim.Time, inc int64) {
	f.pending = slices.DeleteFunc(f.pending, func(d pendingDeletion) bool { return now.Sub(d.since) >= d.delay || d.inc != inc })
}

// diskUsage returns the bytes that the log occupies, including deleted files that have not been removed yet.
func (l *replicaLog) diskUsage(now sim.Time, inc int64) int64 {
	l.files.removeDue(now, inc)
	used := l.bytes + l.files.obsolete
	for _, d := range l.files.pending {
		used += d.bytes
	}
	return used
}
