package fault

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// cpuSlowdowns holds the active slow_cpu faults. As in the models, the latest one of a broker applies.
type cpuSlowdowns struct {
	mutex  sync.Mutex     // held until the testbed has applied a change
	active []*cpuSlowdown // in the order of injection
}

type cpuSlowdown struct {
	brokers []int
	factor  float64
}

// injectSlowCPU slows down the brokers that a fault targets. A broker that is down is affected once it restarts.
func (e *Executor) injectSlowCPU(ctx context.Context, i int, f *scenario.Fault) (healFunc, error) {
	brokers, skipReason, err := e.resolveTargetNodes(ctx, f, &f.Target)
	if skipReason == "" && len(brokers) == 0 {
		skipReason = "its target has no broker"
	}
	switch {
	case err != nil:
		return nil, err
	case skipReason != "":
		e.recordFaultSkipped(i, skipReason)
		return nil, nil
	}
	slowdown := &cpuSlowdown{brokers, f.Factor}
	at, err := e.slowdowns.update(ctx, e.testbed, slowdown, true)
	if err != nil {
		return nil, err
	}
	e.recordFaultInjected(i, at, brokers)
	return func(ctx context.Context) (time.Time, error) {
		return e.slowdowns.update(ctx, e.testbed, slowdown, false)
	}, nil
}

// update begins or ends a slowdown, and returns when that took effect on the first of its brokers.
func (s *cpuSlowdowns) update(ctx context.Context, testbed Testbed, x *cpuSlowdown, isActive bool) (time.Time, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.active = slices.DeleteFunc(s.active, func(other *cpuSlowdown) bool { return other == x })
	if isActive {
		s.active = append(s.active, x)
	}
	times, err := applyToNodes(x.brokers, func(broker int) (time.Time, error) {
		return testbed.SetCPUSlowdown(ctx, broker, s.factorOf(broker))
	})
	return times[0], err
}

func (s *cpuSlowdowns) factorOf(broker int) float64 {
	for _, x := range slices.Backward(s.active) {
		if slices.Contains(x.brokers, broker) {
			return x.factor
		}
	}
	return 1
}

// endAll ends the remaining slowdowns. It must not run concurrently with update.
func (s *cpuSlowdowns) endAll(ctx context.Context, testbed Testbed) error {
	var errs []error
	for len(s.active) > 0 {
		_, err := s.update(ctx, testbed, s.active[0], false)
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}
