package flow

import (
	"math"
	"sort"

	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// applyForwardingBackpressure makes a forwarding group stop consuming while it cannot write to its
// destination.
func (d *simulation) applyForwardingBackpressure(group int) {
	if d.spec.Groups[group].Writer == nil {
		return
	}
	d.blockOnFullBuffers(group)
	d.failTasksOnOversizedRecords(group)
}

// blockOnFullBuffers stops a group while its producers' buffers are full of records that the
// destination cluster does not accept. Nothing is lost: if a record expires, the member reads it
// again from its last commit.
func (d *simulation) blockOnFullBuffers(group int) {
	if len(d.forwardStalls[group]) == 0 {
		return
	}
	spec := *d.spec.Groups[group].Writer
	spec.Config.DeliveryTimeout = scenario.Forever
	w := producerState{spec: &spec}
	for i := range d.streams {
		if s := &d.streams[i]; s.forwarder == group {
			w.forwardedSources = append(w.forwardedSources, &d.streams[s.source])
			spec.RecordSize.Mean = max(spec.RecordSize.Mean, d.spec.Producers[s.producer].RecordSize.Mean)
		}
	}
	for _, x := range d.forwardStalls[group] {
		if all := w.offered(x.from, x.arrivalsEnd); all > 0 {
			part := d.streams[d.streams[x.stream].source].records(x.from, x.arrivalsEnd) / all
			w.addStall(writeStall{x.span, x.arrivalsEnd, part * x.share})
		}
	}
	loadEnds, _ := d.endTimes()
	for _, stalls := range w.overlappingStalls() {
		if full := w.bufferFullSpan(stalls, loadEnds); full.to > full.from {
			for p := range d.groupPartitionCount(group) {
				d.readOutages[group] = append(d.readOutages[group], readOutage{from: full.from, partition: int32(p), resumes: []readResume{{at: w.bufferDrainTime(stalls, loadEnds)}}})
			}
		}
	}
}

func (d *simulation) groupPartitionCount(group int) (n int) {
	for _, t := range d.spec.Groups[group].Topics {
		n += d.spec.Topics[t].Partitions
	}
	return n
}

// failTasksOnOversizedRecords stops each member at the first record that is too large to forward. A
// MirrorMaker 2 task fails on such a record and keeps its partitions until it is restarted
// (AbstractWorkerSourceTask.sendRecords, WorkerSourceTask.producerSendFailed).
func (d *simulation) failTasksOnOversizedRecords(group int) {
	g := &d.spec.Groups[group]
	random := rng.New(d.seed, "group/"+g.Name, "records that are too large")
	first, before := 0, len(d.readOutages[group])
	defer func() {
		if len(d.readOutages[group]) > before {
			d.warnings = append(d.warnings, d.spec.RejectedRecordMessage(g))
		}
	}()
	for _, t := range g.Topics {
		for i := range d.streams {
			s := &d.streams[i]
			if s.forwarder != group || d.streams[s.source].topic != t {
				continue
			}
			share := d.oversizedShare(g.Writer, s)
			if share == 0 {
				continue
			}
			for n := range d.spec.Topics[t].Partitions {
				good := math.Floor(math.Log(1-random.Float64()) / math.Log1p(-share)) // records before the first oversized one; 0 if all are oversized
				if at := d.streams[s.source].timeToReach(n, good); at < sim.Time(d.spec.Duration) {
					d.readOutages[group] = append(d.readOutages[group], readOutage{from: at, partition: int32(first + n), resumes: []readResume{{at: sim.Never}}, failsOwner: true})
				}
			}
		}
		first += d.spec.Topics[t].Partitions
	}
}

// oversizedShare returns the share of a stream's records that the producer or the topic rejects as
// too large.
func (d *simulation) oversizedShare(w *scenario.Producer, s *stream) float64 {
	sizes := workload.NewSizeSampler(d.spec.Producers[s.producer].RecordSize)
	isRejected := func(size int) bool {
		return producer.IsRecordTooLarge(w.Client, &w.Config, unit.Bytes(size)) || d.spec.Topics[s.topic].RejectsRecord(w, unit.Bytes(size))
	}
	most := int(sizes.PracticalMax())
	if !isRejected(most) {
		return 0
	}
	return sizes.FractionAbove(unit.Bytes(sort.Search(most, isRejected) - 1))
}

// timeToReach returns the time at which a partition has received the given number of records from
// the stream, or Never.
func (s *stream) timeToReach(partition int, records float64) sim.Time {
	low, high := sim.Time(0), s.curve.End()
	if s.partitionShare(partition)*s.records(low, high) <= records {
		return sim.Never
	}
	for high > low+1 {
		if middle := low + (high-low)/2; s.partitionShare(partition)*s.records(0, middle) <= records {
			low = middle
		} else {
			high = middle
		}
	}
	return low
}
