package scenarios

import (
	"math"
	"time"
)

// A FetchWait estimates how fetch.min.bytes delays a group at the scenario's mean load.
type FetchWait struct {
	// Wait is how long a broker holds a fetch, at most fetch.max.wait.ms.
	Wait time.Duration
	// LimitsThroughput is true if every fetch waits in full and then returns less than has arrived
	// meanwhile, so that lag keeps growing.
	LimitsThroughput bool
}

// FetchWaitOf estimates the fetch wait of a group with the given number of members, assuming that
// partitions and load are spread evenly. A broker answers once the partitions of a fetch have
// fetch.min.bytes together, and each counts up to max.partition.fetch.bytes (DelayedFetch.tryComplete).
func (s *Spec) FetchWaitOf(g *Group, members int) FetchWait {
	c := &g.Config
	if c.FetchMinBytes <= 1 || members < 1 {
		return FetchWait{}
	}
	inflow := s.inflow(0)
	var partitions, total, busiest float64 // rates are in bytes per second
	for _, t := range g.Topics {
		n := float64(s.Topics[t].Partitions)
		partitions, total, busiest = partitions+n, total+n*inflow[t], max(busiest, inflow[t])
	}
	fetches := min(partitions, float64(members*len(s.Clusters[g.Cluster].Brokers))) // in flight at a time
	limit, longest := float64(c.PartitionFetchMax), c.FetchMaxWait.Seconds()
	if math.Ceil(partitions/fetches)*limit < float64(c.FetchMinBytes) {
		return FetchWait{Wait: c.FetchMaxWait, LimitsThroughput: busiest*longest > limit}
	}
	return FetchWait{Wait: time.Duration(min(longest, float64(c.FetchMinBytes)*fetches/total) * float64(time.Second))}
}

// warnOfFetchWait warns of a group that cannot keep up because of its fetch settings.
func (s *resolver) warnOfFetchWait(g *Group, at place) {
	if s.spec.FetchWaitOf(g, g.Members).LimitsThroughput {
		s.doubt(at, "group %s cannot keep up: a fetch never reaches fetch.min.bytes, so it waits for %s (fetch.max.wait.ms), and a partition receives more than "+
			"max.partition.fetch.bytes in that time; only the batch model shows the growing lag; lower fetch.min.bytes or raise max.partition.fetch.bytes",
			g.Name, spellDuration(g.Config.FetchMaxWait))
	}
}
