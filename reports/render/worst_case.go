package render

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// WorstCaseSection returns the outcome of the search for the worst faults: the losses beside their bounds, each
// sequence with its cause, and what was not tried.
func WorstCaseSection(cases []result.WorstCase) Section {
	s := Section{ID: "worst-case", Title: "Worst case at the peak", IsCollapsed: true}
	if len(cases) == 0 {
		return s
	}
	if !cases[0].HasTraffic() {
		s.Blocks = []Block{PlainParagraph("No producer sends records, so there is nothing to search.")}
		return s
	}

	s.AddRows([]string{"Records", "faults", "worst found", "upper bound"})
	var unbounded []string
	var all []result.WorstCase
	for _, scope := range cases[0].Scopes() {
		ofScope := result.WorstCasesIn(cases, scope.Labels())
		all = append(all, ofScope...)
		unbounded = append(unbounded, addWorstLossRows(&s, ofScope)...)
	}
	slices.Sort(unbounded)

	lead := PlainParagraph(describeFewestFaults(cases) + describeSafeTopics(cases))
	s.Blocks = slices.Concat([]Block{lead}, s.Blocks, worstSequenceBlocks(all))
	last := &cases[len(cases)-1]
	notes := Bullets(
		StyleNormal,
		slices.Concat(slices.Compact(unbounded), describeSuspectedBacklog(last), describeSearch(last))...)
	s.Blocks = append(s.Blocks, Section{Blocks: []Block{notes}})
	return s
}

// addWorstLossRows returns a note for each loss without a bound.
func addWorstLossRows(s *Section, cases []result.WorstCase) (notes []string) {
	for m := range result.LossMeasureCount {
		name := [...]string{"lost before being read", "removed from the log", "never delivered"}[m]
		name = JoinNonEmpty([]string{cases[0].Topic, name}, ": ")
		for i := range cases {
			loss := cases[i].Loss(m)
			s.AddRows([]string{name, format.Int(i + 1), formatWorstLoss(loss), formatWorstBound(loss)})
			name = ""
			if !loss.Bound.Known() {
				notes = append(notes, "No bound: "+loss.NoBoundReason+".")
			}
		}
	}
	return notes
}

// describeSafeTopics returns a sentence for each number of faults with which only some topics are safe.
func describeSafeTopics(cases []result.WorstCase) (text string) {
	for i := range cases {
		w := &cases[i]
		isRepeated := i+1 < len(cases) && slices.Equal(w.SafeTopics, cases[i+1].SafeTopics)
		if len(w.SafeTopics) == 0 || w.Truncated.Bound == 0 || isRepeated {
			continue
		}

		topics := format.Names("topic", w.SafeTopics)
		text += " With " + format.Count(w.Faults, "fault") + ", the bound rules that out for " + topics
		if w.SafeTopicsAssumeELR {
			text += ", if the cluster has eligible leader replicas"
		}
		text += "."
	}
	return text
}

// inTopic returns " in topic NAME", or "" for the worst case of all topics.
func inTopic(w *result.WorstCase) string { return PrefixIfAny(" in topic ", w.Topic) }

// worstReplaySection plays the sequence that a report leads with.
func worstReplaySection(set *result.Set) Section {
	s := Section{ID: "worst-replay", Title: "Replay of the worst case", Visibility: InPagesOnly}
	if loss := set.MainWorstLoss(); loss != nil && loss.Replay != nil {
		s.Blocks = []Block{
			PlainParagraph(joinStory(loss.Story)),
			replayPlayer{replay: loss.Replay, id: s.ID, isFirst: set.Replay == nil},
		}
	}
	return s
}

func formatWorstLoss(l *result.WorstLoss) string {
	switch {
	case l.Found > 0:
		return format.AtLeastIf(l.IsLowerBound, format.ApproximateQuantity(l.Found, "records"))
	case l.IsLowerBound:
		return "unknown"
	}
	return "none"
}

func formatWorstBound(l *result.WorstLoss) string {
	if !l.Bound.Known() {
		return "unknown"
	}
	return format.UpperBound(float64(l.Bound), "records")
}

func joinStory(story []string) string { return format.Capitalize(strings.Join(story, "; ")) + "." }

// describeWorstLoss returns a phrase that follows "can", such as "lose 12 acknowledged records".
func describeWorstLoss(records float64, isLowerBound bool, m result.LossMeasure) string {
	count := func(noun string) string {
		return format.AtLeastIf(isLowerBound, formatCountOf(records, noun))
	}
	return [...]string{
		"lose " + count("acknowledged record"),
		"remove " + count("acknowledged record") + " from the log",
		"keep " + count("record") + " from being delivered",
	}[m]
}

func describeFewestFaults(cases []result.WorstCase) string {
	last := &cases[len(cases)-1]
	if n := result.FewestFaults(cases, result.Truncation); n > 0 {
		faults := format.Count(n, "fault")
		if n > 1 && cases[n-2].Truncated.IsLowerBound {
			faults = "at most " + faults
		}
		return "It takes " + faults + " to remove an acknowledged record from the log."
	}
	text := "No sequence of up to " + format.Count(last.Faults, "fault") +
		" that was tried removes an acknowledged record from the log"
	if last.Truncated.Bound == 0 && last.Truncated.BoundWithoutELR > 0 {
		return text + ", and the bound rules it out if the cluster has eligible leader replicas."
	}
	if last.Truncated.Bound == 0 {
		return text + ", and the bound rules it out."
	}
	return text + ". That is not a proof."
}

// worstSequenceBlocks describes each sequence, cause and prevention once. The loss of acknowledged records comes first,
// with the most faults.
func worstSequenceBlocks(cases []result.WorstCase) (blocks []Block) {
	isListed := map[string]bool{joinStory(nil): true}
	var told []SummaryLine
	add := func(story []string, harm string, lines SummaryList) {
		if isListed[joinStory(story)] {
			return
		}
		for n := range story { // The first faults of a sequence need no entry of their own.
			isListed[joinStory(story[:n+1])] = true
		}

		lines = slices.DeleteFunc(lines, func(line SummaryLine) bool { return slices.Contains(told, line) })
		told = append(told, lines...)
		blocks = append(blocks, Section{Title: format.Count(len(story), "fault") + " " + harm, Blocks: []Block{lines}})
	}
	for m := range result.LossMeasureCount {
		for i := range slices.Backward(cases) {
			loss := cases[i].Loss(m)
			for l := loss; l != nil; l = l.Other {
				add(
					l.Story,
					"can "+describeWorstLoss(l.Found, l.IsLowerBound, m)+inTopic(&cases[i]),
					summarizeSequence(l),
				)
			}
			if u := loss.Unconfirmed; u != nil && u.Backlog == nil {
				add(u.Story, "may "+describeWorstLoss(u.Estimate, false, m)+inTopic(&cases[i]), SummaryList{
					{Label: "Sequence", Text: joinStory(u.Story)},
					{
						Label: "Unconfirmed",
						Text:  "the figure is scaled up from a smaller cluster; no run at full size shows it",
						Style: StyleWarning,
					},
				})
			}
		}
	}
	return blocks
}

func summarizeSequence(l *result.WorstLoss) []SummaryLine {
	story := joinStory(l.Story)
	if records := l.OlderRecords - l.BacklogRecords(); records > 0 {
		story += " This wipes whole partitions, which had stored " + formatCountOf(records, "record") + "."
	} else if l.DestroysOlderRecords && l.Backlog == nil {
		story += " This also destroys the older records of the affected partitions, which the figure leaves out."
	}
	if b := l.Backlog; b != nil {
		story += " The figure includes " + formatCountOf(
			b.Records,
			"unread record",
		) + " from " + describeBacklog(
			b,
		) + "."
	}
	if l.NeedsTiming {
		story += " The faults must strike just as a record is written, so a run rarely shows this loss."
	}
	return []SummaryLine{
		{Label: "Sequence", Text: story},
		{Label: whyLabel, Text: l.Cause},
		{Label: "Prevention", Text: describePrevention(l)},
	}
}

func describePrevention(l *result.WorstLoss) string {
	if len(l.Prevention) == 0 {
		return "no setting that was tested prevents all of it"
	}
	return format.List(l.Prevention) + ", for " + l.Subject
}

// summarizeWorstCase returns a line on what prevents the largest loss in the table, unless a cause and a fix follow.
func summarizeWorstCase(set *result.Set) []SummaryLine {
	judged := set.MainWorstLoss()
	if judged == nil {
		return nil
	}
	loss := set.WorstCases[len(set.WorstCases)-1].Loss(judged.Measure)
	if failed := failedWorstLoss(set); loss.Found == 0 || (failed != nil && failed.Found >= loss.Found) {
		return nil
	}
	text := describePrevention(loss)
	if len(loss.Prevention) > 0 { // The settings were tested against one sequence only.
		text = "a change to " + text + ", would prevent the loss from the worst faults found, but perhaps not from others"
	}
	return lineIfAny("Worst loss", text)
}

func describeBacklog(b *result.BacklogLoss) string {
	return "a backlog of " + format.RoundedQuantity(b.LagSeconds, "s") + " in " + format.Names("group", b.Groups) +
		", which builds up without any fault"
}

// describeSuspectedBacklog returns a note on the first loss that would be higher with a guessed or a growing backlog.
func describeSuspectedBacklog(w *result.WorstCase) []string {
	for m := range result.LossMeasureCount {
		u := w.Loss(m).Unconfirmed
		if u == nil || u.Backlog == nil {
			continue
		}

		backlog := "the further growth of the backlog of " + format.Names("group", u.Backlog.Groups)
		if len(u.Backlog.Guesses) > 0 {
			backlog = "the backlog of " + format.Names("group", u.Backlog.Groups) + ", which rests on guesses"
		}
		return []string{"Not counted: " + backlog + ". With it, " + format.Count(w.Faults, "fault") + " may " +
			describeWorstLoss(u.Estimate, false, m) + "."}
	}
	return nil
}

func describeSearch(w *result.WorstCase) []string {
	omitted := "slow or lossy machines and links, most cuts from only some brokers, and faults of consumers"
	if !w.HasZoneLoss {
		omitted = "zone outages, " + omitted
	}
	backlog := "no backlog of consumers adds to the losses."
	if cmp.Or(w.Acked.Backlog, w.Truncated.Backlog, w.Total.Backlog) != nil {
		backlog = "consumers have read all but their largest backlog."
	}
	logs := "Logs hold what retention keeps at the mean rate, and " + backlog
	if !w.HasFullLogs {
		logs = "Logs start empty, and the loss of all replicas' disks is left out."
	}

	notes := []string{
		fmt.Sprintf("Tried %s for %s of topic and producer, with faults of up to %s on the busiest brokers. %s",
			format.Count(w.Tried, "sequence"),
			format.Count(w.Configurations, "configuration"), format.Seconds(w.FaultSeconds), logs),
		"Not tried: " + format.ApproximateQuantity(w.Untried, "records") + " other combinations, " + omitted + ".",
	}
	if w.Total.IsLowerBound { // Every configuration adds to the total.
		notes = append(
			notes,
			fmt.Sprintf("Where no verdict needed more, only the sequences that usually lose the most "+
				"were tried. `kafkasim bounds --faults %d` searches in full.", w.Faults),
		)
	}
	return notes
}

// failedWorstLoss is like Set.MainWorstLoss, but returns nil unless a sequence fails an objective.
func failedWorstLoss(set *result.Set) *result.JudgedLoss {
	loss := set.MainWorstLoss()
	if loss == nil || loss.Found == 0 || loss.Verdict != result.Fail {
		return nil
	}
	return loss
}

func failedWorstCaseFindings(set *result.Set) []finding {
	loss := failedWorstLoss(set)
	if loss == nil {
		return nil
	}
	where := inTopic(loss.Case)
	hasWholeLoss := func(labels string) bool { return loss.Case.ByTopic[labels][loss.Measure] >= loss.Found }
	topics := slices.Sorted(maps.Keys(loss.Case.ByTopic))
	if len(topics) > 1 && !slices.ContainsFunc(topics, hasWholeLoss) {
		where = ", summed over all topics"
	}
	if loss.Backlog != nil {
		where += ", including the backlog of " + format.Names("group", loss.Backlog.Groups)
	}
	return []finding{{
		clause: format.Count(loss.Case.Faults, "fault") + " at the peak can " +
			describeWorstLoss(loss.Found, loss.IsLowerBound, loss.Measure) + where,
		metrics:             []string{loss.Measure.Metric()},
		labels:              scenario.WorstOf(loss.Case.Faults).Label(loss.Case.Labels()),
		records:             loss.Found,
		isInTable:           true,
		isOfFurtherAnalysis: true,
	}}
}
