package measure

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafkasim/kafkasim/harness/fault"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// A groupAutoscaler runs a consumer group's autoscaler against real processes. It reads offsets
// from the brokers and throughput from the consumers' journals, and starts and stops consumer
// processes. Members start in order of their number and stop in reverse order.
type groupAutoscaler struct {
	testbed             *testbed
	groupIndex          int
	loadStart           time.Time
	members             []*client // one client per consumer up to the group's maximum size, running or not
	policy              autoscale.Scaler
	startupDelay        time.Duration
	desiredMemberCount  int         // target number of consumers; a multiple of the consumers per pod
	scheduledStartTimes []time.Time // scheduled start time per member; zero if none is pending
	decisions           autoscale.History

	progressTracker  *progressTracker
	previousProgress progressSample // records processed as of the autoscaler's previous evaluation
}

// A progressSample is the number of records that a group had processed at a point in time.
type progressSample struct {
	at               time.Time
	processedRecords int64
}

// exitPollInterval is how long to postpone restarting a member whose previous process has not
// exited yet.
const exitPollInterval = 50 * time.Millisecond

// newGroupAutoscaler returns the autoscaler for a consumer group.
func newGroupAutoscaler(s *testbed, group int, loadStart time.Time, seed uint64) *groupAutoscaler {
	g := &s.spec.Groups[group]
	x := &groupAutoscaler{
		testbed:             s,
		groupIndex:          group,
		loadStart:           loadStart,
		policy:              autoscale.NewForGroup(g.Name, g.Autoscaler, seed),
		startupDelay:        g.Autoscaler.Startup,
		desiredMemberCount:  g.Members,
		scheduledStartTimes: make([]time.Time, g.MaxMembers()),
		progressTracker:     newProgressTracker(),
		previousProgress:    progressSample{at: loadStart},
	}
	for m := range g.MaxMembers() {
		x.members = append(x.members, s.clients[fault.ClientRef{SpecIndex: group, MemberNumber: m + 1}])
	}
	return x
}

// run evaluates the autoscaler and applies its decisions until ctx is canceled.
func (s *groupAutoscaler) run(ctx context.Context) error {
	for fault.SleepUntil(ctx, s.nextWakeup()) {
		if !time.Now().Before(s.loadStart.Add(s.policy.NextEvaluationAt())) {
			v, err := s.observeGroupState(ctx)
			if err != nil || ctx.Err() != nil {
				return err
			}
			at := s.policy.NextEvaluationAt()
			d := s.policy.Evaluate(&v)
			s.decisions.AddIfChanged(at, v.RequestedMembers, d)
			if err := s.scaleTo(min(d.Members*s.testbed.spec.Groups[s.groupIndex].ConsumersPerPod(),
				len(s.members))); err != nil {
				return err
			}
		}
		if err := s.startDueMembers(); err != nil {
			return err
		}
	}
	return nil
}

// nextWakeup returns the time of the next evaluation or pending member start, whichever is earlier.
func (s *groupAutoscaler) nextWakeup() time.Time {
	at := s.loadStart.Add(s.policy.NextEvaluationAt())
	for _, join := range s.scheduledStartTimes {
		if !join.IsZero() && join.Before(at) {
			at = join
		}
	}
	return at
}

// scaleTo schedules member starts or stops members to reach the given member count.
func (s *groupAutoscaler) scaleTo(members int) error {
	for ; s.desiredMemberCount < members; s.desiredMemberCount++ {
		s.scheduledStartTimes[s.desiredMemberCount] = time.Now().Add(s.startupDelay)
	}
	for s.desiredMemberCount > members {
		s.desiredMemberCount--
		if !s.scheduledStartTimes[s.desiredMemberCount].IsZero() {
			s.scheduledStartTimes[s.desiredMemberCount] = time.Time{}
			continue
		}
		if _, err := s.members[s.desiredMemberCount].Leave(); err != nil {
			return fmt.Errorf("stop %s: %w", s.members[s.desiredMemberCount].name(), err)
		}
	}
	return nil
}

// startDueMembers starts the members whose startup delay has elapsed.
func (s *groupAutoscaler) startDueMembers() error {
	now := time.Now()
	for i, join := range s.scheduledStartTimes {
		switch {
		case join.IsZero() || join.After(now):
		case s.members[i].isProcessAlive():
			s.scheduledStartTimes[i] = now.Add(exitPollInterval)
		default:
			s.scheduledStartTimes[i] = time.Time{}
			if err := s.members[i].start(); err != nil {
				return err
			}
		}
	}
	return nil
}

// observeGroupState collects the metrics on which the autoscaler bases its decision.
func (s *groupAutoscaler) observeGroupState(ctx context.Context) (autoscale.GroupState, error) {
	g := &s.testbed.spec.Groups[s.groupIndex]
	v := autoscale.GroupState{RequestedMembers: g.PodCountForConsumers(s.desiredMemberCount)}
	for _, c := range s.members {
		if c.isReady() {
			v.ReadyMembers++
		}
	}
	v.ReadyMembers = g.PodCountForConsumers(v.ReadyMembers)
	now := time.Now()
	if err := s.progressTracker.poll(s.members); err != nil {
		return v, err
	}
	v.ProcessedRecordsPerSecond = float64(s.progressTracker.processedRecords-s.previousProgress.processedRecords) /
		now.Sub(s.previousProgress.at).Seconds()
	s.previousProgress = progressSample{now, s.progressTracker.processedRecords}
	v.Partitions = s.testbed.groupOffsets(ctx, s.groupIndex)
	return v, nil
}

// groupOffsets returns the start, end and committed offsets of a group's partitions. It omits
// partitions whose leader does not respond, and returns nil if the group coordinator does not
// respond.
func (a *admin) groupOffsets(ctx context.Context, group int) []autoscale.PartitionOffsets {
	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()
	committed, err := a.kadm.FetchOffsets(ctx, a.groupID(group))
	// GroupIDNotFound only means that the group has not committed yet.
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		return nil
	}
	var names []string
	for _, t := range a.spec.Groups[group].Topics {
		names = append(names, a.spec.Topics[t].Name)
	}
	// Errors are ignored: partitions missing from a response are left out of the result.
	starts, _ := a.kadm.ListStartOffsets(ctx, names...)
	ends, _ := a.kadm.ListEndOffsets(ctx, names...)
	var all []autoscale.PartitionOffsets
	ends.Each(func(end kadm.ListedOffset) {
		start, found := starts.Lookup(end.Topic, end.Partition)
		if end.Err != nil || !found || start.Err != nil {
			return
		}
		p := autoscale.PartitionOffsets{LogStart: start.Offset, LogEnd: end.Offset, Committed: autoscale.NotCommitted}
		if at, ok := committed.Lookup(end.Topic, end.Partition); ok && at.Err == nil {
			p.Committed = at.At
		}
		all = append(all, p)
	})
	return all
}

// unsupportedScalerReason returns why a group's autoscaler cannot run against real processes, or ""
// if it can.
func unsupportedScalerReason(spec *scenario.Spec, group int) string {
	g := &spec.Groups[group]
	if g.Autoscaler == nil {
		return ""
	}
	switch metrics := g.Autoscaler.Metrics(); {
	case slices.Contains(metrics, "cpu"):
		return "its autoscaler uses cpu, but measured consumers sleep instead of using CPU; " +
			"scale on records_per_second instead"
	case slices.Contains(metrics, "lag_time"):
		return "its autoscaler uses lag_time, which a real cluster does not report; scale on lag instead"
	}
	for i := range spec.Faults {
		f := &spec.Faults[i]
		member := f.Target.Kind == scenario.TargetGroupMember && f.Target.Group == group
		if member || (f.Kind == scenario.SlowDownstream && f.Target.Kind != scenario.TargetGroupMember) {
			return fmt.Sprintf(
				"its autoscaler and fault %d (line %d) would both start and stop members; remove one of them",
				i+1, f.Line,
			)
		}
	}
	return ""
}

// startScalers runs the autoscalers of all groups until ctx is canceled. The returned function
// waits for them to stop and returns their decisions.
func (r *repetition) startScalers(ctx context.Context) func() ([]result.Decision, error) {
	all := make([]*groupAutoscaler, len(r.spec.Groups))
	errs := make([]error, len(all))
	var running bug.WaitGroup
	for g := range all {
		if r.spec.Groups[g].Autoscaler != nil {
			all[g] = newGroupAutoscaler(r.testbed, g, r.observations.ScenarioStart, r.seed())
			running.Go(func() { errs[g] = all[g].run(ctx) })
		}
	}
	return func() ([]result.Decision, error) {
		running.Wait()
		records := make([]autoscale.History, len(all))
		for g, s := range all {
			if s != nil {
				records[g] = s.decisions
			}
		}
		return result.CollectScalingDecisions(r.spec, records), errors.Join(errs...)
	}
}
