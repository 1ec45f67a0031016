package impact

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A leader that is cut off from its cluster acknowledges acks=1 writes until each producer instance refreshes its
// metadata, by default every 5 min. Simulating that wait is slow, and in a reduced cluster too many instances ask the
// old leader. With Options.AveragesMetadataAge, a short sample has no refresh, and its losses are scaled instead.

func (s *Sampler) averagesRefreshes(topic int, faults []scenario.Fault) bool {
	return s.averagesMetadataAge && len(faults) == 1 && isPartition(faults[0]) &&
		s.topicClientsByIndex[topic].longestTimerRefresh() == 0
}

// postponeRefreshes keeps the producers without acks=all from refreshing their metadata during such a sample.
func (s *Sampler) postponeRefreshes(k *sampleKey, reduced []scenario.Producer) {
	for i := range reduced {
		if c := &reduced[i].Config; c.Acks != scenario.AcksAll && s.averagesRefreshes(k.topicIndex, k.faults) {
			c.MetadataMaxAge = scenario.Year
		}
	}
}

// applyMeanRefreshes removes the losses that the postponed refreshes prevent.
func (s *Sampler) applyMeanRefreshes(incident *Incident, outcomes []Outcome) {
	if !s.averagesRefreshes(incident.TopicIndex, incident.Faults) {
		return
	}
	cluster := &s.spec.Clusters[s.spec.Topics[incident.TopicIndex].Cluster]
	var staleRate, rate float64
	for _, p := range s.topicClientsByIndex[incident.TopicIndex].distinctProducerConfigs {
		if p.Config.Acks != scenario.AcksAll {
			rate += float64(p.Rate.Peak)
			staleRate += float64(float64(p.Rate.Peak) *
				staleShare(cluster, incident.Faults[0].Duration, p.Config.MetadataMaxAge))
		}
	}
	if rate == 0 {
		return
	}
	for i := range outcomes {
		outcomes[i].LostAckedRecords *= staleRate / rate
		outcomes[i].TruncatedRecords *= staleRate / rate
		outcomes[i].LostAcksZeroRecords *= staleRate / rate
	}
}

// staleShare returns the mean share of a network partition's duration in which a producer instance writes to the old
// leader. There is a new one once the session has expired. Refreshes have a uniform phase, and each asks a random
// broker, which may be the old leader.
func staleShare(c *scenario.Cluster, duration, interval time.Duration) float64 {
	interval = max(interval, time.Second)
	success := 1 - 1/float64(len(c.Brokers))
	seconds := min(duration, c.Config.SessionTimeout).Seconds()
	stale := 1.0
	for left := min(duration, scenario.Year) - c.Config.SessionTimeout; left > 0 && stale > 0; left -= interval {
		step := min(left, interval).Seconds()
		seconds += float64(stale * step * (1 - success*step/interval.Seconds()/2))
		stale *= 1 - success
	}
	return seconds / duration.Seconds()
}
