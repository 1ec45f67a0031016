package tiered

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// FailedReadTime returns how long a fetch takes whose remote read is rejected. Consumers retry at once,
// so a shorter time would only add events.
func FailedReadTime(c *scenario.Cluster) time.Duration {
	return max(10*time.Millisecond, min(c.ObjectStore.Latency, c.Config.Tiered.FetchMaxWait))
}

// A ReadLoad is a set of consumers that each keep one remote fetch open on a broker.
type ReadLoad struct {
	Fetches, Reads, ReadsPerSegment int // Reads is the total of all fetches
	ReadBytes                       int64
	PausePerRead                    time.Duration // for the transfer and processing, before the next fetch
}

// UsefulFraction returns which fraction of their capacity a broker's reader threads deliver under an
// overload. The longer the queue, the more reads start too late to finish within
// remote.fetch.max.wait.ms, and these still occupy a thread. The result comes from a short simulation.
func (l ReadLoad) UsefulFraction(cluster *scenario.Cluster) float64 {
	const warmupRounds, rounds = 10, 40 // in units of the timeout
	c := *cluster
	c.Config.Tiered.FetchBytesPerSecond = scenario.Unbounded // BrokerReadRate applies the quota.
	round := max(FailedReadTime(&c), min(c.Config.Tiered.FetchMaxWait, 2*time.Second))
	random := rng.New(0, "remote reads", "phases")
	nextFetch := make([]sim.Time, l.Fetches)
	positions := make([]int, l.Reads)
	for i := range nextFetch {
		nextFetch[i] = sim.Time(random.UniformDuration(0, round))
	}
	readers := Readers{hasIndexes: map[SegmentID]bool{}}
	delivered := 0.0
	for p := range positions {
		positions[p] = random.IntN(l.ReadsPerSegment)
		readers.hasIndexes[SegmentID{Partition: kafka.PartitionID(p)}] = true
	}
	for now := slices.Min(nextFetch); now < sim.Time((warmupRounds+rounds)*round); now = slices.Min(nextFetch) {
		i := slices.Index(nextFetch, now)
		ready := now.Add(FailedReadTime(&c))
		pause := time.Duration(0)
		for p := i; p < l.Reads; p += l.Fetches {
			at, outcome := readers.Read(now, &c,
				SegmentID{kafka.PartitionID(p), kafka.Offset(positions[p] / l.ReadsPerSegment)}, l.ReadBytes)
			ready = max(ready, at)
			if outcome == ReadSucceeded {
				positions[p]++
				pause += l.PausePerRead
				if now >= sim.Time(warmupRounds*round) {
					delivered += float64(l.ReadBytes)
				}
			}
		}
		nextFetch[i] = ready.Add(pause)
	}
	return min(1, delivered/(rounds*round).Seconds()/
		ThreadReadRate(&c, float64(l.ReadBytes), float64(l.ReadBytes)*float64(l.ReadsPerSegment)))
}
