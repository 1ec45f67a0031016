package ceiling

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

const (
	// batchHeaderBytes leaves room for the header of a record batch, which is 61 to 65 bytes.
	batchHeaderBytes = 100
	// maxMergedRecord is the largest merged record. Larger ones would make the load of a partition noisy.
	maxMergedRecord = 64 * unit.KiB
)

// mergeRecords returns a cheaper trial, in which the same bytes arrive as fewer and larger records. A
// broker's costs depend on batches and bytes, and producers fill their batches as soon as they fall
// behind. Merging therefore preserves the highest throughput, but not the latency. Consumers take no
// time, because sizing.FindLimits covers their speed.
//
// It returns spec itself if that is cheap enough or depends on individual records.
func mergeRecords(spec *scenario.Spec) *scenario.Spec {
	if spec.Duration >= preferredTrial ||
		slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool { return g.IsShareGroup() }) ||
		slices.ContainsFunc(spec.Producers, func(p scenario.Producer) bool { return p.Sessions != nil }) {
		return spec
	}
	merged := *spec
	merged.Objectives = nil
	merged.Groups = slices.Clone(spec.Groups)
	for i := range merged.Groups {
		merged.Groups[i].Processing = scenario.Processing{Threads: 1}
	}
	for factor := 2.0; factor <= float64(maxMergedRecord) && merged.Duration < preferredTrial; factor *= 2 {
		merged.Producers = slices.Clone(spec.Producers)
		for i := range merged.Producers {
			if p := &merged.Producers[i]; CanFillBatches(spec, p) {
				mergeRecordsOf(p, factor)
			}
		}
		setTrialDuration(&merged)
	}
	return &merged
}

// CanFillBatches reports whether a producer has the memory for an open batch in every partition that it
// writes to at once. The Java client allocates batch.size for each, and sends all of them as soon as its
// memory runs out (RecordAccumulator.append and ready).
func CanFillBatches(spec *scenario.Spec, p *scenario.Producer) bool {
	partitions := 0
	for _, t := range p.TopicIndexes() {
		partitions += min(p.Keys.Count, spec.Topics[t].Partitions)
	}
	return !clientrules.ProducerOf(p.Client).AllocatesBatches ||
		int64(partitions)*int64(p.Config.BatchSize) <= p.Config.BufferMemory
}

// mergeRecordsOf enlarges a producer's records by at most the given factor. A full batch keeps its size.
func mergeRecordsOf(p *scenario.Producer, factor float64) {
	size := p.RecordSize.Mean
	perBatch := float64((min(p.Config.BatchSize, p.Config.MaxRequestSize) - batchHeaderBytes) / size)
	factor = min(factor, perBatch, float64(maxMergedRecord/size))
	if factor < 2 {
		return
	}
	merged := unit.Bytes(float64(size) * perBatch / math.Ceil(perBatch/factor))
	p.Rate.Peak *= unit.Rate(size) / unit.Rate(merged)
	p.RecordSize = scenario.RecordSize{Mean: merged, P99: merged, Fixed: true}
	p.Arrivals = scenario.EvenlySpacedArrivals
}
