package cluster

import (
	"net/netip"
	"strconv"
	"testing"
)

func TestRemoteClientsGetDistinctAddressesThatTheLinkMatches(t *testing.T) {
	t.Parallel()
	c := &Cluster{layout: &clusterLayout{clientSubnet: netip.MustParsePrefix("10.1.2.0/24")}}
	link := netip.PrefixFrom(c.clientAddress(firstRemoteOctet), remotePrefixLength)
	owners := map[netip.Addr]string{}
	for i := range MaxRemoteClients {
		address, err := c.reserveRemoteAddress(strconv.Itoa(i))
		if err != nil || !link.Contains(address) || owners[address] != "" {
			t.Fatalf("client %d got %v, %v; want a free address in %v", i, address, err, link)
		}
		owners[address] = strconv.Itoa(i)
	}
	if address, err := c.reserveRemoteAddress("one too many"); err == nil {
		t.Errorf("got %v, which belongs to client %s", address, owners[address])
	}
	c.releaseRemoteAddress("7")
	if address, err := c.reserveRemoteAddress("successor"); err != nil || owners[address] != "7" {
		t.Errorf("got %v, %v; want the address that client 7 released", address, err)
	}
}
