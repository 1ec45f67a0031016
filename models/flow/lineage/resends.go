package lineage

import (
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/result/way"
)

// receiveResends returns the records that an outbox sends again to the origin of a pass and that
// reach a log, as far as the group receives their first copies too, before or after its own
// failover. It notes those that the group processes.
func (g *Graph) receiveResends(p *pass, from *topicLog) (copies effects.History) {
	for i, r := range g.Effects.Resends() {
		if r.To != p.origin || !p.group.ReadsRecordsOf(r.At) {
			continue
		}
		fraction := max(g.fractionReceivedBy(p.group.Index, &r),
			g.fractionReceivedBy(g.StandbyGroups.DeclaredIndex(p.group.Index), &r))
		x := countOfResend(&r, fraction)
		if from.topic != p.origin.TopicIndex {
			x.Records = min(x.Records, from.forwardedOfResend(i))
		}
		copies.Add(x)
		if !p.group.Spec.IgnoresUpstreamDuplicates() {
			p.extraByResend[i] += x.Records
		}
	}
	return copies
}

// forwardedOfResend returns the extra copies that groups have written to the log because of the
// resend with the given index.
func (log *topicLog) forwardedOfResend(index int) (records float64) {
	for _, w := range log.writes {
		if w.isFirstOfGroup {
			records += float64(retry.ForwardedFraction(w.by.group.Spec) * w.by.extraByResend[index])
		}
	}
	return records
}

// extraRecords returns the number of all extra copies that the group processed.
func (p *pass) extraRecords() float64 {
	records := p.extra.Total()
	for _, resent := range p.extraByResend {
		records += resent
	}
	return records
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
			x := &p.reads[i]
			if p.predecessor != nil { // A standby group begins in the middle of its input.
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
