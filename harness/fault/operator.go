package fault

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// OperatorLog is what the cluster's operator has done. Run must have returned.
func (e *Executor) OperatorLog() []operator.Entry {
	if e.operator == nil {
		return nil
	}
	return e.operator.Log
}

// askOperator hands it a rolling restart.
func (e *Executor) askOperator(i int, f *scenario.Fault, nodes []int) {
	e.happened(i, time.Now(), nodes)
	roll := operator.Roll{ID: e.beginTask(Task{Fault: i, From: time.Now()}), Brokers: nodes, Away: f.Duration, Pause: f.Pause}
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.operator.Roll(roll)
}

// operate shows the operator the cluster until ctx ends, and does what it says.
func (e *Executor) operate(ctx context.Context) error {
	for next := e.zero; SleepUntil(ctx, next); next = time.Now().Add(operator.Every) {
		sight, err := e.sight(ctx)
		if err != nil {
			continue // what cannot be asked now is asked again
		}
		e.mutex.Lock()
		action := e.operator.Look(time.Since(e.zero), sight)
		e.mutex.Unlock()
		if err := e.do(ctx, action); err != nil {
			return err
		}
	}
	return nil
}

func (e *Executor) do(ctx context.Context, action operator.Action) (err error) {
	switch node := action.Of; action.Verb {
	case operator.Stop:
		return e.stopForOperator(ctx, node)
	case operator.Start:
		if _, err = e.site.Start(ctx, node); err == nil {
			e.set(node, standing)
		}
	case operator.Replace:
		task := e.beginTask(Task{Fault: -1, From: time.Now(), replaces: node})
		e.meanwhile(ctx, "the operator", func() error {
			return e.replace(ctx, task, &scenario.Move{Throttle: e.spec.Clusters[0].Operator.Throttle})
		})
	case operator.Elect:
		_ = e.site.Elect(ctx) // it sees that leaders are still displaced, and asks again
	case operator.Finish:
		e.endTask(action.Of)
	case operator.Wait:
	}
	return err
}

// stopForOperator stops a broker of the rolling restart that is under way.
func (e *Executor) stopForOperator(ctx context.Context, node int) error {
	at, err := e.hit(ctx, scenario.BrokerStop, node)
	if err != nil {
		return err
	}
	for _, t := range e.Tasks() {
		if t.Fault >= 0 && t.To.IsZero() && e.spec.Operated(&e.spec.Faults[t.Fault]) {
			e.note(t.Fault, func(a *Applied) { a.Asked = append(a.Asked, at) })
			break
		}
	}
	if _, err = e.site.Exited(ctx, node); err == nil {
		e.set(node, down)
	}
	return err
}

// sight is what an operator sees: the brokers' processes, and what one of them knows.
func (e *Executor) sight(ctx context.Context) (*operator.Sight, error) {
	serving, partitions, err := e.site.Layout(ctx)
	s := &operator.Sight{Brokers: make([]operator.Broker, len(e.site.Brokers()))}
	for i, node := range e.site.Brokers() {
		switch is := e.condition(node); {
		case e.isRemoved(node):
			s.Brokers[i] = operator.Removed
		case is == down:
			s.Brokers[i] = operator.Down
		case is != standing || !slices.Contains(serving, node):
			s.Brokers[i] = operator.Unready
		}
	}
	s.Copying = slices.ContainsFunc(e.Tasks(), func(t Task) bool {
		return t.replaces > 0 && t.To.IsZero() && s.Brokers[t.replaces-1] == operator.Serving
	})
	for _, p := range partitions {
		if p.Leader == 0 {
			s.Offline++
		} else if p.Leader != p.Replicas[0] && slices.Contains(p.ISR, p.Replicas[0]) && len(p.Replicas) == p.Copies {
			s.Misled++
		}
		if len(p.ISR) < p.Copies {
			s.UnderReplicated++
		}
	}
	if e.spec.Clusters[0].Operator.Strimzi {
		e.addStrimziChecks(ctx, s, partitions)
	}
	return s, err
}

// addStrimziChecks adds the state that Strimzi checks before it restarts a broker.
func (e *Executor) addStrimziChecks(ctx context.Context, s *operator.Sight, partitions []Partition) {
	s.Blocked = make([]bool, len(s.Brokers))
	for _, p := range partitions {
		minISR := e.minISR(p, time.Since(e.zero))
		for _, broker := range p.Replicas {
			if operator.BlocksRestart(len(p.Replicas), len(p.ISR), minISR, slices.Contains(p.ISR, broker)) {
				s.Blocked[broker-1] = true
			}
		}
	}
	if c := &e.spec.Clusters[0]; c.Controllers == 0 {
		for _, node := range c.VotingBrokers() {
			s.Voters = append(s.Voters, node+1)
		}
		s.ActiveController, _ = e.site.ActiveController(ctx) // 0 after an error, which delays the restart as it does in Strimzi
	}
}

// minISR is the min.insync.replicas of a partition's topic at a time of the run.
func (e *Executor) minISR(p Partition, now time.Duration) int {
	switch cluster := &e.spec.Clusters[0].Config; {
	case p.Name == "__transaction_state":
		return cluster.TransactionsMinISR
	case p.Topic >= len(e.spec.Topics):
		return cluster.OffsetsMinInsyncReplicas // the cluster's default for topics
	}
	minISR, since := e.spec.Topics[p.Topic].Config.MinInsyncReplicas, time.Duration(0)
	for i := range e.spec.Faults {
		f := &e.spec.Faults[i]
		if f.Kind != scenario.ConfigChange || f.Topic != p.Topic || f.At < since || f.At > now {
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
