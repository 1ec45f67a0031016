package parse

import (
	"regexp"
	"slices"
	"strings"
)

// AWS scaling policies are often part of a template. CloudFormation templates use YAML tags that
// must be removed before parsing. Terraform files are converted to CloudFormation's structure.

// stripCloudFormationTags replaces tags such as !Ref and !Sub with spaces, which preserves column
// numbers.
func stripCloudFormationTags(text string) string {
	if !strings.Contains(text, "AWS::") {
		return text
	}
	return regexp.MustCompile(`([\s\[,])![A-Z]\w+(\s)`).ReplaceAllStringFunc(text, func(tag string) string {
		return tag[:1] + strings.Repeat(" ", len(tag)-2) + tag[len(tag)-1:]
	})
}

// isTerraform reports whether text contains an autoscaling policy in Terraform syntax.
func isTerraform(text string) bool {
	return regexp.MustCompile(`(?m)^\s*resource\s+"aws_(app)?autoscaling_policy"`).MatchString(text)
}

// completeAWSPolicies copies the minimum capacity, the maximum capacity and the parameter defaults
// of a CloudFormation or Terraform template into the template's scaling policies. If exactly one of
// several policies tracks a modelled metric, only that policy is returned.
func (r *parser) completeAWSPolicies(found, roots []*node) []*node {
	if len(found) == 0 || found[0].Use("kind") != nil {
		return found
	}
	if modelled := slices.DeleteFunc(slices.Clone(found), usesUnmodelledMetric); len(modelled) == 1 && len(found) > 1 {
		r.caveats = append(r.caveats, positionedMessage{found[0].Position, "another policy in the file is ignored because its metric is not modelled; Application Auto Scaling scales in only if all policies agree"})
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
				merged.Entries = append(slices.Clone(merged.Entries), mapEntry{Key: key, Position: value.Position, Value: value})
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
	var all []mapEntry
	if parameters := n.Use("Parameters"); parameters != nil {
		all = append(all, parameters.Entries...)
	}
	if resources := n.Use("Resources"); resources != nil {
		for _, e := range resources.Entries {
			if properties := e.Value.Use("Properties"); properties != nil {
				all = append(all, mapEntry{Key: e.Key, Position: e.Position, Value: properties})
			}
		}
	}
	if targets := n.Use("ScalableTargets"); targets != nil { // The file is the output of the AWS command describe-scalable-targets.
		for _, target := range targets.Items {
			all = append(all, mapEntry{Key: "", Position: target.Position, Value: target})
		}
	}
	return all
}

// substituteParameters replaces references to template parameters with their default values.
func substituteParameters(n *node, parameters map[string]*node) {
	name := n.Text
	if ref := n.Use("Ref"); ref != nil {
		name = ref.Text
	}
	if defaultValue := parameters[name]; defaultValue != nil {
		n.Kind, n.Text, n.Entries = defaultValue.Kind, defaultValue.Text, nil
		defaultValue.IsUsed = true
	}
	for _, e := range n.Entries {
		substituteParameters(e.Value, parameters)
	}
	for _, item := range n.Items {
		substituteParameters(item, parameters)
	}
}

// usesUnmodelledMetric reports whether an AWS policy tracks a metric that is known but not
// modelled, such as memory.
func usesUnmodelledMetric(n *node) bool {
	predefined := targetTrackingConfig(n).Use("PredefinedMetricSpecification")
	if predefined == nil || predefined.Use("PredefinedMetricType") == nil {
		return false
	}
	s, known := lookupMonitoringMetric(predefined.Use("PredefinedMetricType").Text)
	return known && s.measuredQuantity == ""
}

// parseTerraform converts the blocks and literal values of a Terraform file into a tree with
// CloudFormation's structure. Expressions are kept as text.
func parseTerraform(text string) *node {
	var (
		blockStart  = regexp.MustCompile(`^"?(\w+)"?((?:\s+"[^"]*")*)\s*=?\s*\{$`)
		inlineBlock = regexp.MustCompile(`^(\w+)\s*\{\s*(\w+)\s*=\s*(.*?)\s*\}$`)
		assignment  = regexp.MustCompile(`^"?(\w+)"?\s*=\s*(.*?),?$`)
	)
	root := &node{Kind: mapNode, Position: position{Line: 1, Column: 1}}
	stack := []*node{root}
	for i, line := range strings.Split(text, "\n") {
		plain := strings.TrimSpace(regexp.MustCompile(`\s(#|//).*$`).ReplaceAllString(" "+line, ""))
		pos := position{Line: i + 1, Column: 1 + len(line) - len(strings.TrimLeft(line, " \t"))}
		last := stack[len(stack)-1]
		scalar := func(text string) *node { return &node{Kind: scalarNode, Position: pos, Text: strings.Trim(text, `"`)} }
		if m := inlineBlock.FindStringSubmatch(plain); m != nil {
			addMap(last, toPascalCase(m[1]), pos).Entries = []mapEntry{{Key: toPascalCase(m[2]), Position: pos, Value: scalar(m[3])}}
		} else if m := blockStart.FindStringSubmatch(plain); m != nil {
			if last == root {
				stack = append(stack, addTerraformBlock(root, m[1], strings.Fields(strings.ReplaceAll(m[2], `"`, " ")), pos))
				continue
			}
			stack = append(stack, addMap(last, toPascalCase(m[1]), pos))
		} else if strings.HasPrefix(plain, "}") && len(stack) > 1 {
			stack = stack[:len(stack)-1]
		} else if m := assignment.FindStringSubmatch(plain); m != nil && !strings.ContainsAny(m[2][:min(1, len(m[2]))], "[{<") {
			last.Entries = append(last.Entries, mapEntry{Key: toPascalCase(m[1]), Position: pos, Value: scalar(m[2])})
		}
	}
	return root
}

// addTerraformBlock adds a Terraform resource or variable under CloudFormation's Resources or
// Parameters, and returns its map.
func addTerraformBlock(n *node, kind string, labels []string, pos position) *node {
	name := strings.Join(labels, ".")
	if kind == "variable" {
		return addMap(getOrAddMap(n, "Parameters", pos), "var."+name, pos)
	}
	return addMap(addMap(getOrAddMap(n, "Resources", pos), name, pos), "Properties", pos)
}

// getOrAddMap returns the map under key, creating it if necessary.
func getOrAddMap(n *node, key string, pos position) *node {
	if existing := n.Use(key); existing != nil {
		return existing
	}
	return addMap(n, key, pos)
}

// addMap adds an empty map under key and returns it. Repeated keys become a list of maps.
func addMap(n *node, key string, pos position) *node {
	child := &node{Kind: mapNode, Position: pos}
	for i := range n.Entries {
		if e := &n.Entries[i]; e.Key == key {
			if e.Value.Kind != listNode {
				e.Value = &node{Kind: listNode, Position: e.Position, Items: []*node{e.Value}}
			}
			e.Value.Items = append(e.Value.Items, child)
			return child
		}
	}
	n.Entries = append(n.Entries, mapEntry{Key: key, Position: pos, Value: child})
	return child
}

// toPascalCase converts target_value to TargetValue.
func toPascalCase(snake string) string {
	name := toCamelCase(snake)
	return strings.ToUpper(name[:1]) + name[1:]
}
