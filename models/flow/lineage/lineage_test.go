package lineage_test

import (
	"context"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// pipeline sends 42,000 records. Each test supplies the groups and the faults.
const pipeline = `scenario: pipeline
duration: 7 min
warmup: 0 s
cluster: {brokers: 3}
topics:
  - {name: a, partitions: 4, replication_factor: 3}
  - {name: b, partitions: 4, replication_factor: 3}
  - {name: c, partitions: 4, replication_factor: 3}
producers:
  - {name: p, topic: a, rate: 100/s, record_size: 1 KB}
`

const (
	generated    = 42_000
	crashOfFirst = "faults: [{at: 50 s, kind: consumer_crash, target: member 1 of first, duration: 10 s}]\n"
)

func group(name, topics, more string) string {
	return "  - {group: " + name + ", topics: [" + topics + "], members: 2, processing: 0.1 ms, " + more + "}\n"
}

// A run holds the record counts of one run.
type run struct {
	*tally.Counts
	t *testing.T
}

func simulate(t *testing.T, text string, settings ...string) run {
	t.Helper()
	spec := flowtest.ParseSpec(t, text, settings...)
	sampler := impact.NewSampler(spec, impact.Options{Workers: 1, SamplesPerIncident: 1})
	counts, err := flow.New(spec).NewRunner(sampler).SimulateRecordCounts(context.Background(), 0)
	if err != nil {
		t.Fatal(err)
	}
	if len(counts.Paths) != len(spec.Paths()) {
		t.Fatalf("%d of %d paths have counts", len(counts.Paths), len(spec.Paths()))
	}
	return run{counts, t}
}

func (r run) consumed(group int) (records float64) {
	for _, c := range r.Groups[group].ConsumptionByTopic {
		records += float64(c.DuplicatedRecords)
	}
	return records
}

func (r run) produced() float64 { return float64(r.Producers[0].DuplicatedWrites) }

func (r run) step(path int, kind scenario.StepKind, index int) result.StepCounts {
	return r.Paths[path].Steps[r.Spec.Paths()[path].StepIndex(kind, index)]
}

// check allows for one record of rounding.
func (r run) check(name string, got, want float64) {
	r.t.Helper()
	if !(got >= want-1 && got <= want+1) {
		r.t.Errorf("%s is %g, want %g", name, got, want)
	}
}

// some requires more records than check could overlook, and returns them.
func (r run) some(name string, records float64) float64 {
	r.t.Helper()
	if !(records > 2) {
		r.t.Fatalf("%s is %g, so the scenario tests nothing", name, records)
	}
	return records
}

func TestDuplicatesOfAMirrorReachItsReaders(t *testing.T) {
	t.Parallel()
	r := simulate(t, `scenario: mirror-duplicates
duration: 7 min
clusters: {east: {brokers: 3}, west: {brokers: 3}}
topics:
  - {name: payments, cluster: east, partitions: 4, replication_factor: 3}
  - {name: payments, cluster: west, partitions: 4, replication_factor: 3}
producers: [{name: relay, topic: payments, cluster: east, rate: 20/s, record_size: 1 KB}]
consumers:
  - {group: mm2, cluster: east, topics: [payments], framework: connect, members: 2, processing: 0.05 ms,
     forward: {topic: payments, cluster: west}}
  - {group: ledger, cluster: west, topics: [payments], members: 2, processing: 1 ms}
faults: [{at: 50 s, kind: consumer_crash, target: member 1 of mm2, duration: 10 s}]
`)
	repeated := r.some("the mirror's rereads", r.consumed(0))
	r.check("the duplicates in the logs", r.produced(), repeated)
	r.check("the reader's duplicates", r.consumed(1), repeated)
	r.check("the path's duplicates", r.Paths[0].Duplicated, repeated)
	r.check("the duplicates of the mirror's step", r.step(0, scenario.GroupStep, 0).Duplicated, repeated)
	r.check("the duplicates of the reader's step", r.step(0, scenario.GroupStep, 1).Duplicated, 0)
	want := way.Count{Way: way.ConsumerCrash, Where: "mm2", Records: repeated}
	for _, ways := range []way.Counts{
		r.Groups[1].ConsumptionByTopic[0].DuplicateWays, r.Producers[0].ByTopic[0].Ways.Duplicated,
	} {
		if len(ways) != 1 || ways[0].Way != want.Way || ways[0].Where != want.Where || ways[0].First < 50*time.Second {
			t.Errorf("the ways are %+v, want %+v after the crash", ways, want)
		}
	}
}

func TestACopyCountsOnceAndEndsAtAGroupThatDeduplicates(t *testing.T) {
	t.Parallel()
	for setting, passedOn := range map[string]float64{
		"deduplicate: false": 1, "deduplicate: true": 0, "delivery: exactly_once": 1,
	} {
		r := simulate(t, pipeline+"consumers:\n"+group("first", "a", "framework: connect, forward: b")+
			group("second", "b", "forward: c, "+setting)+group("last", "c", "")+crashOfFirst)
		repeated := r.some("the rereads", r.consumed(0))
		r.check(setting+": the duplicates in the logs", r.produced(), repeated)
		r.check(setting+": the second group's duplicates", r.consumed(1), passedOn*repeated)
		r.check(setting+": the last group's duplicates", r.consumed(2), passedOn*repeated)
		r.check(setting+": the dropped copies", r.step(0, scenario.GroupStep, 1).Deduplicated, (1-passedOn)*repeated)
	}
}

func TestDeduplicationCoversRereadsOnlyWithoutForwarding(t *testing.T) {
	t.Parallel()
	const settings = "framework: connect, deduplicate: true"
	r := simulate(t,
		pipeline+"consumers:\n"+group("first", "a", settings+", forward: b")+group("last", "b", "")+crashOfFirst)
	r.check("the duplicates downstream", r.consumed(1), r.some("the rereads", r.consumed(0)))
	r = simulate(t,
		pipeline+"consumers:\n"+group("first", "b", settings)+group("router", "a", "forward: b")+crashOfFirst)
	r.some("the dropped rereads", r.step(0, scenario.GroupStep, 0).Deduplicated)
	r.check("the duplicates of the final group", r.consumed(0)+r.Paths[0].Duplicated, 0)
}

func TestOnlyUncommittedReadersSeeAbortedCopies(t *testing.T) {
	t.Parallel()
	const slowCommits = "  - {name: first, transactions: {every: 5 s}}\n"
	text := pipeline + slowCommits + crashOfFirst + "consumers:\n" +
		group("first", "a", "delivery: exactly_once, forward: b") +
		group("safe", "b", "config: {isolation.level: read_committed}")
	r := simulate(t, text+group("unsafe", "b", ""))
	aborted := r.some("the uncommitted reader's duplicates", r.consumed(2))
	r.check("the committed duplicates",
		r.produced()+r.consumed(0)+r.consumed(1)+r.step(0, scenario.GroupStep, 0).Duplicated, 0)
	r.check("the copies of the exactly-once step", r.step(1, scenario.GroupStep, 0).Duplicated, aborted)

	r = simulate(t,
		text+group("mirror", "b", "forward: c")+group("last", "c", "config: {isolation.level: read_committed}"))
	r.check("the aborted copies that the mirror commits", r.produced(), aborted)
	r.check("the duplicates behind the mirror", r.consumed(3), aborted)
}

func TestProducersShareTheRereadsOfTheirTopic(t *testing.T) {
	t.Parallel()
	r := simulate(t, pipeline+"consumers:\n"+group("first", "a", "framework: connect, forward: b")+
		group("last", "b", "")+crashOfFirst,
		"producers", "[{name: p, topic: a, rate: 300/s, record_size: 1 KB}, {name: q, topic: a, rate: 100/s, "+
			"record_size: 1 KB}]")
	repeated := r.some("the rereads", r.consumed(0))
	for p, share := range []float64{0.75, 0.25} {
		r.check("a producer's duplicates", float64(r.Producers[p].DuplicatedWrites), share*repeated)
		r.check("a path's duplicates", r.Paths[p].Duplicated, share*repeated)
	}
}

func TestSkippedRecordsAreLostUnlessAnotherRouteHasThem(t *testing.T) {
	t.Parallel()
	const skips = "faults: [{at: 1 min, kind: group_switch, target: members of first, offsets: latest, " +
		"duration: 1 min}]\n"
	chain := pipeline + skips + "consumers:\n" + group("first", "a", "forward: b")
	r := simulate(t, chain+group("last", "b", "")+group("other", "a", "forward: c"))
	skipped := r.some("the skipped records", float64(r.Producers[0].LostSkipped))
	r.check("the loss of the failover", r.step(0, scenario.FailoverStep, 0).Lost, skipped)
	r.check("the loss of the path", r.Paths[0].Lost(), skipped)
	r.check("the loss of the other path", r.Paths[1].Lost(), 0)

	for _, c := range []struct {
		groups string
		inLogs float64
	}{
		{group("last", "b", "") + group("other", "a", "forward: b"), generated - skipped},
		{group("last", "b, c", "") + group("other", "a", "forward: c"), 0},
	} {
		r = simulate(t, chain+c.groups)
		r.check("the loss of two routes", r.Paths[0].Lost(), 0)
		r.check("the records that arrive twice", r.consumed(1), generated-skipped)
		r.check("the path's duplicates", r.Paths[0].Duplicated, generated-skipped)
		r.check("the duplicates in the logs", r.produced(), c.inLogs)
	}
}

func TestRecordsThatAProducerLosesAreLostOnItsPaths(t *testing.T) {
	t.Parallel()
	r := simulate(t, pipeline+"consumers:\n"+group("first", "a", "forward: b")+group("last", "b", "")+
		"faults: [{at: 1 min, kind: producer_crash, target: producer p, duration: 30 s}]\n")
	lost := r.some("the lost records", float64(r.Producers[0].LostToClientCrash))
	r.check("the loss of the producer's step", r.step(0, scenario.ProducerStep, 0).Lost, lost)
	r.check("the loss of the path", r.Paths[0].Lost(), lost)
}

// standby mirrors 100 records/s from east to west. Each test supplies the other groups and the faults.
const standby = `scenario: standby
duration: 10 min
warmup: 0 s
clusters: {east: {brokers: 3}, west: {brokers: 3}}
topics:
  - {name: a, cluster: east, partitions: 4, replication_factor: 3}
  - {name: a, cluster: west, partitions: 4, replication_factor: 3}
  - {name: b, cluster: east, partitions: 4, replication_factor: 3}
  - {name: b, cluster: west, partitions: 4, replication_factor: 3}
producers: [{name: p, topic: a, cluster: east, rate: 100/s, record_size: 1 KB}]
consumers:
  - {group: mm2, cluster: east, topics: [a], framework: connect, members: 2, processing: 0.1 ms, forward: {topic: a, cluster: west},
      config: {scheduled.rebalance.max.delay.ms: 35000}}
`

func TestGroupThatFailsOverSeesOnlyTheMirrorsLaterDuplicates(t *testing.T) {
	t.Parallel()
	for crashAt, seen := range map[string]float64{"50 s": 0, "410 s": 1} {
		r := simulate(t, standby+group("ledger", "a", "cluster: east")+`faults:
  - {at: 5 min, kind: group_switch, target: members of ledger, offsets: translated, duration: 30 s}
  - {at: `+crashAt+`, kind: consumer_crash, target: member 1 of mm2, duration: 10 s}
`)
		ofMirror := r.some("the mirror's rereads", r.consumed(0))
		ofFailover := r.some("the rereads of the failover", r.step(0, scenario.FailoverStep, 1).Duplicated)
		r.check("the group's duplicates after a crash at "+crashAt, r.consumed(1), ofFailover+float64(seen*ofMirror))
		r.check("the path's duplicates", r.Paths[0].Duplicated, r.consumed(1))
		r.check("the path's loss", r.Paths[0].Lost(), 0)
	}
}

func TestFailoverDividesRepeatedFaultsOfTheMirror(t *testing.T) {
	t.Parallel()
	const failover = "  - {at: 5 min, kind: group_switch, target: members of ledger, offsets: translated, " +
		"duration: 30 s}\n"
	text := standby + group("ledger", "a", "cluster: east") + "faults:\n" + failover
	crash := func(at string) string {
		return "  - {at: " + at + ", kind: consumer_crash, target: member 1 of mm2, duration: 10 s}\n"
	}
	early := simulate(t, text+crash("50 s")).consumed(0)
	r := simulate(t, text+crash("50 s")+crash("410 s"))
	r.check("the group's duplicates", r.consumed(1)-r.step(0, scenario.FailoverStep, 1).Duplicated,
		r.some("the rereads after the second crash", r.consumed(0)-r.some("the rereads after the first crash", early)))
}

func TestForwardingGroupPassesOnTheRereadsOfItsFailover(t *testing.T) {
	t.Parallel()
	r := simulate(t, standby+group("settle", "a", "cluster: east, forward: {topic: b, cluster: east}")+
		group("copy", "b", "cluster: east, forward: {topic: b, cluster: west}")+group("ledger", "b", "cluster: west")+
		"faults: [{at: 5 min, kind: group_switch, target: members of settle, offsets: translated, duration: 30 s}]\n")
	repeated := r.some("the rereads of the failover", r.consumed(1))
	r.check("the duplicates in the old output", r.consumed(2), 0)
	r.check("the duplicates in the new output", r.consumed(3), repeated)
	r.check("the duplicates in the logs", r.produced(), repeated)
	r.check("the path's duplicates", r.Paths[0].Duplicated, repeated)
	r.check("the copies of the failover", r.step(0, scenario.FailoverStep, 1).Duplicated, repeated)
}

func TestGroupThatFailsOverMissesOnlyTheMirrorsLaterLosses(t *testing.T) {
	t.Parallel()
	for skipAt, missed := range map[string]float64{"1 min": 0, "7 min": 1} {
		r := simulate(t, standby+group("ledger", "a", "cluster: east")+`faults:
  - {at: 5 min, kind: group_switch, target: members of ledger, offsets: translated, duration: 30 s}
  - {at: `+skipAt+`, kind: group_switch, target: members of mm2, offsets: latest, duration: 30 s}
`)
		skipped := r.some("the skipped records", float64(r.Producers[0].LostSkipped))
		r.check("the path's loss after a skip at "+skipAt, r.Paths[0].Lost(), missed*skipped)
	}
}

// A stopped group has a backlog of a minute when its cluster is destroyed, and finds it in the mirror.
func TestBacklogThatAStandbyGroupForwardsIsNotLost(t *testing.T) {
	t.Parallel()
	r := simulate(t, standby+group("settle", "a", "cluster: east, forward: {topic: b, cluster: east}")+
		group("copy", "b", "cluster: east, forward: {topic: b, cluster: west}")+group("ledger", "b", "cluster: west")+
		`faults:
  - {at: 4 min, kind: consumer_stop, target: members of settle}
  - {at: 5 min, kind: machine_loss, target: cluster east}
  - {at: 5 min, kind: group_switch, target: members of settle, offsets: translated, duration: 30 s}
`)
	const recordsPerSecond = 100
	if lost := r.step(0, scenario.TopicStep, 0).Lost; !(lost < recordsPerSecond) {
		t.Errorf("the destroyed topic loses %g records, although its mirror was less than a second behind", lost)
	}
}
