package models

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/internal/shrink"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A scenarioDraft is a generated scenario before it is written as YAML. It has one topic, "events",
// with the producer "app" and the consumer group "readers". The string slices hold entries of YAML
// maps, as in "acks: all", or items of YAML lists.
type scenarioDraft struct {
	random rng.Stream

	duration, drain            int // in seconds
	brokers, partitions        int
	replicationFactor, members int
	rate                       int     // records/s
	rateText                   string  // replaces rate in the producer if it is not empty
	recordSize                 int     // in bytes
	utilization                float64 // fraction of the consumers' capacity in use
	threads                    int
	hardware, acks             string

	topLevel, cluster, topicConfig                []string
	producer, producerConfig                      []string
	group, groupConfig, processing                []string
	moreTopics, moreProducers, moreGroups, faults []string
}

// newScenarioDraft returns a healthy scenario of 3 to 12 brokers that the batch model simulates in
// a fraction of a second. The purpose and the seed determine it.
func newScenarioDraft(purpose string, seed int) *scenarioDraft {
	d := &scenarioDraft{
		random: rng.New(uint64(seed), "generated", purpose), duration: 90, drain: 60,
		replicationFactor: 3, threads: 1, hardware: "m7g.xlarge",
	}
	d.brokers = oneOf(d, 3, 3, 4, 6, 9, 12)
	d.partitions = d.brokers * oneOf(d, 1, 2)
	d.members = oneOf(d, 2, 3)
	d.rate = oneOf(d, 60, 120)
	d.recordSize = oneOf(d, 500, 2000, 8000)
	d.utilization = oneOf(d, 0.001, 0.02, 0.2, 0.4)
	d.acks = oneOf(d, "1", "all")
	d.producer = []string{"client: " + oneOf(d, "java", "java", "franz-go"), fmt.Sprint("instances: ", oneOf(d, 1, 3))}
	if oneOf(d, true, false) {
		d.producer = append(d.producer, "keys: {count: 10000}")
	}
	d.group = []string{"client: " + oneOf(d, "java", "java", "franz-go")}
	return d
}

func oneOf[T any](d *scenarioDraft, choices ...T) T { return choices[d.random.IntN(len(choices))] }

func (d *scenarioDraft) addFault(format string, args ...any) {
	d.faults = append(d.faults, "{"+fmt.Sprintf(format, args...)+"}")
}

// useJavaClients switches the producer and the group to the Java client, for settings that franz-go
// lacks.
func (d *scenarioDraft) useJavaClients() { d.producer[0], d.group[0] = "client: java", "client: java" }

// yamlMap formats entries as a one-line YAML map, omitting those whose value is an empty map.
func yamlMap(entries ...[]string) string {
	var all []string
	for _, list := range entries {
		for _, entry := range list {
			if !strings.HasSuffix(entry, ": {}") {
				all = append(all, entry)
			}
		}
	}
	return "{" + strings.Join(all, ", ") + "}"
}

func (d *scenarioDraft) text() string {
	var b strings.Builder
	list := func(key string, items ...string) {
		if len(items) > 0 {
			fmt.Fprintf(&b, "%s:\n  - %s\n", key, strings.Join(items, "\n  - "))
		}
	}
	fmt.Fprintf(&b, "scenario: generated\nduration: %d s\ndrain: %d s\nwarmup: 5 s\n", d.duration, d.drain)
	fmt.Fprintf(&b, "cluster: %s\n", yamlMap([]string{fmt.Sprint("brokers: ", d.brokers), "hardware: " + d.hardware}, d.cluster))
	for _, entry := range d.topLevel {
		fmt.Fprintln(&b, entry)
	}
	list("topics", append([]string{yamlMap([]string{
		"name: events", fmt.Sprint("partitions: ", d.partitions), fmt.Sprint("replication_factor: ", d.replicationFactor),
		"config: " + yamlMap(d.topicConfig),
	})}, d.moreTopics...)...)
	rate := d.rateText
	if rate == "" {
		rate = fmt.Sprintf("%d/s", d.rate)
	}
	list("producers", append([]string{yamlMap([]string{
		"name: app", "topic: events", "rate: " + rate, fmt.Sprintf("record_size: %d B", d.recordSize),
		"config: " + yamlMap([]string{"acks: " + d.acks}, d.producerConfig),
	}, d.producer)}, d.moreProducers...)...)
	var groups []string
	if d.members > 0 {
		millis := 1000 * d.utilization * float64(d.members*d.threads) / float64(d.rate)
		groups = []string{yamlMap([]string{
			"group: readers", "topics: [events]", fmt.Sprint("members: ", d.members), "config: " + yamlMap(d.groupConfig),
			"processing: " + yamlMap([]string{fmt.Sprintf("time: %.2f ms", millis), fmt.Sprint("threads: ", d.threads)}, d.processing),
		}, d.group)}
	}
	list("consumers", append(groups, d.moreGroups...)...)
	list("faults", d.faults...)
	return b.String()
}

// A generatedRun simulates variants of one scenario text in one model.
type generatedRun struct {
	text, model string
	runs        int
	cache       *Cache // incidents that the flow model has simulated; may be nil
}

// parse parses the scenario with overrides of the form "path=value".
func (g generatedRun) parse(overrides ...string) (*scenario.Spec, error) {
	all := []scenario.Override{{Path: "replications", Value: fmt.Sprint(max(1, g.runs))}}
	for _, o := range overrides {
		path, value, _ := strings.Cut(o, "=")
		all = append(all, scenario.Override{Path: path, Value: value})
	}
	spec, problems := scenarios.Parse("generated.yaml", []byte(g.text), all)
	if len(problems) > 0 {
		return nil, fmt.Errorf("invalid scenario: %v", problems)
	}
	return spec, nil
}

// simulate runs the scenario with overrides of the form "path=value".
func (g generatedRun) simulate(overrides ...string) (*result.Set, error) {
	spec, err := g.parse(overrides...)
	if err != nil {
		return nil, err
	}
	return Simulate(context.Background(), spec, Options{Plane: g.model, Workers: runtime.GOMAXPROCS(0), Cache: g.cache})
}

// A violation is one way in which a scenario breaks a property.
type violation struct {
	metric  string // metric name without labels
	message string
}

// A scenarioCheck returns the violations of a property. It returns an error if the scenario is
// invalid or the property does not apply to it, which happens while a failure is being shrunk.
type scenarioCheck func(text string) ([]violation, error)

// checkGenerated fails the test if the scenario violates the property. In a long search it also
// prints the smallest scenario that it can find with a violation for the same metric.
func checkGenerated(t *testing.T, text string, check scenarioCheck) {
	t.Helper()
	found, err := check(text)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	if len(found) == 0 {
		return
	}
	var messages []string
	for _, v := range found {
		messages = append(messages, v.message)
	}
	t.Errorf("%s\nin this scenario:\n%s", strings.Join(messages, "\n"), text)
	if effort.ByTestMode(false, false, true) {
		t.Logf("shrunk to:\n%s", shrink.YAML(text, func(smaller string) bool {
			again, err := check(smaller)
			return err == nil && slices.ContainsFunc(again, func(v violation) bool { return v.metric == found[0].metric })
		}))
	}
}
