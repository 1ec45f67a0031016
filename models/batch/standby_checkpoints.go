package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/mirror"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// This file simulates MirrorMaker 2's checkpoints for the groups that fail over. They cause no
// requests. Each one needs a running task of the mirror that reaches the coordinator concerned.

// An offsetMap holds the offsets at which a mirror has written the records of one source partition,
// in the order of their acknowledgements.
type offsetMap []mirroredRun

// A mirroredRun is a sequence of records that have consecutive offsets in both clusters.
type mirroredRun struct{ source, target, count kafka.Offset }

func (m *offsetMap) add(source, target kafka.Offset) {
	if n := len(*m); n > 0 {
		if last := &(*m)[n-1]; source == last.source+last.count && target == last.target+last.count {
			last.count++
			return
		}
	}
	*m = append(*m, mirroredRun{source, target, 1})
}

// targetOf returns the target offset that follows the latest copy of the records before a source
// offset. It is -1 if the source offset is, or if nothing has been mirrored.
func (m offsetMap) targetOf(source kafka.Offset) kafka.Offset {
	if source < 0 || len(m) == 0 {
		return -1
	}
	for _, run := range slices.Backward(m) {
		if run.source < source {
			return run.target + min(run.count, source-run.source)
		}
	}
	return m[0].target
}

// translate returns the checkpoint of a committed offset, or -1. It covers only the records that have been mirrored.
func (m offsetMap) translate(committed kafka.Offset) kafka.Offset {
	if len(m) == 0 {
		return -1
	}
	last := m[len(m)-1]
	return m.targetOf(mirror.TranslateOffset(committed, last.source+last.count))
}

// noteMirroredOffsets adds an acknowledged batch to the offset maps of the group that forwarded it, if it has any. With
// acks=0, a mirror learns no offsets.
func (c *cluster) noteMirroredOffsets(b *batchState, baseOffset kafka.Offset) {
	member := c.topology.producers[b.producer].member
	if member < 0 || c.producers[b.producer].config.Acks == scenario.AcksNone {
		return
	}
	m := &c.consumers.members[member]
	maps := c.consumers.groups[m.groupIndex].mirroredOffsets
	for r, target := b.firstRecord,
		baseOffset; r >= 0 && maps != nil && baseOffset >= 0; r, target = c.records[r].nextInBatch, target+1 {
		if at, found := m.findForwarded(r); found {
			maps[m.forwardedRecords[at].sourcePartition].add(m.forwardedRecords[at].sourceOffset, target)
		}
	}
}

// A mirroredTopic holds the checkpoints of a group in one of its topics. The slices are indexed by
// source partition number.
type mirroredTopic struct {
	source, target int
	mirror         int // index of the group that copies the topic
	firstInGroup   int // index of the source topic's first partition in the group that fails over
	offsets        []offsetMap

	next    mirror.Checkpoint
	isRead  bool           // the time at which next is read has passed
	read    []kafka.Offset // the latest translation, or -1
	written []kafka.Offset // the translation that has reached the standby, or -1
}

// newMirroredTopics returns the topics of a group that a mirror copies to its standby, and makes
// the mirrors keep their offsets.
func (c *cluster) newMirroredTopics(x *scenario.StandbyGroup) (all []mirroredTopic) {
	t := c.topology
	group := &t.originalSpec.Groups[x.Group]
	for k, source := range group.Topics {
		by := t.originalSpec.MirrorOf(source, x.Cluster)
		if by < 0 {
			continue
		}
		maps := &c.consumers.groups[by].mirroredOffsets
		n := t.topics[source].partitionCount
		if *maps == nil {
			*maps = make([]offsetMap, len(t.groups[by].partitions))
		}
		m := mirroredTopic{
			source:       source,
			target:       x.Topics[k],
			mirror:       by,
			firstInGroup: t.firstPartitionInGroup(x.Group, source),
			offsets:      (*maps)[t.firstPartitionInGroup(by, source):][:n],
			next:         mirror.Checkpoint{ReadAt: scenario.Forever, WrittenAt: scenario.Forever},
			read:         slices.Repeat([]kafka.Offset{-1}, n),
			written:      slices.Repeat([]kafka.Offset{-1}, n),
		}
		if x.Switch.Offsets == scenario.TranslatedOffsets && x.ResumeAt != scenario.Forever {
			m.next = mirror.FirstCheckpoint(c.seed, group.Name, x.Switch.Every, x.ResumeAt)
		}
		all = append(all, m)
	}
	return all
}

// takeCheckpoints translates a group's committed offsets, and writes them to the standby, as far as that is due. A
// translation never moves an offset backward (MirrorCheckpointTask.syncGroupOffset).
func (c *cluster) takeCheckpoints(now sim.Time, x *groupFailover, m *mirroredTopic) {
	g := &c.consumers.groups[x.Group]
	standby := &c.consumers.groups[x.Index]
	canRead := func(task *memberState) bool {
		return c.isUpAndNotPaused(task.node) && c.canUseBroker(task.node, g.coordinator)
	}
	canWrite := func(task *memberState) bool {
		return c.isUpAndNotPaused(task.node) &&
			c.canUseBroker(c.producerNode(task.forwardingProducer), standby.coordinator)
	}
	for at := timeSinceScenarioStart(now); at >= m.next.ReadAt; m.next, m.isRead = m.next.After(x.Switch.Every), false {
		if !m.isRead && c.hasMember(m.mirror, canRead) {
			for n := range m.read {
				m.read[n] = max(m.read[n], m.offsets[n].translate(g.committedOffsets[m.firstInGroup+n]))
			}
		}
		m.isRead = true
		if at < m.next.WrittenAt {
			return
		}
		if c.hasMember(m.mirror, canWrite) {
			copy(m.written, m.read)
		}
	}
}

// offsetsOnStandby returns an offset, or -1, for each partition of a standby group, given the
// target offset of each source partition. If the topics differ in size, a partition that receives
// several gets the lowest offset, and one that receives none starts at 0.
func (c *cluster) offsetsOnStandby(
	x *groupFailover,
	offsetOf func(m *mirroredTopic, number int) kafka.Offset,
) []kafka.Offset {
	offsets := slices.Repeat([]kafka.Offset{-1}, len(c.topology.groups[x.Index].partitions))
	for i := range x.mirroredTopics {
		m := &x.mirroredTopics[i]
		sources := c.createdPartitionCountByTopic[m.source]
		targets := c.createdPartitionCountByTopic[m.target]
		first := c.topology.firstPartitionInGroup(x.Index, m.target)
		for n := range max(sources, targets) {
			offset := offsetOf(m, n%sources)
			if n >= sources {
				offset = min(offset, 0)
			}
			if lowest := &offsets[first+n%targets]; offset >= 0 && (*lowest < 0 || offset < *lowest) {
				*lowest = offset
			}
		}
	}
	return offsets
}
