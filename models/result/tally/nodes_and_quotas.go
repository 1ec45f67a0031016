package tally

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// addKubernetesNodeMetrics adds two metrics about the Kubernetes nodes that run consumers: the
// longest wait for a node, and the total running time of the nodes. It adds nothing if no consumer
// group runs on a node pool.
func (c *Counts) addKubernetesNodeMetrics(l *metricValueList) {
	var labelled metricValueList
	longest := time.Duration(0)
	for i := range c.Groups {
		if g := &c.Spec.Groups[i]; g.Nodes != nil {
			longest = max(longest, c.Groups[i].LongestWaitForKubernetesNode)
			labelled.addValue(metricname.NodesWait, metricname.OfGroup(g.Name),
				c.Groups[i].LongestWaitForKubernetesNode.Seconds())
			labelled.addValue(metricname.NodesTime, metricname.OfGroup(g.Name), c.Groups[i].NodeSeconds)
		}
	}
	if len(labelled.items) > 0 {
		l.addValue(metricname.NodesTime, "", c.ConsumerNodeSeconds)
		l.addValue(metricname.NodesWait, "", longest.Seconds())
		l.items = append(l.items, labelled.items...)
	}
}

// addQuotaMetrics adds the throttled time of each client that has a quota, and the maximum over
// those clients.
func (c *Counts) addQuotaMetrics(l *metricValueList) {
	var labelled metricValueList
	longest := time.Duration(0)
	add := func(label string, throttled time.Duration) {
		longest = max(longest, throttled)
		labelled.addOptionalValue(metricname.ThrottledTime, label, throttled.Seconds(), c.HasThrottledTimes)
	}
	for i := range c.Producers {
		if p := &c.Spec.Producers[i]; p.Config.Quota.LimitsProducers() {
			add(metricname.OfProducer(p.Name), c.Producers[i].ThrottledTime)
		}
	}
	for i := range c.Groups {
		g := &c.Spec.Groups[i]
		if g.Config.Quota.LimitsConsumers() || (g.Writer != nil && g.Writer.Config.Quota.LimitsProducers()) {
			add(metricname.OfGroup(g.Name), c.Groups[i].ThrottledTime)
		}
	}
	if len(labelled.items) > 0 {
		l.addOptionalValue(metricname.ThrottledTime, "", longest.Seconds(), c.HasThrottledTimes)
		l.items = append(l.items, labelled.items...)
	}
}
