package audit

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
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
	owner := "topics." + t.Name
	base := in.newTrial(index, nil)
	in.usesDefaultReplication = in.usesDefaultReplication ||
		in.Replication[owner].Name == draft.DefaultReplicationSetting
	if base.replicas == 1 && (in.hasOneBroker() || !in.isGuess(owner, "replication_factor")) {
		in.unreplicated = base
	}
	if in.hasOneBroker() {
		in.add(Finding{
			Severity:  Info,
			Rule:      "single-replica",
			noun:      "topic",
			statement: "only one replica",
			Evidence:  "This follows from the cluster's single broker.",
			Fix:       "Set the replication factor to 3 once the cluster has 3 brokers.",
		}, t.Name, owner, "replication_factor")
		return
	}
	if !in.checkReplication(t, base) {
		in.checkZones(t, base.withOwnNodes())
	}
	if t.Config.UncleanElection && base.replicas > 1 {
		in.addUncleanElection(t, base)
	}
}

// checkReplication compares a topic's replicas with its min.insync.replicas, and reports whether the result is
// critical.
func (in *inspector) checkReplication(t *scenario.Topic, base trial) (isCritical bool) {
	owner := "topics." + t.Name
	replicas := base.replicas
	minISR := base.minISR
	f := Finding{Severity: Critical, noun: "topic", symptoms: lossMetrics}
	setting := "replication_factor"
	failure := followersThenDiskLoss(replicas)
	switch {
	case replicas == 1:
		f.Rule = "single-replica"
		f.statement = "only one replica"
		failure = diskLoss()
	case replicas == 2 && in.isGuess(owner, minISRSetting): // Neither value is safe.
		f.Severity = Warning
		f.Rule = "min-isr"
		base.minISR = 1
		f.statement = "only 2 replicas, so either writes stop when one broker is down, " +
			"or acks=all can acknowledge a record that only the leader has"
		f.Evidence = "The test has min.insync.replicas=1."
	case in.isGuess(owner, minISRSetting) || (in.isGuess(owner, "replication_factor") && minISR > 1):
		return false
	case minISR >= replicas:
		f.Rule = "no-spare-replica"
		f.symptoms = nil
		failure = leaderCrash()
		f.statement = fmt.Sprintf("%d replicas and min.insync.replicas=%d, so writes stop when one broker is down",
			replicas, minISR)
		if replicas >= safeReplicationFactor {
			setting = minISRSetting
		}
	case minISR == 1:
		f.Severity = Warning
		f.Rule = "min-isr"
		setting = minISRSetting
		f.statement = "min.insync.replicas=1, so acks=all can acknowledge a record that only the leader has"
	default:
		return false
	}
	if f.Severity == Warning {
		base = base.withMajorityDespite(replicas)
	}
	fixed := in.makeDurable(&f, owner, base)
	f.experiment = (&experiment{failure, base, fixed})
	if f.Severity == Warning {
		f.Fix += " Sends then fail visibly while too few replicas are in sync."
	}
	in.add(f, t.Name, owner, setting)
	return f.Severity == Critical
}

func (in *inspector) addUncleanElection(t *scenario.Topic, base trial) {
	owner := "topics." + t.Name
	fixed := base.withMajorityDespite(base.replicas)
	fixed.minISR = min(fixed.minISR, fixed.replicas-1) // Writes must continue while the follower is down.
	base = fixed
	base.isUnclean = true
	statement := "unclean leader elections enabled"
	c := in.newChange(owner, uncleanSetting, false)
	at := in.locationOf(owner, uncleanSetting)
	if in.Definition.Format == inventory.FormatMSK && at == in.ClusterLocation {
		statement += ", which is MSK's default"
	}
	in.add(Finding{
		Severity: Warning, Rule: "unclean-election", noun: "topic", statement: statement, symptoms: lossMetrics,
		Fix:     "Set " + in.toType(c) + ". A partition then stays offline until an in-sync replica returns.",
		changes: []change{c}, experiment: &experiment{staleReplicaReturnsFirst(base.replicas), base, fixed},
	}, t.Name, owner, uncleanSetting)
}

// makeDurable sets the fix of a finding to the usual replication, and returns the trial with it.
func (in *inspector) makeDurable(f *Finding, owner string, base trial) (fixed trial) {
	fixed = base
	fixed.replicas = max(base.replicas, safeReplicationFactor)
	fixed.brokers = max(base.brokers, safeReplicationFactor)
	fixed.minISR = min(max(base.minISR, safeMinISR), fixed.replicas-1)
	needsBrokers := len(in.cluster.Brokers) < safeReplicationFactor && !in.isGuess(in.cluster.OverridePath(), "brokers")
	if fixed.replicas > base.replicas {
		step := in.raiseReplication(f, owner)
		if needsBrokers {
			step = "run 3 brokers and " + step
		}
		f.Fix = format.Capitalize(step) + "." + in.describeUnknownBrokers(fixed.replicas) + reassignNote
	}
	if fixed.minISR != base.minISR {
		c := in.newChange(owner, minISRSetting, fixed.minISR)
		if f.Fix == "" {
			f.Fix = "Set " + in.toType(c) + "."
		} else {
			f.Fix += " After that, set " + in.toType(c) + "."
		}
		if c.isForBrokers && fixed.minISR > base.minISR {
			in.addOtherTopics(f)
		}
		if c.isForBrokers {
			f.Fix += in.describeClusterMinimum(c.value)
		}
		if !in.isGuess(owner, minISRSetting) {
			f.changes = append(f.changes, c)
		}
	}
	if needsBrokers {
		f.changes = nil // The new values are invalid with too few brokers.
	}
	return fixed
}

// describeClusterMinimum returns the further steps that change the default min.insync.replicas of a cluster with
// eligible leader replicas. Its controller reads the value from its file only once, and stores it as a dynamic default
// (ConfigurationControlManager.maybeGenerateElrSafetyRecords). Operators and managed services update it themselves.
func (in *inspector) describeClusterMinimum(value string) (text string) {
	if in.Definition.ControllerRole.Value != "" {
		text = " Set it on the controllers too, because their value overrides the brokers'."
	}
	isSelfManaged := slices.Contains([]string{inventory.Compose, inventory.ServerProperties, "StatefulSet"},
		in.Definition.Format)
	if text != "" || (in.cluster.ELR && isSelfManaged) {
		text += " If the cluster exists, also run `kafka-configs.sh --alter --entity-type brokers --entity-default " +
			"--add-config " + minISRSetting + "=" + value + "`."
	}
	return text
}

// addOtherTopics extends a fix that raises the brokers' min.insync.replicas, which new topics and
// __consumer_offsets inherit.
func (in *inspector) addOtherTopics(f *Finding) {
	var steps []string
	c := in.newChange(in.cluster.OverridePath(), draft.DefaultReplicationSetting, safeReplicationFactor)
	hasKafkaDefaults := !slices.Contains([]string{"", inventory.ToolOutput}, in.Definition.Format) &&
		!in.Definition.HasUnknownDefaults
	isChanged := slices.ContainsFunc(f.changes, func(other change) bool {
		return other.name == c.name || (other.at == c.at && c.at.Line > 0)
	})
	if n := in.readReplicas(c.name, 1); n > 0 && n < safeReplicationFactor && hasKafkaDefaults && !isChanged {
		steps = append(steps, "set "+in.toType(c))
		f.changes = append(f.changes, c)
	}
	if in.cluster.Config.OffsetsReplicationFactor < safeReplicationFactor {
		steps = append(steps, "give __consumer_offsets 3 replicas")
	}
	if len(steps) > 0 {
		f.Fix += " Before you set it for the brokers, " + format.List(steps) + "."
	}
}

// describeUnknownBrokers returns a sentence if a fix needs more brokers than the files prove, and otherwise "".
func (in *inspector) describeUnknownBrokers(needed int) string {
	if needed <= in.minBrokers || !in.isGuess(in.cluster.OverridePath(), "brokers") {
		return ""
	}
	return fmt.Sprintf(" This needs at least %d brokers; their number was not found.", needed)
}

// raiseReplication adds the change of a topic's replication factor to a finding, and returns it as a step of the fix.
func (in *inspector) raiseReplication(f *Finding, owner string) string {
	c := in.newChange(owner, "replication_factor", safeReplicationFactor)
	if in.hasKafkaDefaultReplication(owner) {
		c = in.newChange(in.cluster.OverridePath(), draft.DefaultReplicationSetting, safeReplicationFactor)
		f.Evidence = "The files set no replication factor, so Kafka's default of 1 applies."
	}
	f.changes = append(f.changes, c)
	if in.StandIns[owner] || c.name == draft.DefaultReplicationSetting {
		c.name = draft.DefaultReplicationSetting
		return "set " + in.toType(c)
	}
	return "set the replication factor to 3"
}

// hasKafkaDefaultReplication reports whether neither a topic nor the brokers set its replication factor.
func (in *inspector) hasKafkaDefaultReplication(owner string) bool {
	_, isSet := configfile.Find(in.Definition.Settings, draft.DefaultReplicationSetting)
	return !isSet && in.Replication[owner].Name == draft.DefaultReplicationSetting &&
		in.settings[owner+" replication_factor"].SourceLocation != "--set"
}

// checkZones finds a topic that has too few replicas outside one zone.
func (in *inspector) checkZones(t *scenario.Topic, base trial) {
	racks := in.cluster.Racks()
	if len(racks) < 2 || in.isGuess("topics."+t.Name, "replication_factor") ||
		in.isGuess("topics."+t.Name, minISRSetting) {
		return
	}
	// Kafka spreads replicas evenly over the racks.
	rack := racks[0]
	inRack := (t.ReplicationFactor + len(racks) - 1) / len(racks)
	for _, brokers := range t.Assignment {
		for _, id := range brokers {
			own := in.cluster.Brokers[id-1].Rack
			n := len(slices.DeleteFunc(slices.Clone(brokers), func(other int) bool {
				return in.cluster.Brokers[other-1].Rack != own
			}))
			if n > inRack {
				rack = own
				inRack = n
			}
		}
	}
	if t.ReplicationFactor-inRack >= t.Config.MinInsyncReplicas {
		return
	}
	fixed := base.inThreeZones()
	fix := "Spread the brokers over three zones, and reassign the partitions."
	if len(racks) >= safeReplicationFactor && t.Assignment != nil {
		fix = "Reassign the partitions so that their replicas are spread evenly over the zones."
	}
	in.add(Finding{
		Severity: Critical, Rule: "zone", noun: "topic", Fix: fix, experiment: &experiment{zoneLoss(rack), base, fixed},
		statement: fmt.Sprintf("%d of %d replicas in one zone, so writes stop when that zone is down",
			inRack, t.ReplicationFactor),
	}, t.Name, in.cluster.OverridePath(), "racks")
}

// checkQuorum finds controllers that lose their majority with one broker or one zone. AWS places the
// controllers of MSK itself, so the brokers' subnets do not show their zones.
func (in *inspector) checkQuorum() {
	c := in.cluster
	owner := in.cluster.OverridePath()
	voters := c.VoterCount()
	base := in.newTrial(in.mostReplicatedTopic(), nil)
	if in.Definition.Format == inventory.FormatMSK ||
		(c.Controllers == 0 && (len(c.Brokers) == 1 || in.isGuess(owner, "brokers"))) {
		return
	}
	base = base.withLeadersEverywhere().withOwnNodes()
	// The topic alone must survive the failure.
	base.replicas = max(base.replicas, 2)
	base.minISR = 1
	base.brokers = max(base.brokers, 2)
	fixed := base.inThreeZones()
	f := Finding{
		Severity: Critical, Rule: "quorum", Fix: "Run three " + in.controllerNoun() + "s, each in its own zone.",
	}
	i := slices.IndexFunc(c.VoterRacks(), func(rack string) bool {
		return rack != "" && 2*c.VoterCountInRack(rack) >= voters
	})
	switch {
	case voters < 3 && c.Controllers == 0:
		f.statement = "One broker takes the controller quorum down with it"
		f.experiment = &experiment{combinedNodeCrash(), base, fixed}
	case i >= 0 && len(c.Racks()) > 1 && !in.isGuess(owner, "racks"):
		f.statement = "One zone takes the controller quorum down with it"
		f.experiment = &experiment{zoneLoss(c.VoterRacks()[i]), base, fixed}
	case voters < 3:
		f.Severity = Warning
		f.experiment = &experiment{controllerAndBrokerCrash(), base, fixed}
		f.statement = fmt.Sprintf("The cluster has only %s, so no partition can get a new leader while %s is down",
			format.Count(voters, in.controllerNoun()), map[int]string{1: "that node", 2: "either"}[voters])
	default:
		return
	}
	in.add(f, "", owner, "controllers")
}

// controllerNoun returns the operator's term for a node of the cluster's quorum.
func (in *inspector) controllerNoun() string {
	if _, hasZooKeeper := in.Definition.FindZooKeeper(); hasZooKeeper {
		return "ZooKeeper node"
	}
	return "controller"
}

// checkRackAwareness finds brokers without racks. Their zones are unknown, so the test takes down
// the brokers of one partition, which Kafka may have placed in the same zone.
func (in *inspector) checkRackAwareness() {
	if zone := in.Definition.MachineZone; zone.Value != "" && !in.hasOneBroker() {
		in.addAt(Finding{
			Severity:  Critical,
			Rule:      "zone",
			statement: "All brokers are in one zone, so writes stop when that zone is down",
			Fix: "Spread the machines over three zones, set broker.rack to each broker's zone, " +
				"and reassign the partitions.",
		}, "", zone.Location)
		return
	}
	if subnet := in.Definition.SingleZone; subnet.Value != "" && !in.hasOneBroker() { // Racks would not help.
		in.addAt(Finding{
			Severity:  Warning,
			Rule:      "zone",
			statement: "All Kubernetes nodes are in one subnet, so the whole cluster stops when its zone is down",
			Fix: "Give the node groups subnets in three zones, spread the brokers over them, " +
				"and reassign the partitions.",
		}, "", subnet.Location)
		return
	}
	base := in.newTrial(in.mostReplicatedTopic(), nil)
	if in.cluster.Racks()[0] != "" || base.brokers <= safeReplicationFactor || base.replicas == 1 {
		return
	}
	// The usual values; other rules cover weaker ones.
	base.replicas = safeReplicationFactor
	base.minISR = safeMinISR
	in.add(Finding{
		Severity:   Warning,
		Rule:       "rack-awareness",
		statement:  "No broker.rack names the zones, so several replicas of a partition can be in one zone",
		Fix:        "Set broker.rack to each broker's zone, and reassign the partitions.",
		experiment: &experiment{twoReplicasInOneZone(), base, base.inThreeZones()},
	}, "", in.cluster.OverridePath(), "brokers")
}

// checkOffsetsTopic finds committed offsets that exist on only one of several brokers.
func (in *inspector) checkOffsetsTopic() {
	const setting = draft.OffsetsReplicationSetting
	base := in.newTrial(in.mostReplicatedTopic(), nil)
	if in.cluster.Config.OffsetsReplicationFactor != 1 || base.brokers == 1 {
		return
	}
	base.hasGroup = true
	base.metric = metricname.LagCommitted
	// The topic must not hold up the group.
	base.replicas = max(base.replicas, 2)
	base.minISR = 1
	fixed := base
	owner := in.cluster.OverridePath()
	fixed.offsetsReplicas = min(base.brokers, safeReplicationFactor)
	c := in.newChange(owner, setting, fixed.offsetsReplicas)
	f := Finding{
		Severity: Warning,
		Rule:     "offsets-topic",
		statement: "__consumer_offsets has only one replica, so groups cannot commit or rebalance while a " +
			"broker is down",
		Fix:     "Set " + in.toType(c) + "." + in.describeUnknownBrokers(fixed.offsetsReplicas) + reassignNote,
		changes: []change{c},
	}
	if in.defaultMinISR() >= fixed.offsetsReplicas { // Commits would need every replica.
		fixed.brokers = max(base.brokers, safeReplicationFactor)
		fixed.offsetsReplicas = safeReplicationFactor
		fixed.offsetsMinISR = safeMinISR
		f.Fix = fmt.Sprintf("Use %s=3 with min.insync.replicas=2, on at least 3 brokers.%s", setting, reassignNote)
		f.changes = nil
	}
	f.experiment = &experiment{slowRollingRestart(max(base.brokers, safeReplicationFactor)), base, fixed}
	in.add(f, "", owner, setting)
}

// defaultMinISR returns the brokers' min.insync.replicas, which also applies to __consumer_offsets.
func (in *inspector) defaultMinISR() int {
	n, _ := strconv.Atoi(in.settings[in.cluster.OverridePath()+" "+minISRSetting].Value) // It is empty for the default.
	return max(1, n)
}

// checkGroups finds groups with more consumers than partitions.
func (in *inspector) checkGroups() {
	for i := range in.Spec.Groups {
		g := &in.Spec.Groups[i]
		owner := "consumers." + g.Name
		partitions := 0
		_, isGuess := in.Spec.FindGuess(owner + ".topics")
		for _, t := range g.Topics {
			partitions += in.Spec.Topics[t].Partitions
			isGuess = isGuess || in.isGuess("topics."+in.Spec.Topics[t].Name, "partitions")
		}
		if g.Members > partitions && !g.IsShareGroup() && !isGuess {
			in.add(Finding{
				Severity: Info, Rule: "idle-consumers", noun: "group", statement: "more consumers than partitions",
				Evidence: fmt.Sprintf("%d consumers share %s, so %d get none.",
					g.Members, format.Count(partitions, "partition"), g.Members-partitions),
				Fix: "Run fewer consumers, or add partitions.",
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
