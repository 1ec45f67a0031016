package linked

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	header = "scenario: s\nduration: 1 min\nrepository: .\n"

	testDraft = `scenario: s
duration: 1 min
cluster:
  brokers: 3 # source: values.yaml:1
  hardware:
    disk: 500 GiB # source: values.yaml:2
topics:
  - name: orders
    partitions: 6 # source: topics.yaml:5
    replication_factor: 3 # source: topics.yaml:6
  - name: audit
    partitions: 1 # source: topics.yaml:9
    replication_factor: 3 # source: topics.yaml:10
producers:
  - name: web
    topics: [orders] # source: web.yaml:1
    rate: {shape: diurnal, peak: 50/s, peak_to_trough: 3} # guess: no traffic file was read
    record_size: 1 KiB # guess: not read from the files
    config:
      acks: all # guess: only the name of the key suggests this setting; see web.yaml:2
consumers:
  - group: billing
    topics: [orders] # guess: no topic was found for this client
    members: 3 # source: billing.yaml:4
    processing: 1 ms # guess: time per record
faults: []
`
)

func complete(draft, own string) (*File, *scenario.Spec, []scenario.Problem) {
	f := Read("kafka/s.yaml", []byte(own))
	spec, problems := f.Parse(f.Complete([]byte(draft), nil, nil, nil), parse.Options{})
	return f, spec, problems
}

func mustComplete(t *testing.T, draft, own string) (*File, *scenario.Spec) {
	t.Helper()
	f, spec, problems := complete(draft, own)
	if spec == nil {
		t.Fatalf("%s\nhas the problems %v", own, problems)
	}
	return f, spec
}

func TestOnlyFilledValuesStopBeingGuesses(t *testing.T) {
	t.Parallel()
	const rate, processing = "producers.web.rate.peak", "consumers.billing.processing"
	for _, c := range []struct {
		own  string
		want []string
	}{
		{header, []string{rate, processing}},
		{string(Template([]byte(testDraft), Repository{Paths: []string{"."}})), []string{rate, processing}},
		{header + "producers: [{name: web, rate: 5/s}]", []string{processing}},
		{header + "producers: [{name: web, rate: {shape: diurnal, peak: ~}}]", []string{rate, processing}},
		{header + "consumers:\r\n- group: billing\r\n  processing:\r\n    time: 1 ms\r\n", []string{rate}},
		{header + "consumers: [{group: billing, processing: 2 ms}] # guess: mine", []string{rate, processing}},
		{header + "consumers: [{group: removed, processing: ~}]", []string{rate, processing}},
	} {
		_, spec := mustComplete(t, testDraft, c.own)
		var got []string
		for _, g := range spec.LoadGuesses() {
			got = append(got, g.Path)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s\nhas the guesses %v, want %v", c.own, got, c.want)
		}
	}
}

func TestOwnValuesExtendTheRepository(t *testing.T) {
	t.Parallel()
	_, got := mustComplete(t, testDraft, header+`cluster:
  racks: 3 # override
  hardware: m7g.large
  brokers: 3
producers:
  - name: legacy # override
    topic: audit
    rate: 5/s
    record_size: 100 B
consumers:
  - group: billing
    members: 5 # override
`)

	overrides, _ := parse.OverrideFlags([]string{
		"cluster.racks=3", "cluster.hardware.profile=m7g.large", "consumers.billing.members=5",
	})
	whole := strings.Replace(testDraft, "consumers:",
		"  - {name: legacy, topic: audit, rate: 5/s, record_size: 100 B}\nconsumers:", 1)
	want, _ := parse.Scenario("s", []byte(whole), parse.Options{Overrides: overrides})
	if got.SHA256 != want.SHA256 {
		t.Errorf("the whole scenario is\n%s", got.Text)
	}
}

func TestProblemsPointAtTheUsersLine(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ own, want string }{
		{header + "consumers: [{group: billing, members: 5}]", ":4:30: consumers.billing.members is 3 in billing.yaml:4"},
		{header + "topics: [{name: old, partitions: 2}]", ":4:10: topics: old is not in the repository"},
		{header + "producers:\n- {name: web}\n- {name: web}", ":6:3: producers has two entries for web"},
		{header + "producers:\n- {rate: 5/s}", ":5:3: producers: the entry has no name"},
		{header + "producers:\n- name: web\n  rate: fast", ":6:9: rate"},
		{header + "producers: 3", ":4:1: producers is"},
		{header + "cluster: {racks: 3} # override\nseed: x", ":5:7: seed"},
		{header + "cluster: {racks: 3}", ":4:11: cluster.racks: no rack awareness was found"},
		{header + "cluster: {zones: [a, b]}", ":4:11: cluster.zones: no rack awareness was found"},
		{"scenario: s\nduration: 1 min\nrepository: {path: ., env: prod}", ":3:23: repository: env is not valid"},
		{"scenario: s\nduration: 1 min\nrepository:", ":3:1: repository: the path is missing"},
		{"{scenario: s, repository: .}", ":1:15: repository: each top-level key must start its own line"},
		// The override makes a line of the repository invalid.
		{header + "cluster: {brokers: 2} # override", ":3:1: kafka/topics.yaml:6: "},
	} {
		_, _, problems := complete(testDraft, c.own)
		if len(problems) == 0 || !strings.HasPrefix(problems[0].Error(), "kafka/s.yaml"+c.want) {
			t.Errorf("%s\nhas the problems %v, want %s", c.own, problems, c.want)
		}
	}
}

func TestOwnZonesDoNotReplaceThoseOfTheRepository(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ cluster, own string }{
		{"brokers: [{rack: a}, {rack: a}, {rack: a}]", "racks: 3"},
		{"racks: 2 # source: values.yaml:3\n  brokers: 3", "zones: [a, b, c]"},
		{"brokers: 3 # guess: none was found\n ", "brokers: [{rack: a}, {rack: b}, {rack: c}]"},
		{"racks: 2\n  brokers: 3 # guess: none was found\n ", "brokers: [{az: a}, {az: b}, {az: c}]"},
	} {
		draft := strings.Replace(testDraft, "brokers: 3", c.cluster, 1)
		_, _, problems := complete(draft, header+"cluster: {"+c.own+"}")
		if len(problems) != 1 || !strings.Contains(problems[0].Message, overrideComment) {
			t.Errorf("%s beside %s has the problems %v", c.own, c.cluster, problems)
		}
	}
}

func TestAFigureIsInDoubtIfItsBasisChanges(t *testing.T) {
	t.Parallel()
	const own = header + `producers: [{name: web, rate: 5/s, config: {acks: all}}]
consumers: [{group: billing, members: 5}] # override
`
	_, before := mustComplete(t, testDraft, own)
	for _, c := range []struct{ old, changed, want string }{
		{"web.yaml:2", "web.yaml:7", ""},
		{"peak: 50/s", "peak: 33/s", ""},
		{"acks: all", "acks: 1", "producers.web.config.acks=all may be out of date"},
		{"partitions: 6 # source: topics.yaml:5", "partitions: 6 # guess: none", "the repository no longer determines topics.orders.partitions"},
		{"members: 3", "members: 1", "consumers.billing.members=5 may be out of date"},
		{"[orders] # source", "[orders, audit] # source", "producers.web.rate=5/s may be out of date"},
	} {
		f, now := mustComplete(t, strings.Replace(testDraft, c.old, c.changed, 1), own)
		doubts := f.FindNewDoubts(Earlier{Path: "kafka/s.yaml", Text: before.Text}, now)
		isReported := len(doubts) == 1 && doubts[0].Effect == WithholdsPass &&
			strings.HasPrefix(doubts[0].Message, c.want)
		if (c.want == "" && len(doubts) > 0) || (c.want != "" && !isReported) {
			t.Errorf("%s gives %v, want %q", c.changed, doubts, c.want)
		}
	}
}
