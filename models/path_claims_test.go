package models_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
)

// randomPipeline returns a producer, a forwarding group and a final group with two faults. Every third pipeline
// forwards to a second cluster.
func randomPipeline(seed uint64) string {
	b := builder.New(seed, "guarantee", "pipelines")
	group := func() string {
		return "members: 2, processing: 1 ms, config: {auto.offset.reset: " + b.Pick("earliest", "earliest", "latest") +
			b.Pick("", ", isolation.level: read_committed") + "}"
	}
	faults := []string{
		"consumer_crash, target: member 1 of first", "consumer_crash, target: member 1 of last",
		"consumer_pause, target: member 1 of first",
		"producer_crash, target: producer p", "broker_crash, target: leader of a-0",
		"machine_loss, target: leader of b-0",
		"group_switch, target: members of first, offsets: " + b.Pick("translated", "latest", "earliest"),
		"group_switch, target: members of last, offsets: " + b.Pick("translated", "latest", "earliest"),
	}
	first := b.IntN(len(faults))
	second := (first + 1 + b.IntN(len(faults)-1)) % len(faults)
	clusters := "{east: {brokers: 3}}"
	other := "east"
	if seed%3 == 0 {
		clusters = "{east: {brokers: 3}, west: {brokers: 3}}"
		other = "west"
	}
	return strings.ReplaceAll(fmt.Sprintf(`scenario: pipeline
seed: %d
duration: 3 min
replications: 1
clusters: %s
topics:
  - {name: a, cluster: east, partitions: 2, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: b, cluster: OTHER, partitions: 2, replication_factor: 3, config: {min.insync.replicas: %s}}
producers: [{name: p, topic: a, rate: 20/s, record_size: 100 B, %s}]
consumers:
  - {group: first, cluster: east, topics: [a], forward: {topic: b, cluster: OTHER}, delivery: %s, %s}
  - {group: last, cluster: OTHER, topics: [b], %s, %s}
faults: [{at: 22 s, duration: 50 s, kind: %s}, {at: 93 s, duration: 20 s, kind: %s}]
`, seed, clusters, b.Pick("1", "2", "2"), b.Pick("source: outbox", "config: {acks: all}", "config: {acks: 1}"),
		b.Pick("exactly_once", "exactly_once", "at_least_once", "at_most_once"), group(),
		b.Pick("deduplicate: true", "delivery: at_least_once", "delivery: at_most_once"), group(), faults[first],
		faults[second]), "OTHER", other)
}

// randomFailover returns a group that moves to a mirror of its topic, in which a second producer writes too.
func randomFailover(seed uint64) string {
	b := builder.New(seed, "guarantee", "failovers")
	return fmt.Sprintf(`scenario: failover
seed: %d
duration: 3 min
replications: 1
clusters: {east: {brokers: 3, config: {min.insync.replicas: 2}}, west: {brokers: 3, config: {min.insync.replicas: 2}}}
topics: [{name: t, cluster: east, partitions: 2, replication_factor: 3}, {name: t, cluster: west, partitions: 2, replication_factor: 3}]
producers:
  - {name: e, topic: t, cluster: east, rate: 20/s, record_size: 100 B%s}
  - {name: w, topic: t, cluster: west, rate: 20/s, record_size: 100 B}
consumers:
  - {group: mm2, cluster: east, topics: [t], framework: connect, members: 1, processing: 1 ms, forward: {topic: t, cluster: west}}
  - {group: last, cluster: east, topics: [t], members: 2, processing: 1 ms, config: {auto.offset.reset: earliest}%s}
faults: [{at: 90 s, kind: group_switch, target: members of last, duration: 20 s, offsets: %s}%s]
`, seed, b.Pick("", ", source: outbox"), b.Pick("", ", deduplicate: true"),
		[...]string{"translated, every: 10 s", "latest", "earliest"}[seed%3],
		b.Pick("", ", {at: 90 s, kind: machine_loss, target: cluster east}"))
}

// checkClaims fails if a run has counted what the settings rule out. It returns the number of counts above 0, and
// of the counts that were ruled out.
func checkClaims(t *testing.T, claimed, counted *result.Path, where string) (positive, ruledOut int) {
	t.Helper()
	check := func(name, what string, isPossible bool, count result.Figure) {
		isCounted := count > 0 // The flow model leaves some counts unknown.
		if isCounted {
			positive++
		}
		if !isPossible {
			ruledOut++
			if isCounted {
				t.Errorf("%s cannot %s records, but has %g in %s", name, what, count, where)
			}
		}
	}
	check("the path", "lose", claimed.CanLose, counted.Lost)
	check("the path", "duplicate", claimed.CanDuplicate, counted.Duplicated)
	for i := range claimed.Steps {
		s := &claimed.Steps[i]
		check(s.Name, "lose", s.CanLose, counted.Steps[i].Lost)
		check(s.Name, "duplicate", s.CanDuplicate, counted.Steps[i].Duplicated)
	}
	return positive, ruledOut
}

func TestNoModelCountsWhatAStepCannotDo(t *testing.T) {
	t.Parallel()
	cache := &models.Cache{}
	positive := 0
	ruledOut := 0
	var texts []string
	for _, seed := range effort.Seeds(t, effort.Counts{Long: 24}) {
		texts = append(texts, randomPipeline(uint64(seed)))
	}
	for _, seed := range effort.Seeds(t, effort.Counts{Long: 3}) {
		texts = append(texts, randomFailover(uint64(seed)))
	}
	for _, text := range texts {
		spec := mustParse(t, "pipeline", []byte(text))
		for _, model := range []string{"batch", "flow"} {
			set, err := models.Simulate(context.Background(), spec, models.Options{
				Plane: model, Workers: 1, SamplesPerIncident: 1, Cache: cache,
			})
			if err != nil {
				t.Fatal(err)
			}
			// The result's own claims are no test, because it withdraws those that its runs disprove.
			for i, claimed := range guarantee.ForPaths(spec) {
				p, r := checkClaims(t, &claimed, &set.Paths[i], "the "+model+" model:\n"+text)
				positive += p
				ruledOut += r
			}
		}
	}
	t.Logf("%d counts are above 0, and %d are ruled out", positive, ruledOut)
	if !effort.IsMeasuring() && (positive == 0 || ruledOut == 0) {
		t.Error("the pipelines test nothing")
	}
}
