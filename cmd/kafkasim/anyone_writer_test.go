package main

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An anyone writes a scenario as somebody might: of any size, with any keys of the language, settings at odd
// values and faults of all kinds. Everything follows from the seed. It offers one line after the other and keeps
// those with which the file is still valid.
type anyone struct {
	rng.Stream
	text strings.Builder

	length             string // of the run: seconds, a day or years
	brokers, racks     int
	clusters           []string // nil: one without a name
	topics, partitions []string
	producers, groups  []string
	known              map[string][][]string // settings by place: of each the line of the reference, its name and its default
}

// anyonesFiles are what the scenarios name beside them.
func anyonesFiles() []scenario.File {
	return []scenario.File{
		{Name: "traffic.csv", Text: "time,records/s\n00:00,200\n06:00,900\n12:00,2500\n18:00,1200\n24:00,200\n"},
		{Name: "failures.csv", Text: "time,target\n20 s,broker 1\n50 s,broker 2\n3 h,broker 1\n"},
	}
}

// written is the scenario of a seed.
func written(seed uint64) string {
	w := &anyone{Stream: rng.New(seed, "anyone", "scenario"), known: anyonesSettings()}
	w.length = w.pick("seconds", "seconds", "seconds", "seconds", "a day", "a day", "years")
	w.line("scenario: anyone-%d", seed)
	w.line("duration: %s", w.byLength([]string{"1 ms", "800 ms", "20 s", "30 s", "1 min", "90 s", "5 min", "5 min"},
		[]string{"1 h", "12 h", "24 h", "24 h"}, []string{"365 d", "8760 h"}))
	w.maybe(0.4, "drain: %s", w.pick("0 s", "1 s", "60 s", "10 min", "1 h", "7 d"))
	w.line("replications: %s", w.byLength([]string{"1", "2", "2", "5"}, []string{"1", "2"}, []string{"1", "2"}))
	w.maybe(0.2, "seed: %d", w.Uint64())
	w.cast()
	if warmup := "warmup: " + w.pick("1 ms", "5 s", "10 min") + "\n"; w.chance(0.2) && w.valid(w.text.String()+warmup) {
		w.text.WriteString(warmup)
	}
	faults := 7
	if w.length == "years" { // each pair of them is simulated too
		faults = 3
	}
	w.list("faults", w.IntN(faults), w.fault)
	w.list("objectives", w.IntN(3), func(int) string {
		return w.pick("records.lost.acked == 0", "max(lag.time) < 1 min", "p99(produce.latency) < 50 ms", "durability.acked.nines >= 5",
			"P(records.lost.acked > 0) <= 1 %", "max(produce.stall) < 10 s", "lag.drain < 5 min")
	})
	return w.text.String()
}

func (w *anyone) line(format string, args ...any) { fmt.Fprintf(&w.text, format+"\n", args...) }

func (w *anyone) chance(p float64) bool { return w.Float64() < p }

func (w *anyone) pick(words ...string) string { return words[w.IntN(len(words))] }

func (w *anyone) byLength(seconds, day, years []string) string {
	switch w.length {
	case "seconds":
		return w.pick(seconds...)
	case "a day":
		return w.pick(day...)
	}
	return w.pick(years...)
}

// maybe writes a line with a probability.
func (w *anyone) maybe(p float64, format string, args ...any) {
	if w.chance(p) {
		w.line(format, args...)
	}
}

// cast writes who takes part.
func (w *anyone) cast() {
	w.brokers, w.racks = w.count(1, 3, 3, 3, 6, 6, 12, 30), w.count(1, 2, 3, 3)
	if w.chance(0.15) {
		w.clusters = []string{"main", "other"}
		w.line("clusters:")
		for _, name := range w.clusters {
			w.line("  %s: %s", name, w.cluster())
		}
	} else {
		w.line("cluster: %s", w.cluster())
	}
	w.line("topics:")
	for i := range 1 + w.IntN(4) {
		w.topic(i)
	}
	w.list("producers", w.IntN(4), w.producer)
	w.list("consumers", w.IntN(4), w.group)
}

func (w *anyone) count(of ...int) int { return of[w.IntN(len(of))] }

// list writes entries of a list, each as long as the file is valid with it.
func (w *anyone) list(key string, n int, entry func(i int) string) {
	before := w.text.String()
	kept := ""
	for i := range n {
		if more := kept + "  - " + entry(i) + "\n"; w.valid(before + key + ":\n" + more) {
			kept = more
		}
	}
	if kept != "" {
		w.text.WriteString(key + ":\n" + kept)
	}
}

// mostEvents are some seconds of a processor. Whoever simulates more batches one by one knows that it takes longer.
const mostEvents = 3e6

// valid says whether a text is a scenario that some plane runs, and that is no larger than people write them.
func (w *anyone) valid(text string) bool {
	spec, problems := parse.Scenario("anyone.yaml", []byte(text), parse.Options{ReadFile: parse.ReadFiles(anyonesFiles())})
	if len(problems) > 0 || len(unrunnable(spec)) > 0 {
		return false
	}
	plane, _ := models.ChoosePlane(spec, "auto") // runnable is what some plane takes
	return plane != "batch" || batch.EstimateEvents(spec)*float64(spec.Replications) < mostEvents
}

// anyonesSettings are those of Kafka that the reference lists.
func anyonesSettings() map[string][][]string {
	known := map[string][][]string{}
	row := regexp.MustCompile("(?m)^\\| `([a-z.]+)` \\| (?:`([^`]*)`|never)? \\|")
	for _, place := range []string{"cluster.config", "topics.config", "producers.config", "consumers.config"} {
		table, err := parse.Reference(place)
		if err != nil {
			panic(err)
		}
		known[place] = row.FindAllStringSubmatch(table, -1)
	}
	return known
}

func (w *anyone) cluster() string {
	keys := []string{
		fmt.Sprintf("brokers: %d", w.brokers), fmt.Sprintf("racks: %d", min(w.racks, w.brokers)),
		"hardware: " + w.pick("container", "m5.large-gp2", "m5.large-gp3", "i3en.2xlarge", "d2.xlarge-2016", "m7g.xlarge"),
	}
	if w.chance(0.7) {
		keys = append(keys, "controllers: "+w.pick("0", "1", "3", "3", "5"))
	}
	if w.chance(0.5) {
		keys = append(keys, `kafka: "`+w.pick("4.0", "4.1", "4.2", "4.3")+`"`)
	}
	if w.chance(0.3) {
		keys = append(keys, "features: {eligible_leader_replicas: "+w.pick("true", "false")+"}")
	}
	entries := strings.Join(keys, ", ")
	return "{" + entries + w.settings("cluster.config", func(config string) string {
		return "scenario: x\nduration: 1 s\ncluster: {" + entries + config + "}\ntopics: [{name: t, partitions: 1, replication_factor: 1}]\n"
	}) + "}"
}

// settings are some of Kafka's in a place, at odd values with which a scenario is valid.
func (w *anyone) settings(place string, around func(config string) string) string {
	if w.chance(0.4) {
		return ""
	}
	known, kept := w.known[place], ""
	for range 1 + w.IntN(6) {
		setting := known[w.IntN(len(known))]
		more := setting[1] + ": " + w.odd(setting[2])
		if kept != "" {
			more = kept + ", " + more
		}
		if w.valid(around(", config: {" + more + "}")) {
			kept = more
		}
	}
	if kept == "" {
		return ""
	}
	return ", config: {" + kept + "}"
}

// odd is another value than a default.
func (w *anyone) odd(standard string) string {
	switch standard {
	case "true", "false":
		return w.pick("true", "false")
	case "all":
		return w.pick("0", "1", "all")
	case "none":
		return w.pick("lz4", "zstd", "gzip")
	case "latest":
		return w.pick("earliest", "none")
	case "read_uncommitted":
		return "read_committed"
	}
	n, err := strconv.ParseInt(standard, 10, 64)
	if err != nil {
		return "x"
	}
	if w.length != "seconds" { // what costs a moment each time costs hours in a year
		return w.pick(fmt.Sprint(n/2), fmt.Sprint(2*n))
	}
	return w.pick("0", "1", "2", fmt.Sprint(n/10), fmt.Sprint(n/2), fmt.Sprint(2*n), fmt.Sprint(10*n), "2147483647")
}

func (w *anyone) topic(i int) {
	name := fmt.Sprintf("t%d", i)
	partitions, copies := w.count(1, 3, 6, 12, 12, 60, 300), min(w.brokers, w.count(1, 2, 3, 3, 3, 3, 4))
	entry := fmt.Sprintf("name: %s, partitions: %d, replication_factor: %d", name, partitions, copies)
	if len(w.clusters) > 0 {
		entry += ", cluster: " + w.clusters[i%len(w.clusters)]
	}
	before := w.text.String()
	w.line("  - {%s%s}", entry, w.settings("topics.config", func(config string) string { return before + "  - {" + entry + config + "}\n" }))
	w.topics, w.partitions = append(w.topics, name), append(w.partitions, fmt.Sprintf("%s-%d", name, w.IntN(partitions)))
}

func (w *anyone) producer(i int) string {
	name := fmt.Sprintf("p%d", i)
	entry := fmt.Sprintf("name: %s, topic: %s, rate: %s, record_size: %s", name, w.pick(w.topics...), w.rate(), w.pick("1 B", "100 B", "1 KiB", "1 KiB", "20 KiB", "{mean: 1 KiB, p99: 8 KiB}"))
	if w.chance(0.5) {
		entry += ", instances: " + w.pick("1", "3", "20", "200")
	}
	if w.chance(0.3) {
		entry += ", arrivals: even"
	}
	if w.chance(0.4) {
		entry += ", keys: {count: " + w.pick("1", "100", "10000", "1000000000") + ", skew: " + w.pick("0", "0.9", "1", "3", "10") + "}"
	} else if w.chance(0.3) {
		entry += ", partitioner: " + w.pick("avoid_under_replicated", "avoid_unavailable")
	}
	if w.chance(0.3) {
		entry += ", client: franz-go"
	}
	if len(w.clusters) > 0 && w.chance(0.4) {
		entry += ", standby: {topic: " + w.pick(w.topics...) + ", after: " + w.pick("0 s", "30 s") + ", back: " + w.pick("0 s", "10 min") + "}"
	}
	w.producers = append(w.producers, name)
	return w.withSettings("producers", entry)
}

// withSettings is an entry of a list with settings, in braces.
func (w *anyone) withSettings(key, entry string) string {
	before := w.text.String()
	return "{" + entry + w.settings(key+".config", func(config string) string { return before + key + ":\n  - {" + entry + config + "}\n" }) + "}"
}

func (w *anyone) rate() string {
	peak := w.byLength([]string{"1/s", "50/s", "200/s", "1000/s", "5000/s", "1 MB/s"}, []string{"10/s", "2000/s", "2000/s", "100k/s", "50 MB/s"}, []string{"10/s", "1000/s"})
	switch w.IntN(8) {
	case 0:
		return "{shape: diurnal, peak: " + peak + ", peak_to_trough: 5, period: " + w.pick("1 s", "1 min", "24 h") + ", weekend: " + w.pick("0", "0.5", "2") + "}"
	case 1:
		return "{shape: steps, steps: [{at: 0 s, rate: " + peak + "}, {at: 10 s, rate: 0/s}, {at: 15 s, rate: " + peak + "}]}"
	case 2:
		return "{shape: trace, points: [{at: 0 s, rate: 0/s}, {at: 30 s, rate: " + peak + "}, {at: 2 h, rate: 5/s}]}"
	case 3:
		return "{shape: constant, rate: " + peak + ", bursts: [{at: 5 s, factor: " + w.pick("0", "3", "20") + ", rise: 1 s, hold: 4 s, decay: 1 s}]}"
	case 4:
		return "{shape: trace, file: traffic.csv}"
	}
	return peak
}

func (w *anyone) group(i int) string {
	name := fmt.Sprintf("g%d", i)
	read := w.pick(w.topics...)
	if other := w.pick(w.topics...); other != read && w.chance(0.4) {
		read += ", " + other
	}
	entry := fmt.Sprintf("group: %s, topics: [%s], processing: {time: %s, distribution: %s, threads: %s}", name, read,
		w.byLength([]string{"0 s", "0.01 ms", "0.5 ms", "2 ms", "100 ms"}, []string{"0 s", "0.01 ms", "0.5 ms", "2 ms"}, []string{"0 s", "0.5 ms"}), w.pick("fixed", "exponential"), w.pick("1", "1", "8"))
	if w.chance(0.35) {
		entry += ", autoscaler: " + w.autoscaler()
	} else {
		entry += ", members: " + w.pick("1", "3", "3", "12", "100")
	}
	for _, key := range []string{
		"protocol: " + w.pick("eager", "cooperative"), "client: franz-go", "startup: " + w.pick("0 s", "2 s", "5 min"),
		"commit: " + w.pick("after_each_poll", "before_processing"),
	} {
		if w.chance(0.4) {
			entry += ", " + key
		}
	}
	if w.chance(0.1) {
		entry += ", forward: " + w.pick(w.topics...)
	}
	if w.chance(0.1) {
		entry += ", state: {size: " + w.pick("1 MB", "20 GB") + "}"
	}
	w.groups = append(w.groups, name)
	return w.withSettings("consumers", entry)
}

func (w *anyone) autoscaler() string {
	rules := w.pick("kind: fixed, min: 2", "kind: keda", "kind: keda, lag_threshold: 1000, min: 1",
		"kind: threshold, metric: lag, scale_up_above: 100, scale_down_below: 5", "kind: threshold, metric: cpu, scale_up_above: 80 %, scale_down_below: 20 %, cooldown: 0 s",
		"kind: target_tracking, metric: records_per_second, target: 500/s", "kind: hpa, metric: cpu, target: 70 %",
		"kind: clutch", "kind: clutch_rps", "kind: flink", "kind: schedule, steps: [{at: 0 h, members: 2}, {at: 6 h, members: 9}]")
	if strings.Contains(rules, "schedule") {
		return "{" + rules + "}"
	}
	return "{" + rules + ", max: " + w.pick("3", "12", "60") + ", interval: " + w.byLength([]string{"1 s", "15 s"}, []string{"15 s", "1 min"}, []string{"5 min"}) + "}"
}
