package sourcecode

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/sim/regex"
)

var producerContextRegex = regex.Lazy(`(?i)kafka|produc|["']acks["']|acks_config|required_?acks|sync.?replicas`)

// weakSettings returns the lines of a source file that plainly set a weak value. In code that is not about
// producers, a variable called acks is a counter.
func weakSettings(f inventory.File) []clue.Setting {
	const usualReplicas = 3
	all := append(clue.WeakSettings(f.Path, f.Text), clue.StrictMinimums(f.Text, usualReplicas)...)
	if len(all) == 0 || producerContextRegex().MatchString(f.Path+f.Text) {
		return all
	}
	return nil
}

func hasRiskySetting(f inventory.File) bool {
	return slices.ContainsFunc(clue.RiskySettings(f.Path, f.Text), func(s clue.Setting) bool {
		return s.Name != clue.Acks || producerContextRegex().MatchString(f.Path+f.Text)
	})
}

// noteWeakLines checks the search. It reports the weak lines that no evaluator has reached, and the
// clusters that code defines.
func (s *search) noteWeakLines(files []inventory.File) {
	isRead := map[configfile.Location]bool{}
	for n := range s.isUsed { // order: the result is a set
		if n != nil && n.File != nil {
			isRead[locationOf(n)] = true
		}
	}
	for _, code := range s.code { // order: the result is a set
		inventory.VisitLocations(code, func(at *configfile.Location) { isRead[*at] = true })
	}
	for _, f := range files {
		if hasRiskySetting(f) {
			s.codeOf(f.Path) // The audit compares the lines of the file with its findings.
		}
		if line := clue.FindCluster(f.Text); line > 0 {
			s.noteUnread(f.At(line), clue.UnreadClusterText)
		}
		for _, weak := range weakSettings(f) {
			if at := f.At(weak.ValueLine); !isRead[at] {
				s.noteUnread(at, weak.UnreadText())
			}
		}
	}
}
