package render

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An exposedMetric describes how a kafkasim metric is exposed to Prometheus.
type exposedMetric struct {
	family     string // exposed family name; for a counter, without _total
	metricType string // gauge, counter, summary or info
	labelName  string // exposed name of the first label; empty keeps kafkasim's name
	unit       string
	help       string
}

// exposedAs returns the Prometheus name and metadata of a metric. It uses Kafka's name if Kafka has
// an equivalent metric. Otherwise time series and counts get the prefix kafkasim_, and other
// metrics with one value per run get the prefix kafkasim_result_.
func exposedAs(base, labels string, isTimeSeries bool) exposedMetric {
	entry, found := scenario.MetricByName(base)
	if isTimeSeries {
		entry, found = scenario.TimelineMetricByName(base)
	}
	x := exposedMetric{family: "kafkasim_" + prometheusName(base), metricType: "gauge", help: "The time line " + base + "."}
	if found {
		x.metricType, x.unit, x.help = openMetricsType(entry), prometheusUnit(entry.Unit), toSentence(entry.Description)
	}
	if isTimeSeries && x.metricType == "summary" { // the time series of a distribution is a gauge
		x.metricType = "gauge"
	}
	for _, k := range entry.KafkaNames {
		if k.IsTimeline == isTimeSeries && (k.RequiredLabel == "*" || k.RequiredLabel == firstLabelName(labels)) {
			return exposedMetric{family: k.Name, metricType: x.metricType, labelName: k.ExportedLabel, help: cmp.Or(k.Help, x.help)}
		}
	}
	if !isTimeSeries && x.metricType != "counter" {
		x.family = "kafkasim_result_" + prometheusName(base)
	}
	if x.metricType == "counter" {
		x.unit = "" // Prometheus has no unit for record counts
	}
	if x.unit != "" {
		x.family = strings.TrimSuffix(strings.TrimSuffix(x.family, "_time"), "_"+x.unit) + "_" + x.unit
	}
	return x
}

// firstLabelName returns the name of the first label, such as "topic" for {topic=events}.
func firstLabelName(labels string) string {
	key, _, _ := strings.Cut(strings.TrimPrefix(labels, "{"), "=")
	return key
}

// prometheusName converts a kafkasim metric name to a valid Prometheus name.
func prometheusName(base string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' {
			return r
		}
		return '_'
	}, base)
}

// prometheusUnit returns the Prometheus name of a kafkasim unit, or "" if there is none.
func prometheusUnit(unit string) string {
	switch unit {
	case "s":
		return "seconds"
	case "ratio":
		return "ratio"
	case "bytes/s":
		return "bytes_per_second"
	case "records":
		return "records"
	}
	return ""
}

// toSentence capitalizes a metric description and ends it with a period.
func toSentence(description string) string {
	first, size := utf8.DecodeRuneInString(description)
	if size == 0 {
		return ""
	}
	return string(unicode.ToUpper(first)) + strings.TrimSuffix(description[size:], ".") + "."
}
