package render

import (
	"maps"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chart"
)

// A chart is rendered several times for each values file. This file keeps its vendored subcharts from taking most
// of that time.

// An archiveCache holds the prepared charts of the archives that the last job has loaded, by path.
type archiveCache map[string]loadedArchive

type loadedArchive struct {
	bytes string
	chart *chart.Chart // only copies of it are rendered
}

// evictUnused removes the archives that are not among the files of a job.
func (c archiveCache) evictUnused(texts map[string]string) {
	maps.DeleteFunc(c, func(name string, a loadedArchive) bool { return texts[name] != a.bytes })
}

// cloneChart copies the parts of a chart that Helm changes when it processes the dependencies.
func cloneChart(c *chart.Chart) *chart.Chart {
	clone := *c
	metadata := *c.Metadata
	metadata.Keywords = slices.Clone(metadata.Keywords)
	metadata.Dependencies = slices.Clone(metadata.Dependencies)
	for i, d := range metadata.Dependencies {
		if d != nil {
			metadata.Dependencies[i] = new(*d)
		}
	}
	clone.Metadata = &metadata
	clone.Values, _ = cloneValue(c.Values).(map[string]any)
	clone.SetDependencies()
	for _, sub := range c.Dependencies() {
		clone.AddDependency(cloneChart(sub))
	}
	return &clone
}

func cloneValue(value any) any {
	switch v := value.(type) {
	case map[string]any:
		clone := maps.Clone(v)
		for key, child := range v { // order: only a map is filled
			clone[key] = cloneValue(child)
		}
		return clone
	case []any:
		clone := slices.Clone(v)
		for i, child := range v {
			clone[i] = cloneValue(child)
		}
		return clone
	}
	return value
}

// emptyDisabledSubcharts removes the defaults of the subcharts that a condition turns off. Helm copies them
// several times before it evaluates the conditions.
func emptyDisabledSubcharts(root *chart.Chart, values map[string]any) {
	for _, sub := range root.Dependencies() {
		if isDisabled(root, sub.Name(), values) {
			sub.Values = map[string]any{}
			sub.SetDependencies()
		}
	}
}

// isDisabled reports whether Helm is certain to drop a subchart, without needing its defaults for another's condition.
func isDisabled(root *chart.Chart, name string, values map[string]any) (found bool) {
	all := root.Metadata.Dependencies
	for _, d := range all {
		if d == nil || d.Name != name {
			continue
		}
		first, _, _ := strings.Cut(strings.TrimSpace(d.Condition), ",")
		value, isSet := lookUp(values, first)
		if !isSet {
			value, _ = lookUp(root.Values, first)
		}
		if isEnabled, isBool := value.(bool); d.Alias != "" || !isBool || isEnabled ||
			slices.ContainsFunc(all, func(other *chart.Dependency) bool {
				return other != nil && other != d && strings.Contains(other.Condition, name+".")
			}) {
			return false
		}
		found = true
	}
	return found
}

// lookUp returns the value at a path with dots. isSet is also true if a null or a scalar replaces a map on the path.
func lookUp(values map[string]any, path string) (value any, isSet bool) {
	key, rest, isNested := strings.Cut(path, ".")
	value, isSet = values[key]
	if !isNested {
		return value, isSet
	}
	if nested, isMap := value.(map[string]any); isMap {
		return lookUp(nested, rest)
	}
	return nil, isSet
}
