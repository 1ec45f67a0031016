package cluster

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	dockernet "github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"
)

// Clients in another region get their addresses from the end of the client network. The brokers' packet filters
// distinguish the traffic on the link by these addresses.
const (
	firstRemoteOctet   = 224
	remotePrefixLength = 27
	// MaxRemoteClients is the number of processes in another region that can use a cluster at the same time.
	MaxRemoteClients = 30
)

// connectRemoteClient adds a container of another cluster's region to the client network.
func (c *Cluster) connectRemoteClient(ctx context.Context, containerID string) error {
	address, err := c.reserveRemoteAddress(containerID)
	if err != nil {
		return err
	}
	_, err = c.engine.Client().NetworkConnect(ctx, c.networks[0].ID, client.NetworkConnectOptions{
		Container:      containerID,
		EndpointConfig: &dockernet.EndpointSettings{IPAMConfig: &dockernet.EndpointIPAMConfig{IPv4Address: address}},
	})
	return err
}

// reserveRemoteAddress returns a free address for a container in another region. Addresses are used in turn, so a
// restarted client has a new one, as a pod would.
func (c *Cluster) reserveRemoteAddress(containerID string) (netip.Addr, error) {
	first := c.remoteClientCount.Add(1)
	for i := range uint32(MaxRemoteClients) {
		address := c.clientAddress(firstRemoteOctet + byte((first+i)%MaxRemoteClients))
		if _, isTaken := c.remoteAddresses.LoadOrStore(address, containerID); !isTaken {
			return address, nil
		}
	}
	return netip.Addr{}, fmt.Errorf("all %d addresses for clients in another region are in use", MaxRemoteClients)
}

// releaseRemoteAddress frees the address of a container that has been removed.
func (c *Cluster) releaseRemoteAddress(containerID string) {
	for address, owner := range c.remoteAddresses.Range {
		if owner == containerID {
			c.remoteAddresses.Delete(address)
		}
	}
}

func (c *Cluster) clientAddress(lastOctet byte) netip.Addr {
	octets := c.layout.clientSubnet.Addr().As4()
	octets[3] = lastOctet
	return netip.AddrFrom4(octets)
}

// linkMatches returns, by broker, the iptables chains and matches for the packets of clients in another region.
func (c *Cluster) linkMatches() map[*Node][]string {
	remote := netip.PrefixFrom(c.clientAddress(firstRemoteOctet), remotePrefixLength)
	matches := map[*Node][]string{}
	for _, n := range c.Brokers() {
		matches[n] = []string{
			fmt.Sprintf("INPUT -s %v", remote), fmt.Sprintf("%s -d %v", outboundClientTrafficMatch, remote),
		}
	}
	return matches
}

// DelayLink adds a round-trip time to the connections of clients in another region, until the cluster is closed.
func (c *Cluster) DelayLink(ctx context.Context, roundTrip time.Duration) error {
	_, err := c.delayMatchingPackets(ctx, c.linkMatches(), packetDelay{delay: roundTrip / 2})
	return err
}

// CutLink silently drops the packets from and to clients in another region, until the fault is healed.
func (c *Cluster) CutLink(ctx context.Context) (*NetworkFault, error) {
	return c.installDropRules(ctx, c.linkMatches(), "-j DROP")
}
