// Package operator models an operator that monitors and repairs a cluster. It compares the observed
// state with the desired state and takes one step at a time. It has no clock and no side effects,
// so the same code can operate a simulated cluster or a real one.
package operator

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// PollInterval is how often an operator checks the cluster.
const PollInterval = 250 * time.Millisecond

// electionInterval is how long the operator waits for a leader election to take effect before it
// requests another.
const electionInterval = 5 * time.Second

// Config is the configuration of an operator in a scenario.
type Config struct {
	InSync       bool          // stop a broker only if all brokers are serving and no partition is under-replicated
	Strimzi      bool          `json:",omitempty"` // restart brokers by Strimzi's rules, which protect only min.insync.replicas
	Pause        time.Duration // minimum time between one broker's return and the next broker's shutdown
	ReplaceAfter time.Duration // a broker that is down this long is replaced by an empty one
	Throttle     unit.ByteRate // replication throttle for a replacement broker
	LeadersBack  bool          // elect preferred leaders once they are back in sync
	MostBroken   int           // with more brokers down than this, none is stopped or replaced
}

// A BrokerState is the state of a broker as observed from outside.
type BrokerState uint8

// Values of BrokerState.
const (
	Serving BrokerState = iota
	Unready             // the process exists but is starting, stopping, paused or fenced
	Down
	Removed // no longer part of the cluster, so not counted as down
)

// A ClusterState is a snapshot of the cluster. Its partition counts cover all topics.
type ClusterState struct {
	Brokers                  []BrokerState // indexed by broker ID minus 1
	UnderReplicated, Offline int
	NonPreferredLeaders      int  // partitions whose preferred leader is in sync but is not the leader
	IsReplacementSyncing     bool // a replacement broker is running but has not caught up yet

	// The remaining fields are needed only for Config.Strimzi.
	RestartBlocked   []bool // per broker: BlocksRestart is true for one of its partitions
	Voters           []int  // IDs of the brokers that are also controllers, starting at 1
	ActiveController int    // ID of the quorum leader; 0 if there is none
}

// An ActionKind is a type of action that an operator can take.
type ActionKind uint8

// Values of ActionKind.
const (
	Wait          ActionKind = iota
	StopBroker               // shut a broker down gracefully
	StartBroker              // start a stopped broker
	ReplaceBroker            // replace a broker's instance with an empty one
	ElectLeaders             // run a preferred leader election
	FinishRestart            // only signals that a rolling restart is complete
)

// An Action is one step that the operator takes, together with its target.
type Action struct {
	Kind   ActionKind
	Target int // broker ID, starting at 1; for FinishRestart, the RollingRestart's ID
}

// A RollingRestart is a request to restart brokers one at a time.
type RollingRestart struct {
	ID              int
	Brokers         []int // broker IDs, starting at 1
	Downtime, Pause time.Duration
}

// An Entry of the operator log records the operator's goal, the cluster state it observed, and the
// step it took.
type Entry struct {
	At                time.Duration
	Goal, State, Step string
}

type restartPhase uint8

const (
	phaseIdle restartPhase = iota
	phaseStopping
	phaseDown
	phaseStarting
)

// An Operator performs rolling restarts, broker replacements and leader elections for one cluster.
type Operator struct {
	Log []Entry // one entry each time the goal or the step changes

	config          Config
	rollingRestarts []RollingRestart // queue of requests; the first is in progress
	brokerIndex     int              // index of the current or next broker in the rolling restart
	restartPhase    restartPhase
	waitUntil       time.Duration   // end of the current broker's downtime, or of the pause before its restart
	lastServingAt   []time.Duration // per broker, when it was last observed serving
	nextElectionAt  time.Duration   // earliest time for another preferred leader election
	roller          roller          // Strimzi's state for the rolling restart in progress
}

// New returns an operator for a cluster whose brokers are all serving at time 0.
func New(config Config, brokers int) *Operator {
	return &Operator{config: config, lastServingAt: make([]time.Duration, brokers)}
}

// RequestRollingRestart queues a rolling restart behind those requested earlier.
func (o *Operator) RequestRollingRestart(r RollingRestart) {
	r.Brokers = slices.Clone(r.Brokers) // Strimzi's rules reorder the slice
	o.rollingRestarts = append(o.rollingRestarts, r)
}

// Reconcile returns the next action for the given cluster state, and logs it if the goal or step
// changed.
func (o *Operator) Reconcile(now time.Duration, s *ClusterState) Action {
	action, step := o.decide(now, s)
	goal := "all brokers serve, all replicas in sync"
	if len(o.rollingRestarts) > 0 {
		goal = fmt.Sprintf("restart %d brokers", len(o.rollingRestarts[0].Brokers))
	}
	if n := len(o.Log); n == 0 || o.Log[n-1].Goal != goal || o.Log[n-1].Step != step {
		o.Log = append(o.Log, Entry{now, goal, s.summary(), step})
	}
	if action.Kind == FinishRestart {
		o.rollingRestarts, o.brokerIndex, o.roller = o.rollingRestarts[1:], 0, roller{}
	}
	return action
}

func (o *Operator) decide(now time.Duration, s *ClusterState) (Action, string) {
	unavailable, longestDown := o.unavailableBrokers(now, s)
	overdue := longestDown > 0 && now-o.lastServingAt[longestDown-1] >= o.config.ReplaceAfter
	if o.restartPhase != phaseIdle {
		if action, step := o.continueRestart(now, s); step != "" && (action.Kind != Wait || !overdue) {
			return action, step
		}
	}
	switch {
	case unavailable > o.config.MostBroken:
		return Action{}, fmt.Sprintf("hold: more brokers are gone than max_broken (%d)", o.config.MostBroken)
	case overdue && s.Offline > 0:
		return Action{}, fmt.Sprintf("hold: broker %d may have the last copy of an offline partition", longestDown)
	case overdue && s.IsReplacementSyncing:
		return Action{}, "wait for the last new broker to catch up"
	case overdue:
		o.lastServingAt[longestDown-1] = now
		return Action{ReplaceBroker, longestDown}, fmt.Sprintf("replace broker %d", longestDown)
	case o.config.LeadersBack && s.NonPreferredLeaders > 0 && now >= o.nextElectionAt && (s.UnderReplicated == 0 || unavailable > 0):
		o.nextElectionAt = now + electionInterval
		return Action{Kind: ElectLeaders}, "move leaders back"
	case len(o.rollingRestarts) > 0:
		return o.stopNextBroker(now, s, longestDown)
	case unavailable > 0:
		return Action{}, stepWaitForBroker(longestDown)
	case s.UnderReplicated > 0:
		return Action{}, stepWaitForReplicas
	}
	return Action{}, "nothing"
}

const stepWaitForReplicas = "wait for replicas to catch up"

func stepWaitForBroker(broker int) string { return fmt.Sprintf("wait for broker %d", broker) }

// unavailableBrokers returns the number of brokers that are not serving, and the ID of the one that
// has been unavailable longest, or 0 if there is none.
func (o *Operator) unavailableBrokers(now time.Duration, s *ClusterState) (count, longestDown int) {
	for i, b := range s.Brokers {
		if b == Serving || b == Removed || o.restartPhase == phaseDown && o.rollingRestarts[0].Brokers[o.brokerIndex] == i+1 {
			o.lastServingAt[i] = now
			continue
		}
		if count++; longestDown == 0 || o.lastServingAt[i] < o.lastServingAt[longestDown-1] {
			longestDown = i + 1
		}
	}
	return count, longestDown
}

// continueRestart advances the restart of the current broker. It returns an empty step once the
// broker is back.
func (o *Operator) continueRestart(now time.Duration, s *ClusterState) (Action, string) {
	r := &o.rollingRestarts[0]
	b := r.Brokers[o.brokerIndex]
	state := s.Brokers[b-1]
	if o.restartPhase == phaseStopping && state == Down {
		o.restartPhase, o.waitUntil = phaseDown, now+r.Downtime
	}
	step := fmt.Sprintf("restart broker %d", b)
	switch {
	case state == Serving || state == Removed:
		o.restartPhase, o.brokerIndex, o.waitUntil = phaseIdle, o.brokerIndex+1, now+max(r.Pause, o.config.Pause)
		return Action{}, ""
	case o.restartPhase == phaseDown && now >= o.waitUntil:
		o.restartPhase = phaseStarting
		return Action{StartBroker, b}, step
	}
	return Action{}, step
}

// stopNextBroker stops the next broker of the rolling restart as soon as that is allowed.
func (o *Operator) stopNextBroker(now time.Duration, s *ClusterState, unavailableBroker int) (Action, string) {
	r := &o.rollingRestarts[0]
	for o.brokerIndex < len(r.Brokers) && s.Brokers[r.Brokers[o.brokerIndex]-1] == Removed {
		o.brokerIndex++
	}
	allRestarted := o.brokerIndex == len(r.Brokers)
	switch {
	case o.config.InSync && unavailableBroker > 0:
		return Action{}, stepWaitForBroker(unavailableBroker)
	case (o.config.InSync || allRestarted) && s.UnderReplicated > 0:
		return Action{}, stepWaitForReplicas
	case allRestarted:
		return Action{FinishRestart, r.ID}, "done"
	case now < o.waitUntil:
		return Action{}, "pause"
	case o.config.Strimzi:
		return o.rollLikeStrimzi(now, s)
	}
	b := r.Brokers[o.brokerIndex]
	if s.Brokers[b-1] != Serving {
		return Action{}, stepWaitForBroker(b)
	}
	o.restartPhase = phaseStopping
	return Action{StopBroker, b}, fmt.Sprintf("restart broker %d", b)
}

// summary describes the cluster's problems for the operator's log.
func (s *ClusterState) summary() string {
	unavailable := 0
	for _, b := range s.Brokers {
		if b == Unready || b == Down {
			unavailable++
		}
	}
	var issues []string
	for _, x := range []struct {
		n               int
		noun, condition string
	}{{unavailable, "broker", "gone"}, {s.Offline, "partition", "offline"}, {s.UnderReplicated, "partition", "under-replicated"}, {s.NonPreferredLeaders, "leader", "displaced"}} {
		if x.n > 1 {
			x.noun += "s"
		}
		if x.n > 0 {
			issues = append(issues, fmt.Sprintf("%d %s %s", x.n, x.noun, x.condition))
		}
	}
	if len(issues) == 0 {
		return "all is well"
	}
	return strings.Join(issues, ", ")
}
