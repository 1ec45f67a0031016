package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// blameBackoff explains a wait by consumers that slept between the tries of failed records, in the
// record's own partition or in another one of theirs. It reports whether that was most of the wait.
func (t *teller) blameBackoff(w *wait, group int32) bool {
	g := &t.Spec.Groups[group]
	owners, _ := t.owners(w, group)
	var first *eventlog.Failure
	var slept time.Duration
	for i := range t.Failures {
		f := &t.Failures[i]
		owned := slices.ContainsFunc(owners, func(o tenure) bool { return o.member == f.Member && o.to >= f.First && o.from <= f.Last })
		if held := min(f.Last, w.to) - max(f.First, w.from); owned && held > 0 {
			if slept += held; first == nil {
				first = f
			}
		}
	}
	if first == nil || slept < (w.to-w.from)/2 {
		return false
	}
	t.failed(first)
	longest := slices.Max(g.Processing.Failing.Pauses)
	t.told.Why = fmt.Sprintf("consumers of %s slept for up to %s before each retry of a failed record, and read none of their partitions meanwhile", g.Name, span(longest))
	if longest >= g.Config.MaxPollInterval {
		t.told.Why += fmt.Sprintf("; they left the group after max.poll.interval.ms (%s)", span(g.Config.MaxPollInterval))
	}
	return true
}
