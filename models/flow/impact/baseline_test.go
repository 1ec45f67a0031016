package impact

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func busyTopicSampler(t *testing.T, rate string) *Sampler {
	t.Helper()
	spec, problems := parse.Scenario("busy.yaml", []byte(`scenario: busy
duration: 1 h
cluster: {brokers: 9, hardware: m6i.2xlarge}
topics: [{name: t, partitions: 48, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 24, rate: `+rate+
		`, record_size: 100 B, config: {linger.ms: 10, batch.size: 32768}}]
consumers: [{group: g, topics: [t], members: 12, processing: {time: 0.005 ms}}]
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return NewSampler(spec, Options{})
}

func TestBaselineOfBusyTopicHasRealRatePerInstance(t *testing.T) {
	const ratePerPartition = 16384
	k := sampleKey{
		unaffectedPartitionCount: baselinePartitionCount, isRateSensitive: true, log2Rate: baselineMaxLog2Rate,
	}
	s := busyTopicSampler(t, "786432/s")
	k = s.withRealLoad(k, ratePerPartition)
	p := s.baselineSpec(&k).Producers[0]
	if got := float64(p.Rate.Peak) / float64(p.Instances); !(math.Abs(got-ratePerPartition*48/24) < 1) {
		t.Errorf("an instance sends %.0f records/s", got)
	}
	k.realRateFraction = 0
	k.log2Rate = minLog2Rate
	if busyTopicSampler(t, "4800/s").withRealLoad(k, 100).realRateFraction != 0 {
		t.Error("a topic with single records is sampled at its real load")
	}
}

func TestGroupBaselineKeepsRateThatRangesMakeAffordable(t *testing.T) {
	const ratePerPartition = unit.Rate(16384)
	spec, scale := busyTopicSampler(t, "786432/s").groupBaselineSpec(0, 0, ratePerPartition)
	rate := spec.Producers[0].Rate.Peak
	if scale != 1 || rate != ratePerPartition*unit.Rate(spec.Topics[0].Partitions) {
		t.Errorf("the rate is %v, scaled down by %v", rate, scale)
	}
}
