package workload

import (
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"math"
	"slices"
	"strconv"
	"sync"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A KeySampler draws keys from 0 to count-1, where key k has a probability proportional to
// 1/(k+1)^skew (Zipf). It is read-only after construction, so all producer instances can share one.
type KeySampler struct {
	// Exactly one of the following fields is set.
	uniformKeyCount  int // number of keys, if there are few and all are equally likely
	aliasTable       *aliasTable
	rejectionSampler *zipfSampler
}

// maxAliasTableKeys is the most keys whose weights are tabulated individually. A table of that size
// takes 12 MiB and about 50 ms to build.
const maxAliasTableKeys = 1 << 20

// NewKeySampler returns a sampler for the key distribution k. It panics if k has no keys.
func NewKeySampler(k scenario.KeyDistribution) *KeySampler {
	if k.Count < 1 || k.Count > math.MaxInt32 || k.Skew < 0 {
		panic(fmt.Sprintf("workload: %d keys of skew %g", k.Count, k.Skew))
	}
	if k.Count > maxAliasTableKeys {
		return &KeySampler{rejectionSampler: newZipfSampler(k)}
	}
	if k.Skew == 0 {
		return &KeySampler{uniformKeyCount: k.Count}
	}
	return &KeySampler{aliasTable: newAliasTable(keyWeights(k))}
}

// Next draws a key.
func (k *KeySampler) Next(stream *rng.Stream) int32 {
	switch {
	case k.uniformKeyCount > 0:
		return int32(min(int(stream.Float64()*float64(k.uniformKeyCount)), k.uniformKeyCount-1))
	case k.aliasTable != nil:
		return k.aliasTable.next(stream)
	}
	return k.rejectionSampler.next(stream)
}

// keyWeights returns the weight 1/(k+1)^skew of each key k, and the sum of all weights. Keys beyond
// the first maxAliasTableKeys are included only in the sum.
func keyWeights(k scenario.KeyDistribution) (weights []float64, sum float64) {
	weights = make([]float64, min(k.Count, maxAliasTableKeys))
	if len(weights) < k.Count {
		z := newZipfSampler(k)
		sum = z.maxArea - z.areaUpTo(float64(len(weights))+0.5)
	}
	for i := len(weights) - 1; i >= 0; i-- { // Add the smallest weights first to limit floating-point error.
		weights[i] = math.Pow(float64(i+1), -k.Skew)
		sum += weights[i]
	}
	return weights, sum
}

// A PartitionFractionCache computes the fraction of keyed records that each partition receives. It
// caches the results, because a scenario may have hundreds of producers with the same keys and a
// simulated year has thousands of incidents.
type PartitionFractionCache struct {
	mutex          sync.Mutex
	fractionsByKey map[partitionFractionKey][]float64
}

// A partitionFractionKey holds the inputs that determine which fraction of the records each
// partition receives.
type partitionFractionKey struct {
	keys       scenario.KeyDistribution
	partitions int
}

// RecordFractionsByPartition returns the fraction of records that each partition receives for the key distribution
// k. Rare keys beyond the first million are spread evenly over all partitions.
func (c *PartitionFractionCache) RecordFractionsByPartition(k scenario.KeyDistribution, partitions int) []float64 {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	shares, cached := c.fractionsByKey[partitionFractionKey{k, partitions}]
	if cached {
		return shares
	}
	if k.Hash == kafkaconfig.NoKeyHash {
		return slices.Repeat([]float64{1 / float64(partitions)}, partitions)
	}
	weights, sum := keyWeights(k)
	shares = make([]float64, partitions)
	rest := 1.0
	for key, weight := range weights {
		shares[PartitionOfKey(k.Hash, int32(key), partitions)] += weight / sum
		rest -= weight / sum
	}
	if len(weights) < k.Count {
		for i := range shares {
			shares[i] += rest / float64(partitions)
		}
	}
	if c.fractionsByKey == nil {
		c.fractionsByKey = make(map[partitionFractionKey][]float64)
	}
	c.fractionsByKey[partitionFractionKey{k, partitions}] = shares
	return shares
}

// PartitionOfKey returns the partition of a key whose bytes are its decimal digits. The Java client
// and franz-go use murmur2 without the sign bit (BuiltInPartitioner.partitionForKey; kgo KafkaHasher).
// librdkafka also has CRC32 and the absolute value of FNV-1a (rdkafka_msg.c, rdfnv1a.c). It returns -1
// if the client ignores keys.
func PartitionOfKey(hash kafkaconfig.KeyHash, key int32, partitions int) int32 {
	var digits [20]byte
	text := strconv.AppendInt(digits[:0], int64(key), 10)
	var sum uint32
	switch hash {
	case kafkaconfig.Murmur2:
		sum = murmur2(text) & 0x7fffffff
	case kafkaconfig.CRC32: // crc32.ChecksumIEEE would move digits to the heap for every record.
		sum = math.MaxUint32
		for _, c := range text {
			sum = crc32.IEEETable[byte(sum)^c] ^ sum>>8
		}
		sum = ^sum
	case kafkaconfig.FNV1a:
		h := fnv.New32a()
		_, _ = h.Write(text) // A hash never returns an error.
		sum = min(h.Sum32(), -h.Sum32())
	case kafkaconfig.NoKeyHash:
		return -1
	}
	return int32(sum % uint32(partitions))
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
