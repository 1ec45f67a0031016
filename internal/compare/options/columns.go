package options

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A Column is one figure of all options. Reports show it as a line, with the options side by side.
type Column struct {
	Name        string `json:"name"` // name: the statistic in objective syntax, such as max(lag.time)
	Title       string `json:"title"`
	Metric      string `json:"metric"` // name: a metric with its labels, or a derived figure such as price
	Unit        string `json:"unit"`
	IsObjective bool   `json:"objective"`
	IsSame      bool   `json:"same"` // whether all rows have the same value; false for an objective

	Cells   []Cell  `json:"-"`
	Section Section `json:"-"`
	Limit   string  `json:"-"` // the end of the objective, such as "< 5 min"

	role       role
	direction  scenario.MetricDirection
	limit      float64
	isOfPart   bool // whether the figure is that of one topic, group or producer
	isShown    bool
	isRepeated bool // whether other columns show the same information
}

// A Section is a group of columns.
type Section uint8

// The sections, in the order in which reports show them.
const (
	Bill Section = iota
	Objectives
	Capacity
	Outcomes
)

const billName = "usd_per_month"

// addColumns starts with the objectives, where programs that read the JSON expect them.
func (t *Table) addColumns() {
	all := measures(t.Rows[0].Set.ConsumerHoursUnit())
	t.addObjectiveColumns(all)
	t.addCapacityColumns(t.addBillColumns())
	t.addMoveColumn("move.bytes", "data to move", "bytes", func(m *planpage.Move) float64 { return m.Bytes })
	t.addMoveColumn("move.time", "time to move it", "s", (*planpage.Move).Seconds)
	for i := range all {
		t.addMeasure(&all[i], scenario.OwnRuns)
		if all[i].hasYear && slices.ContainsFunc(t.Sets(), func(s *result.Set) bool { return s.Yearly != nil }) {
			t.addMeasure(&all[i], scenario.OneYear)
		}
	}

	for i := range t.Rows {
		r := &t.Rows[i]
		for k := range t.Columns {
			cell := &t.Columns[k].Cells[i]
			r.Figures = append(r.Figures, result.Figure(*cmp.Or(cell.hidden, &cell.Value)))
		}
		r.Lost = LostRecords{
			result.Figure(t.Column(silentLoss).Cells[i].Value), result.Figure(t.Column(rejectedLoss).Cells[i].Value),
		}
	}
}

// Column returns the first column of a name, or nil.
func (t *Table) Column(name string) *Column {
	return lists.FindRef(t.Columns, func(c Column) bool { return c.Name == name })
}

// fill sets the cells of a column.
func (t *Table) fill(c *Column, cellOf func(*Row) Cell) {
	c.IsSame = !c.IsObjective
	for i := range t.Rows {
		cell := cellOf(&t.Rows[i])
		cell.Text = cmp.Or(cell.Text, c.format(&cell))
		c.Cells = append(c.Cells, cell)
		c.IsSame = c.IsSame && cell.Value == c.Cells[0].Value
	}
}

func (c *Column) isEmpty() bool {
	return !slices.ContainsFunc(c.Cells, func(x Cell) bool { return x.isUnlike || !math.IsNaN(x.Value) })
}

// LacksWindows reports whether a result lacks the windows that have changed a metric of another option. Its figure
// then counts as neither better nor worse.
func (t *Table) LacksWindows(metric string, set *result.Set) bool {
	return slices.ContainsFunc(t.Sets(), func(o *result.Set) bool { return compare.LacksWindows(metric, set, o) })
}

func (t *Table) addObjectiveColumns(all []measure) {
	var expressions []string
	for i := range t.Rows {
		for k := range t.Rows[i].results {
			if o := &t.Rows[i].results[k]; !slices.Contains(expressions, o.Expression) {
				expressions = append(expressions, o.Expression)
				t.Columns = append(t.Columns, t.newObjectiveColumn(o, all))
			}
		}
	}
}

func (t *Table) newObjectiveColumn(first *result.ObjectiveResult, all []measure) Column {
	statistic, condition := first.Split()
	c := Column{
		Name: first.Metric, Metric: first.Metric, Unit: first.Unit, IsObjective: true, Section: Objectives,
		Limit: condition, limit: first.Limit, isShown: true, direction: scenario.LessIsBetter,
	}
	if first.IsLowerLimit() {
		c.direction = scenario.MoreIsBetter
	}
	if first.Function() != "" {
		c.Name = statistic
	}
	c.Title = c.Name

	analysis, metric := scenario.AnalysisOf(first.Metric)
	base, labels := result.SplitMetricName(metric)
	c.isOfPart = labels != ""
	m := lists.FindRef(all, func(m measure) bool { return m.metric == base && m.statistic == first.Function() })
	if m != nil {
		c.Title = t.title(m, labels, analysis)
		if first.WeakestTopic != "" {
			c.Title = "lowest " + t.title(m, "", analysis) // Each option is judged by its own weakest topic.
		}
	}

	t.fill(&c, func(r *Row) Cell {
		r = t.rowForObjective(r, first)
		o := findObjective(r.results, first.Expression)
		if o == nil {
			return Cell{Value: math.NaN()}
		}

		source, name := r.Set.Source(o.Metric)
		cell := Cell{Value: o.Observed}
		if m != nil {
			cell = m.read(Run{r.Spec, source}, labels)
			cell.isLowerBound = cell.isLowerBound && cell.Value == o.Observed
			cell.Value = o.Observed
		}
		if o.Verdict == result.Fail && c.harm(cell.Value) < c.harm(c.limit) {
			// The figure ends before the harm that decided, which the summary names.
			cell = Cell{Value: math.NaN(), hidden: &o.Observed}
		}
		cell.Verdict = &o.Verdict
		if o.IsLowerBound && !math.IsNaN(cell.Value) {
			cell.Text = "≥ " + c.format(&cell)
		}
		if source == r.Set && t.LacksWindows(name, source) {
			c.markUnlike(&cell)
		}
		return cell
	})
	return c
}

// title returns a name such as "nines of payments per year".
func (t *Table) title(m *measure, labels string, analysis scenario.Analysis) string {
	title := m.title
	if subject, found := result.LabelValue(labels, result.FirstLabelKey(labels)); found {
		title += " of " + subject
	}

	years := t.Rows[0].Set.Years
	switch unit := m.definition().Unit; {
	case analysis == scenario.OneYear:
		title += " per year"
	case analysis != scenario.OwnRuns:
		title += " " + t.Rows[0].Set.DescribeScope(analysis)
	case t.Rows[0].Set.Yearly != nil && m.sumOf != nil:
		title += " per run"
	case years != nil && (unit == "nines" || unit == "records"):
		title += " " + years.DescribePeriod()
	}
	return title + m.condition
}

// addMeasure adds the total of a figure, and its value for each topic or group.
func (t *Table) addMeasure(m *measure, analysis scenario.Analysis) {
	total := t.newMeasureColumn(m, "", analysis)
	if total.isEmpty() && m.sumOf == nil {
		return
	}
	if total.Unit == "nines" && analysis == scenario.OwnRuns && t.Rows[0].Set.Years == nil {
		total.role = jsonOnly // The nines of a few hours depend only on the faults that the file schedules.
	}

	var parts []Column
	for _, labels := range t.labelsOf(m, analysis) {
		if c := t.newMeasureColumn(m, labels, analysis); !c.isEmpty() {
			c.role = total.role
			parts = append(parts, c)
		}
	}
	parts = t.selectShown(&total, parts)
	if m.metric == metricname.ConsumersTime {
		total.Section = Bill
		total.isShown = !total.hasSameText() && t.hasAutoscaler()
	}

	for _, c := range append([]Column{total}, parts...) {
		if t.Column(c.Name) == nil {
			t.addUnlessRepeated(c)
		}
	}
}

// selectShown marks the columns of one figure that a report shows, and returns the parts that differ most. Options that
// fail an objective can differ in everything, so they add only one line for each major figure.
func (t *Table) selectShown(total *Column, parts []Column) []Column {
	const maxStoredParts = 8
	maxShownParts := 4
	if total.Unit == "records" {
		maxShownParts = 2
	}

	rows := lists.Filter(total.allRows(), func(i int) bool {
		return i == t.Reference() || t.Rows[i].Verdict != result.Fail.String()
	})
	mostHarmed := t.findMostHarmed(parts, rows)
	differs := func(c Column) bool { return c.differsAmong(rows) }
	if len(rows) < 2 {
		rows = total.allRows()
	} else if total.role == major && !differs(*total) && !slices.ContainsFunc(parts, differs) {
		rows = total.allRows()
		maxShownParts = 1
	}

	slices.SortStableFunc(parts, func(a, b Column) int {
		inA, _, _ := a.spread(rows)
		inB, _, _ := b.spread(rows)
		return cmp.Or(trueFirst(differs(a), differs(b)), cmp.Compare(inB, inA))
	})
	isMostHarmed := func(c Column) bool { return slices.Contains(mostHarmed, c.Name) }
	stored := min(len(parts), maxStoredParts)
	parts = slices.Concat(parts[:stored], lists.Filter(parts[stored:], isMostHarmed))

	for i := range parts {
		parts[i].isShown = (i < maxShownParts || isMostHarmed(parts[i])) && total.role != jsonOnly && differs(parts[i])
		parts[i].isRepeated = total.Unit != "nines" // Topics differ so much in their nines that the total says little.
		total.isRepeated = total.isRepeated || parts[i].isShown || !parts[i].isRepeated
	}
	isNotable := differs(*total) || (scenario.IsOfOwnRuns(total.Metric) && total.isPartlyKnown(rows))
	total.isShown = total.role != jsonOnly && !total.isRepeated && isNotable
	return parts
}

// findMostHarmed returns the name of the part that suffers most in each of some rows, if it is far worse than in the
// reference. The larger gains of other parts must not displace it.
func (t *Table) findMostHarmed(parts []Column, rows []int) (names []string) {
	for _, row := range rows {
		harmOf := func(c Column) float64 { return c.harmFactor(row, t.Reference()) }
		if harmed := lists.Filter(parts, func(c Column) bool { return harmOf(c) >= largeFactor }); len(harmed) > 0 {
			worst := slices.MaxFunc(harmed, func(a, b Column) int { return cmp.Compare(harmOf(a), harmOf(b)) })
			names = append(names, worst.Name)
		}
	}
	return names
}

// addUnlessRepeated hides a column whose figures an objective or another count of losses already shows.
func (t *Table) addUnlessRepeated(c Column) {
	isLoss := !c.isOfPart && (c.family() == silentLoss || c.family() == metricname.RecordsTruncated)
	repeats := func(other Column) bool {
		isRelated := other.Metric == c.Metric ||
			(isLoss && (isLossMetric(other.Metric) || other.family() == silentLoss))
		return other.isShown && isRelated &&
			slices.EqualFunc(other.Cells, c.Cells, func(a, b Cell) bool { return a.Value == b.Value })
	}
	if slices.ContainsFunc(t.Columns, repeats) {
		c.isShown = false
		c.isRepeated = true
	}
	t.Columns = append(t.Columns, c)
}

// family returns the name that the columns of one quantity share, whatever their topic, statistic or period.
func (c *Column) family() string { return result.BaseName(c.Metric) }

// labelsOf returns the labels of the topics or groups that have a figure, or nothing if there is only one.
func (t *Table) labelsOf(m *measure, analysis scenario.Analysis) (all []string) {
	for _, set := range t.Sets() {
		if set = set.OfAnalysis(analysis); set == nil || m.labelKey == "" {
			continue
		}
		labelled := set.LabelledMetrics(m.sources()[0])
		for i := range labelled {
			_, labels := result.SplitMetricName(labelled[i].Name)
			if result.FirstLabelKey(labels) == m.labelKey && !strings.Contains(labels, ",") {
				all = append(all, labels)
			}
		}
	}

	slices.Sort(all)
	if all = slices.Compact(all); len(all) < 2 {
		return nil
	}
	return all
}

func (t *Table) newMeasureColumn(m *measure, labels string, analysis scenario.Analysis) Column {
	definition := m.definition()
	c := Column{
		Title: t.title(m, labels, analysis), Metric: analysis.Label(m.metric + labels), Unit: definition.Unit,
		Section: Outcomes, role: m.role, direction: definition.Direction, isOfPart: labels != "",
	}
	c.Name = c.Metric
	if m.statistic != "" {
		c.Name = m.statistic + "(" + c.Metric + ")"
	}
	isSum := m.sumOf != nil || (definition.Kind == scenario.CountMetric && m.unit == "") || m.metric == deliveryRate

	t.fill(&c, func(r *Row) Cell {
		merged := Cell{Value: math.NaN()}
		isUnlike := false
		for _, run := range t.rowForLosses(r, m.sources(), labels, analysis).runs() {
			if run.Set = run.Set.OfAnalysis(analysis); run.Set == nil {
				continue
			}
			lacksWindows := func(metric string) bool { return t.LacksWindows(metric+labels, run.Set) }
			isUnlike = isUnlike || (analysis == scenario.OwnRuns && slices.ContainsFunc(m.sources(), lacksWindows))

			switch cell := m.read(run, labels); {
			case math.IsNaN(merged.Value) || (!isSum && c.harm(cell.Value) > c.harm(merged.Value)):
				merged = cell
			case isSum && !math.IsNaN(cell.Value):
				merged.add(&cell)
			}
		}

		if isUnlike {
			c.markUnlike(&merged)
		}
		return merged
	})
	return c
}

// rowForObjective is rowForLosses for the metric of an objective.
func (t *Table) rowForObjective(r *Row, o *result.ObjectiveResult) *Row {
	analysis, metric := scenario.AnalysisOf(o.Metric)
	base, labels := result.SplitMetricName(metric)
	return t.rowForLosses(r, []string{base}, labels, analysis)
}

// rowForLosses returns today's row in place of another row of a search, if both lose records only in topics that the
// group does not affect. The other rows have fewer runs, so their own figures would differ by chance.
func (t *Table) rowForLosses(r *Row, metrics []string, labels string, analysis scenario.Analysis) *Row {
	if t.Search == nil || len(t.Rows) == 0 { // Today's row is the first to be built.
		return r
	}

	today := &t.Rows[t.Reference()]
	isOwnLoss := analysis == scenario.OwnRuns && isLossMetric(metrics[0])
	if !isOwnLoss || !(today.Set.SumOfMeans(metrics, labels) > 0) {
		return r
	}

	const tolerance = 1e-9 // for the rounding of sums
	others := lists.Map(t.Search.OtherTopics, metricname.OfTopic)
	losesOnlyInOthers := func(set *result.Set) bool {
		inOthers := lists.Sum(others, func(topic string) float64 { return set.SumOfMeans(metrics, topic) })
		return math.Abs(set.SumOfMeans(metrics, "")-inOthers) <= tolerance*inOthers
	}
	if slices.Contains(others, labels) || (labels == "" && losesOnlyInOthers(today.Set) && losesOnlyInOthers(r.Set)) {
		return today
	}
	return r
}

// addPlanColumn adds a figure that is calculated, and not simulated, if any option has it. It is shown if it differs.
func (t *Table) addPlanColumn(c Column, cellOf func(*Row) Cell) *Column {
	c.Metric = c.Name
	t.fill(&c, cellOf)
	c.isShown = c.isShown || !c.hasSameText()
	if c.isEmpty() {
		return &c
	}
	t.Columns = append(t.Columns, c)
	return &t.Columns[len(t.Columns)-1]
}

// addBillColumns reports whether the options differ in their number of brokers.
func (t *Table) addBillColumns() (isResized bool) {
	add := func(name, title, unit string, valueOf func(*Row) float64) *Column {
		c := Column{Name: name, Title: title, Unit: unit, Section: Bill, role: neutral}
		return t.addPlanColumn(c, func(r *Row) Cell { return Cell{Value: valueOf(r)} })
	}

	add(billName, "bill per month", unitUSD, func(r *Row) float64 { return float64(r.USDPerMonth) }).isShown = true
	add("price", "cluster without consumers", unitUSD, func(r *Row) float64 { return r.clusterPrice }).isShown = false
	brokersOf := func(r *Row) float64 { return nanIfZero(float64(r.brokerCount())) }
	isResized = add("brokers", "brokers", "", brokersOf).isShown
	if !t.hasAutoscaler() {
		add("pods", "consumer pods", "", func(r *Row) float64 { return r.billedHours / r.Spec.Duration.Hours() })
	}
	return isResized
}

// hasAutoscaler reports whether an option has an autoscaler, or may have one.
func (t *Table) hasAutoscaler() bool {
	return slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Spec == nil || r.Spec.HasAutoscaler() })
}

func (t *Table) addCapacityColumns(isResized bool) {
	add := func(name, title, unit string, cellOf func(*Row) Cell) *Column {
		c := Column{
			Name:      name,
			Title:     title,
			Unit:      unit,
			Section:   Capacity,
			direction: scenario.MoreIsBetter,
			isShown:   isResized,
		}
		return t.addPlanColumn(c, func(r *Row) Cell {
			if r.capacity == nil {
				return Cell{Value: math.NaN()}
			}
			return cellOf(r)
		})
	}

	add("survives.broker", "survives a lost broker at the peak", unitYesNo,
		func(r *Row) Cell { return survivalCell(r.capacity.Broker) })
	add("survives.zone", "survives a lost zone at the peak", unitYesNo, func(r *Row) Cell {
		c := survivalCell(r.capacity.Zone)
		if len(r.behindWithoutZone) > 0 {
			c.Text = "yes, with lag"
		}
		return c
	})

	growth := add("growth", "room to grow", unitFactor, func(r *Row) Cell { return Cell{Value: r.capacity.Growth} })
	growth.isShown = growth.differs() || isResized
	room := growth.Cells
	ofBrokers := add("growth.brokers", "room to grow for the brokers alone", unitFactor,
		func(r *Row) Cell { return Cell{Value: r.capacity.GrowthOfBrokers} })
	ofBrokers.isRepeated = slices.EqualFunc(room, ofBrokers.Cells, func(a, b Cell) bool { return a.Text == b.Text })
	ofBrokers.isShown = ofBrokers.differs() && !ofBrokers.isRepeated
	ofBrokers.role = minor

	add("rebuild.time", "time to rebuild a broker", "s",
		func(r *Row) Cell { return Cell{Value: r.capacity.RebuildSeconds} }).direction = scenario.LessIsBetter
}

func (t *Table) addMoveColumn(name, title, unit string, valueOf func(*planpage.Move) float64) {
	c := Column{Name: name, Title: title, Unit: unit, Section: Capacity, role: neutral, isShown: true}
	t.addPlanColumn(c, func(r *Row) Cell {
		if r.move == nil {
			return Cell{Value: math.NaN()}
		}
		return Cell{Value: valueOf(r.move)}
	})
}

// ShownColumns returns the columns that a report shows, in its order.
func (t *Table) ShownColumns() []Column {
	shown := lists.Filter(t.Columns, func(c Column) bool { return c.isShown })
	slices.SortStableFunc(shown, func(a, b Column) int { return cmp.Compare(a.Section, b.Section) })
	return shown
}

// HasUnlikeFigures reports whether a figure is not compared, because of LacksWindows.
func (t *Table) HasUnlikeFigures() bool {
	isUnlike := func(x Cell) bool { return x.isUnlike }
	return slices.ContainsFunc(t.Columns, func(c Column) bool { return slices.ContainsFunc(c.Cells, isUnlike) })
}
