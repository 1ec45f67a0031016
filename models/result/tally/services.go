package tally

// addServiceMetrics adds the outcomes of service requests and the utilization of each service.
func (c *Counts) addServiceMetrics(l *observationList) {
	var all RequestCounts
	for i := range c.Requests {
		r := &c.Requests[i]
		if len(c.Spec.ReachablePublishingServices(c.Spec.Requests[i].To)) == 0 { // without Kafka in the path, a write is visible as soon as it is answered
			r.TimeUntilWriteVisible = r.Latency
		}
		all.add(r)
	}
	l.addRequestCounts("", &all, len(c.Requests) > 0)
	for i := range c.Requests {
		l.addRequestCounts(FormatLabel("caller", c.Spec.Requests[i].Name), &c.Requests[i], true)
	}
	for i := range c.Services {
		l.addRatio("service.busy", FormatLabel("service", c.Spec.Services[i].Name), c.Services[i].BusySeconds, c.Services[i].ThreadSeconds)
	}
}

func (l *observationList) addRequestCounts(label string, r *RequestCounts, observed bool) {
	for _, c := range []struct {
		name  string
		count int64
	}{
		{"total", r.Total}, {"answered", r.Answered}, {"failed", r.Failed}, {"dropped", r.Dropped}, {"in_flight_at_end", r.InFlight},
	} {
		l.addOptionalValue("requests."+c.name, label, float64(c.count), observed)
	}
	l.addRatio("requests.availability", label, float64(r.Answered), float64(r.Answered+r.Failed+r.Dropped))
	l.addDistribution("requests.latency", label, &r.Latency)
	l.addDistribution("view.age", label, &r.TimeUntilWriteVisible)
}
