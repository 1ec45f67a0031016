package measure

import (
	"errors"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// TestReadBackOutlastsClosedConnections closes the connection on more offset fetches than the client
// retries by itself, which is 20. A finished measurement must not be lost for that reason.
func TestReadBackOutlastsClosedConnections(t *testing.T) {
	t.Parallel()
	const closedConnections = 25
	c, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.SeedTopics(2, "events"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	var fetches atomic.Int32
	c.ControlKey(int16(kmsg.OffsetFetch), func(kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		if fetches.Add(1) <= closedConnections {
			return nil, errors.New("close the connection"), true
		}
		return nil, nil, false
	})
	a, err := newAdmin(mustParseScenario(t, `scenario: s
duration: 1 s
cluster: {brokers: 3}
topics: [{name: events, partitions: 2, replication_factor: 3}]
consumers: [{group: g, topics: [events], members: 1, processing: {time: 1 ms}, client: franz-go}]
`), c.ListenAddrs())
	if err != nil {
		t.Fatal(err)
	}
	defer a.close()
	if _, err := a.readFinalLogState(t.Context(), c.ListenAddrs()); err != nil || fetches.Load() <= closedConnections {
		t.Errorf("after %d offset fetches: %v", fetches.Load(), err)
	}
}
