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

// These limits are judgements of what an operator wants to hear of. docs/alerts.md lists them.
const (
	maxLag              = 30 * time.Second
	maxLagInMaintenance = 10 * time.Minute // more than a deploy of a group takes
	maxDiskUse          = 0.8
)

// A trouble is a real problem that needs no injected fault, such as a full disk.
type trouble struct {
	scrape.Span
	kind  troubleKind
	group int    // for groupBehind, in Spec.Groups
	text  string // a clause, which is the same in all runs
}

type troubleKind int

const (
	diskFull troubleKind = iota
	diskFilling
	groupBehind
	overload
)

// findTroubles returns the troubles of a run without faults, the most specific first.
func findTroubles(run *scrape.Run) []trouble {
	all := findDiskTroubles(run)
	for g := range run.Groups {
		limit, text := lagLimit(run, g), "the group "+run.Spec.Groups[g].Name+" fell behind"
		for k := 1; k < run.Count; k++ {
			from := k
			for k < run.Count && run.Groups[g].Behind.At(k) > limit {
				k++
			}
			if k > from {
				all = append(all, trouble{Span: scrape.Span{From: run.At(from), To: run.At(k)}, kind: groupBehind, group: g, text: text})
			}
		}
	}
	switch whole := (scrape.Span{To: scenario.Forever}); {
	case run.Overloaded:
		all = append(all, trouble{Span: whole, kind: overload, text: "brokers were overloaded"})
	case run.Dropped && run.DiskFull == 0 && !run.HasMaintenance:
		all = append(all, trouble{Span: whole, kind: overload, text: "producers could not deliver all records"})
	}
	return all
}

func findDiskTroubles(run *scrape.Run) []trouble {
	switch {
	case run.DiskFull > 0:
		return []trouble{{Span: scrape.Span{From: run.DiskFull, To: scenario.Forever}, kind: diskFull, text: "a disk filled up and stopped its broker"}}
	case isDiskFilling(run):
		return []trouble{{kind: diskFilling, text: "a disk was filling up"}}
	}
	return nil
}

// isDiskFilling reports whether the data that retention keeps at the run's mean rate nearly fills a disk.
func isDiskFilling(run *scrape.Run) bool {
	last := run.Count - 1
	if !run.Spec.DisksHaveSize() || last < 1 {
		return false
	}
	kept := make([]float64, len(run.Nodes))
	for i := range run.Partitions {
		p := &run.Partitions[i]
		rate := scrape.RecordBytes(run.Spec, p.Topic) * meanRate(run, p)
		for _, c := range p.Copies {
			if !math.IsNaN(c.Bytes.At(last)) {
				kept[c.Node] += run.Spec.Keeps(p.Topic, rate, scenario.Year, 1)
			}
		}
	}
	for i := range run.Nodes {
		if n := &run.Nodes[i]; n.Broker {
			if size := float64(run.Spec.Clusters[n.Cluster].Brokers[n.ID-1].Hardware.Disk); size > 0 && kept[i] > maxDiskUse*size {
				return true
			}
		}
	}
	return false
}

// meanRate returns the records per second that a partition received in a run.
func meanRate(run *scrape.Run, p *scrape.Partition) float64 {
	last := run.Count - 1
	if rate := (p.End.At(last) - p.End.At(0)) / max(run.At(last).Seconds(), 1); rate > 0 {
		return rate
	}
	return 0 // also for a partition that did not exist throughout
}

// lagLimit returns the lag, in seconds, above which a group is in trouble.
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
			for _, read := range run.Groups[g].Reads {
				rate += meanRate(run, &run.Partitions[read.Partition])
			}
			if rate > 0 {
				limit = min(limit, o.Value/rate)
			}
		}
	}
	return limit
}

// A subject is what the series of a rule describe.
type subject struct {
	disks   bool
	cluster bool         // any series that is not about disks or consumer groups
	groups  map[int]bool // by index in Spec.Groups
}

// A troubleFinder matches alerts with troubles.
type troubleFinder struct {
	evaluation *evaluation
	all        []trouble
	subjects   map[*rule]*subject
}

func newTroubleFinder(e *evaluation) *troubleFinder {
	return &troubleFinder{evaluation: e, subjects: map[*rule]*subject{}}
}

// find returns the text of a trouble that an alert reports, or "". The alert was pending or firing from
// one evaluation to another.
func (f *troubleFinder) find(w *work, a *alert, from, to int) string {
	for _, t := range f.all {
		s, reports := f.subjectOf(w.rule), false
		switch t.kind {
		case diskFull: // rules on disks warn in advance, and all others see the consequences
			reports = s.disks || (s.cluster || len(s.groups) > 0) && w.since(from) >= t.From
		case diskFilling:
			reports = s.disks
		case groupBehind:
			name := w.exposition.Spec.Groups[t.group].Name
			isOfAnother := func(label string) bool { return a.sample.Metric.Has(label) && a.sample.Metric.Get(label) != name }
			reports = s.groups[t.group] && w.since(from)-w.delay <= t.To && w.since(to) >= t.From && !slices.ContainsFunc(scrape.GroupLabels(), isOfAnother)
		case overload:
			reports = s.cluster
		}
		if reports {
			return t.text
		}
	}
	return ""
}

// subjectOf examines the selectors of a rule, and those of the rules whose output it reads.
func (f *troubleFinder) subjectOf(r *rule) *subject {
	if known := f.subjects[r]; known != nil {
		return known
	}
	s := &subject{groups: map[int]bool{}}
	f.subjects[r] = s // before the recursion, for rules that read their own output
	parser.Inspect(r.expr, func(node parser.Node, _ []parser.Node) error {
		if v, ok := node.(*parser.VectorSelector); ok {
			f.addSelector(s, v)
		}
		return nil
	})
	return s
}

func (f *troubleFinder) addSelector(s *subject, v *parser.VectorSelector) {
	e, name := f.evaluation, strings.ToLower(v.Name)
	switch writers := e.feeds[v].writers; {
	case len(writers) > 0:
		for _, r := range writers {
			through := f.subjectOf(r)
			s.disks, s.cluster = s.disks || through.disks, s.cluster || through.cluster
			s.addGroups(e.exposition.Spec, v, func(g int) bool { return through.groups[g] })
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
func (s *subject) addGroups(spec *scenario.Spec, v *parser.VectorSelector, hasSeries func(g int) bool) {
	for g := range spec.Groups {
		excludes := func(m *labels.Matcher) bool {
			return slices.Contains(scrape.GroupLabels(), m.Name) && !m.Matches(spec.Groups[g].Name)
		}
		if hasSeries(g) && !slices.ContainsFunc(v.LabelMatchers, excludes) {
			s.groups[g] = true
		}
	}
}
