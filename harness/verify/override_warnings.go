package verify

import (
	"slices"
	"strings"
)

// overrideWarnings returns a warning for each distinct difference between the --set overrides of a
// prediction and those of its measurement.
func overrideWarnings(all []*comparedScenario) []string {
	var out []string
	for _, s := range all {
		warning := describeOverrideMismatch(s.input.Predicted[0].About.Overrides, s.input.Measured.About.Overrides)
		if warning != "" && !slices.Contains(out, warning) {
			out = append(out, warning)
		}
	}
	return out
}

// describeOverrideMismatch describes the PATH=VALUE overrides that the prediction used but the
// measurement did not. It ignores the seed, and returns "" if there are none.
func describeOverrideMismatch(predicted, measured []string) string {
	path := func(override string) string {
		path, _, _ := strings.Cut(override, "=")
		return path
	}
	var with, instead []string
	for _, override := range predicted {
		if path(override) != "seed" && !slices.Contains(measured, override) {
			with = append(with, override)
		}
	}
	for _, override := range measured {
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
