package measure

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	docker "github.com/moby/moby/client"

	"github.com/kafkasim/kafkasim/harness/engine"
	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/load"
	"github.com/kafkasim/kafkasim/harness/realkafkatest"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestMain lets the test binary also run as a client process.
func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == "client-process" {
		if err := load.Main(context.Background(), os.Args[2], os.Stdin, os.Stdout, os.Stderr); err != nil {
			_, _ = fmt.Fprintln(os.Stderr, err)
			os.Exit(1) //nolint:forbidigo // TestMain sets the exit code of the process
		}
		return
	}
	os.Exit(m.Run()) //nolint:forbidigo // TestMain sets the exit code of the process
}

// realKafkaOptions returns the options for a measurement on real Kafka.
func realKafkaOptions(t *testing.T) Options {
	t.Helper()
	e, found := realkafkatest.RequireEngineAndImage(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return Options{
		Engine:        e,
		Image:         found,
		Repetitions:   1,
		Seed:          1,
		ClientCommand: []string{self, "client-process"},
		Version:       "test",
		Grid:          result.Grid{Step: time.Second, Count: 40},
		Log:           testLogWriter{t},
		RawDataDir:    t.TempDir(),
	}
}

// A testLogWriter writes to a test's log.
type testLogWriter struct{ t *testing.T }

func (w testLogWriter) Write(text []byte) (int, error) {
	w.t.Log(strings.TrimSpace(string(text)))
	return len(text), nil
}

// leaderCrashScenario uses every kind of client with both client libraries. A leader crashes while
// it serves acks=1 and acks=all producers and a group that forwards exactly once. The broker
// session timeout is short.
const leaderCrashScenario = `scenario: story
duration: 16 s
drain: 40 s
warmup: 1 s
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container, config: {broker.session.timeout.ms: 3000, broker.heartbeat.interval.ms: 500, offsets.topic.num.partitions: 3, transaction.state.log.num.partitions: 3}}
topics:
  - {name: safe, partitions: 2, replication_factor: 3, config: {min.insync.replicas: 2}, assignment: [[1, 2, 3], [2, 3, 1]]}
  - {name: fast, partitions: 1, replication_factor: 3, assignment: [[1, 3, 2]]}
  - {name: copied, partitions: 2, replication_factor: 3, config: {min.insync.replicas: 2}, assignment: [[1, 2, 3], [2, 3, 1]]}
producers:
  - {name: careful, topic: safe, instances: 2, rate: 200/s, record_size: 500 B, client: franz-go, config: {acks: all}, client_options: {metadata_min_age: 250 ms}}
  - {name: hasty, topic: fast, rate: 100/s, record_size: {mean: 400 B, p99: 2 KiB}, client: java, keys: {count: 100, skew: 0.9}, config: {acks: 1}}
consumers:
  - {group: readers, topics: [safe, fast], members: 2, protocol: cooperative, client: franz-go, processing: {time: 0.1 ms}, config: {session.timeout.ms: 6000, fetch.max.wait.ms: 500}, client_options: {metadata_min_age: 250 ms}}
  - {group: watchers, topics: [fast], members: 1, client: java, processing: {time: 0.1 ms}}
  - {group: copiers, topics: [safe], members: 1, forward: copied, delivery: exactly_once, client: franz-go, processing: {time: 0.1 ms}, config: {auto.offset.reset: earliest}}
faults:
  - {at: 4 s, kind: broker_crash, target: leader of safe-0, duration: 6 s}
  - {at: 8 s, kind: consumer_crash, target: member 2 of readers}
`

func mustParseScenario(t *testing.T, text string) *scenario.Spec {
	t.Helper()
	spec, problems := parse.Scenario("story.yaml", []byte(text), parse.Options{})
	for _, p := range problems {
		t.Fatal(p)
	}
	return spec
}

// singleMetricValue returns the value of a count or gauge that was observed exactly once.
func singleMetricValue(t *testing.T, set *result.Set, name string) float64 {
	t.Helper()
	m, found := set.Metric(name)
	if !found || len(m.PerRunValues("value")) != 1 {
		t.Fatalf("%s was not observed once: %v", name, m)
	}
	return m.PerRunValues("value")[0]
}

// TestRealLeaderCrash runs a scenario on real Kafka and checks the outcomes that must hold on any
// machine.
func TestRealLeaderCrash(t *testing.T) {
	o := realKafkaOptions(t)
	checkForwarding := func(ctx context.Context, m *measurement) error {
		return checkForwardedExactlyOnce(ctx, t, m.cluster, o.RawDataDir)
	}
	set, err := measureWithFinalStep(t.Context(), mustParseScenario(t, leaderCrashScenario), o, checkForwarding)
	// On a busy machine, a healthy broker can also exceed the 3 s session timeout. Retry such runs.
	for retries := 0; retries < 2 && err == nil && singleMetricValue(t, set, "fencings") > 1; retries++ {
		t.Log("more brokers were fenced than died; once more")
		o.RawDataDir = t.TempDir()
		set, err = measureWithFinalStep(t.Context(), mustParseScenario(t, leaderCrashScenario), o, checkForwarding)
	}
	if err != nil {
		t.Fatal(err)
	}
	if set.Origin != result.Measured || set.Replications != 1 {
		t.Errorf("origin %s, %d repetitions", set.Origin, set.Replications)
	}
	for name, want := range map[string]float64{
		// The producer "careful" uses acks=all, so it must not lose acknowledged records.
		"records.lost.acked{producer=careful}": 0,
		// No record may expire, because the outage is shorter than the delivery timeout.
		"records.lost.expired": 0,
		"records.phantom":      0,
		// The drain period is long enough for every outstanding record to complete.
		"records.in_flight_at_end": 0,
		"elections.unclean":        0,
		"fencings":                 1,
	} {
		if got := singleMetricValue(t, set, name); got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
	// Poisson arrivals at 300/s for 16 s give 4,800 records; allow 6 standard deviations.
	if n := singleMetricValue(t, set, "records.generated"); !(n >= 4380 && n <= 5220) {
		t.Errorf("%v records were generated, want about 4,800", n)
	}
	// The leader is fenced 3 s after its last heartbeat, which was at most 0.5 s before the crash.
	// The controller checks every 375 ms. A busy machine may take a second longer.
	if m, _ := set.Metric(
		"leader.failover",
	); len(m.Quantiles) == 0 || !(m.Quantiles[0].Value >= 2.4) ||
		!(m.Mean <= 5) {
		t.Errorf("leader.failover %+v, want 2.5 to 3.4 s", m.Quantiles)
	}
	if got := singleMetricValue(t, set, "elections.clean"); !(got >= 2) {
		t.Errorf("%v clean elections, want one for each partition that the dead broker led", got)
	}
	if got := singleMetricValue(t, set, "rebalances"); !(got >= 1) {
		t.Errorf("%v rebalances, want the one after the session of the dead member", got)
	}
	if got := singleMetricValue(t, set, "rebalance.pause"); !(got >= 2.5 && got <= 16) {
		t.Errorf("the pause was %v s, want about the session of 6 s", got)
	}
	kept, err := os.ReadDir(o.RawDataDir + "/story/repetition-1")
	if err != nil || len(kept) < 6 {
		t.Errorf("kept %v, %v; want journals, four nodes' logs and a metadata log", kept, err)
	}
	checkNoContainersLeft(t, o.Engine)
}

// checkForwardedExactlyOnce fails the test unless a read_committed consumer sees exactly one
// forwarded record for each record of the topic "safe". The forwarding group's journals map each
// forwarded record to its original.
func checkForwardedExactlyOnce(ctx context.Context, t *testing.T, l *liveCluster, rawDataDir string) error {
	t.Helper()
	back, err := l.readFinalLogState(ctx, l.cluster.BootstrapServers())
	if err != nil {
		return err
	}
	type logPosition struct{ partition, offset int64 }
	originals := map[journal.RecordID]logPosition{}
	// The error is ignored, because Glob fails only on a malformed pattern.
	files, _ := filepath.Glob(rawDataDir + "/story/repetition-1/journals/consumer-2-*.journal")
	for _, path := range files {
		file, err := journal.Read(path)
		if err != nil {
			return err
		}
		for _, e := range file.Entries {
			if e.Kind == journal.RecordSent {
				originals[e.RecordID] = logPosition{int64(e.Partition), e.Offset}
			}
		}
	}
	written := 0
	forwardCounts := map[logPosition]int{}
	for at, log := range back.recordsByPartition {
		switch l.spec.Topics[at.Topic].Name {
		case "safe":
			written += len(log)
		case "copied":
			for _, r := range log {
				forwardCounts[originals[r.ID]]++
			}
		}
	}
	for at, n := range forwardCounts {
		if n != 1 {
			t.Errorf("the record at %+v has %d copies", at, n)
		}
	}
	if len(forwardCounts) != written || written == 0 {
		t.Errorf("%d records of %d have a copy", len(forwardCounts), written)
	}
	return nil
}

// TestRealInterruptReturnsPartialResults cancels a measurement during the load. The results so far must be returned,
// marked as partial, and no containers may remain.
func TestRealInterruptReturnsPartialResults(t *testing.T) {
	const singleBrokerScenario = `scenario: alone
duration: 16 s
cluster: {kafka: "4.3", brokers: 1, controllers: 0, hardware: container, features: {eligible_leader_replicas: false}}
topics: [{name: t, partitions: 1, replication_factor: 1}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 500 B, client: franz-go}]
`
	o := realKafkaOptions(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o.OnProgress = func(p Progress) {
		if strings.HasSuffix(p.Step, runningLoad.String()) {
			cancel()
		}
	}
	set, err := Measure(ctx, mustParseScenario(t, singleBrokerScenario), o)
	if !errors.Is(err, context.Canceled) {
		t.Errorf("interrupted: %v", err)
	}
	if set == nil || !set.Partial || set.Replications != 0 {
		t.Errorf("interrupted before the first repetition was done: %+v", set)
	}
	checkNoContainersLeft(t, o.Engine)
}

// checkNoContainersLeft fails the test if a kafkasim container still exists.
func checkNoContainersLeft(t *testing.T, e *engine.Engine) {
	t.Helper()
	list, err := e.Client().ContainerList(context.WithoutCancel(t.Context()), docker.ContainerListOptions{All: true})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range list.Items {
		if slices.ContainsFunc(c.Names, func(n string) bool { return strings.HasPrefix(n, "/kafkasim-") }) {
			t.Errorf("left behind: %v", c.Names)
		}
	}
}

func TestRealPacketLossLeavesNoGapInTheSamples(t *testing.T) {
	text, err := os.ReadFile("testdata/lossy-broker.yaml")
	if err != nil {
		t.Fatal(err)
	}
	set, err := Measure(t.Context(), mustParseScenario(t, string(text)), realKafkaOptions(t))
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range set.Warnings {
		t.Log(w.Text)
		if strings.Contains(w.Detail, "high watermark") {
			t.Error("the injected fault counts as a disturbance")
		}
	}
	// A retransmission timeout is at least 0.2 s, and some of the thousands of requests lose several in a row.
	if stall := singleMetricValue(t, set, "produce.stall"); !(stall > 1) {
		t.Errorf("writes stalled for %v s, as if no packet had been lost", stall)
	}
}
