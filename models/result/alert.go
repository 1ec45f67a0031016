package result

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
)

// An Alert is what became of an alerting rule for one cluster, topic or group, as far as its labels name one. Brokers
// and partitions are taken together: which of them a fault hits differs from run to run.
type Alert struct {
	Rule    string            `json:"rule"`
	Labels  map[string]string `json:"labels"` // that all its firings share; the rule's own where it never fired
	Runs    int               `json:"runs"`
	Fired   int               `json:"fired"` // runs in which it did
	After   AlertTimes        `json:"after"`
	False   int               `json:"false"`             // false alarms: firings without a fault or other trouble, in all runs
	Unknown []string          `json:"unknown,omitempty"` // its selectors that match no series
	// Blind is that it says nothing about the cluster without those.
	Blind       bool              `json:"blind,omitempty"`
	Error       string            `json:"error,omitempty"`       // of the first evaluation that failed
	Annotations map[string]string `json:"annotations,omitempty"` // as they were when it first fired
	For         Figure            `json:"for"`                   // seconds
	FalseTime   Figure            `json:"false_time"`            // seconds for which it fired falsely, in all runs
	Groups      bool              `json:"of_groups,omitempty"`   // it reads series of consumer groups
	Faulted     int               `json:"faulted"`               // runs in which something broke
	// By run, in seconds from the start of its first fault: when it fired, and, where it was pending when the load
	// ended, when it would have. NaN where it did not.
	Times numbers `json:"times"`
	Due   numbers `json:"due"`

	Instances []AlertInstance     `json:"instances,omitempty"`
	Nearest   map[string][]string `json:"nearest,omitempty"` // the most similar series, by selector of Unknown

	Number int    `json:"number"`           // of its rule among the alerting ones, from 1
	Stream string `json:"stream,omitempty"` // whose it is, in labels: consumergroup=billing
}

// AlertTimes sum up Alert.Times.
type AlertTimes struct {
	P50 Figure `json:"p50"`
	Max Figure `json:"max"`
}

// AlertTimesOf sums up times, of which NaN are none.
func AlertTimesOf(times []float64) AlertTimes {
	seen := slices.Sorted(slices.Values(Observed(times)))
	n := len(seen)
	if n == 0 {
		return AlertTimes{NoFigure(), NoFigure()}
	}
	return AlertTimes{Figure(Round((seen[(n-1)/2]+seen[n/2])/2, 9)), Figure(seen[n-1])}
}

// Caught is in how many runs it fired because something was broken.
func (a *Alert) Caught() int { return len(Observed(a.Times)) }

// Title is its rule's name, and whose it is.
func (a *Alert) Title() string { return a.InstanceTitle(a.Stream) }

// Together is one alert for several: in each run it fires when the first of them does.
func Together(alerts []Alert) Alert {
	all := alerts[0]
	all.Times, all.Due, all.Instances = slices.Clone(all.Times), slices.Clone(all.Due), slices.Clone(all.Instances)
	for i := 1; i < len(alerts); i++ {
		a := &alerts[i]
		Earliest(all.Times, a.Times)
		Earliest(all.Due, a.Due)
		all.Instances = append(all.Instances, a.Instances...)
		all.Fired, all.False, all.Blind = max(all.Fired, a.Fired), all.False+a.False, all.Blind && a.Blind
		all.Error, all.FalseTime, all.Labels = cmp.Or(all.Error, a.Error), max(all.FalseTime, a.FalseTime), SharedLabels(all.Labels, a.Labels)
		if a.Stream != all.Stream {
			all.Stream = ""
		}
	}
	all.Fired, all.After = max(all.Fired, all.Caught()), AlertTimesOf(all.Times)
	return all
}

// Earliest lowers times, run by run, to others.
func Earliest(times, others []float64) {
	for run := range min(len(times), len(others)) {
		if math.IsNaN(times[run]) || others[run] < times[run] {
			times[run] = others[run]
		}
	}
}

// ByName has one alert for all that rules of one name have brought, in the order of the rules.
func ByName(alerts []Alert) []Alert {
	var names []string
	named := map[string][]Alert{}
	for _, a := range alerts {
		if named[a.Rule] == nil {
			names = append(names, a.Rule)
		}
		named[a.Rule] = append(named[a.Rule], a)
	}
	all := make([]Alert, len(names))
	for i, name := range names {
		var unknown []string
		nearest := map[string][]string{}
		for _, a := range named[name] {
			unknown = append(unknown, a.Unknown...)
			maps.Copy(nearest, a.Nearest)
		}
		seeing := slices.DeleteFunc(slices.Clone(named[name]), func(a Alert) bool { return a.Blind })
		if len(seeing) == 0 {
			seeing = named[name]
		}
		all[i] = Together(seeing)
		all[i].Unknown, all[i].Nearest = slices.Compact(unknown), nearest
	}
	return all
}

// SharedLabels are those that two alerts have alike.
func SharedLabels(a, b map[string]string) map[string]string {
	shared := map[string]string{}
	maps.Copy(shared, a)
	maps.DeleteFunc(shared, func(name, value string) bool { return b[name] != value })
	return shared
}

// SumAlerts are the alerts of a Set with some runs.
func SumAlerts(runs [][]Alert) []Alert {
	var s alertSums
	for _, run := range runs {
		s.add(run)
	}
	return s.list()
}

// alertSums adds up the alerts of runs. Each run has one for each rule without a Stream, which says what is known of the
// rule itself, and one for each stream in which it was pending or firing.
type alertSums struct {
	runs  int
	all   []Alert
	place map[alertKey]int
}

type alertKey struct {
	number int
	stream string
}

func (s *alertSums) add(run []Alert) {
	if len(run) == 0 {
		return
	}
	if s.place == nil {
		s.place = map[alertKey]int{}
	}
	for i := range run {
		a := &run[i]
		at, known := s.place[alertKey{a.Number, a.Stream}]
		if !known {
			first := *a
			first.Fired, first.False, first.FalseTime, first.Faulted, first.Times, first.Due, first.Instances = 0, 0, 0, 0, nil, nil, nil
			at, s.all = len(s.all), append(s.all, first)
			s.place[alertKey{a.Number, a.Stream}] = at
		}
		s.all[at].add(a, s.runs)
	}
	s.runs++
}

// add takes what a run has to say, when so many are done.
func (a *Alert) add(run *Alert, done int) {
	switch {
	case run.Fired == 0:
	case a.Fired == 0:
		a.Labels, a.Annotations = run.Labels, run.Annotations
	default:
		a.Labels = SharedLabels(a.Labels, run.Labels)
	}
	a.Fired, a.False, a.FalseTime, a.Faulted = a.Fired+run.Fired, a.False+run.False, a.FalseTime+run.FalseTime, a.Faulted+run.Faulted
	a.Times, a.Due = append(filled(a.Times, done), run.Times...), append(filled(a.Due, done), run.Due...)
	a.Unknown = slices.DeleteFunc(slices.Clone(a.Unknown), func(text string) bool { return !slices.Contains(run.Unknown, text) })
	a.Blind, a.Error, a.Instances = a.Blind && run.Blind, cmp.Or(a.Error, run.Error), addInstances(a.Instances, run.Instances)
}

// filled has a value for each of so many runs.
func filled(times numbers, runs int) numbers {
	for len(times) < runs {
		times = append(times, math.NaN())
	}
	return times
}

// list leaves out the alert that stands for a rule where those of its streams tell all.
func (s *alertSums) list() []Alert {
	streams := map[int]bool{}
	for i := range s.all {
		streams[s.all[i].Number] = streams[s.all[i].Number] || s.all[i].Stream != ""
	}
	var all []Alert
	for _, a := range s.all {
		if a.Stream == "" && streams[a.Number] && a.Fired == 0 && len(Observed(a.Due)) == 0 {
			continue
		}
		rule := &s.all[s.place[alertKey{a.Number, ""}]]
		a.Runs, a.Faulted, a.Unknown, a.Blind, a.Error = s.runs, rule.Faulted, rule.Unknown, rule.Blind, rule.Error
		a.Times, a.Due = filled(slices.Clone(a.Times), s.runs), filled(slices.Clone(a.Due), s.runs)
		a.After = AlertTimesOf(a.Times)
		all = append(all, a)
	}
	slices.SortStableFunc(all, func(a, b Alert) int {
		return cmp.Or(a.Number-b.Number, b.Fired-a.Fired, strings.Compare(a.Stream, b.Stream))
	})
	return all
}
