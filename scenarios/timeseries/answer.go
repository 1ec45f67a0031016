package timeseries

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"
)

// An answer is what Prometheus says to a query_range.
//
// Source: prometheus.io/docs/prometheus/latest/querying/api, "Range queries" and "Range
// vectors".
type answer struct {
	Status    string
	Error     string
	Warnings  []string
	IsPartial bool // VictoriaMetrics: some storage nodes did not respond
	Data      struct {
		ResultType string
		Result     json.RawMessage
	}
}

// A Series is one of its results.
type Series struct {
	Metric map[string]string // its labels
	Values []Sample
}

// A Sample is [seconds since 1970, "value"].
type Sample struct {
	At    float64
	Value string
}

// UnmarshalJSON reads a pair.
func (s *Sample) UnmarshalJSON(text []byte) error {
	return json.Unmarshal(text, &[2]any{&s.At, &s.Value})
}

// readAnswer makes a table of an answer: a column for each series.
func readAnswer(text string) (*Table, error) {
	all, warnings, err := ReadSeries(text)
	if err != nil {
		return nil, err
	}
	t, err := tableOf(all)
	if err != nil {
		return nil, err
	}
	t.Notes = append(t.Notes, warnings...)
	return t, nil
}

// warnings returns a sentence for each sign that the answer is incomplete.
func (a *answer) warnings() (all []string) {
	for _, text := range a.Warnings {
		// Prometheus 2 also lists hints here, such as that a metric without _total might not be a counter.
		if !strings.HasPrefix(text, "PromQL info:") {
			all = append(all, "Prometheus returned a warning: "+strings.Join(strings.Fields(text), " "))
		}
	}
	if a.IsPartial {
		all = append(all, "Prometheus returned a partial response, so some series or samples are missing")
	}
	return all
}

// ReadSeries reads an answer, or the series alone, which promtool prints.
func ReadSeries(text string) (all []Series, warnings []string, err error) {
	const wanted = "; save what /api/v1/query_range answers"
	result := json.RawMessage(text)
	if strings.HasPrefix(strings.TrimSpace(text), "{") {
		var a answer
		err := json.Unmarshal(result, &a)
		switch {
		case err != nil:
			return nil, nil, fmt.Errorf("line %d: no answer of Prometheus: %w%s", lineOf(text, err), err, wanted)
		case a.Error != "":
			return nil, nil, fmt.Errorf("the answer of a query that Prometheus has refused: %s", a.Error)
		case a.Data.ResultType != "matrix":
			return nil, nil, fmt.Errorf("an answer of type %q, which has no values over time%s", a.Data.ResultType, wanted)
		}
		result, warnings = a.Data.Result, a.warnings()
	}
	if err := json.Unmarshal(result, &all); err != nil {
		return nil, nil, fmt.Errorf("no series of Prometheus: %w%s", err, wanted)
	}
	return all, warnings, nil
}

// lineOf is the line at which JSON is broken, as far as the error tells.
func lineOf(text string, err error) int {
	if syntax, is := errors.AsType[*json.SyntaxError](err); is {
		return 1 + strings.Count(text[:min(int(syntax.Offset), len(text))], "\n")
	}
	return 1
}

// tableOf makes a column of each series. Prometheus asks all of them at the same times, and
// leaves out those at which one had nothing to say; those of a range vector have each their own.
func tableOf(all []Series) (*Table, error) {
	t := &Table{Series: true}
	first := math.Inf(1)
	for i := range all {
		slices.SortStableFunc(all[i].Values, func(a, b Sample) int { return cmp.Compare(a.At, b.At) })
		if len(all[i].Values) > 0 {
			first = min(first, all[i].Values[0].At)
		}
	}
	if math.IsInf(first, 1) {
		return nil, errors.New("no rows in it; the query found nothing, so try it in Prometheus")
	}
	t.times = Times{Clock: true, Moment: momentOf(first, 1)}
	for i := range all {
		c := column{number: i + 1}
		for k, s := range all[i].Values {
			if k > 0 && s.At == all[i].Values[k-1].At {
				continue
			}
			c.at = append(c.at, time.Duration(math.Round((s.At-first)*1e9)))
			c.cells = append(c.cells, s.Value)
		}
		t.columns, t.Headings = append(t.columns, c), append(t.Headings, labelled(all[i].Metric))
	}
	t.align()
	return t, nil
}

// labelled is how Prometheus writes a series: name{label="value", ...}.
func labelled(metric map[string]string) string {
	var labels []string
	for _, name := range slices.Sorted(maps.Keys(metric)) {
		if name != "__name__" {
			labels = append(labels, fmt.Sprintf("%s=%q", name, metric[name]))
		}
	}
	return metric["__name__"] + "{" + strings.Join(labels, ", ") + "}"
}
