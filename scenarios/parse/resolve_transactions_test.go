package parse

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// scenarioWithGroupKeys returns a scenario with topics t and u, and a group that consumes t and has
// the given extra keys.
func scenarioWithGroupKeys(keys string) string {
	return scenarioWithCluster("{brokers: 3}") + "  - {name: u, partitions: 1, replication_factor: 1}\n" +
		"producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]\n" +
		"consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}, " + keys + "}]\n"
}

// The delivery guarantee comes from the group's delivery key or from its processing.guarantee
// setting.
func TestResolvesDeliveryGuarantee(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]struct {
		delivery       scenario.Delivery
		commitInterval time.Duration // time between transaction commits
	}{
		"forward: u":                                                  {},
		"forward: u, delivery: at_least_once":                         {},
		"forward: u, delivery: at_most_once":                          {scenario.AtMostOnce, 0},
		"forward: u, delivery: exactly_once":                          {scenario.ExactlyOnce, 100 * time.Millisecond},
		"forward: u, config: {processing.guarantee: exactly_once_v2}": {scenario.ExactlyOnce, 100 * time.Millisecond},
		"forward: u, config: {processing.guarantee: exactly_once_v2, auto.commit.interval.ms: 2000}": {
			scenario.ExactlyOnce, 2 * time.Second,
		},
		"forward: u, framework: spring, delivery: exactly_once": {
			scenario.ExactlyOnce, 100 * time.Millisecond,
		},
		// The guarantee is ignored, because the group forwards no records.
		"config: {processing.guarantee: exactly_once_v2}": {},
	} {
		g := &mustParse(t, scenarioWithGroupKeys(keys)).Groups[0]
		if g.Delivery != want.delivery || (g.Writer != nil && g.Writer.CommitEvery != want.commitInterval) {
			t.Errorf("%s: delivery %d, %+v", keys, g.Delivery, g.Writer)
		}
	}
}

// If processing.guarantee cannot be applied, the warning states what is simulated instead.
func TestWarnsAboutIgnoredProcessingGuarantee(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for keys, want := range map[string]diag.Kind{
		"config: {processing.guarantee: exactly_once_v2}":                   diag.ImportCaveat,
		"forward: u, config: {processing.guarantee: exactly_once_v3}":       "setting_ignored",
		`forward: u, config: {processing.guarantee: "\"exactly_once_v2\""}`: "setting_ignored",
		"forward: u, config: {processing.guarantee: exactly_once_v2}":       "",
		"forward: u, config: {processing.guarantee: at_least_once}":         "",
	} {
		warnings := slices.DeleteFunc(mustParse(t, scenarioWithGroupKeys(keys)).Warnings,
			func(w scenario.Problem) bool {
				return !strings.Contains(w.Message, "processing.guarantee")
			})
		checkWarning(t, messages, keys, warnings, want)
	}
}

func TestRejectsConflictingDeliverySettings(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, keys := range []string{
		"delivery: exactly_once",
		"forward: u, delivery: exactly_once, commit: after_each_poll",
		"delivery: at_least_once, commit: before_processing",
		"delivery: at_most_once, commit: after_processing",
	} {
		checkSingleProblem(t, messages, keys, mustReject(t, scenarioWithGroupKeys(keys)))
	}
}
