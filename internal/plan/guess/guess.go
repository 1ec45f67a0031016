// Package guess finds the guessed values of a scenario that decide a calculated answer, and the value at
// which the answer changes.
//
// It edits the text of the scenario, so the parser derives everything that follows from a value. Guesses
// with the same key are scaled together, so thousands of topics need no more calculations than a few.
package guess

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/rewrite"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/parallel"
)

const (
	// maxSeparateValues is the most guesses with one key that are also varied one at a time.
	maxSeparateValues = 8
	// The bisection ends at these ratios. It is coarser for more guesses, whose scenario is slower to parse.
	finePrecision, coarsePrecision = 1.0005, 1.04
)

// A Search varies the guesses in some files.
type Search struct {
	Files [][]byte
	// IsVaried selects the guesses to vary.
	IsVaried func(*Value) bool
	// ChangesAnswer reports whether edited files have another answer, or returns an error if they are
	// invalid. It is called concurrently.
	ChangesAnswer func(files [][]byte) (bool, error)
}

// A Threshold is the multiple of some guesses beyond which the answer changes.
type Threshold struct {
	values  []Value
	factor  float64
	isUpper bool
}

// Describe returns a sentence that names the guess and its threshold.
func (t *Threshold) Describe() string {
	v := &t.values[0]
	side := "below"
	if t.isUpper {
		side = "above"
	}
	text := fmt.Sprintf("The answer changes if %s is %s %s instead of the guessed %s",
		v.Path, side, v.describe(t.factor), v.node.Text)
	if len(t.values) > 1 {
		text += fmt.Sprintf(", and all %s guesses of %s are off by that factor", format.Int(len(t.values)), v.Key())
	}
	return text + "."
}

// Run returns the thresholds within the plausible ranges, in the order of the files.
func (s *Search) Run() []Threshold {
	groups := s.groupValues()
	found := make([][]Threshold, len(groups))
	parallel.For(len(groups), func(i int) { found[i] = s.searchGroup(groups[i]) })
	return slices.Concat(found...)
}

func (s *Search) groupValues() (groups [][]Value) {
	for file := range s.Files {
		for _, v := range s.valuesIn(file) {
			if !s.IsVaried(&v) {
				continue
			}
			i := slices.IndexFunc(groups, func(g []Value) bool { return g[0].kind == v.kind })
			if i < 0 {
				i = len(groups)
				groups = append(groups, nil)
			}
			groups[i] = append(groups[i], v)
		}
	}
	return groups
}

func (s *Search) textOf(file int) string {
	return scenario.UpgradeComments(textfile.NormalizeLines(string(s.Files[file])))
}

func (s *Search) valuesIn(file int) (values []Value) {
	text := s.textOf(file)
	if !strings.Contains(text, scenario.GuessComment) {
		return nil
	}
	root, _ := yamltree.Read([]byte(text), false) // The caller has parsed the file.
	lines := strings.Split(text, "\n")
	for _, g := range parse.FindGuesses(text, root) {
		section, _, _ := strings.Cut(g.Keys, ".")
		if v, isAmount := newValue(&g, file, lines); isAmount && slices.Contains(sections, section) {
			values = append(values, v)
		}
	}
	return values
}

// searchGroup returns the thresholds of the values that decide alone, or else those of the whole group.
func (s *Search) searchGroup(values []Value) []Threshold {
	together := s.findThresholds(values)
	if len(together) == 0 || len(values) == 1 || len(values) > maxSeparateValues {
		return together
	}
	var alone []Threshold
	for i := range values {
		alone = append(alone, s.findThresholds(values[i:i+1])...)
	}
	if len(alone) == 0 {
		return together
	}
	return alone
}

// findThresholds searches below and above the guesses.
func (s *Search) findThresholds(values []Value) (found []Threshold) {
	lowest, highest := 1.0, 1.0
	for i := range values {
		low, high := values[i].plausibleFactors()
		lowest = min(lowest, low)
		highest = max(highest, high)
	}
	for _, end := range []float64{lowest, highest} {
		if factor, changes := s.bisect(values, end); changes {
			found = append(found, Threshold{values, factor, end > 1})
		}
	}
	return found
}

// bisect returns the last factor from 1 to end that keeps the answer, and whether any changes it. An
// invalid scenario, such as one with more replicas than brokers, shortens the range.
func (s *Search) bisect(values []Value, end float64) (kept float64, hasChanged bool) {
	precision := finePrecision
	if len(values) > maxSeparateValues {
		precision = coarsePrecision
	}
	kept = 1
	for factor := end; max(end/kept, kept/end) > precision; factor = math.Sqrt(kept * end) {
		switch {
		case areEqualAt(values, factor, kept):
			kept = factor
		case factor != end && areEqualAt(values, factor, end):
			end = factor
		default:
			changes, err := s.ChangesAnswer(s.editFiles(values, factor))
			if changes || err != nil {
				end = factor
				hasChanged = hasChanged || err == nil
			} else {
				kept = factor
			}
		}
	}
	return kept, hasChanged
}

// areEqualAt reports whether two factors round to the same values.
func areEqualAt(values []Value, a, b float64) bool {
	return !slices.ContainsFunc(values, func(v Value) bool { return v.scale(a) != v.scale(b) })
}

func (s *Search) editFiles(values []Value, factor float64) [][]byte {
	edits := make([][]rewrite.ScalarEdit, len(s.Files))
	isEdited := map[[3]int]bool{} // YAML aliases share the text of their anchor.
	for i := range values {
		v := &values[i]
		if position := [3]int{v.file, v.node.Line, v.node.Column}; !isEdited[position] {
			isEdited[position] = true
			edits[v.file] = append(edits[v.file], rewrite.ScalarEdit{Node: v.node, Text: v.scale(factor)})
		}
	}
	files := make([][]byte, len(s.Files))
	for i := range files {
		files[i] = []byte(rewrite.ReplaceScalars(s.textOf(i), edits[i]))
	}
	return files
}
