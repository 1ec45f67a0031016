package realday

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/timeseries"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// Measurements holds the time series read from one file of monitoring data.
type Measurements struct {
	FilePath string
	Times    timeseries.Times
	Columns  []MeasuredColumn
	Warnings []string // warnings about ambiguous contents of the measurement file
	Notes    []string // explanations of how the measurement file was interpreted
}

// fileName returns the name of the source file without its directory.
func (m *Measurements) fileName() string {
	return m.FilePath[strings.LastIndexAny(m.FilePath, `/\`)+1:]
}

// quantityColumns holds the table columns that together make up one measured quantity: a single
// spreadsheet column, or all Prometheus series with the same metric name.
type quantityColumns struct {
	name          string
	columnIndexes []int
	quantity      Quantity
	consumerGroup string // name of the simulated consumer group that the columns belong to; "" if none
}

// Read parses measurements over time. The input is either a table exported from a spreadsheet or
// dashboard, or Prometheus series, which are summed. Each quantity is identified by its heading,
// unless the user declared it with a nonzero declaredQuantity. The groups argument lists the
// consumer groups of the simulated run.
func Read(source string, text []byte, declaredQuantity Quantity, groups []string) (*Measurements, error) {
	m := &Measurements{FilePath: source}
	t, err := timeseries.Read(text)
	if err == nil {
		m.Times = t.Times()
		err = m.readTable(t, declaredQuantity, groups)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", source, err)
	}
	return m, nil
}

func (m *Measurements) readTable(t *timeseries.Table, declaredQuantity Quantity, groups []string) error {
	sets, ignored, err := m.selectComparableColumns(t, declaredQuantity, groups)
	if err != nil {
		return err
	}
	sets, others, err := m.splitAllByConsumerGroup(t, sets, groups)
	if err != nil {
		return err
	}
	for i := range sets {
		cols := &sets[i]
		meaning, values, err := cols.combinedValues(t)
		if err != nil {
			return err
		}
		cols.quantity = cols.quantity.withUnit(meaning.Unit)
		if cols.quantity == 0 {
			return fmt.Errorf("the unit of %s does not fit its metric", cols.name)
		}
		if meaning.Warning != "" {
			m.Warnings = append(m.Warnings, m.fileName()+": "+meaning.Warning)
		}
		if meaning.Note != "" {
			m.Notes = append(m.Notes, m.fileName()+": "+meaning.Note)
		}
		m.Columns = append(m.Columns, newColumn(cols.quantity, cols.consumerGroup, m.Times.At, values))
	}
	description := m.describeInterpretation(sets)
	ignored = append(ignored, others...)
	if len(ignored) > 0 {
		description += "; ignored: " + joinNames(ignored)
	}
	m.Notes = append(m.Notes, description)
	for _, note := range t.Notes {
		m.Notes = append(m.Notes, m.fileName()+": "+note)
	}
	return nil
}

// describeInterpretation returns a note that states which quantity each column of the file was read
// as.
func (m *Measurements) describeInterpretation(sets []quantityColumns) string {
	if len(sets) == 1 && sets[0].name == `""` {
		return m.fileName() + " is read as " + sets[0].quantity.String()
	}
	var description []string
	for _, cols := range sets {
		description = append(description, cols.name+" as "+cols.quantity.String())
	}
	description = slices.Compact(description)
	if len(description) > 0 {
		description[0] = sets[0].name + " is read as " + sets[0].quantity.String()
	}
	return "In " + m.fileName() + " " + joinNames(description)
}

// prependQuantityToHeadings prepends the standard heading of the given quantity to the heading of each column,
// so that the table reader interprets the columns as that quantity.
func (cols *quantityColumns) prependQuantityToHeadings(t *timeseries.Table, kind Quantity) {
	for _, column := range cols.columnIndexes {
		t.Headings[column] = kind.names().columnHeading + " " + t.Headings[column]
	}
}

// combinedValues returns the sum of the columns at each time. For a quantity that is aggregated by
// maximum, such as lag in seconds, it returns their maximum instead.
func (cols *quantityColumns) combinedValues(t *timeseries.Table) (timeseries.HeadingInfo, []float64, error) {
	if !cols.quantity.aggregatesByMax() {
		return t.ColumnValues(cols.columnIndexes...)
	}
	var maxValues []float64
	var m timeseries.HeadingInfo
	for _, column := range cols.columnIndexes {
		meaning, values, err := t.ColumnValues(column)
		if err != nil {
			return m, nil, err
		}
		if maxValues == nil {
			m = meaning
			maxValues = values
			continue
		}
		for i, value := range values {
			if !(maxValues[i] >= value) && !math.IsNaN(value) {
				maxValues[i] = value
			}
		}
	}
	return m, maxValues, nil
}

// CheckNoDuplicateQuantities returns an error if two files contain the same quantity for the same consumer
// group.
func CheckNoDuplicateQuantities(all []Measurements) error {
	for i := range all {
		for _, column := range all[i].Columns {
			for k := range all[:i] {
				if slices.ContainsFunc(all[k].Columns, func(other MeasuredColumn) bool {
					return other.Quantity == column.Quantity && other.ConsumerGroup == column.ConsumerGroup
				}) {
					return fmt.Errorf("both %s and %s contain %s; omit one, or sum them in one file",
						all[k].FilePath, all[i].FilePath, column.Quantity)
				}
			}
		}
	}
	return nil
}

func groupColumnsByQuantity(t *timeseries.Table) []quantityColumns {
	var all []quantityColumns
	for _, column := range t.ValueColumnIndexes() {
		name := t.Headings[column]
		if t.HasLabeledSeries {
			name, _, _ = strings.Cut(name, "{")
		}
		index := slices.IndexFunc(all, func(cols quantityColumns) bool {
			return t.HasLabeledSeries && cols.name == name
		})
		if index < 0 {
			index, all = len(all),
				append(all, quantityColumns{name: name, quantity: quantityFromHeading(t.Headings[column])})
		}
		all[index].columnIndexes = append(all[index].columnIndexes, column)
	}
	return all
}

// inferTrafficFromCells marks the columns whose heading names no quantity, but whose cells have the unit
// of a rate, as traffic. It does nothing if a heading names the traffic, or if there are several
// candidates next to another quantity.
func inferTrafficFromCells(t *timeseries.Table, all []quantityColumns) {
	var candidates []*quantityColumns
	hasOtherQuantity := false
	for i := range all {
		switch cols := &all[i]; {
		case cols.quantity == RecordRate || cols.quantity == ByteRate:
			return
		case cols.quantity != 0:
			hasOtherQuantity = true
		case t.DescribeColumn(cols.columnIndexes[0]).Quantity == timeseries.IngressTraffic:
			candidates = append(candidates, cols)
		}
	}
	if len(candidates) > 1 && hasOtherQuantity {
		return
	}
	for _, cols := range candidates {
		cols.quantity = RecordRate.withUnit(t.DescribeColumn(cols.columnIndexes[0]).Unit)
	}
}

// selectComparableColumns returns the table columns that can be compared with a run, grouped by quantity, and
// the names of the ignored columns.
func (m *Measurements) selectComparableColumns(
	t *timeseries.Table,
	declaredQuantity Quantity,
	groups []string,
) (sets []quantityColumns, ignored []string, err error) {
	all := groupColumnsByQuantity(t)
	if len(all) == 0 {
		return nil, nil, errors.New("the file has timestamps but no values")
	}
	if declaredQuantity != 0 {
		return m.selectColumnsOfQuantity(t, all, declaredQuantity, groups)
	}
	inferTrafficFromCells(t, all)
	hasHeadings := t.HasLabeledSeries ||
		slices.ContainsFunc(all, func(cols quantityColumns) bool { return cols.name != "" })
	for i, cols := range all {
		// Without headings, assume that the columns are record rate, lag and consumer count, in that order.
		if !hasHeadings {
			cols.quantity = append([]Quantity{RecordRate, TotalLagRecords, ConsumerCount}, make([]Quantity, i)...)[i]
			cols.name = "column " + strconv.Itoa(i+2)
		} else {
			cols.name = strconv.Quote(cols.name)
		}
		if cols.quantity == 0 {
			ignored = append(ignored, cols.name)
			continue
		}
		// Add a time unit to a heading that lacks one, such as EstimatedMaxTimeLag.
		if cols.quantity == LagTime && quantityFromKeywords(t.Headings[cols.columnIndexes[0]]) != LagTime {
			cols.prependQuantityToHeadings(t, LagTime)
		}
		sets = append(sets, cols)
	}
	if len(sets) > 0 {
		return sets, ignored, nil
	}
	problem := "the metric in " + joinNames(ignored) + " is not recognized"
	if t.HasLabeledSeries && all[0].name == "" {
		problem = "the result of sum(...) or rate(...) has no metric name"
	}
	return nil, nil, fmt.Errorf("%s; name the metric, as in --with lag=%s, using %s",
		problem, m.FilePath, DescribeQuantityPrefixes())
}

// selectColumnsOfQuantity returns the table columns that match the quantity declared by the user,
// and the names of the ignored columns.
func (m *Measurements) selectColumnsOfQuantity(
	t *timeseries.Table,
	all []quantityColumns,
	declaredQuantity Quantity,
	groups []string,
) (sets []quantityColumns, ignored []string, err error) {
	matches := func(cols quantityColumns) bool {
		return len(all) == 1 || cols.quantity.unitIndependentQuantity() == declaredQuantity.unitIndependentQuantity()
	}
	// No heading names the quantity, so look for headings that name a consumer group.
	if !slices.ContainsFunc(all, matches) && declaredQuantity.isPerConsumerGroup() {
		matches = func(cols quantityColumns) bool { return consumerGroupNamedIn(cols.name, groups) != "" }
	}
	if !slices.ContainsFunc(all, matches) {
		return nil, nil, fmt.Errorf("none of its %d columns is named %s; rename one, or remove the other value columns",
			len(all), declaredQuantity)
	}
	for _, cols := range all {
		if !matches(cols) {
			ignored = append(ignored, strconv.Quote(cols.name))
			continue
		}
		// A column heading may refine the quantity that the user declared by giving a unit, such as
		// lag in ms. Otherwise the declared quantity applies.
		if cols.quantity != declaredQuantity &&
			(cols.quantity.unitIndependentQuantity() != declaredQuantity || cols.quantity == 0) {
			cols.prependQuantityToHeadings(t, declaredQuantity)
			cols.quantity = quantityFromKeywords(t.Headings[cols.columnIndexes[0]])
			if cols.quantity.unitIndependentQuantity() != declaredQuantity.unitIndependentQuantity() {
				cols.quantity = declaredQuantity
			}
		}
		cols.name = strconv.Quote(cols.name)
		sets = append(sets, cols)
	}
	return sets, ignored, nil
}

// splitAllByConsumerGroup splits the columns of each measured quantity by consumer group. It drops
// the columns that belong to no simulated consumer group, and returns their names.
func (m *Measurements) splitAllByConsumerGroup(
	t *timeseries.Table,
	sets []quantityColumns,
	groups []string,
) (all []quantityColumns, ignored []string, err error) {
	for _, cols := range sets {
		perGroup := []quantityColumns{cols}
		var others []string
		if cols.quantity.isPerConsumerGroup() {
			perGroup, others = m.splitByConsumerGroup(t, cols, groups)
		}
		ignored = append(ignored, others...)
		for _, next := range perGroup {
			index := slices.IndexFunc(all, func(other quantityColumns) bool {
				return other.quantity == next.quantity && (other.consumerGroup == "" || next.consumerGroup == "" ||
					other.consumerGroup == next.consumerGroup)
			})
			switch {
			case index < 0:
				all = append(all, next)
			case all[index].consumerGroup == next.consumerGroup:
				return nil, nil,
					fmt.Errorf("both %s and %s contain %s; remove one", all[index].name, next.name, next.quantity)
			case next.consumerGroup == "":
				// Ignore the column without a consumer group, because another column names one.
				ignored = append(ignored, next.name)
			default:
				ignored = append(ignored, all[index].name)
				all[index] = next
			}
		}
	}
	return all, ignored, nil
}

var groupLabelRegex = regex.Lazy(`(?i)\b(?:consumer[_ ]?)?group(?:[_ ]?id)?="([^"]*)"`)

// splitByConsumerGroup splits the columns of one quantity by simulated consumer group, and also
// returns the names of the columns of groups that are not simulated. If no column belongs to a
// simulated group, the columns are returned unsplit.
func (m *Measurements) splitByConsumerGroup(
	t *timeseries.Table,
	combined quantityColumns,
	groups []string,
) (perGroup []quantityColumns, ignored []string) {
	if !t.HasLabeledSeries {
		combined.consumerGroup = consumerGroupNamedIn(combined.name, groups)
		return []quantityColumns{combined}, nil
	}
	label := groupLabelRegex()
	var names []string
	for _, column := range combined.columnIndexes {
		name := ""
		if found := label.FindStringSubmatch(t.Headings[column]); found != nil {
			name = found[1]
		}
		index := slices.Index(names, name)
		if index < 0 {
			index = len(names)
			names = append(names, name)
			perGroup = append(perGroup, quantityColumns{
				name: combined.name + " of " + name, quantity: combined.quantity, consumerGroup: name,
			})
		}
		perGroup[index].columnIndexes = append(perGroup[index].columnIndexes, column)
	}
	isSimulatedGroup := func(name string) bool { return slices.Contains(groups, name) }
	if !slices.ContainsFunc(names, isSimulatedGroup) {
		if len(names) > 1 && len(names) != len(groups) {
			m.Warnings = append(m.Warnings,
				fmt.Sprintf("%s has the %s of %d groups that are not in the scenario, so they are summed: %s. "+
					"Give the scenario's group the name of the real one.",
					m.fileName(), combined.quantity, len(names), joinNames(names)))
		}
		return []quantityColumns{combined}, nil
	}
	return slices.DeleteFunc(perGroup, func(cols quantityColumns) bool {
		if !isSimulatedGroup(cols.consumerGroup) {
			ignored = append(ignored, cols.name)
		}
		return !isSimulatedGroup(cols.consumerGroup)
	}), ignored
}

// consumerGroupNamedIn returns the longest group name that appears in heading as a whole word, or "" if
// there is none.
func consumerGroupNamedIn(heading string, groups []string) string {
	found := ""
	for _, group := range groups {
		word := regexp.MustCompile(`(?i)(^|[^\pL\pN])` + regexp.QuoteMeta(group) + `($|[^\pL\pN])`)
		if len(group) > len(found) && word.MatchString(heading) {
			found = group
		}
	}
	return found
}
