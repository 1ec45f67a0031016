package host

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// ThreadUsage holds the cumulative work of a broker's I/O and network threads up to time At.
type ThreadUsage struct {
	At          sim.Time
	IO, Network ThreadPoolUsage
}

// ThreadPoolUsage holds the work of one thread pool, summed over its threads.
type ThreadPoolUsage struct {
	BusyTime          time.Duration
	QueuedTime        time.Duration // current wait for a free thread, multiplied by MaxRunningThreads
	MaxRunningThreads int           // number of threads that can have a core at the same time
}

// ThreadUsage returns the work of broker b's threads up to now.
func (m *Machines) ThreadUsage(now sim.Time, b int) ThreadUsage {
	work := func(p *ServerPool) ThreadPoolUsage {
		return ThreadPoolUsage{
			p.BusyTime(now), p.AvailableAt(now).Sub(now) * time.Duration(p.ServerCount()), p.ServerCount(),
		}
	}
	return ThreadUsage{now, work(m.brokers[b].ioThreads), work(m.brokers[b].networkThreads)}
}

// IdleFraction returns the fraction of time that a pool with the given number of threads was idle
// between the snapshot earlier and this one. elapsed is the time between the two snapshots.
func (u ThreadPoolUsage) IdleFraction(earlier ThreadPoolUsage, elapsed time.Duration, threads int) float64 {
	return IdleThreadFraction(float64(u.BusyTime-earlier.BusyTime)/float64(max(elapsed, 1))/
		float64(u.MaxRunningThreads), u.MaxRunningThreads, threads)
}

// IdleThreadFraction returns the fraction of a pool's threads that are idle at the given CPU
// utilization. Threads that wait for a core count as busy, so the number of busy threads is the
// mean number in an M/M/c queue. By Sakasegawa's approximation (1977) that is c·ρ +
// ρ^√(2(c+1))/(1−ρ).
func IdleThreadFraction(utilization float64, cores, threads int) float64 {
	if utilization >= 1 {
		return 0
	}
	return max(0, 1-(max(utilization, 0)*float64(cores)+MeanQueueLength(utilization, cores))/float64(threads))
}

// MeanQueueLength returns the mean number of requests that wait for a core in an M/M/c queue, by
// Sakasegawa's approximation: ρ^√(2(c+1))/(1−ρ).
func MeanQueueLength(utilization float64, cores int) float64 {
	if utilization >= 1 {
		return math.Inf(1)
	}
	return math.Pow(max(utilization, 0), math.Sqrt(2*float64(cores+1))) / (1 - utilization)
}
