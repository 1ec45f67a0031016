package parse

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// withStrimziTLS returns the settings of a cluster. For a Strimzi cluster, it adds TLS between the
// brokers, which Strimzi always configures (KafkaBrokerConfigurationBuilder.withListeners).
func withStrimziTLS(c *scenario.Cluster, settings []scenario.Setting) []scenario.Setting {
	const name = "security.inter.broker.protocol"
	if c.Strimzi == nil || kafkaconfig.HasSetting(settings, name) {
		return settings
	}
	return append(slices.Clip(settings), scenario.Setting{Name: name, Value: "SSL", DefaultSource: "Strimzi"})
}

// setsAllSecurityProtocols reports whether the scenario sets the security protocol of every cluster and
// client. A warning about a listener with TLS is then unnecessary.
func (s *resolver) setsAllSecurityProtocols() bool {
	return !slices.ContainsFunc(s.spec.Clusters, func(c scenario.Cluster) bool {
		return !kafkaconfig.HasSetting(c.Settings, "security.inter.broker.protocol")
	}) &&
		!slices.ContainsFunc(s.spec.Producers, func(p scenario.Producer) bool {
			return !kafkaconfig.HasSetting(p.Settings, "security.protocol")
		}) &&
		!slices.ContainsFunc(s.spec.Groups, func(g scenario.Group) bool {
			return !kafkaconfig.HasSetting(g.Settings, "security.protocol")
		})
}
