package audit

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile/edit"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/format"
)

func (in *inspector) hasOneBroker() bool {
	return len(in.cluster.Brokers) == 1 && !in.isGuess(in.cluster.OverridePath(), "brokers")
}

// clusterTitle returns the name of the cluster for a sentence. Some formats have no name but their file's.
func (in *inspector) clusterTitle() string {
	if name := in.clusterName(); name != "" && name != "cluster" && !strings.ContainsAny(name, "${") {
		return "cluster " + name
	}
	return "the cluster"
}

func (in *inspector) clusterName() string {
	c := &in.Definition
	if !slices.ContainsFunc(c.Files, func(file string) bool { return file == c.Name || path.Base(file) == c.Name }) {
		return cmp.Or(c.DeployedName, c.Name)
	}
	return ""
}

// checkSingleBroker finds a cluster without any replication.
func (in *inspector) checkSingleBroker() {
	if !in.hasOneBroker() {
		return
	}
	base := in.newTrial(0, nil)
	base.minISR = 1
	in.add(Finding{
		Severity:   Critical,
		Rule:       "single-broker",
		symptoms:   lossMetrics,
		experiment: &experiment{diskLoss(), base, base.replicated()},
		statement: format.Capitalize(in.clusterTitle()) +
			" has only one broker, so a restart stops all writes and a lost disk loses all records",
		Fix: "Run 3 brokers and 3 " + in.controllerNoun() +
			"s, give each topic 3 replicas, and set min.insync.replicas=2.",
		AlsoChange: in.describeSingleBrokerSettings(),
	}, in.clusterName(), in.cluster.OverridePath(), "brokers")
	if minimum, at := in.brokerSetting(minISRSetting); minimum > 1 {
		in.addAt(Finding{
			Severity:  Critical,
			Rule:      "no-spare-replica",
			statement: fmt.Sprintf("The cluster has min.insync.replicas=%d, but only one broker", minimum),
			Evidence: "Depending on its version, Kafka rejects every write with acks=all, " +
				"or acknowledges it with one replica.",
			Fix: fmt.Sprintf("Run %d brokers, and give each topic %[1]d replicas.", minimum+1),
		}, "", at)
	}
}

// describeSingleBrokerSettings lists what would still leave a single point of failure if the
// cluster only got more brokers.
func (in *inspector) describeSingleBrokerSettings() (all []string) {
	add := func(text string, at configfile.Location) {
		if at.File != "" {
			text += " (" + in.paths.Show(at) + ")"
		}
		all = append(all, text)
	}
	owner := in.cluster.OverridePath()
	if n := in.cluster.Controllers; n > 0 && n < safeReplicationFactor && !in.isGuess(owner, "controllers") {
		add(fmt.Sprintf("%ss from %d to 3", in.controllerNoun(), n), in.locationOf(owner, "controllers"))
	}
	for _, name := range []string{
		draft.DefaultReplicationSetting,
		minISRSetting,
		draft.OffsetsReplicationSetting,
		transactionReplicationSetting,
		transactionMinISRSetting,
	} {
		safe := safeReplicationFactor
		if name == minISRSetting || name == transactionMinISRSetting {
			safe = safeMinISR
		}
		if n, at := in.brokerSetting(name); n > 0 && n < safe {
			add(fmt.Sprintf("%s from %d to %d", name, n, safe), at)
		} else if n == 0 && name == draft.DefaultReplicationSetting {
			add(name+" to 3; Kafka's default is 1", at)
		}
	}
	if storage := in.Definition.EphemeralStorage; storage.Value != "" {
		add("the storage, which needs persistent volumes", storage.Location)
	}
	return all
}

// brokerSetting returns a number that the files, the cluster or an override give, or 0. The
// scenario lacks a replication factor that exceeds its brokers.
func (in *inspector) brokerSetting(name string) (n int, at configfile.Location) {
	owner := in.cluster.OverridePath()
	p, _ := configfile.Find(in.Definition.Settings, name)
	if e := in.settings[owner+" "+name]; e.SourceLocation != "" && !in.isGuess(owner, name) {
		p = inventory.Property{Value: e.Value, Location: in.locationOf(owner, name)}
	}
	n, _ = inventory.Count(p)
	return n, p.Location
}

// countProvenBrokers returns the number of brokers, or if that is a guess, the highest replication
// factor that was read.
func (in *inspector) countProvenBrokers() int {
	if !in.isGuess(in.cluster.OverridePath(), "brokers") {
		return len(in.cluster.Brokers)
	}
	count := max(1, in.Definition.MinBrokers)
	add := func(p inventory.Property) {
		if n, _ := inventory.Count(p); n <= len(in.cluster.Brokers) {
			count = max(count, n)
		}
	}
	for _, p := range in.Replication { // order: only the maximum is used
		if !in.hasOtherClusters {
			add(p)
		}
	}
	for _, p := range in.Definition.Settings {
		if edit.FamilyOf(p.Name) == edit.ReplicationFactors {
			add(p)
		}
	}
	return count
}

// checkBrokerCount finds a topic that has more replicas than the cluster has, or is assumed to have, brokers. The
// scenario has a guess in place of its replication factor.
func (in *inspector) checkBrokerCount(topic string) {
	owner := "topics." + topic
	wanted := in.Replication[owner]
	replicas, _ := inventory.Count(wanted)
	if !in.isGuess(owner, "replication_factor") || replicas <= len(in.cluster.Brokers) {
		return
	}
	const consequence = "Kafka rejects the creation of such a topic, so nothing can be written to it."
	f := Finding{
		Severity:  Warning,
		Rule:      "too-few-brokers",
		statement: fmt.Sprintf("%d replicas, which is probably a mistake", replicas),
		Evidence: fmt.Sprintf("The number of brokers was not found. If there are fewer than %d, %s",
			replicas, consequence),
		Fix: "Set the replication factor to 3.",
	}
	if in.lacksBrokersFor(replicas) {
		f = in.newBrokerShortage(replicas, consequence)
		f.statement = fmt.Sprintf("%d replicas, but there %s", replicas, in.describeBrokerCount())
	}
	f.noun = "topic"
	in.explained[owner+".replication_factor"] = true
	in.addAt(f, topic, wanted.Location)
}

// checkBrokerCountForOffsets finds a __consumer_offsets topic that cannot be created. The images and charts
// differ in their defaults, so it checks only a value that the files set.
func (in *inspector) checkBrokerCountForOffsets() {
	wanted, _ := configfile.Find(in.Definition.Settings, draft.OffsetsReplicationSetting)
	if replicas, _ := inventory.Count(wanted); in.lacksBrokersFor(replicas) {
		f := in.newBrokerShortage(replicas, "Unless __consumer_offsets already exists, no consumer group can start.")
		f.Severity = Warning
		f.statement = fmt.Sprintf("%s is %d, but there %s",
			draft.OffsetsReplicationSetting, replicas, in.describeBrokerCount())
		in.addAt(f, "", wanted.Location)
	}
}

func (in *inspector) lacksBrokersFor(replicas int) bool {
	return replicas > len(in.cluster.Brokers) && !in.isGuess(in.cluster.OverridePath(), "brokers")
}

func (in *inspector) describeBrokerCount() string {
	if len(in.cluster.Brokers) == 1 {
		return "is only 1 broker"
	}
	return fmt.Sprintf("are only %d brokers", len(in.cluster.Brokers))
}

// newBrokerShortage returns a finding without a statement.
func (in *inspector) newBrokerShortage(replicas int, consequence string) Finding {
	f := Finding{
		Severity: Critical,
		Rule:     "too-few-brokers",
		Evidence: consequence + " This cannot be simulated.",
		Fix:      fmt.Sprintf("Run at least %d brokers.", replicas),
	}
	if len(in.cluster.Brokers) >= safeReplicationFactor {
		f.Fix = fmt.Sprintf("Lower the replication factor to %d, or run %d brokers.", len(in.cluster.Brokers), replicas)
	}
	return f
}

// checkUnusedDefault finds a default of one replica that none of the known topics uses. Any other topic gets it
// when a client first names that topic, or creates it without a replication factor.
func (in *inspector) checkUnusedDefault() {
	owner := in.cluster.OverridePath()
	autoCreation, _ := configfile.Find(in.Definition.Settings, "auto.create.topics.enable")
	written, _ := in.brokerSetting(draft.DefaultReplicationSetting)
	if in.usesDefaultReplication || in.settings[owner+" "+draft.DefaultReplicationSetting].Value != "1" ||
		(autoCreation.Value == "false" && written == 0) || len(in.cluster.Brokers) < safeReplicationFactor {
		return
	}
	base := in.newTrial(0, nil)
	base.replicas = 1
	base.minISR = 1
	base.subject = defaultTopicSubject
	fixed := base
	fixed.replicas = safeReplicationFactor
	c := in.newChange(owner, draft.DefaultReplicationSetting, safeReplicationFactor)
	f := Finding{
		Severity: Warning, Rule: "single-replica", statement: "only one replica", changes: []change{c},
		Fix:      "Set " + in.toType(c) + "." + in.describeUnknownBrokers(safeReplicationFactor),
		symptoms: lossMetrics, experiment: &experiment{diskLoss(), base, fixed},
	}
	if in.isWrittenAsWeak(c.at) {
		f.doubt = "this line sets a default of one replica, and it is not known which topics get it"
	}
	in.describeAsDefault(&f)
	in.add(f, in.clusterName(), owner, draft.DefaultReplicationSetting)
}

// checkStorage finds brokers that start empty when they are replaced. A replicated topic survives that one
// broker at a time, so the finding is critical only if some topic has one replica.
func (in *inspector) checkStorage() {
	if in.Definition.EphemeralStorage.Value == "" {
		return
	}
	f := Finding{
		Severity: Critical,
		Rule:     "ephemeral-storage",
		symptoms: lossMetrics,
		Fix:      "Keep the brokers' logs on persistent volumes.",
		statement: format.Capitalize(in.clusterTitle()) +
			" has no persistent storage, so a broker that is replaced starts without its records",
	}
	base := in.unreplicated
	failure := brokerReplacement()
	if base.topic == nil {
		base = in.newTrial(in.mostReplicatedTopic(), nil).withOwnNodes()
		failure = replacementOfAllBrokers(len(in.cluster.Brokers))
		f.Severity = Warning
		f.Evidence = "One broker at a time recovers from the other replicas, " +
			"if the next restart waits until it has caught up."
	}
	fixed := base
	fixed.hasFixedFaults = true
	f.experiment = &experiment{failure, base, fixed}
	in.addAt(f, in.clusterName(), in.Definition.EphemeralStorage.Location)
}

// checkIneffectiveSettings reports the settings that the brokers never receive. Those that do not affect
// durability share one finding for each file and reason.
func (in *inspector) checkIneffectiveSettings() {
	var groups [][]inventory.IneffectiveSetting
	for _, s := range in.Definition.Ineffective {
		i := slices.IndexFunc(groups, func(g []inventory.IneffectiveSetting) bool {
			return !affectsDurability(s) && !affectsDurability(g[0]) && g[0].File == s.File && g[0].Reason == s.Reason
		})
		if i < 0 {
			groups = append(groups, []inventory.IneffectiveSetting{s})
		} else if !slices.ContainsFunc(groups[i], func(other inventory.IneffectiveSetting) bool {
			return other.Name == s.Name
		}) {
			groups[i] = append(groups[i], s)
		}
	}
	for _, group := range groups {
		f := in.describeIneffective(group)
		for _, s := range group {
			in.addAt(f, s.Name, group[0].Location)
		}
	}
}

func affectsDurability(s inventory.IneffectiveSetting) bool {
	return kafkaconfig.IsDurabilitySetting(s.KafkaName) ||
		slices.Contains([]string{
			draft.OffsetsReplicationSetting,
			transactionReplicationSetting,
			transactionMinISRSetting,
			"broker.rack",
			"replication.factor",
		}, s.KafkaName)
}

// describeIneffective returns the finding for settings that have the same reason.
func (in *inspector) describeIneffective(group []inventory.IneffectiveSetting) Finding {
	first := group[0]
	f := Finding{
		Severity: Info, Rule: "ineffective-setting", noun: "setting", statement: "no effect, because " + first.Reason,
		Evidence: "The brokers run without the written value.",
	}
	if len(group) > 1 {
		f.statement = "no effect"
		f.Evidence = "For each of them, " + first.Reason + "."
	}
	if affectsDurability(first) {
		f.Severity = Warning
	}
	owner := in.cluster.OverridePath()
	e := in.settings[owner+" "+first.KafkaName]
	if len(group) == 1 && e.Value != "" && !in.isGuess(owner, first.KafkaName) {
		f.Evidence = "The brokers run with " + e.Name + "=" + e.Value + "."
	}
	var steps []string
	for _, s := range group {
		switch {
		case s.FixedValue != "":
			steps = append(steps, "set "+s.Name+" to "+s.FixedValue)
		case s.Replacement == "":
			steps = append(steps, "remove "+s.Name)
		default:
			steps = append(steps, "replace "+s.Name+" with "+s.Replacement)
		}
	}
	f.Fix = format.Capitalize(format.List(steps)) + "."
	return f
}

// isWrittenAsWeak reports whether a line has a literal 1, and does not merely stand for the default of a chart.
func (in *inspector) isWrittenAsWeak(at configfile.Location) bool {
	return in.lineAt != nil && at.Line > 0 && slices.ContainsFunc(wordRegex().FindAllString(in.lineAt(at), -1),
		func(word string) bool { return strings.TrimPrefix(word, "-") == "1" }) // The hyphen is that of ${N:-1}.
}

// DiskSpaceRule is the rule for disks that fill up without any failure.
const DiskSpaceRule = "disk-space"

// checkDiskSpace finds logs that outgrow the disks too slowly for the simulated failures to show it.
// Without any information on the traffic, it only adds notes.
func (r *Report) checkDiskSpace(s *Setup) {
	if s.Spec.HasDiskSize() && s.Spec.DiskAssumption != "" {
		r.Notes = append(r.Notes, s.Spec.DiskAssumption)
	}

	retention := slices.DeleteFunc(s.Spec.Caveats(), func(w diag.Warning) bool { return w.Kind != diag.DisksTooSmall })
	for _, text := range diag.Texts(slices.Concat(retention, tiered.OverloadWarnings(s.Spec),
		compaction.OverloadWarnings(s.Spec))) {
		if s.IsTrafficAssumed {
			r.Notes = append(r.Notes, "at the assumed traffic, "+text)
			continue
		}
		r.addClusterFinding(s, Finding{
			Severity: Warning, Rule: DiskSpaceRule, statement: "The disks may fill up without any failure",
			Evidence: format.Capitalize(text) + ".",
			Fix: "First check each topic's traffic, because --rate divides the total equally. " +
				"Save the scenario with --write, correct its rates, and run `kafkasim plan --cluster FILE`.",
		})
	}
}
