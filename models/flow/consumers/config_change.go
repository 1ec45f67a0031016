package consumers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/sim"
)

// segmentEnd returns when a segment that begins at start rolls, or now for the active segment. New
// segment limits apply to the active segment, but do not split the segments before it.
func (g *Group) segmentEnd(topic int, start, now sim.Time) sim.Time {
	tracker, earliest := &g.retentionByTopic[topic], start
	first := slices.IndexFunc(tracker.earlierConfigs, func(c incidents.EarlierConfig) bool { return c.Until > start })
	for i := first; i >= 0 && i < len(tracker.earlierConfigs); i++ {
		c := &tracker.earlierConfigs[i]
		if end := g.segmentRollTime(topic, c.Config, start, now); end < c.Until || c.Until >= now {
			return max(end, earliest)
		}
		earliest = c.Until
	}
	return max(g.segmentRollTime(topic, tracker.config, start, now), earliest)
}
