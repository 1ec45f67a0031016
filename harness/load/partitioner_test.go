package load

import (
	"context"
	"errors"
	"math"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/harness/journal"
)

func producerYAMLWithPartitioner(kind, more string) string {
	return `producers:
  - {name: playback, topic: events, rate: 1000/s, record_size: 1 KiB, client: franz-go, partitioner: ` + kind + ", config: {acks: 1, linger.ms: 5}" + more + "}\n"
}

// ackedByBroker considers the records sent at or after from. It counts the acknowledged ones by
// partition leader, and also returns the number of unacknowledged ones.
func ackedByBroker(c *kfake.Cluster, entries []journal.Entry, from int64) (byBroker map[int32]int, unacked int) {
	byBroker = map[int32]int{}
	late := map[journal.RecordID]bool{}
	for _, e := range entries {
		switch {
		case e.Kind == journal.Sent && e.At >= from:
			late[e.ID] = true
		case e.Kind == journal.Acked && late[e.ID]:
			byBroker[c.LeaderFor("events", e.Partition)]++
			delete(late, e.ID)
		}
	}
	return byBroker, len(late)
}

// generatorStalled reports whether the load generator was delayed for so long that the partitioner
// may have treated every broker as unresponsive.
func generatorStalled(entries []journal.Entry) bool {
	return slices.ContainsFunc(entries, func(e journal.Entry) bool {
		return e.Kind == journal.Sent && e.GeneratorDelay > unavailableAfterNanos/2
	})
}

// TestAvoidUnavailableRoutesAroundFailedBroker makes one broker stop responding, reject requests or
// close connections. Once the partitioner has detected the failure, all records must go to the
// other brokers.
func TestAvoidUnavailableRoutesAroundFailedBroker(t *testing.T) {
	t.Parallel()
	for _, failure := range []string{"silent", "refuses", "gone"} {
		t.Run(failure, func(t *testing.T) {
			t.Parallel()
			for range 10 {
				if checkRoutesAroundFailure(t, failure) {
					return
				}
			}
			t.Error("the machine stood still in every attempt")
		})
	}
}

// checkRoutesAroundFailure runs one attempt with the given broker failure. It returns false if the
// host stalled, which makes the attempt inconclusive.
func checkRoutesAroundFailure(t *testing.T, failure string) bool {
	t.Helper()
	var hole blackhole
	c := startFakeCluster(t, kfake.ListenFn(hole.listen))
	p := newPlan(t, specWithClients(t, producerYAMLWithPartitioner("avoid_unavailable", ", client_options: {metadata_min_age: 50 ms}")), c, journal.RoleProducer)
	r := startInProcess(t, p)
	waitForJournal(t, p.Journal, "the producer works", atLeast(300, journal.Acked))
	switch failure {
	case "silent":
		hole.dropRequestsTo(1)
	case "refuses":
		c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Nodes: []int32{1}, Err: kerr.NotEnoughReplicas, Count: -1})
	case "gone":
		c.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
			c.KeepControl()
			if c.CurrentNode() == 1 {
				return nil, kerr.NetworkException, true // closes the connection
			}
			return nil, nil, false
		})
	}
	detectedAt := nowNanos() + 2*unavailableAfterNanos
	new(preciseSleeper).sleepUntil(p.unixNanosAt(p.Spec.Duration), nil)
	f := waitForJournal(t, p.Journal, "all but the records for broker 1 are acknowledged", func(entries []journal.Entry) bool {
		// Each of the broker's two partitions may be tried once, with at most 64 KiB.
		_, unacked := ackedByBroker(c, entries, detectedAt)
		return unacked <= 2*64 || generatorStalled(entries)
	})
	if err := r.commands.Close(); err != nil {
		t.Error(err)
	}
	if err := <-r.done; !errors.Is(err, errParentGone) {
		t.Errorf("the process ended with %v", err)
	}
	if generatorStalled(f.Entries) {
		return false
	}
	if byBroker, _ := ackedByBroker(c, f.Entries, detectedAt); len(byBroker) != 2 || byBroker[1] > 0 {
		t.Errorf("once it was noticed, the brokers got %v records; want none for broker 1", byBroker)
	}
	if _, totalUnacked := ackedByBroker(c, f.Entries, 0); totalUnacked == 0 {
		t.Error("nothing waits for broker 1, so there was no trouble")
	}
	return true
}

// A blackhole discards all incoming data on the connections of one fake broker.
type blackhole struct {
	mutex          sync.Mutex
	listenerCount  int
	targetListener atomic.Int32 // ID of the affected broker plus 1; 0 means none
}

func (m *blackhole) dropRequestsTo(broker int32) { m.targetListener.Store(broker + 1) }

// listen creates a broker's listener. kfake calls it once per broker, in order.
func (m *blackhole) listen(network, address string) (net.Listener, error) {
	l, err := new(net.ListenConfig).Listen(context.Background(), network, address)
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.listenerCount++
	return &blackholeListener{l, m, int32(m.listenerCount)}, err
}

type blackholeListener struct {
	net.Listener
	blackhole *blackhole
	number    int32
}

func (l *blackholeListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return &blackholeConn{c, l}, err
}

type blackholeConn struct {
	net.Conn
	listener *blackholeListener
}

func (c *blackholeConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	for err == nil && c.listener.blackhole.targetListener.Load() == c.listener.number {
		n, err = c.Conn.Read(b)
	}
	return n, err
}

// TestWarmUpProbeIsNotProduced checks that warming up a producer writes no records.
func TestWarmUpProbeIsNotProduced(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"default", "avoid_under_replicated"} {
		c := startFakeCluster(t)
		p := newPlan(t, specWithClients(t, producerYAMLWithPartitioner(kind, "")), c, journal.RoleProducer)
		p.Zero = time.Now().Add(time.Hour)
		r := startInProcess(t, p)
		waitForJournal(t, p.Journal, "the producer is ready", atLeast(1, journal.Ready))
		f := r.shutDown()
		if n := len(readCommittedRecords(t, c)); n > 0 || len(f.Entries) != 4 { // Ready, ResourceUsage, Leaving and Ended
			t.Errorf("%s: %d records are in the log, and the journal says %+v", kind, n, f.Entries)
		}
	}
}

// A fakeBackupIter implements kgo.TopicBackupIter over fixed buffered record counts.
type fakeBackupIter struct {
	records []int64
	next    int
}

func (b *fakeBackupIter) Next() (int, int64) {
	b.next--
	return b.next, b.records[b.next]
}

func (b *fakeBackupIter) Rem() int { return b.next }

// A partitionerFixture is a health-aware partitioner over three partitions of a fake cluster, led
// by brokers 0, 1 and 2.
type partitionerFixture struct {
	*healthAwareTopicPartitioner
	leaders []int32
}

func newPartitionerFixture(t *testing.T, kind string) *partitionerFixture {
	t.Helper()
	c := startFakeCluster(t)
	spec := specWithClients(t, producerYAMLWithPartitioner(kind, ""))
	p := newPlan(t, spec, c, journal.RoleProducer)
	r := &runner{plan: p}
	in := &producerInstance{runner: r, spec: &spec.Producers[0], probe: &kgo.Record{Topic: "events"}}
	s, err := in.buildOptions()
	if err != nil {
		t.Fatal(err)
	}
	var l *partitionerFixture
	s.options = append(s.options, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if in.client, err = kgo.NewClient(s.options...); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(in.client.Close)
	if err := in.client.ProduceSync(t.Context(), &kgo.Record{Topic: "events", Value: []byte("x")}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	w := newHealthTracker("events", 3, &spec.Producers[0].Config)
	w.OnNewClient(in.client)
	l = &partitionerFixture{healthAwareTopicPartitioner: (&healthAwarePartitioner{health: w, avoidUnderReplicated: kind == "avoid_under_replicated", batchSize: 1000}).ForTopic("events").(*healthAwareTopicPartitioner)}
	for k := range 3 {
		l.leaders = append(l.leaders, c.LeaderFor("events", int32(k)))
	}
	return l
}

// countChoices counts how many of 3,000 picks go to each partition. It exhausts the sticky bytes
// before each pick.
func (l *partitionerFixture) countChoices(buffered ...int64) [3]int {
	var got [3]int
	for range 3000 {
		l.stickyBytesSent = stickyBytes
		got[l.pick(buffered...)]++
	}
	return got
}

func (l *partitionerFixture) pick(buffered ...int64) int {
	return l.PartitionByBackup(&kgo.Record{Value: make([]byte, 100)}, 3, &fakeBackupIter{records: buffered, next: 3})
}

// isNearShare reports whether got is within four standard deviations of the binomial count expected
// for share of 3,000 picks.
func isNearShare(got int, share float64) bool {
	return math.Abs(float64(got)-3000*share) <= 4*math.Sqrt(3000*share*(1-share))+1e-9
}

func TestPartitionRankingMatchesModel(t *testing.T) {
	t.Parallel()
	l := newPartitionerFixture(t, "avoid_under_replicated")
	if got := l.countChoices(0, 1, 3); !isNearShare(got[0], 4.0/7) || !isNearShare(got[1], 2.0/7) || !isNearShare(got[2], 1.0/7) {
		t.Errorf("with 0, 1 and 3 records buffered the choices are %v, want weights of 1/(records+1)", got)
	}
	q := l.health.partitions
	q[0].pendingBytes = 1001 // more than a full batch
	if got := l.countChoices(0, 0, 0); got[0] > 0 || !isNearShare(got[1], 0.5) {
		t.Errorf("%v choices, want none for a partition where a batch waits", got)
	}
	q[1].inSync = false
	if got := l.countChoices(0, 0, 0); got[2] != 3000 {
		t.Errorf("%v choices, want all for the partition in sync without a queue", got)
	}
	q[2].pendingRecords, q[2].lastProgressAt = 1, nowNanos()-2*l.health.maxStallNanos // the partition looks as if it is being retried
	if got := l.countChoices(0, 0, 0); got[0] != 3000 {
		t.Errorf("%v choices, want all for the partition in sync", got)
	}
	l.health.brokerFor(l.leaders[0]).disconnected = true
	if got := l.countChoices(0, 0, 0); got[1] != 3000 {
		t.Errorf("%v choices, want all for the available partition", got)
	}
	l.health.brokerFor(l.leaders[1]).inFlightSentAt = []int64{nowNanos() - 2*unavailableAfterNanos}
	if got := l.countChoices(0, 0, 0); !isNearShare(got[0], 1.0/3) || !isNearShare(got[1], 1.0/3) {
		t.Errorf("%v choices, want all alike where none is available", got)
	}
	l.health.topic = "no such topic"
	q[0].pendingBytes, q[1].inSync = 0, true
	if got := l.countChoices(0, 0, 0); !isNearShare(got[0], 1.0/3) || !isNearShare(got[1], 1.0/3) {
		t.Errorf("%v choices, want all alike where none has a leader", got)
	}
}

func TestStickyPartitionSwitchesToHealthierOne(t *testing.T) {
	t.Parallel()
	l := newPartitionerFixture(t, "avoid_unavailable")
	first := l.pick(0, 0, 0)
	for range 100 {
		if got := l.pick(9, 9, 9); got != first {
			t.Fatalf("partition %d after %d before 64 KiB were written", got, first)
		}
	}
	l.health.brokerFor(l.leaders[first]).disconnected = true
	if got := l.pick(0, 0, 0); got == first {
		t.Error("the partition of a lost broker was kept")
	}
}
