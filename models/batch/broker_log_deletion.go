package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// deletedFiles are the bytes that have left a replica's log but still occupy its disk. Kafka renames a deleted
// segment and removes the file after file.delete.delay.ms (LocalLog.deleteSegmentFiles).
type deletedFiles struct {
	obsoleteBytes int64 // below the log start offset; deleted by the next retention check
	pending       []pendingDeletion
}

// A pendingDeletion is a set of renamed files that wait for their removal.
type pendingDeletion struct {
	bytes       int64
	renamedAt   sim.Time
	delay       time.Duration
	incarnation int64 // a broker restart removes leftover files (LogLoader)
}

// deleteObsolete schedules the removal of the obsolete bytes. inc is the broker's current incarnation.
func (f *deletedFiles) deleteObsolete(now sim.Time, delay time.Duration, inc int64) {
	if f.obsoleteBytes > 0 {
		f.removeDue(now, inc)
		f.pending = append(f.pending, pendingDeletion{f.obsoleteBytes, now, delay, inc})
		f.obsoleteBytes = 0
	}
}

// removeDue forgets the files whose delay has passed, and those of an earlier incarnation.
func (f *deletedFiles) removeDue(now sim.Time, inc int64) {
	f.pending = slices.DeleteFunc(f.pending, func(d pendingDeletion) bool { return now.Sub(d.renamedAt) >= d.delay || d.incarnation != inc })
}

// diskUsage returns the bytes that the log occupies, including deleted files that have not been removed yet.
func (l *replicaLog) diskUsage(now sim.Time, inc int64) int64 {
	l.deletedFiles.removeDue(now, inc)
	used := l.bytes + l.deletedFiles.obsoleteBytes
	for _, d := range l.deletedFiles.pending {
		used += d.bytes
	}
	return used
}
