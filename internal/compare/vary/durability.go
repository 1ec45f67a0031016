package vary

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// mostDurableRow returns the row that silently loses the fewest records, and among those the one that
// rejects the fewest. It returns nil unless the yearly model counted the losses of a row.
func (t *Table) mostDurableRow() *int {
	rows := t.rowsWithCountedLosses()
	if t.Runs[0].Set.Years == nil || len(rows) == 0 {
		return nil
	}
	return new(t.bestRowBy(rows, rankingCriteria...))
}

func (t *Table) rowsWithCountedLosses() []int {
	return t.rowsWhere(func(i int) bool { return HasCompleteLossCounts(&t.Runs[i]) })
}

// summarizeYear returns lines on the silent loss, the rejected records and the latency of a row,
// each compared with the other options. It returns nothing outside the yearly model.
func (t *Table) summarizeYear(row int) []SummaryLine {
	if t.Runs[row].Set.Years == nil || !HasCompleteLossCounts(&t.Runs[row]) {
		return nil
	}
	rows := t.rowsWithCountedLosses()
	lines := []SummaryLine{{"Silent loss", t.describeSilentLoss(row, rows)}}
	if rejected := float64(t.Rows[row].Losses.RejectedRecords); rejected >= 1 {
		text := format.RoundedCount(rejected) + " records " + t.RecordCountPeriod() + "." +
			t.describeMainRejectionCause(row)
		if t.Runs[row].Set.MeanOrZero(metricname.RecordsLostClientCrash) < rejected/2 {
			text += " The application gets an error and can send these records again."
		}
		lines = append(lines, SummaryLine{"Rejected", text})
	}
	latency := func(i int) float64 { return produceLatencyP99(&t.Runs[i]) }
	fastest, _ := t.rowsWithMinAndMaxValue(rows, latency)
	if latency(row) > latency(fastest)*(1+notableRelativeDifference) {
		lines = append(lines, SummaryLine{
			"Latency", fmt.Sprintf("A write takes %s (p99). With the fastest option, it takes %s.",
				formatColumnValue(latency(row), "s"), formatColumnValue(latency(fastest), "s")),
		})
	}
	return lines
}

// describeSilentLoss describes how many acknowledged records a row loses, read or not, and how many the worst of
// the rows loses.
func (t *Table) describeSilentLoss(row int, rows []int) string {
	silent := func(i int) float64 {
		return float64(t.Rows[i].Losses.SilentlyLostRecords) + t.Runs[i].Set.TruncatedAfterReading()
	}
	describe := func(i int) string {
		text := format.RoundedCount(silent(i))
		if all, ok := t.Runs[i].Set.Metric(metricname.RecordsAcked); ok {
			text += " of " + format.RoundedCount(all.Mean)
		}
		return text + " acknowledged records " + t.RecordCountPeriod() + "."
	}
	text := "None for " + t.OptionName(row) + "."
	if silent(row) > 0 {
		text = describe(row)
	}
	_, worst := t.rowsWithMinAndMaxValue(rows, silent)
	if silent(worst) > silent(row)*(1+notableRelativeDifference) {
		text += " In contrast, " + t.OptionName(worst) + " loses " + describe(worst)
	}
	return text
}

// describeBrokersDown returns a clause with the number of brokers that a preset's cause takes down
// together, or "" if it takes down a single broker or a random number.
func describeBrokersDown(spec *scenario.Spec, cause string) string {
	for i := range spec.Faults {
		if p := spec.Faults[i].Process; p != nil && p.Cause == cause && p.Together.Brokers > 1 {
			return fmt.Sprintf(", which takes %d brokers down at once", p.Together.Brokers)
		}
	}
	return ""
}

// describeMainRejectionCause returns a sentence that names the cause of more than half of a row's
// rejected records, or "" if there is no such cause.
func (t *Table) describeMainRejectionCause(row int) string {
	const rareIncidentsPerRun = 0.1
	byCause := map[string]float64{}
	total := 0.0
	parts := t.Runs[row].Set.Years.Parts
	for _, p := range parts {
		if slices.Contains(rejectedLossMetrics, "records."+p.Lost) {
			byCause[p.Cause] += p.Records
			total += p.Records
		}
	}
	for _, p := range parts {
		if byCause[p.Cause] > total/2 {
			text := " Main cause: " + scenario.FailureCauseTitle(p.Cause) +
				describeBrokersDown(t.Runs[row].Spec, p.Cause) + "."
			if !slices.ContainsFunc(parts, func(x result.LossByCause) bool {
				return x.Cause == p.Cause && x.Often >= rareIncidentsPerRun
			}) {
				text += " Such incidents are rare. In a typical year, the number is much lower."
			} else if count := math.Round(p.Often); count > 1 {
				text += " That happens about " + format.RoundedCount(count) + " times " + t.RecordCountPeriod() + "."
			}
			return text
		}
	}
	return ""
}
