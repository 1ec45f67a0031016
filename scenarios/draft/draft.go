// Package draft generates a starter scenario from the server.properties file or the manifests of an
// existing cluster.
package draft

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// A clusterConfigFile holds what was inferred from a cluster's configuration file, in order to generate a
// scenario that refers to the file.
type clusterConfigFile struct {
	path                  string   // path of the configuration file, relative to the generated scenario
	isManifest            bool     // whether the file is a Strimzi manifest rather than a server.properties file
	brokerCount           int      // broker count to write into the scenario; 0 if the configuration file already specifies it
	rackCount             int      // rack count to write into the scenario; 0 if none is needed
	controllerCount       int      // number of dedicated controllers; 0 if the brokers are also controllers
	brokerConfigOverrides []string // "key: value" overrides for broker settings whose values the simulator does not support
	replicationFactor     int      // replication factor of the placeholder topic, which is generated if the file defines no topics
	hasTopics             bool     // whether the manifest defines KafkaTopic resources
	topicNames            []string // names of the manifest's topics, once parsed
	// topicConfigOverrides holds "key: value" overrides for topic settings whose values the
	// simulator does not support.
	topicConfigOverrides []string
}

// Generate returns a scenario for the cluster that source describes, and any problems that prevent
// it from running. path is the name by which the scenario refers to the file, target is the
// scenario's own path, and read loads the files that the scenario references.
func Generate(path, target string, source []byte, read parse.ReadFile) ([]byte, []scenario.Problem) {
	f := clusterConfigFile{path: path, isManifest: IsManifest(source), replicationFactor: 3}
	if f.isManifest {
		f.hasTopics = regexp.MustCompile(`\bkind["']?\s*:\s*["']?KafkaTopic\b`).Match(yamltree.NormalizeText(source))
	} else {
		f.inferNodeCounts(string(yamltree.NormalizeText(source)))
	}
	for {
		text := f.renderScenario()
		spec, problems := parse.Scenario(target, text, parse.Options{ReadFile: read})
		switch {
		case len(problems) > 0 && !f.applySuggestedFixes(problems, text):
			return text, problems
		case len(problems) > 0:
		case f.hasTopics && f.topicNames == nil: // Collect the topic names, so that the next draft can add a producer and a consumer.
			for i := range spec.Topics {
				f.topicNames = append(f.topicNames, spec.Topics[i].Name)
			}
		case f.rackCount == 0 && slices.ContainsFunc(spec.Warnings, func(p scenario.Problem) bool { return strings.Contains(p.Message, "`racks: 3`") }):
			f.rackCount = min(3, len(spec.Clusters[0].Brokers))
		default:
			return text, nil
		}
	}
}

// applySuggestedFixes adjusts the draft to resolve the problems found in its text. It reports
// whether it changed anything.
func (f *clusterConfigFile) applySuggestedFixes(problems []scenario.Problem, text []byte) (changed bool) {
	topicsLine := bytes.Count(text[:max(0, bytes.Index(text, []byte("\ntopics:")))], []byte("\n")) + 2 // line number of the topics key
	for _, p := range problems {
		overrides := &f.brokerConfigOverrides
		if f.hasTopics && p.Line >= topicsLine {
			overrides = &f.topicConfigOverrides
		}
		suggestion := regexp.MustCompile(`; write (\S+: \S+) to simulate without it`).FindStringSubmatch(p.Message)
		switch {
		case suggestion != nil && !slices.Contains(*overrides, suggestion[1]):
			*overrides = append(*overrides, suggestion[1])
		case f.brokerCount == 0 && strings.Contains(p.Message, "`brokers: 3`"):
			f.brokerCount = 3 // Assume three brokers, because the manifest's node pools are defined in another file.
		case f.replicationFactor > 1 && !f.hasTopics && strings.HasPrefix(p.Message, "replication_factor: "):
			f.replicationFactor-- // Lower the replication factor, because the cluster has too few brokers for it.
		case f.hasTopics && strings.HasPrefix(p.Message, "topics is empty"):
			f.hasTopics = false // Use a placeholder topic instead, because the manifest defines only Kafka's internal topics.
		default:
			continue
		}
		changed = true
	}
	return changed
}

// formatTopicsImportLine returns the scenario line that imports the topics of the manifest.
func (f *clusterConfigFile) formatTopicsImportLine() string {
	config := ""
	if len(f.topicConfigOverrides) > 0 {
		config = ", config: {" + strings.Join(f.topicConfigOverrides, ", ") + "}"
	}
	return fmt.Sprintf("topics: [{from: %s%s}]", strconv.Quote(f.path), config)
}

// IsManifest reports whether source contains one or more Kubernetes manifests.
func IsManifest(source []byte) bool {
	return regexp.MustCompile(`(?m)^[\s{-]*["']?apiVersion["']?\s*:`).Match(yamltree.NormalizeText(source))
}

// inferNodeCounts estimates the number of brokers, controllers and racks from a broker's settings,
// using the controller quorum voters and the default replication factor.
func (f *clusterConfigFile) inferNodeCounts(settings string) {
	setting := func(name string) string {
		envPattern := `(export[ \t]+)?KAFKA_(CFG_)?` + strings.ToUpper(strings.ReplaceAll(name, ".", "_")) // Also match the setting's name as a container environment variable, such as KAFKA_PROCESS_ROLES.
		found := regexp.MustCompile(`(?m)^[ \t]*(`+regexp.QuoteMeta(name)+`|`+envPattern+`)[ \t]*[=: \t][ \t]*(.*?)[ \t\r]*$`).FindAllStringSubmatch(settings, -1)
		if len(found) == 0 {
			return ""
		}
		return strings.Trim(found[len(found)-1][4], `"'`)
	}
	listLength := func(name string) int {
		return len(strings.FieldsFunc(setting(name), func(c rune) bool { return c == ',' }))
	}
	const defaultCount = 3
	replicationFactor, _ := strconv.Atoi(setting("default.replication.factor")) // Ignore the error, so that a missing setting yields 0.
	servers := listLength("controller.quorum.bootstrap.servers")
	f.brokerCount, f.controllerCount = max(defaultCount, replicationFactor), max(defaultCount, servers) // Assume at least three brokers and three controllers; a single bootstrap address may stand for several controllers.
	if voters := max(listLength("controller.quorum.voters"), listLength("zookeeper.connect")); voters > 0 {
		f.controllerCount, servers = voters, voters
	}
	if roles := setting("process.roles"); strings.Contains(roles, "broker") && strings.Contains(roles, "controller") {
		f.controllerCount = 0
		if servers > 0 { // In combined mode, use one broker per listed controller. Without such a list, keep the default broker count.
			f.brokerCount = max(servers, replicationFactor)
		}
	}
	f.rackCount, f.replicationFactor = min(defaultCount, f.brokerCount), min(defaultCount, f.brokerCount)
}

// renderScenario returns the scenario as YAML. Lines with values that the file cannot provide are
// marked for the user to adapt.
func (f *clusterConfigFile) renderScenario() []byte {
	var out bytes.Buffer
	line := func(format string, args ...any) { fmt.Fprintf(&out, format+"\n", args...) }
	line("# Shows what this cluster loses when a leader crashes, and how long writes stall.")
	line("# The cluster's configuration comes from %s. Adapt the lines marked with # <.", f.path)
	line("# Run `kafkasim init` to see more options.")
	line("scenario: my-cluster")
	line("duration: 60 s")
	line("warmup: 10 s")
	line("cluster:")
	if f.isManifest {
		line("  from: %s", strconv.Quote(f.path))
	}
	if f.brokerCount > 0 {
		line("  brokers: %d        # < number of brokers", f.brokerCount)
	}
	if !f.isManifest {
		line("  controllers: %d    # 0 means that brokers are also controllers", f.controllerCount)
	}
	if f.rackCount > 0 {
		line("  racks: %d          # < number of availability zones", f.rackCount)
	}
	line("  logs: full        # logs start at their retention size; use empty for a new cluster")
	if settings := f.brokerConfigOverrides; !f.isManifest {
		line("  config: {%s}", strings.Join(append([]string{"file: " + strconv.Quote(f.path)}, settings...), ", "))
	} else if len(settings) > 0 {
		line("  config: {%s}", strings.Join(settings, ", "))
	}
	topic := "events"
	if f.hasTopics {
		line("%s", f.formatTopicsImportLine())
		if len(f.topicNames) == 0 {
			return out.Bytes()
		}
		topic = f.topicNames[0]
	} else {
		line("topics: [{name: events, partitions: 12, replication_factor: %d}]    # <", f.replicationFactor)
	}
	line("producers:")
	line("  - {name: app, topic: %s, rate: 1000/s, record_size: 1 KiB, client: java}    # <", topic)
	line("consumers:")
	line("  - {group: readers, topics: [%s], members: 3, processing: {time: 0.5 ms}, client: java}    # <", topic)
	line("faults: [{at: 20 s, kind: broker_crash, target: leader of %s-0, duration: 20 s}]", topic)
	line("objectives: [records.lost.acked == 0, max(produce.stall) < 30 s]")
	return out.Bytes()
}
