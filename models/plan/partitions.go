package plan

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

const (
	// partitionWrites is what producers are sure to bring into one partition: half of
	// the 19 MB/s at which one with acks=all ended on brokers of two cores (Kroxylicious'
	// published baseline, 2026), a judgement.
	partitionWrites = 10 * unit.ByteRate(unit.MB)
	// leastLed is how many partitions a broker leads at least: when it is lost, as many
	// others take one over each. A judgement.
	leastLed = 4
	looked   = 24
	// segment is segment.bytes, Kafka's default.
	segment = float64(unit.GiB)
)

// LeastPartitions is how many partitions a throughput takes when one gets at most writes
// and is read with at most reads: max(T/p, T/c).
//
// Source: Confluent, "How to choose the number of topics/partitions in a Kafka cluster"
// (2015).
func LeastPartitions(throughput, writes, reads unit.ByteRate) int {
	return max(upTo(float64(throughput/writes)), upTo(float64(throughput/reads)))
}

// PartitionsOn is how many partitions the demand gets on n brokers: at least as many as
// members of a group, and a multiple of n, so that all brokers lead as many. Up to twice as
// many may share out so much better that a group needs fewer members; of the first that hardly
// take more than the fewest it is the one with most divisors, so that groups of many sizes
// share it evenly.
func (d *Demand) PartitionsOn(n int) int {
	if d.Partitions > 0 {
		return d.Partitions
	}
	least := max(leastLed*n, d.Members(), LeastPartitions(d.In, partitionWrites, d.In))
	first := (least + n - 1) / n * n
	last := first + min(first, looked*n)
	fewest := d.MembersOf(first)
	for p := first; p <= last; p += n {
		fewest = min(fewest, d.MembersOf(p))
	}
	best, most := 0, 0
	for p := first; p <= last; p += n {
		if 5*d.MembersOf(p) > 6*fewest {
			continue
		}
		if best == 0 { // a quarter more are enough to choose from
			last = min(last, p*5/4)
		}
		if have := divisors(p); have > most {
			best, most = p, have
		}
	}
	return best
}

func divisors(n int) int {
	count := 0
	for i := 1; i*i <= n; i++ {
		if n%i == 0 {
			count += 2
			if i*i == n {
				count--
			}
		}
	}
	return count
}

// mostPartitions is how many partitions a broker is to have, followers included.
//
// Source: Amazon MSK developer guide, "Best practices for Standard brokers": 1000 up to
// xlarge, 2000 for 2xlarge, 4000 from 4xlarge on.
func mostPartitions(cores int) int {
	switch {
	case cores < 8:
		return 1000
	case cores < 16:
		return 2000
	}
	return 4000
}

// MembersFor is how many members a group of a scenario needs by itself.
func (d *Demand) MembersFor(spec *scenario.Spec, g *scenario.Group) int {
	own, partitions := *d, 0
	own.In, own.Groups = 0, 1
	for _, t := range g.Topics {
		own.In += produced(spec, t)
		partitions += spec.Topics[t].Partitions
	}
	if own.In == 0 {
		return 1
	}
	if busy := d.busy(spec, g); busy > 0 {
		own.Member = own.In / unit.ByteRate(busy)
	}
	return own.MembersOf(partitions)
}
