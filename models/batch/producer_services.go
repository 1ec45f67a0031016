package batch

import (
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// changeServices begins or ends what a fault does to the instances that it names. One that dies takes its producer along.
func (cl *clients) changeServices(now sim.Time, f *scenario.Fault, begins bool) {
	t := services.TroubleOf(f)
	spec := &cl.plan.spec.Services[f.Target.Service]
	for n := range spec.Instances {
		if f.Target.Node != 0 && f.Target.Node != n+1 {
			continue
		}
		publishes, writer := t.Down && spec.Publishes != nil, cl.publishers[f.Target.Service].first+producerID(n)
		if begins {
			cl.services.Break(now, f.Target.Service, n, t)
			if publishes {
				cl.crashProducer(now, writer)
			}
			continue
		}
		cl.services.Heal(f.Target.Service, n, t)
		if publishes {
			cl.restartProducer(now, writer)
		}
	}
}
