package result_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

func TestRacksAreCalledZonesIfTheScenarioDoes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		about result.About
		want  string
	}{
		{result.About{Text: "cluster: {racks: 3}\nfaults: [{kind: zone_loss, target: zone a}]"}, "zone"},
		{result.About{Text: "cluster: {zones: 3}"}, "zone"},
		{result.About{Overrides: []string{"faults=[{kind: rack_loss, target: zone a}]"}}, "zone"},
		{result.About{Text: "consumers: [{zones: all}]\nfaults: [{kind: rack_loss, target: rack a}]"}, "rack"},
		{result.About{Text: "cluster: {racks: 3} # try kind: zone_loss"}, "rack"},
		{result.About{}, "rack"},
	} {
		if got := c.about.RackNoun(); got != c.want {
			t.Errorf("%q with %q: got %q, want %q", c.about.Text, c.about.Overrides, got, c.want)
		}
	}
}
