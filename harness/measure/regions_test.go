package measure

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/harness/cluster"
	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios"
)

func shippedSource(t *testing.T, name string) string {
	t.Helper()
	e, found := scenarios.ByName(name)
	if !found {
		t.Fatalf("there is no scenario %s", name)
	}
	return string(e.Source)
}

func TestCheckRejectsWhatTwoClustersCannotRun(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	source := shippedSource(t, "regions-failover")
	for _, name := range scenarios.Suites()["regions"] {
		if err := Check(mustParseScenario(t, shippedSource(t, name))); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, c := range []struct{ from, to string }{
		{
			"framework: connect, members: 1, startup: 4 s, processing: {time: 0.05 ms}, " +
				"config: {offset.flush.interval.ms: 5000}",
			"members: 1, processing: 1 ms",
		},
		{
			"cluster: west, partitions: 2, replication_factor: 1, assignment: [[1], [1]]",
			"cluster: west, partitions: 3, replication_factor: 1",
		},
		{"location: east, rate", "location: west, rate"},
		{"rate: 200/s", "standby: {topic: payments, after: 5 s}, rate: 200/s"},
		{"target: cluster east}", "target: cluster east, duration: 5 s}"},
		{"kind: machine_loss, target: cluster east", "kind: broker_stop, target: broker 1, cluster: east"},
		{"every: 2 s", "every: 1500 ms"},
	} {
		checkUnsupported(t, messages, c.to, strings.Replace(source, c.from, c.to, 1))
	}
}

func TestOneRunningClusterCannotServeAsTwoRegions(t *testing.T) {
	t.Parallel()
	spec := mustParseScenario(t, shippedSource(t, "regions-failover"))
	_, err := Measure(t.Context(), spec, Options{Repetitions: 1, Cluster: &cluster.Cluster{}})
	golden.NewMessages(t).Check(t, "error", fmt.Sprint(err))
}

// TestDrainWaitsOnlyForSurvivingRegion has no watermarks of east (topic 0), and 5 records in each partition of west.
func TestDrainWaitsOnlyForSurvivingRegion(t *testing.T) {
	t.Parallel()
	const west, ledgerGroup = 1, 1
	spec := mustParseScenario(t, shippedSource(t, "regions-failover"))
	at := time.Unix(1, 0)
	for _, c := range []struct {
		name              string
		lostAt, stoppedAt time.Time
		positionInWest    int64
		wantDrained       bool
	}{
		{"east is only unreachable", time.Time{}, at, 5, false},
		{"the group has not started in west", at, at, 0, false},
		{"the group has read west to the end", at, at, 5, true},
		{"the group stays in east", at, time.Time{}, 0, true},
	} {
		r := &repetition{spec: spec, progressTracker: newProgressTracker(), monitor: &clusterMonitor{
			latestWatermarks: map[ledger.Partition]ledger.HighWatermarkReading{},
		}}
		for p := range int32(spec.Topics[west].Partitions) {
			partition := ledger.Partition{Topic: west, Partition: p}
			// It stays fresh.
			r.monitor.latestWatermarks[partition] = ledger.HighWatermarkReading{
				At: time.Now().Add(time.Hour), HighWatermark: 5,
			}
			r.progressTracker.nextOffsets[groupPartition{ledgerGroup, partition}] = c.positionInWest
		}
		faults := injectedFaults{{FaultIndex: 0, InjectedAt: c.lostAt}, {FaultIndex: 1, InjectedAt: c.stoppedAt}}
		if got := r.areAllTopicsConsumed(faults); got != c.wantDrained {
			t.Errorf("%s: drained is %t, want %t", c.name, got, c.wantDrained)
		}
	}
}

func TestOnlySourceTasksStoreMirrorPositions(t *testing.T) {
	t.Parallel()
	got, ok := decodeMirrorPosition(&kgo.Record{
		Key:       []byte(`["MirrorSourceConnector",{"cluster":"east","partition":1,"topic":"payments"}]`),
		Value:     []byte(`{"offset":41}`),
		Timestamp: time.Unix(3, 0),
	})
	want := (journal.Entry{Kind: journal.OffsetCommitted, AtUnixNanos: 3e9, Partition: 1, Offset: 42})
	if !ok || got != want {
		t.Errorf("got %+v, %v; want %+v", got, ok, want)
	}
	if got, ok := decodeMirrorPosition(&kgo.Record{
		Key:   []byte(`["MirrorCheckpointConnector",{"group":"ledger-1","partition":1,"topic":"payments"}]`),
		Value: []byte(`{"offset":0}`),
	}); ok {
		t.Errorf("a checkpoint was read as the position %+v", got)
	}
}

// TestRealFailover checks the outcomes of a failover that must hold on any machine. It takes more than a minute.
func TestRealFailover(t *testing.T) {
	set, err := Measure(t.Context(), mustParseScenario(t, shippedSource(t, "regions-failover")), realKafkaOptions(t))
	if err != nil {
		t.Fatal(err)
	}
	repeated := singleMetricValue(t, set, "records.duplicated.consumed{group=ledger}")
	delivered := singleMetricValue(t, set, "records.delivered")
	skipped := singleMetricValue(t, set, "records.lost.skipped")
	if skipped != 0 || repeated == 0 || !(repeated <= 0.75*delivered) {
		t.Errorf("of %v records, %v were skipped and %v repeated; translated offsets repeat only the latest",
			delivered, skipped, repeated)
	}
	if rto := singleMetricValue(t, set, "rto.consumers"); !(rto >= 4) {
		t.Errorf("the RTO is %v s, but the group was stopped for 4 s", rto)
	}
	if delay, _ := set.Metric("regions.delay"); !(delay.PerRunValues("p50")[0] >= 0.03) {
		t.Errorf("records crossed the link in %v s, which is less than half a round trip", delay.PerRunValues("p50"))
	}
}
