package describe

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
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
	included := w.cluster.userTopicNames()
	return slices.DeleteFunc(slices.Clone(g.Topics), func(name string) bool { return !slices.Contains(included, name) })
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
	)
	lines = append(lines, clientYAMLLines(g)...)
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

// clientYAMLLines returns the YAML lines that set a consumer group's client and its version.
func clientYAMLLines(g *Group) []string {
	if g.IsShareGroup {
		return []string{"    client: java  # the only modelled share consumer"}
	}
	libraries, oldest := librariesOf(g)
	if len(libraries) == 0 || !canBeGroupOf(kafkaconfig.ClientLibraryNamed(libraries[0]), oldest, g) {
		return []string{"    client: java  # guess: Kafka does not show the library"}
	}
	lines := []string{"    client: " + libraries[0] + "  # inferred from the client ID"}
	if len(libraries) > 1 {
		lines[0] += "; other members use " + formatList(libraries[1:])
	}
	if oldest != (kafkaconfig.LibraryVersion{}) {
		lines = append(lines, fmt.Sprintf("    client_version: %q", oldest))
	}
	return lines
}

// canBeGroupOf reports whether a library has the features that a group uses. An application may set any
// client ID, so the ID alone can mislead.
func canBeGroupOf(library kafkaconfig.ClientLibrary, version kafkaconfig.LibraryVersion, g *Group) bool {
	protocol := kafkaconfig.Eager
	if g.UsesConsumerProtocol {
		protocol = kafkaconfig.ConsumerProtocol
	} else if strings.Contains(g.Assignor, "cooperative") {
		protocol = kafkaconfig.Cooperative
	}
	isStatic := slices.ContainsFunc(g.Members, func(m Member) bool { return m.IsStatic })
	return slices.Contains(library.Protocols(version), protocol) &&
		(!isStatic || library.Catalog(kafkaconfig.ConsumerScope, version).IsModelled("group.instance.id"))
}

// librariesOf returns the client libraries that a group's members use, and the oldest version of the first
// one. It recognizes a library by its default client.id, to which the Python clients append their version.
func librariesOf(g *Group) (names []string, oldest kafkaconfig.LibraryVersion) {
	for _, known := range []struct {
		library kafkaconfig.ClientLibrary
		pattern string
	}{
		{kafkaconfig.Librdkafka, `^rdkafka`},
		{kafkaconfig.Sarama, `^sarama`},
		{kafkaconfig.KafkaGo, `\(github\.com/segmentio/kafka-go\)$`},
		{kafkaconfig.KafkaJS, `^kafkajs`},
		{kafkaconfig.KafkaPython, `^kafka-python(?:-(\d+\.\d+\.\d+))?`},
		{kafkaconfig.AIOKafka, `^aiokafka(?:-(\d+\.\d+\.\d+))?`},
		{kafkaconfig.FranzGo, `^kgo$`},
	} {
		pattern := regexp.MustCompile(known.pattern)
		isUsed := false
		for _, m := range g.Members {
			parts := pattern.FindStringSubmatch(m.ClientID)
			isUsed = isUsed || parts != nil
			if len(parts) < 2 || len(names) > 0 {
				continue
			}
			if v, err := kafkaconfig.ParseLibraryVersion(parts[1]); err == nil &&
				(oldest == kafkaconfig.LibraryVersion{} || v.IsBefore(oldest)) {
				oldest = v
			}
		}
		if isUsed {
			names = append(names, known.library.Name())
		}
	}
	return names, oldest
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
	total := int64(0)
	largest := g.PartitionLags[0]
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
