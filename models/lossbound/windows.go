package lossbound

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An episode is a set of overlapping disruptions of one partition.
type episode struct {
	guarantee.ReplicaFault
	lastFaultAt time.Duration // start of the last disruption that stops or cuts off a replica
	// last time at which a disruption can change the leader, or a deposed leader accepts writes
	lastElectionAt time.Duration
	offline        guarantee.TimeWindow // period in which all replicas may be down; empty if there is none
	wipesDisk      bool
	// stoppedProcessCount is StoppedReplicaCount without the replicas that are only cut off.
	stoppedProcessCount int
}

// A topicRisk holds the episodes of each partition of a topic.
type topicRisk struct {
	topic             scenario.Topic // with the least safe settings that it has during the run
	cluster           *scenario.Cluster
	classes           []partitionClass
	classByPartition  []int                        // indexes into classes
	offlinePartitions map[guarantee.TimeWindow]int // number of partitions that are offline in each period
}

// casesAffecting returns the cases that stop or cut off a replica of a topic. One empty case replaces
// all others, because only reassignments put records at risk in them.
func (l *layout) casesAffecting(topic int, cases []disruptionCase) []disruptionCase {
	hosts := map[node]bool{}
	for _, p := range l.partitions[topic] {
		for _, a := range p.assignments {
			for _, b := range a.replicas {
				hosts[b] = true
			}
		}
	}
	affectsTopic := func(d disruption) bool {
		return d.effect != slowsDown && slices.ContainsFunc(d.nodes, func(n node) bool { return hosts[n] })
	}
	affecting := slices.DeleteFunc(slices.Clone(cases), func(c disruptionCase) bool {
		return !slices.ContainsFunc(c.disruptions, affectsTopic)
	})
	if len(affecting) < len(cases) {
		affecting = append(affecting, disruptionCase{})
	}
	return affecting
}

func (l *layout) topicRiskOf(topic int, c disruptionCase) *topicRisk {
	t := guarantee.LeastSafeTopic(l.spec, topic)
	r := &topicRisk{topic: t, cluster: &l.spec.Clusters[t.Cluster], offlinePartitions: map[guarantee.TimeWindow]int{}}
	r.classes, r.classByPartition = c.classify(l.partitions[topic])
	for i := range r.classes {
		class := &r.classes[i]
		class.episodes = r.episodesOf(class.first, c.disruptions)
		for k := range class.episodes {
			if x := class.episodes[k].offline; x.From < x.To {
				r.offlinePartitions[x] += class.partitionCount
			}
		}
	}
	return r
}

// episodesOf returns the episodes that may change a partition's leader or destroy its only replica.
// Without either, the leader keeps every record.
func (r *topicRisk) episodesOf(p *partition, disruptions []disruption) (episodes []episode) {
	var e episode
	var down []replicaOutage
	var displacedUntil time.Duration // until this time, any replica may be the leader
	for i := range disruptions {
		d := &disruptions[i]
		replicas, leaders := p.replicasAt(d.StartAt)
		if countIn(replicas, d.nodes) == 0 && !slices.ContainsFunc(d.nodes, func(n node) bool { return n < 0 }) {
			continue
		}
		if d.StartAt >= e.InSyncAt {
			if e.MayAffectLeader {
				episodes = append(episodes, e)
			}
			e = episode{ReplicaFault: guarantee.ReplicaFault{Kind: d.Kind, StartAt: d.StartAt}}
			down = down[:0]
		} else {
			e.IsCompound = true
		}
		e.InSyncAt = max(e.InSyncAt, d.InSyncAt)
		if d.effect == slowsDown || countIn(replicas, d.nodes) == 0 {
			continue
		}
		down = e.add(d, replicas, down, r.topic.ReplicationFactor)
		if countIn(leaders, d.nodes) > 0 || d.StartAt < displacedUntil {
			e.MayAffectLeader = true
			displacedUntil = max(displacedUntil, leadersRestoredAt(r.cluster, d.InSyncAt))
			e.noteLeaderFault(d)
		}
	}
	if e.MayAffectLeader {
		episodes = append(episodes, e)
	}
	return append(episodes, leaderMovesOf(p)...)
}

// A replicaOutage is a replica that a disruption has stopped or cut off.
type replicaOutage struct {
	broker              node
	restartAt, inSyncAt time.Duration
	isStopped           bool // false if the replica is only cut off
}

// add adds a disruption that stops or cuts off some of the replicas. down holds the replicas that
// earlier disruptions of the episode have affected, and add returns the updated list.
func (e *episode) add(d *disruption, replicas []node, down []replicaOutage, replicationFactor int) []replicaOutage {
	down = slices.DeleteFunc(down, func(o replicaOutage) bool { return o.inSyncAt <= d.StartAt })
	for range min(d.unknownNodeCount, countIn(replicas, d.nodes)) { // Assume replicas that no other disruption affects.
		down = append(down, replicaOutage{kafka.NoBroker, d.RestartAt, d.InSyncAt, d.effect == stops})
	}
	for _, b := range replicas {
		if d.unknownNodeCount > 0 || !slices.Contains(d.nodes, b) {
			continue
		}
		if i := slices.IndexFunc(down, func(o replicaOutage) bool { return o.broker == b }); i >= 0 {
			down[i].restartAt = max(down[i].restartAt, d.RestartAt)
			down[i].inSyncAt = max(down[i].inSyncAt, d.InSyncAt)
			down[i].isStopped = down[i].isStopped || d.effect == stops
		} else {
			down = append(down, replicaOutage{b, d.RestartAt, d.InSyncAt, d.effect == stops})
		}
	}
	if len(down) >= replicationFactor {
		if e.StoppedReplicaCount < replicationFactor {
			e.offline.From = d.StartAt
		}
		e.offline.To = slices.MaxFunc(down, func(a, b replicaOutage) int {
			return cmp.Compare(a.restartAt, b.restartAt)
		}).restartAt
	}
	e.StoppedReplicaCount = max(e.StoppedReplicaCount, len(down))
	e.lastFaultAt = d.StartAt
	e.stoppedProcessCount = max(e.stoppedProcessCount, countStopped(down))
	e.DestroysData = e.DestroysData || d.DestroysData
	e.wipesDisk = e.wipesDisk || d.wipesDisk
	return down
}

func countStopped(down []replicaOutage) (n int) {
	for _, o := range down {
		if o.isStopped {
			n++
		}
	}
	return n
}

// preservesAcked is PreservesAcked for an episode in which some replicas may only be cut off. Such a replica keeps
// its log and, if it was the last in sync or is in the ELR (KIP-966), its right to be elected. With acks=all it
// therefore counts as a survivor, as it does in package guarantee. It does not if a broker is replaced meanwhile,
// because the replacement then discards a log that the others may not have caught up with.
func (e *episode) preservesAcked(acks scenario.Acks, t *scenario.Topic, c *scenario.Cluster) bool {
	fault := e.ReplicaFault
	if isReplaced := e.wipesDisk && !e.DestroysData; acks == scenario.AcksAll && !isReplaced {
		fault.StoppedReplicaCount = e.stoppedProcessCount
	}
	return fault.PreservesAcked(acks, t, c)
}

// noteLeaderFault extends the time in which the episode can change the leader by a disruption that
// may affect the leader.
func (e *episode) noteLeaderFault(d *disruption) {
	end := d.RestartAt
	if end == scenario.Forever && d.effect == stops && d.Kind != scenario.BrokerPause {
		end = d.StartAt // The broker accepts no more writes, and never regains leadership.
	}
	e.lastElectionAt = max(e.lastElectionAt, end)
	e.RestartAt = max(e.RestartAt, d.RestartAt)
}

// leaderMovesOf returns an episode for each reassignment that changes a partition's preferred
// leader. The time at which the leader moves is not known, so the episode follows the request.
func leaderMovesOf(p *partition) (episodes []episode) {
	for i, a := range p.assignments[1:] {
		if a.replicas[0] != p.assignments[i].replicas[0] {
			episodes = append(episodes, episode{
				lastFaultAt:  a.at,
				ReplicaFault: guarantee.ReplicaFault{Kind: scenario.Reassign, StartAt: a.at, MayAffectLeader: true},
			})
		}
	}
	return episodes
}

// A window is a period in which a partition can acknowledge a record and lose it later.
type window struct {
	guarantee.TimeWindow
	faultAt time.Duration // start of the last fault that contributes to the loss
}

// windowsOf returns the windows of a class for records with the given acks, ordered by their start.
func (r *topicRisk) windowsOf(class *partitionClass, acks scenario.Acks) (windows []window) {
	for i := range class.episodes {
		e := &class.episodes[i]
		for _, x := range r.riskWindows(e, acks) {
			windows = append(windows, window{x, e.lastFaultAt})
		}
	}
	slices.SortStableFunc(windows, func(a, b window) int { return cmp.Compare(a.From, b.From) })
	return windows
}

// maxDirtyPageAge is the longest that a page stays dirty before Linux writes it back. Every 5 s the
// kernel looks for pages that have been dirty for 30 s (vm.dirty_writeback_centisecs,
// vm.dirty_expire_centisecs).
const maxDirtyPageAge = 35 * time.Second

// riskWindows returns the periods in which an episode puts records at risk.
//
// After a single fault, replica.lag.time.max.ms limits what the next leader lacks. If faults overlap,
// it does not: an eligible leader replica (KIP-966) or the winner of an unclean election may have
// fallen behind at the start of the episode. A broker that returns with an empty disk may become
// the leader too, and the other replicas then truncate their whole logs (kafka.md A.6, A.8).
func (r *topicRisk) riskWindows(e *episode, acks scenario.Acks) []guarantee.TimeWindow {
	config := &r.cluster.Config
	replicas := r.topic.ReplicationFactor
	maxLag := guarantee.MaxFollowerLag(config)
	losesData := e.DestroysData || e.wipesDisk
	switch {
	case replicas == 1 && !losesData, e.preservesAcked(acks, &r.topic, r.cluster):
		// A single replica never truncates its log.
		return nil
	case e.Kind == scenario.Reassign:
		return []guarantee.TimeWindow{{From: e.StartAt, To: e.StartAt + maxLag + guarantee.PropagationTime}}
	case !e.IsCompound && e.StoppedReplicaCount < replicas:
		return e.LossRiskWindows(config)
	}
	x := guarantee.TimeWindow{
		From: e.StartAt - maxLag, To: addTimes(e.lastElectionAt, guarantee.PropagationTime, maxLag),
	}
	switch {
	case e.wipesDisk:
		x.From = -scenario.Forever
	case e.DestroysData:
		x.From -= maxDirtyPageAge
	}
	return []guarantee.TimeWindow{x}
}

// offlinePartitionCount returns how many partitions may be offline during a window, before its last
// fault.
func (r *topicRisk) offlinePartitionCount(w window) (n int) {
	for period, partitions := range r.offlinePartitions { // order: integers add up to the same sum in any order
		if period.From < w.faultAt && w.From < period.To {
			n += partitions
		}
	}
	return n
}
