package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

const failureModeHungConsumer = "hung consumer"

// blameHungConsumer attributes a record's wait to a consumer that owned its partition while it
// hung. It reports whether there was such a consumer.
func (ex *explainer) blameHungConsumer(w *recordWait, owners []partitionOwnershipPeriod, g *scenario.Group) bool {
	for i := range ex.Faults {
		f := &ex.Faults[i]
		if !f.IsStart || f.At >= w.to || ex.Spec.Faults[f.ScenarioFaultIndex].Kind != scenario.ConsumerHang || ex.hasFaultEnded(i, w.from) {
			continue
		}
		if !slices.ContainsFunc(owners, func(o partitionOwnershipPeriod) bool {
			return ex.MemberNode(o.memberIndex) == f.Node && o.to > max(f.At, w.from)
		}) {
			continue
		}
		limit := "franz-go has no max.poll.interval.ms that would release its partitions"
		if g.Client != scenario.FranzGo {
			limit = "it could keep its partitions for up to max.poll.interval.ms (" + format.Duration(g.Config.MaxPollInterval) + ")"
		}
		ex.explanation.RootCause = fmt.Sprintf("%s hung at %s but kept sending heartbeats, and %s", ex.NodeName(f.Node), format.Duration(f.At), limit)
		return true
	}
	return false
}

// suggestShorterPollInterval suggests a max.poll.interval.ms that releases the partitions of a hung
// consumer sooner, and still leaves three times the time that a full poll takes.
func suggestShorterPollInterval(fc *fixContext) []Fix {
	g := fc.group
	if g == nil || g.Client == scenario.FranzGo {
		return nil
	}
	fullPoll := time.Duration(float64(g.Config.MaxPollRecords) / consumerThroughput(g) * float64(time.Second))
	shorter := max(30*time.Second, (3 * fullPoll).Round(time.Second))
	if g.Client == scenario.Librdkafka { // It rejects a shorter interval.
		shorter = max(shorter, g.Config.SessionTimeout)
	}
	if shorter > g.Config.MaxPollInterval*3/4 {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("lower max.poll.interval.ms from %[3]s to %[1]s for %[2]s: the partitions of a hung consumer are reassigned sooner", format.Duration(shorter), g.Name, format.Duration(g.Config.MaxPollInterval)),
		TradeOff:    "a consumer that needs longer for one poll loses its partitions, and its records are processed again",
		Overrides:   []scenario.Override{consumerConfigOverride(g, "max.poll.interval.ms", shorter)},
	}}
}
