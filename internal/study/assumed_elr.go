package study

import (
	"cmp"
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// simulateWithoutELR repeats a few runs without the eligible leader replicas that a scenario only assumes, if they may
// have decided a pass. They matter only if a further fault hits a partition that is below min.insync.replicas.
func (r *Result) simulateWithoutELR(ctx context.Context) (*result.Set, error) {
	set := r.Set
	upgraded := guarantee.WithoutAssumedELR(r.Spec)
	if upgraded == nil || !mayOverlapFaults(r.Spec) || set.Years != nil ||
		set.MaxOrZero(metricname.UnderMinISRTime) == 0 ||
		!slices.ContainsFunc(objectives.Verdicts(set, r.Spec), isUnprovenPass) {
		return nil, nil //nolint:nilnil // the assumption decides nothing
	}

	upgraded.Replications = min(set.Replications, budget.RunsWithoutELR)
	upgraded.Alerts = nil
	ctx = progress.BeginPhase(ctx, "testing an assumption")
	runs, err := models.Simulate(ctx, upgraded, r.options.modelOptions(set.Plane))
	if err != nil {
		return nil, err
	}
	return runs, nil
}

// mayOverlapFaults reports whether a server fault can start before the replicas have recovered from another.
func mayOverlapFaults(spec *scenario.Spec) bool {
	const restartSeconds = 600 // As in the bounds, catching up then takes at most as long as the outage.
	faults := slices.DeleteFunc(
		slices.Clone(spec.Faults),
		func(f scenario.Fault) bool { return !f.Kind.AffectsServers() },
	)
	slices.SortStableFunc(faults, func(a, b scenario.Fault) int { return cmp.Compare(a.At, b.At) })

	recoveredAt := 0.0
	for i := range faults {
		f := &faults[i]
		if f.Process != nil || f.At.Seconds() < recoveredAt {
			return true
		}

		outages := 1
		if f.Kind == scenario.RollingRestart {
			outages = len(spec.Clusters[f.Target.Cluster].Brokers)
		}
		recovery := float64(2*f.Duration.Seconds()) + restartSeconds
		recoveredAt = f.At.Seconds() + float64(float64(outages)*recovery)
	}
	return false
}

func isUnprovenPass(o result.ObjectiveResult) bool {
	analysis, _ := scenario.AnalysisOf(o.Metric)
	return analysis == scenario.OwnRuns && o.Verdict == result.Pass && o.Basis != result.ByProof
}
