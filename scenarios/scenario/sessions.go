package scenario

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// Sessions describes how a producer's records form user sessions. The session ID is the record key.
type Sessions struct {
	Length time.Duration // mean time from a session's first event to its last
	Every  time.Duration // time between two events of a session; at most Length
	NoStop float64       // fraction of sessions that end without a stop event
	// RegionChange is nil if no session moves to another region.
	RegionChange *RegionChange
}

// EndProbability returns the probability that an event other than the first is the last of its
// session. The number of intervals in a session is therefore geometric, with the mean Length/Every.
func (s *Sessions) EndProbability() float64 { return float64(s.Every) / float64(s.Length) }

// MeanEventCount returns the mean number of events in a session, which is one more than its intervals.
func (s *Sessions) MeanEventCount() float64 { return 1 + 1/s.EndProbability() }

// SessionKeyCount is the Keys.Count of a producer with sessions. Session IDs are never reused, so
// they spread evenly over the partitions, like a very large number of equally frequent keys.
const SessionKeyCount = 1_000_000_000

// Windows describes how a consumer group aggregates the records of each key. Exactly one of Gap and
// Size is positive.
type Windows struct {
	Gap         time.Duration // inactivity gap of session windows
	Size        time.Duration // length of tumbling windows
	Grace       time.Duration // stream time for which an ended window still accepts records
	Deduplicate bool          // whether the group ignores records that it has already counted
}

// Retention returns the stream time for which a window stays in the state store after its end. A store
// of tumbling windows measures time by the starts of its windows (observedStreamTime in Kafka Streams'
// InMemoryWindowStore), so their grace period is rounded up to a multiple of the size.
func (w *Windows) Retention() time.Duration {
	if w.Size == 0 {
		return w.Gap + w.Grace
	}
	return w.Grace + (w.Size-w.Grace%w.Size)%w.Size
}

// HasWindows reports whether any consumer group aggregates records in windows.
func (s *Spec) HasWindows() bool {
	return slices.ContainsFunc(s.Groups, func(g Group) bool { return g.Windows != nil })
}

// TopicsReaching returns the indexes of the topics whose records can reach a group: directly, or
// through groups that forward them.
func (s *Spec) TopicsReaching(group *Group) []int {
	topics := slices.Clone(group.Topics)
	for next := 0; next < len(topics); next++ {
		for i := range s.Groups {
			if g := &s.Groups[i]; g.Forward != nil && *g.Forward == topics[next] {
				topics = append(topics, slices.DeleteFunc(slices.Clone(g.Topics), func(t int) bool {
					return slices.Contains(topics, t)
				})...)
			}
		}
	}
	return topics
}

// ProducersReaching returns the indexes of the producers whose records can reach a group: directly,
// after a failover, or through groups that forward them.
func (s *Spec) ProducersReaching(group *Group) (producers []int) {
	topics := s.TopicsReaching(group)
	isRead := func(topic int) bool { return slices.Contains(topics, topic) }
	for i := range s.Producers {
		p := &s.Producers[i]
		if slices.ContainsFunc(p.TopicIndexes(), isRead) || (p.Standby != nil && isRead(p.Standby.Topic)) {
			producers = append(producers, i)
		}
	}
	return producers
}

// windowMetrics returns the metrics of groups that aggregate records in windows. Package
// models/aggregation defines them exactly.
func windowMetrics() []Metric {
	const results = "results"
	group := []string{"group"}
	return []Metric{
		{
			metricname.WindowsTotal, results, CountMetric, group, NoDirection, RoleDecidesVerdict,
			"window results that a group emits, including those of windows that are open when the run ends", nil,
		},
		{
			metricname.WindowsWrong, results, CountMetric, group, LessIsBetter, RoleDecidesVerdict,
			"window results that differ from the result of seeing each generated record exactly once", nil,
		},
		{
			metricname.WindowsWrongLost, results, CountMetric, group, LessIsBetter, RoleNotCompared,
			"window results that are wrong because a record was lost", nil,
		},
		{
			metricname.WindowsWrongLate, results, CountMetric, group, LessIsBetter, RoleNotCompared,
			"window results that are wrong because a record was dropped as late", nil,
		},
		{
			metricname.WindowsWrongDuplicated, results, CountMetric, group, LessIsBetter, RoleNotCompared,
			"window results that are wrong because a record was counted twice", nil,
		},
		{
			metricname.WindowsWrongTimeout, results, CountMetric, group, LessIsBetter, RoleNotCompared,
			"sessions that are wrong because their stop event was lost or late, so the timeout closed them", nil,
		},
		{
			metricname.WindowsWrongSplit, results, CountMetric, group, LessIsBetter, RoleNotCompared,
			"window results that are parts of a session that missing records split", nil,
		},
		{
			metricname.WindowsMissing, results, CountMetric, group, LessIsBetter, RoleInformational,
			"window results that were never emitted, because all their records were lost or late", nil,
		},
		{
			metricname.WindowsNoStop, results, CountMetric, group, LessIsBetter,
			RoleNotCompared,
			"sessions closed by the timeout because the client sent no stop event; this alone does not make them wrong",
			nil,
		},
		{
			metricname.RecordsLate, "records", CountMetric, group, LessIsBetter, RoleDecidesVerdict,
			"records dropped because their window's grace period had ended", nil,
		},
		{
			metricname.WindowsState, "bytes", GaugeMetric, group, LessIsBetter, RoleNotCompared,
			"peak size of the keys and values of open windows, including the record IDs for deduplication", nil,
		},
		{
			metricname.WindowsStateDeduplication, "bytes", GaugeMetric, group, LessIsBetter, RoleNotCompared,
			"part of windows.state that holds record IDs for deduplication", nil,
		},
		{
			metricname.WindowsDelay, "s", DistributionMetric, group, LessIsBetter, RoleNotCompared,
			"time from the end of a window, or the last event of a session, until its result is final", nil,
		},
	}
}
