package importer

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// targetTrackingConfig returns the configuration of an AWS target tracking policy, or nil. The
// configuration is either n itself or nested in a put-scaling-policy document.
func targetTrackingConfig(n *node) *node {
	for _, key := range []string{"TargetTrackingScalingPolicyConfiguration", "TargetTrackingConfiguration"} {
		if inner := n.Use(key); inner != nil {
			return inner
		}
	}
	if n.Use("TargetValue") != nil {
		return n
	}
	return nil
}

// translateAWSPolicy translates a target tracking policy of Application Auto Scaling or EC2 Auto
// Scaling.
func (r *Importer) translateAWSPolicy(m *manifestImport, n *node) {
	m.setScalarKey("kind", "target_tracking", n.Position)
	config := targetTrackingConfig(n)
	if config != n {
		handlers := addIgnoredKeys(map[string]keyHandler{}, `TargetTrackingScalingPolicyConfiguration
			TargetTrackingConfiguration PolicyName PolicyARN PolicyType ServiceNamespace ResourceId ScalableDimension
			AutoScalingGroupName CreationTime Alarms Enabled ScalingTargetId Name AutoscalingGroupName
			EstimatedInstanceWarmup`)
		handlers["MaxCapacity"] = m.copyToKeyHandler("max")
		handlers["MinCapacity"] = func(n *node) {
			if n.Text != "0" { // Ignore a minimum of 0, because a group without members could never scale out.
				m.setKey("min", n)
			}
		}
		m.handleKeys(n, "", handlers)
	}
	var name, value, statistic *node
	isPerMember := false // Becomes true if the policy's expression divides the metric by the member count.
	m.handleKeys(config, "", map[string]keyHandler{
		"TargetValue":      func(n *node) { value = n },
		"ScaleOutCooldown": m.copySecondsToKeyHandler("scale_out_cooldown"),
		"ScaleInCooldown":  m.copySecondsToKeyHandler("scale_in_cooldown"),
		"DisableScaleIn": func(n *node) {
			if n.Text == "true" {
				// Disable scale-in by requiring more low readings than any run has.
				m.setScalarKey("low_points", "1000000000", n.Position)
			}
		},
		"PredefinedMetricSpecification": func(metric *node) {
			m.handleKeys(metric, "PredefinedMetricSpecification.", map[string]keyHandler{
				"ResourceLabel": nil, "PredefinedMetricType": func(n *node) { name = n },
			})
		},
		"CustomizedMetricSpecification": func(metric *node) {
			m.handleKeys(metric, "CustomizedMetricSpecification.", map[string]keyHandler{
				"MetricName": func(n *node) { name = n },
				"Namespace":  nil,
				"Dimensions": nil,
				"Unit":       nil,
				"Statistic":  func(n *node) { statistic = n },
				"Metrics":    func(n *node) { name, isPerMember = parseAWSMetricMath(n) },
			})
		},
	})
	switch {
	case value == nil:
		r.errorf(config.Position, "the policy has no TargetValue")
	case name == nil:
		r.errorf(config.Position,
			"the policy has no metric; add PredefinedMetricSpecification or CustomizedMetricSpecification")
	default:
		m.selectOverriddenMetric([]*node{name})
		s, known := r.identifyMetric(m, name)
		if isPerMember {
			s.granularity = perMember
		}
		switch {
		case !known:
		case s.measuredQuantity == "cpu":
			m.addMetric("cpu", value.Text+" %", "", name.Position, value.Position)
			if statistic != nil && statistic.Text != "Average" {
				m.warnings.add(statistic.Position, "the statistic "+quantity.Quote(statistic.Text)+
					" is not modelled; the average over all consumers is used")
			}
		default:
			r.addMonitoringMetric(m, s, name, value, aggregateAverage, 0)
		}
	}
}

var metricQuotientRegex = regex.Lazy(`^\s*(\w+)\s*/\s*(\w+)\s*$`)

// parseAWSMetricMath returns the metric of a CloudWatch metric math expression, and whether the
// expression divides it by the number of members, like "backlog per instance" in the AWS
// documentation. Any other expression is itself returned as the metric name.
func parseAWSMetricMath(n *node) (name *node, isPerMember bool) {
	metrics := make(map[string]*node)
	var returned *node
	for _, item := range n.Items {
		if id := item.Use("Id"); id != nil {
			metrics[id.Text] = item.Use("MetricStat", "Metric", "MetricName")
		}
		if !item.Use("ReturnData").HasText("false") {
			returned = item
		}
	}
	if returned == nil {
		return n, false
	}
	expression := returned.Use("Expression")
	if expression == nil {
		if id := returned.Use("Id"); id != nil && metrics[id.Text] != nil {
			return metrics[id.Text], false
		}
		return returned, false
	}
	parts := metricQuotientRegex().FindStringSubmatch(expression.Text)
	if parts == nil || metrics[parts[1]] == nil || metrics[parts[2]] == nil {
		return expression, false
	}
	memberCountMetrics := []string{
		"RunningTaskCount", "DesiredTaskCount", "GroupInServiceInstances", "GroupDesiredCapacity",
	}
	if !slices.Contains(memberCountMetrics, metrics[parts[2]].Text) {
		return expression, false
	}
	return metrics[parts[1]], true
}

func (m *manifestImport) copySecondsToKeyHandler(key string) keyHandler {
	return func(n *node) { m.setScalarKey(key, n.Text+" s", n.Position) }
}
