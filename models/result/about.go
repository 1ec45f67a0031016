package result

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// About is what a report says of the scenario beside the numbers: it is in the
// JSON, so that the same report can be drawn from it later.
type About struct {
	Description string
	Text        string   // the scenario as its author wrote it
	Overrides   []string // PATH=VALUE, of values in Text
	Duration    time.Duration
	Warmup      time.Duration // left out of latency, lag and stall
	Begins      string        // what the clock shows when the run begins, as table.Moment writes it; "" if no trace says so
	RecordSize  float64       // the mean of records after compression, in bytes; 0 where producers differ
	Compression string        // the compression ratios that were applied, as a sentence; "" if nothing is compressed
	Settings    string        // how many of Kafka's settings are from where; "" if no other file has any. Fixed pod counts follow
	Faults      []Fault       // in the scenario's order
	Random      []string      // faults that come at random, in words: "broker crash: each broker, at random"
	Doubts      []string      // those warnings that say that the answer may be to another question: to other files, or to larger machines
}

// FurtherWarnings are the warnings without the doubts, which stand in the first lines.
func (s *Set) FurtherWarnings() []string {
	return slices.DeleteFunc(slices.Clone(s.Warnings), func(w string) bool { return slices.Contains(s.About.Doubts, w) })
}

// A Fault is one that the scenario brings at a known time, for the marks on time
// lines.
type Fault struct {
	At    time.Duration
	Until time.Duration // NotHealed: the scenario says no end
	Words string        // what it does, and to whom: "broker crash: leader of events-0"
}

// NotHealed is the end of a fault that lasts, or whose end depends on the run.
const NotHealed time.Duration = -1

// AboutSpec is what a report says of a scenario.
func AboutSpec(spec *scenario.Spec) About {
	a := About{
		Description: spec.Description, Text: spec.Text, Duration: spec.Duration, Warmup: spec.Warmup, Begins: spec.Begins(), Doubts: spec.Doubts(),
		RecordSize: recordSize(spec), Compression: spec.CompressionNote(),
	}
	if len(spec.Files) > 0 {
		if words, files := spec.Basis(); files {
			a.Settings = words
		}
	}
	a.Settings = withPods(a.Settings, spec)
	for _, o := range spec.Overrides {
		a.Overrides = append(a.Overrides, o.String())
	}
	for i := range spec.Faults {
		f := &spec.Faults[i]
		if f.Process != nil {
			a.Random = append(a.Random, spec.FaultWords(f))
			continue
		}
		until := NotHealed
		if f.Duration != scenario.Forever && f.Kind != scenario.RollingRestart {
			until = f.At + f.Duration
		}
		a.Faults = append(a.Faults, Fault{At: f.At, Until: until, Words: spec.FaultWords(f)})
	}
	return a
}

// withPods appends the sizes of the first few groups that run several consumers in each of a fixed
// number of pods. The size of any other group is part of its autoscaler's decisions.
func withPods(settings string, spec *scenario.Spec) string {
	const most = 3
	var sizes []string
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Concurrency > 1 && g.Autoscaler == nil && len(sizes) < most {
			sizes = append(sizes, g.Name+" runs "+g.Size(g.Pods()))
		}
	}
	if len(sizes) == 0 {
		return settings
	}
	return strings.TrimPrefix(settings+"; "+strings.Join(sizes, ", ")+"; consumer time counts pods", "; ")
}

// recordSize is the mean size of records as brokers receive them, if all producers have the same.
func recordSize(spec *scenario.Spec) float64 {
	size := func(p scenario.Producer) float64 { return float64(p.RecordSize.Mean) * p.Config.CompressionRatio }
	if len(spec.Producers) == 0 || slices.ContainsFunc(spec.Producers, func(p scenario.Producer) bool { return size(p) != size(spec.Producers[0]) }) {
		return 0
	}
	return size(spec.Producers[0])
}
