package parse

import (
	"slices"
	"strings"
	"unicode"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// KEDA and Kubernetes write their keys in camelCase, words in CamelCase, and times as a number
// of seconds. An autoscaler takes them beside its own, so that they can be pasted.

// ownNames is the node of an autoscaler with its own names for what Kubernetes calls otherwise.
func (r *reader) ownNames(n *node, parameters []autoscale.Key) *node {
	own := *n
	own.entries = nil
	for _, e := range n.entries {
		if isOverridden(e, n, parameters) {
			continue
		}
		if name, unit := nameOf(e.key, parameters); name != e.key && e.value.kind == scalarNode {
			if slices.ContainsFunc(n.entries, func(o entry) bool { return o.key == name && !isOverridden(o, n, parameters) }) {
				r.problem(e.at, "%s is what %s is, which is there too; keep one", e.key, name)
				continue
			}
			value := *e.value
			switch unit { //nolint:exhaustive // the others are written alike
			case autoscale.Time, autoscale.Span:
				if quantity.IsNumber(value.text) {
					value.text += " s"
				}
			case autoscale.Word:
				value.text = snake(value.text)
			}
			e = entry{name, e.at, &value}
		}
		own.entries = append(own.entries, e)
	}
	return &own
}

// isOverridden reports whether a later --set gives an autoscaler's entry a value under another of its names.
func isOverridden(e entry, n *node, parameters []autoscale.Key) bool {
	name, _ := nameOf(e.key, parameters)
	return slices.ContainsFunc(n.entries, func(other entry) bool {
		otherName, _ := nameOf(other.key, parameters)
		return otherName == name && other.at.line < min(0, e.at.line)
	})
}

// nameOf is the language's own name for a key of Kubernetes, or the key itself.
func nameOf(key string, parameters []autoscale.Key) (string, autoscale.Unit) {
	switch key {
	case "minReplicaCount", "minReplicas":
		return "min", autoscale.Whole
	case "maxReplicaCount", "maxReplicas":
		return "max", autoscale.Whole
	}
	for _, p := range parameters {
		if p.Name == snake(key) {
			return p.Name, p.Unit
		}
	}
	return key, 0
}

// snake writes lagThreshold as lag_threshold.
func snake(camel string) string {
	var out strings.Builder
	for i, c := range camel {
		if unicode.IsUpper(c) && i > 0 {
			out.WriteByte('_')
		}
		out.WriteRune(unicode.ToLower(c))
	}
	return out.String()
}

// camel writes lag_threshold as lagThreshold.
func camel(snake string) string {
	head, rest, _ := strings.Cut(snake, "_")
	for part := range strings.SplitSeq(rest, "_") {
		if part != "" {
			head += strings.ToUpper(part[:1]) + part[1:]
		}
	}
	return head
}
