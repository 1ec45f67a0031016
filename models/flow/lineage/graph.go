// Package lineage follows records through forwarding groups, mirrors and failovers. A forwarded copy is the same record
// as its source, so a duplicate or a loss in one step reaches every group downstream.
//
// The earlier stages count what each producer, topic and group does to a record stream. This package reads those
// counts from the effects, the outcomes of the groups and package regions, and propagates them. It changes nothing
// outside itself and draws no random numbers. Extra copies are only counted: they add no load downstream.
//
//   - graph.go: the topics and groups that the records of each producer's stream pass.
//   - duplicates.go: the extra copies in each log, and those that each group processes.
//   - resends.go: the records that an outbox sends again to another cluster.
//   - losses.go: the records that never reach a group, and where they were lost.
//   - paths.go: the counts of each step of a scenario.Path.
package lineage

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/regions"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/way"
)

// Input holds the stages that a Graph uses.
type Input struct {
	*setup.Run
	Faults    *faults.Stage
	Effects   *effects.Log
	Consumers *consumers.Stage
	Regions   *regions.Stage
}

// A Graph holds the routes of the records in one run. An origin is a record stream that a producer writes itself.
// The graph has one node for each topic and each group that the records of an origin reach.
type Graph struct {
	Input
	passesByGroup [][]*pass
	// processedTwice holds the records that each group processes beyond the first time, by its topics.
	processedTwice [][]way.Counts
	writtenTwice   setup.ByProducerTopic[way.Counts]
}

// A topicLog holds the records of one origin in one topic.
type topicLog struct {
	topic      int
	writes     []write
	isResolved bool
	extra      effects.History // committed copies beyond the first, apart from resends
	aborted    effects.History // copies in aborted transactions whose records were written again
	// recreated is the part of extra whose first copies were destroyed with another cluster before they were mirrored.
	recreated float64
}

// A write is a record stream that reaches a topicLog.
type write struct {
	stream *recordstream.Stream
	by     *pass // nil if the producer writes the stream
	// isFirstOfGroup is false if an earlier write of the log has the same group, which then has read the origin twice.
	isFirstOfGroup bool
	overlap        float64 // records that another group has also written to the log
}

// A pass holds what one group did to the records of one origin.
type pass struct {
	group   consumers.Outcome
	origin  *recordstream.Stream
	reads   []read
	outputs []*topicLog
	// predecessor and successor connect the passes of a group that fails over and of its standby group.
	predecessor, successor *pass
	isResolved             bool
	rereads                effects.History // records that the group processed again, apart from aborted attempts
	aborted                effects.History // copies that the group left in aborted transactions
	// records that an outbox sent again, and whose first copies the group had received
	resent        effects.History
	overlap       float64         // records that the group received through more than one of its topics
	dropped       float64         // extra copies that the group ignored, because it deduplicates
	extra         effects.History // extra copies that the group processed, from any step, apart from resends
	extraByResend []float64       // extra copies that the group processed, indexed like effects.Log.Resends
	// revived holds those of extra that had been aborted upstream, so that no final log has contained them yet.
	revived effects.History
}

// A read is a record stream that a group consumes.
type read struct {
	consumers.StreamOutcome
	from         *topicLog
	isFirstOfLog bool // false if an earlier read of the pass has the same log
}

// A nodeKey identifies a topicLog or a pass.
type nodeKey struct {
	origin *recordstream.Stream
	index  int // of the topic or the group
}

// New traces the records of a run whose groups have been simulated.
func New(in Input) *Graph {
	g := &Graph{
		Input:          in,
		passesByGroup:  make([][]*pass, len(in.Spec.Groups)),
		processedTwice: make([][]way.Counts, len(in.Spec.Groups)),
		writtenTwice:   setup.NewByProducerTopic[way.Counts](in.Spec),
	}
	logs := make(map[nodeKey]*topicLog, len(in.Streams))
	for i := range in.Streams {
		s := &in.Streams[i]
		if key := (nodeKey{g.OriginalStreamOf(s), s.TopicIndex}); logs[key] == nil {
			logs[key] = &topicLog{topic: s.TopicIndex}
		}
	}
	passes := map[nodeKey]*pass{}
	for _, group := range in.Consumers.Outcomes() {
		g.addPasses(group, logs, passes)
	}
	for i := range in.Streams {
		s := &in.Streams[i]
		origin := g.OriginalStreamOf(s)
		log := logs[nodeKey{origin, s.TopicIndex}]
		by := passes[nodeKey{origin, s.ForwardingGroupIndex}]
		w := write{stream: s, by: by, isFirstOfGroup: by != nil && !slices.Contains(by.outputs, log)}
		log.writes = append(log.writes, w)
		if w.isFirstOfGroup {
			by.outputs = append(by.outputs, log)
		}
	}
	for _, ofGroup := range g.passesByGroup {
		for _, p := range ofGroup {
			g.resolvePass(p)
			for _, log := range p.outputs {
				g.resolveLog(log)
			}
		}
	}
	g.countResends()
	return g
}

// addPasses adds one pass for each origin whose records a group reads.
func (g *Graph) addPasses(group consumers.Outcome, logs map[nodeKey]*topicLog, passes map[nodeKey]*pass) {
	streams := group.Streams()
	passByStream := make([]*pass, len(streams))
	for k, s := range streams {
		key := nodeKey{g.OriginalStreamOf(s.Stream), group.Index}
		if passes[key] == nil {
			passes[key] = &pass{
				group: group, origin: key.origin, extraByResend: make([]float64, len(g.Effects.Resends())),
			}
			g.passesByGroup[group.Index] = append(g.passesByGroup[group.Index], passes[key])
			first := passes[nodeKey{key.origin, g.StandbyGroups.DeclaredIndex(group.Index)}]
			if first != nil && first != passes[key] {
				first.successor = passes[key]
				passes[key].predecessor = first
			}
		}
		p := passes[key]
		log := logs[nodeKey{key.origin, s.TopicIndex}]
		isFirst := !slices.ContainsFunc(p.reads, func(r read) bool { return r.from == log })
		p.reads = append(p.reads, read{s, log, isFirst})
		passByStream[k] = p
	}
	g.divideRereads(group, streams, passByStream)
}

// totalRecords returns the number of records that a stream delivers to its topic in the whole run.
func totalRecords(s *recordstream.Stream) float64 { return s.RecordsBetween(0, s.RateCurve().End()) }
