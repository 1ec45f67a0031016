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

// A scaler is the autoscaler of a group at work: it looks at offsets, as anybody may who asks
// the brokers, and into the members' journals, and starts and stops their processes. Those
// with the lowest numbers run, so that the newest are stopped first.
type scaler struct {
	site    *site
	group   int
	zero    time.Time
	members []*client // that there may be
	rules   autoscale.Scaler
	startup time.Duration
	wanted  int         // consumers: whole pods
	joins   []time.Time // when a member that is wanted starts; zero: it has
	record  autoscale.Record

	journals *progress
	seen     glance // the last one
}

// A glance is how much a group had processed at a time.
type glance struct {
	at        time.Time
	processed int64
}

// closing is how soon it is looked again whether a process has ended whose member is wanted
// once more.
const closing = 50 * time.Millisecond

// newScaler returns the autoscaler of a group.
func newScaler(s *site, group int, zero time.Time, seed uint64) *scaler {
	g := &s.spec.Groups[group]
	x := &scaler{
		site: s, group: group, zero: zero, rules: autoscale.Begin(g.Name, g.Autoscaler, seed),
		startup: g.Autoscaler.Startup, wanted: g.Members, joins: make([]time.Time, g.MostMembers()), journals: newProgress(), seen: glance{at: zero},
	}
	for m := range g.MostMembers() {
		x.members = append(x.members, s.clients[fault.Client{Index: group, Member: m + 1}])
	}
	return x
}

// run is at work until ctx ends.
func (s *scaler) run(ctx context.Context) error {
	for fault.SleepUntil(ctx, s.due()) {
		if !time.Now().Before(s.zero.Add(s.rules.Next())) {
			v, err := s.look(ctx)
			if err != nil || ctx.Err() != nil {
				return err
			}
			at := s.rules.Next()
			d := s.rules.Look(&v)
			s.record.Add(at, v.Members, d)
			if err := s.want(min(d.Members*s.site.spec.Groups[s.group].PerPod(), len(s.members))); err != nil {
				return err
			}
		}
		if err := s.start(); err != nil {
			return err
		}
	}
	return nil
}

// due is when there is something to do.
func (s *scaler) due() time.Time {
	at := s.zero.Add(s.rules.Next())
	for _, join := range s.joins {
		if !join.IsZero() && join.Before(at) {
			at = join
		}
	}
	return at
}

// want plans the start of members, and stops others.
func (s *scaler) want(members int) error {
	for ; s.wanted < members; s.wanted++ {
		s.joins[s.wanted] = time.Now().Add(s.startup)
	}
	for s.wanted > members {
		s.wanted--
		if !s.joins[s.wanted].IsZero() {
			s.joins[s.wanted] = time.Time{}
			continue
		}
		if _, err := s.members[s.wanted].Leave(); err != nil {
			return fmt.Errorf("stop %s: %w", s.members[s.wanted].name(), err)
		}
	}
	return nil
}

// start starts the members whose time has come.
func (s *scaler) start() error {
	now := time.Now()
	for i, join := range s.joins {
		switch {
		case join.IsZero() || join.After(now):
		case s.members[i].closes():
			s.joins[i] = now.Add(closing)
		default:
			s.joins[i] = time.Time{}
			if err := s.members[i].start(); err != nil {
				return err
			}
		}
	}
	return nil
}

// look makes the autoscaler's view.
func (s *scaler) look(ctx context.Context) (autoscale.View, error) {
	g := &s.site.spec.Groups[s.group]
	v := autoscale.View{Members: g.PodsFor(s.wanted)}
	for _, c := range s.members {
		if c.works() {
			v.Ready++
		}
	}
	v.Ready = g.PodsFor(v.Ready)
	now := time.Now()
	if err := s.journals.look(s.members); err != nil {
		return v, err
	}
	v.Processed = float64(s.journals.processed-s.seen.processed) / now.Sub(s.seen.at).Seconds()
	s.seen = glance{now, s.journals.processed}
	v.Partitions = s.site.behind(ctx, s.group)
	return v, nil
}

// behind is where a group stands: nothing of partitions that no leader answers for, and
// nothing at all where nobody answers for the group.
func (a *admin) behind(ctx context.Context, group int) []autoscale.Offsets {
	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()
	committed, err := a.kadm.FetchOffsets(ctx, a.groupID(group))
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) { // it has committed nothing yet
		return nil
	}
	var names []string
	for _, t := range a.spec.Groups[group].Topics {
		names = append(names, a.spec.Topics[t].Name)
	}
	// What is missing in an answer is missing here too.
	starts, _ := a.kadm.ListStartOffsets(ctx, names...)
	ends, _ := a.kadm.ListEndOffsets(ctx, names...)
	var all []autoscale.Offsets
	ends.Each(func(end kadm.ListedOffset) {
		start, known := starts.Lookup(end.Topic, end.Partition)
		if end.Err != nil || !known || start.Err != nil {
			return
		}
		p := autoscale.Offsets{Start: start.Offset, End: end.Offset, Committed: autoscale.NotCommitted}
		if at, has := committed.Lookup(end.Topic, end.Partition); has && at.Err == nil {
			p.Committed = at.At
		}
		all = append(all, p)
	})
	return all
}

// unscalable says why a group's autoscaler cannot be at work on real processes.
func unscalable(spec *scenario.Spec, group int) string {
	g := &spec.Groups[group]
	if g.Autoscaler == nil {
		return ""
	}
	switch metrics := g.Autoscaler.Metrics(); {
	case slices.Contains(metrics, "cpu"):
		return "its autoscaler follows cpu, and a client process here waits instead of working; let it follow records_per_second"
	case slices.Contains(metrics, "lag_time"):
		return "its autoscaler follows lag_time, which nobody can ask a cluster for; let it follow lag"
	}
	for i := range spec.Faults {
		f := &spec.Faults[i]
		member := f.Target.Kind == scenario.TargetMember && f.Target.Group == group
		if member || f.Kind == scenario.SlowDownstream && f.Target.Kind != scenario.TargetMember {
			return fmt.Sprintf("its autoscaler and fault %d (line %d) would both start and stop members; remove one of them", i+1, f.Line)
		}
	}
	return ""
}

// scale has the autoscalers of all groups at work until ctx ends. What it returns waits for
// them, and lists what they decided.
func (r *repetition) scale(ctx context.Context) func() ([]result.Decision, error) {
	all := make([]*scaler, len(r.spec.Groups))
	failed := make([]error, len(all))
	var running bug.WaitGroup
	for g := range all {
		if r.spec.Groups[g].Autoscaler != nil {
			all[g] = newScaler(r.site, g, r.seen.Zero, r.seed())
			running.Go(func() { failed[g] = all[g].run(ctx) })
		}
	}
	return func() ([]result.Decision, error) {
		running.Wait()
		records := make([]autoscale.Record, len(all))
		for g, s := range all {
			if s != nil {
				records[g] = s.record
			}
		}
		return result.Decisions(r.spec, records), errors.Join(failed...)
	}
}
