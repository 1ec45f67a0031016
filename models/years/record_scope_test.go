package years

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestLossBoundCountsOnlyRecordsInScope(t *testing.T) {
	t.Parallel()
	spec, problems := scenarios.Parse("test.yaml", []byte(`scenario: test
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
`), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	l := newClusterLayout(spec)
	l.computeTraffic()
	l.computeScopes()
	l.replicaPlacementsByRun = [][][]int{{{1, 2}, {1, 3}}}
	const leaderLoss = 2
	unflushedOrders := 10 * maxUnflushedTime.Seconds()
	for _, c := range []struct {
		labels            string
		down              []kafka.BrokerID
		targetsReplicaSet bool
		want              float64
	}{
		{"", []kafka.BrokerID{1}, false, 1000 * leaderLoss},
		{"{topic=clicks}", []kafka.BrokerID{1}, false, 1000 * leaderLoss},
		{"{producer=ads}", []kafka.BrokerID{1}, false, 0},
		{"{topic=orders}", []kafka.BrokerID{1, 2}, false, 0},
		{"{topic=orders}", []kafka.BrokerID{1, 3}, false, unflushedOrders},
		{"{topic=orders}", []kafka.BrokerID{1, 3}, true, unflushedOrders},
		{"{topic=orders}", []kafka.BrokerID{1, 2}, true, unflushedOrders}, // Another sample could hit it.
	} {
		var x incident
		x.outages = []flow.Outage{{Brokers: c.down}}
		k := &incidentClass{
			targetsReplicaSet: c.targetsReplicaSet,
			lossBounds:        []lossBound{{exposure: l.lossExposureOf(&x), leaderLoss: leaderLoss, weight: 1}},
		}
		scope := l.scopeByLabels[c.labels]
		got, _ := scope.meanLossBound(k)
		if got != c.want || scope.isSafeFrom(k) != (c.want == 0) {
			t.Errorf("%+v: %v records are at risk, and isSafeFrom is %v", c, got, scope.isSafeFrom(k))
		}
	}
}

func TestTopicThatSamplesMissIsNotSafe(t *testing.T) {
	t.Parallel()
	spec, problems := scenarios.Parse("test.yaml", []byte(`scenario: test
duration: 365 d
cluster: {brokers: 6, racks: 3}
topics:
  - {name: single, partitions: 1, replication_factor: 1}
  - {name: local, partitions: 1, replication_factor: 2}
  - {name: spread, partitions: 1, replication_factor: 3}
producers: [{name: p, topics: [single, local, spread], rate: 30/s, record_size: 1 KB, config: {acks: all}}]
faults:
  - {process: exponential, mtbf: 9000 h, each: broker, kind: disk_loss, duration: 1 h}
  - {process: exponential, mtbf: 9000 h, each: rack, kind: disk_loss, duration: 1 h}
  - {process: exponential, mtbf: 9000 h, each: broker, together: 2, kind: disk_loss, duration: 1 h}
  - {process: exponential, mtbf: 9000 h, each: cluster, together: 2, kind: disk_loss, duration: 1 h}
  - {process: exponential, mtbf: 9000 h, each: cluster, together: 10 %, kind: disk_loss, duration: 1 h}
`), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	l := newClusterLayout(spec)
	l.computeTraffic()
	l.computeScopes()
	l.replicaPlacementsByRun = [][][]int{{{1}, {1, 4}, {1, 2, 3}}}
	x := incident{faults: []scenario.Fault{{Kind: scenario.DiskLoss}}}
	x.outages = []flow.Outage{{Brokers: []kafka.BrokerID{6}}}
	x.leavesReplicaUnaffected = true
	x.exposure = l.lossExposureOf(&x)
	for fault, exposedCount := range []int{1, 2, 2, 2, 3} {
		l.possibleTargetsByFault = append(l.possibleTargetsByFault, spec.IndependentFailureTargets(&spec.Faults[fault]))
		k := l.incidentClassOfFault(fault)
		k.simulatedIncidents = []incident{x}
		l.assessSingleFailure(&k)
		for i, labels := range []string{"", "{topic=single}", "{topic=local}", "{topic=spread}"} {
			scope := l.scopeByLabels[labels]
			spared := scope.recordsSparedByChance(&k, x.exposure)
			if want := i > exposedCount; scope.isSafeFrom(&k) != want || (spared == 0) != want {
				t.Errorf("fault %d, %q: isSafeFrom is %t, with %v records", fault, labels, scope.isSafeFrom(&k), spared)
			}
		}
	}
}
