package scenarios

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestScenarioNamesAreUniqueAcrossFolders(t *testing.T) {
	folders := map[string]string{}
	for _, e := range Embedded() {
		if folder, taken := folders[e.Name]; taken {
			t.Errorf("%s is in %s and in %s", e.Name, folder, e.Folder)
		}
		folders[e.Name] = e.Folder
	}
}

// Scenarios that also run on real brokers must fit on a machine with two cores. They must also
// specify everything that could differ between real Kafka and the simulation: replica placement,
// the client library and the automatic leader rebalance. The rebalance must be off, because the
// controller of a newly started cluster has not run it yet.
func TestScenariosInVerifyFolderCanRunOnRealKafka(t *testing.T) {
	readme, err := os.ReadFile("builtin/verify/README.md")
	if err != nil {
		t.Fatal(err)
	}
	suites := Suites()
	found := 0
	for _, e := range Embedded() {
		if e.Folder != "verify" {
			continue
		}
		spec := mustParse(t, string(e.Source))
		suite := ""
		client := scenario.FranzGo
		switch {
		case slices.Contains(suites["short"], e.Name):
			suite = "short"
		case slices.Contains(suites["java"], e.Name):
			suite = "java"
			client = scenario.Java
		case slices.Contains(suites["kafka3"], e.Name):
			suite = "kafka3"
			client = scenario.Java
		case slices.Contains(suites["streams"], e.Name):
			suite = "streams"
			client = scenario.Java
		case slices.Contains(suites["share"], e.Name):
			suite = "share"
			client = scenario.Java
		case slices.Contains(suites["librdkafka"], e.Name):
			suite = "librdkafka"
			client = scenario.Librdkafka
		case slices.Contains(suites["clients"], e.Name):
			suite = "clients"
			client = scenario.Sarama
		case slices.Contains(suites["cloud"], e.Name):
			suite = "cloud"
			client = spec.Producers[0].Client
		case slices.Contains(suites["day"], e.Name):
			suite = "day"
			client = spec.Producers[0].Client
		case slices.Contains(suites["regions"], e.Name):
			suite = "regions"
		case strings.HasPrefix(e.Name, "lossy-") || strings.HasPrefix(e.Name, "delayed-"):
			client = scenario.Java
		}
		row := fmt.Sprintf("| `%s` | %s | %s |", e.Name, suite, formatSeconds(spec.Duration))
		if !strings.Contains(string(readme), row) {
			t.Errorf("verify/README.md has no row that begins with %s", row)
		}
		for _, problem := range testbedProblems(spec, client, suite) {
			t.Errorf("%s: %s", e.Name, problem)
		}
		found++
	}
	if found < 20 {
		t.Errorf("%d scenarios to verify, want 20 and more", found)
	}
	for _, name := range suites["short"] {
		if !slices.Contains(suites["all"], name) {
			t.Errorf("the short suite names %s, which is not in verify", name)
		}
	}
}

func formatSeconds(d time.Duration) string { return fmt.Sprintf("%d s", int(d.Seconds())) }

// testbedProblems returns the reasons why a scenario cannot run on a small testbed.
func testbedProblems(s *scenario.Spec, client scenario.Client, suite string) (problems []string) {
	reportIf := func(failed bool, format string, args ...any) {
		if failed {
			problems = append(problems, fmt.Sprintf(format, args...))
		}
	}
	c := &s.Clusters[0]
	brokers := 0
	controllers := 0
	for i := range s.Clusters {
		brokers += len(s.Clusters[i].Brokers)
		controllers += s.Clusters[i].Controllers
	}
	reportIf(len(s.Clusters) > 2, "%d clusters", len(s.Clusters))
	reportIf(brokers > 3 || controllers > 3, "%d brokers and %d controllers", brokers, controllers)
	isJavaConsumer := func(g scenario.Group) bool { return g.Client == scenario.Java && !s.IsMirrorMaker(&g) }
	hasJava := slices.ContainsFunc(s.Groups, isJavaConsumer) ||
		slices.ContainsFunc(s.Producers, func(p scenario.Producer) bool { return p.Client == scenario.Java })
	reportIf(!strings.HasPrefix(c.Brokers[0].Hardware.Name, "container"), "hardware is %s", c.Brokers[0].Hardware.Name)
	reportIf(c.Config.AutoLeaderRebalance, "leaders are rebalanced")
	maxDuration := 70 * time.Second
	if suite == "day" {
		maxDuration = 7 * time.Minute
	}
	reportIf(s.Duration > maxDuration || s.Drain > time.Minute, "it takes %v and %v", s.Duration, s.Drain)
	reportIf(suite == "short" && (s.Duration > 35*time.Second || c.Controllers > 1), "too much for the short suite")
	reportIf(s.Warmup < 4*time.Second, "a warm-up of %v", s.Warmup)
	reportIf((!s.UsesClient(client) && len(s.Producers) > 0) || (hasJava && s.UsesClient(scenario.FranzGo)),
		"its clients are not all of the library that it is for")
	for i := range s.Topics {
		reportIf(s.Topics[i].Assignment == nil, "nobody says where %s is", s.Topics[i].Name)
	}
	for i := range s.Producers {
		p := &s.Producers[i]
		reportIf(p.Config.CompressionRatio < 1, "producer %s compresses", p.Name)
		reportIf(p.Config.MetadataMinAge > time.Second, "producer %s looks for leaders every %v",
			p.Name, p.Config.MetadataMinAge)
		reportIf(p.Rate.Peak > 10000, "producer %s sends %v", p.Name, p.Rate.Peak)
	}
	for i := range s.Groups {
		g := &s.Groups[i]
		reportIf(g.Members > 3, "%d members", g.Members)
	}
	return problems
}
