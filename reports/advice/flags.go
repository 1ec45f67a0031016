package advice

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// applySetFlags returns a copy of a scenario with additional PATH=VALUE overrides applied. It
// returns nil if the resulting scenario is invalid or cannot be simulated.
func applySetFlags(spec *scenario.Spec, flags []string) *scenario.Spec {
	changes := slices.Clone(spec.Overrides)
	for _, flag := range flags {
		change, err := parse.OverrideFlag(flag)
		if err != nil {
			return nil
		}
		changes = append(changes, change)
	}
	changed, problems := parse.Scenario(spec.Source, []byte(spec.Text), parse.Options{Overrides: changes, ReadFile: parse.ReadFiles(spec.Files)})
	if len(problems) > 0 || len(changed.BlockingProblems()) > 0 {
		return nil
	}
	return changed
}

// addsMachines reports whether any of the --set flags changes a setting that costs hardware, such
// as the number of brokers, consumers or replicas, or the disk size.
func addsMachines(flags []string) bool {
	return slices.ContainsFunc(flags, func(flag string) bool {
		path := explain.FlagPath(flag)
		key := path[strings.LastIndexByte(path, '.')+1:]
		return slices.Contains([]string{"brokers", "controllers", "replication_factor", "members", "instances", "max", "min", "lag_threshold", "scale_down_stabilization_window", "disk"}, key)
	})
}

// changesAutoscaler reports whether any of the --set flags changes a setting of an autoscaler.
func changesAutoscaler(flags []string) bool {
	return slices.ContainsFunc(flags, func(flag string) bool { return strings.Contains(explain.FlagPath(flag), ".autoscaler.") })
}

// collapseFlags shortens a list of --set flags with wildcards, provided that the resulting scenario
// is identical. The flags for producers.app-1 to producers.app-30 become one for producers.app-*.
// Four or more flags that differ only in the name become one for producers.*.
func collapseFlags(original, changed *scenario.Spec, flags []string) []string {
	flags = replaceWithWildcards(original, changed, flags, regexp.MustCompile(`^([^=]*\D)\d+([^=\d]*=)`), 2)
	return replaceWithWildcards(original, changed, flags, regexp.MustCompile(`^(\w+\.)[^=]+?(\.(?:config|client_options|autoscaler|processing)\.[^=]+=|\.\w+=)`), 4)
}

// replaceWithWildcards replaces each set of at least minCount flags that differ only in the text
// between the two groups of variablePart with a single flag that has a * there.
func replaceWithWildcards(original, changed *scenario.Spec, flags []string, variablePart *regexp.Regexp, minCount int) []string {
	var patterns []string
	flagsByPattern := map[string][]string{}
	for _, flag := range flags {
		if pattern := variablePart.ReplaceAllString(flag, "$1*$2"); pattern != flag {
			if flagsByPattern[pattern] = append(flagsByPattern[pattern], flag); len(flagsByPattern[pattern]) == minCount {
				patterns = append(patterns, pattern)
			}
		}
	}
	for _, pattern := range patterns {
		shorter := slices.Clone(flags)
		shorter[slices.Index(shorter, flagsByPattern[pattern][0])] = pattern
		shorter = slices.DeleteFunc(shorter, func(flag string) bool { return slices.Contains(flagsByPattern[pattern], flag) })
		if spec := applySetFlags(original, shorter); spec != nil && spec.SHA256 == changed.SHA256 {
			flags = shorter
		}
	}
	return flags
}
