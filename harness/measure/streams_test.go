package measure

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

const streamsScenario = `
scenario: streams
duration: 10 s
cluster: {brokers: 3, controllers: 1, hardware: container}
topics: [{name: events, partitions: 3, replication_factor: 3}, {name: other, partitions: 3, replication_factor: 3}]
producers: [{name: playback, topic: events, rate: 100/s, record_size: 200 B, sessions: {length: 5 s, every: 1 s}}]
consumers: [{group: history, topics: [events], members: 1, processing: {time: 1 ms}, windows: {session: 3 s}}]
`

func TestCheckRejectsWindowsThatStreamsCannotRun(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	if err := Check(mustParseScenario(t, streamsScenario)); err != nil {
		t.Errorf("a scenario that can be measured: %v", err)
	}
	for _, c := range []struct{ from, to string }{
		{"members: 1", "members: 1, client: franz-go"},
		{"topics: [events]", "topics: [events, other]"},
		{"members: 1", "members: 1, forward: other"},
		{"members: 1", "members: 1, delivery: at_most_once"},
		{"members: 1", "members: 1, protocol: consumer"},
		{"time: 1 ms", "time: 1 ms, threads: 2"},
		{"session: 3 s", "session: 1.5 ms"},
	} {
		checkUnsupported(t, messages, c.to, strings.Replace(streamsScenario, c.from, c.to, 1))
	}
}

func TestImageWithoutStreamsIsRejected(t *testing.T) {
	t.Parallel()
	spec := mustParseScenario(t, streamsScenario)
	if err := checkImage(spec, &image.Image{}); err != nil {
		t.Error(err)
	}
	older := mustParseScenario(t, strings.Replace(streamsScenario, "brokers: 3", `kafka: "4.1", brokers: 3`, 1))
	if checkImage(older, &image.Image{}) == nil {
		t.Error("Kafka 4.1 was accepted")
	}
}
