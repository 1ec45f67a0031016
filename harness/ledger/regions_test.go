package ledger_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/harness/metadatalog"
	"github.com/kafkasim/kafkasim/models/result"
)

// regionsScenario mirrors topic 0 in east to topic 1 in west. Group 0 is the mirror, and group 1 the final group.
const regionsScenario = `
scenario: story
duration: 10 s
drain: 10 s
warmup: 0 s
clusters: {east: {brokers: 3}, west: {brokers: 3}}
links: [{between: [east, west], rtt: 60 ms}]
topics:
  - {name: events, cluster: east, partitions: 1, replication_factor: 3}
  - {name: events, cluster: west, partitions: 1, replication_factor: 3}
producers: [{name: p, topic: events, cluster: east, rate: 10/s, record_size: 100 B}]
consumers:
  - {group: mirror, cluster: east, topics: [events], framework: connect, members: 1, processing: 1 ms, forward: {topic: events, cluster: west}}
  - {group: g, cluster: CLUSTER, topics: [events], members: 1, processing: 1 ms}
faults: FAULTS
`

const (
	east = iota
	west
)

// newRegionsRun returns a run in which east has acknowledged one record every 100 ms, starting at
// 100 ms. All faults take effect and end on time.
func newRegionsRun(t *testing.T, clusterOfGroup, faults string, records int) (s *syntheticRun, ids []journal.RecordID) {
	t.Helper()
	s = newRunFromYAML(t, strings.NewReplacer("CLUSTER", clusterOfGroup, "FAULTS", faults).Replace(regionsScenario))
	for i, f := range s.observations.Spec.Faults {
		applied := ledger.AppliedFault{FaultIndex: i, At: runStartTime().Add(f.At)}
		if f.Duration < time.Hour {
			applied.HealedAt = applied.At.Add(f.Duration)
		}
		s.observations.Faults = append(s.observations.Faults, applied)
	}
	p := s.addProducer(0)
	for i := range records {
		ids = append(ids, p.send(millis(100*(i+1))))
		p.ackSend(millis(100*(i+1)+5), ids[i], 0, int64(i))
	}
	p.shutDown()
	s.setFinalLog(0, ids...)
	return s, ids
}

// addMember starts the journal of a group's only member, which owns the partition of a topic from the given time.
func (s *syntheticRun) addMember(group, incarnation int, at time.Duration, topic uint16) clientJournalBuilder {
	j := s.addJournal(journal.RoleConsumer, group, 1, incarnation)
	j.addEntry(at, journal.Entry{Kind: journal.PartitionAssigned, TopicIndex: topic, GroupGeneration: 1})
	return j
}

// process polls and processes consecutive records of a topic.
func (j clientJournalBuilder) process(at time.Duration, topic uint16, offset int64, ids ...journal.RecordID) {
	j.addEntry(at, journal.Entry{
		Kind: journal.RecordsPolled, TopicIndex: topic, Offset: offset, Count: int32(len(ids)),
	})
	for i, id := range ids {
		j.addEntry(at, journal.Entry{
			Kind: journal.RecordProcessed, TopicIndex: topic, Offset: offset + int64(i), RecordID: id,
		})
	}
}

// mirror reads consecutive records from east, and appends them to west.
func (j clientJournalBuilder) mirror(at time.Duration, offset int64, ids ...journal.RecordID) {
	j.process(at, east, offset, ids...)
	o := j.syntheticRun.observations
	to := ledger.Partition{Topic: west}
	for _, id := range ids {
		j.addEntry(at, journal.Entry{Kind: journal.RecordSent, TopicIndex: west, RecordID: id})
		j.addEntry(at+millis(5), journal.Entry{
			Kind: journal.RecordAcked, TopicIndex: west, RecordID: id, Offset: o.LogEndOffsets[to],
		})
		o.FinalLogsByPartition[to] = append(o.FinalLogsByPartition[to], ledger.LogRecord{
			Offset: o.LogEndOffsets[to], ID: id,
		})
		o.LogEndOffsets[to]++
	}
}

// checkPath compares the only path with the counts of its steps, by name. Steps that are not named must have none.
func (s *syntheticRun) checkPath(got analysisResultChecker, duplicated float64, steps map[string]result.StepCounts) {
	s.Helper()
	want := result.PathCounts{Duplicated: duplicated}
	for _, step := range s.observations.Spec.Paths()[0].Steps {
		want.Steps = append(want.Steps, steps[s.observations.Spec.StepName(step)])
	}
	if diff := cmp.Diff([]result.PathCounts{want}, got.Paths); diff != "" {
		s.Errorf("paths (-want +got):\n%s", diff)
	}
}

func TestRecordsThatAMirrorCopiesAgainAreDuplicatesDownstream(t *testing.T) {
	t.Parallel()
	s, ids := newRegionsRun(t, "west", "[{at: 1 s, kind: consumer_crash, target: member 1 of mirror, duration: 1 s}]",
		4)
	s.addMember(0, 0, -time.Second, east).mirror(millis(260), 0, ids[:2]...)
	s.addMember(0, 1, 4*time.Second, east).mirror(millis(4300), 1, ids[1:3]...) // The last record is never copied.
	g := s.addMember(1, 0, -time.Second, west)
	g.process(millis(280), west, 0, ids[:2]...)
	g.process(millis(4320), west, 2, ids[1:3]...)
	g.shutDown()

	got := s.analyze()
	got.checkRecordCounts(map[string]float64{
		"generated":           4,
		"acked":               4,
		"delivered":           3,
		"in_flight_at_end":    1,
		"duplicated.produced": 1,
		"duplicated.consumed": 2,
	})
	got.checkMetricValues(map[string]float64{"records.duplicated.consumed{group=g}": 1, "regions.lost": 0})
	s.checkPath(got, 1, map[string]result.StepCounts{"mirror": {Duplicated: 1}})
	// The delay ends when the copy is acknowledged, 5 ms after the mirror has read the record.
	for name, want := range map[string]time.Duration{
		"regions.delay": millis(4005), "delivery.latency{group=g}": millis(20),
	} {
		if d := got.metricByName(name).Distribution; d.Count() != 3 || time.Duration(d.Max()) != want {
			t.Errorf("%s has %d values of up to %v, want 3 of up to %v", name, d.Count(), time.Duration(d.Max()), want)
		}
	}
}

// The group has processed four of five records, and its checkpoint is at the first. Its members
// start at 5 s and get their partition at 8 s. They process the other four at 8.1 s.
func TestRepeatedRecordsAreLagOnlyOnceTheStandbyIsAssigned(t *testing.T) {
	t.Parallel()
	s, ids := newRegionsRun(t, "east, location: east", `
  - {at: 2 s, kind: machine_loss, target: cluster east}
  - {at: 2 s, kind: group_switch, target: members of g, duration: 3 s}`, 5)
	s.addPartitionChange(-4*time.Second, west, 0, metadatalog.PartitionRegistration{
		Leader: 4, Replicas: []int32{4, 5, 6}, ISR: []int32{4, 5, 6},
	})
	s.observations.Watermarks = append(s.observations.Watermarks, ledger.HighWatermarkReading{
		At: runStartTime().Add(time.Second), Partition: ledger.Partition{Topic: west}, HighWatermark: 5, LeaderID: 4,
	})
	s.observations.CommitsByGroup = map[int][]journal.Entry{
		1: {
			{
				Kind:        journal.OffsetCommitted,
				AtUnixNanos: runStartTime().Add(time.Second).UnixNano(),
				TopicIndex:  west,
				Offset:      1,
			},
		},
	}
	s.addMember(0, 0, -time.Second, east).mirror(millis(560), 0, ids...)
	s.addMember(1, 0, -time.Second, east).process(millis(450), east, 0, ids[:4]...)
	standby := s.addMember(1, 1, 8*time.Second, west)
	standby.process(millis(8100), west, 1, ids[1:]...)
	standby.shutDown()

	lag := s.analyze().metricByName("lag.records{group=g}").Distribution
	if median, peak := lag.Quantile(0.5), lag.Max(); median != 1 || peak != 4 {
		t.Errorf("the lag has the median %v and the maximum %v, want 1 and 4", median, peak)
	}
}

// TestFailoverAfterRegionLoss has five records. The mirror copies the first three. In east, the
// group processes either the first one, or all but the last.
func TestFailoverAfterRegionLoss(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		processedInEast, resumeOffset int
		records                       map[string]float64
		steps                         map[string]result.StepCounts
	}{
		"an old checkpoint repeats records": {
			4, 1,
			map[string]float64{"delivered": 4, "lost.acked": 1, "duplicated.consumed": 2},
			map[string]result.StepCounts{"east:events": {Lost: 1}, "failover of g": {Duplicated: 2}},
		},
		"a later offset skips records": {
			1, 2,
			map[string]float64{"delivered": 2, "lost.acked": 2, "lost.skipped": 1},
			map[string]result.StepCounts{"east:events": {Lost: 2}, "failover of g": {Lost: 1}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, ids := newRegionsRun(t, "east, location: east", `
  - {at: 1 s, kind: machine_loss, target: cluster east}
  - {at: 2 s, kind: group_switch, target: members of g, duration: 3 s}`, 5)
			s.addMember(0, 0, -time.Second, east).mirror(millis(360), 0, ids[:3]...)
			s.addMember(1, 0, -time.Second, east).process(millis(450), east, 0, ids[:c.processedInEast]...)
			standby := s.addMember(1, 1, 8*time.Second, west)
			standby.process(millis(8100), west, int64(c.resumeOffset), ids[c.resumeOffset:3]...)
			standby.shutDown()

			got := s.analyze()
			c.records["generated"] = 5
			c.records["acked"] = 5
			c.records["truncated"] = 2
			got.checkRecordCounts(c.records)
			got.checkMetricValues(map[string]float64{
				"rpo.acked": 2, "rpo.time": 0.6, "rto.consumers": 7, "rebalances{group=g}": 1,
			})
			s.checkPath(got, c.records["duplicated.consumed"], c.steps)
		})
	}
}

// TestMirrorSendsCountInTheStallOfTheirPartition has a mirror that sends a record at 200 ms. The run ends at 11 s.
func TestMirrorSendsCountInTheStallOfTheirPartition(t *testing.T) {
	t.Parallel()
	type event struct {
		atMillis int
		kind     journal.EntryKind
	}
	const sent, acked, failed = journal.RecordSent, journal.RecordAcked, journal.RecordFailed
	for name, c := range map[string]struct {
		faults       string
		later        []event
		stallSeconds float64
	}{
		"the target never responds": {"[]", nil, 10.8},
		"the send fails":            {"[]", []event{{3200, failed}}, 3},
		"the worker is killed": {
			"[{at: 1 s, kind: consumer_crash, target: member 1 of mirror}]", nil, 0.8,
		},
		"the record is in the source twice":  {"[]", []event{{700, sent}, {2200, acked}, {2300, acked}}, 2},
		"only its first copy gets an answer": {"[]", []event{{700, sent}, {2200, acked}}, 8.8},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, ids := newRegionsRun(t, "west", c.faults, 1)
			mirror := s.addMember(0, 0, -time.Second, east)
			mirror.process(millis(200), east, 0, ids...)
			for _, e := range append([]event{{200, sent}}, c.later...) {
				mirror.addEntry(millis(e.atMillis), journal.Entry{Kind: e.kind, TopicIndex: west, RecordID: ids[0]})
			}
			s.addMember(1, 0, -time.Second, west).shutDown()
			// An unread offset keeps the run from ending early.
			s.observations.LogEndOffsets[ledger.Partition{Topic: west}] = 1
			s.analyze().checkMetricValues(map[string]float64{"produce.stall": c.stallSeconds})
		})
	}
}

// TestRunEndsWithoutTheLostRegion loses east at 1 s with a record that the mirror has not read. The
// time without a leader lasts until the load has ended at 10 s and the group has arrived in west,
// although the observations last until 20 s.
func TestRunEndsWithoutTheLostRegion(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ arrival, end time.Duration }{
		{8 * time.Second, 10 * time.Second}, {14 * time.Second, 14 * time.Second},
	} {
		s, _ := newRegionsRun(t, "east, location: east", `
  - {at: 1 s, kind: machine_loss, target: cluster east}
  - {at: 2 s, kind: group_switch, target: members of g, duration: 3 s}`, 1)
		s.observations.Faults[0].BrokerIDs = []int{1, 2, 3}
		s.observations.RunEndTime = runStartTime().Add(20 * time.Second)
		s.addPartitionChange(-4*time.Second, west, 0, metadatalog.PartitionRegistration{
			Leader: 4, Replicas: []int32{4, 5, 6}, ISR: []int32{4, 5, 6},
		})
		s.addMember(0, 0, -time.Second, east)
		s.addMember(1, 0, -time.Second, east)
		s.addMember(1, 1, c.arrival, west).shutDown()
		s.analyze().checkMetricValues(map[string]float64{
			"leaderless.time": (c.end - time.Second).Seconds(), "records.lost.acked": 1,
		})
	}
}
