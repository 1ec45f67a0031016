package explain

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Affected names the producers, topics and groups in which a problem occurs, the worst first.
type Affected struct{ Producers, Topics, Groups []string }

// A Proposal is an untested change, extended to every producer, topic or group that has the same problem
// and a setting that the change would improve.
type Proposal struct {
	// Parts are the flags for each producer, topic or group. The change was written for the first one.
	// A change of the cluster has a single part without a name.
	Parts []Part
	// IsGuess is true for a change that often helps, but that the diagnosis did not suggest.
	IsGuess bool

	cure result.Cure // for the first part alone
	noun string      // "producer", "topic" or "group"
	// hasSeveral is true if the scenario has more than one of them, so that a description needs names.
	hasSeveral bool
	// others are the further topics that the flags of the first part change.
	others []string
}

// A Part is the share of a Proposal that concerns one producer, topic or group.
type Part struct {
	Name string
	Set  []string // PATH=VALUE
}

// Proposals returns the changes that a diagnosis suggested, followed by those that often reduce the metric.
func Proposals(spec *scenario.Spec, metric string, diagnosed []result.Cure, affected Affected) []Proposal {
	e := newExtender(spec, metric, affected)
	var all []Proposal
	covered := map[string]bool{} // paths for which no guess is needed
	for _, cure := range diagnosed {
		if len(cure.Set) == 0 {
			continue
		}
		p := e.extend(cure)
		for _, part := range p.Parts {
			covered[PathOf(part.Set[0])] = true
		}
		all = append(all, p)
	}
	var worst *scenario.Group
	if metric == Lag && len(affected.Groups) > 0 {
		worst = e.groups[affected.Groups[0]]
	}
	for _, cure := range AsCures(Usual(spec, metric, worst)) {
		if len(cure.Set) == 0 || covered[PathOf(cure.Set[0])] || e.isForUnaffected(cure) {
			continue
		}
		p := e.extend(cure)
		p.IsGuess = true
		for _, part := range p.Parts[1:] {
			covered[PathOf(part.Set[0])] = true
		}
		all = append(all, p)
	}
	return all
}

// IsForGroups reports whether the parts are consumer groups.
func (p *Proposal) IsForGroups() bool { return p.noun == groupNoun }

// Cure returns the flags of all parts, with a description that names them.
func (p *Proposal) Cure() result.Cure {
	cure := p.cure
	var names, flags []string
	for _, part := range p.Parts {
		names, flags = append(names, part.Name), append(flags, part.Set...)
	}
	for _, name := range p.others {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	cure.Set = MergeFlags(flags)
	headline := cure.Headline()
	explanation := strings.TrimPrefix(cure.Setting, headline)
	if p.hasSeveral {
		words := strings.FieldsFunc(headline, func(r rune) bool { return r == ' ' || r == ',' })
		switch start, endsWithName := strings.CutSuffix(headline, p.noun+" "+names[0]); {
		case endsWithName:
			headline = start + p.named(names)
		case !slices.Contains(words, names[0]):
			headline += ", for " + p.named(names)
		case len(names) > 1:
			headline += ", and likewise for " + p.named(names[1:])
		}
	}
	if topics := replicatedTopics(cure.Set); len(topics) > 0 && !strings.Contains(headline, "replication_factor") && p.noun == producerNoun {
		headline += ", with more replicas for " + result.Named(topicNoun, topics)
		cure.Price += "; each added replica takes the topic's disk space and inbound traffic once more"
	}
	cure.Setting = headline + explanation
	return cure
}

func (p *Proposal) named(names []string) string {
	return result.Named(p.noun, slices.Sorted(slices.Values(names)))
}

// replicatedTopics returns the topics whose replication factor the flags set.
func replicatedTopics(flags []string) []string {
	var topics []string
	for _, flag := range flags {
		if topic, found := strings.CutSuffix(PathOf(flag), ".replication_factor"); found {
			topics = append(topics, strings.TrimPrefix(topic, "topics."))
		}
	}
	return topics
}

// PathOf returns the path of a PATH=VALUE flag.
func PathOf(flag string) string {
	path, _, _ := strings.Cut(flag, "=")
	return path
}

// MergeFlags keeps one flag for each path, at the position of the first. Of several numbers it keeps the
// largest, because flags only collide where several clients need a minimum, such as a number of brokers.
func MergeFlags(flags []string) []string {
	var merged []string
	position := map[string]int{}
	for _, flag := range flags {
		i, seen := position[PathOf(flag)]
		if !seen {
			position[PathOf(flag)] = len(merged)
			merged = append(merged, flag)
			continue
		}
		if numberIn(valueOf(flag)) > numberIn(valueOf(merged[i])) {
			merged[i] = flag
		}
	}
	return merged
}

func valueOf(flag string) string {
	_, value, _ := strings.Cut(flag, "=")
	return value
}

// numberIn returns the number that a value starts with, or 0. Cures write all times in milliseconds.
func numberIn(value string) float64 {
	digits, _, _ := strings.Cut(value, " ")
	number, err := strconv.ParseFloat(digits, 64)
	if err != nil {
		return 0
	}
	return number
}
