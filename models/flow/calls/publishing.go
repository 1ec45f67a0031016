package calls

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// OfferedRateCurveOf returns a producer's record rate. For a producer that belongs to a service, this is
// the rate that the healthy service publishes.
func OfferedRateCurveOf(p *setup.Scenario, producer int) *workload.Curve {
	if s := p.Spec.ServiceOwningProducer(producer); s >= 0 {
		return p.ServiceModel.BaselinePublishRate(s)
	}
	if p.Spec.Producers[producer].Arrivals == scenario.SendAfterAck {
		return producers.EstimateSynchronousRate(p, producer)
	}
	return workload.NewCurve(p.Spec.Producers[producer].Rate, p.Spec.Duration)
}

// SetPublishRates sets the rate of each service's producer. It is the sum of the records that requests
// cause, which fromRequests returns, and those that groups cause.
func SetPublishRates(p *setup.Scenario, fromRequests func(service int) *workload.Curve) {
	for i := range p.Spec.Services {
		producer := p.Spec.Services[i].Publishes
		if producer == nil {
			continue
		}
		curve := fromRequests(i)
		for g, processed := range p.PublishingGroups.ProcessedRateByGroup {
			if calls := p.Spec.CallFanOut(p.Spec.Groups[g].Processing.Calls...)[i]; calls > 0 {
				curve = addStepCurves(curve, processed, calls)
			}
		}
		p.SetProducerRate(*producer, curve)
		if quota := p.Clients[*producer].Quota; quota != nil {
			producers.Throttle(p, *producer, quota)
		}
	}
}

// WithPublishRates returns a copy of the scenario on which SetPublishRates was called.
func WithPublishRates(
	p *setup.Scenario, processedRateByGroup []*workload.Curve, fromRequests func(service int) *workload.Curve,
) *setup.Scenario {
	clone := *p
	clone.Clients = slices.Clone(p.Clients)
	clone.Streams = slices.Clone(p.Streams)
	clone.PublishingGroups.ProcessedRateByGroup = processedRateByGroup
	SetPublishRates(&clone, fromRequests)
	return &clone
}

// addStepCurves returns a + weight × b for two piecewise constant curves.
func addStepCurves(a, b *workload.Curve, weight float64) *workload.Curve {
	times := slices.Concat(a.Breakpoints(), b.Breakpoints(), []sim.Time{a.End(), b.End()})
	slices.Sort(times)
	var sum recordstream.CurveBuilder
	for _, at := range slices.Compact(times)[1:] {
		from := sum.End()
		records := a.Integral(at) - a.Integral(from) + float64(weight*(b.Integral(at)-b.Integral(from)))
		sum.Add(timespan.Span{From: from, To: at}, records)
	}
	return sum.Curve()
}

// ConfigureServiceModel passes the groups' peak rates and the limits of the services' producers to
// the service model.
func ConfigureServiceModel(p *setup.Scenario) {
	if p.ServiceModel == nil {
		return
	}
	p.ServiceModel.ScaleDown(func(g int) float64 { return p.PeakGroupInputRate(&p.Spec.Groups[g]) })
	for i := range p.Spec.Services {
		if p.Spec.Services[i].Publishes != nil {
			p.ServiceModel.SetPublishLimit(i, quotaPublishLimit(p, i))
		}
	}
}
