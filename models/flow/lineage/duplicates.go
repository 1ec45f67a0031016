package lineage

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// ProcessedTwice returns, for each of a group's topics, the times that it processed a record beyond the first.
func (g *Graph) ProcessedTwice(group int) []way.Counts { return g.processedTwice[group] }

// WrittenTwice returns the extra copies that forwarding groups created by processing a record more than once, and those
// of effects.Log.Resends. The retries of all producers are in effects.Log.Losses.
func (g *Graph) WrittenTwice() setup.ByProducerTopic[way.Counts] { return g.writtenTwice }

// divideRereads divides the records that a group processed again among its passes. The group counts them only by topic,
// so each stream gets its share of the records that the topic had received when they were first repeated.
func (g *Graph) divideRereads(group consumers.Outcome, streams []consumers.StreamOutcome, passByStream []*pass) {
	streamsByTopic := make([][]int, len(group.Spec.Topics))
	for k := range streams {
		streamsByTopic[streams[k].TopicPosition] = append(streamsByTopic[streams[k].TopicPosition], k)
	}
	g.processedTwice[group.Index] = make([]way.Counts, len(streamsByTopic))
	for topic, indexes := range streamsByTopic {
		divide := func(all effects.History, countsOf func(*pass) *effects.History) {
			for _, x := range all {
				weights, total := rereadWeights(group, streams, indexes, sim.Time(x.First), x.Way)
				for n, k := range indexes {
					countsOf(passByStream[k]).Add(effects.History{x}.ScaledTo(x.Records * weights[n] / total)...)
				}
			}
		}
		rereads := group.Rereads(topic)
		aborted := group.AbortedCopies(topic)
		divide(rereads, func(p *pass) *effects.History { return &p.rereads })
		divide(aborted, func(p *pass) *effects.History { return &p.aborted })
		if !group.Spec.IgnoresRereads() {
			g.processedTwice[group.Index][topic] = rereads.Counts()
		}
	}
}

// rereadWeights returns the weight of each of the streams at indexes, and the sum of the weights, for records that were
// first repeated at the given time and in the given way.
func rereadWeights(
	group consumers.Outcome, streams []consumers.StreamOutcome, indexes []int, first sim.Time, how way.Way,
) (weights []float64, total float64) {
	weights = make([]float64, len(indexes))
	for n, k := range indexes {
		weights[n] = group.StreamInputBetween(k, 0, first) + float64(backlog.Epsilon*(1+streams[k].Processed))
		if how.IsSwitch() && group.IsNewOnStandby(k) {
			weights[n] = backlog.Epsilon
		}
		total += weights[n]
	}
	return weights, total
}

// resolvePass determines the extra copies that a group processes, after those of its topics.
func (g *Graph) resolvePass(p *pass) {
	if p.isResolved {
		return
	}
	p.isResolved = true
	spec := p.group.Spec
	distinct := 0.0
	for i := range p.reads {
		r := &p.reads[i]
		if !r.isFirstOfLog {
			continue
		}
		g.resolveLog(r.from)
		extra := p.readPartOf(r.from.extra)
		aborted := p.readPartOf(r.from.aborted)
		if p.predecessor == nil { // A group that comes from the destroyed cluster has processed the first copies there.
			extra = withoutReplayed(extra, r.from.recreated)
		}
		resent := g.receiveResends(p, r.from)
		if r.TopicIndex == p.origin.TopicIndex {
			p.resent = resent
		}
		if spec.Config.ReadCommitted {
			aborted = nil
		}
		// Each route carries all records, so the shorter one only repeats the longer one.
		overlap := min(distinct, r.Processed)
		extra.Add(way.Count{Way: way.SeveralRoutes, Where: spec.Name, Records: overlap})
		p.overlap += overlap
		distinct = max(distinct, r.Processed)
		extra.Add(aborted...)
		if spec.IgnoresUpstreamDuplicates() {
			p.dropped += extra.Total() + resent.Total()
			continue
		}
		p.extra.Add(extra...)
		p.revived.Add(aborted...)
		for _, x := range slices.Concat(extra, resent) {
			x.Where = cmp.Or(x.Where, spec.Name) // A producer's copies have no place of their own.
			g.processedTwice[p.group.Index][r.TopicPosition].Add(x)
		}
	}
	if spec.IgnoresRereads() {
		p.dropped += p.rereads.Total()
		return
	}
	p.extra.Add(p.rereads...)
	if spec.Forward != nil {
		g.countForwardedCopies(p)
	}
}

// countForwardedCopies counts the extra copies that a forwarding group creates, instead of passing them on.
func (g *Graph) countForwardedCopies(p *pass) {
	created := slices.Clone(p.rereads)
	created.Add(p.revived...)
	if spec := p.group.Spec; !spec.IgnoresUpstreamDuplicates() {
		created.Add(way.Count{Way: way.SeveralRoutes, Where: spec.Name, Records: p.overlap})
	}
	g.writtenTwice.Of(g.Scenario, p.origin).Merge(
		withoutReplayed(p.forwardedPartOf(created), g.recreatedBy(p)).Counts(),
	)
}

// recreatedBy returns how many of the records that a standby group writes again replace destroyed ones.
func (g *Graph) recreatedBy(p *pass) (records float64) {
	if p.predecessor != nil {
		for _, s := range p.predecessor.outputStreams() {
			records += g.Regions.Recreated(s)
		}
	}
	return records
}

// withoutReplayed removes up to the given number of the copies that failovers have created.
func withoutReplayed(copies effects.History, records float64) (rest effects.History) {
	if records == 0 {
		return copies
	}
	for _, x := range copies {
		if x.Way.IsSwitch() {
			removed := min(records, x.Records)
			x.Records -= removed
			records -= removed
		}
		rest.Add(x)
	}
	return rest
}

// readPartOf returns the copies that the group reads. A failover divides them by the time at which they were created.
func (p *pass) readPartOf(copies effects.History) effects.History {
	return slices.DeleteFunc(slices.Clone(copies), func(x way.Count) bool {
		return !p.group.ReadsRecordsOf(sim.Time(x.First))
	})
}

// forwardedPartOf leaves out the copies that the group fails to process, and therefore does not forward.
func (p *pass) forwardedPartOf(copies effects.History) effects.History {
	return copies.ScaledTo(retry.ForwardedFraction(p.group.Spec) * copies.Total())
}

// resolveLog determines the extra copies in a log, after those of the groups that write to it.
func (g *Graph) resolveLog(log *topicLog) {
	if log.isResolved {
		return
	}
	log.isResolved = true
	distinct := 0.0
	for i := range log.writes {
		w := &log.writes[i]
		log.extra.Add(g.Effects.WritesOf(w.stream).Duplicated...)
		if !w.isFirstOfGroup {
			continue
		}
		p := w.by
		g.resolvePass(p)
		log.extra.Add(p.forwardedPartOf(p.extra)...)
		log.aborted.Add(p.forwardedPartOf(p.aborted)...)
		log.recreated += g.recreatedBy(p)
		if g.IsContinuation(w.stream) {
			continue
		}
		records := totalRecords(w.stream)
		w.overlap = min(distinct, records)
		distinct = max(distinct, records)
		second := way.Count{Way: way.SeveralRoutes, Where: p.group.Spec.Name, Records: w.overlap}
		log.extra.Add(second)
		g.writtenTwice.Of(g.Scenario, p.origin).Add(second)
	}
}
