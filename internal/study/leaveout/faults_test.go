package leaveout

import (
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestEveryFaultKindHasItsOwnNoun(t *testing.T) {
	t.Parallel()
	isTaken := map[string]bool{"": true}
	for _, kind := range scenario.AllFaultKinds {
		noun := faultNouns[kind]
		if isTaken[noun] {
			t.Errorf("%s has the noun %q", kind, noun)
		}
		isTaken[noun] = true
	}
}
