package worstcase_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/worstcase"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// Each broker has the only replica of one partition. The group processes 75 records/s.
const laggingScenario = `scenario: s
duration: 24 h
runs: 1
worst_case: {duration: 90 s}
cluster: {brokers: 3, controllers: 3}
topics: [{name: t, partitions: 3, replication_factor: 1}]
producers:
  - {name: p, topic: t, rate: {shape: diurnal, peak: 100/s, peak_to_trough: 5}, record_size: 1 KB, keys: {count: 1000000}}
consumers:
  - group: g
    topics: [t]
    members: 3
    processing: 40 ms
`

// backlogOfPartition is a third of the integral of the rate above 75/s. The rate is 60/s + 40/s × cos(x), where x covers
// 2π in a day. The backlog peaks at 16:32, and its oldest record is then 2 h old.
func backlogOfPartition() float64 {
	x := math.Acos(15.0 / 40)
	return 2 * (40*math.Sin(x) - 15*x) * 24 * 3600 / (2 * math.Pi) / 3
}

// isNear allows for slightly uneven keys, and for the minute that a run of the search adds.
func isNear(got, want float64) bool { return math.Abs(got/want-1) < 0.05 }

func searchOneFault(t *testing.T, spec *scenario.Spec) result.WorstCase {
	t.Helper()
	w := mustSearch(t, spec, worstcase.Options{Faults: 1, BudgetShare: 0.01})[0]
	for m := range result.LossMeasureCount {
		if loss := w.Loss(m); loss.Bound.Known() && !(loss.Suspected() <= float64(loss.Bound)) {
			t.Errorf("%s: %q loses up to %g records, but the bound is %g", m, loss.Story, loss.Suspected(), loss.Bound)
		}
	}
	return w
}

func scheduledLoss(t *testing.T, m result.LossMeasure, changes ...string) float64 {
	t.Helper()
	spec := mustParse(t, laggingScenario, changes...)
	set, err := models.Rerun(t.Context(), spec, models.Options{Plane: modelname.Flow, Workers: 1}, 0)
	if err != nil {
		t.Fatal(err)
	}
	return lossOf(set, m)
}

func TestLostDiskLosesTheLargestBacklog(t *testing.T) {
	t.Parallel()
	for name, changes := range map[string][]string{
		"a run that ends before it":     {"duration=20 min"},
		"a backlog at midnight":         {"producers.p.rate.phase=11 h"},
		"a longer one after own faults": {"faults=[{at: 8 h, kind: broker_crash, target: broker 1, duration: 8 h}]"},
		"a segment outlasts its data":   {"topics.t.config.retention.ms=1800000", "producers.p.record_size=100 B"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := searchOneFault(t, mustParse(t, laggingScenario, changes...))

			ofTopic, _ := w.LossOfTopic("{topic=t}", result.AckedLoss)
			for _, got := range []float64{w.Acked.Found, w.Total.Found, ofTopic, w.Acked.BacklogRecords()} {
				if !isNear(got, backlogOfPartition()) {
					t.Errorf("%q loses %g records, want %g", w.Acked.Story, got, backlogOfPartition())
				}
			}
			if !(w.Truncated.Found >= w.Acked.Found) || w.Acked.Unconfirmed != nil {
				t.Errorf("%g records are removed, and %+v are unread", w.Truncated.Found, w.Acked)
			}
		})
	}
}

func TestWorstCaseAgreesWithADiskLossDuringTheBacklog(t *testing.T) {
	t.Parallel()
	worst := searchOneFault(t, mustParse(t, laggingScenario)).Acked
	lost := scheduledLoss(t, result.AckedLoss,
		"faults=[{at: 16 h 30 min, kind: disk_loss, target: leader of t-0, duration: 90 s}]")
	if !isNear(lost, worst.Found) || !(lost <= float64(worst.Bound)) {
		t.Errorf(
			"the fault loses %g records, but the search finds %g, with a bound of %g",
			lost,
			worst.Found,
			worst.Bound,
		)
	}
}

// The lag stays below the retention of 125 min, unless a partition stalls for 20 min. The group then skips its backlog,
// and the 25 records/s that have arrived during the stall.
func TestStallLetsRetentionOvertakeABacklog(t *testing.T) {
	t.Parallel()
	changes := []string{
		"worst_case.duration=20 min", "producers.p.instances=10", "topics.t.replication_factor=3",
		"topics.t.config={min.insync.replicas: 2, retention.ms: 7500000, segment.ms: 60000}",
	}
	w := searchOneFault(t, mustParse(t, laggingScenario, changes...))
	if want := backlogOfPartition() + 25*1200; !isNear(w.Total.Found, want) || w.Acked.Found != 0 {
		t.Errorf("%q loses %g records and removes %g, want %g and 0", w.Total.Story, w.Total.Found, w.Acked.Found, want)
	}

	lost := scheduledLoss(t, result.TotalLoss, append(changes,
		"faults=[{at: 17 h 30 min, kind: partition, between: [[leader of t-0], [group g]], duration: 20 min}]")...)
	if !(0 < lost && lost <= float64(w.Total.Bound)) {
		t.Errorf("the fault loses %g records, with a bound of %g", lost, w.Total.Bound)
	}
}

func TestTruncatedRecordsAreUnreadBehindABacklog(t *testing.T) {
	t.Parallel()
	w := searchOneFault(t, mustParse(t, laggingScenario))
	unread, removed := w.Acked.Other, w.Truncated.Other // by a loss of power
	if unread.Backlog == nil || unread.Found != removed.Found {
		t.Errorf("%g records are removed, and %g are unread", removed.Found, unread.Found)
	}
}

func TestBacklogOfASafeTopicLosesNothing(t *testing.T) {
	t.Parallel()
	w := searchOneFault(t, mustParse(t, laggingScenario, "topics.t.replication_factor=3",
		"topics.t.config={min.insync.replicas: 2, retention.ms: 86400000}"))
	if w.Acked.Suspected() != 0 || w.Acked.Bound != 0 || w.Total.Backlog != nil {
		t.Errorf("got %+v, and a total of %+v", w.Acked, w.Total)
	}
}

func TestGroupThatKeepsUpHasNoBacklog(t *testing.T) {
	t.Parallel()
	w := searchOneFault(t, mustParse(t, laggingScenario, "consumers.g.processing=1 ms"))
	if w.Acked.OlderRecords != 0 || w.Total.OlderRecords != 0 || w.Acked.Unconfirmed != nil {
		t.Errorf("got %+v, and a total of %+v", w.Acked, w.Total)
	}
}

// The quiet topic stores less, and its leader is not the busiest.
func TestFaultsAreAimedAtTheTopicWithABacklog(t *testing.T) {
	t.Parallel()
	w := searchOneFault(t, mustParse(t, laggingScenario,
		"topics=[{name: busy, partitions: 1, replication_factor: 1, assignment: [[1]]}, "+
			"{name: t, partitions: 1, replication_factor: 1, assignment: [[2]]}]",
		"producers=[{name: q, topic: busy, rate: 50/s, record_size: 1 KB}, "+
			"{name: p, topic: t, rate: {shape: diurnal, peak: 33.33/s, peak_to_trough: 5}, record_size: 1 KB}]",
		"consumers=[{group: fast, topics: [busy], members: 1, processing: 1 ms}, "+
			"{group: g, topics: [t], members: 1, processing: 40 ms}]"))
	if !isNear(w.Acked.Found, backlogOfPartition()) || !slices.Equal(w.Acked.Backlog.Groups, []string{"g"}) {
		t.Errorf("%q loses %g records, want %g", w.Acked.Story, w.Acked.Found, backlogOfPartition())
	}
}

func TestGuessedBacklogIsOnlySuspected(t *testing.T) {
	t.Parallel()
	text := strings.Replace(laggingScenario, "40 ms", "40 ms # guess: unknown", 1)
	loss := searchOneFault(t, mustParse(t, text)).Acked
	if loss.Backlog != nil || !isNear(loss.Suspected(), backlogOfPartition()) {
		t.Errorf(
			"found %g and suspected %g, want only a suspected %g",
			loss.Found,
			loss.Suspected(),
			backlogOfPartition(),
		)
	}
}

// Each partition falls behind by 5 records/s. The search simulates two days of that, but the logs hold a week at 30/s.
func TestGrowingBacklogMayReachAllStoredRecords(t *testing.T) {
	t.Parallel()
	loss := searchOneFault(t, mustParse(t, laggingScenario, "duration=10 min", "producers.p.rate=90/s")).Acked
	const day = 24 * 3600
	if !isNear(loss.Found, 5*2*day) || !(loss.Suspected() > 0.4*30*7*day) {
		t.Errorf("found %g and suspected %g", loss.Found, loss.Suspected())
	}
}
