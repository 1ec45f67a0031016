package lossbound

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// mostRetained returns the most records that the logs hold at once, of those that a run writes until the given time. That
// can exceed StoredRecords.Records, because the peak is above the mean rate and brokers delete only whole segments. It
// gives no credit for retention.bytes.
func (w *writer) mostRetained(c *scenario.Cluster, until time.Duration) float64 {
	config := &w.topic.Config
	size := float64(max(1, w.source.RecordSize.Mean)) * w.client.Config.CompressionRatio
	inOldestSegments := min(w.peak*config.MaxSegmentTime().Seconds(),
		float64(w.topic.Partitions)*float64(config.SegmentBytes)/size)
	age := addTimes(config.RetentionTime, c.Config.RetentionCheckInterval)
	return min(w.recordsIn(guarantee.TimeWindow{To: until}), float64(w.peak*age.Seconds())+inOldestSegments)
}

// retainedTerms returns the term for the part of mostRetained that a sequence can wipe.
func (s *sequences) retainedTerms(records float64) []guarantee.Term {
	share := s.share(s.wipedPartitions(), 0)
	if records == 0 || share == 0 {
		return nil
	}
	return []guarantee.Term{{
		Name: "earlier records of the run in logs that are lost with a disk", Of: s.name(),
		Formula: "records retained × share in those partitions + allowance for chance",
		Inputs: []guarantee.Input{
			{Name: "records retained", Value: records, Unit: recordsUnit},
			{Name: "share", Value: share, Unit: "ratio"},
		},
		Result: s.limit(volume{records, float64(share * records)}),
	}}
}

// mostDelayed returns the most records that a run generates until the given time, and has not yet written to the topic.
func (w *writer) mostDelayed(r *reading, until time.Duration) float64 {
	delay := time.Duration(0)
	for _, g := range w.forwarders {
		if !r.keepsUp[g] {
			delay = scenario.Forever
		}
	}
	if w.source.HasOutbox { // A restarted relay sends these again. latestFirstFault covers the usual intervals.
		delay = addTimes(delay, max(0, w.source.CheckpointInterval-latestFirstFault))
	}

	config := &w.source.Config
	switch isThrottled := config.Quota.LimitsProducers(); {
	case guarantee.MayReuseSequences(w.client), isThrottled && w.source.HasOutbox:
		delay = scenario.Forever
	case isThrottled:
		delay = addTimes(delay, config.MaxBlock, config.DeliveryTimeout)
	}
	return min(w.recordsIn(guarantee.TimeWindow{To: until}), w.peak*delay.Seconds())
}

// earlierRecords are those that a run generates before a sequence begins, and that the sequence can still lose.
type earlierRecords struct {
	retained float64 // at risk only in wiped partitions
	backlog  float64 // at risk in any partition
}

// earlierRecords returns those of each measure, for a sequence that begins anywhere in the scenario's run.
func (w *writer) earlierRecords(r *reading) (all [result.LossMeasureCount]earlierRecords) {
	until := r.spec.Duration - latestFirstFault
	generated := w.recordsIn(guarantee.TimeWindow{To: until})
	delayed := w.mostDelayed(r, until)
	retained := min(generated-delayed, w.mostRetained(&r.spec.Clusters[w.topic.Cluster], until))

	unread := earlierRecords{backlog: delayed}
	if len(r.readers[w.topicIndex]) == 0 || r.mayLag(w.topicIndex) {
		unread.retained = retained
	}
	if w.client.Config.Acks != scenario.AcksNone {
		all[result.Truncation] = earlierRecords{retained, delayed}
		all[result.AckedLoss] = unread
	}

	all[result.TotalLoss] = unread
	if r.mayLag(w.topicIndex) && w.mayMissBacklog(r.readers[w.topicIndex], r.spec.Duration) {
		all[result.TotalLoss] = earlierRecords{backlog: generated}
	}
	return all
}

// mayMissBacklog reports whether a group that lags for so long can skip records, or lose them to retention.
func (w *writer) mayMissBacklog(readers []*scenario.Group, lag time.Duration) bool {
	config := &w.topic.Config
	return slices.ContainsFunc(readers, guarantee.MaySkipRecords) ||
		config.RetentionTime < lag || config.RetentionBytes != scenario.Unbounded
}

func (s *sequences) backlogTerms(records float64) []guarantee.Term {
	return s.countTerms("earlier records of the run that may still be on their way",
		"records sent during the longest delay", records, s.limitArrivals(records))
}
