package batch

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// twoRegions returns a scenario with a topic of one partition in each of two clusters, which are 100 ms apart.
func twoRegions(duration, rest string) string {
	return "scenario: regions\nreplications: 1\nwarmup: 2 s\nduration: " + duration + `
clusters: {us: {brokers: 3, controllers: 1}, eu: {brokers: 4}}
links: [{between: [us, eu], rtt: 100 ms}]
topics:
  - {name: a, cluster: us, partitions: 1, replication_factor: 3}
  - {name: b, cluster: eu, partitions: 1, replication_factor: 3}
` + rest
}

const mirrorOfA = "  - {group: mirror, topics: [a], members: 1, forward: b, processing: {time: 0.01 ms}}\n"

func runnerOf(t *testing.T, spec *scenario.Spec) *testRunner {
	t.Helper()
	model, err := New(spec)
	if err != nil {
		t.Fatal(err)
	}
	return &testRunner{t, model.NewRunner()}
}

// runWithinClusters simulates a run, and fails the test if any message passes between two clusters.
func runWithinClusters(t *testing.T, spec *scenario.Spec) runResult {
	t.Helper()
	return runnerOf(t, spec).runWithHooks(0, func(w *world, e *sim.Event) {
		if e.Kind != evMessageArrival {
			return
		}
		if m := &w.net.messages[e.Arg]; w.topology.clusterOf(m.from) != w.topology.clusterOf(m.to) {
			t.Fatalf("a message of kind %d goes from node %d to node %d, which belongs to another cluster",
				m.kind, m.from, m.to)
		}
	}, func(*world, *sim.Event) {})
}

func (r runResult) medianSeconds(name string) float64 {
	return time.Duration(r.metricObservation(name).Distribution.Quantile(0.5)).Seconds()
}

// recordsWithWay returns the records that a metric counts in one way.
func (r runResult) recordsWithWay(metric string, how way.Way) (records float64) {
	for _, b := range r.result.Ways {
		for _, c := range b.Counts {
			if b.Metric == metric && c.Way == how {
				records += c.Records
			}
		}
	}
	return records
}

// Each cluster has its own session timeout, and loses the leader of its topic at another time.
func TestIndependentClustersBehaveLikeEachAlone(t *testing.T) {
	t.Parallel()
	clusters := []string{
		"{brokers: 3, controllers: 1, config: {broker.session.timeout.ms: 18000}}", "{brokers: 4, controllers: 3}",
	}
	scenarioOf := func(indexes ...int) *scenario.Spec {
		var parts [5]string
		for _, i := range indexes {
			parts[0] += fmt.Sprintf("c%d: %s, ", i, clusters[i])
			parts[1] += fmt.Sprintf(
				"{name: t%d, cluster: c%[1]d, partitions: 1, replication_factor: 3, assignment: [[2, 3, 1]]}, ", i,
			)
			parts[2] += fmt.Sprintf("{name: p%d, topic: t%[1]d, rate: 50/s, record_size: 1 KB}, ", i)
			parts[3] += fmt.Sprintf("{group: g%d, topics: [t%[1]d], members: 1, processing: {time: 1 ms}}, ", i)
			parts[4] += fmt.Sprintf("{at: %d s, kind: broker_crash, target: broker 2, cluster: c%d}, ", 5+10*i, i)
		}
		return mustParse(t,
			fmt.Sprintf("scenario: s\nduration: 60 s\nclusters: {%s}\ntopics: [%s]\nproducers: [%s]\n"+
				"consumers: [%s]\nfaults: [%s]\n",
				parts[0], parts[1], parts[2], parts[3], parts[4]))
	}
	both := runWithinClusters(t, scenarioOf(0, 1))
	for i, session := range []float64{18, 9} {
		alone := runWithinClusters(t, scenarioOf(i))
		topic := fmt.Sprintf("{topic=t%d}", i)
		for _, metric := range []string{"records.generated", "records.delivered", "elections.clean"} {
			if got, want := both.metricValue(metric+topic), alone.metricValue(metric+topic); got != want || want == 0 {
				t.Errorf("%s%s is %g beside the other cluster, and %g alone", metric, topic, got, want)
			}
		}
		// The last heartbeat was up to 2 s before the crash, and the controller checks 8 times per session.
		assertBetween(t, "failover", both.maxSeconds("leader.failover"+topic), session-2, session*9/8+0.1)
		// Apart from linger.ms, a write takes about 1 ms, and sketches resolve 1 %.
		latency := alone.medianSeconds("produce.latency" + topic)
		assertBetween(t, "median latency", both.medianSeconds("produce.latency"+topic), latency-0.001, latency+0.001)
	}
}

// behindIdleCluster puts a copy of a scenario's cluster in front of it, so that all of its nodes get other numbers.
func behindIdleCluster(spec *scenario.Spec) *scenario.Spec {
	spec.Clusters = []scenario.Cluster{spec.Clusters[0], spec.Clusters[0]}
	spec.Clusters[0].Name = "idle"
	spec.Clusters[1].Name = "busy"
	idle := spec.Topics[0]
	for i := range spec.Topics {
		spec.Topics[i].Cluster = 1
	}
	idle.Name = "idle"
	spec.Topics = append(spec.Topics, idle)
	for i := range spec.Groups {
		spec.Groups[i].Cluster = 1
	}
	for i := range spec.Faults {
		spec.Faults[i].Target.Cluster = 1
		for _, target := range spec.Faults[i].Targets() {
			target.Cluster = 1
		}
	}
	return spec
}

func TestRandomScenariosRunInSecondCluster(t *testing.T) {
	t.Parallel()
	brokerNumber := regexp.MustCompile(`broker (\d+)`)
	for _, seed := range effort.Seeds(t, effort.Counts{First: 1, Quick: 3}) {
		text := generateRandomScenario(uint64(seed))
		spec := behindIdleCluster(mustParse(t, text))
		r := runWithinClusters(t, spec)
		if !(r.metricValue("leaderless.time{topic=idle}")+r.metricValue("under_replicated.time{topic=idle}") <= 0) {
			t.Errorf("seed %d: a fault of the second cluster affects the first", seed)
		}
		rep, log, err := runnerOf(t, spec).runner.Record(t.Context(), 0)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		for _, metric := range explain.ExplainableMetrics {
			for _, match := range brokerNumber.FindAllStringSubmatch(fmt.Sprintf("%+v",
				explainRun(t, log, rep, metric)), -1) {
				if id, _ := strconv.Atoi(match[1]); id > len(spec.Clusters[1].Brokers) {
					t.Errorf("seed %d: the explanation of %s names %s, which does not exist", seed, metric, match[0])
				}
			}
		}
	}
}

func TestLinkAddsItsRoundTrip(t *testing.T) {
	t.Parallel()
	r := runWithinClusters(t, mustParse(t, twoRegions("20 s", `producers:
  - {name: far, topic: b, location: us, rate: 5/s, arrivals: even, record_size: 100 B, config: {linger.ms: 0}}
  - {name: near, topic: a, rate: 5/s, arrivals: even, record_size: 100 B, config: {linger.ms: 0}}
consumers:
  - {group: local, topics: [b], members: 1, processing: {time: 0.01 ms}}
  - {group: remote, topics: [a], location: eu, members: 1, processing: {time: 0.01 ms}}
`)))
	// A write takes a round trip. A record travels one way to its broker, or to a consumer whose fetch is waiting. The
	// cluster adds a few milliseconds.
	assertBetween(t, "remote write", r.medianSeconds("produce.latency{producer=far}"), 0.100, 0.106)
	assertBetween(t, "local write", r.medianSeconds("produce.latency{producer=near}"), 0, 0.005)
	assertBetween(t, "delivery of a remote write", r.medianSeconds("delivery.latency{group=local}"), 0.050, 0.056)
	assertBetween(t, "remote read", r.medianSeconds("delivery.latency{group=remote}"), 0.050, 0.056)
	// After the warm-up of 2 s, each producer creates 90 records.
	assertBetween(t, "records that cross", float64(r.metricObservation("regions.delay").Distribution.Count()), 178, 182)
}

func TestLinkCarriesOneWindowPerRoundTrip(t *testing.T) {
	t.Parallel()
	r := runWithinClusters(t, mustParse(t, twoRegions("30 s", `drain: 0 s
producers:
  - {name: far, topic: b, location: us, rate: 100/s, record_size: 10 KB, config: {send.buffer.bytes: 30000}}
  - {name: near, topic: a, rate: 100/s, record_size: 10 KB}
consumers:
  - {group: remote, topics: [a], location: eu, members: 1, processing: {time: 0.01 ms}, config: {receive.buffer.bytes: 50000}}
`)))
	// 300 round trips carry 3 and 5 records each. The last fetch of 1 MiB, about 100 records, may be incomplete.
	assertBetween(t, "written records", r.metricValue("records.acked{producer=far}"), 0.95*900, 1.01*900)
	assertBetween(t, "fetched records", r.metricValue("records.delivered{producer=near}"), 0.95*1500-100, 1500)
}

// Five requests of one batch each are in flight, so the other records wait in the producer for earlier round trips.
func TestBacklogOfRemoteProducerWaitsForLink(t *testing.T) {
	t.Parallel()
	r := runnerOf(t,
		mustParse(t, twoRegions("5 s", `producers: [{name: p, topic: b, location: us, rate: 2000/s, record_size: 1 KB}]
objectives: [p50(produce.latency) < 1 s]
`))).run(0)
	w := findReadWait(t, r.result.Waits, "produce.latency", 0.5)
	assertLargestState(t, &w, wait.RoundTrip.On(wait.Producer))
}

func TestCutLinkDelaysOnlyRecordsThatCrossIt(t *testing.T) {
	t.Parallel()
	r := runWithinClusters(t,
		mustParse(t, twoRegions("90 s",
			`producers: [{name: p, topic: a, rate: 20/s, arrivals: even, record_size: 100 B}]
faults: [{at: 10 s, kind: partition, between: [[cluster us], [cluster eu]], duration: 25 s}]
consumers:
  - {group: local, topics: [a], members: 1, processing: {time: 0.01 ms}}
`+mirrorOfA)))
	assertBetween(t, "local lag", r.maxSeconds("lag.time{group=local}"), 0, 0.1)
	assertBetween(t, "losses and elections", r.metricValue("regions.lost")+r.metricValue("elections.clean"), 0, 0)
	// TCP's backoff at most doubles the outage. The records of all but its last 10 s are late.
	longest := r.maxSeconds("regions.delay")
	assertBetween(t, "longest delay", longest, 25, 50)
	assertBetween(t, "late records", r.metricValue("regions.late"), 20*(longest-11), 20*(longest-9))
}

func TestLostRegionTakesDownItsClients(t *testing.T) {
	t.Parallel()
	r := runWithinClusters(t, mustParse(t, twoRegions("60 s", `producers:
  - {name: inside, topic: b, location: us, rate: 20/s, arrivals: even, record_size: 100 B}
  - {name: outside, topic: b, rate: 20/s, arrivals: even, record_size: 100 B}
consumers: [{group: g, topics: [b], location: us, members: 1, processing: {time: 0.01 ms}}]
faults: [{at: 10 s, kind: machine_loss, target: cluster us, duration: 20 s}]
`)))
	// The records of the outage are lost, and at most those of one round trip before it.
	assertBetween(t, "lost inside", r.metricValue("records.lost.client_crash{producer=inside}"), 400, 403)
	assertBetween(t, "delivered outside", r.metricValue("records.delivered{producer=outside}"), 1200, 1200)
	// The new consumer gets the partition once the session of the old one (45 s) has expired.
	assertBetween(t, "lag", r.maxSeconds("lag.time"), 42, 52)
}

func TestDestroyedClusterLosesUnreadRecords(t *testing.T) {
	t.Parallel()
	const reader = "  - {group: mirror, topics: [a], members: 1, processing: {time: 0.01 ms}}\n"
	for _, c := range []struct {
		standby, group string
		want           way.Way
	}{{"", mirrorOfA, way.NotMirrored}, {", standby: {topic: b}", reader, way.UnreadInLostCluster}} {
		r := runWithinClusters(t, mustParse(t, twoRegions("71 s", `drain: 0 s
producers: [{name: p, topic: a, rate: 20/s, arrivals: even, record_size: 100 B`+c.standby+`}]
faults:
  - {at: 10 s, kind: consumer_stop, target: members of mirror}
  - {at: 70 s, kind: machine_loss, target: cluster us}
consumers:
`+c.group)))
		// The group misses 60 s of records, of which the older ones had reached the disks. Up to
		// three are in transit at each end.
		lost := r.metricValue("records.lost.acked")
		assertBetween(t, "lost records", lost, 1197, 1203)
		got := []float64{r.recordsWithWay("records.lost.acked", c.want), r.metricValue("records.truncated")}
		if !(slices.Min(got) >= lost) {
			t.Errorf("of %g lost records, %g have the way %s and %g are truncated", lost, got[0], c.want, got[1])
		}
	}
}

func TestCrashedMirrorCopiesRecordsAgain(t *testing.T) {
	t.Parallel()
	r := runWithinClusters(t,
		mustParse(t, twoRegions("60 s",
			`producers: [{name: p, topic: a, rate: 20/s, arrivals: even, record_size: 100 B}]
faults: [{at: 10 s, kind: consumer_crash, target: members of mirror, duration: 5 s}]
consumers:
  - {group: mirror, topics: [a], members: 1, forward: b, processing: {time: 0.01 ms}, config: {auto.commit.interval.ms: 60000, auto.offset.reset: earliest}}
`)))
	// The records between the last commit and the crash are read again. The delay of each record
	// after the warm-up counts once.
	assertBetween(t, "records read again", r.metricValue("records.duplicated.consumed{group=mirror}"), 1, 200)
	assertBetween(t, "records that cross", float64(r.metricObservation("regions.delay").Distribution.Count()), 1157,
		1160)
}
