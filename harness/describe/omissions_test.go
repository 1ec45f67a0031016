package describe

import (
	"fmt"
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

// checkOmissions checks that Omissions returns want and that the scenario's header contains each
// sentence as a comment. It returns the scenario.
func checkOmissions(t *testing.T, c *Cluster, want ...string) string {
	t.Helper()
	if got := c.Omissions(); !slices.Equal(got, want) {
		t.Errorf("the omissions are\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	text, err := c.ScenarioYAML()
	if err != nil {
		t.Fatal(err)
	}
	header, _, _ := strings.Cut(string(text), "\nscenario: found")
	for _, sentence := range want {
		if !slices.Contains(strings.Split(header, "\n"), "# "+sentence) {
			t.Errorf("no %q in\n%s", sentence, header)
		}
	}
	return string(text)
}

func TestFetchImportsShareGroups(t *testing.T) {
	address, client := startFakeCluster(t)
	join := kmsg.NewPtrShareGroupHeartbeatRequest()
	join.GroupID, join.MemberID, join.SubscribedTopicNames = "jobs", "member-1", []string{"events"}
	if resp, err := join.RequestWith(t.Context(), client); err != nil || resp.ErrorCode != 0 {
		t.Fatalf("cannot join the share group: %v, %+v", err, resp)
	}
	c := fetchCluster(t, address) // kfake appears to be older than Kafka 4.2.
	checkOmissions(t, c, `The scenario omits group "jobs", because share groups could not be read or simulated for this cluster; add them with protocol: share.`)
	c.SoftwareVersion = "v4.3"
	if err := (&clusterFetcher{admin: kadm.NewClient(client), cluster: c}).fetchShareGroups(t.Context()); err != nil {
		t.Fatal(err)
	}
	if text := checkOmissions(t, c); !strings.Contains(text, "group: jobs\n    topics: [events]\n    members: 1\n    protocol: share") {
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
	checkOmissions(
		t, fetchCluster(t, cluster.ListenAddrs()[0]),
		`The scenario omits group "workers", because Kafka Connect worker groups are not simulated.`,
		`The scenario omits group "registry", because groups with protocol type "sr" are not simulated.`,
		`The scenario omits groups "joins" and "words", because groups that use the Streams rebalance protocol are not simulated.`,
	)
}

func TestFetchReportsClientQuotas(t *testing.T) {
	address, client := startFakeCluster(t)
	produce, consume := kadm.AlterClientQuotaOp{Key: "producer_byte_rate", Value: 1 << 30}, kadm.AlterClientQuotaOp{Key: "consumer_byte_rate", Value: 2048}
	if _, err := kadm.NewClient(client).AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{
		{Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: new("etl")}}, Ops: []kadm.AlterClientQuotaOp{consume}},
		{Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: new("web")}, {Type: "user", Name: new("shop")}}, Ops: []kadm.AlterClientQuotaOp{produce, consume}},
		{Entity: kadm.ClientQuotaEntity{{Type: "user"}}, Ops: []kadm.AlterClientQuotaOp{{Key: "request_percentage", Value: 12.5}}},
	}); err != nil {
		t.Fatal(err)
	}
	checkOmissions(t, fetchCluster(t, address),
		`The scenario omits the client quotas of user <default> (request_percentage=12.5), `+
			`user "shop" with client-id "web" (consumer_byte_rate=2048, producer_byte_rate=1073741824) and client-id "etl" (consumer_byte_rate=2048), `+
			"because Kafka does not report which user a producer runs as; to simulate a byte rate or request quota, "+
			"add it under `users:` and set `user:` on the producers and consumer groups that it limits.")
}

// quotaProblem returns the fetch problem that concerns quotas, or "" if there is none.
func quotaProblem(c *Cluster) string {
	for _, problem := range c.FetchProblems {
		if strings.Contains(problem.Text, "quotas") {
			return problem.Text
		}
	}
	return ""
}

func TestFetchReportsQuotaErrors(t *testing.T) {
	for failure, want := range map[*kerr.Error]string{
		kerr.ClusterAuthorizationFailed: "the client quotas: this user has no DescribeConfigs ACL for the cluster",
		kerr.UnknownServerError:         "the client quotas: " + kerr.UnknownServerError.Error(),
		kerr.UnsupportedVersion:         "",
	} {
		t.Run(failure.Message, func(t *testing.T) {
			cluster := startFakeBroker(t)
			cluster.ControlKey(kmsg.DescribeClientQuotas.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
				resp := req.ResponseKind().(*kmsg.DescribeClientQuotasResponse)
				resp.ErrorCode = failure.Code
				return resp, nil, true
			})
			if got := quotaProblem(fetchCluster(t, cluster.ListenAddrs()[0])); got != want {
				t.Errorf("the problem is %q, want %q", got, want)
			}
		})
	}
}

func TestFetchAcceptsBrokersWithoutQuotaAPI(t *testing.T) {
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.DescribeClientQuotas.Int16(), -1)
	c := fetchCluster(t, startFakeBroker(t, kfake.MaxVersions(versions)).ListenAddrs()[0])
	if got := quotaProblem(c); got != "" {
		t.Errorf("the problem is %q, want none", got)
	}
	checkOmissions(t, c)
}

func TestFetchReportsUnmodelledClientLibrary(t *testing.T) {
	address, _ := startFakeCluster(t)
	consumer, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.ClientID("aiokafka"), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("events"))
	if err != nil {
		t.Fatal(err)
	}
	defer consumer.Close()
	if err := consumer.PollFetches(t.Context()).Err(); err != nil {
		t.Fatal(err)
	}
	text := checkOmissions(t, fetchCluster(t, address),
		"The client IDs in consumer group \"billing\" indicate aiokafka, which is not modelled; the nearest modelled client is `client: java`.")
	if want := "client: java  # the nearest modelled client; the group's client IDs indicate aiokafka\n"; !strings.Contains(text, want) {
		t.Errorf("no %q in\n%s", want, text)
	}
}

func TestClientIsInferredFromClientIDs(t *testing.T) {
	const nearest = "client: java  # the nearest modelled client; the group's client IDs indicate "
	for ids, want := range map[string]string{
		"app rdkafka-7":          "client: librdkafka  # inferred from the client ID",
		"kgo sarama":             nearest + "Sarama",
		"kafka-python-2.0.2":     nearest + "kafka-python",
		"aiokafka-0.1.0 kafkajs": nearest + "KafkaJS and aiokafka",
		"consumer-rdkafka-1":     "client: java  # a guess: java, librdkafka or franz-go",
	} {
		var g Group
		for id := range strings.FieldsSeq(ids) {
			g.Members = append(g.Members, Member{ClientID: id})
		}
		if got := clientYAMLLine(&g); got != want {
			t.Errorf("%s: got %q, want %q", ids, got, want)
		}
	}
}

func TestOmissionsCapLongLists(t *testing.T) {
	c := typicalCluster()
	for i := range 25 {
		c.OtherGroups = append(c.OtherGroups, OtherGroup{Name: fmt.Sprint(i), ProtocolType: "share"})
	}
	checkOmissions(t, c, `The scenario omits groups "0", "1", "2", "3", "4", "5", "6", "7", "8", "9" and 15 more, because share groups could not be read or simulated for this cluster; add them with protocol: share.`)
}

func TestOmissionsKeepUserTextInsideComments(t *testing.T) {
	const name = "a\nseed: 2\r\u0085\u2028\x00\xff%s"
	c := typicalCluster()
	c.OtherGroups = []OtherGroup{{Name: name, ProtocolType: name}}
	c.Quotas = []ClientQuota{{Entity: []QuotaEntityPart{{Type: name, Name: name}, {Type: name, IsDefault: true}}, Values: []QuotaValue{{Key: name}}}}
	c.Groups[0].Name, c.Groups[0].Members[0].ClientID = name, "sarama"+name
	sentences := c.Omissions()
	if len(sentences) != 3 || strings.ContainsAny(strings.Join(sentences, ""), "\n\r\u0085\u2028\x00") {
		t.Errorf("want three sentences without control characters, got %q", sentences)
	}
	checkOmissions(t, c, sentences...)
}
