package result

import (
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// HasDestroyedPrimary reports whether a standby has taken over, and a scheduled fault has destroyed a cluster.
func (s *Set) HasDestroyedPrimary() bool {
	m, found := s.Metric(metricname.RPOTime)
	return found && !math.IsNaN(m.Mean) && slices.ContainsFunc(s.About.Faults, func(f Fault) bool {
		return f.Kind == scenario.MachineLoss && f.TargetForm == FailureDomain && f.Until == NoEndTime
	})
}

// TopicsWithLoss returns the topics in which the records of a loss metric were lost. The metric's labels name the topic
// of the records' producer, but a destroyed cluster also loses them in the later topics of their paths.
func (s *Set) TopicsWithLoss(metric string) []string {
	labelled := TopicsWithNonzeroMetric(metric, s)
	if metric != metricname.RecordsLostAcked || !s.HasDestroyedPrimary() {
		return labelled
	}
	var topics []string
	isOnPath := map[string]bool{}
	for i := range s.Paths {
		for k := range s.Paths[i].Steps {
			step := &s.Paths[i].Steps[k]
			if step.Kind != scenario.TopicStep {
				continue
			}
			name := strings.TrimPrefix(step.Name, step.Cluster+":")
			isOnPath[name] = true
			if step.Lost > 0 && !slices.Contains(topics, name) {
				topics = append(topics, name)
			}
		}
	}
	if len(topics) == 0 {
		return labelled
	}
	return append(topics, slices.DeleteFunc(labelled, func(name string) bool { return isOnPath[name] })...)
}
