package impact

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// minBusyConnectionTime is the shortest simulation of a cluster without faults. Its warm-up covers more
// than a hundred round trips within a region.
const minBusyConnectionTime = 1500 * time.Millisecond

// IsFaultFree reports whether only its busy connections degrade the cluster.
func (d *Degradation) IsFaultFree() bool { return d.HasBusyConnections && len(d.Faults) == 1 }

// CanAfford reports whether a cluster with busy connections can be sampled in a few CPU seconds.
func (s *Sampler) CanAfford(d *Degradation) bool {
	return maxBudgetOverrun*s.reduceDegradedCluster(d, 0).affordableTime() >= minBusyConnectionTime
}

// shortestTime returns how long the cluster is simulated even if that exceeds the budget.
func (r *reducedDegradation) shortestTime() time.Duration {
	if r.IsFaultFree() && !r.AfterISRShrink && !r.full.Clusters[r.ClusterIndex].IsStretched() {
		return minBusyConnectionTime
	}
	return minDegradationTime
}

// isSlightlyOverloaded reports whether writes fall behind so little that their queues may only be
// settling. Requests grow with the queues, which raises the throughput.
func (s *degradationSample) isSlightlyOverloaded() bool {
	const maxSettlingDeficit = 0.2
	var all sampledQueue
	for t := range s.topics {
		for _, leader := range s.topics[t].leaders {
			for _, q := range leader.writes { // order: sums of integers
				all.add(&q.in, &q.out, nil)
			}
		}
	}
	return all.deficit() > 0 && all.deficit() < maxSettlingDeficit
}

// fetcherLoads holds the bytes/s of each replica fetcher, by leader, follower and thread.
type fetcherLoads map[[3]int]float64

func (l fetcherLoads) add(replicas []int, thread int32, bytesPerSecond float64) {
	for _, follower := range replicas[1:] {
		l[[3]int{replicas[0], follower, int(thread)}] += bytesPerSecond
	}
}

// busiest returns the maximum and the mean, over the leaders, of the load of a leader's busiest fetcher.
func (l fetcherLoads) busiest() (highest, mean float64) {
	byLeader := map[int]float64{}
	for fetcher, load := range l { // order: maxima
		byLeader[fetcher[0]] = max(byLeader[fetcher[0]], load)
	}
	for _, load := range slices.Sorted(maps.Values(byLeader)) {
		highest = load
		mean += load / float64(len(byLeader))
	}
	return highest, mean
}

// BusiestFetcherLoad returns the bytes/s that the cluster's busiest replica fetcher must carry, and the
// mean of that figure over the leaders.
func (d *Degradation) BusiestFetcherLoad(spec *scenario.Spec) (highest, mean float64) {
	loads := fetcherLoads{}
	threads := spec.Clusters[d.ClusterIndex].Config.ReplicaFetchers
	for i := range d.Writers {
		w := &d.Writers[i]
		t := &d.Topics[w.Topic]
		for p, fraction := range w.RecordFractionByPartition {
			thread := batch.ReplicaFetcherIndex(spec.Topics[t.TopicIndex].Name, p, threads)
			loads.add(t.Replicas[p], thread, float64(w.bytesPerSecond()*fraction))
		}
	}
	return loads.busiest()
}

func (w *Writer) bytesPerSecond() float64 {
	return float64(w.Rate.Peak) * compressedRecordBytes(&w.Producer)
}

// simulatedFetcherLoad is BusiestFetcherLoad for the reduced cluster with the given num.replica.fetchers.
func (r *reducedDegradation) simulatedFetcherLoad(threads int) (highest, mean float64) {
	loads := fetcherLoads{}
	for i := range r.Writers {
		w := &r.Writers[i]
		t := &r.spec.Topics[w.Topic]
		for p, replicas := range t.Assignment {
			fraction := 1 / float64(len(r.Topics[w.Topic].Replicas))
			if t.Partitions == len(w.RecordFractionByPartition) {
				fraction = w.RecordFractionByPartition[p]
			}
			loads.add(replicas, batch.ReplicaFetcherIndex(t.Name, p, threads), float64(w.bytesPerSecond()*fraction))
		}
	}
	return loads.busiest()
}

// busiestLeaderUtilization returns the highest fraction of a broker's bandwidth that it needs to send its partitions
// to followers and consumers. placementOf returns the replicas of a topic's partitions.
func (r *reducedDegradation) busiestLeaderUtilization(placementOf func(topic int) [][]int) float64 {
	sent := make([]float64, len(r.roles))
	for i := range r.Writers {
		w := &r.Writers[i]
		groups := 0
		for g := range r.spec.Groups {
			if slices.Contains(r.spec.Groups[g].Topics, w.Topic) {
				groups++
			}
		}
		for p, replicas := range placementOf(w.Topic) {
			sent[replicas[0]-1] += float64(w.bytesPerSecond() * w.RecordFractionByPartition[p] *
				float64(len(replicas)-1+groups))
		}
	}
	return slices.Max(sent) / float64(r.spec.Clusters[0].Brokers[0].Hardware.NetworkBurst)
}

// networkError returns by how much the simulated placement changes busiestLeaderUtilization. It is 0 for a
// reduced cluster, which has other partitions.
func (r *reducedDegradation) networkError() float64 {
	if !r.affordsRealPlacement() {
		return 0
	}
	return math.Abs(r.busiestLeaderUtilization(func(t int) [][]int { return r.spec.Topics[t].Assignment }) -
		r.busiestLeaderUtilization(func(t int) [][]int { return r.Topics[t].Replicas }))
}

// matchBusiestFetcher chooses a placement, and for a smaller cluster a number of fetchers, with which the
// busiest fetchers have about their real loads, which can differ twofold between placements. The highest
// load limits producers with keys. The mean limits those without, because they avoid slow leaders.
// The busiest network must match too, or the sample could overload a broker that keeps up in the real cluster.
// All runs try the same candidates, so that they share a few simulations.
func (r *reducedDegradation) matchBusiestFetcher() {
	const placements, tolerance = 32, 0.05
	config := &r.spec.Clusters[0].Config
	wanted, wantedMean := r.BusiestFetcherLoad(r.full)
	threadCounts := []int{config.ReplicaFetchers}
	if !r.affordsRealPlacement() {
		n := config.ReplicaFetchers
		threadCounts = append(threadCounts, n+1, max(1, n-1), (n+1)/2, 2*n+1, 1)
	}
	best := uint64(0)
	smallestError := math.Inf(1)
	for n := uint64(0); n < placements && smallestError > tolerance*wanted; n++ {
		r.placeTopics(r.spec.Seed + n)
		for _, threads := range threadCounts {
			highest, mean := r.simulatedFetcherLoad(threads)
			e := max(math.Abs(highest-wanted), math.Abs(mean-wantedMean), wanted*r.networkError())
			if e < smallestError && smallestError > tolerance*wanted {
				best = n
				config.ReplicaFetchers = threads
				smallestError = e
			}
		}
	}
	r.placeTopics(r.spec.Seed + best)
}
