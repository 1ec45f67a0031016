// Package planpage produces the reports of `kafkasim plan` and their JSON: the cheapest
// clusters for a load, with the simulations that verify them, and the capacity of an existing
// cluster. Package render writes the reports as text, Markdown and HTML.
package planpage

import (
	"github.com/kafkasim/kafkasim/internal/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Planner holds a capacity planning request, the recommended clusters, and the simulations that
// verify them.
type Planner struct {
	InstanceCatalogue *sizing.Catalogue
	Request           *sizing.Request
	Recommendation    sizing.Recommendation

	// Spec is the scenario that supplies the load for which a cluster is planned. If it is nil, the
	// fields DailyLoad and ObjectiveExpressions describe the load instead.
	Spec                 *scenario.Spec
	ScenarioSource       []byte // YAML text from which Spec was parsed
	DailyLoad            sizing.DailyLoad
	ObjectiveExpressions []string

	// ParseScenario parses the scenario of a planned cluster and reads the files that it references.
	ParseScenario func(source []byte, overrides ...scenario.Override) (*scenario.Spec, error)

	OutputPath string // file to which the best plan is written as a scenario, or PlaceholderOutputPath
	// sentence on what was assumed when the load was derived from the scenario; may be empty
	LoadAssumption string
	// explanation of the planner's choice of replication factor; empty if the user specified one
	ReplicationFactorReason string

	SimulationOutcomes []proof.PlanVerification // simulation outcomes, in the order of Recommendation.Plans
	// which candidate clusters were not simulated, and why; empty if all were
	NotSimulatedReason   string
	DurabilityObjectives []scenario.Objective // durability objectives, which need the yearly model
	// yearly model's verdicts on DurabilityObjectives for the best cluster
	DurabilityVerdicts []result.ObjectiveResult
	DurabilityCoverage string // sentences on the failures that those verdicts cover

	AppliedSavings []sizing.SavingStep // steps that --optimize has applied to the request
	RunnersUp      []sizing.Plan       // calculated plans that a comparison of providers leaves out
	Providers      []*Planner          // the planners of all compared providers, best first; nil if there is only one
	SafetyOptions  []SafetyOption      // the plan and its more or less safe variants; nil unless requested

	isDecisionPage     bool                    // all safety choices are compared
	unavailableOptions map[safetyChoice]string // sentences on why the provider does not offer an option
}

// PlaceholderOutputPath is the value of Planner.OutputPath if the plan is not written to a file.
const PlaceholderOutputPath = "FILE"

// ScenarioYAML returns the text of a scenario that runs the requested load on the planned cluster.
func (p *Planner) ScenarioYAML(best *sizing.Plan) string {
	d := p.peakDemand()
	if p.Spec == nil {
		l := p.DailyLoad
		l.Peak *= unit.ByteRate(p.Request.HighLoadFactor)
		return best.ScenarioYAML(&d, &l, p.ObjectiveExpressions)
	}
	return best.ApplyToScenario(string(p.ScenarioSource), p.Spec, &d)
}

// PlatformNotes returns sentences on what the best plan changes because its platform does not accept it.
func (p *Planner) PlatformNotes() []string {
	if best := p.BestPlan(); best != nil {
		return best.PlatformNotes(p.Spec, &p.DailyLoad, new(p.peakDemand()))
	}
	return nil
}

// peakDemand returns the demand at the top of the requested load range. Every planned cluster must
// sustain this demand.
func (p *Planner) peakDemand() sizing.Demand {
	return p.Request.Demand.Scaled(p.Request.HighLoadFactor)
}

// BestPlan returns the recommended cluster, or nil if no cluster meets the demand.
func (p *Planner) BestPlan() *sizing.Plan {
	if len(p.Recommendation.Plans) == 0 {
		return nil
	}
	return &p.Recommendation.Plans[0]
}
