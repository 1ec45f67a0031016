// Package continuation finds out what happens after the end of a scenario. A run ends a minute after its load, so a
// stall that never ends looks like a short one, and the lag of an overloaded group peaks and drains.
//
// If anything may be open at the end of the load (symptoms.go), the worst run is repeated with a longer load. A
// problem (problems.go, growth.go) that goes on there is followed in two more runs. These have the mean of any periodic
// traffic, and outlast every scheduled recovery and timeout (extend.go). A problem that still grows between them is
// endless. A backlog at the end of less than a day is also followed through a whole peak.
//
// The package reads metrics and time series, so the models decide whether anything recovers. Only a backlog that grows
// too slowly to be told from chance is checked against the group's calculated capacity.
package continuation

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/trials"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/unit"
	"github.com/kafkasim/kafkasim/sim/work"
)

// maxMemory limits a longer run of the batch model. Beyond it, the flow model is used.
const maxMemory = unit.GiB

// FollowWorst continues the worst run of a result. It returns nil for the yearly model.
func FollowWorst(
	ctx context.Context, spec *scenario.Spec, set *result.Set, cache *models.Cache,
) (*result.Continuation, error) {
	if set.Years != nil {
		return nil, nil //nolint:nilnil // a year has no end to continue
	}

	worst := worstRun(set)
	return Follow(ctx, spec, rerun.Run{Set: set, Index: worst}, worst, cache)
}

// Follow continues a run, which has the given number among the scenario's, from 0.
func Follow(
	ctx context.Context, spec *scenario.Spec, run rerun.Run, number int, cache *models.Cache,
) (*result.Continuation, error) {
	s := follower{own: sample{spec, run}, number: number, cache: cache, kinds: kindsFor(spec), isSteady: isSteady(spec)}
	s.runsOut = s.isSteady && exhaustsResource(spec)
	if len(s.kinds) == 0 || run.Set.HardwareGuess != nil || (!s.runsOut && !s.own.mayHaveOpenEnd()) {
		return &s.found, nil
	}

	s.steady = withSteadyLoad(spec)
	if err := s.follow(progress.BeginSearch(ctx, "extending the runs")); err != nil {
		return nil, err
	}
	return &s.found, nil
}

// A sample is one run of the scenario, or of a longer version of it.
type sample struct {
	spec *scenario.Spec
	rerun.Run
}

// A follower follows one run beyond its end.
type follower struct {
	own    sample
	number int
	cache  *models.Cache
	kinds  []problemKind

	steady   *scenario.Spec // see withSteadyLoad
	isSteady bool           // whether runs of steady continue the scenario's own
	runsOut  bool           // whether a constant load exhausts a resource

	found result.Continuation
	// hasSeenRecovery is true if found.Misses covers the whole of every scheduled fault.
	hasSeenRecovery bool
}

func (s *follower) follow(ctx context.Context) error {
	s.found.Run = s.number + 1
	ctx, s.found.Work = work.Open(ctx)
	spec := s.own.spec
	first, err := s.extendOnce(ctx)
	if err != nil {
		return err
	}

	// Other traffic and new random faults belong to another period, and say nothing about this one.
	isDisturbed := hasFaultAtEnd(spec) || lastBurstEnd(spec) > spec.Duration
	isSamePeriod := s.isSteady || (isDisturbed && !spec.HasRandomFault())
	if isSamePeriod {
		s.addMisses(first, isAnyMetric)
		s.hasSeenRecovery = recoversAfterEnd(spec) && lastRecovery(spec) < first.after.spec.Duration
	}

	if day := withWholePeak(spec); day != nil && s.own.hasBacklog() {
		runs, err := s.simulate(ctx, modelname.Flow, day)
		if err != nil {
			return err
		}
		s.addMisses(interval{s.own, runs[0]}, isAnyMetric)
	}

	ongoing, outages := s.findProblems(first, false)
	if len(ongoing) == 0 && !s.mayHideGrowth(first) {
		return nil
	}

	model, err := s.followUntilSettled(ctx)
	isCutOff := recoversAfterEnd(spec) || (spec.HasRandomFault() && s.own.value(metricname.RecordsInFlightAtEnd) > 0)
	// The flow model cannot clear what the batch model has shown.
	if isCutOff || (isSamePeriod && model != s.own.Set.Plane) {
		s.found.Problems = append(s.found.Problems, ongoing...)
	} else if !s.isSteady && !spec.HasRandomFault() {
		// Mean traffic cannot clear an outage that a peak has caused, such as a full disk.
		s.found.Problems = append(s.found.Problems, outages...)
	}
	return err
}

// mayHideGrowth reports whether low traffic or chance can explain that nothing has grown in the first longer run.
func (s *follower) mayHideGrowth(first interval) bool {
	if !s.isSteady {
		return first.after.hasBacklog() || hasFaultAtEnd(s.own.spec)
	}
	settled, later := settledSpecs(s.steady)
	return first.after.hasBacklog() && s.modelFor(budget.ContinuationWithoutGrowth, settled, later) == s.own.Set.Plane
}

// followUntilSettled sets the problems that outlast every recovery and timeout, and returns the model that it used. It
// goes on while all of them are going to end, for as long as that model can.
func (s *follower) followUntilSettled(ctx context.Context) (model string, err error) {
	const growthPerAttempt = 3
	settled, later := settledSpecs(s.steady)
	model = s.modelFor(s.workLimit(), settled, later)

	for range budget.ContinuationRounds - 1 { // extendOnce was the first.
		runs, err := s.simulate(ctx, model, settled, later)
		if err != nil {
			return model, err
		}

		isFinal := !slices.ContainsFunc(runs, sample.isRecovering) && lastChange(s.steady) < settled.Duration
		s.found.Problems, _ = s.findProblems(interval{runs[0], runs[1]}, isFinal)
		if s.isSteady && model == s.own.Set.Plane {
			s.addMisses(interval{s.own, runs[1]}, isAnyMetric)
		} else if recoversAfterEnd(s.own.spec) {
			s.addMisses(interval{s.own, runs[1]}, runs[1].isOutcomeOfLongAbsence)
		}

		settled, later = settledSpecs(withDuration(s.steady, growthPerAttempt*later.Duration))
		isEndless := slices.ContainsFunc(s.found.Problems, func(p result.Problem) bool { return p.IsEndless })
		if isEndless || len(s.found.Problems) == 0 || later.Duration > maxWait ||
			s.modelFor(s.workLimit(), settled, later) != model {
			break
		}
	}
	return model, nil
}

// extendOnce returns the run and a longer one with the same traffic and faults, both from the same model.
func (s *follower) extendOnce(ctx context.Context) (interval, error) {
	const minExtension, maxExtension = time.Minute, 30 * time.Minute
	spec := s.own.spec
	duration := max(spec.Duration, min(lastBurstEnd(spec), spec.Duration+maxWait))
	duration += min(max(duration, minExtension), maxExtension)
	if s.runsOut {
		duration = max(duration, 5*spec.Duration)
	}

	extended := spec
	if s.isSteady {
		extended = s.steady
	}
	specs := []*scenario.Spec{withDuration(extended, duration)}

	const minOwnRuns = 3 // The budget must allow a run that is twice as long as the original.
	model := s.modelFor(max(s.workLimit(), minOwnRuns*rerun.BatchCost(spec)), specs...)
	if model != s.own.Set.Plane {
		specs = append(specs, spec)
	}

	runs, err := s.simulate(ctx, model, specs...)
	switch {
	case err != nil:
		return interval{}, err
	case len(runs) > 1:
		return interval{runs[1], runs[0]}, nil
	}
	return interval{s.own, runs[0]}, nil
}

func (s *follower) workLimit() work.Units {
	return max(budget.Continuation, work.Units(s.own.Set.Replications)*rerun.BatchCost(s.own.spec))
}

// modelFor returns the model of the result, or the flow model if the scenarios are too large for the batch model.
func (s *follower) modelFor(limit work.Units, specs ...*scenario.Spec) string {
	for _, spec := range specs {
		limit -= rerun.BatchCost(spec)
		if limit < 0 || batch.EstimateMemory(spec) > maxMemory {
			return modelname.Flow
		}
	}
	return s.own.Set.Plane
}

func (s *follower) simulate(ctx context.Context, model string, specs ...*scenario.Spec) (runs []sample, err error) {
	const shareOfProgress = 1.0 / 3 // A follower rarely has more than three runs.
	var all []trials.Trial
	for _, spec := range specs {
		s.found.Seconds = max(s.found.Seconds, spec.Duration.Seconds())
		all = append(all, trials.Trial{Simulate: func() (*result.Set, error) {
			options := models.Options{Plane: model, Workers: 1, Cache: s.cache}
			return models.Rerun(progress.Part(ctx, shareOfProgress), spec, options, s.number)
		}})
	}

	for i, o := range new(trials.Runner).Run(all...) {
		if o.Err != nil {
			return nil, fmt.Errorf("continuing run %d to %s: %w", s.number+1, format.Duration(specs[i].Duration), o.Err)
		}
		work.Use(ctx, o.Set.Work)
		runs = append(runs, sample{specs[i], rerun.Run{Set: o.Set}})
	}
	return runs, nil
}

// canWorsen reports whether what is open at the end of a scenario can make an objective's metric worse.
func canWorsen(spec *scenario.Spec, metric string) bool {
	return objectives.DependsOnEnd(metric) && (!objectives.IsOutcomeOfFault(metric) || hasFaultAtEnd(spec))
}

func isAnyMetric(string) bool { return true }

// isOutcomeOfLongAbsence reports whether a metric counts what happens once a group's records or offsets have expired.
// That depends on the length of a fault, so either model shows it, even at the mean of the traffic.
func (s sample) isOutcomeOfLongAbsence(metric string) bool {
	switch metric {
	case metricname.RecordsLostRetention, metricname.RecordsLostSkipped:
		return true
	case metricname.DurabilityEndToEnd, metricname.DurabilityEndToEndNines:
		return s.value(metricname.RecordsLostRetention)+s.value(metricname.RecordsLostSkipped) > 0
	case metricname.RecordsDuplicatedConsumed: // Otherwise only the further rebalances repeat more records.
		return slices.ContainsFunc(
			s.spec.Groups,
			func(g scenario.Group) bool { return s.spec.MayRereadAfterExpiry(&g) },
		)
	}
	return false
}

// addMisses records the objectives on the selected metrics that the longer run misses, with a figure that none of the
// shorter runs reaches.
func (s *follower) addMisses(in interval, isSelected func(metric string) bool) {
	const minGrowth = 1.05 // Quantiles and sampled peaks are accurate to a few percent.
	for i := range s.own.spec.Objectives {
		o := &s.own.spec.Objectives[i]
		limit, ok := rerun.LimitOf(o)
		if !ok || !canWorsen(s.own.spec, o.Metric) || !isSelected(limit.Name()) ||
			s.found.MissOf(o.Expression) != nil {
			continue
		}

		threshold := limit.Bound
		for run := range in.before.Set.Replications {
			if figure := limit.Shortfall(rerun.Run{Set: in.before.Set, Index: run}); !math.IsNaN(figure) {
				threshold = max(threshold, minGrowth*figure)
			}
		}

		if limit.Shortfall(in.after.Run) > threshold {
			s.found.Misses = append(s.found.Misses, result.LaterMiss{
				Expression: o.Expression,
				Seconds:    in.after.spec.Duration.Seconds(),
				Value:      result.Figure(limit.In(in.after.Run)),
			})
		}
	}
}
