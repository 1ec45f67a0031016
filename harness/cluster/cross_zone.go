package cluster

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// The brokers' packet filters count the traffic between racks. A follower's rack follows from its
// address. Producer instances in different racks share a process and an address, so every broker has
// two extra listeners per rack: one for that rack's producers, and one for its consumers.
const (
	firstZonePort        = 9100
	iptablesCounterTable = "raw"
	// packetHeaderBytes is the size of the IPv4 and TCP headers with the timestamp option (RFC 7323).
	// iptables counts them, and the models do not.
	packetHeaderBytes = 52
)

// A zoneListener is the listener for the producers or the consumers that run in one rack.
type zoneListener struct {
	rack          string
	isForProducer bool
	port          uint16
}

func (z zoneListener) name() string { return fmt.Sprintf("ZONE%d", z.port) }

func newZoneListeners(racks []string) (all []zoneListener) {
	for i, rack := range racks {
		port := uint16(firstZonePort + 2*i)
		all = append(all, zoneListener{rack, true, port}, zoneListener{rack, false, port + 1})
	}
	return all
}

func (l *clusterLayout) zoneAddress(node *nodeConfig, z zoneListener) string {
	return netip.AddrPortFrom(nodeAddress(l.clientSubnet, node.id), z.port).String()
}

// IsCountingCrossZone reports whether the cluster was started with Options.CountCrossZone.
func (c *Cluster) IsCountingCrossZone() bool { return c.options.CountCrossZone }

// ZoneBootstrapServers returns the addresses for the producers and the consumers of each rack. The
// clients must run in containers. The maps are empty unless the cluster counts cross-zone traffic.
func (c *Cluster) ZoneBootstrapServers() (producers, consumers map[string][]string) {
	producers = map[string][]string{}
	consumers = map[string][]string{}
	for _, z := range c.layout.zoneListeners {
		byRack := consumers
		if z.isForProducer {
			byRack = producers
		}
		for _, n := range c.Brokers() {
			byRack[z.rack] = append(byRack[z.rack], c.layout.zoneAddress(n.config, z))
		}
	}
	return producers, consumers
}

// crossZoneRules returns iptables rules that count both directions of the connections that a broker
// accepts from other racks.
func (l *clusterLayout) crossZoneRules(broker *nodeConfig) (rules []string) {
	count := func(peer fmt.Stringer, port uint16) {
		rules = append(rules, fmt.Sprintf("PREROUTING -s %v -p tcp --dport %d", peer, port),
			// A delayed packet passes again, with a mark.
			fmt.Sprintf("OUTPUT -d %v -p tcp --sport %d -m mark --mark 0", peer, port))
	}
	for _, z := range l.zoneListeners {
		if z.rack != broker.rack {
			count(l.clientSubnet, z.port)
		}
	}
	for i := range l.nodes {
		if other := &l.nodes[i]; other.isBroker && other.rack != broker.rack {
			count(nodeAddress(l.internalSubnet, other.id), interBrokerPort)
		}
	}
	return rules
}

func (c *Cluster) installCrossZoneCounters(ctx context.Context) error {
	if !c.IsCountingCrossZone() {
		return nil
	}
	return forEachNode(c.Brokers(), func(n *Node) error {
		_, err := n.updateIptables(ctx, iptablesCounterTable, c.layout.crossZoneRules(n.config), "-A")
		return err
	})
}

// ResetCrossZoneTraffic sets the counters to zero, and returns the median time at which the brokers
// did so.
func (c *Cluster) ResetCrossZoneTraffic(ctx context.Context) (time.Time, error) {
	outputs, err := c.runOnBrokers(ctx, "iptables -w 5 -t "+iptablesCounterTable+" -Z && "+printTime)
	if err != nil {
		return time.Time{}, fmt.Errorf("cannot reset the traffic counters: %w", err)
	}
	slices.Sort(outputs) // The times have the same number of digits.
	return parsePrintedTime(outputs[len(outputs)/2])
}

// CrossZoneTraffic returns the TCP payload that has passed between racks since the last reset. The
// caller sets the length of the period.
func (c *Cluster) CrossZoneTraffic(ctx context.Context) (tally.CrossZoneTraffic, error) {
	outputs, err := c.runOnBrokers(ctx, "iptables-save -c -t "+iptablesCounterTable)
	if err != nil {
		return tally.CrossZoneTraffic{}, fmt.Errorf("cannot read the traffic counters: %w", err)
	}
	return c.layout.parseCrossZoneCounters(strings.Join(outputs, "")), nil
}

var portCounterPattern = regex.Lazy(`(?m)^\[(\d+):(\d+)\] .* --[sd]port (\d+)`)

// parseCrossZoneCounters sums the output of iptables-save, whose rules start with [PACKETS:BYTES].
func (l *clusterLayout) parseCrossZoneCounters(rules string) (traffic tally.CrossZoneTraffic) {
	for _, match := range portCounterPattern().FindAllStringSubmatch(rules, -1) {
		packets, _ := strconv.ParseFloat(match[1], 64) // The pattern matches only valid numbers.
		bytes, _ := strconv.ParseFloat(match[2], 64)
		payload := max(0, bytes-packetHeaderBytes*packets)
		switch i := slices.IndexFunc(l.zoneListeners, func(z zoneListener) bool {
			return strconv.Itoa(int(z.port)) == match[3]
		}); {
		case i < 0:
			traffic.Replication += payload
		case l.zoneListeners[i].isForProducer:
			traffic.Producers += payload
		default:
			traffic.Consumers += payload
		}
	}
	return traffic
}
