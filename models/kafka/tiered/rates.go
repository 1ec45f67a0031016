package tiered

import (
	"math"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// quotaMemorySeconds is how long traffic counts toward a quota: 11 windows of one second.
const quotaMemorySeconds = 11

// PartitionUploadRate returns the most bytes per second that one partition can upload. Its segments are
// uploaded one after another, each on one connection.
func PartitionUploadRate(c *scenario.Cluster, segmentBytes float64) float64 {
	return segmentBytes / c.ObjectStore.RequestSeconds(segmentBytes)
}

// UploadQuota returns the bytes per second that a broker's upload quota allows. The quota is checked only
// before each segment, so one segment passes whenever the previous one has left the quota's windows.
func UploadQuota(c *scenario.Cluster, segmentBytes float64) float64 {
	return max(float64(c.Config.Tiered.CopyBytesPerSecond), segmentBytes/quotaMemorySeconds)
}

// UploadDiskReadShare returns the fraction of a segment that its upload reads from disk. A byte has left
// the page cache if the broker has written more than the cache holds by the time the segment is closed.
// writtenBytes is what the broker writes to all its logs while the segment fills.
func UploadDiskReadShare(pageCacheBytes, writtenBytes float64) float64 {
	return max(0, 1-pageCacheBytes/max(1, writtenBytes))
}

// MeanReadBytes returns the mean size of a read of at most maxBytes. A read stops at the end of a segment.
func MeanReadBytes(maxBytes, segmentBytes float64) float64 {
	return segmentBytes / math.Ceil(segmentBytes/maxBytes)
}

// MaxTimelyReads returns how many simultaneous reads of the given size a broker completes within
// remote.fetch.max.wait.ms. It is 0 if a single read takes longer.
func MaxTimelyReads(c *scenario.Cluster, readBytes float64) float64 {
	config := &c.Config.Tiered
	rounds := math.Floor(config.FetchMaxWait.Seconds() / c.ObjectStore.RequestSeconds(readBytes))
	return min(rounds*float64(config.ReaderThreads), float64(config.ReaderThreads+config.MaxPendingReads))
}

// ReadsPerFetch returns how many remote reads a broker starts for a fetch of the given partitions.
func ReadsPerFetch(c *scenario.Cluster, partitions, readBytes, maxResponseBytes float64) float64 {
	return min(partitions, float64(MaxPartitionsPerFetch(c)), max(1, maxResponseBytes/readBytes))
}

// EstimateFetch returns the bytes and duration of one fetch from an idle broker, for a number of
// partitions that are all below their local log start. The fetch waits for indexes if any of its reads
// starts a segment.
func EstimateFetch(
	c *scenario.Cluster,
	partitions, readBytes, segmentBytes, maxResponseBytes float64,
) (bytes, seconds float64) {
	reads := min(ReadsPerFetch(c, partitions, readBytes, maxResponseBytes), MaxTimelyReads(c, readBytes))
	rounds := max(1, math.Ceil(reads/float64(c.Config.Tiered.ReaderThreads)))
	startsSegment := 1 - math.Pow(1-readBytes/segmentBytes, reads)
	return reads * readBytes, float64(rounds*c.ObjectStore.RequestSeconds(readBytes)) +
		float64(startsSegment*indexRequests*c.ObjectStore.Latency.Seconds())
}

// MeanReadSeconds returns the time of a read, including its part of the requests for the segment's indexes.
func MeanReadSeconds(c *scenario.Cluster, readBytes, segmentBytes float64) float64 {
	return c.ObjectStore.RequestSeconds(readBytes) +
		indexRequests*c.ObjectStore.Latency.Seconds()*readBytes/segmentBytes
}

// ThreadReadRate returns the bytes per second that a broker's reader threads can read.
func ThreadReadRate(c *scenario.Cluster, readBytes, segmentBytes float64) float64 {
	return float64(c.Config.Tiered.ReaderThreads) * readBytes / MeanReadSeconds(c, readBytes, segmentBytes)
}

// BrokerReadRate returns the bytes per second that a broker's reader threads and quota allow.
func BrokerReadRate(c *scenario.Cluster, readBytes, segmentBytes float64) float64 {
	return min(ThreadReadRate(c, readBytes, segmentBytes), float64(c.Config.Tiered.FetchBytesPerSecond))
}
