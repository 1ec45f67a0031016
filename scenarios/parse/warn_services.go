package parse

import "github.com/kafkasim/kafkasim/scenarios/diag"

// warnAboutServices warns about services that are never called and retry buffers that are never
// used.
func (s *resolver) warnAboutServices() {
	if len(s.spec.Services) == 0 {
		return
	}
	var called []int
	for i := range s.spec.Requests {
		q := &s.spec.Requests[i]
		called = append(called, q.EntryServices()...)
		if q.Rollout != nil {
			s.warnAboutRollout(&s.file.requestSources.val[i].val.rollout.val)
		}
		if f := &s.file.requestSources.val[i].val; f.retryBufferSize.isSet() && (q.Retries == 0 || q.Backoff == 0) {
			s.warn(diag.RetryBufferUnused, f.retryBufferSize.node.Position,
				"the buffer of %s has no effect: it holds requests that wait for a retry, "+
					"which requires both retries and backoff", q.Name)
		}
	}
	s.warnAboutUnseenWrongResults(called)
	for g := range s.spec.Groups {
		called = append(called, s.spec.Groups[g].Processing.Calls...)
	}
	for i, calls := range s.spec.CallFanOut(called...) {
		if calls == 0 {
			s.warn(diag.ServiceNeverCalled, s.file.services.val[i].pos,
				"the service %s is never called; add it to the calls of a service or group, or send requests to it",
				s.spec.Services[i].Name)
		}
	}
}
