package guarantee

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim/lists"
)

// Subscription is the Change.Kind for a consumer group that no longer receives records that it used
// to read.
const Subscription = "subscription"

// compareSubscriptions reports each consumer group that exists in both setups but does not
// subscribe to the topic that now receives its records, for example after a topic split.
// c.diff.Groups must already hold the paired groups.
func (c *setupComparison) compareSubscriptions(topics []Pair) {
	successors := map[int][]int{}
	origins := map[int][]int{}
	for _, p := range c.diff.Groups {
		successors[p.OldIndex] = append(successors[p.OldIndex], p.NewIndex)
		origins[p.NewIndex] = append(origins[p.NewIndex], p.OldIndex)
	}
	names := map[string]bool{}
	for i := range c.after.Spec.Groups {
		names[c.after.Spec.Groups[i].Name] = true
	}
	for _, t := range topics {
		if len(c.after.producerTopics.itemIndicesByTopic[t.NewIndex]) == 0 {
			continue
		}
		was := slices.DeleteFunc(c.before.groupTopics.clientsOf(t.OldIndex), func(g int) bool {
			// Ignore a consumer group that no longer exists in the new setup.
			return len(successors[g]) == 0 && !names[c.before.Spec.Groups[g].Name]
		})
		// Matching may have confused similar groups with each other. A subscription therefore
		// counts as missing only if the topic has fewer groups than before. Groups that moved here
		// from other topics are not counted.
		is := slices.DeleteFunc(c.after.groupTopics.clientsOf(t.NewIndex), func(g int) bool {
			return len(origins[g]) > 0 && !haveCommonElement(origins[g], was)
		})
		if len(is) >= len(was) {
			continue
		}
		words := "no longer reads topic " + c.after.TopicName(t.NewIndex) + ", although producers still write to it"
		if before, after := c.before.TopicName(t.OldIndex), c.after.TopicName(t.NewIndex); before != after {
			words = "does not read topic " + after + ", which now gets records that went to " + before
		}
		for _, g := range was {
			if !haveCommonElement(successors[g], is) {
				c.addDeltas([]guaranteeDelta{{true, Change{Kind: Subscription, Description: words}}}, func() string {
					return "group " + c.before.Spec.Groups[g].Name
				})
			}
		}
	}
}

func (tc *topicClients) clientsOf(topic int) []int {
	return lists.Map(tc.itemIndicesByTopic[topic], func(use int) int { return tc.clientIndexByItem[use] })
}

func haveCommonElement(a, b []int) bool {
	return slices.ContainsFunc(a, func(v int) bool { return slices.Contains(b, v) })
}
