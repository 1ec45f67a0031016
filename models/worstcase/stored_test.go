package worstcase_test

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/worstcase"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// Each of three brokers has the only replica of one partition.
func TestLostDiskLosesWhatThePartitionRetains(t *testing.T) {
	t.Parallel()
	const week = 7 * 24 * 3600
	for name, c := range map[string]struct {
		changes []string
		want    float64
		isRead  bool
		model   string
	}{
		"a week":     {want: 6 * week / 3, model: "batch"},
		"compaction": {changes: []string{"topics.t.config={cleanup.policy: compact, retention.ms: 3600000}"}, want: 6 * week / 3, model: "batch"},
		"size":       {changes: []string{"topics.t.config.retention.bytes=1000000"}, want: 1e6 / 100, model: "batch"},
		"mean rate":  {changes: []string{"producers.p.rate={shape: diurnal, peak: 10/s, peak_to_trough: 5}"}, want: 6 * week / 3, model: "batch"},
		"flow model": {changes: []string{"producers.p.rate=60000/s", "producers.p.instances=300", "cluster.hardware=i3en.3xlarge"}, want: 6e4 * week / 3, model: "flow"},
		"read":       {changes: []string{"consumers=[{group: g, topics: [t], members: 1, processing: 1 ms}]"}, want: 6 * week / 3, isRead: true, model: "batch"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec := mustParse(t, safeScenario, append([]string{
				"topics=[{name: t, partitions: 3, replication_factor: 1}]",
				"producers.p.rate=6/s",
				"producers.p.keys={count: 1000000}",
			}, c.changes...)...)
			w := mustSearch(t, spec, worstcase.Options{Faults: 1, BudgetShare: 0.01})[0]

			loss := w.Truncated
			if ratio := loss.OlderRecords / c.want; !(math.Abs(ratio-1) < 0.01) ||
				loss.Model != c.model { // Keys are slightly uneven.
				t.Errorf(
					"%q wipes %g records in the %s model, want %g",
					loss.Story,
					loss.OlderRecords,
					loss.Model,
					c.want,
				)
			}
			if !(loss.OlderRecords < loss.Found && loss.Found <= float64(loss.Bound)) {
				t.Errorf(
					"found %g, of which %g are older, with a bound of %g",
					loss.Found,
					loss.OlderRecords,
					loss.Bound,
				)
			}
			if loss.Other == nil || loss.Other.Found == 0 || loss.Other.OlderRecords != 0 {
				t.Errorf("the worst other sequence is %+v, want a loss of power", loss.Other)
			}
			if (w.Acked.OlderRecords == 0) != c.isRead {
				t.Errorf("%g older records count as unread", w.Acked.OlderRecords)
			}
		})
	}
}

func TestWipedPipelineLosesEachStoredRecordOnce(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, safeScenario,
		"topics=[{name: t, partitions: 1, replication_factor: 1, assignment: [[1]]}, "+
			"{name: copy, partitions: 1, replication_factor: 1, assignment: [[1]]}]",
		"consumers=[{group: g, topics: [t], members: 1, processing: 1 ms, forward: copy}]")
	w := mustSearch(t, spec, worstcase.Options{Faults: 1, BudgetShare: 0.01})[0]
	loss := &w.Truncated
	if want := 5.0 * 7 * 24 * 3600; loss.OlderRecords != want {
		t.Errorf("%q wipes %g records, want %g", loss.Story, loss.OlderRecords, want)
	}

	// The other log still has the same records.
	for _, retention := range w.Retentions {
		other := &result.WorstCase{Retentions: result.Retentions{{Topic: retention.Topic, Age: time.Hour}}}
		if got := w.AtShorterRetention(loss, other).Found; !(math.Abs(got-loss.Found) < 1) {
			t.Errorf("a shorter retention of %s changes the loss from %g to %g", retention.Topic, loss.Found, got)
		}
	}
}

func TestReplayIgnoresObjectivesOnTopics(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, safeScenario, "producers.p.config.acks=1", "worst_case={duration: 20 s}",
		`objectives=["loss.worst.acked{topic=t,faults=1} == 0"]`)
	replay, err := worstcase.FindReplay(t.Context(), spec, worstcase.ReplayOptions{Faults: 1, FirstAt: 5 * time.Second})
	if err != nil || len(replay.Faults) == 0 {
		t.Errorf("got %+v, %v", replay, err)
	}
}

// The worst sequence is found for the producer with acks=1, but wipes the other topics, which have stored far more.
func TestPreventionIsForTheTopicThatLosesMost(t *testing.T) {
	t.Parallel()
	effort.Long(t)
	spec := mustParse(t, `scenario: my-cluster
duration: 24 h
cluster: {kafka: 3.9, brokers: 6, controllers: 3, racks: 3, config: {min.insync.replicas: 2}}
topics:
  - {name: orders, partitions: 12, replication_factor: 3}
  - {name: page-views, partitions: 24, replication_factor: 3, config: {retention.ms: 86400000}}
  - {name: order-audit, partitions: 6, replication_factor: 3}
producers:
  - {name: shop, topic: orders, rate: 3000/s, record_size: 1 KiB}
  - {name: tracker, topic: page-views, rate: 3000/s, record_size: 1 KiB, config: {acks: 1, linger.ms: 20}}
  - {name: auditor, topic: order-audit, rate: 3000/s, record_size: 1 KiB}
`)

	loss := mustSearch(t, spec, worstcase.Options{Faults: 2, BudgetShare: 0.2})[1].Acked
	if len(loss.Prevention) == 0 || strings.Contains(loss.Subject, "tracker") {
		t.Errorf("the prevention %q is for %q, want one for the topics with acks=all", loss.Prevention, loss.Subject)
	}
}

// The same fault hits both topics, and is found for the busier one first.
func TestPreventionIsForTheProducersOfANamedTopic(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, safeScenario, "worst_case={duration: 20 s}",
		"topics=[{name: busy, partitions: 3, replication_factor: 3}, {name: t, partitions: 3, replication_factor: 3}]",
		"producers=[{name: other, topic: busy, rate: 20/s, record_size: 100 B, config: {acks: 1, linger.ms: 50}},"+
			"{name: own, topic: t, rate: 5/s, record_size: 100 B, config: {acks: 1, request.timeout.ms: 10000}}]",
		`objectives=["loss.worst.truncated{topic=t,faults=1} == 0"]`)

	loss := mustSearch(t, spec, worstcase.Options{Faults: 1, BudgetShare: 0.2})[0].Topics[0].Truncated
	if len(loss.Prevention) == 0 || !strings.Contains(loss.Subject, "own") {
		t.Errorf("the prevention %q is for %q, want one for the producer own", loss.Prevention, loss.Subject)
	}
}

// Both brokers die within one session, so the controller elects broker 3 before it fences it. Only the unreplicated
// records are lost, because broker 1 leads next.
func TestElectionOfADeadBrokerWipesNothing(t *testing.T) {
	t.Parallel()
	set := mustSimulate(t, mustParse(t, safeScenario,
		"duration=40s", "runs=1", "producers.p.config.acks=1", "producers.p.rate=50/s",
		"topics=[{name: t, partitions: 1, replication_factor: 3, assignment: [[2, 3, 1]]}]",
		"faults=[{at: 5 s, kind: partition, between: [[broker 1], [broker 2]], duration: 20 s}, "+
			"{at: 7 s, kind: broker_crash, target: broker 2, duration: 20 s}, "+
			"{at: 12 s, kind: disk_loss, target: broker 3, duration: 20 s}]"))
	if lost := set.MaxOrZero(metricname.RecordsTruncated); lost == 0 || len(set.Wiped) > 0 {
		t.Errorf("%g records are lost, and %v wiped", lost, set.Wiped)
	}
}

func TestThreeCombinedNodesLoseALogWithTwoFaults(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, safeScenario, "cluster={brokers: 3, controllers: 0}", "worst_case={duration: 3 min}",
		"topics=[{name: t, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1}}]",
		"producers.p.keys={count: 100}")
	loss := mustSearch(t, spec, worstcase.Options{Faults: 2, BudgetShare: 0.05})[1].Truncated
	if loss.OlderRecords == 0 || !(loss.Found <= float64(loss.Bound)) {
		t.Errorf("%q loses %g records, with a bound of %g", loss.Story, loss.Found, loss.Bound)
	}
}
