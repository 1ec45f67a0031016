package lineage

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/result/way"
)

// resendsKnownTo returns the records that an outbox sends again to the origin of a pass, as far as the group receives
// their first copies too, before or after its own failover.
func (g *Graph) resendsKnownTo(p *pass) (copies effects.History) {
	for _, r := range g.Effects.Resends() {
		if r.To == p.origin {
			fraction := max(g.fractionReceivedBy(p.group.Index, &r), g.fractionReceivedBy(g.StandbyGroups.DeclaredIndex(p.group.Index), &r))
			copies.Add(countOfResend(&r, fraction))
		}
	}
	return copies
}

// limitToKnownResends returns the extra copies that a group receives from an earlier group, without the resent records
// whose first copies it never receives.
func (g *Graph) limitToKnownResends(p *pass, copies effects.History) (rest effects.History) {
	known := g.resendsKnownTo(p)
	for _, x := range copies {
		isResend := func(r effects.Resend) bool { return r.To == p.origin && r.At.Sub(0) == x.First }
		if x.Way == way.RelayedAgain && slices.ContainsFunc(g.Effects.Resends(), isResend) {
			ofResend := slices.DeleteFunc(slices.Clone(known), func(k way.Count) bool { return k.First != x.First })
			x.Records = min(x.Records, ofResend.Total())
		}
		rest.Add(x)
	}
	return rest
}

// countResends counts the records that an outbox sends again to another cluster as extra copies, unless their first
// copies were destroyed unread.
func (g *Graph) countResends() {
	_, last := g.LoadAndRunEnd()
	for _, r := range g.Effects.Resends() {
		fraction := 1.0
		if g.Faults.IsClusterDestroyed(g.Spec.Topics[r.From.TopicIndex].Cluster, last) {
			fraction = 0
			for group := range g.GroupsConsuming(r.From.TopicIndex, 0) {
				fraction = max(fraction, g.fractionReceivedBy(group, &r))
			}
		}
		g.writtenTwice.Of(g.Scenario, r.To).Add(countOfResend(&r, fraction))
	}
}

// fractionReceivedBy returns the fraction of the first copies of a resend that reach a group, on any route.
func (g *Graph) fractionReceivedBy(group int, r *effects.Resend) float64 {
	position := 0.0 // the records of r.From that the group has passed
	for _, p := range g.passesByGroup[group] {
		for i := 0; p.origin == r.From && i < len(p.reads); i++ {
			if x := &p.reads[i]; p.predecessor != nil { // A standby group begins in the middle of its input.
				position = max(position, totalRecords(x.Stream)-x.Pending)
			} else {
				position = max(position, x.Processed+x.Skipped+x.Deleted)
			}
		}
	}
	return min(1, max(0, position-r.From.RecordsBetween(0, r.Sent.From))/r.From.SentRecords(r.Sent.From, r.Sent.To))
}

func countOfResend(r *effects.Resend, fraction float64) way.Count {
	return way.Count{Way: way.RelayedAgain, Records: fraction * r.Records, First: r.At.Sub(0)}
}
