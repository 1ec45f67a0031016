package realday

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

// Measurements holds the time series read from one file of monitoring data.
type Measurements struct {
	Source   string
	Times    timeseries.Times
	Columns  []Column
	Warnings []string // ambiguities in how the file was interpreted
	Notes    []string // explanations of how the file was read
}

// fileName returns the name of the source file without its directory.
func (m *Measurements) fileName() string { return m.Source[strings.LastIndexAny(m.Source, `/\`)+1:] }

// A columnSet holds the table columns that make up one quantity: a single spreadsheet column, or
// all Prometheus series with the same metric name.
type columnSet struct {
	name          string
	columnIndexes []int
	kind          Kind
	group         string // simulated consumer group that the columns belong to, if any
}

// Read parses measurements over time, either a table exported from a spreadsheet or dashboard, or
// Prometheus series, which are summed. The quantities are identified by their headings, unless the
// user set declaredKind to a nonzero Kind. The groups argument lists the consumer groups of the
// simulated run.
func Read(source string, text []byte, declaredKind Kind, groups []string) (*Measurements, error) {
	m := &Measurements{Source: source}
	t, err := timeseries.Read(text)
	if err == nil {
		m.Times = t.Times()
		err = m.readTable(t, declaredKind, groups)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", source, err)
	}
	return m, nil
}

func (m *Measurements) readTable(t *timeseries.Table, declaredKind Kind, groups []string) error {
	sets, ignored, err := m.selectColumns(t, declaredKind, groups)
	if err != nil {
		return err
	}
	sets, others, err := m.splitAllByGroup(t, sets, groups)
	if err != nil {
		return err
	}
	for i := range sets {
		set := &sets[i]
		meaning, values, err := set.combinedValues(t)
		if err != nil {
			return err
		}
		if set.kind = set.kind.withUnit(meaning.Unit); set.kind == 0 {
			return fmt.Errorf("the numbers of %s have a unit that it cannot have", set.name)
		}
		if meaning.Warning != "" {
			m.Warnings = append(m.Warnings, m.fileName()+": "+meaning.Warning)
		}
		if meaning.Note != "" {
			m.Notes = append(m.Notes, m.fileName()+": "+meaning.Note)
		}
		m.Columns = append(m.Columns, newColumn(set.kind, set.group, m.Times.At, values))
	}
	description := m.describeInterpretation(sets)
	if ignored = append(ignored, others...); len(ignored) > 0 {
		description += "; left out: " + joinNames(ignored)
	}
	m.Notes = append(m.Notes, description)
	for _, note := range t.Notes {
		m.Notes = append(m.Notes, m.fileName()+": "+note)
	}
	return nil
}

// describeInterpretation returns a note that states which quantity each column of the file was read
// as.
func (m *Measurements) describeInterpretation(sets []columnSet) string {
	if len(sets) == 1 && sets[0].name == `""` {
		return m.fileName() + " is read as " + sets[0].kind.String()
	}
	var description []string
	for _, set := range sets {
		description = append(description, set.name+" as "+set.kind.String())
	}
	return "In " + m.fileName() + " " + strings.Replace(joinNames(description), " as ", " is read as ", 1)
}

// prefixHeadings prepends the standard heading of kind to the headings of the set's columns, so
// that the table interprets them as that kind.
func (set *columnSet) prefixHeadings(t *timeseries.Table, kind Kind) {
	for _, column := range set.columnIndexes {
		t.Headings[column] = kind.labels().heading + " " + t.Headings[column]
	}
}

// combinedValues returns the sum of the set's columns, or their maximum for a kind that is
// aggregated by maximum.
func (set *columnSet) combinedValues(t *timeseries.Table) (timeseries.HeadingInfo, []float64, error) {
	if !set.kind.aggregatesByMax() {
		return t.Column(set.columnIndexes...)
	}
	var maxValues []float64
	var m timeseries.HeadingInfo
	for _, column := range set.columnIndexes {
		meaning, values, err := t.Column(column)
		if err != nil {
			return m, nil, err
		}
		if maxValues == nil {
			m, maxValues = meaning, values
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

// CheckNoDuplicates returns an error if two files contain the same quantity for the same consumer
// group.
func CheckNoDuplicates(all []Measurements) error {
	for i := range all {
		for _, column := range all[i].Columns {
			for k := range all[:i] {
				if slices.ContainsFunc(all[k].Columns, func(other Column) bool { return other.Kind == column.Kind && other.Group == column.Group }) {
					return fmt.Errorf("both %s and %s have %s; leave one out, or add them up in one file", all[k].Source, all[i].Source, column.Kind)
				}
			}
		}
	}
	return nil
}

// columnSetsOf groups the value columns of a table into sets, one for each quantity.
func columnSetsOf(t *timeseries.Table) []columnSet {
	var all []columnSet
	for _, column := range t.Values() {
		name := t.Headings[column]
		if t.HasSeries {
			name, _, _ = strings.Cut(name, "{")
		}
		index := slices.IndexFunc(all, func(set columnSet) bool { return t.HasSeries && set.name == name })
		if index < 0 {
			index, all = len(all), append(all, columnSet{name: name, kind: kindFromHeading(t.Headings[column])})
		}
		all[index].columnIndexes = append(all[index].columnIndexes, column)
	}
	return all
}

// selectColumns returns the column sets that can be compared with a run, and the names of the
// ignored ones.
func (m *Measurements) selectColumns(t *timeseries.Table, declaredKind Kind, groups []string) (sets []columnSet, ignored []string, err error) {
	all := columnSetsOf(t)
	if len(all) == 0 {
		return nil, nil, errors.New("there are no numbers beside the times")
	}
	if declaredKind != 0 {
		return m.selectColumnsOfKind(t, all, declaredKind, groups)
	}
	hasHeadings := t.HasSeries || slices.ContainsFunc(all, func(set columnSet) bool { return set.name != "" })
	for i, set := range all {
		if !hasHeadings { // without headings, assume the order rate, lag, members
			set.kind = append([]Kind{RecordRate, Lag, Members}, make([]Kind, i)...)[i]
			set.name = "column " + strconv.Itoa(i+2)
		} else {
			set.name = strconv.Quote(set.name)
		}
		if set.kind == 0 {
			ignored = append(ignored, set.name)
			continue
		}
		if set.kind == LagTime && kindFromKeywords(t.Headings[set.columnIndexes[0]]) != LagTime { // the heading lacks a time unit, as in EstimatedMaxTimeLag
			set.prefixHeadings(t, LagTime)
		}
		sets = append(sets, set)
	}
	if len(sets) > 0 {
		return sets, ignored, nil
	}
	problem := "it does not say what " + joinNames(ignored) + " is"
	if t.HasSeries && all[0].name == "" {
		problem = "an answer to sum(...) or rate(...) has no name"
	}
	return nil, nil, fmt.Errorf("%s; say what it holds, as in --with lag=%s: %s", problem, m.Source, KindPrefixes())
}

// selectColumnsOfKind returns the column sets that match the kind declared by the user, and the
// names of the ignored ones.
func (m *Measurements) selectColumnsOfKind(t *timeseries.Table, all []columnSet, declaredKind Kind, groups []string) (sets []columnSet, ignored []string, err error) {
	matches := func(set columnSet) bool { return len(all) == 1 || set.kind.baseKind() == declaredKind.baseKind() }
	if !slices.ContainsFunc(all, matches) && declaredKind.isPerGroup() { // the headings may be just consumer group names
		matches = func(set columnSet) bool { return groupNamedIn(set.name, groups) != "" }
	}
	if !slices.ContainsFunc(all, matches) {
		return nil, nil, fmt.Errorf("none of its %d columns is called %s; call one so, or leave only that beside the times", len(all), declaredKind)
	}
	for _, set := range all {
		if !matches(set) {
			ignored = append(ignored, strconv.Quote(set.name))
			continue
		}
		// A heading may refine the declared kind with a unit, such as lag in ms. Otherwise the
		// declared kind applies.
		if set.kind != declaredKind && (set.kind.baseKind() != declaredKind || set.kind == 0) {
			set.prefixHeadings(t, declaredKind)
			if set.kind = kindFromKeywords(t.Headings[set.columnIndexes[0]]); set.kind.baseKind() != declaredKind.baseKind() {
				set.kind = declaredKind
			}
		}
		set.name = strconv.Quote(set.name)
		sets = append(sets, set)
	}
	return sets, ignored, nil
}

// splitAllByGroup splits column sets that cover several consumer groups into one set per group. It
// drops the sets that belong to no simulated group, and returns their names.
func (m *Measurements) splitAllByGroup(t *timeseries.Table, sets []columnSet, groups []string) (all []columnSet, ignored []string, err error) {
	for _, set := range sets {
		perGroup, others := []columnSet{set}, []string(nil)
		if set.kind.isPerGroup() {
			perGroup, others = m.splitByGroup(t, set, groups)
		}
		ignored = append(ignored, others...)
		for _, next := range perGroup {
			index := slices.IndexFunc(all, func(other columnSet) bool {
				return other.kind == next.kind && (other.group == "" || next.group == "" || other.group == next.group)
			})
			switch {
			case index < 0:
				all = append(all, next)
			case all[index].group == next.group:
				return nil, nil, fmt.Errorf("both %s and %s are %s; leave one", all[index].name, next.name, next.kind)
			case next.group == "": // its group is unknown, so prefer the set that names a group
				ignored = append(ignored, next.name)
			default:
				ignored = append(ignored, all[index].name)
				all[index] = next
			}
		}
	}
	return all, ignored, nil
}

// splitByGroup splits a column set into one set for each simulated consumer group that it covers,
// and returns the names of the other groups' sets. If it covers no simulated group, the set is
// returned whole.
func (m *Measurements) splitByGroup(t *timeseries.Table, combined columnSet, groups []string) (perGroup []columnSet, ignored []string) {
	if !t.HasSeries {
		combined.group = groupNamedIn(combined.name, groups)
		return []columnSet{combined}, nil
	}
	label := regexp.MustCompile(`(?i)\b(?:consumer[_ ]?)?group(?:[_ ]?id)?="([^"]*)"`)
	var names []string
	for _, column := range combined.columnIndexes {
		name := ""
		if found := label.FindStringSubmatch(t.Headings[column]); found != nil {
			name = found[1]
		}
		index := slices.Index(names, name)
		if index < 0 {
			index, names = len(names), append(names, name)
			perGroup = append(perGroup, columnSet{name: combined.name + " of " + name, kind: combined.kind, group: name})
		}
		perGroup[index].columnIndexes = append(perGroup[index].columnIndexes, column)
	}
	isSimulatedGroup := func(name string) bool { return slices.Contains(groups, name) }
	if !slices.ContainsFunc(names, isSimulatedGroup) {
		if len(names) > 1 && len(names) != len(groups) {
			m.Warnings = append(m.Warnings, fmt.Sprintf("%s has the %s of %d groups, of which the run has none, and all are added up: %s. Give the run's group the name of the real one.",
				m.fileName(), combined.kind, len(names), joinNames(names)))
		}
		return []columnSet{combined}, nil
	}
	return slices.DeleteFunc(perGroup, func(set columnSet) bool {
		if !isSimulatedGroup(set.group) {
			ignored = append(ignored, set.name)
		}
		return !isSimulatedGroup(set.group)
	}), ignored
}

// groupNamedIn returns the longest group name that appears in heading as a whole word, or "" if
// there is none.
func groupNamedIn(heading string, groups []string) string {
	found := ""
	for _, group := range groups {
		word := regexp.MustCompile(`(?i)(^|[^\pL\pN])` + regexp.QuoteMeta(group) + `($|[^\pL\pN])`)
		if len(group) > len(found) && word.MatchString(heading) {
			found = group
		}
	}
	return found
}
