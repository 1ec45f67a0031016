package guarantee

import (
	"fmt"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func TestOutboxTradesLossesForDuplicates(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		keys                  string
		mayLose, mayDuplicate bool
	}{
		{"source: memory", true, false},
		{"source: outbox", false, true},
		{"source: outbox, transactions: {every: 1 s}", false, false},
	} {
		spec, problems := parse.Scenario("outbox.yaml",
			fmt.Appendf(nil, `{scenario: outbox, duration: 1 min, cluster: {brokers: 3},
topics: [{name: t, partitions: 1, replication_factor: 3}], producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KB, %s}],
faults: [{at: 5 s, kind: producer_crash, target: p, duration: 5 s}]}`, c.keys), parse.Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		mayLose := slices.ContainsFunc(Bounds(spec), func(b Bound) bool {
			return b.Metric == metricname.RecordsLostClientCrash && b.None != ""
		})
		mayDuplicate := slices.ContainsFunc(ForScenario(spec), func(g Guarantee) bool {
			return g.Kind == NoDuplicates && g.Level == 0
		})
		if mayLose != c.mayLose || mayDuplicate != c.mayDuplicate {
			t.Errorf("with %s, a crash may lose records: %t, and duplicate them: %t", c.keys, mayLose, mayDuplicate)
		}
	}
}
