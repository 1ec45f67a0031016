package scenario

import (
	"slices"
	"time"
)

// A cluster is lost if its brokers never return, and destroyed if they have also lost their data. Only the models can
// determine the latter, because several faults with random targets may add up to it.

// DestroysPermanently reports whether a broker that is down for the given time after such a fault has lost its data and
// never returns.
func (k FaultKind) DestroysPermanently(downtime time.Duration) bool {
	return downtime == Forever && k.Traits().DestroysData
}

// stopsServersPermanently reports whether a scheduled fault takes down its targets for the rest of the run.
func (f *Fault) stopsServersPermanently() bool {
	return f.Process == nil && f.Duration == Forever && f.Kind.AffectsServers() && f.Kind.Traits().StopsTarget
}

// alwaysIncludes reports whether a target includes a broker of its cluster in every run.
func (t *Target) alwaysIncludes(b *Broker) bool {
	return t.Kind == TargetCluster || t.Kind == TargetEachBroker || (t.Kind == TargetRack && t.Rack == b.Rack) ||
		(t.Kind == TargetBroker && t.Node == b.ID)
}

// ClusterLostAt returns when scheduled faults take down the last broker of a cluster for the rest
// of the run, or Forever. Faults with a random target or a role as their target do not count.
func (s *Spec) ClusterLostAt(cluster int) (at time.Duration) {
	brokers := s.Clusters[cluster].Brokers
	if len(brokers) == 0 {
		return Forever
	}
	for b := 0; b < len(brokers) && at != Forever; b++ {
		downAt := Forever
		for i := range s.Faults {
			f := &s.Faults[i]
			if f.Target.Cluster == cluster && f.Target.alwaysIncludes(&brokers[b]) && f.stopsServersPermanently() {
				downAt = min(downAt, f.At)
			}
		}
		at = max(at, downAt)
	}
	return at
}

// A StrandedGroup never processes a record again, because it keeps reading from a lost cluster or forwarding to one.
type StrandedGroup struct {
	Name string `json:"group"`
	// the name of the lost cluster; it may be empty if the scenario has only one
	Cluster string        `json:"cluster,omitempty"`
	At      time.Duration `json:"at"`
	// IsReplaced is true if the group is on a path, and each such path isReplaced. Only objectives
	// that name it then cover it.
	IsReplaced bool `json:"replaced,omitempty"`
}

// StrandedGroups returns the groups that are stranded before the load ends. It omits mirrors, whose purpose ends with
// either of their clusters.
func (s *Spec) StrandedGroups() (all []StrandedGroup) {
	if !slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.stopsServersPermanently() }) {
		return nil
	}
	paths := s.allPaths()
	for g := range s.Groups {
		if at, cluster := s.strandedAt(g); at < s.Duration {
			own := slices.DeleteFunc(slices.Clone(paths), func(p Path) bool { return p.StepIndex(GroupStep, g) < 0 })
			isNeeded := len(own) == 0 || slices.ContainsFunc(own, func(p Path) bool { return !s.isReplaced(&p, paths) })
			all = append(all, StrandedGroup{s.Groups[g].Name, s.Clusters[cluster].Name, at, !isNeeded})
		}
	}
	return all
}

// isReplaced reports whether a scenario can do without the stranded groups on a path. That is the
// case if the path still works, or if no group on it was meant to move and another path of its
// producer works, as with active-active regions.
func (s *Spec) isReplaced(path *Path, all []Path) bool {
	return s.stillWorks(path) ||
		(!path.hasFailover() &&
			slices.ContainsFunc(all, func(p Path) bool { return p.Producer == path.Producer && s.stillWorks(&p) }))
}

// stillWorks reports whether a path leads to a working final group when the load ends. Unless a group on it fails over,
// the producer must also have a topic on it in a cluster that is not lost.
func (s *Spec) stillWorks(path *Path) bool {
	isFed := path.hasFailover() ||
		slices.ContainsFunc(s.TopicsWrittenBy(&s.Producers[path.Producer]), func(t int) bool {
			return path.StepIndex(TopicStep, t) >= 0 && s.ClusterLostAt(s.Topics[t].Cluster) >= s.Duration
		})
	return isFed && !s.IsMirror(&s.Groups[path.Group]) && s.pathBrokenAt(path) >= s.Duration
}

// strandedAt returns when a group becomes a StrandedGroup, or Forever, and the cluster that it loses.
func (s *Spec) strandedAt(group int) (at time.Duration, cluster int) {
	g := &s.Groups[group]
	if s.IsMirror(g) {
		return Forever, g.Cluster
	}
	last, moves := s.FailoverOf(group)
	if !moves {
		last = Failover{Cluster: g.Cluster, Forward: g.Forward}
	}
	cluster = last.Cluster
	if last.Forward != nil && s.ClusterLostAt(s.Topics[*last.Forward].Cluster) < s.ClusterLostAt(cluster) {
		cluster = s.Topics[*last.Forward].Cluster
	}
	return s.ClusterLostAt(cluster), cluster
}

// A PipelineEnd is a final group that an RTO covers: it receives the records of a producer that can change its cluster,
// or that also feeds a group with a failover. A mirror is no such group, because the standby replaces it.
type PipelineEnd struct {
	Group  int
	Groups []int // all groups on the paths that lead to it, including itself
	// BrokenAt is when every route from one of its producers has a StrandedGroup, or Forever. It
	// precedes the end of the load.
	BrokenAt time.Duration
	// IsReplaced is true if the end is broken, and each of its broken paths isReplaced. Only its
	// own RTO then has no value.
	IsReplaced bool
}

// PipelineEnds returns the ends of the pipelines that have a failover.
func (s *Spec) PipelineEnds() (ends []PipelineEnd) {
	if !s.HasStandby() && len(s.Failovers()) == 0 {
		return nil
	}
	paths := s.allPaths()
	failsOver := make([]bool, len(s.Producers))
	for _, p := range paths {
		failsOver[p.Producer] = failsOver[p.Producer] || s.CanChangeCluster(&s.Producers[p.Producer]) || p.hasFailover()
	}
	for _, p := range paths {
		if !failsOver[p.Producer] || s.IsMirror(&s.Groups[p.Group]) {
			continue
		}
		i := slices.IndexFunc(ends, func(e PipelineEnd) bool { return e.Group == p.Group })
		if i < 0 {
			i = len(ends)
			ends = append(ends, PipelineEnd{Group: p.Group, BrokenAt: Forever})
		}
		for _, step := range p.Steps {
			if step.Kind == GroupStep && !slices.Contains(ends[i].Groups, step.Index) {
				ends[i].Groups = append(ends[i].Groups, step.Index)
			}
		}
		if at := s.pathBrokenAt(&p); at < s.Duration {
			ends[i].IsReplaced = (ends[i].BrokenAt == Forever || ends[i].IsReplaced) && s.isReplaced(&p, paths)
			ends[i].BrokenAt = min(ends[i].BrokenAt, at)
		}
	}
	return ends
}

// pathBrokenAt returns when the last route of a path stops permanently, or Forever.
func (s *Spec) pathBrokenAt(path *Path) (at time.Duration) {
	fedUntil := make([]time.Duration, len(s.Topics))
	for _, t := range s.TopicsWrittenBy(&s.Producers[path.Producer]) {
		fedUntil[t] = Forever
	}
	for _, step := range path.Steps {
		if step.Kind != GroupStep {
			continue
		}
		g := &s.Groups[step.Index]
		until := time.Duration(0)
		failover, _ := s.FailoverOf(step.Index)
		for _, t := range slices.Concat(g.Topics, failover.Topics) {
			until = max(until, fedUntil[t])
		}
		strandedAt, _ := s.strandedAt(step.Index)
		at = min(until, strandedAt) // The final group is the last one.
		for _, t := range []*int{g.Forward, failover.Forward} {
			if t != nil {
				fedUntil[*t] = max(fedUntil[*t], at)
			}
		}
	}
	return at
}
