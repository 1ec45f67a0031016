package parse

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// This file applies the version of a cluster to the rest of the scenario. A feature that the version
// lacks causes a warning and not an error, so that one file can compare several versions.

const needsNewerKafka diag.Kind = "setting_needs_newer_kafka"

// resolveVersion sets a cluster's version and the features that depend on it.
func (s *resolver) resolveVersion(c *scenario.Cluster, f *rawCluster) {
	kafka := &f.kafkaVersion
	c.Version, c.UsesZooKeeper = kafka.orDefault(scenario.V43), slices.Contains(s.zooKeeperClusters, c.Name)
	if c.Version == scenario.V37 && !strings.HasPrefix(strings.TrimSpace(kafka.node.Text), c.Version.String()) {
		s.warnCaveat("kafka_version_too_old", kafka.node.Position,
			"Kafka %s is simulated as %s, the oldest version that is modelled", kafka.node.Text, c.Version)
	}
	c.ELR = f.features.val.isELREnabled(c.Version)
	if c.ELR && c.Version.IsKafka3() {
		c.ELR = false
		s.warnCaveat(needsNewerKafka, f.features.node.Position, "eligible leader replicas need Kafka 4.0 or later, so they are off")
	}
}

// isELREnabled reports whether a cluster has eligible leader replicas (KIP-966).
func (f *rawFeatureFlags) isELREnabled(v scenario.Version) bool {
	if f.elrFeatureLevel.valid {
		return f.elrEnabled.orDefault(f.elrFeatureLevel.val == 1)
	}
	return f.elrEnabled.orDefault(f.metadataHasELR.orDefault(true) && !v.IsBefore(scenario.V41))
}

// clientVersion returns the version of a client of the given cluster. given is zero if the scenario has none.
func (s *resolver) clientVersion(client scenario.Client, given kafkaconfig.LibraryVersion, cluster int) kafkaconfig.LibraryVersion {
	if client != scenario.Java {
		return given
	}
	return cmp.Or(given, s.spec.Clusters[cluster].Version.JavaClientVersion())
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
		if c.IgnoresUncleanElectionSetting() && s.disableUncleanElections(i) {
			s.warnCaveat(needsNewerKafka, pos, "unclean.leader.election.enable has no effect with KRaft before Kafka 3.9; "+
				"if the cluster uses ZooKeeper, add %s: %s to its config", kafkaconfig.ZooKeeperSessionSetting, kafkaconfig.DefaultZooKeeperSessionMillis)
		}
		if s.usesConsumerProtocol(i) {
			s.warnCaveat(needsNewerKafka, pos, "protocol: consumer is not ready for production before Kafka 4.0, and is simulated as in 4.0")
		}
		if c.Version.IsBefore(scenario.V39) && c.Config.Tiered.Enabled {
			s.warnCaveat(needsNewerKafka, pos, "tiered storage is in early access before Kafka 3.9, and is simulated as in 3.9")
		}
	}
}

// disableUncleanElections turns off unclean.leader.election.enable in a cluster, its topics and their
// config changes. It reports whether the setting was on anywhere.
func (s *resolver) disableUncleanElections(cluster int) (wasEnabled bool) {
	disable := func(isEnabled *bool) { wasEnabled, *isEnabled = wasEnabled || *isEnabled, false }
	disable(&s.spec.Clusters[cluster].Config.OffsetsUncleanElection)
	for i := range s.spec.Topics {
		if t := &s.spec.Topics[i]; t.Cluster == cluster {
			disable(&t.Config.UncleanElection)
		}
	}
	for i := range s.spec.Faults {
		f := &s.spec.Faults[i]
		for k, c := range f.Change {
			if f.Target.Cluster == cluster && c.Name == "unclean.leader.election.enable" && strings.EqualFold(strings.TrimSpace(c.Value), "true") {
				wasEnabled, f.Change[k].Value = true, "false"
			}
		}
	}
	return wasEnabled
}

// usesConsumerProtocol reports whether a group of the cluster ever uses the protocol of KIP-848.
func (s *resolver) usesConsumerProtocol(cluster int) bool {
	return slices.ContainsFunc(s.spec.Groups, func(g scenario.Group) bool { return g.Cluster == cluster && g.Protocol == scenario.ConsumerProtocol }) ||
		slices.ContainsFunc(s.spec.Faults, func(f scenario.Fault) bool {
			return f.Protocol == scenario.ConsumerProtocol && s.spec.Groups[f.Target.Group].Cluster == cluster
		})
}
