// Package quality is how good a set of alert rules is for a cluster: which failure each rule tells of and how soon, how
// often it fires on healthy days, which failure nobody notices, and which rules say the same.
package quality

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
)

// A Quality is that of some rules. Its JSON form is what `kafkasim alerts --json` writes; times are in seconds.
type Quality struct {
	Scenario string     `json:"scenario"`
	Within   float64    `json:"within"`          // a failure is to be told
	Scrape   float64    `json:"scrape_interval"` // by which times are uncertain
	Days     int        `json:"healthy_days"`
	Healthy  string     `json:"healthy"` // what happens on them
	Rules    []Rule     `json:"rules"`
	Failures []Failure  `json:"failures"`
	Same     [][]string `json:"same"`    // rules that tell of the same failures at the same time
	Skipped  []string   `json:"skipped"` // failures that were not simulated, and why
	Limits   []string   `json:"limits"`  // of written rules: where they cannot be both soon and quiet
}

// A Rule is all rules of one name.
type Rule struct {
	Name    string   `json:"rule"`
	False   float64  `json:"false_a_month"`
	Always  bool     `json:"always,omitempty"` // it fires for most of a healthy day
	Unknown []string `json:"unknown,omitempty"`
	Blind   bool     `json:"blind,omitempty"`
	Error   string   `json:"error,omitempty"`

	Nearest map[string][]string `json:"nearest,omitempty"` // the most similar series, by selector of Unknown
	// Trouble is a predicate that names real trouble which the rule reports on days without a failure.
	Trouble string `json:"trouble,omitempty"`
}

// A Failure is one kind, and what rules made of it.
type Failure struct {
	Name    string `json:"failure"`
	Harm    string `json:"harm"`    // records lost and objectives broken, in words; "": none
	Matters bool   `json:"matters"` // it does harm, or lasts until somebody acts
	Runs    int    `json:"runs"`
	Alerts  []Told `json:"alerts"`  // as Quality.Rules
	First   Told   `json:"first"`   // the first of them in each run, by the name of the one that is so most often
	Noticed bool   `json:"noticed"` // in time, in every run
}

// Told is when a rule has fired for a failure.
type Told struct {
	Rule  string            `json:"rule"`
	Fired int               `json:"fired"` // runs
	After result.AlertTimes `json:"after"`
}

// Month is how many days one has.
const Month = 30

// Judge sets the rules by what they did on all healthy days, which took so many seconds.
func (q *Quality) Judge(healthy []result.Alert, seconds float64) {
	for _, a := range result.ByName(healthy) {
		q.Rules = append(q.Rules, Rule{
			Name: a.Rule, False: float64(a.False) * Month / float64(q.Days), Always: float64(a.FalseTime) > seconds/2, Unknown: a.Unknown, Blind: a.Blind, Error: a.Error,
			Nearest: a.Nearest, Trouble: a.DescribeTrouble(),
		})
	}
}

// Add adds a failure with the alerts that it has set off.
func (q *Quality) Add(f Failure, alerts []result.Alert) {
	named, place := result.ByName(alerts), map[string]int{}
	for i := range named {
		place[named[i].Rule] = i
	}
	first := slices.Repeat([]float64{math.NaN()}, f.Runs)
	best := Told{}
	for i := range q.Rules {
		r := &q.Rules[i]
		told := Told{Rule: r.Name, After: result.AlertTimesOf(nil)}
		if at, ok := place[r.Name]; ok && !r.Blind {
			told.Fired, told.After = named[at].Caught(), named[at].After
			result.Earliest(first, named[at].Times)
		}
		if told.Fired > best.Fired || told.Fired == best.Fired && told.After.P50 < best.After.P50 {
			best = told
		}
		f.Alerts = append(f.Alerts, told)
	}
	f.First = Told{best.Rule, len(result.Observed(first)), result.AlertTimesOf(first)}
	f.Noticed = f.First.Fired == f.Runs && float64(f.First.After.Max) <= q.Within
	q.Failures = append(q.Failures, f)
}

// Compare finds the rules that say the same, once all failures are there.
func (q *Quality) Compare() {
	q.Same = [][]string{}
	taken := make([]bool, len(q.Rules))
	for i := range q.Rules {
		alike := []string{q.Rules[i].Name}
		for k := i + 1; k < len(q.Rules) && !taken[i] && q.Tells(i); k++ {
			if !taken[k] && !slices.ContainsFunc(q.Failures, func(f Failure) bool {
				a, b := &f.Alerts[i], &f.Alerts[k]
				return a.Fired != b.Fired || math.Abs(float64(a.After.P50-b.After.P50)) > q.Scrape
			}) {
				alike, taken[k] = append(alike, q.Rules[k].Name), true
			}
		}
		if len(alike) > 1 {
			q.Same = append(q.Same, alike)
		}
	}
}

// Tells reports whether a rule fires for any failure.
func (q *Quality) Tells(rule int) bool {
	return slices.ContainsFunc(q.Failures, func(f Failure) bool { return f.Alerts[rule].Fired > 0 })
}

// False is how many false alarms the rules bring in a month together.
func (q *Quality) False() (n float64) {
	for i := range q.Rules {
		if !q.Rules[i].Blind {
			n += q.Rules[i].False
		}
	}
	return n
}
