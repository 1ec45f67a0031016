package guarantee

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Change is a guarantee whose level differs between two setups.
type Change struct {
	Kind        string
	Subjects    []string // the topics and clients that the change affects
	Description string   // the new guarantee, the settings responsible, and the old guarantee
	Settings    []string // the settings responsible, as in acks=1
}

// A Diff is the result of comparing two setups.
type Diff struct {
	Weaker, Stronger []Change
	// Producers and Groups pair the clients of both setups, the most certain pair first.
	Producers, Groups []Pair
}

// IsRiskier reports whether a changed scenario weakens a guarantee against the loss of records.
func IsRiskier(before, after *scenario.Spec) bool {
	was, is := NewSetup(before), NewSetup(after)
	diff := Compare(was, is, MatchTopics(was, is, was.AllTopics(), is.AllTopics(), AnySimilarity))
	return slices.ContainsFunc(diff.Weaker, func(c Change) bool {
		return slices.Contains([]string{AckedReplicas, RackLossTolerance, PowerLossSafety, CleanElections, NoSkippedRecords, OffsetReset}, c.Kind)
	})
}

// Compare compares the guarantees of each pair of topics, and of the producers and groups that use
// them. Clients are paired by name, workload and settings, so a rename does not hide a change.
func Compare(before, after *Setup, topics []Pair) Diff {
	c := comparison{before: before, after: after, topics: topics, indexByDescription: map[string]int{}, writeCache: map[writeCacheKey][]delta{}}
	for _, t := range topics {
		c.compareTopics(t)
	}
	c.compareWrites()
	c.compareReads()
	c.compareSubscriptions(slices.Concat(topics, c.producerMoves))
	order := append(allKinds(), Subscription, Compaction, RetentionTime, RetentionBytes)
	slices.SortStableFunc(c.deltas, func(a, b delta) int { return cmp.Compare(slices.Index(order, a.Kind), slices.Index(order, b.Kind)) })
	for _, d := range c.deltas {
		if d.Subjects = dedupe(d.Subjects); d.isWeaker {
			c.diff.Weaker = append(c.diff.Weaker, d.Change)
		} else {
			c.diff.Stronger = append(c.diff.Stronger, d.Change)
		}
	}
	c.diff.Producers, c.diff.Groups = dedupe(c.diff.Producers), dedupe(c.diff.Groups)
	return c.diff
}

// dedupe removes repeated values and keeps the order of the others.
func dedupe[T comparable](values []T) []T {
	seen := map[T]bool{}
	return slices.DeleteFunc(values, func(v T) bool {
		repeated := seen[v]
		seen[v] = true
		return repeated
	})
}

// A delta is a Change together with its direction: weaker or stronger.
type delta struct {
	isWeaker bool
	Change
}

// A writeCacheKey holds everything that the change in a producer's guarantees depends on.
type writeCacheKey struct {
	oldProducer, newProducer producerTraits
	oldTopic, newTopic       topicTraits
}

// A comparison collects the changes between two setups.
type comparison struct {
	before, after      *Setup
	topics             []Pair
	producerMoves      []Pair // the old and the new topic of producers that have moved
	diff               Diff
	deltas             []delta
	indexByDescription map[string]int // index into deltas, keyed by Change.Description
	writeCache         map[writeCacheKey][]delta
}

// record adds a subject to each of the changes. Subjects with the same change share an entry.
func (c *comparison) record(deltas []delta, subject func() string) {
	for _, d := range deltas {
		i, known := c.indexByDescription[d.Description]
		if !known {
			i, c.indexByDescription[d.Description], c.deltas = len(c.deltas), len(c.deltas), append(c.deltas, d)
		}
		c.deltas[i].Subjects = append(c.deltas[i].Subjects, subject())
	}
}

// withFormerName returns the current name, followed by the former one if that differs.
func withFormerName(was, is string) string {
	if was == is {
		return is
	}
	return is + " (was " + was + ")"
}

func (c *comparison) topicLabel(t Pair) string {
	return withFormerName(c.before.TopicName(t.Before), c.after.TopicName(t.After))
}

// compareTopics compares the guarantees that do not depend on a client. A topic without producers is
// judged for a producer with Kafka's defaults, so that its replication settings are covered too.
func (c *comparison) compareTopics(t Pair) {
	was, is := &c.before.topics[t.Before], &c.after.topics[t.After]
	deltas := deltasOf([]Guarantee{electionGuarantee(was)}, []Guarantee{electionGuarantee(is)})
	keepsLoad := c.after.topicItems[t.After].load >= c.before.topicItems[t.Before].load
	old, now := &c.before.Spec.Topics[t.Before], &c.after.Spec.Topics[t.After]
	deltas = append(deltas, withCompaction(retentionChanges(old, now, keepsLoad), compactionSetting(old), compactionSetting(now))...)
	if len(c.before.writes.itemsByTopic[t.Before]) == 0 || len(c.after.writes.itemsByTopic[t.After]) == 0 {
		standard := producerTraits{acks: scenario.AcksAll, idempotence: true}
		deltas = append(deltas, c.writeDeltas(standard, standard, t)...)
	}
	c.record(deltas, func() string { return "topic " + c.topicLabel(t) })
}

// writeDeltas compares the guarantees of two producers, each for its topic.
func (c *comparison) writeDeltas(was, is producerTraits, t Pair) []delta {
	id := writeCacheKey{was, is, c.before.topics[t.Before], c.after.topics[t.After]}
	deltas, cached := c.writeCache[id]
	if cached {
		return deltas
	}
	deltas = deltasOf(c.before.writeGuarantees(was, t.Before), c.after.writeGuarantees(is, t.After))
	// With min.insync.replicas=1, acks=all guarantees no more than acks=1, but loses far fewer records.
	if is.acks < was.acks && !slices.ContainsFunc(deltas, func(d delta) bool { return d.Kind == AckedReplicas }) {
		setting := acksSetting(is.acks)
		deltas = append(deltas, delta{true, Change{
			Kind: AckedReplicas, Settings: []string{setting},
			Description: "the leader acknowledges a record without waiting for its in-sync followers (" + setting + "); before: " + acksSetting(was.acks),
		}})
	}
	c.writeCache[id] = deltas
	return deltas
}

func (c *comparison) compareWrites() {
	was, is := &c.before.writes, &c.after.writes
	paired, compared := make([]bool, len(is.items)), map[Pair]bool{}
	for _, t := range c.topics {
		compared[t] = true
	}
	for _, p := range matchClients(was, is, c.topics) {
		paired[p.After] = true
		clients, t := Pair{was.clientIndex[p.Before], is.clientIndex[p.After]}, Pair{was.topicIndex[p.Before], is.topicIndex[p.After]}
		if clients.Before < len(c.before.Spec.Producers) && clients.After < len(c.after.Spec.Producers) {
			c.diff.Producers = append(c.diff.Producers, clients)
		}
		if !compared[t] { // the producer has moved to another topic
			compared[t], c.producerMoves = true, append(c.producerMoves, t)
			c.compareTopics(t)
		}
		c.record(c.writeDeltas(c.before.producers[clients.Before], c.after.producers[clients.After], t), func() string {
			return withFormerName(was.items[p.Before].name, is.items[p.After].name) + " → " + c.topicLabel(t)
		})
	}
	// A new producer weakens a topic if it has a weaker guarantee than every earlier one. Availability
	// is exempt: a new acks=all producer does not stop the acks=1 producers from writing.
	c.compareAdded(was, is, paired, func(old, added int, t Pair) []delta {
		deltas := c.writeDeltas(c.before.producers[was.clientIndex[old]], c.after.producers[is.clientIndex[added]], t)
		return slices.DeleteFunc(slices.Clone(deltas), func(d delta) bool { return d.Kind == BrokerOutageTolerance || d.Kind == RackOutageTolerance })
	}, "%s (new) → %s")
}

func (c *comparison) compareReads() {
	was, is := &c.before.reads, &c.after.reads
	between := func(old, now int) []delta {
		a, b := &c.before.groups[was.clientIndex[old]], &c.after.groups[is.clientIndex[now]]
		if *a == *b {
			return nil
		}
		return deltasOf(readGuarantees(a), readGuarantees(b))
	}
	paired := make([]bool, len(is.items))
	for _, p := range matchClients(was, is, c.topics) {
		paired[p.After] = true
		c.diff.Groups = append(c.diff.Groups, Pair{was.clientIndex[p.Before], is.clientIndex[p.After]})
		c.record(between(p.Before, p.After), func() string {
			return "group " + withFormerName(was.items[p.Before].name, is.items[p.After].name) + " on " + c.after.TopicName(is.topicIndex[p.After])
		})
	}
	// Groups read independently, so a new one weakens a topic only by ending its at-least-once delivery.
	c.compareAdded(was, is, paired, func(old, added int, _ Pair) []delta {
		return slices.DeleteFunc(between(old, added), func(d delta) bool {
			return d.Kind != NoSkippedRecords || commitGuarantee(&c.after.groups[is.clientIndex[added]]).Level > 0
		})
	}, "group %s (new) on %s")
}

// compareAdded records the guarantees in which a client without a counterpart is weaker than all
// earlier clients of its topic. The format of the subject takes the client and the topic.
func (c *comparison) compareAdded(was, is *topicClients, paired []bool, between func(old, added int, t Pair) []delta, format string) {
	for _, t := range c.topics {
		for _, added := range is.itemsByTopic[t.After] {
			if paired[added] {
				continue
			}
			var common []delta
			for i, old := range was.itemsByTopic[t.Before] {
				deltas := slices.DeleteFunc(between(old, added, t), func(d delta) bool { return !d.isWeaker })
				if i == 0 {
					common = deltas
				}
				common = slices.DeleteFunc(common, func(d delta) bool {
					return !slices.ContainsFunc(deltas, func(other delta) bool { return other.Kind == d.Kind })
				})
				if len(common) == 0 {
					break
				}
			}
			c.record(common, func() string { return fmt.Sprintf(format, is.items[added].name, c.topicLabel(t)) })
		}
	}
}

// deltasOf lists the guarantees whose level differs. If a record may have a single replica on one
// side, the loss of its rack or of its broker's power follows from that and is not listed.
func deltasOf(before, after []Guarantee) []delta {
	var out []delta
	single := false
	for i := range after {
		is := &after[i]
		k := slices.IndexFunc(before, func(g Guarantee) bool { return g.Kind == is.Kind })
		if k < 0 || before[k].Level == is.Level || single && (is.Kind == RackLossTolerance || is.Kind == PowerLossSafety) {
			continue
		}
		was := &before[k]
		single = single || is.Kind == AckedReplicas && min(was.Level, is.Level) < 2
		settings := slices.DeleteFunc(slices.Clone(is.Settings), func(s string) bool { return slices.Contains(was.Settings, s) })
		if len(settings) == 0 {
			settings = is.Settings
		}
		out = append(out, delta{is.Level < was.Level, Change{
			Kind: is.Kind, Settings: settings,
			Description: fmt.Sprintf("%s (%s); before: %s", is.Words, strings.Join(settings, ", "), was.Words),
		}})
	}
	return out
}
