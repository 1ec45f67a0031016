package advice_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/advice"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func mustParse(tb testing.TB, text string, flags ...string) *scenario.Spec {
	tb.Helper()
	var changes []scenario.Override
	for _, s := range flags {
		change, err := parse.OverrideFlag(s)
		if err != nil {
			tb.Fatal(err)
		}
		changes = append(changes, change)
	}
	spec, problems := scenarios.Parse("advice.yaml", []byte(text), changes)
	if len(problems) > 0 {
		tb.Fatalf("the scenario is invalid: %v", problems)
	}
	return spec
}

// simulateAndEvaluate simulates a scenario and evaluates its objectives. It returns the result and
// a Rerunner for it.
func simulateAndEvaluate(tb testing.TB, spec *scenario.Spec) (*result.Set, *advice.Rerunner) {
	tb.Helper()
	return simulateAndEvaluateWith(tb, spec, models.Options{Workers: 2, Cache: new(models.Cache)})
}

func simulateAndEvaluateWith(tb testing.TB, spec *scenario.Spec, options models.Options) (*result.Set, *advice.Rerunner) {
	tb.Helper()
	set, err := models.Simulate(tb.Context(), spec, options)
	if err != nil {
		tb.Fatal(err)
	}
	objectives.Evaluate(set, spec)
	return set, &advice.Rerunner{
		ReplayWithEventLog: func(ctx context.Context, n int) (*eventlog.Log, error) {
			events, _, err := models.RecordEventLog(ctx, spec, options, n)
			if errors.Is(err, models.ErrNoIncident) {
				return nil, nil //nolint:nilnil // having no incident to replay is not an error
			}
			return events, err
		},
		ReplayChangedScenario: func(ctx context.Context, changed *scenario.Spec, n int) (*eventlog.Log, error) {
			events, _, err := models.RecordEventLog(ctx, changed, options, n)
			return events, err
		},
		Rerun: func(ctx context.Context, changed *scenario.Spec, n int, full bool) (*result.Set, error) {
			if full {
				return models.Rerun(ctx, changed, options, n)
			}
			return models.RerunCountsOnly(ctx, changed, options, n)
		},
		ParallelFor: models.ParallelFor,
	}
}

// explainScenario simulates a scenario and returns the root cause of its worst problem, with the
// fixes.
func explainScenario(t *testing.T, spec *scenario.Spec) *result.Cause {
	t.Helper()
	set, rerunner := simulateAndEvaluate(t, spec)
	if err := rerunner.Explain(t.Context(), spec, set); err != nil {
		t.Fatal(err)
	}
	return set.Cause
}

// Each problem gets a root cause and a tested fix. The best fix that needs no additional machines
// comes first.
func TestEachProblemGetsRootCauseAndFix(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	for _, c := range []struct {
		name, scenario string
		wantCause      string // expected substring of the root cause text
		wantFirstFlag  string // expected prefix of the first --set flag of the first suggested fix
		unwantedFlag   string // part of a flag that must not be in the first fix, because it does not help on its own
	}{
		{
			"two controllers, one of them down", `scenario: quorum
duration: 2 min
runs: 4
cluster: {brokers: 2, controllers: 0, config: {offsets.topic.replication.factor: 2}}
topics: [{name: events, partitions: 4, replication_factor: 2}]
producers: [{name: app, topic: events, rate: 200/s, record_size: 1 KiB}]
faults: [{at: 15 s, kind: broker_crash, target: broker 1, duration: 80 s}]
`,
			"the controllers lost their quorum", "cluster.controllers=3", "broker.session.timeout.ms",
		}, {
			"a service that waits for a dead broker", `scenario: acknowledged
duration: 20 s
runs: 2
cluster: {brokers: 3}
topics: [{name: events, partitions: 3, replication_factor: 3}]
services: {api: {threads: 4, time: 1 ms, publishes: events, answers: acknowledged}}
requests: [{name: web, to: api, rate: 50/s, timeout: 1 s}]
faults: [{at: 5 s, kind: broker_crash, target: broker 1}]
`,
			"Its threads waited for Kafka", "services.api.answers=buffered", "cluster.",
		}, {
			"a group that waits for a slow store", `scenario: store
duration: 30 s
runs: 2
cluster: {brokers: 3}
topics: [{name: events, partitions: 1, replication_factor: 3}]
services: {db: {threads: 1, time: 5 ms}}
producers: [{name: app, topic: events, rate: 50/s, record_size: 1 KiB}]
consumers: [{group: billing, topics: [events], members: 1, processing: {time: 1 ms, threads: 8, calls: [db]}}]
faults: [{at: 5 s, kind: service_slow, target: db, factor: 8, duration: 15 s}]
`,
			"billing waited for the services that it calls: db was slow", "services.db.instances=2", "members",
		}, {
			"callers who do not try again", `scenario: errors
duration: 20 s
runs: 2
services: {db: {instances: 2, threads: 10, time: 5 ms}}
requests: [{name: web, to: db, rate: 100/s}]
faults: [{at: 5 s, kind: service_errors, target: instance 1 of db, share: 10 %}]
`,
			"instance 1 of db returned errors", "requests.web.retries=2", "timeout",
		}, {
			"callers who never give up", `scenario: open
duration: 20 s
drain: 5 s
runs: 2
services: {db: {threads: 1, time: 20 ms}}
requests: [{name: web, to: db, rate: 100/s}]
`,
			"db ran out of threads", "services.db.instances=2", "retries",
		}, {
			"a group whose coordinator is on a dead broker alone", `scenario: coordinator
duration: 80 s
runs: 4
cluster: {brokers: 3, config: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}}
topics: [{name: events, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 200/s, record_size: 1 KiB}]
consumers: [{group: billing, topics: [events], members: 2, client: franz-go, processing: {time: 0.5 ms}}]
faults: [{at: 15 s, kind: broker_crash, target: broker 1, duration: 50 s}]
objectives: [max(lag.time) < 10 s]
`,
			"the coordinator of billing was down", "cluster.config.offsets.topic.replication.factor=3", "members",
		}, {
			"a rolling restart that waits for nobody", `scenario: restart
duration: 100 s
runs: 4
cluster: {brokers: 3, hardware: m7g.xlarge}
topics: [{name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, rate: 60 MB/s, record_size: 100 KB, config: {batch.size: 400000}}]
faults: [{at: 5 s, kind: rolling_restart, target: each, duration: 10 s, pause: 0 s}]
`,
			"", "faults.0.pause=30 s", "",
		}, {
			"a member of Kafka Streams that closes and says nothing", `scenario: streams
duration: 2 min
runs: 4
cluster: {brokers: 3}
topics: [{name: events, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 200/s, record_size: 1 KiB}]
consumers: [{group: sums, topics: [events], members: 3, processing: {time: 0.5 ms}, framework: streams}]
faults: [{at: 20 s, kind: consumer_stop, target: member 1 of sums, duration: 5 s}]
`,
			"had no consumer in sums", "consumers.sums.config.internal.leave.group.on.close=true", "",
		}, {
			"six partitions for five members", `scenario: uneven
duration: 40 s
runs: 4
cluster: {brokers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 3}]
producers: [{name: shop, topic: orders, rate: 1200/s, record_size: 1 KiB}]
consumers: [{group: billing, topics: [orders], members: 5, processing: {time: 3.2 ms}}]
`,
			"has 2 of 6 partitions", "consumers.billing.members=6", "",
		}, {
			"an autoscaler that a burst takes by surprise", `scenario: burst
duration: 15 min
runs: 4
cluster: {brokers: 3, hardware: i3en.2xlarge}
topics: [{name: orders, partitions: 24, replication_factor: 3}]
producers: [{name: shop, topic: orders, rate: {shape: steps, steps: [{at: 0 s, rate: 20k/s}, {at: 5 min, rate: 80k/s}, {at: 7 min, rate: 20k/s}]}, record_size: 1 KiB}]
consumers: [{group: billing, topics: [orders], members: 4, startup: 10 s, processing: {time: 0.1 ms}, autoscaler: {kind: keda, lag_threshold: 20000, min: 3, max: 24}}]
`,
			"scaled up too late", "consumers.billing.autoscaler.min=6", "",
		}, {
			"a machine lost at acks=all", `scenario: machine
duration: 60 s
runs: 4
cluster: {brokers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 600/s, record_size: 1 KiB}]
faults: [{at: 10 s, kind: machine_loss, target: leader of orders-0, duration: 40 s}]
`,
			"clients waited for their request timeout", "producers.shop.config.request.timeout.ms", "broker.session.timeout.ms",
		}, {
			"a rack lost with the only controller", `scenario: rack
duration: 80 s
runs: 4
cluster: {brokers: 6, controllers: 1, racks: 3}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 300/s, record_size: 1 KiB}]
faults: [{at: 10 s, kind: rack_loss, target: rack 1, duration: 50 s}]
`,
			"the controllers lost their quorum", "cluster.controllers=3", "broker.session.timeout.ms",
		}, {
			"one slow disk fills the buffer that all partitions share", `scenario: disk
duration: 90 s
runs: 6
cluster: {brokers: 5, hardware: {profile: m7g.xlarge, page_cache: 200 MiB}}
topics: [{name: events, partitions: 5, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: app, topic: events, rate: 500/s, record_size: 10 KiB, keys: {count: 10000}}]
faults: [{at: 10 s, kind: slow_disk, target: broker 5, factor: 2000, duration: 80 s}]
`,
			"a slow disk", "producers.app.", "",
		}, {
			"a small buffer while a machine is lost", `scenario: buffer
duration: 60 s
runs: 4
cluster: {brokers: 3}
topics: [{name: orders, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 600/s, record_size: 1 KiB, config: {buffer.memory: 1000000, max.block.ms: 1000}}]
faults: [{at: 10 s, kind: machine_loss, target: leader of orders-0, duration: 40 s}]
`,
			"", "producers.shop.config.", "",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			if strings.HasPrefix(c.scenario, "scenario: burst") || strings.HasPrefix(c.scenario, "scenario: disk") {
				effort.SkipUnlessLong(t, "the other troubles, which take a second each")
			}
			t.Parallel()
			cause := explainScenario(t, mustParse(t, c.scenario))
			if cause == nil {
				t.Fatal("nothing is told of what went wrong")
			}
			t.Logf("%s: %s", cause.Metric, cause.Why)
			for i := range cause.Cures {
				t.Logf("%v: %s", cause.Cures[i].Overrides, cause.Cures[i].Improvement)
			}
			if !strings.Contains(cause.Why, c.wantCause) {
				t.Errorf("the cause is %q; want %q in it", cause.Why, c.wantCause)
			}
			if len(cause.Cures) == 0 || !strings.HasPrefix(cause.Cures[0].Overrides[0], c.wantFirstFlag) {
				t.Fatalf("advised is %+v; want %s first", cause.Cures, c.wantFirstFlag)
			}
			for _, fix := range cause.Cures {
				if c.unwantedFlag != "" && fix.StepNumber == 1 && strings.Contains(strings.Join(fix.Overrides, " "), c.unwantedFlag) {
					t.Errorf("%s is advised, and helps nobody here", c.unwantedFlag)
				}
			}
		})
	}
}

// Searching for fixes must cost less than the original flow model simulation. Cost is counted in
// batch model runs of a scaled-down cluster, which take nearly all of the flow model's time. The
// two counts can be close, because confirming a changed broker setting simulates its broker
// incidents again.
func TestFixSearchIsCheaperThanFlowModelSimulation(t *testing.T) {
	t.Parallel()
	for _, name := range effort.ByTestMode(nil, []string{"netflix-day"}, []string{"netflix-day", "keystone-day", "critical-data-with-a-standby"}) {
		embedded, _ := scenarios.ByName(name)
		var simulated atomic.Int64
		spec := mustParse(t, string(embedded.Source))
		set, rerunner := simulateAndEvaluateWith(t, spec, models.Options{Workers: 2, Cache: new(models.Cache), SamplingProgress: func(_ string, done, total int) {
			if done > 0 || total == 0 {
				simulated.Add(1)
			}
		}})
		before := simulated.Load()
		if err := rerunner.Explain(t.Context(), spec, set); err != nil {
			t.Fatal(err)
		}
		if more := simulated.Load() - before; more >= before {
			t.Errorf("%s has simulated %d runs, and %d more to find what helps", name, before, more)
		}
	}
}

// A change that cannot be simulated is skipped, and the others are still tested. Canceling the
// context stops the search.
func TestFixSearchSkipsChangesThatFailToSimulate(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	embedded, _ := scenarios.ByName("controller-is-leader")
	spec := mustParse(t, string(embedded.Source), "runs=4", "objectives=[max(produce.stall) < 5 s]")
	set, rerunner := simulateAndEvaluate(t, spec)
	rerun := rerunner.Rerun
	rerunner.Rerun = func(ctx context.Context, changed *scenario.Spec, n int, full bool) (*result.Set, error) {
		if changed.Clusters[0].Controllers == spec.Clusters[0].Controllers || len(changed.Overrides) > len(spec.Overrides)+1 {
			return nil, errors.New("a bug")
		}
		return rerun(ctx, changed, n, full)
	}
	if err := rerunner.Explain(t.Context(), spec, set); err != nil {
		t.Fatal(err)
	}
	if fixes := set.Cause.Cures; len(fixes) != 1 || fixes[0].Overrides[0] != "cluster.controllers=3" {
		t.Errorf("advised is %+v; want three controllers, the only change that can be simulated", fixes)
	}
	cancelCtx, cancel := context.WithCancel(t.Context())
	rerunner.Rerun = func(context.Context, *scenario.Spec, int, bool) (*result.Set, error) {
		cancel()
		return nil, cancelCtx.Err()
	}
	if err := rerunner.Explain(cancelCtx, spec, set); !errors.Is(err, context.Canceled) {
		t.Errorf("the context has ended, and the error is %v", err)
	}
}

// BenchmarkFixSearch measures how long the search for fixes takes, both in seconds and relative to
// the original simulation.
func BenchmarkFixSearch(b *testing.B) {
	for _, name := range []string{"frozen-leader", "leader-crash-acks-1", "consumer-crash-cooperative", "netflix-day"} {
		b.Run(name, func(b *testing.B) {
			embedded, _ := scenarios.ByName(name)
			spec := mustParse(b, string(embedded.Source))
			var runs, search time.Duration
			for b.Loop() {
				began := time.Now()
				set, rerunner := simulateAndEvaluate(b, spec)
				ran := time.Now()
				if err := rerunner.Explain(b.Context(), spec, set); err != nil {
					b.Fatal(err)
				}
				runs, search = runs+ran.Sub(began), search+time.Since(ran)
			}
			b.ReportMetric(search.Seconds()/float64(b.N), "s/search")
			b.ReportMetric(search.Seconds()/runs.Seconds(), "search/runs")
		})
	}
}
