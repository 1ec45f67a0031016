package alerts

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// These thresholds define which conditions an operator would want an alert for. docs/alerts.md
// lists them.
const (
	maxLag              = 30 * time.Second
	maxLagInMaintenance = 10 * time.Minute // longer than deploying a consumer group takes
	maxDiskUse          = 0.8
)

// A clusterProblem is a real problem that occurs without an injected fault, such as a full disk.
type clusterProblem struct {
	scrape.Span
	kind        problemKind
	group       int    // index into Spec.Groups; used only for groupLagging
	description string // a clause for reports; identical in all runs
}

type problemKind int

const (
	diskFull problemKind = iota
	diskFilling
	groupLagging
	overload
)

// findProblems returns the problems of a run without faults, most specific first.
func findProblems(run *scrape.Run) []clusterProblem {
	all := findDiskProblems(run)
	for g := range run.Groups {
		limit, text := lagLimit(run, g), "the group "+run.Spec.Groups[g].Name+" fell behind"
		for k := 1; k < run.Count; k++ {
			from := k
			for k < run.Count && run.Groups[g].LagSeconds.At(k) > limit {
				k++
			}
			if k > from {
				all = append(all, clusterProblem{Span: scrape.Span{From: run.At(from), To: run.At(k)}, kind: groupLagging, group: g, description: text})
			}
		}
	}
	switch whole := (scrape.Span{To: scenario.Forever}); {
	case run.Overloaded:
		all = append(all, clusterProblem{Span: whole, kind: overload, description: "brokers were overloaded"})
	case run.HasDroppedRecords && run.DiskFullAt == 0 && !run.HasMaintenance:
		all = append(all, clusterProblem{Span: whole, kind: overload, description: "producers could not deliver all records"})
	}
	return all
}

func findDiskProblems(run *scrape.Run) []clusterProblem {
	switch {
	case run.DiskFullAt > 0:
		return []clusterProblem{{Span: scrape.Span{From: run.DiskFullAt, To: scenario.Forever}, kind: diskFull, description: "a disk filled up and stopped its broker"}}
	case isDiskFilling(run):
		return []clusterProblem{{kind: diskFilling, description: "a disk was filling up"}}
	}
	return nil
}

// isDiskFilling reports whether the data retained at the run's mean rate would nearly fill a disk.
func isDiskFilling(run *scrape.Run) bool {
	last := run.Count - 1
	if !run.Spec.HasDiskCapacityLimit() || last < 1 {
		return false
	}
	retainedBytes := make([]float64, len(run.Nodes))
	for i := range run.Partitions {
		p := &run.Partitions[i]
		rate := scrape.MeanRecordBytes(run.Spec, p.Topic) * meanRate(run, p)
		for _, c := range p.ReplicaLogs {
			if !math.IsNaN(c.Bytes.At(last)) {
				retainedBytes[c.Node] += run.Spec.RetainedBytes(p.Topic, rate, scenario.Year, 1)
			}
		}
	}
	for i := range run.Nodes {
		if n := &run.Nodes[i]; n.IsBroker {
			if size := float64(run.Spec.Clusters[n.Cluster].Brokers[n.ID-1].Hardware.Disk); size > 0 && retainedBytes[i] > maxDiskUse*size {
				return true
			}
		}
	}
	return false
}

// meanRate returns the records per second that a partition received in a run.
func meanRate(run *scrape.Run, p *scrape.Partition) float64 {
	last := run.Count - 1
	if rate := (p.HighWatermark.At(last) - p.HighWatermark.At(0)) / max(run.At(last).Seconds(), 1); rate > 0 {
		return rate
	}
	return 0 // also covers a partition that did not exist for the whole run
}

// lagLimit returns the lag, in seconds, above which a group's lag is a real problem.
func lagLimit(run *scrape.Run, g int) float64 {
	if run.HasMaintenance {
		return maxLagInMaintenance.Seconds()
	}
	limit := maxLag.Seconds()
	for i := range run.Spec.Objectives {
		o := &run.Spec.Objectives[i]
		metric, selector := result.SplitName(o.Metric)
		if o.Op != scenario.OpLess && o.Op != scenario.OpLessEqual || o.Aggregate == scenario.AggregateProbability ||
			selector != "" && selector != "{group="+run.Spec.Groups[g].Name+"}" {
			continue
		}
		switch metric {
		case "lag.time", "delivery.latency":
			limit = min(limit, o.Value)
		case "lag.records":
			rate := 0.0
			for _, read := range run.Groups[g].Offsets {
				rate += meanRate(run, &run.Partitions[read.Partition])
			}
			if rate > 0 {
				limit = min(limit, o.Value/rate)
			}
		}
	}
	return limit
}

// A ruleSubject records what a rule's series describe: disks, consumer groups or the rest of the
// cluster.
type ruleSubject struct {
	disks   bool
	cluster bool         // any series that is not about disks or consumer groups
	groups  map[int]bool // keyed by index into Spec.Groups
}

// A problemMatcher matches alerts with the real problems that they report.
type problemMatcher struct {
	evaluation *evaluation
	problems   []clusterProblem
	subjects   map[*rule]*ruleSubject
}

func newProblemMatcher(e *evaluation) *problemMatcher {
	return &problemMatcher{evaluation: e, subjects: map[*rule]*ruleSubject{}}
}

// find returns the description of a problem that an alert reports, or "" if there is none. The
// alert was pending or firing during the evaluations from..to.
func (f *problemMatcher) find(w *ruleEvaluator, a *alert, from, to int) string {
	for _, t := range f.problems {
		s, reports := f.subjectOf(w.rule), false
		switch t.kind {
		case diskFull: // disk rules warn in advance; all other rules see only the consequences
			reports = s.disks || (s.cluster || len(s.groups) > 0) && w.elapsedAt(from) >= t.From
		case diskFilling:
			reports = s.disks
		case groupLagging:
			name := w.exposition.Spec.Groups[t.group].Name
			namesOtherGroup := func(label string) bool { return a.sample.Metric.Has(label) && a.sample.Metric.Get(label) != name }
			reports = s.groups[t.group] && w.elapsedAt(from)-w.queryOffset <= t.To && w.elapsedAt(to) >= t.From && !slices.ContainsFunc(scrape.GroupLabels(), namesOtherGroup)
		case overload:
			reports = s.cluster
		}
		if reports {
			return t.description
		}
	}
	return ""
}

// subjectOf returns a rule's subject, based on its selectors and those of the rules whose output it
// reads.
func (f *problemMatcher) subjectOf(r *rule) *ruleSubject {
	if known := f.subjects[r]; known != nil {
		return known
	}
	s := &ruleSubject{groups: map[int]bool{}}
	f.subjects[r] = s // stored before recursing, for rules that read their own output
	parser.Inspect(r.expr, func(node parser.Node, _ []parser.Node) error {
		if v, ok := node.(*parser.VectorSelector); ok {
			f.addSelector(s, v)
		}
		return nil
	})
	return s
}

func (f *problemMatcher) addSelector(s *ruleSubject, v *parser.VectorSelector) {
	e, name := f.evaluation, strings.ToLower(v.Name)
	switch writers := e.sources[v].writers; {
	case len(writers) > 0:
		for _, r := range writers {
			source := f.subjectOf(r)
			s.disks, s.cluster = s.disks || source.disks, s.cluster || source.cluster
			s.addGroups(e.exposition.Spec, v, func(g int) bool { return source.groups[g] })
		}
	case len(e.find(v.LabelMatchers)) == 0:
	case strings.HasPrefix(name, "kubelet_volume_"), strings.HasPrefix(name, "kafka_log_log_"), strings.Contains(name, "log_dir_size"):
		s.disks = true
	case slices.ContainsFunc(e.familiesNamed(v.Name), func(x *scrape.Family) bool { return x.Groups }):
		s.addGroups(e.exposition.Spec, v, func(int) bool { return true })
	default:
		s.cluster = true
	}
}

// addGroups adds the consumer groups that have series and that a selector does not exclude.
func (s *ruleSubject) addGroups(spec *scenario.Spec, v *parser.VectorSelector, hasSeries func(g int) bool) {
	for g := range spec.Groups {
		excludes := func(m *labels.Matcher) bool {
			return slices.Contains(scrape.GroupLabels(), m.Name) && !m.Matches(spec.Groups[g].Name)
		}
		if hasSeries(g) && !slices.ContainsFunc(v.LabelMatchers, excludes) {
			s.groups[g] = true
		}
	}
}
