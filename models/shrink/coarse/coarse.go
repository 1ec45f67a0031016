// Package coarse makes a scenario cheaper for the batch model, by giving it fewer and larger requests.
package coarse

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/shrink/excerpt"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Level describes a copy of a scenario with fewer and larger requests. The zero value is the full size.
type Level struct {
	Factor float64 // on the size of a request, and on the time that it takes
	// Merged is how many instances of a producer with keys become one. Each instance has a batch for each partition,
	// so their batches stay small otherwise.
	Merged int
}

// Levels lists the copies from the most exact to the cheapest. Larger factors distort stalls and losses.
var Levels = []Level{{4, 1}, {8, 1}, {8, 4}, {16, 4}, {16, 64}}

// Resolution is the shortest lag or stall that a coarse copy measures. Its larger requests can cause shorter ones.
const Resolution = 5 * time.Second

// Tolerance is the factor within which a coarse copy decides nothing. In the test of this package, a lag is 1.27
// times too high: after a stall, large batches put the oldest records of one instance behind newer ones of the others.
const Tolerance = 4.0 / 3

const (
	maxCoarseBatch = 256 * unit.KiB
	maxAddedDelay  = Resolution / 10
	// maxMergedRate keeps the thread of a merged instance mostly idle; see host.ClientCPUCostOf.
	maxMergedRate = 100_000
	// maxOpenShare is the part of a producer's buffer that its open batches may reserve.
	maxOpenShare = 0.25
)

// CanCopy reports whether the throughput of a scenario stays the same with larger requests. It does not if a round
// trip, a quota or a transaction limits the number of requests.
func CanCopy(spec *scenario.Spec) bool {
	slowsRequests := func(f scenario.Fault) bool {
		return f.Kind == scenario.NetworkDelay || f.Kind == scenario.NetworkLoss
	}
	countsRequests := func(p scenario.Producer) bool {
		return p.Config.Transactional || p.Config.Quota.Of != "" || p.Arrivals == scenario.SendAfterAck
	}
	isLimited := func(g scenario.Group) bool { return g.Config.Quota.Of != "" || g.Writer != nil || g.IsShareGroup() }

	return len(spec.Links) == 0 && len(spec.Services) == 0 && !slices.ContainsFunc(spec.Faults, slowsRequests) &&
		!slices.ContainsFunc(spec.Producers, countsRequests) && !slices.ContainsFunc(spec.Groups, isLimited)
}

// Copy returns a copy with the same brokers, partitions, rates, buffers and timeouts. Each request carries more, and
// costs and takes as much more, so that connections and brokers keep their capacity.
func Copy(full *scenario.Spec, c Level) *scenario.Spec {
	if c.Factor == 0 {
		return full
	}

	producers := slices.Clone(full.Producers)
	var before, after float64
	for i := range producers {
		p := &producers[i]
		before += batch.EstimateBatchRate(full, p)
		merged := 1.0
		if clientrules.FillsBatchPerPartition(p) && !needsEachInstance(full, i) {
			merged = mergeInstances(p, c.Merged)
		}
		enlargeBatches(full, p, c.Factor, merged)
		after += batch.EstimateBatchRate(full, p)
	}

	// Batches that are large already, or that get few records, grow by less than the factor.
	k := max(1, min(c.Factor, before/max(1, after)))
	spec := excerpt.WithHardware(full, func(h *scenario.Hardware) { slowRequests(h, k) })
	spec.Producers = producers
	for i := range spec.Clusters {
		config := &spec.Clusters[i].Config
		scale(k, &config.ReplicaFetchMaxBytes, &config.ReplicaFetchResponseMax)
		scale(k, &config.SendBuffer, &config.ReceiveBuffer, &config.ReplicaReceiveBuffer)
	}

	spec.Groups = slices.Clone(spec.Groups)
	for i := range spec.Groups {
		enlargePolls(&spec.Groups[i], k)
	}
	return spec
}

// AddedCatchUpDelay returns how much longer a record can wait in a coarse copy while replicas catch up for some time.
// Writes and reads queue behind the larger replica fetches, often several times over, until the copying ends or the
// follower leaves the ISR. Fetches of the original size would understate the lag by up to half instead.
func AddedCatchUpDelay(spec *scenario.Spec, catchUp time.Duration) time.Duration {
	var inISR time.Duration
	for i := range spec.Clusters {
		inISR = max(inISR, spec.Clusters[i].Config.ReplicaLagTimeMax)
	}
	return min(catchUp, inISR)
}

// needsEachInstance reports whether a fault hits one instance, or makes the CPU time of their requests matter.
func needsEachInstance(spec *scenario.Spec, producer int) bool {
	return slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool {
		return f.Kind == scenario.SlowCPU || slices.ContainsFunc(f.Targets(), func(t *scenario.Target) bool {
			return t.Kind == scenario.TargetProducer && t.Producer == producer && t.Node > 0
		})
	})
}

// mergeInstances adds up the buffers of up to n instances, and returns how many it has merged. Zones keep their shares.
func mergeInstances(p *scenario.Producer, n int) float64 {
	zones := max(1, len(p.Zones))
	least := max(float64(p.Instances)/float64(n), p.Rate.PeakWithoutBursts()/maxMergedRate)
	instances := min(p.Instances, zones*int(math.Ceil(least/float64(zones))))

	merged := float64(p.Instances) / float64(instances)
	p.Instances = instances
	scale(merged, &p.Config.BufferMemory, &p.Config.BufferRecords)
	return merged
}

func enlargeBatches(spec *scenario.Spec, p *scenario.Producer, factor, merged float64) {
	c := &p.Config
	linger := time.Duration(factor * float64(max(c.Linger, time.Millisecond)))
	c.Linger = max(c.Linger, min(linger, maxAddedDelay))
	scale(factor, &c.Librdkafka.StickyLinger)

	growth := factor * merged
	size := min(growth*float64(c.BatchSize), float64(maxCoarseBatch),
		float64(spec.Topics[p.Topic].Config.MaxMessageBytes),
		maxOpenShare*float64(c.BufferMemory)/batch.OpenBatchCount(spec, p))
	c.BatchSize = max(c.BatchSize, unit.Bytes(size))
	scale(growth, &c.Librdkafka.BatchRecords, &c.Library.BatchRecords, &c.Library.FlushRecords)
	scale(growth, &c.MaxRequestSize)
	scale(growth, &c.SendBuffer)
}

func slowRequests(h *scenario.Hardware, k float64) {
	scale(k, &h.CPUPerRequest, &h.CPUPerPartition, &h.ClientCPU, &h.JavaClientCPU, &h.DiskSeek)
	for _, l := range []*scenario.Latency{
		&h.RTTSameRack, &h.RTTCrossRack, &h.Wakeup, &h.ClientDelay, &h.ReplicaDelay, &h.Fsync,
	} {
		scale(k, &l.Median, &l.P99)
	}
}

// enlargePolls keeps the share of time for which a group waits for its commits. Fetches keep their size, and polls stay
// short, because a consumer's other partitions wait while it processes one.
func enlargePolls(g *scenario.Group, k float64) {
	c := &g.Config
	scale(k, &c.ReceiveBuffer)
	if clientrules.AwaitsCommits(g) {
		pollTime := float64(c.MaxPollRecords) * float64(max(1, g.Processing.Time))
		scale(max(1, min(k, float64(maxAddedDelay)/pollTime)), &c.MaxPollRecords)
	}
}

// scale multiplies the values that are set and limited.
func scale[T ~int | ~int64](factor float64, values ...*T) {
	for _, v := range values {
		if scaled := factor * float64(*v); scaled > 0 && scaled < math.MaxInt64 {
			*v = T(scaled)
		}
	}
}
