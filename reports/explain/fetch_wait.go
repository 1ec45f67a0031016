package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// classFetchWait is lag caused by brokers that hold fetches until they have fetch.min.bytes.
const classFetchWait = "fetch wait"

// describeFetchWaitLag explains a group's lag by its fetch wait, or returns "" if that does not account for it.
func describeFetchWaitLag(spec *scenario.Spec, g *scenario.Group, members int, lag time.Duration) string {
	// A record that does not fit into one response waits for the next one, and then for processing.
	const maxFetchWaits = 3
	w := spec.EstimateFetchWait(g, members)
	if !w.LimitsThroughput && lag > maxFetchWaits*w.Wait || w.Wait == 0 {
		return ""
	}
	why := fmt.Sprintf("brokers hold each fetch of %s for up to %s (fetch.max.wait.ms) while they wait for %s bytes (fetch.min.bytes)",
		g.Name, formatDuration(g.Config.FetchMaxWait), formatCount(int64(g.Config.FetchMinBytes)))
	if w.LimitsThroughput {
		why += ", and max.partition.fetch.bytes is less than arrives in that time"
	}
	return why
}

// blameFetchWait reports whether a record waited mainly because of its group's fetch settings.
func (t *explainer) blameFetchWait(w *recordWait, group int32) bool {
	why := describeFetchWaitLag(t.Spec, &t.Spec.Groups[group], len(t.partitionsPerMember(group, w.to)), w.to-w.from)
	if why == "" {
		return false
	}
	t.explanation.RootCause = why
	t.addRule("A broker answers a fetch when it has fetch.min.bytes, or else after fetch.max.wait.ms.", "core/.../server/DelayedFetch.scala, tryComplete")
	return true
}

// suggestShorterFetchWait suggests Kafka's default fetch.max.wait.ms for a group whose fetches wait
// much longer.
func suggestShorterFetchWait(s *fixContext) []Fix {
	const defaultFetchWait = 500 * time.Millisecond // ConsumerConfig.DEFAULT_FETCH_MAX_WAIT_MS
	if s.group == nil || s.spec.EstimateFetchWait(s.group, s.group.Members).Wait < 2*defaultFetchWait {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("fetch.max.wait.ms of %s for %s instead of %s", formatDuration(defaultFetchWait), s.group.Name, formatDuration(s.group.Config.FetchMaxWait)),
		TradeOff:    "more fetch requests, each with fewer records",
		Overrides:   []scenario.Override{groupSetting(s.group, "fetch.max.wait.ms", defaultFetchWait)},
	}}
}
