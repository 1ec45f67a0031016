package parse

import (
	"testing"
)

// A franz-go client uses the defaults of the current franz-go version. LegacyDefaultOverrides
// restores the defaults of the older version, with which some stored measurements were made.
func TestLegacyOverridesRestoreOldFranzGoDefaults(t *testing.T) {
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
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	before, problems := Scenario("x", []byte(source), Options{Overrides: today.LegacyDefaultOverrides()})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if today.Groups[1].Config.ResetRewind == 0 || !before.Groups[1].Config.ResetEarliest ||
		before.Groups[1].Config.ResetRewind != 0 {
		t.Errorf("after a loss it goes back %v today, and %v before",
			today.Groups[1].Config.ResetRewind, before.Groups[1].Config.ResetRewind)
	}
	if before.Groups[0].Config.ResetEarliest {
		t.Error("a group that is told where to begin is told otherwise")
	}
	if before.SHA256 == today.SHA256 { // The hashes must differ, because franz-go's default buffer size changed.
		t.Error("other defaults mean the same")
	}
}
