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
// While an objective is undecided, rounds of incidents are added. If one does not finish, the previous result is
// returned with the error.
func simulateYear(ctx context.Context, year *scenario.Spec, o *Options) (*result.Set, error) {
	options := o.Model
	options.Plane = modelname.Yearly
	if o.Replayer != nil {
		options.OnYearlyStudy = o.Replayer.SetIncidentsOfAddedYear
	}
	const maxRoundsForObjectives = 2
	var previous *result.Set
	options.DesiredRunCount = func(done *result.Set) int {
		if done.AddedRounds < maxRoundsForObjectives &&
			slices.ContainsFunc(objectives.Evaluate(done, year), needsMoreSamples) {
			previous = done
			return 2 * done.Replications
		}
		return done.Replications
	}
	set, err := o.Simulator(ctx, year, options)
	if err != nil {
		set = previous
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
