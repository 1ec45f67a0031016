package explain

import "github.com/kafkasim/kafkasim/models/result/eventlog"

// lostRecordTopics returns the topic of the lost record that Explain picks for a loss metric. If
// that record had not been assigned to a partition, it returns all topics of the record's producer.
// It returns nil if metric is not a loss metric.
func lostRecordTopics(s *eventlog.Log, metric string) []string {
	ex := explainer{Log: s}
	for _, outcome := range eventlog.LossOutcomes() {
		if outcome.MetricName() != metric {
			continue
		}
		id, _ := ex.firstRecordWithOutcome(outcome)
		if id < 0 {
			return nil
		}
		if batch := s.Records[id].Batch; batch != eventlog.NoIndex {
			if topic := ex.topicOf(s.Batches[batch].Partition); topic != nil {
				return []string{topic.Name}
			}
		}
		var names []string
		for _, topic := range ex.producerOf(id).TopicIndexes() {
			names = append(names, s.Spec.Topics[topic].Name)
		}
		return names
	}
	return nil
}
