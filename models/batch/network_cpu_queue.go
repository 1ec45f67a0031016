package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// newestFirst is how often the message that came last goes on, of those that wait in the
// same process, and not any of them: Linux lets a thread that wakes take the place of one
// that runs. Of the threads of brokers of 4.3.1 on two busy processors two in three were
// interrupted, each 60 µs after it had begun. Between 0.95 and 1 healthy runs at up to
// 10,000 records/s are told equally well, at 0.9 their tails are too short.
const newestFirst = 0.98

// A turn is a message that waits for a processor, and what happens to it then.
type turn struct {
	message msgID
	kind    sim.Kind
}

// A runqueue is what waits for processors on which several processes run.
type runqueue struct {
	shares  host.Shares
	waiting [][]turn // by node, in the order in which they came
	nodes   []int32  // that have some
	due     sim.Time // when the next one goes on; Never: nobody waits
	draws   rng.Stream
}

func newRunqueue(nodes int, draws rng.Stream) runqueue {
	return runqueue{shares: host.NewShares(nodes), waiting: make([][]turn, nodes), due: sim.Never, draws: draws}
}

// ran notes processor time that the process of node was given beside broker b, or in it.
func (m *machines) ran(b int, node nodeID, work time.Duration) {
	if q := &m.runqueues[m.host.Processors(b)]; q.waiting != nil {
		q.shares.Ran(int32(node), work)
	}
}

// waits says whether a message has to wait for a processor of broker b. If so, an event
// of kind happens to it in the process of node when it has one. On processors of its own
// a broker serves in order, and nobody has to choose.
func (n *network) waits(now sim.Time, b int, id msgID, kind sim.Kind, node nodeID) bool {
	q := &n.machines.runqueues[n.machines.host.Processors(b)]
	if q.waiting == nil || n.messages[id].turn || (n.client(node) && n.machines.host.Hardware(b).ClientCPU == 0) {
		return false
	}
	free := n.machines.host.Free(now, b)
	if free == now && len(q.nodes) == 0 {
		return false
	}
	if len(q.waiting[node]) == 0 {
		q.nodes = append(q.nodes, int32(node))
	}
	q.waiting[node] = append(q.waiting[node], turn{id, kind})
	if free < q.due {
		q.due = free
		n.engine.Schedule(free, evTurn, sim.Entity(b), 0)
	}
	return true
}

// onTurn gives the processors of broker b that are free to those that wait for one.
func (n *network) onTurn(now sim.Time, b nodeID) {
	q := &n.machines.runqueues[n.machines.host.Processors(int(b))]
	if q.due != now {
		return
	}
	free := n.machines.host.Free(now, int(b))
	for len(q.nodes) > 0 && free == now {
		node, t := n.nextTurn(q)
		n.messages[t.message].turn = !n.processes[node].paused
		n.handler.dispatch(sim.Event{At: now, Kind: t.kind, Entity: node, Arg: int64(t.message)})
		free = n.machines.host.Free(now, int(b))
	}
	q.due = sim.Never
	if len(q.nodes) > 0 {
		q.due = free
		n.engine.Schedule(free, evTurn, b, 0)
	}
}

// nextTurn takes the message out of the queue that goes on. It never passes an older one
// of its kind between the same two.
func (n *network) nextTurn(q *runqueue) (node nodeID, next turn) {
	place := q.shares.Next(q.nodes)
	node = nodeID(q.nodes[place])
	waiting := q.waiting[node]
	i := len(waiting) - 1
	computes := n.messages[waiting[i].message].kind == msgStep // until now, and has not just woken
	if i > 0 && (computes || !q.draws.Bernoulli(newestFirst)) {
		i = q.draws.IntN(len(waiting))
	}
	chosen := &n.messages[waiting[i].message]
	i = slices.IndexFunc(waiting, func(t turn) bool {
		m := &n.messages[t.message]
		return m.kind == chosen.kind && m.from == chosen.from && m.to == chosen.to
	})
	next = waiting[i]
	q.waiting[node] = slices.Delete(waiting, i, i+1)
	if len(waiting) == 1 {
		q.nodes = slices.Delete(q.nodes, place, place+1)
	}
	return node, next
}

// answerWaits says whether a client has to wait for a processor to take an answer of
// broker b.
func (n *network) answerWaits(b, client nodeID) bool {
	q := &n.machines.runqueues[n.machines.host.Processors(int(b))]
	return q.waiting != nil && slices.ContainsFunc(q.waiting[client], func(t turn) bool { return n.messages[t.message].from == b })
}
