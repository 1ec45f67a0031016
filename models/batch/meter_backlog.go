package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A StallBacklog describes when the records that waited in a partition's longest write stall reached
// the log.
type StallBacklog struct {
	// EarlyRecords is the number of records that the leader appended in the first half of the stall
	// without acknowledging them. They stay in the log even if they expire in their producers.
	EarlyRecords int64
	// Flushes has one entry for each producer instance that sent waiting records when the stall ended.
	Flushes []Flush
}

// A Flush describes how one producer instance sent its waiting records to a partition.
type Flush struct {
	Instance      int           // index among the instances of all producers
	At            time.Duration // when it began, measured from the start of the scenario
	BatchInterval time.Duration // median time between two appends; 0 if there was only one
}

// stallBacklogs returns one StallBacklog for each partition of a finished run.
func (w *world) stallBacklogs(partitions []PartitionImpact) []StallBacklog {
	backlogs := make([]StallBacklog, len(partitions))
	appendTimes := make([][]time.Duration, len(partitions)*len(w.topology.producers)) // by partition and instance
	for id := range w.cluster.batches {
		b := &w.cluster.batches[id]
		if b.outcome == batchFromGroupCoordinator || b.occurrencesInFinalLog == 0 || b.firstRecord < 0 ||
			int(b.partition) >= len(partitions) {
			continue
		}
		stall := partitions[b.partition].LongestWriteStall
		created := timeSinceScenarioStart(w.cluster.records[b.firstRecord].first)
		if stall.length() <= maxHealthyAckLatency || created < stall.From-maxHealthyAckLatency || created >= stall.To {
			continue
		}
		if appended := timeSinceScenarioStart(b.survivingAppendTime()); appended >= stall.From+stall.length()/2 {
			i := int(b.partition)*len(w.topology.producers) + int(b.producer)
			appendTimes[i] = append(appendTimes[i], appended)
		} else if appended > stall.From {
			backlogs[b.partition].EarlyRecords += int64(b.recordCount)
		}
	}
	for i, times := range appendTimes {
		if len(times) > 0 {
			p := &backlogs[i/len(w.topology.producers)]
			p.Flushes = append(p.Flushes, flushOf(i%len(w.topology.producers), times))
		}
	}
	return backlogs
}

// survivingAppendTime returns when the first copy of a batch in the final log was appended. If any
// copy was truncated, it is taken to be that of the newest leader. A deposed leader may append a copy
// even later, when it resumes.
func (b *batchState) survivingAppendTime() sim.Time {
	if b.occurrencesInFinalLog == b.appendCount {
		return b.firstAppendAt
	}
	return b.newestLeaderAppendAt
}

// flushOf summarizes the append times of an instance's batches. It uses medians, because the batches
// that were in flight when the stall began are retried separately.
func flushOf(instance int, appendTimes []time.Duration) Flush {
	slices.Sort(appendTimes)
	appendTimes = slices.Compact(appendTimes) // librdkafka retries many small batches in one request.
	f := Flush{Instance: instance, At: appendTimes[len(appendTimes)/2]}
	var intervals []time.Duration
	for i, at := range appendTimes[1:] {
		intervals = append(intervals, at-appendTimes[i])
	}
	slices.Sort(intervals)
	if len(intervals) > 0 {
		f.BatchInterval = intervals[(len(intervals)-1)/2]
		f.At = max(appendTimes[0], f.At-time.Duration(len(appendTimes)/2)*f.BatchInterval)
	}
	return f
}
