package measure

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/harness/fault"
	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/load"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// mirrorStartTimeout limits how long MirrorMaker 2 may take to create its topics and start its tasks.
const mirrorStartTimeout = 2 * time.Minute

func mirrorGroups(spec *scenario.Spec) (indexes []int) {
	for g := range spec.Groups {
		if spec.IsMirror(&spec.Groups[g]) {
			indexes = append(indexes, g)
		}
	}
	return indexes
}

// unsupportedMirrorReason returns why MirrorMaker 2 cannot run a group that forwards records to another cluster, or "".
func unsupportedMirrorReason(spec *scenario.Spec, g *scenario.Group) string {
	if !spec.IsMirror(g) {
		return ""
	}
	from, to := &spec.Topics[g.Topics[0]], &spec.Topics[*g.Forward]
	switch {
	case !spec.IsMirrorMaker(g):
		return "is a Kafka Connect application; add framework: connect"
	case len(g.Topics) > 1:
		return "does not merge topics; use one group for each topic"
	case load.ReplicationPolicy(spec, g) == "":
		return fmt.Sprintf("cannot name the copy %s; name it %s or %s.%[2]s",
			to.Name, from.Name, spec.Clusters[g.Cluster].Name)
	case from.Partitions != to.Partitions:
		return "keeps each record in its partition; give both topics the same number of partitions"
	case g.Commit != scenario.CommitAfterProcessing || g.Delivery == scenario.AtMostOnce ||
		g.Delivery == scenario.ExactlyOnce:
		return "stores its position periodically after writing; remove commit and delivery"
	case g.ConsumersPerPod() > 1:
		return "runs one task per worker in the harness; remove concurrency"
	case !spec.Clusters[to.Cluster].CanCreateOffsetsTopic():
		return "needs a group coordinator in its target cluster; lower offsets.topic.replication.factor there"
	}
	return ""
}

// translatedFailovers returns the failovers for which a mirror translates offsets.
func translatedFailovers(spec *scenario.Spec, mirror int) []scenario.Failover {
	return slices.DeleteFunc(spec.Failovers(), func(x scenario.Failover) bool {
		return spec.Faults[x.Fault].Switch.Offsets != scenario.TranslatedOffsets ||
			!slices.ContainsFunc(spec.Groups[x.Group].Topics, func(t int) bool {
				return spec.MirrorOf(t, x.Cluster) == mirror
			})
	})
}

// longestMirrorCycle returns the longest interval at which a mirror stores its position or translates offsets.
func longestMirrorCycle(spec *scenario.Spec) (longest time.Duration) {
	for _, g := range mirrorGroups(spec) {
		longest = max(longest, spec.Groups[g].Config.AutoCommitInterval)
		for _, x := range translatedFailovers(spec, g) {
			longest = max(longest, spec.Faults[x.Fault].Switch.Every)
		}
	}
	return longest
}

// startMirrors starts the workers of all mirrors, and waits until their tasks are running.
func (s *testbed) startMirrors(ctx context.Context, r *repetition) error {
	for _, g := range mirrorGroups(s.spec) {
		group := &s.spec.Groups[g]
		base := load.ClientProcessConfig{Spec: s.spec, Seed: r.seed(), Mirror: &load.MirrorConfig{
			TargetSeeds: s.regions[s.spec.Topics[*group.Forward].Cluster].cluster.ContainerBootstrapServers(),
		}}
		source := &s.regions[group.Cluster]
		for _, x := range translatedFailovers(s.spec, g) {
			base.Mirror.SyncedGroupIDs = append(base.Mirror.SyncedGroupIDs, s.groupID(x.Group))
			base.Mirror.CheckpointInterval = s.spec.Faults[x.Fault].Switch.Every
			// MirrorMaker 2 looks for groups every 10 min, and finds only those with committed offsets.
			if err := source.commitListedOffsets(ctx, x.Group, s.spec.Groups[x.Group].Topics,
				source.kadm.ListStartOffsets); err != nil {
				return err
			}
		}
		for m := range group.Members {
			if err := s.addClient(ctx, r, base, fault.ClientRef{SpecIndex: g, MemberNumber: m + 1},
				journal.RoleConsumer).start(); err != nil {
				return err
			}
		}
	}
	return s.waitForClients(ctx, time.Now().Add(mirrorStartTimeout))
}

// mirrorTopicNames returns the topics in which MirrorMaker 2 keeps its state in this cluster.
func (a *admin) mirrorTopicNames(ctx context.Context) ([]string, error) {
	if len(mirrorGroups(a.spec)) == 0 {
		return nil, nil
	}
	topics, err := a.kadm.ListTopics(ctx)
	return slices.DeleteFunc(topics.Names(), func(name string) bool {
		return !strings.HasSuffix(name, load.MirrorTopicSuffix) || a.topicIndex(name) >= 0
	}), err
}

func (a *admin) isTargetOfMirror(group int) bool {
	g := &a.spec.Groups[group]
	return a.spec.IsMirror(g) && a.spec.Topics[*g.Forward].Cluster == a.clusterIndex
}

// readMirrorPositions returns the positions that a mirror has stored in this cluster, as offset commits.
func (a *admin) readMirrorPositions(
	ctx context.Context,
	seeds []string,
	group int,
) (commits []journal.Entry, err error) {
	err = a.readWholeTopic(ctx, seeds, load.MirrorOffsetsTopic(a.groupID(group)), func(record *kgo.Record) {
		if commit, ok := decodeMirrorPosition(record); ok {
			commit.TopicIndex = uint16(a.spec.Groups[group].Topics[0])
			commits = append(commits, commit)
		}
	})
	return commits, err
}

// decodeMirrorPosition converts a record of Kafka Connect's offsets topic. Its key is the
// connector's name and the source partition, and its value is the offset of the last copied record
// (MirrorUtils.wrapPartition and wrapOffset).
func decodeMirrorPosition(record *kgo.Record) (commit journal.Entry, ok bool) {
	var connector string
	var source struct {
		Partition int32 `json:"partition"`
	}
	var value struct {
		Offset int64 `json:"offset"`
	}
	if json.Unmarshal(record.Key, &[]any{&connector, &source}) != nil || json.Unmarshal(record.Value, &value) != nil {
		return commit, false
	}
	return journal.Entry{
		Kind:        journal.OffsetCommitted,
		AtUnixNanos: record.Timestamp.UnixNano(),
		Partition:   source.Partition,
		Offset:      value.Offset + 1,
	}, connector == load.MirrorSourceConnector
}
