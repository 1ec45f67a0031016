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
	"github.com/kafkasim/kafkasim/harness/login"
	"github.com/kafkasim/kafkasim/harness/login/logintest"
	"github.com/kafkasim/kafkasim/harness/measure"
	"github.com/kafkasim/kafkasim/harness/realkafkatest"
	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A securedCluster is a test fixture: a real Kafka cluster with TLS, SASL and ACLs, and
// applications that use it.
type securedCluster struct {
	*testing.T

	kafka           *cluster.Cluster
	tlsProperties   string // TLS section of a client.properties file
	binaryPath      string // path of the kafkasim binary
	releaseHostLock func() // releases the lock that keeps other real Kafka measurements from running on this host
}

// testUserPassword is the password of all test users. It must not appear in any output.
const testUserPassword = "hunter2 = /;"

// clientProperties returns the contents of a client.properties file for a user.
func (s *securedCluster) clientProperties(mechanism, user, password string) string {
	return s.tlsProperties + logintest.SASLProperties(mechanism, user, password)
}

// adminProperties returns the client.properties of a user who may describe everything.
func (s *securedCluster) adminProperties() []byte {
	return []byte(s.clientProperties("SCRAM-SHA-512", "admin", testUserPassword))
}

// startSecuredCluster starts a cluster with mutual TLS and SCRAM authentication.
func startSecuredCluster(t *testing.T, o cluster.Options) *securedCluster {
	t.Helper()
	release, err := cluster.AcquireMachineLock(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	release = sync.OnceFunc(release)
	t.Cleanup(release)
	authority := logintest.NewCertificateAuthority(t)
	o.SecurityProtocol, o.ExtraServerProperties, o.ProgressLog = "SASL_SSL", authority.BrokerSettings(testUserPassword),
		t.Output()
	spec, problems := parse.Scenario("shop",
		[]byte(`{scenario: shop, duration: 1 s, topics: [{name: x, partitions: 1, replication_factor: 3}],
  cluster: {kafka: "4.3", brokers: 3, controllers: 1, racks: [a, b, c], features: {eligible_leader_replicas: true}, config: {num.replica.fetchers: 2, broker.session.timeout.ms: 3000, broker.heartbeat.interval.ms: 500, offsets.topic.num.partitions: 3}}}`), parse.Options{})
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
	s := &securedCluster{t, kafka, authority.ClientTLSProperties(), filepath.Join(t.TempDir(), "kafkasim"), release}
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", s.binaryPath,
		"../../cmd/kafkasim").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	internalClient, err := kgo.NewClient(kgo.SeedBrokers(kafka.BootstrapServers()...))
	if err != nil {
		t.Fatal(err)
	}
	defer internalClient.Close()
	admin := kadm.NewClient(internalClient)
	two := "2"
	if _, err := admin.CreateTopics(t.Context(), 3, 3, map[string]*string{"min.insync.replicas": &two}, "orders",
		"payments", "parcels", "clicks", "audit", "invoices"); err != nil {
		t.Fatal(err)
	}
	// Send each credential in its own request, because Kafka accepts only one change per user in a request.
	for _, user := range []kadm.UpsertSCRAM{
		{User: "admin", Mechanism: kadm.ScramSha256, Iterations: 4096, Password: testUserPassword},
		{User: "admin", Mechanism: kadm.ScramSha512, Iterations: 4096, Password: testUserPassword},
		{User: "viewer", Mechanism: kadm.ScramSha512, Iterations: 4096, Password: testUserPassword},
		{User: "keeper", Mechanism: kadm.ScramSha512, Iterations: 4096, Password: testUserPassword},
	} {
		altered, err := admin.AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{user})
		if err != nil || altered.Error() != nil {
			t.Fatal(err, altered.Error())
		}
	}
	topicACL := kadm.NewACLs().Allow("User:viewer", "User:keeper").AllowHosts("*").Topics("orders").Operations(
		kadm.OpDescribe, kadm.OpDescribeConfigs,
	)
	clusterACL := kadm.NewACLs().Allow("User:keeper").AllowHosts("*").Clusters().Operations(kadm.OpDescribe,
		kadm.OpDescribeConfigs)
	for _, acl := range []*kadm.ACLBuilder{topicACL, clusterACL} {
		created, err := admin.CreateACLs(t.Context(), acl.ResourcePatternType(kadm.ACLPatternLiteral))
		if err != nil || slices.ContainsFunc(created, func(r kadm.CreateACLsResult) bool { return r.Err != nil }) {
			t.Fatal(created, err)
		}
	}
	return s
}

// runKafkasim runs the kafkasim binary and fails the test if it exits with an error or prints the
// password.
func (s *securedCluster) runKafkasim(arguments ...string) {
	s.Helper()
	command := exec.CommandContext(s.Context(), s.binaryPath, arguments...)
	command.Env = append(command.Environ(), "KAFKASIM_CACHE=off")
	out, err := command.CombinedOutput()
	s.Logf("%s", out)
	if err != nil || strings.Contains(string(out), "hunter2") {
		s.Fatalf("kafkasim %s: %v", strings.Join(arguments, " "), err)
	}
}

// securedAddress returns the address of broker 1's authenticated listener.
func (s *securedCluster) securedAddress() string {
	node, _ := s.kafka.Node(1)
	return node.SecuredAddress()
}

// newClient returns an authenticated client that acts as one of the applications.
func (s *securedCluster) newClient(options ...kgo.Opt) *kgo.Client {
	s.Helper()
	credentials, err := login.ParseClientProperties("client.properties", s.adminProperties(), os.ReadFile)
	if err != nil {
		s.Fatal(err)
	}
	client, err := kgo.NewClient(append(append(credentials.ClientOptions(), kgo.SeedBrokers(s.securedAddress())),
		options...)...)
	if err != nil {
		s.Fatal(err)
	}
	return client
}

// runWithClientTraffic calls the given function while 50 records/s are produced to each topic and
// three consumer groups are running.
func (s *securedCluster) runWithClientTraffic(during func()) {
	s.Helper()
	ctx, stop := context.WithCancel(s.Context())
	var all []*kgo.Client
	for _, group := range []struct {
		name   string
		topics []string
	}{
		{"billing", []string{"orders", "payments"}},
		{"billing", []string{"orders", "payments"}},
		{"shipping", []string{"parcels"}},
		{"reports", []string{"clicks", "audit", "invoices"}},
	} {
		member := s.newClient(kgo.ConsumerGroup(group.name), kgo.ConsumeTopics(group.topics...))
		all = append(all, member)
		go func() {
			for ctx.Err() == nil {
				member.PollFetches(ctx)
			}
		}()
	}
	producer := s.newClient(kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	all = append(all, producer)
	go func() {
		for ctx.Err() == nil {
			for _, topic := range []string{"orders", "payments", "parcels", "clicks", "audit", "invoices"} {
				producer.Produce(ctx, &kgo.Record{Topic: topic, Value: make([]byte, 500)}, nil)
			}
			time.Sleep(20 * time.Millisecond)
		}
	}()
	admin := kadm.NewClient(producer)
	for stable := 0; stable < 3; { // Wait until all three consumer groups are stable, which takes a few seconds.
		time.Sleep(200 * time.Millisecond)
		groups, err := admin.DescribeGroups(s.Context(), "billing", "shipping", "reports")
		stable = 0
		if err == nil {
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

// TestRealYourCluster follows docs/your-cluster.md on a secured cluster with six topics and three
// groups. It checks that users can log in, that one command generates a runnable scenario, and that
// a killed leader fails over in the predicted time.
func TestRealYourCluster(t *testing.T) {
	e, found := realkafkatest.RequireEngineAndImage(t)
	s := startSecuredCluster(t, cluster.Options{ContainerEngine: e, Image: found})
	s.checkLogins()
	path := filepath.Join(t.TempDir(), "mine.yaml")
	config := logintest.WriteTempFile(t, "client.properties", s.adminProperties())
	s.runWithClientTraffic(func() {
		began := time.Now()
		s.runKafkasim("init", "--from-cluster", s.securedAddress(), "--command-config", config, "--look", "3s", path)
		t.Logf("a scenario after %.1f s", time.Since(began).Seconds())
	})
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%s", text)
	if strings.Contains(string(text), "hunter2") {
		t.Error("it tells a password")
	}
	// Check that the generated scenario has the settings that the cluster was started with.
	for _, want := range []string{
		`kafka: "4.3"  # inferred from the brokers' API versions; metadata.version is 30 (Kafka 4.3)`,
		"    - {rack: a}\n    - {rack: b}\n    - {rack: c}\n", "controllers: 1  # dedicated controllers: 101",
		"features: {eligible_leader_replicas: true}", "    num.replica.fetchers: 2\n", "{min.insync.replicas: 2}",
		"  - group: billing\n    topics: [orders, payments]\n    members: 2\n    protocol: cooperative\n",
		"client: franz-go",
	} {
		if !strings.Contains(string(text), want) {
			t.Errorf("there is no %q", want)
		}
	}
	s.runKafkasim("run", path, "--runs", "2", "--quiet", "--set", "objectives=[]")
	t.Run("a leader is killed", func(t *testing.T) {
		broken := *s
		broken.T = t
		broken.checkFailoverMatchesPrediction(text, measure.Options{Engine: e, Image: found})
	})
}

// checkFailoverMatchesPrediction injects the example broker crash from the generated scenario into
// the real cluster, under load from the harness's clients. It checks that the measured metrics
// match the simulation.
func (s *securedCluster) checkFailoverMatchesPrediction(text []byte, o measure.Options) {
	t := s.T
	t.Helper()
	withFault := strings.NewReplacer("{at: 12 h,", "{at: 6 s,", "duration: 20 s}",
		"duration: 8 s}", "client: java ", "client: franz-go ").Replace(string(text))
	overrides := []scenario.Override{
		{Path: "duration", Value: "18 s"},
		{Path: "warmup", Value: "1 s"},
		{Path: "runs", Value: "80"},
		{Path: "drain", Value: "30 s"},
		{Path: "objectives", Value: "[]"},
	}
	spec, problems := parse.Scenario("mine", []byte(withFault), parse.Options{Overrides: overrides})
	if len(problems) > 0 || len(spec.Faults) != 1 || len(spec.Topics) != 6 || len(spec.Groups) != 3 {
		t.Fatalf("%+v in\n%s", problems, withFault)
	}
	predicted, err := models.Simulate(t.Context(), spec, models.Options{Version: "test"})
	if err != nil {
		t.Fatal(err)
	}
	s.releaseHostLock()
	for o.Seed = 1; ; o.Seed++ {
		mismatches := s.measureAndCompare(spec, predicted, o)
		if mismatches == "" {
			return
		}
		t.Log(mismatches)
		if o.Seed == 3 { // Fail only after the third mismatch, because a busy host can delay the brokers.
			t.Fatal("three times the cluster did something else than its scenario")
		}
	}
}

// measureAndCompare runs a scenario on the cluster and returns a description of the metrics that
// fell outside their predicted intervals.
func (s *securedCluster) measureAndCompare(
	spec *scenario.Spec,
	predicted *result.Set,
	o measure.Options,
) (mismatches string) {
	s.Helper()
	o.Cluster = s.kafka
	o.Repetitions = 1
	o.ClientCommand = []string{s.binaryPath, "client-process"}
	o.Version = "test"
	o.Log = s.Output()
	o.Grid = result.Grid{Step: time.Second, Count: 60}
	measured, err := measure.Measure(s.Context(), spec, o)
	if err != nil {
		s.Fatal(err)
	}
	v, err := verify.Compare([]verify.ScenarioInput{verify.NewInput([]*result.Set{predicted}, measured)})
	if err != nil {
		s.Fatal(err)
	}
	seen := 0
	for i := range v.Scenarios[0].Rows {
		r := &v.Scenarios[0].Rows[i]
		if !slices.Contains([]string{
			"leader.failover max", "produce.stall value", "records.lost.acked value", "elections.clean value",
		}, r.Metric+" "+r.Statistic) {
			continue
		}
		summary := fmt.Sprintf("%s: %v, predicted %s\n", r.Metric, r.Measured, r.FormatInterval())
		s.Log(summary)
		seen++
		if r.ValuesOutsideTolerance > 0 {
			mismatches += summary
		}
	}
	if seen != 4 {
		s.Fatalf("%d of 4 metrics were measured", seen)
	}
	return mismatches
}
