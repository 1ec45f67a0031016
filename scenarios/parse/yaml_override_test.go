package parse

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestOverridesReplaceValuesAndAddKeys(t *testing.T) {
	t.Parallel()
	source := smallScenario + "faults:\n  - {at: 1 s, kind: broker_crash, target: broker 1}\n"
	cases := map[string]func(s *scenario.Spec) bool{
		"replications=3":            func(s *scenario.Spec) bool { return s.Replications == 3 },
		"seed=18446744073709551615": func(s *scenario.Spec) bool { return s.Seed == 1<<64-1 },
		"description=a: text, with # signs": func(s *scenario.Spec) bool {
			return s.Description == "a: text, with # signs"
		},
		"cluster.brokers=5": func(s *scenario.Spec) bool {
			return len(s.Clusters[0].Brokers) == 5
		},
		"cluster.racks=[a, b]": func(s *scenario.Spec) bool {
			return s.Clusters[0].Brokers[1].Rack == "b"
		},
		"cluster.config.num.replica.fetchers=4": func(s *scenario.Spec) bool {
			return s.Clusters[0].Config.ReplicaFetchers == 4
		},
		"cluster.hardware={profile: m7g.xlarge}": func(s *scenario.Spec) bool {
			return s.Clusters[0].Brokers[0].Hardware.Name == "m7g.xlarge"
		},
		"cluster.hardware.cores=2": func(s *scenario.Spec) bool {
			return s.Clusters[0].Brokers[0].Hardware.Cores == 2
		},
		"producers.app.config.acks=1": func(s *scenario.Spec) bool {
			return s.Producers[0].Config.Acks == scenario.AcksLeader
		},
		"producers.app.rate=500/s": func(s *scenario.Spec) bool {
			return s.Producers[0].Rate.Peak == 500
		},
		"producers.0.instances=2": func(s *scenario.Spec) bool {
			return s.Producers[0].Instances == 2
		},
		"topics.my.log.partitions=7": func(s *scenario.Spec) bool {
			return s.Topics[1].Partitions == 7
		},
		"topics.my-events.config.retention.ms=1": func(s *scenario.Spec) bool {
			return s.Topics[0].Config.RetentionTime == time.Millisecond
		},
		"consumers.readers.processing.time=9 ms": func(s *scenario.Spec) bool {
			return s.Groups[0].Processing.Time == 9*time.Millisecond
		},
		"consumers.readers.commit=before_processing": func(s *scenario.Spec) bool {
			return s.Groups[0].Commit == scenario.CommitBeforeProcessing
		},
		"faults.0.at=10 s": func(s *scenario.Spec) bool {
			return s.Faults[0].At == 10*time.Second
		},
		"faults=[]":                          func(s *scenario.Spec) bool { return len(s.Faults) == 0 },
		"objectives=[max(lag.time) < 5 min]": func(s *scenario.Spec) bool { return len(s.Objectives) == 1 },
	}
	for set, check := range cases {
		t.Run(set, func(t *testing.T) {
			t.Parallel()
			if !check(mustParse(t, source, set)) {
				t.Error("the value is not what the override says")
			}
		})
	}
}

func TestOverrideAddsAFault(t *testing.T) {
	t.Parallel()
	const source = "{scenario: s, duration: 1 min, cluster: {brokers: 3}, topics: [{name: a, partitions: 1, " +
		"replication_factor: 3}], " +
		"faults: [{at: 10 s, kind: broker_crash, target: broker 1}]}"
	faults := mustParse(t, source, "faults.1={at: 20 s, kind: broker_stop, target: broker 2}").Faults
	if len(faults) != 2 || faults[0].Kind != scenario.BrokerCrash || faults[1].Kind != scenario.BrokerStop {
		t.Errorf("got %+v, want the crash and the stop", faults)
	}
}

func TestOverrideChangesOneFigureOfANamedProfile(t *testing.T) {
	t.Parallel()
	h := mustParse(t, smallScenario, "cluster.hardware=m7g.xlarge",
		"cluster.hardware.disk=2 MiB").Clusters[0].Brokers[0].Hardware
	if h.InstanceType() != "m7g.xlarge" || h.Disk != 2<<20 {
		t.Errorf("the hardware is %s with a disk of %d bytes", h.Name, h.Disk)
	}
}

func TestOverrideAddsTheProducerOfAForwardingGroup(t *testing.T) {
	t.Parallel()
	s := mustParse(t, smallScenario, "consumers.readers.topics=[my-events]", "consumers.readers.forward=my.log",
		"producers.readers.config.linger.ms=7")
	if linger := s.Groups[0].Writer.Config.Linger; linger != 7*time.Millisecond {
		t.Errorf("linger.ms is %v", linger)
	}
}

func TestLaterOverridesBuildOnEarlierOnes(t *testing.T) {
	t.Parallel()
	s := mustParse(t, smallScenario, "producers.app.config={acks: 1}", "producers.app.config.linger.ms=7",
		"replications=3", "replications=4")
	c := s.Producers[0].Config
	if c.Acks != scenario.AcksLeader || c.Linger != 7*time.Millisecond || s.Replications != 4 {
		t.Errorf("config %+v, replications %d", c, s.Replications)
	}
}

func TestInvalidOverrideErrorsNameThePath(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, set := range []string{
		"replication=3",
		"acks=all",
		"config.acks=all",
		"min.insync.replicas=2",
		"producers.acks=all",
		"producers.app.linger.ms=5",
		"cluster.acks=all",
		"producers.ap.config.acks=1",
		"producers.app.cofnig.acks=1",
		"producers.app.config.ack=1",
		"producers.app.config.acks=2",
		"producers.3.rate=1/s",
		"faults.0.at=1 s",
		"topics.my.lgo.partitions=1",
		"cluster.brokers.1.rack=a",
		"duration=soon",
		"duration=\"1 min",
		"cluster.racks=[a, b",
		"cluster.racks=[a, [&x b]]",
		"producers.app.config={acks: 1, acks: 0}",
		"cluster..brokers=3",
		"consumers.readers.topics=[my.log, x]",
		"cluster.hardware.croes=2",
		"cluster.hardware.profile=m7",
	} {
		t.Run(set, func(t *testing.T) {
			t.Parallel()
			path, _, _ := strings.Cut(set, "=")
			problems := mustReject(t, smallScenario, set)
			checkLocation(t, problems, "--set "+path+":")
			checkProblems(t, messages, set, problems)
		})
	}
}

func TestParseOverrideRequiresPathAndValue(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"", "replications", "=3", "replications=", " = "} {
		if o, err := OverrideFlag(text); err == nil {
			t.Errorf("ParseOverride(%q) = %+v", text, o)
		}
	}
	if o, err := OverrideFlag(" a.b = c=d "); err != nil || o != (scenario.Override{Path: "a.b", Value: "c=d"}) {
		t.Errorf("ParseOverride = %+v, %v", o, err)
	}
}

func TestWildcardOverrideChangesEveryEntry(t *testing.T) {
	t.Parallel()
	for _, topic := range nonempty.List(t, mustParse(t, smallScenario, "topics.*.partitions=17").Topics) {
		if topic.Partitions != 17 {
			t.Errorf("topic %s has %d partitions, want 17", topic.Name, topic.Partitions)
		}
	}
}
