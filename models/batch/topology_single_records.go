package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// needsSingleRecords reports whether every range that a producer generates must have one record. A
// transactional producer holds back single records during a commit.
func (p *topology) needsSingleRecords(spec *scenario.Producer) bool {
	return p.mustTrackRecords(spec.Topic) || spec.Config.Transactional ||
		slices.ContainsFunc(p.originalSpec.AlternativeTopics(spec, spec.Topic), p.mustTrackRecords)
}

// mustTrackRecords reports whether the records of a topic have state of their own, in tables that
// are indexed by recordID: a key, a session, a size, a failure, a service call, an entry in an
// outbox, or the record of which they are a copy. The topic must be one of p.spec.
func (p *topology) mustTrackRecords(topic int) bool {
	spec := p.spec
	isRetryTopic := p.isRetryTopic(topic)
	if isRetryTopic || spec.IsCleaned(topic) || p.maySplitBatches(topic) || spec.HasWindows() {
		return true
	}
	for i := range spec.Producers {
		if x := &spec.Producers[i]; x.Sessions != nil || (x.Topic == topic && (p.isGroupWriter(i) || x.HasOutbox)) {
			return true
		}
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		if (g.Writer != nil || g.Processing.Failing != nil || len(g.Processing.Calls) > 0) &&
			slices.Contains(g.Topics, topic) {
			return true
		}
	}
	return slices.ContainsFunc(spec.Services, func(s scenario.Service) bool {
		return s.Publishes != nil && slices.Contains(spec.TopicsWrittenBy(&spec.Producers[*s.Publishes]), topic)
	})
}

// processesSingleRecords reports whether a group's polls split ranges into single records. With several threads
// and random times, the thread and the finish of each record depend on the times of all earlier ones.
func processesSingleRecords(p *scenario.Processing) bool {
	return p.Threads > 1 &&
		(p.Distribution == scenario.LognormalDistribution || p.Distribution == scenario.ExponentialDistribution)
}

// splitsPerRecord returns about how many ranges the processing of a topic's groups creates for each record. That is 1
// for single records, and 0 if no group splits ranges. Threads with a fixed time take one record each from a range.
func splitsPerRecord(spec *scenario.Spec, topic int) (splits float64) {
	for i := range spec.Groups {
		switch g := &spec.Groups[i]; {
		case !slices.Contains(g.Topics, topic):
		case g.IsShareGroup() || processesSingleRecords(&g.Processing):
			return 1
		case g.Processing.Threads > 1:
			splits = max(splits, 1/float64(g.Processing.Threads))
		}
	}
	return splits
}
