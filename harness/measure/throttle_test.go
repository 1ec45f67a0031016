package measure

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/harness/fault"
)

// A crashed broker stays in the metadata until its session expires.
func TestThrottleNeedsOnlyOneReachableBroker(t *testing.T) {
	t.Parallel()
	for _, reachable := range []int32{0, 1} {
		c, err := kfake.NewCluster(kfake.NumBrokers(2), kfake.SeedTopics(1, "events"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(c.Close)
		c.ControlKey(int16(kmsg.IncrementalAlterConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
			c.KeepControl()
			alter, _ := r.(*kmsg.IncrementalAlterConfigsRequest)
			if alter.Resources[0].ResourceType == kmsg.ConfigResourceTypeBroker && c.CurrentNode() >= reachable {
				return nil, errors.New("close the connection"), true
			}
			return r.ResponseKind(), nil, true
		})
		a, err := newAdmin(mustParseScenario(t, `scenario: s
duration: 1 s
cluster: {brokers: 2}
topics: [{name: events, partitions: 1, replication_factor: 2}]
`), c.ListenAddrs())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(a.close)
		leaders := []fault.Partition{{TopicName: "events", Replicas: []int{0, 1}}}
		if _, err := a.ThrottleReplication(t.Context(), 1000, leaders, nil); (err == nil) != (reachable > 0) {
			t.Errorf("with %d reachable brokers: %v", reachable, err)
		}
	}
}
