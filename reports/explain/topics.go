package explain

import "github.com/kafkasim/kafkasim/models/result/eventlog"

// lostRecordTopics returns the topic of the record that is used to explain a loss metric, or all
// topics of its producer if the record has no partition yet. It returns nil for any other metric.
func lostRecordTopics(s *eventlog.Log, metric string) []string {
	t := explainer{Log: s}
	for _, outcome := range eventlog.LossOutcomes() {
		if outcome.Metric() != metric {
			continue
		}
		id, _ := t.firstRecordWithOutcome(outcome)
		if id < 0 {
			return nil
		}
		if batch := s.Records[id].Batch; batch != eventlog.None {
			if topic := t.topicOf(s.Batches[batch].Partition); topic != nil {
				return []string{topic.Name}
			}
		}
		var names []string
		for _, topic := range t.producerOf(id).TopicIndexes() {
			names = append(names, s.Spec.Topics[topic].Name)
		}
		return names
	}
	return nil
}
