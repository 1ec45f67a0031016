package years

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// TestRecordsAtRiskCoverAffectedPartitions checks the upper bound on lost records. The failure of a
// broker that leads one of three partitions puts a third of the load at risk, or nothing with
// acks=all. If two failed brokers hold all replicas of a partition, the records written since the
// first failure are at risk, plus those not yet flushed.
func TestRecordsAtRiskCoverAffectedPartitions(t *testing.T) {
	t.Parallel()
	const load = 100.0
	for _, c := range []struct {
		name    string
		acks    scenario.Acks
		brokers []kafka.BrokerID // brokers that fail, one minute apart
		want    lossExposure
	}{
		{"a leader", scenario.AcksLeader, []kafka.BrokerID{1}, lossExposure{recordRateOfLostLeaders: load}},
		{"a leader that waits for others", scenario.AcksAll, []kafka.BrokerID{1}, lossExposure{}},
		{
			"all copies",
			scenario.AcksAll,
			[]kafka.BrokerID{1, 2},
			lossExposure{recordsOnLostReplicaSets: load * (time.Minute + maxUnflushedTime).Seconds()},
		},
		{"nobody", scenario.AcksLeader, nil, lossExposure{}},
	} {
		s := clusterLayout{
			spec: &scenario.Spec{
				Topics: []scenario.Topic{{Partitions: 3}},
			},
			replicaPlacementsByRun: [][][]int{{{1, 2}, {2, 3}, {3, 1}}},
			trafficByTopic: []topicTraffic{
				{peakRate: 3 * load, hasWriterWithoutAcksAll: c.acks != scenario.AcksAll},
			},
		}
		x := incident{}
		for i, b := range c.brokers {
			x.outages = append(x.outages, flow.Outage{
				Brokers: []kafka.BrokerID{b}, From: sim.Time(time.Duration(i) * time.Minute), To: sim.Time(time.Hour),
			})
		}
		if got := s.lossExposureOf(&x).lossExposure; got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestTopicWithoutConsumersPutsItsWholeLogAtRisk(t *testing.T) {
	t.Parallel()
	topic := scenario.Topic{Partitions: 1, Config: scenario.TopicConfig{RetentionTime: time.Hour}}
	l := clusterLayout{
		spec: &scenario.Spec{
			Duration: scenario.Year,
			Topics:   []scenario.Topic{topic, topic},
			Groups:   []scenario.Group{{Topics: []int{0}}},
		},
		replicaPlacementsByRun: [][][]int{{{1}, {1}}},
	}
	l.computeTraffic()
	l.trafficByTopic[0].peakRate = 100
	l.trafficByTopic[1].peakRate = 10
	var x incident
	x.outages = []flow.Outage{{Brokers: []kafka.BrokerID{1}, To: sim.Time(time.Hour)}}
	got := l.lossExposureOf(&x).recordsOnLostReplicaSets
	want := 110*maxUnflushedTime.Seconds() + 10*3600
	if got != want {
		t.Errorf("%v records are at risk, want %v", got, want)
	}
}

// Two of three brokers lose 6 TB each. They are back after a minute, but acks=all writes stay blocked
// until one of them has copied its logs, which takes hours on a network of at most 12.5 Gbit/s.
func TestRejectedRecordsIncludeReReplication(t *testing.T) {
	t.Parallel()
	spec, problems := scenarios.Parse("test.yaml", []byte(`scenario: test
duration: 365 d
cluster: {brokers: 3, controllers: 3, hardware: m7g.xlarge}
topics: [{name: t, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 100 KB}]
faults:
  - {at: 1 h, kind: disk_loss, target: broker 1, duration: 1 min}
  - {at: 1 h, kind: disk_loss, target: broker 2, duration: 1 min}
  - {at: 90 min, kind: disk_loss, target: broker 3, duration: 1 min}
`), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	l := newClusterLayout(spec)
	l.computeTraffic()
	l.replicaPlacementsByRun = [][][]int{l.replicaPlacementOfRun(0)}
	boundOf := func(faults ...scenario.Fault) lossBound {
		return l.lossBoundOf(t.Context(), incident{faults: faults}, 0)
	}
	one, two := boundOf(spec.Faults[0]), boundOf(spec.Faults[:2]...)
	if one.exposure.records(0) != 0 || one.rejected != 0 || two.exposure.records(0) != 0 ||
		!(two.rejected >= 100*3600) {
		t.Errorf("one lost disk gives %+v and two give %+v, want nothing and more than an hour of rejected records",
			one, two)
	}
	// The third disk fails 30 min later. The topic has no consumer, so its 7 days of records are at risk too.
	wantAcked := 100 * (30*time.Minute + maxUnflushedTime + 7*24*time.Hour).Seconds()
	if all := boundOf(
		spec.Faults...); !(math.Abs(all.exposure.records(0)-wantAcked) <= 1) ||
		!(all.rejected >= 100*1800) {
		t.Errorf("three lost disks give %+v, want %.0f acknowledged records and at least 30 min of rejected ones",
			all, wantAcked)
	}
}
