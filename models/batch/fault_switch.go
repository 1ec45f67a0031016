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

// switchGroup gives a group whose members have all closed the offsets that it finds in the other cluster; false: some still run.
func (inj *injector) switchGroup(now sim.Time, f *scenario.Fault, members []nodeID) bool {
	if slices.ContainsFunc(members, func(n nodeID) bool { return !inj.cluster.consumers.members[inj.memberOf(n)].down }) {
		return false
	}
	group := f.Target.Group
	translated := inj.translate(now, group, f.Switch.Every)
	for flat, read := range inj.plan.groups[group].partitions {
		log, at := inj.latestLog(read.partition), translated[flat]
		switch f.Switch.Offsets {
		case scenario.Latest:
			at = log.hw
		case scenario.Earliest:
			at = log.log.start
		case scenario.Translated:
		}
		inj.cluster.consumers.groups[group].committed[flat] = at
	}
	return true
}

// latestLog is the replica of a partition with the highest watermark.
func (inj *injector) latestLog(p kafka.PartitionID) *replica {
	all := inj.cluster.replicas[inj.plan.partitions[p].replica:][:len(inj.cluster.assigned[p])]
	best := &all[0]
	for i := range all {
		if all[i].hw > best.hw {
			best = &all[i]
		}
	}
	return best
}

// translate is the offsets that MirrorMaker 2 has given a group in the other cluster by now; -1: none. One task translates what is
// committed at intervals, and never goes back; another writes the last of that into the other cluster, at intervals of its
// own (MirrorCheckpointTask.poll, syncGroupOffset; kafka.md C.6).
func (inj *injector) translate(now sim.Time, group int, every time.Duration) []kafka.Offset {
	g, reads := &inj.cluster.consumers.groups[group], inj.plan.groups[group].partitions
	phases := rng.New(inj.seed, "group/"+inj.plan.spec.Groups[group].Name, "checkpoints")
	last := now.Add(-phases.UniformDuration(0, every) - phases.UniformDuration(0, every))
	translated, committed := slices.Repeat([]kafka.Offset{-1}, len(reads)), slices.Repeat([]kafka.Offset{-1}, len(reads))
	if inj.plan.offsets < 0 {
		return translated
	}
	commits := inj.latestLog(g.partition).log.entries
	for at := last % sim.Time(every); at <= last; at = at.Add(every) {
		for ; len(commits) > 0 && inj.cluster.batches[commits[0].batch].at <= at; commits = commits[1:] {
			if c := inj.cluster.batches[commits[0].batch].commit; c >= 0 && int(inj.cluster.consumers.commits[c].group) == group {
				for _, o := range inj.cluster.consumers.commits[c].offsets {
					committed[o.flat] = o.offset
				}
			}
		}
		for flat := range reads {
			log := &inj.latestLog(reads[flat].partition).log
			written := sort.Search(len(log.entries), func(i int) bool { return inj.cluster.batches[log.entries[i].batch].at > at })
			translated[flat] = max(translated[flat], translateOffset(committed[flat], log.next(log.first+int64(written)-1)))
		}
	}
	return translated
}

// offsetSyncEvery is the number of records from one offset sync of MirrorMaker 2 to the next: one more than the default of
// offset.lag.max (OffsetSyncWriter.PartitionState.update).
const offsetSyncEvery = 100 + 1

// translateOffset is the offset to which MirrorMaker 2 translates a committed offset when the log ends at end: one past the
// latest offset sync that it has kept at or below that offset (OffsetSyncStore.translateDownstream).
//
// The store keeps syncs at exponentially growing distances (OffsetSyncStore.updateSyncArray). For evenly spaced syncs, numbered
// from 0, its rules leave the first sync, the latest one, and for each power of two the second most recent multiple of it.
func translateOffset(committed, end kafka.Offset) kafka.Offset {
	if committed <= 0 {
		return committed
	}
	latest := max(0, end-1) / offsetSyncEvery
	sync := latest
	for step := kafka.Offset(1); sync*offsetSyncEvery > committed; step *= 2 {
		sync = max(0, latest/step-1) * step
	}
	return min(committed, sync*offsetSyncEvery+1)
}
