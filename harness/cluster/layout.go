package cluster

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Ports that a node listens on inside its network namespace.
const (
	clientPort          = 9092
	controllerPort      = 9093
	interBrokerPort     = 9094
	securedPort         = 9095
	containerClientPort = 9096
	observerPort        = 9097 // for the harness's own requests, which network faults do not affect
)

// Paths of a node's files inside its container.
const (
	volumeMountPath = "/var/lib/kafkasim" // mount point of the node's volume
	dataDirectory   = volumeMountPath + "/data"
)

// maxBrokers and maxControllers let all nodes fit into one /24 subnet. The node IDs of dedicated
// controllers start at firstControllerID and are also the last octets of their addresses.
const (
	maxBrokers        = 90
	maxControllers    = 100
	firstControllerID = scenario.FirstControllerID
)

// clusterLayout describes a cluster's nodes, their roles and their addresses.
type clusterLayout struct {
	spec                  *scenario.Cluster
	securityProtocol      string            // security.protocol of the SECURED listener; "" if there is none
	extraServerProperties map[string]string // server.properties entries in addition to the scenario's
	clientSubnet          netip.Prefix      // network on which clients reach the brokers
	internalSubnet        netip.Prefix      // network between brokers and controllers
	nodes                 []nodeConfig
	zoneListeners         []zoneListener
	hasObjectStore        bool
	hasPacketLoss         bool // true if the scenario has a network_loss fault
}

// nodeConfig holds the ID, roles and published ports of one node.
type nodeConfig struct {
	id           int
	isBroker     bool
	isController bool
	rack         string
	// port on the host's loopback interface at which clients reach the broker; 0 for a dedicated controller
	hostPort         int
	observerHostPort int // port of the OBSERVER listener on the host's loopback
	securedHostPort  int // port of the SECURED listener on the host's loopback
}

// newLayout lists the nodes of a cluster: brokers 1 to n, then dedicated controllers from 101.
// Without dedicated controllers, some brokers also act as controllers, as in the simulator.
func newLayout(spec *scenario.Cluster) (*clusterLayout, error) {
	if len(spec.Brokers) > maxBrokers || spec.Controllers > maxControllers {
		return nil, fmt.Errorf("%d brokers and %d controllers are too many for one machine; the limits are %d and %d",
			len(spec.Brokers), spec.Controllers, maxBrokers, maxControllers)
	}
	l := &clusterLayout{spec: spec}
	var voting []int
	if spec.Controllers == 0 {
		voting = spec.VoterBrokerIndexes()
	}
	for i, b := range spec.Brokers {
		l.nodes = append(l.nodes, nodeConfig{
			id: b.ID, isBroker: true, isController: slices.Contains(voting, i), rack: b.Rack,
		})
	}
	for i := range spec.Controllers {
		l.nodes = append(l.nodes, nodeConfig{id: firstControllerID + i, isController: true})
	}
	return l, nil
}

// renumberNodes gives the brokers and the dedicated controllers their IDs among all clusters of a scenario.
func (l *clusterLayout) renumberNodes(brokers, controllers []int) error {
	for i, id := range slices.Concat(brokers, controllers) {
		l.nodes[i].id = id
		if (l.nodes[i].isBroker && id > maxBrokers) || id >= firstControllerID+maxControllers {
			return fmt.Errorf("the clusters together have more than %d brokers or %d controllers, "+
				"which is too many for one machine",
				maxBrokers, maxControllers)
		}
	}
	return nil
}

// nodeAddress returns a node's IP address in a subnet. The last octet is 10 + id for brokers and id
// for dedicated controllers.
func nodeAddress(network netip.Prefix, id int) netip.Addr {
	octets := network.Addr().As4()
	octets[3] = byte(id)
	if id < firstControllerID {
		octets[3] = byte(10 + id)
	}
	return netip.AddrFrom4(octets)
}

// containerClientAddress returns the address at which containers on the client network reach a
// broker.
func (l *clusterLayout) containerClientAddress(node *nodeConfig) netip.AddrPort {
	return netip.AddrPortFrom(nodeAddress(l.clientSubnet, node.id), containerClientPort)
}

// gatewayAddress returns the host's IP address in a subnet.
func gatewayAddress(network netip.Prefix) netip.Addr { return network.Addr().Next() }

// name returns the node's name as used in container names and messages.
func (node *nodeConfig) name() string {
	if node.isBroker {
		return fmt.Sprintf("broker-%d", node.id)
	}
	return fmt.Sprintf("controller-%d", node.id)
}

// serverProperties returns a node's server.properties: the settings that the layout requires,
// followed by the scenario's settings as they were written.
func (l *clusterLayout) serverProperties(node *nodeConfig) string {
	var b strings.Builder
	set := func(name, format string, args ...any) {
		fmt.Fprintf(&b, "%s=%s\n", name, fmt.Sprintf(format, args...))
	}
	internalAddr := nodeAddress(l.internalSubnet, node.id)
	var roles, voters, listeners, advertised []string
	for i := range l.nodes {
		if other := &l.nodes[i]; other.isController {
			voters = append(voters,
				fmt.Sprintf("%d@%v:%d", other.id, nodeAddress(l.internalSubnet, other.id), controllerPort))
		}
	}
	if node.isBroker {
		roles = append(roles, "broker")
		listeners = append(listeners, fmt.Sprintf("CLIENTS://0.0.0.0:%d", clientPort),
			fmt.Sprintf("INTERNAL://%v:%d", internalAddr, interBrokerPort))
		advertised = append(advertised, fmt.Sprintf("CLIENTS://127.0.0.1:%d", node.hostPort),
			fmt.Sprintf("INTERNAL://%v:%d", internalAddr, interBrokerPort))
		containerListener := fmt.Sprintf("NEAR://%v", l.containerClientAddress(node))
		listeners = append(listeners, containerListener)
		advertised = append(advertised, containerListener)
		listeners = append(listeners, fmt.Sprintf("OBSERVER://0.0.0.0:%d", observerPort))
		advertised = append(advertised, fmt.Sprintf("OBSERVER://127.0.0.1:%d", node.observerHostPort))
		for _, z := range l.zoneListeners {
			listener := z.name() + "://" + l.zoneAddress(node, z)
			listeners = append(listeners, listener)
			advertised = append(advertised, listener)
		}
	}
	if node.isBroker && l.securityProtocol != "" {
		listeners = append(listeners, fmt.Sprintf("SECURED://0.0.0.0:%d", securedPort))
		advertised = append(advertised, fmt.Sprintf("SECURED://127.0.0.1:%d", node.securedHostPort))
	}
	if node.isController {
		roles = append(roles, "controller")
		listeners = append(listeners, fmt.Sprintf("CONTROLLER://%v:%d", internalAddr, controllerPort))
	}
	set("process.roles", "%s", strings.Join(roles, ","))
	set("node.id", "%d", node.id)
	set("controller.quorum.voters", "%s", strings.Join(voters, ","))
	set("controller.listener.names", "CONTROLLER")
	set("listeners", "%s", strings.Join(listeners, ","))
	set("listener.security.protocol.map", "%s", l.securityProtocolMap())
	set("log.dirs", dataDirectory)
	if node.isBroker {
		set("advertised.listeners", "%s", strings.Join(advertised, ","))
		set("inter.broker.listener.name", "INTERNAL")
		set("listener.name.observer.num.network.threads", "1")
		if node.rack != "" {
			set("broker.rack", "%s", node.rack)
		}
	}
	l.setCommonProperties(set)
	return b.String()
}

func (l *clusterLayout) securityProtocolMap() string {
	protocols := []string{"CLIENTS:PLAINTEXT,NEAR:PLAINTEXT,OBSERVER:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT"}
	if l.securityProtocol != "" {
		protocols = append(protocols, "SECURED:"+l.securityProtocol)
	}
	for _, z := range l.zoneListeners {
		protocols = append(protocols, z.name()+":PLAINTEXT")
	}
	return strings.Join(protocols, ",")
}

// setCommonProperties sets the server.properties entries that all nodes share, and disables
// automatic topic creation. It also caps the replication factor of the transaction and share
// coordinator topics at the number of brokers, because scenarios do not configure these topics.
func (l *clusterLayout) setCommonProperties(set func(name, format string, args ...any)) {
	replicationFactor := min(3, len(l.spec.Brokers))
	set("auto.create.topics.enable", "false")
	set("transaction.state.log.replication.factor", "%d", replicationFactor)
	set("transaction.state.log.min.isr", "%d", min(2, replicationFactor))
	set("share.coordinator.state.topic.replication.factor", "%d", replicationFactor)
	set("share.coordinator.state.topic.min.isr", "%d", min(2, replicationFactor))
	settings := slices.SortedFunc(slices.Values(l.spec.Settings), func(a, b scenario.Setting) int {
		return strings.Compare(a.Name, b.Name)
	})
	for _, s := range settings {
		if s.Name != "security.inter.broker.protocol" { // The listener between brokers has no TLS.
			set(s.Name, "%s", s.Value)
		}
	}
	l.setTieredStorageProperties(set)
	for _, name := range slices.Sorted(maps.Keys(l.extraServerProperties)) {
		set(name, "%s", l.extraServerProperties[name])
	}
}
