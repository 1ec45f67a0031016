package years

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A stratum holds the incidents of a class whose durations lie between two quantiles.
type stratum struct {
	from, to float64
	// fromSize and toSize are quantiles of the number of failed brokers, or 0 if that number is not stratified.
	fromSize, toSize float64
}

func (h stratum) share() float64 { return float64((h.to - h.from) * cmp.Or(h.toSize-h.fromSize, 1)) }

// quantileAt returns the quantile at a fraction of the stratum's width. It limits the longest 0.01 % of the incidents,
// which would take months to end.
func (h stratum) quantileAt(fraction float64) float64 {
	const highest = 0.9999
	return min(highest, h.from+float64(fraction*(h.to-h.from)))
}

// durationStrata separates the usual, the long and the very long incidents.
var durationStrata = []stratum{{from: 0, to: 0.7}, {from: 0.7, to: 0.97}, {from: 0.97, to: 1}}

// sizeStrata also separates the outages that hit most brokers of a zone. Only they may overload the remaining ones.
var sizeStrata = []stratum{
	{from: 0, to: 0.7, toSize: 0.85},
	{from: 0.7, to: 0.97, toSize: 0.85},
	{from: 0.97, to: 1, toSize: 0.85},
	{to: 1, fromSize: 0.85, toSize: 0.97},
	{to: 1, fromSize: 0.97, toSize: 1},
}

// farTailQuantile starts a further stratum of single failures. Often only their longest downtimes outlast a timeout.
const farTailQuantile = 0.997

// strataOfFault returns the strata of a random fault's downtime. A leader that stays alive loses records only once its
// session has expired, and a paused one only until its producers' requests time out. That can be a small share of the
// downtimes, so it gets strata of its own.
func (l *clusterLayout) strataOfFault(f *scenario.Fault) []stratum {
	if share := f.Process.Together.Share; share > 0 && share < 1 {
		return sizeStrata
	}

	quantile := failures.DowntimeQuantile(&f.Process.Duration)
	if quantile(0.25) == quantile(0.75) {
		return []stratum{{to: 1}}
	}
	strata := splitStrata(durationStrata, farTailQuantile)
	if f.Kind != scenario.BrokerPause && f.Kind != scenario.NetworkPartition {
		return strata
	}
	strata = splitStrata(strata, shareUpTo(quantile, l.spec.Clusters[f.Target.Cluster].Config.SessionTimeout))
	if f.Kind == scenario.NetworkPartition {
		return strata
	}
	requestTimeout := time.Duration(0)
	for i := range l.spec.Producers {
		requestTimeout = max(requestTimeout, l.spec.Producers[i].Config.RequestTimeout)
	}
	return splitStrata(strata, shareUpTo(quantile, requestTimeout))
}

// splitStrata returns the strata with a further boundary, unless that would make a very narrow one.
func splitStrata(strata []stratum, at float64) []stratum {
	const minShare = 0.001
	i := slices.IndexFunc(strata, func(h stratum) bool { return h.from+minShare < at && at < h.to-minShare })
	if i < 0 {
		return strata
	}
	return slices.Concat(
		strata[:i],
		[]stratum{{from: strata[i].from, to: at}, {from: at, to: strata[i].to}},
		strata[i+1:],
	)
}

// quantileCount is the resolution of a distribution of downtimes.
const quantileCount = 1_000_000

// shareUpTo returns the share of the downtimes with a quantile function that do not exceed limit.
func shareUpTo(quantile func(float64) float64, limit time.Duration) float64 {
	return float64(sort.Search(quantileCount, func(rank int) bool {
		return quantile((float64(rank)+0.5)/quantileCount) > float64(limit)
	})) / quantileCount
}

// A samplePoint selects one incident of a class. It depends only on the seed and on its place in its stratum, so two
// versions of a scenario get the same incidents, and classes can share simulations.
type samplePoint struct {
	stratum int
	// draw is the point's number in its stratum. It selects the target, the placement and the run of the batch model.
	// Points of different strata share them, because long downtimes differ only in a wait that the batch model skips.
	// Intervals count each draw once.
	draw     int
	quantile float64 // of the duration
	size     float64 // the quantile of the number of failed brokers; with 0, they are drawn at random
	phase    float64 // the start, as a fraction of the load period
}

// pointOf returns a point of a stratum. However many are taken, they cover its durations and the times of day evenly.
func (l *clusterLayout) pointOf(k *incidentClass, stratum, draw int) samplePoint {
	seeds := rng.New(rng.DeriveSeed(l.spec.Seed, uint64(stratum)), "year", "sample points")
	p := samplePoint{stratum: stratum, draw: draw}
	p.phase = scrambledHalton(seeds.Uint64(), 2, draw)
	p.quantile = k.strata[stratum].quantileAt(scrambledHalton(seeds.Uint64(), 3, draw))
	h := k.strata[stratum]
	p.size = h.fromSize + float64((h.toSize-h.fromSize)*scrambledHalton(seeds.Uint64(), 5, draw))
	return p
}

// scrambledHalton returns one coordinate of the n-th point of a Halton sequence with nested random digit shifts. Each
// point is uniform in (0, 1), so means are unbiased, and they usually vary less than those of independent points (Owen,
// Practical Quasi-Monte Carlo Integration, 2023, chapter 17).
func scrambledHalton(seed uint64, base, n int) float64 {
	x := 0.0
	width := 1.0
	for ; width > 1.0/quantileCount; n /= base {
		digit := n % base
		shift := int(seed % uint64(base))
		width /= float64(base)
		x += float64(width * float64((digit+shift)%base))
		seed = rng.DeriveSeed(seed, uint64(digit))
	}
	return x + float64(width/2)
}

// startOf returns the time of an incident's first fault.
func (l *clusterLayout) startOf(p samplePoint) time.Duration {
	return incidentWarmupTime + time.Duration(p.phase*float64(l.loadCyclePeriod))
}

// byQuantile returns a function that selects the item at a quantile of the durations, if each item has a frequency.
// The first call sorts the items.
func byQuantile[T any](items []T, frequency func(*T) float64, duration func(*T) time.Duration) func(float64) *T {
	cumulative := sync.OnceValue(func() []float64 {
		slices.SortFunc(items, func(a, b T) int { return cmp.Compare(duration(&a), duration(&b)) })
		sums := make([]float64, len(items))
		sum := 0.0
		for i := range items {
			sum += frequency(&items[i])
			sums[i] = sum
		}
		return sums
	})
	return func(quantile float64) *T {
		sums := cumulative()
		return &items[sort.SearchFloat64s(sums, quantile*sums[len(sums)-1])]
	}
}

func (k *incidentClass) countsByStratum() []int {
	counts := make([]int, len(k.strata))
	for i := range k.simulatedIncidents {
		counts[k.simulatedIncidents[i].stratum]++
	}
	return counts
}

// weights returns the share of the class that each simulated incident represents.
func (k *incidentClass) weights() []float64 {
	counts := k.countsByStratum()
	weights := make([]float64, len(k.simulatedIncidents))
	for i := range weights {
		h := k.simulatedIncidents[i].stratum
		weights[i] = k.strata[h].share() / float64(counts[h])
	}
	return weights
}

// meanOf returns the weighted mean of a value over the simulated incidents, or 0 if there are none.
func (k *incidentClass) meanOf(value func(*incident) float64) float64 {
	mean := 0.0
	for i, weight := range k.weights() {
		mean += float64(weight * value(&k.simulatedIncidents[i]))
	}
	return mean
}

// trialCount returns the size of an unstratified sample that covers the class as densely as its sparsest stratum.
// It does not exceed the number of draws.
func (k *incidentClass) trialCount() int {
	if len(k.simulatedIncidents) == 0 {
		return 0
	}
	return min(int(math.Round(1/slices.Max(k.weights()))), slices.Max(k.countsByStratum()))
}

// proportionalCounts divides about total incidents among the strata. A variance needs two in each.
func (k *incidentClass) proportionalCounts(total int) []int {
	counts := make([]int, len(k.strata))
	for i, h := range k.strata {
		counts[i] = max(2, int(math.Round(h.share()*float64(total))))
	}
	return counts
}
