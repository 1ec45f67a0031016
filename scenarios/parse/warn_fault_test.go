package parse

import (
	"fmt"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func TestWarnsAboutIneffectiveFaultsAndSlowFetchSettings(t *testing.T) {
	messages := golden.NewMessages(t)
	const base = `scenario: doubts
duration: 1 min
cluster: {brokers: 3}
topics: [{name: events, partitions: 3, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 600/s, record_size: 1 KB}]
services: {db: {instances: 1, threads: 4, time: 1 ms}}
consumers:
  - group: g
    topics: [events]
    members: 3
    processing: {time: 0.1 ms, calls: [db]}
`
	for added, want := range map[string]diag.Kind{
		"faults: [{at: 1 s, kind: partition, between: [[members of g], [service db]]}]":                            "fault_spares_services",
		"faults: [{at: 1 s, kind: partition, between: [[members of g], [broker 1]]}]":                              "",
		"faults: [{at: 1 s, kind: config_change, topic: events, config: {min.insync.replicas: 1}, duration: 5 s}]": "fault_duration_ignored",
		// A partition receives 200 KB/s, so it fills the default max.partition.fetch.bytes of 1 MiB
		// in 5.2 s.
		"    config: {fetch.min.bytes: 20000000, fetch.max.wait.ms: 10000}": "fetch_wait_too_long",
		"    config: {fetch.min.bytes: 20000000, fetch.max.wait.ms: 3000}":  "",
		"    config: {fetch.min.bytes: 500000, fetch.max.wait.ms: 10000}":   "",
	} {
		spec, problems := Scenario("doubts.yaml", []byte(base+added+"\n"), Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		checkWarning(t, messages, added, caveatsOf(spec), want)
	}
}

func TestWarnsThatZonePartitionLeavesClientsConnected(t *testing.T) {
	const source = `scenario: zones
duration: 1 min
cluster: {brokers: 3, racks: 3}
topics: [{name: events, partitions: 3, replication_factor: 3}]
producers: [{name: app, topic: events, instances: 3, %s rate: 10/s, record_size: 1 KB}]
faults: [{at: 1 s, kind: partition, between: [[zone 1], [%s]]}]
`
	for _, c := range []struct {
		zones, side string
		want        bool
	}{
		{"zones: all,", "zone 2, zone 3", true},
		{"", "zone 2, zone 3", false},
		{"zones: all,", "zone 2, producer app", false},
	} {
		spec, problems := Scenario("zones.yaml", fmt.Appendf(nil, source, c.zones, c.side), Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		if got := hasWarningOfKind(spec, "fault_spares_clients"); got != c.want {
			t.Errorf("%+v: warnings %v", c, spec.Warnings)
		}
	}
}
