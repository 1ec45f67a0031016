package cluster

import (
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// newUnstartedCluster returns a cluster of three brokers and one controller that has no containers
// or networks.
func newUnstartedCluster(t *testing.T) *Cluster {
	t.Helper()
	c := &Cluster{layout: newTestLayout(t, `{brokers: 3, controllers: 1}`)}
	for i := range c.layout.nodes {
		c.nodes = append(c.nodes, &Node{cluster: c, config: &c.layout.nodes[i]})
	}
	return c
}

func TestDetectPortProxy(t *testing.T) {
	t.Parallel()
	var config net.ListenConfig
	listener, err := config.Listen(t.Context(), "tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	port, err := netip.ParseAddrPort(listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	c := newUnstartedCluster(t)
	c.nodes[0].config.hostPort = int(port.Port())
	if !c.detectPortProxy(t.Context()) {
		t.Error("a port that accepts before a broker listens is not taken for a proxy's")
	}
	if err := listener.Close(); err != nil {
		t.Fatal(err)
	}
	if c.detectPortProxy(t.Context()) {
		t.Error("a port that refuses is taken for a proxy's")
	}
}

func TestIptablesMatchesBetweenEndpoints(t *testing.T) {
	t.Parallel()
	one := FaultEndpoint{NodeID: 1}
	two := FaultEndpoint{NodeID: 2}
	controller := FaultEndpoint{NodeID: 101}
	clients := FaultEndpoint{AllClients: true}
	for _, c := range []struct {
		name                   string
		a, b                   []FaultEndpoint
		wantMatchesAtReceivers map[int][]string // expected iptables matches at the receiving nodes, by node ID
		// expected iptables matches when one side of the fault filters both directions, by node ID
		wantMatchesOnOneSide map[int][]string
	}{
		{
			"a broker from a peer",
			[]FaultEndpoint{one},
			[]FaultEndpoint{two},
			map[int][]string{1: {"INPUT -s 10.213.2.12"}, 2: {"INPUT -s 10.213.2.11"}},
			map[int][]string{1: {"INPUT -s 10.213.2.12", "OUTPUT -d 10.213.2.12"}},
		},
		{
			"a broker from its clients, either way round",
			[]FaultEndpoint{clients},
			[]FaultEndpoint{one},
			map[int][]string{1: {"INPUT -i eth0 -p tcp ! --dport 9097", "OUTPUT -o eth0 -p tcp ! --sport 9097"}},
			map[int][]string{1: {"INPUT -i eth0 -p tcp ! --dport 9097", "OUTPUT -o eth0 -p tcp ! --sport 9097"}},
		},
		{
			"two brokers from the controller",
			[]FaultEndpoint{one, two},
			[]FaultEndpoint{controller},
			map[int][]string{
				1: {"INPUT -s 10.213.2.101"}, 2: {"INPUT -s 10.213.2.101"},
				101: {"INPUT -s 10.213.2.11", "INPUT -s 10.213.2.12"},
			},
			map[int][]string{
				101: {"INPUT -s 10.213.2.11", "OUTPUT -d 10.213.2.11", "INPUT -s 10.213.2.12", "OUTPUT -d 10.213.2.12"},
			},
		},
		{
			"what is on both sides is not cut from itself, nor twice from another",
			[]FaultEndpoint{one, two},
			[]FaultEndpoint{two, one},
			map[int][]string{1: {"INPUT -s 10.213.2.12"}, 2: {"INPUT -s 10.213.2.11"}},
			map[int][]string{
				1: {"INPUT -s 10.213.2.12", "OUTPUT -d 10.213.2.12"},
				2: {"INPUT -s 10.213.2.11", "OUTPUT -d 10.213.2.11"},
			},
		},
		{
			"clients from clients",
			[]FaultEndpoint{clients},
			[]FaultEndpoint{clients},
			map[int][]string{},
			map[int][]string{},
		},
	} {
		cluster := newUnstartedCluster(t)
		byNode := func(matches map[*Node][]string, err error) map[int][]string {
			if err != nil {
				t.Fatal(err)
			}
			got := make(map[int][]string)
			for n, m := range matches {
				got[n.ID()] = m
			}
			return got
		}
		if diff := cmp.Diff(c.wantMatchesAtReceivers,
			byNode(cluster.iptablesMatchesAtReceivers(c.a, c.b))); diff != "" {
			t.Errorf("%s, where packets arrive (-want +got):\n%s", c.name, diff)
		}
		if diff := cmp.Diff(c.wantMatchesOnOneSide, byNode(cluster.iptablesMatchesOnOneSide(c.a, c.b))); diff != "" {
			t.Errorf("%s, at one end (-want +got):\n%s", c.name, diff)
		}
	}
	if _, err := newUnstartedCluster(t).iptablesMatchesAtReceivers([]FaultEndpoint{one},
		[]FaultEndpoint{{NodeID: 7}}); err == nil || !strings.Contains(err.Error(), "7") {
		t.Errorf("a cut from a node that is not there: %v", err)
	}
	want := []FaultEndpoint{{AllClients: true}, {NodeID: 3}, {NodeID: 101}}
	if diff := cmp.Diff(want, newUnstartedCluster(t).endpointsExcept([]FaultEndpoint{one, two})); diff != "" {
		t.Errorf("all but two brokers (-want +got):\n%s", diff)
	}
}
