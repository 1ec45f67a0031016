package options

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// Verdict returns the choice, followed by the largest difference and by the nines that the objectives judge.
func (t *Table) Verdict() render.Verdict {
	v := render.Verdict{Style: render.StyleWarning}
	details := t.DescribeLargestDifferences()
	switch {
	case t.Recommended != nil:
		v.Headline = t.describeChoice()
		if t.KeepsToday || (t.Search != nil && *t.Recommended == t.Reference()) {
			details = nil // They are about options that are not chosen.
		}
		details = append(details, t.describeUnmet()...)
		harms := t.differences(*t.Recommended, true)
		isSevere := len(harms) > 0 && harms[0].weight >= severeFactor
		if !isSevere && t.Rows[*t.Recommended].Verdict != result.Fail.String() {
			v.Style = render.StyleSuccess
		}
	case slices.ContainsFunc(t.Columns, func(c Column) bool { return c.IsObjective }):
		v.Headline = "No option meets every objective."
		if t.FirstPassing != nil {
			v.Headline = "No option meets every objective and keeps today's guarantees."
		}
		details = append(details, t.describeCommonFailures()...)
	default:
		v.Style = render.StyleNormal
		v.Headline = details[0]
		details = append(details[1:], "There is no recommendation without objectives.")
	}

	v.Details = strings.Join(details, " ")
	return v
}

func (t *Table) describeChoice() string {
	r := &t.Rows[*t.Recommended]
	met := r.MetCount()
	reason := "it meets all " + format.Count(met, "objective")
	switch {
	case r.Verdict == result.Fail.String(): // See isBeyondSearch.
		reason = "it meets " + format.Int(met) + " of " + format.Count(len(r.results), "objective")
	case met == 0:
		reason = "it fails no objective"
	case met < len(r.results):
		reason = "it meets " + format.Int(met) + " of " + format.Count(len(r.results), "objective") + ", fails none"
	case met == 1:
		reason = "it meets the objective"
	case met == 2:
		reason = "it meets both objectives"
	}

	others := slices.DeleteFunc(t.qualifiedRows(), func(i int) bool { return i == *t.Recommended })
	peers := lists.Filter(others, func(i int) bool { return t.Rows[i].isTrade == r.isTrade })
	switch {
	case t.TodayRow != nil && *t.TodayRow != *t.Recommended:
		return "Choose " + r.Name + ": " + reason + r.describeSaving(t.Rows[*t.TodayRow].USDPerMonth, "") + "."
	case t.KeepsToday:
		saving := t.unlistedToday.describeSaving(r.USDPerMonth, " than "+r.Name)
		return "Keep today's setting: it qualifies too" + saving + ", the best of the options."
	case t.unlistedToday != nil && t.unlistedToday.USDPerMonth.Known() && t.unlistedToday.USDPerMonth != r.USDPerMonth:
		reason += r.describeSaving(t.unlistedToday.USDPerMonth, " than today")
	case len(peers) > 0:
		next := slices.MinFunc(peers, t.compareRows)
		reason += r.describeSaving(t.Rows[next].USDPerMonth, " than "+t.Rows[next].Name)
	case len(others) > 0:
		reason += ", and no other option that does keeps today's guarantees"
	case len(t.Rows) > 1:
		reason += ", and no other option qualifies"
	}
	if t.TodayRow != nil {
		return "Keep " + r.Name + ": " + reason + "."
	}
	return "Choose " + r.Name + ": " + reason + "."
}

// describeSaving returns a clause on the price of the row, relative to another monthly bill.
func (r *Row) describeSaving(other result.Figure, than string) string {
	saving := float64(other - r.USDPerMonth)
	amount := format.Money(math.Abs(saving), unitUSD)
	switch {
	case saving > 0 && than == "":
		return ", and saves " + amount + " per month"
	case saving > 0:
		return ", and costs " + amount + " less per month" + than
	case saving < 0:
		return ", and costs " + amount + " more per month" + than
	case saving == 0 && than == "":
		return " at the same cost"
	case saving == 0:
		return ", and costs no more" + than
	}
	return ""
}

// describeUnmet names the objectives that the recommendation could not take into account.
func (t *Table) describeUnmet() (sentences []string) {
	var failed []string
	r := &t.Rows[*t.Recommended]
	for _, o := range r.results {
		switch {
		case o.Verdict == result.Pass:
		case o.Verdict == result.Fail:
			failed = append(failed, o.Expression)
		case t.anyHasVerdict(o.Expression, result.Fail):
			sentences = append(sentences, "Option "+r.Name+" "+describeDoubt(&o)+".")
		default:
			sentences = append(sentences, "No option can decide "+o.Expression+render.PrefixIfAny(": ", o.Words)+".")
		}
	}
	if len(failed) > 0 {
		sentences = append(sentences, "Tuning "+t.Search.Group+" does not fix "+format.List(failed)+
			"; kafkasim run shows the cause.")
	}
	return sentences
}

// describeCommonFailures returns a sentence on the objectives that every option fails, if there are any.
func (t *Table) describeCommonFailures() []string {
	var failed []string
	for i := range t.Rows[0].results {
		expression := t.Rows[0].results[i].Expression
		if !t.anyResult(expression, func(o *result.ObjectiveResult) bool { return o.Verdict != result.Fail }) {
			failed = append(failed, expression)
		}
	}
	if len(failed) == 0 {
		return nil
	}
	return []string{"Every option fails " + format.List(failed) + "; kafkasim run searches for a fix."}
}

// A difference is a figure that is clearly better or worse in a row than in the reference row.
type difference struct {
	*Column

	row    int
	weight float64
}

// differences returns the clearest difference in each quantity, the most important first.
func (t *Table) differences(row int, isWorse bool) (all []difference) {
	worse, better := row, t.Reference()
	if !isWorse {
		worse, better = better, worse
	}

	for i := range t.Columns {
		c := &t.Columns[i]
		if !c.isShown || c.role == neutral || !c.isClearlyWorse(worse, better) {
			continue
		}
		weight := c.harmFactor(worse, better)
		// Counts range over more orders of magnitude than delays, and headroom harms no client yet.
		if c.Unit != unitYesNo && (c.Unit != "s" || c.Section == Capacity) {
			weight = math.Sqrt(weight)
		}
		all = append(all, difference{c, row, weight})
	}
	slices.SortStableFunc(all, compareDifferences)

	var families []string
	return lists.Filter(all, func(d difference) bool {
		isNew := !slices.Contains(families, d.family())
		families = append(families, d.family())
		return isNew
	})
}

func compareDifferences(a, b difference) int {
	return cmp.Or(cmp.Compare(a.role, b.role), cmp.Compare(b.weight, a.weight), trueFirst(a.isOfPart, b.isOfPart))
}

// describe returns a clause such as "peak lag of billing 13 s → 7 min".
func (t *Table) describe(d difference) string {
	return d.Title + " " + d.Cells[t.Reference()].Text + " → " + d.Cells[d.row].Text
}

// describeEffect returns a predicate such as "raises peak lag from 13 s to 7 min".
func (t *Table) describeEffect(d difference) string {
	before, after := &d.Cells[t.Reference()], &d.Cells[d.row]
	switch {
	case d.Unit == unitYesNo && after.Value == 0:
		return "no longer " + d.Title
	case d.Unit == unitYesNo:
		return "now " + d.Title
	case before.Text == after.Text:
		return "keeps " + d.Title + " at " + after.Text
	case after.Value > before.Value:
		return "raises " + d.Title + " from " + before.Text + " to " + after.Text
	}
	return "lowers " + d.Title + " from " + before.Text + " to " + after.Text
}

// DescribeLargestDifferences returns sentences on what suffers most, on the largest gain and on the judged nines. They
// are about the recommended option, or else about the one that differs most. There is at least one.
func (t *Table) DescribeLargestDifferences() (sentences []string) {
	rows := lists.Indexes(len(t.Rows))
	if t.Recommended != nil && *t.Recommended != t.Reference() {
		rows = []int{*t.Recommended}
	}

	var largest []difference
	for _, isWorse := range []bool{true, false} {
		if all := lists.FlatMap(rows, func(row int) []difference { return t.differences(row, isWorse) }); len(all) > 0 {
			largest = append(largest, slices.MinFunc(all, compareDifferences))
			rows = []int{largest[0].row}
		}
	}
	switch {
	case len(largest) > 0:
	case len(rows) == 1 && len(t.Rows) > 2: // The other options may differ.
		return []string{"Its losses, stalls, lag and latency are like those of " + t.Rows[t.Reference()].Name + "."}
	default:
		return []string{"No loss, stall, lag or latency differs clearly."}
	}

	// A small drawback does not precede a large gain.
	if largest[0].role != major || largest[0].weight < largeFactor {
		slices.SortStableFunc(largest, compareDifferences)
	}
	nines := lists.FindRef(t.Columns, func(c Column) bool {
		return c.IsObjective && c.Unit == "nines" && !math.IsNaN(c.harmFactor(rows[0], t.Reference()))
	})
	if nines != nil && !slices.ContainsFunc(largest, func(d difference) bool { return d.Column == nines }) {
		largest = slices.Insert(largest, 1, difference{Column: nines, row: rows[0]})
	}

	subject := "Compared with " + t.Rows[t.Reference()].Name + ", " + t.Rows[rows[0]].Name
	if t.Recommended != nil && rows[0] == *t.Recommended && t.TodayRow != nil {
		subject = "It" // The headline names the option.
		if len(t.Keys) > 0 {
			subject = "Compared with today's " + t.Rows[*t.TodayRow].Name + ", it"
		}
	}
	for _, d := range largest {
		sentences = append(sentences, subject+" "+t.describeEffect(d)+".")
		subject = "It"
	}
	return sentences
}

// Summary returns what the recommended option changes and how to get there, and then what the others miss.
func (t *Table) Summary() (lines render.SummaryList) {
	if t.Recommended != nil && !t.KeepsToday {
		lines = t.summarizeRecommendation()
	}
	if today := t.unlistedToday; today != nil && today.IsRuledOut() {
		lines = lines.With("Today", format.Sentence("the file's own setting "+strings.Join(today.misses, "; ")))
	}

	for i := range t.Rows {
		switch r := &t.Rows[i]; {
		case t.Recommended == nil || i == *t.Recommended || r.IsRuledOut():
		case r.strengthens != "":
			lines = lines.With("Safer", r.Name+", for "+r.strengthens+".")
		case r.isTrade:
			lines = lines.With("Weaker", r.Name+", for "+strings.Join(r.Weakens, "; for ")+".")
		}
	}

	for _, s := range t.groupTexts(t.describeRejection) {
		const maxNames = 4
		lines = lines.With("Ruled out", format.CommaList(s.names, maxNames, maxNames-1)+": "+s.text)
	}
	if t.Recommended == nil && len(t.Rows) == 2 && t.TodayRow != nil && !t.Rows[1].IsRuledOut() {
		lines = lines.With("Getting there", t.Rows[1].describeSteps(t.today))
	}
	if slices.ContainsFunc(t.Sets(), t.Rows[0].Set.DiffersInAcksAll) {
		lines = lines.With("Trade-off", "With acks=all, a failed follower stalls writes too, until it leaves "+
			"the ISR. Otherwise only a failed leader does.")
	}
	return lines
}

func (t *Table) summarizeRecommendation() (lines render.SummaryList) {
	r := &t.Rows[*t.Recommended]
	lines = lines.With("Worse", t.listDifferences(*t.Recommended, true))
	lines = lines.With("Worse", describeZoneLag(r.newlyBehindWithoutZone(&t.Rows[t.Reference()])))
	lines = lines.With("Better", t.listDifferences(*t.Recommended, false))
	for _, text := range r.Weakens {
		lines = lines.With("Weaker", format.Sentence("for "+text))
	}
	lines = lines.With("Caveat", r.describeCaveats())
	if t.Search == nil { // A search lists the fields to change.
		lines = lines.With("Getting there", r.describeSteps(t.today))
	}
	if t.Reference() != *t.Recommended || t.TodayRow == nil {
		lines = append(lines, r.FlagLines()...)
	}
	return lines
}

// newlyBehindWithoutZone returns the groups that fall behind while a zone is lost, but keep up in another row.
func (r *Row) newlyBehindWithoutZone(other *Row) []string {
	if other.capacity == nil || other.capacity.Zone != planpage.Survives {
		return nil
	}
	keptUp := func(group string) bool { return !slices.Contains(other.behindWithoutZone, group) }
	return lists.Filter(r.behindWithoutZone, keptUp)
}

func describeZoneLag(groups []string) string {
	if len(groups) == 0 {
		return ""
	}
	return "If a zone fails at the peak, the remaining pods of " + format.List(groups) + " fall behind."
}

func (t *Table) listDifferences(row int, isWorse bool) string {
	const maxListed = 4
	all := t.differences(row, isWorse)
	if len(all) == 0 {
		return ""
	}

	text := strings.Join(lists.Map(all[:min(len(all), maxListed)], t.describe), "; ") + "."
	if t.TodayRow == nil {
		return "Than " + t.Rows[t.Reference()].Name + ": " + text
	}
	return render.CapitalizeWords(text)
}

func (r *Row) describeCaveats() string {
	var clauses []string
	for i := range r.results {
		if o := &r.results[i]; o.Verdict == result.Pass && o.Caveat != "" {
			clauses = append(clauses, o.Expression+" is met, but "+o.Caveat)
		}
	}
	if len(clauses) == 0 {
		return ""
	}
	return "For " + r.Name + ": " + strings.Join(clauses, "; ") + "."
}

// describeRejection returns what a row misses, and what suffers most if that is severe.
func (t *Table) describeRejection(row int) []string {
	misses := t.Rows[row].misses
	if len(misses) == 0 {
		return nil
	}

	text := strings.Join(misses, "; ") + "."
	harms := t.differences(row, true)
	if len(harms) > 0 && harms[0].weight >= severeFactor && harms[0].Section == Outcomes {
		text += " " + render.CapitalizeWords(t.describe(harms[0])) + "."
	}
	return []string{text}
}

// FlagLines returns a line for each --set flag of the option, as `kafkasim run` prints a fix.
func (o *Option) FlagLines() render.SummaryList {
	return lists.Map((&result.Fix{Overrides: o.Overrides}).OverrideFlags(), func(flag string) render.SummaryLine {
		return render.SummaryLine{Label: render.SuggestedFlagLabel, Text: flag}
	})
}

// DescribeSameFigures returns a sentence with the main figures that the table omits because they do not differ.
func (t *Table) DescribeSameFigures() string {
	const maxNines, minNotableCount = 4, 0.1
	var items []string
	ninesCount := 0
	for i := range t.Columns {
		c := &t.Columns[i]
		if c.isShown || c.isRepeated || c.role != major || c.isEmpty() || c.differs() {
			continue
		}
		if c.Unit == "nines" {
			if ninesCount++; ninesCount > maxNines {
				continue
			}
		}

		_, worst, best := c.spread(c.allRows())
		values := slices.Compact([]string{c.Cells[best].Text, c.Cells[worst].Text})
		text := strings.Join(values, " to ")
		if most := c.Cells[worst].Value; c.Unit == "records" && most > 0 && most < minNotableCount {
			text = "under " + format.Decimal(minNotableCount)
		}
		if slices.ContainsFunc(c.Cells, func(x Cell) bool { return math.IsNaN(x.Value) }) {
			text += " where known"
		}
		items = append(items, c.Title+" ("+text+")")
	}
	if len(items) == 0 {
		return ""
	}
	return "About the same in all: " + strings.Join(items, ", ") + "."
}

// DescribeCoverage returns sentences on which failures the options' years include.
func (t *Table) DescribeCoverage() []string {
	coverageOf := func(row int) []string { return []string{t.Rows[row].Set.YearlyBreakdown().DescribeCoverage()} }
	return lists.Map(t.groupTexts(coverageOf), t.label)
}

func (t *Table) addNotes() {
	var specs []*scenario.Spec
	var unread []string
	for i := range t.Rows {
		r := &t.Rows[i]
		if r.Spec != nil {
			specs = append(specs, r.Spec)
		} else {
			unread = append(unread, r.Name)
		}
		if r.dropsInstanceType(t.today) {
			t.Notes = append(t.Notes, r.Name+" has no bill, because it names no instance type. Set hardware.profile.")
		}
		if !countsAllLosses(r.Set, "") {
			t.Notes = append(t.Notes, "The total losses of "+r.Name+" are unknown, because "+uncountedLossReason+".")
		}
	}

	if len(unread) > 0 {
		t.Notes = append(t.Notes, "The bill and the guarantees of "+format.List(unread)+
			" are not compared, because the scenario cannot be read from the saved result. Pass the scenario instead.")
	}
	if len(specs) > 0 {
		t.Notes = append(t.Notes, upgradeNotes(specs)...)
	}
	t.Notes = append(t.Notes, lists.Map(t.groupTexts(t.describeOmittedDoubts), t.label)...)
	t.addCapacityNotes()
	if t.HasUnlikeFigures() {
		t.Notes = append(t.Notes, UnlikeNote)
	}
	if slices.ContainsFunc(t.Columns, hasRoughFailedSends) {
		t.Notes = append(t.Notes, "Rare outages make the failed sends of a year uncertain, by more than tenfold.")
	}
	if bill := t.Column(billName); bill != nil && !bill.hasSameText() {
		t.Notes = append(t.Notes, "The bill has list prices for brokers, volumes, controllers and cross-zone traffic, "+
			"and one core for each consumer pod.")
		if t.today != nil && !hasListPrice(t.today) {
			t.Notes = append(t.Notes, "Without an instance type in cluster.hardware, the cheapest that fits is priced.")
		}
	}
}

// describeOmittedDoubts explains the first inconclusive objective of a row that other reasons rule out, and the first
// without data.
func (t *Table) describeOmittedDoubts(row int) (sentences []string) {
	r := &t.Rows[row]
	for _, verdict := range []result.Verdict{result.Inconclusive, result.NoData} {
		o := lists.FindRef(r.results, func(o result.ObjectiveResult) bool { return o.Verdict == verdict })
		if o != nil && r.IsRuledOut() && !slices.Contains(r.misses, describeDoubt(o)) {
			sentences = append(sentences, "It "+describeDoubt(o)+".")
		}
	}
	return sentences
}

func hasRoughFailedSends(c Column) bool {
	return c.family() == rejectedLoss && slices.ContainsFunc(c.Cells, func(x Cell) bool { return x.interval.IsRough() })
}

// addCapacityNotes names the limits behind the figures of the capacity.
func (t *Table) addCapacityNotes() {
	growth := t.Column("growth")
	textsOf := func(row int) (texts []string) {
		r := &t.Rows[row]
		if growth != nil && growth.isShown && r.capacity != nil && r.capacity.FirstLimit != "" {
			texts = append(texts, "Room to grow is limited by "+r.capacity.FirstLimit+".")
		}
		if len(r.behindWithoutZone) > 0 {
			texts = append(texts, describeZoneLag(r.behindWithoutZone))
		}
		return texts
	}
	t.Notes = append(t.Notes, lists.Map(t.groupTexts(textsOf), t.label)...)
}
