package planpage

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/plan/peak"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// An outageFigure is one effect of an outage on the users of a cluster: the sum of the highest values of some metrics.
type outageFigure struct {
	label, key, unit string
	metrics          []string
}

var outageFigures = []outageFigure{
	{"longest write stall", "stall_seconds", "s", []string{metricname.ProduceStall}},
	{"records that producers drop", "dropped_records", "", result.FailedSendMetricNames},
	{"acknowledged records lost", "lost_records", "", []string{metricname.RecordsLostAcked}},
	{"highest consumer lag", "lag_seconds", "s", []string{metricname.LagTime}},
}

// valueIn returns the figure in the worst run, or NaN if it was not computed.
func (f *outageFigure) valueIn(set *result.Set) (sum float64) {
	for _, name := range f.metrics {
		m, found := set.Metric(name)
		if !found || set.EstimateMax(m).RunCount == 0 {
			return math.NaN()
		}
		sum += set.MaxOrZero(name)
	}
	if sum == 0 && set.FindOmission(f.metrics...) != nil {
		return math.NaN()
	}
	return sum
}

func (f *outageFigure) format(set *result.Set) string {
	switch value := f.valueIn(set); {
	case math.IsNaN(value):
		return "no data"
	case f.unit == "" && set.FindOmission(f.metrics...) != nil:
		return "at least " + format.RoundedCount(value)
	case f.unit == "":
		return format.RoundedCount(value)
	default:
		return format.RoundedSeconds(value)
	}
}

func outageName(o *peak.Outage) string {
	if o.State == sizing.ZoneLost {
		return "a zone fails"
	}
	return "a broker is patched"
}

func (p *PeakPage) outageSection() render.Section {
	a := p.Answer
	s := render.NewSection("If a broker is patched or a zone fails during the peak")
	outages := slices.DeleteFunc(slices.Clone(a.Outages), func(o peak.Outage) bool { return o.Trial == nil })
	if len(outages) < len(a.Outages) {
		s.AddNotef("Not simulated, because %s.", cmp.Or(p.NotSimulatedReason, "--no-proof was given"))
	}
	if len(outages) == 0 {
		return s
	}
	row := func(name string, cell func(*peak.Outage) string) { s.AddRows(tableRow(name, outages, cell)) }
	cluster := "with option 1"
	if a.Holds {
		cluster = ""
	}
	row(cluster, outageName)
	row("downtime", func(o *peak.Outage) string { return format.Duration(o.Duration) })
	for _, f := range outageFigures {
		row(f.label, func(o *peak.Outage) string { return f.format(o.Trial.Results) })
	}
	row("replicas catch up in", p.describeResync)
	s.AddNotef(
		"The catch-up time is calculated for constant peak load. Writes can be slower than usual until then, " +
			"and the simulated figures may leave that out.",
	)
	for _, f := range outageFigures {
		for i := range outages {
			if o := outages[i].Trial.Results.FindOmission(f.metrics...); o != nil {
				s.AddNotef("The figure for %s is incomplete, because %s.", f.label, o.Reason)
				break
			}
		}
	}
	for i := range outages {
		if o := &outages[i]; o.Trial.Failure != "" {
			s.AddNotef("If %s, %s.", outageName(o), strings.TrimSuffix(o.Trial.Failure, "."))
		}
		for _, w := range outages[i].Trial.Spec.Warnings {
			if w.Kind == "quorum_in_one_rack" && outages[i].State == sizing.ZoneLost {
				s.AddNotef("%s.", format.Capitalize(w.Message))
			}
		}
	}
	return s
}

// describeResync calculates how long the returning brokers need to catch up if the load stays at its peak.
func (p *PeakPage) describeResync(o *peak.Outage) string {
	c := p.Answer.Recommended()
	d := p.PlanningRequest.Demand.Scaled(p.Answer.Traffic.Factor)
	b := sizing.CapacityWithLimits(c.Catalogue, c.Hardware())
	if b.HasManagedStorage {
		return format.Missing
	}
	if resync := d.ResyncTime(&b, c.Brokers(), o.State, o.Duration); resync != scenario.Forever {
		return format.RoundedDuration(resync)
	}
	return "never"
}
