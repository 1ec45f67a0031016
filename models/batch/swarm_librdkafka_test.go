package batch

import (
	"regexp"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// randomLibrdkafkaScenario returns a scenario of the swarm with librdkafka in place of the Java
// client. It skips those whose settings librdkafka rejects.
func randomLibrdkafkaScenario(seed uint64) string {
	rename := strings.NewReplacer("client: java", "client: librdkafka", "buffer.memory: 100000",
		"queue.buffering.max.kbytes: 100",
		"buffer.memory: 500000", "batch.num.messages: 3", "max.block.ms", "queue.buffering.max.messages",
		"request.timeout.ms", "socket.timeout.ms",
		"partitioner.availability.timeout.ms", "sticky.partitioning.linger.ms",
		"partitioner.adaptive.partitioning.enable", "enable.idempotence",
		"metadata.max.age.ms", "topic.metadata.refresh.interval.ms", "fetch.max.wait.ms", "fetch.wait.max.ms",
		"max.poll.records", "queued.min.messages",
		"reset: none", "reset: error", "strategy: sticky", "strategy: roundrobin", "threads: 4",
		"threads: 4, batch: 50")
	entry := regexp.MustCompile(`(?m)^  - .*\n(    .*\n)*`)
	for ; ; seed += 1 << 32 {
		text := generateRandomScenario(seed)
		text = entry.ReplaceAllStringFunc(text, func(client string) string {
			if strings.Contains(client, "client: java") {
				return rename.Replace(client)
			}
			return client
		})
		_, problems := parse.Scenario("swarm.yaml", []byte(text), parse.Options{})
		if len(problems) == 0 && strings.Contains(text, "librdkafka") {
			return text
		}
	}
}

// TestLibrdkafkaSwarm applies the checks of TestSwarm, including the guaranteed bounds.
func TestLibrdkafkaSwarm(t *testing.T) {
	runSwarm(t, effort.Counts{First: 1, Quick: 4, Long: 8}, randomLibrdkafkaScenario)
}
