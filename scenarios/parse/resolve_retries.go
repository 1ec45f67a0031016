package parse

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// failing is what a file says of records that fail; nil: none does.
func (s *resolver) failing(f *fileProcessing) *scenario.Failing {
	if !f.failures.given() && !(f.calls.given() && (f.onFailure.given() || f.retries.given())) {
		for _, key := range []*node{f.onFailure.node, f.retries.node} {
			if key != nil {
				s.problem(key.at, "this is about records whose processing fails, and none does; add failures: {share: 0.5 %%, lasts: 20 s}, or remove it")
			}
		}
		return nil
	}
	out := &scenario.Failing{Share: f.failures.is.share.is, Lasts: f.failures.is.lasts.is, Then: f.onFailure.or(scenario.Block)}
	again := out.Then == scenario.Block || out.Then == scenario.RetryTopic
	switch r := &f.retries; {
	case r.given() && !again:
		s.problem(r.node.at, "retries: with on_failure: %s a record is not tried again; remove it, or write on_failure: block or retry_topic", out.Then)
	case out.Then == scenario.RetryTopic && !r.given():
		s.problem(f.onFailure.node.at, "on_failure: retry_topic needs to know when to try again; add retries: {after: [10 s, 1 min], then: dead_letter}")
	case r.known:
		for _, pause := range r.is.after.is {
			out.Pauses = append(out.Pauses, pause.is)
		}
		out.Last = r.is.then.is
		if len(out.Pauses) == 0 && r.is.after.known {
			s.problem(r.is.after.node.at, "after: it is empty; write the pause before each further try, as in [10 s, 1 min]")
		}
	}
	if out.Then == scenario.Block && out.Last == scenario.Block && len(out.Pauses) > 0 && slices.Max(out.Pauses) == 0 {
		out.Pauses, out.Last = nil, 0 // at once, for ever: as without retries
	}
	return out
}

// backoffs sets how each group with blocking retries waits, according to its framework. The
// framework is either named by the group or known from the defaults that its file has given it.
func (s *resolver) backoffs() {
	for i := range s.spec.Groups {
		g, named := &s.spec.Groups[i], &s.file.consumers.is[i].is.framework
		f := g.Processing.Failing
		if f == nil || f.Then != scenario.Block || len(f.Pauses) == 0 || slices.Max(f.Pauses) == 0 {
			continue
		}
		uses := func(of framework) bool {
			if named.known {
				return frameworkNamed(named.node.text).name == of.name
			}
			return slices.ContainsFunc(g.Settings, func(x scenario.Setting) bool { return x.By == of.name })
		}
		switch {
		case uses(springBoot()):
			f.Backoff = scenario.SleepBetweenPolls
		case uses(kafkaStreams()):
			f.Backoff = scenario.SleepInProcessing
		}
	}
}
