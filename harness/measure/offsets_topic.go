package measure

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/harness/journal"
)

const offsetsTopic = "__consumer_offsets"

// maxOffsetCommitKeyVersion is the highest key version in the offsets topic that denotes an offset
// commit. Higher versions denote group metadata (OffsetCommitKey.json).
const maxOffsetCommitKeyVersion = 1

// groupMetadataKeyVersion denotes the metadata of a classic group, which the coordinator writes
// when a rebalance completes (GroupMetadataKey.json).
const groupMetadataKeyVersion = 2

// readUnjournaledCommits adds the offset commits and the generations that no client journals, by group index:
//   - The libraries of the client programs commit in the background, and report a commit either never or during a
//     later poll, which a killed consumer does not make.
//   - MirrorMaker 2 keeps its workers' generations and its positions in the target cluster.
//   - Before a failover, MirrorMaker 2 or the harness commits the group's offsets in the standby.
func (a *admin) readUnjournaledCommits(
	ctx context.Context,
	seeds []string,
	commits map[int][]journal.Entry,
) (err error) {
	groups := map[string]int{}
	journalsGenerations := map[int]bool{}
	for g := range a.spec.Groups {
		switch failover, found := a.spec.FailoverOf(g); {
		case a.isTargetOfMirror(g):
			groups[a.groupID(g)] = g
			if commits[g], err = a.readMirrorPositions(ctx, seeds, g); err != nil {
				return err
			}
		case runsInProgram(a.spec.Groups[g].Client):
			groups[a.groupID(g)] = g
		case found && failover.Cluster == a.clusterIndex:
			groups[a.groupID(g)] = g
			journalsGenerations[g] = true
		}
	}
	if len(groups) == 0 || !a.canHostGroups() {
		return nil
	}
	return a.readWholeTopic(ctx, seeds, offsetsTopic, func(record *kgo.Record) {
		groupID, commit := a.decodeOffsetCommit(record)
		if groupID == "" {
			groupID, commit = decodeGeneration(record)
			commit.TopicIndex = uint16(a.topicIndexes()[0]) // It identifies the cluster.
		}
		g, wanted := groups[groupID]
		if wanted && (commit.Kind == journal.OffsetCommitted || !journalsGenerations[g]) {
			commits[g] = append(commits[g], commit)
		}
	})
}

// readWholeTopic passes every record of a topic to visit.
func (a *admin) readWholeTopic(ctx context.Context, seeds []string, topic string, visit func(*kgo.Record)) error {
	ctx, cancel := context.WithTimeout(ctx, readLogsTimeout)
	defer cancel()
	var ends kadm.ListedOffsets
	err := retryAdminRequest(ctx, func(ctx context.Context) (err error) {
		ends, err = a.kadm.ListEndOffsets(ctx, topic)
		return errors.Join(err, ends.Error())
	})
	if err != nil {
		return fmt.Errorf("read the end offsets of %s: %w", topic, err)
	}
	from := map[int32]kgo.Offset{}
	ends.Each(func(end kadm.ListedOffset) {
		if end.Offset > 0 {
			from[end.Partition] = kgo.NewOffset().AtStart()
		}
	})
	return readPartitions(ctx, seeds, map[string]map[int32]kgo.Offset{topic: from},
		func(p kgo.FetchTopicPartition) (reachedEnd bool, err error) {
			for _, record := range p.Records {
				reachedEnd = reachedEnd || record.Offset == ends[topic][p.Partition].Offset-1
				visit(record)
			}
			return reachedEnd, p.Err
		})
}

// decodeOffsetCommit converts a record of the offsets topic to a journal entry. The group ID is ""
// unless the record is a commit for one of the scenario's topics.
func (a *admin) decodeOffsetCommit(record *kgo.Record) (groupID string, commit journal.Entry) {
	var key kmsg.OffsetCommitKey
	var value kmsg.OffsetCommitValue
	if key.ReadFrom(record.Key) != nil || key.Version > maxOffsetCommitKeyVersion ||
		value.ReadFrom(record.Value) != nil || a.topicIndex(key.Topic) < 0 {
		return "", commit
	}
	return key.Group, journal.Entry{
		Kind: journal.OffsetCommitted, AtUnixNanos: record.Timestamp.UnixNano(),
		TopicIndex: uint16(a.topicIndex(key.Topic)), Partition: key.Partition, Offset: value.Offset,
	}
}

// decodeGeneration converts a record of the offsets topic to an assignment without a partition. The
// group ID is "" unless the record completes a rebalance that left the group with members.
func decodeGeneration(record *kgo.Record) (groupID string, assignment journal.Entry) {
	var key kmsg.GroupMetadataKey
	var value kmsg.GroupMetadataValue
	if key.ReadFrom(record.Key) != nil || key.Version != groupMetadataKeyVersion ||
		value.ReadFrom(record.Value) != nil || len(value.Members) == 0 {
		return "", assignment
	}
	return key.Group, journal.Entry{
		Kind:            journal.PartitionAssigned,
		AtUnixNanos:     record.Timestamp.UnixNano(),
		Partition:       -1,
		GroupGeneration: value.Generation,
	}
}
