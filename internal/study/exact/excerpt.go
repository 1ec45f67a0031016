package exact

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/placement"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/work"
)

const (
	// shortWarmup is how long an excerpt runs before its window, so that the clients reach all partitions and commit
	// a few times.
	shortWarmup = 20 * time.Second
	// longWarmup replaces shortWarmup if an earlier fault is still in effect. That fault begins again at
	// earlierFaultStart. By default, sessions expire and ISRs shrink within 45 s, which leaves time to catch up.
	longWarmup, earlierFaultStart = 90 * time.Second, 5 * time.Second
	// earlierFailoverDuration replaces the duration of a group's failover that is over. The excerpt
	// repeats that failover at earlierFaultStart, so that the group runs on its standby.
	earlierFailoverDuration = time.Second
	// rateSampleInterval is the longest time between two points of an excerpt's rate curve.
	rateSampleInterval = 10 * time.Second
)

// A longRun is one run of the whole scenario in the flow model.
type longRun struct {
	number     int
	spec       *scenario.Spec // with the random faults and the targets of this run
	scene      *playback.Scene
	decisions  []result.Decision
	samples    []result.SampleChoice
	diskFullAt time.Duration // scenario.Forever if no disk fills up
	work       work.Units    // of repeating the run

	producerRates []*workload.Curve
}

func (s *comparison) recordLongRun(ctx context.Context, number int) (*longRun, error) {
	ctx, account := work.Open(ctx)
	recording, err := models.RecordScene(progress.NextPart(ctx), s.spec, s.optionsFor(modelname.Flow), number)
	if err != nil {
		return nil, err
	}

	out := &recording.Replication
	run := &longRun{
		number:     number,
		spec:       new(*s.spec),
		scene:      recording.Scene,
		decisions:  out.Decisions,
		samples:    out.Choices.Samples,
		diskFullAt: scenario.Forever,
		work:       account.Own(),
	}
	run.spec.Faults, _ = models.FaultsOfRun(s.spec, number, out.Choices)

	for i := range out.Observations {
		if o := &out.Observations[i]; o.Name == metricname.DiskFullAfter && o.Observed {
			run.diskFullAt = time.Duration(o.Value * float64(time.Second))
		}
	}
	for i := range s.spec.Producers {
		run.producerRates = append(run.producerRates, workload.NewCurve(s.spec.Producers[i].Rate, s.spec.Duration))
	}
	return run, nil
}

// An excerpt is a scenario that consists of a warm-up and one window of a long run. With the run's number, it has the
// same seed, and therefore the same replica placement and group coordinators.
type excerpt struct {
	spec    *scenario.Spec
	number  int
	start   time.Duration         // the time in the long run at which the excerpt begins
	samples []result.SampleChoice // of the long run, at their times in the excerpt
	work    work.Units            // estimated for the batch model
	// hasMovingReplicas is true if a reassignment is in progress at the start, which a scenario cannot express.
	hasMovingReplicas bool
}

// measured returns the window in the excerpt's own time.
func (x *excerpt) measured() span { return span{x.spec.Warmup, x.spec.Duration} }

// isInEffect reports whether a fault has begun before a time, and is a condition that still holds then. The effects of
// operations and topic changes are part of an excerpt's topics and groups instead.
func isInEffect(f *scenario.Fault, at time.Duration) bool {
	isOperation := f.Move != nil || f.Kind == scenario.RollingRestart || f.Kind.Traits().Scope == scenario.AffectsTopics
	return !isOperation && f.At < at && endOf(f) > at
}

// hasFailedOver reports whether a fault has moved a group to its standby by a time.
func (r *longRun) hasFailedOver(f *scenario.Fault, at time.Duration) bool {
	if f.Switch == nil || endOf(f) > at {
		return false
	}
	x, found := r.spec.FailoverOf(f.Target.Group)
	return found && r.spec.Faults[x.Fault].At == f.At
}

// startOfExcerpt returns when the warm-up of a window begins.
func (r *longRun) startOfExcerpt(measured span) time.Duration {
	start := measured.from - shortWarmup
	for i := range r.spec.Faults {
		// MirrorMaker 2 translates an offset within one interval, and writes it to the other cluster within another.
		f := &r.spec.Faults[i]
		if f.Switch != nil && f.Switch.Offsets == scenario.TranslatedOffsets && f.At >= measured.from &&
			f.At < measured.to {
			start = min(start, measured.from-shortWarmup-2*f.Switch.Every)
		}
	}

	isActive := func(f scenario.Fault) bool { return isInEffect(&f, start) || r.hasFailedOver(&f, start) }
	if slices.ContainsFunc(r.spec.Faults, isActive) {
		start = min(start, measured.from-longWarmup)
	}
	return max(0, start)
}

// newExcerpt returns the excerpt for a window of the run.
func (r *longRun) newExcerpt(measured span) *excerpt {
	start := r.startOfExcerpt(measured)
	whole := span{start, measured.to}
	spec := withLoadOf(r.spec, whole)
	x := &excerpt{spec: spec, number: r.number, start: start, samples: slices.Clone(r.samples)}
	for i := range x.samples {
		x.samples[i].At -= start
	}

	spec.Warmup = measured.from - start
	spec.Faults, spec.Groups = r.faultsIn(whole), r.groupsIn(whole)
	spec.Clusters = slices.Clone(spec.Clusters)
	for i := range spec.Clusters {
		spec.Clusters[i].RandomMetadataAges = r.spec.HasRandomMetadataAges()
	}

	if start > 0 {
		for i := range spec.Clusters {
			spec.Clusters[i].EstablishedProducers = true
		}
		spec.Topics = r.topicsAt(start)
		x.hasMovingReplicas = !r.assignReplicas(spec.Topics, start)
	}

	x.work = rerun.BatchCost(spec)
	return x
}

// withLoadOf returns a scenario with the duration and the traffic of a period. Only the last period has a drain.
func withLoadOf(long *scenario.Spec, period span) *scenario.Spec {
	spec := new(*long)
	spec.Duration = period.to - period.from
	if period.to < long.Duration {
		spec.Drain = 0
	}

	spec.Producers = slices.Clone(spec.Producers)
	spec.Requests = slices.Clone(spec.Requests)
	for i := range spec.Producers {
		spec.Producers[i].Rate = rateIn(spec.Producers[i].Rate, period)
	}
	for i := range spec.Requests {
		q := &spec.Requests[i]
		q.Rate = rateIn(q.Rate, period)
		q.Rollout = rolloutFrom(q.Rollout, period.from)
	}
	return spec
}

// faultsIn returns the faults that begin during a period or are in effect at its start, with times from that start.
func (r *longRun) faultsIn(period span) (faults []scenario.Fault) {
	for i := range r.spec.Faults {
		f := r.spec.Faults[i]
		switch restart := period.from + earlierFaultStart; {
		case f.At >= period.from:
		case r.hasFailedOver(&f, restart):
			f.At = restart
			f.Duration = earlierFailoverDuration
		case isInEffect(&f, restart):
			if f.Duration != scenario.Forever {
				f.Duration -= restart - f.At
			}
			f.At = restart
		}

		if f.At >= period.from && f.At < period.to {
			f.At -= period.from
			faults = append(faults, f)
		}
	}
	return faults
}

// groupsIn returns the groups as they are at the start of a period. Each autoscaler becomes a schedule that repeats its
// decisions, because it would decide differently without its history.
func (r *longRun) groupsIn(period span) []scenario.Group {
	groups := slices.Clone(r.spec.Groups)
	for i := range groups {
		g := &groups[i]
		if r.spec.ProtocolMigrationTime(i) < period.from {
			*g = r.spec.GroupAfterProtocolMigration(i)
		}
		if g.Autoscaler == nil {
			continue
		}

		steps := []autoscale.ScheduleStep{{Members: g.InitialPodCount()}}
		for k := range r.decisions {
			switch d := &r.decisions[k]; {
			case d.Group != g.Name || d.From == d.To || d.At >= period.to:
			case d.At <= period.from:
				steps[0].Members = d.To
			default:
				steps = append(steps, autoscale.ScheduleStep{At: d.At - period.from, Members: d.To})
			}
		}

		g.Members, g.Autoscaler = steps[0].Members*g.ConsumersPerPod(), &autoscale.Config{
			Kind: "schedule", Steps: steps, Max: g.MaxPods(), Interval: time.Second, Startup: g.Autoscaler.Startup,
		}
	}
	return groups
}

// rateIn returns the part of a rate curve in a period, with times from the start of that period.
func rateIn(rate scenario.RateCurve, period span) scenario.RateCurve {
	curve := workload.NewCurve(rate, period.to+1)
	breakpoints := curve.Breakpoints()
	if rate.Shape == scenario.ConstantRate && len(breakpoints) == 1 {
		return rate
	}

	from, to := sim.Time(period.from), sim.Time(period.to)
	times := []sim.Time{to}
	for at := from; at < to; at = at.Add(rateSampleInterval) {
		times = append(times, at)
	}
	for _, at := range breakpoints {
		if before := at.Add(-time.Millisecond); before > from { // The rate may jump, so both sides need a point.
			times = append(times, before, at)
		}
	}
	slices.Sort(times)

	part := scenario.RateCurve{Shape: scenario.TraceRate, Weekend: 1}
	for _, at := range slices.Compact(times) {
		part.Points = append(part.Points, scenario.RatePoint{At: at.Sub(from), Rate: curve.Rate(at)})
	}
	return part
}

// rolloutFrom returns the rest of a rollout, with times from start. The rollout may be nil.
func rolloutFrom(rollout *scenario.Rollout, start time.Duration) *scenario.Rollout {
	if rollout == nil {
		return nil
	}
	rest := new(*rollout)
	rest.Steps = slices.Clone(rollout.Steps[max(0, rollout.StepAt(start)):])
	for i := range rest.Steps {
		rest.Steps[i].At = max(0, rest.Steps[i].At-start)
	}
	return rest
}

// topicsAt returns the topics with the settings and partition counts that the faults before a time have given them.
func (r *longRun) topicsAt(at time.Duration) []scenario.Topic {
	topics := slices.Clone(r.spec.Topics)
	faults := slices.Clone(r.spec.Faults)
	slices.SortStableFunc(faults, func(a, b scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	for i := range faults {
		if f := &faults[i]; f.At < at && f.Kind.Traits().Scope == scenario.AffectsTopics {
			t := &topics[f.Topic]
			t.Partitions = max(t.Partitions, f.Partitions)
			for _, c := range f.Change {
				if kafkaconfig.ApplyTopicSetting(&t.Config, c.Name, c.Value) != nil {
					break // The models skip the rest of a rejected change too.
				}
			}
		}
	}
	return topics
}

// assignReplicas gives the topics the replicas and leaders that they have at a time, unless those are still the
// initial ones. It returns false if a partition is being reassigned.
func (r *longRun) assignReplicas(topics []scenario.Topic, at time.Duration) bool {
	initial := placement.Replicas(r.spec, rng.DeriveSeed(r.spec.Seed, uint64(r.number)))
	assignments := make([][][]int, len(topics))
	partitions := r.scene.Partitions
	hasChanged := false
	for t := range topics {
		for n := range topics[t].Partitions {
			var before []int
			for _, id := range initial[t][n] {
				before = append(before, int(id))
			}
			replicas := replicasAt(&partitions[n], before, playback.MillisOf(at))
			if len(replicas) != topics[t].ReplicationFactor {
				return false
			}

			assignments[t] = append(assignments[t], replicas)
			hasChanged = hasChanged || n >= r.spec.Topics[t].Partitions || !slices.Equal(replicas, before)
		}
		partitions = partitions[len(initial[t]):]
	}

	for t := 0; hasChanged && t < len(topics); t++ {
		topics[t].Assignment = assignments[t]
	}
	return true
}

// replicasAt returns the brokers of a partition at a time, in their initial order as far as possible. The leader
// comes first, unless the first replica is out of sync: an earlier fault then moves the leadership in the excerpt too.
func replicasAt(p *playback.Partition, initial []int, at playback.Millis) []int {
	replicas := slices.Clone(initial)
	isFirstInSync := true
	for i := range p.Replicas {
		switch id, state := p.Replicas[i].Broker, p.Replicas[i].State.At(at); {
		case state == playback.Unassigned:
			replicas = slices.DeleteFunc(replicas, func(other int) bool { return other == id })
		case !slices.Contains(initial, id):
			replicas = append(replicas, id)
		case id == initial[0]:
			isFirstInSync = state != playback.OutOfSync
		}
	}

	if i := slices.Index(replicas, int(p.Leader.At(at))); i > 0 && isFirstInSync {
		replicas = slices.Concat(replicas[i:i+1], replicas[:i], replicas[i+1:])
	}
	return replicas
}
