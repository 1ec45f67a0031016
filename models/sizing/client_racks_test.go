package sizing

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

func TestScenarioInWhichSomeGroupsFetchFromFollowers(t *testing.T) {
	t.Parallel()
	const source = `scenario: mixed
duration: 1 h
cluster: {brokers: 3, racks: [a, b, c], config: {replica.selector.class: ` + kafkaconfig.RackAwareReplicaSelector + `}}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 3 MB/s, record_size: 1 KB}]
consumers:
  - {group: far-*, count: 2, topics: [t], members: 3, processing: {time: 0.1 ms}}
  - {group: near, topics: [t], members: 3, processing: {time: 0.1 ms}, config: {client.rack: b}}
`
	spec, problems := parse.Scenario("mixed.yaml", []byte(source), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	d := Demand{Zones: 3}
	if err := d.SetLoadFromScenario(spec); err != nil {
		t.Fatal(err)
	}
	// 2 MB/s come from the producers, 6 go to followers, and 2 to each group that fetches from leaders.
	if got := float64(d.CrossZoneTraffic(false)); !(math.Abs(got-12e6) <= 1) {
		t.Errorf("%g bytes/s cross zones, want 12 MB/s", got)
	}
	d.FetchesFromFollowers = true
	planned, problems := parse.Scenario(
		"planned.yaml",
		[]byte(withPlannedClientRacks(source, spec, &d)),
		parse.Options{},
	)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if !AllGroupsFetchFromFollowers(planned) || planned.Groups[2].Config.Rack != "b" {
		t.Errorf("not all groups fetch from followers, or one has lost its rack:\n%s", planned.Text)
	}
}

func TestFollowerFetchingSkipsLibrariesThatLackIt(t *testing.T) {
	t.Parallel()
	const source = `scenario: mixed
duration: 1 h
cluster: {brokers: 3, racks: [a, b, c], config: {replica.selector.class: ` + kafkaconfig.RackAwareReplicaSelector + `}}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 3 MB/s, record_size: 1 KB}]
consumers:
  - {group: java, topics: [t], members: 3, processing: 0.1 ms}
  - {group: go, topics: [t], members: 3, processing: 0.1 ms, client: kafka-go}
`
	spec, problems := parse.Scenario("mixed.yaml", []byte(source), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	d := Demand{Zones: 3, FetchesFromFollowers: true}
	if err := d.SetLoadFromScenario(spec); err != nil {
		t.Fatal(err)
	}
	if saved := float64(d.CrossZoneTraffic(false) - d.CrossZoneTraffic(true)); !(math.Abs(saved-2e6) <= 1) {
		t.Errorf("%g bytes/s are saved, want the 2 MB/s of one group", saved)
	}
	if _, problems := parse.Scenario("planned.yaml", []byte(withPlannedClientRacks(source, spec, &d)),
		parse.Options{}); len(problems) > 0 {
		t.Error(problems)
	}
}
