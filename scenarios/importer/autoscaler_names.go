package importer

import (
	"slices"
	"strings"
	"unicode"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/format"
)

// KEDA and Kubernetes write keys in camelCase, enum values in CamelCase, and durations as a number
// of seconds. An autoscaler also accepts these spellings, so that they can be pasted into a
// scenario.

// CanonicalizeAutoscalerKeys returns a copy of an autoscaler node in which Kubernetes spellings are
// replaced by scenario spellings.
func (r *Importer) CanonicalizeAutoscalerKeys(n *node, parameters []autoscale.ConfigKey) *node {
	canonical := *n
	canonical.Entries = nil
	for _, e := range n.Entries {
		if isAutoscalerKeyOverridden(e, n, parameters) {
			continue
		}
		if name, unit := canonicalAutoscalerKey(e.Key, parameters); name != e.Key && e.Value.Kind == scalarNode {
			if slices.ContainsFunc(n.Entries, func(o mapEntry) bool {
				return o.Key == name && !isAutoscalerKeyOverridden(o, n, parameters)
			}) {
				r.errorf(e.Position, "%s and %s are two names for the same key; keep one", e.Key, name)
				continue
			}
			value := *e.Value
			switch unit { //nolint:exhaustive // values of other units need no conversion
			case autoscale.DurationValue, autoscale.IntervalValue:
				if quantity.IsNumber(value.Text) {
					value.Text += " s"
				}
			case autoscale.EnumValue:
				value.Text = toSnakeCase(value.Text)
			}
			e = mapEntry{Key: name, Position: e.Position, Value: &value}
		}
		canonical.Entries = append(canonical.Entries, e)
	}
	return &canonical
}

// isAutoscalerKeyOverridden reports whether a later --set assigns the same autoscaler key as e, possibly under
// an alias.
func isAutoscalerKeyOverridden(e mapEntry, n *node, parameters []autoscale.ConfigKey) bool {
	name, _ := canonicalAutoscalerKey(e.Key, parameters)
	return slices.ContainsFunc(n.Entries, func(other mapEntry) bool {
		otherName, _ := canonicalAutoscalerKey(other.Key, parameters)
		return otherName == name && other.Line < min(0, e.Line)
	})
}

// canonicalAutoscalerKey returns the scenario name and unit of a Kubernetes key. An unknown key is
// returned unchanged.
func canonicalAutoscalerKey(key string, parameters []autoscale.ConfigKey) (string, autoscale.ValueType) {
	switch key {
	case "minReplicaCount", "minReplicas":
		return "min", autoscale.IntValue
	case "maxReplicaCount", "maxReplicas":
		return "max", autoscale.IntValue
	}
	for _, p := range parameters {
		if p.Name == toSnakeCase(key) {
			return p.Name, p.Type
		}
	}
	return key, 0
}

// toSnakeCase converts lagThreshold to lag_threshold.
func toSnakeCase(camel string) string {
	var out strings.Builder
	for i, c := range camel {
		if unicode.IsUpper(c) && i > 0 {
			out.WriteByte('_')
		}
		out.WriteRune(unicode.ToLower(c))
	}
	return out.String()
}

// ToCamelCase converts lag_threshold to lagThreshold.
func ToCamelCase(snake string) string {
	head, rest, _ := strings.Cut(snake, "_")
	for part := range strings.SplitSeq(rest, "_") {
		head += format.Capitalize(part)
	}
	return head
}
