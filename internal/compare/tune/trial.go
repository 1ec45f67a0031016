package tune

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/internal/study/fixes"
	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/parallel"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/work"
)

// headroom is the factor on the traffic with which a recommended setting must still meet the objectives.
const headroom = 1.1

// A trial holds what the runs of one setting have shown.
type trial struct {
	setting
	spec *scenario.Spec // with the setting; nil if that is invalid or cannot be deployed
	work work.Units
	// tolerance is the HPA's, if the setting needs a lower one than today's to reach its maximum. Otherwise it is "".
	tolerance string

	// hours is the mean of the affected groups at the usual traffic. Those of an oscillating autoscaler vary by run.
	hours float64

	// These are from the first run.
	rebalances float64
	ownHours   float64 // of the tuned group
	peakLag    float64 // in seconds

	// The highest ratio of a figure to its limit, for each run with the usual traffic and with more.
	usual, heavy []float64
	peaks        []float64 // like usual, but only for the limits that each run must meet

	isConfirmed bool
	objection   string      // why it was not confirmed, or ""
	judged      *result.Set // of the whole scenario; nil until it is needed
}

func (t *trial) runCount() int { return len(t.usual) + len(t.heavy) }

func (t *trial) addUsualRuns(set *result.Set, limits []rerun.Limit) {
	onPeaks := lists.Filter(limits, func(l rerun.Limit) bool { return l.AppliesToEachRun })
	t.usual = append(t.usual, usagesIn(set, limits)...)
	t.peaks = append(t.peaks, usagesIn(set, onPeaks)...)
}

// usage returns the share of its limit that the tightest objective may reach. From three runs at the usual traffic on, it
// includes the spread of their peaks.
func (t *trial) usage() float64 {
	// The peak of a run has about a Gumbel distribution (Gumbel, "Statistics of Extremes", 1958), which exceeds its mean
	// by six deviations in 1 of 3,900 runs. Ten seeds of 20 runs then pass in 95 % of the cases.
	const minRuns, deviations = 3, 6
	highest := slices.Max(slices.Concat(t.usual, t.heavy))
	if len(t.peaks) < minRuns || math.IsInf(highest, 1) {
		return highest
	}

	mean := stats.Mean(t.peaks)
	squares := lists.Sum(t.peaks, func(v float64) float64 { return float64((v - mean) * (v - mean)) })
	return max(highest, mean+float64(deviations*math.Sqrt(squares/float64(len(t.peaks)-1))))
}

// addHeadroom returns a scenario with more traffic, or nil if that is invalid.
func addHeadroom(spec *scenario.Spec) *scenario.Spec {
	traffic := *cmp.Or(spec.Traffic, &scenario.Traffic{Factor: 1})
	traffic.Factor *= headroom
	return fixes.Apply(spec, &result.Fix{Overrides: []string{traffic.Override().String()}})
}

// withMoreTraffic returns the part of a trial's scenario that the group affects, with the headroom.
func (s *search) withMoreTraffic(t *trial) *scenario.Spec {
	return narrow(addHeadroom(t.spec), s.group.Name)
}

// withFreshSeed returns the part of a trial's scenario that the group affects, with other random numbers.
func (s *search) withFreshSeed(t *trial, number uint64) *scenario.Spec {
	fresh := t.spec.WithRuns(freshRuns)
	fresh.Seed = rng.DeriveSeed(fresh.Seed, number+1)
	return narrow(fresh, s.group.Name)
}

// newTrial applies a setting. A scale-down window gives the HPA a behavior block, whose tolerance can stop KEDA short of
// the partition count. The trial then gets the lower tolerance that `kafkasim run` would advise.
func (s *space) newTrial(x setting) *trial {
	t := &trial{setting: x, spec: fixes.ApplyIfDeployable(s.spec, s.overrides(x))}
	if t.spec == nil || countSticking(t.spec) <= countSticking(s.spec) {
		return t
	}

	const percent = 100
	_, partitions := t.spec.WidestTrigger(&t.spec.Groups[t.spec.GroupIndex(s.group.Name)])
	t.tolerance = format.Decimal(float64(percent/partitions) / percent)
	t.spec = fixes.ApplyIfDeployable(s.spec, s.overridesOf(t))
	return t
}

// countSticking returns the number of groups whose autoscaler may stop short of the partition count.
func countSticking(spec *scenario.Spec) int {
	return stats.CountFunc(spec.Warnings, func(p diag.Problem) bool { return p.Kind == diag.AutoscalerMayStick })
}

func (s *space) overridesOf(t *trial) []scenario.Override {
	all := s.overrides(t.setting)
	if t.tolerance != "" {
		path := "consumers." + s.group.Name + ".autoscaler.tolerance"
		all = append(all, scenario.Override{Path: path, Value: t.tolerance})
	}
	return all
}

// try returns the trials of some settings, after the first run of those that are new. It omits those that cannot be
// deployed.
func (s *search) try(ctx context.Context, settings ...setting) []*trial {
	var added []*trial
	for _, x := range settings {
		if s.bySetting[x] != nil {
			continue
		}
		t := s.newTrial(x)
		s.bySetting[x] = t
		if t.spec != nil {
			added = append(added, t)
		}
	}

	s.addRun(ctx, added...)
	s.trials = append(s.trials, added...)
	return lists.Filter(s.trials, func(t *trial) bool { return slices.Contains(settings, t.setting) })
}

// addRun simulates one more run of each trial. After the first, runs with more traffic and with a fresh seed alternate.
// A run that fails counts as missing the objectives, and sets s.err.
func (s *search) addRun(ctx context.Context, trials ...*trial) {
	isHeavy := func(t *trial) bool { return len(t.heavy) < len(t.usual) }
	sets := make([]*result.Set, len(trials))
	errs := parallel.Errors(len(trials), s.model.Workers, func(i int) (err error) {
		switch t, ctx := trials[i], progress.Silence(ctx); {
		case len(t.usual) == 0:
			sets[i], err = models.Rerun(ctx, narrow(t.spec, s.group.Name), s.model, 0)
		case isHeavy(t):
			sets[i], err = models.Rerun(ctx, s.withMoreTraffic(t), s.model, len(t.heavy))
		default:
			sets[i], err = models.Rerun(ctx, s.withFreshSeed(t, 0), s.model, len(t.usual)-1)
		}
		return err
	})

	for i, t := range trials {
		switch set := sets[i]; {
		case errs[i] != nil:
			s.err = cmp.Or(s.err, errs[i])
			t.usual = append(t.usual, math.Inf(1))
			continue
		case isHeavy(t):
			t.heavy = append(t.heavy, usagesIn(set, s.limits)...)
		default:
			t.addUsualRuns(set, s.limits)
			t.hours += (s.hoursIn(set) - t.hours) / float64(len(t.usual))
		}
		s.record(t, sets[i])
	}
	progress.Report(ctx, s.usedShare())
}

// record charges the work of a trial's run, and keeps the figures of the first.
func (s *search) record(t *trial, set *result.Set) {
	spent := workPerRun + s.meter.Add(set.Work)
	s.spent += spent
	t.work += spent
	if t.runCount() > 1 {
		return
	}

	own := metricname.OfGroup(s.group.Name)
	t.rebalances = set.MeanOrZero(metricname.Rebalances)
	t.ownHours = set.MeanOrZero(metricname.ConsumersTime+own) / time.Hour.Seconds()
	t.peakLag = set.MaxOrZero(metricname.LagTime + own)
}

// hoursIn returns the consumer-hours per run of the groups that the tuned group affects.
func (s *search) hoursIn(set *result.Set) float64 {
	affected := lists.Filter(s.spec.Groups, func(g scenario.Group) bool { return isAffected(s.spec, s.group, &g) })
	return lists.Sum(affected, func(g scenario.Group) float64 {
		return set.MeanOrZero(metricname.ConsumersTime+metricname.OfGroup(g.Name)) / time.Hour.Seconds()
	})
}

// usagesIn returns the highest ratio of a figure to its limit for each of a result's own runs. The figures get the flow
// model's margin, as they do for a verdict.
func usagesIn(set *result.Set, limits []rerun.Limit) []float64 {
	set = set.WithoutWindows()
	usages := make([]float64, set.Replications)
	for run := range usages {
		for _, limit := range limits {
			if figure := limit.In(rerun.Run{Set: set, Index: run}); figure > 0 {
				highest := set.HighestRealFigure(limit.Metric, limit.StatisticName(), figure, false)
				usages[run] = max(usages[run], highest/limit.Bound)
			}
		}
	}
	return usages
}
