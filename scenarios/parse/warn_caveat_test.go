package parse

import (
	"strings"
	"testing"
)

func TestEachAmbiguityWarningAppearsOnce(t *testing.T) {
	t.Parallel()
	const source = `scenario: first
duration: 24 h
cluster:
  brokers: 3
  hardware: {profile: m7g.xlarge, disk: 100 GB}
  config: {socket.send.buffer.bytes: 1048576, socket.receive.buffer.bytes: 1048576, replica.socket.receive.buffer.bytes: 1048576}
topics: [{name: a, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: a, rate: 10 MB/s, record_size: 1 KB, config: {send.buffer.bytes: 1048576, receive.buffer.bytes: -1}}]
consumers: [{group: g, topics: [a], members: 3, processing: {time: 0.1 ms}, config: {file: app.properties}}]
`
	read := func(string) ([]byte, error) { return []byte("spring.kafka.listener.concurrency=4\n"), nil }
	spec, problems := Scenario("first.yaml", []byte(source), Options{ReadFile: read})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	caveats := strings.Join(spec.AmbiguityWarnings(), "\n")
	for _, want := range []string{"is full after", "is not applied to group", "default socket buffers"} {
		if n := strings.Count(caveats, want); n != 1 {
			t.Errorf("%q appears %d times, want once:\n%s", want, n, caveats)
		}
	}
}
