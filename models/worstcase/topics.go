package worstcase

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/lossbound"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// namedTopics returns the topics that have an objective on their own worst case, by their names in peak.
func namedTopics(spec, peak *scenario.Spec) (names []string) {
	for i := range spec.Objectives {
		analysis, metric := scenario.AnalysisOf(spec.Objectives[i].Metric)
		if name, found := result.LabelValue(metric, "topic"); found && analysis.SearchedFaults() > 0 {
			names = append(names, translateTopic(name, spec, peak))
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// translateTopic returns the name that a topic has in another version of its scenario.
func translateTopic(name string, from, to *scenario.Spec) string {
	if i := slices.IndexFunc(from.Topics, func(t scenario.Topic) bool { return t.Name == name }); i >= 0 {
		return to.Topics[i].Name
	}
	return name
}

// carries reports whether records that are sent to a topic reach a configuration. An empty topic stands for any.
func (s *search) carries(c *configuration, topic string) bool {
	isSentToTopic := func(r lossbound.StoredRecords) bool { return s.peak.Topics[r.Origin].Name == topic }
	return topic == "" || slices.ContainsFunc(c.streams, func(x stream) bool {
		return slices.ContainsFunc(s.stored[x.topicIndex], isSentToTopic)
	})
}

func (s *search) copiesOf(topic string) []*copySearch {
	return slices.DeleteFunc(slices.Clone(s.copies), func(c *copySearch) bool {
		return !s.carries(c.configuration, topic)
	})
}

// sequencesForPrevention returns a sequence, preceded by the same faults on a named topic if it was aimed at others.
// A fault hits all topics of a broker, but the advice must be for the topic's own producers.
func (s *search) sequencesForPrevention(q sequence, topic string) (all []sequence) {
	for _, c := range s.copies {
		retargeted := sequence{c.configuration, q.steps}
		if _, isTried := s.tried[retargeted.key()]; isTried && c.topic.Name == topic && q.on.topic.Name != topic {
			all = append(all, retargeted)
		}
	}
	return append(all, q)
}
