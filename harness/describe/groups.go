package describe

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/writer"
	"github.com/kafkasim/kafkasim/sim/format"
)

func (w *scenarioWriter) writeConsumers() {
	var lines []string
	hasGroups := false
	for i := range w.cluster.Groups {
		g := &w.cluster.Groups[i]
		topics := w.userTopicsOfGroup(g)
		if len(g.Members) == 0 || len(topics) == 0 {
			lines = append(lines, w.omittedGroupComment(g, topics))
			continue
		}
		hasGroups = true
		lines = append(lines, w.consumerGroupYAMLLines(g, topics)...)
	}
	if hasGroups {
		w.Lines("", "consumers:")
	} else {
		w.Lines("", "consumers: []")
	}
	w.Lines(lines...)
}

// userTopicsOfGroup returns the topics that a consumer group reads and that the generated scenario
// includes.
func (w *scenarioWriter) userTopicsOfGroup(g *Group) []string {
	userTopics := w.userTopics()
	var names []string
	for _, name := range g.Topics {
		if slices.ContainsFunc(userTopics, func(t *Topic) bool { return t.Name == name }) {
			names = append(names, name)
		}
	}
	return names
}

// omittedGroupComment returns a YAML comment that explains why a group is left out of the scenario.
func (w *scenarioWriter) omittedGroupComment(g *Group, topics []string) string {
	why := "has no members"
	if len(g.Members) > 0 {
		why = "reads none of these topics"
	}
	text := fmt.Sprintf("  # Group %q %s", sanitizeLine(g.Name), why)
	if len(topics) > 0 {
		text += ", and has read " + strings.Join(topics, ", ")
	}
	if lag := describeLag(g); lag != "" {
		text += "; " + lag
	}
	return text + "."
}

// consumerGroupYAMLLines returns the YAML lines for one consumer group.
func (w *scenarioWriter) consumerGroupYAMLLines(g *Group, topics []string) []string {
	name := w.sanitizeName("group", g.Name)
	var lines []string
	if strings.Trim(name, `"`) != g.Name {
		lines = append(lines, fmt.Sprintf("  # The group's original name is %q.", sanitizeLine(g.Name)))
	}
	processing := w.processingTimeYAMLLine(g, topics)
	protocol, remark := rebalanceProtocolOf(g)
	lines = append(
		lines,
		"  - group: "+name,
		"    topics: "+writer.FlowList(topics, writer.Name),
		fmt.Sprintf("    members: %d", len(g.Members)),
		"    protocol: "+protocol+remark,
		"    "+processing,
		"    "+clientYAMLLine(g),
	)
	if !slices.ContainsFunc(g.Members, func(m Member) bool { return !m.IsStatic }) {
		lines = append(lines, "    config: {group.instance.id: given}  # static membership")
	}
	if g.State != "" && g.State != "Stable" {
		lines = append(lines, "    # The group was not stable. Its state was "+sanitizeLine(g.State)+".")
	}
	if lag := describeLag(g); lag != "" {
		lines = append(lines, "    # "+format.Capitalize(lag)+".")
	}
	return lines
}

// clientYAMLLine returns the YAML line that sets a consumer group's client.
func clientYAMLLine(g *Group) string {
	if g.IsShareGroup {
		return "client: java  # the only modelled share consumer"
	}
	if slices.ContainsFunc(g.Members, func(m Member) bool { return strings.HasPrefix(m.ClientID, "rdkafka") }) {
		return "client: librdkafka  # inferred from the client ID"
	}
	if libraries := unmodelledLibrariesOf(g); len(libraries) > 0 {
		return "client: java  # the nearest modelled client; the group's client IDs indicate " + formatList(libraries)
	}
	if slices.ContainsFunc(g.Members, func(m Member) bool { return m.ClientID == "kgo" }) {
		return "client: franz-go  # inferred from the client ID"
	}
	return "client: java  # a guess: java, librdkafka or franz-go"
}

// unmodelledLibrariesOf returns the client libraries that a group's members use and that kafkasim
// does not model. It recognizes a library by the start of its default client.id, because some
// libraries append their version. It cannot recognize a member with an unrelated client.id.
func unmodelledLibrariesOf(g *Group) (names []string) {
	for _, library := range []struct{ prefix, name string }{
		{"sarama", "Sarama"},
		{"kafkajs", "KafkaJS"},
		{"kafka-python", "kafka-python"},
		{"aiokafka", "aiokafka"},
	} {
		if slices.ContainsFunc(g.Members, func(m Member) bool { return strings.HasPrefix(m.ClientID, library.prefix) }) {
			names = append(names, library.name)
		}
	}
	return names
}

// rebalanceProtocolOf returns the value of the scenario's protocol key for a consumer group, and an
// optional trailing YAML comment.
func rebalanceProtocolOf(g *Group) (protocol, remark string) {
	switch {
	case g.IsShareGroup:
		return "share", "  # with the cluster's defaults; the group's own share.* settings are not read"
	case g.UsesConsumerProtocol:
		return "consumer", "  # KIP-848"
	case strings.Contains(g.Assignor, "cooperative"):
		return "cooperative", ""
	case g.Assignor == "" || g.Assignor == "range":
		return "eager", ""
	default:
		return "eager", fmt.Sprintf("  # its assignor is %q", sanitizeLine(g.Assignor))
	}
}

// describeLag describes a group's lag in words. It returns "" if the group has no committed
// offsets.
func describeLag(g *Group) string {
	if len(g.PartitionLags) == 0 {
		return ""
	}
	total, largest := int64(0), g.PartitionLags[0]
	for _, l := range g.PartitionLags {
		total += l.LagRecords
		if l.LagRecords > largest.LagRecords {
			largest = l
		}
	}
	text := fmt.Sprintf("its lag is %d records", total)
	if total > 0 && len(g.PartitionLags) > 1 {
		text += fmt.Sprintf(", %d of them in %s-%d", largest.LagRecords, largest.Topic, largest.Partition)
	}
	return text
}
