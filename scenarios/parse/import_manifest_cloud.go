package parse

import (
	"regexp"
	"slices"
	"strings"
)

// A policy of AWS often stands in a template: of CloudFormation, whose tags no reader of YAML knows,
// or of Terraform, which is read into the form that CloudFormation has.

// withoutTags is a template of CloudFormation without !Ref, !Sub and the like. Columns stay.
func withoutTags(text string) string {
	if !strings.Contains(text, "AWS::") {
		return text
	}
	return regexp.MustCompile(`([\s\[,])![A-Z]\w+(\s)`).ReplaceAllStringFunc(text, func(tag string) string {
		return tag[:1] + strings.Repeat(" ", len(tag)-2) + tag[len(tag)-1:]
	})
}

// isTerraform reports whether a file has a policy in Terraform's language.
func isTerraform(text string) bool {
	return regexp.MustCompile(`(?m)^\s*resource\s+"aws_(app)?autoscaling_policy"`).MatchString(text)
}

// policies are those of AWS that scale a group, with what their template says beside them: the fewest
// and most members, and defaults of parameters.
func (r *reader) policies(found, roots []*node) []*node {
	if len(found) == 0 || found[0].get("kind") != nil {
		return found
	}
	if others := slices.DeleteFunc(slices.Clone(found), (*node).scalesByOther); len(others) == 1 && len(found) > 1 {
		r.doubts = append(r.doubts, note{found[0].at, "another policy of the file is left out, as what it follows is not modelled: Application Auto Scaling removes members only if all policies would"})
		found = others
	}
	parameters := make(map[string]*node)
	var bounds []*node
	for _, root := range roots {
		for _, e := range root.templates() {
			switch value := e.value; {
			case value.get("Default") != nil:
				parameters[e.key] = value.get("Default")
			case value.get("MaxCapacity") != nil:
				bounds = append(bounds, value)
			}
		}
	}
	if len(found) == 1 && len(bounds) == 1 {
		one := *found[0]
		for _, key := range []string{"MinCapacity", "MaxCapacity"} {
			if value := bounds[0].get(key); value != nil {
				one.entries = append(slices.Clone(one.entries), entry{key, value.at, value})
			}
		}
		found = []*node{&one}
	}
	for _, policy := range found {
		policy.fillIn(parameters)
	}
	return found
}

// templates are the parameters and the resources of a template, each by its name.
func (n *node) templates() []entry {
	var all []entry
	if parameters := n.get("Parameters"); parameters != nil {
		all = append(all, parameters.entries...)
	}
	if resources := n.get("Resources"); resources != nil {
		for _, e := range resources.entries {
			if properties := e.value.get("Properties"); properties != nil {
				all = append(all, entry{e.key, e.at, properties})
			}
		}
	}
	if targets := n.get("ScalableTargets"); targets != nil { // what describe-scalable-targets prints
		for _, target := range targets.items {
			all = append(all, entry{"", target.at, target})
		}
	}
	return all
}

// fillIn puts the defaults of parameters where a template refers to them.
func (n *node) fillIn(parameters map[string]*node) {
	refers := n.text
	if ref := n.get("Ref"); ref != nil {
		refers = ref.text
	}
	if is := parameters[refers]; is != nil {
		n.kind, n.text, n.entries = is.kind, is.text, nil
		is.used = true
	}
	for _, e := range n.entries {
		e.value.fillIn(parameters)
	}
	for _, item := range n.items {
		item.fillIn(parameters)
	}
}

// scalesByOther reports whether a policy follows what is known and not modelled, such as memory.
func (n *node) scalesByOther() bool {
	predefined := n.awsTarget().get("PredefinedMetricSpecification")
	if predefined == nil || predefined.get("PredefinedMetricType") == nil {
		return false
	}
	s, known := signalCalled(predefined.get("PredefinedMetricType").text)
	return known && s.is == ""
}

// terraform reads what Terraform's language has of blocks and plain values, in the form that
// CloudFormation has; expressions stay text.
func terraform(text string) *node {
	var (
		opens   = regexp.MustCompile(`^"?(\w+)"?((?:\s+"[^"]*")*)\s*=?\s*\{$`)
		within  = regexp.MustCompile(`^(\w+)\s*\{\s*(\w+)\s*=\s*(.*?)\s*\}$`)
		assigns = regexp.MustCompile(`^"?(\w+)"?\s*=\s*(.*?),?$`)
	)
	root := &node{kind: mapNode, at: place{line: 1, column: 1}}
	open := []*node{root}
	for i, line := range strings.Split(text, "\n") {
		plain := strings.TrimSpace(regexp.MustCompile(`\s(#|//).*$`).ReplaceAllString(" "+line, ""))
		at := place{line: i + 1, column: 1 + len(line) - len(strings.TrimLeft(line, " \t"))}
		last := open[len(open)-1]
		scalar := func(text string) *node { return &node{kind: scalarNode, at: at, text: strings.Trim(text, `"`)} }
		if m := within.FindStringSubmatch(plain); m != nil {
			last.block(pascal(m[1]), at).entries = []entry{{pascal(m[2]), at, scalar(m[3])}}
		} else if m := opens.FindStringSubmatch(plain); m != nil {
			if last == root {
				open = append(open, root.topLevel(m[1], strings.Fields(strings.ReplaceAll(m[2], `"`, " ")), at))
				continue
			}
			open = append(open, last.block(pascal(m[1]), at))
		} else if strings.HasPrefix(plain, "}") && len(open) > 1 {
			open = open[:len(open)-1]
		} else if m := assigns.FindStringSubmatch(plain); m != nil && !strings.ContainsAny(m[2][:min(1, len(m[2]))], "[{<") {
			last.entries = append(last.entries, entry{pascal(m[1]), at, scalar(m[2])})
		}
	}
	return root
}

// topLevel adds a resource or a variable of Terraform as CloudFormation has them.
func (n *node) topLevel(kind string, labels []string, at place) *node {
	name := strings.Join(labels, ".")
	if kind == "variable" {
		return n.section("Parameters", at).block("var."+name, at)
	}
	return n.section("Resources", at).block(name, at).block("Properties", at)
}

// section is the map under a key, which is made where there is none.
func (n *node) section(key string, at place) *node {
	if had := n.get(key); had != nil {
		return had
	}
	return n.block(key, at)
}

// block adds a map under a key; of several with one key it makes a list.
func (n *node) block(key string, at place) *node {
	one := &node{kind: mapNode, at: at}
	for i := range n.entries {
		if e := &n.entries[i]; e.key == key {
			if e.value.kind != listNode {
				e.value = &node{kind: listNode, at: e.at, items: []*node{e.value}}
			}
			e.value.items = append(e.value.items, one)
			return one
		}
	}
	n.entries = append(n.entries, entry{key, at, one})
	return one
}

// pascal writes target_value as TargetValue.
func pascal(snake string) string {
	name := camel(snake)
	return strings.ToUpper(name[:1]) + name[1:]
}
