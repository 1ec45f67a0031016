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

// switchGroup sets a group's committed offsets to those that it would find after failing over to
// another cluster. It returns false, and changes nothing, if any member is still running.
func (inj *injector) switchGroup(now sim.Time, f *scenario.Fault, members []nodeID) bool {
	if slices.ContainsFunc(members, func(n nodeID) bool { return !inj.cluster.consumers.members[inj.memberOf(n)].down }) {
		return false
	}
	group := f.Target.Group
	translated := inj.translatedOffsets(now, group, f.Switch.Every)
	for flat, subscribed := range inj.topology.groups[group].partitions {
		rep, offset := inj.mostAdvancedReplica(subscribed.partition), translated[flat]
		switch f.Switch.Offsets {
		case scenario.LatestOffsets:
			offset = rep.hw
		case scenario.EarliestOffsets:
			offset = rep.log.start
		case scenario.TranslatedOffsets:
		}
		inj.cluster.consumers.groups[group].committedOffsets[flat] = offset
	}
	return true
}

// mostAdvancedReplica returns the partition's replica with the highest high watermark.
func (inj *injector) mostAdvancedReplica(p kafka.PartitionID) *replica {
	all := inj.cluster.replicas[inj.topology.partitions[p].firstReplica:][:len(inj.cluster.assignments[p])]
	best := &all[0]
	for i := range all {
		if all[i].hw > best.hw {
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
	if inj.topology.offsetsTopic < 0 {
		return translated
	}
	commits := inj.mostAdvancedReplica(g.offsetsPartition).log.entries
	for at := last % sim.Time(interval); at <= last; at = at.Add(interval) {
		for ; len(commits) > 0 && inj.cluster.batches[commits[0].batch].firstAppendAt <= at; commits = commits[1:] {
			if c := inj.cluster.batches[commits[0].batch].commitIndex; c >= 0 && int(inj.cluster.consumers.commits[c].group) == group {
				for _, o := range inj.cluster.consumers.commits[c].offsets {
					committed[o.flatPartition] = o.offset
				}
			}
		}
		for flat := range partitions {
			log := &inj.mostAdvancedReplica(partitions[flat].partition).log
			written := sort.Search(len(log.entries), func(i int) bool { return inj.cluster.batches[log.entries[i].batch].firstAppendAt > at })
			translated[flat] = max(translated[flat], translateOffset(committed[flat], log.offsetAfter(log.firstPosition+int64(written)-1)))
		}
	}
	return translated
}

// offsetSyncInterval is the number of records between two offset syncs of MirrorMaker 2, which is
// one more than the default offset.lag.max (OffsetSyncWriter.PartitionState.update).
const offsetSyncInterval = 100 + 1

// translateOffset is the offset to which MirrorMaker 2 translates a committed offset when the log ends at end: one past the
// latest offset sync that it has kept at or below that offset (OffsetSyncStore.translateDownstream).
//
// The store keeps syncs at exponentially growing distances (OffsetSyncStore.updateSyncArray). For evenly spaced syncs, numbered
// from 0, its rules leave the first sync, the latest one, and for each power of two the second most recent multiple of it.
func translateOffset(committed, end kafka.Offset) kafka.Offset {
	if committed <= 0 {
		return committed
	}
	latest := max(0, end-1) / offsetSyncInterval
	sync := latest
	for step := kafka.Offset(1); sync*offsetSyncInterval > committed; step *= 2 {
		sync = max(0, latest/step-1) * step
	}
	return min(committed, sync*offsetSyncInterval+1)
}
