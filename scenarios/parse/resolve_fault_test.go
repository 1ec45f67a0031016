package parse

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// If the parser does not check a key, a fault that omits it reaches the model with a zero value.
func TestEveryKeyOfAFaultKindIsChecked(t *testing.T) {
	t.Parallel()
	for _, traits := range scenario.AllFaultTraits {
		for _, key := range slices.Concat(traits.YAMLSyntax.RequiredKeys, traits.YAMLSyntax.OptionalKeys) {
			if !slices.Contains(kindSpecificFaultKeys, key) {
				t.Errorf("fault kind %s has the key %s, which is missing from kindSpecificFaultKeys", traits.Name, key)
			}
		}
	}
}
