// Package guarantee derives the durability, availability and delivery guarantees of a Kafka setup
// from its settings, replica placement and racks. The guarantees are computed without a simulation
// and do not depend on a scenario's faults. ForPaths applies them to each step of a pipeline, and
// also allows for the faults.
package guarantee

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Guarantee is one durability, availability or delivery property of a Kafka setup. Its Level is 0
// if the property does not hold, and higher for a stronger guarantee.
type Guarantee = result.Guarantee

// The kinds of guarantees. The values appear in result files.
const (
	AckedReplicas         = "copies"        // minimum number of replicas that hold a record when it is acknowledged
	RackLossTolerance     = "racks.lost"    // racks that can be lost permanently without losing an acknowledged record
	BrokerOutageTolerance = "brokers.away"  // brokers that can be down while writes are still acknowledged
	RackOutageTolerance   = "racks.away"    // racks that can be down while writes are still acknowledged
	PowerLossSafety       = "on_disk"       // whether acknowledged records survive a power loss
	CleanElections        = "clean_leaders" // whether unclean leader elections are ruled out
	NoDuplicates          = "no_duplicates" // whether producer retries never duplicate a record
	OrderedRetries        = "in_order"      // whether producer retries preserve record order
	// NoSkippedRecords states whether a consumer group skips or reprocesses records after a consumer crash.
	NoSkippedRecords = "none_skipped"
	OffsetReset      = "from_positions" // which records a consumer group skips when auto.offset.reset applies
)

// Kinds lists the kinds of guarantees in the order in which they are listed.
var Kinds = []string{
	AckedReplicas, RackLossTolerance, BrokerOutageTolerance, RackOutageTolerance, PowerLossSafety, CleanElections,
	NoDuplicates, OrderedRetries, NoSkippedRecords, OffsetReset,
}

// unlistedSettingsByKind holds the settings that a kind of guarantee always depends on, although
// Guarantee.Settings omits them at their usual values. For example, it lists retries only if that is 0.
var unlistedSettingsByKind = map[string][]string{NoDuplicates: {"retries"}, OrderedRetries: {"retries"}}

// baselineRackNoun is the noun for racks in baselines, whatever the scenario calls them.
const baselineRackNoun = "rack"

// ForScenario returns the guarantees of a scenario's initial setup, sorted by kind and with the
// weakest of each kind first.
func ForScenario(spec *scenario.Spec) []Guarantee {
	return listGuarantees(spec, result.RackNounOf(spec))
}

// ForBaseline is like ForScenario, with the wording that baselines store.
func ForBaseline(spec *scenario.Spec) []Guarantee { return listGuarantees(spec, baselineRackNoun) }

func listGuarantees(spec *scenario.Spec, rackNoun string) []Guarantee {
	l := newGuaranteeListBuilder()
	clusters := make([]clusterTraits, len(spec.Clusters))
	for i := range clusters {
		clusters[i] = clusterTraitsOf(&spec.Clusters[i])
		clusters[i].rackNoun = rackNoun
	}
	topics := make([]topicTraits, len(spec.Topics))
	names := make([]string, len(spec.Topics))
	for i := range topics {
		t := &spec.Topics[i]
		topics[i] = topicTraitsOf(t, &clusters[t.Cluster])
		names[i] = t.Name
		if len(clusters) > 1 {
			names[i] = spec.Clusters[t.Cluster].Name + ":" + t.Name
		}
	}
	names = collapseNamesToWildcards(names, topics, wildcardLastNumber)
	for i := range topics {
		l.add("topic "+names[i], electionGuarantee(&topics[i], &clusters[topics[i].clusterIndex]))
	}
	l.addProducerGuarantees(spec, topics, names, clusters)
	l.addGroupGuarantees(spec)
	return l.sorted()
}

// addProducerGuarantees adds each producer's retry guarantees, and its write guarantees for each topic that
// it writes to.
func (l *guaranteeListBuilder) addProducerGuarantees(
	spec *scenario.Spec,
	topics []topicTraits,
	topicNames []string,
	clusters []clusterTraits,
) {
	producers := make([]producerTraits, len(spec.Producers))
	names := make([]string, len(spec.Producers))
	for i := range producers {
		producers[i] = producerTraitsOf(&spec.Producers[i])
		names[i] = spec.Producers[i].Name
	}
	names = collapseNamesToWildcards(names, producers, wildcardLastNumber)
	for i := range producers {
		l.add("producer "+names[i], retryGuarantees(&producers[i])...)
		p := &spec.Producers[i]
		written := p.TopicIndexes()
		if p.Standby != nil {
			written = append(slices.Clone(written), p.Standby.Topic)
		}
		targets := make([]topicTraits, len(written))
		labels := make([]string, len(written))
		for k, t := range written {
			targets[k] = topics[t]
			labels[k] = topicNames[t]
		}
		if len(written) > maxNamedTopics && countDistinct(labels) > maxNamedTopics {
			labels = collapseNamesToWildcards(labels, targets, func(string) string { return "*" })
		}
		for k := range targets {
			write := result.Write{Producer: names[i], Topic: labels[k]}
			if l.seenTopicAndClientLabels[write.String()] {
				continue
			}
			t := &targets[k]
			for _, at := range l.add(write.String(), writeGuaranteesFor(&producers[i], t, &clusters[t.clusterIndex])...) {
				l.guarantees[at].Writes = append(l.guarantees[at].Writes, write)
			}
		}
	}
}

// maxNamedTopics is the most topics of one producer that are listed by name. Above that, the topics
// with the most common settings share the label "*".
const maxNamedTopics = 20

func countDistinct(names []string) int {
	sorted := slices.Sorted(slices.Values(names))
	return len(slices.Compact(sorted))
}

// addGroupGuarantees adds the guarantees on which records each consumer group may skip or reprocess.
func (l *guaranteeListBuilder) addGroupGuarantees(spec *scenario.Spec) {
	groups := make([]groupTraits, len(spec.Groups))
	names := make([]string, len(spec.Groups))
	for i := range groups {
		groups[i] = groupTraitsOf(&spec.Groups[i])
		names[i] = spec.Groups[i].Name
	}
	names = collapseNamesToWildcards(names, groups, wildcardLastNumber)
	for i := range groups {
		l.add("group "+names[i], commitGuarantee(&groups[i]), offsetResetGuarantee(&groups[i]))
	}
}

// A guaranteeListBuilder collects guarantees and merges those with identical text into one entry.
type guaranteeListBuilder struct {
	guarantees               []Guarantee
	guaranteeIndexByText     map[string]int  // index into guarantees, keyed by kind, wording and reason
	seenTopicAndClientLabels map[string]bool // set of the topic and client labels already added, such as "topic orders"
}

func newGuaranteeListBuilder() *guaranteeListBuilder {
	return &guaranteeListBuilder{guaranteeIndexByText: map[string]int{}, seenTopicAndClientLabels: map[string]bool{}}
}

// add records guarantees for one topic or client. The subject parameter is its label, such as
// "topic orders". Repeated calls with the same label have no effect. It returns the indexes of their entries.
func (l *guaranteeListBuilder) add(subject string, guarantees ...Guarantee) (indexes []int) {
	if l.seenTopicAndClientLabels[subject] {
		return nil
	}
	l.seenTopicAndClientLabels[subject] = true
	for _, g := range guarantees {
		key := g.Kind + "\n" + g.Words + "\n" + g.DescribeSettings()
		at, found := l.guaranteeIndexByText[key]
		if !found {
			at = len(l.guarantees)
			l.guaranteeIndexByText[key] = at
			l.guarantees = append(l.guarantees, g)
		}
		l.guarantees[at].Subjects = append(l.guarantees[at].Subjects, subject)
		indexes = append(indexes, at)
	}
	return indexes
}

// sorted returns all guarantees, ordered by kind and level.
func (l *guaranteeListBuilder) sorted() []Guarantee {
	slices.SortStableFunc(l.guarantees, func(a, b Guarantee) int {
		return cmp.Or(cmp.Compare(slices.Index(Kinds, a.Kind), slices.Index(Kinds, b.Kind)),
			cmp.Compare(a.Level, b.Level))
	})
	return l.guarantees
}

// collapseNamesToWildcards returns a display label for each name; values[i] belongs to names[i]. It
// groups the names by wildcard pattern, such as events-*. The names that share a group's most
// common value get the pattern as their label. All other names are kept, so each label stands for a
// single value.
func collapseNamesToWildcards[T comparable](names []string, values []T, pattern func(name string) string) []string {
	type kind struct {
		pattern string
		thing   T
	}
	patterns := make([]string, len(names))
	counts := make(map[kind]int)
	for i, name := range names {
		patterns[i] = pattern(name)
		counts[kind{patterns[i], values[i]}]++
	}
	mostCommon := make(map[string]T)
	for i, p := range patterns {
		best, found := mostCommon[p]
		if !found || counts[kind{p, values[i]}] > counts[kind{p, best}] {
			mostCommon[p] = values[i]
		}
	}
	labels := slices.Clone(names)
	for i, p := range patterns {
		if mostCommon[p] == values[i] && counts[kind{p, values[i]}] > 1 {
			labels[i] = p
		}
	}
	return labels
}

// wildcardLastNumber replaces the last number in a name with a wildcard: events-7 becomes events-*.
func wildcardLastNumber(name string) string {
	const digits = "0123456789"
	end := strings.LastIndexAny(name, digits) + 1
	if end == 0 {
		return name
	}
	return strings.TrimRight(name[:end], digits) + "*" + name[end:]
}
