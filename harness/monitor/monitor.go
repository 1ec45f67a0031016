// Package monitor reads a cluster's history from Prometheus: the incoming record rate of each
// topic, and the lag and member count of each consumer group.
package monitor

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/formats/timeseries"
)

// A HistoryRequest selects the time range and the cluster whose metrics are fetched.
type HistoryRequest struct {
	Until         time.Time
	Duration      time.Duration // length of the time range, which ends at Until
	Topics        []string      // names of the cluster's topics
	Groups        []string      // names of the cluster's consumer groups
	BrokerCount   int           // number of brokers in the cluster
	LabelMatchers string        // label matchers for the cluster's series, such as cluster="orders"; "" matches all
}

// A History holds a cluster's metrics from Prometheus. Missing values are NaN.
type History struct {
	Start time.Time
	// time between consecutive values in RecordRateByTopic and MemberCountByGroup
	Step               time.Duration
	RecordRateByTopic  map[string][]float64 // records per second, by topic
	MemberCountByGroup map[string][]float64 // member count, by consumer group
	// lag in records by consumer group, with lagSamplesPerStep values per Step
	LagByGroup                map[string][]float64
	MissingMetricDescriptions []string // descriptions of the metrics that Prometheus does not have
	// messages about gaps in the samples, and warnings that Prometheus returned
	Warnings []string
}

const (
	// historyIntervalCount is the number of intervals in a History. For one day, each is 5 minutes long.
	historyIntervalCount = 288
	// lagSamplesPerStep is the number of consumer lag values fetched per value of a topic's record
	// rate. Lag needs a finer resolution because a consumer group may lag for only a few minutes.
	lagSamplesPerStep = 5
	// minSampleCoverage is the fraction of the requested times at which a metric must have samples to
	// count as complete. It allows for exporter restarts and for 1 h of downtime in a day.
	minSampleCoverage = 0.95
)

// A timeRange is the start, end and step of a range query.
type timeRange struct {
	from, to time.Time
	step     time.Duration
}

// FetchHistory queries Prometheus for the traffic, group sizes and lag of a cluster.
func FetchHistory(ctx context.Context, p *Prometheus, q HistoryRequest) (*History, error) {
	step := max(lagSamplesPerStep*time.Second,
		(q.Duration / historyIntervalCount).Truncate(lagSamplesPerStep*time.Second))
	to := q.Until.Truncate(step)
	coarse := timeRange{to.Add(-historyIntervalCount * step), to, step}
	fine := timeRange{coarse.from, coarse.to, step / lagSamplesPerStep}
	history := &History{Start: coarse.from, Step: step}
	p.warnings = nil
	// Compute counter rates over one step, but over at least five minutes, so that the window
	// contains several scrapes of any exporter.
	rateQuery := "rate(%s[" + strconv.Itoa(int(max(step, 5*time.Minute).Seconds())) + "s])"
	for _, item := range []struct {
		description string
		metrics     []exporterMetric
		maxSeries   int // most time series that one cluster exports for a single topic or consumer group
		queryFormat string
		times       timeRange
		knownNames  []string
		to          *map[string][]float64
	}{
		{
			"the traffic of topics", trafficMetrics, q.BrokerCount, rateQuery, coarse, q.Topics,
			&history.RecordRateByTopic,
		},
		{"the members of groups", memberCountMetrics, 1, "%s", coarse, q.Groups, &history.MemberCountByGroup},
		{"the lag of groups", lagMetrics, 1, "%s", fine, q.Groups, &history.LagByGroup},
	} {
		best, found, err := mostCompleteMetric(item.metrics, func(m exporterMetric) (map[string][]float64, error) {
			return p.queryMetric(ctx, item.times, m, item.queryFormat, q.LabelMatchers, item.knownNames)
		})
		if err != nil {
			return nil, err
		}
		*item.to = found
		covered := sampleCoverage(found)
		if covered == 0 {
			if len(item.knownNames) > 0 {
				history.MissingMetricDescriptions = append(history.MissingMetricDescriptions,
					item.description+": Prometheus has no matching series from the common exporters for this cluster")
			}
			continue
		}
		if err := p.checkNoDuplicateSeries(ctx, coarse, best, q.LabelMatchers, item.knownNames,
			item.maxSeries); err != nil {
			return nil, err
		}
		if covered < minSampleCoverage {
			history.Warnings = append(
				history.Warnings, fmt.Sprintf("Prometheus has samples of %s for only %.0f%% of the requested time",
					best.name, math.Ceil(100*covered)),
			)
		}
	}
	history.Warnings = slices.Concat(p.warnings, history.Warnings)
	return history, nil
}

// mostCompleteMetric returns the first metric that has samples for at least minSampleCoverage of
// the time range. If there is none, it returns the metric that covers the most time.
func mostCompleteMetric(
	metrics []exporterMetric,
	query func(exporterMetric) (map[string][]float64, error),
) (best exporterMetric, values map[string][]float64, err error) {
	covered := 0.0
	for _, m := range metrics {
		found, err := query(m)
		if err != nil {
			return best, nil, err
		}
		if c := sampleCoverage(found); c > covered {
			best = m
			values = found
			covered = c
		}
		if covered >= minSampleCoverage {
			break
		}
	}
	return best, values, nil
}

// queryMetric returns the values of a metric for the known topics or groups.
func (p *Prometheus) queryMetric(
	ctx context.Context,
	at timeRange,
	m exporterMetric,
	queryFormat, labels string,
	known []string,
) (map[string][]float64, error) {
	all, err := p.queryRange(ctx, at,
		fmt.Sprintf("sum by (%s) (%s)", m.topicOrGroupLabel, fmt.Sprintf(queryFormat, m.selector(labels))))
	found := map[string][]float64{}
	for i := range all {
		if name := all[i].Metric[m.topicOrGroupLabel]; slices.Contains(known, name) {
			found[name] = at.alignSamples(all[i].Values)
		}
	}
	return found, err
}

// sampleCoverage returns the fraction of the queried timestamps at which at least one time series
// has a value.
func sampleCoverage(series map[string][]float64) float64 {
	seen := map[int]bool{}
	times := 1
	for _, name := range slices.Sorted(maps.Keys(series)) {
		times = len(series[name])
		for i, v := range series[name] {
			if !math.IsNaN(v) {
				seen[i] = true
			}
		}
	}
	return float64(len(seen)) / float64(times)
}

// checkNoDuplicateSeries returns an error if a known topic or group has more time series than one
// cluster exports, which would inflate their sum. Duplicates occur when two clusters have a topic
// of the same name, or when two exporters monitor one cluster.
func (p *Prometheus) checkNoDuplicateSeries(
	ctx context.Context,
	over timeRange,
	m exporterMetric,
	labels string,
	known []string,
	maxSeries int,
) error {
	// Use the p99 of the series count, to ignore the brief overlap when an exporter is replaced.
	by := m.topicOrGroupLabel
	quantile := 0.99
	if m.partitionLabels != "" {
		by = by + ", " + m.partitionLabels
		maxSeries = 1
	} else if maxSeries > 1 {
		quantile = 0.5 // Use the median for per-broker series, because the cluster may briefly have had more brokers.
	}
	query := fmt.Sprintf("max by (%s) (quantile_over_time(%g, count by (%s) (%s)[%.0fs:%.0fs]))",
		m.topicOrGroupLabel, quantile, by, m.selector(labels), over.to.Sub(over.from).Seconds(), over.step.Seconds())
	counts, err := p.queryRange(ctx, timeRange{over.to, over.to, over.step}, query)
	for i := range counts {
		name := counts[i].Metric[m.topicOrGroupLabel]
		if slices.Contains(known, name) && len(counts[i].Values) > 0 &&
			math.Floor(parseSampleValue(counts[i].Values[0])) > float64(maxSeries) {
			return fmt.Errorf("Prometheus has duplicate %s series for %s, "+
				"probably from two clusters or two exporters; select one, as in --prometheus-labels 'cluster=\"a\"'",
				m.name, name)
		}
	}
	return err
}

// selector returns the PromQL selector for the metric with additional label matchers.
func (m exporterMetric) selector(labels string) string {
	name, metricLabels, _ := strings.Cut(strings.TrimSuffix(m.name, "}"), "{")
	all := []string{m.topicOrGroupLabel + `!=""`}
	for _, l := range []string{metricLabels, labels} {
		if l != "" {
			all = append(all, l)
		}
	}
	return name + "{" + strings.Join(all, ",") + "}"
}

// alignSamples returns one value per step of the range, with NaN where there is no sample.
func (r timeRange) alignSamples(samples []timeseries.Sample) []float64 {
	all := slices.Repeat([]float64{math.NaN()}, int(r.to.Sub(r.from)/r.step+1))
	for _, sample := range samples {
		if at := int(math.Round((sample.At - float64(r.from.Unix())) / r.step.Seconds())); at >= 0 && at < len(all) {
			all[at] = parseSampleValue(sample)
		}
	}
	return all
}

func parseSampleValue(s timeseries.Sample) float64 {
	value, err := strconv.ParseFloat(s.Value, 64)
	if err != nil {
		return math.NaN()
	}
	return value
}

// Len returns the number of values in each series of RecordRateByTopic and MemberCountByGroup.
func (h *History) Len() int { return historyIntervalCount + 1 }

// Duration returns the time from the first value to the last.
func (h *History) Duration() time.Duration { return historyIntervalCount * h.Step }

// LagPerStep returns each consumer group's lag, downsampled to one value per History.Step.
func (h *History) LagPerStep() map[string][]float64 {
	all := map[string][]float64{}
	for group, fine := range h.LagByGroup {
		for i := range h.Len() {
			all[group] = append(all[group], valueAt(fine, i*lagSamplesPerStep))
		}
	}
	return all
}
