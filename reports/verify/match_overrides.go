package verify

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/internal/formats/yamltree"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// MatchOverrides finds the --set overrides that reproduce the scenario of a stored measurement. It
// starts from the original overrides and drops the seed, because predictions use their own. If
// defaults have changed since the measurement, or a 3.x cluster was measured as 4.0, it adds the former
// values. On success, it updates the scenario hash in measured and appends those values to the overrides
// listed there. The parse function parses the scenario with overrides and returns nil if it is invalid.
func MatchOverrides(
	measured *result.Set,
	original []scenario.Override,
	parse func([]scenario.Override) *scenario.Spec,
) (changes []scenario.Override, found bool) {
	wasMeasured := func(overrides []scenario.Override) bool {
		return HasHash(parse(overrides), measured.SpecSHA256) ||
			HasHash(parse(slices.Concat(restoreObjectives(measured), overrides)), measured.SpecSHA256)
	}

	unseeded := slices.DeleteFunc(slices.Clone(original), func(o scenario.Override) bool { return o.Path == "seed" })
	for _, defaults := range listFormerDefaults(parse(original)) {
		changes := slices.Concat(unseeded, defaults)
		spec := parse(changes)
		if spec == nil || (!wasMeasured(changes) && !wasMeasured(slices.Concat(original, defaults))) {
			continue
		}
		measured.SpecSHA256 = spec.SHA256
		for _, o := range defaults {
			measured.About.Overrides = append(measured.About.Overrides, o.String())
		}
		return changes, true
	}
	return nil, false
}

// restoreObjectives returns the override that gives a scenario the objectives with which it was measured. They are part
// of its hash, but do not affect a measurement, so they may be corrected afterwards.
func restoreObjectives(measured *result.Set) []scenario.Override {
	root, problems := yamltree.Read([]byte(measured.About.Text), false)
	if len(problems) > 0 {
		return nil
	}

	var quoted []string
	if list := root.Get("objectives"); list != nil {
		for _, item := range list.Items {
			quoted = append(quoted, strconv.Quote(item.Text))
		}
	}
	return []scenario.Override{{Path: "objectives", Value: "[" + strings.Join(quoted, ", ") + "]"}}
}

// HasHash reports whether a scenario has a hash, or had it in an earlier release. spec may be nil.
func HasHash(spec *scenario.Spec, hash string) bool {
	return spec != nil && (hash == spec.SHA256 || slices.Contains(spec.FormerHashes(), hash))
}

// listFormerDefaults returns each combination of former defaults with which a scenario may have been measured,
// starting with none. spec may be nil.
func listFormerDefaults(spec *scenario.Spec) [][]scenario.Override {
	former := [][]scenario.Override{nil}
	if spec == nil {
		return former
	}
	defaults := spec.LegacyDefaultOverrides()
	versions := spec.LegacyVersionOverrides()
	former = append(former, defaults, versions, slices.Concat(defaults, versions))
	if sessions := spec.LegacySessionOverrides(); len(sessions) > 0 {
		former = append(former, slices.Concat(versions, sessions), slices.Concat(defaults, versions, sessions))
	}
	if clients := spec.LegacyClientOverrides(); len(clients) > 0 {
		for _, others := range slices.Clone(former) {
			former = append(former, slices.Concat(others, clients))
		}
	}
	return former
}
