package result

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/format"
)

// An Alert is the outcome of one Prometheus alerting rule for one cluster, topic or consumer group.
// Firings for different brokers or partitions are combined, because an injected fault hits
// different ones in each run.
type Alert struct {
	Rule string `json:"rule"`
	// Prometheus labels that all firings share; the rule's own labels if the alert never fired
	Labels map[string]string `json:"labels"`
	Runs   int               `json:"runs"`
	Fired  int               `json:"fired"` // number of runs in which the alert fired
	After  AlertTimes        `json:"after"`
	// number of false alarms (firings without a fault or another real problem) in all runs
	False   int      `json:"false"`
	Unknown []string `json:"unknown,omitempty"` // the rule's PromQL selectors that match no time series
	// Blind is true if the alerting rule cannot detect anything, because the time series that it
	// needs do not exist. Unknown lists the selectors that match no series.
	Blind bool `json:"blind,omitempty"`
	// error message of the first failed evaluation of the rule; "" if none failed
	Error string `json:"error,omitempty"`
	// the rule's Prometheus annotations, as they were when the alert first fired
	Annotations map[string]string `json:"annotations,omitempty"`
	For         Figure            `json:"for"` // the rule's "for" duration, in seconds
	// total duration of the false alarms in all runs, in seconds
	FalseTime Figure `json:"false_time"`
	Groups    bool   `json:"of_groups,omitempty"` // whether the rule queries consumer group series
	Faulted   int    `json:"faulted"`             // number of runs with at least one injected fault
	// Times holds the time at which the alert fired in each run. Due holds the time at which it
	// would have fired, for a run that stopped producing while the alert was still pending. Both
	// are in seconds since the run's first injected fault began. An element is NaN if the run has
	// no such time.
	Times numbers `json:"times"`
	Due   numbers `json:"due"`

	Instances []AlertInstance `json:"instances,omitempty"`
	// for each selector that matches no series, the most similar series that exist
	Nearest map[string][]string `json:"nearest,omitempty"`

	Number int `json:"number"` // position of this alerting rule among all alerting rules, starting at 1
	// labels that identify the affected cluster, topic or group, such as consumergroup=billing
	Stream string `json:"stream,omitempty"`
}

// AlertTimes holds the median and the maximum delay, in seconds, from the first injected fault of a
// run until an alert fired.
type AlertTimes struct {
	P50 Figure `json:"p50"`
	Max Figure `json:"max"`
}

// SummarizeAlertDelays returns the median and the maximum of times, ignoring NaN values.
func SummarizeAlertDelays(times []float64) AlertTimes {
	sorted := slices.Sorted(slices.Values(DropNaN(times)))
	n := len(sorted)
	if n == 0 {
		return AlertTimes{UnknownFigure(), UnknownFigure()}
	}
	return AlertTimes{Figure(format.RoundSignificant((sorted[(n-1)/2]+sorted[n/2])/2, 9)), Figure(sorted[n-1])}
}

// RunsWithFaultDetected returns the number of runs in which the alert fired because of an injected
// fault.
func (a *Alert) RunsWithFaultDetected() int { return len(DropNaN(a.Times)) }

// Title returns the rule name followed by the labels of the cluster, topic or consumer group that
// the alert concerns.
func (a *Alert) Title() string { return a.InstanceTitle(a.Stream) }

// MergeAlerts combines several alerts into one that fires, in each run, as soon as any of them
// fires.
func MergeAlerts(alerts []Alert) Alert {
	merged := alerts[0]
	merged.Times = slices.Clone(merged.Times)
	merged.Due = slices.Clone(merged.Due)
	merged.Instances = slices.Clone(merged.Instances)
	for i := 1; i < len(alerts); i++ {
		a := &alerts[i]
		KeepEarliestTimes(merged.Times, a.Times)
		KeepEarliestTimes(merged.Due, a.Due)
		merged.Instances = append(merged.Instances, a.Instances...)
		merged.Fired = max(merged.Fired, a.Fired)
		merged.False += a.False
		merged.Blind = merged.Blind && a.Blind
		merged.Error = cmp.Or(merged.Error, a.Error)
		merged.FalseTime = max(merged.FalseTime, a.FalseTime)
		merged.Labels = SharedLabels(merged.Labels, a.Labels)
		if a.Stream != merged.Stream {
			merged.Stream = ""
		}
	}
	merged.Fired = max(merged.Fired, merged.RunsWithFaultDetected())
	merged.After = SummarizeAlertDelays(merged.Times)
	return merged
}

// KeepEarliestTimes merges two lists of per-run times. It sets times[i] to otherTimes[i] if
// otherTimes[i] is earlier or times[i] is NaN.
func KeepEarliestTimes(times, otherTimes []float64) {
	for run := range min(len(times), len(otherTimes)) {
		if math.IsNaN(times[run]) || otherTimes[run] < times[run] {
			times[run] = otherTimes[run]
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
		all[i].Unknown = slices.Compact(unknown)
		all[i].Nearest = nearest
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

// AggregateAlerts combines the alert outcomes of several runs. It returns one Alert for each rule
// and affected cluster, topic or consumer group, as in Set.Alerts.
func AggregateAlerts(runs [][]Alert) []Alert {
	var agg alertAggregator
	for _, run := range runs {
		agg.addRun(run)
	}
	return agg.aggregatedAlerts()
}

// alertAggregator accumulates alerts over runs. For each alerting rule, a run reports one Alert
// with an empty Stream field, which describes the rule itself. It also reports one Alert for each
// cluster, topic or consumer group for which the rule was pending or firing.
type alertAggregator struct {
	runCount   int
	alerts     []Alert
	indexByKey map[alertKey]int
}

type alertKey struct {
	ruleNumber     int
	resourceLabels string
}

func (agg *alertAggregator) addRun(run []Alert) {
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
			first.Fired = 0
			first.False = 0
			first.FalseTime = 0
			first.Faulted = 0
			first.Times = nil
			first.Due = nil
			first.Instances = nil
			at = len(agg.alerts)
			agg.alerts = append(agg.alerts, first)
			agg.indexByKey[alertKey{a.Number, a.Stream}] = at
		}
		agg.alerts[at].mergeRun(a, agg.runCount)
	}
	agg.runCount++
}

// mergeRun merges one more run's outcome of the same alert into a. previousRuns is the number of
// runs that were aggregated earlier.
func (a *Alert) mergeRun(run *Alert, previousRuns int) {
	switch {
	case run.Fired == 0:
	case a.Fired == 0:
		a.Labels = run.Labels
		a.Annotations = run.Annotations
	default:
		a.Labels = SharedLabels(a.Labels, run.Labels)
	}
	a.Fired += run.Fired
	a.False += run.False
	a.FalseTime += run.FalseTime
	a.Faulted += run.Faulted
	a.Times = append(padWithNaN(a.Times, previousRuns), run.Times...)
	a.Due = append(padWithNaN(a.Due, previousRuns), run.Due...)
	a.Unknown = slices.DeleteFunc(slices.Clone(a.Unknown), func(text string) bool {
		return !slices.Contains(run.Unknown, text)
	})
	a.Blind = a.Blind && run.Blind
	a.Error = cmp.Or(a.Error, run.Error)
	a.Instances = mergeAlertInstances(a.Instances, run.Instances)
}

// padWithNaN appends NaN to times until it has one value for each of the given number of runs.
func padWithNaN(times numbers, runs int) numbers {
	for len(times) < runs {
		times = append(times, math.NaN())
	}
	return times
}

// aggregatedAlerts returns the alerts of all runs combined. Each rule has one general entry, and
// may have entries for specific clusters, topics or consumer groups. If a rule has specific
// entries, its general entry is returned only if that entry fired or was pending.
func (agg *alertAggregator) aggregatedAlerts() []Alert {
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
		a.Runs = agg.runCount
		a.Faulted = rule.Faulted
		a.Unknown = rule.Unknown
		a.Blind = rule.Blind
		a.Error = rule.Error
		a.Times = padWithNaN(slices.Clone(a.Times), agg.runCount)
		a.Due = padWithNaN(slices.Clone(a.Due), agg.runCount)
		a.After = SummarizeAlertDelays(a.Times)
		all = append(all, a)
	}
	slices.SortStableFunc(all, func(a, b Alert) int {
		return cmp.Or(a.Number-b.Number, b.Fired-a.Fired, strings.Compare(a.Stream, b.Stream))
	})
	return all
}
