package limitations

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

func TestUncomputedCopiesDoNotPassAsZero(t *testing.T) {
	t.Parallel()
	const (
		crash       = "consumer_crash, target: member 1 of first"
		pause       = "consumer_pause, target: member 1 of first"
		exactlyOnce = "delivery: exactly_once"
		committed   = "config: {isolation.level: read_committed}"
	)
	for _, c := range []struct {
		fault, first, last, metric string
		isOmitted                  bool
	}{
		{crash, "", "", "records.duplicated.produced", false},
		{pause, "", "", "records.duplicated.produced", true},
		{pause, exactlyOnce, committed, "records.duplicated.produced", false},
		{crash, exactlyOnce, committed, "records.duplicated.consumed", false},
		{crash, exactlyOnce, "", "records.duplicated.consumed", true},
		{pause, exactlyOnce, "", "records.duplicated.consumed", true},
		{crash, "", "", "records.lost.skipped", false},
		{pause, "", "", "records.duplicated.consumed{group=last}", true},
		{pause, "", "deduplicate: true", "records.duplicated.consumed{group=last}", false},
		{pause, "", "deduplicate: true", "records.duplicated.consumed{group=first}", true},
		{crash, "delivery: at_most_once", "", "records.lost.skipped", false},
		{pause, "delivery: at_most_once", "", "records.lost.skipped", true},
	} {
		spec, problems := parse.Scenario("chain.yaml", []byte(`scenario: chain
duration: 1 h
cluster: {brokers: 3}
topics: [{name: a, partitions: 4, replication_factor: 3}, {name: b, partitions: 4, replication_factor: 3}]
producers: [{name: p, topic: a, rate: 100/s, record_size: 1 KB}]
consumers:
  - {group: first, topics: [a], members: 2, processing: 1 ms, forward: b, `+c.first+`}
  - {group: last, topics: [b], members: 2, processing: 1 ms, `+c.last+`}
faults: [{at: 1 min, duration: 1 min, kind: `+c.fault+`}]
`), parse.Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		set := result.Set{Omissions: Omissions(spec, false)}
		if got := set.FindOmission(c.metric) != nil; got != c.isOmitted {
			t.Errorf("%+v: the metric is omitted: %t", c, got)
		}
	}
}
