package cluster

import (
	"context"
	"errors"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/moby/moby/client"

	"github.com/kafkasim/kafkasim/harness/engine"
)

// resourceNamesWithClusterPrefix lists the volumes and containers whose names have the cluster's prefix,
// regardless of their labels.
func resourceNamesWithClusterPrefix(t *testing.T, c *Cluster) []string {
	t.Helper()
	ctx := context.WithoutCancel(t.Context())
	filter := make(client.Filters).Add("name", c.resourceName(""))
	volumes, err := c.engine.Client().VolumeList(ctx, client.VolumeListOptions{Filters: filter})
	if err != nil {
		t.Fatal(err)
	}
	containers, err := c.engine.Client().ContainerList(ctx, client.ContainerListOptions{All: true, Filters: filter})
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for i := range volumes.Items {
		names = append(names, volumes.Items[i].Name)
	}
	for i := range containers.Items {
		names = append(names, containers.Items[i].Names...)
	}
	return names
}

// mustCurrentOwner returns the identity of the test process.
func mustCurrentOwner(t *testing.T) ownerProcess {
	t.Helper()
	process, err := currentOwnerProcess()
	if err != nil {
		t.Fatal(err)
	}
	return process
}

// newClusterWithNetworks returns a cluster owned by process that has its networks but no
// containers.
func newClusterWithNetworks(t *testing.T, o Options, process ownerProcess) *Cluster {
	t.Helper()
	c := newUnstartedCluster(t)
	c.engine, c.options, c.ownerProcess, c.runID = o.ContainerEngine, o, process, randomRunID()
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	if err := c.createNetworks(t.Context()); err != nil {
		t.Fatal(err)
	}
	return c
}

// resourcesOwnedByTestProcess lists the container engine resources that the test process owns.
func resourcesOwnedByTestProcess(t *testing.T, e *engine.Engine) *labeledContainerResources {
	t.Helper()
	found, err := listResources(context.WithoutCancel(t.Context()), e, ownerLabel+"="+mustCurrentOwner(t).String())
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestRealFailedStartLeavesNoResources(t *testing.T) {
	o := realKafkaOptions(t)
	o.JavaOptions = []string{"-XX:NoSuchOption"}
	_, err := Start(t.Context(), parseClusterSpec(t, `{brokers: 1}`), 0, o)
	if err == nil || !strings.Contains(err.Error(), "did not start; its log ends with:") ||
		!strings.Contains(err.Error(), "NoSuchOption") {
		t.Errorf("a broker that cannot start: %v", err)
	}
	if left := resourcesOwnedByTestProcess(t, o.ContainerEngine); !left.isEmpty() {
		t.Errorf("left behind: %+v", left)
	}
	o.JavaOptions = nil
	o.ReadyTimeout = time.Second
	_, err = Start(t.Context(), parseClusterSpec(t, `{brokers: 1}`), 0, o)
	if err == nil || !strings.Contains(err.Error(), "the cluster was not ready within 1s") {
		t.Errorf("a cluster that takes too long: %v", err)
	}
	if left := resourcesOwnedByTestProcess(t, o.ContainerEngine); !left.isEmpty() {
		t.Errorf("left behind: %+v", left)
	}
}

// TestRealCanceledStartLeavesNoResources cancels Start in each of its phases: while networks, pods
// and containers are being created, and while Kafka is starting.
func TestRealCanceledStartLeavesNoResources(t *testing.T) {
	o := realKafkaOptions(t)
	for _, after := range []int{50, 200, 400, 800, 1600} {
		ctx, cancel := context.WithTimeout(t.Context(), time.Duration(after)*time.Millisecond)
		_, err := Start(ctx, parseClusterSpec(t, `{brokers: 2}`), 0, o)
		cancel()
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("after %d ms: %v", after, err)
		}
		if left := resourcesOwnedByTestProcess(t, o.ContainerEngine); !left.isEmpty() {
			t.Errorf("after %d ms left behind: %+v", after, left)
		}
	}
}

func TestRealRemoveOrphansKeepsLiveClusters(t *testing.T) {
	o := realKafkaOptions(t)
	child := exec.CommandContext(t.Context(), "true")
	if err := child.Run(); err != nil {
		t.Fatal(err)
	}
	dead := mustCurrentOwner(t)
	dead.pid = strconv.Itoa(child.Process.Pid)
	dead.startTimeTicks = "1"
	clusters := make([]*Cluster, 2)
	for i, process := range []ownerProcess{mustCurrentOwner(t), dead} {
		clusters[i] = newClusterWithNetworks(t, o, process)
		if err := clusters[i].nodes[0].startSidecar(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := o.ContainerEngine.Client().ContainerPause(t.Context(), clusters[1].nodes[0].sidecar.GetContainerID(),
		client.ContainerPauseOptions{}); err != nil {
		t.Fatal(err)
	}
	if err := RemoveOrphanedClusters(t.Context(), o.ContainerEngine, o.ProgressLog); err != nil {
		t.Fatal(err)
	}
	// The live cluster must keep its container, two networks and volume; the orphaned one keeps nothing.
	for i, want := range []int{4, 0} {
		found, err := listResources(t.Context(), o.ContainerEngine, runIDLabel+"="+clusters[i].runID)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(found.containers) + len(found.networkIDs) + len(found.volumeNames); got != want {
			t.Errorf("%d things of cluster %d are there after the sweep, want %d", got, i, want)
		}
	}
}

// TestRealUnremovableNetworkIsLogged attaches another cluster's container to a network, so that the
// network cannot be removed. This imitates a container engine that treats removed containers as
// still attached.
func TestRealUnremovableNetworkIsLogged(t *testing.T) {
	o := realKafkaOptions(t)
	c := newClusterWithNetworks(t, o, mustCurrentOwner(t))
	other := newClusterWithNetworks(t, o, mustCurrentOwner(t))
	if err := other.nodes[0].startSidecar(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := o.ContainerEngine.Client().NetworkConnect(t.Context(), c.networks[0].ID, client.NetworkConnectOptions{
		Container: other.nodes[0].sidecar.GetContainerID(),
	}); err != nil {
		t.Fatal(err)
	}
	var logOutput strings.Builder
	if err := removeRunResources(t.Context(), o.ContainerEngine, c.runID, &logOutput); err != nil ||
		!strings.Contains(logOutput.String(), "remains until the container engine restarts") {
		t.Errorf("a network that cannot go: %v, and in words %q", err, logOutput.String())
	}
	if err := errors.Join(other.Close(), c.Close()); err != nil {
		t.Error(err)
	}
	if left := resourcesOwnedByTestProcess(t, o.ContainerEngine); !left.isEmpty() {
		t.Errorf("left behind: %+v", left)
	}
}

// TestRealSubnetConflictIsRecognized checks that the engine's error for an overlapping subnet is
// recognized, because retrying with another subnet depends on it.
func TestRealSubnetConflictIsRecognized(t *testing.T) {
	o := realKafkaOptions(t)
	c := newClusterWithNetworks(t, o, mustCurrentOwner(t))
	inspected, err := o.ContainerEngine.Client().NetworkInspect(t.Context(), c.networks[0].ID,
		client.NetworkInspectOptions{})
	if err != nil {
		t.Fatal(err)
	}
	_, err = o.ContainerEngine.Client().NetworkCreate(t.Context(), c.resourceName("again"), client.NetworkCreateOptions{
		Labels: c.labels(), IPAM: &inspected.Network.IPAM,
	})
	if !engine.IsSubnetConflict(err) {
		t.Errorf("a subnet that another network has: %v", err)
	}
}
