package years

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

func TestLossBoundCountsOnlyRecordsInScope(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("test.yaml", []byte(`scenario: test
duration: 365 d
cluster: {brokers: 3}
topics:
  - {name: clicks, partitions: 1, replication_factor: 2}
  - {name: orders, partitions: 1, replication_factor: 2}
producers:
  - {name: web, topic: clicks, rate: 900/s, record_size: 1 KB, config: {acks: 1}}
  - {name: ads, topic: clicks, rate: 100/s, record_size: 1 KB, config: {acks: all}}
  - {name: checkout, topic: orders, rate: 10/s, record_size: 1 KB, config: {acks: all}}
consumers: [{group: g, topics: [clicks, orders], members: 1, processing: 0.1 ms}]
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	l := newClusterLayout(spec)
	l.computeTraffic()
	l.computeScopes()
	placement := [][]int{{1, 2}, {1, 3}}
	for _, c := range []struct {
		labels string
		down   kafka.BrokerID
		want   float64
	}{{"", 1, 1000}, {"{topic=clicks}", 1, 1000}, {"{topic=clicks}", 2, 0}, {"{producer=ads}", 1, 0}, {"{topic=orders}", 1, 0}} {
		var x incident
		x.outages = []flow.Outage{{Brokers: []kafka.BrokerID{c.down}}}
		if got := l.scopeByLabels[c.labels].leaderRate(new(l.exposureIn(&x, placement))); got != c.want {
			t.Errorf("%+v: %v records/s are at risk", c, got)
		}
	}
}
