package rerun

import "github.com/kafkasim/kafkasim/models/result"

// An Extension describes how to repeat one of several results with more runs.
type Extension struct {
	Index       int // of the result
	Runs        int
	AddedRounds int // for the new result
}

// EqualizeAddedRuns returns the extensions that give all results the runs that any of them needed to decide an
// objective, so that a comparison can pair their runs.
func EqualizeAddedRuns(sets []*result.Set) (all []Extension) {
	most := 0
	for _, set := range sets {
		if set.AddedRounds > 0 {
			most = max(most, set.Replications)
		}
	}
	for i, set := range sets {
		if set.Years == nil && set.Replications < most {
			all = append(all, Extension{i, most, set.AddedRounds + 1})
		}
	}
	return all
}
