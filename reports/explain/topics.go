package explain

import "github.com/kafkasim/kafkasim/models/result/eventlog"

// topicsOf returns the topic of the record that the explanation of a loss follows. It returns nil
// for any other metric.
func topicsOf(s *eventlog.Story, metric string) []string {
	t := teller{Story: s}
	for _, end := range eventlog.Losses() {
		if end.Metric() != metric {
			continue
		}
		id, _ := t.first(end)
		if id < 0 {
			return nil
		}
		if batch := s.Records[id].Batch; batch != eventlog.Nobody {
			if topic := t.topicOf(s.Batches[batch].Partition); topic != nil {
				return []string{topic.Name}
			}
		}
		var names []string
		for _, topic := range t.producerOf(id).Writes() {
			names = append(names, s.Spec.Topics[topic].Name)
		}
		return names
	}
	return nil
}
