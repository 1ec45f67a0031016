package verify

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// MatchOverrides finds the overrides that reproduce the measured scenario. They are the original
// overrides without the seed, since predictions use their own, plus the former values of defaults
// that have changed since the measurement. On success it updates the measured Set's hash to match
// and adds the former defaults to its overrides. The parse function parses the scenario with
// overrides and returns nil if it is invalid.
func MatchOverrides(measured *result.Set, original []scenario.Override, parse func([]scenario.Override) *scenario.Spec) (changes []scenario.Override, found bool) {
	hash := func(changes []scenario.Override) string {
		if spec := parse(changes); spec != nil {
			return spec.SHA256
		}
		return ""
	}
	former := [][]scenario.Override{nil, nil}
	if spec := parse(original); spec != nil {
		former[1] = spec.LegacyDefaultOverrides()
	}
	unseeded := slices.DeleteFunc(slices.Clone(original), func(o scenario.Override) bool { return o.Path == "seed" })
	for _, defaults := range former {
		changes := slices.Concat(unseeded, defaults)
		unseededHash := hash(changes)
		if measured.SpecSHA256 != unseededHash && measured.SpecSHA256 != hash(slices.Concat(original, defaults)) {
			continue
		}
		measured.SpecSHA256 = unseededHash
		for _, o := range defaults {
			measured.About.Overrides = append(measured.About.Overrides, o.String())
		}
		return changes, true
	}
	return nil, false
}
