package fault

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/harness/service"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// instancesOf are the processes of a service that a target names.
func (e *Executor) instancesOf(t *scenario.Target) (names []Client) {
	for n := 1; n <= e.spec.Services[t.Service].Instances; n++ {
		if t.Node == 0 || t.Node == n {
			names = append(names, Client{Service: true, Index: t.Service, Member: n})
		}
	}
	return names
}

// trouble makes instances slow, or has them answer with errors. One that is down is so when it is back.
func (e *Executor) trouble(i int, f *scenario.Fault) (healer, error) {
	at, err := e.changeTroubles(f, true)
	if err != nil {
		return nil, err
	}
	e.happened(i, at, nil)
	return func(context.Context) (time.Time, error) { return e.changeTroubles(f, false) }, nil
}

// changeTroubles begins or ends a fault, and tells each instance that it hits all that is wrong with it now.
func (e *Executor) changeTroubles(f *scenario.Fault, begins bool) (time.Time, error) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.ofServices = slices.DeleteFunc(e.ofServices, func(o *scenario.Fault) bool { return o == f })
	if begins {
		e.ofServices = append(e.ofServices, f)
	}
	for _, name := range e.instancesOf(&f.Target) {
		var all service.Trouble
		for _, o := range e.ofServices {
			if slices.Contains(e.instancesOf(&o.Target), name) {
				all = all.And(service.Trouble{Slow: o.Factor, Errors: o.Share})
			}
		}
		p, err := e.site.Client(name)
		if err == nil {
			err = p.Trouble(all)
		}
		if err != nil {
			return time.Time{}, err
		}
	}
	return time.Now(), nil
}
