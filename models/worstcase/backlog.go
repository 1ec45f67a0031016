package worstcase

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/shrink/excerpt"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// backlogs holds the groups that lag in a run without faults. The runs of the search start without a backlog, so these
// records are added to their losses (backlog_loss.go). The zero value has no such group.
type backlogs struct {
	grid    result.Grid
	traffic *lossbound.Traffic
	byTopic map[int][]*backlog
}

// A backlog is the lag of one group over time.
type backlog struct {
	group            *scenario.Group
	records, seconds []float64 // at each point of the grid; 0 where the group keeps up
	peak             int       // the point with the most records
	isGrowing        bool
	guesses          []scenario.LoadGuess // on which it rests
}

func (b *backlog) ageAt(point int) time.Duration {
	return time.Duration(b.seconds[point] * float64(time.Second))
}

// periodOf returns when the records were written that a backlog holds at a point of the grid.
func (all *backlogs) periodOf(b *backlog, point int) guarantee.TimeWindow {
	now := all.grid.At(point)
	return guarantee.TimeWindow{From: now - b.ageAt(point), To: now}
}

// isOvertaken reports whether retention can delete a group's unread records of a topic, after a stall at a point.
func (all *backlogs) isOvertaken(b *backlog, topic, point int, stall time.Duration) bool {
	return stall > 0 && b.records[point] > 0 &&
		b.ageAt(point)+stall > all.traffic.RetainedTime(topic, all.periodOf(b, point))
}

// peaksNearRetention returns, for each group that retention can overtake after a stall, the points with the most records
// and with the oldest one at which that happens.
func (all *backlogs) peaksNearRetention(topic int, stall time.Duration) (peaks []int) {
	for _, b := range all.byTopic[topic] {
		var points []int
		for i := range b.records {
			if all.isOvertaken(b, topic, i, stall) {
				points = append(points, i)
			}
		}
		if len(points) == 0 {
			continue
		}

		for _, series := range [][]float64{b.records, b.seconds} {
			peaks = append(
				peaks,
				slices.MaxFunc(points, func(i, k int) int { return cmp.Compare(series[i], series[k]) }),
			)
		}
	}
	return peaks
}

// findBacklogs simulates a scenario without its faults, and raises the bounds of the stored records of each topic
// with a backlog. It always uses the first run of the flow model, so that all commands agree.
func findBacklogs(ctx context.Context, spec *scenario.Spec, stored lossbound.Stored, o Options) (backlogs, error) {
	duration, extension := durationsWithoutFaults(spec)
	longestLag := duration + extension + scenario.MaxSearchedFaults*spec.WorstCase.OrDefault().Duration
	mayExpire := func(topic int) bool {
		config := &spec.Topics[topic].Config
		return config.RetentionTime < longestLag || config.RetentionBytes != scenario.Unbounded
	}
	readers := readersOfExposedTopics(spec, stored, o, mayExpire)
	if len(readers) == 0 {
		return backlogs{}, nil
	}

	run, err := simulateWithoutFaults(ctx, spec, duration, o.Cache)
	if err == nil && extension > 0 && run.endsWithBacklog() { // The next day starts with that backlog.
		run, err = simulateWithoutFaults(ctx, spec, duration+extension, o.Cache)
	}
	if err != nil {
		return backlogs{}, err
	}

	traffic := lossbound.TrafficOf(run.spec, func(p *scenario.Producer) float64 { return meanRate(spec, p) })
	all := backlogs{run.grid, traffic, map[int][]*backlog{}}
	for i, b := range run.byGroup {
		if b == nil {
			continue
		}
		b.isGrowing = run.spec.Duration > duration && b.growsAfter(run.pointAt(duration))
		b.guesses = spec.FilterGuessesBehindLag(spec.LoadGuesses(), []int{i})
		for _, t := range readers[i] {
			all.byTopic[t] = append(all.byTopic[t], b)
			stored.AllowFor(lossbound.Backlog{Topic: t, IsGrowing: b.isGrowing, MayExpire: mayExpire(t)}, traffic)
		}
	}
	return all, nil
}

// durationsWithoutFaults returns how long the run without faults lasts, and how much longer if it ends with a backlog.
func durationsWithoutFaults(spec *scenario.Spec) (duration, extension time.Duration) {
	hasFailingRecords := func(g scenario.Group) bool {
		return g.Processing.Failing != nil && g.Processing.Failing.Share > 0
	}
	switch {
	case spec.NeedsYearlyModel():
		return 7 * scenario.Day, scenario.Day // Without its random faults, each week is the same.
	case slices.ContainsFunc(spec.Groups, hasFailingRecords):
		return spec.Duration, 0 // The flow model simulates each failure, so a day would take longer than the search.
	}
	return max(spec.Duration, scenario.Day), scenario.Day
}

// readersOfExposedTopics returns, by the index of a group, the topics in which a sequence may destroy its backlog.
func readersOfExposedTopics(
	spec *scenario.Spec, stored lossbound.Stored, o Options, mayExpire func(topic int) bool,
) map[int][]int {
	limits := spec.WorstCase.OrDefault()
	safe := lossbound.ForAnyFaults(cmp.Or(guarantee.WithoutAssumedELR(spec), spec), lossbound.FaultBudget{
		Faults: o.Faults, Duration: limits.Duration, Zones: limits.Zones, KeyShares: &o.Cache.KeyShares,
	}).SafeTopics
	isAtRisk := func(r lossbound.StoredRecords) bool { return !slices.Contains(safe, spec.Topics[r.Origin].Name) }

	isMirrored := map[int]bool{}
	for i := range spec.Groups {
		for _, t := range spec.Groups[i].Topics {
			isMirrored[t] = isMirrored[t] || spec.IsMirror(&spec.Groups[i])
		}
	}

	readers := map[int][]int{}
	for i := range spec.Groups {
		for _, t := range spec.Groups[i].Topics {
			// As in records.lost.acked, a record survives once a mirror has copied it.
			decidesLoss := !isMirrored[t] || spec.IsMirror(&spec.Groups[i])
			if decidesLoss && (mayExpire(t) || slices.ContainsFunc(stored[t], isAtRisk)) {
				readers[i] = append(readers[i], t)
			}
		}
	}
	return readers
}

// A faultFreeRun holds the lag of each group in a run without faults.
type faultFreeRun struct {
	spec    *scenario.Spec
	grid    result.Grid
	byGroup []*backlog // nil for a group that keeps up
}

func simulateWithoutFaults(
	ctx context.Context, original *scenario.Spec, duration time.Duration, cache *models.Cache,
) (*faultFreeRun, error) {
	spec := withoutFaults(original, duration)
	set, err := models.Rerun(progress.Silence(ctx), spec, models.Options{
		Plane: modelname.Flow, Workers: 1, Cache: cache, OmitsHealthyLatency: true,
	}, 0)
	if err != nil {
		return nil, err
	}

	run := &faultFreeRun{spec: spec, grid: set.Grid}
	for i := range spec.Groups {
		run.byGroup = append(run.byGroup, run.backlogOf(&spec.Groups[i], set))
	}
	return run, nil
}

// withoutFaults returns a scenario with empty logs, no faults and another duration. Steps or a trace that have ended continue
// at their mean rate, because the last one may be close to its peak.
func withoutFaults(original *scenario.Spec, duration time.Duration) *scenario.Spec {
	spec := excerpt.WithoutFaults(original)
	spec.Duration = duration
	for i := range spec.Clusters {
		spec.Clusters[i].FullLogs = false
	}

	spec.Producers = slices.Clone(spec.Producers)
	spec.Requests = slices.Clone(spec.Requests)
	for _, rate := range spec.RateCurves() {
		if len(rate.Points) == 0 {
			continue
		}
		last := rate.Points[len(rate.Points)-1]
		end := max(last.At, original.Duration)
		mean := unit.Rate(rate.MeanRate(0, end))
		rate.Points = append(slices.Clip(rate.Points),
			scenario.RatePoint{At: end + time.Second, Rate: last.Rate},
			scenario.RatePoint{At: end + 2*time.Second, Rate: mean})
	}
	return spec
}

// pointAt returns the last point of the grid up to a time.
func (r *faultFreeRun) pointAt(at time.Duration) int { return int((at - r.grid.Start) / r.grid.Step) }

// backlogOf returns the lag of a group between the warm-up and the end of the load, or nil if the group keeps up.
func (r *faultFreeRun) backlogOf(g *scenario.Group, set *result.Set) *backlog {
	records, hasRecords := set.SeriesByName(metricname.LagRecords + metricname.OfGroup(g.Name))
	ages, hasAges := set.SeriesByName(metricname.LagTime + metricname.OfGroup(g.Name))
	if !hasRecords || !hasAges {
		return nil
	}

	count := r.pointAt(r.spec.Duration) + 1
	b := &backlog{group: g, records: make([]float64, count), seconds: make([]float64, count)}
	for i := range min(count, len(ages.Max)) {
		if r.grid.At(i) > r.spec.Warmup && ages.Max[i] > lossbound.PromptLag.Seconds() && records.Max[i] > 0 {
			b.records[i] = records.Max[i]
			b.seconds[i] = ages.Max[i]
		}
	}

	b.peak = slices.Index(b.records, slices.Max(b.records))
	if b.records[b.peak] == 0 {
		return nil
	}
	return b
}

func (r *faultFreeRun) endsWithBacklog() bool {
	return slices.ContainsFunc(r.byGroup, func(b *backlog) bool { return b != nil && b.records[len(b.records)-1] > 0 })
}

// growsAfter reports whether the group never catches up after a point, and its backlog grows at least half as fast as
// until then. A slower growth is within the swings of an autoscaler.
func (b *backlog) growsAfter(point int) bool {
	before, after := b.records[:point+1], b.records[point:]
	steadyGrowth := slices.Max(before) * float64(len(after)) / float64(len(before))
	return slices.Min(after) > 0 && slices.Max(after)-slices.Max(before) > steadyGrowth/2
}
