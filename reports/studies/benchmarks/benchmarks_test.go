package benchmarks

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const pagePath = "../../../docs/benchmarks.md"

// A benchmark is one entry of published.yaml.
type benchmark struct {
	Source, Case string
	Set          []string
	FlowOnly     bool `yaml:"flow_only"` // too long for the batch model
	Quick        bool // whether make test runs it
	Figures      []figure
}

type figure struct {
	Statistic string
	Published float64
	Fitted    bool   // a parameter was chosen to match this figure
	Miss      string // heading of the paragraph on the page that explains why the figure misses its target
	WhatIf    string `yaml:"what_if"` // a hardware setting that tests the explanation
}

func readFile(t *testing.T, name string) []byte {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func readBenchmarks(t *testing.T) (all []benchmark) {
	t.Helper()
	if err := yaml.UnmarshalWithOptions(readFile(t, "published.yaml"), &all, yaml.Strict()); err != nil {
		t.Fatal(err)
	}
	return all
}

func (b *benchmark) parse(t *testing.T) *scenario.Spec {
	t.Helper()
	var overrides []scenario.Override
	switch {
	case b.Figures[0].Statistic == "ceiling": // A large page cache would hide the disk's limit for minutes.
		overrides = append(overrides, scenario.Override{Path: "cluster.hardware.page_cache", Value: "1 GiB"})
	case b.Figures[0].Statistic == "p50": // Include several garbage collections.
		overrides = append(overrides, scenario.Override{Path: "duration", Value: "8 s"})
	}
	for _, assignment := range b.Set {
		path, value, _ := strings.Cut(assignment, "=")
		overrides = append(overrides, scenario.Override{Path: path, Value: value})
	}
	name := strings.ToLower(b.Source) + ".yaml"
	spec, problems := parse.Scenario(name, readFile(t, name), parse.Options{Overrides: overrides})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

func (b *benchmark) simulate(t *testing.T, model string, assignments ...string) (*scenario.Spec, *result.Set) {
	t.Helper()
	changed := *b
	changed.Set = slices.Concat(b.Set, assignments)
	spec := changed.parse(t)
	set, err := models.Simulate(t.Context(), spec, models.Options{Plane: model, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	return spec, set
}

// predict returns the label and the simulated value of a figure, and whether that value meets the
// target: 25 % for throughput and a factor of 2 for a median. A p99 must be within the bound of its
// caveat, so that no objective that the real cluster failed passes without one.
func (f *figure) predict(spec *scenario.Spec, set *result.Set) (label string, value float64, meetsTarget bool) {
	latency, _ := set.Metric("produce.latency")
	switch f.Statistic {
	case "p50":
		value = 1e3 * set.EstimateQuantile(latency, 0.5).Value
		return "p50, ms", value, math.Abs(math.Log2(value/f.Published)) <= 1
	case "p99":
		seconds := set.EstimateQuantile(latency, 0.99).Value
		return "p99, ms", 1e3 * seconds, f.Published <= 1e3*objectives.HighestRealLatency(set, seconds, true)
	case "cores":
		label, value = "busy cores",
			set.MeanOrZero("broker.utilization{resource=cpu}")*float64(spec.Clusters[0].Brokers[0].Hardware.Cores)
	case "sends":
		label, value = "sends/s", set.MeanOrZero("records.acked")/spec.Duration.Seconds()
	default: // Every cluster has three brokers.
		label, value = "ceiling, MB/s", set.MeanOrZero("disk.write")/1e6*3/float64(spec.Topics[0].ReplicationFactor)
	}
	return label, value, math.Abs(value/f.Published-1) <= 0.25
}

// A score is one model's prediction divided by the published figure.
type score struct {
	ratio       float64
	meetsTarget bool
}

// A comparison holds the scores of both models for one published figure.
type comparison struct {
	source, name, label string
	isFitted            bool
	batch, flow         score
	note                string // the explanation of the batch model's miss
}

// compare checks a benchmark against its targets, and returns the scores of its figures.
func (b *benchmark) compare(t *testing.T) []comparison {
	t.Helper()
	var spec, flowSpec *scenario.Spec
	var set, flowSet *result.Set
	if b.FlowOnly {
		spec, set = b.simulate(t, "flow")
		flowSpec = spec
		flowSet = set
	} else {
		spec, set = b.simulate(t, "batch")
		flowSpec, flowSet = b.simulate(t, "flow", "duration=120s")
	}
	var all []comparison
	for _, f := range b.Figures {
		label, value, meetsTarget := f.predict(spec, set)
		_, flowValue, flowMeetsTarget := f.predict(flowSpec, flowSet)
		if f.Statistic == "p99" && (!meetsTarget || !flowMeetsTarget) {
			t.Errorf("the caveats on %.3g ms and %.3g ms do not both cover the published p99 of %g ms",
				value, flowValue, f.Published)
		}
		c := comparison{
			source: b.Source, name: b.Case, label: label, isFitted: f.Fitted,
			batch: score{value / f.Published, meetsTarget},
			flow:  score{flowValue / f.Published, flowMeetsTarget},
		}
		if !meetsTarget {
			c.note = b.explainMiss(t, &f, value)
		}
		t.Logf("%s: published %g, batch model %.3g, flow model %.3g", label, f.Published, value, flowValue)
		all = append(all, c)
	}
	return all
}

// explainMiss checks that the page explains a miss, and that the explanation narrows it.
func (b *benchmark) explainMiss(t *testing.T, f *figure, predicted float64) string {
	t.Helper()
	if f.WhatIf == "" || !strings.Contains(strings.ToLower(string(readFile(t, pagePath))), "**"+f.Miss+".**") {
		t.Errorf("%s is %.4g, published %g, which is an unexplained miss", f.Statistic, predicted, f.Published)
		return "unexplained"
	}
	_, value, _ := f.predict(b.simulate(t, "batch", "cluster.hardware."+f.WhatIf))
	if !(math.Abs(math.Log(value/f.Published)) < math.Abs(math.Log(predicted/f.Published))) {
		t.Errorf("%s is %.4g with %s, which is no closer to the published %g than %.4g",
			f.Statistic, value, f.WhatIf, f.Published, predicted)
	}
	return fmt.Sprintf("%s: %.2f with `%s`", f.Miss, value/f.Published, f.WhatIf)
}

func TestQuickBenchmarks(t *testing.T) {
	for _, b := range readBenchmarks(t) {
		if !b.Quick {
			continue
		}
		spec, set := b.simulate(t, "batch")
		for _, f := range b.Figures {
			if label, value, meetsTarget := f.predict(spec, set); !meetsTarget && f.Miss == "" {
				t.Errorf("%s, %s: %s is %.4g, published %g", b.Source, b.Case, label, value, f.Published)
			}
		}
	}
}

func TestBenchmarkTable(t *testing.T) {
	effort.Long(t)
	benchmarks := readBenchmarks(t)
	comparisons := make([][]comparison, len(benchmarks))
	t.Run("cases", func(t *testing.T) { // It returns when its parallel subtests have finished.
		for i, b := range benchmarks {
			t.Run(b.Source+" "+b.Case, func(t *testing.T) {
				t.Parallel()
				comparisons[i] = b.compare(t)
			})
		}
	})

	all := slices.Concat(comparisons...)
	golden.Section(
		t,
		pagePath,
		"ratios",
		summaryTable(all)+"\nThe batch model misses these figures:\n\n"+missTable(all),
	)
}

// summaryTable returns a Markdown table with one row for each kind of figure.
func summaryTable(all []comparison) string {
	var labels []string
	for _, c := range all {
		if !slices.Contains(labels, c.label) {
			labels = append(labels, c.label)
		}
	}

	var table strings.Builder
	table.WriteString(
		"| Figure | Cases | Fitted | Batch model: on target | Ratios | Flow model: on target | Ratios |\n",
	)
	table.WriteString("|---|--:|--:|--:|--:|--:|--:|\n")
	for _, label := range labels {
		var batch, flow []score
		fitted := 0
		for _, c := range all {
			if c.label != label {
				continue
			}
			batch = append(batch, c.batch)
			flow = append(flow, c.flow)
			if c.isFitted {
				fitted++
			}
		}
		fmt.Fprintf(
			&table,
			"| %s | %d | %d | %s | %s |\n",
			label,
			len(batch),
			fitted,
			scoreCells(batch),
			scoreCells(flow),
		)
	}
	return table.String()
}

// scoreCells returns two table cells: how many scores meet their target, and the range of their ratios.
func scoreCells(scores []score) string {
	var ratios []float64
	met := 0
	for _, s := range scores {
		ratios = append(ratios, s.ratio)
		if s.meetsTarget {
			met++
		}
	}
	return fmt.Sprintf("%d | %.2f to %.2f", met, slices.Min(ratios), slices.Max(ratios))
}

// missTable returns a Markdown table of the figures for which the batch model misses its target.
func missTable(all []comparison) string {
	var table strings.Builder
	table.WriteString("| Source | Case | Figure | Ratio | Note |\n|---|---|---|--:|---|\n")
	for _, c := range all {
		if !c.batch.meetsTarget {
			fmt.Fprintf(&table, "| %s | %s | %s | %.2f | %s |\n", c.source, c.name, c.label, c.batch.ratio, c.note)
		}
	}
	return table.String()
}
