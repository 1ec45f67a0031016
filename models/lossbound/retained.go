package lossbound

import (
	"time"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/workload"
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

// promptlyReadTopics reports for each topic whether it has groups, and all of them can keep up with the peak.
func promptlyReadTopics(spec *scenario.Spec, writers [][]writer, keyShares *workload.PartitionFractionCache) []bool {
	isRead := make([]bool, len(spec.Topics))
	mayLag := make([]bool, len(spec.Topics))
	for i := range spec.Groups {
		g := &spec.Groups[i]
		keepsUp := canKeepUp(spec, g, writers, keyShares)
		for _, t := range g.Topics {
			mayLag[t] = mayLag[t] || !keepsUp
			isRead[t] = !mayLag[t]
		}
	}
	return isRead
}

// canKeepUp reports whether, at a group's largest size, a member with the busiest partitions can process their peak.
func canKeepUp(
	spec *scenario.Spec, g *scenario.Group, writers [][]writer, keyShares *workload.PartitionFractionCache,
) bool {
	members := g.MaxMembers()
	if members == 0 || g.Processing.Failing != nil || g.Config.Quota.LimitsConsumers() ||
		spec.EstimateFetchWait(g, members).LimitsThroughput {
		return false
	}

	rate := 0.0
	for _, t := range g.Topics {
		assigned := (spec.Topics[t].Partitions + members - 1) / members
		for i := range writers[t] {
			w := &writers[t][i]
			rate += float64(w.peak * w.hottestShare(keyShares, assigned))
		}
	}
	return rate*g.Processing.TotalTimePerRecord().Seconds() < float64(max(1, g.Processing.Threads))
}
