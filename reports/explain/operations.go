package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// activeReassignmentFaultIndex returns the index in Spec.Faults of a partition reassignment that
// was in progress between from and to, or -1 if there is none.
func (ex *explainer) activeReassignmentFaultIndex(from, to time.Duration) int32 {
	for _, f := range ex.Faults {
		endedBefore := func(end eventlog.Fault) bool {
			return end.ScenarioFaultIndex == f.ScenarioFaultIndex && !end.IsStart && end.At < from
		}
		if f.IsStart && f.At < to && ex.Spec.Faults[f.ScenarioFaultIndex].Move != nil && !slices.ContainsFunc(ex.Faults, endedBefore) {
			return f.ScenarioFaultIndex
		}
	}
	return -1
}

// failureModeReReplication is the failure mode in which new records are delayed by the traffic of
// replicas that are being reassigned or are catching up.
const failureModeReReplication = "copying"

// isReReplicating reports whether a reassignment or a restarted broker copied a backlog between two times.
func (ex *explainer) isReReplicating(from, to time.Duration) bool {
	return ex.activeReassignmentFaultIndex(from, to) >= 0 || ex.catchingUpBroker(from, to) != eventlog.NoIndex
}

// catchingUpBroker returns a restarted broker that was replicating a partition between from and to
// without being in that partition's ISR. It returns eventlog.NoIndex if there is no such broker.
func (ex *explainer) catchingUpBroker(from, to time.Duration) int32 {
	checked := map[[2]int32]bool{}
	for i := range ex.FollowerAppends {
		c := &ex.FollowerAppends[i]
		if replica := [2]int32{c.Broker, c.Partition}; c.At > from && c.At <= to && !checked[replica] {
			checked[replica] = true
			restarted := func(l eventlog.ProcessEvent) bool {
				return l.Node == c.Broker && l.Kind == eventlog.Started && l.At <= c.At
			}
			if slices.ContainsFunc(ex.ProcessEvents, restarted) && !ex.Partitions[c.Partition].ReplicaSetContains(ex.PartitionStateAt(c.Partition, from+(to-from)/2).ISR, c.Broker) {
				return c.Broker
			}
		}
	}
	return eventlog.NoIndex
}

func sharedReplicaFetcherRule() KafkaRule {
	return KafkaRule{
		"A follower has one fetcher per leader, with one request in flight. New records share its responses and links with re-replication traffic, which delays writes with acks=all.",
		"core/.../server/AbstractFetcherThread.scala; replica.fetch.response.max.bytes, num.replica.fetchers",
	}
}

// blameReplicationTraffic attributes a delay between from and to to re-replication traffic, and
// returns the failure mode. The caller must have checked isReReplicating.
func (ex *explainer) blameReplicationTraffic(from, to time.Duration) string {
	ex.explanation.Rules = append(ex.explanation.Rules, sharedReplicaFetcherRule())
	fault := ex.activeReassignmentFaultIndex(from, to)
	if fault < 0 {
		ex.explanation.RootCause = fmt.Sprintf("%s of broker %d, which was catching up after its restart", describeFailureMode(failureModeReReplication), ex.catchingUpBroker(from, to)+1)
	} else {
		ex.explanation.RootCause = describeFailureMode(failureModeReReplication) + " after " + describeFaultWithTime(ex.Spec, &ex.Spec.Faults[fault])
	}
	if h := ex.Spec.Clusters[0].Brokers[0].Hardware; fault >= 0 && ex.Spec.Faults[fault].Move.Throttle == scenario.Unthrottled {
		throttle := fmt.Sprintf("%.0fMB/s", max(1, float64(min(h.NetworkBase, h.DiskWrite))/10e6))
		ex.addFix(fmt.Sprintf("throttle the reassignment to %s", throttle), "the reassignment takes longer", scenario.Override{Path: fmt.Sprintf("faults.%d.throttle", fault), Value: throttle})
	}
	if ex.brokerConfig().ReplicaFetchResponseMax > unit.MiB {
		ex.addFix("lower replica.fetch.response.max.bytes", "more fetch requests, and a restarted broker catches up more slowly",
			ex.brokerConfigOverride("replica.fetch.response.max.bytes", int(unit.MiB)))
	}
	return failureModeReReplication
}

// blameClusterFailover reports whether a consumer group failed over to another cluster between from
// and to. If so, it sets the explanation's failure mode and adds the Kafka rule and the fix.
func (ex *explainer) blameClusterFailover(group *scenario.Group, from, to time.Duration) bool {
	for _, x := range ex.Faults {
		f := &ex.Spec.Faults[x.ScenarioFaultIndex]
		if f.Switch == nil || x.IsStart || x.At < from || x.At > to || ex.Spec.Groups[f.Target.Group].Name != group.Name {
			continue
		}
		ex.explanation.FailureMode = "switched"
		ex.addKafkaRule("Offsets are not valid across clusters. MirrorMaker 2 periodically translates committed offsets and writes them to the target cluster. Without them, a group starts according to auto.offset.reset.",
			"connect/mirror/.../MirrorCheckpointTask.java, OffsetSyncStore.java")
		overrides := []scenario.Override{
			{Path: fmt.Sprintf("faults.%d.offsets", x.ScenarioFaultIndex), Value: "translated"}, {Path: fmt.Sprintf("faults.%d.duration", x.ScenarioFaultIndex), Value: fmt.Sprintf("%.0fs", 2*f.Switch.Every.Seconds())},
		}
		ex.addFix(fmt.Sprintf("use translated offsets, and wait %s between stopping the group and starting it on the other cluster", format.Duration(2*f.Switch.Every)), "the wait adds to the group's lag", overrides...)
		return true
	}
	return false
}
