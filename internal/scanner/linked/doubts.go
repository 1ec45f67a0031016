package linked

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// The comments at the end of a whole scenario record what its values do not show. Baselines store them,
// and a note counts as new if its text differs, so a reworded note needs an entry in scenario.UpgradeComments.
const (
	unreadComment  = "# kafkasim unread: "      // a note that affects durability
	noteComment    = "# kafkasim note: "        // any other note on a file
	invalidComment = noteComment + "[invalid] " // a certain hazard
	hazardComment  = noteComment + "[hazard] "  // any other hazard
	// basisComment is followed by a user's PATH=VALUE, basisSeparator, and what the repository had in its place.
	basisComment   = "# kafkasim given: "
	basisSeparator = "; the repository has "
	absentBasis    = "no such setting"
)

func writeNotes(w *writer.Writer, notes []inventory.Note, hazards []inventory.Hazard) {
	isHazard := map[string]bool{}
	for _, h := range hazards {
		prefix := hazardComment
		if h.IsCertain {
			prefix = invalidComment
		}
		text := inventory.Note{Location: h.Location, Text: h.Text}.String()
		w.Lines(prefix + text)
		isHazard[text] = true
	}

	for _, n := range notes {
		switch {
		case isHazard[n.String()]:
		case n.AffectsDurability:
			w.Lines(unreadComment + n.String())
		case n.File != "" && n.Kind == "": // The parser repeats a note that has a kind.
			w.Lines(noteComment + n.String())
		}
	}
}

func listComments(whole, prefix string) (all []string) {
	for line := range strings.SplitSeq(whole, "\n") {
		if text, isFound := strings.CutPrefix(line, prefix); isFound {
			all = append(all, text)
		}
	}
	return all
}

// An Effect is what a doubt does to a check.
type Effect uint8

// The effects of a doubt.
const (
	Warns Effect = iota
	WithholdsPass
	Fails
)

// A Doubt is a reason why a scenario may no longer describe its repository.
type Doubt struct {
	Message string
	Effect  Effect
	At      yamltree.Location // may be missing
}

// An Earlier is the version of a whole scenario in a baseline. The zero value stands for none.
type Earlier struct {
	Path, Text string
	ReadFile   parse.ReadFile // reads the files that it imports
}

// FindNewDoubts compares a whole scenario with its earlier version.
func (f *File) FindNewDoubts(before Earlier, now *scenario.Spec) (all []Doubt) {
	for _, old := range listComments(before.Text, basisComment) {
		given, was, _ := strings.Cut(old, basisSeparator)
		bases := listComments(now.Text, basisComment+given+basisSeparator)
		if len(bases) > 0 && !slices.Contains(bases, was) {
			message := fmt.Sprintf(
				"%s may be out of date, because %s. Correct it, or confirm it with --update-baseline",
				given,
				describeChangedBasis(was, bases[0]),
			)
			all = append(all, Doubt{Message: message, Effect: WithholdsPass})
		}
	}

	return slices.Concat(
		all,
		f.doubtNewNotes(scenario.UpgradeComments(before.Text), now.Text),
		f.doubtUnstatedValues(before, now),
	)
}

func describeChangedBasis(was, now string) string {
	switch {
	case now == absentBasis:
		return "the repository no longer has the related setting"
	case was == absentBasis:
		return "the repository now has the related setting"
	}
	return "the repository had " + was + " for it, and now has " + now
}

// doubtNewNotes reports the notes and hazards that an earlier text lacks.
func (f *File) doubtNewNotes(before, now string) (all []Doubt) {
	ifCompared := WithholdsPass
	if before == "" {
		ifCompared = Warns
	}
	add := func(prefix string, effect Effect) {
		for _, note := range withoutKnownNotes(listNotes(now, prefix), listNotes(before, prefix)) {
			all = append(all, Doubt{note, effect, f.locateNote(note)})
		}
	}

	add(invalidComment, Fails)
	add(hazardComment, ifCompared)
	add(unreadComment, ifCompared)
	add(noteComment, Warns)
	return all
}

// listNotes is like listComments, but does not take hazards for plain notes.
func listNotes(whole, prefix string) []string {
	return slices.DeleteFunc(listComments(whole, prefix), func(text string) bool {
		return prefix == noteComment &&
			(strings.HasPrefix(prefix+text, invalidComment) || strings.HasPrefix(prefix+text, hazardComment))
	})
}

var notePositionRegex = regex.Lazy(`^(.+?):(\d+): `)

// withoutKnownNotes removes one note for each known one. A note stays the same if its line or its file moves, so the
// closest matches are removed first.
func withoutKnownNotes(notes, known []string) []string {
	exact := func(note string) string { return note }
	inFile := func(note string) string { return scenario.WithoutLineNumbers(noteComment + note) }
	anywhere := func(note string) string { return inFile(notePositionRegex().ReplaceAllString(note, "")) }

	for _, keyOf := range []func(string) string{exact, inFile, anywhere} {
		keys := lists.Map(known, keyOf)
		notes = slices.DeleteFunc(notes, func(note string) bool {
			i := slices.Index(keys, keyOf(note))
			if i >= 0 {
				keys = slices.Delete(keys, i, i+1)
				known = slices.Delete(known, i, i+1)
			}
			return i >= 0
		})
	}
	return notes
}

// locateNote returns the line that a note starts with, if any.
func (f *File) locateNote(note string) yamltree.Location {
	match := notePositionRegex().FindStringSubmatch(note)
	if match == nil {
		return yamltree.Location{}
	}
	return f.locateCitation(match[1], match[2])
}

// doubtUnstatedValues reports the values that the repository stated earlier, and the new guesses. The former withhold
// the pass, even if the user's file now supplies them, because they may hide a deleted topic or workload.
func (f *File) doubtUnstatedValues(before Earlier, now *scenario.Spec) (all []Doubt) {
	earlier := parse.EffectiveTree(
		f.name,
		[]byte(before.Text),
		parse.Options{ReadFile: before.ReadFile, IsStored: true},
	)
	oldGuesses := lists.Map(findGuesses(before.Text), pathOfGuess)
	unstated := slices.Concat(
		oldGuesses,
		lists.Map(findOwnValues(before.Text, filepath.Base(before.Path)), pathOfGuess),
	)
	wasStated := func(path string) bool {
		overlaps := func(other string) bool {
			return strings.HasPrefix(path+".", other+".") || strings.HasPrefix(other, path+".")
		}
		group, isSize := strings.CutSuffix(path, ".members")
		isPresent := hasValue(earlier, path) || (isSize && hasValue(earlier, group+".autoscaler"))
		return isPresent && !slices.ContainsFunc(unstated, overlaps)
	}

	var lost, added []string
	for _, path := range listGuesses(now) {
		if wasStated(path) {
			lost = append(lost, path)
		} else if !slices.Contains(oldGuesses, path) {
			added = append(added, path)
		}
	}
	lines := strings.Split(now.Text, "\n")
	for _, own := range findOwnValues(now.Text, f.citedName()) {
		at := f.Locate(lines, own.Entry.Line)
		if wasStated(own.Path) && at.File == f.name && !strings.Contains(f.lines[at.Line-1], overrideComment) {
			lost = lists.AppendNew(lost, own.Path)
		}
	}

	const maxPaths = 6
	if len(lost) > 0 {
		message := "the repository no longer determines " + format.CommaList(lost, maxPaths, maxPaths-1) +
			". Look for a deleted or misnamed resource, or confirm the change with --update-baseline"
		all = append(all, Doubt{Message: message, Effect: WithholdsPass})
	}
	if len(added) > 0 {
		paths := format.CommaList(added, maxPaths, maxPaths-1)
		message := "guessed: " + paths + ". To replace a guess, add its key to " + f.name
		all = append(all, Doubt{Message: message})
	}
	return all
}

// hasValue reports whether a tree, which may be nil, has a path of --set. Keys and names may contain dots.
func hasValue(n *node, path string) bool {
	leadsToValue := func(name string, child *node) bool {
		rest, isBelow := strings.CutPrefix(path, name+".")
		return path == name || (isBelow && hasValue(child, rest))
	}
	inEntry := func(e entry) bool { return leadsToValue(e.Key, e.Value) }
	inItem := func(item *node) bool { return leadsToValue(scenariotree.EntryName(item), item) }
	return slices.ContainsFunc(n.EntriesOrNil(), inEntry) || slices.ContainsFunc(n.ItemsOrNil(), inItem)
}

// listGuesses returns the paths of the guesses that need a figure.
func listGuesses(now *scenario.Spec) (paths []string) {
	for _, g := range now.LoadGuesses() {
		paths = append(paths, g.Path)
	}
	for _, g := range now.Guesses {
		// LoadGuesses omits the shape of a rate, which needs no figure of its own.
		if !strings.Contains(g.Path, ".rate.") && !slices.Contains(paths, g.Path) {
			paths = append(paths, g.Path)
		}
	}
	return paths
}

func pathOfGuess(g parse.MarkedGuess) string { return g.Path }

// findGuesses returns the guesses in a whole scenario, which may be "".
func findGuesses(whole string) []parse.MarkedGuess {
	root, _ := scenariotree.Read([]byte(whole))
	if root == nil {
		return nil
	}
	return parse.FindGuesses(whole, root)
}

// findOwnValues returns the values in a whole scenario that come from the user's file, except for the names of entries.
func findOwnValues(whole, citedName string) []parse.MarkedGuess {
	marked := strings.NewReplacer(
		scenario.GuessComment, "#",
		scenario.SourceComment+" "+citedName+":", scenario.GuessComment+" ",
	).Replace(whole)
	return slices.DeleteFunc(findGuesses(marked), func(g parse.MarkedGuess) bool {
		// A section is located at the name of its first entry.
		return g.Entry.Key == "name" || g.Entry.Key == "group" || slices.Contains(mergedSections, g.Path)
	})
}
