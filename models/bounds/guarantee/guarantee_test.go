package guarantee

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// safeScenario is a scenario in which every guarantee holds.
const safeScenario = `scenario: shop
duration: 1 min
cluster: {brokers: 6, racks: 3, controllers: 3}
topics: [{name: orders, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: checkout, topic: orders, rate: 100/s, record_size: 1 KiB, client: java}]
consumers: [{group: billing, topics: [orders], members: 2, processing: {time: 1 ms}, client: java, config: {auto.offset.reset: earliest}}]
`

func mustParse(tb testing.TB, source string, set ...string) *scenario.Spec {
	tb.Helper()
	var overrides []scenario.Override
	for _, text := range set {
		o, err := parse.OverrideFlag(text)
		if err != nil {
			tb.Fatal(err)
		}
		overrides = append(overrides, o)
	}
	spec, problems := parse.Scenario("test.yaml", []byte(source), parse.Options{Overrides: overrides})
	if len(problems) > 0 {
		tb.Fatal(parse.RenderProblems([]byte(source), problems))
	}
	return spec
}

func TestAllGuaranteesHoldInSafeSetup(t *testing.T) {
	t.Parallel()
	all := ForScenario(mustParse(t, safeScenario))
	if len(all) != len(Kinds) {
		t.Errorf("%d guarantees of %d kinds", len(all), len(Kinds))
	}
	for i := range all {
		g := &all[i]
		if _, kept := g.Summary("rack"); !kept || g.Words == "" || len(g.Settings) == 0 {
			t.Errorf("%+v", *g)
		}
	}
}

// TestSettingChangeWeakensOnlyAffectedGuarantees checks that each changed setting is reported with
// its own description, which names the setting, and that unchanged guarantees are not reported.
func TestSettingChangeWeakensOnlyAffectedGuarantees(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	good := mustParse(t, safeScenario)
	for _, c := range []struct {
		set, wantSetting string
		wantKinds        []string
	}{
		{"producers.checkout.config.acks=1", "acks=1", []string{AckedReplicas, NoDuplicates, OrderedRetries}},
		{
			"topics.orders.replication_factor=2",
			"replication_factor=2",
			[]string{BrokerOutageTolerance, RackOutageTolerance},
		},
		{"topics.orders.config.min.insync.replicas=1", "min.insync.replicas=1", []string{AckedReplicas}},
		{
			"topics.orders.config.unclean.leader.election.enable=true",
			"unclean.leader.election.enable=true",
			[]string{CleanElections},
		},
		{
			"producers.checkout.config.enable.idempotence=false",
			"enable.idempotence=false",
			[]string{NoDuplicates, OrderedRetries},
		},
		{"cluster.racks=2", "racks=2", []string{RackLossTolerance, RackOutageTolerance}},
		{"cluster.controllers=1", "controllers=1", []string{RackOutageTolerance}},
		{
			"cluster.features.eligible_leader_replicas=false",
			"eligible_leader_replicas=false",
			[]string{PowerLossSafety},
		},
		{"topics.orders.config.retention.ms=60000", "retention.ms=60000", []string{RetentionTime}},
		{"topics.orders.config.retention.bytes=1048576", "retention.bytes=1048576", []string{RetentionBytes}},
		{"consumers.billing.commit=before_processing", "commit=before_processing", []string{NoSkippedRecords}},
		{"consumers.billing.delivery=at_most_once", "delivery=at_most_once", []string{NoSkippedRecords}},
		{"consumers.billing.config.auto.offset.reset=latest", "auto.offset.reset=latest", []string{OffsetReset}},
	} {
		other := mustParse(t, safeScenario, c.set)
		weaker := compareSpecs(good, other).Weaker
		var found []string
		for _, w := range weaker {
			found = append(found, w.Kind)
			if !slices.Contains(w.Settings, c.wantSetting) || !strings.Contains(w.Description, c.wantSetting) ||
				len(w.AffectedTopicsAndClients) != 1 {
				t.Errorf("%s: %s: %+v", c.set, w.Kind, w)
			}
		}
		if !slices.Equal(found, c.wantKinds) {
			t.Errorf("%s makes %v weaker, want %v", c.set, found, c.wantKinds)
		} else {
			messages.Check(t, c.set, weaker[0].Description)
		}
		if back := compareSpecs(other, good).Stronger; len(back) != len(weaker) {
			t.Errorf("%s: taken back it makes %d guarantees stronger, and %d weaker before",
				c.set, len(back), len(weaker))
		}
	}
}

const manyTopicsScenario = `scenario: many
duration: 1 min
cluster: {brokers: 6, racks: 3, controllers: 3}
topics:
  - {name: events-*, count: 300, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: audit, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app-*, count: 300, topic: events-*, rate: 1/s, record_size: 1 KiB, client: java}
  - {name: copier, topics: [events-*, audit], rate: 1/s, record_size: 1 KiB, client: java}
consumers: [{group: readers-*, count: 300, topics: [events-*], members: 1, processing: {time: 1 ms}, client: java}]
`

// TestTopicsAndClientsWithSameSettingsShareWildcardLabel also checks that a topic with different
// settings is listed by name, whichever scenario is the baseline of the comparison.
func TestTopicsAndClientsWithSameSettingsShareWildcardLabel(t *testing.T) {
	t.Parallel()
	before := ForScenario(mustParse(t, manyTopicsScenario))
	if len(before) != len(Kinds) {
		t.Errorf("%d guarantees of %d kinds, though all topics are alike", len(before), len(Kinds))
	}
	want := []string{"app-* → events-*", "copier → events-*", "copier → audit"}
	if !slices.Equal(before[0].Subjects, want) {
		t.Errorf("subjects %q, want %q", before[0].Subjects, want)
	}
	after := mustParse(t, manyTopicsScenario, "topics.events-7.replication_factor=2")
	weaker := compareSpecs(mustParse(t, manyTopicsScenario), after).Weaker
	if len(weaker) != 2 ||
		!slices.Equal(weaker[0].AffectedTopicsAndClients, []string{"app-7 → events-7", "copier → events-7"}) {
		t.Fatalf("with another events-7: %+v", weaker)
	}
	stronger := compareSpecs(after, mustParse(t, manyTopicsScenario)).Stronger
	if len(stronger) != 2 || !slices.Equal(stronger[0].AffectedTopicsAndClients, weaker[0].AffectedTopicsAndClients) {
		t.Errorf("with events-7 as the others again: %+v", stronger)
	}
}

func TestRenamedNumberedTopicsArePairedByNumber(t *testing.T) {
	t.Parallel()
	renamed := strings.NewReplacer("events", "orders", "app-", "web-").Replace(manyTopicsScenario)
	weaker := compareSpecs(mustParse(t, manyTopicsScenario),
		mustParse(t, renamed, "producers.web-7.config.acks=1")).Weaker
	if len(weaker) == 0 {
		t.Fatal("no guarantee is weaker")
	}
	golden.NewMessages(t).Check(t, "subjects", strings.Join(weaker[0].AffectedTopicsAndClients, "\n"))
}

func compareSpecs(before, after *scenario.Spec) Diff {
	was := NewSetup(before)
	is := NewSetup(after)
	return Compare(was, is, MatchTopics(was, is, was.AllTopicIndices(), is.AllTopicIndices(), AnySimilarity))
}

func TestSameTopicNameInTwoClustersIsDistinct(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	all := ForScenario(mustParse(t, `scenario: two
duration: 1 min
clusters: {main: {brokers: 3, racks: 3}, spare: {brokers: 3, racks: 3}}
topics:
  - {name: events, cluster: main, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: events, cluster: spare, partitions: 1, replication_factor: 1}
producers: [{name: app, topic: events, cluster: main, rate: 1/s, record_size: 1 KiB, client: java, standby: {topic: events}}]
`))
	if all[0].Level != 1 || all[1].Level != 2 {
		t.Errorf("copies: %+v", all[:2])
	}
	messages.Check(t, "1 replica", all[0].DescribeScope())
	messages.Check(t, "2 replicas", all[1].DescribeScope())
}

func BenchmarkForScenario(b *testing.B) {
	var topics strings.Builder
	for _, first := range "abcdefghij" {
		for _, second := range "abcdefghij" {
			for _, third := range "abcdefghij" {
				topics.WriteString("  - {name: " + string([]rune{first, second, third}) +
					", partitions: 100, replication_factor: 3}\n")
			}
		}
	}
	names := strings.ReplaceAll(strings.ReplaceAll(topics.String(), "  - {name: ", ""),
		", partitions: 100, replication_factor: 3}\n", ", ")
	spec := mustParse(b,
		"scenario: large\nduration: 1 min\ncluster: {brokers: 60, racks: 3}\ntopics:\n"+topics.String()+
			"producers: [{name: app, topics: ["+strings.TrimSuffix(names, ", ")+
			"], rate: 1/s, record_size: 1 KiB, client: java}]\n")
	for b.Loop() {
		ForScenario(spec)
	}
}
