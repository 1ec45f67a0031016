package faults

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// ClusterOutageStart returns when a group lost all brokers of its cluster, if it has none at the given time.
// Otherwise it returns that time.
func (st *Stage) ClusterOutageStart(group int, at sim.Time) (start sim.Time, isDown bool) {
	for _, x := range st.periodsWithoutCluster(group) {
		if x.Contains(at) {
			return x.From, true
		}
	}
	return at, false
}

// PeriodsWithoutCheckpoints returns the periods in which a mirror cannot read the offsets of its source cluster, and
// those in which it does not run at all.
func (st *Stage) PeriodsWithoutCheckpoints(mirror int) (withoutSource, down []timespan.Span) {
	g := &st.Spec.Groups[mirror]
	stopping := []scenario.FaultKind{scenario.ConsumerCrash, scenario.ConsumerStop, scenario.ConsumerPause}
	for i := range st.Spec.Faults {
		f := &st.Spec.Faults[i]
		hitsAll := (f.Target.Kind == scenario.TargetGroupMember && f.Target.Group == mirror &&
			(f.Target.Node == 0 || g.Members == 1)) ||
			f.Target.IncludesAllClientsOf(g.Cluster)
		if (!hitsAll || !slices.Contains(stopping, f.Kind)) && !zones.LosesRegion(st.Spec, f, g.Location) {
			continue
		}
		period := timespan.Span{From: sim.Time(f.At), To: sim.Time(f.At).Add(f.Duration)}
		if (f.Kind == scenario.ConsumerCrash || f.Kind == scenario.ConsumerStop) && g.CanReassignConnectTasks() {
			period.To = sim.Time(g.ConnectTaskRestartTime(f, f.At, 0))
		}
		down = append(down, period)
	}
	return st.periodsWithoutCluster(mirror), down
}

func (st *Stage) periodsWithoutCluster(group int) []timespan.Span {
	return timespan.Union(slices.Concat(st.periodsWithoutSource(group), st.PeriodsWithoutFetches(group)))
}
