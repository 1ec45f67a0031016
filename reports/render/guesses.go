package render

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

const guessedLabel = "Guessed: "

// DescribeGuesses returns the line that names the guessed brokers, rates and processing times. It counts their owners
// instead if the names do not fit into one line. Its text is empty if there are no guesses.
func DescribeGuesses(guesses []scenario.LoadGuess) Paragraph {
	producers := ownersOfGuesses(guesses, scenario.GuessedRate)
	groups := ownersOfGuesses(guesses, scenario.GuessedProcessing)
	line := Paragraph{Label: guessedLabel, Style: StyleWarning}
	if len(guesses) == 0 {
		return line
	}

	brokers := ""
	if len(ownersOfGuesses(guesses, scenario.GuessedBrokers)) > 0 {
		brokers = "number of brokers"
	}
	for _, ofProducers := range []string{format.List(producers), format.Count(len(producers), "producer")} {
		for _, ofGroups := range []string{format.List(groups), format.Count(len(groups), "group")} {
			line.Text = JoinNonEmpty([]string{
				brokers,
				describeGuessesOfKind("traffic rate", len(producers), ofProducers),
				describeGuessesOfKind("processing time", len(groups), ofGroups),
			}, "; ") + "."
			if displayWidth(line.Label+line.Text) <= defaultWidth {
				return line
			}
		}
	}
	return line
}

func describeGuessesOfKind(noun string, count int, owners string) string {
	switch count {
	case 0:
		return ""
	case 1:
		return noun + " of " + owners
	}
	return noun + "s of " + owners
}

// ownersOfGuesses returns the sorted names of the owners with a guess of the given kind.
func ownersOfGuesses(guesses []scenario.LoadGuess, kind scenario.LoadKind) (names []string) {
	for _, g := range guesses {
		if g.Kind == kind {
			names = append(names, g.Owner)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func hasLoadGuess(guesses []scenario.LoadGuess) bool {
	return slices.ContainsFunc(guesses, func(g scenario.LoadGuess) bool { return g.Kind != scenario.GuessedBrokers })
}

// guessSection lists the key of each guess.
func guessSection(guesses []scenario.LoadGuess) Section {
	s := foldedSection("guesses", "Guessed values")
	if len(guesses) == 0 {
		return s
	}

	var keys []string
	for _, g := range guesses {
		keys = append(keys, g.Path)
	}
	s.Blocks = []Block{
		PlainParagraph(strings.Join([]string{
			"The figures rest on these guesses.",
			"A value stays a guess while its line has a `" + scenario.GuessComment + "` comment, even if you edit it.",
			"`--set KEY=VALUE` replaces a guess too.",
		}, " ")),
		Bullets(StyleNormal, keys...),
	}
	return s
}
