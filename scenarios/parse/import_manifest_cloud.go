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
	if len(found) == 0 || found[0].get("kind") != nil {
		return found
	}
	if modelled := slices.DeleteFunc(slices.Clone(found), (*node).usesUnmodelledMetric); len(modelled) == 1 && len(found) > 1 {
		r.caveats = append(r.caveats, positionedMessage{found[0].pos, "another policy in the file is ignored because its metric is not modelled; Application Auto Scaling scales in only if all policies agree"})
		found = modelled
	}
	parameters := make(map[string]*node)
	var bounds []*node
	for _, root := range roots {
		for _, e := range root.templateEntries() {
			switch value := e.value; {
			case value.get("Default") != nil:
				parameters[e.key] = value.get("Default")
			case value.get("MaxCapacity") != nil:
				bounds = append(bounds, value)
			}
		}
	}
	if len(found) == 1 && len(bounds) == 1 {
		merged := *found[0]
		for _, key := range []string{"MinCapacity", "MaxCapacity"} {
			if value := bounds[0].get(key); value != nil {
				merged.entries = append(slices.Clone(merged.entries), mapEntry{key, value.pos, value})
			}
		}
		found = []*node{&merged}
	}
	for _, policy := range found {
		policy.substituteParameters(parameters)
	}
	return found
}

// templateEntries returns the parameters and resources of a CloudFormation template, keyed by name.
func (n *node) templateEntries() []mapEntry {
	var all []mapEntry
	if parameters := n.get("Parameters"); parameters != nil {
		all = append(all, parameters.entries...)
	}
	if resources := n.get("Resources"); resources != nil {
		for _, e := range resources.entries {
			if properties := e.value.get("Properties"); properties != nil {
				all = append(all, mapEntry{e.key, e.pos, properties})
			}
		}
	}
	if targets := n.get("ScalableTargets"); targets != nil { // The file is the output of the AWS command describe-scalable-targets.
		for _, target := range targets.items {
			all = append(all, mapEntry{"", target.pos, target})
		}
	}
	return all
}

// substituteParameters replaces references to template parameters with their default values.
func (n *node) substituteParameters(parameters map[string]*node) {
	name := n.text
	if ref := n.get("Ref"); ref != nil {
		name = ref.text
	}
	if defaultValue := parameters[name]; defaultValue != nil {
		n.kind, n.text, n.entries = defaultValue.kind, defaultValue.text, nil
		defaultValue.wasRead = true
	}
	for _, e := range n.entries {
		e.value.substituteParameters(parameters)
	}
	for _, item := range n.items {
		item.substituteParameters(parameters)
	}
}

// usesUnmodelledMetric reports whether an AWS policy tracks a metric that is known but not
// modelled, such as memory.
func (n *node) usesUnmodelledMetric() bool {
	predefined := n.targetTrackingConfig().get("PredefinedMetricSpecification")
	if predefined == nil || predefined.get("PredefinedMetricType") == nil {
		return false
	}
	s, known := lookupMonitoringMetric(predefined.get("PredefinedMetricType").text)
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
	root := &node{kind: mapNode, pos: position{line: 1, column: 1}}
	stack := []*node{root}
	for i, line := range strings.Split(text, "\n") {
		plain := strings.TrimSpace(regexp.MustCompile(`\s(#|//).*$`).ReplaceAllString(" "+line, ""))
		pos := position{line: i + 1, column: 1 + len(line) - len(strings.TrimLeft(line, " \t"))}
		last := stack[len(stack)-1]
		scalar := func(text string) *node { return &node{kind: scalarNode, pos: pos, text: strings.Trim(text, `"`)} }
		if m := inlineBlock.FindStringSubmatch(plain); m != nil {
			last.addMap(toPascalCase(m[1]), pos).entries = []mapEntry{{toPascalCase(m[2]), pos, scalar(m[3])}}
		} else if m := blockStart.FindStringSubmatch(plain); m != nil {
			if last == root {
				stack = append(stack, root.addTerraformBlock(m[1], strings.Fields(strings.ReplaceAll(m[2], `"`, " ")), pos))
				continue
			}
			stack = append(stack, last.addMap(toPascalCase(m[1]), pos))
		} else if strings.HasPrefix(plain, "}") && len(stack) > 1 {
			stack = stack[:len(stack)-1]
		} else if m := assignment.FindStringSubmatch(plain); m != nil && !strings.ContainsAny(m[2][:min(1, len(m[2]))], "[{<") {
			last.entries = append(last.entries, mapEntry{toPascalCase(m[1]), pos, scalar(m[2])})
		}
	}
	return root
}

// addTerraformBlock adds a Terraform resource or variable under CloudFormation's Resources or
// Parameters, and returns its map.
func (n *node) addTerraformBlock(kind string, labels []string, pos position) *node {
	name := strings.Join(labels, ".")
	if kind == "variable" {
		return n.getOrAddMap("Parameters", pos).addMap("var."+name, pos)
	}
	return n.getOrAddMap("Resources", pos).addMap(name, pos).addMap("Properties", pos)
}

// getOrAddMap returns the map under key, creating it if necessary.
func (n *node) getOrAddMap(key string, pos position) *node {
	if existing := n.get(key); existing != nil {
		return existing
	}
	return n.addMap(key, pos)
}

// addMap adds an empty map under key and returns it. Repeated keys become a list of maps.
func (n *node) addMap(key string, pos position) *node {
	child := &node{kind: mapNode, pos: pos}
	for i := range n.entries {
		if e := &n.entries[i]; e.key == key {
			if e.value.kind != listNode {
				e.value = &node{kind: listNode, pos: e.pos, items: []*node{e.value}}
			}
			e.value.items = append(e.value.items, child)
			return child
		}
	}
	n.entries = append(n.entries, mapEntry{key, pos, child})
	return child
}

// toPascalCase converts target_value to TargetValue.
func toPascalCase(snake string) string {
	name := toCamelCase(snake)
	return strings.ToUpper(name[:1]) + name[1:]
}
