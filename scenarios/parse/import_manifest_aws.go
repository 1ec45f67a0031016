package parse

import (
	"regexp"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// awsTarget is the configuration of a target tracking policy of AWS, which may stand alone or
// in the document of put-scaling-policy; nil where there is none.
func (n *node) awsTarget() *node {
	for _, key := range []string{"TargetTrackingScalingPolicyConfiguration", "TargetTrackingConfiguration"} {
		if inner := n.get(key); inner != nil {
			return inner
		}
	}
	if n.get("TargetValue") != nil {
		return n
	}
	return nil
}

// awsPolicy translates a target tracking policy of Application Auto Scaling, or of EC2.
func (r *reader) awsPolicy(m *manifest, n *node) {
	m.say("kind", "target_tracking", n.at)
	config := n.awsTarget()
	if config != n {
		ignored := map[string]part{"TargetTrackingScalingPolicyConfiguration": nil, "TargetTrackingConfiguration": nil}
		for _, key := range []string{
			"PolicyName", "PolicyARN", "PolicyType", "ServiceNamespace", "ResourceId", "ScalableDimension", "AutoScalingGroupName",
			"CreationTime", "Alarms", "Enabled", "ScalingTargetId", "Name", "AutoscalingGroupName", "EstimatedInstanceWarmup",
		} {
			ignored[key] = nil
		}
		ignored["MaxCapacity"] = m.as("max")
		ignored["MinCapacity"] = func(n *node) {
			if n.text != "0" { // none has no metric that would bring the first
				m.set("min", n)
			}
		}
		m.each(n, "", ignored)
	}
	var name, value, statistic *node
	each := false // an expression has made it a member's
	m.each(config, "", map[string]part{
		"TargetValue":      func(n *node) { value = n },
		"ScaleOutCooldown": m.awsSeconds("scale_out_cooldown"),
		"ScaleInCooldown":  m.awsSeconds("scale_in_cooldown"),
		"DisableScaleIn": func(n *node) {
			if n.text == "true" {
				m.say("low_points", "1000000000", n.at) // longer than any run
			}
		},
		"PredefinedMetricSpecification": func(metric *node) {
			m.each(metric, "PredefinedMetricSpecification.", map[string]part{
				"ResourceLabel": nil, "PredefinedMetricType": func(n *node) { name = n },
			})
		},
		"CustomizedMetricSpecification": func(metric *node) {
			m.each(metric, "CustomizedMetricSpecification.", map[string]part{
				"MetricName": func(n *node) { name = n }, "Namespace": nil, "Dimensions": nil, "Unit": nil, "Statistic": func(n *node) { statistic = n },
				"Metrics": func(n *node) { name, each = n.awsMath() },
			})
		},
	})
	switch {
	case value == nil:
		r.problem(config.at, "the policy has no TargetValue")
	case name == nil:
		r.problem(config.at, "the policy names no metric: PredefinedMetricSpecification or CustomizedMetricSpecification is missing")
	default:
		m.rename([]*node{name})
		s, known := r.recognized(m, name)
		if each {
			s.of = ofMember
		}
		switch {
		case !known:
		case s.is == "cpu":
			m.follows("cpu", value.text+" %", "", name.at, value.at)
			if statistic != nil && statistic.text != "Average" {
				m.notes = append(m.notes, note{statistic.at, "the statistic " + quantity.Quote(statistic.text) + " is not modelled: the average of all members counts"})
			}
		default:
			r.follow(m, s, name, value, averaged, 0)
		}
	}
}

// awsMath finds the metric of an expression, and whether that divides it by the members, as the
// documentation's backlog per instance does. Where it does something else it stands for itself.
func (n *node) awsMath() (name *node, each bool) {
	metrics, returned := make(map[string]*node), (*node)(nil)
	for _, item := range n.items {
		if id := item.get("Id"); id != nil {
			if stat := item.get("MetricStat"); stat != nil && stat.get("Metric") != nil {
				metrics[id.text] = stat.get("Metric").get("MetricName")
			}
		}
		if data := item.get("ReturnData"); data == nil || data.text != "false" {
			returned = item
		}
	}
	if returned == nil {
		return n, false
	}
	expression := returned.get("Expression")
	if expression == nil {
		if id := returned.get("Id"); id != nil && metrics[id.text] != nil {
			return metrics[id.text], false
		}
		return returned, false
	}
	parts := regexp.MustCompile(`^\s*(\w+)\s*/\s*(\w+)\s*$`).FindStringSubmatch(expression.text)
	if parts == nil || metrics[parts[1]] == nil || metrics[parts[2]] == nil {
		return expression, false
	}
	members := []string{"RunningTaskCount", "DesiredTaskCount", "GroupInServiceInstances", "GroupDesiredCapacity"}
	if !slices.Contains(members, metrics[parts[2]].text) {
		return expression, false
	}
	return metrics[parts[1]], true
}

func (m *manifest) awsSeconds(key string) part {
	return func(n *node) { m.say(key, n.text+" s", n.at) }
}
