package explain

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// classQuota is the class of a delay caused by brokers throttling a client.
const classQuota = "quota"

// wasThrottled reports whether brokers throttled a client with quota q for most of the time between
// from and to.
func (t *explainer) wasThrottled(q *scenario.Quota, from, to time.Duration) bool {
	total, until := time.Duration(0), from
	for _, x := range t.Throttles {
		if end := min(x.At+x.Duration, to); x.Quota == q.Of && end > max(until, x.At) {
			total, until = total+end-max(until, x.At), end
		}
	}
	return total > (to-from)/2
}

// blameQuota attributes a delay to the throttling of a client under quota q, and returns the class.
func (t *explainer) blameQuota(client string, q *scenario.Quota) string {
	t.explanation.RootCause = describeThrottling(client, q)
	t.addRule("A broker answers a client that is beyond its quota with a throttle time, and reads nothing of its connection for so long. It refuses nothing.",
		"core/.../server/KafkaApis.scala, ClientQuotaManager; KIP-219")
	t.explanation.Fixes = append(t.explanation.Fixes, suggestDoubledQuota(q)...)
	return classQuota
}

func describeThrottling(client string, q *scenario.Quota) string {
	if q.Of == client {
		return "brokers throttled " + client + ", which wanted more than its quota"
	}
	return "brokers throttled " + client + ", which wanted more than the quota of " + q.Of
}

// explainThrottledRecord explains the record that throttling kept in its producer the longest, and
// reports whether it did. It applies only if that delay exceeds longestWait, the longest wait for a
// consumer, because the record's age then determines the lag.
func (t *explainer) explainThrottledRecord(longestWait time.Duration) bool {
	if len(t.Throttles) == 0 {
		return false
	}
	appended, oldest := t.appendTimes(), int32(-1)
	for id := range t.Records {
		r := &t.Records[id]
		if at, isAppended := appended[r.Batch]; isAppended && at-r.At > max(longestWait, MinReportedDelay) {
			oldest, longestWait = int32(id), at-r.At
		}
	}
	if oldest < 0 {
		return false
	}
	r, producer := &t.Records[oldest], t.producerOf(oldest)
	if !t.wasThrottled(&producer.Config.Quota, r.At, r.At+longestWait) {
		return false
	}
	t.explanation.Title = fmt.Sprintf("Records were old when consumers got them: the one of %s waited in its producer for %s.", formatSeconds(r.At), formatDuration(longestWait))
	t.addStep(r.At, "%s is generated", t.recordName(oldest))
	t.addStep(r.At+longestWait, "it stands in %s", t.Partitions[t.Batches[r.Batch].Partition].Name)
	t.explanation.delay, t.explanation.Class = longestWait, t.blameQuota("producer "+producer.Name, &producer.Config.Quota)
	return true
}

// describeFlowThrottling describes which client the flow model throttled for longer than
// minDuration: the group or one of its producers. It returns "" if there is none.
func describeFlowThrottling(set *result.Set, spec *scenario.Spec, g *scenario.Group, minDuration time.Duration) string {
	isThrottled := func(label string) bool {
		m, found := set.Metric("throttled.time{" + label + "}")
		return found && set.EstimateMax(m).Value > minDuration.Seconds()
	}
	if q := &g.Config.Quota; isThrottled("group=" + g.Name) {
		if !q.LimitsConsumers() {
			q = &g.Writer.Config.Quota
		}
		return describeThrottling("group "+g.Name, q)
	}
	for _, p := range producersFor(spec, g) {
		if isThrottled("producer=" + p.Name) {
			return describeThrottling("producer "+p.Name, &p.Config.Quota)
		}
	}
	return ""
}

// producersFor returns the producers whose records a group reads, or all producers if g is nil.
func producersFor(spec *scenario.Spec, g *scenario.Group) (all []*scenario.Producer) {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		if g == nil || slices.ContainsFunc(p.TopicIndexes(), func(t int) bool { return slices.Contains(g.Topics, t) }) {
			all = append(all, p)
		}
	}
	return all
}

// suggestLargerQuotas suggests doubling the quotas of the affected group and its producers.
func suggestLargerQuotas(s *fixContext) (all []Fix) {
	if s.group != nil {
		all = suggestDoubledQuota(&s.group.Config.Quota)
	}
	for _, p := range producersFor(s.spec, s.group) {
		all = append(all, suggestDoubledQuota(&p.Config.Quota)...)
	}
	return all
}

func suggestDoubledQuota(q *scenario.Quota) []Fix {
	kind, name, _ := strings.Cut(q.Of, " ")
	list := map[string]string{"user": "users.", "producer": "producers.", "group": "consumers."}[kind]
	fix := Fix{Description: "twice the quota of " + q.Of, TradeOff: "its neighbours have less of the brokers when it takes that much"}
	for _, limit := range []struct {
		name  string
		value float64
	}{{"producer_byte_rate", float64(q.Produce)}, {"consumer_byte_rate", float64(q.Fetch)}, {"request_percentage", q.Request}} {
		if limit.value > 0 {
			fix.Overrides = append(fix.Overrides, scenario.Override{Path: list + name + ".config." + limit.name, Value: strconv.FormatFloat(2*limit.value, 'f', -1, 64)})
		}
	}
	if len(fix.Overrides) == 0 {
		return nil
	}
	return []Fix{fix}
}

// suggestSpareNodes suggests spare nodes, so that new consumers can start immediately.
func suggestSpareNodes(s *fixContext) (all []Fix) {
	if s.group == nil || s.group.Nodes == nil {
		return nil
	}
	g, n := s.group, s.group.Nodes
	if shares := s.spec.SharesNodePool(slices.IndexFunc(s.spec.Groups, func(x scenario.Group) bool { return x.Name == g.Name })); shares && n.Spare > 0 && !n.Reserved {
		all = append(all, Fix{
			Description: "the spare room of " + g.Name + " reserved for it", TradeOff: "other groups wait for nodes more often", Overrides: s.groupOverrides("nodes.reserved", true),
		})
	}
	for _, spare := range []int{n.Spare + 1, 4 * (n.Spare + 1)} {
		all = append(all, Fix{
			Description: fmt.Sprintf("%s for %s instead of %d", pluralize(spare, "spare node"), g.Name, n.Spare),
			TradeOff:    "those nodes, around the clock", Overrides: s.groupOverrides("nodes.spare", spare),
		})
	}
	return all
}

// waitedForNodes reports whether new consumers of an autoscaled group had to wait for nodes.
func waitedForNodes(set *result.Set, g *scenario.Group) bool {
	wait, found := set.Metric("nodes.wait{group=" + g.Name + "}")
	return found && g.Autoscaler != nil && set.EstimateMax(wait).Value > 0
}
