package render

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A RecordLossKind is a metric of lost records and the ways to describe it.
type RecordLossKind struct {
	MetricName                             string
	Title                                  string // label of a key figure or table row
	singularDescription, PluralDescription nounPhrase
	// its arguments are the count, "record" or "records", and "is" or "are"
	clauseFormat string
	explanation  string // how this kind of loss occurs in Kafka
}

// A nounPhrase is a noun with an optional relative clause.
type nounPhrase struct{ noun, clause string }

func (p nounPhrase) String() string { return p.noun + PrefixIfAny(" ", p.clause) }

// perRun returns a phrase such as "records per run that were lost". It omits "per run" if there is only
// one run.
func (p nounPhrase) perRun(set *result.Set) string {
	return nounPhrase{p.noun + perRunSuffix(set), p.clause}.String()
}

// RecordLossKinds lists all kinds of record loss, most severe first.
var RecordLossKinds = []RecordLossKind{
	{
		metricname.RecordsLostAcked, "Acknowledged records lost",
		nounPhrase{"acknowledged record", ""},
		nounPhrase{"acknowledged records", ""},
		"%[1]s acknowledged %[2]s %[3]s lost",
		"The producer received an acknowledgement, but the next leader did not have the records. In general, " +
			"this can happen with acks=1, " +
			"after an unclean leader election, or when a machine loses power before it has flushed the records " +
			"to disk.",
	},
	{
		metricname.RecordsLostBuffer, "Records dropped by full buffers",
		nounPhrase{"record", "that a full producer buffer dropped"},
		nounPhrase{"records", "that a full producer buffer dropped"},
		"full producer buffers drop %[1]s %[2]s",
		"Writes stalled or were too slow until the producer's buffer was full. " +
			"The application dropped records that found no space within max.block.ms.",
	},
	{
		metricname.RecordsLostExpired, "Records expired or rejected",
		nounPhrase{"record", "that its producer gave up on"},
		nounPhrase{"records", "that producers gave up on"},
		"producers give up on %[1]s %[2]s",
		"The producer reached delivery.timeout.ms or received a non-retriable error, " +
			"and the records are not in the log.",
	},
	{
		metricname.RecordsLostUnconfirmed, "Records lost with acks=0",
		nounPhrase{"record", "that was sent with acks=0"},
		nounPhrase{"records", "that were sent with acks=0"},
		"%[1]s %[2]s sent with acks=0 %[3]s lost",
		"The records did not reach the log. With acks=0, the producer cannot detect this.",
	},
	{
		metricname.RecordsLostClientCrash, "Unsent records lost",
		nounPhrase{"record", "that was still unsent when its producer crashed"},
		nounPhrase{"records", "that were still unsent when their producers crashed"},
		"some producer instances go down and lose %[1]s unsent %[2]s",
		"The producer crashed with these records in memory, or was down when the application generated them.",
	},
	{
		metricname.RecordsLostRetention, "Records deleted unread",
		nounPhrase{"record", "that was deleted before it was read"},
		nounPhrase{"records", "that were deleted before they were read"},
		"retention deletes %[1]s unread %[2]s",
		"Retention deleted these records before a consumer group had read them.",
	},
	{
		metricname.RecordsLostSkipped, "Records skipped by consumers",
		nounPhrase{"record", "that a group never processed"},
		nounPhrase{"records", "that a group never processed"},
		"consumers skip %[1]s %[2]s",
		"A consumer committed its offsets before processing these records, " +
			"and then crashed or lost the partition. The next consumer started after them.",
	},
}

// clause returns a clause such as "about 5 acknowledged records are lost". qualifier precedes any
// count except 1.
func (k *RecordLossKind) clause(qualifier string, count float64) string {
	text := format.ApproximateQuantity(count, "records")
	if text == "1" {
		return fmt.Sprintf(k.clauseFormat, "a single", "record", "is")
	}
	return fmt.Sprintf(k.clauseFormat, qualifier+text, "records", "are")
}

func hasLostRecords(set *result.Set) bool {
	return slices.ContainsFunc(result.LostRecordMetricNames, func(name string) bool {
		return set.MeanOrZero(name) > 0
	})
}

// lossSection returns the section on lost records and on how certain those figures are. It is
// collapsed if no records were lost.
func lossSection(set *result.Set) Section {
	t := &Table{
		Title: "lost records",
		Headers: []ColumnHeader{
			{"mean per run", 0},
			{"95 % interval", 0},
			{"worst run", 0},
			{"share of all records", 0},
			{"runs with a loss", 0},
		},
	}
	var explanations []Block
	for _, kind := range RecordLossKinds {
		m, found := set.Metric(kind.MetricName)
		if !found || !(m.Mean > 0) || (set.Years != nil && m.Mean < MinShownRecords) {
			continue
		}
		t.Rows = append(t.Rows, TableRow{Name: kind.MetricName, Cells: []string{
			format.RoundedQuantity(m.Mean, m.Unit),
			format.RoundedInterval(m.CI95.Low, m.CI95.High, m.Unit),
			format.RoundedQuantity(worstRunValue(m, false), m.Unit),
			format.Share(m.Mean / set.MeanOrZero(metricname.RecordsGenerated)),
			fmt.Sprintf("%d of %d", countNonZeroRuns(m), set.Replications),
		}})
		explanations = append(explanations, Paragraph{kind.Title + ": ", StyleNormal, kind.explanation})
	}
	blocks := slices.Concat([]Block{t}, explanations, Paragraphs(PlainParagraph, describeLossCertainty(set)...))
	return Section{
		ID: "losses", Title: "Data loss", Visibility: InPagesOnly, IsCollapsed: len(t.Rows) == 0, Blocks: blocks,
	}
}

// describeLossCertainty returns sentences on whether acknowledged records were lost and how certain
// that result is. Some may be empty.
func describeLossCertainty(set *result.Set) (sentences []string) {
	if set.Years != nil { // The summary has the year's nines and its chance of a loss.
		return nil
	}
	if set.Replications > 0 && set.MeanOrZero(metricname.RecordsLostAcked) == 0 {
		sentences = append(
			sentences,
			"No acknowledged records were lost"+runCountSuffix(set)+set.DescribeTruncatedRecords()+".",
		)
	}
	bound, found := set.Metric(metricname.LossBoundAcked)
	switch {
	case !found || math.IsNaN(bound.Mean):
	case worstRunValue(bound, false) == 0 && len(set.About.Faults)+len(set.About.Random) == 0:
		return append(sentences, "The scenario has no faults, so it does not test whether a failure can lose them.")
	case worstRunValue(bound, false) == 0: // Omit the statistical estimates, because they add nothing to a proof.
		return append(sentences, "The faults in these runs cannot lose an acknowledged record (loss.bound.acked is 0).")
	case set.MeanOrZero(metricname.RecordsLostAcked) > 0:
		// The simulated loss answers the question better than its upper bound.
	default:
		worst, _, _ := guarantee.RecordsAtRisk(set)
		sentences = append(sentences, "In the worst case, these faults could have lost "+
			format.ApproximateQuantity(worst, "records")+" acknowledged records. Real losses are usually far smaller.")
	}
	const maxUsefulProbability = 0.2 // A higher upper limit reflects only the small number of runs.
	if m, found := set.Metric(metricname.LossProbability); found && m.Mean == 0 && m.CI95.High > maxUsefulProbability {
		return append(sentences, "It takes more runs to estimate how likely such a loss is.")
	}
	return append(sentences, describeLossProbability(set), describeDurabilityNines(set))
}

// describeLossProbability returns a sentence with the probability that a run loses an acknowledged
// record.
func describeLossProbability(set *result.Set) string {
	const subject = "The probability that a run loses an acknowledged record is "
	switch m, found := set.Metric(metricname.LossProbability); {
	case !found || !m.CI95.Known():
		return ""
	case m.Mean == 0:
		return subject + "at most " + format.RoundedQuantity(m.CI95.High, "ratio") + ", with 95 % confidence."
	default:
		return subject + format.RoundedQuantity(m.Mean, "ratio") + " (95 % interval " +
			format.RoundedInterval(m.CI95.Low, m.CI95.High, "ratio") + ")."
	}
}

// describeDurabilityNines returns a sentence with the durability of acknowledged records, in nines.
func describeDurabilityNines(set *result.Set) string {
	name := objectives.LeadingDurability(set).Nines
	subject := "The durability of acknowledged records" + unreadSuffix(name) + " " + describePeriod(set) + " is "
	switch m, found := set.Metric(name); {
	case !found || math.IsNaN(m.Mean):
		return ""
	case m.Bound:
		return subject + "at least " + format.RoundedQuantity(m.Mean, "") + " nines. More runs may raise this bound."
	case math.IsNaN(m.CI95.High) && !math.IsNaN(m.CI95.Low):
		return subject + format.RoundedQuantity(m.Mean, "") +
			" nines. Allowing for statistical error, it may be as low as " + format.RoundedQuantity(m.CI95.Low, "") +
			" nines."
	default:
		return subject + format.RoundedQuantity(m.Mean, "") + " nines (95 % interval " +
			format.RoundedInterval(m.CI95.Low, m.CI95.High, m.Unit) + ")."
	}
}
