package workload

import (
	"fmt"
	"math"
	"strconv"
	"sync"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Keys draws keys 0..count-1 of which key k has probability ∝ 1/(k+1)^skew
// (Zipf). It is read-only once made, so that all instances share one.
type Keys struct {
	// One of these is set.
	even int // how many there are, where they are few and all as likely
	few  *alias
	many *zipf
}

// mostTabled is how many keys are looked at one by one at most: a table of them takes 12 MiB
// and some 50 ms.
const mostTabled = 1 << 20

// NewKeys returns the law of k's keys. It panics if there are none.
func NewKeys(k scenario.Keys) *Keys {
	if k.Count < 1 || k.Count > math.MaxInt32 || k.Skew < 0 {
		panic(fmt.Sprintf("workload: %d keys of skew %g", k.Count, k.Skew))
	}
	if k.Count > mostTabled {
		return &Keys{many: newZipf(k)}
	}
	if k.Skew == 0 {
		return &Keys{even: k.Count}
	}
	return &Keys{few: newAlias(weigh(k))}
}

// Next draws a key.
func (k *Keys) Next(stream *rng.Stream) int32 {
	switch {
	case k.even > 0:
		return int32(min(int(stream.Float64()*float64(k.even)), k.even-1))
	case k.few != nil:
		return k.few.next(stream)
	}
	return k.many.next(stream)
}

// weigh is the weight of each key, ∝ 1/(k+1)^skew, and the sum of all. Those behind the first
// mostTabled are in the sum alone.
func weigh(k scenario.Keys) (weights []float64, sum float64) {
	weights = make([]float64, min(k.Count, mostTabled))
	if len(weights) < k.Count {
		z := newZipf(k)
		sum = z.last - z.area(float64(len(weights))+0.5)
	}
	for i := len(weights) - 1; i >= 0; i-- { // the small ones first: no digits lost
		weights[i] = math.Pow(float64(i+1), -k.Skew)
		sum += weights[i]
	}
	return weights, sum
}

// Shares are the parts of the records that partitions get by the records' keys. Each is worked
// out once, as a scenario may have hundreds of producers with the same keys, and a year thousands of incidents.
type Shares struct {
	mutex sync.Mutex
	known map[keyed][]float64
}

// keyed is what shares follow from.
type keyed struct {
	keys       scenario.Keys
	partitions int
}

// Of is the part of the records of k's keys that each partition gets. Rare keys beyond the first
// million come to all partitions alike.
func (s *Shares) Of(k scenario.Keys, partitions int) []float64 {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	shares, known := s.known[keyed{k, partitions}]
	if known {
		return shares
	}
	weights, sum := weigh(k)
	shares = make([]float64, partitions)
	rest := 1.0
	for key, weight := range weights {
		shares[PartitionOfKey(int32(key), partitions)] += weight / sum
		rest -= weight / sum
	}
	if len(weights) < k.Count {
		for i := range shares {
			shares[i] += rest / float64(partitions)
		}
	}
	if s.known == nil {
		s.known = make(map[keyed][]float64)
	}
	s.known[keyed{k, partitions}] = shares
	return shares
}

// PartitionOfKey is where both clients put the records of a key whose bytes are
// its decimal digits: murmur2 without its sign bit, modulo the number of partitions
// (BuiltInPartitioner.partitionForKey; kgo KafkaHasher).
func PartitionOfKey(key int32, partitions int) int32 {
	var digits [20]byte
	text := strconv.AppendInt(digits[:0], int64(key), 10)
	return int32((murmur2(text) & 0x7fffffff) % uint32(partitions))
}

// murmur2 is MurmurHash2 with Kafka's seed (clients/.../common/utils/Utils.java;
// Appleby's algorithm is in the public domain).
func murmur2(data []byte) uint32 {
	const seed, m, r = 0x9747b28c, 0x5bd1e995, 24
	h := uint32(seed) ^ uint32(len(data))
	for ; len(data) >= 4; data = data[4:] {
		k := uint32(data[0]) | uint32(data[1])<<8 | uint32(data[2])<<16 | uint32(data[3])<<24
		k *= m
		k ^= k >> r
		k *= m
		h = h*m ^ k
	}
	switch len(data) {
	case 3:
		h ^= uint32(data[2]) << 16
		fallthrough
	case 2:
		h ^= uint32(data[1]) << 8
		fallthrough
	case 1:
		h ^= uint32(data[0])
		h *= m
	}
	h ^= h >> 13
	h *= m
	h ^= h >> 15
	return h
}
