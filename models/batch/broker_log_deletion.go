package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// deletedFiles are the bytes that have left a replica's log but still occupy its disk. Kafka renames a deleted
// segment and removes the file after file.delete.delay.ms (LocalLog.deleteSegmentFiles).
type deletedFiles struct {
	obsoleteBytes    int64 // bytes below the log start offset, which the next retention check deletes
	pendingDeletions []pendingDeletion
}

// A pendingDeletion is a set of renamed files that wait for their removal.
type pendingDeletion struct {
	bytes       int64
	renamedAt   sim.Time
	delay       time.Duration
	incarnation int64 // incarnation of the broker that renamed the files; a restart removes leftover files (LogLoader)
}

// scheduleObsoleteFileRemoval schedules the files below the log start offset for removal after
// delay. inc is the broker's current incarnation.
func (f *deletedFiles) scheduleObsoleteFileRemoval(now sim.Time, delay time.Duration, inc int64) {
	if f.obsoleteBytes > 0 {
		f.removeExpiredFiles(now, inc)
		f.pendingDeletions = append(f.pendingDeletions, pendingDeletion{f.obsoleteBytes, now, delay, inc})
		f.obsoleteBytes = 0
	}
}

// removeExpiredFiles drops the renamed files whose deletion delay has passed. It also drops files
// that were renamed before the broker's last restart.
func (f *deletedFiles) removeExpiredFiles(now sim.Time, inc int64) {
	f.pendingDeletions = slices.DeleteFunc(f.pendingDeletions, func(d pendingDeletion) bool {
		return now.Sub(d.renamedAt) >= d.delay || d.incarnation != inc
	})
}

// diskUsage returns the bytes that the log occupies, including deleted files that have not been removed yet.
func (l *replicaLog) diskUsage(now sim.Time, inc int64) int64 {
	l.deletedFiles.removeExpiredFiles(now, inc)
	used := l.localBytes() + l.deletedFiles.obsoleteBytes
	for _, d := range l.deletedFiles.pendingDeletions {
		used += d.bytes
	}
	return used
}
