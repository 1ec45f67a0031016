package batch

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const crashOfFirst = "  - {at: 9 s, kind: consumer_crash, target: member 1 of first, duration: 2 s}\n"

// pipelineScenario returns a scenario with the topics a to d, in which producer p writes to a.
func pipelineScenario(faults string, groups ...string) testScenario {
	s := testScenario{
		producersYAML: "  - {name: p, topic: a, rate: 20/s, record_size: 100 B, keys: {count: 100}}\n",
		consumersYAML: strings.Join(groups, ""), faultsYAML: faults, duration: "20 s", drainTime: "2 min",
	}
	for _, name := range []string{"a", "b", "c", "d"} {
		s.topicsYAML += "  - {name: " + name +
			", partitions: 2, replication_factor: 3, config: {min.insync.replicas: 2}}\n"
	}
	return s
}

func pipelineGroup(name, topics, keys, config string) string {
	return fmt.Sprintf("  - {group: %s, topics: [%s], members: 2, processing: 1 ms, "+
		"config: {session.timeout.ms: 6000, auto.offset.reset: earliest, %s}, %s}\n",
		name, topics, config, keys)
}

// A pipelineRun is a run together with the paths of its scenario.
type pipelineRun struct {
	runResult
	paths  []scenario.Path
	counts []result.PathCounts
	ways   []way.Breakdown
}

func runPipeline(t *testing.T, s testScenario) pipelineRun {
	t.Helper()
	return runPipelineText(t, s.yaml())
}

func runPipelineText(t *testing.T, text string) pipelineRun {
	t.Helper()
	spec := mustParse(t, text)
	rep, err := runnerOf(t, spec).runner.Run(t.Context(), 0)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return pipelineRun{runResult{t, rep}, spec.Paths(), rep.Paths, rep.Ways}
}

func (r *pipelineRun) consumed(group string) float64 {
	return r.metricValue("records.duplicated.consumed{group=" + group + "}")
}

func (r *pipelineRun) step(path int, kind scenario.StepKind, index int) result.StepCounts {
	return r.counts[path].Steps[r.paths[path].StepIndex(kind, index)]
}

func (r *pipelineRun) check(name string, got, want float64) {
	r.t.Helper()
	assertBetween(r.t, name, got, want, want)
}

// some returns a count without which the scenario would test nothing.
func (r *pipelineRun) some(name string, records float64) float64 {
	r.t.Helper()
	if !(records > 0) {
		r.t.Fatalf("%s is %g", name, records)
	}
	return records
}

func (r *pipelineRun) checkOnlyWay(metric string, how way.Way, where string) {
	r.t.Helper()
	var got way.Counts
	for _, b := range r.ways {
		if b.Metric == metric {
			got = b.Counts
		}
	}
	if len(got) != 1 || got[0].Way != how || got[0].Where != where {
		r.t.Errorf("%s has the ways %+v, want only %s at %q", metric, got, how, where)
	}
}

func TestDuplicatesOfMirrorReachItsReaders(t *testing.T) {
	t.Parallel()
	r := runPipelineText(t, `scenario: mirror-duplicates
duration: 7 min
clusters: {east: {brokers: 3}, west: {brokers: 3}}
topics:
  - {name: payments, cluster: east, partitions: 4, replication_factor: 3}
  - {name: payments, cluster: west, partitions: 4, replication_factor: 3}
producers: [{name: relay, topic: payments, cluster: east, rate: 20/s, record_size: 1 KB}]
consumers:
  - {group: mm2, cluster: east, topics: [payments], framework: connect, members: 2, processing: 0.05 ms, forward: {topic: payments, cluster: west}}
  - {group: ledger, cluster: west, topics: [payments], members: 2, processing: 1 ms}
faults: [{at: 50 s, kind: consumer_crash, target: member 1 of mm2, duration: 10 s}]
`)
	repeated := r.some("the mirror's rereads", r.consumed("mm2"))
	r.check("duplicates in the logs", r.metricValue("records.duplicated.produced"), repeated)
	r.check("duplicates of the reader", r.consumed("ledger"), repeated)
	r.checkOnlyWay("records.duplicated.consumed{group=ledger}", way.ConsumerCrash, "mm2")
}

func TestExtraCopyCountsOnceAndEndsAtGroupThatDeduplicates(t *testing.T) {
	t.Parallel()
	for setting, passedOn := range map[string]float64{
		"deduplicate: false": 1, "deduplicate: true": 0, "delivery: exactly_once": 1,
	} {
		r := runPipeline(t,
			pipelineScenario(crashOfFirst, pipelineGroup("first", "a", "forward: b", "auto.commit.interval.ms: 60000"),
				pipelineGroup("second", "b", "forward: c, "+setting, ""), pipelineGroup("last", "c", "", "")))
		repeated := r.some("the rereads", r.consumed("first"))
		r.check(setting+": duplicates in the logs", r.metricValue("records.duplicated.produced{producer=p}"), repeated)
		r.check(setting+": duplicates of the second group", r.consumed("second"), passedOn*repeated)
		r.check(setting+": duplicates of the last group", r.consumed("last"), passedOn*repeated)
		r.check(setting+": duplicates of the path", r.counts[0].Duplicated, passedOn*repeated)
		r.check(setting+": created copies", r.step(0, scenario.GroupStep, 0).Duplicated, repeated)
		r.check(setting+": dropped copies", r.step(0, scenario.GroupStep, 1).Deduplicated, (1-passedOn)*repeated)
		r.check(setting+": delivered records", r.metricValue("records.delivered"), r.metricValue("records.generated"))
		r.checkOnlyWay("records.duplicated.produced", way.ConsumerCrash, "first")
		if passedOn > 0 {
			r.checkOnlyWay("records.duplicated.consumed{group=last}", way.ConsumerCrash, "first")
		}
	}
}

func TestDeduplicationCoversRereadsOnlyWithoutForwarding(t *testing.T) {
	t.Parallel()
	r := runPipeline(t, pipelineScenario(crashOfFirst, pipelineGroup("first", "a", "deduplicate: true, forward: b", ""),
		pipelineGroup("last", "b", "", "")))
	r.check("duplicates downstream", r.consumed("last"), r.some("the rereads", r.consumed("first")))
	r = runPipeline(t, pipelineScenario(crashOfFirst, pipelineGroup("first", "b", "deduplicate: true", ""),
		pipelineGroup("router", "a", "forward: b", "")))
	r.some("the dropped rereads", r.step(0, scenario.GroupStep, 0).Deduplicated)
	r.check("duplicates of the final group", r.consumed("first")+r.counts[0].Duplicated, 0)
}

func TestOnlyUncommittedReadersSeeAbortedCopies(t *testing.T) {
	t.Parallel()
	run := func(groups ...string) pipelineRun {
		s := pipelineScenario(crashOfFirst, append([]string{
			pipelineGroup("first", "a", "delivery: exactly_once, forward: b", ""),
			pipelineGroup("safe", "b", "", "isolation.level: read_committed"),
		}, groups...)...)
		s.producersYAML += "  - {name: first, transactions: {every: 5 s}}\n"
		return runPipeline(t, s)
	}
	r := run(pipelineGroup("unsafe", "b", "", ""))
	r.check("aborted copies", r.step(1, scenario.GroupStep, 0).Duplicated,
		r.some("the uncommitted reader's duplicates", r.consumed("unsafe")))
	r.check("committed duplicates", r.metricValue("records.duplicated.produced")+r.consumed("first")+r.consumed("safe")+
		r.step(0, scenario.GroupStep, 0).Duplicated, 0)

	r = run(pipelineGroup("mirror", "b", "forward: c", ""),
		pipelineGroup("last", "c", "", "isolation.level: read_committed"))
	r.check("aborted copies that the mirror commits", r.metricValue("records.duplicated.produced"),
		r.some("the duplicates behind it", r.consumed("last")))
	r.checkOnlyWay("records.duplicated.consumed{group=last}", way.ConsumerCrash, "first")
}

func TestSkippedRecordsAreLostUnlessAnotherRouteHasThem(t *testing.T) {
	t.Parallel()
	const skips = "  - {at: 5 s, kind: group_switch, target: members of first, offsets: latest, duration: 5 s}\n"
	first := pipelineGroup("first", "a", "forward: b", "")
	r := runPipeline(t, pipelineScenario(skips, first, pipelineGroup("last", "b", "", ""),
		pipelineGroup("other", "a", "forward: c", "")))
	skipped := r.some("the skipped records", r.metricValue("records.lost.skipped"))
	r.check("loss of the failover", r.step(0, scenario.FailoverStep, 0).Lost, skipped)
	r.check("loss of the path", r.counts[0].Lost(), skipped)
	r.check("loss of the other path", r.counts[1].Lost(), 0)

	for _, c := range []struct {
		topics, output string
		inLogs         float64
	}{{"b", "b", 1}, {"b, c", "c", 0}} {
		r = runPipeline(t, pipelineScenario(skips, first, pipelineGroup("last", c.topics, "", ""),
			pipelineGroup("other", "a", "forward: "+c.output, "")))
		twice := r.consumed("last")
		assertBetween(t, "records that arrive twice", twice, 1, r.metricValue("records.generated")-1)
		r.check("delivered records", r.metricValue("records.delivered"), r.metricValue("records.generated"))
		r.check("loss of two routes", r.counts[0].Lost(), 0)
		r.check("duplicates of the path", r.counts[0].Duplicated, twice)
		r.check("duplicates in the logs", r.metricValue("records.duplicated.produced"), c.inLogs*twice)
	}
}

// TestSwitchInOneClusterHasPath covers a topic whose records are not tracked one by one.
func TestSwitchInOneClusterHasPath(t *testing.T) {
	t.Parallel()
	run := func(offsets string) pipelineRun {
		s := pipelineScenario("  - {at: 5 s, kind: group_switch, target: members of g, duration: 5 s, offsets: "+
			offsets+
			"}\n", pipelineGroup("g", "a", "", ""))
		s.producersYAML = "  - {name: p, topic: a, rate: 5000/s, record_size: 100 B, config: {linger.ms: 100}}\n"
		return runPipeline(t, s)
	}
	r := run("latest")
	r.check("loss of the failover", r.step(0, scenario.FailoverStep, 0).Lost,
		r.some("the skipped records", r.metricValue("records.lost.skipped")))
	r = run("earliest")
	r.check("duplicates of the failover", r.step(0, scenario.FailoverStep, 0).Duplicated,
		r.some("the rereads", r.consumed("g")))
	r.check("duplicates of the path", r.counts[0].Duplicated, r.consumed("g"))
}

// randomPipeline returns a chain or a diamond of groups with random guarantees and faults. It has one final group,
// which is called last.
func randomPipeline(seed uint64) testScenario {
	b := builder.New(seed, "lineage", "pipeline")
	var writers string
	group := func(name, topics, output string) string {
		keys := b.Pick("", "", "deduplicate: true, ")
		if output == "" {
			keys += b.Pick("", "", "delivery: at_most_once")
		} else {
			delivery := b.Pick("at_least_once", "at_least_once", "at_least_once", "exactly_once", "exactly_once",
				"at_most_once")
			keys += "delivery: " + delivery + ", forward: " + output
			if delivery == "exactly_once" {
				writers += "  - {name: " + name +
					", transactions: {every: 2 s}, config: {transaction.timeout.ms: 8000}}\n"
			} else {
				writers += "  - {name: " + name +
					", config: {enable.idempotence: false, request.timeout.ms: 1000, acks: " + b.Pick("all", "all", "1") +
					"}}\n"
			}
		}
		text := pipelineGroup(name, topics, keys, "isolation.level: "+b.Pick("read_committed", "read_uncommitted"))
		switch variant := b.IntN(6); {
		case strings.Contains(keys, "exactly_once") || strings.Contains(keys, "at_most_once"):
		case variant == 0:
			return fmt.Sprintf("  - {group: %s, topics: [%s], members: 2, processing: 1 ms, protocol: share, "+
				"config: {share.auto.offset.reset: earliest}, %s}\n",
				name, topics, strings.Replace(keys, "delivery: at_least_once, ", "", 1))
		case variant == 1 && output == "":
			return strings.Replace(text,
				"processing: 1 ms",
				"processing: {time: 1 ms, failures: {share: 10 %, lasts: 500 ms}, on_failure: retry_topic, "+
					"retries: {after: [1 s], then: dead_letter}}", 1)
		}
		return text
	}
	shape := [][3][2]string{
		{{"a", "b"}, {"b", "c"}, {"c", ""}},
		{{"a", "b"}, {"b", "c"}, {"c", "d"}},
		{{"a", "b"}, {"a", "b"}, {"b", ""}},
		{{"a", "b"}, {"a", "c"}, {"b, c", ""}},
		{{"a", "b"}, {"a", "c"}, {"b, c", "d"}},
	}[b.IntN(5)]
	s := pipelineScenario("", group("first", shape[0][0], shape[0][1]), group("second", shape[1][0], shape[1][1]),
		group("last", shape[2][0], shape[2][1]))
	s.producersYAML = "  - {name: p, topic: a, rate: 20/s, record_size: 100 B, config: {enable.idempotence: false, " +
		"request.timeout.ms: 1000}}\n" + writers
	for range 1 + b.IntN(3) {
		member := fmt.Sprintf("member %d of %s", 1+b.IntN(2), b.Pick("first", "second", "last"))
		s.faultsYAML += fmt.Sprintf("  - {at: %d ms, kind: %s, duration: %d s}\n", 3000+b.IntN(14000), b.Pick(
			"consumer_crash, target: "+member, "consumer_crash, target: "+member, "consumer_pause, target: "+member,
			fmt.Sprintf("broker_pause, target: broker %d", 1+b.IntN(3)), "producer_crash, target: producer p",
		), 2+b.IntN(8))
	}
	return s
}

// TestPathsAgreeWithMetrics checks in random pipelines that a path loses what its producer loses, and that the copies
// that its steps create are either dropped or reach its end.
func TestPathsAgreeWithMetrics(t *testing.T) {
	t.Parallel()
	var lost, dropped, duplicated float64
	for _, seed := range effort.Seeds(t, effort.Counts{Quick: 30}) {
		s := randomPipeline(uint64(seed))
		r := runPipeline(t, s)
		path := &r.counts[0]
		created := 0.0
		deduplicated := 0.0
		lostByProducer := 0.0
		for _, step := range path.Steps {
			created += step.Duplicated
			deduplicated += step.Deduplicated
		}
		if strings.Count(s.consumersYAML, "topics: [a]") > 1 { // The producer's copies take both routes of a diamond.
			created += path.Steps[0].Duplicated
		}
		for _, name := range result.LostRecordMetricNames {
			lostByProducer += r.metricValue(name)
		}
		endsInGroup := r.paths[0].Steps[len(path.Steps)-1].Kind == scenario.GroupStep
		// A step that loses one of two copies loses no record, but leaves fewer duplicates.
		canLoseCopy := strings.Contains(s.consumersYAML, "at_most_once") ||
			strings.Contains(s.producersYAML, "acks: 1") ||
			r.metricValue("records.in_flight_at_end") > 0
		if path.Lost() != lostByProducer || (endsInGroup && path.Duplicated != r.consumed("last")) ||
			!(created-deduplicated >= path.Duplicated) || (!canLoseCopy && created-deduplicated != path.Duplicated) {
			t.Errorf("seed %d: the path has %+v, the producer lost %g, and the last group has %g duplicates\n%s",
				seed, *path, lostByProducer, r.consumed("last"), s.yaml())
		}
		if !canLoseCopy && path.Lost() != path.Steps[0].Lost {
			t.Errorf("seed %d: a pipeline with at-least-once delivery lost records: %+v\n%s", seed, *path, s.yaml())
		}
		lost += path.Lost()
		dropped += deduplicated
		duplicated += path.Duplicated
	}
	if !effort.IsMeasuring() && !(lost > 0 && dropped > 0 && duplicated > 0) {
		t.Errorf("the pipelines lost %g, dropped %g and duplicated %g records, but all three must occur",
			lost, dropped, duplicated)
	}
}
