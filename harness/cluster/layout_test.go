package cluster

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// parseClusterSpec returns a minimal scenario with the given one-line YAML cluster definition.
func parseClusterSpec(t *testing.T, cluster string) *scenario.Spec {
	t.Helper()
	text := "scenario: test\nduration: 1 s\ncluster: " + cluster +
		"\ntopics: [{name: events, partitions: 1, replication_factor: 1}]\n"
	spec, problems := parse.Scenario("test.yaml", []byte(text), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

// newTestLayout returns a cluster's layout with made-up subnets and host ports.
func newTestLayout(t *testing.T, cluster string) *clusterLayout {
	t.Helper()
	l, err := newLayout(&parseClusterSpec(t, cluster).Clusters[0])
	if err != nil {
		t.Fatal(err)
	}
	l.clientSubnet, l.internalSubnet = netip.MustParsePrefix("10.213.1.0/24"), netip.MustParsePrefix("10.213.2.0/24")
	for i := range l.nodes {
		l.nodes[i].hostPort = 40_001 + i
		l.nodes[i].observerHostPort = 41_001 + i
	}
	return l
}

func TestServerPropertiesWithDedicatedController(t *testing.T) {
	t.Parallel()
	l := newTestLayout(
		t,
		`{brokers: 2, controllers: 1, racks: [north, south], config: {num.replica.fetchers: 4, broker.session.timeout.ms: 6000, offsets.topic.replication.factor: 3}}`,
	)
	shared := `auto.create.topics.enable=false
transaction.state.log.replication.factor=2
transaction.state.log.min.isr=2
share.coordinator.state.topic.replication.factor=2
share.coordinator.state.topic.min.isr=2
broker.session.timeout.ms=6000
num.replica.fetchers=4
offsets.topic.replication.factor=3
`
	want := []string{`process.roles=broker
node.id=1
controller.quorum.voters=101@10.213.2.101:9093
controller.listener.names=CONTROLLER
listeners=CLIENTS://0.0.0.0:9092,INTERNAL://10.213.2.11:9094,NEAR://10.213.1.11:9096,OBSERVER://0.0.0.0:9097
listener.security.protocol.map=CLIENTS:PLAINTEXT,NEAR:PLAINTEXT,OBSERVER:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
log.dirs=/var/lib/kafkasim/data
advertised.listeners=CLIENTS://127.0.0.1:40001,INTERNAL://10.213.2.11:9094,NEAR://10.213.1.11:9096,OBSERVER://127.0.0.1:41001
inter.broker.listener.name=INTERNAL
listener.name.observer.num.network.threads=1
broker.rack=north
` + shared, `process.roles=broker
node.id=2
controller.quorum.voters=101@10.213.2.101:9093
controller.listener.names=CONTROLLER
listeners=CLIENTS://0.0.0.0:9092,INTERNAL://10.213.2.12:9094,NEAR://10.213.1.12:9096,OBSERVER://0.0.0.0:9097
listener.security.protocol.map=CLIENTS:PLAINTEXT,NEAR:PLAINTEXT,OBSERVER:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
log.dirs=/var/lib/kafkasim/data
advertised.listeners=CLIENTS://127.0.0.1:40002,INTERNAL://10.213.2.12:9094,NEAR://10.213.1.12:9096,OBSERVER://127.0.0.1:41002
inter.broker.listener.name=INTERNAL
listener.name.observer.num.network.threads=1
broker.rack=south
` + shared, `process.roles=controller
node.id=101
controller.quorum.voters=101@10.213.2.101:9093
controller.listener.names=CONTROLLER
listeners=CONTROLLER://10.213.2.101:9093
listener.security.protocol.map=CLIENTS:PLAINTEXT,NEAR:PLAINTEXT,OBSERVER:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
log.dirs=/var/lib/kafkasim/data
` + shared}
	for i := range nonempty.List(t, l.nodes) {
		if got := l.serverProperties(&l.nodes[i]); got != want[i] {
			t.Errorf("properties of %s:\n%s\nwant:\n%s", l.nodes[i].name(), got, want[i])
		}
	}
}

// TestCombinedModeVotersMatchSimulator checks that, with more than three brokers and no dedicated
// controllers, the same brokers act as controllers as in the simulator.
func TestCombinedModeVotersMatchSimulator(t *testing.T) {
	t.Parallel()
	l := newTestLayout(t, `{brokers: [{rack: a}, {rack: a}, {rack: b}, {rack: c}], controllers: 0}`)
	for i, want := range []string{"broker,controller", "broker", "broker,controller", "broker,controller"} {
		got := l.serverProperties(&l.nodes[i])
		if !strings.Contains(got, "process.roles="+want+"\n") || !strings.Contains(got,
			"controller.quorum.voters=1@10.213.2.11:9093,3@10.213.2.13:9093,4@10.213.2.14:9093\n") {
			t.Errorf("broker %d:\n%s", i+1, got)
		}
	}
}

func TestServerPropertiesInCombinedMode(t *testing.T) {
	t.Parallel()
	l := newTestLayout(t, `{brokers: 3, controllers: 0}`)
	if len(l.nodes) != 3 {
		t.Fatalf("%d nodes, want the 3 brokers", len(l.nodes))
	}
	got := l.serverProperties(&l.nodes[2])
	for _, want := range []string{
		"process.roles=broker,controller\n",
		"controller.quorum.voters=1@10.213.2.11:9093,2@10.213.2.12:9093,3@10.213.2.13:9093\n",
		"listeners=CLIENTS://0.0.0.0:9092,INTERNAL://10.213.2.13:9094,NEAR://10.213.1.13:9096,OBSERVER://0.0.0.0:9097,CONTROLLER://10.213.2.13:9093\n",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in\n%s", want, got)
		}
	}
	if strings.Contains(got, "broker.rack") {
		t.Errorf("a broker without a rack has one:\n%s", got)
	}
}

func TestNodeAddressesAreDistinct(t *testing.T) {
	t.Parallel()
	network := netip.MustParsePrefix("10.213.2.0/24")
	owner := map[netip.Addr]int{gatewayAddress(network): 0}
	for id := 1; id < firstControllerID+maxControllers; id++ {
		if id > maxBrokers && id < firstControllerID {
			continue
		}
		a := nodeAddress(network, id)
		if other, taken := owner[a]; taken {
			t.Errorf("nodes %d and %d have the address %v", other, id, a)
		}
		if !network.Contains(a) {
			t.Errorf("node %d has the address %v outside of %v", id, a, network)
		}
		owner[a] = id
	}
}

func TestStartRejectsUnsupportedClusters(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct{ cluster, kafka string }{
		{`{brokers: 91}`, "4.3.1"},
		{`{brokers: 1, kafka: "4.1"}`, "4.3.1"},
	} {
		_, err := Start(t.Context(), parseClusterSpec(t, c.cluster), 0, Options{
			Image: image.Image{Name: "some/image:tag", KafkaVersion: c.kafka},
		})
		if err == nil {
			t.Errorf("%q: got no error", c.cluster)
		} else {
			messages.Check(t, c.cluster, err.Error())
		}
	}
}

func TestDefaultKafkaVersionMatchesScenarioMinorVersion(t *testing.T) {
	t.Parallel()
	for _, v := range scenario.Versions {
		if got := image.DefaultKafkaVersion(v); !strings.HasPrefix(got, v.String()+".") {
			t.Errorf("a scenario of Kafka %s is run with %s", v, got)
		}
	}
}
