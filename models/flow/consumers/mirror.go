package consumers

import (
	"math"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// applyForwardingBackpressure makes a forwarding group stop consuming while it cannot write to its
// destination.
func (st *Stage) applyForwardingBackpressure(group int) {
	if st.Spec.Groups[group].Writer == nil {
		return
	}
	st.blockGroupOnFullProducerBuffers(group)
	st.failTasksOnOversizedRecords(group)
}

// blockGroupOnFullProducerBuffers stops a group while its producers' buffers are full of records that the
// destination cluster does not accept. Nothing is lost: if a record expires, the member reads it
// again from its last commit.
func (st *Stage) blockGroupOnFullProducerBuffers(group int) {
	if len(st.Effects.ForwardingStallsByGroup()[group]) == 0 {
		return
	}
	w := st.ForwardingProducer(group)
	loadEnds, _ := st.LoadAndRunEnd()
	for _, stalls := range w.OverlappingStalls() {
		for _, full := range w.FullBuffers(stalls, loadEnds) {
			for p := range st.GroupPartitionCount(group) {
				st.Effects.AddReadOutage(group, effects.ReadOutage{
					From: full.From, Partition: int32(p), MemberResumeTimes: []effects.ConsumerResumeTime{{At: full.To}},
				})
			}
		}
	}
}

// ForwardingProducer returns the producers of a forwarding group, with their write stalls.
func (st *Stage) ForwardingProducer(group int) *producers.Producer {
	spec := *st.Spec.Groups[group].Writer
	spec.Config.DeliveryTimeout = scenario.Forever
	w := producers.Producer{Client: setup.Client{Spec: &spec}}
	for i := range st.Streams {
		if s := &st.Streams[i]; s.ForwardingGroupIndex == group {
			w.ForwardedSources = append(w.ForwardedSources, &st.Streams[s.SourceStreamIndex])
			spec.RecordSize.Mean = max(spec.RecordSize.Mean, st.Spec.Producers[s.ProducerIndex].RecordSize.Mean)
		}
	}
	for _, x := range st.Effects.ForwardingStallsByGroup()[group] {
		if all := w.OfferedRecords(x.From, x.StallsNewRecordsUntil); all > 0 {
			part := st.Streams[st.Streams[x.StreamIndex].SourceStreamIndex].RecordsBetween(x.From, x.StallsNewRecordsUntil) / all
			w.AddStall(producers.WriteStall{
				Span: x.Span, StallsNewRecordsUntil: x.StallsNewRecordsUntil, RecordFraction: part *
					x.RecordFraction, Kind: x.Kind, Topics: producers.TopicMix{}, Batches: producers.StalledBatches{},
			})
		}
	}
	return &w
}

// failTasksOnOversizedRecords stops each member at the first record that is too large to forward. A
// MirrorMaker 2 task fails on such a record and keeps its partitions until it is restarted
// (AbstractWorkerSourceTask.sendRecords, WorkerSourceTask.producerSendFailed).
func (st *Stage) failTasksOnOversizedRecords(group int) {
	g := &st.Spec.Groups[group]
	random := rng.New(st.Seed, "group/"+g.Name, "records that are too large")
	first, before := 0, len(st.Effects.ReadOutagesByGroup()[group])
	defer func() {
		if len(st.Effects.ReadOutagesByGroup()[group]) > before {
			st.Warn(diag.RecordRejected.Warning(st.Spec.RejectedRecordMessage(g)).About(g.Name))
		}
	}()
	for _, t := range g.Topics {
		for i := range st.Streams {
			s := &st.Streams[i]
			if s.ForwardingGroupIndex != group || st.Streams[s.SourceStreamIndex].TopicIndex != t {
				continue
			}
			share := st.oversizedRecordFraction(g.Writer, s)
			if share == 0 {
				continue
			}
			for n := range st.Spec.Topics[t].Partitions {
				// number of records before the first oversized record; 0 if all are oversized
				recordsBeforeFailure := math.Floor(math.Log(1-random.Float64()) / math.Log1p(-share))
				if at := st.Streams[s.SourceStreamIndex].TimeAtRecordCount(n,
					recordsBeforeFailure); at < sim.Time(st.Spec.Duration) {
					st.Effects.AddReadOutage(group, effects.ReadOutage{
						From: at, Partition: int32(first + n), MemberResumeTimes: []effects.ConsumerResumeTime{
							{At: sim.Never},
						}, BlocksAllOwnerPartitions: true,
					})
				}
			}
		}
		first += st.Spec.Topics[t].Partitions
	}
}

// oversizedRecordFraction returns the share of a record stream's records that the producer or the
// topic rejects as too large.
func (st *Stage) oversizedRecordFraction(w *scenario.Producer, s *recordstream.Stream) float64 {
	_, fraction := producers.OversizedFractions(w, st.Spec.Producers[s.ProducerIndex].RecordSize, &st.Spec.Topics[s.TopicIndex])
	// Leave out the records that never reach the source topic.
	if upstream := st.Streams[s.SourceStreamIndex].OversizedFractionAt(sim.Time(st.Spec.Duration)); fraction > upstream {
		return (fraction - upstream) / (1 - upstream)
	}
	return 0
}
