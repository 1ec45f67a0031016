package batch

import (
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// applyGroupFailoverOffsets sets a group's committed offsets to those that it would find after failing over to
// another cluster. It returns false, and changes nothing, if any member is still running.
func (inj *injector) applyGroupFailoverOffsets(now sim.Time, f *scenario.Fault, members []nodeID) bool {
	if slices.ContainsFunc(members, func(n nodeID) bool { return !inj.cluster.consumers.members[inj.memberOf(n)].down }) {
		return false
	}
	group := f.Target.Group
	translated := inj.translatedOffsets(now, group, f.Switch.Every)
	for partitionIndex, subscribed := range inj.topology.groups[group].partitions {
		rep, offset := inj.mostAdvancedReplica(subscribed.partition), translated[partitionIndex]
		switch f.Switch.Offsets {
		case scenario.LatestOffsets:
			offset = rep.highWatermark
		case scenario.EarliestOffsets:
			offset = rep.log.startOffset
		case scenario.TranslatedOffsets:
		}
		inj.cluster.consumers.groups[group].committedOffsets[partitionIndex] = offset
	}
	return true
}

// mostAdvancedReplica returns the partition's replica with the highest high watermark.
func (inj *injector) mostAdvancedReplica(p kafka.PartitionID) *replica {
	all := inj.cluster.replicas[inj.topology.partitions[p].firstReplica:][:len(inj.cluster.replicaAssignments[p])]
	best := &all[0]
	for i := range all {
		if all[i].highWatermark > best.highWatermark {
			best = &all[i]
		}
	}
	return best
}

// translatedOffsets returns the offsets that MirrorMaker 2 has written for a group in the target
// cluster by now, with -1 for partitions that have none. One task periodically translates the
// committed offsets and never moves them backward. Another writes the latest translation to the
// target cluster on its own schedule (MirrorCheckpointTask.poll, syncGroupOffset; kafka.md C.6).
func (inj *injector) translatedOffsets(now sim.Time, group int, interval time.Duration) []kafka.Offset {
	g, partitions := &inj.cluster.consumers.groups[group], inj.topology.groups[group].partitions
	phases := rng.New(inj.seed, "group/"+inj.topology.spec.Groups[group].Name, "checkpoints")
	last := now.Add(-phases.UniformDuration(0, interval) - phases.UniformDuration(0, interval))
	translated, committed := slices.Repeat([]kafka.Offset{-1}, len(partitions)), slices.Repeat([]kafka.Offset{-1}, len(partitions))
	if inj.topology.offsetsTopicIndex < 0 {
		return translated
	}
	commits := inj.mostAdvancedReplica(g.offsetsPartition).log.entries
	for at := last % sim.Time(interval); at <= last; at = at.Add(interval) {
		for ; len(commits) > 0 && inj.cluster.batches[commits[0].batch].firstAppendAt <= at; commits = commits[1:] {
			if c := inj.cluster.batches[commits[0].batch].offsetCommitIndex; c >= 0 && int(inj.cluster.consumers.offsetsTopicRecords[c].groupIndex) == group {
				for _, o := range inj.cluster.consumers.offsetsTopicRecords[c].offsets {
					committed[o.groupPartitionIndex] = o.offset
				}
			}
		}
		for partitionIndex := range partitions {
			log := &inj.mostAdvancedReplica(partitions[partitionIndex].partition).log
			written := sort.Search(len(log.entries), func(i int) bool { return inj.cluster.batches[log.entries[i].batch].firstAppendAt > at })
			translated[partitionIndex] = max(translated[partitionIndex], translateOffset(committed[partitionIndex], log.offsetAfter(log.firstPosition+int64(written)-1)))
		}
	}
	return translated
}

// recordsPerOffsetSync is the number of records between two offset syncs of MirrorMaker 2, which is
// one more than the default offset.lag.max (OffsetSyncWriter.PartitionState.update).
const recordsPerOffsetSync = 100 + 1

// translateOffset returns the offset to which MirrorMaker 2 translates a committed offset, given
// the log end offset. The result is one past the latest retained offset sync at or below the
// committed offset (OffsetSyncStore.translateDownstream).
//
// MirrorMaker retains syncs at exponentially growing distances (OffsetSyncStore.updateSyncArray).
// If syncs are evenly spaced and numbered from 0, it retains the first sync and the latest one. For
// each power of two, it also retains the sync whose number is the second most recent multiple of
// that power.
func translateOffset(committed, end kafka.Offset) kafka.Offset {
	if committed <= 0 {
		return committed
	}
	latest := max(0, end-1) / recordsPerOffsetSync
	sync := latest
	for step := kafka.Offset(1); sync*recordsPerOffsetSync > committed; step *= 2 {
		sync = max(0, latest/step-1) * step
	}
	return min(committed, sync*recordsPerOffsetSync+1)
}
