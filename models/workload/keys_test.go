package workload

import (
	"math"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// The expected hashes come from Kafka's own test (UtilsTest.testMurmur2).
func TestMurmur2MatchesKafka(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		text string
		want int32
	}{
		{"21", -973932308},
		{"foobar", -790332482},
		{"a-little-bit-long-string", -985981536},
		{"a-little-bit-longer-string", -1486304829},
		{"lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8", -58897971},
		{"abc", 479470107},
	} {
		if got := int32(murmur2([]byte(c.text))); got != c.want {
			t.Errorf("murmur2(%q) = %d, want %d", c.text, got, c.want)
		}
	}
	if got, want := PartitionOfKey(0, 21, 12), int32((-973932308&0x7fffffff)%12); got != want {
		t.Errorf("key 21 goes to partition %d, want %d", got, want)
	}
}

// Small and large key sets use different samplers. Both must follow the Zipf distribution at any
// skew.
func TestKeysFollowZipf(t *testing.T) {
	t.Parallel()
	for _, skew := range []float64{0, 0.5, 0.9, 1, 1.5, 10} {
		const count, draws = 200, 100_000
		k := scenario.KeyDistribution{Count: count, Skew: skew}
		weights, sum := keyWeights(k)
		for name, keys := range map[string]*KeySampler{
			"few": NewKeySampler(k), "many": {rejectionSampler: newZipfSampler(k)},
		} {
			s := rng.New(1, "keys", "draws")
			seen := make([]float64, count)
			for range draws {
				seen[keys.Next(&s)]++
			}
			chi := 0.0
			classes := 0.0
			want := 0.0
			got := 0.0
			for key, weight := range weights {
				want += draws * weight / sum
				got += seen[key]
				// Combine rare keys into one bin, because the χ² test needs at least 10 expected draws per bin.
				if want >= 10 || key == count-1 {
					chi += (got - want) * (got - want) / max(want, 1)
					classes++
					want = 0
					got = 0
				}
			}
			// Allow four standard deviations of χ², plus a margin because the last bin may have few
			// draws.
			if free := classes - 1; !(math.Abs(chi-free) <= 4*math.Sqrt(2*free)+3) {
				t.Errorf("skew %g, drawn like %s: χ² = %.1f, want %.0f ± %.0f",
					skew, name, chi, free, 4*math.Sqrt(2*free))
			}
		}
	}
}

// With the maximum number of keys that a scenario allows, key frequencies must match the
// generalized harmonic numbers.
func TestBillionKeysFollowZipf(t *testing.T) {
	t.Parallel()
	const count, draws = 1_000_000_000, 20_000
	for _, c := range []struct{ skew, first1000 float64 }{
		{0, 1000.0 / count},
		// For skew 1, the expected fraction is the ratio of the harmonic numbers H(1000) and H(10⁹)
		// ≈ ln 10⁹ + γ.
		{1, 7.485471 / 21.300482},
		{2, 1.643935 / 1.644934},
	} {
		keys := NewKeySampler(scenario.KeyDistribution{Count: count, Skew: c.skew})
		s := rng.New(1, "keys", "draws")
		frequent := 0.0
		for range draws {
			if keys.Next(&s) < 1000 {
				frequent++
			}
		}
		if want := draws * c.first1000; !(math.Abs(frequent-want) <= 4*math.Sqrt(want*(1-c.first1000))+1) {
			t.Errorf("skew %g: %.0f of %d records have one of the first 1000 keys, want %.0f",
				c.skew, frequent, draws, want)
		}
	}
}

// The partitions' fractions of the records must add up to 1, including the rare keys beyond the
// first million.
func TestPartitionFractionsIncludeRareKeys(t *testing.T) {
	t.Parallel()
	total := 0.0
	shares := new(PartitionFractionCache).RecordFractionsByPartition(scenario.KeyDistribution{Count: 100_000_000}, 12)
	for p, share := range shares {
		total += share
		if !(math.Abs(share-1.0/12) <= 0.001) {
			t.Errorf("partition %d has %v of the records, want a twelfth", p, share)
		}
	}
	if !(math.Abs(total-1) <= 1e-9) {
		t.Errorf("partitions have %v of the records, want all", total)
	}
}

func BenchmarkDrawAndPartitionKey(b *testing.B) {
	for name, count := range map[string]int{"few": 10_000, "many": 100_000_000} {
		b.Run(name, func(b *testing.B) {
			keys := NewKeySampler(scenario.KeyDistribution{Count: count, Skew: 0.9})
			s := rng.New(1, "keys", "draws")
			for b.Loop() {
				PartitionOfKey(0, keys.Next(&s), 12)
			}
		})
	}
}

func TestSizesMatchConfiguredMeanAndP99(t *testing.T) {
	t.Parallel()
	fixed := NewSizeSampler(scenario.RecordSize{Mean: 100, P99: 100, Fixed: true})
	s := rng.New(1, "sizes", "draws")
	if got := fixed.Next(&s); got != 100 {
		t.Errorf("a fixed size of 100 is %d", got)
	}
	for _, p99 := range []unit.Bytes{2000, 5000, 12000} {
		sizes := NewSizeSampler(scenario.RecordSize{Mean: 1000, P99: p99})
		const draws = 400_000
		all := make([]unit.Bytes, draws)
		sum := 0.0
		squares := 0.0
		for i := range all {
			all[i] = sizes.Next(&s)
			sum += float64(all[i])
			squares += float64(all[i]) * float64(all[i])
		}
		mean := sum / draws
		spread := math.Sqrt((squares/draws - mean*mean) / draws)
		// Allow four standard errors, plus 0.5 for rounding sizes to whole bytes.
		if !(math.Abs(mean-1000) <= 4*spread+0.5) {
			t.Errorf("p99 %d: mean = %.1f ± %.1f, want 1000", p99, mean, spread)
		}
		slices.Sort(all)
		below, _ := slices.BinarySearch(all, p99)
		// The number of draws above the 99th percentile has a standard deviation of √(n·0.01·0.99).
		if got := float64(draws - below); !(math.Abs(got-0.01*draws) <= 4*math.Sqrt(draws*0.01*0.99)+1) {
			t.Errorf("p99 %d: %v of %d sizes are above it", p99, got, draws)
		}
	}
}

// The check values of CRC-32 and FNV-1a for "123456789" are 0xCBF43926 and 0xBB86B11C.
func TestLibrdkafkaKeyHashes(t *testing.T) {
	for hash, want := range map[kafkaconfig.KeyHash]int32{
		kafkaconfig.CRC32: 0xCBF43926 % 997, kafkaconfig.FNV1a: (1<<32 - 0xBB86B11C) % 997,
	} {
		if got := PartitionOfKey(hash, 123456789, 997); got != want {
			t.Errorf("hash %d: partition %d, want %d", hash, got, want)
		}
	}
}
