package fault

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// An Admin is what whoever operates a cluster asks of it.
type Admin interface {
	// Layout is the brokers that are not fenced, and the partitions of all topics, Kafka's own too, topic by topic.
	Layout(ctx context.Context) (serving []int, partitions []Partition, err error)
	// Reassign asks for other replicas of partitions.
	Reassign(ctx context.Context, to []Partition) error
	// Throttle limits what some replicas send as leaders, and what others fetch, until lift is called.
	Throttle(ctx context.Context, rate unit.ByteRate, leaders, followers []Partition) (lift func(context.Context) error, err error)
	// Elect asks for the preferred leaders.
	Elect(ctx context.Context) error
}

// A Partition is one as brokers tell it.
type Partition struct {
	Name          string // of its topic
	Topic, Number int    // beyond Spec.Topics: one of Kafka's own
	Leader        int    // 0: none
	Replicas, ISR []int
	Copies        int // how many replicas it has without a reassignment
}

func (p Partition) on(replicas []int) Partition {
	p.Replicas = replicas
	return p
}

func (p Partition) is(other Partition) bool { return p.Name == other.Name && p.Number == other.Number }

// A Task is a move of data or an operator's rolling restart.
type Task struct {
	Fault    int       // in Spec.Faults; -1: the operator replaces a broker
	From, To time.Time // To is zero if it did not end
	replaces int       // the broker; 0: none
}

// Tasks are those so far.
func (e *Executor) Tasks() []Task {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return slices.Clone(e.tasks)
}

func (e *Executor) beginTask(t Task) (number int) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.tasks = append(e.tasks, t)
	return len(e.tasks) - 1
}

func (e *Executor) endTask(number int) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.tasks[number].To = time.Now()
}

// liftPatience is how long it may take to lift a throttle when the run is over.
const liftPatience = 15 * time.Second

// throttled does a task under a throttle, which does not outlast it. The time that it takes to set one is not the task's.
func (e *Executor) throttled(ctx context.Context, task int, rate unit.ByteRate, leaders, followers []Partition, do func() error) error {
	if rate == scenario.Unthrottled {
		return do()
	}
	asked := time.Now()
	lift, err := e.site.Throttle(ctx, rate, leaders, followers)
	if err != nil {
		return err
	}
	e.mutex.Lock()
	e.tasks[task].From = e.tasks[task].From.Add(time.Since(asked))
	e.mutex.Unlock()
	err = do()
	lifting, cancel := context.WithTimeout(context.WithoutCancel(ctx), liftPatience)
	defer cancel()
	return errors.Join(err, lift(lifting))
}

// settledLayout waits until no partition is being reassigned, and returns all; false when ctx ended first.
func (e *Executor) settledLayout(ctx context.Context, matters func(Partition) bool) (all []Partition, settled bool) {
	settled = e.await(ctx, func() (_ bool, err error) {
		_, all, err = e.site.Layout(ctx)
		return !slices.ContainsFunc(all, func(p Partition) bool { return len(p.Replicas) > p.Copies && matters(p) }), err
	})
	return all, settled
}

// reassign moves partitions as the models plan it, and waits until they have arrived.
func (e *Executor) reassign(ctx context.Context, i int, f *scenario.Fault) error {
	task := e.beginTask(Task{Fault: i, From: time.Now()})
	all, settled := e.settledLayout(ctx, func(p Partition) bool { return f.Move.Topics == nil || slices.Contains(f.Move.Topics, p.Topic) })
	if !settled {
		return nil
	}
	placed, topics := make([][]int, len(all)), make([]int, len(all))
	for p := range all {
		placed[p], topics[p] = all[p].Replicas, all[p].Topic
	}
	var from, to, gains []Partition
	for p, replicas := range scenario.Reassigned(e.spec, f, placed, topics) {
		if replicas != nil {
			from, to = append(from, all[p]), append(to, all[p].on(replicas))
			gains = append(gains, all[p].on(slices.DeleteFunc(slices.Clone(replicas), func(b int) bool { return slices.Contains(placed[p], b) })))
		}
	}
	named := f.Move.Fill
	if f.Kind == scenario.RemoveBroker {
		named = []int{f.Target.Node}
	}
	e.happened(i, time.Now(), named)
	return e.throttled(ctx, task, f.Move.Throttle, from, gains, func() error {
		if err := e.site.Reassign(ctx, to); err != nil || !e.awaitAll(ctx, to, func(is, want Partition) bool { return slices.Equal(is.Replicas, want.Replicas) }) {
			return err
		}
		e.endTask(task)
		if f.Kind != scenario.RemoveBroker {
			return nil
		}
		return e.remove(ctx, f.Target.Node)
	})
}

// awaitAll waits until each of some partitions is as wanted; false when ctx ended first.
func (e *Executor) awaitAll(ctx context.Context, wanted []Partition, arrived func(is, want Partition) bool) bool {
	wanted = slices.Clone(wanted)
	return e.await(ctx, func() (bool, error) {
		_, all, err := e.site.Layout(ctx)
		wanted = slices.DeleteFunc(wanted, func(want Partition) bool {
			at := slices.IndexFunc(all, want.is)
			return at >= 0 && arrived(all[at], want)
		})
		return len(wanted) == 0, err
	})
}

// remove stops a broker that nobody is to miss.
func (e *Executor) remove(ctx context.Context, node int) error {
	e.mutex.Lock()
	e.removed = append(e.removed, node)
	e.mutex.Unlock()
	if e.condition(node) != standing {
		return nil
	}
	_, err := e.hit(ctx, scenario.BrokerStop, node)
	return err
}

func (e *Executor) isRemoved(node int) bool {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return slices.Contains(e.removed, node)
}

// replaceTarget replaces the broker that a fault names.
func (e *Executor) replaceTarget(ctx context.Context, i int, f *scenario.Fault) error {
	nodes, why, err := e.resolve(ctx, f, &f.Target)
	if why != "" {
		e.skip(i, why)
	}
	if why != "" || err != nil {
		return err
	}
	e.happened(i, time.Now(), nodes)
	return e.replace(ctx, e.beginTask(Task{Fault: i, From: time.Now(), replaces: nodes[0]}), f.Move)
}

// replace ends the broker of a task, starts it without its data, and waits until it is in sync again.
func (e *Executor) replace(ctx context.Context, task int, move *scenario.Move) error {
	t := e.Tasks()[task]
	node := t.replaces
	all, settled := e.settledLayout(ctx, func(Partition) bool { return false })
	if !settled {
		return nil
	}
	var others, own []Partition
	for _, p := range all {
		if slices.Contains(p.Replicas, node) {
			others, own = append(others, p.on(slices.DeleteFunc(slices.Clone(p.Replicas), func(b int) bool { return b == node }))), append(own, p.on([]int{node}))
		}
	}
	return e.throttled(ctx, task, move.Throttle, others, own, func() error {
		if err := e.empty(ctx, node); err != nil || !SleepUntil(ctx, time.Now().Add(move.Away)) {
			return err
		}
		at, err := e.site.Start(ctx, node)
		if err != nil {
			return err
		}
		if e.set(node, standing); t.Fault >= 0 {
			e.note(t.Fault, func(a *Applied) { a.Healed = at })
		}
		gone := func() (bool, error) { is, err := e.site.Serving(ctx, node); return !is, err } // its last life is fenced first
		if e.await(ctx, gone) && e.await(ctx, func() (bool, error) { return e.site.Serving(ctx, node) }) &&
			e.awaitAll(ctx, own, func(is, _ Partition) bool {
				return slices.Contains(is.ISR, node) || !slices.Contains(is.Replicas, node)
			}) {
			e.endTask(task)
		}
		return nil
	})
}

// empty ends a broker, in order if it runs, and takes its data away.
func (e *Executor) empty(ctx context.Context, node int) (err error) {
	switch e.condition(node) {
	case standing:
		_, err = e.hit(ctx, scenario.BrokerStop, node)
	case paused:
		_, err = e.hit(ctx, scenario.BrokerCrash, node)
	case stopping, down:
	}
	if err == nil && e.condition(node) == stopping {
		_, err = e.site.Exited(ctx, node)
	}
	if err != nil {
		return err
	}
	e.set(node, down)
	return e.site.LoseData(ctx, node)
}
