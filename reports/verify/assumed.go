package verify

import (
	"slices"
	"strings"
)

// assumed says what was predicted with, where something else was measured.
func assumed(all []*comparedScenario) []string {
	var out []string
	for _, s := range all {
		words := assumption(s.in.Predicted[0].About.Overrides, s.in.Measured.About.Overrides)
		if words != "" && !slices.Contains(out, words) {
			out = append(out, words)
		}
	}
	return out
}

// assumption says which of the overrides now, PATH=VALUE each, were others then; "" if
// none was, but for the seed.
func assumption(now, then []string) string {
	path := func(override string) string {
		path, _, _ := strings.Cut(override, "=")
		return path
	}
	var with, instead []string
	for _, override := range now {
		if path(override) != "seed" && !slices.Contains(then, override) {
			with = append(with, override)
		}
	}
	for _, override := range then {
		if slices.ContainsFunc(with, func(other string) bool { return path(other) == path(override) }) {
			instead = append(instead, override)
		}
	}
	switch {
	case len(with) == 0:
		return ""
	case len(instead) == 0:
		return "predicted with " + strings.Join(with, " and ") + ", and measured without"
	}
	return "predicted with " + strings.Join(with, " and ") + ", and measured with " + strings.Join(instead, " and ")
}
