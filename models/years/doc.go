// Package years says what years of failures cost, as a sum over incidents: how often each kind
// comes, times what it costs. A day (models/flow) tells the cost, by asking the batch plane; how
// often several things meet in one replica set is chance alone (models/markov).
//
// A Study has kinds of incidents: how often each comes in a run, and some examples with what
// they cost beyond a quiet time of the same length (window.go runs them as hours of a day).
// setup is what the scenario says of machines, partitions and what fails, table what is counted
// of a run. singles.go is what fails by itself, pairs.go what meets in a replica set that
// survives, whole.go what takes all of its copies, by paths that chain draws. sum.go adds up,
// draw.go draws one run for the samples of the result, tell.go gives its metrics the expected
// values, and doubt.go says where few examples carry them. Other rates of failures reuse the
// examples.
//
// TestYearsAgainstTruth (models) holds the sum against the batch plane, and
// TestIntervalsOfYearsCover its intervals against 200 estimates; a flag asks for either.
package years
