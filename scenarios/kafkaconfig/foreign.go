package kafkaconfig

import (
	"slices"
	"strings"
)

// Configuration files also contain names that Kafka 4.3 does not define for their scope: those of
// plugins, other clients and older releases.

// A pluginFamily is a set of name prefixes under which a plugin has its own settings.
type pluginFamily struct {
	prefixes string
	status   SettingStatus
	reason   string
}

// pluginFamilies returns the known plugin families in the order in which they are matched.
func pluginFamilies() []pluginFamily {
	return []pluginFamily{
		{
			`ssl. sasl. security. config.providers. authorizer. principal. basic.auth. bearer.auth. strimzi.authorization.
			confluent.authorizer. confluent.security. confluent.metadata. confluent.license`,
			Harmless, "It configures authentication, authorization or a license, and simulated clients are always let in",
		},
		{
			`cruise.control.metrics. strimzi.metrics. confluent.metrics. confluent.monitoring. confluent.support. confluent.telemetry.
			confluent.reporters. confluent.http.`,
			Harmless, "It configures a monitoring or administration plugin",
		},
		{
			`schema.registry. auto.register.schemas use.latest. use.schema. normalize.schemas latest.compatibility. key.subject.
			value.subject. specific. avro. json. protobuf. apicurio. spring.json. spring.deserializer. confluent.schema.registry.`,
			Harmless, "It configures a serializer, and the scenario gives the serialized record size",
		},
		{
			"rsm.config. rlmm.config.",
			Harmless, "It applies only to topics with remote.storage.enable=true, which is reported separately",
		},
		{
			"confluent. cruise.control. strimzi.",
			NotModelled, "The simulation covers Apache Kafka without vendor extensions. Features such as self-balancing, replica " +
				"placement and tiering change load, disk usage and recovery",
		},
		{
			"listener.name.",
			NotModelled, "Each simulated broker has one listener, so settings for a single listener are ignored. They change " +
				"which connections it accepts and how fast it serves them",
		},
	}
}

// findPluginFamily returns the plugin family that a setting belongs to, or nil.
func findPluginFamily(name string) *pluginFamily {
	families := pluginFamilies()
	for i := range families {
		for prefix := range strings.FieldsSeq(families[i].prefixes) {
			if strings.HasPrefix(name, prefix) {
				return &families[i]
			}
		}
	}
	return nil
}

// IsPluginSetting reports whether a name belongs to a listener or to a plugin.
func IsPluginSetting(name string) bool { return findPluginFamily(name) != nil }

// classifyForeign classifies a name that Kafka 4.3 does not define for the scope.
func (s Scope) classifyForeign(name, value string) (c Classification, known bool) {
	client := s == ProducerScope || s == ConsumerScope
	if c, known := classifyListenerOverride(name, value); known {
		return c, true
	}
	if family := findPluginFamily(name); family != nil {
		return Classification{Status: family.status, Reason: family.reason}, true
	}
	switch {
	case IsRemoved(name):
		return Classification{Status: Harmless, Reason: "Kafka 4.x ignores this setting of older releases"}, true
	case s == ProducerScope && ConsumerScope.Defines(name):
		return Classification{Status: Harmless, Reason: "Only consumers read this setting"}, true
	case s == ConsumerScope && ProducerScope.Defines(name):
		return Classification{Status: Harmless, Reason: "Only producers read this setting"}, true
	case !client || !IsLibrdkafkaSetting(name):
		return c, false
	}
	group, e := findInGroups(librdkafkaUnmodelled(), s, name)
	switch {
	case group == nil:
		return Classification{Status: Harmless, Reason: "It configures logging, callbacks, addresses or version negotiation in librdkafka"}, true
	case e.IsAssumed(value):
		return Classification{Status: AssumedValue, Reason: group.Reason}, true
	}
	return Classification{Status: NotModelled, Reason: group.Reason}, true
}

// classifyListenerOverride classifies listener.name.LISTENER.SETTING if it is harmless or invalid for a whole broker,
// or has the assumed value. Listeners also have settings for each SASL mechanism and for authentication plugins.
func classifyListenerOverride(name, value string) (c Classification, known bool) {
	rest, ok := strings.CutPrefix(name, "listener.name.")
	if !ok {
		return c, false
	}
	_, setting, _ := strings.Cut(rest, ".")
	for _, word := range []string{".ssl.", ".sasl.", ".oauth"} {
		if strings.Contains("."+setting, word) {
			return Classification{Status: Harmless, Reason: findPluginFamily("ssl.").reason}, true
		}
	}
	c, known = BrokerScope.classifyListed(setting, value)
	return c, known && (c.Status == Harmless || c.Status == InvalidValue || c.Status == AssumedValue && BrokerScope.rejectionMessage(setting) == "")
}

// librdkafkaUnmodelled returns the librdkafka settings that can change the results and have no
// equivalent in Kafka's Java clients. The defaults come from librdkafka's CONFIGURATION.md.
func librdkafkaUnmodelled() []CatalogGroup {
	return []CatalogGroup{
		{
			Reason: "The simulation uses Kafka's default socket buffers (64 KiB for consumers). Larger buffers give more " +
				"throughput and less lag over links with a long round trip, and smaller ones give less",
			client: "socket.receive.buffer.bytes=0 socket.send.buffer.bytes=0",
		},
		{
			Reason: "The simulated client is not librdkafka. These settings change its throughput, or how soon it notices " +
				"a fault and recovers",
			client: `compression.level=-1 receive.message.max.bytes=100000000+ socket.max.fails=1 socket.nagle.disable=true
				topic.blacklist topic.metadata.propagation.max.ms=30000`,
		},
	}
}

// IsLibrdkafkaSetting reports whether only librdkafka has a setting of this name, and it is not an alias.
func IsLibrdkafkaSetting(name string) bool {
	if group, _ := findInGroups(librdkafkaUnmodelled(), ProducerScope, name); group != nil {
		return true
	}
	return slices.Contains(strings.Fields(`
		api.version.fallback.ms api.version.request api.version.request.timeout.ms broker.address.family broker.address.ttl
		broker.version.fallback builtin.features client.software.name client.software.version debug
		delivery.report.only.error enable.partition.eof enable.random.seed enable.ssl.certificate.verification enabled_events error_cb
		interceptors internal.termination.signal log.connection.close log.queue log.thread.name log_cb log_level
		message.copy.max.bytes metadata.broker.list oauthbearer_token_refresh_cb opaque plugin.library.paths
		reconnect.backoff.jitter.ms socket.blocking.max.ms socket.keepalive.enable statistics.interval.ms stats_cb
		topic.metadata.refresh.fast.cnt topic.metadata.refresh.sparse`), name)
}

// Recognizes reports whether Kafka defines a setting in this scope, or whether it is a known
// plugin, librdkafka or removed setting. The zero Scope means any client.
func (s Scope) Recognizes(name string) bool {
	if s == BrokerScope || s == TopicScope {
		return s.Defines(name) || IsPluginSetting(name) || IsRemoved(name)
	}
	return ProducerScope.Defines(name) || ConsumerScope.Defines(name) || IsPluginSetting(name) || IsLibrdkafkaSetting(name)
}
