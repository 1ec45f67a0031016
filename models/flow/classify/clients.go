package classify

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// BlocksOnFailingRecords reports whether processing.failures holds up a group's other records.
func BlocksOnFailingRecords(g *scenario.Group) bool {
	f := g.Processing.Failing
	return f != nil && f.Then == scenario.BlockAndRetry && f.Share > 0 && !g.IsShareGroup()
}

// IsEvictedBySlowdown reports whether a slow_downstream fault makes a full poll of a group exceed
// max.poll.interval.ms, or the session timeout of a library that sends no heartbeats meanwhile.
func IsEvictedBySlowdown(spec *scenario.Spec, g *scenario.Group) bool {
	pollSeconds := g.Processing.Time.Seconds() * math.Ceil(float64(g.Config.MaxPollRecords)/float64(max(1,
		g.Processing.Threads)))
	return slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool {
		return f.Kind == scenario.SlowDownstream && spec.Groups[f.Target.Group].Name == g.Name &&
			pollSeconds*f.Factor >= clientrules.ProcessingLimit(g).Seconds()
	})
}

// HasPollsLongerThanTransactionTimeout reports whether an exactly-once group needs longer for a full poll
// than its transactions may last.
func HasPollsLongerThanTransactionTimeout(g *scenario.Group) bool {
	if g.Delivery != scenario.ExactlyOnce || g.Writer == nil {
		return false
	}
	timePerRecord := g.Processing.Time / time.Duration(max(1, g.Processing.Threads))
	return timePerRecord.Seconds()*float64(g.Config.MaxPollRecords) > g.Writer.Config.TransactionTimeout.Seconds()
}

// HasManyPartitions reports whether a producer's sender thread spends longer on its partitions than a
// round trip within a zone takes.
func HasManyPartitions(spec *scenario.Spec, p *scenario.Producer) bool {
	h := spec.Clusters[spec.Topics[p.Topic].Cluster].Brokers[0].Hardware
	return host.SenderLoopTime(spec, p, h) > h.RTTSameRack.Median
}

// MergesPartitionsForWindows reports whether a group forwards several input partitions to one output
// partition, and its records reach a group with windows.
func MergesPartitionsForWindows(spec *scenario.Spec, g *scenario.Group) bool {
	return g.Forward != nil &&
		(len(g.Topics) > 1 || spec.Topics[g.Topics[0]].Partitions > spec.Topics[*g.Forward].Partitions) &&
		Query{spec}.HasGroup(func(w *scenario.Group) bool {
			return w.Windows != nil && slices.Contains(spec.TopicsReaching(w), *g.Forward)
		})
}

// LongJob is the processing time from which a record counts as a long job.
const LongJob = time.Second

// SendsIndependently reports whether a producer's records neither wait for each other nor fail
// together in a transaction.
func SendsIndependently(p *scenario.Producer) bool {
	return p.Arrivals != scenario.SendAfterAck && !p.Config.Transactional
}
