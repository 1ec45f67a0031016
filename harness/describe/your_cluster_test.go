package describe

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/harness/cluster"
	"github.com/kafkasim/kafkasim/harness/image/imagetest"
	"github.com/kafkasim/kafkasim/harness/login"
	"github.com/kafkasim/kafkasim/harness/login/logintest"
	"github.com/kafkasim/kafkasim/harness/measure"
	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/verify"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A shop is a secured cluster with applications that use it.
type shop struct {
	*testing.T

	kafka   *cluster.Cluster
	tls     string // what a client.properties says of TLS
	program string // kafkasim
	release func() // this machine, for another measurement
}

// password is that of every user here, and nothing that is written has it.
const password = "hunter2 = /;"

// as is the client.properties of a user.
func (s *shop) as(mechanism, user, password string) string {
	return s.tls + logintest.User(mechanism, user, password)
}

// config is that of somebody who may see everything.
func (s *shop) config() []byte { return []byte(s.as("SCRAM-SHA-512", "admin", password)) }

// openShop starts the cluster: TLS with certificates on both sides, and SCRAM.
func openShop(t *testing.T, o cluster.Options) *shop {
	t.Helper()
	release, err := cluster.Exclusive(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	release = sync.OnceFunc(release)
	t.Cleanup(release)
	authority := logintest.New(t)
	o.Secured, o.Settings, o.Log = "SASL_SSL", authority.Broker(password), t.Output()
	spec, problems := scenarios.Parse("shop", []byte(`{scenario: shop, duration: 1 s, topics: [{name: x, partitions: 1, replication_factor: 3}],
  cluster: {kafka: "4.3", brokers: 3, controllers: 1, racks: [a, b, c], features: {eligible_leader_replicas: true}, config: {num.replica.fetchers: 2, broker.session.timeout.ms: 3000, broker.heartbeat.interval.ms: 500, offsets.topic.num.partitions: 3}}}`), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	kafka, err := cluster.Start(t.Context(), spec, 0, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := kafka.Close(); err != nil {
			t.Error(err)
		}
	})
	s := &shop{t, kafka, authority.Client(), filepath.Join(t.TempDir(), "kafkasim"), release}
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", s.program, "../../cmd/kafkasim").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	inside, err := kgo.NewClient(kgo.SeedBrokers(kafka.Bootstrap()...))
	if err != nil {
		t.Fatal(err)
	}
	defer inside.Close()
	admin := kadm.NewClient(inside)
	two := "2"
	if _, err := admin.CreateTopics(t.Context(), 3, 3, map[string]*string{"min.insync.replicas": &two}, "orders", "payments", "parcels", "clicks", "audit", "invoices"); err != nil {
		t.Fatal(err)
	}
	for _, user := range []kadm.UpsertSCRAM{ // Kafka takes one change of a user at a time
		{User: "admin", Mechanism: kadm.ScramSha256, Iterations: 4096, Password: password},
		{User: "admin", Mechanism: kadm.ScramSha512, Iterations: 4096, Password: password},
		{User: "viewer", Mechanism: kadm.ScramSha512, Iterations: 4096, Password: password},
		{User: "keeper", Mechanism: kadm.ScramSha512, Iterations: 4096, Password: password},
	} {
		altered, err := admin.AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{user})
		if err != nil || altered.Error() != nil {
			t.Fatal(err, altered.Error())
		}
	}
	see := kadm.NewACLs().Allow("User:viewer", "User:keeper").AllowHosts("*").Topics("orders").Operations(kadm.OpDescribe, kadm.OpDescribeConfigs)
	keep := kadm.NewACLs().Allow("User:keeper").AllowHosts("*").Clusters().Operations(kadm.OpDescribe, kadm.OpDescribeConfigs)
	for _, may := range []*kadm.ACLBuilder{see, keep} {
		made, err := admin.CreateACLs(t.Context(), may.ResourcePatternType(kadm.ACLPatternLiteral))
		if err != nil || slices.ContainsFunc(made, func(r kadm.CreateACLsResult) bool { return r.Err != nil }) {
			t.Fatal(made, err)
		}
	}
	return s
}

// kafkasim runs the command, which has to succeed without a word about the password.
func (s *shop) kafkasim(arguments ...string) {
	s.Helper()
	out, err := exec.CommandContext(s.Context(), s.program, arguments...).CombinedOutput()
	if s.Logf("%s", out); err != nil || strings.Contains(string(out), "hunter2") {
		s.Fatalf("kafkasim %s: %v", strings.Join(arguments, " "), err)
	}
}

// address is where somebody logs in.
func (s *shop) address() string {
	node, _ := s.kafka.Node(1)
	return node.Secured()
}

// client is one of the applications, which log in too.
func (s *shop) client(options ...kgo.Opt) *kgo.Client {
	s.Helper()
	as, err := login.Read("client.properties", s.config(), os.ReadFile)
	if err != nil {
		s.Fatal(err)
	}
	client, err := kgo.NewClient(append(append(as.Options(), kgo.SeedBrokers(s.address())), options...)...)
	if err != nil {
		s.Fatal(err)
	}
	return client
}

// use lets the applications work while something is done: 50 records a second in each topic, and three groups.
func (s *shop) use(during func()) {
	s.Helper()
	ctx, stop := context.WithCancel(s.Context())
	var all []*kgo.Client
	for _, group := range []struct {
		name   string
		topics []string
	}{{"billing", []string{"orders", "payments"}}, {"billing", []string{"orders", "payments"}}, {"shipping", []string{"parcels"}}, {"reports", []string{"clicks", "audit", "invoices"}}} {
		member := s.client(kgo.ConsumerGroup(group.name), kgo.ConsumeTopics(group.topics...))
		all = append(all, member)
		go func() {
			for ctx.Err() == nil {
				member.PollFetches(ctx)
			}
		}()
	}
	writer := s.client(kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	all = append(all, writer)
	go func() {
		for ctx.Err() == nil {
			for _, topic := range []string{"orders", "payments", "parcels", "clicks", "audit", "invoices"} {
				writer.Produce(ctx, &kgo.Record{Topic: topic, Value: make([]byte, 500)}, nil)
			}
			time.Sleep(20 * time.Millisecond)
		}
	}()
	admin := kadm.NewClient(writer)
	for stable := 0; stable < 3; { // groups form in some seconds
		time.Sleep(200 * time.Millisecond)
		groups, err := admin.DescribeGroups(s.Context(), "billing", "shipping", "reports")
		if stable = 0; err == nil {
			for _, g := range groups {
				if g.State == "Stable" {
					stable++
				}
			}
		}
		if s.Context().Err() != nil {
			s.Fatal("the groups did not form")
		}
	}
	during()
	stop()
	for _, c := range all {
		c.Close()
	}
}

// TestRealYourCluster does what docs/your-cluster.md says to a secured cluster of six topics and three groups: users
// log in, one command makes a scenario of it that runs, and a leader that is killed there is replaced when that says.
func TestRealYourCluster(t *testing.T) {
	e, found := imagetest.RealKafka(t)
	s := openShop(t, cluster.Options{Engine: e, Image: found})
	s.checkLogins()
	path, config := filepath.Join(t.TempDir(), "mine.yaml"), logintest.File(t, "client.properties", s.config())
	s.use(func() {
		began := time.Now()
		s.kafkasim("init", "--from-cluster", s.address(), "--command-config", config, "--look", "3s", path)
		t.Logf("a scenario after %.1f s", time.Since(began).Seconds())
	})
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if t.Logf("%s", text); strings.Contains(string(text), "hunter2") {
		t.Error("it tells a password")
	}
	for _, want := range []string{ // what the cluster was made from
		`kafka: "4.3"  # by the requests that the brokers answer; metadata.version is 30, of 4.3`,
		"    - {rack: a}\n    - {rack: b}\n    - {rack: c}\n", "controllers: 1  # dedicated ones: 101",
		"features: {eligible_leader_replicas: true}", "    num.replica.fetchers: 2\n", "{min.insync.replicas: 2}",
		"  - group: billing\n    topics: [orders, payments]\n    members: 2\n    protocol: cooperative\n", "client: franz-go",
	} {
		if !strings.Contains(string(text), want) {
			t.Errorf("there is no %q", want)
		}
	}
	s.kafkasim("run", path, "--runs", "2", "--quiet")
	t.Run("a leader is killed", func(t *testing.T) {
		effort.Long(t, "a prediction that .ci/run verifies on real Kafka")
		broken := *s
		broken.T = t
		broken.doesAsPredicted(text, measure.Options{Engine: e, Image: found})
	})
}

// doesAsPredicted gives the cluster the fault that its file suggests, with the clients that the harness has.
func (s *shop) doesAsPredicted(text []byte, o measure.Options) {
	t := s.T
	t.Helper()
	broken := strings.NewReplacer("# faults:", "faults:", "#   - {at: 20 s,", "  - {at: 6 s,", "duration: 20 s}", "duration: 8 s}", "client: java ", "client: franz-go ").Replace(string(text))
	overrides := []scenario.Override{{Path: "duration", Value: "18 s"}, {Path: "warmup", Value: "1 s"}, {Path: "runs", Value: "80"}}
	spec, problems := scenarios.Parse("mine", []byte(broken), overrides)
	if len(problems) > 0 || len(spec.Faults) != 1 || len(spec.Topics) != 6 || len(spec.Groups) != 3 {
		t.Fatalf("%+v in\n%s", problems, broken)
	}
	predicted, err := models.Simulate(t.Context(), spec, models.Options{Version: "test"})
	if err != nil {
		t.Fatal(err)
	}
	s.release()
	for o.Seed = 1; ; o.Seed++ {
		missed := s.breaks(spec, predicted, o)
		if missed == "" {
			return
		}
		if t.Log(missed); o.Seed == 3 { // a machine that is busy with something else delays brokers too
			t.Fatal("three times the cluster did something else than its scenario")
		}
	}
}

// breaks does a scenario to the cluster, and says what lay outside of its interval.
func (s *shop) breaks(spec *scenario.Spec, predicted *result.Set, o measure.Options) (missed string) {
	s.Helper()
	o.Cluster, o.Repetitions, o.Command, o.Version, o.Log = s.kafka, 1, []string{s.program, "client-process"}, "test", s.Output()
	o.Grid = result.Grid{Step: time.Second, Count: 60}
	measured, err := measure.Measure(s.Context(), spec, o)
	if err != nil {
		s.Fatal(err)
	}
	v, err := verify.Compare([]verify.Input{verify.NewInput([]*result.Set{predicted}, measured)})
	if err != nil {
		s.Fatal(err)
	}
	seen := 0
	for i := range v.Scenarios[0].Rows {
		r := &v.Scenarios[0].Rows[i]
		if !slices.Contains([]string{"leader.failover max", "produce.stall value", "records.lost.acked value", "elections.clean value"}, r.Metric+" "+r.Column) {
			continue
		}
		words := fmt.Sprintf("%s: %v, predicted %s\n", r.Metric, r.Measured, r.Interval())
		s.Log(words)
		if seen++; r.Missed > 0 {
			missed += words
		}
	}
	if seen != 4 {
		s.Fatalf("%d of 4 metrics were measured", seen)
	}
	return missed
}
