package cluster

import (
	"fmt"
	"slices"
	"testing"

	"github.com/moby/moby/client"
)

// startSidecarsOnly returns a cluster in which the sidecars of the first count nodes are running, without
// Kafka.
func startSidecarsOnly(t *testing.T, count int) *Cluster {
	t.Helper()
	c := newClusterWithNetworks(t, realKafkaOptions(t), mustCurrentOwner(t))
	c.nodes = c.nodes[:count]
	if err := forEachNode(c.nodes, func(n *Node) error { return n.startSidecar(t.Context()) }); err != nil {
		t.Fatal(err)
	}
	if c.nodes[0].sidecarPID == 0 {
		t.Skip("the nodes' networks can only be entered by root on the engine's machine")
	}
	return c
}

// TestRealOnlyBrokerPortsArePublished starts nodes from an image that exposes a port of its own, as
// the official Kafka image does, and checks that this port is not published.
func TestRealOnlyBrokerPortsArePublished(t *testing.T) {
	c := startSidecarsOnly(t, 1)
	docker := c.engine.Client()
	exposing, err := docker.ContainerCommit(t.Context(), c.nodes[0].sidecar.GetContainerID(),
		client.ContainerCommitOptions{Changes: []string{"EXPOSE 7777"}})
	if err != nil {
		t.Fatal(err)
	}
	c.options.Image.SidecarImage = exposing.ID
	// Expect published ports for the broker at index 1, and none for the controller at index 3.
	for i, want := range map[int]string{1: "[9092/tcp 127.0.0.1 9097/tcp 127.0.0.1]", 3: "[]"} {
		n := &Node{cluster: c, config: &c.layout.nodes[i]}
		c.nodes = append(c.nodes, n)
		if err := n.startSidecar(t.Context()); err != nil {
			t.Fatal(err)
		}
		inspected, err := n.sidecar.Inspect(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		published := []string{}
		for port, bindings := range inspected.NetworkSettings.Ports {
			for _, p := range bindings {
				published = append(published, port.String()+" "+p.HostIP.String())
			}
		}
		slices.Sort(published)
		if got := fmt.Sprint(published); got != want {
			t.Errorf("%s publishes %s, want %s", n, got, want)
		}
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := docker.ImageRemove(t.Context(), exposing.ID, client.ImageRemoveOptions{}); err != nil {
		t.Error(err)
	}
}
