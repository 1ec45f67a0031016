// Package options compares named versions of a scenario and chooses one. Every form of `kafkasim compare` but --with,
// and the playground, build a Table from results that package study has judged.
package options

import (
	"cmp"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/internal/plan"
	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A Run is a scenario with its result. Spec is nil for a saved result whose scenario cannot be read.
type Run struct {
	Spec *scenario.Spec
	Set  *result.Set
}

// An Option is one of the versions to choose from.
type Option struct {
	Run `json:"-"`

	Name      string   `json:"name"`
	Overrides []string `json:"set"`    // as PATH=VALUE
	Values    []string `json:"values"` // the value of each of Input.Keys

	Heading     string `json:"-"` // a shorter name for the table; optional
	MoreRuns    []Run  `json:"-"` // the other clusters, if the option divides the workload among several
	Objection   string `json:"-"` // a clause that rules the option out, such as "fails with more traffic"
	IsPreferred bool   `json:"-"` // whether it wins over cheaper options if it qualifies
}

func (o *Option) runs() []Run { return append([]Run{o.Run}, o.MoreRuns...) }

// Input is what a Table is built from.
type Input struct {
	Options []Option       // at least one
	Today   *scenario.Spec // the unchanged scenario; if it is nil, the first option is today's
	Keys    []string       // the keys of --vary
	Notes   []string
	Search  *Search // optional
}

// A Search holds the settings that were tried for a group, of which the options are the best.
type Search struct {
	Group string
	Tried []Trial
	// Unrelated lists the objectives that today's file does not meet, for a reason that may lie outside the group.
	Unrelated   []string
	OtherTopics []string // the topics whose records never reach the group
}

// A Trial has the figures of a setting's first run, for the group of a Search.
type Trial struct {
	Overrides     []string `json:"set"`
	ConsumerHours float64  `json:"consumer_hours"`
	PeakLag       float64  `json:"peak_lag"` // in seconds
	Passes        bool     `json:"passes"`   // in all the runs that it got
}

// A Table holds the figures of each option, and the choice. `kafkasim compare --json` writes it.
type Table struct {
	Version       string                `json:"version"`
	Scenario      string                `json:"scenario"`
	HardwareGuess *result.HardwareGuess `json:"hardware_guess,omitempty"` // of the first result that has one
	Model         string                `json:"plane"`
	Replications  int                   `json:"replications"`
	Seed          uint64                `json:"seed"`

	Keys         []string `json:"keys"`
	Columns      []Column `json:"columns"`
	Rows         []Row    `json:"rows"`
	FirstPassing *int     `json:"first"`       // index of the first row that meets all objectives
	Recommended  *int     `json:"recommended"` // index of the row to choose
	// KeepsToday is true if today's file has no row, but is a better choice than the recommended one.
	KeepsToday bool     `json:"keep_today,omitempty"`
	Notes      []string `json:"notes"`
	Warnings   []string `json:"warnings"`
	// those of Warnings that are about the input or a limit of the model
	ScenarioWarnings []string `json:"doubts,omitempty"`
	// options that were not simulated because of an interrupt
	SkippedCount int `json:"skipped,omitempty"`

	Caveats  []string `json:"-"` // those of ScenarioWarnings that concern the recommendation
	TodayRow *int     `json:"-"` // nil if no option is the unchanged scenario
	Search   *Search  `json:"-"`

	today          *scenario.Spec
	todaysCapacity *planpage.Capacity // nil if unknown
	// unlistedToday stands in for today's row if there is none. It has a verdict only after SetUnlistedToday.
	unlistedToday *Row
}

// A Row is an option with its figures.
type Row struct {
	Option

	Verdict       string             `json:"verdict,omitempty"` // the worst of Objectives
	Objectives    []ObjectiveOutcome `json:"objectives"`
	Figures       []result.Figure    `json:"figures"` // one for each of Table.Columns, in base units
	Lost          LostRecords        `json:"lost"`
	ConsumerHours float64            `json:"consumer_hours"`    // per run
	USDPerMonth   result.Figure      `json:"usd_per_month"`     // whole dollars, with the consumers
	Weakens       []string           `json:"weakens,omitempty"` // the guarantees that are weaker than today's

	results           []result.ObjectiveResult // in the order of Objectives
	billedHours       float64                  // of the consumers, per run
	clusterPrice      float64                  // NaN if unknown
	capacity          *planpage.Capacity       // nil if unknown
	move              *planpage.Move           // nil if no data moves
	behindWithoutZone []string                 // the groups that fall behind at the peak while a zone is lost
	overloads         []string                 // see gate.Review
	misses            []string                 // clauses on why the option cannot be recommended
	strengthens       string                   // a guarantee against losses that is stronger than today's, or ""
	isTrade           bool                     // see findWeakerGuarantees
	changesLossRisk   bool                     // whether a guarantee against losses differs from today's
}

// Results returns the details of Objectives.
func (r *Row) Results() []result.ObjectiveResult { return r.results }

// MetCount returns the number of objectives that pass.
func (r *Row) MetCount() int {
	return len(lists.Filter(r.results, func(o result.ObjectiveResult) bool { return o.Verdict == result.Pass }))
}

// IsRuledOut reports whether the option misses an objective or weakens a guarantee.
func (r *Row) IsRuledOut() bool { return len(r.misses) > 0 }

// An ObjectiveOutcome is the verdict and the observed value of an objective.
type ObjectiveOutcome struct {
	Expression string        `json:"expression"`
	Verdict    string        `json:"verdict"`
	Observed   result.Figure `json:"observed"`
	Unit       string        `json:"unit"`
}

// LostRecords splits the lost records by whether the producing application saw an error.
type LostRecords struct {
	Silently result.Figure `json:"in_silence"`
	Rejected result.Figure `json:"seen_to_fail"`
}

// NewTable compares the options and chooses one.
func NewTable(in Input) *Table {
	first := in.Options[0].Set
	t := &Table{
		Version:      first.Version,
		Scenario:     first.Scenario,
		Model:        first.Plane,
		Replications: first.Replications,
		Seed:         first.Seed,
		Keys:         append([]string{}, in.Keys...),
		Notes:        append([]string{}, in.Notes...),
		Warnings:     []string{},
		Search:       in.Search,
		today:        cmp.Or(in.Today, in.Options[0].Spec),
	}

	for i, o := range in.Options {
		t.Rows = append(t.Rows, t.newRow(o))
		isToday := in.Today == nil || (o.Spec != nil && o.Spec.SHA256 == in.Today.SHA256)
		if isToday && t.TodayRow == nil {
			t.TodayRow = new(i)
		}
		if t.Rows[i].Verdict == result.Pass.String() && t.FirstPassing == nil {
			t.FirstPassing = new(i)
		}
	}

	if t.TodayRow != nil {
		t.todaysCapacity = t.Rows[*t.TodayRow].capacity
	} else {
		t.todaysCapacity = plan.CapacityOf(t.today)
	}

	t.addColumns()
	t.choose()
	if t.TodayRow == nil && t.Recommended != nil { // Until it is judged, it has the consumer-hours of the best option.
		t.unlistedToday = &Row{Spec: t.today, Set: t.Rows[*t.Recommended].Set}
		t.unlistedToday.addBill(nil)
	}
	t.addNotes()
	t.collectWarnings()
	return t
}

// MayKeepUnlistedToday reports whether today's file is not among the options, and may be better than the best.
// The caller should then judge it, and call SetUnlistedToday.
func (t *Table) MayKeepUnlistedToday() bool {
	if t.unlistedToday == nil {
		return false
	}
	hasOtherGroups := !reflect.DeepEqual(t.today.Groups, t.Rows[*t.Recommended].Spec.Groups)
	return hasOtherGroups || t.prefersUnlistedToday()
}

func (t *Table) prefersUnlistedToday() bool {
	best := &t.Rows[*t.Recommended]
	return best.isTrade || t.unlistedToday.USDPerMonth < best.USDPerMonth
}

// SetUnlistedToday adds the result of today's file to the summary. It gets no row.
func (t *Table) SetUnlistedToday(set *result.Set) {
	t.unlistedToday = new(t.newRow(Option{Spec: t.today, Set: set}))
	t.unlistedToday.misses = t.findMisses(t.unlistedToday)
	t.KeepsToday = t.prefersUnlistedToday() && !t.unlistedToday.IsRuledOut()
}

func (t *Table) newRow(o Option) Row {
	r := Row{Option: o, Objectives: []ObjectiveOutcome{}, results: mergeObjectives(o.runs())}
	r.Heading = cmp.Or(o.Heading, o.Name)
	r.Values = append([]string{}, o.Values...)
	r.Overrides = append([]string{}, o.Overrides...)

	verdict := result.Pass
	for i := range r.results {
		x := &r.results[i]
		*x = *cmp.Or(findObjective(t.rowForObjective(&r, x).results, x.Expression), x)
		r.Objectives = append(r.Objectives,
			ObjectiveOutcome{x.Expression, x.Verdict.String(), result.Figure(x.Observed), x.Unit})
		if severity(x.Verdict) > severity(verdict) {
			verdict = x.Verdict
		}
		r.Verdict = verdict.String()
	}

	r.addBill(t.today)
	r.addCapacity(t.today)
	r.findWeakerGuarantees(t.today)
	return r
}

func severity(v result.Verdict) int {
	return slices.Index([]result.Verdict{result.Pass, result.NoData, result.Inconclusive, result.Fail}, v)
}

// mergeObjectives returns the worst result of each objective. A cluster without data for it does not count.
func mergeObjectives(runs []Run) (all []result.ObjectiveResult) {
	for k, run := range runs {
		for _, o := range run.Set.Objectives {
			_, labels := result.SplitMetricName(o.Metric)
			if o.Verdict == result.Pass && isLossMetric(o.Metric) && !countsAllLosses(run.Set, labels) {
				o.Verdict = result.NoData
				o.Observed = math.NaN()
				o.Words = uncountedLossReason
			}

			known := findObjective(all, o.Expression)
			switch {
			case known == nil || k == 0:
				all = append(all, o)
			case o.Verdict == result.NoData:
			case known.Verdict == result.NoData || severity(o.Verdict) > severity(known.Verdict):
				*known = o
			case o.Verdict == known.Verdict && (o.Observed > known.Observed) != o.IsLowerLimit():
				*known = o
			}
		}
	}
	return all
}

func findObjective(all []result.ObjectiveResult, expression string) *result.ObjectiveResult {
	return lists.FindRef(all, func(o result.ObjectiveResult) bool { return o.Expression == expression })
}

// Reference returns the row that the others are described against: today's, or else the first.
func (t *Table) Reference() int { return *cmp.Or(t.TodayRow, new(0)) }

// Sets returns the results of all options.
func (t *Table) Sets() (sets []*result.Set) {
	for i := range t.Rows {
		for _, run := range t.Rows[i].runs() {
			sets = append(sets, run.Set)
		}
	}
	return sets
}

// A sharedText is a text with the names of the options to which it applies.
type sharedText struct {
	text  string
	names []string
}

// groupTexts returns each distinct text of the rows once, in order of appearance.
func (t *Table) groupTexts(textsOf func(row int) []string) (all []sharedText) {
	for i := range t.Rows {
		for _, text := range textsOf(i) {
			if known := lists.FindRef(all, func(s sharedText) bool { return s.text == text }); known != nil {
				known.names = lists.AppendNew(known.names, t.Rows[i].Name)
			} else if text != "" {
				all = append(all, sharedText{text, []string{t.Rows[i].Name}})
			}
		}
	}
	return all
}

// label returns a text after the names of its options, unless it applies to all.
func (t *Table) label(s sharedText) string {
	if len(s.names) == len(t.Rows) {
		return s.text
	}
	if len(t.Keys) > 1 { // The names of combinations contain "and".
		return strings.Join(s.names, "; ") + ": " + s.text
	}
	return format.List(s.names) + ": " + s.text
}

func (t *Table) collectWarnings() {
	var doubts []string
	for _, set := range t.Sets() {
		t.HardwareGuess = cmp.Or(t.HardwareGuess, set.HardwareGuess)
		doubts = append(doubts, set.About.Doubts...)
	}

	reference := &t.Rows[t.Reference()]
	for i := range t.Rows {
		r := &t.Rows[i]
		methods := compare.DescribeDifferentMethods(reference.Set, r.Set, reference.Name, r.Name)
		t.Warnings = append(t.Warnings, methods...)
	}

	warningsOf := func(row int) []string {
		return lists.FlatMap(t.Rows[row].runs(), func(run Run) []string {
			return slices.Concat(run.Set.About.Doubts, diag.Texts(run.Set.WarningsWithoutCaveats()))
		})
	}
	for _, w := range t.groupTexts(warningsOf) {
		t.Warnings = append(t.Warnings, t.label(w))
		if !slices.Contains(doubts, w.text) {
			continue
		}
		t.ScenarioWarnings = append(t.ScenarioWarnings, t.label(w))
		if t.Recommended == nil || slices.Contains(w.names, t.Rows[*t.Recommended].Name) {
			t.Caveats = append(t.Caveats, t.label(w))
		}
	}
}
