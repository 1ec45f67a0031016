package audit

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// The usual durable setup, with which writes continue while one replica is down (Kafka's
// documentation of min.insync.replicas).
const (
	safeReplicationFactor = 3
	safeMinISR            = 2
)

const (
	minISRSetting  = "min.insync.replicas"
	uncleanSetting = "unclean.leader.election.enable"
	reassignNote   = " An existing topic needs a partition reassignment for this."
)

// checkTopic finds the weakest point of a topic's replication, and unclean elections.
func (in *inspector) checkTopic(index int) {
	t := &in.Spec.Topics[index]
	owner, base := "topics."+t.Name, in.newTrial(index, nil)
	replicas, minISR := t.ReplicationFactor, t.Config.MinInsyncReplicas
	f := Finding{Severity: Critical, noun: "topic"}
	setting, failure := "replication_factor", leaderCrash()
	switch {
	case replicas == 1:
		f.Rule, f.statement, failure = "single-replica", "only one replica", diskLoss()
	case in.isGuess(owner, minISRSetting) || in.isGuess(owner, "replication_factor") && minISR > 1:
	case minISR >= replicas:
		f.Rule, f.statement = "no-spare-replica", fmt.Sprintf("%d replicas and min.insync.replicas=%d, so writes stop when one broker is down", replicas, minISR)
		if replicas >= safeReplicationFactor {
			setting = minISRSetting
		}
	case minISR == 1:
		f.Severity, f.Rule, f.statement = Warning, "min-isr", "min.insync.replicas=1, so acks=all can acknowledge a record that only the leader has"
		setting, failure = minISRSetting, followersThenDiskLoss(replicas)
	}
	if f.Rule != "" {
		fixed := in.makeDurable(&f, owner, base)
		if f.experiment = (&experiment{failure, base, fixed}); f.Severity == Warning {
			f.Fix += " Sends then fail visibly while too few replicas are in sync."
		}
		in.add(f, t.Name, owner, setting)
	}
	if f.Severity != Critical || f.Rule == "" {
		in.checkZones(t, base)
	}
	if t.Config.UncleanElection && replicas > 1 {
		fixed := base
		base.isUnclean = true
		statement := "unclean leader elections enabled"
		if at := in.locationOf(owner, uncleanSetting); at.File != "" && at == in.ClusterLocation {
			statement += ", which is MSK's default"
		}
		in.add(Finding{
			Severity: Warning, Rule: "unclean-election", noun: "topic", statement: statement,
			Fix:     "Set unclean.leader.election.enable=false. A partition then stays offline until an in-sync replica returns.",
			changes: []change{in.newChange(owner, uncleanSetting, false)}, experiment: &experiment{staleReplicaReturnsFirst(replicas), base, fixed},
		}, t.Name, owner, uncleanSetting)
	}
}

// makeDurable sets the fix of a finding to the usual replication, and returns the trial with it.
func (in *inspector) makeDurable(f *Finding, owner string, base trial) (fixed trial) {
	fixed = base
	fixed.replicas, fixed.brokers = max(base.replicas, safeReplicationFactor), max(base.brokers, safeReplicationFactor)
	fixed.minISR = min(max(base.minISR, safeMinISR), fixed.replicas-1)
	var steps []string
	if fixed.brokers > base.brokers {
		steps = append(steps, "run 3 brokers")
	}
	if fixed.replicas > base.replicas {
		steps, f.changes = append(steps, "set the replication factor to 3"), append(f.changes, in.newChange(owner, "replication_factor", fixed.replicas))
	}
	if fixed.minISR != base.minISR {
		steps, f.changes = append(steps, fmt.Sprintf("set min.insync.replicas=%d", fixed.minISR)), append(f.changes, in.newChange(owner, minISRSetting, fixed.minISR))
	}
	f.Fix = format.Capitalize(format.List(steps)) + "."
	switch {
	case fixed.brokers > base.brokers:
		f.changes = nil // The new values would be invalid until the brokers exist.
	case fixed.replicas > base.replicas:
		f.Fix += reassignNote
	}
	return fixed
}

// checkZones finds a topic that has too few replicas outside one zone.
func (in *inspector) checkZones(t *scenario.Topic, base trial) {
	racks := in.cluster.Racks()
	if len(racks) < 2 || in.isGuess("topics."+t.Name, "replication_factor") || in.isGuess("topics."+t.Name, minISRSetting) {
		return
	}
	rack, inRack := racks[0], (t.ReplicationFactor+len(racks)-1)/len(racks) // Kafka spreads replicas evenly over the racks.
	for _, brokers := range t.Assignment {
		for _, id := range brokers {
			own := in.cluster.Brokers[id-1].Rack
			if n := len(slices.DeleteFunc(slices.Clone(brokers), func(other int) bool { return in.cluster.Brokers[other-1].Rack != own })); n > inRack {
				rack, inRack = own, n
			}
		}
	}
	if t.ReplicationFactor-inRack >= t.Config.MinInsyncReplicas {
		return
	}
	fixed, fix := base.inThreeZones(), "Spread the brokers over three zones, and reassign the partitions."
	if len(racks) >= safeReplicationFactor && t.Assignment != nil {
		fix = "Reassign the partitions so that their replicas are spread evenly over the zones."
	}
	in.add(Finding{
		Severity: Critical, Rule: "zone", noun: "topic", Fix: fix, experiment: &experiment{zoneLoss(rack), base, fixed},
		statement: fmt.Sprintf("%d of %d replicas in one zone, so writes stop when that zone is down", inRack, t.ReplicationFactor),
	}, t.Name, in.cluster.OverridePath(), "racks")
}

// checkQuorum finds controllers that lose their majority with one broker or one zone.
func (in *inspector) checkQuorum() {
	c, owner := in.cluster, in.cluster.OverridePath()
	voters, base := c.VoterCount(), in.newTrial(in.mostReplicatedTopic(), nil)
	if len(c.Brokers) == 1 || in.isGuess(owner, "brokers") && c.Controllers == 0 {
		return
	}
	fixed := base.inThreeZones()
	f := Finding{Severity: Critical, Rule: "quorum", Fix: "Run three controllers, each in its own zone."}
	i := slices.IndexFunc(c.VoterRacks(), func(rack string) bool { return rack != "" && 2*c.VoterCountInRack(rack) >= voters })
	switch {
	case voters < 3 && c.Controllers == 0:
		f.statement, f.experiment = "One broker takes the controller quorum down with it", &experiment{controllerAndBrokerCrash(), base, fixed}
	case i >= 0 && len(c.Racks()) > 1 && !in.isGuess(owner, "racks"):
		f.statement, f.experiment = "One zone takes the controller quorum down with it", &experiment{zoneLoss(c.VoterRacks()[i]), base, fixed}
	case voters < 3:
		f.Severity, f.experiment = Warning, &experiment{controllerAndBrokerCrash(), base, fixed}
		f.statement = fmt.Sprintf("The cluster has only %s, so no leader can be elected while one is down", format.Count(voters, "controller"))
	default:
		return
	}
	in.add(f, "", owner, "controllers")
}

// checkRackAwareness finds brokers without racks. Their zones are unknown, so the test takes down
// the brokers of one partition, which Kafka may have placed in the same zone.
func (in *inspector) checkRackAwareness() {
	base := in.newTrial(in.mostReplicatedTopic(), nil)
	if in.cluster.Racks()[0] != "" || base.brokers <= safeReplicationFactor || base.replicas < safeReplicationFactor {
		return
	}
	in.add(Finding{
		Severity: Warning, Rule: "rack-awareness", statement: "The brokers have no broker.rack, so several replicas of a partition can be in one zone",
		Fix:        "Set broker.rack to each broker's zone, and reassign the partitions.",
		experiment: &experiment{twoReplicasInOneZone(), base, base.inThreeZones()},
	}, "", in.cluster.OverridePath(), "brokers")
}

// checkOffsetsTopic finds committed offsets that exist on only one of several brokers.
func (in *inspector) checkOffsetsTopic() {
	const setting = "offsets.topic.replication.factor"
	base := in.newTrial(in.mostReplicatedTopic(), nil)
	if in.cluster.Config.OffsetsReplicationFactor != 1 || base.brokers == 1 {
		return
	}
	base.hasGroup = true
	fixed := base
	fixed.offsetsReplicas = min(base.brokers, safeReplicationFactor)
	in.add(Finding{
		Severity: Warning, Rule: "offsets-topic", statement: "__consumer_offsets has only one replica, so groups cannot commit or rebalance while a broker is down",
		Fix:     fmt.Sprintf("Set %s=%d.%s", setting, fixed.offsetsReplicas, reassignNote),
		changes: []change{in.newChange(in.cluster.OverridePath(), setting, fixed.offsetsReplicas)}, experiment: &experiment{slowRollingRestart(base.brokers), base, fixed},
	}, "", in.cluster.OverridePath(), setting)
}

// checkGroups finds groups with more consumers than partitions.
func (in *inspector) checkGroups() {
	for i := range in.Spec.Groups {
		g := &in.Spec.Groups[i]
		owner, partitions := "consumers."+g.Name, 0
		_, isGuess := in.Spec.FindGuess(owner + ".topics")
		for _, t := range g.Topics {
			partitions += in.Spec.Topics[t].Partitions
			isGuess = isGuess || in.isGuess("topics."+in.Spec.Topics[t].Name, "partitions")
		}
		if g.Members > partitions && !g.IsShareGroup() && !isGuess {
			in.add(Finding{
				Severity: Info, Rule: "idle-consumers", noun: "group", statement: "more consumers than partitions",
				Evidence: fmt.Sprintf("%d consumers share %s, so %d get none.", g.Members, format.Count(partitions, "partition"), g.Members-partitions),
				Fix:      "Run fewer consumers, or add partitions.",
			}, g.Name, owner, "members")
		}
	}
}

// mostReplicatedTopic returns the index of the topic that tolerates the most lost replicas, so that
// a test of the cluster does not fail because of the topic.
func (in *inspector) mostReplicatedTopic() (best int) {
	spare := func(i int) int {
		return in.Spec.Topics[i].ReplicationFactor - in.Spec.Topics[i].Config.MinInsyncReplicas
	}
	for i := range in.Spec.Topics {
		if spare(i) > spare(best) {
			best = i
		}
	}
	return best
}
