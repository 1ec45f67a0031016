package describe

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/harness/monitor"
)

// maxTracedTopics is the number of topics whose rate follows the measured time series. The
// remaining topics are a small part of the load and get their mean rate.
const maxTracedTopics = 50

// FetchHistory reads the cluster's recent metrics from Prometheus. labels selects the cluster's
// series; "" selects all series.
func (c *Cluster) FetchHistory(ctx context.Context, p *monitor.Prometheus, labels string, window time.Duration) error {
	q := monitor.HistoryRequest{Until: c.FetchedAt, Duration: window, BrokerCount: len(c.Brokers), Labels: labels}
	for i := range c.Topics {
		q.Topics = append(q.Topics, c.Topics[i].Name)
	}
	for i := range c.Groups {
		q.Groups = append(q.Groups, c.Groups[i].Name)
	}
	history, err := monitor.FetchHistory(ctx, p, q)
	if err != nil {
		return err
	}
	c.History, c.Unavailable, c.Warnings = history, append(c.Unavailable, history.MissingData...), history.Warnings
	return nil
}

// HistoryCSV returns the cluster's metric history as CSV. The scenario takes its rates from this
// table, and simulation results can be compared with it.
func (c *Cluster) HistoryCSV() []byte {
	header, columns := []string{"time"}, [][]float64(nil)
	add := func(metric, label string, series map[string][]float64) {
		for _, name := range slices.Sorted(maps.Keys(series)) {
			header, columns = append(header, fmt.Sprintf("%s{%s=%q}", metric, label, name)), append(columns, series[name])
		}
	}
	add("records/s in", "topic", c.History.Traffic)
	add("lag", "consumergroup", c.History.LagPerStep())
	add("members", "consumergroup", c.History.Members)
	var out bytes.Buffer
	w := csv.NewWriter(&out) // writes to a bytes.Buffer cannot fail
	_ = w.Write(header)
	for i := range c.History.Len() {
		row := []string{c.History.Start.Add(time.Duration(i) * c.History.Step).UTC().Format(time.RFC3339)}
		for _, column := range columns {
			cell := ""
			if v := column[i]; !math.IsNaN(v) {
				cell = strconv.FormatFloat(v, 'g', 5, 64)
			}
			row = append(row, cell)
		}
		_ = w.Write(row)
	}
	w.Flush()
	return out.Bytes()
}

// mean returns the mean of the values that are not NaN. known is false if there are none.
func mean(values []float64) (m float64, known bool) {
	n := 0
	for _, v := range values {
		if !math.IsNaN(v) {
			m += v
			n++
		}
	}
	return m / float64(max(1, n)), n > 0
}

// historicalRate returns the YAML rate line for a topic, based on Prometheus data. hasHistory is
// false if there is no data for the topic, and rate is "" if there is no data or no traffic.
func (w *scenarioWriter) historicalRate(t *Topic) (rate string, hasHistory bool) {
	if w.cluster.History == nil {
		return "", false
	}
	average, known := mean(w.cluster.History.Traffic[t.Name])
	switch {
	case !known:
		return "", false
	case average <= 0:
		return "", true
	case slices.Contains(w.busiestTopics(), t.Name):
		return fmt.Sprintf("rate: {shape: trace, file: %q, column: 'topic=%q'}  # %s on average", w.cluster.HistoryFile, t.Name, formatRate(average)), true
	default:
		return "rate: " + formatRate(average) + "         # on average", true
	}
}

// busiestTopics returns up to maxTracedTopics topic names, in order of decreasing mean rate.
func (w *scenarioWriter) busiestTopics() []string {
	names := slices.Sorted(maps.Keys(w.cluster.History.Traffic))
	slices.SortStableFunc(names, func(a, b string) int {
		one, _ := mean(w.cluster.History.Traffic[a])
		other, _ := mean(w.cluster.History.Traffic[b])
		return cmp.Compare(other, one)
	})
	return names[:min(len(names), maxTracedTopics)]
}

// processingLine returns the YAML line for a group's processing time per record, estimated from the
// group's lag history where possible.
func (w *scenarioWriter) processingLine(g *Group, topics []string) string {
	const guess = "processing: {time: 0.5 ms, distribution: exponential}  # a guess: the application's work on a record"
	if w.cluster.History == nil {
		return guess
	}
	partitions := 0
	for _, t := range w.userTopics() {
		if slices.Contains(topics, t.Name) {
			partitions += len(t.Partitions)
		}
	}
	work, known := w.cluster.History.EstimateProcessingTime(g.Name, topics, len(g.Members), partitions)
	if !known {
		return guess + "; its lag never fell for long enough to tell"
	}
	return fmt.Sprintf("processing: {time: %s, distribution: exponential}  # from %s in which its lag fell: %s to %s",
		formatDuration(work.Median), formatDuration(work.ObservedFor), formatDuration(work.P5), formatDuration(work.P95))
}

// formatDuration formats a duration with three significant digits in scenario syntax.
func formatDuration(d time.Duration) string {
	units := []struct {
		name string
		size time.Duration
	}{{"h", time.Hour}, {"min", time.Minute}, {"s", time.Second}, {"ms", time.Millisecond}, {"us", time.Microsecond}}
	for _, u := range units {
		if d >= u.size {
			return strings.TrimSpace(strconv.FormatFloat(float64(d)/float64(u.size), 'g', 3, 64) + " " + u.name)
		}
	}
	return "0 s"
}
