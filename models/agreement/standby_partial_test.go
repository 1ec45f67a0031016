package agreement_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// exactlyOncePipeline returns the replacements for a relay, an exactly-once group settle that writes out, and ledger.
func exactlyOncePipeline(moreGroups string, topics ...string) []string {
	settle := withSettle(moreGroups)
	settle[1] = strings.Replace(settle[1], "topics: [t],", "topics: [t], framework: streams, delivery: exactly_once,",
		1)
	return slices.Concat([]string{"name: relay,", "name: relay, source: outbox,", "  - {group: mm2,", "# "},
		withTopics(topics...), settle)
}

func TestModelsReportNoRTOForABrokenPipeline(t *testing.T) {
	cache := new(impact.Cache)
	for _, c := range []standbyCase{
		{
			name:         "no output on the standby",
			faults:       eastIsLost + failoverOf("settle", "earliest"),
			replacements: exactlyOncePipeline("", outInEast),
		},
		{
			name: "the final group stays", faults: eastIsLost + failoverOf("settle", "earliest"),
			replacements: exactlyOncePipeline(mirrorOfOut, outInEast, outInWest),
		},
		{
			name: "the application stays", faults: eastIsLost + failoverOf("ledger", "earliest"),
			replacements: append([]string{",\n      standby: {topic: t, after: 20 s}", ""},
				exactlyOncePipeline(mirrorOfOut, outInEast, outInWest)...),
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			spec := c.parse(t)
			for i, run := range runInBothModels(t, spec, cache) {
				if rto, exists := figureOf(spec, run, "rto.consumers"); exists {
					t.Errorf("model %d reports an RTO of %g s, want none", i+1, rto)
				}
			}
		})
	}
}

// The link is cut 30 s before east is destroyed. The relay restarts in west, and its checkpoint precedes the cut.
func TestModelsFailOverOutboxBehindACutLink(t *testing.T) {
	const cut = "{at: 70 s, kind: partition, between: [[cluster east], [cluster west]], duration: 80 s}, "
	relay := func(keys string) []string {
		return []string{
			"name: relay,", "name: relay, source: outbox," + keys, "ledger, cluster: east", "ledger, cluster: west",
		}
	}
	cache := new(impact.Cache)
	for _, c := range []standbyCase{
		{name: "no checkpoint", faults: cut + eastIsLost, replacements: relay(""), want: figureRanges{
			"rto.producers":      around(20.5, 0.6),
			"records.lost.acked": around(3000, 20),
			"records.truncated":  around(3000, 20),
		}},
		{
			name:         "old checkpoint",
			faults:       cut + eastIsLost,
			replacements: relay(" checkpoint_interval: 1 h,"),
			want: figureRanges{
				"records.lost.acked": {0, 5}, "rpo.acked": {0, 5}, lostOnPath: {0, 5}, rereadByLedger: around(7000, 20),
			},
		},
	} {
		t.Run(c.name, func(t *testing.T) { c.check(t, cache) })
	}
}

// runInBothModels returns the first run of the batch model and that of the flow model.
func runInBothModels(t *testing.T, spec *scenario.Spec, cache *impact.Cache) []result.Replication {
	t.Helper()
	model, err := batch.New(spec)
	if err != nil {
		t.Fatal(err)
	}
	exact, exactErr := model.NewRunner().Run(t.Context(), 0)
	sampler := impact.NewSampler(spec, impact.Options{SamplesPerIncident: 1, Workers: 1, Cache: cache})
	approximate, err := flow.New(spec).NewRunner(sampler).Run(t.Context(), 0)
	if exactErr != nil || err != nil {
		t.Fatal(exactErr, err)
	}
	return []result.Replication{exact, approximate}
}

// The relay fails over after 20 s, and history is running in west. The ledger starts there after 50 s
// and a rebalance of 3 s. These two replace audit, which stays in east.
func TestModelsReportTheRTOOfEachFinalGroup(t *testing.T) {
	const more = "  - {group: audit, cluster: east, topics: [t], members: 1, processing: 0.1 ms}\n" +
		"  - {group: history, cluster: west, topics: [t], members: 1, processing: 0.1 ms}\n  - {group: mm2,"
	c := standbyCase{
		faults: eastIsLost + failoverOf("ledger", "translated"), replacements: []string{"  - {group: mm2,", more},
	}
	spec := c.parse(t)
	for i, run := range runInBothModels(t, spec, new(impact.Cache)) {
		model := []string{"batch", "flow"}[i]
		checkFigures(t, model, spec, run, figureRanges{
			"rto.consumers":                {50, 55},
			"rto.consumers{group=ledger}":  {50, 55},
			"rto.consumers{group=history}": around(20.5, 0.6),
		})
		if rto, exists := figureOf(spec, run, "rto.consumers{group=audit}"); exists {
			t.Errorf("%s model: the RTO of audit is %g s, although it stays in east", model, rto)
		}
	}
}

// The oldest record is created at 100 s. It waits for 20 s in the outbox, and then in west until
// the ledger has joined at about 153 s. The flow model's last step can end up to 2 s earlier.
func TestLagAfterAFailoverIncludesTheTimeInTheOutbox(t *testing.T) {
	c := standbyCase{
		faults:       eastIsLost + failoverOf("ledger", "earliest"),
		replacements: []string{"name: relay,", "name: relay, source: outbox,", "  - {group: mm2,", "# "},
		want:         figureRanges{"lag.time{group=ledger}": {50, 55}},
	}
	c.check(t, new(impact.Cache))
}

// Kafka Streams lingers for 100 ms, so settle holds some of the 100 records/s. Nothing can arrive
// after the loss of east.
func TestRecordsHeldByAStrandedForwarderAreLost(t *testing.T) {
	c := standbyCase{
		faults: eastIsLost, replacements: append([]string{"ledger, cluster: east", "ledger, cluster: west"},
			exactlyOncePipeline(mirrorOfOut, outInEast, outInWest)...),
	}
	spec := c.parse(t)
	for i, run := range runInBothModels(t, spec, new(impact.Cache)) {
		lost, _ := figureOf(spec, run, "records.lost.acked")
		missing, _ := figureOf(spec, run, "rpo.acked")
		if lost == 0 || !(lost >= missing-1) { // The flow model rounds the two separately.
			t.Errorf("model %d loses %g records, but the standby lacks %g", i+1, lost, missing)
		}
	}
}

// A mirror commits a poll only after a round trip, so a crash repeats about 100/s × 60 ms records.
func TestFlowModelWithholdsTheZeroOfAKilledMirror(t *testing.T) {
	c := standbyCase{
		faults:       "{at: 100 s, kind: consumer_crash, target: members of mm2, duration: 10 s}, ",
		replacements: []string{"group: mm2,", "group: mm2, commit: after_each_poll,"},
	}
	spec := c.parse(t)
	runs := runInBothModels(t, spec, new(impact.Cache))
	checkFigures(t, "batch", spec, runs[0], figureRanges{"records.duplicated.produced": {1, 20}})
	if !slices.ContainsFunc(runs[1].Omissions, func(o result.Omission) bool {
		return slices.Contains(o.Metrics, "records.duplicated.produced")
	}) {
		t.Error("the flow model reports its duplicates without an omission")
	}
}
