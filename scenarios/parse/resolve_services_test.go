package parse

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const servicesScenario = `scenario: around
duration: 1 min
cluster: {brokers: 3}
topics: [{name: plays, partitions: 3, replication_factor: 3}]
producers: [{name: api, client: franz-go, config: {acks: all}}]
services:
  store: {instances: 3, threads: 8, time: {median: 2 ms, p99: 20 ms}}
  api: {threads: 4, time: 1 ms, publishes: plays}
requests: [{name: devices, to: api, rate: 100/s, record_size: 2 KiB}]
consumers: [{group: g, topics: [plays], members: 1, processing: {time: 1 ms, calls: [store, store]}}]
faults: [{at: 1 s, kind: service_slow, target: store, factor: 50}]
`

// A scenario without a cluster is valid if it has at least one service and no service publishes
// records to Kafka.
func TestServicesDoNotRequireCluster(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const servicesOnly = "scenario: alone\nduration: 1 min\nrequests: [{name: browsers, to: shop, rate: 1/s}]\n" +
		"services: "
	s := mustParse(t, servicesOnly+"{shop: {threads: 5, time: 1 ms}}\n")
	if len(s.Topics) > 0 || len(s.Clusters[0].Brokers) != 1 || len(s.BlockingProblems()) > 0 {
		t.Errorf("%+v", s)
	}
	for _, text := range []string{
		"{}\n",
		"{shop: {threads: 5, time: 1 ms, publishes: orders}}\ntopics: [{name: orders, partitions: 1, " +
			"replication_factor: 1}]\n",
	} {
		checkProblems(t, messages, text, mustReject(t, servicesOnly+text))
	}
}

// A service that publishes to Kafka gets a producer with the service's name. The producer's rate
// and record size come from the request source that calls the service.
func TestPublishingServiceGetsProducer(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	s := mustParse(t, servicesScenario)
	p := &s.Producers[0]
	if api := &s.Services[1]; len(s.Producers) != 1 || *api.Publishes != 0 || api.Timeout != scenario.Forever ||
		p.Name != "api" || p.Client != scenario.FranzGo ||
		p.Arrivals != scenario.SendPerServiceCall || p.Rate.Peak != 100 || p.RecordSize.Mean != 2<<10 {
		t.Errorf("%+v has the producer %+v", api, p)
	}
	got := s.Services[0].Time
	if got != (scenario.ServiceTime{
		Distribution: scenario.LognormalDistribution, Time: 2 * time.Millisecond, P99: 20 * time.Millisecond,
	}) {
		t.Errorf("the store takes %+v", got)
	}
	if calls := s.Groups[0].Processing.Calls; len(calls) != 2 || calls[0] != 0 {
		t.Errorf("the group calls %v", calls)
	}
	if flowUnsupported := s.UnsupportedBy(scenario.FlowModel); len(flowUnsupported) > 0 {
		t.Errorf("a day says %v", flowUnsupported)
	}
	messages.Check(t, "fault", s.DescribeFault(&s.Faults[0]))
}

func TestWarnsAboutUnusedServiceSettings(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for want, change := range map[diag.Kind][2]string{
		"service_never_called": {", calls: [store, store]", ""},
		"retry_buffer_unused":  {"rate: 100/s", "rate: 100/s, retries: 2, buffer: 5"},
	} {
		s := mustParse(t, strings.Replace(servicesScenario, change[0], change[1], 1))
		checkSingleWarning(t, messages, string(want), s.Warnings, want)
	}
}

// The mean of a lognormal distribution is its median times e^(σ²/2). Here σ = ln 10 / 2.326.
func TestProcessingTimeIncludesServiceCalls(t *testing.T) {
	t.Parallel()
	want := time.Millisecond + 2*3264*time.Microsecond
	got := mustParse(t, servicesScenario).Groups[0].Processing.TotalTimePerRecord()
	if (got - want).Abs() > 2*time.Microsecond {
		t.Errorf("%s, want %s", got, want)
	}
}
