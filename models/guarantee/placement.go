package guarantee

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A cluster is what its racks and its controllers let fail.
type cluster struct {
	rackOf  []int // of each broker
	brokers []int // of each rack, the most first; none where no broker names one
	elr     bool
	// Brokers and racks that may be away, whichever they are, while the controllers have a
	// majority.
	brokersAway, racksAway int
	controllers            int // as the scenario has it
}

func clusterOf(c *scenario.Cluster) cluster {
	out := cluster{brokersAway: len(c.Brokers), elr: c.ELR, controllers: c.Controllers}
	if c.Controllers == 0 {
		out.brokersAway = (c.Voters() - 1) / 2
	}
	racks := c.Racks()
	if len(racks) == 1 && racks[0] == "" {
		return out
	}
	number := make(map[string]int, len(racks))
	for i, rack := range racks {
		number[rack] = i
	}
	out.brokers = make([]int, len(racks))
	for i := range c.Brokers {
		rack := number[c.Brokers[i].Rack]
		out.rackOf = append(out.rackOf, rack)
		out.brokers[rack]++
	}
	slices.SortFunc(out.brokers, descending)
	var voters []int // of each rack
	for _, rack := range slices.Compact(slices.Sorted(slices.Values(c.VoterRacks()))) {
		voters = append(voters, c.VotersIn(rack))
	}
	slices.SortFunc(voters, descending)
	for lost, all := 0, c.Voters(); out.racksAway < len(voters); out.racksAway++ {
		if lost += voters[out.racksAway]; 2*(all-lost) <= all {
			break
		}
	}
	return out
}

func descending(a, b int) int { return b - a }

// A topic is what guarantees depend on in topics.
type topic struct {
	cluster        int
	copies, minISR int // min.insync.replicas as given: it may be more than there are copies
	unclean        bool
	synced         bool // each record, before it is acknowledged
	placed         bool // by the scenario
	// So many racks, whichever they are, have fewer copies of each partition than min ISR
	// together, leave min ISR of them, and leave one.
	below, leaveISR, leaveOne int
}

func topicOf(t *scenario.Topic, c *cluster) topic {
	out := topic{
		cluster: t.Cluster, copies: t.ReplicationFactor, minISR: t.Config.MinInsyncReplicas,
		unclean: t.Config.UncleanElection, synced: t.Config.FlushMessages == 1, placed: t.Assignment != nil,
	}
	if len(c.brokers) == 0 {
		return out
	}
	held := heldByRacks(t, c)
	for _, n := range held {
		if n < out.needs() {
			out.below++
		}
		if n <= t.ReplicationFactor-out.needs() {
			out.leaveISR++
		}
		if n < t.ReplicationFactor {
			out.leaveOne++
		}
	}
	return out
}

// heldByRacks are how many copies of a partition one rack has at most, two have together, and so on.
func heldByRacks(t *scenario.Topic, c *cluster) []int {
	if len(c.brokers) == 0 { // all may be in one
		return []int{t.ReplicationFactor}
	}
	held := make([]int, min(len(c.brokers), t.ReplicationFactor)) // by the first 1, 2, … racks of a partition together
	if t.Assignment == nil {
		together(held, striped(c.brokers, t.ReplicationFactor))
	}
	var racks, copies []int
	for _, replicas := range t.Assignment {
		racks, copies = racks[:0], copies[:0]
		for _, id := range replicas {
			at := slices.Index(racks, c.rackOf[id-1])
			if at < 0 {
				at = len(racks)
				racks, copies = append(racks, c.rackOf[id-1]), append(copies, 0)
			}
			copies[at]++
		}
		slices.SortFunc(copies, descending)
		together(held, copies)
	}
	return held
}

// needs is how many copies a record has at least when acks=all acknowledges it: its effective
// min ISR.
func (t *topic) needs() int { return scenario.EffectiveMinISR(t.minISR, t.copies) }

// together raises what the first racks have together to what they have of one partition.
func together(held, inRack []int) {
	sum := 0
	for i := range held {
		if i < len(inRack) {
			sum += inRack[i]
		}
		held[i] = max(held[i], sum)
	}
}

// striped is how many copies of a partition each rack has by Kafka's own placement, the most
// first: it takes a broker of each rack in turn, as long as it has one
// (metadata/.../placement/StripedReplicaPlacer.java). Where the turn begins decides who has one
// copy more, and not how many racks do. brokers has those of each rack, the most first.
func striped(brokers []int, copies int) []int {
	held := make([]int, len(brokers))
	for copies > 0 {
		for i := range held {
			if held[i] < brokers[i] && copies > 0 {
				held[i]++
				copies--
			}
		}
	}
	slices.SortFunc(held, descending)
	return held
}

// ledAtMost is how many partitions of a topic one broker leads at most. Kafka begins each partition in the next rack,
// with the next of its brokers: each broker leads its part, but where the numbers of both have a common factor or some
// racks have no copy. Then one may lead all that its rack does, and of uneven racks everything.
func ledAtMost(c *scenario.Cluster, t *scenario.Topic) int {
	racks := clusterOf(c).brokers
	if len(racks) == 0 {
		racks = []int{len(c.Brokers)}
	}
	n, each := len(racks), racks[0]
	common, rest := n, each
	for rest > 0 {
		common, rest = rest, common%rest
	}
	parts := n
	switch {
	case t.Assignment != nil || each != racks[n-1]:
		parts = 1
	case common == 1 && (t.ReplicationFactor >= n || each == 1):
		parts = n * each
	}
	return (t.Partitions + parts - 1) / parts
}
