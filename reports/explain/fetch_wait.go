package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// classFetchWait is lag caused by brokers that hold fetches until they have fetch.min.bytes.
const classFetchWait = "fetch wait"

// whyFetchWait explains a group's lag by its fetch wait, or returns "" if that does not account for it.
func whyFetchWait(spec *scenario.Spec, g *scenario.Group, members int, lag time.Duration) string {
	// A record that does not fit into one response waits for the next one, and then for processing.
	const mostWaits = 3
	w := spec.FetchWaitOf(g, members)
	if !w.LimitsThroughput && lag > mostWaits*w.Wait || w.Wait == 0 {
		return ""
	}
	why := fmt.Sprintf("brokers hold each fetch of %s for up to %s (fetch.max.wait.ms) while they wait for %s bytes (fetch.min.bytes)",
		g.Name, span(g.Config.FetchMaxWait), count(int64(g.Config.FetchMinBytes)))
	if w.LimitsThroughput {
		why += ", and max.partition.fetch.bytes is less than arrives in that time"
	}
	return why
}

// blameFetchWait reports whether a record waited mainly because of its group's fetch settings.
func (t *teller) blameFetchWait(w *wait, group int32) bool {
	why := whyFetchWait(t.Spec, &t.Spec.Groups[group], len(t.shares(group, w.to)), w.to-w.from)
	if why == "" {
		return false
	}
	t.told.Why = why
	t.rule("A broker answers a fetch when it has fetch.min.bytes, or else after fetch.max.wait.ms.", "core/.../server/DelayedFetch.scala, tryComplete")
	return true
}

// shorterFetchWait offers Kafka's default fetch.max.wait.ms to a group whose fetches wait longer.
func shorterFetchWait(s *scene) []Cure {
	const usual = 500 * time.Millisecond // ConsumerConfig.DEFAULT_FETCH_MAX_WAIT_MS
	if s.group == nil || s.spec.FetchWaitOf(s.group, s.group.Members).Wait < 2*usual {
		return nil
	}
	return []Cure{{
		Setting: fmt.Sprintf("fetch.max.wait.ms of %s for %s instead of %s", span(usual), s.group.Name, span(s.group.Config.FetchMaxWait)),
		Price:   "more fetch requests, each with fewer records",
		Set:     []scenario.Override{groupSetting(s.group, "fetch.max.wait.ms", usual)},
	}}
}
