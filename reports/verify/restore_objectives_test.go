package verify_test

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/verify"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestMeasurementOutlivesOnlyAChangeOfObjectives(t *testing.T) {
	const original = `scenario: s
duration: 1 min
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KB}]
objectives: [max(produce.stall) < 20 s]
`
	parserOf := func(text string) func([]scenario.Override) *scenario.Spec {
		return func(overrides []scenario.Override) *scenario.Spec {
			spec, _ := parse.Scenario("s.yaml", []byte(text), parse.Options{Overrides: overrides})
			return spec
		}
	}

	for number, want := range map[string]bool{"20": true, "10": false} {
		var measured result.Set
		measured.SpecSHA256 = parserOf(original)(nil).SHA256
		measured.About.Text = original
		changed := strings.Replace(original, number, "30", 1)
		if _, found := verify.MatchOverrides(&measured, nil, parserOf(changed)); found != want {
			t.Errorf("found is %t for\n%s", found, changed)
		}
	}
}
