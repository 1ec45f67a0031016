package tally

// services lists what became of requests, and how busy services were.
func (s *Sheet) services(l *list) {
	var all Requests
	for i := range s.Requests {
		r := &s.Requests[i]
		if len(s.Spec.PublishersBehind(s.Spec.Requests[i].To)) == 0 { // stores have it when it is answered
			r.Age = r.Latency
		}
		all.add(r)
	}
	l.requests("", &all, len(s.Requests) > 0)
	for i := range s.Requests {
		l.requests(Label("caller", s.Spec.Requests[i].Name), &s.Requests[i], true)
	}
	for i := range s.Services {
		l.ratio("service.busy", Label("service", s.Spec.Services[i].Name), s.Services[i].Busy, s.Services[i].Threads)
	}
}

func (l *list) requests(label string, r *Requests, some bool) {
	for _, c := range []struct {
		name  string
		count int64
	}{
		{"total", r.Total}, {"answered", r.Answered}, {"failed", r.Failed}, {"dropped", r.Dropped}, {"in_flight_at_end", r.InFlight},
	} {
		l.maybe("requests."+c.name, label, float64(c.count), some)
	}
	l.ratio("requests.availability", label, float64(r.Answered), float64(r.Answered+r.Failed+r.Dropped))
	l.distribution("requests.latency", label, &r.Latency)
	l.distribution("view.age", label, &r.Age)
}
