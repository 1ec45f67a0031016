package render

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// summarizeCompaction returns summary lines on the size of compacted topics, the load of the log
// cleaner and the records that consumers missed.
func summarizeCompaction(set *result.Set) (lines []summaryLine) {
	size := set.MeanOrZero(metricname.CompactionSize)
	if size == 0 {
		return nil
	}
	line := summaryLine{
		label: "Compaction",
		text:  "compacted topics hold " + format.ApproximateQuantity(size, "bytes") + " on all replicas",
	}
	busy := set.MeanOrZero(metricname.CleanerUtilization)
	switch passes, found := set.Metric(metricname.CleanerPasses); {
	case found && passes.Mean == 0:
		line.text += "; no log was cleaned during the run"
	case busy >= 0.01:
		line.text += fmt.Sprintf("; the busiest log cleaner used %.0f %% of its capacity", 100*busy)
	case busy > 0:
		line.text += "; the log cleaners were almost idle"
	}
	if set.IsCleanerBehind() {
		line.text = line.text + ", and " +
			format.ApproximateQuantity(set.MeanOrZero(metricname.CompactionBacklog), "bytes") +
			" were waiting at the end"
		line.style = styleWarning
	}
	lines = append(lines, line)
	if n := set.MeanOrZero(metricname.RecordsSuperseded); n >= 1 {
		lines = append(lines, summaryLine{
			label: "Superseded",
			text: format.RoundedQuantity(n, "records") + " records" + perRunSuffix(set) +
				" were replaced by newer values before a group read them",
		})
	}
	return lines
}

// compactionFindings reports a log cleaner that is behind, and the records and deletes that groups miss.
func compactionFindings(set *result.Set) (all []finding) {
	if set.IsCleanerBehind() {
		backlog := format.ApproximateQuantity(set.MeanOrZero(metricname.CompactionBacklog), "bytes")
		all = append(all, finding{
			clause: "the log cleaner falls " + backlog + " behind",
			metrics: []string{
				metricname.CompactionBacklog, metricname.CompactionSize,
				metricname.CleanerUtilization,
			}, style: styleWarning,
			figures: []keyFigure{{label: "Cleaner backlog", value: backlog}},
		})
	}
	if n := set.MeanOrZero(metricname.RecordsSuperseded); n >= 1 {
		count := format.ApproximateQuantity(n, "records")
		all = append(all, finding{
			clause:  "compaction removes about " + count + " records before they are read",
			metrics: []string{metricname.RecordsSuperseded},
			figures: []keyFigure{{label: "Superseded records", value: count}},
		})
	}
	if overrun := set.MaxOrZero(result.MetricTombstoneOverrun); overrun > 0 {
		all = append(all, finding{
			clause:  "a slow group can miss deletes",
			metrics: []string{result.MetricTombstoneOverrun},
			style:   styleWarning,
			figures: []keyFigure{
				{
					label: "Lag beyond tombstone retention",
					value: format.ApproximateQuantity(overrun, "s"),
				},
			},
		})
	}
	return all
}
