package limitations

import (
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/parse"
)

func TestGroupStopsBeforeAnyFaultOnlyIfItsClusterIsLostFirst(t *testing.T) {
	t.Parallel()
	const lost = "{at: 20 s, kind: machine_loss, target: each}"
	for _, c := range []struct {
		faults string
		want   bool
	}{
		{lost, true},
		{lost + ", {at: 30 s, kind: consumer_crash, target: member 1 of g}", true},
		{lost + ", {at: 10 s, kind: consumer_crash, target: member 1 of g, duration: 1 s}", false},
		{"{at: 20 s, kind: machine_loss, target: each, duration: 10 s}", false},
	} {
		spec, problems := parse.Scenario("lost.yaml", []byte(`scenario: lost
duration: 1 min
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KB}]
consumers: [{group: g, topics: [t], members: 1, processing: 1 ms}]
faults: [`+c.faults+"]\n"), parse.Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		if got := stopsBeforeAnyFault(spec, 0); got != c.want {
			t.Errorf("%s: got %t, want %t", c.faults, got, c.want)
		}
	}
}
