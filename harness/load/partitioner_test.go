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
  - {name: playback, topic: events, rate: 1000/s, record_size: 1 KiB, client: franz-go, partitioner: ` + kind +
		", config: {acks: 1, linger.ms: 5}" + more + "}\n"
}

// countAcksByBroker counts the records that were sent at or after the given time. It returns the
// number of acknowledged records for each partition leader, and the number of unacknowledged
// records.
func countAcksByBroker(c *kfake.Cluster, entries []journal.Entry, from int64) (byBroker map[int32]int, unacked int) {
	byBroker = map[int32]int{}
	pending := map[journal.RecordID]bool{}
	for _, e := range entries {
		switch {
		case e.Kind == journal.RecordSent && e.AtUnixNanos >= from:
			pending[e.RecordID] = true
		case e.Kind == journal.RecordAcked && pending[e.RecordID]:
			byBroker[c.LeaderFor("events", e.Partition)]++
			delete(pending, e.RecordID)
		}
	}
	return byBroker, len(pending)
}

// didLoadGeneratorStall reports whether the load generator was delayed for so long that the partitioner
// may have treated every broker as unresponsive.
func didLoadGeneratorStall(entries []journal.Entry) bool {
	return slices.ContainsFunc(entries, func(e journal.Entry) bool {
		return e.Kind == journal.RecordSent && e.LoadGeneratorDelayNanos > unavailabilityTimeoutNanos/2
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
	p := newTestProcessConfig(t, specWithClients(t,
		producerYAMLWithPartitioner("avoid_unavailable", ", client_options: {metadata_min_age: 50 ms}")), c,
		journal.RoleProducer)
	r := startInProcessClient(t, p)
	waitForJournal(t, p.Journal, "the producer works", hasAtLeastEntries(300, journal.RecordAcked))
	switch failure {
	case "silent":
		hole.dropRequestsTo(1)
	case "refuses":
		c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Nodes: []int32{1}, Err: kerr.NotEnoughReplicas, Count: -1})
	case "gone":
		c.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
			c.KeepControl()
			if c.CurrentNode() == 1 {
				// Returning an error makes the fake broker close the connection.
				return nil, kerr.NetworkException, true
			}
			return nil, nil, false
		})
	}
	detectedAt := nowNanos() + 2*unavailabilityTimeoutNanos
	new(preciseSleeper).sleepUntil(p.unixNanosAt(p.Spec.Duration), nil)
	f := waitForJournal(t, p.Journal, "all but the records for broker 1 are acknowledged",
		func(entries []journal.Entry) bool {
			// The partitioner may try each of the failed broker's two partitions once, which leaves at
			// most 64 records (64 KiB) unacknowledged in each.
			_, unacked := countAcksByBroker(c, entries, detectedAt)
			return unacked <= 2*64 || didLoadGeneratorStall(entries)
		})
	if err := r.commandPipe.Close(); err != nil {
		t.Error(err)
	}
	if err := <-r.done; !errors.Is(err, errParentGone) {
		t.Errorf("the process ended with %v", err)
	}
	if didLoadGeneratorStall(f.Entries) {
		return false
	}
	if byBroker, _ := countAcksByBroker(c, f.Entries, detectedAt); len(byBroker) != 2 || byBroker[1] > 0 {
		t.Errorf("once it was noticed, the brokers got %v records; want none for broker 1", byBroker)
	}
	if _, totalUnacked := countAcksByBroker(c, f.Entries, 0); totalUnacked == 0 {
		t.Error("nothing waits for broker 1, so there was no trouble")
	}
	return true
}

// A blackhole discards all incoming data on the connections of one fake broker.
type blackhole struct {
	mutex                 sync.Mutex
	listenerCount         int
	targetBrokerIDPlusOne atomic.Int32 // ID of the affected broker plus 1; 0 means none
}

func (m *blackhole) dropRequestsTo(broker int32) { m.targetBrokerIDPlusOne.Store(broker + 1) }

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
	blackhole       *blackhole
	brokerIDPlusOne int32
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
	for err == nil && c.listener.blackhole.targetBrokerIDPlusOne.Load() == c.listener.brokerIDPlusOne {
		n, err = c.Conn.Read(b)
	}
	return n, err
}

func TestProducerWarmUpWritesNoRecords(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"default", "avoid_under_replicated"} {
		c := startFakeCluster(t)
		p := newTestProcessConfig(t, specWithClients(t, producerYAMLWithPartitioner(kind, "")), c, journal.RoleProducer)
		p.Zero = time.Now().Add(time.Hour)
		r := startInProcessClient(t, p)
		waitForJournal(t, p.Journal, "the producer is ready", hasAtLeastEntries(1, journal.ClientReady))
		f := r.shutDown()
		// expect only the four startup and shutdown journal entries
		if n := len(readCommittedRecords(t, c)); n > 0 || len(f.Entries) != 4 {
			t.Errorf("%s: %d records are in the log, and the journal says %+v", kind, n, f.Entries)
		}
	}
}

// A fakeBackupIter implements kgo.TopicBackupIter over fixed buffered record counts.
type fakeBackupIter struct {
	bufferedRecordsByPartition []int64
	remaining                  int
}

func (b *fakeBackupIter) Next() (int, int64) {
	b.remaining--
	return b.remaining, b.bufferedRecordsByPartition[b.remaining]
}

func (b *fakeBackupIter) Rem() int { return b.remaining }

// A partitionerFixture is a health-aware partitioner over three partitions of a fake cluster, led
// by brokers 0, 1 and 2.
type partitionerFixture struct {
	*healthAwareTopicPartitioner
	leaderByPartition []int32
}

func newPartitionerFixture(t *testing.T, kind string) *partitionerFixture {
	t.Helper()
	c := startFakeCluster(t)
	spec := specWithClients(t, producerYAMLWithPartitioner(kind, ""))
	p := newTestProcessConfig(t, spec, c, journal.RoleProducer)
	r := &clientRunner{processConfig: p}
	in := &producerInstance{
		clientRunner: r, spec: &spec.Producers[0], metadataProbeRecord: &kgo.Record{Topic: "events"},
	}
	s, err := in.buildOptions()
	if err != nil {
		t.Fatal(err)
	}
	var fixture *partitionerFixture
	s.options = append(s.options, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if in.client, err = kgo.NewClient(s.options...); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(in.client.Close)
	if err := in.client.ProduceSync(t.Context(), &kgo.Record{Topic: "events", Value: []byte("x")}).FirstErr(); err !=
		nil {
		t.Fatal(err)
	}
	w := newHealthTracker("events", 3, &spec.Producers[0].Config)
	w.OnNewClient(in.client)
	fixture = &partitionerFixture{
		healthAwareTopicPartitioner: (&healthAwarePartitioner{
			healthTracker: w, avoidUnderReplicated: kind == "avoid_under_replicated", batchSizeBytes: 1000,
		}).ForTopic("events").(*healthAwareTopicPartitioner),
	}
	for k := range 3 {
		fixture.leaderByPartition = append(fixture.leaderByPartition, c.LeaderFor("events", int32(k)))
	}
	return fixture
}

// countPicksByPartition calls the partitioner 3,000 times and counts how often it picks each
// partition. Before each call it marks the current sticky partition as full, which forces a new
// pick.
func (f *partitionerFixture) countPicksByPartition(buffered ...int64) [3]int {
	var got [3]int
	for range 3000 {
		f.stickyBytesSent = stickyPartitionBytes
		got[f.pickPartition(buffered...)]++
	}
	return got
}

func (f *partitionerFixture) pickPartition(buffered ...int64) int {
	return f.PartitionByBackup(&kgo.Record{Value: make([]byte, 100)}, 3, &fakeBackupIter{
		bufferedRecordsByPartition: buffered, remaining: 3,
	})
}

// isNearExpectedFraction reports whether a count is consistent with the given fraction of 3,000
// random picks, within four standard deviations of the binomial distribution.
func isNearExpectedFraction(got int, fraction float64) bool {
	return math.Abs(float64(got)-3000*fraction) <= 4*math.Sqrt(3000*fraction*(1-fraction))+1e-9
}

func TestPartitionerRanksPartitionHealthLikeSimulator(t *testing.T) {
	t.Parallel()
	fixture := newPartitionerFixture(t, "avoid_under_replicated")
	if got := fixture.countPicksByPartition(0, 1, 3); !isNearExpectedFraction(got[0], 4.0/7) ||
		!isNearExpectedFraction(got[1], 2.0/7) || !isNearExpectedFraction(got[2], 1.0/7) {
		t.Errorf("with 0, 1 and 3 records buffered the choices are %v, want weights of 1/(records+1)", got)
	}
	q := fixture.healthTracker.partitions
	q[0].pendingBytes = 1001 // Give partition 0 more than a full batch of pending bytes.
	if got := fixture.countPicksByPartition(0, 0, 0); got[0] > 0 || !isNearExpectedFraction(got[1], 0.5) {
		t.Errorf("%v choices, want none for a partition where a batch waits", got)
	}
	q[1].hasFullISR = false
	if got := fixture.countPicksByPartition(0, 0, 0); got[2] != 3000 {
		t.Errorf("%v choices, want all for the partition in sync without a queue", got)
	}
	// Make partition 2 look stalled: it has a pending record but no recent progress.
	q[2].pendingRecordCount = 1
	q[2].lastProgressAt = nowNanos() - 2*fixture.healthTracker.maxStallNanos
	if got := fixture.countPicksByPartition(0, 0, 0); got[0] != 3000 {
		t.Errorf("%v choices, want all for the partition in sync", got)
	}
	fixture.healthTracker.brokerHealthFor(fixture.leaderByPartition[0]).disconnected = true
	if got := fixture.countPicksByPartition(0, 0, 0); got[1] != 3000 {
		t.Errorf("%v choices, want all for the available partition", got)
	}
	fixture.healthTracker.brokerHealthFor(fixture.leaderByPartition[1]).inFlightSendTimes = []int64{
		nowNanos() - 2*unavailabilityTimeoutNanos,
	}
	if got := fixture.countPicksByPartition(0, 0, 0); !isNearExpectedFraction(got[0], 1.0/3) ||
		!isNearExpectedFraction(got[1], 1.0/3) {
		t.Errorf("%v choices, want all alike where none is available", got)
	}
	fixture.healthTracker.topic = "no such topic"
	q[0].pendingBytes = 0
	q[1].hasFullISR = true
	got := fixture.countPicksByPartition(0, 0, 0)
	if !isNearExpectedFraction(got[0], 1.0/3) || !isNearExpectedFraction(got[1], 1.0/3) {
		t.Errorf("%v choices, want all alike where none has a leader", got)
	}
}

func TestStickyPartitionSwitchesToHealthierOne(t *testing.T) {
	t.Parallel()
	fixture := newPartitionerFixture(t, "avoid_unavailable")
	first := fixture.pickPartition(0, 0, 0)
	for range 100 {
		if got := fixture.pickPartition(9, 9, 9); got != first {
			t.Fatalf("partition %d after %d before 64 KiB were written", got, first)
		}
	}
	fixture.healthTracker.brokerHealthFor(fixture.leaderByPartition[first]).disconnected = true
	if got := fixture.pickPartition(0, 0, 0); got == first {
		t.Error("the partition of a lost broker was kept")
	}
}

func TestFailedBrokerIsUsedAgainAfterItsElection(t *testing.T) {
	t.Parallel()
	fixture := newPartitionerFixture(t, "avoid_unavailable")
	leader := fixture.leaderByPartition[0]
	fixture.healthTracker.brokerHealthFor(leader).disconnected = true
	for epoch, want := range []bool{false, true} {
		metadata := kmsg.MetadataResponseTopicPartition{Leader: leader, LeaderEpoch: int32(epoch)}
		fixture.healthTracker.applyPartitionMetadata(&metadata)
		if _, available, _, _ := fixture.healthTracker.partitionStatus(0, 0); available != want {
			t.Errorf("in leader epoch %d, available is %t", epoch, available)
		}
	}
}
