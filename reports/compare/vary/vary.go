// Package vary puts the results of one scenario side by side that was run with one value after
// another for some of its keys, and recommends one of the values that meet its objectives.
package vary

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Run is the scenario with one value for each key, and its result, which is judged.
type Run struct {
	Values []string // as the user gave them, in the order of the keys
	Spec   *scenario.Spec
	Set    *result.Set
	Price  float64 // of its cluster, in US dollars per month; 0: not known
}

// A Table is what came of all runs. Its JSON form is the file that `kafkasim compare --vary
// --json` writes.
type Table struct {
	Version      string   `json:"version"` // of the program
	Scenario     string   `json:"scenario"`
	Plane        string   `json:"plane"`
	Replications int      `json:"replications"`
	Seed         uint64   `json:"seed"`
	Keys         []string `json:"keys"`
	Columns      []Column `json:"columns"`
	Rows         []Row    `json:"rows"`
	First        *int     `json:"first"`       // the first row that meets all objectives, from 0; null: none does
	Recommended  *int     `json:"recommended"` // the row to choose among those that do; null: none does
	Notes        []string `json:"notes"`       // what was derived for a value
	Warnings     []string `json:"warnings"`
	Doubts       []string `json:"doubts,omitempty"` // the Warnings that precede the result (result.About)

	Runs  []Run `json:"-"`
	names []string
}

// A Column is a value of each run.
type Column struct {
	Name   string `json:"name"`   // as an objective writes it: max(lag.time)
	Title  string `json:"title"`  // for people
	Metric string `json:"metric"` // with labels
	Unit   string `json:"unit"`
	Asked  bool   `json:"objective"` // an objective names it
	Same   bool   `json:"same"`      // the same in all runs, and no objective names it

	of    func(*Run) float64
	least float64 // it is worth a column if any run has as much
}

// A Row is what came of a run.
type Row struct {
	Values     []string        `json:"values"` // by key
	Verdict    string          `json:"verdict,omitempty"`
	Objectives []Objective     `json:"objectives"`
	Figures    []result.Figure `json:"figures"` // by column, in base units
	Lost       Losses          `json:"lost"`
}

// An Objective is how one of the scenario's stands in a run.
type Objective struct {
	Expression string        `json:"expression"`
	Verdict    string        `json:"verdict"`
	Observed   result.Figure `json:"observed"`
	Unit       string        `json:"unit"`
}

// Of puts runs side by side. There is at least one, and all have the same objectives.
func Of(keys []string, runs []Run, notes []string) *Table {
	first := runs[0].Set
	t := &Table{
		Version: first.Version, Scenario: first.Scenario, Plane: first.Plane, Replications: first.Replications, Seed: first.Seed,
		Keys: keys, Rows: []Row{}, Notes: append([]string{}, notes...), Warnings: []string{}, Runs: runs,
	}
	t.Columns = columnsOf(runs)
	values := make([][]string, len(runs))
	for i := range runs {
		values[i] = runs[i].Values
	}
	t.names = Names(keys, values)
	for i := range runs {
		run := &runs[i]
		row := Row{Values: run.Values, Objectives: []Objective{}, Lost: lossesOf(run)}
		for k := range t.Columns {
			row.Figures = append(row.Figures, result.Figure(t.Columns[k].of(run)))
		}
		for k := range run.Set.Objectives {
			o := &run.Set.Objectives[k]
			row.Objectives = append(row.Objectives, Objective{o.Expression, o.Verdict.String(), result.Figure(o.Observed), o.Unit})
		}
		if len(row.Objectives) > 0 {
			verdict := verdictOf(run)
			row.Verdict = verdict.String()
			if verdict == result.Pass && t.First == nil {
				first := i
				t.First = &first
			}
		}
		t.Rows = append(t.Rows, row)
	}
	t.Recommended = t.recommend()
	if strings.Contains(t.Words(), "$") || slices.ContainsFunc(t.Columns, func(c Column) bool { return c.Name == PriceColumn }) {
		t.Notes = append(t.Notes, priceNote)
	}
	t.warn()
	return t
}

const priceNote = "Prices are AWS list prices for the scenario's brokers, their volumes, controllers and cross-zone traffic. " +
	"Hardware that is not an AWS instance type is priced as the cheapest type that carries the load."

// verdictOf is whether a run meets all objectives. What nobody counts meets none.
func verdictOf(run *Run) result.Verdict {
	verdict := worst(run.Set.Objectives)
	if verdict == result.Pass && !Heard(run) && slices.ContainsFunc(run.Spec.Objectives, func(o scenario.Objective) bool { return aboutLosses(o.Metric) }) {
		return result.NoData
	}
	return verdict
}

// worst is what all objectives together come to.
func worst(objectives []result.ObjectiveResult) result.Verdict {
	all := result.Pass
	for i := range objectives {
		switch v := objectives[i].Verdict; v {
		case result.Fail:
			return result.Fail
		case result.Inconclusive:
			all = v
		case result.NoData:
			if all == result.Pass {
				all = v
			}
		case result.Pass:
		}
	}
	return all
}

// Name is a run's in a table.
func (t *Table) Name(i int) string { return t.names[i] }

// warn collects the warnings of all runs, each once, with the values that it is about unless
// it is about all.
func (t *Table) warn() {
	about := map[string][]string{}
	var order, doubts []string
	for i := range t.Runs {
		doubts = append(doubts, t.Runs[i].Set.About.Doubts...)
		for _, w := range slices.Concat(withoutSpareReplica(t.Runs[i].Spec), t.Runs[i].Set.Warnings) {
			if about[w] == nil {
				order = append(order, w)
			}
			about[w] = append(about[w], t.Name(i))
		}
	}
	for _, w := range order {
		doubt := slices.Contains(doubts, w)
		if who := about[w]; len(who) < len(t.Runs) {
			w = "with " + strings.Join(who, "; ") + ": " + w
		}
		t.Warnings = append(t.Warnings, w)
		if doubt {
			t.Doubts = append(t.Doubts, w)
		}
	}
}

// withoutSpareReplica warns of topics whose writes stop whenever a single broker is down.
func withoutSpareReplica(spec *scenario.Spec) []string {
	var names []string
	for i := range spec.Topics {
		topic := &spec.Topics[i]
		waitsForAll := func(p scenario.Producer) bool {
			return p.Config.Acks == scenario.AcksAll && slices.Contains(p.Writes(), i)
		}
		if topic.LacksSpareReplica() && slices.ContainsFunc(spec.Producers, waitsForAll) {
			names = append(names, topic.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	if len(names) > 3 {
		names = append(names[:2], fmt.Sprintf("%d more topics", len(names)-2))
	}
	return []string{"the replication factor of " + strings.Join(names, ", ") +
		" equals min.insync.replicas, so writes with acks=all stop whenever one broker is down"}
}

// WriteJSON writes the table; equal ones give equal bytes.
func (t *Table) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", " ")
	if err := encoder.Encode(t); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}
