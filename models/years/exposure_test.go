package years

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Two of three brokers lose 6 TB each. They are back after a minute, but acks=all writes stay blocked
// until one of them has copied its logs, which takes hours on a network of at most 12.5 Gbit/s.
func TestRejectedRecordsIncludeReReplication(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("test.yaml", []byte(`scenario: test
duration: 365 d
cluster: {brokers: 3, controllers: 3, hardware: m7g.xlarge}
topics: [{name: t, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 100 KB}]
faults:
  - {at: 1 h, kind: disk_loss, target: broker 1, duration: 1 min}
  - {at: 1 h, kind: disk_loss, target: broker 2, duration: 1 min}
  - {at: 90 min, kind: disk_loss, target: broker 3, duration: 1 min}
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	l := newClusterLayout(spec)
	l.computeTraffic()
	blockedBy := func(faults []scenario.Fault) time.Duration {
		return l.blockedTimeIn(l.outagesOf(t.Context(), &incident{faults: faults}), l.replicaPlacementOfRun(0))
	}
	one, two, all := blockedBy(spec.Faults[:1]), blockedBy(spec.Faults[:2]), blockedBy(spec.Faults)
	if one != 0 || two < time.Hour || all < 30*time.Minute {
		t.Errorf("one, two and three lost disks block writes for %v, %v and %v", one, two, all)
	}
}
