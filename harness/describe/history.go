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
	"time"

	"github.com/kafkasim/kafkasim/harness/monitor"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// maxTopicsWithRateSeries is the maximum number of topics whose produce rate in the generated
// scenario follows the measured time series. The other topics carry little of the load, so each
// gets a constant rate equal to its mean.
const maxTopicsWithRateSeries = 50

// FetchHistory reads the cluster's recent metrics from Prometheus. labels selects the cluster's
// series; "" selects all series.
func (c *Cluster) FetchHistory(ctx context.Context, p *monitor.Prometheus, labels string, window time.Duration) error {
	q := monitor.HistoryRequest{
		Until: c.FetchedAt, Duration: window, BrokerCount: len(c.Brokers), LabelMatchers: labels,
	}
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
	c.MetricHistory = history
	c.MetricHistoryWarnings = history.Warnings
	for _, text := range history.MissingMetricDescriptions {
		c.FetchProblems = append(c.FetchProblems, FetchProblem{Text: text})
	}
	return nil
}

// HistoryCSV returns the cluster's metric history as CSV. The scenario takes its rates from this
// table, and simulation results can be compared with it.
func (c *Cluster) HistoryCSV() []byte {
	header := []string{"time"}
	var columns [][]float64
	add := func(metric, label string, series map[string][]float64) {
		for _, name := range slices.Sorted(maps.Keys(series)) {
			header = append(header, fmt.Sprintf("%s{%s=%q}", metric, label, name))
			columns = append(columns, series[name])
		}
	}
	add("records/s in", "topic", c.MetricHistory.RecordRateByTopic)
	add("lag", "consumergroup", c.MetricHistory.LagPerStep())
	add("members", "consumergroup", c.MetricHistory.MemberCountByGroup)
	var out bytes.Buffer
	w := csv.NewWriter(&out) // Write errors are ignored below, because writing to a bytes.Buffer cannot fail.
	_ = w.Write(header)
	for i := range c.MetricHistory.Len() {
		row := []string{c.MetricHistory.Start.Add(time.Duration(i) * c.MetricHistory.Step).UTC().Format(time.RFC3339)}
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

// meanIgnoringNaN returns the mean of the values that are not NaN. known is false if there are none.
func meanIgnoringNaN(values []float64) (m float64, known bool) {
	values = result.DropNaN(values)
	return stats.Sum(values) / float64(max(1, len(values))), len(values) > 0
}

// rateLineFromHistory returns the YAML line that sets a topic's produce rate, based on Prometheus
// data. The line is "" if the topic had no traffic. If Prometheus has no data for the topic, the
// line is "" and hasHistory is false.
func (w *scenarioWriter) rateLineFromHistory(t *Topic) (rate string, hasHistory bool) {
	if w.cluster.MetricHistory == nil {
		return "", false
	}
	average, known := meanIgnoringNaN(w.cluster.MetricHistory.RecordRateByTopic[t.Name])
	switch {
	case !known:
		return "", false
	case average <= 0:
		return "", true
	case slices.Contains(w.busiestTopics(), t.Name):
		return fmt.Sprintf("rate: {shape: trace, file: %q, column: 'topic=%q'}  # %s on average",
			w.cluster.MetricHistoryCSVPath, t.Name, format.DecimalRate(average)), true
	default:
		return "rate: " + format.DecimalRate(average) + "         # on average", true
	}
}

// busiestTopics returns up to maxTopicsWithRateSeries topic names, in order of decreasing mean rate.
func (w *scenarioWriter) busiestTopics() []string {
	names := slices.Sorted(maps.Keys(w.cluster.MetricHistory.RecordRateByTopic))
	slices.SortStableFunc(names, func(a, b string) int {
		one, _ := meanIgnoringNaN(w.cluster.MetricHistory.RecordRateByTopic[a])
		other, _ := meanIgnoringNaN(w.cluster.MetricHistory.RecordRateByTopic[b])
		return cmp.Compare(other, one)
	})
	return names[:min(len(names), maxTopicsWithRateSeries)]
}

// processingTimeYAMLLine returns the YAML line for a group's processing time per record, estimated from the
// group's lag history where possible.
func (w *scenarioWriter) processingTimeYAMLLine(g *Group, topics []string) string {
	const guess = "processing: {time: 0.5 ms, distribution: exponential}  # guess: processing time per record"
	if w.cluster.MetricHistory == nil {
		return guess
	}
	partitions := 0
	for _, t := range w.cluster.userTopics() {
		if slices.Contains(topics, t.Name) {
			partitions += len(t.Partitions)
		}
	}
	estimate, known := w.cluster.MetricHistory.EstimateProcessingTime(g.Name, topics, len(g.Members), partitions)
	if !known {
		return guess + "; the lag never fell for long enough to estimate it"
	}
	return fmt.Sprintf(
		"processing: {time: %s, distribution: exponential}  # estimated from %s of falling lag: %s to %s",
		format.DurationInTwoUnits(estimate.Median), format.DurationInTwoUnits(estimate.FallingLagDuration),
		format.DurationInTwoUnits(estimate.P5), format.DurationInTwoUnits(estimate.P95),
	)
}
