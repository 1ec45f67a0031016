package main

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A scenarioGenerator writes a random scenario that is determined by a seed. The scenario may have
// any size, unusual setting values and any kind of fault. The generator adds one YAML entry at a
// time and keeps the entry only if the scenario stays valid.
type scenarioGenerator struct {
	*builder.Builder

	timeScale              string // rough duration of the generated scenario: "seconds", "a day" or "years"
	brokerCount, rackCount int
	// names of the generated clusters; nil if the scenario has a single unnamed cluster
	clusterNames                      []string
	topicNames, partitionNames        []string
	producerNames, consumerGroupNames []string
	// documented Kafka settings by config section; each is {docs table row, name, default value}
	settingsBySection map[string][][]string
}

// generatorInputFiles returns the CSV files that generated scenarios may reference.
func generatorInputFiles() []scenario.File {
	return []scenario.File{
		{Name: "traffic.csv", Text: "time,records/s\n00:00,200\n06:00,900\n12:00,2500\n18:00,1200\n24:00,200\n"},
		{Name: "failures.csv", Text: "time,target\n20 s,broker 1\n50 s,broker 2\n3 h,broker 1\n"},
	}
}

// generateScenario returns the YAML of the random scenario for seed.
func generateScenario(seed uint64) string {
	g := &scenarioGenerator{
		Builder:           builder.New(seed, "anyone", "scenario"),
		settingsBySection: documentedKafkaSettings(),
	}
	g.timeScale = g.Pick("seconds", "seconds", "seconds", "seconds", "a day", "a day", "years")
	g.Linef("scenario: anyone-%d", seed)
	g.Linef("duration: %s",
		g.pickByTimeScale([]string{"1 ms", "800 ms", "20 s", "30 s", "1 min", "90 s", "5 min", "5 min"},
			[]string{"1 h", "12 h", "24 h", "24 h"}, []string{"365 d", "8760 h"}))
	g.MaybeLinef(0.4, "drain: %s", g.Pick("0 s", "1 s", "60 s", "10 min", "1 h", "7 d"))
	g.Linef("replications: %s",
		g.pickByTimeScale([]string{"1", "2", "2", "5"}, []string{"1", "2"}, []string{"1", "2"}))
	g.MaybeLinef(0.2, "seed: %d", g.Uint64())
	g.writeTopology()
	warmup := "warmup: " + g.Pick("1 ms", "5 s", "10 min")
	if g.Bernoulli(0.2) && g.isValid(g.YAML()+warmup) {
		g.Linef("%s", warmup)
	}
	faults := 7
	if g.timeScale == "years" { // Use fewer faults, because the yearly model also simulates every pair of faults.
		faults = 3
	}
	g.writeList("faults", g.IntN(faults), g.randomFault)
	g.writeList("objectives", g.IntN(3), func(int) string {
		return g.Pick("records.lost.acked == 0", "max(lag.time) < 1 min", "p99(produce.latency) < 50 ms",
			"durability.acked.nines >= 5",
			"P(records.lost.acked > 0) <= 1 %", "max(produce.stall) < 10 s", "lag.drain < 5 min")
	})
	return g.YAML()
}

func (g *scenarioGenerator) pickByTimeScale(seconds, day, years []string) string {
	switch g.timeScale {
	case "seconds":
		return g.Pick(seconds...)
	case "a day":
		return g.Pick(day...)
	}
	return g.Pick(years...)
}

// writeTopology writes the scenario's clusters, topics, producers and consumers.
func (g *scenarioGenerator) writeTopology() {
	g.brokerCount = g.PickInt(1, 3, 3, 3, 6, 6, 12, 30)
	g.rackCount = g.PickInt(1, 2, 3, 3)
	if g.Bernoulli(0.15) {
		g.clusterNames = []string{"main", "other"}
		g.Linef("clusters:")
		for _, name := range g.clusterNames {
			g.Linef("  %s: %s", name, g.randomCluster())
		}
	} else {
		g.Linef("cluster: %s", g.randomCluster())
	}
	g.Linef("topics:")
	for i := range 1 + g.IntN(4) {
		g.writeTopic(i)
	}
	g.writeList("producers", g.IntN(4), g.randomProducer)
	g.writeList("consumers", g.IntN(4), g.randomConsumerGroup)
}

// writeList generates n entries for the list under key, and writes those that keep the scenario
// valid.
func (g *scenarioGenerator) writeList(key string, n int, entry func(i int) string) {
	var kept []string
	for i := range n {
		extended := append(slices.Clone(kept), entry(i))
		var list builder.Document
		list.List(key, extended...)
		if g.isValid(g.YAML() + list.YAML()) {
			kept = extended
		}
	}
	g.List(key, kept...)
}

// maxGeneratedEvents limits the number of simulation events in a generated batch model scenario, so
// that it takes at most a few seconds of CPU time.
const maxGeneratedEvents = 3e6

// isValid reports whether text is a scenario that a model can run and that is not too large for a
// test.
func (g *scenarioGenerator) isValid(text string) bool {
	spec, problems := parse.Scenario("anyone.yaml", []byte(text), parse.Options{
		ReadFile: parse.ReadFiles(generatorInputFiles()),
	})
	if len(problems) > 0 || len(problemsPreventingRun(spec)) > 0 {
		return false
	}
	// Ignore the error, because the check above showed that a model can run the scenario.
	model, _ := models.ChooseModel(spec, "auto")
	return model != "batch" || batch.EstimateWork(spec)*float64(spec.Replications) < maxGeneratedEvents
}

// documentedKafkaSettings returns the Kafka settings listed in the scenario reference, by config section.
func documentedKafkaSettings() map[string][][]string {
	known := map[string][][]string{}
	row := regexp.MustCompile("(?m)^\\| `([a-z.]+)` \\| (?:`([^`]*)`|never)? \\|")
	for _, section := range []string{"cluster.config", "topics.config", "producers.config", "consumers.config"} {
		table, err := parse.Reference(section)
		if err != nil {
			panic(err)
		}
		known[section] = row.FindAllStringSubmatch(table, -1)
	}
	return known
}

func (g *scenarioGenerator) randomCluster() string {
	keys := []string{
		fmt.Sprintf("brokers: %d", g.brokerCount), fmt.Sprintf("racks: %d", min(g.rackCount, g.brokerCount)),
		"hardware: " +
			g.Pick("container", "m5.large-gp2", "m5.large-gp3", "i3en.2xlarge", "d2.xlarge-2016", "m7g.xlarge"),
	}
	if g.Bernoulli(0.7) {
		keys = append(keys, "controllers: "+g.Pick("0", "1", "3", "3", "5"))
	}
	if g.Bernoulli(0.5) {
		keys = append(keys, `kafka: "`+g.Pick("4.0", "4.1", "4.2", "4.3")+`"`)
	}
	if g.Bernoulli(0.3) {
		keys = append(keys, "features: {eligible_leader_replicas: "+g.Pick("true", "false")+"}")
	}
	entries := strings.Join(keys, ", ")
	return "{" + entries + g.randomConfig("cluster.config", func(config string) string {
		return "scenario: x\nduration: 1 s\ncluster: {" + entries + config +
			"}\ntopics: [{name: t, partitions: 1, replication_factor: 1}]\n"
	}) + "}"
}

// randomConfig returns a YAML config entry that sets a few Kafka settings of the given section to
// unusual values, or "". The embed function builds a whole scenario around the entry; a setting is
// kept only if that scenario is valid.
func (g *scenarioGenerator) randomConfig(section string, embed func(config string) string) string {
	if g.Bernoulli(0.4) {
		return ""
	}
	known := g.settingsBySection[section]
	kept := ""
	for range 1 + g.IntN(6) {
		setting := builder.Pick(g, known...)
		extended := setting[1] + ": " + g.unusualSettingValue(setting[2])
		if kept != "" {
			extended = kept + ", " + extended
		}
		if g.isValid(embed(", config: {" + extended + "}")) {
			kept = extended
		}
	}
	if kept == "" {
		return ""
	}
	return ", config: {" + kept + "}"
}

// unusualSettingValue returns a random value for a setting that has the given default.
func (g *scenarioGenerator) unusualSettingValue(defaultValue string) string {
	switch defaultValue {
	case "true", "false":
		return g.Pick("true", "false")
	case "all":
		return g.Pick("0", "1", "all")
	case "none":
		return g.Pick("lz4", "zstd", "gzip")
	case "latest":
		return g.Pick("earliest", "none")
	case "read_uncommitted":
		return "read_committed"
	}
	n, err := strconv.ParseInt(defaultValue, 10, 64)
	if err != nil {
		return "x"
	}
	// Only halve or double the default in long scenarios, because extreme values would take hours to simulate.
	if g.timeScale != "seconds" {
		return g.Pick(fmt.Sprint(n/2), fmt.Sprint(2*n))
	}
	return g.Pick("0", "1", "2", fmt.Sprint(n/10), fmt.Sprint(n/2), fmt.Sprint(2*n), fmt.Sprint(10*n),
		"2147483647")
}

func (g *scenarioGenerator) writeTopic(i int) {
	name := fmt.Sprintf("t%d", i)
	partitions := g.PickInt(1, 3, 6, 12, 12, 60, 300)
	replicationFactor := min(g.brokerCount, g.PickInt(1, 2, 3, 3, 3, 3, 4))
	entry := fmt.Sprintf("name: %s, partitions: %d, replication_factor: %d", name, partitions, replicationFactor)
	if len(g.clusterNames) > 0 {
		entry += ", cluster: " + g.clusterNames[i%len(g.clusterNames)]
	}
	before := g.YAML()
	g.Itemf("{%s%s}", entry, g.randomConfig("topics.config", func(config string) string {
		return before + "  - {" + entry + config + "}\n"
	}))
	g.topicNames = append(g.topicNames, name)
	g.partitionNames = append(g.partitionNames, fmt.Sprintf("%s-%d", name, g.IntN(partitions)))
}

func (g *scenarioGenerator) randomProducer(i int) string {
	name := fmt.Sprintf("p%d", i)
	entry := fmt.Sprintf("name: %s, topic: %s, rate: %s, record_size: %s",
		name, g.Pick(g.topicNames...), g.randomRate(),
		g.Pick("1 B", "100 B", "1 KiB", "1 KiB", "20 KiB", "{mean: 1 KiB, p99: 8 KiB}"))
	if g.Bernoulli(0.5) {
		entry += ", instances: " + g.Pick("1", "3", "20", "200")
	}
	if g.Bernoulli(0.3) {
		entry += ", arrivals: even"
	}
	if g.Bernoulli(0.4) {
		entry += ", keys: {count: " + g.Pick("1", "100", "10000", "1000000000") + ", skew: " +
			g.Pick("0", "0.9", "1", "3", "10") + "}"
	} else if g.Bernoulli(0.3) {
		entry += ", partitioner: " + g.Pick("avoid_under_replicated", "avoid_unavailable")
	}
	if g.Bernoulli(0.3) {
		entry += ", client: franz-go"
	}
	if len(g.clusterNames) > 0 && g.Bernoulli(0.4) {
		entry += ", standby: {topic: " + g.Pick(g.topicNames...) + ", after: " + g.Pick("0 s", "30 s") +
			", back: " + g.Pick("0 s", "10 min") + "}"
	}
	g.producerNames = append(g.producerNames, name)
	return g.entryWithConfig("producers", entry)
}

// entryWithConfig adds random Kafka settings to an entry of the list under key and returns it in
// braces.
func (g *scenarioGenerator) entryWithConfig(key, entry string) string {
	before := g.YAML()
	return "{" + entry + g.randomConfig(key+".config", func(config string) string {
		return before + key + ":\n  - {" + entry + config + "}\n"
	}) + "}"
}

func (g *scenarioGenerator) randomRate() string {
	peak := g.pickByTimeScale([]string{"1/s", "50/s", "200/s", "1000/s", "5000/s", "1 MB/s"},
		[]string{"10/s", "2000/s", "2000/s", "100k/s", "50 MB/s"}, []string{"10/s", "1000/s"})
	switch g.IntN(8) {
	case 0:
		return "{shape: diurnal, peak: " + peak + ", peak_to_trough: 5, period: " +
			g.Pick("1 s", "1 min", "24 h") + ", weekend: " + g.Pick("0", "0.5", "2") + "}"
	case 1:
		return "{shape: steps, steps: [{at: 0 s, rate: " + peak + "}, {at: 10 s, rate: 0/s}, {at: 15 s, rate: " + peak +
			"}]}"
	case 2:
		return "{shape: trace, points: [{at: 0 s, rate: 0/s}, {at: 30 s, rate: " + peak + "}, {at: 2 h, rate: 5/s}]}"
	case 3:
		return "{shape: constant, rate: " + peak + ", bursts: [{at: 5 s, factor: " + g.Pick("0", "3", "20") +
			", rise: 1 s, hold: 4 s, decay: 1 s}]}"
	case 4:
		return "{shape: trace, file: traffic.csv}"
	}
	return peak
}

func (g *scenarioGenerator) randomConsumerGroup(i int) string {
	name := fmt.Sprintf("g%d", i)
	topics := g.Pick(g.topicNames...)
	if other := g.Pick(g.topicNames...); other != topics && g.Bernoulli(0.4) {
		topics += ", " + other
	}
	entry := fmt.Sprintf("group: %s, topics: [%s], processing: {time: %s, distribution: %s, threads: %s}", name, topics,
		g.pickByTimeScale([]string{"0 s", "0.01 ms", "0.5 ms", "2 ms", "100 ms"},
			[]string{"0 s", "0.01 ms", "0.5 ms", "2 ms"}, []string{"0 s", "0.5 ms"}),
		g.Pick("fixed", "exponential"), g.Pick("1", "1", "8"))
	if g.Bernoulli(0.35) {
		entry += ", autoscaler: " + g.randomAutoscaler()
	} else {
		entry += ", members: " + g.Pick("1", "3", "3", "12", "100")
	}
	for _, key := range []string{
		"protocol: " + g.Pick("eager", "cooperative"),
		"client: franz-go",
		"startup: " + g.Pick("0 s", "2 s", "5 min"),
		"commit: " + g.Pick("after_each_poll", "before_processing"),
	} {
		if g.Bernoulli(0.4) {
			entry += ", " + key
		}
	}
	if g.Bernoulli(0.1) {
		entry += ", forward: " + g.Pick(g.topicNames...)
	}
	if g.Bernoulli(0.1) {
		entry += ", state: {size: " + g.Pick("1 MB", "20 GB") + "}"
	}
	g.consumerGroupNames = append(g.consumerGroupNames, name)
	return g.entryWithConfig("consumers", entry)
}

func (g *scenarioGenerator) randomAutoscaler() string {
	rules := g.Pick("kind: fixed, min: 2", "kind: keda", "kind: keda, lag_threshold: 1000, min: 1",
		"kind: threshold, metric: lag, scale_up_above: 100, scale_down_below: 5",
		"kind: threshold, metric: cpu, scale_up_above: 80 %, scale_down_below: 20 %, cooldown: 0 s",
		"kind: target_tracking, metric: records_per_second, target: 500/s", "kind: hpa, metric: cpu, target: 70 %",
		"kind: clutch", "kind: clutch_rps", "kind: flink",
		"kind: schedule, steps: [{at: 0 h, members: 2}, {at: 6 h, members: 9}]")
	if strings.Contains(rules, "schedule") {
		return "{" + rules + "}"
	}
	return "{" + rules + ", max: " + g.Pick("3", "12", "60") + ", interval: " +
		g.pickByTimeScale([]string{"1 s", "15 s"}, []string{"15 s", "1 min"}, []string{"5 min"}) + "}"
}
