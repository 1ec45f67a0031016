package importer

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// translateLibrdkafka rewrites the names and values of librdkafka, and of the .NET client that is
// built on it, to those of the Java client. A name keeps its prefix, as in Kafka.Producer. Java
// frameworks do not accept these names, so their properties are returned unchanged. It applies
// only when such a file is simulated with another client.
func (f *clientFramework) translateLibrdkafka(
	scope kafkaconfig.SettingScope,
	all []property,
	known settingNameIndex,
) []property {
	javaNames := kafkaconfig.LibrdkafkaNames(scope)
	if f.name != "" || len(javaNames) == 0 {
		return all
	}
	aliases := settingNameIndex{}
	for _, pair := range javaNames {
		aliases[stripSeparators(pair[0])] = pair[0]
	}
	all = slices.Clone(all)
	var timeouts []property
	for i := range all {
		p := &all[i]
		name := normalizePropertyName(p.name)
		knownPrefix, setting := known.cutSettingSuffix(name)
		prefix, alias := aliases.cutSettingSuffix(name)
		if alias != "" && !isBrokerEnvVar(*p) && (setting == "" || len(prefix) <= len(knownPrefix)) {
			setting = javaNames[slices.IndexFunc(javaNames, func(pair [2]string) bool { return pair[0] == alias })][1]
			p.name = strings.TrimSuffix(prefix, "topic.") + setting
			if kibibytes, err := strconv.ParseInt(p.value, 10, 32); err == nil && strings.HasSuffix(alias, ".kbytes") {
				p.value = strconv.FormatInt(kibibytes<<10, 10)
			}
			if setting == "delivery.timeout.ms" {
				timeouts = append(timeouts, *p)
			}
		}
		p.value = translateLibrdkafkaValue(setting, p.value)
	}
	for _, p := range timeouts {
		all = append(all, fitRequestTimeout(p, all)...)
	}
	return all
}

// fitRequestTimeout returns the request.timeout.ms that a short delivery timeout needs, if any. Unlike
// librdkafka, the Java client requires that a request and linger.ms fit within the delivery timeout.
func fitRequestTimeout(delivery property, all []property) []property {
	prefix := strings.TrimSuffix(delivery.name, "delivery.timeout.ms")
	number := func(setting string, fallback int) int {
		for _, p := range all {
			if n, err := strconv.Atoi(p.value); err == nil &&
				stripSeparators(p.name) == stripSeparators(prefix+setting) {
				return n
			}
		}
		return fallback
	}
	defaults := kafkaconfig.DefaultJavaProducerConfig()
	available := number("delivery.timeout.ms", 0) - number("linger.ms", int(defaults.Linger.Milliseconds()))
	if available <= 0 || available >= int(defaults.RequestTimeout.Milliseconds()) ||
		number("request.timeout.ms", 0) > 0 {
		return nil
	}
	delivery.name = prefix + "request.timeout.ms"
	delivery.value = strconv.Itoa(available)
	return []property{delivery}
}

// translateLibrdkafkaValue converts the enum names of Confluent.Kafka (Config_gen.cs) and
// librdkafka's synonyms (CONFIGURATION.md) to the Java client's values.
func translateLibrdkafkaValue(setting, value string) string {
	lower := strings.ToLower(value)
	translated := map[string]string{
		"acks=none":                                       "0",
		"acks=leader":                                     "1",
		"acks=all":                                        "all",
		"acks=waitforall":                                 "all",
		"acks=waitforlocal":                               "1",
		"acks=noresponse":                                 "0",
		"auto.offset.reset=smallest":                      "earliest",
		"auto.offset.reset=beginning":                     "earliest",
		"auto.offset.reset=largest":                       "latest",
		"auto.offset.reset=error":                         "none",
		"isolation.level=readcommitted":                   "read_committed",
		"isolation.level=readuncommitted":                 "read_uncommitted",
		"partition.assignment.strategy=cooperativesticky": "cooperative-sticky",
	}[setting+"="+lower]
	switch {
	case translated != "":
		return translated
	case slices.Contains([]string{"auto.offset.reset", "compression.type", "enable.idempotence", "enable.auto.commit"},
		setting) && !strings.Contains(value, "$"):
		return lower
	}
	return value
}
