package fault

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// OperatorLog returns the actions that the cluster's operator has taken. Run must have returned.
func (e *Executor) OperatorLog() []operator.Entry {
	if e.operator == nil {
		return nil
	}
	return e.operator.Log
}

// requestOperatorRoll asks the operator to perform a rolling restart of nodes.
func (e *Executor) requestOperatorRoll(i int, f *scenario.Fault, nodes []int) {
	e.recordInjected(i, time.Now(), nodes)
	roll := operator.RollingRestart{ID: e.beginTask(Task{FaultIndex: i, Start: time.Now()}), Brokers: nodes, Downtime: f.Duration, Pause: f.Pause}
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.operator.RequestRollingRestart(roll)
}

// runOperator periodically passes the cluster state to the operator and applies the action that it
// returns, until ctx is done.
func (e *Executor) runOperator(ctx context.Context) error {
	for next := e.startTime; SleepUntil(ctx, next); next = time.Now().Add(operator.PollInterval) {
		state, err := e.clusterState(ctx)
		if err != nil {
			continue // retry in the next iteration
		}
		e.mutex.Lock()
		action := e.operator.Reconcile(time.Since(e.startTime), state)
		e.mutex.Unlock()
		if err := e.applyOperatorAction(ctx, action); err != nil {
			return err
		}
	}
	return nil
}

func (e *Executor) applyOperatorAction(ctx context.Context, action operator.Action) (err error) {
	switch node := action.Target; action.Kind {
	case operator.StopBroker:
		return e.stopForOperator(ctx, node)
	case operator.StartBroker:
		if _, err = e.testbed.Start(ctx, node); err == nil {
			e.setState(node, nodeRunning)
		}
	case operator.ReplaceBroker:
		task := e.beginTask(Task{FaultIndex: -1, Start: time.Now(), replacedBroker: node})
		e.runInBackground(ctx, "the operator", func() error {
			return e.replaceBroker(ctx, task, &scenario.ReplicaMove{Throttle: e.spec.Clusters[0].Operator.Throttle})
		})
	case operator.ElectLeaders:
		_ = e.testbed.ElectPreferredLeaders(ctx) // on failure the operator sees non-preferred leaders and retries
	case operator.FinishRestart:
		e.endTask(action.Target)
	case operator.Wait:
	}
	return err
}

// stopForOperator stops a broker as part of the operator's current rolling restart.
func (e *Executor) stopForOperator(ctx context.Context, node int) error {
	at, err := e.applyNodeFault(ctx, scenario.BrokerStop, node)
	if err != nil {
		return err
	}
	for _, t := range e.Tasks() {
		if t.FaultIndex >= 0 && t.End.IsZero() && e.spec.IsOperatorRestart(&e.spec.Faults[t.FaultIndex]) {
			e.updateOutcome(t.FaultIndex, func(a *Outcome) { a.StopRequestedAt = append(a.StopRequestedAt, at) })
			break
		}
	}
	if _, err = e.testbed.WaitForExit(ctx, node); err == nil {
		e.setState(node, nodeDown)
	}
	return err
}

// clusterState builds the operator's view of the cluster from the broker process states and the
// partition metadata.
func (e *Executor) clusterState(ctx context.Context) (*operator.ClusterState, error) {
	serving, partitions, err := e.testbed.DescribePartitions(ctx)
	s := &operator.ClusterState{Brokers: make([]operator.BrokerState, len(e.testbed.Brokers()))}
	for i, node := range e.testbed.Brokers() {
		switch state := e.stateOf(node); {
		case e.isRemoved(node):
			s.Brokers[i] = operator.Removed
		case state == nodeDown:
			s.Brokers[i] = operator.Down
		case state != nodeRunning || !slices.Contains(serving, node):
			s.Brokers[i] = operator.Unready
		}
	}
	s.IsReplacementSyncing = slices.ContainsFunc(e.Tasks(), func(t Task) bool {
		return t.replacedBroker > 0 && t.End.IsZero() && s.Brokers[t.replacedBroker-1] == operator.Serving
	})
	for _, p := range partitions {
		if p.Leader == 0 {
			s.Offline++
		} else if p.Leader != p.Replicas[0] && slices.Contains(p.ISR, p.Replicas[0]) && len(p.Replicas) == p.ReplicationFactor {
			s.NonPreferredLeaders++
		}
		if len(p.ISR) < p.ReplicationFactor {
			s.UnderReplicated++
		}
	}
	if e.spec.Clusters[0].Operator.Strimzi {
		e.addStrimziChecks(ctx, s, partitions)
	}
	return s, err
}

// addStrimziChecks adds the state that Strimzi checks before it restarts a broker.
func (e *Executor) addStrimziChecks(ctx context.Context, s *operator.ClusterState, partitions []Partition) {
	s.RestartBlocked = make([]bool, len(s.Brokers))
	for _, p := range partitions {
		minISR := e.minISR(p, time.Since(e.startTime))
		for _, broker := range p.Replicas {
			if operator.BlocksRestart(len(p.Replicas), len(p.ISR), minISR, slices.Contains(p.ISR, broker)) {
				s.RestartBlocked[broker-1] = true
			}
		}
	}
	if c := &e.spec.Clusters[0]; c.Controllers == 0 {
		for _, node := range c.VotingBrokers() {
			s.Voters = append(s.Voters, node+1)
		}
		s.ActiveController, _ = e.testbed.ActiveController(ctx) // 0 after an error, which delays the restart as in Strimzi
	}
}

// minISR returns the min.insync.replicas of a partition's topic at the given time since the start
// of the run.
func (e *Executor) minISR(p Partition, now time.Duration) int {
	switch cluster := &e.spec.Clusters[0].Config; {
	case p.Name == "__transaction_state":
		return cluster.TransactionsMinISR
	case p.TopicIndex >= len(e.spec.Topics):
		return cluster.OffsetsMinInsyncReplicas // the cluster-wide default for topics
	}
	minISR, since := e.spec.Topics[p.TopicIndex].Config.MinInsyncReplicas, time.Duration(0)
	for i := range e.spec.Faults {
		f := &e.spec.Faults[i]
		if f.Kind != scenario.ConfigChange || f.Topic != p.TopicIndex || f.At < since || f.At > now {
			continue
		}
		for _, c := range f.Change {
			var config scenario.TopicConfig
			if c.Name == "min.insync.replicas" && kafkaconfig.ApplyTopicSetting(&config, c.Name, c.Value) == nil {
				minISR, since = config.MinInsyncReplicas, f.At
			}
		}
	}
	return minISR
}
