package flow

import (
	"math"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// applyForwardingBackpressure makes a forwarding group stop consuming while it cannot write to its
// destination.
func (sm *simulation) applyForwardingBackpressure(group int) {
	if sm.spec.Groups[group].Writer == nil {
		return
	}
	sm.blockGroupOnFullProducerBuffers(group)
	sm.failTasksOnOversizedRecords(group)
}

// blockGroupOnFullProducerBuffers stops a group while its producers' buffers are full of records that the
// destination cluster does not accept. Nothing is lost: if a record expires, the member reads it
// again from its last commit.
func (sm *simulation) blockGroupOnFullProducerBuffers(group int) {
	if len(sm.forwardingStallsByGroup[group]) == 0 {
		return
	}
	w := sm.forwardingProducer(group)
	loadEnds, _ := sm.loadAndRunEnd()
	for _, stalls := range w.overlappingStalls() {
		for _, full := range w.fullBuffers(stalls, loadEnds) {
			for p := range sm.groupPartitionCount(group) {
				sm.readOutagesByGroup[group] = append(sm.readOutagesByGroup[group], readOutage{
					from: full.From, partition: int32(p), memberResumeTimes: []consumerResumeTime{{at: full.To}},
				})
			}
		}
	}
}

// forwardingProducer returns the producers of a forwarding group, with their write stalls.
func (sm *simulation) forwardingProducer(group int) *producerState {
	spec := *sm.spec.Groups[group].Writer
	spec.Config.DeliveryTimeout = scenario.Forever
	w := producerState{spec: &spec}
	for i := range sm.streams {
		if s := &sm.streams[i]; s.ForwardingGroupIndex == group {
			w.forwardedSources = append(w.forwardedSources, &sm.streams[s.SourceStreamIndex])
			spec.RecordSize.Mean = max(spec.RecordSize.Mean, sm.spec.Producers[s.ProducerIndex].RecordSize.Mean)
		}
	}
	for _, x := range sm.forwardingStallsByGroup[group] {
		if all := w.offeredRecords(x.From, x.stallsNewRecordsUntil); all > 0 {
			part := sm.streams[sm.streams[x.streamIndex].SourceStreamIndex].RecordsBetween(x.From, x.stallsNewRecordsUntil) / all
			w.addStall(writeStall{x.Span, x.stallsNewRecordsUntil, part * x.recordFraction, x.kind, topicMix{}, stalledBatches{}})
		}
	}
	return &w
}

func (sm *simulation) groupPartitionCount(group int) (n int) {
	for _, t := range sm.spec.Groups[group].Topics {
		n += sm.spec.Topics[t].Partitions
	}
	return n
}

// failTasksOnOversizedRecords stops each member at the first record that is too large to forward. A
// MirrorMaker 2 task fails on such a record and keeps its partitions until it is restarted
// (AbstractWorkerSourceTask.sendRecords, WorkerSourceTask.producerSendFailed).
func (sm *simulation) failTasksOnOversizedRecords(group int) {
	g := &sm.spec.Groups[group]
	random := rng.New(sm.seed, "group/"+g.Name, "records that are too large")
	first, before := 0, len(sm.readOutagesByGroup[group])
	defer func() {
		if len(sm.readOutagesByGroup[group]) > before {
			sm.warnings = append(sm.warnings, diag.RecordRejected.Warning(sm.spec.RejectedRecordMessage(g)).About(g.Name))
		}
	}()
	for _, t := range g.Topics {
		for i := range sm.streams {
			s := &sm.streams[i]
			if s.ForwardingGroupIndex != group || sm.streams[s.SourceStreamIndex].TopicIndex != t {
				continue
			}
			share := sm.oversizedRecordFraction(g.Writer, s)
			if share == 0 {
				continue
			}
			for n := range sm.spec.Topics[t].Partitions {
				recordsBeforeFailure := math.Floor(math.Log(1-random.Float64()) / math.Log1p(-share)) // number of records before the first oversized record; 0 if all are oversized
				if at := sm.streams[s.SourceStreamIndex].TimeAtRecordCount(n, recordsBeforeFailure); at < sim.Time(sm.spec.Duration) {
					sm.readOutagesByGroup[group] = append(sm.readOutagesByGroup[group], readOutage{from: at, partition: int32(first + n), memberResumeTimes: []consumerResumeTime{{at: sim.Never}}, blocksAllOwnerPartitions: true})
				}
			}
		}
		first += sm.spec.Topics[t].Partitions
	}
}

// oversizedRecordFraction returns the share of a record stream's records that the producer or the
// topic rejects as too large.
func (sm *simulation) oversizedRecordFraction(w *scenario.Producer, s *recordstream.Stream) float64 {
	_, fraction := oversizedFractions(w, sm.spec.Producers[s.ProducerIndex].RecordSize, &sm.spec.Topics[s.TopicIndex])
	// Leave out the records that never reach the source topic.
	if upstream := sm.streams[s.SourceStreamIndex].OversizedFractionAt(sim.Time(sm.spec.Duration)); fraction > upstream {
		return (fraction - upstream) / (1 - upstream)
	}
	return 0
}
