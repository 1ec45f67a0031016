package scenario

import (
	"cmp"
	"time"
)

// This file describes what happens to the members of a group that are Kafka Connect tasks when their worker is lost.

// ConnectSessionTimeout is how long Kafka Connect waits for an unresponsive worker
// (session.timeout.ms in DistributedConfig.java).
const ConnectSessionTimeout = 10 * time.Second

// CanReassignConnectTasks reports whether the group's members are Kafka Connect tasks that other
// workers can take over.
func (g *Group) CanReassignConnectTasks() bool { return g.Config.TaskDelay > 0 && g.MaxMembers() > 1 }

// ConnectTaskRestartTime returns the time at which a Kafka Connect task restarts if its worker is
// lost at lostAt, or Forever. Connect waits for scheduled.rebalance.max.delay.ms after it loses the first
// worker, even if that worker returns sooner. It then restarts all lost tasks
// (handleLostAssignments in IncrementalCooperativeAssignor.java). previousRestart is the restart
// time of tasks that were lost earlier.
//
// Only a surviving leader knows that tasks are missing. If a fault hits all workers of MirrorMaker
// 2, the tasks therefore restart when the workers have returned and their old sessions have ended.
func (g *Group) ConnectTaskRestartTime(f *Fault, lostAt, previousRestart time.Duration) time.Duration {
	noticedAt := lostAt
	if f.Kind == ConsumerCrash {
		noticedAt += cmp.Or(g.WorkerSession, ConnectSessionTimeout)
	}
	hitsAll := (f.Target.Kind == TargetGroupMember && f.Target.Node == 0) || f.Target.Kind == TargetClients
	switch delay := g.Config.TaskDelay; {
	case g.WorkerSession > 0 && hitsAll && f.Kind != RollingRestart:
		return max(noticedAt, lostAt+g.Startup+min(f.Duration, Forever-lostAt-g.Startup))
	case noticedAt >= previousRestart || noticedAt < previousRestart-delay:
		return noticedAt + delay
	}
	return previousRestart
}

// waitsForLostWorker reports whether the partitions of a task are not read until Connect restarts
// that task. That holds for MirrorMaker 2, whose tasks assign their partitions to themselves
// (MirrorSourceTask.start). The tasks of a sink connector form a consumer group, which gives the
// partitions to the other tasks meanwhile.
func (g *Group) waitsForLostWorker() bool { return g.WorkerSession > 0 && g.CanReassignConnectTasks() }

// HasStaticMembers reports whether a member keeps its partitions while it restarts.
func (g *Group) HasStaticMembers() bool { return g.Config.StaticMembership || g.waitsForLostWorker() }

// SessionTimeout returns how long a member that sends no heartbeats keeps its partitions.
func (g *Group) SessionTimeout() time.Duration {
	if g.waitsForLostWorker() {
		return g.WorkerSession + g.Config.TaskDelay
	}
	return cmp.Or(g.WorkerSession, g.Config.SessionTimeout)
}
