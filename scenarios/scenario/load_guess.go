package scenario

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// A LoadKind is what a LoadGuess is about. Results store its values.
type LoadKind string

// The values of LoadKind.
const (
	GuessedRate       LoadKind = "rate"
	GuessedProcessing LoadKind = "processing"
	GuessedBrokers    LoadKind = "brokers"
	GuessedMembers    LoadKind = "members"
)

// A LoadGuess is a guessed rate of a producer, a guessed processing time of a group, or a guessed number of
// brokers or members.
type LoadGuess struct {
	Path  string   `json:"key"` // for --set
	Kind  LoadKind `json:"kind"`
	Owner string   `json:"of"` // the name of the producer, group or cluster; it has a * if the entry has a count
}

var (
	ratePathRegex       = regex.Lazy(`^producers\.(.+)\.rate(?:\.(\w+))?$`)
	processingPathRegex = regex.Lazy(`^consumers\.(.+)\.processing(?:\.time)?$`)
)

// curveShapeKeys describe the form of a rate curve. A user who supplies its height has given the rate.
var curveShapeKeys = []string{"shape", "peak_to_trough", "phase"}

// asLoad reports false if the guess is neither a rate nor a processing time. A share of a known total is no
// guessed rate.
func (g Guess) asLoad() (LoadGuess, bool) {
	if m := ratePathRegex().FindStringSubmatch(g.Path); m != nil {
		isGiven := slices.Contains(curveShapeKeys, m[2]) || g.IsShareOfKnownTraffic
		return LoadGuess{g.Path, GuessedRate, m[1]}, !isGiven
	}
	if m := processingPathRegex().FindStringSubmatch(g.Path); m != nil {
		return LoadGuess{g.Path, GuessedProcessing, m[1]}, true
	}
	return LoadGuess{}, false
}

// LoadGuesses returns the guessed rates and processing times, in the order of the file.
func (s *Spec) LoadGuesses() (all []LoadGuess) {
	for _, g := range s.Guesses {
		if load, isLoad := g.asLoad(); isLoad {
			all = append(all, load)
		}
	}
	return all
}

// BrokerGuesses returns the guessed numbers of brokers. Reports name them, but they withhold no verdict.
func (s *Spec) BrokerGuesses() (all []LoadGuess) {
	for i := range s.Clusters {
		if g, found := s.FindGuess(s.Clusters[i].OverridePath() + ".brokers"); found {
			all = append(all, LoadGuess{g.Path, GuessedBrokers, s.Clusters[i].Name})
		}
	}
	return all
}

// MemberGuesses returns the guessed numbers of members of some groups, unless an autoscaler decides that number. groups
// holds indexes into Groups.
func (s *Spec) MemberGuesses(groups ...int) (all []LoadGuess) {
	for _, i := range groups {
		group := &s.Groups[i]
		if g, found := s.FindGuess("consumers." + group.Name + ".members"); found && group.Autoscaler == nil {
			all = append(all, LoadGuess{g.Path, GuessedMembers, group.Name})
		}
	}
	return all
}

// WithoutLoadGuesses returns a copy of the scenario whose rates, processing times and group sizes count as given.
func (s *Spec) WithoutLoadGuesses() *Spec {
	given := *s
	given.Guesses = slices.DeleteFunc(slices.Clone(s.Guesses), func(g Guess) bool {
		_, isLoad := g.asLoad()
		return isLoad || g.Key() == "members"
	})
	if s.HasDiskSize() && s.WithGuessedRatesScaled(0) != s {
		given.AssumesDataFits = false
		given.DiskAssumption = ""
	}
	return &given
}

// WithGuessedRatesScaled returns a copy of the scenario whose guessed rates are multiplied by a factor, or s itself if
// it has none.
func (s *Spec) WithGuessedRatesScaled(factor float64) *Spec {
	guesses := slices.DeleteFunc(s.LoadGuesses(), func(g LoadGuess) bool { return g.Kind != GuessedRate })
	if len(guesses) == 0 {
		return s
	}

	scaled := *s
	scaled.Producers = slices.Clone(s.Producers)
	for i := range scaled.Producers {
		p := &scaled.Producers[i]
		if slices.ContainsFunc(guesses, func(g LoadGuess) bool { return g.isOwnedBy(p.Name) }) {
			p.Rate.Scale(factor)
		}
	}
	return &scaled
}

// FilterGuessesBehindLag returns those of the guesses on which the lag of some groups rests: their own processing
// times, the rates of their topics' producers, and the same for each group that forwards records to them. groups holds
// indexes into Groups.
func (s *Spec) FilterGuessesBehindLag(guesses []LoadGuess, groups []int) []LoadGuess {
	isRead := map[int]bool{}
	names := map[LoadKind][]string{}
	isVisited := make([]bool, len(s.Groups))
	for len(groups) > 0 {
		for _, i := range groups {
			isVisited[i] = true
			names[GuessedProcessing] = append(names[GuessedProcessing], s.Groups[i].Name)
			for _, topic := range s.Groups[i].Topics {
				isRead[topic] = true
			}
		}

		groups = nil
		for i := range s.Groups {
			if target := s.Groups[i].Forward; target != nil && isRead[*target] && !isVisited[i] {
				groups = append(groups, i)
			}
		}
	}

	for i := range s.Producers {
		if slices.ContainsFunc(s.Producers[i].TopicIndexes(), func(topic int) bool { return isRead[topic] }) {
			names[GuessedRate] = append(names[GuessedRate], s.Producers[i].Name)
		}
	}
	return slices.DeleteFunc(slices.Clone(guesses), func(g LoadGuess) bool {
		return !slices.ContainsFunc(names[g.Kind], g.isOwnedBy)
	})
}

// isOwnedBy reports whether the guess is about the producer or group with the given name.
func (g LoadGuess) isOwnedBy(name string) bool {
	prefix, suffix, isPattern := strings.Cut(g.Owner, "*")
	if !isPattern {
		return name == g.Owner
	}
	number := strings.TrimSuffix(strings.TrimPrefix(name, prefix), suffix)
	return name == prefix+number+suffix && strings.Trim(number, "0123456789") == ""
}
