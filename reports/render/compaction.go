package render

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// summarizeCompaction returns a line on the size of compacted topics and the load of the log cleaner.
func summarizeCompaction(set *result.Set) []SummaryLine {
	size := set.MeanOrZero(metricname.CompactionSize)
	if size == 0 {
		return nil
	}

	text := "compacted topics hold " + format.ApproximateQuantity(size, "bytes") + " on all replicas"
	busy := set.MeanOrZero(metricname.CleanerUtilization)
	switch passes, found := set.Metric(metricname.CleanerPasses); {
	case found && passes.Mean == 0:
		text += "; no log was cleaned during the run"
	case busy >= 0.01:
		text += "; the busiest log cleaner used " + format.WholePercent(busy) + " of its capacity"
	case busy > 0:
		text += "; the log cleaners were almost idle"
	}
	return lineIfAny("Compaction", text)
}

// compactionFindings reports a log cleaner that is behind, and the deletes that groups can miss.
func compactionFindings(set *result.Set) (all []finding) {
	if set.IsCleanerBehind() {
		backlog := format.ApproximateQuantity(set.MeanOrZero(metricname.CompactionBacklog), "bytes")
		all = append(all, finding{
			label: "Cleaner", clause: "the log cleaner falls " + backlog + " behind", style: StyleWarning,
			metrics: []string{metricname.CompactionBacklog, metricname.CompactionSize, metricname.CleanerUtilization},
		})
	}
	if overrun := set.MaxOrZero(result.MetricTombstoneOverrun); overrun > 0 {
		all = append(all, finding{
			label: "Deletes", clause: "a slow group can miss deletes", style: StyleWarning,
			details: "It lags " + formatDelay(overrun) + " beyond the retention of tombstones.",
			metrics: []string{result.MetricTombstoneOverrun},
		})
	}
	return all
}
