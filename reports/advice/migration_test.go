package advice_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
)

func TestFixesForLinksAndRollouts(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	// At 500 ms, a connection with the default buffers carries 128 KiB/s to a consumer, and 160 KiB/s
	// from a producer.
	const regions = `scenario: regions
duration: 20 min
runs: 2
clusters: {us: {brokers: 3}, eu: {brokers: 3}}
links: [{between: [us, eu], rtt: 500 ms}]
topics: [{name: t, cluster: eu, partitions: 1, replication_factor: 3}]
`
	const rollout = `scenario: rollout
duration: 60 s
runs: 2
services: {old: {threads: 8, time: 1 ms}, new: {threads: 8, time: 1 ms}}
faults: [{at: 0 s, kind: service_wrong, target: new, share: 50 %}]
requests:
  - name: r
    to: old
    rate: 50/s
    rollout:
      to: new
      steps: [{at: 0 s, share: 50 %}]
`
	for name, c := range map[string]struct{ scenario, model, wantFlag string }{
		"remote consumer": {regions + `producers: [{name: p, topic: t, rate: 50/s, record_size: 4 KiB}]
consumers: [{group: g, topics: [t], location: us, members: 1, processing: {time: 0.1 ms}}]
`, "flow", "consumers.g.config.receive.buffer.bytes=1048576"},
		"remote producer": {regions + `producers: [{name: p, topic: t, location: us, rate: 100/s, record_size: 4 KiB}]
`, "flow", "producers.p.config.send.buffer.bytes=1048576"},
		"link outage": {regions + `producers: [{name: p, topic: t, location: us, rate: 5/s, record_size: 1 KiB}]
faults: [{at: 1 min, kind: partition, between: [[cluster us], [cluster eu]], duration: 10 min}]
`, "flow", "producers.p.config.delivery.timeout.ms=720000"},
		"no validator":  {rollout, "batch", "requests.r.rollout.shadow=100%"},
		"small sample":  {rollout + "      shadow: 100 %\n      validator: {sample: 1 %, mismatches: 5}\n", "batch", "requests.r.rollout.validator.sample=100%"},
		"slow rollback": {rollout + "      shadow: 100 %\n      validator: {mismatches: 5}\n      rollback_after: 50 s\n", "batch", "requests.r.rollout.rollback_after=10s"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fixes, _ := findAndVerifyFixes(t, c.scenario, c.model)
			if !slices.Contains(fixes[0].Overrides, c.wantFlag) {
				t.Errorf("the first fix has the flags %v, want %s among them", fixes[0].Overrides, c.wantFlag)
			}
		})
	}
}

// In an outage of an hour, a larger buffer drops no records, but nearly all of them expire instead.
func TestFixMustNotOnlyRenameALoss(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	set := simulateAndExplain(t, mustParse(t, `scenario: outage
duration: 70 min
runs: 2
cluster: {brokers: 3, controllers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 20/s, record_size: 4000 B, config: {buffer.memory: 2097152, max.block.ms: 0}}]
faults: [{at: 1 min, kind: broker_crash, target: each, duration: 1 h}]
objectives: [max(records.lost.buffer) == 0]
`), models.Options{Plane: "flow", Workers: 2, Cache: new(models.Cache)})
	if set.Cause == nil || set.Cause.Metric != "records.lost.buffer" {
		t.Fatalf("the cause is %+v, want one of records.lost.buffer", set.Cause)
	}
	for _, fix := range set.Cause.Cures {
		if strings.Contains(fix.Overrides[0], "buffer.memory") {
			t.Errorf("%v is suggested", fix.Overrides)
		}
	}
}
