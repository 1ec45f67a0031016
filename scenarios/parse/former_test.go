package parse

import "testing"

// TestFormerDefaults: a franz-go client that is told nothing has the defaults of its
// version; what was measured with those before is read with them.
func TestFormerDefaults(t *testing.T) {
	const source = `scenario: x
duration: 10 s
cluster: {kafka: "4.3", brokers: 3}
topics:
  - {name: t, partitions: 1, replication_factor: 3}
producers:
  - {name: p, topic: t, rate: 1/s, record_size: 100 B, client: franz-go}
consumers:
  - {group: told, topics: [t], members: 1, processing: {time: 1 ms}, client: franz-go, config: {auto.offset.reset: latest}}
  - {group: g, topics: [t], members: 1, processing: {time: 1 ms}, client: franz-go}
`
	today, problems := Scenario("x", []byte(source), Options{})
	only(t, problems, "")
	before, problems := Scenario("x", []byte(source), Options{Overrides: today.FormerDefaults()})
	only(t, problems, "")
	if today.Groups[1].Config.ResetRewind == 0 || !before.Groups[1].Config.ResetEarliest || before.Groups[1].Config.ResetRewind != 0 {
		t.Errorf("after a loss it goes back %v today, and %v before", today.Groups[1].Config.ResetRewind, before.Groups[1].Config.ResetRewind)
	}
	if before.Groups[0].Config.ResetEarliest {
		t.Error("a group that is told where to begin is told otherwise")
	}
	if before.SHA256 == today.SHA256 { // by the buffer
		t.Error("other defaults mean the same")
	}
}
