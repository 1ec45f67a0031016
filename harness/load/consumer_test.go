package load

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/harness/journal"
)

// consumerGroupYAML returns the scenario YAML for a two-member consumer group, with the given
// additional YAML keys and processing settings.
func consumerGroupYAML(extraKeys, processing string) string {
	return `consumers:
  - {group: readers, topics: [events], members: 2, client: franz-go, processing: {` + processing + "}, " + extraKeys +
		"}\n"
}

// produceRecords produces n records to the topic "events". Each value contains a record ID, as the
// values of the harness's own producers do.
func produceRecords(t *testing.T, c *kfake.Cluster, n int) {
	t.Helper()
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.ListenAddrs()...), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	for i := range n {
		cl.Produce(ctx, &kgo.Record{
			Topic: "events",
			Value: EncodeRecordValue(journal.RecordID{InstanceIndex: 9, SequenceNumber: uint64(i)}, int64(i), 100, 1),
		}, func(_ *kgo.Record, err error) {
			if err != nil {
				t.Error(err)
			}
		})
	}
	if err := cl.Flush(ctx); err != nil {
		t.Fatal(err)
	}
}

// A partitionOffset identifies a record by partition and offset.
type partitionOffset struct {
	partition int32
	offset    int64
}

// processedCountByOffset counts how often each record was processed according to the journals.
func processedCountByOffset(files ...journal.File) map[partitionOffset]int {
	times := map[partitionOffset]int{}
	for _, f := range files {
		for _, e := range f.Entries {
			if e.Kind == journal.RecordProcessed {
				times[partitionOffset{e.Partition, e.Offset}]++
			}
		}
	}
	return times
}

// ownedPartitions replays a consumer's journal and returns the partitions that it owns at the end.
func ownedPartitions(f journal.File) map[int32]bool {
	owned := map[int32]bool{}
	for _, e := range f.Entries {
		switch e.Kind { //nolint:exhaustive // other entries are irrelevant to this test
		case journal.PartitionAssigned:
			owned[e.Partition] = true
		case journal.PartitionRevoked, journal.PartitionLost:
			delete(owned, e.Partition)
		}
	}
	return owned
}

// TestRebalanceHandsOverPartitionsAndCommits has a second consumer join and the first one leave.
// Every record must be processed, each partition must have one owner, and offsets must be committed
// before partitions are revoked.
func TestRebalanceHandsOverPartitionsAndCommits(t *testing.T) {
	t.Parallel()
	for _, protocol := range []string{
		"protocol: eager, config: {",
		"protocol: eager, config: {partition.assignment.strategy: sticky, ",
		"protocol: cooperative, config: {",
	} {
		t.Run(protocol, func(t *testing.T) {
			t.Parallel()
			c := startFakeCluster(t)
			produceRecords(t, c, 600)
			spec := specWithClients(t,
				consumerGroupYAML(protocol+"heartbeat.interval.ms: 100, session.timeout.ms: 6000}", "time: 0.1 ms"))
			first := newTestProcessConfig(t, spec, c, journal.RoleConsumer)
			one := startInProcessClient(t, first)
			waitForJournal(t, first.Journal, "the first member has it all",
				hasAtLeastEntries(600, journal.RecordProcessed))
			second := newTestProcessConfig(t, spec, c, journal.RoleConsumer)
			second.Member = 2
			two := startInProcessClient(t, second)
			waitForJournal(t, second.Journal, "the second member owns its half", func(entries []journal.Entry) bool {
				return len(ownedPartitions(journal.File{Entries: entries})) == 3
			})
			produceRecords(t, c, 600)
			waitForJournal(t, second.Journal, "the second member works",
				hasAtLeastEntries(100, journal.RecordProcessed))
			f1 := one.shutDown()
			waitForJournal(t, second.Journal, "the second member owns it all", func(entries []journal.Entry) bool {
				return len(ownedPartitions(journal.File{Entries: entries})) == 6
			})
			produceRecords(t, c, 600)
			waitForJournal(t, second.Journal, "the rest is read", func(entries []journal.Entry) bool {
				return len(processedCountByOffset(f1, journal.File{Entries: entries})) == 1800
			})
			f2 := two.shutDown()
			duplicates := 0
			for _, n := range processedCountByOffset(f1, f2) {
				duplicates += n - 1
			}
			if duplicates > 0 {
				t.Logf("%d records were processed again", duplicates)
			}
			for _, f := range []journal.File{f1, f2} {
				left := ownedPartitions(f)
				if len(left) > 0 || f.Entries[len(f.Entries)-1].Kind != journal.ShutdownCompleted {
					t.Errorf("member %d left with %v, its last entry is %v",
						f.Header.MemberNumber, left, f.Entries[len(f.Entries)-1])
				}
			}
			at := committedOffsets(t, c)
			total := int64(0)
			for _, offset := range at {
				total += offset
			}
			if total != 1800 {
				t.Errorf("the group has committed %v, %d records, want 1800", at, total)
			}
		})
	}
}

// TestKIP848ConsumerGetsAssignmentAndCommits checks a consumer that uses broker-side assignment
// (KIP-848).
func TestKIP848ConsumerGetsAssignmentAndCommits(t *testing.T) {
	t.Parallel()
	c := startFakeCluster(t)
	produceRecords(t, c, 60)
	p := newTestProcessConfig(t, specWithClients(t, consumerGroupYAML("protocol: consumer", "time: 0.1 ms")), c,
		journal.RoleConsumer)
	r := startInProcessClient(t, p)
	waitForJournal(t, p.Journal, "all is read", hasAtLeastEntries(60, journal.RecordProcessed))
	f := r.shutDown()
	if countEntries(f.Entries, journal.PartitionAssigned) != 6 ||
		countEntries(f.Entries, journal.OffsetCommitted) != 6 {
		t.Errorf("%d partitions were assigned and %d committed, want 6",
			countEntries(f.Entries, journal.PartitionAssigned), countEntries(f.Entries, journal.OffsetCommitted))
	}
}

// committedOffsets returns the test group's committed offset for each partition.
func committedOffsets(t *testing.T, c *kfake.Cluster) map[int32]int64 {
	t.Helper()
	at := map[int32]int64{}
	info := c.GroupInfo("readers")
	if info == nil {
		t.Fatal("there is no group readers")
	}
	for p, commit := range info.Commits["events"] {
		at[p] = commit.Offset
	}
	return at
}

// TestCommitModeDeterminesCommittedOffsets checks the committed offsets of each commit mode while a
// consumer is halfway through a poll of 20 records, after earlier polls have completed.
func TestCommitModeDeterminesCommittedOffsets(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		commit           string
		isExpectedCommit func(polledCount, done, committed int64) bool
		want             string
	}{
		{
			"after_each_poll",
			func(polledCount, done, committed int64) bool { return committed == done/20*20 },
			"the polls before",
		},
		{
			"before_processing",
			func(polledCount, _, committed int64) bool { return committed == polledCount },
			"the poll in hand too",
		},
		{
			"after_processing",
			func(polledCount, done, committed int64) bool { return committed <= done/20*20 },
			"no more than the polls before",
		},
	} {
		t.Run(test.commit, func(t *testing.T) {
			t.Parallel()
			c := startFakeCluster(t)
			produceRecords(t, c, 600)
			spec := specWithClients(
				t, consumerGroupYAML("commit: "+test.commit+
					", config: {max.poll.records: 20, auto.commit.interval.ms: 200}", "time: 20 ms"),
			)
			p := newTestProcessConfig(t, spec, c, journal.RoleConsumer)
			r := startInProcessClient(t, p)
			f := waitForJournal(t, p.Journal, "the middle of the third poll", func(entries []journal.Entry) bool {
				n := countEntries(entries, journal.RecordProcessed)
				return n >= 50 && n%20 == 10 && countEntries(entries, journal.OffsetCommitted) > 0
			})
			var polledCount, done, last int64
			for _, e := range f.Entries {
				switch e.Kind { //nolint:exhaustive // other entries are irrelevant to this test
				case journal.RecordsPolled:
					polledCount += int64(e.Count)
				case journal.RecordProcessed:
					done++
				case journal.OffsetCommitted:
					last++
				}
			}
			sum := int64(0)
			for _, offset := range committedOffsets(t, c) {
				sum += offset
			}
			if !test.isExpectedCommit(polledCount, done, sum) {
				t.Errorf("%d records handed out, %d processed, %d committed; want %s",
					polledCount, done, sum, test.want)
			}
			r.shutDown()
			f = readJournal(t, p.Journal)
			sum = 0
			for _, offset := range committedOffsets(t, c) {
				sum += offset
			}
			if n := countEntries(f.Entries, journal.RecordProcessed); int64(n) != sum {
				t.Errorf("%d records are processed and %d committed once the member has left", n, sum)
			}
		})
	}
}

func TestFailedCommitsAreJournaled(t *testing.T) {
	t.Parallel()
	c := startFakeCluster(t)
	produceRecords(t, c, 10)
	rejectCommits(c)
	spec := specWithClients(t, consumerGroupYAML("commit: after_each_poll", "time: 0.1 ms"))
	p := newTestProcessConfig(t, spec, c, journal.RoleConsumer)
	startInProcessClient(t, p)
	f := waitForJournal(t, p.Journal, "a commit fails", hasAtLeastEntries(1, journal.CommitFailed))
	for _, e := range f.Entries {
		if e.Kind == journal.OffsetCommitted ||
			(e.Kind == journal.CommitFailed && e.ErrorCode != commitRejectionError().Code) {
			t.Errorf("%+v, want the code %d", e, commitRejectionError().Code)
		}
	}
}

func TestAtMostOnceProcessesNothingBeforeItsCommit(t *testing.T) {
	t.Parallel()
	c := startFakeCluster(t)
	produceRecords(t, c, 10)
	c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetCommit}, Err: commitRejectionError(), Count: 2})
	p := newTestProcessConfig(t, specWithClients(t, consumerGroupYAML("delivery: at_most_once", "time: 0.1 ms")), c,
		journal.RoleConsumer)
	startInProcessClient(t, p)
	f := waitForJournal(t, p.Journal, "all are processed", hasAtLeastEntries(10, journal.RecordProcessed))
	upTo := map[int32]int64{}
	for _, e := range f.Entries {
		if e.Kind == journal.OffsetCommitted {
			upTo[e.Partition] = e.Offset
		} else if e.Kind == journal.RecordProcessed && e.Offset >= upTo[e.Partition] {
			t.Errorf("offset %d of partition %d was processed when %d was committed",
				e.Offset, e.Partition, upTo[e.Partition])
		}
	}
	if countEntries(f.Entries, journal.CommitFailed) == 0 {
		t.Error("no commit has failed")
	}
}

// TestProcessingTakesConfiguredTime checks that the records of a poll complete at the configured
// rate, with one thread and with three.
func TestProcessingTakesConfiguredTime(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		processing  string
		records     int
		minDuration time.Duration
	}{
		{"time: 0.05 ms", 2000, 100 * time.Millisecond},
		{"time: 2 ms", 50, 100 * time.Millisecond},
		// Three threads process 50 records in 17 rounds of 6 ms each.
		{"time: 6 ms, threads: 3", 50, 102 * time.Millisecond},
	} {
		t.Run(test.processing, func(t *testing.T) {
			t.Parallel()
			spec := specWithClients(t, consumerGroupYAML("commit: after_each_poll", test.processing))
			m, ends := processOnePoll(t, spec, test.records)
			took := time.Duration(ends[len(ends)-1] - ends[0])
			if len(ends)-1 != test.records || took < test.minDuration {
				t.Errorf("%d records took %v, want %d in no less than %v",
					len(ends)-1, took, test.records, test.minDuration)
			}
			for i := 1; i < len(ends); i++ {
				if ends[i] < ends[i-1] {
					t.Fatalf("record %d ended %d ns before the one before it", i, ends[i-1]-ends[i])
				}
			}
			m.slowdownFactorBits.Store(0x4008000000000000) // set the slowdown factor to 3.0, as float64 bits
			began := nowNanos()
			m.processRecords(t.Context(), began, makePolledRecords(10))
			config := m.group.Processing
			if time.Duration(nowNanos()-began)+
				maxOversleepCompensation < 10*3*config.Time/time.Duration(config.Threads)-
				config.Time {
				t.Errorf("slowed by 3, 10 records of %v took %v", config.Time, time.Duration(nowNanos()-began))
			}
		})
	}
}

func makePolledRecords(n int) []polledRecord {
	all := make([]polledRecord, n)
	for i := range all {
		all[i].record = &kgo.Record{
			Offset: int64(i), Value: EncodeRecordValue(journal.RecordID{SequenceNumber: uint64(i)}, 0, 0, 1),
		}
	}
	return all
}

// TestProcessingTimeSamplesHaveConfiguredMean checks the mean of 20,000 random processing times.
// The tolerance is five standard errors, each being the distribution's standard deviation divided
// by √20,000.
func TestProcessingTimeSamplesHaveConfiguredMean(t *testing.T) {
	t.Parallel()
	for processing, deviation := range map[string]float64{
		"time: 1 ms":                                     0,
		"time: 1 ms, distribution: exponential":          1,
		"time: 1 ms, distribution: lognormal, p99: 5 ms": 1.2,
	} {
		spec := specWithClients(t, consumerGroupYAML("commit: after_each_poll", processing))
		w := newRecordProcessor(&ClientProcessConfig{Spec: spec, Role: journal.RoleConsumer, Member: 1, Seed: 3},
			&spec.Groups[0])
		const n = 20_000
		sum := 0.0
		for range n {
			sum += w.sampleProcessingTime(2).Seconds() * 1000
		}
		if mean := sum / n; !(mean >= 2-2*5*deviation/141.4-1e-9 && mean <= 2+2*5*deviation/141.4+1e-9) {
			t.Errorf("%s: twice as slow, the mean is %.4f ms, want 2", processing, mean)
		}
	}
}

// TestStaticMemberHasUniqueGroupInstanceID checks that group.instance.id includes the member number, and
// that a static member stays in the group after it shuts down.
func TestStaticMemberHasUniqueGroupInstanceID(t *testing.T) {
	t.Parallel()
	c := startFakeCluster(t)
	spec := specWithClients(t, consumerGroupYAML("config: {group.instance.id: reader}", "time: 0.1 ms"))
	p := newTestProcessConfig(t, spec, c, journal.RoleConsumer)
	p.Member = 2
	r := startInProcessClient(t, p)
	waitForJournal(t, p.Journal, "the member owns the topic", hasAtLeastEntries(6, journal.PartitionAssigned))
	info := c.GroupInfo("readers")
	if len(info.Members) != 1 || info.Members[0].InstanceID == nil || *info.Members[0].InstanceID != "reader-2" {
		t.Errorf("the group's members are %+v, want one named reader-2", info.Members)
	}
	r.shutDown()
	if info := c.GroupInfo("readers"); len(info.Members) != 1 {
		t.Errorf("%d members are left after a static one has ended, want its place to be kept", len(info.Members))
	}
}

func TestClientProcessRejectsInvalidConfig(t *testing.T) {
	t.Parallel()
	spec := specWithClients(t, consumerGroupYAML("commit: after_each_poll", "time: 1 ms"))
	java := specWithClients(t, "producers: [{name: p, topic: events, rate: 1/s, record_size: 1 KiB}]\n")
	for _, p := range []ClientProcessConfig{
		{},
		{Spec: spec, Role: journal.RoleConsumer, Member: 1},
		{Spec: spec, Role: journal.RoleConsumer, Seeds: []string{"x"}},
		{Spec: spec, Role: journal.RoleProducer, Seeds: []string{"x"}},
		{Spec: spec, Role: "controller", Seeds: []string{"x"}},
		{Spec: java, Role: journal.RoleProducer, Seeds: []string{"x"}},
		{
			Spec:    spec,
			Role:    journal.RoleConsumer,
			Member:  1,
			Seeds:   []string{"x"},
			Journal: filepath.Join(t.TempDir(), "no", "such", "folder"),
		},
	} {
		if err := runClientProcess(t.Context(), p, nil, io.Discard, func(string) {}); err == nil {
			t.Errorf("plan %+v was carried out", fmt.Sprint(p))
		}
	}
}

func TestConsumerShutsDownDuringItsStartup(t *testing.T) {
	t.Parallel()
	spec := specWithClients(t, consumerGroupYAML("protocol: eager", "time: 0.1 ms"))
	config := newTestProcessConfig(t, spec, startFakeCluster(t), journal.RoleConsumer)
	config.JoinAt = time.Now().Add(time.Hour)
	entries := startInProcessClient(t, config).shutDown().Entries
	if !hasAtLeastEntries(1, journal.ShutdownCompleted)(entries) {
		t.Errorf("the journal has no clean shutdown: %v", entries)
	}
}
