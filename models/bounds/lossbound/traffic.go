package lossbound

import (
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Traffic is what the writers of a scenario without faults send over time. Its topics and writers have the indexes of
// Stored.
type Traffic struct {
	spec    *scenario.Spec
	writers [][]writer
}

// TrafficOf returns the traffic of a scenario without faults. meanRate is as in StoredIn.
func TrafficOf(spec *scenario.Spec, meanRate func(*scenario.Producer) float64) *Traffic {
	generated := make([]int64, len(spec.Producers))
	for i := range generated {
		generated[i] = int64(meanRate(&spec.Producers[i]) * spec.Duration.Seconds())
	}
	return &Traffic{spec, writersByTopic(spec, generated)}
}

// RecordsIn returns the expected records of one of a topic's writers in a period.
func (t *Traffic) RecordsIn(topic, writer int, period guarantee.TimeWindow) float64 {
	if w := &t.writers[topic][writer]; !w.isFallback {
		return w.recordsIn(period)
	}
	return 0
}

// RetainedTime returns the age from which retention may delete a topic's records, at the mean rate of a period.
func (t *Traffic) RetainedTime(topic int, period guarantee.TimeWindow) time.Duration {
	if t.spec.Topics[topic].HasUnlimitedRetention() {
		return scenario.Forever
	}

	bytes := 0.0
	for i := range t.writers[topic] {
		w := &t.writers[topic][i]
		size := float64(w.source.RecordSize.Mean) * w.client.Config.CompressionRatio
		bytes += float64(t.RecordsIn(topic, i, period) * size)
	}
	return retainedTime(&t.spec.Topics[topic], bytes/(period.To-period.From).Seconds())
}

// A Backlog describes a topic on which a group lags by more than PromptLag without any fault.
type Backlog struct {
	Topic     int
	IsGrowing bool // It can reach all stored records.
	MayExpire bool // Retention may overtake the group.
}

// AllowFor raises the bounds on a topic, so that they hold if a group has read none of the traffic.
func (s Stored) AllowFor(b Backlog, traffic *Traffic) {
	spec := traffic.spec
	for i := range s[b.Topic] {
		r, w := &s[b.Topic][i], &traffic.writers[b.Topic][i]
		unread := w.mostRetained(&spec.Clusters[w.topic.Cluster], spec.Duration)
		if b.IsGrowing {
			unread = max(unread, r.Records)
		}

		for m := range result.LossMeasureCount {
			earlier := &r.ofRun[m]
			if m == result.TotalLoss && b.MayExpire {
				earlier.backlog = max(earlier.backlog, w.recordsIn(guarantee.TimeWindow{To: spec.Duration}))
			}
			if m == result.TotalLoss || r.Acks != scenario.AcksNone {
				earlier.retained = max(earlier.retained, unread-earlier.backlog)
			}
		}
	}
}
