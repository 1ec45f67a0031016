package producer

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// newProducerWithQueues returns a producer with one partition per entry of queues. Each partition
// has a leader, has had a batch, and has the given number of queued batches and buffered records.
func newProducerWithQueues(t *testing.T, client scenario.Client, queues []int32) *Producer {
	t.Helper()
	o := Options{
		Client: client, Partitioner: scenario.DefaultPartitioner, Config: javaConfig(),
		PartitionCount: len(queues), BrokerCount: 1, ProducerID: 1, RandomStream: rng.New(3, "partitioner", "choices"),
	}
	if client == scenario.FranzGo {
		o.Config = kgoConfig()
	}
	p := New(o)
	view := make([]PartitionMetadata, len(queues))
	for part := range view {
		view[part] = PartitionMetadata{Leader: 1}
	}
	p.Start(0, nil)
	p.OnMetadata(0, view, nil)
	for part, n := range queues {
		p.acc.partitions[part].queuedBatchCount = n
		p.acc.partitions[part].bufferedRecordCount = int64(n)
		p.acc.partitions[part].hasHadBatch = true
		p.acc.usedPartitionCount++
		if n > 0 {
			p.acc.nonEmptyPartitions.add(int32(part))
		}
	}
	return p
}

// checkPickFrequencies calls pick repeatedly and checks that each partition is chosen with the
// probability given in shares.
func checkPickFrequencies(t *testing.T, pick func() int32, shares []float64) {
	t.Helper()
	const draws = 200_000
	seen := make([]float64, len(shares))
	for range draws {
		seen[pick()]++
	}
	for part, share := range shares {
		// The tolerance is four standard deviations of a binomial count.
		if !(math.Abs(seen[part]-share*draws) <= 4*math.Sqrt(draws*share*(1-share))) {
			t.Errorf("partition %d was picked %v times of %d, want a share of %.3f", part, seen[part], draws, share)
		}
	}
}

// This test uses the example in BuiltInPartitioner.updatePartitionLoadStats: queue lengths of 0, 3
// and 1 give weights of 4, 1 and 3.
func TestJavaPartitionerPrefersShorterQueues(t *testing.T) {
	t.Parallel()
	p := newProducerWithQueues(t, scenario.Java, []int32{0, 3, 1})
	checkPickFrequencies(t, func() int32 { return p.newPartitionPicker(0).pickPartitionJava() },
		[]float64{4. / 8, 1. / 8, 3. / 8})

	// Make partition 0 leaderless. The other two, with queue lengths 3 and 1, then get weights 1 and 3.
	p.acc.setLeader(0, kafka.NoBroker)
	checkPickFrequencies(t, func() int32 { return p.newPartitionPicker(0).pickPartitionJava() },
		[]float64{0, 1. / 4, 3. / 4})

	p = newProducerWithQueues(t, scenario.Java, []int32{0, 3, 1})
	p.acc.usedPartitionCount = 2 // Pretend that one partition has had no batch yet, which makes the choice uniform.
	checkPickFrequencies(t, func() int32 { return p.newPartitionPicker(0).pickPartitionJava() },
		[]float64{1. / 3, 1. / 3, 1. / 3})

	p.config.AdaptivePartitioner = false
	p.acc.usedPartitionCount = 3
	checkPickFrequencies(t, func() int32 { return p.newPartitionPicker(0).pickPartitionJava() },
		[]float64{1. / 3, 1. / 3, 1. / 3})
}

func TestKgoPartitionerWeightsByInverseBacklog(t *testing.T) {
	t.Parallel()
	// backlogs of 0, 3 and 1 records give weights 1, 1/4 and 1/2
	p := newProducerWithQueues(t, scenario.FranzGo, []int32{0, 3, 1})
	checkPickFrequencies(t, func() int32 { return p.newPartitionPicker(0).pickPartitionKgo() },
		[]float64{4. / 7, 1. / 7, 2. / 7})
	p.acc.partitions[0].hasMetadataLoadError = true
	checkPickFrequencies(t, func() int32 { return p.newPartitionPicker(0).pickPartitionKgo() },
		[]float64{0, 1. / 3, 2. / 3})
}

func TestIndexSet(t *testing.T) {
	t.Parallel()
	s := make(indexSet, 3)
	all := make(indexSet, 3)
	for i := range int32(192) {
		all.add(i)
	}
	members := []int32{0, 5, 63, 64, 130, 191}
	for _, i := range members {
		s.add(i)
	}
	i := int32(-1)
	for _, want := range members {
		i = s.nextCommonMember(all, i+1)
		if i != want || !s.has(i) {
			t.Errorf("next member is %d, want %d", i, want)
		}
	}
	if got := s.nextCommonMember(all, 192); got != -1 {
		t.Errorf("behind the last member comes %d", got)
	}
	for k, i := range members {
		want := members[(k+len(members)-1)%len(members)]
		if got := s.previousMemberCyclic(i); got != want {
			t.Errorf("before %d comes %d, want %d", i, got, want)
		}
	}
	s.remove(64)
	if got := s.previousMemberCyclic(130); got != 63 || s.has(64) {
		t.Errorf("before 130 comes %d once 64 is gone, want 63", got)
	}
	s.clear()
	if s.previousMemberCyclic(5) != -1 || s.intersects(all) {
		t.Error("an empty set has members")
	}
}
