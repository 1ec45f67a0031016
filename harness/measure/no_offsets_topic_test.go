package measure

import (
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// TestNoGroupRequestsWithoutOffsetsTopic uses two brokers with Kafka's defaults. Such a cluster
// cannot create the offsets topic, so consumer group requests would never succeed. The harness must
// send no group requests, and the warm-up must consume without a group.
func TestNoGroupRequestsWithoutOffsetsTopic(t *testing.T) {
	t.Parallel()
	c, err := kfake.NewCluster(kfake.NumBrokers(2), kfake.SeedTopics(2, warmupTopic, "events"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	var coordinatorLookups atomic.Int32
	c.ControlKey(int16(kmsg.FindCoordinator), func(kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		coordinatorLookups.Add(1)
		return nil, nil, false
	})
	spec := mustParseScenario(t, `scenario: s
duration: 1 s
cluster: {brokers: 2}
topics: [{name: events, partitions: 2, replication_factor: 2}]
consumers: [{group: g, topics: [events], members: 1, processing: {time: 1 ms}, client: franz-go}]
`)
	a, err := newAdmin(spec, c.ListenAddrs())
	if err != nil {
		t.Fatal(err)
	}
	defer a.close()
	if err := a.waitForCoordinators(t.Context()); err != nil {
		t.Error(err)
	}
	if err := a.deleteGroup(t.Context(), a.groupID(0)); err != nil {
		t.Error(err)
	}
	if back, err := a.readFinalLogState(t.Context(), c.ListenAddrs()); err != nil ||
		len(back.committedOffsetsByGroup[0]) > 0 {
		t.Errorf("read back %+v: %v", back, err)
	}
	consumer, err := a.newWarmupConsumer(c.ListenAddrs())
	if err != nil {
		t.Fatal(err)
	}
	defer consumer.Close()
	if err := a.client.ProduceSync(t.Context(), &kgo.Record{Topic: warmupTopic}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	if n := consumer.PollFetches(t.Context()).NumRecords(); n != 1 {
		t.Errorf("the warm-up's reader got %d records, want 1", n)
	}
	if n := coordinatorLookups.Load(); n > 0 {
		t.Errorf("%d questions were asked about groups", n)
	}
}
