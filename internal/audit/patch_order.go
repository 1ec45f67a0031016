package audit

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile/edit"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file decides which changes must wait. A patch is applied to clusters that exist. There, a higher minimum ISR
// applies at once, but a higher replication factor only after a reassignment, which an operator may delay or reject.

// The reasons why a change must wait.
const (
	omittedUnknownBrokers  = "the files do not show that the cluster has enough brokers for more replicas"
	omittedUntilReassigned = "a higher minimum ISR stops writes until the topic has 3 replicas; reassign it, " +
		"and then create a second patch"
	omittedUnreadUser = "the brokers' minimum ISR applies to all topics, " +
		"and something that was not read may use the file or create a topic"
	omittedUnwritable = "a topic has fewer replicas than its minimum ISR, " +
		"so it would reject acks=all until it is reassigned"
)

// What a user must do besides applying a patch.
const (
	reassignmentAdvice = "A higher replication factor takes effect for an existing topic only after a partition " +
		"reassignment, so this patch " +
		"does not raise the minimum ISR of such topics. After the reassignment, run the audit again for a second patch."
	// Source: "Using Cruise Control to modify topic replication factor" in the manual of Streams for Apache Kafka 2.8.
	strimziAdvice = "Strimzi's Topic Operator changes the replication factor of an existing KafkaTopic only if " +
		"Cruise Control is deployed. " +
		"Otherwise, reassign the partitions with kafka-reassign-partitions.sh."
	minimumAdvice = "The patch raises a minimum ISR. Before you apply it, " +
		"confirm with `kafka-topics --describe` that the running " +
		"topics have 3 replicas. The brokers' value also applies to __consumer_offsets. " +
		"With eligible leader replicas, an existing cluster ignores a new value in the nodes' files, " +
		"so also set it with `kafka-configs --entity-type brokers --entity-default`."
)

// A deployment is what an environment is known to have before the patch.
type deployment struct {
	brokers int // a lower bound; 0 if the number was read, because the rules then check it
	// whether a topic was read to have 3 replicas, by its path; the cluster's is for transactions
	isReplicated map[string]bool
	// all that the brokers' minimum ISR applies to, and that was not read to have 3 replicas
	weakTopics    []string
	hasUnread     bool
	hasUnwritable bool // some topic rejects acks=all
}

func (in *inspector) describeDeployment() *deployment {
	d := &deployment{isReplicated: map[string]bool{}}
	if in.isGuess(in.cluster.OverridePath(), "brokers") {
		d.brokers = in.minBrokers
	}

	add := func(name string, isReplicated bool) bool {
		if !isReplicated {
			d.weakTopics = append(d.weakTopics, name)
		}
		return isReplicated
	}
	add("new topics", in.readReplicas(draft.DefaultReplicationSetting, 1) >= safeReplicationFactor)
	offsetsReplicas := in.readReplicas(draft.OffsetsReplicationSetting, in.cluster.Config.OffsetsReplicationFactor)
	add("__consumer_offsets", offsetsReplicas >= safeReplicationFactor)
	transactionReplicas := in.readReplicas(transactionReplicationSetting, safeReplicationFactor)
	d.isReplicated[in.cluster.OverridePath()] = add(transactionTopic, transactionReplicas >= safeReplicationFactor)

	for _, spec := range in.specs {
		for i := range spec.Topics {
			t := &spec.Topics[i]
			owner := "topics." + t.Name
			isKnown := !in.isGuess("topics."+t.Name, "replication_factor")
			d.isReplicated[owner] = isKnown && t.ReplicationFactor >= safeReplicationFactor
			if !in.StandIns[owner] {
				add(cmp.Or(in.Spellings[owner], t.Name), d.isReplicated[owner])
			}
			d.hasUnwritable = d.hasUnwritable ||
				(isKnown && !in.isGuess(owner, minISRSetting) && t.Config.MinInsyncReplicas > t.ReplicationFactor)
		}
	}

	d.hasUnread = slices.ContainsFunc(in.Notes, func(n inventory.Note) bool { return n.AffectsDurability })
	return d
}

// readReplicas returns a number among the brokers' settings, or its default. It returns 0 if the value is not known.
func (in *inspector) readReplicas(name string, usual int) int {
	n, _ := in.brokerSetting(name)
	if _, differs := configfile.Find(in.Definition.Conflicts, name); differs {
		return 0
	}
	if _, isSet := configfile.Find(in.Definition.Settings, name); isSet || n > 0 {
		return n
	}
	return usual
}

// findObstacle returns the reason why a change must not be made yet, or "".
func (d *deployment) findObstacle(c *change) string {
	value, _ := strconv.Atoi(c.value) // Only counts are compared.
	switch family := edit.FamilyOf(c.name); {
	case family == edit.ReplicationFactors && d.brokers > 0 && value > d.brokers:
		return omittedUnknownBrokers
	case family == "acks" && d.hasUnwritable:
		return omittedUnwritable
	case !c.raisesMinimum():
	case !d.isReplicated[c.owner] && (!c.isForBrokers || strings.HasPrefix(c.owner, "topics.")):
		return omittedUntilReassigned
	case c.isForBrokers && len(d.weakTopics) > 0:
		return "the brokers' minimum ISR applies to all topics, and the files do not show 3 replicas for " +
			format.List(format.Abbreviate(d.weakTopics, maxNames, maxNames-1))
	case c.isForBrokers && d.hasUnread:
		return omittedUnreadUser
	}
	return ""
}

func (c *change) raisesMinimum() bool {
	value, _ := strconv.Atoi(c.value)
	old, _ := strconv.Atoi(c.oldValue) // It is empty for a default.
	return edit.FamilyOf(c.name) == edit.MinimumISRs && value > max(1, old)
}

// advice returns what a user must do besides making a change to the given files.
func (c *change) advice(files []inventory.File) []string {
	switch isReplication := edit.FamilyOf(c.name) == edit.ReplicationFactors; {
	case isReplication && strings.HasPrefix(c.owner, "topics.") && slices.ContainsFunc(files, c.editsKafkaTopic):
		return []string{reassignmentAdvice, strimziAdvice}
	case isReplication:
		return []string{reassignmentAdvice}
	case c.raisesMinimum():
		return []string{minimumAdvice}
	}
	return nil
}

var kafkaTopicKindRegex = regex.Lazy(`kind"?: *["']?KafkaTopic\b`)

// editsKafkaTopic reports whether a file has a KafkaTopic resource, and the change is to it or to one of its inputs.
func (c *change) editsKafkaTopic(f inventory.File) bool {
	isEdited := f.Path == c.at.File || (f.Rendering != nil && slices.Contains(f.Rendering.Inputs, c.at.File))
	return isEdited && kafkaTopicKindRegex().MatchString(f.Text)
}

// findSideEffect compares the cluster and the topics with those before an edit. It returns the reason why a
// difference is not acceptable, or "". An edit of a client's code may rename the clients, so they are left out.
func (s *patchState) findSideEffect(before *patchState, scope *edit.Scope) string {
	for _, key := range slices.Sorted(maps.Keys(s.settings)) {
		now := s.settings[key]
		old := before.settings[key]
		owner, _, _ := strings.Cut(key, " ")
		if now.Value == old.Value || now.SourceLocation == "" || now.Guess.Path != "" ||
			strings.HasPrefix(owner, "producers.") ||
			(strings.HasPrefix(owner, "consumers.") && old.Name == "") {
			continue
		}
		if !scope.Includes(now.Name) {
			return omittedOtherUses
		}
		c := change{owner: owner, name: now.Name, value: now.Value, oldValue: old.Value}
		c.isForBrokers = c.name == minISRSetting && !strings.HasPrefix(owner, "topics.")
		// A laptop without a cluster of its own connects to one of another environment.
		reason := s.deployment.findObstacle(&c)
		if reason != "" && (s.isProduction || len(s.clusterFiles) > 0 || reason != omittedUnknownBrokers) {
			return reason
		}
	}
	return ""
}
