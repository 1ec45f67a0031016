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

	// Spec is the scenario whose load is planned for. If it is nil, the fields Load and Objectives
	// describe the load instead.
	Spec           *scenario.Spec
	ScenarioSource []byte // YAML text from which Spec was parsed
	Load           plan.DailyLoad
	Objectives     []string

	// ParseScenario parses the scenario of a planned cluster and reads the files that it references.
	ParseScenario func(source []byte) (*scenario.Spec, error)

	OutputPath              string // file to which the best plan is written as a scenario, or PlaceholderOutputPath
	LoadAssumption          string // assumption made in deriving the load from Spec; empty if there is none
	ReplicationFactorReason string // why this replication factor was chosen; empty if the user specified it

	SimulationOutcomes   []proof.PlanVerification // simulation outcomes, in the order of Recommendation.Plans
	NotSimulatedReason   string                   // which candidate clusters were not simulated, and why; empty if all were
	DurabilityObjectives []scenario.Objective     // durability objectives, which need the yearly model
	DurabilityVerdicts   []result.ObjectiveResult // yearly model's verdicts on DurabilityObjectives for the best cluster

	monthlyPriceBeforeSimulation float64 // monthly price of the best plan before simulation
}

// PlaceholderOutputPath is the value of Planner.OutputPath if the plan is not written to a file.
const PlaceholderOutputPath = "FILE"

// ScenarioYAML returns the text of a scenario that runs the requested load on the planned cluster.
func (p *Planner) ScenarioYAML(best *plan.Plan) string {
	d := p.peakDemand()
	if p.Spec == nil {
		l := p.Load
		l.Peak *= unit.ByteRate(p.Request.HighLoadFactor)
		return best.ScenarioYAML(&d, &l, p.Objectives)
	}
	return best.ApplyToScenario(string(p.ScenarioSource), p.Spec, &d)
}

// peakDemand returns the demand at the top of the requested load range. Every planned cluster must
// sustain this demand.
func (p *Planner) peakDemand() plan.Demand { return p.Request.Demand.Scaled(p.Request.HighLoadFactor) }

// Text returns the recommended clusters as a text report, in lines of at most width columns.
func (p *Planner) Text(width int) []byte { return formatReport(p.headline(), p.sections(), width) }

// SimulationText returns the report section that compares the calculated values of each planned
// cluster with its simulation.
func (p *Planner) SimulationText(width int) []byte {
	return formatReport("", []reportSection{p.simulationSection()}, width)
}

// DurabilityText returns the section about the durability objectives.
func (p *Planner) DurabilityText(width int) []byte {
	return formatReport("", []reportSection{p.durabilitySection()}, width)
}
