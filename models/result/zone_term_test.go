package result_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

func TestRacksAreCalledZonesIfTheScenarioDoes(t *testing.T) {
	t.Parallel()
	const (
		racks = "rack loss: rack a, one of 3 racks (racks=3, client.rack, topic rack-events); writes need 1 rack."
		zones = "zone loss: zone a, one of 3 zones (racks=3, client.rack, topic rack-events); writes need 1 zone."
	)
	for _, c := range []struct {
		about result.About
		want  string
	}{
		{result.About{Text: "cluster: {racks: 3}\nfaults: [{kind: zone_loss, target: zone a}]"}, zones},
		{result.About{Text: "cluster: {zones: 3}"}, zones},
		{result.About{Overrides: []string{"faults=[{kind: rack_loss, target: zone a}]"}}, zones},
		{result.About{Text: "consumers: [{zones: all}]\nfaults: [{kind: rack_loss, target: rack a}]"}, racks},
		{result.About{Text: "cluster: {racks: 3} # try kind: zone_loss"}, racks},
		{result.About{}, racks},
	} {
		if got := c.about.UseScenarioTerms()(racks); got != c.want {
			t.Errorf("%q with %q: got %q, want %q", c.about.Text, c.about.Overrides, got, c.want)
		}
	}
}
