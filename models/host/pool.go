package host

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// MaxServersPerPool is the maximum number of CPU cores or threads in a ServerPool.
const MaxServersPerPool = 128

// A ServerPool is a set of identical servers in the sense of queueing theory, such as CPU cores or
// threads, with one first-come, first-served queue. It is exact for requests that arrive in time
// order. A ServerPool holds no pointers, so copying it makes an independent snapshot.
type ServerPool struct {
	serverCount           int
	first                 int           // index in serverFreeAt of the first server to become free
	totalAssignedWorkTime time.Duration // total work assigned to servers, including unfinished work
	// serverFreeAt is a ring of the times at which each server becomes free, in ascending order. New work
	// usually ends last, so it replaces the first entry without moving any other.
	serverFreeAt [MaxServersPerPool]sim.Time
}

// NewServerPool returns an idle pool. It panics unless servers is 1 to MaxServersPerPool.
func NewServerPool(servers int) ServerPool {
	if servers < 1 || servers > MaxServersPerPool {
		panic(fmt.Sprintf("host: a pool of %d servers; it must have 1 to %d", servers, MaxServersPerPool))
	}
	return ServerPool{serverCount: servers}
}

// ServerCount returns the number of servers in the pool.
func (p *ServerPool) ServerCount() int { return p.serverCount }

// AvailableAt returns when work submitted at now would start, which is now if a server is idle.
func (p *ServerPool) AvailableAt(now sim.Time) sim.Time { return max(now, p.serverFreeAt[p.first]) }

// Serve assigns work that arrives at now to the first server to become free, and returns its start
// and end times. It panics if work is negative.
func (p *ServerPool) Serve(now sim.Time, work time.Duration) (start, end sim.Time) {
	start = p.AvailableAt(now)
	end = endOfWork(start, work)
	p.occupyServer(start, end)
	return start, end
}

// ServeOnBothPools runs work that needs a server from each pool at the same time, such as a thread and a
// core. The work starts when both are available. A server that waits for the other counts as busy.
func ServeOnBothPools(p, q *ServerPool, now sim.Time, work time.Duration) (start, end sim.Time) {
	pFreeAt := p.AvailableAt(now)
	qFreeAt := q.AvailableAt(now)
	start = max(pFreeAt, qFreeAt)
	end = endOfWork(start, work)
	p.occupyServer(pFreeAt, end)
	q.occupyServer(qFreeAt, end)
	return start, end
}

func endOfWork(start sim.Time, work time.Duration) sim.Time {
	if work < 0 {
		panic("host: work of a negative duration")
	}
	return start.Add(work)
}

// occupyServer marks the first server to become free as busy during the interval [from, until).
func (p *ServerPool) occupyServer(from, until sim.Time) {
	p.totalAssignedWorkTime += until.Sub(from)
	hole := p.first
	first := p.first + 1
	if first == p.serverCount {
		first = 0
	}
	for hole != first {
		before := hole - 1
		if before < 0 {
			before = p.serverCount - 1
		}
		if p.serverFreeAt[before] <= until {
			break
		}
		p.serverFreeAt[hole] = p.serverFreeAt[before]
		hole = before
	}
	p.serverFreeAt[hole] = until
	p.first = first
}

// BusyTime returns the busy time up to now, summed over all servers. The utilization of an interval
// is the increase in BusyTime divided by the interval's length and by ServerCount.
func (p *ServerPool) BusyTime(now sim.Time) time.Duration {
	busy := p.totalAssignedWorkTime
	for _, free := range p.serverFreeAt[:p.serverCount] {
		if free > now {
			busy -= free.Sub(now)
		}
	}
	return busy
}

// DropQueued discards all running and queued work at now, as happens when the machine fails.
func (p *ServerPool) DropQueued(now sim.Time) {
	p.totalAssignedWorkTime = p.BusyTime(now)
	for i := range p.serverCount {
		p.serverFreeAt[i] = min(p.serverFreeAt[i], now)
	}
}
