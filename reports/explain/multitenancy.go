package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// failureModeQuota is the failure mode of a delay caused by brokers throttling a client.
const failureModeQuota = "quota"

// wasThrottled reports whether brokers throttled a client with quota q for most of the time between
// from and to.
func (ex *explainer) wasThrottled(q *scenario.Quota, from, to time.Duration) bool {
	total, until := time.Duration(0), from
	for _, x := range ex.Throttles {
		if end := min(x.At+x.Duration, to); x.QuotaName == q.Of && end > max(until, x.At) {
			total, until = total+end-max(until, x.At), end
		}
	}
	return total > (to-from)/2
}

// blameQuota attributes a delay to the throttling of a client under quota q, and returns the
// failure mode.
func (ex *explainer) blameQuota(client string, q *scenario.Quota) string {
	ex.explanation.RootCause = describeThrottling(client, q)
	ex.addKafkaRule("A broker does not reject a client that exceeds its quota. It returns a throttle time and stops reading from the connection for that long.",
		"core/.../server/KafkaApis.scala, ClientQuotaManager; KIP-219")
	ex.explanation.Fixes = append(ex.explanation.Fixes, suggestDoubledQuota(q)...)
	return failureModeQuota
}

func describeThrottling(client string, q *scenario.Quota) string {
	if q.Of == client {
		return "brokers throttled " + client + ", which exceeded its quota"
	}
	return "brokers throttled " + client + ", which exceeded the quota of " + q.Of
}

// explainThrottledRecord attributes a lag to quota throttling that held a record in its producer,
// and reports whether that was the cause. Lag is measured as the age of a record, so it includes
// time spent in the producer. The record must have been held for longer than longestWait, the
// longest time that any record waited for a consumer.
func (ex *explainer) explainThrottledRecord(longestWait time.Duration) bool {
	if len(ex.Throttles) == 0 {
		return false
	}
	appended, oldest := ex.firstAppendTimeByBatch(), int32(-1)
	for id := range ex.Records {
		r := &ex.Records[id]
		if at, isAppended := appended[r.Batch]; isAppended && at-r.At > max(longestWait, MinReportedDelay) {
			oldest, longestWait = int32(id), at-r.At
		}
	}
	if oldest < 0 {
		return false
	}
	r, producer := &ex.Records[oldest], ex.producerOf(oldest)
	if !ex.wasThrottled(&producer.Config.Quota, r.At, r.At+longestWait) {
		return false
	}
	ex.explanation.Title = fmt.Sprintf("Records reached consumers late: one produced at %s waited in its producer for %s.", format.DurationInSeconds(r.At, 3), format.Duration(longestWait))
	ex.addTimelineStep(r.At, "the application produces %s", ex.recordName(oldest))
	ex.addTimelineStep(r.At+longestWait, "it is written to %s", ex.Partitions[ex.Batches[r.Batch].Partition].Name)
	ex.explanation.stallOrLagDuration, ex.explanation.FailureMode = longestWait, ex.blameQuota("producer "+producer.Name, &producer.Config.Quota)
	return true
}

// describeFlowModelThrottling describes the quota throttling of a consumer group, or of a producer
// that writes to its topics, in a flow model run. It returns "" if no such client was throttled for
// longer than minDuration.
func describeFlowModelThrottling(set *result.Set, spec *scenario.Spec, g *scenario.Group, minDuration time.Duration) string {
	isThrottled := func(label string) bool {
		m, found := set.Metric(metricname.ThrottledTime + "{" + label + "}")
		return found && set.EstimateMax(m).Value > minDuration.Seconds()
	}
	if q := &g.Config.Quota; isThrottled("group=" + g.Name) {
		if !q.LimitsConsumers() {
			q = &g.Writer.Config.Quota
		}
		return describeThrottling("group "+g.Name, q)
	}
	for _, p := range producersFeedingGroup(spec, g) {
		if isThrottled("producer=" + p.Name) {
			return describeThrottling("producer "+p.Name, &p.Config.Quota)
		}
	}
	return ""
}

// producersFeedingGroup returns the producers whose records a group reads, or all producers if g is nil.
func producersFeedingGroup(spec *scenario.Spec, g *scenario.Group) (all []*scenario.Producer) {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		if g == nil || slices.ContainsFunc(p.TopicIndexes(), func(topicIndex int) bool { return slices.Contains(g.Topics, topicIndex) }) {
			all = append(all, p)
		}
	}
	return all
}

// suggestLargerQuotas suggests doubling the quotas of the affected group and its producers.
func suggestLargerQuotas(fc *fixContext) (all []Fix) {
	if fc.group != nil {
		all = suggestDoubledQuota(&fc.group.Config.Quota)
	}
	for _, p := range producersFeedingGroup(fc.spec, fc.group) {
		all = append(all, suggestDoubledQuota(&p.Config.Quota)...)
	}
	return all
}

func suggestDoubledQuota(q *scenario.Quota) []Fix {
	kind, name, _ := strings.Cut(q.Of, " ")
	list := map[string]string{"user": "users.", "producer": "producers.", "group": "consumers."}[kind]
	fix := Fix{Description: "double the quota of " + q.Of, TradeOff: "less broker capacity is left for other clients"}
	for _, limit := range []struct {
		name  string
		value float64
	}{{"producer_byte_rate", float64(q.Produce)}, {"consumer_byte_rate", float64(q.Fetch)}, {"request_percentage", q.Request}} {
		if limit.value > 0 {
			fix.Overrides = append(fix.Overrides, scenario.Override{Path: list + name + ".config." + limit.name, Value: format.Decimal(2 * limit.value)})
		}
	}
	if len(fix.Overrides) == 0 {
		return nil
	}
	return []Fix{fix}
}

// suggestSpareNodes suggests keeping spare machines in the group's node pool, so that new consumer
// pods can start immediately.
func suggestSpareNodes(fc *fixContext) (all []Fix) {
	if fc.group == nil || fc.group.Nodes == nil {
		return nil
	}
	g, n := fc.group, fc.group.Nodes
	if g.CanReassignConnectTasks() && g.Autoscaler == nil && g.InitialPodCount() > n.Members { // Lost tasks move to the workers on other nodes.
		return nil
	}
	if shares := fc.spec.SharesNodePool(slices.IndexFunc(fc.spec.Groups, func(x scenario.Group) bool { return x.Name == g.Name })); shares && n.Spare > 0 && !n.Reserved {
		all = append(all, Fix{
			Description: "reserve the spare node capacity of " + g.Name + " for that group", TradeOff: "other groups wait for nodes more often", Overrides: fc.groupOverrides("nodes.reserved", true),
		})
	}
	for _, spare := range []int{n.Spare + 1, 4 * (n.Spare + 1)} {
		all = append(all, Fix{
			Description: fmt.Sprintf("keep %s for %s instead of %d", format.Count(spare, "spare node"), g.Name, n.Spare),
			TradeOff:    "idle nodes to pay for around the clock", Overrides: fc.groupOverrides("nodes.spare", spare),
		})
	}
	return all
}

// waitedForNodes reports whether new consumer pods of an autoscaled group had to wait for machines
// to be added to the node pool.
func waitedForNodes(set *result.Set, g *scenario.Group) bool {
	wait, found := set.Metric(metricname.NodesWait + metricname.OfGroup(g.Name))
	return found && g.Autoscaler != nil && set.EstimateMax(wait).Value > 0
}
