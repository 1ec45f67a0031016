package parse

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// exampleScenario returns a valid scenario with producers, consumers, faults and objectives.
func exampleScenario(t *testing.T) string {
	t.Helper()
	source, err := os.ReadFile("testdata/example.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return string(source)
}

// mustParse parses a scenario with overrides and fails the test if it is invalid.
func mustParse(t *testing.T, source string, set ...string) *scenario.Spec {
	t.Helper()
	spec, problems := Scenario("test.yaml", []byte(source), Options{Overrides: mustParseOverrides(t, set...)})
	if len(problems) > 0 {
		t.Fatalf("Parse finds problems:\n%s", RenderProblems([]byte(source), problems))
	}
	return spec
}

func mustParseOverrides(t *testing.T, set ...string) []scenario.Override {
	t.Helper()
	var all []scenario.Override
	for _, text := range set {
		o, err := OverrideFlag(text)
		if err != nil {
			t.Fatalf("ParseOverride(%q): %v", text, err)
		}
		all = append(all, o)
	}
	return all
}

// mustReject returns the problems of a scenario and fails the test if it is valid.
func mustReject(t *testing.T, source string, set ...string) []scenario.Problem {
	t.Helper()
	spec, problems := Scenario("test.yaml", []byte(source), Options{Overrides: mustParseOverrides(t, set...)})
	if spec != nil || len(problems) == 0 {
		t.Fatal("Parse accepts it")
	}
	return problems
}

func TestParsesExampleScenario(t *testing.T) {
	t.Parallel()
	s := mustParse(t, exampleScenario(t))
	if s.Name != "leader-crash-acks-1" || s.Duration != 2*time.Minute || s.Drain != time.Minute ||
		s.Warmup != 10*time.Second || s.Replications != 200 || s.Seed != 1 {
		t.Errorf("head: %+v", s)
	}
	c := s.Clusters[0]
	if c.Version != scenario.V43 || len(c.Brokers) != 3 || c.Controllers != 1 || !c.ELR ||
		c.Config.ReplicaFetchers != 1 {
		t.Errorf("cluster: %+v", c)
	}
	if c.Brokers[2].ID != 3 || c.Brokers[2].Rack != "3" || c.Brokers[2].Hardware == nil {
		t.Errorf("third broker: %+v", c.Brokers[2])
	}
	topic := s.Topics[0]
	if topic.Partitions != 12 || topic.ReplicationFactor != 3 || topic.Config.MinInsyncReplicas != 2 ||
		topic.Assignment != nil {
		t.Errorf("topic: %+v", topic)
	}
	p := s.Producers[0]
	if p.Rate.Shape != scenario.ConstantRate || p.Rate.Peak != 2000 || p.Instances != 4 || p.RecordSize.Mean != 1024 ||
		!p.RecordSize.Fixed || p.Config.Acks != scenario.AcksLeader || p.Config.Linger != 5*time.Millisecond {
		t.Errorf("producer: %+v", p)
	}
	g := s.Groups[0]
	if g.Protocol != scenario.Cooperative || g.Client != scenario.FranzGo || g.Members != 6 ||
		g.Processing.Time != 500*time.Microsecond || g.Processing.Distribution != scenario.ExponentialDistribution ||
		g.Config.SessionTimeout != 10*time.Second {
		t.Errorf("group: %+v", g)
	}
	a := g.Autoscaler
	if a == nil || a.Target != 1500 || a.Parameters["scale_in_cooldown"] != 300 || a.Parameters["low_at"] != 0.9 {
		t.Errorf("autoscaler: %+v", g.Autoscaler)
	}
	f := s.Faults[0]
	if f.At != 30*time.Second || f.Kind != scenario.BrokerCrash || f.Target.Kind != scenario.TargetLeaderOf ||
		f.Target.Partition != 0 || f.Duration != 20*time.Second || f.Process != nil {
		t.Errorf("first fault: %+v", f)
	}
	r := s.Faults[1].Process
	if r == nil || r.MTBF != 4000*time.Hour || r.Each != "broker" ||
		r.Duration.Distribution != scenario.ExponentialDistribution || r.Duration.Mean != 10*time.Minute {
		t.Errorf("random fault: %+v", s.Faults[1])
	}
	if len(s.Objectives) != 4 || s.Objectives[3].Aggregate != scenario.AggregateProbability ||
		s.Objectives[3].Value != 1e-6 {
		t.Errorf("objectives: %+v", s.Objectives)
	}
	if len(s.Unsupported) > 0 {
		t.Errorf("unsupported: %v", s.Unsupported)
	}
}

const smallScenario = `scenario: small
duration: 1 min
cluster: {brokers: 3, racks: [east, west, north]}
topics:
  - {name: my-events, partitions: 4, replication_factor: 3}
  - {name: my.log, partitions: 1, replication_factor: 1}
producers:
  - {name: app, topic: my-events, rate: 10/s, record_size: 1 KiB}
consumers:
  - {group: readers, topics: [my.log, my-events], members: 2, processing: {time: 1 ms}}
`

func TestScenarioAppliesDefaultsForOmittedKeys(t *testing.T) {
	t.Parallel()
	s := mustParse(t, smallScenario)
	if s.Drain != time.Minute || s.Warmup != 0 || s.Replications != 20 || s.Seed != 1 {
		t.Errorf("head: %+v", s)
	}
	p := s.Producers[0]
	if p.Client != scenario.Java || p.Instances != 1 || p.Arrivals != scenario.PoissonArrivals ||
		p.Partitioner != scenario.DefaultPartitioner || p.Keys.Count != 0 || p.Config.Acks != scenario.AcksAll ||
		p.Rate.Weekend != 1 {
		t.Errorf("producer: %+v", p)
	}
	g := s.Groups[0]
	if g.Client != scenario.Java || g.Protocol != scenario.Eager || g.Commit != scenario.CommitAfterProcessing ||
		g.Processing.Threads != 1 || g.Processing.Distribution != scenario.FixedDistribution {
		t.Errorf("group: %+v", g)
	}
	if len(g.Topics) != 2 || g.Topics[0] != 0 || g.Topics[1] != 1 {
		t.Errorf("topics are %v, want ascending indices", g.Topics)
	}
	if mustParse(t, smallScenario, "cluster.kafka=4.0").Clusters[0].ELR {
		t.Error("ELR is on in 4.0; it is the default from 4.1")
	}
	if len(s.Unsupported) > 0 {
		t.Errorf("unsupported: %v", s.Unsupported)
	}
}

func TestResolvesFaultTargets(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		fault string
		want  scenario.Target
	}{
		"broker": {"broker_crash, target: broker 2", scenario.Target{Kind: scenario.TargetBroker, Node: 2}},
		"hyphens": {
			"broker_crash, target: leader of my-events-3", scenario.Target{Kind: scenario.TargetLeaderOf, Partition: 3},
		},
		"dots": {
			"broker_crash, target: follower of my.log-0", scenario.Target{Kind: scenario.TargetFollowerOf, Topic: 1},
		},
		"random": {"broker_stop, target: random", scenario.Target{Kind: scenario.TargetRandomBroker}},
		"each":   {"broker_pause, target: each", scenario.Target{Kind: scenario.TargetEachBroker}},
		"controller": {
			"controller_crash, target: controller 101", scenario.Target{Kind: scenario.TargetController, Node: 101},
		},
		"active controller": {
			"controller_crash, target: active controller", scenario.Target{Kind: scenario.TargetActiveController},
		},
		"rack": {"rack_loss, target: rack west", scenario.Target{Kind: scenario.TargetRack, Rack: "west"}},
		"member": {
			"consumer_crash, target: member 2 of readers", scenario.Target{Kind: scenario.TargetGroupMember, Node: 2},
		},
		"producer":         {"producer_crash, target: producer app", scenario.Target{Kind: scenario.TargetProducer}},
		"a producer alone": {"producer_crash, target: app", scenario.Target{Kind: scenario.TargetProducer}},
		"clients": {
			"slow_downstream, factor: 3, target: clients", scenario.Target{Kind: scenario.TargetClients},
		},
		"no target": {"rolling_restart", scenario.Target{Kind: scenario.TargetEachBroker}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := mustParse(t, smallScenario+"faults: [{at: 1 s, kind: "+c.fault+"}]\n")
			if got := s.Faults[0].Target; got != c.want {
				t.Errorf("target %+v, want %+v", got, c.want)
			}
		})
	}
}

func TestParsesKindSpecificFaultKeys(t *testing.T) {
	t.Parallel()
	s := mustParse(t, smallScenario+`faults:
  - {at: 1 s, kind: partition, between: [[broker 1], [broker 2, controller 101, clients]], duration: 5 s}
  - {at: 1 s, kind: network_delay, between: [[broker 1], [broker 2]], delay: 50 ms, jitter: 5 ms}
  - {at: 1 s, kind: network_loss, target: broker 1, loss: 5 %}
  - {at: 1 s, kind: config_change, target: topic my.log, config: {min.insync.replicas: 1}}
  - {at: 1 s, kind: config_change, topic: my-events, config: {retention.ms: 1000}}
  - {at: 1 s, kind: rolling_restart, pause: 10 s}
  - {at: 1 s, kind: broker_crash, target: broker 1}
`)
	f := s.Faults
	if len(f[0].Between[0]) != 1 || len(f[0].Between[1]) != 3 || f[0].Between[1][2].Kind != scenario.TargetClients ||
		f[0].Target.Kind != scenario.NoTarget {
		t.Errorf("partition: %+v", f[0])
	}
	if f[1].Delay != 50*time.Millisecond || f[1].Jitter != 5*time.Millisecond || f[2].Loss != 0.05 {
		t.Errorf("network: %+v %+v", f[1], f[2])
	}
	if f[3].Topic != 1 || f[3].Change[0] != (scenario.ConfigChangeValue{Name: "min.insync.replicas", Value: "1"}) ||
		f[4].Topic != 0 || f[0].Topic != -1 {
		t.Errorf("config_change: %+v %+v", f[3], f[4])
	}
	if f[5].Pause != 10*time.Second || f[5].Duration != 0 || f[6].Duration != scenario.Forever {
		t.Errorf("durations: %+v %+v", f[5], f[6])
	}
}

func TestParsesDiurnalStepAndTraceRates(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	rate := func(text string) string { return strings.Replace(smallScenario, "rate: 10/s", "rate: "+text, 1) }
	c := mustParse(
		t, rate("{shape: diurnal, peak: 1M/s, peak_to_trough: 5, weekend: 80 %, bursts: [{at: 3 h, factor: 3, "+
			"rise: 1 min, hold: 10 min, decay: 5 min}]}"),
	).Producers[0].Rate
	if c.Shape != scenario.DiurnalRate || c.Peak != 1e6 || c.Trough != 2e5 || c.Period != scenario.Day ||
		c.Weekend != 0.8 || len(c.Bursts) != 1 || c.Bursts[0].Decay != 5*time.Minute {
		t.Errorf("diurnal: %+v", c)
	}
	c = mustParse(t, rate("{shape: steps, steps: [{at: 0 s, rate: 1/s}, {at: 5 s, rate: 2/s}]}")).Producers[0].Rate
	if c.Shape != scenario.StepRate || len(c.Points) != 2 ||
		c.Points[1] != (scenario.RatePoint{At: 5 * time.Second, Rate: 2}) {
		t.Errorf("steps: %+v", c)
	}
	traced := rate("{shape: trace, file: day.csv}")
	checkSingleProblem(t, messages, "a trace that cannot be read", mustParse(t, traced).Unsupported)
	read := func(name string) ([]byte, error) {
		if name != "day.csv" {
			return nil, errors.New("no such file")
		}
		return []byte("time,rate\n# a comment\n0,100\n1 min, 2k/s\n"), nil
	}
	s, problems := Scenario("test.yaml", []byte(traced), Options{ReadFile: read})
	if len(problems) > 0 || len(s.Unsupported) > 0 || len(s.Producers[0].Rate.Points) != 2 ||
		s.Producers[0].Rate.Points[1] != (scenario.RatePoint{At: time.Minute, Rate: 2000}) {
		t.Errorf("a trace: %v %+v", problems, s)
	}
	_, problems = Scenario("test.yaml", []byte(rate("{shape: trace, file: night.csv}")), Options{ReadFile: read})
	if len(problems) != 1 || !strings.Contains(problems[0].Message, "no such file") {
		t.Errorf("a trace that is not there: %v", problems)
	}
}

func TestProblemColumnsCountRunes(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	source := "scenario: größe-ok\ndescription: ä ö ü\nduration: 1 min\ncluster: {brokers: 3, controllerz: 1}\r\n" +
		"topics:\n  - {name: é, partitions: x, replication_factor: 1}\n"
	text := RenderProblems([]byte(source), mustReject(t, source))
	messages.Check(t, "problems", text)
	for _, want := range []string{
		"test.yaml:4:23: ",
		"    4 | cluster: {brokers: 3, controllerz: 1}\n      |                       ^\n",
		"test.yaml:6:27: ",
		"    6 |   - {name: é, partitions: x, replication_factor: 1}\n      |                           ^\n",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
}

func TestProblemListIsTruncated(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	source := smallScenario + "faults:\n" + strings.Repeat("  - {at: 1 s, kind: broker_crush}\n", 5_000)
	problems := mustReject(t, source)
	if len(problems) != maxProblems+1 || strings.Count(fmt.Sprint(problems), `"broker_crush"`) != maxProblems {
		t.Fatalf("got %d problems, want %d about broker_crush and one that counts the rest", len(problems), maxProblems)
	}
	checkProblems(t, messages, "the last two problems", problems[maxProblems-1:])
}

func TestHashIgnoresFormattingButNotValues(t *testing.T) {
	t.Parallel()
	base := mustParse(t, smallScenario).SHA256
	if len(base) != 64 {
		t.Fatalf("hash %q", base)
	}
	same := map[string]string{
		"comments":    "# hello\n" + smallScenario,
		"description": strings.Replace(smallScenario, "duration:", "description: words\nduration:", 1),
		"unit":        strings.Replace(smallScenario, "1 min", "60 s", 1),
		"default": strings.Replace(smallScenario, "brokers: 3,", "brokers: 3, controllers: 1, kafka: \"4.3\",",
			1),
		"a broker list": strings.Replace(smallScenario, "brokers: 3,", "brokers: [{}, {}, {hardware: container}],", 1),
		"kafka default": strings.Replace(smallScenario, "rate: 10/s,", "rate: 10/s, config: {acks: all},", 1),
		"topic order":   strings.Replace(smallScenario, "[my.log, my-events]", "[my-events, my.log]", 1),
		"layout": strings.Replace(smallScenario, "cluster: {brokers: 3, racks: [east, west, north]}",
			"cluster:\n  racks:\n    - east\n    - west\n    - north\n  brokers: 3", 1),
	}
	for name, source := range same {
		if got := mustParse(t, source).SHA256; got != base {
			t.Errorf("%s changes the hash", name)
		}
	}
	for _, set := range []string{
		"duration=61 s", "seed=2", "replications=3", "cluster.racks=[a, b, c]", "topics.my-events.partitions=5",
		"producers.app.config.acks=1", "cluster.hardware=m7g.xlarge", "consumers.readers.processing.time=2 ms",
	} {
		if mustParse(t, smallScenario, set).SHA256 == base {
			t.Errorf("--set %s leaves the hash as it is", set)
		}
	}
	withFault := smallScenario +
		"faults:\n  - {at: 1 s, kind: broker_crash, target: broker 1}\nobjectives:\n  - max(lag.time)<5 min\n"
	moved := strings.ReplaceAll(smallScenario+"\n\nfaults:\n\n  - {at: 1000 ms, kind: broker_crash, "+
		"target:   broker   1}\nobjectives: [max( lag.time ) < 300 s]\n", "\n\n", "\n\n\n")
	if mustParse(t, withFault).SHA256 != mustParse(t, moved).SHA256 {
		t.Error("where a fault stands, or how an objective is laid out, changes the hash")
	}
}
