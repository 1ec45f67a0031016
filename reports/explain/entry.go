package explain

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/format"
)

// An Entry is one part of the output of --explain.
type Entry struct {
	Lines       []string     // a heading for the explanation, or remarks
	Explanation *Explanation // may be nil
}

// Behaviors returns the behaviours of Kafka that contributed to the problem.
func (e *Explanation) Behaviors() []result.KafkaBehavior { return toBehaviors(e.rules) }

// FormatTimestamp formats the time of a step in seconds with microseconds. Decisions in a run of an hour or
// more have the form hh:mm:ss.
func (e *Explanation) FormatTimestamp(at time.Duration) string {
	const decimals = 6
	if e.eventLog == nil && e.situation.spec.Duration >= time.Hour {
		return format.Timestamp(at)
	}
	return format.DurationInSeconds(at, decimals)
}
