// Package operator models a Kubernetes operator that monitors and repairs a Kafka cluster. It
// compares the observed state with the desired state and takes one action at a time. It has no
// clock and no side effects, so the same code can operate a simulated cluster or a real one.
//
// This package only decides. models/batch/operator.go, models/flow/catchup/operator.go and
// harness/fault/operator.go supply the cluster state and carry out the action.
package operator

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// PollInterval is how often an operator checks the cluster.
const PollInterval = 250 * time.Millisecond

// leaderElectionRetryInterval is how long the operator waits for a leader election to take effect before it
// requests another.
const leaderElectionRetryInterval = 5 * time.Second

// Config is the configuration of an operator in a scenario.
type Config struct {
	// whether a rolling restart waits for all brokers to serve and all replicas to be in sync before each stop
	InSync bool
	// whether rolling restarts follow Strimzi's rules, which protect only min.insync.replicas
	Strimzi      bool
	Pause        time.Duration // minimum time between one broker's return and the next broker's shutdown
	ReplaceAfter time.Duration // how long a broker must be down before the operator replaces it with an empty one
	Throttle     unit.ByteRate // replication throttle for a replacement broker
	LeadersBack  bool          // whether the operator elects preferred leaders once they are back in sync
	// maximum number of unavailable brokers at which the operator still stops or replaces a broker
	MostBroken int
}

// A BrokerState is the state of a broker as observed from outside.
type BrokerState uint8

// Values of BrokerState.
const (
	Serving BrokerState = iota
	Unready             // the process exists but is starting, stopping, paused or fenced
	Down
	Removed // the broker was removed from the cluster and does not count as down
)

// A ClusterState is a snapshot of the cluster. Its partition counts cover all topics.
type ClusterState struct {
	BrokerStates                                 []BrokerState // state of each broker, indexed by broker ID minus 1
	UnderReplicatedPartitions, OfflinePartitions int
	// number of partitions whose preferred leader is in sync but is not the current leader
	NonPreferredLeaderCount int
	IsReplacementCatchingUp bool // a replacement broker is running but has not caught up yet

	// The remaining fields of ClusterState are needed only for Strimzi's restart rules
	// (Config.Strimzi).
	// per broker: whether one of its partitions blocks a restart; see PartitionBlocksRestart
	RestartBlockedPerBroker []bool
	ControllerVoterIDs      []int // IDs of the brokers that are also controllers, starting at 1
	ActiveControllerID      int   // ID of the quorum leader; 0 if there is none
}

// An ActionKind is a type of action that an operator can take.
type ActionKind uint8

// Values of ActionKind.
const (
	Wait                 ActionKind = iota
	StopBroker                      // shut a broker down gracefully
	StartBroker                     // start a stopped broker
	ReplaceBroker                   // replace a broker's instance with an empty one
	ElectLeaders                    // run a preferred leader election
	FinishRollingRestart            // reports that a rolling restart is complete; does not change the cluster
)

// An Action is one step that the operator takes, together with its target.
type Action struct {
	Kind     ActionKind
	TargetID int // broker ID, starting at 1; for FinishRollingRestart, the RollingRestart's ID
}

// A RollingRestart is a request to restart brokers one at a time.
type RollingRestart struct {
	ID                            int
	BrokerIDs                     []int // broker IDs, starting at 1
	Downtime, PauseBetweenBrokers time.Duration
}

// An Entry of the operator log records the operator's goal, the cluster state it observed, and the
// step it took.
type Entry struct {
	At    time.Duration `json:"at"`
	Goal  string        `json:"goal"`
	State string        `json:"state"`
	Step  string        `json:"step"`
	Facts EntryFacts    `json:"facts,omitzero"`
}

// MergeLog adds an operator's log to those of other clusters, in time order. If cluster is not empty, each added goal
// starts with it. o may be nil.
func MergeLog(all []Entry, o *Operator, cluster string) []Entry {
	if o == nil {
		return all
	}
	for _, e := range o.Log {
		if cluster != "" {
			e.Goal = cluster + ": " + e.Goal
		}
		all = append(all, e)
	}
	slices.SortStableFunc(all, func(a, b Entry) int { return cmp.Compare(a.At, b.At) })
	return all
}

// EntryFacts records what the words of an Entry state. Results and parts store it.
type EntryFacts struct {
	Step           StepKind `json:"step"`
	ReplacedBroker int      `json:"broker,omitempty"`  // ID of the broker that a Replacement replaces
	IsHealthy      bool     `json:"healthy,omitempty"` // whether the cluster had no problems
}

// A StepKind classifies the step of an Entry.
type StepKind string

// Values of StepKind.
const (
	Idle        StepKind = "idle"
	Replacement StepKind = "replacement"
	OtherStep   StepKind = "other"
)

func newEntry(now time.Duration, goal string, s *ClusterState, action Action, step string) Entry {
	problems := s.describeProblems()
	facts := EntryFacts{Step: OtherStep, IsHealthy: problems == ""}
	if action.Kind == ReplaceBroker {
		facts.Step = Replacement
		facts.ReplacedBroker = action.TargetID
	} else if step == idleMessage {
		facts.Step = Idle
	}
	return Entry{now, goal, cmp.Or(problems, "all is well"), step, facts}
}

type restartPhase uint8

const (
	phaseNoRestart restartPhase = iota
	phaseBrokerStopping
	phaseBrokerDown
	phaseBrokerStarting
)

// An Operator performs rolling restarts, broker replacements and leader elections for one cluster.
type Operator struct {
	Log []Entry // activity log, with one entry for each change of the operator's goal or current step

	config          Config
	rollingRestarts []RollingRestart // queue of requested rolling restarts; the first one is in progress
	// index into RollingRestart.BrokerIDs of the broker that is being restarted or is next
	restartingBrokerIndex int
	restartPhase          restartPhase
	waitUntil             time.Duration   // end of the current broker's downtime, or of the pause before its restart
	lastServingAtByBroker []time.Duration // per broker, when it was last observed serving
	nextLeaderElectionAt  time.Duration   // earliest time for another preferred leader election
	strimziRoller         kafkaRoller     // Strimzi's state for the rolling restart in progress
}

// New returns an operator for a cluster whose brokers are all serving at time 0.
func New(config Config, brokers int) *Operator {
	return &Operator{config: config, lastServingAtByBroker: make([]time.Duration, brokers)}
}

// RequestRollingRestart queues a rolling restart behind those requested earlier.
func (o *Operator) RequestRollingRestart(r RollingRestart) {
	r.BrokerIDs = slices.Clone(r.BrokerIDs) // Copy the broker IDs, because the Strimzi restart logic reorders them.
	o.rollingRestarts = append(o.rollingRestarts, r)
}

// Reconcile returns the operator's next action for the given cluster state. It adds an entry to Log
// if the operator's goal or current activity has changed.
func (o *Operator) Reconcile(now time.Duration, s *ClusterState) Action {
	action, step := o.decideNextAction(now, s)
	goal := "keep all brokers up and all replicas in sync"
	if len(o.rollingRestarts) > 0 {
		goal = fmt.Sprintf("restart %d brokers", len(o.rollingRestarts[0].BrokerIDs))
	}
	if n := len(o.Log); n == 0 || o.Log[n-1].Goal != goal || o.Log[n-1].Step != step {
		o.Log = append(o.Log, newEntry(now, goal, s, action, step))
	}
	if action.Kind == FinishRollingRestart {
		o.rollingRestarts = o.rollingRestarts[1:]
		o.restartingBrokerIndex = 0
		o.strimziRoller = kafkaRoller{}
	}
	return action
}

func (o *Operator) decideNextAction(now time.Duration, s *ClusterState) (Action, string) {
	unavailable, longestDown := o.countUnavailableBrokers(now, s)
	overdue := longestDown > 0 && now-o.lastServingAtByBroker[longestDown-1] >= o.config.ReplaceAfter
	if o.restartPhase != phaseNoRestart {
		if action, step := o.continueRestart(now, s); step != "" && (action.Kind != Wait || !overdue) {
			return action, step
		}
	}
	switch {
	case unavailable > o.config.MostBroken:
		return Action{}, fmt.Sprintf("hold: more brokers are down than max_broken allows (%d)", o.config.MostBroken)
	case overdue && s.OfflinePartitions > 0:
		return Action{}, fmt.Sprintf("hold: broker %d may have the last replica of an offline partition", longestDown)
	case overdue && s.IsReplacementCatchingUp:
		return Action{}, "wait for the previous replacement to catch up"
	case overdue:
		o.lastServingAtByBroker[longestDown-1] = now
		return Action{ReplaceBroker, longestDown}, fmt.Sprintf("replace broker %d", longestDown)
	case o.config.LeadersBack && s.NonPreferredLeaderCount > 0 && now >= o.nextLeaderElectionAt &&
		(s.UnderReplicatedPartitions == 0 || unavailable > 0):
		o.nextLeaderElectionAt = now + leaderElectionRetryInterval
		return Action{Kind: ElectLeaders}, "move leaders back"
	case len(o.rollingRestarts) > 0:
		return o.stopNextBroker(now, s, longestDown)
	case unavailable > 0:
		return Action{}, waitForBrokerMessage(longestDown)
	case s.UnderReplicatedPartitions > 0:
		return Action{}, waitForReplicasMessage
	}
	return Action{}, idleMessage
}

const (
	idleMessage            = "nothing"
	waitForReplicasMessage = "wait for replicas to catch up"
)

func waitForBrokerMessage(broker int) string { return fmt.Sprintf("wait for broker %d", broker) }

// countUnavailableBrokers returns the number of brokers that are not serving, and the ID of the one that
// has been unavailable longest, or 0 if there is none.
func (o *Operator) countUnavailableBrokers(now time.Duration, s *ClusterState) (count, longestDown int) {
	for i, b := range s.BrokerStates {
		if b == Serving || b == Removed ||
			(o.restartPhase == phaseBrokerDown && o.rollingRestarts[0].BrokerIDs[o.restartingBrokerIndex] == i+1) {
			o.lastServingAtByBroker[i] = now
			continue
		}
		count++
		if longestDown == 0 || o.lastServingAtByBroker[i] < o.lastServingAtByBroker[longestDown-1] {
			longestDown = i + 1
		}
	}
	return count, longestDown
}

// continueRestart advances the restart of the current broker, and returns the next action and its
// description for the operator log. The description is empty once the broker is serving again or
// has been removed.
func (o *Operator) continueRestart(now time.Duration, s *ClusterState) (Action, string) {
	r := &o.rollingRestarts[0]
	b := r.BrokerIDs[o.restartingBrokerIndex]
	state := s.BrokerStates[b-1]
	if o.restartPhase == phaseBrokerStopping && state == Down {
		o.restartPhase = phaseBrokerDown
		o.waitUntil = now + r.Downtime
	}
	step := fmt.Sprintf("restart broker %d", b)
	switch {
	case state == Serving || state == Removed:
		o.restartPhase = phaseNoRestart
		o.restartingBrokerIndex++
		o.waitUntil = now + max(r.PauseBetweenBrokers, o.config.Pause)
		return Action{}, ""
	case o.restartPhase == phaseBrokerDown && now >= o.waitUntil:
		o.restartPhase = phaseBrokerStarting
		return Action{StartBroker, b}, step
	}
	return Action{}, step
}

// stopNextBroker stops the next broker of the rolling restart as soon as that is allowed.
func (o *Operator) stopNextBroker(now time.Duration, s *ClusterState, unavailableBroker int) (Action, string) {
	r := &o.rollingRestarts[0]
	for o.restartingBrokerIndex < len(r.BrokerIDs) &&
		s.BrokerStates[r.BrokerIDs[o.restartingBrokerIndex]-1] == Removed {
		o.restartingBrokerIndex++
	}
	allRestarted := o.restartingBrokerIndex == len(r.BrokerIDs)
	switch {
	case o.config.InSync && unavailableBroker > 0:
		return Action{}, waitForBrokerMessage(unavailableBroker)
	case (o.config.InSync || allRestarted) && s.UnderReplicatedPartitions > 0:
		return Action{}, waitForReplicasMessage
	case allRestarted:
		return Action{FinishRollingRestart, r.ID}, "done"
	case now < o.waitUntil:
		return Action{}, "pause"
	case o.config.Strimzi:
		return o.stopNextBrokerByStrimziRules(now, s)
	}
	b := r.BrokerIDs[o.restartingBrokerIndex]
	if s.BrokerStates[b-1] != Serving {
		return Action{}, waitForBrokerMessage(b)
	}
	o.restartPhase = phaseBrokerStopping
	return Action{StopBroker, b}, fmt.Sprintf("restart broker %d", b)
}

// describeProblems lists the cluster's problems, such as offline partitions, for the operator's
// log. It returns "" if there are none.
func (s *ClusterState) describeProblems() string {
	unavailable := 0
	for _, b := range s.BrokerStates {
		if b == Unready || b == Down {
			unavailable++
		}
	}
	var issues []string
	for _, x := range []struct {
		n               int
		noun, condition string
	}{
		{unavailable, "broker", "gone"},
		{s.OfflinePartitions, "partition", "offline"},
		{s.UnderReplicatedPartitions, "partition", "under-replicated"},
		{s.NonPreferredLeaderCount, "leader", "displaced"},
	} {
		if x.n > 1 {
			x.noun += "s"
		}
		if x.n > 0 {
			issues = append(issues, fmt.Sprintf("%d %s %s", x.n, x.noun, x.condition))
		}
	}
	return strings.Join(issues, ", ")
}
