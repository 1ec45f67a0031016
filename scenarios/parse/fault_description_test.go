package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// The label of a fault on a timeline names its target as the scenario file does.
func TestFaultDescriptionUsesTargetSyntax(t *testing.T) {
	messages := golden.NewMessages(t)
	spec := mustParse(t, `scenario: words
duration: 2 min
cluster: {brokers: 3, controllers: 1, racks: [a, b, c]}
topics: [{name: events, partitions: 2, replication_factor: 3}]
producers: [{name: playback, topic: events, rate: 10/s, record_size: 1 KiB}]
consumers: [{group: history, topics: [events], members: 2, processing: {time: 1 ms}}]
faults:
  - {at: 1 s, kind: broker_crash, target: leader of events-1}
  - {at: 2 s, kind: broker_stop, target: broker 2}
  - {at: 3 s, kind: consumer_crash, target: member 2 of history}
  - {at: 4 s, kind: producer_crash, target: producer playback}
  - {at: 5 s, kind: rack_loss, target: rack b}
  - {at: 6 s, kind: controller_crash, target: active controller}
  - {at: 7 s, kind: partition, between: [[broker 1], [broker 2, clients]], duration: 5 s}
  - {at: 8 s, kind: rolling_restart, target: each}
  - {at: 9 s, kind: broker_pause, target: follower of events-0, duration: 1 s}
  - {at: 10 s, kind: network_delay, target: broker 1, delay: 20 ms, jitter: 5 ms, duration: 1 s}
  - {at: 11 s, kind: network_loss, target: broker 1, loss: 7 %, duration: 1 s}
  - {at: 12 s, kind: slow_disk, target: broker 1, factor: 2.5, duration: 1 s}
`)
	var got []string
	for i := range spec.Faults {
		got = append(got, spec.DescribeFault(&spec.Faults[i]))
	}
	messages.Check(t, "faults", strings.Join(got, "\n"))
}

func TestFaultDescriptionDoesNotListManyNodes(t *testing.T) {
	t.Parallel()
	for sides, want := range map[string]string{
		"[broker 1], [other brokers, controllers]":                      "broker 1 from the controllers, the other brokers",
		"[broker 2, broker 1, broker 3], [broker 9]":                    "brokers 1 to 3 from broker 9",
		"[broker 1, broker 4, broker 7], [other brokers]":               "broker 1, broker 4, broker 7 from the other brokers",
		"[broker 5], [broker 1, broker 2, controller 101]":              "broker 5 from broker 1, broker 2, controller 101",
		"[broker 1, broker 3, broker 5, broker 7, broker 9], [clients]": "5 of the brokers from clients",
	} {
		spec := mustParse(t, `scenario: sides
duration: 1 min
cluster: {brokers: 9, controllers: 3}
topics: [{name: events, partitions: 2, replication_factor: 3}]
producers: [{name: playback, topic: events, rate: 10/s, record_size: 1 KiB}]
faults: [{at: 1 s, kind: partition, between: [`+sides+`]}]
`)
		if got := spec.DescribeFault(&spec.Faults[0]); got != "partition: "+want {
			t.Errorf("%s: got %q, want %q", sides, got, want)
		}
	}
}
