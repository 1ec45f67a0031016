package explain

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// AffectedResources names the producers, topics and groups in which a problem occurs, the worst first.
type AffectedResources struct{ Producers, Topics, Groups []string }

// A Proposal is an untested change, extended to every producer, topic or group that has the same problem
// and a setting that the change would improve.
type Proposal struct {
	// Parts holds the flags for each producer, topic or group. The fix was originally suggested for
	// the first one. A cluster-wide change has a single part without a name.
	Parts []ProposalPart
	// IsGuess is true for a change that often helps, but that the diagnosis did not suggest.
	IsGuess bool

	fix          result.Fix // the original fix, which covers only the first part
	resourceKind string     // "producer", "topic" or "group"
	// needsNames is true if the scenario has several resources of this kind, so that a description
	// must name them.
	needsNames bool
	// otherTopics lists the additional topics that the flags of the first part change.
	otherTopics []string
}

// A ProposalPart holds the flags of a Proposal for one producer, topic or group.
type ProposalPart struct {
	Name  string
	Flags []string // each in the form PATH=VALUE
}

// ProposeFixes returns the changes that a diagnosis suggested, followed by those that often reduce the metric.
func ProposeFixes(spec *scenario.Spec, metric string, diagnosed []result.Fix, affected AffectedResources) []Proposal {
	e := newFixExtender(spec, metric, affected)
	var all []Proposal
	covered := map[string]bool{} // paths for which no guess is needed
	for _, fix := range diagnosed {
		if len(fix.Overrides) == 0 {
			continue
		}
		p := e.extend(fix)
		for _, part := range p.Parts {
			covered[FlagPath(part.Flags[0])] = true
		}
		all = append(all, p)
	}
	var worst *scenario.Group
	if metric == MetricLag && len(affected.Groups) > 0 {
		worst = e.groups[affected.Groups[0]]
	}
	for _, fix := range ToResultFixes(CommonFixes(spec, metric, worst)) {
		if len(fix.Overrides) == 0 || covered[FlagPath(fix.Overrides[0])] || e.targetsUnaffected(fix) {
			continue
		}
		p := e.extend(fix)
		p.IsGuess = true
		for _, part := range p.Parts[1:] {
			covered[FlagPath(part.Flags[0])] = true
		}
		all = append(all, p)
	}
	return all
}

// IsForGroups reports whether the parts are consumer groups.
func (p *Proposal) IsForGroups() bool { return p.resourceKind == groupNoun }

// MergedFix returns one fix with the flags of all parts and a description that names them.
func (p *Proposal) MergedFix() result.Fix {
	fix := p.fix
	var names, flags []string
	for _, part := range p.Parts {
		names, flags = append(names, part.Name), append(flags, part.Flags...)
	}
	for _, name := range p.otherTopics {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	fix.Overrides = MergeFlags(flags)
	headline := fix.Headline()
	explanation := strings.TrimPrefix(fix.Setting, headline)
	if p.needsNames {
		words := strings.FieldsFunc(headline, func(r rune) bool { return r == ' ' || r == ',' })
		switch start, endsWithName := strings.CutSuffix(headline, p.resourceKind+" "+names[0]); {
		case endsWithName:
			headline = start + p.formatNames(names)
		case !slices.Contains(words, names[0]):
			headline += ", for " + p.formatNames(names)
		case len(names) > 1:
			headline += ", and likewise for " + p.formatNames(names[1:])
		}
	}
	if topics := replicatedTopics(fix.Overrides); len(topics) > 0 && !strings.Contains(headline, "replication_factor") && p.resourceKind == producerNoun {
		headline += ", with more replicas for " + result.FormatNames(topicNoun, topics)
		fix.Cost += "; each added replica takes the topic's disk space and inbound traffic once more"
	}
	fix.Setting = headline + explanation
	return fix
}

func (p *Proposal) formatNames(names []string) string {
	return result.FormatNames(p.resourceKind, slices.Sorted(slices.Values(names)))
}

// replicatedTopics returns the topics whose replication factor the flags set.
func replicatedTopics(flags []string) []string {
	var topics []string
	for _, flag := range flags {
		if topic, found := strings.CutSuffix(FlagPath(flag), ".replication_factor"); found {
			topics = append(topics, strings.TrimPrefix(topic, "topics."))
		}
	}
	return topics
}

// FlagPath returns the path of a PATH=VALUE flag.
func FlagPath(flag string) string {
	path, _, _ := strings.Cut(flag, "=")
	return path
}

// MergeFlags keeps one flag for each path, at the position of the first. Of several numbers it keeps the
// largest, because flags only collide where several clients need a minimum, such as a number of brokers.
func MergeFlags(flags []string) []string {
	var merged []string
	position := map[string]int{}
	for _, flag := range flags {
		i, seen := position[FlagPath(flag)]
		if !seen {
			position[FlagPath(flag)] = len(merged)
			merged = append(merged, flag)
			continue
		}
		if parseLeadingNumber(flagValue(flag)) > parseLeadingNumber(flagValue(merged[i])) {
			merged[i] = flag
		}
	}
	return merged
}

func flagValue(flag string) string {
	_, value, _ := strings.Cut(flag, "=")
	return value
}

// parseLeadingNumber returns the number that a value starts with, or 0. Fixes express all durations
// in milliseconds.
func parseLeadingNumber(value string) float64 {
	digits, _, _ := strings.Cut(value, " ")
	number, err := strconv.ParseFloat(digits, 64)
	if err != nil {
		return 0
	}
	return number
}
