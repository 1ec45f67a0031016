package planpage

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/internal/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// Report returns the report on the recommended clusters and on their simulations so far.
func (p *Planner) Report() *Report {
	r := newReport(p.title(), p.verdict(), p.inputWarnings())
	if len(p.Recommendation.Plans) == 0 {
		r.AddSections(p.otherInstanceTypesSection(), p.assumptionsSection())
		return r
	}
	best := &p.Recommendation.Plans[0]
	if notes := p.PlatformNotes(); len(notes) > 0 {
		r.AddSections(render.NewSection("Changes for "+p.InstanceCatalogue.Platform.Name,
			render.Bullets(render.StyleNormal, notes...)))
	}
	switch {
	case p.isDecisionPage:
		p.fillDecisionPage(r)
	case len(p.Providers) > 0:
		p.addKeyFigures(r)
		p.compareProviders(r)
	default:
		p.addKeyFigures(r)
		r.Chart = utilizationChart(p.Request.Demand.ToleratedFailure, chartColumn{"used", best.ResourceUsages}).Figure
		r.AddSections(
			p.planComparisonSection(), p.simulationSection(), p.durabilitySection(), p.autoscalerSection(),
			p.safetySection(),
			p.savingsSection(), p.tradeoffsSection(), p.growthSection(),
			utilizationSection("Utilization at peak load", best.ResourceUsages), p.loadRangeSection(),
			p.assumptionsSection(), p.pricesSection(),
			p.safetyMethodSection(), p.operationsSection(), p.otherInstanceTypesSection(), p.awsGuidanceSection(),
		)
	}
	r.AddScenario(p.ScenarioYAML(best))
	return r
}

func (p *Planner) title() string {
	hasPlan := p.BestPlan() != nil
	switch {
	case hasPlan && p.isDecisionPage:
		return "Kafka cost and risk"
	case hasPlan && len(p.Providers) > 0:
		return "Kafka costs by provider"
	}
	return "Capacity plan"
}

// inputWarnings returns the warnings about possibly misread scenario files and about the assumed
// load. The spec may be nil.
func inputWarnings(spec *scenario.Spec, loadAssumption string) (warnings []string) {
	if spec != nil {
		warnings = slices.Concat(spec.AmbiguityWarnings(), describeUntestedGuesses(spec, isHardwareProfile))
		if HasGuessedConsumers(spec) {
			warnings = append(warnings,
				"The consumers are a guess. Set the number of groups that read all topics with --groups, "+
					"or edit the scenario and delete the guess mark.")
		}
		if hasGuessedTopicRates(spec) {
			warnings = append(warnings,
				"The traffic is divided equally among the topics, which is a guess. "+
					"Disk space and the limits of partitions depend on it. "+
					"Give the busiest topics their own producers and rates in the scenario, and delete the guess mark.")
		}
	}
	if loadAssumption != "" {
		warnings = append(warnings, format.Sentence(loadAssumption))
	}
	return warnings
}

// inputWarnings also names the guesses. It leaves out the disks and other values that the plan replaces.
func (p *Planner) inputWarnings() []string {
	if p.Spec == nil {
		return inputWarnings(nil, p.LoadAssumption)
	}
	spec := *p.Spec
	spec.Warnings = slices.DeleteFunc(slices.Clone(spec.Warnings), func(w scenario.Problem) bool {
		return w.Kind == diag.DisksTooSmall
	})
	spec.Guesses = slices.DeleteFunc(slices.Clone(spec.Guesses), isChosenByPlan)
	guesses := describeUntestedGuesses(&spec, func(scenario.Guess) bool { return true })
	return append(inputWarnings(&spec, p.LoadAssumption), guesses...)
}

// ExceededGroupLimit returns the lowest limit of a consumer group that the load exceeds on the best plan, or nil.
// Brokers do not raise such a limit, and a short simulation ends before the lag violates an objective.
func (p *Planner) ExceededGroupLimit() *sizing.Limit {
	best := p.BestPlan()
	if p.Spec == nil || best == nil {
		return nil
	}
	spec, err := p.ParseScenario([]byte(p.ScenarioYAML(best)))
	if err != nil {
		return nil
	}
	for _, l := range sizing.FindLimits(spec, new(best.BrokerCapacity()), 0) {
		if l.Group != "" && !l.IsEstimate && l.IsExceededAt(1) {
			return &l
		}
	}
	return nil
}

// groupLimitVerdict returns the verdict if a consumer group cannot keep up on the best plan.
func (p *Planner) groupLimitVerdict(l *sizing.Limit, brokers string) *Answer {
	load := p.Request.Demand.PeakIngress
	fix := "Add partitions and consumers, or process records faster."
	if l.Kind == sizing.HotPartition {
		fix = "Spread the keys more evenly, or process records faster. More processing.threads also help, " +
			"but give up the order of a key's records."
	} else if l.Kind == sizing.ClientQuota {
		fix = "Raise the quota."
	}
	return &Answer{
		Verdict: result.Fail,
		Headline: fmt.Sprintf("The plan can carry only %s of %s, limited by %s.",
			format.WholePercent(math.Floor(100*l.Traffic)/100), formatLoad(load, 1), l.Name),
		Details: fmt.Sprintf("%s The planned %s are enough, and more would not help. %s", l.Evidence, brokers, fix),
	}
}

// verdict returns the answer, with the cause and the fix of a failure.
func (p *Planner) verdict() *Answer {
	peak := p.peakDemand()
	failure, warning := describeToleratedFailure(p.Spec, peak.ToleratedFailure)
	load := formatLoad(peak.PeakIngress, 1) + failure
	if len(p.Recommendation.Plans) == 0 {
		return &Answer{
			Verdict:  result.Fail,
			Headline: "No cluster of these instance types can carry " + load + ".",
			Details:  p.InstanceCatalogue.UnsupportedReason(&peak),
		}
	}
	if p.hasFailedSimulation() {
		return p.failedSimulationVerdict()
	}
	best := &p.Recommendation.Plans[0]
	brokers := describeBrokers(best.Brokers, best.Machine.Name)
	if l := p.ExceededGroupLimit(); l != nil {
		return p.groupLimitVerdict(l, brokers)
	}
	if failed := objectiveExpressions(p.DurabilityVerdicts, result.Fail); len(failed) > 0 {
		return &Answer{
			Verdict:  result.Fail,
			Headline: "The best plan is not durable enough: it fails " + strings.Join(failed, " and ") + ".",
			Details:  fmt.Sprintf("Its %s can carry %s.", brokers, load),
		}
	}
	if failure != "" {
		load += ","
	}
	verdict, evidence := p.describeEvidence()
	recommendation := fmt.Sprintf("Recommended: %s, for %s per month.",
		p.InstanceCatalogue.Title, p.formatPrice(best.Cost.Total()))
	if p.isDecisionPage {
		details := fmt.Sprintf("%s A cluster of %s can carry it%s. %s%s%s",
			p.describeWorkload(), brokers, failure, warning, evidence, p.describeZoneOutage())
		return &Answer{Verdict: verdict, Headline: recommendation, Details: details}
	}
	if len(p.SafetyOptions) > 1 {
		evidence = "The price includes " + p.formatPrice(-p.extraCostOf(&p.SafetyOptions[1])) +
			" for a standby in another region. " + evidence
	}
	if len(p.Providers) > 0 {
		return &Answer{
			Verdict: verdict, Headline: recommendation,
			Details: fmt.Sprintf("%s can carry %s. %s%s%s",
				brokers, strings.TrimSuffix(load, ","), warning, evidence+p.describeUnsimulatedParts(),
				p.describeRunnersUp()),
		}
	}
	return &Answer{
		Verdict:  verdict,
		Headline: fmt.Sprintf("%s can carry %s for %s per month.", brokers, load, p.formatPrice(best.Cost.Total())),
		Details:  warning + p.describeHeadroom() + " " + evidence + p.describeUnsimulatedParts(),
	}
}

func (p *Planner) hasFailedSimulation() bool {
	return len(p.SimulationOutcomes) > 0 && p.SimulationOutcomes[0].FailureReason != ""
}

// failedSimulationVerdict returns the verdict if no simulated plan passed.
func (p *Planner) failedSimulationVerdict() *Answer {
	best := &p.SimulationOutcomes[0]
	a := &Answer{
		Verdict: result.Fail, Headline: "No plan passed the simulation.", FailedSimulation: best.Results,
		Details: fmt.Sprintf("With %s, %s.",
			describeBrokers(best.Plan.Brokers, best.Plan.Machine.Name), strings.TrimSuffix(best.FailureReason, ".")),
	}
	if p.NotSimulatedReason != "" {
		a.Headline = "The best plan failed the simulation, and not all alternatives were simulated."
	}
	// Without a scenario, plan does not accept --set.
	if c := best.Results.Cause; c != nil && len(c.Cures) > 0 && p.Spec == nil {
		a.Details += fmt.Sprintf(
			" To try a fix, save the plan with --write %[1]s and add the fix's flag to `kafkasim run %[1]s`.",
			result.ShellQuote(p.OutputPath),
		)
	}
	return a
}

// describeHeadroom gives the safe capacity of the best plan, and how long it lasts.
func (p *Planner) describeHeadroom() string {
	best := &p.Recommendation.Plans[0]
	peak := p.peakDemand()
	limit := best.FirstToReachLimit(&peak)
	growth := p.Request.MonthlyGrowth
	factor := limit.SafeGrowthFactor()
	disk := ""
	caveat := ""
	subject := "These brokers"
	if best.Disk.Volume != nil {
		disk = "At this load, each broker needs " + describeDisk(best.Disk) +
			describeRoomForLostBroker(&p.Request.Demand, new(best.BrokerCapacity()), best.Brokers) + ". "
		caveat = ", even with upgraded volumes"
		subject = "Volumes cost more as the load grows, but the same brokers"
	}
	if factor < 1.02 {
		return fmt.Sprintf(
			"%sThere is no room to grow%s, because %s is at its limit. To leave room, plan for a higher load.",
			disk, caveat, describeBottleneck(&limit),
		)
	}
	return fmt.Sprintf("%s can safely carry up to %s. At %s monthly growth, the load reaches that in %s.",
		disk+subject, formatLoad(peak.PeakIngress, factor), format.Percent(growth), formatTimeToGrow(factor, growth))
}

// describeRoomForLostBroker returns a clause to append to a disk size, or "" if the size has no such room.
func describeRoomForLostBroker(d *sizing.Demand, b *sizing.BrokerCapacity, brokers int) string {
	if d.NeedsRoomForLostBroker(b, brokers) {
		return ", with room for the replicas of a lost broker"
	}
	return ""
}

// describeEvidence reports how far simulations confirm a best plan that has not failed.
func (p *Planner) describeEvidence() (result.Verdict, string) {
	if len(p.SimulationOutcomes) == 0 {
		if p.NotSimulatedReason != "" {
			return result.Inconclusive, "The plan could not be verified by simulation."
		}
		return result.Pass, "The plan was calculated, not simulated."
	}
	best := &p.SimulationOutcomes[0]
	unproven, lackingRuns := p.undecidedObjectives(best)
	if len(p.DurabilityVerdicts) == 0 {
		for i := range p.DurabilityObjectives {
			unproven = append(unproven, p.DurabilityObjectives[i].Expression)
		}
	}
	if len(unproven) > 0 {
		return result.Inconclusive,
			"The simulation found no failure, but did not prove " + strings.Join(unproven, " or ") + "."
	}
	evidence := "The plan passed the simulation."
	if p.Spec != nil && p.Spec.Duration < scenario.Day {
		evidence = "The plan passed a simulation of only " + format.Duration(p.Spec.Duration) +
			", with no added failures. To simulate a day with failures, set `duration: 24 h` and remove any `faults`."
	}
	if len(lackingRuns) > 0 {
		evidence += " It met " + format.List(lackingRuns) + ", but statistical confidence needs more runs."
	}
	return result.Pass, evidence
}

// undecidedObjectives returns the objectives of a simulated plan that have neither passed nor failed. The unproven
// ones keep the plan from holding. The others are within their limits, and only lack runs.
func (p *Planner) undecidedObjectives(x *proof.PlanVerification) (unproven, lackingRuns []string) {
	unproven = objectiveExpressions(p.unsettledObjectives(x), result.Inconclusive, result.NoData)
	objectives := p.userObjectives(x)
	if x == &p.SimulationOutcomes[0] {
		objectives = append(objectives, p.DurabilityVerdicts...)
	}
	for _, o := range objectives {
		switch {
		case o.Verdict != result.Inconclusive || slices.Contains(unproven, o.Expression):
		case o.IsBeyondLimit() || len(p.inheritedGuesses()) > 0:
			unproven = append(unproven, o.Expression)
		default:
			lackingRuns = append(lackingRuns, o.Expression)
		}
	}
	return unproven, lackingRuns
}

// isConfirmed reports whether a plan has passed its own simulation, and no objective is unproven.
func (p *Planner) isConfirmed(x *proof.PlanVerification) bool {
	unproven, _ := p.undecidedObjectives(x)
	return x.FailureReason == "" && len(unproven) == 0
}

// holds reports whether a simulated plan meets all objectives, including those that need a year. A separate year is
// simulated only for the best plan of the best provider.
func (p *Planner) holds(x *proof.PlanVerification) bool {
	isBest := x == &p.SimulationOutcomes[0]
	switch {
	case !p.isConfirmed(x), isBest && p.verdict().Verdict != result.Pass:
		return false
	case x.Results.Years != nil, isBest && len(p.DurabilityVerdicts) > 0:
		return true
	}
	spec, err := p.SpecForPlan(&x.Plan)
	return err == nil && len(DurabilityObjectives(spec)) == 0
}

func objectiveExpressions(objectives []result.ObjectiveResult, verdicts ...result.Verdict) (expressions []string) {
	for i := range objectives {
		if slices.Contains(verdicts, objectives[i].Verdict) {
			expressions = append(expressions, objectives[i].Expression)
		}
	}
	return expressions
}

// addKeyFigures adds the size, price, load and capacity of the best cluster.
func (p *Planner) addKeyFigures(r *Report) {
	best := &p.Recommendation.Plans[0]
	peak := p.peakDemand()
	r.AddKeyFigure("Brokers", strconv.Itoa(best.Brokers), best.Machine.Name+", "+describeDisk(best.Disk))
	r.AddKeyFigure("Cost per month", p.formatPrice(best.Cost.Total()), p.InstanceCatalogue.Region)
	r.AddKeyFigure("Peak load", formatLoad(peak.PeakIngress, 1), "")
	if p.hasFailedSimulation() { // Omit the calculated capacity, which the simulation did not confirm.
		return
	}
	note := ""
	if best.Disk.Volume != nil {
		note = "with upgraded volumes"
	}
	r.AddKeyFigure("Safe capacity", formatLoad(peak.PeakIngress, best.SafeGrowthFactor(&peak)), note)
}

// describeUnsimulatedParts returns sentences, each after a space, on the parts of the plan that a
// simulation does not cover.
func (p *Planner) describeUnsimulatedParts() (text string) {
	d := &p.Request.Demand
	c := p.InstanceCatalogue
	if d.HasStandby && len(p.SimulationOutcomes) > 0 {
		text = " The effects of the mirror's reads during a broker or zone outage were calculated, not simulated."
	}
	if c.Managed != nil {
		text += " " + c.Managed.Internals
	}
	return text
}
