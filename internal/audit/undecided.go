package audit

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/auditconfig"
	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// collectGuesses collects the guesses that may hide a critical finding about what the files define. A stand-in
// for something that the files do not contain is an assumption instead.
func (in *inspector) collectGuesses() {
	for _, g := range in.Spec.Guesses {
		key := g.Key()
		if name, isKnown := in.namesOfGuesses[g.Path]; isKnown { // The path may have a library's own name.
			key = name
		}
		owner, _, _ := strings.Cut(g.Path, ".config.")
		isAssumed := in.StandIns[g.Path] || (key == "acks" && in.StandIns[owner])
		isDecisive := (kafkaconfig.IsDurabilitySetting(key) && key != draft.DefaultReplicationSetting) ||
			key == "racks" || key == "brokers"
		if isDecisive && !isAssumed && !in.explained[g.Path] {
			at, _ := splitReason(g)
			replicas := in.Replication[strings.TrimSuffix(g.Path, ".replication_factor")]
			in.guessedLines = append(in.guessedLines, cmp.Or(in.paths.Show(replicas.Location), at))
			g.Path = in.SetPath(g.Path)
			in.guesses = append(in.guesses, g)
		}
	}
}

// maxNames is the number of names or lines after which a list in a sentence is shortened.
const maxNames = 3

// describeGuesses adds a sentence for each key whose guesses may hide a critical finding.
func (in *inspector) describeGuesses() {
	places := map[string][]string{}
	for _, g := range in.guesses {
		at, _ := splitReason(g)
		owner, _ := strings.CutSuffix(strings.TrimSuffix(g.Path, "."+g.Key()), ".config")
		places[g.Key()] = append(places[g.Key()], cmp.Or(at, owner))
	}
	for _, g := range in.guesses {
		all := lists.Distinct(places[g.Key()])
		text := describeGuess(g)
		if len(all) > 1 {
			text += " It is also a guess for " + format.List(format.Abbreviate(all[1:], maxNames+1, maxNames)) + "."
		}
		delete(places, g.Key())
		if len(all) > 0 {
			in.undecided = append(in.undecided, text)
		}
	}
}

// splitReason separates the FILE:LINE with which the reason for a guess may start.
func splitReason(g scenario.Guess) (at, reason string) {
	at, reason, _ = strings.Cut(g.Reason, ": ")
	if reason == "" || parseLocation(at).File == "" {
		return "", g.Reason
	}
	return at, reason
}

func describeGuess(g scenario.Guess) string {
	if g.Key() == "racks" {
		return fmt.Sprintf("No list of the brokers' zones was found. Supply their number with --set %s=VALUE.",
			result.ShellQuote(g.Path))
	}
	subject := "The value of " + g.Key()
	at, reason := splitReason(g)
	if at != "" {
		subject = at + ": " + g.Key()
	}
	return fmt.Sprintf("%s is a guess, because %s. Set it in the files, or supply it with --set %s=VALUE.",
		subject, reason, result.ShellQuote(g.Path))
}

// addUnknowns adds a sentence for each cause and file among the notes that may hide a critical finding. A line of
// source code gets one sentence, and none if a guess already reports it.
func (r *Report) addUnknowns(notes []inventory.Note) {
	isCode := func(n inventory.Note) bool { return n.Line > 0 && inventory.IsSourceFile(n.File) }
	isOpen := func(n inventory.Note) bool {
		return n.AffectsDurability && (!isCode(n) || !slices.Contains(r.guessedLines, r.paths.Show(n.Location)))
	}
	var merged []inventory.Note
	indexes := map[configfile.Location]int{}
	for _, n := range mergeNotes(notes, isOpen) {
		if i, isListed := indexes[n.Location]; isListed && isCode(n) {
			merged[i].Text += "; " + n.Text
		} else {
			indexes[n.Location] = len(merged)
			merged = append(merged, n)
		}
	}
	for _, n := range merged {
		r.Undecided = append(r.Undecided, strings.TrimSpace(n.Show(r.paths)+". "+n.Advice))
	}
}

// mergeNotes returns the selected notes. Of those with the same file and text, it keeps the first, which names the
// lines of the others.
func mergeNotes(notes []inventory.Note, isSelected func(inventory.Note) bool) (merged []inventory.Note) {
	type cause struct{ file, text string }
	lines := map[cause][]string{}
	for _, n := range notes {
		key := (cause{n.File, n.Text})
		if isSelected(n) {
			if lines[key] == nil {
				merged = append(merged, n)
			}
			lines[key] = append(lines[key], strconv.Itoa(max(1, n.Line)))
		}
	}
	for i, n := range merged {
		if others := lists.Distinct(lines[cause{n.File, n.Text}])[1:]; len(others) == 1 {
			merged[i].Text += " (also line " + others[0] + ")"
		} else if len(others) > 1 {
			merged[i].Text += " (also lines " + format.List(format.Abbreviate(others, maxNames, maxNames-1)) + ")"
		}
	}
	return merged
}

var wordRegex = regex.Lazy(`[\w.-]+`)

// withoutReported removes the notes about a weak value that a critical finding already reports: at the same line, or
// for a topic that the lines around it name. lines returns the lines of a file.
func withoutReported(notes []inventory.Note, findings []Finding, lines func(file string) []string) []inventory.Note {
	const distance = 4 // lines between the name of a topic and its replication factor
	return slices.DeleteFunc(slices.Clone(notes), func(n inventory.Note) bool {
		if !n.AffectsDurability || n.Line == 0 || n.Line > len(lines(n.File)) {
			return false
		}
		all := lines(n.File)
		weak := slices.DeleteFunc(clue.Settings(all[n.Line-1]), func(s clue.Setting) bool { return !s.IsWeak() })
		if len(weak) != 1 {
			return false
		}
		rule := map[string]string{clue.Acks: "acks", clue.ReplicationFactor: "single-replica"}[weak[0].Name]
		words := wordRegex().FindAllString(
			strings.Join(all[max(0, n.Line-1-distance):min(len(all), n.Line+distance)], "\n"), -1,
		)
		return slices.ContainsFunc(findings, func(f Finding) bool {
			return f.Severity == Critical && f.Rule == rule &&
				(f.Location() == n.Location || (f.noun == "topic" &&
					slices.ContainsFunc(f.Subjects, func(topic string) bool { return slices.Contains(words, topic) })))
		})
	})
}

const commitAdvice = "If the code is safe, add the comment `kafkasim:ignore offset-store REASON` there."

// addAdvice gives each note that may hide a critical finding a way to settle it.
func addAdvice(notes []inventory.Note) {
	for i, n := range notes {
		if n.IsAboutCommits {
			notes[i].Advice = commitAdvice
		} else if n.AffectsDurability && n.File != "" {
			notes[i].Advice = "If you have checked the file by hand, exclude it in " + auditconfig.FileName + "."
		}
	}
}
