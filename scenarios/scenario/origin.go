package scenario

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// Comments at the end of a scenario's line that state where its value comes from.
const (
	GuessComment  = "# guess:"  // followed by the reason
	SourceComment = "# source:" // followed by FILE:LINE
	// ImpliedComment marks a value that no line states, such as a documented default. It is followed by the basis,
	// and optionally by SeeAlso and FILE:LINE.
	ImpliedComment = "# implied:"
	SeeAlso        = "; see "
)

// ShareTag ends the comment on a guessed rate if the total of all rates is not a guess.
const ShareTag = " [share]"

// SuggestedComment marks a line that `kafkasim init` has added, and that the user has not chosen.
const SuggestedComment = "# suggested"

// SuggestionMark returns the comment for a suggested list item. It has a checksum of the item, so it no longer
// applies once the user changes that item.
func SuggestionMark(item string) string {
	return fmt.Sprintf("%s [%04x]", SuggestedComment, uint16(crc32.ChecksumIEEE([]byte(item))))
}

var (
	commentRegex    = regex.Lazy(`# (source|implied|guess|kafkasim unread|kafkasim note):.*`)
	lineNumberRegex = regex.Lazy(`:\d+`)
)

// WithoutLineNumbers removes the lines from the locations in a scenario's comments. They change with any edit of the
// cited files.
func WithoutLineNumbers(text string) string {
	return commentRegex().ReplaceAllStringFunc(text, func(comment string) string {
		return lineNumberRegex().ReplaceAllString(comment, "")
	})
}

// A Guess is a value of a scenario that the user's files did not determine.
type Guess struct {
	Path   string // the value's path for --set
	Reason string
	// IsShareOfKnownTraffic is true for a producer's part of a total rate that the user has given.
	IsShareOfKnownTraffic bool
}

// Key returns the scenario key or Kafka setting that is guessed.
func (g Guess) Key() string {
	if i := strings.LastIndex(g.Path, ".config."); i >= 0 {
		return g.Path[i+len(".config."):]
	}
	return g.Path[strings.LastIndexByte(g.Path, '.')+1:]
}

// A KeyValue is the number of brokers, controllers, racks, partitions, replicas or consumers, or a key of an autoscaler.
type KeyValue struct {
	Owner, Name string // the path of a cluster, topic or group, and the scenario key
	Value       string
	Remark      string  // explains a value whose name is ambiguous
	Source      Setting // only its position is set; the zero value stands for a default
}

// OverridePath returns the path of the cluster for --set.
func (c *Cluster) OverridePath() string {
	if c.Name == "" {
		return "cluster"
	}
	return "clusters." + c.Name
}

// FindGuess returns the guess with the given path.
func (s *Spec) FindGuess(path string) (Guess, bool) {
	return lists.Find(s.Guesses, func(g Guess) bool { return g.Path == path })
}

// DecisiveGuesses returns the guesses on which it depends whether the scenario loses acknowledged
// records. The racks count only if one of them fails.
func (s *Spec) DecisiveGuesses() []Guess {
	losesRack := slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Kind == RackLoss })
	return slices.DeleteFunc(slices.Clone(s.Guesses), func(g Guess) bool {
		return !kafkaconfig.IsDurabilitySetting(g.Key()) && (!losesRack || g.Key() != "racks")
	})
}

// sourceInComment returns the location that the comment on a line of the scenario names, or "".
func (s *Spec) sourceInComment(number int) string {
	if !strings.Contains(s.Text, SourceComment) && !strings.Contains(s.Text, ImpliedComment) {
		return ""
	}
	for line := range strings.Lines(s.Text) {
		number--
		if number == 0 {
			_, location, _ := strings.Cut(line, SourceComment)
			_, basis, _ := strings.Cut(line, ImpliedComment)
			_, related, _ := strings.Cut(basis, SeeAlso)
			return strings.TrimSpace(cmp.Or(location, related, basis))
		}
	}
	return ""
}

// settingsOfKeys returns the scenario keys of a cluster, topic or group as settings.
func (s *Spec) settingsOfKeys(values []KeyValue) (all []EffectiveSetting) {
	for i := range values {
		e := EffectiveSetting{Name: values[i].Name, Value: values[i].Value, IsScenarioKey: true}
		e.Remark = values[i].Remark
		if source := &values[i].Source; source.Line == 0 {
			e.DefaultSource = "kafkasim"
		} else {
			e.SourceLocation = s.settingLocation(source)
		}
		all = append(all, e)
	}
	return all
}

// markGuesses sets the reason of each setting of an owner that is a guess. A topic inherits the
// guesses in its cluster's config.
func (s *Spec) markGuesses(o *settingsOwner, settings []EffectiveSetting) {
	var candidates []string // A scenario may have thousands of guesses.
	for _, g := range s.Guesses {
		if strings.HasPrefix(g.Path, o.overridePath) ||
			(o.clusterPath != "" && strings.HasPrefix(g.Path, o.clusterPath)) {
			candidates = append(candidates, g.Path)
		}
	}
	for i := range settings {
		e := &settings[i]
		if !slices.ContainsFunc(candidates, func(path string) bool {
			return strings.HasSuffix(path, e.Name) || strings.HasSuffix(path, e.OwnName)
		}) {
			continue
		}
		paths := []string{
			o.overridePath + "." + e.Name,
			o.overridePath + ".config." + e.Name,
			o.overridePath + ".config." + e.OwnName,
		}
		if o.clusterPath != "" && !kafkaconfig.HasSetting(o.explicitSettingLists[0], e.Name) {
			paths = append(paths, o.clusterPath+".config."+e.Name)
		}
		for _, path := range paths {
			if g, found := s.FindGuess(path); found {
				e.Guess = g
			}
		}
	}
}
