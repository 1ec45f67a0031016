// Package tenants puts side by side what the tenants of one scenario get on a cluster that they share, on the same with
// their quotas, and on a cluster each, and what these cost.
package tenants

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The ways to keep tenants apart, or not to.
const (
	Shared  = "shared"
	Quotas  = "quotas"
	Islands = "islands"
)

// A Run is a cluster of one of them with its result.
type Run struct {
	Way   string
	Alone int // Islands: whose it is, by its place among the tenants
	Spec  *scenario.Spec
	Set   *result.Set
	Price float64 // of its brokers, a month; 0: not known
}

// A Table is what came of all runs. Its JSON form is the file that `kafkasim compare --tenants --json` writes.
type Table struct {
	Version      string   `json:"version"` // of the program
	Scenario     string   `json:"scenario"`
	Plane        string   `json:"plane"`
	Replications int      `json:"replications"`
	Seed         uint64   `json:"seed"`
	Ways         []Way    `json:"ways"`
	Notes        []string `json:"notes"`
	Warnings     []string `json:"warnings"`
	Doubts       []string `json:"doubts,omitempty"` // the scenario's warnings that precede the result, each once

	Text string `json:"-"` // of the scenario
}

// A Way is what one of them costs, and what each tenant gets.
type Way struct {
	Name        string   `json:"name"`
	Brokers     int      `json:"brokers"`
	Controllers int      `json:"controllers"` // on machines of their own
	Price       float64  `json:"price"`       // USD a month, of the brokers; 0: not known
	Tenants     []Tenant `json:"tenants"`
}

// A Tenant is what one gets: of its worst topic or client, on average over the runs. Times are in seconds.
type Tenant struct {
	Name      string        `json:"name"`
	Brokers   int           `json:"brokers"` // of the cluster that it is on
	Median    result.Figure `json:"produce_latency_p50"`
	P99       result.Figure `json:"produce_latency_p99"`
	Lag       result.Figure `json:"lag_time_max"`
	Throttled result.Figure `json:"throttled_time"`
	Lost      result.Figure `json:"records_lost"` // of all its topics
}

// Of puts runs side by side. Those of one way follow each other, and islands come in the order of the tenants.
func Of(all []scenario.Tenant, runs []Run, notes []string) *Table {
	first := runs[0].Set
	t := &Table{
		Version: first.Version, Scenario: first.Scenario, Plane: first.Plane, Replications: first.Replications, Seed: first.Seed,
		Notes: append([]string{}, notes...), Warnings: []string{}, Text: first.About.Text,
	}
	for i := range runs {
		run := &runs[i]
		if i == 0 || run.Way != runs[i-1].Way {
			t.Ways = append(t.Ways, Way{Name: run.Way})
		}
		way, c, whose := &t.Ways[len(t.Ways)-1], &run.Spec.Clusters[0], run.Way
		way.Brokers, way.Controllers, way.Price = way.Brokers+len(c.Brokers), way.Controllers+c.Controllers, way.Price+run.Price
		for k := range all {
			if run.Way != Islands || run.Alone == k {
				way.Tenants = append(way.Tenants, tenantOf(&all[k], run))
			}
		}
		if run.Way == Islands {
			whose = "island of " + all[run.Alone].Name
		}
		for _, w := range run.Set.Warnings {
			t.Warnings = append(t.Warnings, whose+": "+w)
			if slices.Contains(run.Spec.Doubts(), w) && !slices.Contains(t.Doubts, w) {
				t.Doubts = append(t.Doubts, w)
			}
		}
	}
	return t
}

func tenantOf(x *scenario.Tenant, run *Run) Tenant {
	nothing := result.Figure(math.NaN())
	out := Tenant{Name: x.Name, Brokers: len(run.Spec.Clusters[0].Brokers), Median: nothing, P99: nothing, Lag: nothing}
	raise := func(f *result.Figure, metric, column string) {
		if v := mean(run.Set, metric, column); !(v <= float64(*f)) && !math.IsNaN(v) {
			*f = result.Figure(v)
		}
	}
	for _, i := range x.Producers {
		label := "{producer=" + run.Spec.Producers[i].Name + "}"
		raise(&out.Median, "produce.latency"+label, "p50")
		raise(&out.P99, "produce.latency"+label, "p99")
		raise(&out.Throttled, "throttled.time"+label, "value")
		for _, name := range result.LostNames() {
			if lost := mean(run.Set, name+label, "value"); lost > 0 {
				out.Lost += result.Figure(lost)
			}
		}
	}
	for _, i := range x.Groups {
		label := "{group=" + run.Spec.Groups[i].Name + "}"
		raise(&out.Lag, "lag.time"+label, "max")
		raise(&out.Throttled, "throttled.time"+label, "value")
	}
	return out
}

// mean is that of the runs that have a value; NaN: none has.
func mean(set *result.Set, metric, column string) float64 {
	m, found := set.Metric(metric)
	if !found {
		return math.NaN()
	}
	sum, values := 0.0, slices.DeleteFunc(slices.Clone(m.Column(column)), math.IsNaN)
	for _, v := range values {
		sum += v
	}
	return sum / float64(len(values))
}

// noticed is from how many times its own figure on a tenant is said to suffer from its neighbours, and floor below which
// time nobody minds.
const noticed, floor = 1.5, 0.01

// Words say who suffers most from its neighbours, what helps, and what that costs.
func (t *Table) Words() string {
	shared, islands := &t.Ways[0], &t.Ways[len(t.Ways)-1]
	cost := fmt.Sprintf("Islands take %s instead of %d.", result.Counted(islands.Brokers, "broker"), shared.Brokers)
	words, most := "No tenant fares much worse on the shared cluster than alone. ", noticed
	for _, f := range []struct {
		words string
		of    func(*Tenant) result.Figure
	}{
		{"half of the writes of %s take longer than %s", func(x *Tenant) result.Figure { return x.Median }},
		{"1 %% of the writes of %s take longer than %s", func(x *Tenant) result.Figure { return x.P99 }},
		{"the consumers of %s lag by up to %s", func(x *Tenant) result.Figure { return x.Lag }},
	} {
		for k := range shared.Tenants {
			figure := func(w *Way) string { return result.Quantity(float64(f.of(&w.Tenants[k])), "s") }
			worse := float64(f.of(&shared.Tenants[k])) / max(floor, float64(f.of(&islands.Tenants[k])))
			if !(worse > most) || islands.Tenants[k].Brokers > shared.Brokers { // who needs more brokers alone suffers from itself
				continue
			}
			most, words = worse, "On the shared cluster "+fmt.Sprintf(f.words, shared.Tenants[k].Name, figure(shared))
			if t.Ways[1].Name == Quotas {
				words += "; with quotas " + figure(&t.Ways[1])
			}
			words += "; alone " + figure(islands) + ". "
		}
		if most > noticed {
			break
		}
	}
	return words + cost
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
