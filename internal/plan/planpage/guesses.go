package planpage

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/plan/guess"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A Calculation reports whether the cluster that some files describe carries its load. It must be safe
// for concurrent use.
type Calculation func(files [][]byte) (holds bool, err error)

// FindDecidingGuesses records the guesses in the files that decide a calculation whose result is holds.
// The cluster's reports then name them, and are inconclusive. A value that an override replaces is no guess.
func (c *Cluster) FindDecidingGuesses(files [][]byte, overrides []scenario.Override, holds bool, calc Calculation) {
	search := guess.Search{
		Files: files,
		IsVaried: func(v *guess.Value) bool {
			return !IsOverridden(v.Guess, overrides) && !contradictsKnownTraffic(v, holds)
		},
		ChangesAnswer: func(edited [][]byte) (bool, error) {
			other, err := calc(edited)
			return other != holds, err
		},
	}
	for _, t := range search.Run() {
		c.decidingGuesses = append(c.decidingGuesses, t.Describe())
	}
}

// DependsOnGuess reports whether FindDecidingGuesses has found any.
func (c *Cluster) DependsOnGuess() bool { return len(c.decidingGuesses) > 0 }

// IsOverridden reports whether one of the overrides replaces a guess.
func IsOverridden(g scenario.Guess, overrides []scenario.Override) bool {
	return slices.ContainsFunc(overrides, func(o scenario.Override) bool {
		rest, found := strings.CutPrefix(g.Path, o.Path)
		return found && (rest == "" || rest[0] == '.')
	})
}

// contradictsKnownTraffic reports whether another value would change traffic that the user has given. Importers
// convert bytes to records with the guessed record size, so smaller records cannot excuse an overload.
func contradictsKnownTraffic(v *guess.Value, holds bool) bool {
	isRateImported := strings.Contains(v.RateLine, scenario.SourceComment) ||
		strings.Contains(v.RateLine, scenario.ShareTag)
	return v.IsShareOfKnownTraffic ||
		(!holds && isRateImported && v.Key() == "record_size")
}

// withholdGuessedAnswer makes an answer inconclusive if a guess decides it.
func (c *Cluster) withholdGuessedAnswer(a *Answer) {
	if c.DependsOnGuess() {
		a.Verdict = result.Inconclusive
		a.Details = strings.Join(c.decidingGuesses, " ") + " " + a.Details
	}
}

// formatYesOrNo returns the first words of a headline.
func (c *Cluster) formatYesOrNo(isYes bool) string {
	switch {
	case isYes && c.DependsOnGuess():
		return "Probably: "
	case isYes:
		return "Yes: "
	case c.DependsOnGuess():
		return "Probably not: "
	}
	return "No: "
}

func isPlaceholderGroup(g scenario.Guess) bool { return g.Key() == "group" }

// isHardwareProfile reports whether a guess names the hardware. It is no amount, so it has no threshold.
func isHardwareProfile(g scenario.Guess) bool {
	return g.Key() == "hardware" || strings.HasSuffix(g.Path, ".hardware.profile")
}

// isChosenByPlan reports whether the plan for a new cluster replaces a guess.
func isChosenByPlan(g scenario.Guess) bool {
	return slices.Contains([]string{"brokers", "racks", "zones", "hardware"}, g.Key()) ||
		strings.Contains(g.Path, ".hardware.")
}

// curveKeyRegex matches the keys of a daily curve, which count as one guess.
var curveKeyRegex = regex.Lazy(`\.rate\.(shape|peak|peak_to_trough)$`)

// nameGuesses returns the paths of the selected guesses, or the key of those that share one. It omits placeholder
// groups and shares of a known traffic, which are reported in words.
func nameGuesses(spec *scenario.Spec, isSelected func(scenario.Guess) bool) (names []string) {
	var firstOfKey []scenario.Guess
	previous := ""
	counts := map[string]int{}
	for _, g := range spec.Guesses {
		if !isSelected(g) || isPlaceholderGroup(g) || g.IsShareOfKnownTraffic {
			continue
		}
		g.Path = curveKeyRegex().ReplaceAllString(g.Path, ".rate")
		if g.Path == previous {
			continue
		}
		previous = g.Path
		if counts[g.Key()] == 0 {
			firstOfKey = append(firstOfKey, g)
		}
		counts[g.Key()]++
	}
	for _, g := range firstOfKey {
		name := g.Path
		if n := counts[g.Key()]; n > 1 {
			name = g.Key() + " (" + format.Count(n, "value") + ")"
		}
		names = append(names, name)
	}
	return names
}

// describeUntestedGuesses returns a warning that names the selected guesses, or nil if there are none.
func describeUntestedGuesses(spec *scenario.Spec, isSelected func(scenario.Guess) bool) []string {
	names := nameGuesses(spec, isSelected)
	if len(names) == 0 {
		return nil
	}
	return []string{
		"The result uses a guess of " + format.List(names) + ". " +
			"Supply real values with --set, or edit the scenario and delete the guess marks.",
	}
}
