package scenarios

import "time"

// allMembers reports whether a target is every member of a group.
func (t Target) allMembers() bool { return t.Kind == TargetMember && t.Node == 0 }

// workerSession is how long Connect's workers wait for one that is silent: session.timeout.ms of DistributedConfig.java.
const workerSession = 10 * time.Second

// MovesTasks reports whether members are tasks of Kafka Connect, which others of its workers can take over.
func (g *Group) MovesTasks() bool { return g.Config.TaskDelay > 0 && g.MostMembers() > 1 }

// TasksReturn is when a task starts again whose worker is lost at a time: when scheduled.rebalance.max.delay.ms is over since
// the first one was lost, and not before, though its worker may be back (handleLostAssignments of
// IncrementalCooperativeAssignor.java). Those that were lost earlier return at the time before.
func (g *Group) TasksReturn(f *Fault, at, before time.Duration) time.Duration {
	if f.Kind == ConsumerCrash {
		at += workerSession
	}
	if delay := g.Config.TaskDelay; at >= before || at < before-delay {
		return at + delay
	}
	return before
}

// warnOfDeploy warns of members that restart one after the other until after the end.
func (s *resolver) warnOfDeploy(f *Fault, at place) {
	if f.Kind != RollingRestart || !f.Target.allMembers() {
		return
	}
	g := &s.spec.Groups[f.Target.Group]
	left := s.spec.Duration - f.At
	if each := f.Duration + g.Startup + f.Pause; float64(g.Pods())*each.Seconds() > left.Seconds() {
		s.warn(at, "%s restart for %s each, one after the other, and the scenario ends after %s; begin earlier, or make pause or startup shorter",
			g.Size(g.Pods()), spellDuration(each.Round(time.Millisecond)), spellDuration(left))
	}
}
