package result

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
)

// An Alert is the outcome of one alerting rule for one stream, which is the cluster, topic or
// consumer group that the alert's labels name. Brokers and partitions are not told apart, because
// which of them a fault hits differs from run to run.
type Alert struct {
	Rule    string            `json:"rule"`
	Labels  map[string]string `json:"labels"` // labels common to all firings; the rule's own labels if it never fired
	Runs    int               `json:"runs"`
	Fired   int               `json:"fired"` // number of runs in which the alert fired
	After   AlertTimes        `json:"after"`
	False   int               `json:"false"`             // number of false alarms (firings without a fault or another real problem) in all runs
	Unknown []string          `json:"unknown,omitempty"` // selectors in the rule that match no series
	// Blind is true if the rule cannot observe the cluster at all because of the selectors in
	// Unknown.
	Blind       bool              `json:"blind,omitempty"`
	Error       string            `json:"error,omitempty"`       // error from the first evaluation that failed
	Annotations map[string]string `json:"annotations,omitempty"` // the rule's annotations at its first firing
	For         Figure            `json:"for"`                   // the rule's "for" duration, in seconds
	FalseTime   Figure            `json:"false_time"`            // total seconds of false alarms in all runs
	Groups      bool              `json:"of_groups,omitempty"`   // whether the rule queries consumer group series
	Faulted     int               `json:"faulted"`               // number of runs in which a fault occurred
	// Times and Due have one value per run, in seconds since the start of the run's first fault.
	// Times is when the alert fired. Due is when it would have fired, if it was still pending when
	// the load ended. Both are NaN where they do not apply.
	Times numbers `json:"times"`
	Due   numbers `json:"due"`

	Instances []AlertInstance     `json:"instances,omitempty"`
	Nearest   map[string][]string `json:"nearest,omitempty"` // the most similar existing series for each selector in Unknown

	Number int    `json:"number"`           // position of the rule among the alerting rules, from 1
	Stream string `json:"stream,omitempty"` // labels of the cluster, topic or group concerned, such as consumergroup=billing
}

// AlertTimes holds the median and the maximum of Alert.Times, in seconds.
type AlertTimes struct {
	P50 Figure `json:"p50"`
	Max Figure `json:"max"`
}

// SummarizeAlertTimes returns the median and the maximum of times, ignoring NaN values.
func SummarizeAlertTimes(times []float64) AlertTimes {
	sorted := slices.Sorted(slices.Values(DropNaN(times)))
	n := len(sorted)
	if n == 0 {
		return AlertTimes{UnknownFigure(), UnknownFigure()}
	}
	return AlertTimes{Figure(RoundSignificant((sorted[(n-1)/2]+sorted[n/2])/2, 9)), Figure(sorted[n-1])}
}

// DetectedRuns returns the number of runs in which the alert fired because of a fault.
func (a *Alert) DetectedRuns() int { return len(DropNaN(a.Times)) }

// Title returns the rule name followed by the labels of the alert's stream.
func (a *Alert) Title() string { return a.InstanceTitle(a.Stream) }

// MergeAlerts combines several alerts into one that fires, in each run, as soon as any of them
// fires.
func MergeAlerts(alerts []Alert) Alert {
	merged := alerts[0]
	merged.Times, merged.Due, merged.Instances = slices.Clone(merged.Times), slices.Clone(merged.Due), slices.Clone(merged.Instances)
	for i := 1; i < len(alerts); i++ {
		a := &alerts[i]
		KeepEarliest(merged.Times, a.Times)
		KeepEarliest(merged.Due, a.Due)
		merged.Instances = append(merged.Instances, a.Instances...)
		merged.Fired, merged.False, merged.Blind = max(merged.Fired, a.Fired), merged.False+a.False, merged.Blind && a.Blind
		merged.Error, merged.FalseTime, merged.Labels = cmp.Or(merged.Error, a.Error), max(merged.FalseTime, a.FalseTime), SharedLabels(merged.Labels, a.Labels)
		if a.Stream != merged.Stream {
			merged.Stream = ""
		}
	}
	merged.Fired, merged.After = max(merged.Fired, merged.DetectedRuns()), SummarizeAlertTimes(merged.Times)
	return merged
}

// KeepEarliest replaces each element of times with the corresponding element of others if that is
// earlier, or if the element of times is NaN.
func KeepEarliest(times, others []float64) {
	for run := range min(len(times), len(others)) {
		if math.IsNaN(times[run]) || others[run] < times[run] {
			times[run] = others[run]
		}
	}
}

// MergeAlertsByName merges all alerts that have the same rule name. The result is in the order of
// the rules.
func MergeAlertsByName(alerts []Alert) []Alert {
	var names []string
	byName := map[string][]Alert{}
	for _, a := range alerts {
		if byName[a.Rule] == nil {
			names = append(names, a.Rule)
		}
		byName[a.Rule] = append(byName[a.Rule], a)
	}
	all := make([]Alert, len(names))
	for i, name := range names {
		var unknown []string
		nearest := map[string][]string{}
		for _, a := range byName[name] {
			unknown = append(unknown, a.Unknown...)
			maps.Copy(nearest, a.Nearest)
		}
		effective := slices.DeleteFunc(slices.Clone(byName[name]), func(a Alert) bool { return a.Blind })
		if len(effective) == 0 {
			effective = byName[name]
		}
		all[i] = MergeAlerts(effective)
		all[i].Unknown, all[i].Nearest = slices.Compact(unknown), nearest
	}
	return all
}

// SharedLabels returns the labels that have the same value in a and b.
func SharedLabels(a, b map[string]string) map[string]string {
	shared := map[string]string{}
	maps.Copy(shared, a)
	maps.DeleteFunc(shared, func(name, value string) bool { return b[name] != value })
	return shared
}

// AggregateAlerts combines the alerts of several runs into the form used by Set.Alerts.
func AggregateAlerts(runs [][]Alert) []Alert {
	var agg alertAggregator
	for _, run := range runs {
		agg.add(run)
	}
	return agg.list()
}

// alertAggregator accumulates alerts over runs. For each rule, a run reports one alert with an
// empty Stream, which describes the rule itself, and one alert for each stream in which the rule
// was pending or firing.
type alertAggregator struct {
	runs       int
	alerts     []Alert
	indexByKey map[alertKey]int
}

type alertKey struct {
	ruleNumber int
	stream     string
}

func (agg *alertAggregator) add(run []Alert) {
	if len(run) == 0 {
		return
	}
	if agg.indexByKey == nil {
		agg.indexByKey = map[alertKey]int{}
	}
	for i := range run {
		a := &run[i]
		at, known := agg.indexByKey[alertKey{a.Number, a.Stream}]
		if !known {
			first := *a
			first.Fired, first.False, first.FalseTime, first.Faulted, first.Times, first.Due, first.Instances = 0, 0, 0, 0, nil, nil, nil
			at, agg.alerts = len(agg.alerts), append(agg.alerts, first)
			agg.indexByKey[alertKey{a.Number, a.Stream}] = at
		}
		agg.alerts[at].add(a, agg.runs)
	}
	agg.runs++
}

// add merges the alert of one more run into a. previousRuns is the number of runs before that one.
func (a *Alert) add(run *Alert, previousRuns int) {
	switch {
	case run.Fired == 0:
	case a.Fired == 0:
		a.Labels, a.Annotations = run.Labels, run.Annotations
	default:
		a.Labels = SharedLabels(a.Labels, run.Labels)
	}
	a.Fired, a.False, a.FalseTime, a.Faulted = a.Fired+run.Fired, a.False+run.False, a.FalseTime+run.FalseTime, a.Faulted+run.Faulted
	a.Times, a.Due = append(padWithNaN(a.Times, previousRuns), run.Times...), append(padWithNaN(a.Due, previousRuns), run.Due...)
	a.Unknown = slices.DeleteFunc(slices.Clone(a.Unknown), func(text string) bool { return !slices.Contains(run.Unknown, text) })
	a.Blind, a.Error, a.Instances = a.Blind && run.Blind, cmp.Or(a.Error, run.Error), addInstances(a.Instances, run.Instances)
}

// padWithNaN appends NaN to times until it has one value for each of the given number of runs.
func padWithNaN(times numbers, runs int) numbers {
	for len(times) < runs {
		times = append(times, math.NaN())
	}
	return times
}

// list returns the aggregated alerts. It omits a rule's stream-less alert if the rule has
// per-stream alerts and the stream-less one neither fired nor was pending.
func (agg *alertAggregator) list() []Alert {
	hasStreams := map[int]bool{}
	for i := range agg.alerts {
		hasStreams[agg.alerts[i].Number] = hasStreams[agg.alerts[i].Number] || agg.alerts[i].Stream != ""
	}
	var all []Alert
	for _, a := range agg.alerts {
		if a.Stream == "" && hasStreams[a.Number] && a.Fired == 0 && len(DropNaN(a.Due)) == 0 {
			continue
		}
		rule := &agg.alerts[agg.indexByKey[alertKey{a.Number, ""}]]
		a.Runs, a.Faulted, a.Unknown, a.Blind, a.Error = agg.runs, rule.Faulted, rule.Unknown, rule.Blind, rule.Error
		a.Times, a.Due = padWithNaN(slices.Clone(a.Times), agg.runs), padWithNaN(slices.Clone(a.Due), agg.runs)
		a.After = SummarizeAlertTimes(a.Times)
		all = append(all, a)
	}
	slices.SortStableFunc(all, func(a, b Alert) int {
		return cmp.Or(a.Number-b.Number, b.Fired-a.Fired, strings.Compare(a.Stream, b.Stream))
	})
	return all
}
