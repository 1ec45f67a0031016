package render

import (
	"cmp"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// An overviewColumn is one figure of each topic or group.
type overviewColumn struct {
	header string
	// metric is the name without labels by which objectives judge the figure, in the given analysis.
	metric   string
	analysis scenario.Analysis
	isPeak   bool // whether the figure of the whole result is that of the worst row
	// cell returns the text for the labels of a row, and a number that is higher if the figure is worse. The text is
	// empty if the figure was not computed.
	cell func(labels string) (text string, harm float64)
}

// An overviewTable has a row for each topic or group, the worst first.
type overviewTable struct {
	Table
	labels []string // of each row
}

// newOverviewTable orders the rows by their first columns, and omits the columns without any figure. Each row has
// labels with the given key.
func newOverviewTable(set *result.Set, key string, labels []string, columns []overviewColumn) *overviewTable {
	columns = slices.DeleteFunc(columns, func(c overviewColumn) bool {
		return !slices.ContainsFunc(labels, func(l string) bool {
			text, _ := c.cell(l)
			return text != ""
		})
	})
	t := &overviewTable{Title: format.Capitalize(key), StaysTableOnPhone: true}
	if len(columns) == 0 {
		return t
	}

	harms := map[string][]float64{}
	worst := make([]float64, len(columns))
	rows := map[string]TableRow{}
	for _, l := range labels {
		row := TableRow{Name: nameInLabels(l, key)}
		for i := range columns {
			text, harm := columns[i].cell(l)
			row.Cells = append(row.Cells, cmp.Or(text, format.Missing))
			harms[l] = append(harms[l], harm)
			worst[i] = max(worst[i], harm)
			if text == "" { // The missing figure may be the worst, so no zero decides the whole.
				worst[i] = max(worst[i], math.SmallestNonzeroFloat64)
			}
		}
		rows[l] = row
	}
	slices.SortStableFunc(labels, func(a, b string) int { return slices.Compare(harms[b], harms[a]) })

	for _, l := range labels {
		row := rows[l]
		for i := range columns {
			decidesWhole := len(labels) == 1 || (columns[i].isPeak && harms[l][i] == worst[i])
			row.CellStyles = append(row.CellStyles, columns[i].styleOf(set, l, harms[l][i], decidesWhole))
		}
		t.Rows = append(t.Rows, row)
	}
	for i := range columns {
		t.Headers = append(t.Headers, columns[i].header)
	}
	t.labels = labels
	t.HasTwoLineHeaders = t.width() > defaultWidth
	return t
}

// labelsWithKey returns the labels of a metric that have a key, such as {topic=orders}.
func labelsWithKey(set *result.Set, metric, key string) (all []string) {
	metrics := set.LabelledMetrics(metric)
	for i := range metrics {
		if _, labels := result.SplitMetricName(metrics[i].Name); nameInLabels(labels, key) != "" {
			all = append(all, labels)
		}
	}
	return all
}

// nameInLabels returns the value of a label, with its cluster if the labels name one.
func nameInLabels(labels, key string) string {
	name, _ := result.LabelValue(labels, key)
	if cluster, found := result.LabelValue(labels, "cluster"); found && name != "" {
		return name + " in " + cluster
	}
	return name
}

// styleOf returns the style of the worst verdict on a cell. An objective without labels judges only a cell that decides
// the figure of the whole result, or that fails it alone.
func (c *overviewColumn) styleOf(set *result.Set, labels string, harm float64, decidesWhole bool) Style {
	for _, o := range objectivesByUrgency(set.Objectives) {
		analysis, metric := scenario.AnalysisOf(o.Metric)
		coversRow := metric == c.metric || (o.WeakestTopic != "" && result.BaseName(metric) == c.metric)
		isJudged := metric == c.metric+labels || (metric == c.metric && decidesWhole) ||
			(coversRow && failsAlone(&o, harm))
		if c.isPeak && analysis == scenario.OwnRuns { // A percentile says nothing about the peak.
			isJudged = isJudged && o.Function() == "max"
		}
		if isJudged && (analysis == c.analysis || (set.Years != nil && analysis.SearchedFaults() == 0)) {
			return verdictStyle(o.Verdict)
		}
	}
	return StyleNormal
}

// failsAlone reports whether the harm of one cell is enough to fail an objective.
func failsAlone(o *result.ObjectiveResult, harm float64) bool {
	if o.Verdict != result.Fail || harm == 0 || !slices.Contains([]string{"", "max", "mean"}, o.Function()) {
		return false
	}
	if o.IsLowerLimit() {
		return o.Unit == "nines" && result.MaxMeaningfulNines-harm < o.Limit
	}
	return o.Unit != "nines" && harm > o.Limit
}

// showChangesFrom puts the earlier figure in front of each one that has changed.
func (t *overviewTable) showChangesFrom(previous *overviewTable) {
	for i, labels := range t.labels {
		row := slices.Index(previous.labels, labels)
		for k, cell := range t.Rows[i].Cells {
			column := slices.Index(previous.Headers, t.Headers[k])
			if row >= 0 && column >= 0 && previous.Rows[row].Cells[column] != cell {
				t.Rows[i].Cells[k] = previous.Rows[row].Cells[column] + " → " + cell
			}
		}
	}
}

// section returns the worst rows of the table, followed by notes. It first omits the topics that lose no records,
// unless they are the worst or fail an objective.
func (t *overviewTable) section(set *result.Set, maxRows int, notes ...string) Section {
	shown := t.Table
	shown.Rows = slices.Clone(t.Rows)
	for i, labels := range slices.Backward(t.labels) {
		isNotable := i == 0 || slices.Contains(t.Rows[i].CellStyles, StyleError) || lostRecords(set, labels) > 0
		if len(shown.Rows) > maxRows && nameInLabels(labels, "topic") != "" && !isNotable {
			shown.Rows = slices.Delete(shown.Rows, i, i+1)
		}
	}
	shown.Rows, _ = splitAt(shown.Rows, maxRows)
	notes = slices.Insert(notes, 0, format.Sentence(referTo(allRowsTitle, len(t.Rows)-len(shown.Rows))))
	return NewSection("", append([]Block{&shown}, Paragraphs(FaintParagraph, notes...)...)...)
}

// OverviewSection returns a result's tables of topics and groups, with their notes.
func OverviewSection(title string, set *result.Set) Section {
	s := Section{Title: title}
	for _, part := range overviewSections(set, nil) {
		s.Blocks = append(s.Blocks, part)
	}
	return s
}

// overviewSections returns the tables of topics and groups with their notes. previous is an earlier result, or nil.
func overviewSections(set, previous *result.Set) (all []Section) {
	if set.Replications == 0 {
		return nil
	}
	topics := topicTable(set)
	groups := groupTable(set)
	if previous != nil {
		topics.showChangesFrom(topicTable(previous))
		groups.showChangesFrom(groupTable(previous))
	}

	if len(topics.Rows) > 0 {
		all = append(all, topics.section(set, maxTopicRows, describePeriods(set), describeNines(set, topics.labels),
			describeRoughFailedSends(set, topics.labels), describeUnreadTopics(set), describeWorstTruncation(set)))
	}
	if len(groups.Rows) > 0 {
		all = append(all, groups.section(set, maxGroupRows, describeHighestLag(set)))
	}
	return all
}

// allRowsSection has the tables of which the summary shows only the first rows.
func allRowsSection(set *result.Set) Section {
	s := foldedSection("all-rows", allRowsTitle)
	if t := topicTable(set); len(t.Rows) > maxTopicRows {
		s.Blocks = append(s.Blocks, &t.Table)
	}
	if t := groupTable(set); len(t.Rows) > maxGroupRows {
		s.Blocks = append(s.Blocks, &t.Table)
	}
	return s
}

// countCell returns the cell for the mean of a count. If most runs have none, it has the highest count instead.
func countCell(set *result.Set, metric string) (text string, harm float64) {
	m, found := set.Metric(metric)
	switch {
	case !found || math.IsNaN(m.Mean):
		return "", 0
	case m.Mean == 0 && set.FindOmission(metric) != nil:
		return "unknown", 0
	case isRare(m):
		return "up to " + formatCount(worstRunValue(m, false)), m.Mean
	}
	return formatCount(m.Mean), m.Mean
}
