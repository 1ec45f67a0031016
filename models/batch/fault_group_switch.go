package batch

import (
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/mirror"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// applySwitchedOffsets ends a group_switch that stays in its cluster. It sets the group's committed
// offsets to those that it would find in a mirror with every record. It returns false, and changes
// nothing, if any member is still running.
func (inj *injector) applySwitchedOffsets(now sim.Time, f *scenario.Fault, members []nodeID) bool {
	if slices.ContainsFunc(members, func(n nodeID) bool {
		return !inj.cluster.consumers.members[inj.memberOf(n)].down
	}) {
		return false
	}
	group := f.Target.Group
	translated := inj.translatedOffsets(now, group, f.Switch.Every)
	for partitionIndex, subscribed := range inj.topology.groups[group].partitions {
		offset := offsetAfterSwitch(f.Switch, inj.cluster.mostAdvancedReplica(subscribed.partition),
			translated[partitionIndex])
		inj.cluster.consumers.groups[group].committedOffsets[partitionIndex] = offset
		inj.cluster.consumers.groups[group].positionHistories[partitionIndex].switched = mishap{way.ClusterSwitch, now}
	}
	return true
}

// offsetAfterSwitch returns the offset at which a group resumes in a replica's partition.
func offsetAfterSwitch(s *scenario.MirrorSwitch, rep *replica, translated kafka.Offset) kafka.Offset {
	switch s.Offsets {
	case scenario.LatestOffsets:
		return rep.highWatermark
	case scenario.EarliestOffsets:
		return rep.log.startOffset
	case scenario.TranslatedOffsets:
	}
	return translated
}

// mostAdvancedReplica returns the partition's replica with the highest high watermark.
func (c *cluster) mostAdvancedReplica(p kafka.PartitionID) *replica {
	all := c.replicasOf(p)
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
	g := &inj.cluster.consumers.groups[group]
	partitions := inj.topology.groups[group].partitions
	first := mirror.FirstCheckpoint(inj.seed, inj.topology.spec.Groups[group].Name, interval, now.Sub(0))
	translated := slices.Repeat([]kafka.Offset{-1}, len(partitions))
	committed := slices.Repeat([]kafka.Offset{-1}, len(partitions))
	if g.offsetsPartition < 0 {
		return translated
	}
	commits := inj.cluster.mostAdvancedReplica(g.offsetsPartition).log.entries
	for checkpoint := first; checkpoint.WrittenAt <= now.Sub(0); checkpoint = checkpoint.After(interval) {
		at := sim.Time(checkpoint.ReadAt)
		for ; len(commits) > 0 && inj.cluster.batches[commits[0].batch].firstAppendAt <= at; commits = commits[1:] {
			c := inj.cluster.batches[commits[0].batch].offsetCommitIndex
			if c >= 0 && int(inj.cluster.consumers.offsetsTopicRecords[c].groupIndex) == group {
				for _, o := range inj.cluster.consumers.offsetsTopicRecords[c].offsets {
					committed[o.groupPartitionIndex] = o.offset
				}
			}
		}
		for partitionIndex := range partitions {
			log := &inj.cluster.mostAdvancedReplica(partitions[partitionIndex].partition).log
			written := sort.Search(len(log.entries), func(i int) bool {
				return inj.cluster.batches[log.entries[i].batch].firstAppendAt > at
			})
			translated[partitionIndex] = max(translated[partitionIndex],
				mirror.TranslateOffset(committed[partitionIndex], log.offsetAfter(int64(written)-1)))
		}
	}
	return translated
}
