// Package capacity produces the reports of `kafkasim plan` as text, JSON and HTML: the cheapest
// clusters for a load, with the simulations that verify them, and the capacity of an existing
// cluster.
package capacity

import (
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Planner holds a capacity planning request, the recommended clusters, and the simulations that
// verify them.
type Planner struct {
	Catalogue      *plan.Catalogue
	Request        *plan.Request
	Recommendation plan.Recommendation

	// The load comes from Spec, or from Load and Objectives if Spec is nil.
	Spec       *scenario.Spec
	Source     []byte // source text of Spec
	Load       plan.DailyLoad
	Objectives []string

	// Parse parses the scenario of a planned cluster and reads the files that it references.
	Parse func(source []byte) (*scenario.Spec, error)

	OutputPath     string // file to which the best plan is written as a scenario, or PlaceholderPath
	LoadAssumption string // what was assumed about the load of Spec, if anything
	ReplicasReason string // why the replication factor was chosen; empty if it was given

	Proofs             []proof.Verification     // simulation outcomes, in the order of Recommendation.Plans
	NotSimulatedReason string                   // which plans were not simulated, and why; empty if all were
	YearObjectives     []scenario.Objective     // durability objectives, which need the yearly model
	YearVerdicts       []result.ObjectiveResult // verdicts of YearObjectives for the best plan

	initialPrice float64 // monthly price of the best plan before simulation
}

// PlaceholderPath is the value of Planner.OutputPath if the plan is not written to a file.
const PlaceholderPath = "FILE"

// Scenario returns the text of a scenario that runs the load on the planned cluster.
func (p *Planner) Scenario(best *plan.Plan) string {
	d := p.peakDemand()
	if p.Spec == nil {
		l := p.Load
		l.Peak *= unit.ByteRate(p.Request.HighFactor)
		return best.ScenarioYAML(&d, &l, p.Objectives)
	}
	return best.ApplyToScenario(string(p.Source), p.Spec, &d)
}

// peakDemand returns the demand at the top of the requested load range, which a plan must sustain.
func (p *Planner) peakDemand() plan.Demand { return p.Request.Demand.Scaled(p.Request.HighFactor) }

// Text returns the calculated plans as text, in lines of at most width columns.
func (p *Planner) Text(width int) []byte { return formatReport(p.headline(), p.sections(), width) }

// SimulationText returns the section that compares the plans with their simulations.
func (p *Planner) SimulationText(width int) []byte {
	return formatReport("", []reportSection{p.simulationSection()}, width)
}

// DurabilityText returns the section about the durability objectives.
func (p *Planner) DurabilityText(width int) []byte {
	return formatReport("", []reportSection{p.durabilitySection()}, width)
}
