// Package result keeps the former import path of the result types working.
//
// Deprecated: Use github.com/kafkasim/kafkasim/models/result.
package result

import (
	"io"

	"github.com/kafkasim/kafkasim/models/result"
)

// The result and the types of its fields.
type (
	// Set is an alias of [result.Set].
	Set = result.Set
	// Metric is an alias of [result.Metric].
	Metric = result.Metric
	// Interval is an alias of [result.Interval].
	Interval = result.Interval
	// ObjectiveResult is an alias of [result.ObjectiveResult].
	ObjectiveResult = result.ObjectiveResult
	// Verdict is an alias of [result.Verdict].
	Verdict = result.Verdict
	// Cause is an alias of [result.Cause].
	Cause = result.Cause
)

// The verdicts of an objective.
const (
	NoData       = result.NoData
	Pass         = result.Pass
	Fail         = result.Fail
	Inconclusive = result.Inconclusive
)

// Read reads a result from its JSON.
func Read(r io.Reader) (*Set, error) { return result.Read(r) }
