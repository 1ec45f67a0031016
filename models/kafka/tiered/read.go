package tiered

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/quota"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// MaxPartitionsPerFetch returns how many partitions of one fetch request a broker reads from the
// object store. Before Kafka 4.2, it reads only the first (ReplicaManager.processRemoteFetches).
func MaxPartitionsPerFetch(c *scenario.Cluster) int {
	if c.Version.IsBefore(scenario.V42) {
		return 1
	}
	return math.MaxInt32
}

// A ReadOutcome is the result of reading one partition from the object store.
type ReadOutcome uint8

// Outcomes of a read. Only ReadSucceeded returns records.
const (
	ReadSucceeded ReadOutcome = iota
	ReadTimedOut              // remote.fetch.max.wait.ms elapsed
	ReadRejected              // the queue of the reader threads was full
	ReadThrottled             // the broker had exceeded its quota
)

// indexRequests is how many requests precede a broker's first read of a segment: one each for its offset,
// time and transaction index (RemoteIndexCache.createCacheEntry).
const indexRequests = 3

// A SegmentID identifies an uploaded segment.
type SegmentID struct {
	Partition kafka.PartitionID
	End       kafka.Offset
}

// Readers is a broker's pool of threads that read from the object store. The zero value is idle.
type Readers struct {
	busyUntil   []sim.Time // by thread
	queuedUntil []sim.Time // when each waiting read starts or is canceled
	traffic     quota.ReplicationThrottle
	hasIndexes  map[SegmentID]bool
}

// Read submits a read of the given size and returns when the fetch stops waiting for it. A read that
// times out in the queue is canceled, but one that has started occupies its thread to the end.
func (r *Readers) Read(now sim.Time, c *scenario.Cluster, segment SegmentID, bytes int64) (sim.Time, ReadOutcome) {
	config := &c.Config.Tiered
	if r.traffic.IsExceeded(now, unit.ByteRate(config.FetchBytesPerSecond)) {
		return now, ReadThrottled
	}
	isOver := func(at sim.Time) bool { return at <= now }
	r.busyUntil, r.queuedUntil = slices.DeleteFunc(r.busyUntil, isOver), slices.DeleteFunc(r.queuedUntil, isOver)
	if len(r.busyUntil) < config.ReaderThreads {
		r.busyUntil = append(r.busyUntil, now)
	}
	start := slices.Min(r.busyUntil)
	deadline := now.Add(config.FetchMaxWait)
	if start > now {
		if len(r.queuedUntil) >= config.MaxPendingReads {
			return now, ReadRejected
		}
		r.queuedUntil = append(r.queuedUntil, min(start, deadline))
		if start >= deadline {
			return deadline, ReadTimedOut
		}
	}
	end := start.Add(time.Duration(c.ObjectStore.RequestSeconds(float64(bytes)) * float64(time.Second)))
	if r.hasIndexes == nil {
		r.hasIndexes = make(map[SegmentID]bool)
	}
	if !r.hasIndexes[segment] {
		r.hasIndexes[segment] = true
		end = end.Add(indexRequests * c.ObjectStore.Latency)
	}
	r.busyUntil[slices.Index(r.busyUntil, start)] = end
	r.traffic.RecordBytes(now, bytes)
	if end > deadline {
		return deadline, ReadTimedOut
	}
	return end, ReadSucceeded
}
