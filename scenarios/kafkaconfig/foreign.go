package kafkaconfig

import "strings"

// This file classifies the setting names that Kafka 4.3 does not define, but that occur in real
// configuration files. They belong to plugins, other client libraries or older Kafka releases.

// A pluginSettingGroup classifies the settings of related plugins, which it identifies by their
// name prefixes.
type pluginSettingGroup struct {
	namePrefixes string
	status       SettingStatus
	reason       string
}

// pluginSettingGroups lists the name prefixes of known plugin settings, with their status, in the
// order in which they are matched.
var pluginSettingGroups = []pluginSettingGroup{
	{
		`ssl. sasl. security. config.providers. authorizer. principal. basic.auth. bearer.auth. strimzi.authorization.
			confluent.authorizer. confluent.security. confluent.metadata. confluent.license`,
		NoEffectOnResults,
		"It configures authentication, authorization or a license, and simulated clients are always authorized",
	},
	{
		`cruise.control.metrics. strimzi.metrics. confluent.metrics. confluent.monitoring. confluent.support. confluent.telemetry.
			confluent.reporters. confluent.http.`,
		NoEffectOnResults,
		"It configures a monitoring or administration plugin",
	},
	{
		`schema.registry. auto.register.schemas use.latest. use.schema. normalize.schemas latest.compatibility. key.subject.
			value.subject. specific. avro. json. protobuf. apicurio. spring.json. spring.deserializer. confluent.schema.registry.`,
		NoEffectOnResults,
		"It configures a serializer, and the scenario gives the serialized record size",
	},
	{
		"rsm.config. rlmm.config.",
		NoEffectOnResults, tieredPluginExplanation,
	},
	{
		"confluent. cruise.control. strimzi.",
		NotModelled,
		"The simulation covers Apache Kafka without vendor extensions. Features such as self-balancing, replica " +
			"placement and tiering change load, disk usage and recovery",
	},
	{
		"listener.name.",
		NotModelled,
		"Each simulated broker has one listener, so settings for a single listener are ignored. They change " +
			"which connections it accepts and how fast it serves them",
	},
}

// findPluginSettingGroup returns the first group of plugin settings with a prefix that matches
// name, or nil.
func findPluginSettingGroup(name string) *pluginSettingGroup {
	for i := range pluginSettingGroups {
		for prefix := range strings.FieldsSeq(pluginSettingGroups[i].namePrefixes) {
			if strings.HasPrefix(name, prefix) {
				return &pluginSettingGroups[i]
			}
		}
	}
	return nil
}

// IsPluginSetting reports whether a name belongs to a listener or to a plugin.
func IsPluginSetting(name string) bool { return findPluginSettingGroup(name) != nil }

// classifyNonKafkaSetting classifies a name that Kafka 4.3 does not define for the scope.
func (s SettingScope) classifyNonKafkaSetting(name, value string) (c SettingClassification, known bool) {
	if c, known := classifyListenerOverride(name, value); known {
		return c, true
	}
	if family := findPluginSettingGroup(name); family != nil {
		return SettingClassification{Status: family.status, Reason: family.reason}, true
	}
	switch {
	case IsRemovedInKafka4(name):
		return harmlessBecause(
			"Kafka 4.0 removed this setting, and it does not change the results for older releases"), true
	case s == ProducerScope && ConsumerScope.DefinesSetting(name):
		return harmlessBecause("Only consumers read this setting"), true
	case s == ConsumerScope && ProducerScope.DefinesSetting(name):
		return harmlessBecause("Only producers read this setting"), true
	case !s.isClient() || !IsLibrdkafkaSetting(name):
		return c, false
	}
	if c, listed := classifyUnmodelled(unmodelledLibrdkafkaSettings, s, name, value); listed {
		return c, true
	}
	return harmlessBecause("It configures logging, callbacks, addresses or version negotiation in librdkafka"), true
}

// classifyListenerOverride classifies a per-listener setting of the form
// listener.name.LISTENER.SETTING. TLS, SASL and OAuth settings do not affect the results. For any
// other setting, it classifies the broker-wide SETTING instead. The result known is true only if
// that setting has no effect, is invalid or has the value that the models assume.
func classifyListenerOverride(name, value string) (c SettingClassification, known bool) {
	rest, ok := strings.CutPrefix(name, "listener.name.")
	if !ok {
		return c, false
	}
	_, setting, _ := strings.Cut(rest, ".")
	for _, word := range []string{".ssl.", ".sasl.", ".oauth"} {
		if strings.Contains("."+setting, word) {
			return harmlessBecause(findPluginSettingGroup("ssl.").reason), true
		}
	}
	c, known = BrokerScope.classifyDefinedSetting(setting, value)
	return c, known && (c.Status == NoEffectOnResults || c.Status == InvalidValue ||
		(c.Status == ValueAssumedByModels && BrokerScope.rejectionMessage(setting) == ""))
}

// unmodelledLibrdkafkaSettings lists the librdkafka settings that can change the results and have no
// equivalent in Kafka's Java clients. The defaults come from librdkafka's CONFIGURATION.md.
var unmodelledLibrdkafkaSettings = []UnusedSettingGroup{
	{
		Explanation: "Only librdkafka has this name for a socket buffer. Set client: librdkafka, " +
			"or write send.buffer.bytes or receive.buffer.bytes",
		clientSettings: "socket.receive.buffer.bytes=0 socket.send.buffer.bytes=0",
	},
	{
		Explanation: "The simulated client is not librdkafka. These settings change its throughput, " +
			"or how soon it notices " +
			"a fault and recovers",
		clientSettings: `compression.level=-1 receive.message.max.bytes=100000000+ socket.max.fails=1 socket.nagle.disable=true
				topic.blacklist topic.metadata.propagation.max.ms=30000`,
	},
}

// IsLibrdkafkaSetting reports whether name is a setting that exists only in librdkafka. It returns
// false for librdkafka's aliases of Kafka settings.
func IsLibrdkafkaSetting(name string) bool {
	group, _ := findUnusedSetting(unmodelledLibrdkafkaSettings, ProducerScope, name)
	return group != nil || containsName(librdkafkaPlumbingSettings, name)
}

// librdkafkaPlumbingSettings lists settings that only librdkafka has and that do not affect the results.
const librdkafkaPlumbingSettings = `
		api.version.fallback.ms api.version.request api.version.request.timeout.ms broker.address.family broker.address.ttl
		broker.version.fallback builtin.features client.software.name client.software.version debug
		delivery.report.only.error enable.partition.eof enable.random.seed enable.ssl.certificate.verification enabled_events error_cb
		interceptors internal.termination.signal log.connection.close log.queue log.thread.name log_cb log_level
		message.copy.max.bytes metadata.broker.list oauthbearer_token_refresh_cb opaque plugin.library.paths
		reconnect.backoff.jitter.ms socket.blocking.max.ms socket.keepalive.enable statistics.interval.ms stats_cb
		topic.metadata.refresh.fast.cnt topic.metadata.refresh.sparse`

// IsKnownSetting reports whether Kafka defines a setting in this scope, or whether it is a known
// plugin, librdkafka or removed setting. The zero SettingScope means any client.
func (s SettingScope) IsKnownSetting(name string) bool {
	if s == BrokerScope || s == TopicScope {
		return s.DefinesSetting(name) || IsPluginSetting(name) || IsRemovedInKafka4(name)
	}
	return ProducerScope.DefinesSetting(name) || ConsumerScope.DefinesSetting(name) || IsPluginSetting(name) ||
		IsLibrdkafkaSetting(name) ||
		s.hadSettingInKafka3(name)
}
