package guarantee

import (
	"math"
	"path"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// LossBound returns the most acknowledged records that the faults of any run could have lost. It returns false if the
// result has no bound, or no faults that would give a bound of 0 a meaning.
func LossBound(set *result.Set) (records float64, isKnown bool) {
	m, found := set.Metric(metricname.LossBoundAcked)
	if !found || math.IsNaN(m.Mean) {
		return 0, false
	}
	records = set.MaxOrZero(m.Name)
	return records, records > 0 || len(set.About.Faults)+len(set.About.Random) > 0
}

// RecordsAtRisk returns the part of LossBound that a report leads with. If producers with acks=1 are at risk, that is
// their part, and isFromAcksOne is true. With acks=all, a bound usually means only that no proof applies.
func RecordsAtRisk(set *result.Set) (records float64, topics []string, isFromAcksOne bool) {
	var producerPatterns, topicPatterns []string // A guarantee abbreviates similar names with *.
	for i := range set.Guarantees {
		if g := &set.Guarantees[i]; g.Kind == AckedReplicas && g.CitesAcks(kafkaconfig.AcksLeader) {
			for _, write := range g.Writes {
				producerPatterns = append(producerPatterns, write.Producer)
				topicPatterns = append(topicPatterns, write.Topic)
			}
		}
	}

	bounds := set.LabelledMetrics(metricname.LossBoundAcked)
	for i := range bounds {
		producer, found := result.LabelValue(bounds[i].Name, "producer")
		if found && matchesAnyPattern(producerPatterns, producer) {
			records += set.MaxOrZero(bounds[i].Name)
		}
	}

	bound := set.MaxOrZero(metricname.LossBoundAcked)
	topics = result.TopicsWithNonzeroMetric(metricname.LossBoundAcked, set)
	if records == 0 {
		return bound, topics, false
	}
	topics = slices.DeleteFunc(topics, func(topic string) bool { return !matchesAnyPattern(topicPatterns, topic) })
	return min(bound, records), topics, true
}

func matchesAnyPattern(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		matches, err := path.Match(pattern, name)
		return matches && err == nil
	})
}
