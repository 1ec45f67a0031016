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
	// MaxEnlargements is how often a plan that fails gets more brokers before it is given up.
	MaxEnlargements = 2
	// proofEvents is about how many events the runs of a plan have at most that are simulated batch by batch, and
	// allEvents those of all plans: a minute of a core or less.
	proofEvents, allEvents = 20e6, 30e6
)

// errEnough ends the proofs where a further one would take too long, on any machine alike.
var errEnough = errors.New("the other plans take too long")

// WhyNotSimulable returns the reason why no model can run the best plan, or "" if one can.
func (p *Planning) WhyNotSimulable() string {
	spec, err := p.SpecOf(&p.Answer.Plans[0])
	if err == nil {
		_, err = models.ChoosePlane(spec, "auto")
	}
	if err != nil {
		return "cannot be simulated: " + err.Error()
	}
	return ""
}

// An Evaluator simulates a planned scenario and evaluates its objectives.
type Evaluator func(*scenario.Spec) (*result.Set, error)

// Prove simulates the plans in order, until the budget of events is used up, and enlarges those that
// fail. If evaluate fails, Prove returns its error along with the proofs that are complete.
func (p *Planning) Prove(evaluate Evaluator) (proofs []proof.Proof, err error) {
	tries, high, day := MaxEnlargements, p.highest(), p.eachDay(evaluate)
	larger := func(planned *plan.Plan) plan.Plan { return p.Catalogue.Larger(planned, &high) }
	for i := range p.Answer.Plans {
		done, err := proof.Find(p.Answer.Plans[i], tries, day, larger)
		if done.Set != nil {
			if err != nil {
				done.Failed += "; no larger one was simulated"
			}
			proofs = append(proofs, done)
		}
		switch {
		case errors.Is(err, errEnough):
			return proofs, nil
		case err != nil:
			return proofs, err
		case done.Failed == "" && p.asksForYears(): // a year of this one comes first
			return proofs, nil
		case done.Stuck:
			tries = 0 // nor do they on other machines
		}
	}
	return proofs, nil
}

// eachDay simulates a day of one plan after the other, until they have had enough events.
func (p *Planning) eachDay(evaluate Evaluator) func(*plan.Plan) (*result.Set, error) {
	events := 0.0
	return func(planned *plan.Plan) (*result.Set, error) {
		spec, err := p.SpecOf(planned)
		if err != nil {
			return nil, err
		}
		if plane, _ := models.ChoosePlane(spec, "auto"); plane == "batch" {
			before := events
			if events += batch.EstimateEvents(spec) * float64(spec.Replications); before > 0 && events > allEvents {
				return nil, errEnough
			}
		}
		spec.Name = proof.Name(planned)
		return evaluate(spec)
	}
}

// Conclude stores the proofs, of which there must be at least one, and moves the best plan to the front.
func (p *Planning) Conclude(proofs []proof.Proof) {
	plans := p.Answer.Plans
	p.firstPrice = plans[0].Cost.Total()
	best := proof.Best(proofs)
	p.Proofs = slices.Concat(proofs[best:best+1], proofs[:best], proofs[best+1:])
	for i := range p.Proofs {
		plans[i] = p.Proofs[i].Plan
	}
	p.Catalogue.Conclude(&p.Answer, p.Question)
}

// SpecOf returns the scenario that proves a plan. For the batch model it has only as many runs as
// fit into the budget of events.
func (p *Planning) SpecOf(best *plan.Plan) (*scenario.Spec, error) {
	spec, err := p.Parse([]byte(p.Scenario(best)))
	if err != nil {
		return nil, err
	}
	if plane, err := models.ChoosePlane(spec, "auto"); err == nil && plane == "batch" {
		spec.Replications = min(spec.Replications, max(1, int(proofEvents/batch.EstimateEvents(spec))))
	}
	return spec, nil
}

// AboutYears are the objectives of a scenario that no day can prove: how rare losses are.
func AboutYears(spec *scenario.Spec) []scenario.Objective {
	return slices.DeleteFunc(slices.Clone(spec.Objectives), func(o scenario.Objective) bool { return !plan.AboutYears(o.Metric) })
}

// asksForYears says whether objectives ask for what no day can prove.
func (p *Planning) asksForYears() bool {
	spec, err := p.SpecOf(&p.Answer.Plans[0])
	return err == nil && len(AboutYears(spec)) > 0
}

// YearOf returns the scenario that proves the durability objectives of the best plan, whose scenario is spec.
func (p *Planning) YearOf(spec *scenario.Spec) *scenario.Spec {
	year := spec.OverYears(1)
	year.Objectives = AboutYears(spec)
	year.Name = "a year of " + clusterWords(&p.Answer.Plans[0])
	return year
}
