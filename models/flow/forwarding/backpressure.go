package forwarding

import (
	"math"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// FullBufferOutages returns the outages that stop a group while its producers' buffers are full of records
// that the destination cluster does not accept. Nothing is lost: if a record expires, the member reads it again
// from its last commit.
func FullBufferOutages(run *setup.Run, log *effects.Log, group int) (outages []effects.ReadOutage) {
	if len(log.ForwardingStallsOf(group)) == 0 {
		return nil
	}
	loadEnds, _ := run.LoadAndRunEnd()
	buffer := producers.NewForwardingBuffer(run, log, group)
	for _, full := range buffer.FullPeriods(loadEnds) {
		cause := buffer.MainEventOf(full.Span).On(wait.Forwarder)
		for p := range run.GroupPartitionCount(group) {
			outages = append(outages, effects.ReadOutage{
				From: full.From, Partition: int32(p), MemberResumeTimes: []effects.ConsumerResumeTime{{At: full.To}},
				ResumeCause: cause,
			})
		}
	}
	return outages
}

// OversizedRecordOutages returns the outages that stop each member at the first record that is too large to
// forward. A MirrorMaker 2 task fails on such a record and keeps its partitions until it is restarted
// (AbstractWorkerSourceTask.sendRecords, WorkerSourceTask.producerSendFailed).
func OversizedRecordOutages(run *setup.Run, group int) (outages []effects.ReadOutage) {
	g := &run.Spec.Groups[group]
	first := 0
	random := rng.New(run.Seed, "group/"+g.Name, "records that are too large")
	for _, t := range g.Topics {
		for i := range run.Streams {
			s := &run.Streams[i]
			if s.ForwardingGroupIndex != group || run.Streams[s.SourceStreamIndex].TopicIndex != t {
				continue
			}
			share := oversizedRecordFraction(run, g.Writer, s)
			if share == 0 {
				continue
			}
			for n := range run.Spec.Topics[t].Partitions {
				// number of records before the first oversized record; 0 if all are oversized
				recordsBeforeFailure := math.Floor(math.Log(1-random.Float64()) / math.Log1p(-share))
				at := run.Streams[s.SourceStreamIndex].TimeAtRecordCount(n, recordsBeforeFailure)
				if at < sim.Time(run.Spec.Duration) {
					outages = append(outages, effects.ReadOutage{
						From: at, Partition: int32(first + n), BlocksAllOwnerPartitions: true,
						MemberResumeTimes: []effects.ConsumerResumeTime{{At: sim.Never}},
						ResumeCause:       wait.OversizedRecord.On(wait.Forwarder),
					})
				}
			}
		}
		first += run.Spec.Topics[t].Partitions
	}
	return outages
}

// oversizedRecordFraction returns the share of a record stream's records that the producer or the
// topic rejects as too large.
func oversizedRecordFraction(run *setup.Run, w *scenario.Producer, s *recordstream.Stream) float64 {
	_, fraction := producers.OversizedFractions(w, run.Spec.Producers[s.ProducerIndex].RecordSize,
		&run.Spec.Topics[s.TopicIndex])
	// Leave out the records that never reach the source topic.
	upstream := run.Streams[s.SourceStreamIndex].OversizedFractionAt(sim.Time(run.Spec.Duration))
	if fraction > upstream {
		return (fraction - upstream) / (1 - upstream)
	}
	return 0
}
