package fault

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// lookInterval is how often a rolling restart looks whether it can go on.
const lookInterval = 100 * time.Millisecond

// headStart is how long before its time a process is started. An engine takes some tenths
// of a second for that, by which every fault would be longer than it is to be.
const headStart = time.Second

// servers breaks brokers or controllers.
func (e *Executor) servers(ctx context.Context, i int, f *scenario.Fault) (healer, error) {
	nodes, why, err := e.resolve(ctx, f, &f.Target)
	if err != nil {
		return nil, err
	}
	nodes = slices.DeleteFunc(nodes, func(n int) bool { return e.condition(n) != standing })
	if why == "" && len(nodes) == 0 {
		why = "its target is down already"
	}
	if why != "" {
		e.skip(i, why)
		return nil, nil //nolint:nilnil // a fault that hits nothing has nothing to heal
	}
	var first time.Time
	for _, n := range nodes {
		at, err := e.hit(ctx, f.Kind, n)
		if err != nil {
			return nil, err
		}
		if first.IsZero() {
			first = at
		}
	}
	e.happened(i, first, nodes)
	return func(ctx context.Context) (time.Time, error) {
		return e.repair(ctx, f.Kind, nodes, first.Add(f.Duration))
	}, nil
}

// hit does a fault to one server.
func (e *Executor) hit(ctx context.Context, kind scenario.FaultKind, node int) (at time.Time, err error) {
	switch kind { //nolint:exhaustive // begin sends no other kind here
	case scenario.BrokerPause:
		e.set(node, paused)
		return e.site.Pause(ctx, node)
	case scenario.BrokerStop:
		e.set(node, stopping)
		return e.site.Terminate(ctx, node)
	default:
	}
	e.set(node, down)
	if at, err = e.site.Kill(ctx, node); err == nil && kind == scenario.DiskLoss {
		err = e.site.LoseData(ctx, node)
	}
	return at, err
}

// repair brings servers back, at the moment due if that is still to come. One that is
// still stopping comes back when it has stopped.
func (e *Executor) repair(ctx context.Context, kind scenario.FaultKind, nodes []int, due time.Time) (last time.Time, err error) {
	for _, n := range nodes {
		switch {
		case e.condition(n) == standing: // it was replaced
			last = time.Now()
		case kind == scenario.BrokerPause:
			last, err = e.site.Resume(ctx, n)
		default:
			if e.condition(n) == stopping {
				if _, err = e.site.Exited(ctx, n); err != nil {
					return last, err
				}
			}
			last, err = e.start(ctx, n, due)
		}
		if err != nil {
			return last, err
		}
		e.set(n, standing)
	}
	return last, nil
}

// start starts a process that is to begin at the moment due. Until then it is frozen.
func (e *Executor) start(ctx context.Context, node int, due time.Time) (time.Time, error) {
	at, err := e.site.Start(ctx, node)
	if err != nil || !time.Now().Before(due) {
		return at, err
	}
	if _, err := e.site.Pause(ctx, node); err != nil {
		return at, err
	}
	SleepUntil(ctx, due)
	return e.site.Resume(ctx, node)
}

// rolling restarts brokers one after the other: stop one, start it when its time
// away is over, wait until it serves, pause, go on.
func (e *Executor) rolling(ctx context.Context, i int, f *scenario.Fault) error {
	nodes, why, err := e.resolve(ctx, f, &f.Target)
	if err != nil {
		return err
	}
	if why != "" {
		e.skip(i, why)
		return nil
	}
	if nodes = slices.DeleteFunc(nodes, e.isRemoved); e.operator != nil {
		e.askOperator(i, f, nodes)
		return nil
	}
	for k, n := range nodes {
		if !e.await(ctx, func() (bool, error) { return e.condition(n) == standing, nil }) {
			return nil
		}
		at, err := e.hit(ctx, scenario.BrokerStop, n)
		if err != nil {
			return err
		}
		if k == 0 {
			e.happened(i, at, nodes)
		}
		e.note(i, func(a *Applied) { a.Asked = append(a.Asked, at) })
		gone, err := e.site.Exited(ctx, n)
		if err != nil {
			return err
		}
		e.set(n, down)
		if !SleepUntil(ctx, gone.Add(f.Duration-headStart)) {
			return nil
		}
		if at, err = e.start(ctx, n, gone.Add(f.Duration)); err != nil {
			return err
		}
		e.set(n, standing)
		if !e.await(ctx, func() (bool, error) { return e.site.Serving(ctx, n) }) || !SleepUntil(ctx, time.Now().Add(f.Pause)) {
			return nil
		}
		e.note(i, func(a *Applied) { a.Healed = at })
	}
	return nil
}

// await waits until a condition holds; false when ctx ended first. What cannot be
// asked now is asked again.
func (e *Executor) await(ctx context.Context, holds func() (bool, error)) bool {
	for {
		if yes, err := holds(); err == nil && yes {
			return true
		}
		if !SleepUntil(ctx, time.Now().Add(lookInterval)) {
			return false
		}
	}
}

// link cuts, thins out or delays what passes between two sides.
func (e *Executor) link(ctx context.Context, i int, f *scenario.Fault) (healer, error) {
	sides, why, err := e.sides(ctx, f)
	if err != nil {
		return nil, err
	}
	if why != "" {
		e.skip(i, why)
		return nil, nil //nolint:nilnil // a fault that hits nothing has nothing to heal
	}
	var t Trouble
	switch {
	case f.Kind == scenario.NetworkDelay:
		t, err = e.site.Delay(ctx, sides[0], sides[1], f.Delay, f.Jitter)
	case f.Kind == scenario.NetworkLoss && f.Loss < 1:
		t, err = e.site.Lose(ctx, sides[0], sides[1], f.Loss)
	default:
		t, err = e.site.Cut(ctx, sides[0], sides[1])
	}
	if err != nil {
		return nil, err
	}
	e.mutex.Lock()
	e.troubles = append(e.troubles, t)
	e.mutex.Unlock()
	e.happened(i, t.Since(), nodesOf(sides[0], e.site.Brokers()))
	return func(ctx context.Context) (time.Time, error) {
		e.mutex.Lock()
		e.troubles = slices.DeleteFunc(e.troubles, func(o Trouble) bool { return o == t })
		e.mutex.Unlock()
		return t.Heal(ctx)
	}, nil
}

// nodesOf are the brokers among parties.
func nodesOf(parties []Party, brokers []int) (nodes []int) {
	for _, p := range parties {
		if !p.Clients && slices.Contains(brokers, p.Node) {
			nodes = append(nodes, p.Node)
		}
	}
	return nodes
}

// sides are the parties on both sides of a network fault; a single target stands
// against everybody else.
func (e *Executor) sides(ctx context.Context, f *scenario.Fault) (sides [2][]Party, why string, err error) {
	if len(f.Between[0]) == 0 {
		sides[0], why, err = e.parties(ctx, f, []scenario.Target{f.Target})
		for _, n := range e.everybody() {
			sides[1] = append(sides[1], Party{Node: n})
		}
		sides[1] = slices.DeleteFunc(append(sides[1], Party{Clients: true}), func(p Party) bool { return slices.Contains(sides[0], p) })
		return sides, why, err
	}
	for s := range sides {
		if sides[s], why, err = e.parties(ctx, f, f.Between[s]); why != "" || err != nil {
			return sides, why, err
		}
	}
	return sides, "", nil
}

// parties are those that a list of targets names.
func (e *Executor) parties(ctx context.Context, f *scenario.Fault, targets []scenario.Target) (list []Party, why string, err error) {
	for k := range targets {
		if targets[k].Kind == scenario.TargetClients {
			list = append(list, Party{Clients: true})
			continue
		}
		nodes, why, err := e.resolve(ctx, f, &targets[k])
		if why != "" || err != nil {
			return nil, why, err
		}
		for _, n := range nodes {
			list = append(list, Party{Node: n})
		}
	}
	return list, "", nil
}

// everybody are all nodes, each once.
func (e *Executor) everybody() []int {
	all := append(slices.Clone(e.site.Brokers()), e.site.Controllers()...)
	slices.Sort(all)
	return slices.Compact(all)
}

// resolve finds the nodes that a fault's target names now, or says why there is none.
func (e *Executor) resolve(ctx context.Context, f *scenario.Fault, t *scenario.Target) (nodes []int, why string, err error) {
	switch t.Kind {
	case scenario.TargetBroker, scenario.TargetController:
		return []int{t.Node}, "", nil
	case scenario.TargetActiveController:
		n, err := e.site.ActiveController(ctx)
		if err == nil && n == 0 {
			why = "no controller is active"
		}
		return []int{n}, why, err
	case scenario.TargetLeaderOf, scenario.TargetFollowerOf:
		return e.replica(ctx, t)
	case scenario.TargetRandomBroker:
		up := slices.DeleteFunc(slices.Clone(e.site.Brokers()), func(n int) bool { return e.condition(n) != standing })
		if len(up) == 0 {
			return nil, "no broker is up", nil
		}
		return []int{up[e.pick(len(up))]}, "", nil
	case scenario.TargetEach, scenario.TargetCluster:
		return slices.Clone(e.site.Brokers()), "", nil
	case scenario.TargetRack:
		for _, b := range e.spec.Clusters[0].Brokers {
			if b.Rack == t.Rack {
				nodes = append(nodes, b.ID)
			}
		}
		return append(nodes, f.TakenAlong(&e.spec.Clusters[0], t)...), "", nil
	case scenario.NoTarget, scenario.TargetMember, scenario.TargetProducer, scenario.TargetClients, scenario.TargetService, scenario.TargetNode:
	}
	return nil, "", errors.New("its target names no broker and no controller")
}

// replica finds the broker that leads a partition, or the first live one that
// follows.
func (e *Executor) replica(ctx context.Context, t *scenario.Target) (nodes []int, why string, err error) {
	leader, replicas, err := e.site.Leader(ctx, t.Topic, t.Partition)
	if err != nil {
		return nil, "", err
	}
	if t.Kind == scenario.TargetLeaderOf {
		if leader == 0 {
			return nil, "the partition has no leader", nil
		}
		return []int{leader}, "", nil
	}
	for _, n := range replicas {
		if n != leader && e.condition(n) == standing {
			return []int{n}, "", nil
		}
	}
	return nil, "the partition has no live follower", nil
}
