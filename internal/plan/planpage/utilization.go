package planpage

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
)

// utilizationSection returns a table of a broker's utilization at peak load, with one column per
// resource and one row per cluster state. The limits differ between states, so each group of states
// is followed by its own limits.
func utilizationSection(title string, usages []sizing.ResourceUsage) render.Section {
	s := render.NewSection(title)
	if quotas := quotaUsages(usages); len(quotas) > 0 {
		s.AddRows([]string{"", "per broker", "used", "limit"})
		for _, u := range quotas {
			s.AddRows([]string{
				u.Resource.Label(),
				formatCapacity(&u),
				format.WholePercent(u.Utilization()),
				format.WholePercent(u.MaxUtilization),
			})
		}
		return s
	}
	states := usagesByState(usages)
	s.AddRows(
		tableRow("", states[0], func(u *sizing.ResourceUsage) string { return u.Resource.Label() }),
		tableRow("sustained capacity", states[0], formatCapacity),
	)
	for i, state := range states {
		s.AddRows(tableRow(state[0].State.Label(), state, func(u *sizing.ResourceUsage) string {
			return format.WholePercent(u.Utilization())
		}))
		if i+1 == len(states) || !slices.EqualFunc(state, states[i+1], func(a, b sizing.ResourceUsage) bool {
			return a.MaxUtilization == b.MaxUtilization
		}) {
			name := "  limit"
			if state[0].State.IsRecovery() {
				name = "  limit during recovery"
			}
			s.AddRows(tableRow(name, state, func(u *sizing.ResourceUsage) string {
				return format.WholePercent(u.MaxUtilization)
			}))
		}
	}
	s.AddNotef(
		"CPU is the least that the load needs. Monitoring and run show more, " +
			"because small requests use spare CPU time.",
	)
	if slices.ContainsFunc(usages, func(u sizing.ResourceUsage) bool { return u.State == sizing.ZoneLost }) {
		s.AddNotef(
			"In a zone outage, each remaining broker serves more consumers. Its disk load does not rise, " +
				"because Kafka does not re-create the lost replicas.",
		)
	}
	recoveries := slices.DeleteFunc(slices.Clone(usages), func(u sizing.ResourceUsage) bool {
		return !u.State.IsRecovery()
	})
	if len(recoveries) == 0 {
		return s
	}
	s.AddNotef("Recovery may use a broker's full capacity, because it is temporary.")
	if u := sizing.UsageClosestToLimit(recoveries); u.FractionOfAllowedLoad() > 1 {
		s.AddNotef("Recovery takes longer than its target, because %s would be at %s.",
			describeBottleneck(&u), format.WholePercent(u.Utilization()))
	}
	return s
}

// usagesByState groups the network, disk throughput and CPU usages by cluster state, with the
// recovery states last.
func usagesByState(usages []sizing.ResourceUsage) [][]sizing.ResourceUsage {
	var steady, recovery [][]sizing.ResourceUsage
	rates := slices.DeleteFunc(
		slices.Clone(usages),
		func(u sizing.ResourceUsage) bool { return u.Resource > sizing.CPU },
	)
	for state := range slices.Chunk(rates, int(sizing.CPU)+1) {
		if state[0].State.IsRecovery() {
			recovery = append(recovery, state)
		} else {
			steady = append(steady, state)
		}
	}
	return append(steady, recovery...)
}

func formatCapacity(u *sizing.ResourceUsage) string {
	if u.Resource == sizing.CPU {
		if u.Capacity != math.Floor(u.Capacity) { // The brokers share the cores of one machine.
			return format.Significant(u.Capacity, 2) + " cores"
		}
		return format.Count(int(u.Capacity), "core")
	}
	return format.SignificantQuantity(u.Capacity, u.Resource.Unit(), 3)
}

// A chartColumn is one load in a utilizationChart.
type chartColumn struct {
	title  string
	usages []sizing.ResourceUsage
}

// utilizationChart shows the utilization of each resource, with the limit under the last load. All
// columns must describe the same brokers.
func utilizationChart(toleratedFailure sizing.ClusterState, columns ...chartColumn) *plot.BarChart {
	chart := &plot.BarChart{Title: "Utilization of a broker at peak load"}
	scale := 1.0
	if toleratedFailure != sizing.Healthy {
		chart.Caption = "The worst case, including " + toleratedFailure.Label() + "."
	}
	for _, u := range worstUsageByResource(columns[len(columns)-1].usages) {
		chart.Rows = append(chart.Rows, plot.BarRow{
			Name: u.Resource.Label() + " (limit " + format.WholePercent(u.MaxUtilization) + ")",
		})
		scale = max(scale, u.Utilization())
	}
	for _, column := range columns {
		bars := plot.BarColumn{Title: column.title, FullScale: scale}
		for _, u := range worstUsageByResource(column.usages) {
			bars.Bars = append(bars.Bars, plot.Bar{Value: u.Utilization(), Label: format.WholePercent(u.Utilization())})
		}
		chart.Columns = append(chart.Columns, bars)
	}
	return chart
}

// worstUsageByResource returns, for each resource, the usage that is closest to its limit outside
// of recovery.
func worstUsageByResource(usages []sizing.ResourceUsage) (worst []sizing.ResourceUsage) {
	if quotas := quotaUsages(usages); len(quotas) > 0 {
		return append(quotas, replicaUsage(usages))
	}
	for r := sizing.NetworkIn; r <= sizing.PartitionCount; r++ {
		if all := usagesOutsideRecovery(usages, r); len(all) > 0 {
			worst = append(worst, sizing.UsageClosestToLimit(all))
		}
	}
	return worst
}

func usagesOutsideRecovery(usages []sizing.ResourceUsage, r sizing.Resource) []sizing.ResourceUsage {
	return slices.DeleteFunc(slices.Clone(usages), func(u sizing.ResourceUsage) bool {
		return u.Resource != r || u.State.IsRecovery()
	})
}

// replicaUsage returns the number of partition replicas on a broker, including followers.
func replicaUsage(usages []sizing.ResourceUsage) sizing.ResourceUsage {
	return usages[slices.IndexFunc(usages, func(u sizing.ResourceUsage) bool {
		return u.Resource == sizing.PartitionCount
	})]
}

// quotaUsages returns the usage of a managed service's published throughput limits. Reports show these
// instead of the hardware's utilization, which is unknown for such a service.
func quotaUsages(usages []sizing.ResourceUsage) []sizing.ResourceUsage {
	return slices.DeleteFunc(slices.Clone(usages), func(u sizing.ResourceUsage) bool {
		return u.Resource != sizing.IngressLimit && u.Resource != sizing.EgressLimit
	})
}
