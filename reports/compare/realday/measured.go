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

// Measured is what a file says of a real day.
type Measured struct {
	Source  string
	Times   timeseries.Times
	Columns []Column
	Doubts  []string // what it may mean instead
	Notes   []string // how it was read
}

// name is that of the file without its folder.
func (m *Measured) name() string { return m.Source[strings.LastIndexAny(m.Source, `/\`)+1:] }

// A thing is what a heading is about: a column or, of series, all that have its name.
type thing struct {
	name    string
	columns []int
	kind    Kind
	group   string // of the run, if it is that of one
}

// Read reads a table of what was measured over time, as spreadsheets and dashboards save it, or
// series of Prometheus, which are added up. What it holds say its headings or, if as is not 0,
// the user. groups are the consumer groups of the run.
func Read(source string, text []byte, as Kind, groups []string) (*Measured, error) {
	m := &Measured{Source: source}
	t, err := timeseries.Read(text)
	if err == nil {
		m.Times = t.Times()
		err = m.read(t, as, groups)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", source, err)
	}
	return m, nil
}

func (m *Measured) read(t *timeseries.Table, as Kind, groups []string) error {
	things, left, err := m.choose(t, as, groups)
	if err != nil {
		return err
	}
	things, others, err := m.byGroup(t, things, groups)
	if err != nil {
		return err
	}
	for i := range things {
		thing := &things[i]
		meaning, values, err := thing.values(t)
		if err != nil {
			return err
		}
		if thing.kind = thing.kind.in(meaning.Unit); thing.kind == 0 {
			return fmt.Errorf("the numbers of %s have a unit that it cannot have", thing.name)
		}
		if meaning.Doubt != "" {
			m.Doubts = append(m.Doubts, m.name()+": "+meaning.Doubt)
		}
		if meaning.Note != "" {
			m.Notes = append(m.Notes, m.name()+": "+meaning.Note)
		}
		m.Columns = append(m.Columns, newColumn(thing.kind, thing.group, m.Times.At, values))
	}
	words := m.readAs(things)
	if left = append(left, others...); len(left) > 0 {
		words += "; left out: " + list(left)
	}
	m.Notes = append(m.Notes, words)
	for _, note := range t.Notes {
		m.Notes = append(m.Notes, m.name()+": "+note)
	}
	return nil
}

// readAs says what the file is taken for.
func (m *Measured) readAs(things []thing) string {
	if len(things) == 1 && things[0].name == `""` {
		return m.name() + " is read as " + things[0].kind.String()
	}
	var words []string
	for _, one := range things {
		words = append(words, one.name+" as "+one.kind.String())
	}
	return "In " + m.name() + " " + strings.Replace(list(words), " as ", " is read as ", 1)
}

// call writes what its columns hold into their headings.
func (one *thing) call(t *timeseries.Table, kind Kind) {
	for _, column := range one.columns {
		t.Headings[column] = kind.words().heading + " " + t.Headings[column]
	}
}

// values are the sum of its columns or, of what each has by itself, the highest.
func (one *thing) values(t *timeseries.Table) (timeseries.Meaning, []float64, error) {
	if !one.kind.isWorst() {
		return t.Column(one.columns...)
	}
	var worst []float64
	var m timeseries.Meaning
	for _, column := range one.columns {
		meaning, values, err := t.Column(column)
		if err != nil {
			return m, nil, err
		}
		if worst == nil {
			m, worst = meaning, values
			continue
		}
		for i, value := range values {
			if !(worst[i] >= value) && !math.IsNaN(value) {
				worst[i] = value
			}
		}
	}
	return m, worst, nil
}

// Distinct says which files have the same quantity, of which one would have to be left out.
func Distinct(all []Measured) error {
	for i := range all {
		for _, column := range all[i].Columns {
			for k := range all[:i] {
				if slices.ContainsFunc(all[k].Columns, func(other Column) bool { return other.Kind == column.Kind && other.Of == column.Of }) {
					return fmt.Errorf("both %s and %s have %s; leave one out, or add them up in one file", all[k].Source, all[i].Source, column.Kind)
				}
			}
		}
	}
	return nil
}

// thingsOf are what a table is about.
func thingsOf(t *timeseries.Table) []thing {
	var all []thing
	for _, column := range t.Values() {
		name := t.Headings[column]
		if t.Series {
			name, _, _ = strings.Cut(name, "{")
		}
		same := slices.IndexFunc(all, func(one thing) bool { return t.Series && one.name == name })
		if same < 0 {
			same, all = len(all), append(all, thing{name: name, kind: kindOf(t.Headings[column])})
		}
		all[same].columns = append(all[same].columns, column)
	}
	return all
}

// choose finds what a day is compared by, and says what else there is.
func (m *Measured) choose(t *timeseries.Table, as Kind, groups []string) (things []thing, left []string, err error) {
	all := thingsOf(t)
	if len(all) == 0 {
		return nil, nil, errors.New("there are no numbers beside the times")
	}
	if as != 0 {
		return m.chooseOne(t, all, as, groups)
	}
	headed := t.Series || slices.ContainsFunc(all, func(one thing) bool { return one.name != "" })
	for i, one := range all {
		if !headed { // in their usual order
			one.kind = append([]Kind{Traffic, Lag, Members}, make([]Kind, i)...)[i]
			one.name = "column " + strconv.Itoa(i+2)
		} else {
			one.name = strconv.Quote(one.name)
		}
		if one.kind == 0 {
			left = append(left, one.name)
			continue
		}
		if one.kind == LagTime && kindByWords(t.Headings[one.columns[0]]) != LagTime { // as EstimatedMaxTimeLag
			one.call(t, LagTime)
		}
		things = append(things, one)
	}
	if len(things) > 0 {
		return things, left, nil
	}
	nameless := "it does not say what " + list(left) + " is"
	if t.Series && all[0].name == "" {
		nameless = "an answer to sum(...) or rate(...) has no name"
	}
	return nil, nil, fmt.Errorf("%s; say what it holds, as in --with lag=%s: %s", nameless, m.Source, Names())
}

// chooseOne finds what the user calls by a name.
func (m *Measured) chooseOne(t *timeseries.Table, all []thing, as Kind, groups []string) (things []thing, left []string, err error) {
	fits := func(one thing) bool { return len(all) == 1 || one.kind.subject() == as.subject() }
	if !slices.ContainsFunc(all, fits) && as.isGroups() { // columns may be called after groups alone
		fits = func(one thing) bool { return groupIn(one.name, groups) != "" }
	}
	if !slices.ContainsFunc(all, fits) {
		return nil, nil, fmt.Errorf("none of its %d columns is called %s; call one so, or leave only that beside the times", len(all), as)
	}
	for _, one := range all {
		if !fits(one) {
			left = append(left, strconv.Quote(one.name))
			continue
		}
		// A heading may say the unit of what the user names, and the user what it does not say.
		if one.kind != as && (one.kind.subject() != as || one.kind == 0) {
			one.call(t, as)
			if one.kind = kindByWords(t.Headings[one.columns[0]]); one.kind.subject() != as.subject() {
				one.kind = as
			}
		}
		one.name = strconv.Quote(one.name)
		things = append(things, one)
	}
	return things, left, nil
}

// byGroup takes things apart that are of several consumer groups, and leaves out what is of none
// that the run has.
func (m *Measured) byGroup(t *timeseries.Table, things []thing, groups []string) (all []thing, left []string, err error) {
	for _, one := range things {
		own, others := []thing{one}, []string(nil)
		if one.kind.isGroups() {
			own, others = m.groupsOf(t, one, groups)
		}
		left = append(left, others...)
		for _, next := range own {
			same := slices.IndexFunc(all, func(other thing) bool {
				return other.kind == next.kind && (other.group == "" || next.group == "" || other.group == next.group)
			})
			switch {
			case same < 0:
				all = append(all, next)
			case all[same].group == next.group:
				return nil, nil, fmt.Errorf("both %s and %s are %s; leave one", all[same].name, next.name, next.kind)
			case next.group == "": // nobody knows of which group it is
				left = append(left, next.name)
			default:
				left = append(left, all[same].name)
				all[same] = next
			}
		}
	}
	return all, left, nil
}

// groupsOf are the parts of a thing that are of a group of the run, or all of it if none is.
func (m *Measured) groupsOf(t *timeseries.Table, all thing, groups []string) (own []thing, left []string) {
	if !t.Series {
		all.group = groupIn(all.name, groups)
		return []thing{all}, nil
	}
	label := regexp.MustCompile(`(?i)\b(?:consumer[_ ]?)?group(?:[_ ]?id)?="([^"]*)"`)
	var names []string
	for _, column := range all.columns {
		name := ""
		if found := label.FindStringSubmatch(t.Headings[column]); found != nil {
			name = found[1]
		}
		same := slices.Index(names, name)
		if same < 0 {
			same, names = len(names), append(names, name)
			own = append(own, thing{name: all.name + " of " + name, kind: all.kind, group: name})
		}
		own[same].columns = append(own[same].columns, column)
	}
	isOwn := func(name string) bool { return slices.Contains(groups, name) }
	if !slices.ContainsFunc(names, isOwn) {
		if len(names) > 1 && len(names) != len(groups) {
			m.Doubts = append(m.Doubts, fmt.Sprintf("%s has the %s of %d groups, of which the run has none, and all are added up: %s. Give the run's group the name of the real one.",
				m.name(), all.kind, len(names), list(names)))
		}
		return []thing{all}, nil
	}
	return slices.DeleteFunc(own, func(one thing) bool {
		if !isOwn(one.group) {
			left = append(left, one.name)
		}
		return !isOwn(one.group)
	}), left
}

// groupIn is the group that a heading names, as a whole word; "" if it names none.
func groupIn(heading string, groups []string) string {
	found := ""
	for _, group := range groups {
		word := regexp.MustCompile(`(?i)(^|[^\pL\pN])` + regexp.QuoteMeta(group) + `($|[^\pL\pN])`)
		if len(group) > len(found) && word.MatchString(heading) {
			found = group
		}
	}
	return found
}
