package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func TestWarnsAboutWindowsAndRollouts(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const base = `scenario: migration
duration: 2 h
cluster: {brokers: 3}
topics: [{name: plays, partitions: 3, replication_factor: 3}]
producers: [{name: player, topic: plays, rate: 100/s, record_size: 1 KB, sessions: {length: 30 min, every: 20 s}}]
consumers: [{group: g, topics: [plays], members: 3, processing: 1 ms, deduplicate: true, windows: {size: 1 min, grace: 30 s}}]
services: {old: {threads: 4, time: 1 ms}, new: {threads: 4, time: 1 ms}}
requests:
  - name: users
    to: old
    rate: 100/s
    rollout: {to: new, steps: [{at: 0 s, share: 1 %}, {at: 1 h, share: 7 %}], shadow: 10 %, validator: {sample: 50 %}}
faults: [{at: 1 h, kind: broker_crash, target: broker 1}]
`
	const brokerCrash, consumerCrash = "broker_crash, target: broker 1", "consumer_crash, target: member 1 of g"
	for _, c := range []struct {
		want    diag.Kind
		changes []string
	}{
		{"", nil},
		{"validator_inactive", []string{"shadow: 10 %", "shadow: 0 %"}},
		{"validator_inactive", []string{"sample: 50 %", "sample: 0 %"}},
		{"rollout_share_lowered", []string{"share: 1 %", "share: 1"}},
		{"rollout_share_lowered", []string{"share: 1 %", "share: 10 %"}},
		{"", []string{"share: 7 %", "share: 0 %"}},
		{"session_gap_too_short", []string{"size: 1 min", "session: 15 s"}},
		{"", []string{"size: 1 min", "session: 1 min"}},
		{"fault_misses_window", []string{"grace: 30 s", "grace: 1 s"}},
		{"", []string{"grace: 30 s", "grace: 1 s", "at: 1 h, kind", "at: 59 min 56 s, kind"}},
		{"", []string{"size: 1 min, grace: 30 s", "size: 5 s, grace: 1 s"}}, // The stall spans a whole window.
		{"fault_misses_window", []string{"grace: 30 s", "grace: 0 s", brokerCrash, consumerCrash}},
		{"", []string{"grace: 30 s", "grace: 1 s", brokerCrash, consumerCrash}},
	} {
		warnings := mustParse(t, strings.NewReplacer(c.changes...).Replace(base)).Warnings
		checkSingleWarning(t, messages, strings.Join(c.changes, " | "), warnings, c.want)
	}
}
