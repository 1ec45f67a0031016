// Package capacity produces the reports of `kafkasim plan` as text, JSON and HTML: the cheapest
// clusters for a load with their simulated proofs, and the capacity of an existing cluster.
package capacity

import (
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Planning holds a capacity question, the clusters that answer it, and the simulations that verify them.
type Planning struct {
	Catalogue *plan.Catalogue
	Question  *plan.Question
	Answer    plan.Answer

	// The load comes from Spec, or from Load and Objectives if Spec is nil.
	Spec       *scenario.Spec
	Source     []byte // the text of Spec
	Load       plan.Load
	Objectives []string

	// Parse parses a planned scenario, and reads the files that it names.
	Parse func(source []byte) (*scenario.Spec, error)

	Path           string // where the best plan is written as a scenario, or NotWritten
	LoadAssumption string // what was assumed about the load of Spec, if anything
	ReplicasReason string // why the replication factor was chosen; empty if it was given

	Proofs         []proof.Proof            // in the order of Answer.Plans
	NotSimulated   string                   // which plans have no proof, and why; empty if all have one
	YearObjectives []scenario.Objective     // durability objectives, which need the yearly model
	YearVerdicts   []result.ObjectiveResult // their verdicts for the best plan

	firstPrice float64 // monthly price of the best plan before the proofs
}

// NotWritten is the placeholder for Planning.Path if the plan is not written to a file.
const NotWritten = "FILE"

// Scenario returns the text of a scenario that runs the load on the planned cluster.
func (p *Planning) Scenario(best *plan.Plan) string {
	d := p.highest()
	if p.Spec == nil {
		l := p.Load
		l.Peak *= unit.ByteRate(p.Question.High)
		return best.Scenario(&d, &l, p.Objectives)
	}
	return best.Into(string(p.Source), p.Spec, &d)
}

// highest is the demand that a plan has to carry.
func (p *Planning) highest() plan.Demand { return p.Question.Demand.Times(p.Question.High) }

// Text returns the plans as they were calculated, in lines of at most width columns.
func (p *Planning) Text(width int) []byte { return planText(p.sentence(), p.parts(), width) }

// ProofText returns the section that compares the plans with their simulations.
func (p *Planning) ProofText(width int) []byte { return planText("", []planPart{p.proof()}, width) }

// YearText returns the section about the durability objectives.
func (p *Planning) YearText(width int) []byte { return planText("", []planPart{p.yearPart()}, width) }
