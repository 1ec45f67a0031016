package parse

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// twoClustersScenario returns a scenario with a standby cluster, a forwarding group and an
// evacuation.
func twoClustersScenario(t *testing.T) string {
	t.Helper()
	source, err := os.ReadFile("testdata/two-clusters.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return string(source)
}

// A producer's standby (failover) topic is looked up in another cluster. If producers and topics
// are repeated with count:, the n-th producer gets the n-th topic.
func TestResolvesTopicsAcrossClusters(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	s := mustParse(t, twoClustersScenario(t))
	for i := range 4 {
		p := &s.Producers[i]
		if p.Topic != i || p.Standby == nil ||
			*p.Standby != (scenario.Standby{Topic: 4 + i, After: 30 * time.Second, Back: 10 * time.Minute}) {
			t.Errorf("producer %+v with the standby %+v", p, p.Standby)
		}
		if to, back := s.EvacuationTopic(p, p.Topic, 1), s.EvacuationTopic(p, p.Topic, 2); to != 4+i || back != -1 {
			t.Errorf("producer %s goes to topics %d and %d, want %d and none", p.Name, to, back, 4+i)
		}
	}
	router := &s.Groups[0]
	indexer := &s.Groups[2]
	if router.Forward == nil || *router.Forward != 8 || router.Startup != 20*time.Second || indexer.Forward != nil {
		t.Errorf("router %+v, indexer %+v", router, indexer)
	}
	if indexer.State == nil ||
		*indexer.State != (scenario.GroupState{Size: 20e9, Checkpoint: time.Minute, Restore: 200e6}) {
		t.Errorf("state %+v", indexer.State)
	}
	if f := &s.Faults[2]; f.Target.Cluster != 0 || f.To != 1 || f.Duration != 2*time.Hour {
		t.Errorf("evacuation %+v", f)
	}
	if len(s.Warnings) > 0 {
		t.Errorf("warnings %v", s.Warnings)
	}
	var descriptions []string
	for i := range s.Faults {
		descriptions = append(descriptions, s.DescribeFault(&s.Faults[i]))
	}
	messages.Check(t, "faults", strings.Join(descriptions, "\n"))
}

func TestFeaturesOfSeveralClustersThatBatchModelLacks(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	s := mustParse(t, twoClustersScenario(t))
	if unsupported := s.UnsupportedBy(scenario.FlowModel); len(unsupported) > 0 {
		t.Errorf("a day lacks %+v", unsupported)
	}
	unsupported := s.UnsupportedBy(scenario.BatchModel)
	if len(unsupported) != 1 {
		t.Errorf("the batch model lacks %q, want 1 feature", unsupported)
	}
	checkProblems(t, messages, "batch model", unsupported)
}

// Each override in the table gives a valid but probably unintended scenario, and must cause one
// warning.
func TestWarnsAboutMultiClusterMistakes(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for set, want := range map[string]diag.Kind{
		"producers.app-*.standby.after=3 min":        "standby_too_late",
		"consumers.router-standby.topics=[events-1]": "standby_not_consumed",
		"faults.0.pause=15 min":                      "restart_too_slow",
	} {
		checkSingleWarning(t, messages, set, mustParse(t, twoClustersScenario(t), set).Warnings, want)
	}
	// Only one topic has a counterpart in the destination cluster; traffic to the other topics
	// stays in the evacuated cluster.
	partly := mustParse(t, twoClustersScenario(t), "producers.app-2.standby={topic: queries, cluster: search}",
		"faults.2.to=search").Warnings
	checkSingleWarning(t, messages, "faults.2.to=search", partly, "evacuation_incomplete")
}

// The startup time can be set on the group or on its autoscaler, and both give the same hash.
func TestStartupOnGroupEqualsStartupOnAutoscaler(t *testing.T) {
	t.Parallel()
	onAutoscaler := mustParse(t, smallScenario, "consumers.readers.autoscaler={kind: fixed, min: 2, startup: 5 s}")
	onGroup := mustParse(t, smallScenario, "consumers.readers.autoscaler={kind: fixed, min: 2}",
		"consumers.readers.startup=5 s")
	if onAutoscaler.SHA256 != onGroup.SHA256 || onAutoscaler.Groups[0].Startup != 5*time.Second ||
		onGroup.Groups[0].Autoscaler.Startup != 5*time.Second {
		t.Errorf("%+v, %+v", onAutoscaler.Groups[0], onGroup.Groups[0])
	}
}

// A consumer group that forwards records has its own producer. A producer entry with the group's
// name and no topic or rate configures that producer. If the entry has no settings, it does not
// change the scenario hash.
func TestForwardingGroupUsesProducerEntrySettings(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	with := func(producer string) string {
		return scenarioWithCluster("{brokers: 3}") + "  - {name: copy, partitions: 3, replication_factor: 3}\n" +
			"producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}" + producer + "]\n" +
			"consumers: [{group: g, topics: [t], members: 2, processing: {time: 1 ms}, forward: copy}, {group: h, " +
			"topics: [t, copy], members: 1, processing: {time: 1 ms}}]\n"
	}
	plain := mustParse(t, with(""))
	named := mustParse(t, with(", {name: g}"))
	configured := mustParse(t, with(", {name: g, config: {max.block.ms: 1000}}"))
	if plain.SHA256 != named.SHA256 || plain.SHA256 == configured.SHA256 || len(configured.Producers) != 1 {
		t.Errorf("hashes %s, %s and %s, producers %+v",
			plain.SHA256, named.SHA256, configured.SHA256, configured.Producers)
	}
	w := configured.Groups[0].Writer
	if w.Topic != 1 || w.Instances != 2 || w.Config.MaxBlock != time.Second || configured.Groups[1].Writer != nil {
		t.Errorf("%+v, %+v", w, configured.Groups[1].Writer)
	}
	connect := mustParse(t, with(", {name: g, config: {acks: 1}}"),
		"consumers.g.framework=connect").Groups[0].Writer.Config
	if connect.MaxBlock != scenario.Forever || connect.MaxInFlight != 1 || connect.Acks != scenario.AcksLeader {
		t.Errorf("a mirror of Kafka Connect writes with %+v", connect)
	}
	for _, producer := range []string{
		", {name: h}",
		", {name: g, instances: 3}",
		", {name: g}, {name: g}",
		", {name: g, record_size: 1 KB}",
	} {
		checkSingleProblem(t, messages, producer, mustReject(t, with(producer)))
	}
}
