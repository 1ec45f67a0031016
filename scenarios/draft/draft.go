// Package draft writes a scenario to begin with for a cluster whose settings or manifests somebody has.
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

// A settingsFile is what a cluster's own file says of it, for a scenario that points at the file.
type settingsFile struct {
	path        string   // from where the scenario will stand
	manifest    bool     // of Strimzi; else server.properties
	brokers     int      // 0: the file says it
	racks       int      // the same
	controllers int      // 0: brokers are controllers too
	without     []string // settings that are not modelled, with what goes on without them
	copies      int      // of the topic that is there where the file has none
	hasTopics   bool     // a manifest has them too
	topics      []string // their names, when they are known
	// topicsWithout is the same as without, of the topics.
	topicsWithout []string
}

// Of is a scenario of the cluster that a file describes, and what keeps it from running: path is how it names the
// file, target where it will stand, and read reads what it names.
func Of(path, target string, source []byte, read parse.ReadFile) ([]byte, []scenario.Problem) {
	f := settingsFile{path: path, manifest: IsManifest(source), copies: 3}
	if f.manifest {
		f.hasTopics = regexp.MustCompile(`\bkind["']?\s*:\s*["']?KafkaTopic\b`).Match(yamltree.Plain(source))
	} else {
		f.nodes(string(yamltree.Plain(source)))
	}
	for {
		text := f.scenario()
		spec, problems := parse.Scenario(target, text, parse.Options{ReadFile: read})
		switch {
		case len(problems) > 0 && !f.learn(problems, text):
			return text, problems
		case len(problems) > 0:
		case f.hasTopics && f.topics == nil: // now that they are known, there can be clients
			for i := range spec.Topics {
				f.topics = append(f.topics, spec.Topics[i].Name)
			}
		case f.racks == 0 && slices.ContainsFunc(spec.Warnings, func(p scenario.Problem) bool { return strings.Contains(p.Message, "write racks: 3") }):
			f.racks = min(3, len(spec.Clusters[0].Brokers))
		default:
			return text, nil
		}
	}
}

// learn takes from problems what a scenario has to say beside the file; false if that is nothing new.
func (f *settingsFile) learn(problems []scenario.Problem, text []byte) (learned bool) {
	topics := bytes.Count(text[:max(0, bytes.Index(text, []byte("\ntopics:")))], []byte("\n")) + 2 // their line
	for _, p := range problems {
		without := &f.without
		if f.hasTopics && p.Line >= topics {
			without = &f.topicsWithout
		}
		other := regexp.MustCompile(`; write (\S+: \S+) to go on without`).FindStringSubmatch(p.Message)
		switch {
		case other != nil && !slices.Contains(*without, other[1]):
			*without = append(*without, other[1])
		case f.brokers == 0 && strings.Contains(p.Message, "write brokers: 3"):
			f.brokers = 3 // its node pools are in another file
		case f.copies > 1 && !f.hasTopics && strings.HasPrefix(p.Message, "replication_factor: "):
			f.copies-- // there are fewer brokers
		case f.hasTopics && strings.HasPrefix(p.Message, "topics has no entry"):
			f.hasTopics = false // but Kafka's own
		default:
			continue
		}
		learned = true
	}
	return learned
}

// manifestTopics are the topics of a manifest, as a line of a scenario.
func (f *settingsFile) manifestTopics() string {
	config := ""
	if len(f.topicsWithout) > 0 {
		config = ", config: {" + strings.Join(f.topicsWithout, ", ") + "}"
	}
	return fmt.Sprintf("topics: [{from: %s%s}]", strconv.Quote(f.path), config)
}

// IsManifest reports whether a text is one or more manifests of Kubernetes.
func IsManifest(source []byte) bool {
	return regexp.MustCompile(`(?m)^[\s{-]*["']?apiVersion["']?\s*:`).Match(yamltree.Plain(source))
}

// nodes takes from a broker's settings how many nodes there are, as far as they say it: by the voters
// of the controllers' quorum, and by how many copies a topic has.
func (f *settingsFile) nodes(settings string) {
	setting := func(name string) string {
		variable := `(export[ \t]+)?KAFKA_(CFG_)?` + strings.ToUpper(strings.ReplaceAll(name, ".", "_")) // of a container
		found := regexp.MustCompile(`(?m)^[ \t]*(`+regexp.QuoteMeta(name)+`|`+variable+`)[ \t]*[=: \t][ \t]*(.*?)[ \t\r]*$`).FindAllStringSubmatch(settings, -1)
		if len(found) == 0 {
			return ""
		}
		return strings.Trim(found[len(found)-1][4], `"'`)
	}
	listed := func(name string) int {
		return len(strings.FieldsFunc(setting(name), func(c rune) bool { return c == ',' }))
	}
	const usual = 3
	copies, _ := strconv.Atoi(setting("default.replication.factor")) // 0 where it is not there
	servers := listed("controller.quorum.bootstrap.servers")
	f.brokers, f.controllers = max(usual, copies), max(usual, servers) // one server may stand for all of them
	if voters := max(listed("controller.quorum.voters"), listed("zookeeper.connect")); voters > 0 {
		f.controllers, servers = voters, voters
	}
	if roles := setting("process.roles"); strings.Contains(roles, "broker") && strings.Contains(roles, "controller") {
		f.controllers = 0
		if servers > 0 { // else they are in another file
			f.brokers = max(servers, copies)
		}
	}
	f.racks, f.copies = min(usual, f.brokers), min(usual, f.brokers)
}

// scenario writes it: what the file cannot say is marked.
func (f *settingsFile) scenario() []byte {
	var out bytes.Buffer
	line := func(format string, args ...any) { fmt.Fprintf(&out, format+"\n", args...) }
	line("# What this cluster loses when a leader dies, and for how long it stalls.")
	line("# %s says how it is set up; adapt the lines with # <.", f.path)
	line("# `kafkasim init` has more that can be said.")
	line("scenario: my-cluster")
	line("duration: 60 s")
	line("warmup: 10 s")
	line("cluster:")
	if f.manifest {
		line("  from: %s", strconv.Quote(f.path))
	}
	if f.brokers > 0 {
		line("  brokers: %d        # < how many there are", f.brokers)
	}
	if !f.manifest {
		line("  controllers: %d    # 0: brokers are controllers too", f.controllers)
	}
	if f.racks > 0 {
		line("  racks: %d          # < zones that they are spread over", f.racks)
	}
	if settings := f.without; !f.manifest {
		line("  config: {%s}", strings.Join(append([]string{"file: " + strconv.Quote(f.path)}, settings...), ", "))
	} else if len(settings) > 0 {
		line("  config: {%s}", strings.Join(settings, ", "))
	}
	topic := "events"
	if f.hasTopics {
		line("%s", f.manifestTopics())
		if len(f.topics) == 0 {
			return out.Bytes()
		}
		topic = f.topics[0]
	} else {
		line("topics: [{name: events, partitions: 12, replication_factor: %d}]    # <", f.copies)
	}
	line("producers:")
	line("  - {name: app, topic: %s, rate: 1000/s, record_size: 1 KiB, client: java}    # <", topic)
	line("consumers:")
	line("  - {group: readers, topics: [%s], members: 3, processing: {time: 0.5 ms}, client: java}    # <", topic)
	line("faults: [{at: 20 s, kind: broker_crash, target: leader of %s-0, duration: 20 s}]", topic)
	line("objectives: [records.lost.acked == 0, max(produce.stall) < 30 s]")
	return out.Bytes()
}
