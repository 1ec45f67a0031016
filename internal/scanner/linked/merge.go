package linked

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// overrideComment marks a line of the user's file that applies although the repository disagrees with it.
const overrideComment = "# override"

// A merger applies the user's file to a draft. It rejects whatever would hide a change in the repository.
type merger struct {
	*File
	draftLines []string
	bases      []string // see basisComment
	cluster    *node    // the repository's cluster, after the draft's imports
}

// Complete returns the whole scenario, or adds to f.Problems. draft is the scenario of the repository, notes list what
// that leaves out, hazards what may do harm unseen, and read reads the files that it imports.
func (f *File) Complete(draft []byte, notes []inventory.Note, hazards []inventory.Hazard, read parse.ReadFile) []byte {
	m := &merger{File: f, draftLines: strings.Split(string(draft), "\n")}
	found, _ := scenariotree.Read(draft) // A draft is valid.
	imported := parse.EffectiveTree(f.name, draft, parse.Options{ReadFile: read})
	m.cluster = imported.Get("cluster")

	var w writer.Writer
	for _, key := range mergedSections {
		section := m.merge(key, findEntry(f.root, key), findEntry(found, key), imported.Get(key))
		if section.Value != nil {
			writeEntry(&w, "", section, m.commentAt)
		}
	}
	if len(m.bases) > 0 {
		w.Lines("# Your values, and what the repository has for the same key or producer:")
		w.Lines(m.bases...)
	}
	writeNotes(&w, notes, hazards)

	if len(f.Problems) > 0 { // An unread file may be their cause.
		for _, note := range listComments(w.String(), unreadComment) {
			f.Reject(note)
		}
	}
	return []byte(f.withoutMergedSections() + w.String())
}

// ListProducers returns what the file states about its producers, by name.
func (f *File) ListProducers() map[string]inventory.StatedProducer {
	m := &merger{File: f}
	states := func(e entry) bool { return e.Value != nil && m.hasFigure(e) }

	all := map[string]inventory.StatedProducer{}
	for _, item := range f.root.ItemsAt("producers") {
		p := inventory.StatedProducer{HasRecordSize: states(findEntry(item, "record_size"))}
		if topics := findEntry(item, "topics"); states(topics) {
			p.Topics = lists.Map(topics.Value.Items, (*node).TrimmedText)
		}
		p.HasFigure = slices.ContainsFunc(withoutName(item), m.hasFigure)
		all[scenariotree.EntryName(item)] = p
	}
	return all
}

// withoutMergedSections returns the user's file with blank lines in place of the repository key and those sections.
func (f *File) withoutMergedSections() string {
	lines := slices.Clone(f.lines)
	end := len(lines)
	for _, e := range slices.Backward(f.root.Entries) {
		if e.Key == parse.RepositoryKey || slices.Contains(mergedSections, e.Key) {
			clear(lines[e.Line-1 : end])
		}
		end = e.Line - 1
	}
	return strings.Join(lines, "\n") + "\n"
}

// merge returns the value of one key. own is the user's entry, found is the draft's, and imported is the value after
// the draft's imports. Each may be missing.
func (m *merger) merge(path string, own, found entry, imported *node) entry {
	if own.Key == "hardware" && own.Value != nil && imported.IsMap() {
		scenariotree.ExpandShorthand(own.Value, "profile")
	}
	isGuess := found.Value != nil && m.isMarked(found.Position, scenario.GuessComment)
	isOverride := own.Value != nil && m.isMarked(own.Position, overrideComment)

	switch {
	case own.Value == nil:
		return found
	case own.Value.Kind == yamltree.List && slices.Contains([]string{"topics", "producers", "consumers"}, path):
		m.mergeItems(path, own.Value, found.Value, imported)
		return found
	case own.Value.IsMap() && !isGuess && (found.Value == nil || found.Value.IsMap()):
		merged := cmp.Or(found.Value, yamltree.NewMap(own.Value.Position))
		m.mergeEntries(path, own.Value.Entries, merged, imported)
		if len(merged.Entries) == 0 {
			return found
		}
		return entry{Key: own.Key, Position: own.Position, Value: merged}
	case isUnfilled(own.Value):
		return found
	}

	theirs := found.Value
	source := ""
	if theirs != nil {
		source = citationRegex().FindString(m.commentAt(found.Position))
	} else if imported != nil && imported.ImportedFrom != "" {
		theirs = imported
		source = imported.ImportedFrom
	}

	switch zoneConflict := m.findZoneConflict(path, own.Value); {
	case zoneConflict != "" && !isOverride:
		m.errorf(own.Position, "%s: %s delete this value, or end its line with %q to use it anyway",
			path, zoneConflict, overrideComment)
	case theirs == nil, isGuess && source == "":
		if strings.HasPrefix(path, "cluster.") { // The value may be void once the repository changes.
			m.addBasis(path, own.Value, describeMissing(isGuess))
		}
	case isGuess, isOverride:
		m.addBasis(path, own.Value, formatFlow(theirs))
	case m.isMarked(own.Position, scenario.GuessComment), formatUnquoted(own.Value) == formatUnquoted(theirs):
		return found
	default:
		if source != "" {
			source = " in " + source
		}
		m.errorf(own.Position, "%s", diag.RedactLines(fmt.Sprintf(
			"%s is %s%s; delete this value, or end its line with %q to use it anyway",
			path, formatFlow(theirs), cmp.Or(source, " in the repository"), overrideComment)))
	}
	return own
}

// findZoneConflict returns the start of an error if the user's value at a path would hide where the repository puts the
// replicas. Otherwise it returns "".
func (m *merger) findZoneConflict(path string, own *node) string {
	hasZone := func(broker *node) bool { // A broker's other keys are the names for its rack.
		return slices.ContainsFunc(broker.Keys(), func(key string) bool { return key != "hardware" })
	}
	placesBrokers := path == "cluster.brokers" && slices.ContainsFunc(own.ItemsOrNil(), hasZone)

	switch {
	case path != "cluster.racks" && path != "cluster.zones" && !placesBrokers:
	case len(m.cluster.ItemsAt("brokers")) > 0:
		return "the repository assigns each broker to its zone;"
	case m.cluster.Get("racks") == nil:
		return "no rack awareness was found in the repository, so all replicas can be in one zone; add it there,"
	case path != "cluster.racks":
		return "only the key racks is compared with the repository; use that key,"
	}
	return ""
}

// mergeEntries applies the user's entries to the map found.
func (m *merger) mergeEntries(path string, own []entry, found, imported *node) {
	for _, e := range own {
		merged := m.merge(path+"."+e.Key, e, findEntry(found, e.Key), imported.Get(e.Key))
		if i := slices.Index(found.Keys(), e.Key); i >= 0 {
			found.Entries[i] = merged
		} else if merged.Value != nil {
			found.Entries = append(found.Entries, merged)
		}
	}
}

// mergeItems applies the user's topics, producers or groups to those with the same names in the list found.
func (m *merger) mergeItems(section string, own, found, imported *node) {
	names := lists.Map(own.Items, scenariotree.EntryName)
	for i, item := range own.Items {
		name := names[i]
		hasName := func(n *node) bool { return scenariotree.EntryName(n) == name }
		values := withoutName(item)
		theirs, isKnown := lists.Find(found.Items, hasName)

		switch {
		case name == "":
			m.errorf(
				item.Position,
				"%s: the entry has no name; start it with name, or with group for consumers",
				section,
			)
		case slices.Index(names, name) < i:
			m.errorf(item.Position, "%s has two entries for %s; merge them", section, name)
		case isKnown:
			if first := &theirs.Entries[0]; !m.isMarked(first.Position, scenario.GuessComment) {
				first.Position = item.Position // Messages on the whole entry point at its name.
			}
			importedItem, _ := lists.Find(imported.ItemsOrNil(), hasName)
			m.mergeEntries(section+"."+name, values, theirs, importedItem)

			if rate := findEntry(theirs, "rate"); rate.File == m.name {
				m.addBasis(section+"."+name+".rate", rate.Value, format.Count(len(theirs.ItemsAt("topics")), "topic"))
			}
		case m.isMarked(item.Position, overrideComment):
			found.Items = append(found.Items, item)
		case slices.ContainsFunc(values, m.hasFigure):
			m.rejectStaleItem(section, item, found, names)
		}
	}
}

func withoutName(item *node) []entry {
	return lists.Filter(item.Entries, func(e entry) bool { return e.Key != "name" && e.Key != "group" })
}

// rejectStaleItem reports figures for something that the repository lacks. It was renamed or removed, or a change hides
// it from the scanner.
func (m *merger) rejectStaleItem(section string, item, found *node, ownNames []string) {
	var others []string
	for _, other := range found.Items {
		name := scenariotree.EntryName(other)
		if !slices.Contains(ownNames, name) && !m.isMarked(other.Position, scenario.GuessComment) {
			others = append(others, name)
		}
	}

	rename := ""
	if len(others) > 0 {
		rename = "rename it to " + format.Alternatives(scenariotree.AbbreviateList(others)) + ", "
	}
	m.errorf(item.Position, "%s: %s is not in the repository; %sdelete this entry, or end this line with %q "+
		"if it is defined elsewhere", section, scenariotree.EntryName(item), rename, overrideComment)
}

// hasFigure reports whether the user has filled in anything at or below a key.
func (m *merger) hasFigure(e entry) bool {
	if e.Value.IsMap() && e.Key != "rate" {
		return slices.ContainsFunc(e.Value.Entries, m.hasFigure)
	}
	return !isUnfilled(e.Value) && !m.isMarked(e.Position, scenario.GuessComment)
}

func isUnfilled(n *node) bool {
	return n.Kind == yamltree.Empty || slices.ContainsFunc(n.Values(), isUnfilled)
}

func (m *merger) addBasis(path string, own *node, basis string) {
	m.bases = append(m.bases, basisComment+diag.RedactLines(path+"="+formatFlow(own)+basisSeparator+basis))
}

func (m *merger) lineAt(at yamltree.Position) string {
	if at.File == m.name {
		return m.lines[at.Line-1]
	}
	return m.draftLines[at.Line-1]
}

func (m *merger) isMarked(at yamltree.Position, mark string) bool {
	return strings.Contains(m.lineAt(at), mark)
}

// commentAt returns the comment for a value in the whole scenario.
func (m *merger) commentAt(at yamltree.Position) string {
	if at.File != m.name {
		return commentOf(m.lineAt(at))
	}

	source := fmt.Sprintf("%s %s:%d", scenario.SourceComment, m.citedName(), at.Line)
	if m.isMarked(at, scenario.GuessComment) {
		return scenario.GuessComment + " marked by the author " + source
	}
	return source
}

// commentOf returns the comment on a line of a draft, whose values contain no #.
func commentOf(line string) string {
	if i := strings.IndexByte(line, '#'); i >= 0 {
		return line[i:]
	}
	return ""
}

// describeMissing returns the basis of a value that the repository does not state.
func describeMissing(isGuess bool) string {
	if isGuess {
		return "an unknown value"
	}
	return absentBasis
}
