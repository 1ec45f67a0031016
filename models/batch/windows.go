package batch

import (
	"github.com/kafkasim/kafkasim/models/aggregation"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A windowTracker assigns records to sessions and passes them to the groups that have windows. It
// is nil if no producer has sessions and no group has windows.
type windowTracker struct {
	generators            []*aggregation.Generator    // by producer; nil for a producer without sessions
	aggregators           []*aggregation.Aggregator   // by group; nil for a group without windows
	aggregatorsByProducer [][]*aggregation.Aggregator // the aggregators that each producer's records can reach
	eventByRecord         []aggregation.Event         // a forwarded copy has the event of its source record
	canRewind             bool                        // whether a group can move back behind its committed offsets
}

// noSession is the key of a record that belongs to no session.
const noSession = -1

func newWindowTracker(spec *scenario.Spec, seed uint64) *windowTracker {
	t := &windowTracker{
		generators:            make([]*aggregation.Generator, len(spec.Producers)),
		aggregators:           make([]*aggregation.Aggregator, len(spec.Groups)),
		aggregatorsByProducer: make([][]*aggregation.Aggregator, len(spec.Producers)),
		canRewind:             spec.HasFaultOfKind(scenario.GroupSwitchToMirror),
	}
	isNeeded := spec.HasWindows()
	for i := range spec.Producers {
		if spec.Producers[i].Sessions != nil {
			t.generators[i] = aggregation.NewGenerator(spec, i, seed)
			isNeeded = true
		}
	}
	if !isNeeded {
		return nil
	}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Windows != nil {
			t.aggregators[i] = aggregation.NewAggregator(g.Windows, spec.Duration)
			t.canRewind = t.canRewind || spec.MayRereadAfterExpiry(g)
			for _, p := range spec.ProducersReaching(g) {
				t.aggregatorsByProducer[p] = append(t.aggregatorsByProducer[p], t.aggregators[i])
			}
		}
	}
	return t
}

// assignToSession gives a new record its event. It returns the partition of the session's key, or
// the given partition if the record is a forwarded copy or belongs to no session.
func (c *cluster) assignToSession(now sim.Time, i producerID, id recordID, partition int32) int32 {
	t := c.windows
	producer := &c.topology.producers[i]
	e := aggregation.Event{Key: noSession}
	if source := c.lineage.linkOf(id).source; source != noRecord {
		e = t.eventByRecord[source]
	} else if g := t.generators[producer.specIndex]; g != nil {
		e = g.Next(now.Add(-prologueDuration))
		for _, a := range t.aggregatorsByProducer[producer.specIndex] {
			a.Generate(e)
		}
		partition = workload.PartitionOfKey(c.producers[i].config.KeyHash(), e.Key, c.producers[i].knownPartitionCount)
	}
	t.eventByRecord = append(t.eventByRecord, e)
	return partition
}

// aggregateRecord adds a processed record to the group's windows. With exactly-once delivery, a
// record counts as processed only when its transaction commits, so aborted work leaves no trace.
func (c *cluster) aggregateRecord(at sim.Time, group int, p *polledRecord) {
	a := c.windows.aggregators[group]
	e := c.windows.eventByRecord[p.record]
	if a == nil || e.Key == noSession {
		return
	}
	committed := c.consumers.groups[group].committedOffsets[p.groupPartitionIndex]
	if c.windows.canRewind {
		committed = 0
	}
	a.Process(at.Add(-prologueDuration), aggregation.Position{
		Partition:  int(p.groupPartitionIndex),
		Assignment: p.assignmentID,
		Offset:     int64(p.offset),
		Committed:  int64(committed),
	}, e)
}

// markPending notes that a record is still in flight when the run ends.
func (t *windowTracker) markPending(r recordID) {
	for _, a := range t.aggregators {
		if a != nil {
			a.MarkPending(t.eventByRecord[r])
		}
	}
}

// fillCounts adds the window results to the counts of the groups.
func (t *windowTracker) fillCounts(groups []tally.Group) {
	if t == nil {
		return
	}
	for i := range groups {
		if a := t.aggregators[i]; a != nil {
			groups[i].Windows = a.Finish()
		}
	}
}
