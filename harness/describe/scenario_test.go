package describe

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/monitor"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// roundRobinTopic returns a topic with n partitions whose rf replicas are assigned to the brokers
// round-robin.
func roundRobinTopic(name string, n, rf int, ids ...int32) Topic {
	t := Topic{Name: name}
	for p := range n {
		part := Partition{StartOffset: 0, EndOffset: 1000, SecondEndOffset: Unknown, SizeBytes: 300_000}
		for r := range rf {
			part.Replicas = append(part.Replicas, ids[(p+r)%len(ids)])
		}
		t.Partitions = append(t.Partitions, part)
	}
	return t
}

// typicalCluster returns an ordinary cluster for which every detail is known.
func typicalCluster() *Cluster {
	c := &Cluster{
		BootstrapAddress: "kafka.example:9092", FetchedAt: time.Date(2026, 11, 21, 12, 30, 0, 0, time.UTC), ID: "abc",
		SoftwareVersion: "v4.3", MetadataVersion: 30, ELRVersion: 1,
		Brokers: []Broker{{ID: 1}, {ID: 2}, {ID: 3}}, QuorumVoterIDs: []int32{101},
		Topics: []Topic{roundRobinTopic("events", 3, 3, 1, 2, 3)},
		Groups: []Group{{
			Name:          "billing",
			Assignor:      "range",
			State:         "Stable",
			Members:       []Member{{ClientID: "app-1"}, {ClientID: "app-2"}},
			Topics:        []string{"events"},
			PartitionLags: []PartitionLag{{"events", 0, 0}, {"events", 1, 12}, {"events", 2, 3}},
		}},
		OffsetSampleInterval: 10 * time.Second,
	}
	for p := range c.Topics[0].Partitions {
		c.Topics[0].Partitions[p].SecondEndOffset = 1000 + int64(p+1)*5000
	}
	return c
}

// unusualCluster returns a cluster with features that a scenario file cannot express directly, such
// as non-sequential broker IDs, a reassignment in progress and group names with spaces.
func unusualCluster() *Cluster {
	moving := roundRobinTopic("moving", 4, 2, 7, 12, 1001)
	moving.Partitions[2].Replicas = []int32{7, 12, 1001}
	settings := func(fetchers string) []Setting {
		return []Setting{
			{Name: "num.replica.fetchers", Value: fetchers},
			{Name: "min.insync.replicas", Value: "2"},
			{Name: "log.cleaner.threads", Value: "3"},
			{Name: "background.threads", Value: "3"},
			{Name: "listeners", Value: "PLAINTEXT://:9092"},
			{Name: "sasl.jaas.config", Sensitive: true},
			{Name: "some.password", Value: "could not be detected"},
		}
	}
	compact := roundRobinTopic("1.of-many", 12, 3, 1001, 12, 7)
	compact.Settings = []Setting{
		{Name: "retention.ms", Value: "-1"},
		{Name: "cleanup.policy", Value: "compact"},
		{Name: "delete.retention.ms", Value: "1"},
		{Name: "min.insync.replicas", Value: "1"},
	}
	offsets := roundRobinTopic("__consumer_offsets", 5, 1, 7, 12)
	offsets.Internal = true
	return &Cluster{
		BootstrapAddress: "10.0.0.1:9092", FetchedAt: time.Date(2026, 11, 21, 12, 30, 0, 0, time.UTC),
		SoftwareVersion: "at least v4.4", MetadataVersion: 31, ELRVersion: Unknown,
		Brokers: []Broker{
			{ID: 7, Rack: "zone a", Settings: settings("4")},
			{ID: 12, Settings: settings("4")},
			{ID: 1001, Rack: "b", Settings: settings("8")},
		},
		Topics: []Topic{
			offsets, compact, moving, {Name: "gone", Partitions: nil}, roundRobinTopic("on-a-dead-one", 1, 1, 2000),
		},
		Groups: []Group{
			{
				Name:     "a b",
				Assignor: "roundrobin",
				State:    "PreparingRebalance",
				Members:  []Member{{ClientID: "kgo", IsStatic: true}},
				Topics:   []string{"1.of-many"},
			},
			{
				Name:                 "a_b",
				UsesConsumerProtocol: true,
				Assignor:             "uniform",
				State:                "Stable",
				Members:              []Member{{}},
				Topics:               []string{"1.of-many", "moving"},
			},
			{
				Name:          "left\nlong ago",
				State:         "Empty",
				Topics:        []string{"moving"},
				PartitionLags: []PartitionLag{{"moving", 0, 77}},
			},
			{
				Name:     "elsewhere",
				State:    "Stable",
				Assignor: "range",
				Members:  []Member{{}},
				Topics:   []string{"of-another"},
			},
		},
		FetchProblems: []FetchProblem{{Text: "the controllers: CLUSTER_AUTHORIZATION_FAILED: no\nway"}},
	}
}

// clusterWithMetricHistory returns a cluster with 24 hours of Prometheus data: 600 records/s of traffic,
// and a two-member group that was down and then consumed 1,000 records/s.
func clusterWithMetricHistory() *Cluster {
	c := typicalCluster()
	c.Topics = append(c.Topics, roundRobinTopic("idle", 3, 3, 1, 2, 3))
	c.MetricHistoryCSVPath = "mine.measured.csv"
	c.MetricHistory = &monitor.History{Start: c.FetchedAt.Add(-24 * time.Hour), Step: 5 * time.Minute}
	rates := make([]float64, c.MetricHistory.Len())
	none := make([]float64, c.MetricHistory.Len())
	lag := make([]float64, 5*c.MetricHistory.Len())
	for i := range rates {
		rates[i] = 600
	}
	for i := range 60 { // Fill in one hour of steadily falling lag, with one sample per minute.
		lag[300+i] = float64(60-i) * 400 * 60
	}
	c.MetricHistory.RecordRateByTopic = map[string][]float64{"events": rates, "idle": none}
	c.MetricHistory.LagByGroup = map[string][]float64{"billing": lag}
	return c
}

// TestScenarioMatchesGoldenFiles compares generated scenarios with golden files (GOLDEN=update
// rewrites them). It also checks that the scenarios have no validation errors other than the rates
// left for the user to fill in.
func TestScenarioMatchesGoldenFiles(t *testing.T) {
	empty := &Cluster{
		BootstrapAddress: "localhost:9092",
		FetchedAt:        time.Date(2026, 11, 21, 12, 30, 0, 0, time.UTC),
		SoftwareVersion:  "v4.0",
		MetadataVersion:  25,
		Brokers:          []Broker{{ID: 0}},
		QuorumVoterIDs:   []int32{0},
	}
	for _, c := range []struct {
		name             string
		cluster          *Cluster
		wantPlaceholders int
	}{
		{"plain", typicalCluster(), 0},
		{"odd", unusualCluster(), 3},
		{"empty", empty, 0},
		{"watched", clusterWithMetricHistory(), 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			text, err := c.cluster.ScenarioYAML()
			if err != nil {
				t.Fatal(err)
			}
			golden.File(t, filepath.Join("testdata", c.name+".yaml"), string(text))
			_, problems := parse.Scenario("found", text, parse.Options{
				ReadFile: func(string) ([]byte, error) { return c.cluster.HistoryCSV(), nil },
			})
			if len(problems) != c.wantPlaceholders {
				t.Errorf("%d rates are blank, and the problems are %+v", c.wantPlaceholders, problems)
			}
			checkProblemsAreAtPlaceholders(t, text, problems)
			if strings.Contains(string(text), "could not be detected") {
				t.Error("it tells a password")
			}
		})
	}
}

func TestDayHasACrashAtThePeakAndThePlatformsFleet(t *testing.T) {
	onMSK := typicalCluster()
	onMSK.BootstrapAddress = "b-1.bus.kafka.eu-west-1.amazonaws.com:9092"
	watched := clusterWithMetricHistory()
	for i := range watched.Brokers {
		watched.Brokers[i].Rack = ""
	}
	const peakStep = 5
	for _, rates := range watched.MetricHistory.RecordRateByTopic {
		rates[peakStep] = 1e6
	}
	for _, c := range []struct {
		cluster *Cluster
		fleet   scenario.MachineKind
		peak    time.Duration
	}{
		{onMSK, scenario.AWSEBS, 12 * time.Hour},
		{watched, scenario.OnPremisesHDD, peakStep * watched.MetricHistory.Step},
	} {
		text, err := c.cluster.DayYAML()
		spec, problems := parse.Scenario("found", text, parse.Options{
			ReadFile: func(string) ([]byte, error) { return c.cluster.HistoryCSV(), nil },
		})
		if err != nil || len(problems) > 0 {
			t.Fatal(err, problems)
		}
		if spec.Faults[0].At != c.peak || spec.YearFaults.Fleets[0].MachineKind != c.fleet ||
			!slices.Equal(spec.FurtherAnalyses(), []scenario.Analysis{scenario.OneYear, scenario.WorstOf(2)}) {
			t.Errorf("want a crash at %v, the fleet %s and both analyses in\n%s", c.peak, c.fleet.Name(), text)
		}
	}
}

// checkProblemsAreAtPlaceholders checks that each problem is on a line whose rate is left for the user to fill in.
func checkProblemsAreAtPlaceholders(t *testing.T, text []byte, problems []scenario.Problem) {
	t.Helper()
	lines := strings.Split(string(text), "\n")
	for _, p := range problems {
		if p.Line < 1 || !strings.Contains(lines[p.Line-1], RatePlaceholder) {
			t.Errorf("unexpected problem: %v", p)
		}
	}
}

// TestScenarioDescribesControllerQuorum covers dedicated controllers, combined mode, and quorums
// that a scenario can only approximate.
func TestScenarioDescribesControllerQuorum(t *testing.T) {
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		voters      []int32
		controllers string
	}{
		{nil, "1"},
		{[]int32{101, 102, 103}, "3"},
		{[]int32{1, 2, 3}, "0"},
		{[]int32{1}, "0"},
		{[]int32{1, 101, 102}, "2"},
		{[]int32{101, 102}, "2"},
	} {
		cluster := typicalCluster()
		cluster.QuorumVoterIDs = c.voters
		if len(c.voters) == 2 {
			cluster.Brokers[0].Rack = "a"
		}
		text, err := cluster.ScenarioYAML()
		if err != nil {
			t.Fatal(err)
		}
		line := regexp.MustCompile(`controllers: ` + c.controllers + ` .*`).Find(text)
		if line == nil {
			t.Errorf("%v: want %s controllers in\n%s", c.voters, c.controllers, text)
		}
		messages.Check(t, fmt.Sprint(c.voters), string(line))
	}
}

// TestTwoBrokerScenarioKeepsOffsetsTopicReplicationFactor checks that the scenario keeps the offsets topic's
// replication factor of 2, without which consumer groups could not start on two brokers.
func TestTwoBrokerScenarioKeepsOffsetsTopicReplicationFactor(t *testing.T) {
	cluster := typicalCluster()
	offsets := roundRobinTopic("__consumer_offsets", 50, 2, 1, 2)
	offsets.Internal = true
	cluster.Brokers = cluster.Brokers[:2]
	cluster.Topics = []Topic{roundRobinTopic("events", 3, 2, 1, 2), offsets}
	text, err := cluster.ScenarioYAML()
	if err != nil {
		t.Fatal(err)
	}
	spec, _ := parse.Scenario(
		"found",
		[]byte(strings.ReplaceAll(string(text), RatePlaceholder, "rate: 1/s")),
		parse.Options{},
	)
	warned := slices.ContainsFunc(spec.Warnings, func(p scenario.Problem) bool {
		return p.Kind == "offsets_topic_unavailable"
	})
	if len(spec.Groups) == 0 || !spec.Clusters[0].CanCreateOffsetsTopic() || warned {
		t.Errorf("%d groups, warnings %+v, in\n%s", len(spec.Groups), spec.Warnings, text)
	}
}

// TestDetectVersion checks that the Kafka version is taken from the brokers' software version,
// falling back to metadata.version and then to a default. A release that is not modelled maps to
// the nearest modelled release.
func TestDetectVersion(t *testing.T) {
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		software string
		metadata int16
		want     string
	}{
		{"v4.1", 27, "4.1"},
		{"v4.3", 21, "4.3"},
		{"between v4.1 and v4.2", 0, "4.1"},
		{"v3.9", 21, "3.9"},
		{"v3.5", 0, "3.7"},
		{"unknown custom version", 20, "3.8"},
		{"at least v4.4", 0, "4.4"},
		{"", 31, "4.4"},
		{"v10.0", 0, "4.3"},
		{"unknown custom version", 29, "4.2"},
		{"", 0, "4.3"},
	} {
		version, why := detectVersion(c.software, c.metadata)
		if version != c.want {
			t.Errorf("%q with metadata.version %d is %s, want %s", c.software, c.metadata, version, c.want)
		}
		messages.Check(t, fmt.Sprintf("%q with metadata.version %d", c.software, c.metadata), why)
	}
}

func TestZooKeeperSessionOfLiveCluster(t *testing.T) {
	withSession := []Broker{{Settings: []Setting{{Name: "zookeeper.session.timeout.ms", Value: "6000"}}}}
	for i, c := range []struct {
		cluster Cluster
		want    string
	}{
		{Cluster{SoftwareVersion: "v3.7"}, "18000"},
		{Cluster{SoftwareVersion: "v3.7", Brokers: withSession}, "6000"},
		{Cluster{SoftwareVersion: "v3.7", Brokers: withSession, MetadataVersion: 19}, ""},
		{Cluster{SoftwareVersion: "v4.1"}, ""},
	} {
		if got := c.cluster.zooKeeperSession(); got != c.want {
			t.Errorf("case %d: the session is %q, want %q", i, got, c.want)
		}
	}
}

// TestScenarioIsValidForArbitraryNames checks that random rack names, group names and setting
// values still yield a valid scenario.
func TestScenarioIsValidForArbitraryNames(t *testing.T) {
	s := rng.New(1, "describe", "names")
	letters := []rune("aZ0._-: #\"'\n\t{}[],&*!|>%@`~ä\x00日?\\null")
	word := func() string {
		var b strings.Builder
		for range s.IntN(9) {
			b.WriteRune(letters[s.IntN(len(letters))])
		}
		return b.String()
	}
	for i := range 300 {
		c := typicalCluster()
		c.ID, c.SoftwareVersion, c.FetchProblems = word(), word(), []FetchProblem{{Text: word()}}
		for b := range c.Brokers {
			c.Brokers[b].Rack = word()
			c.Brokers[b].Settings = []Setting{
				{Name: "num.io.threads", Value: word()}, {Name: "x" + sanitizeLine(word()), Value: word()},
			}
		}
		c.Topics[0].Settings = []Setting{{Name: "retention.ms", Value: word()}, {Name: "y", Value: word()}}
		for range 3 {
			c.Groups = append(c.Groups, Group{
				Name:     word(),
				Assignor: word(),
				State:    word(),
				Members:  make([]Member, s.IntN(2)),
				Topics:   []string{"events"},
			})
		}
		if _, err := c.ScenarioYAML(); err != nil {
			t.Fatalf("case %d: %v\n%s", i, err, fmt.Sprintf("%+v", c))
		}
	}
}

func TestParserRecognizesTheGuesses(t *testing.T) {
	text, err := typicalCluster().ScenarioYAML()
	if err != nil {
		t.Fatal(err)
	}
	spec, problems := parse.Scenario("found", text, parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	for _, path := range []string{"cluster.hardware", "producers.events.config.acks"} {
		if _, found := spec.FindGuess(path); !found {
			t.Errorf("%s is not among the guesses %v", path, spec.Guesses)
		}
	}
}
