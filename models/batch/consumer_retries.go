package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A trial is how the work on a polled record ends.
type trial uint8

const (
	succeeds  trial = iota
	repeats         // it fails, and is done again: its partition waits for it
	handsOn         // it fails, and is to be written to the retry topic
	handedOn        // that is done
	givesUp         // it fails, and the member goes on without it
	putAside        // it fails, and is a dead letter
	postponed       // it is not tried, because the consumer thread backs off for an earlier record
)

// trialOf is a failure of which this becomes.
func trialOf(then scenario.OnFailure) trial {
	switch then {
	case scenario.Skip:
		return givesUp
	case scenario.DeadLetter:
		return putAside
	case scenario.RetryTopic:
		return handsOn
	case scenario.Block:
	}
	return repeats
}

// waits says whether a partition waits for the record.
func (t trial) waits() bool { return t == repeats || t == handsOn || t == postponed }

// A failing is what a group knows of a record that fails, or did.
type failing struct {
	first polledRecord // where it stands in a topic of the scenario
	since sim.Time     // the first try
	tries int
	// attempts counts the tries of each member where the consumer thread backs off. The count is
	// in the thread's memory, so the next owner of the partition starts again from zero.
	attempts map[nodeID]int
}

// triesOf returns the number of tries that determines a member's next backoff.
func (x failing) triesOf(m *memberState) int {
	if x.attempts == nil {
		return x.tries
	}
	return max(1, x.attempts[m.node])
}

// origin is the record of which a record is a copy, made by a group, or by any if that is -1; or itself.
func (cl *clients) origin(r recordID, group int32) recordID {
	for int(r) < len(cl.cluster.originals.of) {
		from := &cl.cluster.originals.of[r]
		if from.record < 0 || group >= 0 && from.group != group {
			break
		}
		r = from.record
	}
	return r
}

// fails says whether the processing of a record fails at first. That is a matter of the record: it is the same
// whoever reads it, and how often.
func (cl *clients) fails(g *scenario.Group, r recordID) bool {
	draw := rng.New(rng.Derive(cl.seed, uint64(cl.cluster.records[cl.origin(r, -1)].at)), "group/"+g.Name, "failures")
	return draw.Bernoulli(g.Processing.Failing.Share)
}

// tryPolled finds out how the work on each record of a poll will end. What stands behind a record for which its partition
// waits is left for later, and so are records of a retry topic that are not due.
func (cl *clients) tryPolled(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	waiting, kept := cl.waiting[:0], m.polled[:0]
	for _, r := range m.polled {
		if len(waiting) > 0 && m.config.Processing.Failing.Sleeps() {
			r.trial, r.work = postponed, 0
			kept = append(kept, r)
			continue
		}
		if slices.Contains(waiting, r.flat) {
			continue
		}
		if due := cl.due(m, &r); due > now {
			waiting = append(waiting, r.flat)
			if m.stillOwns(&r) {
				cl.seek(now, i, &m.owned[m.slot[r.flat]], r.offset, due)
			}
			continue
		}
		if r.trial = cl.try(now, i, &r); r.trial == repeats {
			waiting = append(waiting, r.flat)
		}
		kept = append(kept, r)
	}
	m.polled, cl.waiting = kept, waiting
}

// try is one try to process a record.
func (cl *clients) try(now sim.Time, i memberID, r *polledRecord) trial {
	m := &cl.cluster.consumers.members[i]
	if !cl.fails(m.config, r.record) {
		return succeeds
	}
	x, before := cl.cluster.consumers.groups[m.group].failing[cl.origin(r.record, int32(m.group))]
	if before && now.Sub(x.since) >= m.config.Processing.Failing.Lasts {
		return succeeds
	}
	return cl.fail(now, i, r)
}

// callFailed is a try that was to succeed, and a service has not answered. If the record is tried again while its partition
// waits, its thread does so, at the time that is returned; else that is Never. Spring ends the poll instead.
func (cl *clients) callFailed(now sim.Time, i memberID, r *polledRecord) sim.Time {
	if r.trial != succeeds {
		return sim.Never
	}
	m := &cl.cluster.consumers.members[i]
	if how := cl.fail(now, i, r); how != repeats {
		r.trial = how
		return sim.Never
	}
	if m.config.Processing.Failing.Backoff != scenario.SleepBetweenPolls {
		return cl.nextTry(now, m, r)
	}
	r.trial = repeats
	for k := m.next; k < m.toCall; k++ {
		m.polled[k].trial, m.polled[k].done = postponed, 0
	}
	m.left, m.toCall = m.left-(m.toCall-m.next), m.next
	return sim.Never
}

// fail counts a try that fails, and says what becomes of the record.
func (cl *clients) fail(now sim.Time, i memberID, r *polledRecord) trial {
	m := &cl.cluster.consumers.members[i]
	rule, known, id := m.config.Processing.Failing, cl.cluster.consumers.groups[m.group].failing, cl.origin(r.record, int32(m.group))
	x, before := known[id]
	if !before {
		x.first, x.since = *r, now
	}
	x.tries++
	if rule.Sleeps() {
		if x.attempts == nil {
			x.attempts = map[nodeID]int{}
		}
		x.attempts[m.node]++
	}
	known[id] = x
	cl.tellFailure(now, i, &x.first)
	how := trialOf(rule.Then)
	if len(rule.Pauses) > 0 && x.triesOf(m) > len(rule.Pauses) {
		how = trialOf(rule.Last)
	}
	if !how.waits() {
		delete(x.attempts, m.node)
	}
	if how.waits() && x.tries == 1 {
		cl.readOf(m, r).retried++
	}
	return how
}

// readOf is where it is counted what becomes of a record of the scenario's topics.
func (cl *clients) readOf(m *memberState, r *polledRecord) *readCounts {
	return &cl.cluster.observed.reads[cl.plan.groups[m.group].partitions[r.flat].reading]
}

// due is when a record may be tried: in a retry topic after the pause that its partition is for.
func (cl *clients) due(m *memberState, r *polledRecord) sim.Time {
	gp := &cl.plan.groups[m.group]
	if int(r.flat) < gp.given {
		return 0
	}
	pauses := m.config.Processing.Failing.Pauses
	return cl.cluster.records[r.record].at.Add(pauses[(int(r.flat)-gp.given)/((len(gp.partitions)-gp.given)/len(pauses))])
}

// partitionOfRetry is the partition of the retry topic to which a record goes that has failed.
func (cl *clients) partitionOfRetry(m *memberState, r *polledRecord) int32 {
	x := cl.cluster.consumers.groups[m.group].failing[cl.origin(r.record, int32(m.group))]
	gp := &cl.plan.groups[m.group]
	pauses := len(m.config.Processing.Failing.Pauses)
	each := (len(gp.partitions) - gp.given) / pauses
	return int32((min(x.tries, pauses)-1)*each + cl.plan.partitions[gp.partitions[x.first.flat].partition].number%each)
}

// nextTry is when a member tries a record again for which its partition waits.
func (cl *clients) nextTry(now sim.Time, m *memberState, r *polledRecord) sim.Time {
	pauses := m.config.Processing.Failing.Pauses
	if len(pauses) == 0 || r.trial == handsOn {
		return now
	}
	return now.Add(pauses[min(cl.cluster.consumers.groups[m.group].failing[cl.origin(r.record, int32(m.group))].triesOf(m), len(pauses))-1])
}

// setAside takes out of a poll what nobody will process here of that which is done by now. A record for which its
// partition waits counts as not done.
func (cl *clients) setAside(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	g := &cl.cluster.consumers.groups[m.group]
	m.polled = slices.DeleteFunc(m.polled, func(r polledRecord) bool {
		passed := r.trial == handedOn || r.trial == givesUp && m.workFrom.Add(r.done) <= now
		if passed && g.owner[r.flat] == i {
			g.processed[r.flat] = max(g.processed[r.flat], r.offset+1)
		}
		return passed || r.trial.waits() && !m.stillOwns(&r)
	})
	for k := range m.polled {
		r := &m.polled[k]
		if r.trial.waits() {
			if r.trial != postponed {
				m.owned[m.slot[r.flat]].retryAt = cl.nextTry(now, m, r)
			}
			r.done = endless
		} else if at := m.workFrom.Add(r.done); at <= now {
			cl.endRetries(at, i, r)
		}
	}
}

// endRetries counts a record in its own topic that is processed, or put aside.
func (cl *clients) endRetries(at sim.Time, i memberID, r *polledRecord) {
	m := &cl.cluster.consumers.members[i]
	first := r
	if int(r.flat) >= cl.plan.groups[m.group].given {
		x := cl.cluster.consumers.groups[m.group].failing[cl.origin(r.record, int32(m.group))]
		first = &x.first
	}
	if r.trial == putAside && cl.cluster.records[first.record].done>>cl.plan.groups[m.group].bit&1 == 0 {
		cl.readOf(m, first).deadLettered++
	}
	if first != r {
		cl.tellRead(at, i, first)
		cl.cluster.noteProcessed(at, m.group, first)
	}
}

// seekBack has a member read on from the records for which their partitions wait. It goes on with its other partitions
// meanwhile.
func (cl *clients) seekBack(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	for k := range m.owned {
		if o := &m.owned[k]; o.done >= 0 && o.done != o.taken {
			cl.seek(now, i, o, o.done, o.retryAt)
		}
	}
}

// seek has a member read a partition from an offset on, and not before an instant.
func (cl *clients) seek(now sim.Time, i memberID, o *ownedPartition, to kafka.Offset, at sim.Time) {
	cl.dropChunks(i, o.flat)
	o.buffered, o.asked = 0, -1 // what it has been asked for is not for this position
	o.fetch, o.taken, o.lastEpoch, o.retryAt = to, to, o.takenEpoch, at
	if at > now {
		cl.engine.Schedule(at, evSourceRetry, cl.cluster.consumers.members[i].node, 0)
	}
}
