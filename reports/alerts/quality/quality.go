// Package quality rates a set of alert rules for a cluster: which failures each rule detects and
// how soon, how often it fires on healthy days, which failures go undetected, and which rules are
// redundant.
package quality

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
)

// A Quality is the rating of a set of alert rules. `kafkasim alerts --json` writes it as JSON.
// Times are in seconds.
type Quality struct {
	Scenario              string     `json:"scenario"`
	DetectionDeadline     float64    `json:"within"`          // time within which a failure must be detected
	ScrapeInterval        float64    `json:"scrape_interval"` // also the uncertainty of all detection times
	HealthyDays           int        `json:"healthy_days"`
	HealthyDayDescription string     `json:"healthy"` // describes the events of a healthy day
	Rules                 []Rule     `json:"rules"`
	Failures              []Failure  `json:"failures"`
	RedundantRules        [][]string `json:"same"`    // groups of rules that detect the same failures at the same time
	Skipped               []string   `json:"skipped"` // failures that were not simulated, with the reasons
	Limitations           []string   `json:"limits"`  // where generated rules cannot be both timely and free of false alarms
}

// A Rule holds the healthy-day results of all alerting rules with one name.
type Rule struct {
	Name                string   `json:"rule"`
	FalseAlarmsPerMonth float64  `json:"false_a_month"`
	AlwaysFires         bool     `json:"always,omitempty"` // fires for more than half of the healthy time
	UnknownSelectors    []string `json:"unknown,omitempty"`
	LacksSeries         bool     `json:"blind,omitempty"`
	Error               string   `json:"error,omitempty"`

	SimilarSeries map[string][]string `json:"nearest,omitempty"` // the most similar existing series for each of UnknownSelectors
	// ReportedProblem is a phrase describing a real problem that the rule reports on days without a
	// failure.
	ReportedProblem string `json:"trouble,omitempty"`
}

// A Failure is one kind of simulated failure and how the rules responded to it.
type Failure struct {
	Name          string      `json:"failure"`
	Impact        string      `json:"harm"`    // describes lost records and violated objectives; "" if there are none
	IsSignificant bool        `json:"matters"` // has an impact or persists until an operator intervenes
	Runs          int         `json:"runs"`
	Alerts        []Detection `json:"alerts"`  // in the same order as Quality.Rules
	First         Detection   `json:"first"`   // earliest alert of each run, named after the most reliable and fastest rule
	Detected      bool        `json:"noticed"` // detected within the deadline in every run
}

// A Detection records how often and how soon a rule fired for a failure.
type Detection struct {
	Rule       string            `json:"rule"`
	FiredRuns  int               `json:"fired"` // number of runs in which the rule fired
	TimeToFire result.AlertTimes `json:"after"`
}

// DaysPerMonth is the length of the month to which false alarm rates refer.
const DaysPerMonth = 30

// AddHealthyDays fills in q.Rules from the alerts of all healthy days, whose total length is
// seconds.
func (q *Quality) AddHealthyDays(healthy []result.Alert, seconds float64) {
	for _, a := range result.MergeAlertsByName(healthy) {
		q.Rules = append(q.Rules, Rule{
			Name: a.Rule, FalseAlarmsPerMonth: float64(a.False) * DaysPerMonth / float64(q.HealthyDays), AlwaysFires: float64(a.FalseTime) > seconds/2, UnknownSelectors: a.Unknown, LacksSeries: a.Blind, Error: a.Error,
			SimilarSeries: a.Nearest, ReportedProblem: a.DescribeTrouble(),
		})
	}
}

// AddFailure adds a failure and the alerts that it triggered.
func (q *Quality) AddFailure(f Failure, alerts []result.Alert) {
	named, indexByName := result.MergeAlertsByName(alerts), map[string]int{}
	for i := range named {
		indexByName[named[i].Rule] = i
	}
	first := slices.Repeat([]float64{math.NaN()}, f.Runs)
	best := Detection{}
	for i := range q.Rules {
		r := &q.Rules[i]
		detection := Detection{Rule: r.Name, TimeToFire: result.SummarizeAlertTimes(nil)}
		if at, ok := indexByName[r.Name]; ok && !r.LacksSeries {
			detection.FiredRuns, detection.TimeToFire = named[at].DetectedRuns(), named[at].After
			result.KeepEarliest(first, named[at].Times)
		}
		if detection.FiredRuns > best.FiredRuns || detection.FiredRuns == best.FiredRuns && detection.TimeToFire.P50 < best.TimeToFire.P50 {
			best = detection
		}
		f.Alerts = append(f.Alerts, detection)
	}
	f.First = Detection{best.Rule, len(result.DropNaN(first)), result.SummarizeAlertTimes(first)}
	f.Detected = f.First.FiredRuns == f.Runs && float64(f.First.TimeToFire.Max) <= q.DetectionDeadline
	q.Failures = append(q.Failures, f)
}

// FindRedundantRules groups the rules that fire for the same failures at the same time. Call it
// after adding all failures.
func (q *Quality) FindRedundantRules() {
	q.RedundantRules = [][]string{}
	taken := make([]bool, len(q.Rules))
	for i := range q.Rules {
		redundant := []string{q.Rules[i].Name}
		for k := i + 1; k < len(q.Rules) && !taken[i] && q.DetectsAnyFailure(i); k++ {
			if !taken[k] && !slices.ContainsFunc(q.Failures, func(f Failure) bool {
				a, b := &f.Alerts[i], &f.Alerts[k]
				return a.FiredRuns != b.FiredRuns || math.Abs(float64(a.TimeToFire.P50-b.TimeToFire.P50)) > q.ScrapeInterval
			}) {
				redundant, taken[k] = append(redundant, q.Rules[k].Name), true
			}
		}
		if len(redundant) > 1 {
			q.RedundantRules = append(q.RedundantRules, redundant)
		}
	}
}

// DetectsAnyFailure reports whether the rule with the given index fires for any failure.
func (q *Quality) DetectsAnyFailure(rule int) bool {
	return slices.ContainsFunc(q.Failures, func(f Failure) bool { return f.Alerts[rule].FiredRuns > 0 })
}

// FalseAlarmsPerMonth returns the total false alarm rate of all rules that have the series they
// need.
func (q *Quality) FalseAlarmsPerMonth() (n float64) {
	for i := range q.Rules {
		if !q.Rules[i].LacksSeries {
			n += q.Rules[i].FalseAlarmsPerMonth
		}
	}
	return n
}
