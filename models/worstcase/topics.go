package worstcase

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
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
	if i := from.TopicIndex(name); i >= 0 {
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

// sequencesForPrevention returns a sequence, preceded by the same faults on a topic if it was aimed at others. A fault
// hits all topics of a broker, but the advice must be for the topic's own producers.
func (s *search) sequencesForPrevention(q sequence, topic string) (all []sequence) {
	if s.carries(q.on, topic) {
		return []sequence{q}
	}

	for _, c := range s.copiesOf(topic) {
		retargeted := sequence{c.configuration, q.steps}
		if retargeted.isAllowed(false) {
			all = append(all, retargeted)
		}
	}
	return append(all, q)
}

func (s *search) worstTopic(t *trial, m result.LossMeasure) (name string) {
	most := 0.0
	for i := range s.peak.Topics {
		if lost, _ := s.lossesOf(t, s.peak.Topics[i].Name); lost[m] > most {
			most = lost[m]
			name = s.peak.Topics[i].Name
		}
	}
	return name
}

// worstOfEachConfiguration returns the sequence that removes the most records from the log, for each of the few
// configurations that can lose the most. It gives their topics a figure of their own.
func (s *search) worstOfEachConfiguration(n int) (all []sequence) {
	const maxConfigurations = 6
	if n < s.Faults { // Reports show the most faults.
		return nil
	}
	for _, t := range rank(s.estimates(""), result.Truncation, n) {
		isTaken := slices.ContainsFunc(all, func(q sequence) bool { return q.on == t.on })
		if !isTaken && len(all) < maxConfigurations {
			all = append(all, t.sequence)
		}
	}
	return all
}

// lossesByTopic returns the value of WorstCase.ByTopic for n faults.
func (s *search) lossesByTopic(n int) map[string][result.LossMeasureCount]float64 {
	trials := slices.DeleteFunc(slices.Concat(s.full.trials, s.allDisks.trials), func(t trial) bool {
		return len(t.steps) > n
	})

	byTopic := map[string][result.LossMeasureCount]float64{}
	labels := tally.TopicLabels(s.peak)
	for i, reported := range tally.TopicLabels(s.original) {
		topic := s.peak.Topics[i].Name
		isAimed := func(t trial) bool { return s.carries(t.on, topic) }
		isHarmless := len(rank(s.estimates(topic), result.Truncation, n)) == 0
		if len(s.copiesOf(topic)) == 0 || (!isHarmless && !slices.ContainsFunc(trials, isAimed)) {
			continue
		}

		var worst [result.LossMeasureCount]float64
		for k := range trials {
			set := trials[k].set
			// Unlike the total of lossesOf, the label tells apart the topics of one name in several clusters.
			losses := countLosses(func(metric string) float64 { return set.MaxOrZero(metric + labels[i]) })
			_, older := s.lossesOf(&trials[k], topic)
			for m := range result.LossMeasureCount {
				worst[m] = max(worst[m], math.Ceil(losses[m]+older[m]))
			}
		}
		byTopic[reported] = s.withWorstTiming(worst, topic, n)
	}
	return byTopic
}
