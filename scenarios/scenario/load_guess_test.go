package scenario_test

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const pipelineWithGuesses = `scenario: pipeline
duration: 60 s
cluster: {brokers: 3}
topics:
  - {name: raw, partitions: 3, replication_factor: 3}
  - {name: clean, partitions: 3, replication_factor: 3}
  - {name: known, partitions: 3, replication_factor: 3}
producers:
  - name: web.eu
    topic: raw
    rate: {shape: diurnal, peak: 100/s, peak_to_trough: 3} # guess: unknown
    record_size: 1 KiB
  - name: shop
    topic: known
    rate: 50/s # guess: a part of 100/s [share]
    record_size: 1 KiB # guess: unknown
consumers:
  - group: cleaner
    topics: [raw]
    forward: clean
    members: 1
    processing: {time: 1 ms, distribution: exponential} # guess: unknown
  - {group: sink, topics: [clean], members: 1, processing: 1 ms}
  - {group: billing, topics: [known], members: 1, processing: 1 ms}
  - group: audit-*
    count: 2
    topics: [known]
    members: 1
    processing: 1 ms # guess: unknown
`

func TestLagRestsOnTheGuessesUpstreamOfItsGroup(t *testing.T) {
	t.Parallel()
	const rate, cleaning = "producers.web.eu.rate.peak", "consumers.cleaner.processing.time"
	for _, c := range []struct {
		group, override string
		want            []string
	}{
		{"cleaner", "seed=1", []string{rate, cleaning}},
		{"sink", "seed=1", []string{rate, cleaning}},
		{"billing", "seed=1", nil},
		{"audit-2", "seed=1", []string{"consumers.audit-*.processing"}},
		{"sink", rate + "=500/s", []string{cleaning}},
		{"sink", "producers.*.rate=500/s", []string{cleaning}},
		{"sink", "producers.web.eu.rate.peak_to_trough=5", []string{rate, cleaning}},
		{"sink", "consumers.cleaner.processing=2ms", []string{rate}},
		{"audit-1", "consumers.audit-*.processing.time=2ms", nil},
	} {
		override, err := parse.OverrideFlag(c.override)
		if err != nil {
			t.Fatal(err)
		}
		options := parse.Options{Overrides: []scenario.Override{override}}
		spec, problems := parse.Scenario("pipeline", []byte(pipelineWithGuesses), options)
		if len(problems) > 0 {
			t.Fatal(problems)
		}

		group := slices.IndexFunc(spec.Groups, func(g scenario.Group) bool { return g.Name == c.group })
		var got []string
		for _, g := range spec.FilterGuessesBehindLag(spec.LoadGuesses(), []int{group}) {
			got = append(got, g.Path)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s with %s rests on %q, want %q", c.group, c.override, got, c.want)
		}
	}
}
