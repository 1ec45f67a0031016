package limitations

import (
	"fmt"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios"
)

// Three steps with 10 s of downtime and a pause of 20 s take more than 90 s and less than 5 min.
func TestOutageOverlapsOnlyAnUnfinishedRollingRestart(t *testing.T) {
	t.Parallel()
	const text = `scenario: overlap
duration: 2 h
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KB}]
consumers: [{group: g, topics: [t], members: 3, processing: {time: 1 ms}}]
faults:
  - {at: 0 s, kind: rolling_restart, target: %s, duration: 10 s, pause: 20 s}
  - {at: %s, kind: broker_crash, target: broker 1, duration: 1 min}
`
	for _, target := range []string{"each", "members of g"} {
		for crashAt, want := range map[string]bool{"90 s": true, "5 min": false} { // order: the cases are independent
			spec, problems := scenarios.Parse("overlap.yaml", fmt.Appendf(nil, text, target, crashAt), nil)
			if len(problems) > 0 {
				t.Fatal(problems)
			}
			if c := (&conditions{spec: spec}); c.hasFaultPair(c.outageOverlaps(isRollingRestart)) != want {
				t.Errorf("restart of %s and a crash at %s: got overlap %t, want %t", target, crashAt, !want, want)
			}
		}
	}
}
