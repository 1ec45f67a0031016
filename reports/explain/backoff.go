package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/sim/format"
)

// blameConsumerRetryBackoff attributes a record's wait to consumers that slept between retries of failed
// records, in the record's partition or in another partition that they owned. It reports whether
// the backoff accounts for at least half of the wait.
func (ex *explainer) blameConsumerRetryBackoff(w *recordWait, group int32) bool {
	g := &ex.Spec.Groups[group]
	owners, _ := ex.partitionOwners(w, group)
	var first *eventlog.ProcessingFailure
	var slept time.Duration
	for i := range ex.ProcessingFailures {
		f := &ex.ProcessingFailures[i]
		owned := slices.ContainsFunc(owners, func(o partitionOwnershipPeriod) bool {
			return o.memberIndex == f.Member && o.to >= f.FirstAttemptAt && o.from <= f.LastAttemptAt
		})
		if overlap := min(f.LastAttemptAt, w.to) - max(f.FirstAttemptAt, w.from); owned && overlap > 0 {
			if slept += overlap; first == nil {
				first = f
			}
		}
	}
	if first == nil || slept < (w.to-w.from)/2 {
		return false
	}
	ex.addProcessingFailureSteps(first)
	longest := slices.Max(g.Processing.Failing.Pauses)
	ex.explanation.RootCause = fmt.Sprintf("consumers of %s slept for up to %s before each retry of a failed record. Meanwhile they read none of their partitions", g.Name, format.Duration(longest))
	if longest >= g.Config.MaxPollInterval {
		ex.explanation.RootCause += fmt.Sprintf(". They left the group after max.poll.interval.ms (%s)", format.Duration(g.Config.MaxPollInterval))
	}
	return true
}
