package scenarios

import (
	"slices"
	"time"
)

// Backoff is how a consumer waits between the tries of a blocking retry (on_failure: block).
type Backoff uint8

// Kinds of backoff.
const (
	// PausePartition pauses the record's partition and keeps polling the others. A failed call to
	// a service is the exception: it is retried inside the record's processing.
	PausePartition Backoff = iota
	// SleepBetweenPolls seeks back, sleeps on the consumer thread and then polls again, as Spring
	// Kafka's DefaultErrorHandler does with its DefaultBackOffHandler.
	SleepBetweenPolls
	// SleepInProcessing sleeps inside the record's processing, with no poll between the tries.
	// A Kafka Streams processor has no access to the consumer, so it can only retry this way.
	SleepInProcessing
)

// Sleeps reports whether a backoff stops the whole consumer rather than one partition.
func (f *Failing) Sleeps() bool { return f != nil && f.Backoff != PausePartition }

// backoffs sets how each group with blocking retries waits, according to its framework. The
// framework is either named by the group or known from the defaults that its file has given it.
func (s *resolver) backoffs() {
	for i := range s.spec.Groups {
		g, named := &s.spec.Groups[i], &s.file.consumers.is[i].is.framework
		f := g.Processing.Failing
		if f == nil || f.Then != Block || len(f.Pauses) == 0 || slices.Max(f.Pauses) == 0 {
			continue
		}
		uses := func(of framework) bool {
			if named.known {
				return frameworkNamed(named.node.text).name == of.name
			}
			return slices.ContainsFunc(g.Settings, func(x Setting) bool { return x.By == of.name })
		}
		switch {
		case uses(springBoot()):
			f.Backoff = SleepBetweenPolls
		case uses(kafkaStreams()):
			f.Backoff = SleepInProcessing
		}
	}
}

// warnOfBackoff warns of blocking retries that wait for max.poll.interval.ms or longer.
func (s *resolver) warnOfBackoff(g *Group, at place) {
	f, limit := g.Processing.Failing, g.Config.MaxPollInterval
	if f == nil || f.Then != Block || g.Client != Java {
		return
	}
	calls := len(g.Processing.Calls) > 0
	var longest, total time.Duration
	for _, pause := range f.Pauses {
		if total > 0 && total >= f.Lasts && !calls {
			break // the record has succeeded by now
		}
		longest, total = max(longest, pause), total+pause
	}
	const fix = "raise max.poll.interval.ms, shorten retries.after, or use on_failure: retry_topic"
	switch {
	case f.Backoff == SleepBetweenPolls && longest >= limit:
		s.doubt(at, "a consumer of group %s leaves the group when it retries a record: Spring sleeps for %s without polling, and max.poll.interval.ms is %s; %s",
			g.Name, spellDuration(longest), spellDuration(limit), fix)
	case f.Backoff != SleepBetweenPolls && (calls || f.Sleeps()) && total >= limit:
		s.doubt(at, "a consumer of group %s leaves the group when it retries a record: its backoffs add up to %s without a poll, and max.poll.interval.ms is %s; %s",
			g.Name, spellDuration(total), spellDuration(limit), fix)
	case longest >= limit:
		s.doubt(at, "group %s is assumed to pause the partition and keep polling during its retry backoff of %s; "+
			"a consumer that sleeps instead leaves the group after max.poll.interval.ms (%s), which framework: spring simulates",
			g.Name, spellDuration(longest), spellDuration(limit))
	}
}
