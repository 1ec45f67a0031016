package host

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// MaxServers is the maximum number of servers in a Pool.
const MaxServers = 128

// A Pool is a set of identical servers, such as CPU cores or threads, with one first-come,
// first-served queue. It is exact for requests that arrive in time order. A Pool holds no pointers,
// so copying it makes an independent snapshot.
type Pool struct {
	freeAt       [MaxServers]sim.Time // binary min-heap of the times at which each server becomes free
	servers      int
	assignedTime time.Duration // total work assigned to servers, including unfinished work
}

// NewPool returns an idle pool. It panics unless servers is 1 to MaxServers.
func NewPool(servers int) Pool {
	if servers < 1 || servers > MaxServers {
		panic(fmt.Sprintf("host: a pool of %d servers; it must have 1 to %d", servers, MaxServers))
	}
	return Pool{servers: servers}
}

// Servers returns the number of servers in the pool.
func (p *Pool) Servers() int { return p.servers }

// AvailableAt returns when work submitted at now would start, which is now if a server is idle.
func (p *Pool) AvailableAt(now sim.Time) sim.Time { return max(now, p.freeAt[0]) }

// Serve assigns work that arrives at now to the first server to become free, and returns its start
// and end times. It panics if work is negative.
func (p *Pool) Serve(now sim.Time, work time.Duration) (start, end sim.Time) {
	start = p.AvailableAt(now)
	end = start.Add(work)
	p.occupyServer(start, end, work)
	return start, end
}

// ServeBoth runs work that needs a server from each pool at the same time, such as a thread and a
// core. The work starts when both are available. A server that waits for the other counts as busy.
func ServeBoth(p, q *Pool, now sim.Time, work time.Duration) (start, end sim.Time) {
	start = max(p.AvailableAt(now), q.AvailableAt(now))
	end = start.Add(work)
	p.occupyServer(p.AvailableAt(now), end, work)
	q.occupyServer(q.AvailableAt(now), end, work)
	return start, end
}

// occupyServer marks the first server to become free as busy during the interval [from, until).
func (p *Pool) occupyServer(from, until sim.Time, work time.Duration) {
	if work < 0 {
		panic(fmt.Sprintf("host: work of %v", work))
	}
	p.assignedTime += until.Sub(from)
	hole := 0
	for {
		child := 2*hole + 1
		if child >= p.servers {
			break
		}
		if child+1 < p.servers && p.freeAt[child+1] < p.freeAt[child] {
			child++
		}
		if p.freeAt[child] >= until {
			break
		}
		p.freeAt[hole] = p.freeAt[child]
		hole = child
	}
	p.freeAt[hole] = until
}

// BusyTime returns the busy time up to now, summed over all servers. The utilization of an interval
// is the increase in BusyTime divided by the interval's length and by Servers.
func (p *Pool) BusyTime(now sim.Time) time.Duration {
	busy := p.assignedTime
	for _, free := range p.freeAt[:p.servers] {
		if free > now {
			busy -= free.Sub(now)
		}
	}
	return busy
}

// DropQueued discards all running and queued work at now, as happens when the machine fails.
func (p *Pool) DropQueued(now sim.Time) {
	p.assignedTime = p.BusyTime(now)
	for i := range p.servers {
		p.freeAt[i] = min(p.freeAt[i], now)
	}
}
