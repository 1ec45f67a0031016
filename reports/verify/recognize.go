package verify

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Recognize finds the overrides with which a scenario is the one that was measured: those of then, but for the
// seed, as predictions have their own, and the defaults that have changed since. The measured Set gets the hash
// that the scenario has with them, and names the former defaults. With parses the scenario with overrides; nil: it
// is not valid.
func Recognize(measured *result.Set, then []scenario.Override, with func([]scenario.Override) *scenario.Spec) (changes []scenario.Override, found bool) {
	hash := func(changes []scenario.Override) string {
		if spec := with(changes); spec != nil {
			return spec.SHA256
		}
		return ""
	}
	former := [][]scenario.Override{nil, nil}
	if spec := with(then); spec != nil {
		former[1] = spec.FormerDefaults()
	}
	unseeded := slices.DeleteFunc(slices.Clone(then), func(o scenario.Override) bool { return o.Path == "seed" })
	for _, defaults := range former {
		changes := slices.Concat(unseeded, defaults)
		own := hash(changes)
		if measured.SpecSHA256 != own && measured.SpecSHA256 != hash(slices.Concat(then, defaults)) {
			continue
		}
		measured.SpecSHA256 = own
		for _, o := range defaults {
			measured.About.Overrides = append(measured.About.Overrides, o.String())
		}
		return changes, true
	}
	return nil, false
}
