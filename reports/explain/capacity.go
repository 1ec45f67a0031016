package explain

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// This file describes the load and the slowdown that the model measured for the wait of a group.

// slowdown returns the group's slowdown during the wait, or nil. A way has that of the group's longest lag, if it
// has waited for the same mechanism.
func (s situation) slowdown() *wait.Slowdown {
	if s.wait != nil {
		return s.wait.Slowdown
	}
	lag := s.set.MeasuredWait(metricname.LagTime+metricname.OfGroup(s.group.Name), wait.Max)
	isSame := func(p wait.Part) bool { return slices.Contains(wayTable()[s.way.Way].sameAs, p.Event) }
	if lag == nil || !slices.ContainsFunc(lag.Parts, isSame) {
		return nil
	}
	return lag.Slowdown
}

// timePerRecord returns how long the group takes for a record, including a slowdown.
func (s situation) timePerRecord() time.Duration {
	factor := 1.0
	if f := s.slowdown(); f != nil {
		factor = f.Factor
	}
	return wait.ToDuration(factor * s.group.Processing.TotalTimePerRecord().Seconds())
}

func (s situation) describeProcessing() string {
	if x := s.slowdown(); x != nil && x.Members != nil {
		return cmp.Or(s.describeShortfall(), s.describeSlowdown(x))
	}
	return cmp.Or(s.describeShortfall(), "each record takes "+duration(s.timePerRecord())+s.describeUtilization())
}

func (s situation) describeDependency() string {
	if name := s.wait.Service; name != "" {
		text := "each " + textIf(s.group.Name != "", "record's ") + "call waits for " + s.describeService(name)
		return joinSentences(text, s.describeUnreachableTarget())
	}
	if x := s.slowdown(); x != nil {
		return s.describeSlowdown(x)
	}
	return "a slow downstream system adds to the " + duration(s.timePerRecord()) + " that each record takes"
}

func (s situation) describeSlowdown(x *wait.Slowdown) string {
	text := fmt.Sprintf("a record takes %s instead of %s", duration(s.timePerRecord()),
		duration(s.group.Processing.TotalTimePerRecord()))
	rate := format.RoundedRate(float64(max(1, s.group.Processing.Threads)) / s.timePerRecord().Seconds())
	switch len(x.Members) {
	case 0:
		return joinSentences(text, s.describeShortfall())
	case 1:
		return fmt.Sprintf("%s on member %d, which then handles only %s", text, x.Members[0], rate)
	}
	return fmt.Sprintf("%s on %d members, each of which then handles only %s", text, len(x.Members), rate)
}

// describeShortfall compares the arrivals with the capacity of the whole group, of the consumer of a hot partition
// or of a consumer with more partitions than others. It returns "" if all of them suffice, or if the wait has no load.
func (s situation) describeShortfall() string {
	const (
		minHotRatio    = 1.5 // of a hot partition's rate to the mean
		minUnevenRatio = 1.1 // of the mean rate of the busiest consumer's partitions to that of all
	)
	l := s.wait.Load
	if l == nil {
		return ""
	}
	if text := s.describeScaleIn(); text != "" {
		return text + ". Each consumer handles " + format.RoundedRate(l.ConsumerRate)
	}
	capacity := float64(l.Consumers) * l.ConsumerRate
	b := &l.Busiest
	receives := "receives " + format.RoundedRate(l.Rate*b.Share) + " and can handle only " +
		format.RoundedRate(l.ConsumerRate)
	isAboveMean := b.HotShare*float64(l.Partitions) > minHotRatio
	isUneven := b.Share*float64(l.Partitions) > minUnevenRatio*float64(b.Partitions)
	assignor := s.describeOldStickyAssignor()
	switch {
	case l.Rate > capacity:
		consumers := format.Count(l.Consumers, "consumer") +
			textIf(l.Consumers == l.Partitions && l.Consumers > 1 && !s.group.IsShareGroup(), ", one per partition,")
		return joinSentences(fmt.Sprintf("records arrive at %s%s, but %s can handle only %s",
			textIf(!l.IsSteady, "up to "),
			format.RoundedRate(l.Rate), consumers, format.RoundedRate(capacity)),
			cmp.Or(s.describeIdleConsumers(), s.describeScaling()))
	case l.Rate*b.Share <= l.ConsumerRate:
		return ""
	case isAboveMean && isCausedByOnePartition(l):
		return fmt.Sprintf("the hot partition %s gets %s of the records, so its consumer %s", b.HotPartition,
			format.WholePercent(b.HotShare), receives)
	case b.Partitions > 1 && (isAboveMean || (isUneven && assignor != "")):
		return joinSentences(fmt.Sprintf(
			"the assignment is uneven: one of %d consumers has %d partitions with %s of the records, so it %s",
			l.Consumers, b.Partitions, format.WholePercent(b.Share), receives), cmp.Or(assignor, s.describeScaling()))
	case b.Partitions*l.Consumers > l.Partitions:
		division := "do not divide evenly"
		if l.Partitions%l.Consumers == 0 {
			division = "are assigned unevenly"
		}
		return joinSentences(fmt.Sprintf("%d partitions %s among %d consumers: one with %d %s",
			l.Partitions, division, l.Consumers, b.Partitions, receives), s.describeScaling())
	}
	return "the busiest consumer " + receives
}

// isCausedByOnePartition reports whether the busiest consumer's hottest partition overloads it alone, or causes most
// of its excess load. Being above the group's mean does not suffice, because every partition of a busy topic is.
func isCausedByOnePartition(l *wait.Load) bool {
	const minExcessShare = 0.6 // above the half that each of two equal partitions has
	b := &l.Busiest
	hot := float64(b.HotShare * float64(l.Partitions)) // in mean partitions, like excess
	excess := float64(b.Share*float64(l.Partitions)) - float64(b.Partitions)
	return l.Rate*b.HotShare > l.ConsumerRate || hot-1 > minExcessShare*excess
}

// describeOldStickyAssignor returns a sentence on a client version that does not spread the group's topics, or "".
func (s situation) describeOldStickyAssignor() string {
	g := s.group
	if !clientrules.KeepsWholeTopics(g) || g.Config.Assignor != kafkaconfig.StickyAssignor || len(g.Topics) == 1 {
		return ""
	}
	return "the sticky assignor of Java client " + g.ClientVersion.String() +
		" lets a consumer keep whole topics when others join, which is fixed in 3.7.1 (KAFKA-16277)"
}

// describeIdleConsumers returns a sentence on a range assignor that leaves consumers idle although the group has enough
// partitions for more, or "".
func (s situation) describeIdleConsumers() string {
	g := s.group
	l := s.wait.Load
	widest := 0
	for _, t := range g.Topics {
		widest = max(widest, s.spec.Topics[t].Partitions)
	}
	if g.Config.Assignor != scenario.RangeAssignor || l.Consumers != widest ||
		widest >= min(l.Partitions, g.MaxMembers()) {
		return ""
	}

	consumers := format.Count(widest, "consumer")
	if g.Autoscaler == nil {
		consumers = fmt.Sprintf("%d of the %d consumers", widest, g.Members)
	}
	return fmt.Sprintf("the range assignor divides each topic separately, and none has more than %s, so it gives all "+
		"topics to %s", format.Count(widest, "partition"), consumers)
}

// describeUtilization returns the end of a clause about a group that has enough capacity, or "".
func (s situation) describeUtilization() string {
	const (
		minBusyShare   = 0.5
		minUnevenRatio = 1.1 // of the busiest consumer's load to the mean
	)
	if f := s.group.Processing.Failing; f != nil && f.Share > 0 && s.wait.Parts.Of(wait.RetryBackoff) > 0 {
		return ", and the " + format.Percent(f.Share) + " that fail take that long on each retry"
	}
	l := s.wait.Load
	if l == nil {
		return ""
	}

	consumers := format.Count(l.Consumers, "consumer")
	rate := l.Rate
	busy := rate / (float64(l.Consumers) * l.ConsumerRate)
	if b := &l.Busiest; b.Share*float64(l.Consumers) > minUnevenRatio {
		consumers = "the busiest of " + consumers + ", with " + format.Count(b.Partitions, "partition") + ","
		rate *= b.Share
		busy = rate / l.ConsumerRate
	}
	return textIf(busy >= minBusyShare, fmt.Sprintf(", which keeps %s %s busy at %s and leaves little room for bursts",
		consumers, format.WholePercent(busy), format.RoundedRate(rate)))
}
