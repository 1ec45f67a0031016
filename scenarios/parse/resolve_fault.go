package parse

import (
	"errors"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

func (s *resolver) resolveFaults() {
	s.addedBrokerIDsByFault = s.registerAddedBrokers()
	var raw []*rawFault
	for i := range s.file.faults.val {
		if v := &s.file.faults.val[i]; v.valid {
			s.spec.Faults = append(s.spec.Faults, s.resolveFault(v))
			raw = append(raw, &v.val)
		}
	}
	s.assignReassignmentBrokers(raw)
	s.expandFleetEntries()
}

func (s *resolver) resolveFault(v *yamlValue[rawFault]) scenario.Fault {
	f := &v.val
	out := scenario.Fault{
		At:       f.startTime.val,
		Kind:     f.kind.val,
		Duration: f.duration.orDefault(scenario.Forever),
		Line:     max(0, v.node.Line),
		Delay:    f.networkDelay.val,
		Jitter:   f.networkJitter.val,
		Loss:     f.packetLossFraction.val,
		Factor:   f.slowdownFactor.val,
		Share:    f.errorFraction.val,
		Pause:    f.restartPause.val,
		Topic:    -1,
	}
	s.checkFaultTime(f, v.node)
	cluster, ok := s.lookupCluster(&f.cluster)
	if !f.kind.valid || !ok {
		return out
	}
	if out.Kind == scenario.RollingRestart && out.Duration == scenario.Forever {
		out.Duration = 0 // Default to no downtime; with Forever, the restart would never reach the next broker.
	}
	rule := f.kind.val.Traits().YAMLSyntax
	s.checkFaultKeys(f, v.node, rule)
	if f.networkDelay.valid && f.networkJitter.valid && f.networkJitter.val > f.networkDelay.val {
		s.errorf(f.networkJitter.node.Position,
			"jitter: %s is more than the delay of %s, which would make the delay negative; lower jitter",
			format.ExactDuration(f.networkJitter.val), format.ExactDuration(f.networkDelay.val))
	}
	if f.isRandom() {
		out.Process = s.resolveFaultProcess(f, v.node, rule, cluster)
		if cluster >= 0 {
			out.Target = scenario.Target{Kind: scenario.TargetCluster, Cluster: cluster}
		}
		return out
	}
	s.rejectCorrelatedFailureKeys(v.node)
	if f.kind.val == scenario.ConfigChange {
		s.resolveConfigChange(&out, v, cluster)
		return out
	}
	if f.kind.val == scenario.AddPartitions {
		s.resolveAddPartitions(&out, v, cluster)
		return out
	}
	if f.kind.val.MovesReplicas() {
		s.resolveReassignment(&out, v, rule, cluster)
		return out
	}
	out.Between = s.resolveNetworkSides(f, cluster)
	out.Target = s.resolveFaultTarget(v, rule, cluster)
	switch f.kind.val { //nolint:exhaustive // the other kinds have no further keys
	case scenario.RollingRestart:
		s.resolveProtocolMigration(&out, f)
	case scenario.ClusterEvacuation:
		s.resolveEvacuation(&out, f)
	case scenario.GroupSwitchToMirror:
		s.resolveGroupFailover(&out, f)
	}
	s.checkShareGroupFault(&out, v.node.Position)
	return out
}

func (s *resolver) checkFaultTime(f *rawFault, n *node) {
	random := f.isRandom()
	switch {
	case !f.startTime.isSet() && !random:
		s.errorf(n.Position,
			"at is missing in a fault; add the start time, such as at: 30 s, or a process for a random fault")
	case f.startTime.isSet() && random:
		s.errorf(f.startTime.node.Position,
			"at cannot be combined with process, mtbf or each; use either a start time or a random process")
	case f.startTime.valid && s.file.duration.valid && f.startTime.val >= s.spec.Duration:
		s.errorf(
			f.startTime.node.Position,
			"at: %s is not within the scenario's duration of %s, so the fault would never happen; "+
				"use an earlier time or a longer duration", format.ExactDuration(f.startTime.val),
			format.ExactDuration(s.spec.Duration),
		)
	}
	if f.randomDuration.isSet() && !random {
		s.errorf(
			f.randomDuration.node.Position,
			"duration: a random duration requires a random fault (process: exponential); write a fixed duration, "+
				"such as 20 s",
		)
	}
}

// kindSpecificFaultKeys lists the keys that only some fault kinds accept.
var kindSpecificFaultKeys = []string{
	"between", "delay", "jitter", "loss", "factor", "share", "config", "topic", "partitions",
	"pause", "protocol", "to", "topics", "count", "throttle", "offsets", "every", "moves_per_broker",
}

// checkFaultKeys checks that a fault has the required keys of its kind and no keys of other kinds.
func (s *resolver) checkFaultKeys(f *rawFault, n *node, rule scenario.FaultSyntax) {
	kind := f.kind.val
	for _, key := range kindSpecificFaultKeys {
		given := n.Use(key)
		switch {
		case given == nil && key == "between" && f.target.isSet():
			// Leave it to resolveFaultTarget to report target: used in place of between:.
		case key == "between" && f.isRandom() && rule.AllowsBetweenKey: // The key each selects the nodes.
		case given == nil && key == "to" && kind == scenario.Reassign:
			s.errorf(n.Position, "to is missing in a reassign; add the destination brokers, such as to: [4, 5, 6]")
		case given == nil && slices.Contains(rule.RequiredKeys, key):
			s.errorf(n.Position, "%s is missing in %s; add %s", key, faultKindWithArticle(kind), faultKeyExamples[key])
		case given == nil || slices.Contains(rule.RequiredKeys, key) || slices.Contains(rule.OptionalKeys, key):
		case key == "between" && rule.AllowsBetweenKey:
		default:
			s.errorf(given.Position, "%s does not apply to %s; remove it (%s)",
				key, faultKindWithArticle(kind), describeKindsWithKey(key))
		}
	}
}

var faultKeyExamples = map[string]string{
	"between":    "between: [[broker 1], [broker 2, broker 3]]",
	"delay":      "delay: 50 ms",
	"loss":       "loss: 5 %",
	"factor":     "factor: 10",
	"share":      "share: 10 %",
	"topic":      "topic: NAME",
	"partitions": "the new total, such as partitions: 24",
	"count":      "count: 3",
	"to":         "to: cluster NAME",
	"config":     "config: {min.insync.replicas: 1}",
}

// describeKindsWithKey returns a hint that lists the fault kinds that accept a key.
func describeKindsWithKey(key string) string {
	var kinds []string
	for _, w := range faultKindChoices {
		rule := w.val.Traits().YAMLSyntax
		if slices.Contains(rule.RequiredKeys, key) || slices.Contains(rule.OptionalKeys, key) ||
			(key == "between" && rule.AllowsBetweenKey) {
			kinds = append(kinds, w.text)
		}
	}
	return "it applies to " + strings.Join(kinds, ", ")
}

// resolveFaultTarget resolves a fault's target and checks that the fault's kind supports it.
func (s *resolver) resolveFaultTarget(v *yamlValue[rawFault], rule scenario.FaultSyntax, cluster int) scenario.Target {
	f := &v.val
	kind := f.kind.val
	switch {
	case kind == scenario.NetworkPartition && f.target.isSet():
		s.errorf(f.target.node.Position, "target: a network partition has two sides instead of a target; write %s",
			faultKeyExamples["between"])
	case f.endpointsByNetworkSide.isSet() && f.target.isSet():
		s.errorf(f.target.node.Position, "target and between are both set; keep one")
	case f.target.valid:
		return s.resolveExplicitTarget(f, rule, cluster)
	case f.target.isSet() || f.endpointsByNetworkSide.isSet() || kind == scenario.NetworkPartition:
	case rule.IsTargetOptional:
		if cluster < 0 && len(s.spec.Clusters) > 1 {
			s.errorf(v.node.Position, "target is missing in %s; with several clusters, add cluster: NAME",
				faultKindWithArticle(kind))
		}
		return scenario.Target{Kind: scenario.TargetEachBroker, Cluster: max(0, cluster)}
	default:
		sides := ""
		if rule.AllowsBetweenKey {
			sides = ", or two sides such as " + faultKeyExamples["between"]
		}
		s.errorf(v.node.Position, "target is missing in %s; add one of %s%s",
			faultKindWithArticle(kind), formatTargetKinds(rule.AllowedTargets), sides)
	}
	return scenario.Target{}
}

func (s *resolver) resolveExplicitTarget(f *rawFault, rule scenario.FaultSyntax, cluster int) scenario.Target {
	pos := f.target.node.Position
	text := f.target.val
	if _, named := s.producerIndexByName[text]; named && f.kind.val == scenario.ProducerCrash {
		text = "producer " + text // Accept a bare name, because a producer_crash can only target a producer.
	}
	if f.kind.val.Traits().Scope == scenario.AffectsServices && !strings.Contains(strings.TrimSpace(text), " ") {
		text = "service " + text
	}
	if f.kind.val == scenario.ClusterEvacuation {
		text = s.qualifyClusterTarget(text)
	}
	target, err := s.resolveTarget(text, cluster)
	if target.IsProducerInstance() && f.kind.val != scenario.ProducerCrash {
		err = errInstanceCanOnlyCrash
	}
	switch {
	case errors.Is(err, errNotATarget) && len(rule.AllowedTargets) > 0:
		hint := "use one of " + formatTargetKinds(rule.AllowedTargets)
		meant := s.suggestTarget(text, cluster, rule.AllowedTargets, f.kind.node.HasText("zone_loss"))
		if meant != "" {
			hint = "write target: " + meant
		}
		s.errorf(pos, "target: %s is not a valid target; %s", quantity.Quote(f.target.val), hint)
		return scenario.Target{}
	case err != nil:
		s.errorf(pos, "target: %s %v", quantity.Quote(f.target.val), err)
		return scenario.Target{} // Discard the target, whose indexes are invalid after an error.
	case !slices.Contains(rule.AllowedTargets, target.Kind):
		s.errorf(pos, "target: %s cannot target %s; use one of %s",
			faultKindWithArticle(f.kind.val), quantity.Quote(f.target.val), formatTargetKinds(rule.AllowedTargets))
	case cluster >= 0 && target.Kind != scenario.TargetClients && target.Cluster != cluster:
		s.errorf(pos, "target: %s is not in the fault's cluster; change target or cluster",
			quantity.Quote(f.target.val))
	}
	return target
}

func formatTargetKinds(kinds []scenario.TargetKind) string {
	words := make([]string, 0, len(kinds)+1)
	for _, k := range kinds {
		words = append(words, k.String())
		if k == scenario.TargetGroupMember {
			words = append(words, "members of GROUP")
		}
		if k == scenario.TargetRack {
			words = append(words, "zone NAME")
		}
	}
	return strings.Join(words, ", ")
}

// resolveConfigChange resolves the topic of a config_change, given as topic: NAME or target: topic
// NAME, and validates the new settings.
func (s *resolver) resolveConfigChange(out *scenario.Fault, v *yamlValue[rawFault], cluster int) {
	f := &v.val
	name := f.topic.val
	n := f.topic.node
	switch {
	case f.topic.isSet() && f.target.isSet():
		s.errorf(f.target.node.Position, "target and topic are both set; keep one")
		return
	case f.target.valid:
		words := strings.Fields(f.target.val)
		if len(words) != 2 || words[0] != "topic" {
			s.errorf(f.target.node.Position, "target: a config_change cannot target %s; write topic: NAME",
				quantity.Quote(f.target.val))
			return
		}
		name = words[1]
		n = f.target.node
	case !f.topic.isSet() && !f.target.isSet():
		s.errorf(v.node.Position, "topic is missing in a config_change; add topic: NAME")
		return
	case !f.topic.valid:
		return
	}
	if !s.resolveFaultTopic(out, name, n, cluster) {
		return
	}
	if !s.hasTooManyProblems() {
		_, problems := kafkaconfig.DecodeTopicConfig(s.spec.Topics[out.Topic].Config, f.config.val)
		s.addProblems(f.config.node, problems)
	}
	for _, setting := range f.config.val {
		if setting.Name == "cleanup.policy" {
			s.errorf(
				f.config.node.Position,
				"a change of cleanup.policy during a run is not modelled; set it in the topic's config, "+
					"and compare two scenarios",
			)
		}
		out.Change = append(out.Change, scenario.ConfigChangeValue{Name: setting.Name, Value: setting.Value})
	}
	if f.config.valid && len(f.config.val) == 0 {
		s.errorf(f.config.node.Position, "config is empty; add the settings to change, such as %s",
			faultKeyExamples["config"])
	}
}

// resolveAddPartitions resolves the topic of an add_partitions fault and checks that the partition
// count increases.
func (s *resolver) resolveAddPartitions(out *scenario.Fault, v *yamlValue[rawFault], cluster int) {
	f := &v.val
	if f.target.isSet() {
		s.errorf(f.target.node.Position, "target does not apply to add_partitions; write topic: NAME")
	}
	if duration := v.node.Use("duration"); duration != nil {
		s.errorf(duration.Position,
			"duration does not apply to add_partitions, because partitions cannot be removed; remove it")
	}
	if !f.topic.valid || !s.resolveFaultTopic(out, f.topic.val, f.topic.node, cluster) {
		return
	}
	out.Partitions = f.newPartitionCount.val
	current := s.spec.Topics[out.Topic].Partitions
	for i := range s.spec.Faults {
		before := &s.spec.Faults[i]
		if before.Kind == scenario.AddPartitions && before.Topic == out.Topic && before.At <= out.At {
			current = max(current, before.Partitions)
		}
	}
	if f.newPartitionCount.valid && f.newPartitionCount.val <= current {
		s.errorf(f.newPartitionCount.node.Position,
			"partitions: %s already has %d partitions at that time; write the new total, which must be larger",
			f.topic.val, current)
	}
}

// faultKindWithArticle returns the name of a fault kind with its indefinite article, such as "an
// evacuation".
func faultKindWithArticle(k scenario.FaultKind) string {
	word := k.String()
	if strings.ContainsRune("aeiou", rune(word[0])) {
		return "an " + word
	}
	return "a " + word
}

// faultKindChoices holds all fault kinds with their names in a scenario file.
var faultKindChoices = enumChoices(scenario.AllFaultKinds...)

// resolveFaultTopic sets the topic that a fault changes, and reports whether it exists.
func (s *resolver) resolveFaultTopic(out *scenario.Fault, name string, n *node, cluster int) bool {
	topic, err := s.lookupTopic(name, cluster)
	if err != nil {
		s.errorf(n.Position, "topic: %s %v", quantity.QuoteName(name), err)
		return false
	}
	out.Topic = topic
	out.Target.Cluster = s.spec.Topics[topic].Cluster
	return true
}

// resolveProtocolMigration validates a rolling restart after which the members use another group
// protocol.
func (s *resolver) resolveProtocolMigration(f *scenario.Fault, raw *rawFault) {
	switch {
	case !raw.newGroupProtocol.valid || f.Target.Kind == scenario.NoTarget:
	case !targetsAllMembers(f.Target):
		s.errorf(raw.newGroupProtocol.node.Position,
			"protocol applies only to a rolling restart of consumers; write target: members of GROUP")
	case s.spec.Groups[f.Target.Group].Protocol == scenario.ConsumerProtocol:
		s.errorf(
			raw.newGroupProtocol.node.Position,
			"protocol: %s already uses the consumer protocol; start the group with protocol: eager or cooperative, "+
				"or remove this key",
			s.spec.Groups[f.Target.Group].Name,
		)
	default:
		s.checkClientHasProtocol(&s.spec.Groups[f.Target.Group], scenario.ConsumerProtocol,
			raw.newGroupProtocol.node.Position, "remove protocol from the fault")
		f.Protocol = raw.newGroupProtocol.val
	}
}
