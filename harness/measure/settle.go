package measure

import (
	"context"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// freshness is how old a high watermark may be and still speak for a leader that
// serves.
const freshness = 2 * watchTimeout

// lateStart is how long after the end of the load a generator that fell behind
// may still hand over its last record.
const lateStart = 250 * time.Millisecond

// A progress follows the journals of a run, to find out when every record has met
// its end.
type progress struct {
	tails     map[string]*tailed
	position  map[groupPartition]int64 // the next offset that a group would process
	processed int64                    // records, by all members
}

type groupPartition struct {
	group     int
	partition ledger.Partition
}

// A tailed is one process's journal.
type tailed struct {
	tail  *journal.Tail
	group int          // -1: it is no member
	until journal.Kind // the entry by which its group is known to be past a record
	open  int          // records handed over and not settled, requests without an end, threads that are taken
}

func newProgress() *progress {
	return &progress{tails: map[string]*tailed{}, position: map[groupPartition]int64{}}
}

// look reads what the clients have written since the last look.
func (p *progress) look(clients []*client) error {
	for _, c := range clients {
		for _, path := range c.journals() {
			t := p.tails[path]
			if t == nil {
				t = &tailed{tail: journal.Follow(path), group: -1}
				if c.plan.Role == journal.RoleConsumer {
					t.group, t.until = c.plan.Index, pastBy(&c.plan.Spec.Groups[c.plan.Index])
				}
				p.tails[path] = t
			}
			entries, err := t.tail.Next()
			if err != nil {
				return err
			}
			for i := range entries {
				p.take(t, &entries[i])
			}
		}
	}
	return nil
}

// take follows one entry.
func (p *progress) take(t *tailed, e *journal.Entry) {
	switch e.Kind { //nolint:exhaustive // the others do not move a record
	case journal.Sent, journal.Requested, journal.ThreadTaken:
		t.open++
	case journal.Acked, journal.Failed, journal.Replied, journal.ThreadFreed:
		t.open--
	case journal.Processed:
		p.processed++
		if t.until != journal.Committed {
			p.move(t.group, e, e.Offset+1)
		}
	case journal.Committed:
		if t.until != journal.Processed { // it may have passed the markers of transactions
			p.move(t.group, e, e.Offset)
		}
	}
}

func (p *progress) move(group int, e *journal.Entry, to int64) {
	at := groupPartition{group, ledger.Partition{Topic: e.Topic, Partition: e.Partition}}
	p.position[at] = max(p.position[at], to)
}

// pastBy is what says that a group is past a record: its processing where it commits before that, its commit where only
// that counts, and else (0) either.
func pastBy(g *scenario.Group) journal.Kind {
	switch {
	case g.Commit == scenario.CommitBeforeProcessing:
		return journal.Processed
	case g.Delivery == scenario.ExactlyOnce:
		return journal.Committed
	}
	return 0
}

// settled says whether every record has met its end: no running producer holds
// one, and every partition is led by a broker that serves and whose log every
// group has read to its end. It is the simulator's rule.
func (r *repetition) settled(ctx context.Context) (bool, error) {
	if time.Since(r.seen.LoadEnd) < lateStart {
		return false, nil
	}
	var all []*client
	for _, c := range r.site.clients {
		all = append(all, c)
	}
	if err := r.progress.look(all); err != nil {
		return false, err
	}
	for _, c := range all {
		if !c.Running() {
			continue
		}
		if lives := c.journals(); r.progress.tails[lives[len(lives)-1]].open > 0 {
			return false, nil
		}
	}
	if !r.committedWhole(ctx) {
		return false, nil
	}
	for t := range r.spec.Topics {
		for p := range r.spec.Topics[t].Partitions {
			if !r.readToEnd(ledger.Partition{Topic: uint16(t), Partition: int32(p)}) {
				return false, nil
			}
		}
	}
	return true, nil
}

// readToEnd says whether a partition has a high watermark that every group has
// reached.
func (r *repetition) readToEnd(at ledger.Partition) bool {
	hw, fresh := r.watching.latest(at)
	if !fresh {
		return false
	}
	for g := range r.spec.Groups {
		for _, t := range r.spec.Groups[g].Topics {
			if uint16(t) == at.Topic && r.progress.position[groupPartition{g, at}] < hw {
				return false
			}
		}
	}
	return true
}

// committedWhole says whether no leader's log goes beyond its high watermark: with acks=1 records are
// acknowledged that no consumer can see yet.
func (r *repetition) committedWhole(ctx context.Context) bool {
	request, names := latestOffsets(r.spec, logEnds)
	asking, cancel := context.WithTimeout(ctx, freshness)
	defer cancel()
	answer, err := request.RequestWith(asking, r.site.admin.client)
	if err != nil {
		return false // a leader is away: it is asked again
	}
	for _, t := range answer.Topics {
		for _, p := range t.Partitions {
			if hw, _ := r.watching.latest(ledger.Partition{Topic: names[t.Topic], Partition: p.Partition}); p.ErrorCode != 0 || p.Offset > hw {
				return false
			}
		}
	}
	return true
}
