package parse

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const kafka3Scenario = `
scenario: s
duration: 1 min
cluster: {kafka: "3.9", brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KB}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}}]
`

func TestKafka3HasItsOwnDefaultsAndNoCaveat(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"3.7", "3.8.1", "3.9"} {
		s := mustParse(t, kafka3Scenario, "cluster.kafka="+version, "cluster.config.inter.broker.protocol.version=3.7",
			"cluster.config.group.coordinator.rebalance.protocols=classic",
			"cluster.config.remote.log.manager.thread.pool.size=4",
			"cluster.config.remote.log.manager.copier.thread.pool.size=-1",
			"topics.t.config.message.format.version=3.0",
			"producers.p.config.auto.include.jmx.reporter=true")
		c := &s.Clusters[0]
		if len(caveatsOf(s)) > 0 || c.ELR || c.Config.RecoveryThreads != 1 || c.Config.Tiered.CopierThreads != 4 {
			t.Errorf("%s: ELR %t, %d recovery threads, %d copier threads, caveats %v",
				version, c.ELR, c.Config.RecoveryThreads, c.Config.Tiered.CopierThreads, caveatsOf(s))
		}
	}
}

func TestJavaClientFollowsClusterUnlessItHasAVersion(t *testing.T) {
	t.Parallel()
	const linger = 5 * time.Millisecond
	for _, c := range []struct {
		set    []string
		linger time.Duration
		acks   scenario.Acks
	}{
		{nil, 0, scenario.AcksAll},
		{[]string{"cluster.kafka=4.3"}, linger, scenario.AcksAll},
		{[]string{"producers.p.client_version=4.1"}, linger, scenario.AcksAll},
		{[]string{"cluster.kafka=4.3", "producers.p.client_version=3.9.1"}, 0, scenario.AcksAll},
		{[]string{"producers.p.client_version=5.5.0-ccs"}, 0, scenario.AcksLeader},
		{[]string{"producers.p.client_version=2.8"}, 0, scenario.AcksLeader},
		{[]string{"producers.p.client_version=2.8", "producers.p.config.enable.idempotence=true"}, 0, scenario.AcksAll},
	} {
		if p := mustParse(t, kafka3Scenario, c.set...).Producers[0].Config; p.Linger != c.linger || p.Acks != c.acks {
			t.Errorf("%v: linger %v and acks %v, want %v and %v", c.set, p.Linger, p.Acks, c.linger, c.acks)
		}
	}
}

func TestFeaturesThatKafka3LacksCauseWarnings(t *testing.T) {
	t.Parallel()
	for _, feature := range []string{
		"cluster.features.eligible_leader_replicas=true", "consumers.g.protocol=consumer",
		"cluster.config.remote.log.storage.system.enable=true", "topics.t.config.unclean.leader.election.enable=true",
		"faults=[{at: 1 s, kind: config_change, topic: t, config: {unclean.leader.election.enable: true}}]",
	} {
		s := mustParse(t, kafka3Scenario, "cluster.kafka=3.8", "cluster.config.process.roles=broker", feature)
		if !hasWarningOfKind(s, diag.SettingNeedsNewerKafka) || s.Clusters[0].ELR ||
			s.Topics[0].Config.UncleanElection {
			t.Errorf("%s: the feature is on, or there is no warning in %v", feature, s.Warnings)
		}
		if hasWarningOfKind(mustParse(t, kafka3Scenario, "cluster.kafka=4.0", feature), diag.SettingNeedsNewerKafka) {
			t.Errorf("%s causes a warning in 4.0", feature)
		}
	}
}

func TestZooKeeperSessionTimeoutAppliesOnlyToKafka3(t *testing.T) {
	t.Parallel()
	for version, want := range map[string]time.Duration{"3.7": 18 * time.Second, "4.3": 9 * time.Second} {
		s := mustParse(t, kafka3Scenario, "cluster.kafka="+version, "cluster.config.zookeeper.session.timeout.ms=18000",
			"topics.t.config.unclean.leader.election.enable=true")
		got := s.Clusters[0].Config.SessionTimeout
		if got != want || !s.Topics[0].Config.UncleanElection || len(caveatsOf(s)) > 0 {
			t.Errorf("%s: a session of %v, unclean elections %t, caveats %v",
				version, got, s.Topics[0].Config.UncleanElection, caveatsOf(s))
		}
	}
}

// Earlier releases of init wrote only broker.session.timeout.ms for a ZooKeeper cluster, and nothing for MSK.
func TestUncleanElectionsStayOnUnlessTheScenarioShowsKRaft(t *testing.T) {
	t.Parallel()
	for evidence, want := range map[string]bool{
		"cluster.config.broker.session.timeout.ms=18000": true,
		"cluster.controllers=0":                          false,
		"cluster.kafka=3.7.x.kraft":                      false,
	} {
		s := mustParse(t, kafka3Scenario, "cluster.kafka=3.7", "cluster.config.unclean.leader.election.enable=true",
			evidence)
		if s.Topics[0].Config.UncleanElection != want || !hasWarningOfKind(s, diag.SettingNeedsNewerKafka) {
			t.Errorf("%s: unclean elections are %t, with the warnings %v", evidence, !want, s.Warnings)
		}
	}
}

func TestInvalidZooKeeperSessionFallsBackToTheDefault(t *testing.T) {
	t.Parallel()
	s := mustParse(t, kafka3Scenario, "cluster.config.zookeeper.session.timeout.ms=abc")
	if got := s.Clusters[0].Config.SessionTimeout; got != 18*time.Second ||
		!hasWarningOfKind(s, diag.ImportCaveat) {
		t.Errorf("a session of %v, with the warnings %v", got, s.Warnings)
	}
}

func TestJava4DependencyKeepsItsDefaultsAndTheHash(t *testing.T) {
	t.Parallel()
	text := strings.Replace(kafka3Scenario, "1 KB", "1 KB, config: {file: app.properties}", 1)
	read := ReadFiles([]scenario.File{
		{Name: "app.properties", Text: "retries=5"},
		{
			Name: "pom.xml",
			Text: "<dependency><artifactId>kafka-clients</artifactId><version>4.1.0</version></dependency>",
		},
	})
	if linger := mustParseFiles(t, text, read).Producers[0].Config.Linger; linger != 5*time.Millisecond {
		t.Errorf("linger is %v on Kafka 3.9", linger)
	}
	text = strings.Replace(text, "3.9", "4.3", 1)
	withoutDependency := ReadFiles([]scenario.File{{Name: "app.properties", Text: "retries=5"}})
	if mustParseFiles(t, text, read).SHA256 != mustParseFiles(t, text, withoutDependency).SHA256 {
		t.Error("the dependency changes the hash on Kafka 4.3")
	}
}

func TestUpgradeOfImportedZooKeeperClusterIncludesTheMigration(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		override, setting string
		session           time.Duration
	}{
		{"cluster.kafka=3.8", kafkaconfig.ZooKeeperSessionSetting, 18 * time.Second},
		{
			"cluster.config.zookeeper.session.timeout.ms=4500",
			kafkaconfig.ZooKeeperSessionSetting,
			4500 * time.Millisecond,
		},
		{"cluster.config.broker.session.timeout.ms=6000", kafkaconfig.BrokerSessionSetting, 6 * time.Second},
		{"cluster.kafka=4.3", kafkaconfig.BrokerSessionSetting, 9 * time.Second},
	} {
		cluster := &mustParse(t, kafka3Scenario, "cluster.config.zookeeper.connect=a:2181", c.override).Clusters[0]
		if cluster.Config.SessionTimeout != c.session || cluster.SessionTimeoutSetting() != c.setting {
			t.Errorf("%s: %s is %v", c.override, cluster.SessionTimeoutSetting(), cluster.Config.SessionTimeout)
		}
	}
}

func TestWarnsAboutClientsThatKafka4Rejects(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		owner, client, key, kafka string
		want                      bool
	}{
		{"consumers.g", "sarama", "client_version=1.38.1", "4.3", true},
		{"consumers.g", "sarama", "client_version=1.38.1", "3.9", false},
		{"producers.p", "sarama", "client_version=1.38.1", "4.3", false},
		{"producers.p", "sarama", "config.Version=V0_10_2_0", "4.3", true},
		{"producers.p", "sarama", "config.Version=V0_11_0_0", "4.3", false},
		{"producers.p", "kafka-python", "client_version=1.3.5", "4.3", true},
		{"consumers.g", "kafka-go", "client_version=0.4.47", "4.0", true},
		{"consumers.g", "kafka-go", "client_version=0.4.47", "4.3", false},
	} {
		s := mustParse(t, kafka3Scenario, "cluster.kafka="+c.kafka, c.owner+".client="+c.client, c.owner+"."+c.key)
		if got := diag.Index(s.Caveats(), diag.ClientIncompatible) >= 0; got != c.want {
			t.Errorf("%+v: the caveats are %v", c, s.Caveats())
		}
	}
}

func TestWarnsAboutKafkaPythonVersionsThatDoNotSendWithoutAcks(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		version, acks string
		want          bool
	}{{"2.0.3", "0", false}, {"2.0.4", "0", true}, {"2.3.3", "0", true}, {"2.3.3", "1", false}, {"3.0.0", "0", false}} {
		s := mustParse(t, kafka3Scenario, "producers.p.client=kafka-python", "producers.p.client_version="+c.version,
			"producers.p.config.acks="+c.acks)
		if got := diag.Index(s.Caveats(), diag.ClientVersionDiffers) >= 0; got != c.want {
			t.Errorf("%+v: the caveats are %v", c, s.Caveats())
		}
	}
}

func TestLaterKafka4ReleaseGetsAWarning(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for version, want := range map[string]diag.Kind{
		"4.3.1": "", "4.4.0": "kafka_version_too_new", "4.30": "kafka_version_too_new",
	} {
		checkSingleWarning(
			t,
			messages,
			version,
			mustParse(t, objectivesScenario, "cluster.kafka="+version).Warnings,
			want,
		)
	}
}
