package planpage

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/internal/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// simulationSection returns the section that compares planned values with simulated ones.
func (p *Planner) simulationSection() render.Section {
	s := render.NewSection("Simulation")
	if len(p.SimulationOutcomes) > 0 {
		p.addSimulationTable(&s)
		p.addSimulationNotes(&s)
	}
	if p.NotSimulatedReason != "" {
		s.AddNotes(format.Sentence(p.NotSimulatedReason))
	}
	if len(p.SimulationOutcomes) > 0 {
		s.AddCharts(p.simulationCharts)
	}
	return s
}

// simulationCharts shows the simulated load on a broker of the best plan, and its capacity.
func (p *Planner) simulationCharts() []*plot.Figure {
	best := &p.SimulationOutcomes[0]
	b := best.Plan.BrokerCapacity()
	peak := p.peakDemand()
	fixedCores, coresPerByte := peak.CPUCost(&b, best.Plan.Brokers)
	return plot.ResourceLimitFigures(best.Results, []plot.ResourceLimit{
		{
			Name: "in", Title: "Network in per broker", SeriesNames: []string{metricname.NetworkIn},
			LoadPerBytePerSecond: 1, Capacity: float64(b.NetworkRate), Unit: "bytes/s",
		},
		{
			Name: "out", Title: "Network out per broker", SeriesNames: []string{metricname.NetworkOut},
			LoadPerBytePerSecond: 1, Capacity: float64(b.NetworkRate), Unit: "bytes/s",
		},
		{
			Name: "disk", Title: "Disk writes per broker", SeriesNames: []string{metricname.DiskWrite},
			LoadPerBytePerSecond: 1, Capacity: float64(b.DiskWriteRate), Unit: "bytes/s",
		},
		{
			Name: "cpu", Title: "CPU per broker, estimated from its traffic",
			SeriesNames: []string{metricname.NetworkIn, metricname.NetworkOut},
			IdleLoad:    fixedCores, LoadPerBytePerSecond: coresPerByte, Capacity: float64(b.Cores), Unit: "cores",
		},
	})
}

// addSimulationTable adds a table with one column per simulated plan.
func (p *Planner) addSimulationTable(s *render.Section) {
	addRow := func(name string, cell func(*proof.PlanVerification) string) {
		s.AddRows(tableRow(name, p.SimulationOutcomes, cell))
	}
	addRow("", func(x *proof.PlanVerification) string { return proof.PlanName(&x.Plan) })
	addRow("result", p.describeOutcome)
	for i, o := range p.userObjectives(&p.SimulationOutcomes[0]) {
		addRow(o.Expression, func(x *proof.PlanVerification) string {
			return verdictLabel(p.userObjectives(x)[i].Verdict)
		})
	}
	p.addMetricRows(addRow)
}

// describeOutcome returns the result of a plan's simulation, for a table cell.
func (p *Planner) describeOutcome(x *proof.PlanVerification) string {
	switch {
	case x.FailureReason != "":
		return "fails"
	case !p.holds(x):
		return "no failure"
	}
	return "passes"
}

// addSimulationNotes explains why plans failed or were enlarged, and how to decide inconclusive
// objectives.
func (p *Planner) addSimulationNotes(s *render.Section) {
	best := &p.SimulationOutcomes[0]
	for i := range p.SimulationOutcomes {
		x := &p.SimulationOutcomes[i]
		for _, why := range x.EarlierFailures {
			s.AddNotef("%s. Brokers were added.", strings.TrimSuffix(why, "."))
		}
		// The verdict explains the first plan. If adding brokers does not help, all plans fail for that reason.
		if x.FailureReason != "" && i > 0 && !best.ScalingDoesNotHelp {
			s.AddNotef("%s: %s.", proof.PlanName(&x.Plan), strings.TrimSuffix(x.FailureReason, "."))
		}
	}
	for _, g := range p.GuessesThatPreventProof() {
		s.AddNotef("The value of %s is a guess, so the plan cannot be proven. Supply it with --set %s=VALUE.",
			g.Key(), g.Path)
	}
	if len(p.GuessesThatPreventProof()) > 0 {
		return
	}
	s.AddNotes(describeUnsettled(p.unsettledObjectives(best))...)
	for _, o := range p.userObjectives(best) {
		if o.Verdict == result.Inconclusive && o.Needs > 0 {
			s.AddNotef("%s is inconclusive after %s. `kafkasim check %s` adds runs until there is a verdict.",
				o.Expression, format.Count(best.Results.Replications, "run"), result.ShellQuote(p.OutputPath))
		}
	}
}

// GuessesThatPreventProof returns the guessed durability settings if an objective of the best simulated
// plan is inconclusive.
func (p *Planner) GuessesThatPreventProof() []scenario.Guess {
	if len(objectiveExpressions(p.userObjectives(&p.SimulationOutcomes[0]), result.Inconclusive)) == 0 {
		return nil
	}
	return p.inheritedGuesses()
}

// inheritedGuesses returns the scenario's decisive guesses, except for the racks, which the plan chooses.
func (p *Planner) inheritedGuesses() []scenario.Guess {
	if p.Spec == nil {
		return nil
	}
	return slices.DeleteFunc(p.Spec.DecisiveGuesses(), func(g scenario.Guess) bool { return g.Key() == "racks" })
}

func (p *Planner) addMetricRows(addRow func(string, func(*proof.PlanVerification) string)) {
	d := p.peakDemand()
	addRow("acknowledged records lost", func(x *proof.PlanVerification) string {
		return formatWorstValue(x, metricname.RecordsLostAcked)
	})
	addRow("longest write stall", func(x *proof.PlanVerification) string {
		return formatWorstValue(x, metricname.ProduceStall)
	})
	if p.Spec == nil && d.ToleratedFailure != sizing.Healthy {
		addRow("network out, "+d.ToleratedFailure.Label(), func(x *proof.PlanVerification) string {
			return format.WholePercent(x.SimulatedEgressUtilization(&d))
		})
		addRow("  planned", func(x *proof.PlanVerification) string {
			return format.WholePercent(x.PlannedEgressUtilization(&d))
		})
		addRow("replica catch-up time", func(x *proof.PlanVerification) string {
			return format.ApproximateQuantity(x.ResyncSeconds(&d), "s")
		})
		addRow("  planned", func(x *proof.PlanVerification) string {
			b := x.Plan.BrokerCapacity()
			return format.RoundedDuration(
				d.ResyncTime(&b, x.Plan.Brokers, d.ToleratedFailure, sizing.ZoneOutageDuration),
			)
		})
	}
	if d.ConsumerGroupsPerByte == 0 {
		return
	}
	length := 24 * time.Hour
	if p.Spec != nil {
		length = p.Spec.Duration
	} else {
		addRow("consumer catch-up time", func(x *proof.PlanVerification) string {
			return formatWorstValue(x, metricname.LagDrain)
		})
		addRow("  planned", func(*proof.PlanVerification) string { return format.RoundedDuration(d.MaxCatchUpTime) })
	}
	addRow("consumer cost per month", func(x *proof.PlanVerification) string {
		return p.formatPrice(x.MonthlyConsumerCost(p.InstanceCatalogue.ConsumerHourlyPrice(), length))
	})
	if !d.Autoscaled { // Otherwise the bill has the simulated cost.
		addRow("  planned", func(x *proof.PlanVerification) string { return p.formatPrice(x.Plan.Cost.Consumers) })
	}
}

// userObjectives returns the results of the objectives that the user specified, except for
// durability objectives, which the yearly model evaluates.
func (p *Planner) userObjectives(x *proof.PlanVerification) []result.ObjectiveResult {
	all := x.Results.Objectives
	if p.Spec == nil {
		all = all[max(0, len(all)-len(p.ObjectiveExpressions)):]
	}
	return slices.DeleteFunc(slices.Clone(all), func(o result.ObjectiveResult) bool {
		return sizing.NeedsYear(o.Metric)
	})
}

func verdictLabel(v result.Verdict) string {
	switch v {
	case result.Pass:
		return "passes"
	case result.Fail:
		return "fails"
	case result.Inconclusive, result.NoData:
	}
	return "not proven"
}

// formatWorstValue formats the highest value of a metric over all simulated runs of a plan.
func formatWorstValue(x *proof.PlanVerification, metric string) string {
	if m, found := x.Results.Metric(metric); found {
		if values := result.DropNaN(m.PerRunValues("value")); len(values) > 0 {
			return format.ApproximateQuantity(slices.Max(values), m.Unit)
		}
	}
	return format.Missing
}

// durabilitySection returns the section with the yearly model's verdicts or, if that model was not
// run, the command that runs it.
func (p *Planner) durabilitySection() render.Section {
	s := render.NewSection("Durability over a year")
	for i := range p.DurabilityVerdicts {
		o := &p.DurabilityVerdicts[i]
		estimate := format.Interval(o.CI95.Low, o.CI95.High, o.Unit)
		if !math.IsNaN(o.CI95.High) { // Show the observed value only if the confidence interval has an upper end.
			estimate = format.Quantity(o.Observed, o.Unit) + " (" + estimate + ")"
		}
		if o.Unit == "nines" && o.Observed > result.MaxMeaningfulNines && o.Limit <= result.MaxMeaningfulNines {
			estimate = objectives.FormatNines(o.Observed, false)
		}
		if result.DurabilityOf(o.Metric) == result.AckedDurability {
			estimate += " before being read"
		}
		s.AddNotef("%s: %s, with an estimate of %s.", o.Expression, verdictLabel(o.Verdict), estimate)
	}
	if len(p.DurabilityVerdicts) > 0 {
		if p.DurabilityCoverage != "" {
			s.AddNotes(p.DurabilityCoverage)
		}
		return s
	}
	for i := range p.DurabilityObjectives {
		s.AddNotef("%s: not proven. Run `kafkasim run %s --years 1` to test it, which can take a few minutes.",
			p.DurabilityObjectives[i].Expression, result.ShellQuote(p.OutputPath))
	}
	if len(p.DurabilityObjectives) > 0 && p.OutputPath == PlaceholderOutputPath {
		s.AddNotef("Create that file with --write %s.", PlaceholderOutputPath)
	}
	return s
}
