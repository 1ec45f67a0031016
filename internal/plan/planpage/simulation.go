package planpage

import (
	"errors"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/internal/plan/proof"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	// MaxClusterEnlargements is the number of times that brokers are added to a planned cluster
	// that fails its simulation, before that plan is abandoned.
	MaxClusterEnlargements = 2
	// maxWorkPerPlan is the approximate limit on the work of the batch model
	// in all runs of one planned cluster. maxTotalWork is the limit for all
	// planned clusters together, and corresponds to at most about a minute of CPU time.
	maxWorkPerPlan, maxTotalWork = 20e6, 30e6
)

// errWorkBudgetExceeded stops the simulation of further planned clusters. The budget counts
// estimated work instead of elapsed time, so the outcome is the same on every machine.
var errWorkBudgetExceeded = errors.New("the other plans would take too long to simulate")

// ReasonCannotSimulate returns the reason why no simulation model can run the best planned cluster,
// or "" if some model can.
func (p *Planner) ReasonCannotSimulate() string {
	spec, err := p.SpecForPlan(&p.Recommendation.Plans[0])
	if err == nil {
		_, err = models.ChooseModel(spec, modelname.Auto)
	}
	if err != nil {
		return "the plan cannot be simulated: " + err.Error()
	}
	return ""
}

// A ScenarioEvaluator simulates the scenario of a planned cluster and evaluates its objectives.
type ScenarioEvaluator func(*scenario.Spec) (*result.Set, error)

// A PlanEvaluator is a ScenarioEvaluator whose result can be explained later.
type PlanEvaluator func(*scenario.Spec) (proof.Simulation, error)

// SimulatePlans simulates the planned clusters in order, until the budget of work is
// used up. It adds brokers to a cluster that fails its objectives and tries again. If evaluate
// returns an error, SimulatePlans returns that error along with the outcomes so far.
func (p *Planner) SimulatePlans(evaluate PlanEvaluator) (outcomes []proof.PlanVerification, err error) {
	enlargements := MaxClusterEnlargements
	peak := p.peakDemand()
	simulate := p.newBudgetedSimulator(evaluate)
	enlarge := func(planned *sizing.Plan) sizing.Plan { return p.InstanceCatalogue.NextLargerPlan(planned, &peak) }
	for i := range p.Recommendation.Plans {
		outcome, err := proof.FindPassingPlan(p.Recommendation.Plans[i], enlargements, simulate, enlarge)
		if outcome.Results != nil {
			if err != nil {
				outcome.FailureReason += "; no larger cluster was simulated"
			}
			outcomes = append(outcomes, outcome)
		}
		switch {
		case errors.Is(err, errWorkBudgetExceeded):
			return outcomes, nil
		case err != nil:
			return outcomes, err
		case outcome.FailureReason == "" && p.hasDurabilityObjectives():
			// Skip the other plans, to leave time for simulating the durability of this plan.
			return outcomes, nil
		case outcome.ScalingDoesNotHelp:
			// Stop adding brokers to later plans, because that will not help on other instance types either.
			enlargements = 0
		}
	}
	return outcomes, nil
}

// newBudgetedSimulator returns a function that simulates one plan per call. The function returns
// errWorkBudgetExceeded once the plans together would exceed maxTotalWork.
func (p *Planner) newBudgetedSimulator(evaluate PlanEvaluator) func(*sizing.Plan) (proof.Simulation, error) {
	work := 0.0
	return func(planned *sizing.Plan) (proof.Simulation, error) {
		spec, err := p.SpecForPlan(planned)
		if err != nil {
			return proof.Simulation{}, err
		}
		if model, _ := models.ChooseModel(spec, modelname.Auto); model == modelname.Batch {
			before := work
			work += batch.EstimateWork(spec) * float64(spec.Replications)
			if before > 0 && work > maxTotalWork {
				return proof.Simulation{}, errWorkBudgetExceeded
			}
		}
		spec.Name = proof.PlanName(planned)
		return evaluate(spec)
	}
}

// ApplySimulationOutcomes stores the outcomes of simulating the planned clusters, and moves the
// best cluster to the front of the recommendation. There must be at least one outcome.
func (p *Planner) ApplySimulationOutcomes(outcomes []proof.PlanVerification) {
	plans := p.Recommendation.Plans
	for i := range outcomes {
		cost, price := &outcomes[i].Plan.Cost, p.autoscaledConsumerCost(&outcomes[i])
		if price > 0 {
			cost.Consumers = price
		}
	}
	best := proof.BestPassingPlanIndex(outcomes)
	p.SimulationOutcomes = slices.Concat(outcomes[best:best+1], outcomes[:best], outcomes[best+1:])
	for i := range p.SimulationOutcomes {
		plans[i] = p.SimulationOutcomes[i].Plan
	}
	if price := p.autoscaledConsumerCost(&outcomes[best]); price > 0 {
		p.Request = new(*p.Request) // Other providers share the request.
		p.Request.Demand.SimulatedConsumers = price / sizing.MonthlyPrice(p.InstanceCatalogue.ConsumerHourlyPrice())
		p.correctAutoscalingSaving(price)
	}
	p.InstanceCatalogue.AnalyzeBestPlan(&p.Recommendation, p.Request)
}

// autoscaledConsumerCost returns the simulated monthly cost of the consumers, or 0 if the plan does not
// autoscale them. It replaces the calculated cost, because an autoscaler overshoots.
func (p *Planner) autoscaledConsumerCost(x *proof.PlanVerification) float64 {
	if !p.Request.Demand.Autoscaled {
		return 0
	}
	return x.MonthlyConsumerCost(p.InstanceCatalogue.ConsumerHourlyPrice(), 24*time.Hour)
}

// correctAutoscalingSaving uses the simulated cost of the consumers from the autoscaling step on.
func (p *Planner) correctAutoscalingSaving(price float64) {
	p.AppliedSavings = slices.Clone(p.AppliedSavings)
	first := slices.IndexFunc(p.AppliedSavings, func(s sizing.SavingStep) bool { return s.Kind == sizing.Autoscaling })
	previous := 0.0
	for i := first; i >= 0 && i < len(p.AppliedSavings); i++ {
		step := &p.AppliedSavings[i]
		extra := price - step.Plan.Cost.Consumers
		step.Plan.Cost.Consumers = price
		step.ConsumerSaving = step.ConsumerSaving - extra + previous
		previous = extra
	}
}

// CheaperRunnerUp returns a runner-up that is worth simulating, because the best plan failed or had to
// be enlarged. It returns nil if there is none.
func (p *Planner) CheaperRunnerUp() *sizing.Plan {
	for i := range p.RunnersUp {
		x := &p.RunnersUp[i]
		if p.hasFailedSimulation() || (p.brokersRequiredBySimulation() > 0 &&
			x.Cost.Total()*sizing.MaxPriceRatioForFewerBrokers < p.BestPlan().Cost.Total()) {
			return x
		}
	}
	return nil
}

// SpecForPlan returns the scenario that verifies a planned cluster. If the batch model will
// simulate it, the number of runs is reduced to stay within maxWorkPerPlan.
func (p *Planner) SpecForPlan(best *sizing.Plan) (*scenario.Spec, error) {
	spec, err := p.ParseScenario([]byte(p.ScenarioYAML(best)))
	if err != nil {
		return nil, err
	}
	spec.Guesses = p.inheritedGuesses()
	if model, err := models.ChooseModel(spec, modelname.Auto); err == nil && model == modelname.Batch {
		spec.Replications = min(spec.Replications, max(1, int(maxWorkPerPlan/batch.EstimateWork(spec))))
	}
	return spec, nil
}

// unsettledObjectives returns the objectives that keep a simulated plan from holding, although none has failed.
func (p *Planner) unsettledObjectives(x *proof.PlanVerification) []result.ObjectiveResult {
	all := slices.DeleteFunc(slices.Clone(x.Results.Objectives), func(o result.ObjectiveResult) bool {
		return sizing.NeedsYear(o.Metric)
	})
	if x == &p.SimulationOutcomes[0] {
		all = append(all, p.DurabilityVerdicts...)
	}
	return sizing.UnsettledObjectives(all)
}

// HasUnsettledObjectives reports whether the simulations of the best plan have left an objective unsettled.
func (p *Planner) HasUnsettledObjectives() bool {
	return len(p.SimulationOutcomes) > 0 && len(p.unsettledObjectives(&p.SimulationOutcomes[0])) > 0
}

func describeUnsettled(objectives []result.ObjectiveResult) (sentences []string) {
	for _, o := range sizing.UnsettledObjectives(objectives) {
		text := "The simulation cannot confirm "
		if o.Verdict == result.NoData {
			text = "The simulation has no data for "
		}
		sentences = append(sentences, format.Sentence(text+o.Expression+render.PrefixIfAny(": ", o.Words)))
	}
	return sentences
}

// DurabilityObjectives returns the objectives of a scenario that concern rare losses, which only
// the yearly model can evaluate.
func DurabilityObjectives(spec *scenario.Spec) []scenario.Objective {
	return slices.DeleteFunc(slices.Clone(spec.Objectives), func(o scenario.Objective) bool {
		return !sizing.NeedsYear(o.Metric)
	})
}

// hasDurabilityObjectives reports whether the best plan has objectives that need the yearly model.
func (p *Planner) hasDurabilityObjectives() bool {
	spec, err := p.SpecForPlan(&p.Recommendation.Plans[0])
	return err == nil && len(DurabilityObjectives(spec)) > 0
}

// OneYearDurabilitySpec returns a one-year version of spec that keeps only the durability
// objectives. The argument spec is the scenario of the best planned cluster.
func (p *Planner) OneYearDurabilitySpec(spec *scenario.Spec) *scenario.Spec {
	year := spec.ExtendedToYears(1)
	year.Objectives = DurabilityObjectives(spec)
	year.Name = "a year of " + describeCluster(&p.Recommendation.Plans[0])
	return year
}
