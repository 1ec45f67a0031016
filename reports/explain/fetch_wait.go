package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// failureModeFetchWait is the failure mode of lag caused by brokers that delay fetch responses
// until fetch.min.bytes are available.
const failureModeFetchWait = "fetch wait"

// describeFetchWaitLag returns a root cause text that attributes a consumer group's lag to
// fetch.min.bytes and fetch.max.wait.ms. It returns "" if those settings cannot account for the
// lag.
func describeFetchWaitLag(spec *scenario.Spec, g *scenario.Group, members int, lag time.Duration) string {
	// Fetch settings can explain a lag of up to three fetch waits: a record that does not fit into
	// one fetch response must wait for the next response, and then be processed.
	const maxFetchWaits = 3
	w := spec.EstimateFetchWait(g, members)
	if !w.LimitsThroughput && lag > maxFetchWaits*w.BrokerWaitTime || w.BrokerWaitTime == 0 {
		return ""
	}
	why := fmt.Sprintf("brokers hold each fetch of %s for up to %s (fetch.max.wait.ms) while they wait for %s bytes (fetch.min.bytes)",
		g.Name, format.Duration(g.Config.FetchMaxWait), format.Int(int64(g.Config.FetchMinBytes)))
	if w.LimitsThroughput {
		why += ". More data arrives in that time than max.partition.fetch.bytes allows"
	}
	return why
}

// blameFetchWait reports whether a record waited mainly because of its group's fetch settings.
func (ex *explainer) blameFetchWait(w *recordWait, group int32) bool {
	why := describeFetchWaitLag(ex.Spec, &ex.Spec.Groups[group], len(ex.partitionsPerMember(group, w.to)), w.to-w.from)
	if why == "" {
		return false
	}
	ex.explanation.RootCause = why
	ex.addKafkaRule("A broker responds to a fetch once it has fetch.min.bytes of data, or after fetch.max.wait.ms.", "core/.../server/DelayedFetch.scala, tryComplete")
	return true
}

// suggestShorterFetchWait suggests Kafka's default fetch.max.wait.ms for a group whose fetches wait
// much longer.
func suggestShorterFetchWait(fc *fixContext) []Fix {
	const defaultFetchWait = 500 * time.Millisecond // default fetch.max.wait.ms of the Java consumer (ConsumerConfig.DEFAULT_FETCH_MAX_WAIT_MS)
	if fc.group == nil || fc.spec.EstimateFetchWait(fc.group, fc.group.Members).BrokerWaitTime < 2*defaultFetchWait {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("lower %[4]s from %[3]s to %[1]s for %[2]s", format.Duration(defaultFetchWait), fc.group.Name, format.Duration(fc.group.Config.FetchMaxWait), consumerSettingName(fc.group, "fetch.max.wait.ms")),
		TradeOff:    "more fetch requests, each with fewer records",
		Overrides:   []scenario.Override{consumerConfigOverride(fc.group, "fetch.max.wait.ms", defaultFetchWait)},
	}}
}
