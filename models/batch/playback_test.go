package batch

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/playback"
)

// recordScene returns the result and the scene of the first run.
func (r *testRunner) recordScene() (result.Replication, *playback.Scene) {
	r.t.Helper()
	rep, scene, _, err := r.runner.RecordScene(r.t.Context(), 0, r.runner.model.prepared.topology.originalSpec)
	if err != nil {
		r.t.Fatal(err)
	}
	return rep, scene
}

// lateLossScenarios lose records long after they were merged. Each is keyed by the metric of its loss.
func lateLossScenarios() map[string]testScenario {
	all := map[string]testScenario{}
	for name, s := range lateFaultScenarios() { // order: the entries are copied to a map
		if strings.HasPrefix(name, "records.lost.") {
			s.producersYAML = twoProducersYAML
			all[name] = s
		}
	}
	const stopped = "  - {at: 5 s, kind: consumer_crash, target: member 1 of g, duration: 110 s}\n"
	s := testScenario{
		clusterYAML: defaultCluster + ", config: {log.retention.check.interval.ms: 5000}",
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 3, config: {retention.ms: 70000, " +
			"segment.ms: 7005}}\n",
		producersYAML: evenRateProducer, consumersYAML: readerYAML, faultsYAML: stopped,
	}
	all["records.lost.retention of batches that are freed"] = s
	s.topicsYAML = "  - {name: events, partitions: 1, replication_factor: 3, config: {retention.ms: 20000, " +
		"segment.ms: 2005}}\n"
	s.faultsYAML += "  - {at: 22 s, kind: broker_stop, target: broker 3}\n"
	all["records.lost.retention of batches that a stopped broker keeps"] = s
	return all
}

func TestMergingKeepsTheLossesOfAScene(t *testing.T) {
	for name, s := range lateLossScenarios() { // order: the subtests are independent
		t.Run(name, func(t *testing.T) {
			s.duration = "120 s"
			plain, merging := newMergingRunners(t, s.yaml())
			_, want := plain.recordScene()
			recorded, got := merging.recordScene()
			first := merging.run(0)
			if recorded.Fingerprint != first.result.Fingerprint {
				t.Error("the recorded run differs from the first")
			}
			metric, _, _ := strings.Cut(name, " ")
			if len(got.Losses) != 1 || got.Losses[0].Metric != metric ||
				float64(got.Losses[0].Records.Last()) != first.metricValue(metric) {
				t.Errorf("the scene loses %v, and the run %v records", got.Losses, first.metricValue(metric))
			}
			if !reflect.DeepEqual(got.Losses, want.Losses) ||
				!reflect.DeepEqual(got.Partitions[0].Lost, want.Partitions[0].Lost) {
				t.Errorf("the losses are %v with merging and %v without", got.Losses, want.Losses)
			}
		})
	}
}

// A leader that is cut off from the cluster acknowledges records with acks=1 long after it has been replaced.
func TestMergedRecordsAreNotLostBeforeTheyAreWritten(t *testing.T) {
	s := testScenario{
		duration:   "120 s",
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 2, assignment: [[1, 2]]}\n",
		producersYAML: "  - {name: p, topic: events, rate: 100/s, arrivals: even, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n",
		faultsYAML: "  - {at: 5 s, kind: partition, between: [[broker 1], [broker 2, controller 101]], " +
			"duration: 100 s}\n",
	}
	plain, merging := newMergingRunners(t, s.yaml())
	_, want := plain.recordScene()
	_, got := merging.recordScene()
	if n := len(want.Partitions[0].Lost); n < 5000 || merging.runner.world.cluster.merging.mergedEnds[0] < 5000 {
		t.Fatalf("records are lost at %d times, or few are merged", n)
	}
	for _, p := range want.Partitions[0].Lost {
		// Interpolation may shift a record.
		if lost := got.Partitions[0].Lost.At(p.At); lost < p.Value-1 || lost > p.Value+1 {
			t.Fatalf("%d records are lost at %d ms with merging, and %d without", lost, p.At, p.Value)
		}
	}
}

func TestSceneLosesARecordWithItsForwardedCopy(t *testing.T) {
	s := testScenario{
		duration: "10 s", producersYAML: evenRateProducer,
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 1, assignment: [[1]]}\n" +
			"  - {name: copies, partitions: 1, replication_factor: 1, assignment: [[2]]}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, forward: copies}\n",
		faultsYAML:    "  - {at: 6 s, kind: disk_loss, target: broker 2, duration: 1 s}\n",
	}
	rep, scene := s.newRunner(t).recordScene()
	want := runResult{t, rep}.metricValue("records.lost.acked")
	lost := scene.Partitions[1].Lost
	if want == 0 || float64(lost.Last()) != want || lost[0].At != 6000 || len(scene.Partitions[0].Lost) > 0 {
		t.Errorf("the run loses %v records, and the partitions %v and %v", want, scene.Partitions[0].Lost, lost)
	}
}

func TestLossTallyRoundsTimesUpToStaySmall(t *testing.T) {
	const times, maxCounts = 1000, 100
	tally := newLossTally(1)
	tally.maxCounts = maxCounts
	for ms := range times {
		tally.add(0, eventlog.LostExpired, time.Duration(ms+1)*time.Millisecond, 1)
	}
	scene := playback.Scene{Partitions: make([]playback.Partition, 1)}
	tally.addTo(&scene, times)
	lost := scene.Partitions[0].Lost
	assertBetween(t, "points", float64(len(lost)), maxCounts/2, maxCounts)
	assertBetween(t, "lost records", float64(lost.Last()), times, times)
	for _, p := range lost {
		assertBetween(t, "records lost so far", float64(p.Value), float64(p.At), float64(p.At))
	}
}
