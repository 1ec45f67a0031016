package analyses

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// simulateYear returns the result of a year. It has no verdicts, because
// those are listed in the result of the scenario's own runs.
//
// If an objective is undecided, the year is simulated once more with twice as many incidents. If that does not finish,
// the first result is returned with the error.
func simulateYear(ctx context.Context, year *scenario.Spec, o *Options) (*result.Set, error) {
	options := o.Model
	options.Plane = modelname.Yearly
	if o.Replayer != nil {
		options.OnYearlyStudy = o.Replayer.SetIncidentsOfAddedYear
	}
	var first *result.Set
	options.DesiredRunCount = func(done *result.Set) int {
		if first == nil && slices.ContainsFunc(objectives.Evaluate(done, year), needsMoreSamples) {
			first = done
			return 2 * done.Replications
		}
		return done.Replications
	}
	set, err := o.Simulator(ctx, year, options)
	if err != nil {
		set = first
	}
	if set != nil {
		set.Objectives = nil
	}
	return set, err
}

// needsMoreSamples reports whether only the sampling error leaves an objective undecided.
func needsMoreSamples(o result.ObjectiveResult) bool {
	return o.Verdict == result.Inconclusive && o.Withheld == result.NoData
}
