package flow

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A producerState simulates one producer's clients for one cluster. All of its instances behave
// identically.
type producerState struct {
	spec             *scenario.Producer
	producer         int
	cluster          int
	curve            *workload.Curve   // the producer's rate after any quota throttling
	throttle         *producerThrottle // nil if the producer is never throttled
	forwardedSources []*stream         // source streams of a forwarding group; nil for a regular producer
	stalls           []writeStall
	records          tally.RecordCounts
	latency          stats.Sketch
	delayedRecords   float64 // number of records already included in latency
	dropSpans        []span  // periods in which the producer drops new records
}

// A writeStall is a period in which a share of a producer's records is not acknowledged.
type writeStall struct {
	span
	arrivalsEnd sim.Time // new records join the stalled ones until this time
	share       float64  // fraction of all the producer's records
}

// offered returns how many records the producer offers between two times.
func (w *producerState) offered(from, to sim.Time) float64 {
	if w.forwardedSources != nil {
		sum := 0.0
		for _, s := range w.forwardedSources {
			sum += s.records(from, to)
		}
		return sum
	}
	return w.curve.Integral(to) - w.curve.Integral(from)
}

// addStall records a stall. Stalls of different partitions with identical times are merged.
func (w *producerState) addStall(x writeStall) {
	if x.to <= x.from || x.share <= 0 {
		return
	}
	for i := range w.stalls {
		if w.stalls[i].span == x.span && w.stalls[i].arrivalsEnd == x.arrivalsEnd {
			w.stalls[i].share += x.share
			return
		}
	}
	w.stalls = append(w.stalls, x)
}

// overlappingStalls groups the stalls that overlap in time and therefore fill the same buffer.
func (w *producerState) overlappingStalls() (groups [][]writeStall) {
	left := slices.Clone(w.stalls)
	for len(left) > 0 {
		at := left[0]
		group, rest := []writeStall{at}, left[:0]
		for _, x := range left[1:] {
			if x.from < at.to && at.from < x.to {
				group = append(group, x)
			} else {
				rest = append(rest, x)
			}
		}
		groups, left = append(groups, group), rest
	}
	return groups
}

// resolveStalls computes the outcome of stalled records. Records are dropped while the buffer is
// full and expire after the delivery timeout. Records that still wait at the end of the run count
// as in flight.
func (w *producerState) resolveStalls(loadEnds, last sim.Time) {
	for _, stalls := range w.overlappingStalls() {
		full, lost, left := w.dropSpan(stalls, loadEnds), 0.0, 0.0
		for _, x := range stalls {
			endless := x.to > last
			if x = x.clampTo(loadEnds); endless {
				x.to = last
			}
			n, expired := x.share*w.offered(x.from, x.arrivalsEnd), w.expiredRecords(&x, full)
			lost += expired
			w.delayedRecords += n
			if endless {
				if from, to := max(full.from, x.from), min(full.to, x.arrivalsEnd); from < to {
					n -= x.share * w.offered(from, to)
				}
				left += max(0, n-expired)
				continue
			}
			longest := min(x.to.Sub(x.from), w.spec.Config.DeliveryTimeout) // records that waited longer have expired
			addUniform(&w.latency, min(longest, x.to.Sub(x.arrivalsEnd)), longest, n-expired)
		}
		w.records.LostExpired, w.records.InFlight = w.records.LostExpired+roundToInt(lost), w.records.InFlight+roundToInt(left)
		if full.to > full.from {
			w.dropSpans = append(w.dropSpans, full)
		}
	}
}

// clampTo returns the part of the stall before end.
func (x writeStall) clampTo(end sim.Time) writeStall {
	x.from, x.to, x.arrivalsEnd = min(x.from, end), min(x.to, end), min(x.arrivalsEnd, end)
	return x
}

// expiredRecords returns how many records expire during a stall. Records offered while the buffer
// is full never enter it, so they do not expire.
func (w *producerState) expiredRecords(x *writeStall, full span) float64 {
	limit := w.spec.Config.DeliveryTimeout
	if limit == scenario.Forever || x.to.Sub(x.from) <= limit {
		return 0
	}
	until := min(x.arrivalsEnd, x.to.Add(-limit))
	if full.to <= full.from {
		return x.share * w.offered(x.from, until)
	}
	records := w.offered(x.from, min(until, max(full.from, x.from)))
	if again := max(full.to, x.from); until.Sub(again) > w.spec.Config.MaxBlock { // the stall continues after the buffer has space again
		records += w.offered(again, until)
	}
	return x.share * records
}

// dropSpan returns the period in which records are dropped because stalled records fill the
// clients' buffers. Records for healthy partitions are dropped too, because stalled records take
// any space that becomes free. A record waits for space for max.block.ms, and a client without that
// limit drops nothing. Expired records free space for as many new ones, which are still buffered
// when the stall ends.
func (w *producerState) dropSpan(stalls []writeStall, loadEnds sim.Time) span {
	full := w.bufferFullSpan(stalls, loadEnds)
	if w.spec.Config.MaxBlock == scenario.Forever {
		return span{}
	}
	ends := w.bufferDrainTime(stalls, loadEnds)
	lasts := ends.Sub(earliestStart(stalls))
	freed := min(lasts-w.spec.Config.DeliveryTimeout, full.from.Sub(earliestStart(stalls)))
	return span{full.from, min(full.to, ends.Add(-w.spec.Config.MaxBlock-max(0, freed)))}
}

// bufferFullSpan returns the period from when stalled records fill the buffers until no more
// records join the stalls.
func (w *producerState) bufferFullSpan(stalls []writeStall, loadEnds sim.Time) span {
	buffered, capacity := 0.0, float64(w.spec.Instances)*w.bufferCapacity()
	for _, x := range stalls {
		buffered += w.bufferedRecords(x.clampTo(loadEnds))
	}
	if buffered <= capacity {
		return span{}
	}
	from, until := earliestStart(stalls), stalls[0].arrivalsEnd
	for _, x := range stalls {
		until = max(until, x.arrivalsEnd)
	}
	until = min(until, w.bufferDrainTime(stalls, loadEnds))
	offered := 0.0
	for _, x := range stalls {
		x = x.clampTo(min(until, loadEnds))
		offered += x.share * w.offered(x.from, x.arrivalsEnd)
	}
	if offered <= capacity {
		return span{}
	}
	return span{from.Add(time.Duration(float64(until.Sub(from)) * capacity / offered)), until}
}

// bufferedRecords returns how many records of a stall have not expired when it ends.
func (w *producerState) bufferedRecords(x writeStall) float64 {
	return x.share*w.offered(x.from, x.arrivalsEnd) - w.expiredRecords(&x, span{})
}

// bufferDrainTime returns when a full buffer has space again, which is when the remaining stalls
// can no longer fill it. Their records expire after delivery.timeout.ms, which limits their buffer
// usage however long they last. Stalls that end within this timeout of the last one are treated as
// ending with it.
func (w *producerState) bufferDrainTime(stalls []writeStall, loadEnds sim.Time) sim.Time {
	last, capacity := latestEnd(stalls), float64(w.spec.Instances)*w.bufferCapacity()
	for _, x := range slices.SortedStableFunc(slices.Values(stalls), func(a, b writeStall) int { return cmp.Compare(b.to, a.to) }) {
		if capacity -= w.bufferedRecords(x.clampTo(loadEnds)); capacity >= 0 {
			continue
		}
		if last.Sub(x.to) > w.spec.Config.DeliveryTimeout {
			return x.to
		}
		break
	}
	return last
}

// bufferCapacity returns how many records fit into one client's buffer. The Java client allocates
// memory in whole batches (BufferPool.java, batch.size) and fills them with compressed records. kgo
// counts uncompressed records.
func (w *producerState) bufferCapacity() float64 {
	c, size := &w.spec.Config, float64(max(1, w.spec.RecordSize.Mean))
	if w.spec.Client == scenario.Java && float64(c.BatchSize) > size {
		return math.Floor(float64(c.BufferMemory)/float64(c.BatchSize)) * max(1, math.Floor(float64(c.BatchSize)/producer.EstimatedSize(c, size)))
	}
	return min(float64(c.BufferMemory)/size, float64(c.BufferRecords))
}

// rerouteTimes holds the times at which clients learn that a partition has no leader or too few
// in-sync replicas while other partitions accept writes. A time is Never if this does not happen.
type rerouteTimes struct{ leaderless, underMinISR sim.Time }

// rerouteTimesOf returns when clients can route around the partitions of a class. othersWritable is
// the time after which other partitions accept writes.
func (d *simulation) rerouteTimesOf(at sim.Time, class *partitionClass, o *impact.Outcome, othersWritable time.Duration) rerouteTimes {
	ends, _ := d.endTimes()
	times := rerouteTimes{sim.Never, sim.Never}
	if len(class.partitions) < d.spec.Topics[class.topic].Partitions {
		session := d.spec.Clusters[d.spec.Topics[class.topic].Cluster].Config.SessionTimeout
		if o.Leaderless > 0 {
			times.leaderless = at.Add(max(o.ProduceStall.From+session+metadataRefreshDelay, min(o.ProduceStall.To, ends.Sub(at))-o.Leaderless+session+metadataRefreshDelay, othersWritable))
		}
		if o.UnderMinISR > 0 {
			times.underMinISR = at.Add(max(o.ProduceStall.From+session+metadataRefreshDelay, othersWritable))
		}
	}
	return times
}

// startFor returns when a producer stops writing to the affected partition (picker.rank in
// models/kafka/producer).
func (t rerouteTimes) startFor(p *scenario.Producer) sim.Time {
	switch {
	case p.Keys.Count > 0:
		return sim.Never
	case p.Partitioner == scenario.AvoidUnderReplicated && p.Config.Acks == scenario.AcksAll:
		return min(t.leaderless, t.underMinISR)
	}
	return t.leaderless
}
