package scenario

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// CommitTiming returns when the group's offsets are committed. Group.Commit is what the application
// does, and its default leaves the commits to the client library. CommitAfterProcessing stands for
// periodic commits here.
func (g *Group) CommitTiming() CommitMode {
	switch c := &g.Config.Library; {
	case c.DefersCommits && g.Delivery == 0:
		return CommitAfterProcessing
	case g.Commit != CommitAfterProcessing || !c.CommitsEachCall || g.State != nil:
		return g.Commit
	case c.AutoOffsetStore:
		return CommitBeforeProcessing
	}
	return CommitAfterEachPoll
}

// minCommitInterval is the lower bound on the commit interval. Committing more often does not
// reduce duplicates below the size of one poll.
const minCommitInterval = 100 * time.Millisecond

// CommitInterval returns the time between two commits of a member, or between two checkpoints for a stateful group.
func (g *Group) CommitInterval() time.Duration {
	switch {
	case g.State != nil:
		return g.State.Checkpoint
	case g.Delivery == ExactlyOnce:
		return g.Writer.CommitEvery
	case g.CommitTiming() != CommitAfterProcessing: // The member commits every poll.
		return minCommitInterval
	}
	return max(g.Config.AutoCommitInterval, minCommitInterval)
}

// FlushesTasks reports whether the group is a Kafka Streams application with state stores. Each of its periodic commits
// blocks the stream thread until the tasks' changelog records and then the offsets are acknowledged (kafka.md C.5).
func (g *Group) FlushesTasks() bool {
	return (g.State != nil || g.Windows != nil) && g.Config.Streams != StreamsConfig{} && g.Client == Java &&
		(g.Commit == CommitAfterProcessing || g.Delivery == ExactlyOnce)
}

// StoresOffsetsBeforeProcessing reports whether the group's periodic commits include records that the application has
// received but not yet processed, as librdkafka's do by default. A stateful group commits at its checkpoints instead.
func (g *Group) StoresOffsetsBeforeProcessing() bool {
	return (g.SkipsRecordsByDefault() || (g.Commit == CommitBeforeProcessing && g.State == nil)) &&
		g.CommitTiming() == CommitAfterProcessing
}

// SkipsRecordsByDefault reports whether the automatic commits of the group's client library get
// ahead of its processing, periodically or in each call. A crash can then skip records, although
// the application commits nothing early.
func (g *Group) SkipsRecordsByDefault() bool {
	return (g.Config.Librdkafka.AutoOffsetStore || g.Config.Library.AutoOffsetStore) &&
		g.Commit == CommitAfterProcessing && g.State == nil
}

// missingCrashWarnings returns a caveat for the first group that can skip records in a crash, if no
// fault makes its consumers crash. The typical failures of a year include no such fault.
func (s *Spec) missingCrashWarnings(faultsKey string) []Problem {
	for i := range s.Groups {
		crashes := func(f Fault) bool { return f.Kind == ConsumerCrash && f.Target.Group == i }
		if g := &s.Groups[i]; g.SkipsRecordsByDefault() && !slices.ContainsFunc(s.Faults, crashes) {
			mechanism := "automatic commits"
			if g.Config.Librdkafka.AutoOffsetStore {
				mechanism = "automatic offset store"
			}
			return []Problem{
				{
					Kind:  diag.SkippedRecordsNotCounted,
					Doubt: true,
					Message: "skipped records are not counted for group " + g.Name +
						", because its consumers never crash in this simulation. With " + g.Client.Name() +
						"'s " + mechanism + ", each crash can skip records; to count them, add to " + faultsKey +
						": {kind: consumer_crash, each: client, process: exponential, mtbf: 90 d, duration: 1 min}",
				},
			}
		}
	}
	return nil
}

// OffsetsRetentionOf returns how long a group keeps its committed offsets without members. It is Forever for a share
// group (ShareGroup.shouldExpire), and for MirrorMaker 2, which stores its positions in Kafka Connect.
func (s *Spec) OffsetsRetentionOf(g *Group) time.Duration {
	if g.IsShareGroup() || s.IsMirrorMaker(g) {
		return Forever
	}
	return s.Clusters[g.Cluster].Config.OffsetsRetention
}

// MayRereadAfterExpiry reports whether a run is long enough for a group's committed offsets to expire, and
// auto.offset.reset can then move the group back.
func (s *Spec) MayRereadAfterExpiry(g *Group) bool {
	return (g.Config.ResetEarliest || g.Config.ResetDuration > 0) && s.OffsetsRetentionOf(g)-s.Drain < s.Duration
}
