package sharegroup

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/share"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// stateOutages holds the effects of broker faults on the state of a share group.
type stateOutages struct {
	readOutages   []effects.ReadOutage
	failingWrites [][]timespan.Span // by partition, when the writes of its state use up their attempts
}

// findStateOutages stalls the partitions of a share group whose state is on a failed broker. The sampled
// incidents cover only the partitions that have a replica of their own on that broker. busyFraction returns the
// utilization of the members just before a fault.
func findStateOutages(
	run *setup.Run,
	sampled *incidents.Stage,
	all []faults.BrokerFault,
	group int,
	busyFraction func(at sim.Time) float64,
) stateOutages {
	g := &run.Spec.Groups[group]
	out := stateOutages{failingWrites: make([][]timespan.Span, run.GroupPartitionCount(group))}
	if len(all) == 0 {
		return out
	}
	config := &g.Config.Share
	placed := sampled.PlaceInternalTopic("__share_group_state", g.Cluster, config.StatePartitions,
		config.StateReplicationFactor)
	random := rng.New(run.Seed, "group/"+g.Name, "share state")
	for i := range all {
		b := &all[i]
		busy := busyFraction(all[i].At)
		isStopped := func(r kafka.BrokerID) bool { return slices.Contains(b.Brokers, r) }
		for p, x := range partitionsOf(run.Spec, g) {
			replicas := placed[batch.ShareStatePartitionFor(g, run.Spec.Topics[x.topic].Name, x.number)]
			stall, cause := stateStall(run.Spec, g, all, i, replicas)
			isBelowMinISR := cause == wait.TooFewReplicas
			// If the fault also stops the partition's high watermark, only a poll in progress is left to
			// acknowledge until the broker is fenced. Later writes wait only below the state's min ISR.
			own := run.Cluster.ReplicasOf(x.topic, x.number)
			end := b.At.Add(stall)
			isIdle := slices.ContainsFunc(own, isStopped) && !isBelowMinISR && random.Float64() >= busy
			outage := effects.ReadOutage{
				From: b.At, Partition: int32(p), MemberResumeTimes: []effects.ConsumerResumeTime{{At: end}},
				ResumeCause: cause.On(wait.Consumer), // Members wait for their acknowledgements.
			}
			if stall <= 0 || isIdle {
				continue
			}
			out.readOutages = append(out.readOutages, outage)
			// A new leader cannot load the state, so it delivers no record that could be repeated.
			keepsLeader := !isStopped(leaderBeforeFault(all, i, own))
			if failsAt := outage.From.Add(stateRetryTime()); isBelowMinISR && keepsLeader && failsAt < end {
				out.failingWrites[p] = append(out.failingWrites[p], timespan.Span{From: failsAt, To: end})
			}
		}
	}
	return out
}

type topicPartition struct {
	topic, number int
	topicPosition int // in the group's list of topics
}

// partitionsOf returns the partitions of a group, in the order of their indexes.
func partitionsOf(spec *scenario.Spec, g *scenario.Group) (all []topicPartition) {
	for k, t := range g.Topics {
		for n := range spec.Topics[t].Partitions {
			all = append(all, topicPartition{t, n, k})
		}
	}
	return all
}

// leaderBeforeFault returns the first of a partition's replicas that no earlier broker fault holds down.
func leaderBeforeFault(all []faults.BrokerFault, fault int, replicas []kafka.BrokerID) kafka.BrokerID {
	isUp := func(r kafka.BrokerID) bool { return remainingDowntime(all, fault, r) == 0 }
	return replicas[max(0, slices.IndexFunc(replicas, isUp))]
}

// remainingDowntime returns how long earlier faults still hold a broker down when the given broker fault begins.
func remainingDowntime(all []faults.BrokerFault, fault int, broker kafka.BrokerID) (downtime time.Duration) {
	for i := range all[:fault] {
		if earlier := &all[i]; slices.Contains(earlier.Brokers, broker) {
			downtime = max(downtime, earlier.RestartAt().Sub(all[fault].At))
		}
	}
	return downtime
}

// stateStall returns how long the broker fault with the given index blocks writes to a partition of
// __share_group_state with the given replicas (onShareStateRetry in models/batch), and what they wait for.
func stateStall(
	spec *scenario.Spec, g *scenario.Group, all []faults.BrokerFault, fault int, replicas []kafka.BrokerID,
) (time.Duration, wait.Event) {
	b := &all[fault]
	var isr []kafka.BrokerID      // before the fault
	var downtimes []time.Duration // from the fault until each replica is back
	for _, r := range replicas {
		downtime := remainingDowntime(all, fault, r)
		if downtime == 0 {
			isr = append(isr, r)
		}
		if slices.Contains(b.Brokers, r) {
			downtime = max(downtime, b.Downtime)
		}
		downtimes = append(downtimes, downtime)
	}
	slices.Sort(downtimes)
	belowMinISR := downtimes[min(len(replicas), g.Config.Share.StateMinISR)-1]
	outage := spec.Clusters[g.Cluster].Config.SessionTimeout
	if b.KeepsRunning() {
		outage = min(outage, b.Downtime)
	}
	switch {
	case !b.AffectsAnyBroker(isr):
		return 0, ""
	case belowMinISR > 0:
		return share.StateStall(belowMinISR, 0), wait.TooFewReplicas
	case b.Kind == scenario.BrokerStop:
		return 0, ""
	case !slices.Contains(b.Brokers, isr[0]): // The write waits for a follower.
		return share.StateStall(outage, g.Config.Share.StateWriteTimeout), wait.SyncCommit
	case b.IsSilent() || b.Partition != nil:
		return share.StateStall(max(outage, min(b.Downtime, share.StateRequestTimeout+1)),
			share.StateRequestTimeout), wait.RequestTimeout
	}
	return share.StateStall(outage, 0), wait.LeaderFailover
}

// stateRetryTime returns how long a leader retries a write that is rejected at once: the sum of its backoffs.
func stateRetryTime() (sum time.Duration) {
	for attempt := 1; attempt < share.StateAttempts; attempt++ {
		sum += min(share.StateBackoff<<attempt, share.StateBackoffMax)
	}
	return sum
}
