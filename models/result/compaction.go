package result

import (
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// IsCleanerBehind reports whether a broker's log cleaner was busy most of the time, and a large part
// of the compacted data was still waiting for it at the end. Neither is enough alone: a low dirty
// ratio keeps a healthy cleaner busy, and logs that were created together become due together.
func IsCleanerBehind(utilization, backlogBytes, logBytes float64) bool {
	const minUtilization, minBacklogShare = 0.8, 0.25
	return utilization >= minUtilization && backlogBytes > minBacklogShare*logBytes
}

// IsCleanerBehind reports whether the log cleaner is behind in the mean run.
func (s *Set) IsCleanerBehind() bool {
	return IsCleanerBehind(s.MeanOrZero(metricname.CleanerUtilization), s.MeanOrZero(metricname.CompactionBacklog),
		s.MeanOrZero(metricname.CompactionSize))
}

// MetricTombstoneOverrun is above 0 for a group that can miss deletes.
const MetricTombstoneOverrun = metricname.TombstonesOverrun

// tombstoneWarnings warns about the groups that were too slow to receive every tombstone.
func (s *Set) tombstoneWarnings() []diag.Warning {
	var groups []string
	all := s.LabelledMetrics(MetricTombstoneOverrun)
	for i := range all {
		if group, found := LabelValue(all[i].Name, "group"); found && all[i].Mean > 0 {
			groups = append(groups, group)
		}
	}
	if len(groups) == 0 {
		return nil
	}
	return []diag.Warning{
		diag.TombstonesMissed.Warning(format.Names("group", groups) + " can miss deletes on a compacted topic, " +
			"because consumer lag or a state restore exceeded delete.retention.ms by up to " +
			format.RoundedSeconds(s.MaxOrZero(MetricTombstoneOverrun)) +
			"; if producers write tombstones, raise the setting by more than that"),
	}
}
