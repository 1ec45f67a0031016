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
	Scenario string `json:"scenario"`
	// time within which an alert must fire after a failure starts, in seconds
	DetectionDeadline float64 `json:"within"`
	// seconds between scrapes, which limits the precision of detection times
	ScrapeInterval  float64 `json:"scrape_interval"`
	HealthyDayCount int     `json:"healthy_days"`
	// description of the routine events, such as deployments, on a simulated day without failures
	HealthyDayDescription string     `json:"healthy"`
	Rules                 []Rule     `json:"rules"`
	Failures              []Failure  `json:"failures"`
	RedundantRules        [][]string `json:"same"`    // groups of rules that detect the same failures at the same time
	SkippedFailures       []string   `json:"skipped"` // failures that were not simulated, with the reasons
	// sentences that explain where the generated rules cannot be both timely and free of false alarms
	Limitations []string `json:"limits"`
}

// A Rule holds the false alarm rate and the errors of all alerting rules with one name, from
// simulated days without failures.
type Rule struct {
	Name                string  `json:"rule"`
	FalseAlarmsPerMonth float64 `json:"false_a_month"`
	// true if the rule fires more than half of the time on days without failures
	AlwaysFires      bool     `json:"always,omitempty"`
	UnknownSelectors []string `json:"unknown,omitempty"`
	LacksSeries      bool     `json:"blind,omitempty"`
	Error            string   `json:"error,omitempty"`

	// the most similar existing series for each of UnknownSelectors
	SimilarSeries map[string][]string `json:"nearest,omitempty"`
	// ReportedProblem is a phrase describing a real problem that the rule reports on days without a
	// failure.
	ReportedProblem string `json:"trouble,omitempty"`
}

// A Failure is one kind of simulated failure and how the rules responded to it.
type Failure struct {
	Name string `json:"failure"`
	// description of the lost records and violated objectives; "" if there are none
	Impact string `json:"harm"`
	// true if the failure has an impact or persists until an operator intervenes
	IsSignificant bool `json:"matters"`
	RunCount      int  `json:"runs"`
	// how often and how soon each rule fired, in the order of Quality.Rules
	DetectionsByRule []Detection `json:"alerts"`
	// timing of the first alert from any rule; Rule names the rule that fired most often, then soonest
	EarliestDetection Detection `json:"first"`
	// true if, in every run, some rule fired within the detection deadline
	DetectedInTime bool `json:"noticed"`
}

// A Detection records how often and how soon a rule fired for a failure.
type Detection struct {
	Rule          string            `json:"rule"`
	FiredRunCount int               `json:"fired"` // number of runs in which the rule fired
	TimeToFire    result.AlertTimes `json:"after"`
}

// DaysPerMonth is the length of the month to which false alarm rates refer.
const DaysPerMonth = 30

// AddHealthyDays fills in q.Rules from the alerts that fired on the simulated days without
// failures. seconds is the total length of those days.
func (q *Quality) AddHealthyDays(healthy []result.Alert, seconds float64) {
	for _, a := range result.MergeAlertsByName(healthy) {
		q.Rules = append(q.Rules, Rule{
			Name:                a.Rule,
			FalseAlarmsPerMonth: float64(a.False) * DaysPerMonth / float64(q.HealthyDayCount),
			AlwaysFires:         float64(a.FalseTime) > seconds/2,
			UnknownSelectors:    a.Unknown,
			LacksSeries:         a.Blind,
			Error:               a.Error,
			SimilarSeries:       a.Nearest,
			ReportedProblem:     a.DescribeProblemsWithoutFault(),
		})
	}
}

// AddFailure adds a failure and the alerts that it triggered.
func (q *Quality) AddFailure(f Failure, alerts []result.Alert) {
	named := result.MergeAlertsByName(alerts)
	indexByName := map[string]int{}
	for i := range named {
		indexByName[named[i].Rule] = i
	}
	first := slices.Repeat([]float64{math.NaN()}, f.RunCount)
	best := Detection{}
	for i := range q.Rules {
		r := &q.Rules[i]
		detection := Detection{Rule: r.Name, TimeToFire: result.SummarizeAlertDelays(nil)}
		if at, ok := indexByName[r.Name]; ok && !r.LacksSeries {
			detection.FiredRunCount = named[at].RunsWithFaultDetected()
			detection.TimeToFire = named[at].After
			result.KeepEarliestTimes(first, named[at].Times)
		}
		if detection.FiredRunCount > best.FiredRunCount ||
			(detection.FiredRunCount == best.FiredRunCount && detection.TimeToFire.P50 < best.TimeToFire.P50) {
			best = detection
		}
		f.DetectionsByRule = append(f.DetectionsByRule, detection)
	}
	f.EarliestDetection = Detection{best.Rule, len(result.DropNaN(first)), result.SummarizeAlertDelays(first)}
	f.DetectedInTime = f.EarliestDetection.FiredRunCount == f.RunCount &&
		float64(f.EarliestDetection.TimeToFire.Max) <= q.DetectionDeadline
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
				a, b := &f.DetectionsByRule[i], &f.DetectionsByRule[k]
				return a.FiredRunCount != b.FiredRunCount ||
					math.Abs(float64(a.TimeToFire.P50-b.TimeToFire.P50)) > q.ScrapeInterval
			}) {
				redundant = append(redundant, q.Rules[k].Name)
				taken[k] = true
			}
		}
		if len(redundant) > 1 {
			q.RedundantRules = append(q.RedundantRules, redundant)
		}
	}
}

// DetectsAnyFailure reports whether the rule with the given index fires for any failure.
func (q *Quality) DetectsAnyFailure(rule int) bool {
	return slices.ContainsFunc(q.Failures, func(f Failure) bool { return f.DetectionsByRule[rule].FiredRunCount > 0 })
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
