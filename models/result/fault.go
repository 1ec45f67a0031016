package result

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Fault is a fault that the scenario injects, as reports describe it and mark it in charts.
type Fault struct {
	At    time.Duration `json:"-"`
	Until time.Duration `json:"-"` // end of the fault; NoEndTime if the scenario specifies none
	Words string        `json:"-"` // fault kind and target, such as "broker crash: leader of events-0"

	// The other fields are stored as the fault's "facts"; see faultJSON.
	Kind   scenario.FaultKind `json:"kind"`             // 0 if a file names an unknown kind
	Target string             `json:"target,omitempty"` // what the fault affects, or the first side of a network fault
	// the second side of a network fault, or the standby of a group_switch
	Peers      string     `json:"peers,omitempty"`
	Severity   string     `json:"severity,omitempty"` // delay, loss or factor of a degradation, such as "20 ms"
	TargetForm TargetForm `json:"target_form,omitempty"`
	// IsTargetPlural is true if the first side of a network partition consists of several nodes.
	IsTargetPlural bool `json:"plural,omitempty"`
	// SetsUncleanElection is true if the fault changes a topic's unclean.leader.election.enable.
	SetsUncleanElection bool `json:"sets_unclean_election,omitempty"`
}

// NoEndTime is the value of Fault.Until for a fault that is permanent or whose end depends on the
// run.
const NoEndTime time.Duration = -1

// A TargetForm determines how a sentence refers to the target of a fault.
type TargetForm uint8

// The values of TargetForm. Parts store their numbers, so new ones must come last.
const (
	NamedTarget   TargetForm = iota // such as "broker 1"
	RoleHolder                      // such as the leader of a partition
	GroupMembers                    // all members of a group
	RandomBroker                    // one broker, chosen in each run
	AllBrokers                      // each broker
	AllClients                      // all clients, or those of one cluster
	FailureDomain                   // a rack or a cluster
)

// String returns the name under which a result stores the form.
func (f TargetForm) String() string {
	return [...]string{
		NamedTarget: "", RoleHolder: "role", GroupMembers: "group_members", RandomBroker: "random_broker",
		AllBrokers: "all_brokers", AllClients: "all_clients", FailureDomain: "failure_domain",
	}[f]
}

// NewFault returns the facts about one of a scenario's faults.
func NewFault(spec *scenario.Spec, f *scenario.Fault) *Fault {
	out := &Fault{At: f.At, Until: NoEndTime, Words: spec.DescribeFault(f), Kind: f.Kind}
	if f.Duration != scenario.Forever && f.Kind != scenario.RollingRestart {
		out.Until = f.At + f.Duration
	}
	out.Target, out.Peers, out.Severity = spec.DescribeFaultParts(f)
	switch side := f.Between[0]; {
	case f.Process != nil && f.Process.Law == scenario.TraceFileFaults:
	case f.Process != nil:
		out.TargetForm = AllBrokers
		out.IsTargetPlural = true
	case len(side) > 0:
		out.TargetForm = formOf(&side[0])
		out.IsTargetPlural = len(side) > 1 || out.TargetForm == GroupMembers ||
			(out.TargetForm == AllClients && !side[0].OneCluster)
	default:
		out.TargetForm = formOf(&f.Target)
	}
	out.SetsUncleanElection = f.Topic >= 0 && slices.ContainsFunc(f.Change, func(v scenario.ConfigChangeValue) bool {
		return v.Name == uncleanElectionSetting
	})
	return out
}

const uncleanElectionSetting = "unclean.leader.election.enable"

func formOf(t *scenario.Target) TargetForm {
	switch t.Kind {
	case scenario.TargetLeaderOf, scenario.TargetFollowerOf, scenario.TargetActiveController,
		scenario.TargetConsumerNode:
		return RoleHolder
	case scenario.TargetGroupMember:
		if t.Node == 0 {
			return GroupMembers
		}
		return NamedTarget
	case scenario.TargetRandomBroker:
		return RandomBroker
	case scenario.TargetEachBroker:
		return AllBrokers
	case scenario.TargetClients:
		return AllClients
	case scenario.TargetRack, scenario.TargetCluster:
		return FailureDomain
	case scenario.NoTarget, scenario.TargetBroker, scenario.TargetController, scenario.TargetProducer,
		scenario.TargetService:
	}
	return NamedTarget
}

// ShortName returns the fault without its target, such as "broker crash".
func (f *Fault) ShortName() string {
	if f.Kind == 0 {
		return f.Words
	}
	return strings.ReplaceAll(f.Kind.String(), "_", " ")
}

// HasScheduledFault reports whether a fault with a fixed time has one of the given kinds.
func (a *About) HasScheduledFault(kinds ...scenario.FaultKind) bool {
	return slices.ContainsFunc(a.Faults, func(f Fault) bool { return slices.Contains(kinds, f.Kind) })
}

// HasFault reports whether a scheduled or random fault has one of the given kinds.
func (a *About) HasFault(kinds ...scenario.FaultKind) bool {
	isWanted := func(k scenario.FaultKind) bool { return slices.Contains(kinds, k) }
	return a.HasScheduledFault(kinds...) || slices.ContainsFunc(a.RandomKinds, isWanted)
}
