package describe

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafkasim/kafkasim/harness/login"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// startFakeBroker starts an in-process cluster with one broker and one topic.
func startFakeBroker(t *testing.T, opts ...kfake.Opt) *kfake.Cluster {
	t.Helper()
	cluster, err := kfake.NewCluster(append(opts, kfake.NumBrokers(1), kfake.SeedTopics(1, "events"))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	return cluster
}

func fetchCluster(t *testing.T, address string) *Cluster {
	t.Helper()
	c, err := Fetch(t.Context(), address, login.Login{}, 0)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// checkOmissions checks that Omissions returns count sentences and that the scenario's header contains each
// sentence as a comment. It returns the scenario.
func checkOmissions(t *testing.T, c *Cluster, count int) string {
	t.Helper()
	sentences := c.Omissions()
	if len(sentences) != count {
		t.Errorf("got the omissions %q, want %d", sentences, count)
	}
	text, err := c.ScenarioYAML()
	if err != nil {
		t.Fatal(err)
	}
	header, _, _ := strings.Cut(string(text), "\nscenario: found")
	for _, sentence := range sentences {
		if !slices.Contains(strings.Split(header, "\n"), "# "+sentence) {
			t.Errorf("no %q in\n%s", sentence, header)
		}
	}
	return string(text)
}

// checkGoldenOmissions is like checkOmissions, but also compares the sentences with the test's golden messages.
func checkGoldenOmissions(t *testing.T, c *Cluster, count int) string {
	t.Helper()
	golden.NewMessages(t).Check(t, "omissions", strings.Join(c.Omissions(), "\n"))
	return checkOmissions(t, c, count)
}

func TestFetchImportsShareGroups(t *testing.T) {
	address, client := startFakeCluster(t)
	join := kmsg.NewPtrShareGroupHeartbeatRequest()
	join.GroupID = "jobs"
	join.MemberID = "member-1"
	join.SubscribedTopicNames = []string{"events"}
	if resp, err := join.RequestWith(t.Context(), client); err != nil || resp.ErrorCode != 0 {
		t.Fatalf("cannot join the share group: %v, %+v", err, resp)
	}
	c := fetchCluster(t, address) // kfake appears to be older than Kafka 4.2.
	checkGoldenOmissions(t, c, 1)
	c.SoftwareVersion = "v4.3"
	if err := (&clusterFetcher{admin: kadm.NewClient(client), cluster: c}).fetchShareGroups(t.Context()); err != nil {
		t.Fatal(err)
	}
	text := checkOmissions(t, c, 0)
	if !strings.Contains(text, "group: jobs\n    topics: [events]\n    members: 1\n    protocol: share") {
		t.Errorf("the share group is missing:\n%s", text)
	}
}

// TestFetchReportsOtherGroupTypes replaces the ListGroups response, because kfake does not implement
// Streams groups.
func TestFetchReportsOtherGroupTypes(t *testing.T) {
	cluster := startFakeBroker(t)
	cluster.ControlKey(kmsg.ListGroups.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
		resp := req.ResponseKind().(*kmsg.ListGroupsResponse)
		resp.Groups = []kmsg.ListGroupsResponseGroup{
			{Group: "words", ProtocolType: "streams"},
			{Group: "joins", ProtocolType: "streams"},
			{Group: "workers", ProtocolType: "connect"},
			{Group: "registry", ProtocolType: "sr"},
		}
		return resp, nil, true
	})
	checkGoldenOmissions(t, fetchCluster(t, cluster.ListenAddrs()[0]), 3)
}

func TestFetchReportsClientQuotas(t *testing.T) {
	address, client := startFakeCluster(t)
	produce := kadm.AlterClientQuotaOp{Key: "producer_byte_rate", Value: 1 << 30}
	consume := kadm.AlterClientQuotaOp{Key: "consumer_byte_rate", Value: 2048}
	if _, err := kadm.NewClient(client).AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{
		{
			Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: new("etl")}},
			Ops:    []kadm.AlterClientQuotaOp{consume},
		},
		{
			Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: new("web")}, {Type: "user", Name: new("shop")}},
			Ops:    []kadm.AlterClientQuotaOp{produce, consume},
		},
		{
			Entity: kadm.ClientQuotaEntity{{Type: "user"}},
			Ops:    []kadm.AlterClientQuotaOp{{Key: "request_percentage", Value: 12.5}},
		},
	}); err != nil {
		t.Fatal(err)
	}
	checkGoldenOmissions(t, fetchCluster(t, address), 1)
}

// addedProblems returns the fetch problems of c that a fake broker without faults does not cause.
func addedProblems(t *testing.T, c *Cluster) []FetchProblem {
	t.Helper()
	usual := fetchCluster(t, startFakeBroker(t).ListenAddrs()[0]).FetchProblems
	return slices.DeleteFunc(slices.Clone(c.FetchProblems), func(p FetchProblem) bool {
		return slices.Contains(usual, p)
	})
}

func TestFetchReportsQuotaErrors(t *testing.T) {
	messages := golden.NewMessages(t)
	for failure, isReported := range map[*kerr.Error]bool{
		kerr.ClusterAuthorizationFailed: true,
		kerr.UnknownServerError:         true,
		kerr.UnsupportedVersion:         false,
	} {
		t.Run(failure.Message, func(t *testing.T) {
			cluster := startFakeBroker(t)
			cluster.ControlKey(kmsg.DescribeClientQuotas.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
				resp := req.ResponseKind().(*kmsg.DescribeClientQuotasResponse)
				resp.ErrorCode = failure.Code
				return resp, nil, true
			})
			got := addedProblems(t, fetchCluster(t, cluster.ListenAddrs()[0]))
			if (len(got) > 0) != isReported {
				t.Fatalf("got the problems %v, want one: %v", got, isReported)
			}
			if isReported {
				messages.Check(t, failure.Message, strings.ReplaceAll(got[0].Text, failure.Error(), "CAUSE"))
			}
		})
	}
}

func TestFetchAcceptsBrokersWithoutQuotaAPI(t *testing.T) {
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.DescribeClientQuotas.Int16(), -1)
	c := fetchCluster(t, startFakeBroker(t, kfake.MaxVersions(versions)).ListenAddrs()[0])
	if got := addedProblems(t, c); len(got) > 0 {
		t.Errorf("got the problems %v, want none", got)
	}
	checkOmissions(t, c, 0)
}

// The consumer rebalances cooperatively, which aiokafka cannot.
func TestClientIDThatContradictsTheProtocolIsIgnored(t *testing.T) {
	address, _ := startFakeCluster(t)
	consumer, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.ClientID("aiokafka"), kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("events"))
	if err != nil {
		t.Fatal(err)
	}
	defer consumer.Close()
	if err := consumer.PollFetches(t.Context()).Err(); err != nil {
		t.Fatal(err)
	}
	text := checkOmissions(t, fetchCluster(t, address), 0)
	if want := clientYAMLLines(&Group{})[0] + "\n"; !strings.Contains(text, want) {
		t.Errorf("no %q in\n%s", want, text)
	}
}

func TestClientIsInferredFromClientIDs(t *testing.T) {
	messages := golden.NewMessages(t)
	for ids, want := range map[string]string{
		"app rdkafka-7":                         "librdkafka",
		"kgo sarama":                            "sarama",
		"kafka-python-2.3.0 kafka-python-2.0.2": `kafka-python client_version: "2.0.2"`,
		"aiokafka-0.12.0":                       `aiokafka client_version: "0.12.0"`,
		"aiokafka-0.1.0 kafkajs":                "kafkajs",
		"a@b(github.com/segmentio/kafka-go)":    "kafka-go",
		"consumer-rdkafka-1":                    "java",
	} {
		var g Group
		for id := range strings.FieldsSeq(ids) {
			g.Members = append(g.Members, Member{ClientID: id})
		}
		got := strings.Join(clientYAMLLines(&g), "\n")
		words := strings.Fields(regexp.MustCompile(`#.*`).ReplaceAllString(got, ""))
		if strings.Join(words, " ") != "client: "+want {
			t.Errorf("%s: got %q, want the client %s", ids, got, want)
		}
		messages.Check(t, ids, got)
	}
}

func TestOmissionsCapLongLists(t *testing.T) {
	c := typicalCluster()
	for i := range 25 {
		c.OtherGroups = append(c.OtherGroups, OtherGroup{Name: fmt.Sprint(i), ProtocolType: "share"})
	}
	checkGoldenOmissions(t, c, 1)
}

func TestOmissionsKeepUserTextInsideComments(t *testing.T) {
	const name = "a\nseed: 2\r\u0085\u2028\x00\xff%s"
	c := typicalCluster()
	c.OtherGroups = []OtherGroup{{Name: name, ProtocolType: name}}
	c.Quotas = []ClientQuota{
		{
			Entity: []QuotaEntityPart{{Type: name, Name: name}, {Type: name, IsDefault: true}},
			Values: []QuotaValue{{Key: name}},
		},
	}
	c.Groups[0].Name = name
	c.Groups[0].Members[0].ClientID = "sarama" + name
	sentences := c.Omissions()
	if len(sentences) != 2 || strings.ContainsAny(strings.Join(sentences, ""), "\n\r\u0085\u2028\x00") {
		t.Errorf("want two sentences without control characters, got %q", sentences)
	}
	checkOmissions(t, c, len(sentences))
}
