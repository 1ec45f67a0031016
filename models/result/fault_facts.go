package result

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// FaultFacts is the form in which results and verifications store the fields of a Fault beside its words.
type FaultFacts struct {
	Kind                string `json:"kind"` // as in a scenario file
	Target              string `json:"target,omitempty"`
	Peers               string `json:"peers,omitempty"`
	Severity            string `json:"severity,omitempty"`
	TargetForm          string `json:"target_form,omitempty"`
	IsTargetPlural      bool   `json:"plural,omitempty"`
	SetsUncleanElection bool   `json:"sets_unclean_election,omitempty"`
}

// targetFormNames lists the stored name of each TargetForm, indexed by its value.
var targetFormNames = []string{
	NamedTarget: "", RoleHolder: "role", GroupMembers: "group_members", RandomBroker: "random_broker",
	AllBrokers: "all_brokers", AllClients: "all_clients", FailureDomain: "failure_domain",
}

// Facts returns the fields of f for storing, or nil if its kind is unknown.
func (f *Fault) Facts() *FaultFacts {
	if f.Kind == 0 {
		return nil
	}
	return &FaultFacts{
		Kind: f.Kind.String(), Target: f.Target, Peers: f.Peers, Severity: f.Severity,
		TargetForm:     targetFormNames[f.TargetForm],
		IsTargetPlural: f.IsTargetPlural, SetsUncleanElection: f.SetsUncleanElection,
	}
}

// SetFacts sets the fields of f from stored facts. If there are none, it derives them from f.Words.
func (f *Fault) SetFacts(facts *FaultFacts) {
	if facts == nil {
		f.parseWords()
		return
	}
	f.Kind = faultKindByName(facts.Kind)
	f.Target = facts.Target
	f.Peers = facts.Peers
	f.Severity = facts.Severity
	f.TargetForm = TargetForm(max(0, slices.Index(targetFormNames, facts.TargetForm)))
	f.IsTargetPlural = facts.IsTargetPlural
	f.SetsUncleanElection = facts.SetsUncleanElection
}

// faultKindByName returns the kind with the given name in scenario files, or 0 if there is none.
func faultKindByName(name string) scenario.FaultKind {
	return scenario.FaultKind(1 + slices.IndexFunc(scenario.AllFaultTraits, func(t scenario.FaultTraits) bool {
		return t.Name == name
	}))
}
