package tally

import "github.com/kafkasim/kafkasim/scenarios/scenario/metricname"

// addServiceMetrics adds the outcomes of service requests and the utilization of each service.
func (c *Counts) addServiceMetrics(l *metricValueList) {
	var all RequestCounts
	for i := range c.RequestCountsByCaller {
		r := &c.RequestCountsByCaller[i]
		// If a request never reaches Kafka, its write is visible once it is answered, so reuse the latency.
		if len(c.Spec.ReachablePublishingServices(c.Spec.Requests[i].EntryServices()...)) == 0 {
			r.TimeUntilWriteVisible = r.Latency
		}
		all.Add(r)
	}
	l.addRequestCounts("", &all, len(c.RequestCountsByCaller) > 0)
	for i := range c.RequestCountsByCaller {
		l.addRequestCounts(metricname.OfCaller(c.Spec.Requests[i].Name), &c.RequestCountsByCaller[i], true)
	}
	for i := range c.Services {
		l.addRatio(metricname.ServiceBusy, metricname.OfService(c.Spec.Services[i].Name),
			c.Services[i].BusyThreadSeconds, c.Services[i].AvailableThreadSeconds)
	}
}

func (l *metricValueList) addRequestCounts(label string, r *RequestCounts, observed bool) {
	for _, c := range []struct {
		name  string
		count int64
	}{
		{"total", r.Total},
		{"answered", r.Answered},
		{"failed", r.Failed},
		{"dropped", r.Dropped},
		{"in_flight_at_end", r.InFlight},
	} {
		l.addOptionalValue("requests."+c.name, label, float64(c.count), observed)
	}
	l.addRatio(metricname.RequestsAvailability, label, float64(r.Answered), float64(r.Answered+r.Failed+r.Dropped))
	l.addDistribution(metricname.RequestsLatency, label, &r.Latency)
	l.addDistribution(metricname.ViewAge, label, &r.TimeUntilWriteVisible)
}
