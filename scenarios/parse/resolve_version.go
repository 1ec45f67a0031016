package parse

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file applies the version of a cluster to the rest of the scenario. A feature that the version
// lacks causes a warning and not an error, so that one file can compare several versions.

// resolveVersion sets a cluster's version and the features that depend on it.
func (s *resolver) resolveVersion(c *scenario.Cluster, f *rawCluster) {
	kafka := &f.kafkaVersion
	c.Version = kafka.orDefault(scenario.V43)
	c.UsesZooKeeper = s.imports.Cluster(c.Name).UsesZooKeeper
	c.HasZooKeeperSession = c.Version.IsKafka3() && s.imports.Cluster(c.Name).HasZooKeeperSession
	if c.Version == scenario.V37 && !strings.HasPrefix(strings.TrimSpace(kafka.node.Text), c.Version.String()) {
		s.warnCaveat(diag.KafkaVersionTooOld, kafka.node.Position,
			"Kafka %s is simulated as %s, the oldest version that is modelled", kafka.node.Text, c.Version)
	}
	if kafka.valid && scenariotree.IsLaterRelease(kafka.node.Text, c.Version) {
		s.warnCaveat(diag.KafkaVersionTooNew, kafka.node.Position,
			"Kafka %s is simulated as %s, the newest version that is modelled", kafka.node.Text, c.Version)
	}
	c.ELR = f.features.val.isELREnabled(c.Version)
	if c.ELR && c.Version.IsKafka3() {
		c.ELR = false
		s.warnCaveat(diag.SettingNeedsNewerKafka, f.features.node.Position,
			"eligible leader replicas need Kafka 4.0 or later, so they are off")
	}
	// A metadata.version does not state the feature, because an upgrade can raise it alone.
	c.IsELRAssumed = c.ELR && !f.features.val.elrEnabled.valid && !f.features.val.elrFeatureLevel.valid
}

// isELREnabled reports whether a cluster has eligible leader replicas (KIP-966).
func (f *rawFeatureFlags) isELREnabled(v scenario.Version) bool {
	if f.elrFeatureLevel.valid {
		return f.elrEnabled.orDefault(f.elrFeatureLevel.val == 1)
	}
	return f.elrEnabled.orDefault(f.metadataHasELR.orDefault(true) && !v.IsBefore(scenario.V41))
}

// clientVersion returns the version of a client of the given cluster. given is zero if the scenario has none.
func (s *resolver) clientVersion(
	client scenario.Client,
	given kafkaconfig.LibraryVersion,
	cluster int,
) kafkaconfig.LibraryVersion {
	if client != scenario.Java {
		return given
	}
	version := s.spec.Clusters[cluster].Version
	// All 4.x clients have the same defaults.
	if major, _ := version.Numbers(); !version.IsKafka3() && given[0] == major {
		return kafkaconfig.LibraryVersion{}
	}
	return cmp.Or(given, version.JavaClientVersion())
}

// clusterOfTopic returns the index of a topic's cluster, or 0 if the topic is invalid.
func (s *resolver) clusterOfTopic(topic int) int {
	if topic < 0 || topic >= len(s.spec.Topics) {
		return 0
	}
	return s.spec.Topics[topic].Cluster
}

// applyVersionLimits turns off or warns about the features that the clusters' versions lack.
func (s *resolver) applyVersionLimits() {
	for i := range s.spec.Clusters {
		c := &s.spec.Clusters[i]
		if !c.Version.IsKafka3() {
			continue
		}
		pos := s.rawClusterAt(i).val.kafkaVersion.node.Position
		if c.Version.IsBefore(scenario.V39) && !c.UsesZooKeeper {
			s.limitUncleanElections(i, s.rawClusterAt(i).val.kafkaVersion.node)
		}
		if s.usesConsumerProtocol(i) {
			s.warnCaveat(diag.SettingNeedsNewerKafka, pos,
				"protocol: consumer is not ready for production before Kafka 4.0, and is simulated as in 4.0")
		}
		if c.Version.IsBefore(scenario.V39) && c.Config.Tiered.Enabled {
			s.warnCaveat(diag.SettingNeedsNewerKafka, pos,
				"tiered storage is in early access before Kafka 3.9, and is simulated as in 3.9")
		}
	}
}

const uncleanElectionSetting = "unclean.leader.election.enable"

// limitUncleanElections handles a cluster before 3.9, whose KRaft controllers do not read the setting
// (ConfigurationControlManager.uncleanLeaderElectionEnabledForTopic). Most such clusters use ZooKeeper,
// so the setting stays on unless the scenario shows KRaft.
func (s *resolver) limitUncleanElections(cluster int, version *node) {
	const reason = "has no effect with KRaft before Kafka 3.9"
	c := &s.spec.Clusters[cluster]
	usesKRaft := c.Controllers == 0 || s.imports.Cluster(c.Name).UsesKRaft ||
		strings.Contains(version.Text, "kraft")
	wasEnabled := false
	limit := func(isEnabled *bool, settings []scenario.Setting) {
		wasEnabled, *isEnabled = wasEnabled || *isEnabled, *isEnabled && !usesKRaft
		i := slices.IndexFunc(settings, func(x scenario.Setting) bool { return x.Name == uncleanElectionSetting })
		if i >= 0 && usesKRaft {
			settings[i].Status = kafkaconfig.NoEffectOnResults
			settings[i].Reason = "It " + reason
		}
	}
	limit(&c.Config.OffsetsUncleanElection, c.Settings)
	for i := range s.spec.Topics {
		if t := &s.spec.Topics[i]; t.Cluster == cluster {
			limit(&t.Config.UncleanElection, t.Settings)
		}
	}
	for i := range s.spec.Faults {
		f := &s.spec.Faults[i]
		for k, change := range f.Change {
			if f.Target.Cluster == cluster && change.Name == uncleanElectionSetting &&
				strings.EqualFold(strings.TrimSpace(change.Value), "true") {
				wasEnabled = true
				f.Change[k].Value = strconv.FormatBool(!usesKRaft)
			}
		}
	}
	switch {
	case wasEnabled && usesKRaft:
		s.warnCaveat(
			diag.SettingNeedsNewerKafka,
			version.Position,
			"%s %s, so it is off",
			uncleanElectionSetting,
			reason,
		)
	case wasEnabled:
		s.warnCaveat(diag.SettingNeedsNewerKafka, version.Position,
			"%s is simulated as with ZooKeeper, but it %s. Add process.roles: broker to the cluster's config "+
				"for KRaft, or %s: %s for ZooKeeper", uncleanElectionSetting, reason,
			kafkaconfig.ZooKeeperSessionSetting,
			kafkaconfig.DefaultZooKeeperSessionMillis)
	}
}

// usesConsumerProtocol reports whether a group of the cluster ever uses the protocol of KIP-848.
func (s *resolver) usesConsumerProtocol(cluster int) bool {
	return slices.ContainsFunc(s.spec.Groups, func(g scenario.Group) bool {
		return g.Cluster == cluster && g.Protocol == scenario.ConsumerProtocol
	}) ||
		slices.ContainsFunc(s.spec.Faults, func(f scenario.Fault) bool {
			return f.Protocol == scenario.ConsumerProtocol && s.spec.Groups[f.Target.Group].Cluster == cluster
		})
}

func versionDecoder(dst *yamlValue[scenario.Version]) decoder {
	return scalarDecoder(dst, scenariotree.ParseVersion, func() *jsonSchema {
		return &jsonSchema{example: `"4.3"`, OneOf: []*jsonSchema{
			{
				Type: "string",
				Enum: []string{"3.3", "3.4", "3.5", "3.6", "3.7", "3.8", "3.9", "4.0", "4.1", "4.2", "4.3"},
			},
			{Type: "string", Pattern: `^4\.\d+$`, typeName: "a later 4.x"},
			{Type: "number", Minimum: floatPtr(3.3), Maximum: floatPtr(4.99)},
		}}
	})
}

var metadataVersionRegex = regex.Lazy(`^\d\.\d+([.-].+)?$`)

// metadataVersionDecoder decodes a metadata.version, given by name or by level, into whether it
// enables eligible leader replicas. They are enabled from 4.1-IV0, which is level 26
// (MetadataVersion.java, EligibleLeaderReplicasVersion.java).
func metadataVersionDecoder(dst *yamlValue[bool]) decoder {
	return scalarDecoder(dst, func(text string) (bool, error) {
		if level, err := strconv.Atoi(text); err == nil {
			return level >= 26, nil
		}
		if !metadataVersionRegex().MatchString(text) {
			return false, errors.New(`is not a metadata.version; write it as in "4.1-IV0"`)
		}
		return text >= "4.1", nil
	}, stringDecoder(new(yamlValue[string])).schema)
}
