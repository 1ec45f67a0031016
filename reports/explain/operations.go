package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// activeReassignment returns the index of a fault that moved replicas between from and to, or -1 if
// there is none.
func (t *explainer) activeReassignment(from, to time.Duration) int32 {
	for _, f := range t.Faults {
		endedBefore := func(end eventlog.Fault) bool { return end.Index == f.Index && !end.IsStart && end.At < from }
		if f.IsStart && f.At < to && t.Spec.Faults[f.Index].Move != nil && !slices.ContainsFunc(t.Faults, endedBefore) {
			return f.Index
		}
	}
	return -1
}

// classReReplication is the class of a wait behind the traffic of replicas that are being
// reassigned or are catching up.
const classReReplication = "copying"

// isReReplicating reports whether a reassignment or a restarted broker copied a backlog between two times.
func (t *explainer) isReReplicating(from, to time.Duration) bool {
	return t.activeReassignment(from, to) >= 0 || t.catchingUpBroker(from, to) != eventlog.None
}

// catchingUpBroker returns a restarted broker that fetched a partition between two times while it was not in its ISR.
// It returns eventlog.None if there is none.
func (t *explainer) catchingUpBroker(from, to time.Duration) int32 {
	checked := map[[2]int32]bool{}
	for i := range t.FollowerAppends {
		c := &t.FollowerAppends[i]
		if replica := [2]int32{c.Broker, c.Partition}; c.At > from && c.At <= to && !checked[replica] {
			checked[replica] = true
			restarted := func(l eventlog.ProcessEvent) bool {
				return l.Node == c.Broker && l.Kind == eventlog.Started && l.At <= c.At
			}
			if slices.ContainsFunc(t.ProcessEvents, restarted) && !t.Partitions[c.Partition].SetContains(t.StateAt(c.Partition, from+(to-from)/2).ISR, c.Broker) {
				return c.Broker
			}
		}
	}
	return eventlog.None
}

func sharedFetcherRule() Rule {
	return Rule{
		"A broker has one fetcher for each leader, with one request under way. Records that acks=all waits for come with the same responses as the replicas that are copied, and over the same links.",
		"core/.../server/AbstractFetcherThread.scala; replica.fetch.response.max.bytes, num.replica.fetchers",
	}
}

// blameReplicationTraffic explains a wait between from and to for which isReReplicating is true.
func (t *explainer) blameReplicationTraffic(from, to time.Duration) string {
	t.explanation.Rules = append(t.explanation.Rules, sharedFetcherRule())
	fault := t.activeReassignment(from, to)
	if fault < 0 {
		t.explanation.RootCause = fmt.Sprintf("%s of broker %d, which was catching up after its restart", describeClass(classReReplication), t.catchingUpBroker(from, to)+1)
	} else {
		t.explanation.RootCause = describeClass(classReReplication) + " after " + describeFaultWithTime(t.Spec, &t.Spec.Faults[fault])
	}
	if h := t.Spec.Clusters[0].Brokers[0].Hardware; fault >= 0 && t.Spec.Faults[fault].Move.Throttle == scenario.Unthrottled {
		throttle := fmt.Sprintf("%.0fMB/s", max(1, float64(min(h.NetworkBase, h.DiskWrite))/10e6))
		t.addFix(fmt.Sprintf("a throttle of %s on the move", throttle), "the move takes longer", scenario.Override{Path: fmt.Sprintf("faults.%d.throttle", fault), Value: throttle})
	}
	if t.brokerConfig().ReplicaFetchResponseMax > unit.MiB {
		t.addFix("smaller responses to followers (replica.fetch.response.max.bytes)", "more requests, and a broker that returns catches up more slowly",
			t.brokerSetting("replica.fetch.response.max.bytes", int(unit.MiB)))
	}
	return classReReplication
}

// blameClusterSwitch reports whether a group switched to another cluster between from and to. If
// so, it sets the class and adds the rule and the fix.
func (t *explainer) blameClusterSwitch(group *scenario.Group, from, to time.Duration) bool {
	for _, x := range t.Faults {
		f := &t.Spec.Faults[x.Index]
		if f.Switch == nil || x.IsStart || x.At < from || x.At > to || t.Spec.Groups[f.Target.Group].Name != group.Name {
			continue
		}
		t.explanation.Class = "switched"
		t.addRule("Offsets of one cluster mean nothing in another. MirrorMaker 2 translates those that are committed at intervals, and writes them there at intervals; without it a group begins by auto.offset.reset.",
			"connect/mirror/.../MirrorCheckpointTask.java, OffsetSyncStore.java")
		overrides := []scenario.Override{
			{Path: fmt.Sprintf("faults.%d.offsets", x.Index), Value: "translated"}, {Path: fmt.Sprintf("faults.%d.duration", x.Index), Value: fmt.Sprintf("%.0fs", 2*f.Switch.Every.Seconds())},
		}
		t.addFix(fmt.Sprintf("translated offsets, and %s between the last commit here and the start there", formatDuration(2*f.Switch.Every)), "the group lags by as much", overrides...)
		return true
	}
	return false
}
