package explain

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// AffectedResources names the producers, topics and groups in which a problem occurs, the worst first.
type AffectedResources struct{ Producers, Topics, Groups []string }

// A FixProposal is a fix that has not been simulated yet. It is extended to every producer, topic
// or consumer group that has the same problem and whose settings the fix would improve.
type FixProposal struct {
	// FlagsByResource holds the --set flags for each producer, topic or consumer group. The fix was
	// originally suggested for the first entry. A cluster-wide change has a single entry without a
	// name.
	FlagsByResource []ResourceFlags
	// IsGenericSuggestion is true for a fix that often helps, but that the root cause analysis did
	// not suggest.
	IsGenericSuggestion bool
	// LowersMinISR is true for a fix that may weaken a guarantee by lowering a
	// min.insync.replicas that equals the replication factor, but never below 2.
	LowersMinISR bool
	// StartsShareGroup is true for the only other fix that may weaken a guarantee. Its trade-off states
	// that a share group skips records that keep failing.
	StartsShareGroup bool

	originalFix  result.Fix // the suggested fix before it was extended to other producers, topics or groups
	resourceKind string     // kind of resource that the fix changes: "producer", "topic" or "group"
	// mustNameResources is true if the scenario has several resources of the kind resourceKind, so
	// that the fix's description must say which ones it changes.
	mustNameResources bool
	// otherChangedTopicNames lists the topics that the original fix changes in addition to its main
	// topic.
	otherChangedTopicNames []string
}

// ResourceFlags holds the --set flags that a FixProposal applies to one producer, topic or consumer
// group.
type ResourceFlags struct {
	Name  string
	Flags []string // --set flags, each in the form PATH=VALUE
}

// ProposeFixes returns candidate fixes for a metric. The fixes from the root cause analysis
// (diagnosed) come first, followed by generic fixes that often reduce the metric.
func ProposeFixes(spec *scenario.Spec, metric string, diagnosed []result.Fix, affected AffectedResources) []FixProposal {
	e := newFixExtender(spec, metric, affected)
	all := e.proposeSpareReplicas(diagnosed)
	covered := map[string]bool{} // paths of the scenario settings that earlier proposals already change
	for _, fix := range diagnosed {
		if len(fix.Overrides) == 0 {
			continue
		}
		p := e.extendToAffectedResources(fix)
		for _, part := range p.FlagsByResource {
			covered[FlagPath(part.Flags[0])] = true
		}
		all = append(all, p)
	}
	var worst *scenario.Group
	if metric == MetricLag && len(affected.Groups) > 0 {
		worst = e.groupsByName[affected.Groups[0]]
	}
	for _, fix := range ToResultFixes(CommonFixes(spec, metric, worst)) {
		if len(fix.Overrides) == 0 || covered[FlagPath(fix.Overrides[0])] || e.targetsUnaffectedResource(fix) {
			continue
		}
		p := e.extendToAffectedResources(fix)
		p.IsGenericSuggestion = true
		for _, part := range p.FlagsByResource[1:] {
			covered[FlagPath(part.Flags[0])] = true
		}
		all = append(all, p)
	}
	return all
}

// TargetsConsumerGroups reports whether the proposal changes consumer groups rather than producers,
// topics or the cluster.
func (p *FixProposal) TargetsConsumerGroups() bool { return p.resourceKind == resourceKindGroup }

// MergedFix returns the proposal as a single fix. The fix has the flags of all affected producers,
// topics or groups, and its description names them.
func (p *FixProposal) MergedFix() result.Fix {
	fix := p.originalFix
	var names, flags []string
	for _, part := range p.FlagsByResource {
		names, flags = append(names, part.Name), append(flags, part.Flags...)
	}
	for _, name := range p.otherChangedTopicNames {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	fix.Overrides = MergeFlags(flags)
	headline := fix.Headline()
	explanation := strings.TrimPrefix(fix.Setting, headline)
	if p.mustNameResources {
		words := strings.FieldsFunc(headline, func(r rune) bool { return r == ' ' || r == ',' })
		switch start, endsWithName := strings.CutSuffix(headline, p.resourceKind+" "+names[0]); {
		case endsWithName:
			headline = start + p.formatResourceNames(names)
		case !slices.Contains(words, names[0]):
			headline += ", for " + p.formatResourceNames(names)
		case len(names) > 1:
			headline += ", and likewise for " + p.formatResourceNames(names[1:])
		}
	}
	if topics := topicsWithChangedReplicationFactor(fix.Overrides); len(topics) > 0 && !strings.Contains(headline, "replication_factor") && p.resourceKind == resourceKindProducer {
		headline = "raise the replication factor of " + format.Names(resourceKindTopic, topics) + ", and " + headline
		fix.TradeOff += "; each extra replica adds a full copy of the topic's traffic and disk usage"
	}
	fix.Setting = headline + explanation
	return fix
}

func (p *FixProposal) formatResourceNames(names []string) string {
	return format.Names(p.resourceKind, slices.Sorted(slices.Values(names)))
}

// topicsWithChangedReplicationFactor returns the topics whose replication factor the flags set.
func topicsWithChangedReplicationFactor(flags []string) []string {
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

// MergeFlags removes duplicate PATH=VALUE flags, keeping each path at the position where it first
// occurs. Among numeric values it keeps the largest. Duplicates arise only when several clients
// each need a minimum, such as a number of brokers.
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
