package parse

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// KRaft settings such as process.roles and controller.quorum.voters are equivalent to the
// scenario's controllers: and voters: keys. Keys written in the scenario take precedence.
func TestControllerSettingsBecomeClusterKeys(t *testing.T) {
	t.Parallel()
	const three = "1@a:9093,2@b:9093,3@c:9093"
	for _, c := range []struct{ cluster, file, equivalent string }{
		{"brokers: 4, config: {file: x}", "process.roles=broker,controller", "brokers: 4, controllers: 0"},
		{"brokers: 4, config: {file: x}", "KAFKA_PROCESS_ROLES=controller, broker", "brokers: 4, controllers: 0"},
		{"brokers: 4, config: {process.roles: 'broker,controller'}", "", "brokers: 4, controllers: 0"},
		{
			"brokers: 5, config: {file: x}",
			"process.roles=broker,controller\ncontroller.quorum.voters=" + three + ",4@d:9093,5@e:9093",
			"brokers: 5, controllers: 0, voters: 5",
		},
		{
			"brokers: 5, config: {file: x}",
			"process.roles=broker,controller\ncontroller.quorum.voters=" + three,
			"brokers: 5, controllers: 0",
		},
		{
			"brokers: 3, config: {file: x}",
			"process.roles=broker,controller\ncontroller.quorum.voters=" + three + ",4@d:9093,5@e:9093",
			"brokers: 3, controllers: 0",
		},
		{
			"brokers: 5, controllers: 0, config: {file: x}",
			"process.roles=broker,controller\ncontroller.quorum.voters=" + three + ",4@d:9093,5@e:9093",
			"brokers: 5, controllers: 0, voters: 5",
		},
		{
			"brokers: 4, config: {file: x}",
			"process.roles=broker\ncontroller.quorum.voters=" + three,
			"brokers: 4, controllers: 3",
		},
		{
			"brokers: 4, config: {file: x}",
			"process.roles=controller\ncontroller.quorum.bootstrap.servers=a:9093,b:9093,c:9093",
			"brokers: 4, controllers: 3",
		},
		{
			"brokers: 4, controllers: 3, config: {file: x}",
			"process.roles=broker,controller",
			"brokers: 4, controllers: 3",
		},
		{
			"brokers: 4, controllers: [{}, {}], config: {file: x}",
			"process.roles=broker,controller",
			"brokers: 4, controllers: 2",
		},
	} {
		s, problems := parseWithFiles(scenarioWithCluster("{"+c.cluster+"}"), map[string]string{"x": c.file})
		want := mustParse(t, scenarioWithCluster("{"+c.equivalent+"}"))
		if len(problems) > 0 || len(s.Warnings) > 0 || s.SHA256 != want.SHA256 {
			t.Errorf("%s with %q is not %s: %v %+v", c.cluster, c.file, c.equivalent, problems, s)
		}
	}
}

// The features key, which also accepts Kafka's feature names, determines whether eligible leader
// replicas are enabled.
func TestFeatureFlagsDetermineELR(t *testing.T) {
	t.Parallel()
	for features, want := range map[string]bool{
		"{}":                                true,
		"{metadata.version: 4.0-IV3}":       false,
		"{metadata.version: 25}":            false,
		"{metadata.version: 3.0-IV1}":       false,
		"{metadata.version: 4.1-IV1}":       true,
		"{metadata.version: 27}":            true,
		"{eligible_leader_replicas: false}": false,
		"{eligible.leader.replicas.version: 0, metadata.version: 4.1-IV1}": false,
		"{eligible.leader.replicas.version: 1, metadata.version: 4.0-IV3}": true,
	} {
		if c := mustParse(t, scenarioWithCluster("{brokers: 3, features: "+features+"}")).Clusters[0]; c.ELR != want {
			t.Errorf("%s: %t", features, c.ELR)
		}
	}
	c := mustParse(t, scenarioWithCluster("{brokers: 3}"), "cluster.features.metadata.version=4.0-IV3").Clusters[0]
	if c.ELR {
		t.Error("an override of the metadata.version is not heard")
	}
}

// A cluster whose settings are ambiguous or only approximated gets a caveat.
func TestWarnsWhenClusterConfigIsOnlyApproximated(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		cluster, file string
		want          diag.Kind
		controllers   int
		session       time.Duration
	}{
		{
			"{brokers: 3, config: {file: x}}",
			"process.roles=broker\ncontroller.quorum.bootstrap.servers=kafka-controllers:9093",
			diag.ImportCaveat,
			1,
			9 * time.Second,
		},
		{
			"{brokers: 3, config: {file: x}}",
			"zookeeper.connect=a:2181,b:2181,c:2181/kafka",
			diag.ImportCaveat,
			3,
			18 * time.Second,
		},
		{
			"{brokers: 3, config: {file: x}}",
			"zookeeper.connect=a:2181\nzookeeper.session.timeout.ms=6000",
			diag.ImportCaveat,
			1,
			6 * time.Second,
		},
		{"{brokers: 3, kafka: 3.6}", "", "kafka_version_too_old", 1, 9 * time.Second},
	} {
		s, problems := parseWithFiles(scenarioWithCluster(c.cluster), map[string]string{"x": c.file})
		if len(problems) > 0 || len(s.Warnings) != 1 {
			t.Errorf("%q: %v, %+v, want one warning", c.file, problems, s)
			continue
		}
		checkWarning(t, messages, c.cluster+" "+c.file, caveatsOf(s), c.want)
		cluster := &s.Clusters[0]
		if cluster.Controllers != c.controllers || cluster.Config.SessionTimeout != c.session ||
			(cluster.ELR && cluster.Version.IsBefore(scenario.V41)) {
			t.Errorf("%q: %d controllers, a session of %v", c.file, cluster.Controllers, cluster.Config.SessionTimeout)
		}
	}
}

func TestParseVersion(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for text, want := range map[string]scenario.Version{
		"3.3":         scenario.V37,
		"3.8":         scenario.V38,
		"3.9.1":       scenario.V39,
		"4.0":         scenario.V40,
		"4.1.2":       scenario.V41,
		"4.2-IV0":     scenario.V42,
		"4.1.x.kraft": scenario.V41,
		"4.4.0":       scenario.V43,
		"4.10":        scenario.V43,
		" 4.3 ":       scenario.V43,
	} {
		if got, err := scenariotree.ParseVersion(text); got != want || err != nil {
			t.Errorf("%q: %v, %v", text, got, err)
		}
	}
	for _, text := range []string{
		"2.8", "3.2.0", "3.10", "4",
		"latest", "5.0", "4.99999999999999999999",
	} {
		_, err := scenariotree.ParseVersion(text)
		checkError(t, messages, text, err)
	}
}

func TestScenarioKeysOverrideClusterManifest(t *testing.T) {
	t.Parallel()
	files := map[string]string{"x": "kind: KafkaNodePool\nspec: {replicas: 5, roles: [broker, controller]}\n"}
	for extraKeys, equivalent := range map[string]string{
		"controllers: 3":            "brokers: 5, controllers: 3",
		"brokers: 3":                "brokers: 3, controllers: 0",
		"voters: 1, controllers: 0": "brokers: 5, controllers: 0, voters: 1",
	} {
		s, problems := parseWithFiles(scenarioWithCluster("{from: x, "+extraKeys+"}"), files)
		want := mustParse(t, scenarioWithCluster("{config: {security.inter.broker.protocol: SSL}, "+equivalent+"}"))
		if len(problems) > 0 || s.SHA256 != want.SHA256 {
			t.Errorf("%s is not %s: %v", extraKeys, equivalent, problems)
		}
	}
}

func TestRejectsInvalidControllerVoterCount(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, cluster := range []string{
		"{brokers: 3, voters: 3}",
		"{brokers: 3, controllers: 0, voters: 5}",
	} {
		checkSingleProblem(t, messages, cluster, mustReject(t, scenarioWithCluster(cluster)))
	}
}
