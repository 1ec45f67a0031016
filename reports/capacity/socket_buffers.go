package capacity

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// limitingConnection returns the connection of the first cluster whose socket buffers fill up first. Clients
// add connections as their load grows, so theirs count only if they are slow and already overloaded.
func limitingConnection(spec *scenario.Spec) scenario.ConnectionLoad {
	worst := spec.ReplicationLoad(0)
	for _, l := range spec.ConnectionLoads() {
		if l.Cluster == 0 && l.IsSlow() && l.Utilization() > max(1, worst.Utilization()) {
			worst = l
		}
	}
	return worst
}

// addSocketLimit corrects a report if socket buffers limit the load before any broker resource does.
// Between ordinary zones, the limit is too uncertain to decide the verdict.
func addSocketLimit(r *render.CapacityReport, spec *scenario.Spec, d *plan.Demand, usages []plan.ResourceUsage) {
	l := limitingConnection(spec)
	used := l.Utilization() / scenario.SaturatedConnectionUtilization
	if l.BytesPerSecond == 0 || 1/used >= max(1, plan.FirstToExceedMaxUtilization(usages).SafeGrowthFactor()) {
		return
	}
	capacity := formatLoad(unit.ByteRate(format.RoundSignificant(float64(d.PeakIngress)/used, 2)), 1)
	fix := "Spread the load over more partitions and connections."
	if settings := spec.DescribeAutotuning(&l); settings != "" {
		fix = "Set " + settings + "."
	}
	if !l.IsSlow() || r.Verdict != result.Pass {
		r.Details += fmt.Sprintf(" The socket buffers of %s may limit the load to about %s. %s", l.Owner(), capacity, fix)
		return
	}
	if used > 1 {
		r.Verdict = result.Fail
	}
	r.Details = fmt.Sprintf("The load is %s. Without that limit: %s", formatLoad(d.PeakIngress, 1), r.Headline)
	r.Headline, r.Fix = "Socket buffers limit the cluster to about "+capacity+".", fix
	r.Cause = fmt.Sprintf("The busiest connection of %s needs about %s. At a round-trip time of %s, it sustains about %s.",
		l.Owner(), formatLoad(unit.ByteRate(l.BytesPerSecond), 1), format.RoundedDuration(l.RTT), formatLoad(unit.ByteRate(l.Limit()), scenario.SaturatedConnectionUtilization))
	for i := range r.KeyFigures {
		switch f := &r.KeyFigures[i]; f.Label {
		case "Capacity":
			f.Value, f.Note = capacity, "without headroom"
		case "Bottleneck":
			f.Value, f.Note = "socket buffers", format.WholePercent(used)+" used"
		}
	}
}
