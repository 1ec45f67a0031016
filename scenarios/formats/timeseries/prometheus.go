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

// A queryResponse is the response of Prometheus to a query_range request.
//
// Source: prometheus.io/docs/prometheus/latest/querying/api, "Range queries" and "Range vectors".
type queryResponse struct {
	Error     string
	Warnings  []string
	IsPartial bool // set by VictoriaMetrics if some of its storage nodes did not respond
	Data      struct {
		ResultType string
		Result     json.RawMessage
	}
}

// A Series is one time series in the result of a Prometheus query.
type Series struct {
	Metric map[string]string // label names and values
	Values []Sample
}

// A Sample is one point of a series. Its JSON form is [Unix seconds, "value"].
type Sample struct {
	At    float64
	Value string
}

// UnmarshalJSON decodes a [timestamp, "value"] pair.
func (s *Sample) UnmarshalJSON(text []byte) error {
	return json.Unmarshal(text, &[2]any{&s.At, &s.Value})
}

// readQueryResponse converts a Prometheus response into a table with one column per series.
func readQueryResponse(text string) (*Table, error) {
	series, warnings, err := ReadSeries(text)
	if err != nil {
		return nil, err
	}
	t, err := tableFromSeries(series)
	if err != nil {
		return nil, err
	}
	t.Notes = append(t.Notes, warnings...)
	return t, nil
}

// warningMessages returns one message for each indication that the response is incomplete.
func (r *queryResponse) warningMessages() (messages []string) {
	for _, text := range r.Warnings {
		// Prometheus 2 lists mere hints among its warnings, for example that a metric without the
		// _total suffix might not be a counter. Such hints are skipped.
		if !strings.HasPrefix(text, "PromQL info:") {
			messages = append(messages, "Prometheus returned a warning: "+strings.Join(strings.Fields(text), " "))
		}
	}
	if r.IsPartial {
		messages = append(messages, "Prometheus returned a partial response, so some series or samples are missing")
	}
	return messages
}

// ReadSeries parses a Prometheus query_range response, or the bare list of series that promtool
// prints.
func ReadSeries(text string) (series []Series, warnings []string, err error) {
	const hint = "; save the response of /api/v1/query_range"
	result := json.RawMessage(text)
	if strings.HasPrefix(strings.TrimSpace(text), "{") {
		var response queryResponse
		err := json.Unmarshal(result, &response)
		switch {
		case err != nil:
			return nil, nil,
				fmt.Errorf("line %d: not a Prometheus response: %w%s", jsonErrorLineNumber(text, err), err, hint)
		case response.Error != "":
			return nil, nil, fmt.Errorf("the Prometheus server rejected the query: %s", response.Error)
		case response.Data.ResultType != "matrix":
			return nil, nil, fmt.Errorf("the response has the type %q, which contains no time series%s",
				response.Data.ResultType, hint)
		}
		result = response.Data.Result
		warnings = response.warningMessages()
	}
	if err := json.Unmarshal(result, &series); err != nil {
		return nil, nil, fmt.Errorf("invalid Prometheus series: %w%s", err, hint)
	}
	return series, warnings, nil
}

// jsonErrorLineNumber returns the line number of a JSON syntax error, or 1 if err has no position.
func jsonErrorLineNumber(text string, err error) int {
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return 1 + strings.Count(text[:min(int(syntax.Offset), len(text))], "\n")
	}
	return 1
}

// tableFromSeries returns a table with one column per Prometheus series. The series need not have
// the same timestamps: a range query omits the times at which a series has no value, and in a range
// vector each series has its own timestamps.
func tableFromSeries(series []Series) (*Table, error) {
	t := &Table{HasLabeledSeries: true}
	first := math.Inf(1)
	for i := range series {
		slices.SortStableFunc(series[i].Values, func(a, b Sample) int { return cmp.Compare(a.At, b.At) })
		if len(series[i].Values) > 0 {
			first = min(first, series[i].Values[0].At)
		}
	}
	if math.IsInf(first, 1) {
		return nil, errors.New("the response contains no data; check the query in Prometheus")
	}
	t.times = Times{IsWallClock: true, ClockTime: clockTimeFromNumber(first, 1)}
	for i := range series {
		c := column{positionInFile: i + 1}
		for k, s := range series[i].Values {
			if k > 0 && s.At == series[i].Values[k-1].At {
				continue
			}
			c.timestamps = append(c.timestamps, time.Duration(math.Round((s.At-first)*1e9)))
			c.cells = append(c.cells, s.Value)
		}
		t.columns = append(t.columns, c)
		t.Headings = append(t.Headings, formatSeriesName(series[i].Metric))
	}
	t.alignTimes()
	return t, nil
}

// formatSeriesName formats a label set as Prometheus does: name{label="value", ...}.
func formatSeriesName(metric map[string]string) string {
	var labels []string
	for _, name := range slices.Sorted(maps.Keys(metric)) {
		if name != "__name__" {
			labels = append(labels, fmt.Sprintf("%s=%q", name, metric[name]))
		}
	}
	return metric["__name__"] + "{" + strings.Join(labels, ", ") + "}"
}
