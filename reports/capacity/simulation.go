package capacity

import (
	"errors"
	"slices"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	// MaxEnlargements is the number of times that brokers are added to a failing plan before the
	// plan is abandoned.
	MaxEnlargements = 2
	// maxEventsPerPlan is the approximate limit on batch model events for all runs of one plan, and
	// maxTotalEvents is the limit for all plans together. That is at most about a minute of CPU
	// time.
	maxEventsPerPlan, maxTotalEvents = 20e6, 30e6
)

// errEventBudgetExceeded stops the simulation of further plans. The budget counts events instead of
// time, so the outcome is the same on every machine.
var errEventBudgetExceeded = errors.New("the other plans take too long")

// WhyNotSimulable returns the reason why no model can run the best plan, or "" if one can.
func (p *Planner) WhyNotSimulable() string {
	spec, err := p.SpecForPlan(&p.Recommendation.Plans[0])
	if err == nil {
		_, err = models.ChooseModel(spec, "auto")
	}
	if err != nil {
		return "cannot be simulated: " + err.Error()
	}
	return ""
}

// An Evaluator simulates a planned scenario and evaluates its objectives.
type Evaluator func(*scenario.Spec) (*result.Set, error)

// SimulatePlans simulates the plans in order until the event budget is used up, and adds brokers to
// those that fail. If evaluate fails, SimulatePlans returns its error along with the outcomes that
// are complete.
func (p *Planner) SimulatePlans(evaluate Evaluator) (proofs []proof.Verification, err error) {
	enlargements, peak, simulate := MaxEnlargements, p.peakDemand(), p.newBudgetedSimulator(evaluate)
	enlarge := func(planned *plan.Plan) plan.Plan { return p.Catalogue.NextLargerPlan(planned, &peak) }
	for i := range p.Recommendation.Plans {
		outcome, err := proof.FindPassingPlan(p.Recommendation.Plans[i], enlargements, simulate, enlarge)
		if outcome.Results != nil {
			if err != nil {
				outcome.FailureReason += "; no larger one was simulated"
			}
			proofs = append(proofs, outcome)
		}
		switch {
		case errors.Is(err, errEventBudgetExceeded):
			return proofs, nil
		case err != nil:
			return proofs, err
		case outcome.FailureReason == "" && p.hasDurabilityObjectives(): // running the yearly model on this plan takes priority
			return proofs, nil
		case outcome.ScalingDoesNotHelp:
			enlargements = 0 // more brokers will not help on other instance types either
		}
	}
	return proofs, nil
}

// newBudgetedSimulator returns a function that simulates one plan per call. The function returns
// errEventBudgetExceeded once the plans together would exceed maxTotalEvents.
func (p *Planner) newBudgetedSimulator(evaluate Evaluator) func(*plan.Plan) (*result.Set, error) {
	events := 0.0
	return func(planned *plan.Plan) (*result.Set, error) {
		spec, err := p.SpecForPlan(planned)
		if err != nil {
			return nil, err
		}
		if model, _ := models.ChooseModel(spec, "auto"); model == "batch" {
			before := events
			if events += batch.EstimateEvents(spec) * float64(spec.Replications); before > 0 && events > maxTotalEvents {
				return nil, errEventBudgetExceeded
			}
		}
		spec.Name = proof.PlanName(planned)
		return evaluate(spec)
	}
}

// ApplySimulations stores the simulation outcomes, of which there must be at least one, and moves
// the best plan to the front.
func (p *Planner) ApplySimulations(proofs []proof.Verification) {
	plans := p.Recommendation.Plans
	p.initialPrice = plans[0].Cost.Total()
	best := proof.BestIndex(proofs)
	p.Proofs = slices.Concat(proofs[best:best+1], proofs[:best], proofs[best+1:])
	for i := range p.Proofs {
		plans[i] = p.Proofs[i].Plan
	}
	p.Catalogue.FillDetails(&p.Recommendation, p.Request)
}

// SpecForPlan returns the scenario that verifies a plan. For the batch model it has only as many
// runs as fit in the event budget.
func (p *Planner) SpecForPlan(best *plan.Plan) (*scenario.Spec, error) {
	spec, err := p.Parse([]byte(p.Scenario(best)))
	if err != nil {
		return nil, err
	}
	if model, err := models.ChooseModel(spec, "auto"); err == nil && model == "batch" {
		spec.Replications = min(spec.Replications, max(1, int(maxEventsPerPlan/batch.EstimateEvents(spec))))
	}
	return spec, nil
}

// DurabilityObjectives returns the objectives of a scenario that concern rare losses, which only
// the yearly model can evaluate.
func DurabilityObjectives(spec *scenario.Spec) []scenario.Objective {
	return slices.DeleteFunc(slices.Clone(spec.Objectives), func(o scenario.Objective) bool { return !plan.IsDurabilityMetric(o.Metric) })
}

// hasDurabilityObjectives reports whether the best plan has objectives that need the yearly model.
func (p *Planner) hasDurabilityObjectives() bool {
	spec, err := p.SpecForPlan(&p.Recommendation.Plans[0])
	return err == nil && len(DurabilityObjectives(spec)) > 0
}

// YearlySpec returns the one-year scenario that verifies the durability objectives of the best
// plan, whose scenario is spec.
func (p *Planner) YearlySpec(spec *scenario.Spec) *scenario.Spec {
	year := spec.OverYears(1)
	year.Objectives = DurabilityObjectives(spec)
	year.Name = "a year of " + describeCluster(&p.Recommendation.Plans[0])
	return year
}
