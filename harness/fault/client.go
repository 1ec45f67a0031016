package fault

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// clients does a fault to client processes.
func (e *Executor) clients(i int, f *scenario.Fault) (healer, error) {
	var hit []Process
	var first time.Time
	for _, name := range e.clientsOf(&f.Target) {
		p, err := e.site.Client(name)
		if err != nil {
			return nil, err
		}
		if !p.Running() {
			continue
		}
		at, err := breakClient(p, f)
		if err != nil {
			return nil, err
		}
		if first.IsZero() {
			first = at
		}
		hit = append(hit, p)
	}
	if len(hit) == 0 {
		e.skip(i, "its target is down already")
		return nil, nil //nolint:nilnil // a fault that hits nothing has nothing to heal
	}
	e.happened(i, first, nil)
	return func(context.Context) (last time.Time, err error) {
		for _, p := range hit {
			if last, err = healClient(p, f.Kind); err != nil {
				return last, err
			}
		}
		return last, nil
	}, nil
}

// clientsOf are the client processes that a target names; the instances of a
// producer are one process.
func (e *Executor) clientsOf(t *scenario.Target) (names []Client) {
	if t.Kind == scenario.TargetProducer {
		return []Client{{Producer: true, Index: t.Producer}}
	}
	if t.Kind == scenario.TargetService {
		return e.instancesOf(t)
	}
	one := t.Kind == scenario.TargetMember
	for g := range e.spec.Groups {
		for m := range e.spec.Groups[g].Members {
			if !one || g == t.Group && (t.Node == 0 || t.Node == m+1) {
				names = append(names, Client{Index: g, Member: m + 1})
			}
		}
	}
	return names
}

// deploy restarts the pods of a group one after the other. The pause begins when all consumers of a
// pod have joined again. Each consumer is a process of its own.
func (e *Executor) deploy(ctx context.Context, i int, f *scenario.Fault) error {
	for k, names := range slices.Collect(slices.Chunk(e.clientsOf(&f.Target), e.spec.Groups[f.Target.Group].PerPod())) {
		pod, at, err := e.stopPod(names)
		if err != nil {
			return err
		}
		if k == 0 {
			e.happened(i, at, nil)
		}
		stopped := func() (bool, error) { return !slices.ContainsFunc(pod, Process.Running), nil }
		if !e.await(ctx, stopped) || !SleepUntil(ctx, time.Now().Add(f.Duration)) {
			return nil
		}
		for _, p := range pod {
			at, err := p.Start()
			if err != nil {
				return err
			}
			e.note(i, func(a *Applied) { a.Healed = at })
		}
		joined := func() (bool, error) {
			return !slices.ContainsFunc(pod, func(p Process) bool { return !p.Joined() && p.Running() }), nil
		}
		if !e.await(ctx, joined) || !SleepUntil(ctx, time.Now().Add(f.Pause)) {
			return nil
		}
	}
	return nil
}

// stopPod asks the consumers of a pod to leave, and returns them and the time of the first request.
func (e *Executor) stopPod(names []Client) (pod []Process, first time.Time, err error) {
	for _, name := range names {
		p, err := e.site.Client(name)
		if err != nil {
			return nil, first, err
		}
		at, err := p.Leave()
		if err != nil {
			return nil, first, err
		}
		if pod = append(pod, p); len(pod) == 1 {
			first = at
		}
	}
	return pod, first, nil
}

func breakClient(p Process, f *scenario.Fault) (time.Time, error) {
	switch f.Kind { //nolint:exhaustive // begin sends no other kind here
	case scenario.ConsumerCrash, scenario.ProducerCrash, scenario.ServiceCrash:
		return p.Kill()
	case scenario.ConsumerPause:
		return p.Pause()
	case scenario.ConsumerStop:
		return p.Leave()
	case scenario.SlowDownstream:
		return p.Slow(f.Factor)
	default:
		return time.Time{}, fmt.Errorf("%s is no fault of a client", f.Kind)
	}
}

func healClient(p Process, kind scenario.FaultKind) (time.Time, error) {
	switch kind { //nolint:exhaustive // as above
	case scenario.ConsumerPause:
		return p.Resume()
	case scenario.SlowDownstream:
		return p.Slow(1)
	default:
		return p.Start()
	}
}
