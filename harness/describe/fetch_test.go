package describe

import (
	"context"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/harness/login"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// startFakeCluster starts an in-process cluster with three brokers and two topics, and produces 30
// records to the first topic.
func startFakeCluster(t *testing.T) (address string, client *kgo.Client) {
	t.Helper()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.SeedTopics(4, "events", "audit.log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	client, err = kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.DefaultProduceTopic("events"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	produceRecords(t, client, 30)
	return cluster.ListenAddrs()[0], client
}

func produceRecords(t *testing.T, client *kgo.Client, n int) {
	t.Helper()
	for i := range n {
		if err := client.ProduceSync(t.Context(), kgo.StringRecord(fmt.Sprint("record ", i))).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
}

// TestFetchDescribesTopicsAndGroups fetches a cluster with an active consumer group and checks that
// the resulting scenario is valid except for its placeholder rates.
func TestFetchDescribesTopicsAndGroups(t *testing.T) {
	address, client := startFakeCluster(t)
	admin := kadm.NewClient(client)
	value := "2"
	if _, err := admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "min.insync.replicas", Value: &value}},
		"events"); err != nil {
		t.Fatal(err)
	}
	consumer, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.ConsumerGroup("billing & co"),
		kgo.ConsumeTopics("events"))
	if err != nil {
		t.Fatal(err)
	}
	defer consumer.Close()
	for read := 0; read < 30; {
		read += consumer.PollFetches(t.Context()).NumRecords()
	}
	if err := consumer.CommitUncommittedOffsets(t.Context()); err != nil {
		t.Fatal(err)
	}
	produceRecords(t, client, 5)

	c, err := Fetch(t.Context(), address, login.Login{}, 0)
	if err != nil {
		t.Fatal(err)
	}
	if len(c.Brokers) != 3 || len(c.userTopics()) != 2 || len(c.Groups) != 1 || c.SoftwareVersion == "" ||
		c.ELRVersion == Unknown {
		t.Fatalf("found %+v", c)
	}
	g := &c.Groups[0]
	if g.Name != "billing & co" || len(g.Members) != 1 || len(g.Topics) != 1 || g.Assignor != "cooperative-sticky" {
		t.Errorf("the group is %+v", g)
	}
	totalLag := int64(0)
	for _, l := range g.PartitionLags {
		totalLag += l.LagRecords
	}
	if totalLag != 5 {
		t.Errorf("the group is %d records behind, want 5", totalLag)
	}
	text, err := c.ScenarioYAML()
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"group: billing___co",
		"members: 1",
		"client: franz-go",
		"protocol: cooperative",
		"{min.insync.replicas: 2}",
		RatePlaceholder,
	} {
		if !strings.Contains(string(text), want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
	_, problems := parse.Scenario("found", text, parse.Options{})
	if len(problems) != 2 {
		t.Errorf("two rates are blank, and the problems are %+v", problems)
	}
	checkProblemsAreAtPlaceholders(t, text, problems)
}

func TestFetchSendsOnlyReadRequests(t *testing.T) {
	t.Parallel()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(2), kfake.SeedTopics(1, "events"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	reads := []kmsg.Key{
		kmsg.ApiVersions, kmsg.Metadata, kmsg.DescribeQuorum, kmsg.DescribeConfigs, kmsg.ListOffsets,
		kmsg.DescribeLogDirs,
		kmsg.ListGroups, kmsg.FindCoordinator, kmsg.DescribeGroups, kmsg.ConsumerGroupDescribe, kmsg.OffsetFetch,
		kmsg.DescribeClientQuotas,
	}
	cluster.Control(func(req kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		if !slices.Contains(reads, kmsg.Key(req.Key())) {
			t.Errorf("the cluster is asked for %s", kmsg.NameForKey(req.Key()))
		}
		return nil, nil, false
	})
	if _, err := Fetch(t.Context(), cluster.ListenAddrs()[0], login.Login{}, time.Millisecond); err != nil {
		t.Fatal(err)
	}
}

// TestProduceRatesAreDerivedFromTwoEndOffsetReadings checks that produce rates are computed from
// the growth of the log end offsets, and that the generated scenario is valid without edits.
func TestProduceRatesAreDerivedFromTwoEndOffsetReadings(t *testing.T) {
	messages := golden.NewMessages(t)
	address, client := startFakeCluster(t)
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			client.ProduceSync(ctx, kgo.StringRecord("another"))
			time.Sleep(time.Millisecond)
		}
	}()
	c, err := Fetch(t.Context(), address, login.Login{}, 300*time.Millisecond)
	stop()
	<-done
	if err != nil {
		t.Fatal(err)
	}
	text, err := c.ScenarioYAML()
	if err != nil {
		t.Fatal(err)
	}
	spec, problems := parse.Scenario("found", text, parse.Options{})
	if len(problems) > 0 {
		t.Fatalf("%+v in\n%s", problems, text)
	}
	if len(spec.Producers) != 1 || spec.Producers[0].Name != "events" || !(spec.Producers[0].Rate.Peak > 0) {
		t.Errorf("the producers are %+v", spec.Producers)
	}
	comment := regexp.MustCompile(`#.*audit\.log.*`).Find(text)
	if comment == nil {
		t.Fatalf("no comment mentions the idle topic in\n%s", text)
	}
	measuredTime := regexp.MustCompile(`\d[\d.]*m?s`)
	messages.Check(t, "an idle topic", measuredTime.ReplaceAllString(string(comment), "DURATION"))
}

// startTCPServer runs handle for each incoming connection and returns the listening address.
func startTCPServer(t *testing.T, handle func(net.Conn)) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go handle(conn)
		}
	}()
	return listener.Addr().String()
}

// TestFetchExplainsConnectionErrors checks that each way of failing to reach a cluster yields a
// one-line error.
func TestFetchExplainsConnectionErrors(t *testing.T) {
	messages := golden.NewMessages(t)
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	closed := free.Addr().String()
	if err := free.Close(); err != nil {
		t.Fatal(err)
	}
	web := startTCPServer(t, func(conn net.Conn) { _, _ = conn.Write([]byte("HTTP/1.1 400 Bad Request\r\n\r\n")) })
	// This server closes each connection at once, as a TLS listener does for a plaintext client.
	closing := startTCPServer(t, func(conn net.Conn) { _ = conn.Close() })
	silent := startTCPServer(t, func(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) })
	for _, c := range []struct{ name, address string }{
		{"closed port", closed},
		{"no such host", "no-such-host.invalid:9092"},
		{"a web server", web},
		{"closes at once", closing},
		{"silence", silent},
	} {
		t.Run(c.name, func(t *testing.T) {
			ctx, stop := context.WithTimeout(t.Context(), 5*time.Second)
			defer stop()
			_, err := Fetch(ctx, c.address, login.Login{}, 0)
			if err == nil || !strings.Contains(err.Error(), c.address) || strings.Contains(err.Error(), "\n") {
				t.Fatalf("got %v, want one line that names %s", err, c.address)
			}
			text, _, _ := strings.Cut(err.Error(), " (") // The error of franz-go follows in parentheses.
			messages.Check(t, c.name, strings.ReplaceAll(text, c.address, "ADDRESS"))
		})
	}
}

func TestFetchReturnsCancellationError(t *testing.T) {
	address, _ := startFakeCluster(t)
	ctx, stop := context.WithCancel(t.Context())
	time.AfterFunc(200*time.Millisecond, stop)
	_, err := Fetch(ctx, address, login.Login{}, time.Hour)
	if !strings.Contains(fmt.Sprint(err), context.Canceled.Error()) {
		t.Errorf("the error is %v", err)
	}
}
