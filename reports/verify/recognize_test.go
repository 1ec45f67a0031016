package verify

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestWhatWasMeasuredIsRecognized by its hash: with the overrides of then, whatever its seed was, and also where a
// default has changed since. Another scenario of the same name is not taken for it.
func TestWhatWasMeasuredIsRecognized(t *testing.T) {
	t.Parallel()
	const source = `scenario: small
duration: 10 s
cluster: {brokers: 3}
topics: [{name: events, partitions: 1, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 1/s, record_size: 1 KiB, client: franz-go}]
`
	with := func(changes []scenario.Override) *scenario.Spec {
		spec, problems := scenarios.Parse("small.yaml", []byte(source), changes)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		return spec
	}
	acks := scenario.Override{Path: "producers.app.config.acks", Value: "1"}
	then := []scenario.Override{{Path: "seed", Value: "7"}, acks}
	former := with(then).FormerDefaults()
	if len(former) == 0 {
		t.Fatal("no default has changed for this scenario")
	}
	for name, c := range map[string]struct {
		measured, want []scenario.Override
	}{
		"as it is now":            {then, []scenario.Override{acks}},
		"with a former default":   {slices.Concat(then, former), slices.Concat([]scenario.Override{acks}, former)},
		"with something else set": {append(slices.Clip(then), scenario.Override{Path: "duration", Value: "20 s"}), nil},
	} {
		set := &result.Set{Header: result.Header{SpecSHA256: with(c.measured).SHA256}}
		changes, found := Recognize(set, then, with)
		if found != (c.want != nil) || !slices.Equal(changes, c.want) {
			t.Errorf("%s: %v, %t; want %v", name, changes, found, c.want)
		}
		if found && set.SpecSHA256 != with(c.want).SHA256 {
			t.Errorf("%s: it keeps the hash of its seed", name)
		}
	}
}
