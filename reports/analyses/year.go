package analyses

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// maxRoundsOfYear limits how often a year is simulated while an objective is undecided. Each round samples twice as
// many incidents as the one before.
const maxRoundsOfYear = 3

// simulateYear returns the result of a year. It has no verdicts, because
// those are listed in the result of the scenario's own runs.
func simulateYear(ctx context.Context, year *scenario.Spec, o *Options) (*result.Set, error) {
	options := o.Model
	options.Plane = modelname.Yearly
	if o.Replayer != nil {
		options.OnYearlyStudy = o.Replayer.SetIncidentsOfAddedYear
	}
	rounds := 0
	options.DesiredRunCount = func(done *result.Set) int {
		rounds++
		if rounds < maxRoundsOfYear && slices.ContainsFunc(objectives.Evaluate(done, year), needsMoreSamples) {
			return 2 * done.Replications
		}
		return done.Replications
	}
	set, err := o.Simulator(ctx, year, options)
	if err != nil {
		return nil, err
	}
	set.Objectives = nil
	return set, nil
}

// needsMoreSamples reports whether only the sampling error leaves an objective undecided.
func needsMoreSamples(o result.ObjectiveResult) bool {
	return o.Verdict == result.Inconclusive && o.Withheld == result.NoData
}
