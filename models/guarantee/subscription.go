package guarantee

import "slices"

// Subscription is the kind of change in which a group no longer receives records that it used to read.
const Subscription = "subscription"

// compareSubscriptions records the groups that still exist but do not read a topic to which their
// records now go, for example after a topic split. c.diff.Groups must already hold the paired
// groups.
func (c *comparison) compareSubscriptions(topics []Pair) {
	successors, origins := map[int][]int{}, map[int][]int{}
	for _, p := range c.diff.Groups {
		successors[p.Before], origins[p.After] = append(successors[p.Before], p.After), append(origins[p.After], p.Before)
	}
	names := map[string]bool{}
	for i := range c.after.Spec.Groups {
		names[c.after.Spec.Groups[i].Name] = true
	}
	for _, t := range topics {
		if len(c.after.writes.itemsByTopic[t.After]) == 0 {
			continue
		}
		was := slices.DeleteFunc(c.before.reads.clientsOf(t.Before), func(g int) bool {
			return len(successors[g]) == 0 && !names[c.before.Spec.Groups[g].Name] // the group was removed
		})
		// Similar groups may be paired crosswise, so no subscription is missing if the topic still
		// has enough groups. Groups that moved here from other topics do not count.
		is := slices.DeleteFunc(c.after.reads.clientsOf(t.After), func(g int) bool { return len(origins[g]) > 0 && !overlaps(origins[g], was) })
		if len(is) >= len(was) {
			continue
		}
		words := "no longer reads topic " + c.after.TopicName(t.After) + ", although producers still write to it"
		if before, after := c.before.TopicName(t.Before), c.after.TopicName(t.After); before != after {
			words = "does not read topic " + after + ", which now gets records that went to " + before
		}
		for _, g := range was {
			if !overlaps(successors[g], is) {
				c.record([]delta{{true, Change{Kind: Subscription, Description: words}}}, func() string { return "group " + c.before.Spec.Groups[g].Name })
			}
		}
	}
}

// clientsOf returns the indices of the clients that use a topic.
func (u *topicClients) clientsOf(topic int) []int {
	clients := make([]int, len(u.itemsByTopic[topic]))
	for i, use := range u.itemsByTopic[topic] {
		clients[i] = u.clientIndex[use]
	}
	return clients
}

func overlaps(a, b []int) bool {
	return slices.ContainsFunc(a, func(v int) bool { return slices.Contains(b, v) })
}
