// Package cleaner holds the rules of Kafka's log cleaner: when a log is compacted, how much of it a
// pass covers, and what the pass costs. The batch model applies them to individual records, and
// package compaction applies them to rates.
//
// A log has three sections. The clean section has been compacted. The dirty section consists of the
// closed segments after it that are older than min.compaction.lag.ms. The rest cannot be cleaned yet.
//
// Sources: LogCleanerManager.java, LogCleaner.java and Cleaner.java in Kafka's storage module.
package cleaner

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// Sections describes the part of a log that the cleaner may rewrite.
type Sections struct {
	CleanBytes, DirtyBytes float64
	DirtySeconds           float64 // age of the oldest dirty record
}

// DirtyRatio is the priority of a log: a thread takes the due log with the highest ratio
// (LogCleanerManager.grabFilthiestCompactedLog).
func (s Sections) DirtyRatio() float64 { return s.DirtyBytes / max(1, s.CleanBytes+s.DirtyBytes) }

// IsDue reports whether a log needs a pass.
func (s Sections) IsDue(c *kafkaconfig.CompactionConfig) bool {
	return s.DirtyBytes > 0 && (s.DirtyBytes > DirtyThreshold(c, s.CleanBytes) || s.DirtySeconds > c.MaxLag.Seconds())
}

// DirtyThreshold returns the size of the dirty section at which a log reaches min.cleanable.dirty.ratio.
func DirtyThreshold(c *kafkaconfig.CompactionConfig, cleanBytes float64) float64 {
	if c.MinDirtyRatio >= 1 {
		return math.Inf(1)
	}
	return cleanBytes * c.MinDirtyRatio / (1 - c.MinDirtyRatio)
}

// BytesPerKey is the size of an entry in the offset map: an MD5 hash and an offset (SkimpyOffsetMap).
const BytesPerKey = 24

// MaxKeysPerPass returns the number of distinct keys at which a pass stops and leaves the rest of the
// dirty section for later (Cleaner.buildOffsetMap). A thread uses at most 2 GiB (CleanerThread).
func MaxKeysPerPass(c *kafkaconfig.CleanerConfig) int {
	slots := min(int64(c.DedupeBuffer)/int64(c.Threads), math.MaxInt32) / BytesPerKey
	return max(1, int(float64(slots)*c.LoadFactor))
}

// IdleTime returns how long a thread sleeps when no log is due. The lower limit keeps a simulation
// from spinning.
func IdleTime(c *kafkaconfig.CleanerConfig) time.Duration { return max(c.Backoff, 50*time.Millisecond) }

// A Pass is one compaction of a log. It reads the dirty section to find the latest offset of each
// key, and then copies the surviving records of both sections to new segments (Cleaner.doClean).
type Pass struct {
	CleanBytes   float64
	DirtyBytes   float64 // the part of the dirty section whose keys fit into the offset map
	WrittenBytes float64
	RecordBytes  float64 // mean size of a record in the log
}

// ReadBytes returns how many bytes the pass reads.
func (p *Pass) ReadBytes() float64 { return p.CleanBytes + float64(2*p.DirtyBytes) }

// DiskReadBytes returns the part of ReadBytes that is not in the page cache, given how many bytes of
// the two sections have been evicted. A pass that exceeds the cache evicts the dirty section between
// its two reads.
func (p *Pass) DiskReadBytes(evictedBytes, pageCacheBytes float64) float64 {
	if p.CleanBytes+p.DirtyBytes+p.WrittenBytes > pageCacheBytes {
		return evictedBytes + p.DirtyBytes
	}
	return evictedBytes
}

// The CPU cost comes from the statistics that two real cleaners logged for cached, uncompressed
// logs, which they read twice. One took 2.7 s for 3,999 MiB in 41,881 records (KAFKA-13996). The
// other took 1.15 s for 100 MiB of __consumer_offsets in 907,866 records.
const (
	cpuSecondsPerByte   = 0.32e-9
	cpuSecondsPerRecord = 0.6e-6
)

// CPUSeconds returns the time that the thread spends copying records and hashing their keys.
func (p *Pass) CPUSeconds() float64 {
	return float64((p.ReadBytes()+p.WrittenBytes)*cpuSecondsPerByte) +
		float64(p.ReadBytes()/p.RecordBytes*cpuSecondsPerRecord)
}

// ThrottledSeconds returns the shortest duration that log.cleaner.io.max.bytes.per.second allows. The
// throttle counts cached reads too, and all threads of a broker share it.
func (p *Pass) ThrottledSeconds(c *kafkaconfig.CleanerConfig) float64 {
	return (p.ReadBytes() + p.WrittenBytes) / c.MaxBytesPerSecond
}
