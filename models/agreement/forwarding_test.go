package agreement

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/flow/impact"
)

// In mirroredScenario, mirror copies 100 records/s to the topic that sink reads. It needs a list of faults.
const mirroredScenario = `scenario: mirrored
duration: 60 s
drain: 20 s
clusters: {east: {brokers: 3}, west: {brokers: 3}}
links: [{between: [east, west], rtt: 100 ms}]
topics:
  - {name: t, cluster: east, partitions: 2, replication_factor: 3}
  - {name: t, cluster: west, partitions: 2, replication_factor: 3}
producers: [{name: app, topic: t, cluster: east, location: east, rate: 100/s, record_size: 100 B, keys: {count: 1000}}]
consumers:
  - {group: mirror, cluster: east, topics: [t], members: 1, processing: 2 ms, forward: {topic: t, cluster: west}}
  - {group: sink, cluster: west, topics: [t], members: 1, processing: 0.5 ms}
`

func TestModelsAgreeAroundForwardingGroup(t *testing.T) {
	const (
		stop  = "{at: 10 s, kind: consumer_stop, target: members of mirror, duration: 20 s}"
		crash = "{at: 10 s, kind: consumer_crash, target: member 1 of mirror, duration: 5 s}"
		loss  = "{at: 20 s, kind: machine_loss, target: cluster east}"
	)
	standby := []string{"name: app,", "name: app, standby: {topic: t, after: 5 s},"}
	inEast := []string{
		"{topic: t, cluster: west}",
		"{topic: out, cluster: east}",
		"{name: t, cluster: west",
		"{name: out, cluster: east",
		"cluster: west, topics: [t]",
		"cluster: east, topics: [out]",
	}
	cache := new(impact.Cache)
	for _, c := range []struct {
		name, faults, figure string
		replacements         []string // pairs of old and new text
		low, high            float64
	}{
		{"lag ends with its cluster", stop + ", " + loss, "lag.time{group=mirror}", nil, 9, 11},
		{"a lost producer has no stall", loss, "produce.stall", standby, 0, 1},
		// A poll has 500 records, and sink needs a quarter of the time until the next one.
		{"a poll arrives at once", stop, "lag.records{group=sink}", nil, 400, 600},
		// The outbox sends the records of the outage to west, so only those behind the link are left in east.
		{
			"records wait behind the link",
			"{at: 20 s, kind: broker_crash, target: cluster east, duration: 20 s}",
			"lag.time{group=mirror}",
			[]string{"name: app,", "name: app, source: outbox, standby: {topic: t, after: 5 s},"},
			20,
			35,
		},
		// The rebalance lasts 40 s. The other member writes 50 records/s for at least the 10 s of its transaction.
		{
			"a transaction times out in a rebalance", crash, "records.duplicated.consumed{group=sink}",
			append([]string{
				"members: 1, processing: 2 ms",
				"members: 2, processing: 2 ms, framework: streams, delivery: exactly_once",
			}, inEast...),
			400, 2000,
		},
		// The copies wait for west from 5 s on, when their offsets are already committed.
		{
			"unsent copies are lost",
			"{at: 5 s, kind: broker_crash, target: cluster west, duration: 20 s}, " + crash,
			"records.lost.skipped",
			[]string{"processing: 2 ms", "processing: 2 ms, delivery: at_most_once"},
			400,
			600,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			spec := newPipelineStudy(t,
				strings.NewReplacer(c.replacements...).Replace(mirroredScenario)+"faults: ["+c.faults+"]\n").spec
			model, err := batch.New(spec)
			if err != nil {
				t.Fatal(err)
			}
			exact, err := model.NewRunner().Run(t.Context(), 0)
			if err != nil {
				t.Fatal(err)
			}
			sampler := impact.NewSampler(spec, impact.Options{SamplesPerIncident: 1, Workers: 1, Cache: cache})
			approximate, err := flow.New(spec).NewRunner(sampler).Run(t.Context(), 0)
			if err != nil {
				t.Fatal(err)
			}
			b := sumOf(&exact, c.figure)
			f := sumOf(&approximate, c.figure)
			if !(c.low <= min(b, f) && max(b, f) <= c.high) {
				t.Errorf("%s is %g in the batch model and %g in the flow model, want %g to %g",
					c.figure, b, f, c.low, c.high)
			}
		})
	}
}
