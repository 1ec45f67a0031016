package render

import (
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// addLagByTopic adds each consumer group's committed lag summed over the partitions of a topic, as
// kafka_exporter does.
func (e *openMetricsEncoder) addLagByTopic() {
	x := prometheusMetric{
		familyName: "kafka_consumergroup_lag_sum", metricType: "gauge", firstLabelName: "consumergroup",
		help: "High watermark minus committed offset of a group, over all partitions of a topic.",
	}
	var topic string
	var sum []float64
	flush := func() {
		if topic != "" {
			e.addToFamily(x, labelledSeries{"", e.formatLabels(x, topic), e.pointsOnTimeGrid(sum)})
		}
	}
	// The series are sorted by name, so one pass can sum the adjacent partitions of each topic.
	for i := range e.results.Series {
		s := &e.results.Series[i]
		base, labels := result.SplitMetricName(s.Name)
		if base != metricname.LagCommitted || !strings.Contains(labels, ",topic=") {
			continue
		}
		topicLabels, _, _ := strings.Cut(strings.TrimSuffix(labels, "}"), ",partition=")
		if topicLabels != topic {
			flush()
			topic = topicLabels
			sum = make([]float64, len(s.Mean))
		}
		for at, v := range s.Mean {
			sum[at] += v
		}
	}
	flush()
}
