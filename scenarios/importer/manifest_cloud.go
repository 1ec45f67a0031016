package importer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// AWS scaling policies are often part of a template. CloudFormation templates use YAML tags that
// must be removed before parsing.

var cloudFormationTagRegex = regex.Lazy(`([\s\[,])![A-Z]\w+(\s)`)

// stripCloudFormationTags replaces tags such as !Ref and !Sub with spaces, which preserves column
// numbers.
func stripCloudFormationTags(text string) string {
	if !strings.Contains(text, "AWS::") {
		return text
	}
	return cloudFormationTagRegex().ReplaceAllStringFunc(text, func(tag string) string {
		return tag[:1] + strings.Repeat(" ", len(tag)-2) + tag[len(tag)-1:]
	})
}

// completeAWSPolicies copies the minimum capacity, the maximum capacity and the parameter defaults
// of a CloudFormation or Terraform template into the template's scaling policies. If exactly one of
// several policies tracks a modelled metric, only that policy is returned.
func (r *Importer) completeAWSPolicies(found, roots []*node) []*node {
	if len(found) == 0 || found[0].Use("kind") != nil {
		return found
	}
	modelled := slices.DeleteFunc(slices.Clone(found), usesUnmodelledMetric)
	if len(modelled) == 1 && len(found) > 1 {
		r.caveats.add(found[0].Position,
			"another policy in the file is ignored because its metric is not modelled; "+
				"Application Auto Scaling scales in only if all policies agree")
		found = modelled
	}
	parameters := make(map[string]*node)
	var bounds []*node
	for _, root := range roots {
		for _, e := range templateEntries(root) {
			switch value := e.Value; {
			case value.Use("Default") != nil:
				parameters[e.Key] = value.Use("Default")
			case value.Use("MaxCapacity") != nil:
				bounds = append(bounds, value)
			}
		}
	}
	if len(found) == 1 && len(bounds) == 1 {
		merged := *found[0]
		for _, key := range []string{"MinCapacity", "MaxCapacity"} {
			if value := bounds[0].Use(key); value != nil {
				merged.Entries = append(slices.Clone(merged.Entries), mapEntry{
					Key: key, Position: value.Position, Value: value,
				})
			}
		}
		found = []*node{&merged}
	}
	for _, policy := range found {
		substituteParameters(policy, parameters)
	}
	return found
}

// templateEntries returns the parameters and resources of a CloudFormation template, keyed by name.
func templateEntries(n *node) []mapEntry {
	all := slices.Clone(n.Use("Parameters").EntriesOrNil())
	for _, e := range n.Use("Resources").EntriesOrNil() {
		if properties := e.Value.Use("Properties"); properties != nil {
			all = append(all, mapEntry{Key: e.Key, Position: e.Position, Value: properties})
		}
	}
	// The file is the output of the AWS command describe-scalable-targets.
	for _, target := range n.Use("ScalableTargets").ItemsOrNil() {
		all = append(all, mapEntry{Position: target.Position, Value: target})
	}
	return all
}

// substituteParameters replaces references to template parameters with their default values.
func substituteParameters(n *node, parameters map[string]*node) {
	name := cmp.Or(n.Use("Ref"), n).Text
	if defaultValue := parameters[name]; defaultValue != nil {
		n.Kind = defaultValue.Kind
		n.Text = defaultValue.Text
		n.Entries = nil
		defaultValue.IsUsed = true
	}
	for _, value := range n.Values() {
		substituteParameters(value, parameters)
	}
}

// usesUnmodelledMetric reports whether an AWS policy tracks a metric that is known but not
// modelled, such as memory.
func usesUnmodelledMetric(n *node) bool {
	metric := targetTrackingConfig(n).Use("PredefinedMetricSpecification", "PredefinedMetricType")
	s, known := lookupMonitoringMetric(metric.TrimmedText())
	return known && s.measuredQuantity == ""
}
