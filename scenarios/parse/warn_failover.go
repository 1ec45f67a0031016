package parse

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// warnAboutGroupSwitch warns if a group_switch cannot move its group as the user is likely to expect.
func (s *resolver) warnAboutGroupSwitch(fault int, pos position) {
	f := &s.spec.Faults[fault]
	if f.Kind != scenario.GroupSwitchToMirror {
		return
	}
	g := &s.spec.Groups[f.Target.Group]
	home := s.spec.Clusters[g.Cluster].Name
	switch x, failsOver := s.spec.FailoverOf(f.Target.Group); {
	case failsOver && x.Fault == fault:
		s.warnAboutFailover(&x, pos)
	case failsOver:
		s.warn(diag.SwitchStaysInCluster, pos,
			"only the first group_switch of %s moves it to another cluster; this one changes its offsets in cluster %s",
			g.Name, s.spec.Clusters[x.Cluster].Name)
	case s.spec.ClusterLostAt(g.Cluster) != scenario.Forever:
		s.warn(diag.SwitchWithoutStandby, pos,
			"group %s cannot leave cluster %s, which is lost, because no other cluster receives the records of all "+
				"its topics; "+
				"add a standby cluster with these topics, and a group that mirrors them", g.Name, home)
	case len(s.spec.Clusters) > 1:
		s.warn(diag.SwitchStaysInCluster, pos,
			"group %s stays in cluster %s, because no other cluster receives the records of all its topics; "+
				"add a group that mirrors them, or name the standby with to: cluster NAME", g.Name, home)
	}
}

// warnAboutFailover warns about what a group does not find on its standby.
func (s *resolver) warnAboutFailover(x *scenario.Failover, pos position) {
	g := &s.spec.Groups[x.Group]
	standby := s.spec.Clusters[x.Cluster].Name
	unmirrored := slices.IndexFunc(g.Topics, func(t int) bool { return s.spec.MirrorOf(t, x.Cluster) < 0 })
	if unmirrored >= 0 && s.spec.Faults[x.Fault].Switch.Offsets == scenario.TranslatedOffsets {
		s.warn(diag.SwitchWithoutCheckpoints, pos,
			"no group mirrors %s directly to cluster %s, so group %s finds no translated offsets and follows "+
				"auto.offset.reset; "+
				"add a mirror, or write offsets: earliest or latest", s.spec.Topics[g.Topics[unmirrored]].Name, standby,
			g.Name)
	}
	s.warnAboutAmbiguousMirror(x, pos)
	if x.Forward != nil && s.spec.Topics[*x.Forward].Cluster == g.Cluster {
		s.warn(diag.SwitchWithoutOutput, pos,
			"group %s keeps writing to %s in cluster %s after its move; add that topic to cluster %s",
			g.Name, s.spec.Topics[*x.Forward].Name, s.spec.Clusters[g.Cluster].Name, standby)
	}
	if g.State == nil || g.State.Changelog == nil {
		return
	}
	if _, receivesRecords := s.spec.Counterpart(*g.State.Changelog, x.Cluster); !receivesRecords {
		s.warn(diag.SwitchWithoutState, pos,
			"cluster %s has no copy of the changelog %s, so group %s starts there without its state; "+
				"add a group that mirrors the changelog",
			standby, s.spec.Topics[*g.State.Changelog].Name, g.Name)
	}
}

// warnAboutAmbiguousMirror warns if only the order of the groups decides in which topic a group resumes.
func (s *resolver) warnAboutAmbiguousMirror(x *scenario.Failover, pos position) {
	groups := s.spec.Groups
	topics := s.spec.Topics
	for k, t := range groups[x.Group].Topics {
		candidates := s.spec.MirrorCandidates(t, x.Cluster)
		if i := slices.IndexFunc(candidates, func(g int) bool { return *groups[g].Forward != x.Topics[k] }); i >= 0 {
			s.warn(diag.SwitchWithSeveralMirrors, pos,
				"groups %s and %s both forward %s to cluster %s, and group %s resumes in %s, the output of the first; "+
					"if the second is the mirror, list it first",
				groups[candidates[0]].Name, groups[candidates[i]].Name, topics[t].Name, s.spec.Clusters[x.Cluster].Name,
				groups[x.Group].Name, topics[x.Topics[k]].Name)
			return
		}
	}
}
