package render

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// summarizeCompaction returns summary lines on the size of compacted topics, the load of the log
// cleaner and the records that consumers missed.
func summarizeCompaction(set *result.Set) (lines []SummaryLine) {
	size := set.MeanOrZero(metricname.CompactionSize)
	if size == 0 {
		return nil
	}
	line := SummaryLine{
		Label: "Compaction",
		Text:  "compacted topics hold " + format.ApproximateQuantity(size, "bytes") + " on all replicas",
	}
	busy := set.MeanOrZero(metricname.CleanerUtilization)
	switch passes, found := set.Metric(metricname.CleanerPasses); {
	case found && passes.Mean == 0:
		line.Text += "; no log was cleaned during the run"
	case busy >= 0.01:
		line.Text += fmt.Sprintf("; the busiest log cleaner used %.0f %% of its capacity", 100*busy)
	case busy > 0:
		line.Text += "; the log cleaners were almost idle"
	}
	if set.IsCleanerBehind() {
		line.Text = line.Text + ", and " +
			format.ApproximateQuantity(set.MeanOrZero(metricname.CompactionBacklog), "bytes") +
			" were waiting at the end"
		line.Style = StyleWarning
	}
	lines = append(lines, line)
	if n := set.MeanOrZero(metricname.RecordsSuperseded); n >= 1 {
		lines = append(lines, SummaryLine{
			Label: "Superseded",
			Text: format.RoundedQuantity(n, "records") + " records" + perRunSuffix(set) +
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
			}, style: StyleWarning,
			figures: []KeyFigure{{Label: "Cleaner backlog", Value: backlog}},
		})
	}
	if n := set.MeanOrZero(metricname.RecordsSuperseded); n >= 1 {
		count := format.ApproximateQuantity(n, "records")
		all = append(all, finding{
			clause:  "compaction removes about " + count + " records before they are read",
			metrics: []string{metricname.RecordsSuperseded},
			figures: []KeyFigure{{Label: "Superseded records", Value: count}},
		})
	}
	if overrun := set.MaxOrZero(result.MetricTombstoneOverrun); overrun > 0 {
		all = append(all, finding{
			clause:  "a slow group can miss deletes",
			metrics: []string{result.MetricTombstoneOverrun},
			style:   StyleWarning,
			figures: []KeyFigure{
				{
					Label: "Lag beyond tombstone retention",
					Value: format.ApproximateQuantity(overrun, "s"),
				},
			},
		})
	}
	return all
}
