package consumers

import (
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// omitCrashedRecordsFromOutages keeps the records that producers lose during a write stall from
// reaching a group afterwards. It treats them as the oldest of the waiting records, like those that
// expire.
func (st *Stage) omitCrashedRecordsFromOutages(g *group) {
	if st.Faults.CrashesByProducer() == nil {
		return
	}
	for k := range g.timeline.readOutages {
		x := &g.timeline.readOutages[k]
		start := max(x.From, x.ProducerExpiryCutoff)
		p := &g.partitions[x.Partition]
		streams := st.StreamIndexesByTopic[g.spec.Topics[p.topicIndex]]
		lost := 0.0
		for _, i := range streams {
			s := &st.Streams[i]
			// Without acks=all, the records are already in the log.
			if s.ForwardingGroupIndex != setup.NoIndex || (x.WaitsForFollower && s.Config.Acks != scenario.AcksAll) {
				continue
			}
			records := st.recordsCrashedDuring(s, timespan.Span{From: start, To: x.RecordsVisibleAt})
			lost += records
			if x.WaitsForFollower {
				inFlight := producers.AppendedRequestsPerConnection * st.Spec.Producers[s.ProducerIndex].Instances
				x.AppendedRecords += min(float64(inFlight), records*s.RecordFractionOfPartition(p.partitionNumber))
			}
		}
		if lost > 0 {
			x.ProducerExpiryCutoff = rounding.FirstTimeAbove(start, x.RecordsVisibleAt, lost,
				func(at sim.Time) (records float64) {
					for _, i := range streams {
						records += st.Streams[i].RecordsBetween(start, at)
					}
					return records
				})
		}
	}
}

// recordsCrashedDuring returns how many records of a stream are lost in crashes if all of them wait
// in their producer for the given period.
func (st *Stage) recordsCrashedDuring(s *recordstream.Stream, stall timespan.Span) float64 {
	if st.Spec.Producers[s.ProducerIndex].HasOutbox {
		return 0
	}
	lostUntil := stall.From
	for _, c := range st.Faults.CrashesOf(s.ProducerIndex) {
		if stall.From < c.From && c.From < stall.To {
			lostUntil = lostUntil.Add(timespan.Scale(c.From.Sub(lostUntil), c.RunningFraction))
		}
	}
	return s.RecordsBetween(stall.From, lostUntil)
}
