package guarantee

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Hit is what a fault of servers does to the replicas of a partition, or what several do that meet. Times count
// from the start of a run; Forever is never.
type Hit struct {
	Kind     scenario.FaultKind // of the first fault
	At, Back time.Duration      // when it comes, and when the last broker returns
	InSync   time.Duration      // when all replicas are in sync again, at the latest
	Brokers  int                // that stop at once
	Stopped  int                // replicas on them, at most
	Leads    bool               // the leader may be one of them
	Destroys bool               // they may return without records that they had
	Met      bool               // it is no single blow to replicas that were all in sync
}

// Meet puts those together that begin before the one before is over.
func Meet(hits []Hit) []Hit {
	slices.SortStableFunc(hits, func(a, b Hit) int { return cmp.Compare(a.At, b.At) })
	var all []Hit
	for _, h := range hits {
		if len(all) == 0 || h.At >= all[len(all)-1].InSync {
			all = append(all, h)
			continue
		}
		l := &all[len(all)-1]
		l.Back, l.InSync, l.Brokers, l.Stopped = max(l.Back, h.Back), max(l.InSync, h.InSync), l.Brokers+h.Brokers, l.Stopped+h.Stopped
		l.Leads, l.Destroys, l.Met = l.Leads || h.Leads, l.Destroys || h.Destroys, true
	}
	return all
}

// hitsOf are those of a scenario's faults to a partition of a topic. What comes at random may meet at any time.
func hitsOf(spec *scenario.Spec, topic int) []Hit {
	t := &spec.Topics[topic]
	var hits []Hit
	for i := range spec.Faults {
		f := &spec.Faults[i]
		elsewhere := f.Target.Kind != scenario.NoTarget && f.Target.Cluster != t.Cluster
		if !f.Kind.HitsServers() || f.Target.Kind == scenario.TargetMember || elsewhere {
			continue
		}
		traits := f.Kind.Traits()
		h := Hit{
			Kind: f.Kind, At: f.At, Back: scenario.Forever, InSync: scenario.Forever, Leads: true, Destroys: traits.Destroys,
			Met: traits.Hits != scenario.Brokers || !traits.Stops || f.Kind == scenario.RollingRestart || f.Move != nil,
		}
		h.Brokers, h.Stopped = stopped(spec, f, t)
		if spec.Clusters[t.Cluster].Replaces() { // whom any fault keeps away may come back empty
			h.Destroys, h.Met, h.Stopped = true, true, t.ReplicationFactor
		}
		switch {
		case f.Process != nil:
			h.Stopped, h.Met = t.ReplicationFactor, true
		case f.Duration < scenario.Forever/4 && f.Kind != scenario.RollingRestart:
			h.Back = f.At + f.Duration
			h.InSync = h.Back + f.Duration + catchesUp
		}
		hits = append(hits, h)
	}
	if spec.DisksHaveSize() { // all may be full, at any time
		hits = append(hits, Hit{
			Kind: scenario.BrokerCrash, Back: scenario.Forever, InSync: scenario.Forever, Brokers: t.ReplicationFactor, Stopped: t.ReplicationFactor, Leads: true, Met: true,
		})
	}
	return Meet(hits)
}

// catchesUp is how long a broker needs at most to start, to copy what it has missed, in less time than it was away,
// and to lead again what it led before.
const catchesUp = 10 * time.Minute

// stopped is how many brokers a fault stops at one time, and how many replicas of a partition with them, at most.
func stopped(spec *scenario.Spec, f *scenario.Fault, t *scenario.Topic) (brokers, replicas int) {
	cluster := &spec.Clusters[t.Cluster]
	switch kind := f.Target.Kind; {
	case !f.Kind.Traits().Stops, cluster.Controllers > 0 && (kind == scenario.TargetController || kind == scenario.TargetActiveController):
		return 0, 0
	case f.Kind == scenario.RollingRestart:
		return 1, 1
	case kind == scenario.TargetRack && !spec.MovesData():
		c := clusterOf(cluster)
		return c.brokers[0], heldByRacks(t, &c)[0]
	case kind == scenario.TargetRack || kind == scenario.TargetEach || kind == scenario.TargetCluster:
		return len(cluster.Brokers), t.ReplicationFactor
	}
	return 1, 1
}
