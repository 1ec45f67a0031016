package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// copying is the fault that moved data between two instants; -1: none did.
func (t *teller) copying(from, to time.Duration) int32 {
	for _, f := range t.Faults {
		over := func(end eventlog.Fault) bool { return end.Index == f.Index && !end.Begin && end.At < from }
		if f.Begin && f.At < to && t.Spec.Faults[f.Index].Move != nil && !slices.ContainsFunc(t.Faults, over) {
			return f.Index
		}
	}
	return -1
}

// classCopying is a wait behind the traffic of replicas that are reassigned or catch up.
const classCopying = "copying"

// isCopying reports whether a reassignment or a restarted broker copied a backlog between two times.
func (t *teller) isCopying(from, to time.Duration) bool {
	return t.copying(from, to) >= 0 || t.catchingUp(from, to) != eventlog.Nobody
}

// catchingUp returns a restarted broker that fetched a partition between two times while it was not in its ISR.
// It returns eventlog.Nobody if there is none.
func (t *teller) catchingUp(from, to time.Duration) int32 {
	checked := map[[2]int32]bool{}
	for i := range t.Copies {
		c := &t.Copies[i]
		if replica := [2]int32{c.Broker, c.Partition}; c.At > from && c.At <= to && !checked[replica] {
			checked[replica] = true
			restarted := func(l eventlog.Life) bool { return l.Node == c.Broker && l.What == eventlog.Started && l.At <= c.At }
			if slices.ContainsFunc(t.Lives, restarted) && !t.Partitions[c.Partition].Has(t.StateAt(c.Partition, from+(to-from)/2).ISR, c.Broker) {
				return c.Broker
			}
		}
	}
	return eventlog.Nobody
}

func sharedFetcherRule() Rule {
	return Rule{
		"A broker has one fetcher for each leader, with one request under way. Records that acks=all waits for come with the same responses as the replicas that are copied, and over the same links.",
		"core/.../server/AbstractFetcherThread.scala; replica.fetch.response.max.bytes, num.replica.fetchers",
	}
}

// blameCopying explains a wait between two times for which isCopying is true.
func (t *teller) blameCopying(from, to time.Duration) string {
	t.told.Rules = append(t.told.Rules, sharedFetcherRule())
	fault := t.copying(from, to)
	if fault < 0 {
		t.told.Why = fmt.Sprintf("%s of broker %d, which was catching up after its restart", why(classCopying), t.catchingUp(from, to)+1)
	} else {
		t.told.Why = why(classCopying) + " after " + faultAt(t.Spec, &t.Spec.Faults[fault])
	}
	if h := t.Spec.Clusters[0].Brokers[0].Hardware; fault >= 0 && t.Spec.Faults[fault].Move.Throttle == scenario.Unthrottled {
		throttle := fmt.Sprintf("%.0fMB/s", max(1, float64(min(h.NetworkBase, h.DiskWrite))/10e6))
		t.cure(fmt.Sprintf("a throttle of %s on the move", throttle), "the move takes longer", scenario.Override{Path: fmt.Sprintf("faults.%d.throttle", fault), Value: throttle})
	}
	if t.config().ReplicaFetchResponseMax > unit.MiB {
		t.cure("smaller responses to followers (replica.fetch.response.max.bytes)", "more requests, and a broker that returns catches up more slowly",
			t.brokerSetting("replica.fetch.response.max.bytes", int(unit.MiB)))
	}
	return classCopying
}

// switched tells, if it is so, that a group went on in another cluster between two instants.
func (t *teller) switched(group *scenario.Group, from, to time.Duration) bool {
	for _, x := range t.Faults {
		f := &t.Spec.Faults[x.Index]
		if f.Switch == nil || x.Begin || x.At < from || x.At > to || t.Spec.Groups[f.Target.Group].Name != group.Name {
			continue
		}
		t.told.Class = "switched"
		t.rule("Offsets of one cluster mean nothing in another. MirrorMaker 2 translates those that are committed at intervals, and writes them there at intervals; without it a group begins by auto.offset.reset.",
			"connect/mirror/.../MirrorCheckpointTask.java, OffsetSyncStore.java")
		set := []scenario.Override{
			{Path: fmt.Sprintf("faults.%d.offsets", x.Index), Value: "translated"}, {Path: fmt.Sprintf("faults.%d.duration", x.Index), Value: fmt.Sprintf("%.0fs", 2*f.Switch.Every.Seconds())},
		}
		t.cure(fmt.Sprintf("translated offsets, and %s between the last commit here and the start there", span(2*f.Switch.Every)), "the group lags by as much", set...)
		return true
	}
	return false
}
