package describe

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// writeBrokerConfig writes the broker config section of the scenario. For each setting it writes
// the value that most brokers have, and lists brokers with another value in a YAML comment.
func (w *scenarioWriter) writeBrokerConfig() {
	var lines []string
	omitted := 0
	for _, name := range w.brokerSettingNames() {
		if isDeploymentSetting(name) {
			omitted++
			continue
		}
		lines = append(lines, w.brokerSettingYAMLLines(name)...)
	}
	lines = append(lines, w.offsetsTopicConfigLines()...)
	if session := w.cluster.zooKeeperSession(); session != "" {
		lines = append(lines, kafkaconfig.ZooKeeperSessionSetting+": "+session+
			"  # ZooKeeper is simulated as KRaft controllers with this session timeout")
	}
	if slices.ContainsFunc(lines, func(l string) bool { return !strings.HasPrefix(l, "#") }) {
		w.Lines("  config:")
	} else {
		remark := ""
		if slices.ContainsFunc(w.cluster.Brokers, func(b Broker) bool { return b.SettingsUnknown }) {
			remark = "  # guess: Kafka's defaults"
		}
		w.Linef("  config: {}%s", remark)
	}
	w.WithPrefix("    ", func() { w.Lines(lines...) })
	if omitted > 0 {
		w.Linef("  # Omitted: %d settings for addresses, directories, roles and security.", omitted)
	}
}

// brokerSettingNames returns the sorted names of the settings that any broker has a value for.
func (w *scenarioWriter) brokerSettingNames() []string {
	var names []string
	for i := range w.cluster.Brokers {
		for _, s := range w.cluster.Brokers[i].Settings {
			names = append(names, s.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// brokerSettingYAMLLines returns the YAML lines for one broker setting, or nil if its value is
// sensitive.
func (w *scenarioWriter) brokerSettingYAMLLines(name string) []string {
	values := make([]string, len(w.cluster.Brokers)) // the setting's value on each broker; "" means Kafka's default
	counts := map[string]int{}
	for i := range w.cluster.Brokers {
		b := &w.cluster.Brokers[i]
		if k := slices.IndexFunc(b.Settings, func(s Setting) bool { return s.Name == name }); k >= 0 {
			if b.Settings[k].Sensitive {
				return nil
			}
			values[i] = sanitizeLine(b.Settings[k].Value)
		}
		counts[values[i]]++
	}
	mostCommon := slices.MaxFunc(values, func(a, b string) int { return counts[a] - counts[b] })
	line := "# " + name + " is Kafka's default"
	if mostCommon != "" {
		line = settingYAMLLine(name, mostCommon, kafkaconfig.ValidateBrokerSetting(name, mostCommon))
	}
	var others []string
	for i, v := range values {
		if v != mostCommon {
			number := w.scenarioBrokerNumber(w.cluster.Brokers[i].ID)
			others = append(others, fmt.Sprintf("broker %d has %s", number, cmp.Or(v, "Kafka's default")))
		}
	}
	if len(others) > 0 {
		line += "  # " + strings.Join(others, ", ")
	}
	return []string{line}
}

// settingYAMLLine returns the YAML line for a setting, or a comment if scenarios do not support the
// setting.
func settingYAMLLine(name, value string, validationErr error) string {
	if validationErr != nil {
		return fmt.Sprintf("# not modelled: %s = %s", name, value)
	}
	return name + ": " + value
}

// offsetsTopicConfigLines returns config lines for the partition count and replication factor of
// __consumer_offsets, if they differ from Kafka's defaults and no broker setting covers them.
func (w *scenarioWriter) offsetsTopicConfigLines() []string {
	i := slices.IndexFunc(w.cluster.Topics, func(t Topic) bool { return t.Name == "__consumer_offsets" })
	if i < 0 || len(w.cluster.Topics[i].Partitions) == 0 {
		return nil
	}
	const remark = "  # read from __consumer_offsets"
	partitions := w.cluster.Topics[i].Partitions
	var lines []string
	names := w.brokerSettingNames()
	if n := len(partitions); n != 50 && !slices.Contains(names, "offsets.topic.num.partitions") {
		lines = append(lines, fmt.Sprintf("offsets.topic.num.partitions: %d%s", n, remark))
	}
	if n := len(partitions[0].Replicas); n != 3 && !slices.Contains(names, "offsets.topic.replication.factor") {
		lines = append(lines, fmt.Sprintf("offsets.topic.replication.factor: %d%s", n, remark))
	}
	return lines
}

// isDeploymentSetting reports whether a broker setting concerns addresses, directories, roles or
// security. Such settings do not affect the simulation, and some are confidential.
func isDeploymentSetting(name string) bool {
	for _, prefix := range []string{
		"listener", "advertised.", "inter.broker.listener", "controller.listener", "controller.quorum.voters",
		"controller.quorum.bootstrap", "early.start.listeners", "node.id", "broker.id", "broker.rack", "process.roles",
		"log.dir",
		"metadata.log.dir", "ssl.", "sasl.", "security.", "password.", "principal.", "authorizer.", "super.users",
		"zookeeper.",
		"delegation.token", "connection.failed.authentication", "confluent.", "metric.reporters", "config.providers",
	} {
		if strings.HasPrefix(name, prefix) {
			return true
		}
	}
	return strings.Contains(name, ".ssl.") || strings.Contains(name, ".sasl.") || strings.Contains(name, "password") ||
		strings.Contains(name, "secret")
}
