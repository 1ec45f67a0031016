package scenes

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/sim/format"
)

func (n *narrator) addDecisions() {
	for i := range n.Replication.Decisions {
		d := &n.Replication.Decisions[i]
		if d.From == d.To {
			continue
		}
		text := fmt.Sprintf("The autoscaler scaled %s from %d to %s", d.Group, d.From, d.DescribeGroupSize(d.To))
		if metric := d.DescribeMetric(); metric != "" {
			text += " at " + metric
		}
		n.addText(playback.MillisOf(d.At), playback.ChangeEvent, text+".")
	}
}

func (n *narrator) addProducer(p *playback.Producer) {
	name := "producer " + p.Name
	for _, x := range p.BufferPercent {
		if x.Value >= 99 { // The last percent may be too small for another batch.
			n.add(
				x.At,
				effect("The buffer of {} filled up, so new records are blocked or their sends fail."),
				"producers",
				name,
			)
			break
		}
	}
	if peak := p.Down.Peak().Value; peak < int64(p.Instances) {
		name = format.Count(int(peak), "instance") + " of " + name
	}
	n.addFlag(p.Down, fault("{} went down."), recovery("{} restarted."), "producers", name)
}

func (n *narrator) addGroup(g *playback.Group) {
	// In a long run, the decisions of an autoscaler stand for the joins and rebalances that follow them.
	isDetailed := n.length() < longRun || len(n.Replication.Decisions) == 0
	for i := range g.Members {
		for before, p := range changesOf(g.Members[i].State) {
			if s := describeMemberState(before, p.Value); isDetailed || s.kind != playback.ChangeEvent {
				n.add(p.At, s, "consumers of "+g.Name, fmt.Sprintf("consumer %d of %s", g.Members[i].Number, g.Name))
			}
		}
	}
	if isDetailed {
		n.addFlag(g.Rebalancing, effect("{} began a rebalance to redistribute partitions."),
			recovery("{} finished rebalancing."), "groups", "group "+g.Name)
	}
}

func (n *narrator) addLagPeaks() {
	const maxPeaks, minLagPeak = 2, 100
	for _, g := range keepHighest(n.Scene.Groups, maxPeaks, rankGroup) {
		if peak := g.Lag.Peak(); peak.Value >= minLagPeak {
			n.addText(peak.At,
				playback.ChangeEvent, fmt.Sprintf("The backlog of %s reached about %s records.",
					g.Name, format.RoundedCount(float64(peak.Value))))
		}
	}
}

func describeMemberState(before, after int64) sentence {
	switch {
	case after == playback.Down:
		return fault("{} went down without leaving the group, which the coordinator detects only by a timeout.")
	case after == playback.Paused:
		return fault("{} stopped processing records.")
	case after == playback.Absent:
		return effect("{} shut down.")
	case before == playback.Absent:
		return effect("{} started.")
	case before == playback.Down:
		return recovery("{} restarted.")
	case before == playback.Paused:
		return recovery("{} resumed.")
	}
	return sentence{}
}

// addLoss adds an event for each period in which records were lost. A short period is described at its
// end, and a long one at its start.
func (n *narrator) addLoss(l playback.Loss) {
	lost := l.Records
	maxGap := max(1000, n.length()/50)
	for first, i := 0, 0; i < len(lost); i++ {
		if i+1 < len(lost) && lost[i+1].At-lost[i].At <= maxGap {
			continue
		}

		count := lost[i].Value - lost[:first].Last()
		at := lost[i].At
		subject := format.Number(float64(count)) + " records were "
		if count == 1 {
			subject = "1 record was "
		}

		until := n.clock.Format(at.Duration())
		if at-lost[first].At > 1000 && until != n.clock.Format(lost[first].At.Duration()) {
			subject = "Between " + n.clock.Format(lost[first].At.Duration()) + " and " + until + ", " + subject
			at = lost[first].At
		}

		n.addText(at, playback.LossEvent, subject+describeLoss(l.Metric)+".")
		first = i + 1
	}
}

func describeLoss(metric string) string {
	return map[string]string{
		"acked":        "acknowledged and then lost, missing from the surviving log",
		"buffer":       "lost in failed sends, because the producer had no buffer space or metadata",
		"expired":      "lost in failed sends, because the producer ran out of time or retries",
		"unconfirmed":  "lost unnoticed, because with acks=0 the producer does not wait for the broker",
		"client_crash": "lost with a producer that went down",
		"retention":    "deleted by retention before being consumed",
		"skipped":      "skipped by a consumer group and never processed",
	}[strings.TrimPrefix(metric, "records.lost.")]
}
