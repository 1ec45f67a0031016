package scenes

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"unicode"

	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/sim/format"
)

// These limits keep a scene on about one screen.
const (
	maxZones       = 9
	maxBrokers     = 12 // twice as many are shown if that is the whole cluster
	maxTopics      = 4  // number of topics that are certain to appear
	maxControllers = 5  // of more, only those that fail or are active are shown
	maxPartitions  = 12
	maxProducers   = 4
	maxGroups      = 4
	maxMembers     = 12 // of all groups together
	maxEvents      = 120
)

// focus removes the least affected parts of a large scene, and returns a sentence that lists what
// remains. It returns "" if everything fits.
func focus(s *playback.Scene) string {
	var shown []string
	note := func(noun string, kept, total int) {
		if kept < total {
			shown = append(shown, fmt.Sprintf("%d of %s %s", kept, format.Number(float64(total)), noun))
		}
	}

	before := *s
	focusPartitions(s)
	keptBrokers, brokers := focusNodes(s)
	if len(s.Nodes)-keptBrokers > maxControllers {
		s.Nodes = slices.DeleteFunc(s.Nodes, func(n playback.Node) bool {
			return n.IsControllerOnly && len(n.State)+len(n.ActiveController) == 0
		})
	}
	s.Producers = keepHighest(s.Producers, maxProducers, func(p *playback.Producer) []int64 {
		return []int64{p.Down.Peak().Value, p.Buffered.Peak().Value}
	})
	s.Groups = keepHighest(s.Groups, maxGroups, rankGroup)

	keptMembers := 0
	members := 0
	for i := range s.Groups {
		g := &s.Groups[i]
		g.Members = slices.DeleteFunc(g.Members, func(m playback.Member) bool {
			return slices.Equal(m.State, playback.Track{{Value: playback.Absent}})
		})
		members += len(g.Members)
		g.Members = keepHighest(g.Members, maxMembers/len(s.Groups), func(m *playback.Member) []int64 {
			return []int64{
				whileIn(m.State, playback.Down, playback.Paused, playback.CutOff, playback.Slow).Peak().Value,
				m.Lag.Peak().Value,
			}
		})
		keptMembers += len(g.Members)
	}

	note("brokers", keptBrokers, brokers)
	note("partitions", len(s.Partitions), len(before.Partitions))
	note("producers", len(s.Producers), len(before.Producers))
	note("groups", len(s.Groups), len(before.Groups))
	note("consumers", keptMembers, members)
	focusEvents(s)
	note("events", len(s.Events), len(before.Events))

	if len(shown) == 0 {
		return ""
	}
	return "The replay shows the most affected part: " + format.List(shown) +
		". The timeline's totals cover everything."
}

// focusPartitions keeps two partitions of each of the most affected topics, so that a large topic
// cannot hide a small one. The most affected of the other partitions fill the remaining places.
func focusPartitions(s *playback.Scene) {
	const minPerTopic = 2
	rank := func(p *playback.Partition) []int64 {
		outage := timeWhileSet(p.BelowMinISR, s.End) + timeWhileSet(whileIn(p.Leader, 0), s.End)
		return []int64{
			int64(outage), p.Lost.Last(), int64(len(p.Stalled)), int64(len(p.Leader)), int64(len(p.UnderReplicated)),
		}
	}

	isReserved := map[*playback.Partition]int64{}
	countByTopic := map[[2]string]int{}
	for _, i := range orderByRank(s.Partitions, rank) {
		p := &s.Partitions[i]
		topic := [2]string{p.Cluster, p.Topic}
		if count := countByTopic[topic]; count < minPerTopic && (count > 0 || len(countByTopic) < maxTopics) {
			isReserved[p] = 1
			countByTopic[topic] = count + 1
		}
	}

	s.Partitions = keepHighest(s.Partitions, maxPartitions, func(p *playback.Partition) []int64 {
		return append([]int64{isReserved[p], p.Lost.Last()}, rank(p)...)
	})
}

// timeWhileSet returns for how long a track is not 0.
func timeWhileSet(t playback.Track, end playback.Millis) (total playback.Millis) {
	for _, p := range slices.Backward(t) {
		if p.Value != 0 {
			total += end - p.At
		}
		end = p.At
	}
	return total
}

// focusEvents keeps faults and losses, and then the rarest events. Of a sentence that recurs with
// other numbers, such as an autoscaler's decision, it keeps a sample from the whole run.
func focusEvents(s *playback.Scene) {
	const maxSimilarEvents = 16
	if len(s.Events) <= maxEvents {
		return
	}

	pattern := func(e *playback.Event) string {
		return strings.Join(strings.FieldsFunc(e.Text, func(r rune) bool { return !unicode.IsLetter(r) }), " ")
	}

	counts := map[string]uint{}
	occurrence := map[*playback.Event]uint{}
	limit := 0
	for i := range s.Events {
		e := &s.Events[i]
		key := pattern(e)
		occurrence[e] = counts[key]
		counts[key]++
		if occurrence[e] < maxSimilarEvents || e.Kind != playback.ChangeEvent {
			limit++
		}
	}

	s.Events = keepHighest(s.Events, min(limit, maxEvents), func(e *playback.Event) []int64 {
		importance := slices.Index([]playback.EventKind{playback.FaultEvent, playback.LossEvent}, e.Kind)
		// Every fourth occurrence ranks above every second, and so on. The first ranks highest.
		return []int64{int64(importance), int64(bits.TrailingZeros(occurrence[e]) - bits.Len(counts[pattern(e)]))}
	})
}

// focusNodes keeps the same number of brokers in each zone: first those with faults, and then those
// that lead or host the scene's partitions. It returns the numbers of brokers after and before.
func focusNodes(s *playback.Scene) (kept, total int) {
	for _, z := range s.Zones {
		total += z.Brokers
	}
	if total <= 2*maxBrokers {
		return total, total
	}

	s.Zones = keepHighest(s.Zones, maxZones, func(z *playback.Zone) []int64 { return []int64{z.Down.Peak().Value} })
	var nodes []playback.Node
	for _, z := range s.Zones {
		brokers := slices.DeleteFunc(slices.Clone(s.Nodes), func(n playback.Node) bool {
			return n.IsControllerOnly || n.Cluster != z.Cluster || n.Zone != z.Name
		})
		nodes = append(nodes, keepHighest(brokers, maxBrokers/len(s.Zones), func(n *playback.Node) []int64 {
			return rankBroker(n, s.Partitions)
		})...)
	}

	kept = len(nodes)
	s.Nodes = append(nodes, slices.DeleteFunc(s.Nodes, func(n playback.Node) bool { return !n.IsControllerOnly })...)
	return kept, total
}

func rankGroup(g *playback.Group) []int64 { return []int64{g.Lag.Peak().Value} }

func rankBroker(n *playback.Node, partitions []playback.Partition) []int64 {
	led, hosted := countReplicas(n, partitions)
	return []int64{int64(len(n.State)), led, hosted}
}

// countReplicas returns how many of the partitions a broker ever leads, and how many it hosts.
func countReplicas(n *playback.Node, partitions []playback.Partition) (led, hosted int64) {
	for i := range partitions {
		p := &partitions[i]
		if p.Cluster == n.Cluster &&
			slices.ContainsFunc(p.Replicas, func(r playback.Replica) bool { return r.Broker == n.ID }) {
			led += whileIn(p.Leader, int64(n.ID)).Peak().Value
			hosted++
		}
	}
	return led, hosted
}

// keepHighest returns the items with the highest ranks, in their original order. Ranks are compared
// element by element, and the earlier item wins a tie.
func keepHighest[T any](items []T, limit int, rank func(*T) []int64) []T {
	if len(items) <= limit {
		return items
	}
	order := orderByRank(items, rank)
	slices.Sort(order[:limit])
	kept := make([]T, limit)
	for i := range kept {
		kept[i] = items[order[i]]
	}
	return kept
}

// orderByRank returns the indexes of the items, the highest rank first.
func orderByRank[T any](items []T, rank func(*T) []int64) []int {
	order := make([]int, len(items))
	ranks := make([][]int64, len(items))
	for i := range items {
		order[i], ranks[i] = i, rank(&items[i])
	}
	slices.SortStableFunc(order, func(a, b int) int { return slices.Compare(ranks[b], ranks[a]) })
	return order
}
