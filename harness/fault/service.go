package fault

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/harness/service"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (e *Executor) targetServiceInstances(t *scenario.Target) (refs []ClientRef) {
	for n := 1; n <= e.spec.Services[t.Service].Instances; n++ {
		if t.Node == 0 || t.Node == n {
			refs = append(refs, ClientRef{IsService: true, SpecIndex: t.Service, MemberNumber: n})
		}
	}
	return refs
}

// injectServiceFault makes service instances slow or makes them return errors. An instance that is
// down is affected once it restarts.
func (e *Executor) injectServiceFault(i int, f *scenario.Fault) (healFunc, error) {
	at, err := e.updateServiceFaults(f, true)
	if err != nil {
		return nil, err
	}
	e.recordFaultInjected(i, at, nil)
	return func(context.Context) (time.Time, error) { return e.updateServiceFaults(f, false) }, nil
}

// updateServiceFaults activates or deactivates an injected service slowdown or error fault. It then
// sends each targeted service instance the combined effect of all faults that are active on that
// instance.
func (e *Executor) updateServiceFaults(f *scenario.Fault, active bool) (time.Time, error) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.activeServiceFaults = slices.DeleteFunc(e.activeServiceFaults, func(o *scenario.Fault) bool { return o == f })
	if active {
		e.activeServiceFaults = append(e.activeServiceFaults, f)
	}
	for _, ref := range e.targetServiceInstances(&f.Target) {
		var combined service.Degradation
		for _, o := range e.activeServiceFaults {
			if slices.Contains(e.targetServiceInstances(&o.Target), ref) {
				combined = combined.Combine(service.Degradation{Slow: o.Factor, Errors: o.Share})
			}
		}
		p, err := e.testbed.ClientProcess(ref)
		if err == nil {
			err = p.SetServiceFault(combined)
		}
		if err != nil {
			return time.Time{}, err
		}
	}
	return time.Now(), nil
}
