package scenarios

import "slices"

// warnOfClientLinks warns of a network fault with a service on one side and clients on the other.
// Only connections to brokers and controllers are simulated, so the calls between them get through.
func (s *resolver) warnOfClientLinks(f *Fault, at place) {
	isClient := func(t Target) bool { return t.NamesClients() || t.Kind == TargetClients }
	for side := range f.Between {
		i := slices.IndexFunc(f.Between[side], func(t Target) bool { return t.Kind == TargetService })
		if i >= 0 && slices.ContainsFunc(f.Between[1-side], isClient) {
			s.doubt(at, "this %s does not affect calls to or from %s, because network faults apply only to connections to Kafka; use service_slow or service_errors for calls",
				f.Kind, s.spec.TargetWords(&f.Between[side][i]))
			return
		}
	}
}

// warnOfLastingChange warns of a config_change with a duration, which nothing undoes.
func (s *resolver) warnOfLastingChange(f *Fault, at place) {
	if f.Kind == ConfigChange && f.Duration != Forever {
		s.doubt(at, "the duration of this config_change is ignored, and the settings stay until the end; add a second config_change that restores them")
	}
}
