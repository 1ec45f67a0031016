package verify

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestMatchOverridesFindsMeasuredScenario checks that a measured scenario is matched by its hash
// regardless of its seed, even if a default has changed since. A different scenario with the same
// name must not match.
func TestMatchOverridesFindsMeasuredScenario(t *testing.T) {
	t.Parallel()
	const source = `scenario: small
duration: 10 s
cluster: {brokers: 3}
topics: [{name: events, partitions: 1, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 1/s, record_size: 1 KiB, client: franz-go}]
`
	parseWith := func(changes []scenario.Override) *scenario.Spec {
		spec, problems := parse.Scenario("small.yaml", []byte(source), parse.Options{Overrides: changes})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		return spec
	}
	acks := scenario.Override{Path: "producers.app.config.acks", Value: "1"}
	original := []scenario.Override{{Path: "seed", Value: "7"}, acks}
	former := parseWith(original).LegacyDefaultOverrides()
	if len(former) == 0 {
		t.Fatal("no default has changed for this scenario")
	}
	for name, c := range map[string]struct {
		measured, want []scenario.Override
	}{
		"as it is now":          {original, []scenario.Override{acks}},
		"with a former default": {slices.Concat(original, former), slices.Concat([]scenario.Override{acks}, former)},
		"with something else set": {
			append(slices.Clip(original), scenario.Override{Path: "duration", Value: "20 s"}), nil,
		},
	} {
		set := &result.Set{Header: result.Header{SpecSHA256: parseWith(c.measured).SHA256}}
		changes, found := MatchOverrides(set, original, parseWith)
		if found != (c.want != nil) || !slices.Equal(changes, c.want) {
			t.Errorf("%s: %v, %t; want %v", name, changes, found, c.want)
		}
		if found && set.SpecSHA256 != parseWith(c.want).SHA256 {
			t.Errorf("%s: it keeps the hash of its seed", name)
		}
	}
}

func TestMeasurementsMatchAfterACloudProfileHasChanged(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("s.yaml", []byte(`scenario: s
duration: 10 s
runs: 1
cluster: {brokers: 3, hardware: m7g.xlarge}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	for commit, hash := range map[string]string{
		"3239631": "cd61dc0e8320c0ebcb8d1694dac5dca99b8cfe4d75c83f056abcd0fa472fa5d0",
		"af7f972": "fa7bd2f970ff28dd5e5146d0cfaf7b2070553627851d1b0eaab8a7bcb82cd431",
	} {
		set := &result.Set{Header: result.Header{SpecSHA256: hash}}
		if _, found := MatchOverrides(set, nil, func([]scenario.Override) *scenario.Spec { return spec }); !found {
			t.Errorf("a measurement by commit %s does not match its scenario", commit)
		}
	}
}
