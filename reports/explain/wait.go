package explain

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	// minSecondShare is the share from which a second reason or way is named.
	minSecondShare = 0.2
	// minRelatedShare is the share from which evictions, or the reasons that an objective limits, are named.
	minRelatedShare = 0.05
	// maxLengthForDetails is the length of a first sentence up to which the second also gives its cause.
	maxLengthForDetails = 130
)

// partsWithReasons returns the reasons of a wait, the largest first. If only is not empty, it returns those among
// them that have a noticeable share.
func partsWithReasons(w *wait.Wait, only []wait.Reason) []wait.ReasonPart {
	return slices.DeleteFunc(w.Parts.ByReason(), func(p wait.ReasonPart) bool {
		return len(only) > 0 && (!slices.Contains(only, p.Reason) || p.Seconds < minRelatedShare*w.Parts.Total())
	})
}

// describeWait describes the largest reason of the wait by its largest event, and optionally the second reason
// if it is large. Evictions take the second place even with a small share, because they multiply the other delays.
func (s situation) describeWait(only []wait.Reason, withSecond bool) description {
	if s.wait.IsOfFollowers() {
		return s.describeFollowerWait()
	}
	parts := partsWithReasons(s.wait, only)
	first := &parts[0]
	total := s.wait.Parts.Total()
	opening := s.openSentence(s.wait.ShareOf(first.Seconds))
	d := description{kind: string(first.Reason)}
	cause, rules := s.describeEvent(first.Events[0].State)
	d.add(opening+" "+activities[first.Reason]+", because "+cause, rules)
	if first.Events[0].Side != wait.Forwarder {
		d.append(s.describeMissingReplicas(first.Events[0].Event))
	}

	rest := slices.DeleteFunc(parts[1:], func(p wait.ReasonPart) bool {
		return (isEviction(*first) && isEviction(p)) || (first.Reason == wait.Downstream && p.Reason == wait.Processing)
	})
	eviction := slices.IndexFunc(rest, func(p wait.ReasonPart) bool {
		return isEviction(p) && p.Seconds >= minRelatedShare*total
	})
	if !withSecond || len(rest) == 0 || (eviction < 0 && rest[0].Seconds < minSecondShare*total) {
		return d
	}
	second := &rest[max(0, eviction)]
	text := "another " + format.WholePercent(s.wait.ShareOf(second.Seconds)) + " is spent " +
		activities[second.Reason]
	cause, rules = s.describeEvent(second.Events[0].State)
	d.add(text+textIf(eviction >= 0 || len(d.why) <= maxLengthForDetails, ", because "+cause), rules)
	return d
}

// beforeOutage returns the part of a lag that is not due to an outage of the cluster, or nil if that is too short
// to report. It is the backlog that a group had when its cluster was destroyed. Earlier waits for a broker, as behind a
// cut link, belong to it if the time of the outage is known.
func beforeOutage(spec *scenario.Spec, w *wait.Wait) *wait.Wait {
	before := *w
	var forBrokers wait.Parts
	keptShare := 0.0
	before.Parts = nil
	for _, p := range w.Parts {
		if isOutage(p.Event) {
			forBrokers.Add(p.State, p.Seconds)
		} else {
			before.Parts.Add(p.State, p.Seconds)
		}
	}
	if at, isKnown := failureDuring(spec, w); isKnown && len(forBrokers) > 0 {
		keptShare = max(0, 1-max(0, w.At-at.Seconds())/forBrokers.Total())
	}
	before.Parts.AddAll(forBrokers, keptShare)
	before.Seconds = before.Parts.Total()
	before.At -= w.Parts.Total() - before.Seconds
	if before.Seconds < MinReportedDelay.Seconds() {
		return nil
	}
	return &before
}

// asBacklogOf marks the description of the part of a lag before an outage, if its shares differ from those of the lag.
func (d description) asBacklogOf(spec *scenario.Spec, lag *wait.Wait) description {
	if beforeOutage(spec, lag).Seconds < (1-minRelatedShare)*lag.Parts.Total() {
		d.why = "before the outage, " + d.why
	}
	return d
}

// isOutage reports whether an event is a wait for a broker that has failed.
func isOutage(e wait.Event) bool {
	return e == wait.SilentFollower || e == wait.FrozenISR ||
		slices.Contains([]wait.Reason{wait.NoLeader, wait.MinISR, wait.DeadConnection}, e.Reason())
}

func isEviction(p wait.ReasonPart) bool {
	return p.Events[0].Event == wait.RebalanceAfterEviction || p.Events[0].Event == wait.ReprocessingAfterEviction
}

// describeEvent returns the clause that gives the cause of an event, and its rules.
func (s situation) describeEvent(state wait.State) (string, []rule) {
	row := eventTable[state.Event]
	s = s.on(state.Side)
	if clause := followerClauses[state.Event]; clause != nil && state.Side == wait.Follower {
		row = event(clause, isrRule)
	}
	return row.because(s), s.forClients(row.rules...)
}

// openSentence returns the start of a sentence about a share of the wait, which an activity completes.
func (s situation) openSentence(share float64) string {
	part := formatShare(share)
	statistic := statisticName(s.wait.Statistic)
	latency := statistic + " latency"
	l := parseLabels(s.wait.Metric)
	switch result.BaseName(s.wait.Metric) {
	case metricname.ProduceStall, metricname.ProduceLatency:
		return s.openWriteSentence(part, latency)
	case metricname.RecordsLostBuffer, metricname.RecordsLostExpired:
		return fmt.Sprintf("while records are lost, writes to %s spend %s of their time", s.topic.Name, part)
	case metricname.DeliveryLatency:
		return fmt.Sprintf("records for %s spend %s of their %s", s.group.Name, part, latency)
	case metricname.LagTime:
		return fmt.Sprintf("%s of the %slag of %s is spent", part, textIf(s.wait.Statistic != wait.Max, statistic+" "),
			s.group.Name)
	case metricname.ViewAge:
		return fmt.Sprintf("%s of the %s %s is spent", part, statistic, s.wait.Metric)
	}
	return fmt.Sprintf("requests%s spend %s of their %s", textIf(l.caller != "", " of "+l.caller), part, latency)
}

// formatShare returns a percentage, or "all".
func formatShare(share float64) string {
	const nearlyAll = 0.995
	if share >= nearlyAll {
		return "all"
	}
	return format.WholePercent(share)
}

// openWriteSentence is openSentence for a stall or a produce latency.
func (s situation) openWriteSentence(part, latency string) string {
	leadsToLoss := len(s.subject.Ways) > 0
	length := format.RoundedSeconds(s.wait.Seconds)
	switch {
	case leadsToLoss && s.wait.Seconds < MinReportedDelay.Seconds():
		return fmt.Sprintf("writes to %s cannot keep up, and spend %s of their time", s.topic.Name, part)
	case result.BaseName(s.wait.Metric) == metricname.ProduceStall:
		return fmt.Sprintf("writes to %s stall for %s and spend %s of it", s.topic.Name, length, part)
	case leadsToLoss:
		return fmt.Sprintf("writes to %s take up to %s and spend %s of it", s.topic.Name, length, part)
	}
	return fmt.Sprintf("writes to %s spend %s of their %s", s.topic.Name, part, latency)
}

// statisticName returns a name such as "p99" or "peak".
func statisticName(s wait.Statistic) string {
	if s == wait.Max {
		return "peak"
	}
	return s.String()
}

// activities holds the words that complete "the time is spent" for each reason.
var activities = map[wait.Reason]string{
	wait.NoProducer:     "in the outbox",
	wait.Linger:         "waiting for batches to fill",
	wait.Transaction:    "waiting for transactions",
	wait.Connection:     "behind earlier requests",
	wait.Link:           "on the network",
	wait.DeadConnection: "waiting for an unresponsive broker",
	wait.Quota:          "being throttled",
	wait.NoLeader:       "waiting for a leader",
	wait.MinISR:         "waiting for in-sync replicas",
	wait.Replication:    "waiting for replication",
	wait.BrokerCPU:      "waiting for a broker's CPU",
	wait.BrokerDisk:     "waiting for a broker's disk",
	wait.BrokerNetwork:  "waiting for a broker's network",
	wait.RemoteStorage:  "reading from the object store",
	wait.Rebalance:      "in rebalances",
	wait.DeadMember:     "waiting for an unresponsive consumer",
	wait.NoMember:       "without a consumer",
	wait.Restore:        "restoring state",
	wait.RecordLocks:    "waiting for record locks",
	wait.FetchWait:      "waiting for fetches",
	wait.Processing:     "processing records",
	wait.Downstream:     "waiting for a dependency",
	wait.Commit:         "waiting for commits",
	wait.RetryBackoff:   "waiting for retries",
	wait.Reprocessing:   "processing records again",
}
