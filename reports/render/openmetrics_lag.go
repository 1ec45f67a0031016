package render

import (
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// lagByTopic adds up the committed lag of a group's partitions, as kafka_exporter does.
func (e *exposition) lagByTopic() {
	x := exposed{
		family: "kafka_consumergroup_lag_sum", kind: "gauge", label: "consumergroup",
		help: "High watermark minus committed offset of a group, over all partitions of a topic.",
	}
	var topic string
	var sum []float64
	end := func() {
		if topic != "" {
			e.add(x, sampleLine{"", e.labels(x, topic), e.points(sum)})
		}
	}
	for i := range e.set.Series { // by name, so that a topic's partitions stand together
		s := &e.set.Series[i]
		base, labels := result.SplitName(s.Name)
		if base != "lag.committed" || !strings.Contains(labels, ",topic=") {
			continue
		}
		of, _, _ := strings.Cut(strings.TrimSuffix(labels, "}"), ",partition=")
		if of != topic {
			end()
			topic, sum = of, make([]float64, len(s.Mean))
		}
		for at, v := range s.Mean {
			sum[at] += v
		}
	}
	end()
}
