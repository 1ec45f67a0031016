package parse

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const multiTenantScenario = `scenario: neighbours
duration: 1 min
cluster: {brokers: 3}
topics: [{name: a, partitions: 3, replication_factor: 3}, {name: b, partitions: 3, replication_factor: 3}, {name: c, partitions: 3, replication_factor: 3}]
users: [{from: users.yaml}]
producers:
  - {name: p, topic: a, rate: 10/s, record_size: 1 KiB, user: shop}
  - {name: q, topic: b, rate: 10/s, record_size: 1 KiB, config: {producer_byte_rate: 1 MB/s}}
  - {name: r, topic: c, rate: 10/s, record_size: 1 KiB}
consumers:
  - {group: g, topics: [c], members: 2, processing: {time: 1 ms}, user: shop, nodes: {members: 8, start: 3 min}}
  - {group: h, topics: [b], members: 2, processing: {time: 1 ms}, nodes: {members: 8, start: 3 min, spare: 1}}
`

const kafkaUserManifests = `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaUser
metadata: {name: shop, labels: {strimzi.io/cluster: prod}}
spec:
  authentication: {type: tls}
  quotas: {producerByteRate: 1048576, consumerByteRate: 2097152, requestPercentage: 55, controllerMutationRate: 10}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaUser
metadata: {name: admin, labels: {strimzi.io/cluster: prod}}
spec: {authentication: {type: tls}}
`

func parseMultiTenant(t *testing.T, sets ...string) (*scenario.Spec, []scenario.Problem) {
	t.Helper()
	var overrides []scenario.Override
	for _, text := range sets {
		o, err := OverrideFlag(text)
		if err != nil {
			t.Fatal(err)
		}
		overrides = append(overrides, o)
	}
	return Scenario("test.yaml", []byte(multiTenantScenario), Options{
		Overrides: overrides, ReadFile: ReadFiles([]scenario.File{{Name: "users.yaml", Text: kafkaUserManifests}}),
	})
}

func TestResolvesUserAndClientQuotas(t *testing.T) {
	spec, problems := parseMultiTenant(t, "users.shop.config.request_percentage=200")
	if len(problems) > 0 || len(spec.Warnings) > 0 {
		t.Fatal(problems, spec)
	}
	shop := scenario.Quota{Of: "user shop", Produce: 1 << 20, Fetch: 2 << 20, Request: 200}
	got := []scenario.Quota{
		spec.Producers[0].Config.Quota,
		spec.Producers[1].Config.Quota,
		spec.Producers[2].Config.Quota,
		spec.Groups[0].Config.Quota,
	}
	if want := []scenario.Quota{shop, {Of: "producer q", Produce: 1e6}, {}, shop}; !slices.Equal(got, want) {
		t.Errorf("quotas are %v, want %v", got, want)
	}
	want := []scenario.Tenant{
		{Name: "a", TopicIndexes: []int{0, 2}, ProducerIndexes: []int{0, 2}, GroupIndexes: []int{0}},
		{Name: "b", TopicIndexes: []int{1}, ProducerIndexes: []int{1}, GroupIndexes: []int{1}},
	}
	if !reflect.DeepEqual(spec.Tenants(), want) {
		t.Errorf("tenants are %v, want %v", spec.Tenants(), want)
	}
	if !spec.HasQuotas() || spec.WithoutQuotas().HasQuotas() {
		t.Error("quotas are not taken away, or from the scenario itself too")
	}
}

func TestConsumerGroupsWithEqualNodeSettingsShareNodePool(t *testing.T) {
	for set, shares := range map[string]bool{
		"seed=1": true, "consumers.g.nodes.start=1 min": false, "consumers.g.nodes.pool=own": false,
	} {
		if spec, problems := parseMultiTenant(t, set); len(problems) > 0 || spec.SharesNodePool(0) != shares {
			t.Errorf("with %s they do not share as they should (%v): %v", set, shares, problems)
		}
	}
}

func TestReportsQuotaAndNodePoolMistakes(t *testing.T) {
	messages := golden.NewMessages(t)
	for _, sets := range []string{
		"producers.p.user=shob",
		"producers.q.user=shop",
		"producers.q.config.producer_byte_rate=0",
		"producers.q.config.request_percentage=-5",
		"users.shop.config.producer_bytes_rate=5",
		"producers.q.config.consumer_byte_rate=5",
		"producers.p.user=admin; consumers.g.user=admin",
		"consumers.g.nodes.reserved=true",
		"consumers.g.nodes={members: 4, start: 3 min, pool: x}; consumers.h.nodes.pool=x",
		"consumers.0={group: g, topics: [c], members: 2, processing: {time: 1 ms}}; faults=[{at: 1 s, " +
			"kind: node_loss, target: node of g}]",
		"consumers.g.forward=a",
	} {
		spec, problems := parseMultiTenant(t, strings.Split(sets, "; ")...)
		if spec != nil {
			problems = slices.Concat(spec.Warnings, spec.Unsupported)
		}
		checkSingleProblem(t, messages, sets, problems)
	}
}
